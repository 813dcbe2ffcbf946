import { peekSettings } from './settings-files.ts'

/** Without a configured port, the registry takes the first free one of these. Most clients expect 8081. */
const defaultPorts = [8081, 8082, 8083, 8084, 8085, 8086, 8087, 8088, 8089]

/** The ports on which the app's schema registry may listen, according to the settings file. Empty if it is disabled. */
export function registryPorts(settingsPath: string): readonly number[] {
  const port = peekSettings(settingsPath).registryPort
  if (port === null) return defaultPorts
  return port === 'off' ? [] : [port]
}

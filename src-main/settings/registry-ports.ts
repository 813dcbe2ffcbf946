import { readFileSync } from 'node:fs'
import { z } from 'zod'
import { registryPort } from '../contract/calls/registry.ts'
import { newerSettingsPath } from './settings-files.ts'

/** Without a configured port, the registry takes the first free one of these. Most clients expect 8081. */
const defaultPorts = [8081, 8082, 8083, 8084, 8085, 8086, 8087, 8088, 8089]
/** The setting is a port number, `off`, or null for the default. */
const portSetting = z.object({ registryPort: registryPort.nullable().optional() })

/** The ports on which the app's schema registry may listen, according to the settings file. Empty if it is disabled. */
export function registryPorts(settingsPath: string): readonly number[] {
  const port = readSavedPort(settingsPath) ?? null
  if (port === null) return defaultPorts
  return port === 'off' ? [] : [port]
}

/**
 * An older release drops the settings that it does not know, such as this one, when it rewrites the settings file. They are therefore
 * also kept in a second file (`newerSettingsPath`), which serves as the fallback.
 */
function readSavedPort(path: string): z.output<typeof portSetting>['registryPort'] {
  const port = readPortFrom(path)
  return port === undefined ? readPortFrom(newerSettingsPath(path)) : port
}

/** Returns undefined if the file is missing, is invalid or has no port. An invalid file is reported elsewhere, when settings are loaded. */
function readPortFrom(path: string): z.output<typeof portSetting>['registryPort'] {
  try {
    return portSetting.parse(JSON.parse(readFileSync(path, 'utf8'))).registryPort
  } catch {
    return undefined
  }
}

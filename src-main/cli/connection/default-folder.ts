import { homedir } from 'node:os'
import { defaultDataDirectory } from '../../settings/directories.ts'
import type { CommandIo } from '../shell/io.ts'

/** The data directory of the desktop app, and of `serve` without `--data`. */
export function defaultFolder(io: Pick<CommandIo, 'environment'>): string {
  const environment = { XDG_DATA_HOME: io.environment('XDG_DATA_HOME'), LOCALAPPDATA: io.environment('LOCALAPPDATA') }
  return defaultDataDirectory({ platform: process.platform, home: io.environment('HOME') ?? homedir(), environment })
}

import { mkdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { defaultDataDirectory } from '../settings/directories.ts'
import type { ServeOptions } from './serve-options.ts'

/** The user's default data directory. */
export const findUserDirectory = (): string =>
  defaultDataDirectory({ platform: process.platform, home: homedir(), environment: process.env })

export const dataDirectoryOf = (options: Pick<ServeOptions, 'dataDirectory'>): string =>
  resolve(options.dataDirectory ?? findUserDirectory())

/** Creates a directory that other users of the machine cannot read. An existing directory keeps its permissions. */
export function createPrivateDirectory(directory: string): void {
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 })
  } catch {
    // The first write to the directory will report the error.
  }
}

import { execFileSync } from 'node:child_process'
import { readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { TestRunner } from 'vitest'
import { defaultDataDirectory } from '../../../src-main/settings/directories.ts'

const isWindows = process.platform === 'win32'

/** Skips the rest of the running test on Windows. The closing lines of the run name the test and this reason. */
export function skipOnWindows(reason: string): void {
  if (isWindows) TestRunner.getCurrentTest()?.context.skip(reason)
}

/** Returns the output of a POSIX shell script. */
export function runShell(script: string, ...args: string[]): Buffer {
  skipOnWindows('Windows has no POSIX shell')
  return execFileSync('sh', ['-c', script, 'sh', ...args])
}

/** For a link to a folder, call `symlinkSync` with the type `junction`, which needs no privilege. */
export function linkToFile(target: string, path: string): void {
  try {
    symlinkSync(target, path, 'file')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EPERM') skipOnWindows('symbolic links need Developer Mode or an administrator')
    throw error
  }
}

/** Lists the files below the folder of a running cluster, except its locks on Windows, where nobody else can open them. */
export const listReadableFiles = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile() && !(isWindows && entry.name === '.lock'))
    .map(({ parentPath, name }) => join(parentPath, name))

/** The variables that move the default data directory into `home` on every system, and where it is then. */
export function moveDataDirectory(home: string): { env: Readonly<Record<string, string>>; dataDirectory: string } {
  const env = { XDG_DATA_HOME: home, LOCALAPPDATA: home, HOME: home }
  return { env, dataDirectory: defaultDataDirectory({ platform: process.platform, home, environment: env }) }
}

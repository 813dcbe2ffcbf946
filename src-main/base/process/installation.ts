import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { spawn } from 'node:child_process'

/**
 * The AppImage that the app runs from, if any. The environment variables alone are not enough, because a terminal that is itself an
 * AppImage passes on its own values.
 */
export function findOwnAppImage({ APPIMAGE, APPDIR } = process.env, program = process.execPath): string | undefined {
  return APPDIR !== undefined && program.startsWith(`${APPDIR}/`) ? APPIMAGE : undefined
}

/** The executable that starts another instance. An AppImage is unmounted on exit, so the image itself has to be run. */
export const ownProgram = (): string => findOwnAppImage() ?? process.execPath

/**
 * The Electron switches to put between the app's executable and the arguments of a CLI command, which opens no window.
 * `packaging/linux-command.sh` explains them.
 */
export const listCommandSwitches = (platform: string): readonly string[] =>
  platform === 'linux' ? ['--no-sandbox', '--no-zygote', '--log-level=3', '--'] : ['--']

/** Starts another instance of the app, which outlives this one. */
export function startProgram(args: readonly string[]): void {
  spawn(ownProgram(), args, { detached: true, stdio: 'ignore' }).unref()
}

export interface PackageInfo {
  readonly version: string
  /** Redirects to the newest release, as `…/releases/latest` does. Only release builds have it. */
  readonly releasePage?: string
}

/** Reads `package.json`, which is two folders above the built entry scripts, both in a checkout and in an installed app. */
export const readPackageInfo = (mainFolder: string): PackageInfo =>
  JSON.parse(readFileSync(join(mainFolder, '..', '..', 'package.json'), 'utf8')) as PackageInfo

export const versionOf = (mainFolder: string): string => readPackageInfo(mainFolder).version

/** Compares two versions such as `1.2.3`. A pre-release (`1.2.3-beta.1`) is older than its release. */
export function isNewer(candidate: string, current: string): boolean {
  const candidateNumbers = parseVersionNumbers(candidate)
  const currentNumbers = parseVersionNumbers(current)
  const firstDifference = candidateNumbers.findIndex((number, index) => number !== currentNumbers[index])
  if (firstDifference === -1) return isPreRelease(current) && !isPreRelease(candidate)
  return (candidateNumbers[firstDifference] as number) > (currentNumbers[firstDifference] ?? 0)
}

const isPreRelease = (version: string): boolean => version.includes('-')

const parseVersionNumbers = (version: string): number[] => (version.split(/[-+]/)[0] as string).split('.').map(Number)

import { spawnSync } from 'node:child_process'
import { messageOf } from '../base/process/process-end.ts'

type Run = (command: readonly string[]) => unknown

/** The part of electron-updater's `DebUpdater` that runs dpkg and apt, after the system has asked for a password. */
export interface DebCommands {
  runCommandWithSudoIfNeeded: Run
}

/** pkexec exits with these statuses if the dialog was cancelled or the password was wrong. */
const notAuthorized = /exited with code 12[67]$/

/**
 * Installs an update of the Debian package by calling `install`, and works around two flaws of electron-updater. When `dpkg -i` fails, it
 * runs `apt-get install -f` as a fallback. That asks for the password again, even if the user has just cancelled the dialog. It may also
 * succeed without installing anything, so this function throws unless `version` is installed afterwards.
 */
export function installDeb(updater: DebCommands, install: () => void, version: string, queryPackageState = queryDpkg): void {
  const originalRun = updater.runCommandWithSudoIfNeeded
  let authorizationError: unknown
  // While `install` is running, the method is wrapped so that no further command runs once the authorization has failed.
  updater.runCommandWithSudoIfNeeded = command => {
    if (authorizationError !== undefined) throw authorizationError
    try {
      return originalRun.call(updater, command)
    } catch (error) {
      if (notAuthorized.test(messageOf(error))) authorizationError = error
      throw error
    }
  }
  try {
    install()
  } finally {
    updater.runCommandWithSudoIfNeeded = originalRun
  }
  // Debian writes a prerelease such as 1.2.0-beta as 1.2.0~beta.
  if (queryPackageState() !== `installed ${version.replaceAll('-', '~')}`)
    throw new Error('The package could not be installed; see Help › Show Logs')
}

/** Returns the package's status and version, such as `installed 1.2.0`. */
const queryDpkg = (): string =>
  spawnSync('dpkg-query', ['--show', '--showformat=${db:Status-Status} ${Version}', 'brokerbench'], { encoding: 'utf8' }).stdout

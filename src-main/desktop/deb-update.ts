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
 * Runs `install`, and throws unless `version` is installed afterwards. When `dpkg -i` fails, electron-updater runs `apt-get install -f`
 * and reports success if that works, even though it may have done nothing. It would also ask again after a cancelled dialog.
 */
export function installDeb(updater: DebCommands, install: () => void, version: string, packageState = queryDpkg): void {
  const run = updater.runCommandWithSudoIfNeeded
  let refusal: unknown
  updater.runCommandWithSudoIfNeeded = command => {
    if (refusal !== undefined) throw refusal
    try {
      return run.call(updater, command)
    } catch (error) {
      if (notAuthorized.test(messageOf(error))) refusal = error
      throw error
    }
  }
  try {
    install()
  } finally {
    updater.runCommandWithSudoIfNeeded = run
  }
  if (packageState() !== `installed ${version.replaceAll('-', '~')}`)
    throw new Error('The package could not be installed; see Help › Show Logs')
}

const queryDpkg = (): string =>
  spawnSync('dpkg-query', ['--show', '--showformat=${db:Status-Status} ${Version}', 'brokerbench'], { encoding: 'utf8' }).stdout

// The root of the desktop app's bundle. The bundle has its own copy of each module, so the entry point cannot set their state.
import { isatty } from 'node:tty'
import { app } from 'electron'
import { nodeTimers } from '../../broker-core/kafka/env/node/timers.ts'
import type { Environment } from '../base/process/child-processes.ts'
import { needsLoginShell, readLoginShell } from '../base/process/login-shell.ts'
import { messageOf, printError } from '../base/process/process-end.ts'
import { selectShellVariables, setShellVariables } from '../base/process/user-environment.ts'

export { startDesktop } from './desktop-app.ts'

/** Returns at once. Only the programs that need the shell's variables wait for them. */
export function startReadingLoginShell(): void {
  const hasTty = [0, 1, 2].some(descriptor => isatty(descriptor))
  if (needsLoginShell(process.platform, process.env, { hasTty })) setShellVariables(readShellVariables())
}

async function readShellVariables(): Promise<Environment> {
  // A second instance usually exits before this, and then runs no profile.
  await app.whenReady()
  try {
    return selectShellVariables(await readLoginShell(process.env, nodeTimers))
  } catch (error) {
    printError(`cannot read the login shell's environment, so some programs may not be found: ${messageOf(error)}`)
    return {}
  }
}

// Reads the environment of the user's login shell, which an app that was started from the Dock or a desktop's menu does not inherit.
import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { userInfo } from 'node:os'
import { basename } from 'node:path'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { type Environment, killProcessGroup, startGuard } from './child-processes.ts'
import { namesTerminal } from './user-environment.ts'

export const shellTimeoutMs = 10_000
const outputCharsMax = 4 * 1024 * 1024

/** TERM alone proves no terminal, because a launcher may pass on its own. On Windows, all programs get the user's variables. */
export const needsLoginShell = (platform: NodeJS.Platform, environment: Environment, { hasTty }: { hasTty: boolean }): boolean =>
  platform !== 'win32' && !(hasTty && namesTerminal(environment))

/** Rejects if the shell does not report its variables in time. The error never contains output, which may be secret. */
export function readLoginShell(environment: Environment, timers: Timers): Promise<Environment> {
  return new Promise((resolve, reject) => {
    const shell = environment['SHELL'] || userInfo().shell || '/bin/sh'
    const marker = randomUUID()
    // All common shells parse this line alike. The markers set the variables apart from whatever the profile prints.
    const command = `/bin/sh -c 'printf %s-start ${marker}; /usr/bin/env -0 && printf %s-end ${marker}'`
    // csh accepts -l only as its sole argument, but a leading dash in its name also makes it a login shell.
    const isCsh = /^t?csh$/.test(basename(shell))
    const child = spawn(shell, [...(isCsh ? [] : ['-l']), '-i', '-c', command], {
      argv0: isCsh ? `-${basename(shell)}` : shell,
      // Tools such as direnv would otherwise add the variables of the current folder.
      cwd: environment['HOME'],
      env: { ...environment, BROKERBENCH_READING_SHELL: '1' },
      // Without a terminal or input, a prompt ends at once.
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    const guard = startGuard()
    guard.watch(child.pid === undefined ? [] : [child.pid])
    const fail = (reason: string): void => {
      reject(new Error(`${shell} ${reason}`))
      killProcessGroup(child)
      release()
    }
    const cancelTimeout = timers.after(shellTimeoutMs, () => fail(`did not finish within ${shellTimeoutMs / 1_000} s`))
    const release = (): void => {
      cancelTimeout()
      child.stdout.destroy()
      guard.watch([])
      guard.close()
    }
    let output = ''
    let variables: Environment | undefined
    // An agent that the profile has started keeps running, and may hold the pipe open. A shell that hangs on logout is still killed.
    const releaseIfDone = (): void => {
      if (variables !== undefined && child.exitCode !== null) release()
    }
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      if (variables !== undefined) return
      output += text
      variables = parseVariables(output, marker)
      if (variables !== undefined) resolve(variables)
      else if (output.length > outputCharsMax) fail('printed too much')
      releaseIfDone()
    })
    child.on('error', ({ code }: NodeJS.ErrnoException) => fail(`could not be started (${code})`))
    child.on('exit', releaseIfDone)
    child.on('close', () => (variables === undefined ? fail('exited without reporting its variables') : release()))
  })
}

/** Returns undefined until both markers have arrived. */
function parseVariables(output: string, marker: string): Environment | undefined {
  const list = new RegExp(`${marker}-start(.*)${marker}-end`, 's').exec(output)?.[1]
  if (list === undefined) return undefined
  return Object.fromEntries([...list.matchAll(/(?:^|\0)(\w+)=([^\0]*)/g)].map(([, name = '', value]) => [name, value]))
}

import { withoutControlsInLines } from '../../shared/text/shell-text.ts'

/** Exits after this time even if shutdown hangs. It is just below the 5 s that a shutdown is allowed to take. */
const forceExitAfterMs = 4_700
/** EX_SOFTWARE in sysexits.h. */
const internalErrorStatus = 70
let forcedExit: NodeJS.Timeout | undefined

/** On Windows, these are Ctrl+C, closing the console (SIGHUP) and Ctrl+Break. */
export const stopSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const

/** Restarts the timer for the forced exit. Call it while a slow shutdown is still making progress. */
export const postponeForcedExit = (): void => void forcedExit?.refresh()

/** For a step of the shutdown that has a timeout of its own. */
export async function withoutForcedExit(step: Promise<void>): Promise<void> {
  const timer = setInterval(postponeForcedExit, 250)
  await step.finally(() => clearInterval(timer))
}

/**
 * Runs `close` and then ends the process: with status 0 on a stop signal, or with the status passed to `end`.
 * Further signals are ignored, because a process often gets the same signal twice: from the terminal, which signals its whole
 * process group, and from a parent that passes signals on.
 */
export function endWith(close: () => Promise<void>): { end(status: number): void; readonly isEnding: boolean } {
  let isEnding = false
  const end = (status: number) => {
    if (isEnding) return
    isEnding = true
    // A forced exit never reports success.
    forcedExit = setTimeout(() => process.exit(status === 0 ? 1 : status), forceExitAfterMs).unref()
    close().then(
      () => process.exit(status),
      (error: unknown) => {
        printError(`error while stopping: ${messageOf(error)}`)
        process.exit(1)
      },
    )
  }
  for (const signal of stopSignals) process.on(signal, () => end(0))
  // On Windows, `npm start` sends this message instead of a signal, which would kill the process without a clean shutdown.
  process.on('message', message => message === 'brokerbench:stop' && end(0))
  for (const event of ['uncaughtException', 'unhandledRejection'] as const)
    process.on(event, (error: unknown) => {
      printError(`internal error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
      end(internalErrorStatus)
    })
  // Keep running when the process that reads our output has exited.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)
  return {
    end,
    get isEnding() {
      return isEnding
    },
  }
}

const listeners = new Set<(line: string) => void>()

/** Also passes every line of `printError` to `listener`, because an app that was started from its icon has no terminal. */
export const onComplaint = (listener: (line: string) => void): void => void listeners.add(listener)

/** Prints a line to stderr. */
export function printError(line: string): void {
  process.stderr.write(`brokerbench: ${withoutControlsInLines(line)}\n`)
  for (const listener of listeners) listener(line)
}

export function reportInternalError(error: unknown, where: string): void {
  printError(`internal error in ${where}: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`)
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

import type { CommandIo } from './io.ts'

export const intervalMs = 2_000

export interface ProgressPrinter {
  /** Prints a line to standard error if one is due. `describe` is only called then. */
  report(describe: () => string): void
  /** False if nothing is ever printed. */
  readonly isShown: boolean
  /** Makes a line due at once. */
  hasten(): void
  /** Restarts the interval, because other output has shown that the command is working. */
  postpone(): void
}

/** Shows the progress of a long scan if standard error is a terminal, except with `--json`. */
export function createProgressPrinter(
  {
    io,
    given: flags,
  }: { readonly io: Pick<CommandIo, 'isErrorTerminal' | 'printError'>; readonly given: { readonly json: boolean } },
  nowMs: () => number = () => performance.now(),
): ProgressPrinter {
  let dueMs = nowMs() + intervalMs
  function postpone(): void {
    dueMs = nowMs() + intervalMs
  }
  const isShown = io.isErrorTerminal && !flags.json
  return {
    isShown,
    postpone,
    hasten() {
      dueMs = nowMs()
    },
    report(describe) {
      if (!isShown || nowMs() < dueMs) return
      postpone()
      io.printError(describe())
    },
  }
}

export const formatProgressPercent = (fraction: number): string => `${Math.floor(fraction * 100)}%`

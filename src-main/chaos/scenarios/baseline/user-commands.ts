// Runs the user's shell commands for an application that stores its result outside Kafka, for example in a database. Before each run of a
// scenario, --reset clears what the application has stored. --result prints it, one line for each row.
// The application is first run without faults. Those runs give the "baseline", with which the runs with faults are compared.
import { spawn } from 'node:child_process'
import {
  collectOutput,
  ChildProcessFailure,
  hasProcessGroups,
  killProcessGroup,
  startGuard,
} from '../../../base/process/child-processes.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { ScenarioBaseline } from './baseline.ts'
import { resultCommandPartName, type ObservedResult, parseLine, splitLines } from './run-result.ts'

export interface CommandOptions {
  /** Shell commands, which come only from the command line. */
  readonly commands: { readonly reset: string | undefined; readonly result: string | undefined }
  /** Environment variables for the commands. */
  readonly variables: Readonly<Record<string, string>>
  /** The time limit for the application's start, which also applies to each command. */
  readonly startTimeoutMs: number
  /** Absent during the runs without faults, which establish it. */
  readonly baseline?: ScenarioBaseline
  write(line: string): void
}

/** Runs `--reset` and `--result` for one run. Their error output may contain secrets, so it is printed, but left out of the report. */
export class UserCommands {
  /** The output of the result command: `before` the application had any input, and `after` its latest successful `readResult`. */
  readonly lines: { before: readonly string[]; after: readonly string[] } = { before: [], after: [] }
  readonly #options: CommandOptions
  #lastError: string | undefined

  constructor(options: CommandOptions) {
    this.#options = options
  }

  /** Runs the --reset command, which removes what the application has stored. */
  async reset(signal: AbortSignal): Promise<void> {
    const outcome = await this.#run('reset', signal)
    if (outcome instanceof ChildProcessFailure) throw new Error(this.#printAndSummarize(outcome))
  }

  /** Throws if the reset has left rows behind. The result command may fail, since the application may not have created its tables yet. */
  async checkEmpty(signal: AbortSignal): Promise<void> {
    const outcome = await this.#run('result', signal)
    if (outcome instanceof ChildProcessFailure) return
    this.lines.before = outcome
    const { baseline } = this.#options
    // An empty result may still have lines, such as a table header. Only the baseline tells how many.
    if (baseline === undefined) return
    // The baseline has 0 lines if the command failed at this point of its runs, so one line is always allowed for a header.
    const allowedLineCount = Math.max(1, baseline.linesBefore)
    if (outcome.length > allowedLineCount)
      throw new Error(
        `--result printed ${plural(outcome.length, 'line')} before the application had any input, so --reset has not worked`,
      )
  }

  /** Runs the --result command, which prints what the application has stored, and parses its lines. */
  async readResult(signal: AbortSignal): Promise<Omit<ObservedResult, 'changedMs'>> {
    const outcome = await this.#run('result', signal)
    if (outcome instanceof ChildProcessFailure) {
      const summary = this.#printAndSummarize(outcome)
      // The summary starts with "the --result command".
      const sentence = `${summary.replace('the', 'The')}.`
      return { parts: new Map(), failure: sentence }
    }
    this.lines.after = outcome
    // A result can have several parts, such as one for each output topic. All lines of the command form a single part.
    return { parts: new Map([[resultCommandPartName, outcome.map(parseLine)]]) }
  }

  /** Prints the error output unless it repeats the previous one. Returns a summary without that output, which is safe for the report. */
  #printAndSummarize({ message, summary }: ChildProcessFailure): string {
    if (message !== this.#lastError) this.#options.write(message)
    this.#lastError = message
    return summary
  }

  /**
   * Returns the lines that the command has printed. If it exits with an error, that failure is returned, because a later try may succeed.
   * If it had to be killed because it hung or printed too much, this throws.
   */
  async #run(name: 'reset' | 'result', signal: AbortSignal): Promise<string[] | ChildProcessFailure> {
    const { commands, variables, startTimeoutMs } = this.#options
    const command = commands[name]
    if (command === undefined) return []
    signal.throwIfAborted()
    const env = { ...process.env, ...variables }
    const child = spawn(command, { shell: true, env, detached: hasProcessGroups, stdio: ['ignore', 'pipe', 'pipe'] })
    // The guard kills the processes that it watches if this process dies.
    const processGuard = startGuard()
    const kill = () => killProcessGroup(child)
    processGuard.watch(child.pid === undefined ? [] : [child.pid])
    signal.addEventListener('abort', kill)
    try {
      return splitLines((await collectOutput(child, `the --${name} command`, startTimeoutMs)).stdout)
    } catch (error) {
      if (!(error instanceof ChildProcessFailure)) throw error
      if (error.wasKilled) throw new Error(this.#printAndSummarize(error), { cause: error })
      return error
    } finally {
      signal.removeEventListener('abort', kill)
      // A reset may have started a server, which must keep running, so the guard is told to watch nothing before it is closed.
      processGuard.watch([])
      processGuard.close()
    }
  }
}

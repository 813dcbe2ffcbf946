import type { ClientEnv } from '../../../broker-core/client/client-options.ts'
import type { ScanThreads } from '../../records/scan-workers/scan-threads.ts'

/** What a CLI command gets from the process that it runs in: the standard streams, files and the environment. */
export interface CommandIo {
  /**
   * Writes to standard output. Await it before writing more: it resolves when the stream can accept more and the buffer can be
   * reused. Rejects with OutputClosed.
   */
  write(text: string | Uint8Array): Promise<void>
  /** Writes one line to standard error. */
  printError(line: string): void
  /** Standard input, in chunks. */
  readonly input: AsyncIterable<Uint8Array>
  /** What standard input is. Default: a pipe. */
  readonly inputKind?: 'terminal' | 'file' | 'pipe'
  /** True if the output goes to a terminal. */
  readonly isTerminal: boolean
  /** True if standard error goes to a terminal. */
  readonly isErrorTerminal: boolean
  /** True if both input and output are a terminal. */
  readonly isInteractive: boolean
  /** Aborts on Ctrl-C or a termination signal. Only commands that need to clean up should read it. */
  readonly signal: AbortSignal
  /** Makes the process exit within a second of that signal, even if the command has not returned. */
  enableStopTimeout?(): void
  /** Call it before work that may block this thread for seconds, so that Ctrl+C still takes effect. */
  expectBlocking?(): void
  /** Throws a CommandFailure that explains why the file cannot be read. By default, it has the size limit of settings files. */
  readFile(path: string, bytesMax?: number): Uint8Array
  environment(name: string): string | undefined
  /** The directory that `--data` names, which replaces the app's data directory. */
  readonly dataDirectory?: string
  /** The command was started through one of Kafka's scripts, whose callers expect Kafka's exit status. */
  readonly isKafkaScript?: boolean
  /** The command line that starts the CLI, for generated scripts. */
  readonly program: readonly string[]
  /** Turns this process into a broker, with `args` as its command line. Never returns. */
  become(program: 'broker', args: readonly string[]): Promise<never>
  /** The version of Brokerbench, as opposed to the Kafka version that the commands report. */
  readonly version: string
  /** The width of the terminal, if there is one. */
  readonly columns: number | undefined
  /** Replaces the real clock and network for the command's Kafka clients. If it is set, they use no tunnels. */
  readonly clientEnv?: ClientEnv | undefined
  /** Has the built entry points, among them that of worker processes. */
  readonly mainFolder?: string
  /** Without it, a scan uses one core. */
  readonly scanThreads?: ScanThreads | undefined
}

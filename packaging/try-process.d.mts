export interface Cli {
  /** What comes before the name of a command. */
  readonly words: readonly string[]
  /** What the runtime prints before the command's output. */
  readonly preamble?: string
}
export function expectOutput(cli: Cli, args: readonly string[], expected: string): void

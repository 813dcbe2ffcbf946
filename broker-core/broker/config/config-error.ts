/** The problem with one property. `message` is one line that names it. */
export interface ConfigProblem {
  readonly name: string
  readonly message: string
}

/** Thrown for a configuration with which a broker cannot start. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError'
  /** One entry for each invalid property. Empty if the error has another cause, such as a damaged file. */
  readonly problems: readonly ConfigProblem[]

  constructor(message: string, problems: readonly ConfigProblem[] = []) {
    super(message)
    this.problems = problems
  }
}

export const wrongValue = (name: string, message: string): ConfigError => new ConfigError(message, [{ name, message }])

/** Receives warnings about a configuration that is still usable. */
export interface ConfigNotices {
  warn(message: string): void
  /** Reports a setting that this broker accepts, but that Apache Kafka would reject. */
  kafkaRefuses(problem: ConfigProblem): void
}

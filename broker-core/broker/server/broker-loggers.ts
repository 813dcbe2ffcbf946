import type { Logger, LogLevel } from '../../kafka/env/logger.ts'

/**
 * For each of Kafka's levels, the rank of the lowest of our levels that it shows. FATAL shows nothing, as we have no level above
 * `error`.
 */
const leastShown: Readonly<Record<string, number>> = { TRACE: 0, DEBUG: 0, INFO: 1, WARN: 2, ERROR: 3, FATAL: 4 }
const ranks: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 }

export const loggerLevels: readonly string[] = Object.keys(leastShown)
export const rootLogger = 'root'
const rootLevel = 'INFO'

/** The name of a logger is the first part of the names of its events: `follower.truncated` belongs to `follower`. */
export const loggerNames = [
  'access',
  'broker',
  'certificate',
  'connection',
  'controller',
  'coordinator',
  'follower',
  'internal-topic',
  'isr',
  'log',
  'log-directory',
  'metadata',
  'metadata-log',
  'producer-ids',
  'raft',
  'replica-directories',
  'replica-move',
  'request',
  'sign-in',
  'topic',
  'transaction',
] as const

/**
 * The levels of a broker's loggers, which change while it runs and are forgotten when it stops, as in Kafka. Until one is set, the
 * logger outside decides what is shown.
 */
export class BrokerLoggers implements Logger {
  readonly #outside: Logger
  readonly #levels = new Map<string, string>()

  constructor(outside: Logger) {
    this.#outside = outside
  }

  write(...[level, event, fields]: Parameters<Logger['write']>): void {
    const set =
      this.#levels.size === 0 ? undefined : (this.#levels.get(event.split('.', 1)[0] ?? '') ?? this.#levels.get(rootLogger))
    if (set === undefined) this.#outside.write(level, event, fields)
    else if (ranks[level] >= (leastShown[set] ?? 0)) this.#outside.write(level, event, fields, true)
  }

  has(name: string): boolean {
    return name === rootLogger || (loggerNames as readonly string[]).includes(name)
  }

  /** In force, the root first. */
  levels(): readonly { readonly name: string; readonly level: string }[] {
    const root = this.#levels.get(rootLogger) ?? rootLevel
    return [{ name: rootLogger, level: root }, ...loggerNames.map(name => ({ name, level: this.#levels.get(name) ?? root }))]
  }

  /** With an undefined level, the logger inherits that of the root. */
  setLevel(name: string, level: string | undefined): void {
    if (level === undefined) this.#levels.delete(name)
    else this.#levels.set(name, level)
  }
}

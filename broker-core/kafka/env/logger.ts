export type LogLevel = 'debug' | 'info' | 'warn' | 'error'

/**
 * Structured log lines. `fields` identify the subject (broker, topic, partition, file, offset) and never contain secrets or
 * payloads.
 */
export interface Logger {
  /** `overridesMinimumLevel` is true if an operator has set a broker logger's level that includes this event. It is then always written. */
  write(
    level: LogLevel,
    event: string,
    fields?: Readonly<Record<string, string | number | boolean | undefined>>,
    overridesMinimumLevel?: boolean,
  ): void
}

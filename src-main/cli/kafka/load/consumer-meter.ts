import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { javaDate } from '../../shell/java-compat.ts'
import { flag, text, repeatableOption, integer } from '../../shell/options.ts'

/** The options that the performance tests of consumers and share consumers have in common. */
export const meterOptions = {
  topic: text('TOPIC', 'the topic to read'),
  'num-records': integer('COUNT', 'how many records to read'),
  messages: integer('COUNT', 'the name of the previous option before Kafka 4.2'),
  timeout: integer('MS', 'stop after this long without records (default: 10000)'),
  'hide-header': flag('omit the header line'),
  'show-detailed-stats': flag('print statistics at every reporting interval'),
  'reporting-interval': integer('MS', 'the reporting interval (default: 5000)'),
  'socket-buffer-size': integer('BYTES', 'accepted for compatibility, and ignored'),
  'date-format': text('FORMAT', 'the format of timestamps (default: yyyy-MM-dd HH:mm:ss:SSS)'),
  'print-metrics': flag('accepted for compatibility, and ignored'),
  'command-property': repeatableOption('NAME=VALUE', 'a property of a Kafka consumer'),
  'consumer.config': text('FILE', 'the same as --command-config'),
}

/** The totals that a consumer has read by a point in time. */
export interface MeterReading {
  readonly atMs: number
  readonly count: number
  readonly bytes: number
}

interface MeasuredRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

/** Counts the records of one or more consumers until they reach the requested total. */
export class ConsumerMeter {
  /** Formats a time with `--date-format`. */
  readonly date: (timeMs: number) => string
  readonly #context: Pick<CommandContext<typeof meterOptions>, 'given' | 'io'>
  readonly #requestedCount: number
  readonly #idleTimeoutMs: number
  #countOfAllConsumers = 0

  constructor(context: Pick<CommandContext<typeof meterOptions>, 'given' | 'io'>) {
    const { given } = context
    const requested = given['num-records'] ?? given.messages
    if (requested === undefined)
      throw new UsageFailure('Exactly one of the following arguments is required: [num-records], [messages]')
    if ((given['reporting-interval'] ?? 1) <= 0) throw new UsageFailure('Reporting interval must be greater than 0.')
    this.date = javaDate(given['date-format'] ?? 'yyyy-MM-dd HH:mm:ss:SSS')
    this.#context = context
    this.#requestedCount = requested
    this.#idleTimeoutMs = given.timeout ?? 10_000
  }

  /**
   * Polls one consumer until the total is reached or the idle timeout expires, and returns what this consumer has read. As in Kafka's
   * tools, the last poll counts in full, even if it exceeds the total.
   */
  async read(
    poll: () => Promise<readonly MeasuredRecord[]>,
    formatProgress: (before: MeterReading, latest: MeterReading) => string,
  ): Promise<MeterReading> {
    const { given, io } = this.#context
    let latest: MeterReading = { atMs: Date.now(), count: 0, bytes: 0 }
    let lastReported = latest
    const isIdle = () => Date.now() - latest.atMs > this.#idleTimeoutMs
    while (this.#countOfAllConsumers < this.#requestedCount && !io.signal.aborted && !isIdle()) {
      const records = await poll()
      if (records.length === 0) continue
      this.#countOfAllConsumers += records.length
      const bytes = records.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), latest.bytes)
      latest = { atMs: Date.now(), count: latest.count + records.length, bytes }
      const isReportDue = latest.atMs - lastReported.atMs >= (given['reporting-interval'] ?? 5_000)
      if (!given['show-detailed-stats'] || !isReportDue) continue
      await io.write(`${formatProgress(lastReported, latest)}\n`)
      lastReported = latest
    }
    return { ...latest, atMs: Date.now() }
  }

  warnIfShort(): void {
    if (this.#countOfAllConsumers < this.#requestedCount)
      this.#context.io.printError(
        `WARNING: Exiting before consuming the expected number of records: timeout (${this.#idleTimeoutMs} ms) exceeded. You can use the --timeout option to increase the timeout.`,
      )
  }
}

export const megabytes = (bytes: number): string => (bytes / 1_048_576).toFixed(4)

/** Megabytes and records per second between two readings. */
export function speeds(before: MeterReading, now: MeterReading): readonly [megabytes: string, records: string] {
  const seconds = Math.max(1, now.atMs - before.atMs) / 1_000
  return [megabytes((now.bytes - before.bytes) / seconds), ((now.count - before.count) / seconds).toFixed(4)]
}

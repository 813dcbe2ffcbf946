// Gets from the brokers what one histogram of a topic's records over time needs: offsets at given times, and timestamps of some records.
// A partition that fails does not fail the histogram, and neither does the download budget that limits the app's background reads.
// The source notes both, so that the result can mention them.
import { listOffsets, type OffsetAnswer, type OffsetSpec } from '../../../broker-core/client/admin/offsets.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { once } from '../../base/once.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { BudgetExhausted } from '../reading/background-reads.ts'
import { BatchCache } from '../reading/cache/batch-cache.ts'
import { backwardCursor, type CursorOptions, forwardCursor, type PartitionCursor } from '../reading/partition-cursor.ts'
import type { ReadLimits } from '../reading/partition-source.ts'
import { type PartitionPart, type SampledTime, sampleTimestamps } from '../reading/sampled-times.ts'
import { TopicReader } from '../reading/topic-reader.ts'

/** A partition with its start and end offset. */
type Log = PartitionPart

interface SourceOptions {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly signal: AbortSignal
  /** Called if the first or last record of a partition is a transaction marker. */
  readonly onMarker: () => void
}

/** One timestamp for each log. It is undefined if no record could be read. */
type Timestamps = readonly (number | undefined)[]

/** The fetch size for reading one record: larger than a typical batch, yet small enough to fetch many partitions at once. */
const readBytes = 20_000
/** The number of reads allowed for finding an undamaged record. */
const readsMax = 20

export class HistogramSource {
  /** Describes what the histogram leaves out, such as `partition 2 (NOT_LEADER_OR_FOLLOWER)`. The caller may add to it. */
  readonly missing = new Set<string>()
  /** True if sampling has ended early, because the download budget was used up. */
  isOverBudget = false
  readonly #client: KafkaClient
  /** Fetches records through a cache, because several samples may be in the same batch. */
  readonly #cachingClient: KafkaClient
  readonly #options: SourceOptions

  constructor(client: KafkaClient, options: SourceOptions) {
    this.#client = client
    this.#cachingClient = new BatchCache(client).wrap()
    this.#options = options
  }

  /** Sends ListOffsets for all partitions, and notes those that fail in `missing`. The responses are in the order of the partitions. */
  async lookUp(at: OffsetSpec): Promise<readonly OffsetAnswer[]> {
    const responses = await this.#listOffsets(at)
    for (const it of responses) if (it.error !== 'NONE') this.missing.add(`partition ${it.partition} (${it.error})`)
    return responses
  }

  /** Returns each partition with its start and end offset. An offset that could not be looked up is 0. */
  async listLogs(): Promise<Log[]> {
    const [starts, ends] = await Promise.all([this.lookUp('earliest'), this.lookUp('latest')])
    return this.#options.partitions.map((partition, index) => ({
      partition,
      start: Math.max(0, starts[index]?.offset ?? 0),
      end: Math.max(0, ends[index]?.offset ?? 0),
    }))
  }

  /** Returns for each log the offset of the first record at or after a time, or its end offset if no such record was found. */
  async findOffsetsAt(timestampMs: number, logs: readonly Log[]): Promise<number[]> {
    const responses = await this.lookUp({ timestampMs })
    const foundOffsets = new Map(responses.filter(it => it.offset >= 0).map(it => [it.partition, it.offset]))
    return logs.map(({ partition, end }) => foundOffsets.get(partition) ?? end)
  }

  /** Returns the timestamps of about `samples` evenly spaced records of each log, by partition. */
  sample(logs: readonly Log[], samples: number): Promise<ReadonlyMap<number, readonly SampledTime[]>> {
    const { topic, signal } = this.#options
    const onError = (error: unknown): void => {
      if (error instanceof BudgetExhausted) this.isOverBudget = true
    }
    return sampleTimestamps(this.#cachingClient, topic, logs, { signal, onError, samples })
  }

  /** Reads the timestamps of the first and the last undamaged record of each log. */
  async readFirstAndLastTimestamps(
    logs: readonly Log[],
    nowMs: number,
  ): Promise<{ readonly firsts: Timestamps; readonly lasts: Timestamps }> {
    const reader = new TopicReader(this.#cachingClient, { topic: this.#options.topic, isolation: 'read-uncommitted' })
    const toCursorOptions = ({ partition, start, end }: Log): CursorOptions => ({
      partition,
      source: reader,
      bounds: { startOffset: start, endOffset: end },
      include: record => record.damage === undefined,
    })
    const expectedRecordCount = 1
    const firstCursors = logs.map(log => forwardCursor(toCursorOptions(log), log.start, expectedRecordCount))
    const lastCursors = logs.map(log => backwardCursor(toCursorOptions(log), log.end, expectedRecordCount))
    const [firsts, lasts] = await Promise.all([
      this.#readTimestamps(firstCursors, { at: { timestampMs: 0 } }),
      // Brokers before Kafka 3.0 cannot look up the maximum timestamp, so the current time is the last resort.
      this.#readTimestamps(lastCursors, { at: 'maxTimestamp', defaultMs: nowMs }),
    ])
    return { firsts, lasts }
  }

  /** Reads the timestamp of each cursor's next record. If the download budget is used up, ListOffsets with `fallback.at` provides it. */
  #readTimestamps(
    cursors: readonly PartitionCursor[],
    fallback: { readonly at: OffsetSpec; readonly defaultMs?: number },
  ): Promise<Timestamps> {
    const lookUpFallbacks = once(() => this.#lookUpTimestamps(fallback.at))
    return Promise.all(
      cursors.map(async cursor => {
        try {
          const record = await this.#readNextRecord(cursor, { bytesMax: readBytes, signal: this.#options.signal })
          const isMarker = record !== undefined && record.control !== null
          if (isMarker) this.#options.onMarker()
          return record?.timestampMs
        } catch (error) {
          if (!(error instanceof BudgetExhausted)) throw error
          return (await lookUpFallbacks()).get(cursor.partition) ?? fallback.defaultMs
        }
      }),
    )
  }

  async #readNextRecord(cursor: PartitionCursor, limits: ReadLimits): Promise<LogRecord | undefined> {
    for (let reads = 0; reads < readsMax && cursor.head() === undefined && !cursor.isExhausted(); reads += 1)
      await cursor.fill(limits)
    return cursor.head()
  }

  /** Finds a timestamp in each partition without fetching records. Unlike `lookUp`, this ignores failures. */
  async #lookUpTimestamps(at: OffsetSpec): Promise<Map<number, number>> {
    const responses = await this.#listOffsets(at).catch(() => [])
    this.#options.signal.throwIfAborted()
    return new Map(responses.filter(it => it.timestampMs >= 0).map(it => [it.partition, it.timestampMs]))
  }

  #listOffsets(at: OffsetSpec): Promise<readonly OffsetAnswer[]> {
    const { topic, partitions, signal } = this.#options
    const queries = partitions.map(partition => ({ topic, partition, at }))
    return listOffsets(this.#client, queries, { signal, timeoutMs: 5_000 })
  }
}

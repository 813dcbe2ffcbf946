import { orCancelled } from '../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type AnswerBatch, type FetchedBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { FetchedChunk, RangeReading, ReadRange } from '../../../broker-core/client/reading/read-ranges.ts'
import { batchLastOffset, readBatchHeader } from '../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn } from '../../../broker-core/kafka/records/batch-iterator.ts'
import type { CachedBatchSpan, CacheResult } from './scan-cache.ts'
import { type RemoteCache, VerifiedLogs } from './verified-logs.ts'

type FetchRanges = (reading: RangeReading) => Promise<void>

const readersByClient = new WeakMap<KafkaClient, CachedRanges>()

/** Lets every `TopicReader` of this client and topic read through the cache. The client must belong to a single scan. */
export function attachScanCache(client: KafkaClient, topic: string, cache: RemoteCache): void {
  readersByClient.set(client, new CachedRanges(client, topic, cache))
}

export function findCachedRanges(client: KafkaClient, topic: string): CachedRanges | undefined {
  const reader = readersByClient.get(client)
  return reader?.topic === topic ? reader : undefined
}

/** One call of `read`. */
interface CachedReading {
  readonly reading: RangeReading
  /** The id of the cached log of each partition that uses the cache. */
  readonly ids: ReadonlyMap<number, number>
  readonly fetchRanges: FetchRanges
}

const isUnfinished = ({ next, to }: ReadRange): boolean => next < to

/** Reads ranges from the cache of a page, and fetches and stores the parts that it lacks. */
class CachedRanges {
  readonly topic: string
  readonly #cache: RemoteCache
  readonly #logs: VerifiedLogs

  constructor(client: KafkaClient, topic: string, cache: RemoteCache) {
    this.topic = topic
    this.#cache = cache
    this.#logs = new VerifiedLogs(client, topic, cache)
  }

  /**
   * Has the same effect as `fetchRanges`. The cache may hold batches after the last stable offset, so it is used only for partitions that
   * are `bounded`: their ranges end where the isolation level allows.
   */
  async read(reading: RangeReading, bounded: (partition: number) => boolean, fetchRanges: FetchRanges): Promise<void> {
    const partitions = reading.ranges.filter(isUnfinished).map(it => it.partition)
    const ids = await this.#logs.verify(partitions.filter(bounded), reading)
    if (ids.size === 0) return await fetchRanges(reading)
    const context = { reading, ids, fetchRanges }
    while (reading.ranges.some(isUnfinished)) {
      const missing = await this.#readCached(context)
      if (missing === undefined) return
      const continues = await this.#fetchMissing(context, missing)
      if (!continues) return
    }
  }

  /** Continues until no range has its next offset in the cache. Returns the parts to fetch, or undefined if `onChunk` ended the reading. */
  async #readCached({ reading, ids }: CachedReading): Promise<ReadRange[] | undefined> {
    const missing: ReadRange[] = []
    const lookUp = (ranges: readonly ReadRange[]): Promise<CacheResult[]> => {
      const requests = ranges.map(({ partition, next, to }) => ({ id: ids.get(partition) ?? -1, from: next, to }))
      return requests.length === 0 ? Promise.resolve([]) : this.#cache.call('read', requests)
    }
    let unfinished = reading.ranges.filter(isUnfinished)
    let pending = lookUp(unfinished)
    while (unfinished.length > 0) {
      const results = await orCancelled(pending, reading.signal)
      const steps = []
      const remaining: ReadRange[] = []
      for (const [index, range] of unfinished.entries()) {
        const { spans, missingTo } = results[index] as CacheResult
        if (missingTo !== undefined) missing.push(limitRange(range, missingTo))
        if (spans.length > 0) {
          const chunk = advance(range, spans)
          steps.push({ range, chunk, done: range.next })
        }
        if (missingTo === undefined && isUnfinished(range)) remaining.push(range)
      }
      unfinished = remaining
      // The main process prepares the next batches while these are searched.
      pending = lookUp(unfinished)
      pending.catch(() => undefined)
      for (const { range, chunk, done } of steps) {
        if (!(await reading.onChunk(chunk))) return undefined
        range.done = done
      }
    }
    return missing
  }

  /** Returns false if `onChunk` ended the reading. */
  async #fetchMissing({ reading, ids, fetchRanges }: CachedReading, missing: readonly ReadRange[]): Promise<boolean> {
    const state = { continues: true, written: Promise.resolve() }
    const onChunk = async (chunk: FetchedChunk): Promise<boolean> => {
      const id = ids.get(chunk.partition)
      const span = id === undefined ? undefined : toSpan(chunk)
      if (id !== undefined && span !== undefined) {
        // At most one write is in flight, so that messages to a busy main process don't pile up.
        await orCancelled(state.written, reading.signal)
        state.written = this.#cache.call('write', id, span)
        state.written.catch(() => undefined)
      }
      const continues = await reading.onChunk(chunk)
      state.continues &&= continues
      return continues
    }
    try {
      await fetchRanges({ ...reading, ranges: missing, onChunk })
    } catch (error) {
      if (!(error instanceof KafkaClientError) || reading.signal.aborted) throw error
      // Without the cache, the healthy partitions would have been read to their ends by now.
      const failed = new Set(missing.filter(it => it.done < it.to).map(it => it.partition))
      await fetchRanges({ ...reading, ranges: reading.ranges.filter(it => !failed.has(it.partition)) })
      throw error
    }
    return state.continues
  }
}

/** Returns a view of the range that ends earlier, and shares its progress. */
const limitRange = (range: ReadRange, to: number): ReadRange => ({
  ...range,
  to,
  get next() {
    return range.next
  },
  set next(offset) {
    range.next = offset
  },
  get done() {
    return range.done
  },
  set done(offset) {
    range.done = offset
  },
})

/** Moves the range forward by the spans, and returns their batches. */
function advance(range: ReadRange, spans: readonly CachedBatchSpan[]): FetchedChunk {
  const { partition, next: from, to } = range
  const batches: FetchedBatch[] = []
  for (const span of spans) {
    for (const [index, bytes] of [...batchesIn(span.bytes)].entries()) {
      const lastOffset = batchLastOffset(bytes, 0)
      if (lastOffset >= from)
        batches.push({ header: readBatchHeader(bytes), lastOffset, bytes, outcome: span.outcomes[index] ?? 'none' })
    }
    range.next = Math.min(span.to, to)
  }
  return { partition, from, to, batches, bytes: 0 }
}

const isFinal = (batch: AnswerBatch): batch is FetchedBatch =>
  !isDamaged(batch) && batch.outcome !== 'open' && batch.outcome !== 'unknown'

/** Returns the batches before the first one that may look different when it is fetched again. */
function toSpan({ from, batches }: FetchedChunk): CachedBatchSpan | undefined {
  const end = batches.findIndex(batch => !isFinal(batch))
  const final = batches.slice(0, end === -1 ? undefined : end).filter(isFinal)
  const last = final.at(-1)
  if (last === undefined) return undefined
  return { from, to: last.lastOffset + 1, bytes: Buffer.concat(final.map(it => it.bytes)), outcomes: final.map(it => it.outcome) }
}

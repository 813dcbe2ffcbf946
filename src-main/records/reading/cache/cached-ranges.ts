// Lets a scan read offset ranges through the scan cache, so that a second search of a topic does not fetch the same batches again.
// The scan runs in a worker, and the cache is in the main process. A "span" is a run of consecutive cached batches of one partition.
// Example: offsets 0 to 999 are requested, and 0 to 599 are cached → those are passed on first, and only 600 to 999 are fetched and stored.
// Reading updates each range in place: `next` is the next offset to request, and `done` is the offset up to which the batches have been
// passed on. The functions here advance both for cached batches, and `fetchRanges` advances them for fetched ones.
import { orCancelled } from '../../../../broker-core/client/cancel.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { FetchedChunk, RangeReading, ReadRange } from '../../../../broker-core/client/reading/read-ranges.ts'
import { toCacheableSpan, toFetchedChunk } from './cached-chunks.ts'
import type { CacheResult } from './scan-cache.ts'
import { findCacheableTopics, type RemoteCache, VerifiedLogs } from './verified-logs.ts'

/** Reads ranges from the brokers, without the cache. */
type FetchRanges = (reading: RangeReading) => Promise<void>

const attachments = new WeakMap<
  KafkaClient,
  { readonly cache: RemoteCache; readonly readers: ReadonlyMap<string, CachedRanges> }
>()

/** Lets every `TopicReader` of this client and these topics read through the cache. The client must belong to a single scan. */
export function attachScanCache(client: KafkaClient, topics: readonly string[], cache: RemoteCache): void {
  // This request starts now, so that it runs while the scan is still fetching its start and end offsets.
  const cacheable = findCacheableTopics(client, topics, cache)
  const createReader = (topic: string) => new CachedRanges(cache, new VerifiedLogs(client, topic, cache, cacheable))
  attachments.set(client, { cache, readers: new Map(topics.map(topic => [topic, createReader(topic)])) })
}

/** Attaches the cache of `client`, if it has one, to a wrapper of that client. */
export function shareScanCache(client: KafkaClient, wrapper: KafkaClient, topics: readonly string[]): void {
  const cache = attachments.get(client)?.cache
  if (cache !== undefined) attachScanCache(wrapper, topics, cache)
}

export const findCachedRanges = (client: KafkaClient, topic: string): CachedRanges | undefined =>
  attachments.get(client)?.readers.get(topic)

/** What the steps of one `CachedRanges.read` call share. */
interface CachedReading {
  /** The caller's request: the ranges to read, and the `onChunk` callback that receives their batches. */
  readonly reading: RangeReading
  /** By partition: the id under which the cache stores its batches. A partition that does not use the cache is absent. */
  readonly logIds: ReadonlyMap<number, number>
  readonly fetchRanges: FetchRanges
}

interface CachedPass {
  /** False if `onChunk` has ended the reading. */
  readonly shouldContinue: boolean
  /** The parts that must be fetched. */
  readonly missingRanges: readonly ReadRange[]
}

const isUnfinished = ({ next, to }: ReadRange): boolean => next < to

/** The cache has no log with this id, so it reports the whole range as missing. */
const uncachedLogId = -1

/** Reads ranges from the cache, and fetches and stores the parts that it lacks. */
class CachedRanges {
  readonly #cache: RemoteCache
  readonly #logs: VerifiedLogs

  constructor(cache: RemoteCache, logs: VerifiedLogs) {
    this.#cache = cache
    this.#logs = logs
  }

  /**
   * Has the same effect as `fetchRanges`. A broker withholds the batches after the last stable offset from a read_committed consumer, but
   * the cache does not. So the cache is only used for a partition whose ranges are known to end before such batches (`isEndStable`).
   */
  async read(reading: RangeReading, isEndStable: (partition: number) => boolean, fetchRanges: FetchRanges): Promise<void> {
    const partitions = reading.ranges.filter(isUnfinished).map(it => it.partition)
    // `verify` returns the cache's id for each partition whose cached batches may be used.
    const logIds = await this.#logs.verify(partitions.filter(isEndStable), reading)
    if (logIds.size === 0) return await fetchRanges(reading)
    const context = { reading, logIds, fetchRanges }
    // Alternate between the cache and the broker, since a range may have several cached parts with holes between them.
    while (reading.ranges.some(isUnfinished)) {
      const cachedPass = await this.#readCached(context)
      if (!cachedPass.shouldContinue) return
      const shouldContinue = await this.#fetchMissing(context, cachedPass.missingRanges)
      if (!shouldContinue) return
    }
  }

  /** Passes on cached batches until each range is finished or has reached a hole. One response of the cache holds only a few megabytes. */
  async #readCached({ reading, logIds }: CachedReading): Promise<CachedPass> {
    const missingRanges: ReadRange[] = []
    let ranges = reading.ranges.filter(isUnfinished)
    let pendingLookup = this.#lookUp(ranges, logIds)
    while (ranges.length > 0) {
      const cacheResults = await orCancelled(pendingLookup, reading.signal)
      const split = advancePastCachedBatches(ranges, cacheResults)
      missingRanges.push(...split.missingRanges)
      ranges = split.rangesToLookUpAgain
      // The main process prepares the next batches while these are searched.
      pendingLookup = this.#lookUp(ranges, logIds)
      ignoreIfNeverAwaited(pendingLookup)
      for (const { range, chunk, endOffset } of split.cachedChunks) {
        const shouldContinue = await reading.onChunk(chunk)
        if (!shouldContinue) return { shouldContinue, missingRanges }
        range.done = endOffset
      }
    }
    return { shouldContinue: true, missingRanges }
  }

  #lookUp(ranges: readonly ReadRange[], logIds: CachedReading['logIds']): Promise<CacheResult[]> {
    const requests = ranges.map(({ partition, next, to }) => ({ id: logIds.get(partition) ?? uncachedLogId, from: next, to }))
    return requests.length === 0 ? Promise.resolve([]) : this.#cache.call('read', requests)
  }

  /** Fetches the ranges, and writes each chunk to the cache before passing it on. Returns false if `onChunk` ended the reading. */
  async #fetchMissing(context: CachedReading, missingRanges: readonly ReadRange[]): Promise<boolean> {
    const { reading, logIds, fetchRanges } = context
    const state = { shouldContinue: true, lastWrite: Promise.resolve() }
    const onChunk = async (chunk: FetchedChunk): Promise<boolean> => {
      const logId = logIds.get(chunk.partition)
      const span = logId === undefined ? undefined : toCacheableSpan(chunk)
      if (logId !== undefined && span !== undefined) {
        // At most one write is in flight, so that messages to a busy main process don't pile up.
        await orCancelled(state.lastWrite, reading.signal)
        state.lastWrite = this.#cache.call('write', logId, span)
        ignoreIfNeverAwaited(state.lastWrite)
      }
      const shouldContinue = await reading.onChunk(chunk)
      state.shouldContinue &&= shouldContinue
      return shouldContinue
    }
    try {
      await fetchRanges({ ...reading, ranges: missingRanges, onChunk })
    } catch (error) {
      const hasPartitionFailed = error instanceof KafkaClientError && !reading.signal.aborted
      if (hasPartitionFailed) await finishHealthyPartitions(context, missingRanges)
      throw error
    }
    return state.shouldContinue
  }
}

/** The reading may end before a call to the cache is awaited. A failure of that call must not become an unhandled rejection. */
function ignoreIfNeverAwaited(call: Promise<unknown>): void {
  call.catch(() => undefined)
}

/** A scan without the cache reads all healthy partitions to their ends before it reports a failed one. This does the same. */
function finishHealthyPartitions({ reading, fetchRanges }: CachedReading, attemptedRanges: readonly ReadRange[]): Promise<void> {
  const failedPartitions = new Set(attemptedRanges.filter(it => it.done < it.to).map(it => it.partition))
  return fetchRanges({ ...reading, ranges: reading.ranges.filter(it => !failedPartitions.has(it.partition)) })
}

/** What one response of the cache means for the ranges that were looked up. */
interface SplitRanges {
  /** The batches to pass on. After that, the range is `done` up to `endOffset`. */
  readonly cachedChunks: { readonly range: ReadRange; readonly chunk: FetchedChunk; readonly endOffset: number }[]
  /** The holes that must be fetched. */
  readonly missingRanges: ReadRange[]
  /** The cache may have more of these ranges than fitted into its response. */
  readonly rangesToLookUpAgain: ReadRange[]
}

/** Moves each range's `next` offset past its cached batches, so that the next lookup can start. `results` has one item per range. */
function advancePastCachedBatches(ranges: readonly ReadRange[], results: readonly CacheResult[]): SplitRanges {
  const split: SplitRanges = { cachedChunks: [], missingRanges: [], rangesToLookUpAgain: [] }
  for (const [index, range] of ranges.entries()) {
    const { spans, missingTo } = results[index] as CacheResult
    const lastSpan = spans.at(-1)
    if (lastSpan !== undefined) {
      const chunk = toFetchedChunk(range, spans)
      range.next = Math.min(lastSpan.to, range.to)
      split.cachedChunks.push({ range, chunk, endOffset: range.next })
    }
    // If the cache lacks the next offset, `missingTo` is where that hole ends.
    if (missingTo !== undefined) split.missingRanges.push(limitRange(range, missingTo))
    else if (isUnfinished(range)) split.rangesToLookUpAgain.push(range)
  }
  return split
}

/** Returns a view of the range that ends earlier. Fetching the view advances `next` and `done` of the original. */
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

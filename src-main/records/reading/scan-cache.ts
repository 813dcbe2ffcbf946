// Caches the record batches that searches have fetched, so that the next search of the same topic need not fetch them again.
// A topic is cached only while its page is open in the UI. Each partition is cached as a log of spans: runs of adjacent batches.
// Example: the spans 0–500 and 800–900 are cached → a read from 0 returns the first, and a read from 500 returns `missingTo: 800`.
// A "scan" is one search or statistics run. It "overflows" if the cache has no room for some of the batches that it fetches.
import type { TransactionOutcome } from '../../../broker-core/client/reading/fetched-batch.ts'
import { batchHeaderBytes } from '../../../broker-core/kafka/records/batch-header.ts'
import { splitUncached } from './split-spans.ts'

/** All batches of a partition from offset `from` up to `to` (exclusive). None is damaged or belongs to an open transaction. */
export interface CachedBatchSpan {
  readonly from: number
  readonly to: number
  readonly bytes: Uint8Array
  /** For each batch, how its transaction ended, if it has one. */
  readonly outcomes: readonly TransactionOutcome[]
}

/** A partition under one leader epoch. Such a log only grows at its end and shrinks at its start. */
export interface LogVersion {
  readonly partition: number
  readonly topicId: string
  readonly leaderEpoch: number
}

export interface OpenedLog {
  /** Identifies the cached log until it is discarded. After that, reads miss and writes are ignored. */
  readonly id: number
  /** The cached batch with the highest offset. A scan compares it with the broker's, to check that the cache is still valid. */
  readonly newest: { readonly header: Uint8Array; readonly sizeBytes: number } | undefined
}

export interface CacheRead {
  /** The id of an `OpenedLog`. */
  readonly id: number
  readonly from: number
  readonly to: number
}

/** If it has neither spans nor `missingTo`, the response has reached its size limit, and the caller must ask again. */
export interface CacheResult {
  /** Adjacent spans that start at the requested offset. */
  readonly spans: readonly CachedBatchSpan[]
  /** Set if the requested offset is not cached. The caller must fetch the offsets up to this one. */
  readonly missingTo?: number
}

/** What one scan may do with the cache of its page. A worker process calls these methods. */
export interface CacheAccess {
  /** Discards whatever was cached for other versions of these partitions. */
  open(versions: readonly LogVersion[]): OpenedLog[]
  /** Drops the offsets before the start of the log. */
  trim(id: number, startOffset: number): void
  discard(id: number): void
  /** Frees the topic's batches, and caches none until its page is opened again. */
  disable(): void
  read(requests: readonly CacheRead[]): CacheResult[]
  write(id: number, span: CachedBatchSpan): void
}

/** The cache as one search or statistics run uses it. Release it when that run ends. */
export interface CacheLease {
  readonly access: CacheAccess
  release(): void
}

/** Each window of the UI (`callerId`) has its own cache for each topic. */
export interface CacheOwner {
  readonly callerId: string
  readonly connection: string
  readonly topic: string
}

/** A span in the cache. */
interface Entry {
  span: CachedBatchSpan
  readonly log: CachedLog
  /** The span's last batch. */
  readonly newest: NonNullable<OpenedLog['newest']>
  /** The number of scans that had overflowed when this entry was last used. An entry's age is the number of overflows since then. */
  overflowCountAtLastUse: number
}

interface CachedLog extends LogVersion {
  readonly id: number
  /** In order of offsets, without overlaps. */
  readonly entries: Entry[]
}

interface CachedTopic {
  readonly connection: string
  readonly byPartition: Map<number, CachedLog>
  readonly byId: Map<number, CachedLog>
  openPageCount: number
  isEnabled: boolean
}

const cacheBytesMax = 268_435_456
/** The limits of one call of `read`: for each partition, and in total. */
const partitionReadBytesMax = 1_048_576
const readBytesMax = 4_194_304
/**
 * An entry may be evicted once this many scans have overflowed since its last use. Two would be too few: a search and its statistics
 * are two scans, and both may overflow before the next search needs the entry again.
 */
const overflowsUntilEviction = 3

const bytesPerOutcome = 8
const spanOverheadBytes = 1_024

/** Estimates the memory of a span. The fixed overhead also limits the number of entries. */
const estimateBytes = ({ bytes, outcomes }: CachedBatchSpan): number =>
  bytes.length + outcomes.length * bytesPerOutcome + spanOverheadBytes

/**
 * Keeps the batches that the scans of open pages have fetched. Scans run in worker processes, but the cache lives in the main process.
 * So all workers share it, and it survives when a worker is killed. A scan checks the cached batches against the broker before using them.
 *
 * A full cache rejects new batches instead of evicting the least recently used ones. Those are the start of the topic, which is exactly
 * what the next scan needs first. A batch is evicted only after several scans have overflowed without using it.
 */
export class ScanCache {
  readonly #bytesMax: number
  readonly #topics = new Map<string, CachedTopic>()
  /** In order of their last use. */
  readonly #entries = new Set<Entry>()
  #bytes = 0
  /** The number of finished scans that have overflowed. */
  #overflowCount = 0
  #lastId = 0

  constructor(bytesMax = cacheBytesMax) {
    this.#bytesMax = bytesMax
  }

  get sizeBytes(): number {
    return this.#bytes
  }

  /** Call this when a topic's page is opened. Its scans are cached until the returned function is called. */
  hold(owner: CacheOwner): () => void {
    const key = toKey(owner)
    const { connection } = owner
    const topic = this.#topics.get(key) ?? {
      connection,
      byPartition: new Map(),
      byId: new Map(),
      openPageCount: 0,
      isEnabled: true,
    }
    this.#topics.set(key, topic)
    topic.openPageCount += 1
    return () => {
      topic.openPageCount -= 1
      if (topic.openPageCount > 0) return
      this.#topics.delete(key)
      this.#disable(topic)
    }
  }

  /** Call this when the settings or the cluster of a connection have changed. */
  clear(connection: string): void {
    for (const topic of this.#topics.values()) {
      if (topic.connection !== connection) continue
      // Disabling frees the batches. The topic may then be cached again.
      this.#disable(topic)
      topic.isEnabled = true
    }
  }

  /** Returns undefined unless the topic's page is open and the topic can be cached. */
  lease(owner: CacheOwner): CacheLease | undefined {
    const topic = this.#topics.get(toKey(owner))
    if (topic?.isEnabled !== true) return undefined
    let hasOverflowed = false
    let evictableEntries: Entry[] | undefined
    // Returns whether a new span fits, after evicting unused entries if necessary.
    const makeRoom = (bytes: number): boolean => {
      if (this.#bytes + bytes > this.#bytesMax) {
        evictableEntries ??= this.#listEvictable()
        this.#evict(evictableEntries, bytes)
      }
      const fits = this.#bytes + bytes <= this.#bytesMax
      hasOverflowed ||= !fits
      return fits
    }
    return {
      access: {
        open: versions => versions.map(version => this.#open(topic, version)),
        trim: (id, startOffset) => this.#trim(topic.byId.get(id), startOffset),
        discard: id => this.#discard(topic, topic.byId.get(id)),
        disable: () => this.#disable(topic),
        read: requests => this.#read(topic, requests),
        write: (id, span) => this.#write(topic.byId.get(id), span, makeRoom),
      },
      release: () => {
        if (hasOverflowed) this.#overflowCount += 1
      },
    }
  }

  #open(topic: CachedTopic, version: LogVersion): OpenedLog {
    const cachedLog = topic.byPartition.get(version.partition)
    if (cachedLog?.topicId === version.topicId && cachedLog.leaderEpoch === version.leaderEpoch)
      return { id: cachedLog.id, newest: cachedLog.entries.at(-1)?.newest }
    this.#discard(topic, cachedLog)
    this.#lastId += 1
    const log = { ...version, id: this.#lastId, entries: [] }
    // If caching is disabled, the log is not registered, so that reads with its id miss and writes are ignored.
    if (topic.isEnabled) {
      topic.byPartition.set(log.partition, log)
      topic.byId.set(log.id, log)
    }
    return { id: log.id, newest: undefined }
  }

  #read(topic: CachedTopic, requests: readonly CacheRead[]): CacheResult[] {
    let totalBytes = 0
    return requests.map(({ id, from, to }) => {
      const entries = topic.byId.get(id)?.entries ?? []
      // The start of the first span that contains or follows `from`.
      const cachedFrom = entries[findEntryIndex(entries, from)]?.span.from ?? to
      if (cachedFrom > from) return { spans: [], missingTo: Math.min(cachedFrom, to) }
      const bytesMax = Math.min(readBytesMax - totalBytes, partitionReadBytesMax)
      const spans = this.#readAdjacentSpans(entries, { from, to }, bytesMax)
      for (const { bytes } of spans) totalBytes += bytes.length
      return { spans }
    })
  }

  /** Returns the spans from an offset on, up to the first hole. The last one may exceed `bytesMax`. */
  #readAdjacentSpans(entries: readonly Entry[], { from, to }: Omit<CacheRead, 'id'>, bytesMax: number): CachedBatchSpan[] {
    const spans: CachedBatchSpan[] = []
    let sizeBytes = 0
    let nextOffset = from
    for (let index = findEntryIndex(entries, from); nextOffset < to && sizeBytes < bytesMax; index += 1) {
      const entry = entries[index]
      if (entry === undefined || entry.span.from > nextOffset) break
      this.#markUsed(entry)
      spans.push(entry.span)
      sizeBytes += entry.span.bytes.length
      nextOffset = entry.span.to
    }
    return spans
  }

  #write(log: CachedLog | undefined, fetchedSpan: CachedBatchSpan, makeRoom: (bytes: number) => boolean): void {
    if (log === undefined) return
    // Store only the parts that are not cached yet. `lastBatchAt` is the byte position of a part's last batch.
    const newSpans = splitUncached(fetchedSpan, (from, to) => overlapsEntry(log.entries, from, to))
    for (const { span, lastBatchAt } of newSpans) {
      if (!makeRoom(estimateBytes(span))) return
      // Copied, because a view would keep the whole message in memory.
      const bytes = new Uint8Array(span.bytes)
      const newest = { header: bytes.slice(lastBatchAt, lastBatchAt + batchHeaderBytes), sizeBytes: bytes.length - lastBatchAt }
      const entry = { span: { ...span, bytes }, log, newest, overflowCountAtLastUse: this.#overflowCount }
      log.entries.splice(findEntryIndex(log.entries, span.from), 0, entry)
      this.#bytes += estimateBytes(span)
      this.#markUsed(entry)
    }
  }

  #markUsed(entry: Entry): void {
    entry.overflowCountAtLastUse = this.#overflowCount
    this.#entries.delete(entry)
    this.#entries.add(entry)
  }

  #isEvictable(entry: Entry): boolean {
    return this.#entries.has(entry) && this.#overflowCount - entry.overflowCountAtLastUse >= overflowsUntilEviction
  }

  /**
   * Returns the entries that may be evicted, with the first one to evict at the end. That is the entry that has been unused for the most
   * overflows. The sort is stable, so among equals it is the most recently used one, which a repeated scan would reach last.
   */
  #listEvictable(): Entry[] {
    return [...this.#entries]
      .filter(entry => this.#isEvictable(entry))
      .sort((a, b) => b.overflowCountAtLastUse - a.overflowCountAtLastUse)
  }

  /** Pops entries off the stack and removes them, until the needed bytes fit. */
  #evict(evictableEntries: Entry[], neededBytes: number): void {
    while (this.#bytes + neededBytes > this.#bytesMax) {
      const entry = evictableEntries.pop()
      if (entry === undefined) return
      // The entry may have been used or removed since the list was made.
      if (!this.#isEvictable(entry)) continue
      this.#remove(entry.log, { index: findEntryIndex(entry.log.entries, entry.span.from), count: 1 })
    }
  }

  /** Removes the spans that end before the start offset. A span that contains it keeps its bytes, but then begins at that offset. */
  #trim(log: CachedLog | undefined, startOffset: number): void {
    if (log === undefined) return
    this.#remove(log, { index: 0, count: findEntryIndex(log.entries, startOffset) })
    const [firstEntry] = log.entries
    if (firstEntry !== undefined && firstEntry.span.from < startOffset)
      firstEntry.span = { ...firstEntry.span, from: startOffset }
  }

  #remove(log: CachedLog, { index, count }: { readonly index: number; readonly count: number }): void {
    for (const entry of log.entries.splice(index, count)) {
      this.#entries.delete(entry)
      this.#bytes -= estimateBytes(entry.span)
    }
  }

  #discard(topic: CachedTopic, log: CachedLog | undefined): void {
    if (log === undefined) return
    this.#remove(log, { index: 0, count: log.entries.length })
    topic.byPartition.delete(log.partition)
    topic.byId.delete(log.id)
  }

  #disable(topic: CachedTopic): void {
    topic.isEnabled = false
    for (const log of topic.byId.values()) this.#discard(topic, log)
  }
}

const toKey = ({ callerId, connection, topic }: CacheOwner): string => JSON.stringify([callerId, connection, topic])

/** Returns the index of the first entry that ends after the offset. */
function findEntryIndex(entries: readonly Entry[], offset: number): number {
  let low = 0
  let high = entries.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((entries[middle] as Entry).span.to > offset) high = middle
    else low = middle + 1
  }
  return low
}

function overlapsEntry(entries: readonly Entry[], from: number, to: number): boolean {
  const entry = entries[findEntryIndex(entries, from)]
  return entry !== undefined && entry.span.from < to
}

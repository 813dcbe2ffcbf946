// Caches the record batches that searches have fetched, so that the next search of the same topic need not fetch them again.
// A topic is cached only while its page, or that of a topic set, is open. A partition is a log of spans: runs of adjacent batches.
// Example: the spans 0–500 and 800–900 are cached → a read from 0 returns the first, and a read from 500 returns `missingTo: 800`.
// A "scan" is one search or statistics run.
import type { TransactionOutcome } from '../../../../broker-core/client/reading/fetched-batch.ts'
import { CachedLog } from './cached-log.ts'
import { ScanCacheBudget } from './scan-cache-budget.ts'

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

interface CacheRead {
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
  open(topic: string, versions: readonly LogVersion[]): OpenedLog[]
  /** Drops the offsets before the start of the log. */
  trim(id: number, startOffset: number): void
  discard(id: number): void
  /** Frees the batches of these topics, and caches none of theirs until the page is opened again. */
  disable(topics: readonly string[]): void
  listDisabled(): string[]
  read(requests: readonly CacheRead[]): CacheResult[]
  write(id: number, span: CachedBatchSpan): void
}

/** The cache as one search or statistics run uses it. Release it when that run ends. */
export interface CacheLease {
  readonly access: CacheAccess
  release(): void
}

/** Each window of the UI (`callerId`) has its own cache for each topic, and one that the topic sets of a connection share. */
export interface CacheOwner {
  readonly callerId: string
  readonly connection: string
  /** Absent for topic sets. */
  readonly topic?: string | undefined
}

interface CachedPage {
  readonly connection: string
  /** The latest log of each partition. It has been discarded unless it is also in `byId`. */
  readonly byTopic: Map<string, Map<number, CachedLog>>
  readonly byId: Map<number, CachedLog>
  readonly disabledTopics: Set<string>
  holdCount: number
}

const cacheBytesMax = 268_435_456
/** The limits of one call of `read`: for each partition, and in total. */
const partitionReadBytesMax = 1_048_576
const readBytesMax = 4_194_304

/**
 * Keeps the batches that the scans of open pages have fetched. Scans run in worker processes, but the cache lives in the main process.
 * So all workers share it, and it survives when a worker is killed. A scan checks the cached batches against the broker before using them.
 */
export class ScanCache {
  /** Limits the memory of all topics together, and decides what is evicted. */
  readonly #budget: ScanCacheBudget
  readonly #pages = new Map<string, CachedPage>()
  #lastId = 0

  constructor(bytesMax = cacheBytesMax) {
    this.#budget = new ScanCacheBudget(bytesMax)
  }

  get sizeBytes(): number {
    return this.#budget.usedBytes
  }

  /** Call this when a page is opened. Its scans are cached until the returned function is called. */
  hold(owner: CacheOwner): () => void {
    const key = toKey(owner)
    const page: CachedPage = this.#pages.get(key) ?? {
      connection: owner.connection,
      byTopic: new Map(),
      byId: new Map(),
      disabledTopics: new Set(),
      holdCount: 0,
    }
    this.#pages.set(key, page)
    page.holdCount += 1
    return () => {
      page.holdCount -= 1
      if (page.holdCount > 0) return
      this.#pages.delete(key)
      clearPage(page)
    }
  }

  /** Call this when the settings or the cluster of a connection have changed. */
  clear(connection: string): void {
    for (const page of this.#pages.values()) if (page.connection === connection) clearPage(page)
  }

  /** Returns undefined if the page is not open, or if its only topic cannot be cached. */
  lease(owner: CacheOwner): CacheLease | undefined {
    const page = this.#pages.get(toKey(owner))
    if (page === undefined || (owner.topic !== undefined && page.disabledTopics.has(owner.topic))) return undefined
    const scan = this.#budget.startScan()
    return {
      access: {
        open: (topic, versions) => versions.map(version => this.#open(page, topic, version)),
        trim: (id, startOffset) => page.byId.get(id)?.trim(startOffset),
        discard: id => discardLog(page, id),
        disable: topics => disableTopics(page, topics),
        listDisabled: () => [...page.disabledTopics],
        read: requests => readLogs(page, requests),
        write: (id, span) => page.byId.get(id)?.write(span, scan),
      },
      release: () => this.#budget.finishScan(scan),
    }
  }

  #open(page: CachedPage, topic: string, version: LogVersion): OpenedLog {
    const byPartition = page.byTopic.get(topic) ?? new Map<number, CachedLog>()
    const cachedLog = byPartition.get(version.partition)
    if (cachedLog !== undefined && page.byId.has(cachedLog.id)) {
      if (isSameVersion(cachedLog.version, version)) return { id: cachedLog.id, newest: cachedLog.newestBatch }
      discardLog(page, cachedLog.id)
    }
    this.#lastId += 1
    const log = new CachedLog(this.#lastId, version, this.#budget)
    // Otherwise the log is not registered, so that reads with its id miss and writes are ignored.
    if (page.holdCount > 0 && !page.disabledTopics.has(topic)) {
      page.byTopic.set(topic, byPartition.set(version.partition, log))
      page.byId.set(log.id, log)
    }
    return { id: log.id, newest: undefined }
  }
}

const toKey = ({ callerId, connection, topic }: CacheOwner): string => JSON.stringify([callerId, connection, topic])

const isSameVersion = (a: LogVersion, b: LogVersion): boolean => a.topicId === b.topicId && a.leaderEpoch === b.leaderEpoch

function readLogs(page: CachedPage, requests: readonly CacheRead[]): CacheResult[] {
  let totalBytes = 0
  return requests.map(({ id, from, to }) => {
    const log = page.byId.get(id)
    const firstCachedOffset = log?.findFirstCachedOffset(from) ?? to
    if (firstCachedOffset > from) return { spans: [], missingTo: Math.min(firstCachedOffset, to) }
    const bytesMax = Math.min(readBytesMax - totalBytes, partitionReadBytesMax)
    const spans = log?.readAdjacentSpans({ from, to }, bytesMax) ?? []
    for (const { bytes } of spans) totalBytes += bytes.length
    return { spans }
  })
}

function discardLog(page: CachedPage, id: number): void {
  page.byId.get(id)?.clear()
  page.byId.delete(id)
}

function disableTopics(page: CachedPage, topics: readonly string[]): void {
  for (const topic of topics) {
    page.disabledTopics.add(topic)
    for (const { id } of page.byTopic.get(topic)?.values() ?? []) discardLog(page, id)
  }
}

function clearPage(page: CachedPage): void {
  for (const id of page.byId.keys()) discardLog(page, id)
  page.byTopic.clear()
  page.disabledTopics.clear()
}

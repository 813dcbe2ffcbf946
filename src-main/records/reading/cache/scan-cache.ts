// Caches the record batches that searches have fetched, so that the next search of the same topic need not fetch them again.
// A topic is cached only while its page is open in the UI. Each partition is cached as a log of spans: runs of adjacent batches.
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
 * Keeps the batches that the scans of open pages have fetched. Scans run in worker processes, but the cache lives in the main process.
 * So all workers share it, and it survives when a worker is killed. A scan checks the cached batches against the broker before using them.
 */
export class ScanCache {
  /** Limits the memory of all topics together, and decides what is evicted. */
  readonly #budget: ScanCacheBudget
  readonly #topics = new Map<string, CachedTopic>()
  #lastId = 0

  constructor(bytesMax = cacheBytesMax) {
    this.#budget = new ScanCacheBudget(bytesMax)
  }

  get sizeBytes(): number {
    return this.#budget.usedBytes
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
      disableTopic(topic)
    }
  }

  /** Call this when the settings or the cluster of a connection have changed. */
  clear(connection: string): void {
    for (const topic of this.#topics.values()) {
      if (topic.connection !== connection) continue
      // Disabling frees the batches. The topic may then be cached again.
      disableTopic(topic)
      topic.isEnabled = true
    }
  }

  /** Returns undefined unless the topic's page is open and the topic can be cached. */
  lease(owner: CacheOwner): CacheLease | undefined {
    const topic = this.#topics.get(toKey(owner))
    if (topic?.isEnabled !== true) return undefined
    const scan = this.#budget.startScan()
    return {
      access: {
        open: versions => versions.map(version => this.#open(topic, version)),
        trim: (id, startOffset) => topic.byId.get(id)?.trim(startOffset),
        discard: id => discardLog(topic, topic.byId.get(id)),
        disable: () => disableTopic(topic),
        read: requests => readLogs(topic, requests),
        write: (id, span) => topic.byId.get(id)?.write(span, scan),
      },
      release: () => this.#budget.finishScan(scan),
    }
  }

  #open(topic: CachedTopic, version: LogVersion): OpenedLog {
    const cachedLog = topic.byPartition.get(version.partition)
    if (cachedLog !== undefined && isSameVersion(cachedLog.version, version))
      return { id: cachedLog.id, newest: cachedLog.newestBatch }
    discardLog(topic, cachedLog)
    this.#lastId += 1
    const log = new CachedLog(this.#lastId, version, this.#budget)
    // If caching is disabled, the log is not registered, so that reads with its id miss and writes are ignored.
    if (topic.isEnabled) {
      topic.byPartition.set(version.partition, log)
      topic.byId.set(log.id, log)
    }
    return { id: log.id, newest: undefined }
  }
}

const toKey = ({ callerId, connection, topic }: CacheOwner): string => JSON.stringify([callerId, connection, topic])

const isSameVersion = (a: LogVersion, b: LogVersion): boolean => a.topicId === b.topicId && a.leaderEpoch === b.leaderEpoch

function readLogs(topic: CachedTopic, requests: readonly CacheRead[]): CacheResult[] {
  let totalBytes = 0
  return requests.map(({ id, from, to }) => {
    const log = topic.byId.get(id)
    const firstCachedOffset = log?.findFirstCachedOffset(from) ?? to
    if (firstCachedOffset > from) return { spans: [], missingTo: Math.min(firstCachedOffset, to) }
    const bytesMax = Math.min(readBytesMax - totalBytes, partitionReadBytesMax)
    const spans = log?.readAdjacentSpans({ from, to }, bytesMax) ?? []
    for (const { bytes } of spans) totalBytes += bytes.length
    return { spans }
  })
}

function discardLog(topic: CachedTopic, log: CachedLog | undefined): void {
  if (log === undefined) return
  log.clear()
  topic.byPartition.delete(log.version.partition)
  topic.byId.delete(log.id)
}

function disableTopic(topic: CachedTopic): void {
  topic.isEnabled = false
  for (const log of topic.byId.values()) discardLog(topic, log)
}

// Builds the input of a forecast from a replica's files. A forecast predicts when retention will delete each segment, and when
// compaction will clean it. Timestamps are read from disk only when they are needed.
import { readFileSync, closeSync, openSync, readSync } from 'node:fs'
import { createYielder } from '../../base/scheduling/async.ts'
import type { PartitionCheckpoints } from '../../contract/views/storage.ts'
import type { StoredSegment } from '../segments/stored-segments.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import {
  batchIsControl,
  batchProducerId,
  batchHeaderBytes,
  batchMaxTimestamp,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { decodeProducerSnapshot } from '../../../broker-core/broker/storage/producers/producer-snapshot.ts'
import { batchSpans, type SegmentFile } from '../../log-files/batch-spans.ts'
import { newestIfReadable } from '../segments/segment-states.ts'
import type { SegmentSummary } from '../../../broker-core/broker/storage/retention.ts'

/** The properties of a log that a forecast needs. */
export interface ReplicaLog {
  /** Oldest first; at least one. The last one is active. */
  readonly segments: readonly ReplicaSegment[]
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  /** From the cleaner's checkpoint. Undefined if the log was never compacted. */
  readonly firstDirtyOffset: number | undefined
}

export interface ReplicaSegment extends SegmentSummary {
  /** -1 if it is empty, or if its first batch has no timestamp. */
  readonly firstBatchTimestampMs: number
}

/** A group's committed offset in a partition. */
export interface ForecastGroupOffset {
  readonly group: string
  readonly offset: number
}

/** The first whole millisecond after `afterMs`. Null if that time never comes. */
export const dueAfter = (afterMs: number): number | null =>
  afterMs >= Number.MAX_SAFE_INTEGER ? null : Math.max(0, Math.floor(afterMs) + 1)

/** The cache is cleared when it reaches this size. */
const cacheSizeMax = 50_000

/** What has been read from a segment. The undefined fields are filled in on first use. */
interface CachedTimes {
  /** The size and the modification time tell whether the entry still matches the file. */
  readonly sizeBytes: number
  readonly modifiedMs: number
  /** The segment's largest timestamp. */
  newestMs: number | undefined
  /** The largest timestamp of its first batch. */
  firstMs: number | undefined
  /** For an active segment, the offset after the last record within `sizeBytes`. */
  endOffset: number | undefined
}

/**
 * Reads segment timestamps lazily and caches them until the segment grows. With thousands of segments, reading them dominates the cost of
 * a forecast.
 */
export class SegmentTimes {
  readonly #cache = new Map<string, CachedTimes>()

  segment(stored: StoredSegment): ReplicaSegment {
    return new LazySegment(stored, this.#getCacheEntry(stored))
  }

  #getCacheEntry(stored: StoredSegment): CachedTimes {
    const cached = this.#cache.get(stored.path)
    if (cached?.sizeBytes === stored.sizeBytes && cached.modifiedMs === stored.modifiedMs) return cached
    if (this.#cache.size >= cacheSizeMax) this.#cache.clear()
    const times = newTimes(stored)
    this.#cache.set(stored.path, times)
    return times
  }
}

const newTimes = (stored: StoredSegment): CachedTimes => ({
  sizeBytes: stored.sizeBytes,
  modifiedMs: stored.modifiedMs,
  newestMs: undefined,
  firstMs: undefined,
  endOffset: stored.nextOffset,
})

/** A segment whose getters read from its files on first use, and store the result in the cache entry `times`. */
class LazySegment implements ReplicaSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly isActive: boolean
  readonly #stored: StoredSegment
  readonly #times: CachedTimes

  constructor(stored: StoredSegment, times: CachedTimes) {
    this.baseOffset = stored.baseOffset
    this.sizeBytes = stored.sizeBytes
    this.isActive = stored.nextOffset === undefined
    this.#stored = stored
    this.#times = times
  }

  get endOffset(): number {
    if (this.#times.endOffset === undefined) this.#readNewest()
    return this.#times.endOffset ?? this.baseOffset
  }

  get newestMs(): number {
    return this.#times.newestMs ?? this.#readNewest()
  }

  get firstBatchTimestampMs(): number {
    this.#times.firstMs ??= readFirstBatchTimestampMs(this.#stored.path)
    return this.#times.firstMs
  }

  /** Returns the largest timestamp. The same read finds the end offset, so both are cached. */
  #readNewest(): number {
    const { timestampMs, endOffset } = newestIfReadable(this.#stored)
    this.#times.newestMs = timestampMs
    this.#times.endOffset ??= endOffset
    return timestampMs
  }
}

/** -1 if there is no readable batch. */
function readFirstBatchTimestampMs(path: string): number {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    return -1
  }
  try {
    const header = new Uint8Array(batchHeaderBytes)
    return readSync(file, header, 0, batchHeaderBytes, 0) < batchHeaderBytes ? -1 : batchMaxTimestamp(header, 0)
  } catch {
    return -1
  } finally {
    closeSync(file)
  }
}

/** Offsets reported by a running broker, which are more recent than the checkpoints on its disk. */
export interface LiveOffsets {
  readonly logStart: number
  readonly highWatermark: number
  readonly lastStable: number
}

interface StoredState {
  readonly times: SegmentTimes
  readonly checkpoints: PartitionCheckpoints
  /** Undefined without a broker. */
  readonly live: LiveOffsets | undefined
}

/** Describes a log from its files. Reads no records, and loads segment details lazily. */
export function toReplicaLog(segments: readonly StoredSegment[], { times, checkpoints, live }: StoredState): ReplicaLog {
  const lazySegments = segments.map(segment => times.segment(segment))
  const logEndOffset = lazySegments.at(-1)?.endOffset ?? 0
  const highWatermark = Math.min(live?.highWatermark ?? logEndOffset, logEndOffset)
  const findLastStableOffset = once(() => live?.lastStable ?? findEarlierOpenTransaction(segments.at(-1)) ?? highWatermark)
  return {
    segments: lazySegments,
    logEndOffset,
    highWatermark,
    logStartOffset: Math.max(live?.logStart ?? checkpoints.logStart ?? 0, lazySegments[0]?.baseOffset ?? 0),
    firstDirtyOffset: checkpoints.cleaned ?? undefined,
    get lastStableOffset() {
      return Math.min(findLastStableOffset(), highWatermark)
    },
  }
}

function once<T>(read: () => T): () => T {
  let cached: { readonly value: T } | undefined
  return () => {
    cached ??= { value: read() }
    return cached.value
  }
}

/** Preloads the timestamps of all segments, yielding in between so that a log with thousands of them does not block the event loop. */
export async function preloadTimestamps(
  { segments }: ReplicaLog,
  { needsNewest, needsFirst }: { readonly needsNewest: boolean; readonly needsFirst: boolean },
  signal: AbortSignal,
): Promise<void> {
  if (!needsNewest && !needsFirst) return
  const yieldToEventLoop = createYielder(signal)
  for (const segment of segments) {
    // Calling a getter loads its value into the cache.
    if (needsNewest) void segment.newestMs
    if (needsFirst) void segment.firstBatchTimestampMs
    await yieldToEventLoop()
  }
}

/**
 * The offset of the oldest transaction that began before the active segment and is still open; undefined if there is none. Later
 * ones do not matter, since the active segment is not compacted anyway. Reads the headers of this segment only if a transaction
 * was open when it began.
 */
function findEarlierOpenTransaction(active: SegmentFile | undefined): number | undefined {
  const firstOffsetsByProducer = active === undefined ? new Map<number, number>() : readOpenTransactions(active)
  if (active === undefined || firstOffsetsByProducer.size === 0) return undefined
  // A control batch is the marker that ends its producer's transaction. `header` is undefined for bytes that are not a batch.
  for (const { header } of batchSpans(active, 0)) {
    if (header !== undefined && batchIsControl(header, 0)) firstOffsetsByProducer.delete(batchProducerId(header, 0))
    if (firstOffsetsByProducer.size === 0) return undefined
  }
  return Math.min(...firstOffsetsByProducer.values())
}

/** The transactions that were open at the start of the segment, from its producer snapshot: first offsets by producer id. */
function readOpenTransactions({ path }: SegmentFile): Map<number, number> {
  let bytes: Uint8Array
  try {
    bytes = readFileSync(path.replace(/\.log$/, '.snapshot'))
  } catch {
    return new Map()
  }
  const entries = decodeProducerSnapshot(bytes, crc32c) ?? []
  return new Map(
    entries
      .filter(entry => entry.currentTransactionFirstOffset >= 0)
      .map(entry => [entry.producerId, entry.currentTransactionFirstOffset]),
  )
}

// Builds the input of a forecast from a replica's files. A forecast predicts when retention will delete each segment, and when
// compaction will clean it. A log can have thousands of segments, so their timestamps are read from disk only when they are needed, and
// are cached from one forecast to the next.
import { closeSync, openSync, readSync } from 'node:fs'
import { createYielder } from '../../base/scheduling/async.ts'
import type { PartitionCheckpoints } from '../../contract/views/storage.ts'
import type { StoredSegment } from '../segments/stored-segments.ts'
import { batchHeaderBytes, batchMaxTimestamp } from '../../../broker-core/kafka/records/batch-header.ts'
import { newestIfReadable } from '../segments/segment-states.ts'
import type { SegmentSummary } from '../../../broker-core/broker/storage/retention.ts'
import { findEarlierOpenTransaction } from './open-transactions.ts'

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

/** `SegmentSummary` has a segment's base and end offsets, its size, and its largest timestamp (`newestMs`). */
export interface ReplicaSegment extends SegmentSummary {
  /** -1 if the segment is empty, or if its first batch has no timestamp. */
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

/** Offsets reported by a running broker, which are more recent than the checkpoints on its disk. */
export interface LiveOffsets {
  readonly logStart: number
  readonly highWatermark: number
  readonly lastStable: number
}

interface StoredState {
  /** The cache of the segments' timestamps. */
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
  // Finding an open transaction may read a whole segment's batch headers, so it is done on first use.
  let lastStableOffset = live?.lastStable
  return {
    segments: lazySegments,
    logEndOffset,
    highWatermark,
    logStartOffset: Math.max(live?.logStart ?? checkpoints.logStart ?? 0, lazySegments[0]?.baseOffset ?? 0),
    firstDirtyOffset: checkpoints.cleaned ?? undefined,
    get lastStableOffset() {
      lastStableOffset ??= findOpenTransactionOffset(segments) ?? highWatermark
      return Math.min(lastStableOffset, highWatermark)
    },
  }
}

function findOpenTransactionOffset(segments: readonly StoredSegment[]): number | undefined {
  const active = segments.at(-1)
  return active === undefined ? undefined : findEarlierOpenTransaction(active)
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
  /** The next segment's base offset. The active segment has no next one, so its end offset must be read from the file. */
  endOffset: number | undefined
}

/** Caches what has been read from each segment, until the segment's file changes. */
export class SegmentTimes {
  readonly #cache = new Map<string, CachedTimes>()

  /** Returns a segment whose timestamps and end offset come from the cache, or are read into it on first use. */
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

// Works out the state of each segment of a partition from its files: deletable (retention is due to delete it), active, compacted, or
// sealed (rolled, and none of the others).
import { countToDelete, type SegmentSummary } from '../../../broker-core/broker/storage/retention.ts'
import type { PartitionCheckpoints, SegmentState } from '../../contract/views/storage.ts'
import { readBatchHeaders, getMaxTimestamp } from '../../log-files/batch-spans.ts'
import { offsetEntries } from '../../log-files/index-files.ts'
import { newestTimeMs, type StoredSegment } from './stored-segments.ts'

/** Topic settings that decide when segments are deleted. */
export interface RetentionSettings {
  /** Whether `cleanup.policy` includes `delete`. */
  readonly deletesByPolicy: boolean
  readonly retentionMs: number
  readonly retentionBytes: number
}

/** Ages are read for at most this many segments, since each opens a file. Any further ones are not shown as due. */
const agesReadMax = 1_000
/** A negative retention setting means that there is no limit. */
const keepEverything: RetentionSettings = { deletesByPolicy: false, retentionMs: -1, retentionBytes: -1 }
/** Kafka's value for a missing timestamp. */
const noTimestamp = -1

export interface SegmentStates {
  readonly states: readonly SegmentState[]
  /** When the oldest segment that is not deletable yet will exceed `retention.ms`. Null if it never will. */
  readonly nextDeletionMs: number | null
}

/** Applies the broker's own retention rule to the files on disk. Without `settings`, none is due because of its age or size. */
export function computeSegmentStates(
  segments: readonly StoredSegment[],
  { logStart, highWatermark, cleaned: cleanerOffset }: PartitionCheckpoints,
  { settings, nowMs }: { readonly settings: RetentionSettings | undefined; readonly nowMs: number },
): SegmentStates {
  const summaries = summarizeSegments(segments, nowMs)
  const limits = {
    ...(settings ?? keepEverything),
    // Without a checkpoint, no segment counts as being below the log start.
    logStartOffset: logStart ?? 0,
    // Retention spares records that are not replicated yet. Without a checkpoint, all of them count as replicated.
    highWatermark: highWatermark ?? Number.POSITIVE_INFINITY,
    nowMs,
  }
  const deletableCount = countToDelete(summaries, limits)
  const states = segments.map(({ nextOffset }, index): SegmentState => {
    if (index < deletableCount) return 'deletable'
    // `nextOffset` is the base offset of the following segment.
    if (nextOffset === undefined) return 'active'
    // The log cleaner has compacted everything below its checkpoint, and nothing if it has none.
    const compactedBelowOffset = cleanerOffset ?? 0
    return nextOffset <= compactedBelowOffset ? 'compacted' : 'sealed'
  })
  const oldestKept = summaries[deletableCount]
  const deletesByAge = limits.deletesByPolicy && limits.retentionMs >= 0
  const willExpire = deletesByAge && oldestKept !== undefined && oldestKept.sizeBytes > 0
  return { states, nextDeletionMs: willExpire ? oldestKept.newestMs + limits.retentionMs : null }
}

/** Timestamps and the log end are read lazily. The retention rule usually only needs those of the first segment. */
function summarizeSegments(segments: readonly StoredSegment[], nowMs: number): SegmentSummary[] {
  let readCount = 0
  // A segment that is not read counts as just written, so that it is not due because of its age. Its end offset is unknown.
  const unread: Newest = { timestampMs: nowMs, endOffset: Number.POSITIVE_INFINITY }
  const read = (segment: StoredSegment): Newest => {
    if (readCount >= agesReadMax) return unread
    readCount += 1
    return newestIfReadable(segment)
  }
  return segments.map(segment => new LazySegmentSummary(segment, read))
}

/** A class, because there can be tens of thousands, and object literals with getters take ten times as long to create. */
class LazySegmentSummary implements SegmentSummary {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly isActive: boolean
  readonly #segment: StoredSegment
  readonly #read: (segment: StoredSegment) => Newest
  #cachedNewest: Newest | undefined

  constructor(segment: StoredSegment, read: (segment: StoredSegment) => Newest) {
    this.baseOffset = segment.baseOffset
    this.sizeBytes = segment.sizeBytes
    this.isActive = segment.nextOffset === undefined
    this.#segment = segment
    this.#read = read
  }

  get endOffset(): number {
    return this.#segment.nextOffset ?? this.#newest().endOffset
  }

  get newestMs(): number {
    return this.#newest().timestampMs
  }

  #newest(): Newest {
    this.#cachedNewest ??= this.#read(this.#segment)
    return this.#cachedNewest
  }
}

/** The largest timestamp of a segment, and its end offset. */
interface Newest {
  readonly timestampMs: number
  readonly endOffset: number
}

/** Never throws, so that one unreadable segment doesn't hide the others. For such a segment, the file's modification time is used. */
export function newestIfReadable(segment: StoredSegment): Newest {
  try {
    return readNewest(segment)
  } catch {
    return { timestampMs: segment.modifiedMs, endOffset: segment.nextOffset ?? segment.baseOffset }
  }
}

/**
 * The time index of a sealed segment ends with its largest timestamp. The active segment has more batches after its last index
 * entry, so their headers are read. The same is done if the time index has no timestamp.
 */
function readNewest(segment: StoredSegment): Newest {
  let timestampMs = newestTimeMs(segment) ?? noTimestamp
  let endOffset = segment.nextOffset ?? segment.baseOffset
  const isActive = segment.nextOffset === undefined
  const hasIndexedTimestamp = timestampMs > noTimestamp
  if (isActive || !hasIndexedTimestamp) {
    const index = offsetEntries(segment)
    const lastIndexedPosition = index.count === 0 ? 0 : index.at(index.count - 1).position
    for (const batch of readBatchHeaders(segment, lastIndexedPosition)) {
      // Damaged bytes have neither a batch header nor messages in an old format.
      if (batch.header === undefined && batch.old === undefined) continue
      timestampMs = Math.max(timestampMs, getMaxTimestamp(batch))
      endOffset = Math.max(endOffset, batch.lastOffset + 1)
    }
  }
  // As in the broker, the file's modification time is used if no record has a timestamp.
  return { timestampMs: timestampMs > noTimestamp ? timestampMs : segment.modifiedMs, endOffset }
}

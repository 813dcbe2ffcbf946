import { countToDelete, type SegmentSummary } from '../../../broker-core/broker/storage/retention.ts'
import type { PartitionCheckpoints, SegmentState } from '../../contract/views/storage.ts'
import { batchSpans, newestMsOf } from '../../log-files/batch-spans.ts'
import { offsetEntries } from '../../log-files/index-files.ts'
import { newestTimeMs, type StoredSegment } from './stored-segments.ts'

/** Topic settings that decide when segments are deleted. */
export interface RetentionSettings {
  readonly deletesByPolicy: boolean
  readonly retentionMs: number
  readonly retentionBytes: number
}

/** Ages are read for at most this many segments, since each opens a file. Any further ones are not shown as due. */
const agesReadMax = 1_000

export interface SegmentStates {
  readonly states: readonly SegmentState[]
  readonly nextDeletionMs: number | null
}

/** Applies the broker's own retention rule to the files on disk. Without `settings`, none is due because of its age or size. */
export function computeSegmentStates(
  segments: readonly StoredSegment[],
  { logStart, highWatermark, cleaned }: PartitionCheckpoints,
  { settings, nowMs }: { readonly settings: RetentionSettings | undefined; readonly nowMs: number },
): SegmentStates {
  const ages = agesOf(segments, nowMs)
  const limits = {
    ...(settings ?? { deletesByPolicy: false, retentionMs: -1, retentionBytes: -1 }),
    logStartOffset: logStart ?? 0,
    highWatermark: highWatermark ?? Number.POSITIVE_INFINITY,
    nowMs,
  }
  const due = countToDelete(ages, limits)
  const states = segments.map(({ nextOffset }, index): SegmentState => {
    if (index < due) return 'deletable'
    if (nextOffset === undefined) return 'active'
    return nextOffset <= (cleaned ?? 0) ? 'compacted' : 'sealed'
  })
  const next = ages[due]
  const isTimed = limits.deletesByPolicy && limits.retentionMs >= 0 && next !== undefined && next.sizeBytes > 0
  return { states, nextDeletionMs: isTimed ? next.newestMs + limits.retentionMs : null }
}

/** Timestamps and the log end are read lazily. The retention rule usually only needs those of the first segment. */
function agesOf(segments: readonly StoredSegment[], nowMs: number): SegmentSummary[] {
  let readCount = 0
  const read = (segment: StoredSegment): Newest => {
    if (readCount >= agesReadMax) return { timestampMs: nowMs, endOffset: Number.POSITIVE_INFINITY }
    readCount += 1
    return newestIfReadable(segment)
  }
  return segments.map(segment => new SegmentAge(segment, read))
}

/** A class, because there can be tens of thousands, and object literals with getters take ten times as long to create. */
class SegmentAge implements SegmentSummary {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly isActive: boolean
  readonly #segment: StoredSegment
  readonly #read: (segment: StoredSegment) => Newest
  #known: Newest | undefined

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
    this.#known ??= this.#read(this.#segment)
    return this.#known
  }
}

interface Newest {
  readonly timestampMs: number
  readonly endOffset: number
}

/** One unreadable file must not hide the others. Its records may be as new as the file. */
export function newestIfReadable(segment: StoredSegment): Newest {
  try {
    return newestOf(segment)
  } catch {
    return { timestampMs: segment.modifiedMs, endOffset: segment.nextOffset ?? segment.baseOffset }
  }
}

/**
 * The time index of a sealed segment ends with its largest timestamp. The active segment has more batches after its last index
 * entry, so their headers are read.
 */
function newestOf(segment: StoredSegment): Newest {
  let timestampMs = newestTimeMs(segment) ?? -1
  let endOffset = segment.nextOffset ?? segment.baseOffset
  if (segment.nextOffset === undefined || timestampMs < 0) {
    const index = offsetEntries(segment)
    for (const span of batchSpans(segment, index.count === 0 ? 0 : index.at(index.count - 1).position)) {
      if (span.header === undefined && span.old === undefined) continue
      timestampMs = Math.max(timestampMs, newestMsOf(span))
      endOffset = Math.max(endOffset, span.lastOffset + 1)
    }
  }
  return { timestampMs: timestampMs >= 0 ? timestampMs : segment.modifiedMs, endOffset }
}

// Decides which segments retention may delete, and when (RET-01 to RET-05).

export interface SegmentSummary {
  readonly baseOffset: number
  /** The offset after its last record: the base offset of the next segment, or the log end. */
  readonly endOffset: number
  readonly sizeBytes: number
  /** The largest timestamp; the file's modification time when the records have none. */
  readonly newestMs: number
  readonly isActive: boolean
}

export interface RetentionLimits {
  /** Whether the age and size limits apply, as they do if cleanup.policy includes `delete`. */
  readonly deletesByPolicy: boolean
  /** Negative for no limit, like `retentionBytes`. */
  readonly retentionMs: number
  readonly retentionBytes: number
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly nowMs: number
}

/** Says when a segment may be deleted, provided that all older ones are. */
export interface RetentionVerdict {
  /**
   * Why it will be deleted: it is below the `log-start` offset, or because of its `age` or the log's `size`. Or why it stays: there is
   * `no-limit`, the `policy` does not delete, it awaits `replication`, or it is the `empty` active segment.
   */
  readonly reason: 'log-start' | 'age' | 'size' | 'no-limit' | 'policy' | 'replication' | 'empty'
  /** The time after which it may be deleted: -Infinity if at once, and Infinity if waiting alone will never delete it. */
  readonly afterMs: number
  /** How much the log must grow before retention.bytes deletes the segment: 0 or less if it does so now, Infinity if it never will. */
  readonly missingBytes: number
}

/** Returns how many of the oldest segments to delete. That can be all of them, including the active one unless it is empty. */
export function countToDelete(segments: readonly SegmentSummary[], limits: RetentionLimits): number {
  let count = 0
  for (const { afterMs } of judgeSegments(segments, limits)) {
    if (limits.nowMs <= afterMs) break
    count++
  }
  return count
}

/** Judges one segment after the other, the oldest first. Does not depend on `nowMs`. */
export function* judgeSegments(
  segments: readonly SegmentSummary[],
  limits: Omit<RetentionLimits, 'nowMs'>,
): Generator<RetentionVerdict, void> {
  let surplusBytes = segments.reduce((sum, segment) => sum + segment.sizeBytes, 0) - limits.retentionBytes
  for (const segment of segments) {
    yield judgeSegment(segment, limits, surplusBytes)
    surplusBytes -= segment.sizeBytes
  }
}

/** `surplusBytes` is by how much this segment and all newer ones exceed retention.bytes. The whole segment must fit into that surplus. */
function judgeSegment(segment: SegmentSummary, limits: Omit<RetentionLimits, 'nowMs'>, surplusBytes: number): RetentionVerdict {
  const { retentionMs, retentionBytes } = limits
  if (segment.isActive && segment.sizeBytes === 0) return keepBecause('empty')
  if (segment.endOffset > limits.highWatermark) return keepBecause('replication')
  if (!segment.isActive && segment.endOffset <= limits.logStartOffset)
    return { reason: 'log-start', afterMs: -Infinity, missingBytes: Infinity }
  if (!limits.deletesByPolicy) return keepBecause('policy')
  const missingBytes = retentionBytes < 0 ? Infinity : segment.sizeBytes - surplusBytes
  if (missingBytes <= 0) return { reason: 'size', afterMs: -Infinity, missingBytes }
  if (retentionMs >= 0) return { reason: 'age', afterMs: segment.newestMs + retentionMs, missingBytes }
  return { reason: retentionBytes < 0 ? 'no-limit' : 'size', afterMs: Infinity, missingBytes }
}

const keepBecause = (reason: RetentionVerdict['reason']): RetentionVerdict => ({
  reason,
  afterMs: Infinity,
  missingBytes: Infinity,
})

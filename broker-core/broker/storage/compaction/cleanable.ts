// Decides whether a log needs compaction, and which part of it (CLEAN-01 and CLEAN-02 in docs/rules). As in Kafka, a log has three parts:
// the clean part is already compacted, the dirty part is next, and the uncleanable part at the end must not be compacted yet.

interface CleanableSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  /** The largest timestamp; the file's modification time when the records have none. */
  readonly newestMs: number
  /** The timestamp of the first batch, or -1 if there is none. */
  readonly firstBatchTimestampMs: number
}

export interface CleanableLog {
  /** Oldest first. The last one is the active segment. */
  readonly segments: readonly CleanableSegment[]
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly lastStableOffset: number
  /** From the checkpoint; undefined when the log was never cleaned. */
  readonly firstDirtyOffset: number | undefined
  readonly minCompactionLagMs: number
  readonly maxCompactionLagMs: number
  readonly minCleanableDirtyRatio: number
}

export interface Cleanable {
  readonly firstDirtyOffset: number
  /** Where the dirty part ends, exclusive. It is the base offset of a segment. */
  readonly firstUncleanableOffset: number
  /** Sizes count whole segments. A segment that is partly dirty counts as dirty. */
  readonly cleanBytes: number
  readonly dirtyBytes: number
  readonly dirtyRatio: number
  /** Whether the log should be compacted now. */
  readonly isDue: boolean
}

/** Returns the offset after the segment with this index. */
const findEndOffset = (log: CleanableLog, index: number): number => log.segments[index + 1]?.baseOffset ?? log.logEndOffset

export function decideCompaction(log: CleanableLog, nowMs: number): Cleanable {
  const firstDirtyOffset = findFirstDirtyOffset(log)
  const firstUncleanableOffset = findFirstUncleanableOffset(log, firstDirtyOffset, nowMs)
  let cleanBytes = 0
  let dirtyBytes = 0
  for (const [index, segment] of log.segments.entries()) {
    if (segment.baseOffset >= firstUncleanableOffset) break
    if (findEndOffset(log, index) <= firstDirtyOffset) cleanBytes += segment.sizeBytes
    else dirtyBytes += segment.sizeBytes
  }
  const dirtyRatio = dirtyBytes === 0 ? 0 : dirtyBytes / (cleanBytes + dirtyBytes)
  const isDue = dirtyBytes > 0 && (dirtyRatio > log.minCleanableDirtyRatio || isOverdue(log, firstDirtyOffset, nowMs))
  return { firstDirtyOffset, firstUncleanableOffset, cleanBytes, dirtyBytes, dirtyRatio, isDue }
}

/** Returns the checkpointed offset, or the log start offset if the checkpoint is missing or outside the log. */
function findFirstDirtyOffset(log: CleanableLog): number {
  const stored = log.firstDirtyOffset
  return stored === undefined || stored < log.logStartOffset || stored > log.logEndOffset ? log.logStartOffset : stored
}

/** Compaction stops before the active segment, the last stable offset, and dirty segments younger than `min.compaction.lag.ms`. */
function findFirstUncleanableOffset(log: CleanableLog, firstDirtyOffset: number, nowMs: number): number {
  const active = log.segments[log.segments.length - 1]!
  let limitOffset = Math.min(active.baseOffset, log.lastStableOffset)
  if (log.minCompactionLagMs > 0) {
    const firstTooYoung = log.segments.find((segment, index) => {
      const isDirty = findEndOffset(log, index) > firstDirtyOffset
      return isDirty && segment.newestMs > nowMs - log.minCompactionLagMs
    })
    if (firstTooYoung !== undefined) limitOffset = Math.min(limitOffset, firstTooYoung.baseOffset)
  }
  // Only whole segments are cleaned, so the one that contains the limit stays.
  const segmentAtLimit = log.segments.findLast(segment => segment.baseOffset <= limitOffset)
  return segmentAtLimit?.baseOffset ?? log.logStartOffset
}

/** Whether a dirty, inactive segment has waited longer than `max.compaction.lag.ms` (KIP-354). */
function isOverdue(log: CleanableLog, firstDirtyOffset: number, nowMs: number): boolean {
  const inactiveSegments = log.segments.slice(0, -1)
  return inactiveSegments.some(({ firstBatchTimestampMs }, index) => {
    const isDirty = findEndOffset(log, index) > firstDirtyOffset
    return isDirty && firstBatchTimestampMs >= 0 && nowMs - firstBatchTimestampMs > log.maxCompactionLagMs
  })
}

interface GroupableSegment {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly indexEntries: number
}

/** A segment's indexes store offsets as int32 values, relative to its base offset. */
const offsetRangeMax = 2147483647

/** Groups adjacent segments so that each group fits into one new segment (CLEAN-07). `limits.endOffset` is where the last segment ends. */
export function groupSegments<S extends GroupableSegment>(
  segments: readonly S[],
  limits: { readonly segmentBytes: number; readonly indexEntriesMax: number; readonly endOffset: number },
): S[][] {
  const groups: S[][] = []
  let groupBytes = 0
  let groupIndexEntries = 0
  for (const [index, segment] of segments.entries()) {
    const group = groups[groups.length - 1]
    const lastOffset = (segments[index + 1]?.baseOffset ?? limits.endOffset) - 1
    const fits =
      group !== undefined &&
      groupBytes + segment.sizeBytes <= limits.segmentBytes &&
      groupIndexEntries + segment.indexEntries <= limits.indexEntriesMax &&
      lastOffset - group[0]!.baseOffset <= offsetRangeMax
    if (fits) group.push(segment)
    else groups.push([segment])
    groupBytes = (fits ? groupBytes : 0) + segment.sizeBytes
    groupIndexEntries = (fits ? groupIndexEntries : 0) + segment.indexEntries
  }
  return groups
}

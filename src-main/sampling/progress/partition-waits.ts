// Updates the progress of one partition of a group with a new sample of its committed offset and lag.
// A *wait* lasts from the first sample that shows lag until the next commit. A commit leaves a *backlog* if it does not cover the records
// that were already there when the wait began. Example: at 1 s, the committed offset is 10 and the end offset is 100. At 5 s, the
// committed offset is 60. That is a wait of 4 s, and a backlog, because offsets 60 to 99 have to wait for another commit.
import type { PartitionOffset } from '../../../broker-core/client/admin/admin-types.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { closeSamplesMs } from '../offset-history.ts'
import { isStall, minStallThresholdMs, recentWaitsMax } from './stall-rule.ts'
import { noWaits, type PartitionProgress, type SampledWait } from './progress-rows.ts'

export interface SampledPartition extends TopicPartition {
  /** The committed offset. */
  readonly offset: number
  /** Null if the end offset could not be read. */
  readonly lag: number | null
  /** False if the lag consists only of transaction markers. By default, any lag has records. */
  readonly isBehind?: boolean
}

export const hasWaitingRecord = ({ lag, isBehind }: SampledPartition): boolean => isBehind ?? (lag ?? 0) > 0

/** The time between the previous sample and the new one. */
export interface SampleInterval {
  readonly previousMs: number
  readonly atMs: number
  /** True if the sampler was busy with other groups during the interval. */
  readonly wasQueued: boolean
}

const batchGrowthMin = 1.5
const defaultAutoCommitIntervalMs = 5_000

/** Returns fresh progress for a partition that is new, or whose measurement must start again. Only the past waits are kept. */
export const restartProgress = ({ offset }: SampledPartition, previous: PartitionProgress | undefined): PartitionProgress => ({
  offset,
  end: offset,
  isEndKnown: false,
  waitingSinceMs: null,
  unmovedSinceMs: null,
  unmovedUntilMs: null,
  endAtWaitStart: offset,
  endAtLastPoll: offset,
  isRecordConfirmed: false,
  wasBlocked: false,
  waits: previous?.waits ?? noWaits,
  lastCommitMs: null,
  producedMs: null,
  backlogSinceMs: null,
  lastBacklogCommitMs: null,
})

export interface PartitionStall extends PartitionOffset {
  readonly fromMs: number
  readonly untilMs: number
}

/** Returns the time in which the offset has not moved, if that is long enough for a stall. */
export function findStall({ topic, partition }: TopicPartition, progress: PartitionProgress): PartitionStall | undefined {
  const { offset, unmovedSinceMs: fromMs, unmovedUntilMs: untilMs, waits } = progress
  if (fromMs === null || untilMs === null || untilMs - fromMs < minStallThresholdMs) return undefined
  const waitsMs = waits.map(it => it.untilMs - it.fromMs)
  return isStall(untilMs - fromMs, waitsMs) ? { topic, partition, offset, fromMs, untilMs } : undefined
}

/** Updates `progress` with a new sample. A commit may miss up to `toleratedRecords` records without leaving a backlog. */
export function applySampleInPlace(
  progress: PartitionProgress,
  { offset, lag }: SampledPartition,
  interval: SampleInterval,
  toleratedRecords: number,
): void {
  // While the lag is unknown, the end offset is assumed not to have moved.
  const end = lag === null ? Math.max(offset, progress.end) : offset + lag
  // The first known end offset is only a starting point. It must not look as if records had been produced.
  if (!progress.isEndKnown) {
    progress.end = end
    progress.endAtWaitStart = end
    progress.isEndKnown = lag !== null
  }
  const hasCommitted = offset > progress.offset
  if (hasCommitted) applyCommitInPlace(progress, offset, interval, toleratedRecords)
  progress.offset = offset
  applyEndOffsetInPlace(progress, end, interval.atMs)
  const waitedMs = interval.previousMs - (progress.waitingSinceMs ?? interval.atMs)
  if (waitedMs < defaultAutoCommitIntervalMs) progress.endAtLastPoll = end
}

/** Records the wait that a commit ends, and whether the commit has left a backlog. */
function applyCommitInPlace(
  progress: PartitionProgress,
  offset: number,
  interval: SampleInterval,
  toleratedRecords: number,
): void {
  const { atMs } = interval
  const wait = measureWait(progress, offset - progress.offset, interval)
  if (wait !== undefined) progress.waits = progress.waits.slice(-(recentWaitsMax - 1)).concat(wait)
  const wasWaiting = progress.waitingSinceMs !== null
  // A consumer that is too slow still finishes each batch, but the next one is larger.
  const isNextBatchLarger = progress.end - offset > Math.max(toleratedRecords, batchGrowthMin * (offset - progress.offset))
  const leavesBacklog = wasWaiting && (isNextBatchLarger || offset + toleratedRecords < progress.endAtWaitStart)
  progress.backlogSinceMs = leavesBacklog ? (progress.backlogSinceMs ?? atMs) : null
  if (leavesBacklog) progress.lastBacklogCommitMs = atMs
  progress.lastCommitMs = atMs
  // These three described the wait that has just ended.
  progress.waitingSinceMs = null
  progress.isRecordConfirmed = false
  progress.wasBlocked = false
}

/** Returns how long records waited for the commit that the new sample shows, or undefined if the samples don't tell. */
function measureWait(
  { waitingSinceMs }: PartitionProgress,
  records: number,
  { atMs, previousMs, wasQueued }: SampleInterval,
): SampledWait | undefined {
  // If no sample has shown lag, the records were produced and committed within the interval, and the wait has a length of 0.
  const fromMs = waitingSinceMs ?? atMs
  const recordsPerMs = records / Math.max(1, atMs - Math.min(fromMs, previousMs))
  const areSamplesFarApart = wasQueued && atMs - previousMs > closeSamplesMs
  if (!areSamplesFarApart) return { fromMs, untilMs: atMs, recordsPerMs }
  // The commit may have come at any time between the two samples, so only the wait up to the earlier one is certain.
  return previousMs > fromMs ? { fromMs, untilMs: previousMs, recordsPerMs } : undefined
}

/** Records the new end offset, and starts a wait if there is lag now. */
function applyEndOffsetInPlace(progress: PartitionProgress, end: number, atMs: number): void {
  const { offset, end: previousEnd } = progress
  const hasEndGrown = end > previousEnd
  if (hasEndGrown) progress.producedMs = atMs
  progress.end = end

  const isCaughtUp = end === offset
  if (isCaughtUp) {
    progress.waitingSinceMs = null
    progress.backlogSinceMs = null
    return
  }
  // A lag of one may have been only a transaction marker, which some clients never commit. So the wait starts again when more arrives.
  const mayHaveBeenMarker = !progress.isRecordConfirmed && previousEnd === offset + 1
  const startsWaiting = progress.waitingSinceMs === null || (mayHaveBeenMarker && hasEndGrown)
  if (!startsWaiting) return
  progress.waitingSinceMs = atMs
  progress.endAtWaitStart = end
}

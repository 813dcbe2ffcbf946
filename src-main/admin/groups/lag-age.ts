// Estimates a partition's lag in time: the age of the next record that the group will consume. The offsets have just been fetched,
// but ages come from the group's last periodic sample. For example, a sample taken 2 s ago found offset 100 to be 30 s old. If the
// group is still at offset 100, its lag is now 32 s.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupLag } from '../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../sampling/groups/partition-lag.ts'
import type { OffsetHistory } from '../../sampling/offset-history.ts'

export interface SampledAges {
  /** The group's last sample, which is older than the offsets that were just fetched. */
  readonly sample: Pick<GroupLag, 'asOfMs' | 'lags'> | undefined
  /** Returns a topic's end offsets over time, which tell when an offset was appended. */
  readonly findHistory?: ((topic: string) => Pick<OffsetHistory, 'appendedAtMs'> | undefined) | undefined
  readonly nowMs: number
}

interface FreshOffsets extends TopicPartition {
  /** The offset at which a consumer would resume. */
  readonly nextOffset: number
  readonly endOffset: number | null
}

/** For an older sample, guessing when a record arrived after it would be too imprecise. */
const recentSampleMs = 10_000

/** Returns the age of the next record to consume, or null if it is unknown. */
export function estimateLagMs(fresh: FreshOffsets, { sample, findHistory, nowMs }: SampledAges): number | null {
  const sampled = sample?.lags.find(fresh)
  if (sampled === undefined) return null
  const sampleAgeMs = Math.max(0, nowMs - (sample?.asOfMs ?? nowMs))
  const isWaitingAtSameRecord = sampled.isBehind && isAtSampledOffset(fresh, sampled)
  if (isWaitingAtSameRecord) return sampled.lagMs === null ? null : sampled.lagMs + sampleAgeMs
  if (hasConsumedAllSampledRecords(fresh, sampled)) return estimateAgeOfNewRecords(fresh, sampled, sampleAgeMs)
  // The group has moved to another record that already existed when the sample was taken.
  const appendedAtMs = findHistory?.(fresh.topic)?.appendedAtMs(fresh.partition, fresh.nextOffset)
  return appendedAtMs === undefined ? null : Math.max(0, nowMs - appendedAtMs)
}

/** A consumer resumes at the committed offset, plus the number of unread records that retention has removed. */
const isAtSampledOffset = (fresh: FreshOffsets, sampled: PartitionLag): boolean =>
  fresh.nextOffset === sampled.offset + sampled.removed

function hasConsumedAllSampledRecords(fresh: FreshOffsets, sampled: PartitionLag): boolean {
  const hasReachedSampledEnd = sampled.endOffset !== null && fresh.nextOffset >= sampled.endOffset
  // A group is also caught up before the end offset if only transaction markers are left.
  const wasCaughtUpAtSameOffset = sampled.lagMs === 0 && isAtSampledOffset(fresh, sampled)
  return hasReachedSampledEnd || wasCaughtUpAtSameOffset
}

/** Assumes that the records that are newer than the sample arrived halfway between then and now. */
function estimateAgeOfNewRecords(fresh: FreshOffsets, sampled: PartitionLag, sampleAgeMs: number): number | null {
  const hasNewRecords = fresh.endOffset !== sampled.endOffset
  if (!hasNewRecords) return 0
  return sampleAgeMs <= recentSampleMs ? sampleAgeMs / 2 : null
}

// A partition is reported as stalled once its records have waited for a *stall threshold* without a commit. This file finds the groups
// that may be on their way there. A large cluster samples each group only rarely, so these need more samples before they count as healthy.
import { type GroupLag, fallingBehindLagMs } from '../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import type { GroupProgress, PartitionProgress } from '../../sampling/progress/progress.ts'
import { defaultStallThresholdMs, minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'

/** Whether one of the group's partitions has old records and no recent commit, but has not reached the stall threshold yet. */
export function mayBeStalled(
  { state, protocolType }: Pick<SampledGroup, 'state' | 'protocolType'>,
  lag: GroupLag,
  progress: GroupProgress,
): boolean {
  // The protocol type is empty if the group never had members, for example because its consumer uses assign().
  const hasLostAllMembers = state === 'Empty' && protocolType !== ''
  const isAbandoned = hasLostAllMembers && progress.commits === 0
  // An abandoned group is only reported while its topics receive records.
  if (isAbandoned && lag.appendedPerSecond === 0) return false
  const stallThresholdMs = isAbandoned ? minStallThresholdMs : defaultStallThresholdMs
  const partitions = lag.lags.list()
  return partitions.some(it => mayHaveOldRecords(it) && isTooEarlyToTell(progress, it, stallThresholdMs))
}

/** A record of unknown age may be old. */
function mayHaveOldRecords({ isBehind: hasWaitingRecords, lagMs: oldestRecordAgeMs }: PartitionLag): boolean {
  return hasWaitingRecords && (oldestRecordAgeMs === null || oldestRecordAgeMs >= fallingBehindLagMs)
}

/**
 * It is too early to tell in two cases:
 * - No commit has been seen, but the group has been watched for less than the threshold.
 * - The next commit is overdue, but the last one is more recent than the threshold.
 */
function isTooEarlyToTell(groupProgress: GroupProgress, partition: PartitionLag, stallThresholdMs: number): boolean {
  const lastSampleMs = groupProgress.lastMs ?? 0
  const progress = groupProgress.of(partition)
  if (progress === undefined || progress.lastCommitMs === null) {
    // This time starts again whenever the group changes its state, for example to Stable.
    const watchedForMs = lastSampleMs - groupProgress.inStateSinceMs
    return watchedForMs < stallThresholdMs
  }
  const sinceCommitMs = lastSampleMs - progress.lastCommitMs
  const overdueAfterMs = Math.max(minStallThresholdMs, 2 * findLongestWaitMs(progress))
  return sinceCommitMs >= overdueAfterMs && sinceCommitMs < stallThresholdMs
}

/** The longest time that the partition's records have recently waited for a commit. */
const findLongestWaitMs = ({ waits }: PartitionProgress): number => Math.max(0, ...waits.map(it => it.untilMs - it.fromMs))

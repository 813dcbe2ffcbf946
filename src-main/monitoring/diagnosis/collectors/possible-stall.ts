import { type GroupLag, fallingBehindLagMs } from '../../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import type { GroupProgress, PartitionProgress } from '../groups/progress.ts'
import { defaultStallThresholdMs, minStallThresholdMs } from '../groups/stalled-partitions.ts'

/**
 * Whether a partition has old records and no recent commit, but has not been watched long enough to report it as stalled. In a
 * large cluster, such a group needs more samples before it can be called healthy.
 */
export function mayBeStalled(
  { state, protocolType }: Pick<SampledGroup, 'state' | 'protocolType'>,
  lag: GroupLag,
  progress: GroupProgress,
): boolean {
  // An empty protocol type means that the group never had members, like one whose consumer assigns its partitions itself.
  const isAbandoned = state === 'Empty' && protocolType !== '' && progress.commits === 0
  // An abandoned group is only reported while its topics receive records.
  if (isAbandoned && lag.appendedPerSecond === 0) return false
  const stallThresholdMs = isAbandoned ? minStallThresholdMs : defaultStallThresholdMs
  return lag.lags.list().some(it => mayHaveOldRecords(it) && isOverdueButNotStalled(progress, it, stallThresholdMs))
}

/** A record of unknown age may be old. */
function mayHaveOldRecords({ isBehind: hasWaitingRecords, lagMs: oldestRecordAgeMs }: PartitionLag): boolean {
  return hasWaitingRecords && (oldestRecordAgeMs === null || oldestRecordAgeMs >= fallingBehindLagMs)
}

/** Whether the partition's next commit is overdue, or none was ever seen, but for less than the threshold. */
function isOverdueButNotStalled(groupProgress: GroupProgress, partition: PartitionLag, stallThresholdMs: number): boolean {
  const lastSampleMs = groupProgress.lastMs ?? 0
  const progress = groupProgress.of(partition)
  if (progress === undefined || progress.lastCommitMs === null) {
    const watchedForMs = lastSampleMs - groupProgress.inStateSinceMs
    return watchedForMs < stallThresholdMs
  }
  const sinceCommitMs = lastSampleMs - progress.lastCommitMs
  const overdueMs = Math.max(minStallThresholdMs, 2 * findLongestCommitIntervalMs(progress))
  return sinceCommitMs >= overdueMs && sinceCommitMs < stallThresholdMs
}

const findLongestCommitIntervalMs = ({ waits }: PartitionProgress): number =>
  Math.max(0, ...waits.map(it => it.untilMs - it.fromMs))

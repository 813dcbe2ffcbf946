import { type GroupLag, lateInTurnMs } from '../../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import type { GroupProgress } from '../groups/progress.ts'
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
  const thresholdMs = isAbandoned ? minStallThresholdMs : defaultStallThresholdMs
  const isUndecided = (at: PartitionLag): boolean => {
    const hasOnlyYoungRecords = at.lagMs !== null && at.lagMs < lateInTurnMs
    if (!at.isBehind || hasOnlyYoungRecords) return false
    const partitionProgress = progress.of(at)
    const lastCommitMs = partitionProgress?.lastCommitMs ?? null
    const commitIntervalsMs = partitionProgress?.waits.map(it => it.untilMs - it.fromMs) ?? []
    const withoutCommitMs = (progress.lastMs ?? 0) - (lastCommitMs ?? progress.settledSinceMs)
    const overdueMs = Math.max(minStallThresholdMs, 2 * Math.max(0, ...commitIntervalsMs))
    const isCommitOverdue = lastCommitMs === null || withoutCommitMs >= overdueMs
    return isCommitOverdue && withoutCommitMs < thresholdMs
  }
  return lag.lags.list().some(isUndecided)
}

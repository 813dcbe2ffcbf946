import { type GroupLag, lateInTurnMs } from '../../../sampling/groups/group-lag.ts'
import type { PartitionLag } from '../../../sampling/groups/partition-lag.ts'
import type { SampledGroup } from '../../../sampling/polling/probe.ts'
import type { GroupProgress } from '../groups/progress.ts'
import { defaultStallThresholdMs, minStallThresholdMs } from '../groups/stalled-partitions.ts'

/** Whether a partition has old records and no recent commit, but has not been watched long enough for a finding. */
export function mayBeStalled(
  { state, protocolType }: Pick<SampledGroup, 'state' | 'protocolType'>,
  lag: GroupLag,
  progress: GroupProgress,
): boolean {
  const isAbandoned = state === 'Empty' && protocolType !== '' && progress.commits === 0
  // An abandoned group is only reported while its topics receive records.
  if (isAbandoned && lag.appendedPerSecond === 0) return false
  const thresholdMs = isAbandoned ? minStallThresholdMs : defaultStallThresholdMs
  const isUndecided = (at: PartitionLag): boolean => {
    if (!at.isBehind || (at.lagMs ?? lateInTurnMs) < lateInTurnMs) return false
    const known = progress.of(at)
    const movedMs = known?.movedMs ?? null
    const commitIntervalsMs = known?.waits.map(it => it.untilMs - it.fromMs) ?? []
    const withoutCommitMs = (progress.lastMs ?? 0) - (movedMs ?? progress.settledSinceMs)
    const overdueMs = Math.max(minStallThresholdMs, 2 * Math.max(0, ...commitIntervalsMs))
    const isCommitOverdue = movedMs === null || withoutCommitMs >= overdueMs
    return isCommitOverdue && withoutCommitMs < thresholdMs
  }
  return lag.lags.list().some(isUndecided)
}

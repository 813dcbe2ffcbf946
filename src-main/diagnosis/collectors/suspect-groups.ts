// Cheap filters that pick the consumer groups that are worth diagnosing. A group that passes none of them cannot have findings.
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { type GroupLag, fallingBehindLagMs } from '../../sampling/groups/group-lag.ts'
import type { ListedSampledGroup } from '../../sampling/cluster-sample.ts'
import { recentRebalanceMs } from '../groups/rebalances.ts'
import { isNotReady } from '../../sampling/progress/progress.ts'

type Sampler = ConnectionMonitor['sampler']

/** A group is diagnosed once its oldest unconsumed record is this old. */
const lateMs = 3_000
/** A member that has left counts as an issue for this long. */
const recentlyLeftMs = 15_000
/** A member is expected to commit within this time. */
const firstCommitWithinMs = 15_000
/** A member is quiet after this long without a request. Heartbeats are usually 3 or 5 s apart. */
const quietMs = 6_000

/** Whether the last sample of a group shows anything unusual. */
export function mayHaveFindings(sampler: Sampler, { group, state, lag }: ListedSampledGroup): boolean {
  const sample = lag.now
  if (isLargeCluster(sampler) && hasUnreadOffsets(sample)) return true
  const isWaitingForAssignment = state === 'PreparingRebalance' || isNotReady(state)
  return (
    isLate(sampler, group, sample) ||
    hasOffsetOutOfRange(sample) ||
    isWaitingForAssignment ||
    hasRebalanced(sampler, group, sample)
  )
}

const isLargeCluster = ({ budget }: Sampler): boolean => budget.isLimited

/** Whether the oldest unconsumed record is too old, or of unknown age. */
function isLate(sampler: Sampler, group: string, { lag, lagMs: oldestRecordAgeMs }: GroupLag): boolean {
  if ((knownRecords(lag) ?? 0) <= 0) return false
  if (oldestRecordAgeMs === null) return true
  // With rare samples, the age is only interpolated, so the limit is higher. A group that is open in the UI is sampled often.
  const isSampledInTurns = isLargeCluster(sampler) && !sampler.onScreen.groups.isOpen(group)
  return oldestRecordAgeMs >= (isSampledInTurns ? fallingBehindLagMs : lateMs)
}

/** Whether the group has rebalanced. In a large cluster, only a rebalance shortly before the group's last sample counts. */
function hasRebalanced(sampler: Sampler, group: string, { asOfMs: sampledAtMs }: GroupLag): boolean {
  const rebalancedMs = sampler.recentRebalances(group)?.at(-1)?.atMs
  if (rebalancedMs === undefined) return false
  return !isLargeCluster(sampler) || rebalancedMs > (sampledAtMs ?? 0) - recentRebalanceMs
}

/** Whether the group's offsets, or those of one of its partitions, could not be read in the last poll. */
export const hasUnreadOffsets = ({ isStale, isPartlyRead }: GroupLag): boolean => isStale || isPartlyRead

/** Whether a committed offset is outside its log: the records were deleted, or the offset is past the end. */
export const hasOffsetOutOfRange = ({ removed: deletedRecords, pastEnd }: GroupLag): boolean =>
  deletedRecords > 0 || pastEnd !== null

/** The groups that may have findings without any known lag: a member is quiet, has never committed, or members come and go. */
export function findGroupsWithMemberIssues(activity: ClientActivity | undefined): Set<string> {
  if (activity === undefined) return new Set()
  const { asOfMs, members, commits } = activity
  const committingGroups = new Set(commits.map(it => it.groupId))
  const membersWithIssues = members.filter(member => {
    // `end` is set once the member is no longer in its group.
    if (member.end !== null) return asOfMs - member.end.atMs < recentlyLeftMs
    const isQuiet = member.disconnectedMs !== null || asOfMs - member.lastMs > quietMs
    const hasNeverCommitted = !committingGroups.has(member.groupId) && asOfMs - member.firstMs > firstCommitWithinMs
    return isQuiet || hasNeverCommitted
  })
  return new Set(membersWithIssues.map(it => it.groupId))
}

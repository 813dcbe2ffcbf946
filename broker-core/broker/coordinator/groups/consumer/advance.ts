// Moves a member of a consumer group (KIP-848) towards its target assignment. The draft is a working copy of the group, which collects
// the changes and the timers that result from one request.
import { type TopicIdPartitions, noTarget } from '../common/members.ts'
import { reconcile } from '../common/reconcile.ts'
import { findPartitionOwner } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'

/** CG-05: moves a member one step towards its target. `reported` lists the partitions that it owns, or is null if it has sent none. */
export function reconcileMember(
  draft: ConsumerDraft,
  memberId: string,
  reported: readonly TopicIdPartitions[] | null,
  hasNewSubscription: boolean,
): void {
  const { group } = draft
  const member = draft.member(memberId)
  const nextProgress = reconcile({
    progress: member,
    target: group.targets.get(memberId) ?? noTarget,
    targetEpoch: group.targetEpoch,
    reported,
    hasNewSubscription,
    isTaken(topicId, partition) {
      const owner = findPartitionOwner(group, topicId, partition)
      return owner !== undefined && owner !== memberId
    },
  })
  if (nextProgress === member) return
  draft.putProgress(memberId, nextProgress)
  // A member that still has to revoke partitions must do so within its rebalance timeout. Otherwise, undefined cancels that timer.
  draft.revocationTimer(memberId, nextProgress.state === 'unrevoked' ? member.rebalanceTimeoutMs : undefined)
}

/** Whether a partition that the member waits for has become free. */
export function hasFreeTargetPartition(draft: Pick<ConsumerDraft, 'group'>, memberId: string): boolean {
  const { group } = draft
  const assigned = group.members.get(memberId)?.assigned
  for (const [topicId, partitions] of group.targets.get(memberId) ?? noTarget) {
    for (const partition of partitions) {
      if (assigned?.get(topicId)?.has(partition) !== true && findPartitionOwner(group, topicId, partition) === undefined)
        return true
    }
  }
  return false
}

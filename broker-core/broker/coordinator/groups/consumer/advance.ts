import { type TopicIdPartitions, noTarget } from '../common/members.ts'
import { reconcile } from '../common/reconcile.ts'
import { findPartitionOwner } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'

/** CG-05: the member's next step towards its target, after it reported its partitions (null: it did not). */
export function reconcileMember(
  draft: ConsumerDraft,
  memberId: string,
  reported: readonly TopicIdPartitions[] | null,
  hasNewSubscription: boolean,
): void {
  const { group } = draft
  const member = draft.member(memberId)
  const next = reconcile({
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
  if (next === member) return
  draft.putProgress(memberId, next)
  draft.revocationTimer(memberId, next.state === 'unrevoked' ? member.rebalanceTimeoutMs : undefined)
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

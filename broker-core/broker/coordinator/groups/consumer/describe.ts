import type { CoordinatorMetadata } from '../../ports.ts'
import type { GroupContext } from '../common/context.ts'
import { type AssignmentState, computeAssignmentState, noTarget, type TargetAssignment } from '../common/members.ts'
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts'
import { preferredAssignor } from './target.ts'

interface DescribedPartitions {
  readonly topicId: string
  readonly topicName: string
  readonly partitions: readonly number[]
}

interface DescribedConsumerMember
  extends Pick<
    ConsumerMember,
    'memberId' | 'instanceId' | 'rackId' | 'clientId' | 'clientHost' | 'subscribedTopics' | 'subscribedRegex' | 'epoch'
  > {
  /** Whether the member uses the classic protocol instead of KIP-848. */
  readonly isClassic: boolean
  readonly assigned: readonly DescribedPartitions[]
  readonly target: readonly DescribedPartitions[]
}

export interface DescribedConsumerGroup {
  readonly state: AssignmentState
  readonly epoch: number
  readonly targetEpoch: number
  readonly assignor: string
  readonly members: readonly DescribedConsumerMember[]
}

/** Describes a group for a ConsumerGroupDescribe response (CG-12). The partitions of deleted topics are left out. */
export function describeConsumerGroup(group: ConsumerGroup, context: GroupContext): DescribedConsumerGroup {
  const describePartitions = (owned: TargetAssignment): readonly DescribedPartitions[] => addTopicNames(owned, context.metadata)
  return {
    state: computeAssignmentState(group),
    epoch: group.epoch,
    targetEpoch: group.targetEpoch,
    assignor: preferredAssignor({ group }, context),
    members: [...group.members.values()].map(member => ({
      memberId: member.memberId,
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopics: member.subscribedTopics,
      subscribedRegex: member.subscribedRegex,
      epoch: member.epoch,
      isClassic: member.classic !== null,
      assigned: describePartitions(findOwnedPartitions(member)),
      target: describePartitions(group.targets.get(member.memberId) ?? noTarget),
    })),
  }
}

/** Includes the partitions that are being revoked, because a member is responsible for them until it has confirmed the revocation. */
function findOwnedPartitions({ assigned, pendingRevocation }: ConsumerMember): TargetAssignment {
  const owned = new Map<string, ReadonlySet<number>>()
  for (const [topicId, partitions] of [...assigned, ...pendingRevocation]) {
    owned.set(topicId, new Set([...(owned.get(topicId) ?? []), ...partitions.keys()]))
  }
  return owned
}

function addTopicNames(
  owned: TargetAssignment,
  metadata: Pick<CoordinatorMetadata, 'topicById'>,
): readonly DescribedPartitions[] {
  return [...owned].flatMap(([topicId, partitions]) => {
    const topic = metadata.topicById(topicId)
    return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions: [...partitions].toSorted((a, b) => a - b) }]
  })
}

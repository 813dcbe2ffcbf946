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

/** ConsumerGroupDescribe: CG-12. Deleted topics have no name and are left out. */
export function describeConsumerGroup(group: ConsumerGroup, context: GroupContext): DescribedConsumerGroup {
  const named = (owned: TargetAssignment): readonly DescribedPartitions[] => partitionsOf(owned, context.metadata)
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
      assigned: named(heldPartitions(member)),
      target: named(group.targets.get(member.memberId) ?? noTarget),
    })),
  }
}

/** A member is responsible for a partition until it has confirmed the revocation. */
function heldPartitions({ assigned, pendingRevocation }: ConsumerMember): TargetAssignment {
  const held = new Map<string, ReadonlySet<number>>()
  for (const [topicId, partitions] of [...assigned, ...pendingRevocation]) {
    held.set(topicId, new Set([...(held.get(topicId) ?? []), ...partitions.keys()]))
  }
  return held
}

function partitionsOf(owned: TargetAssignment, metadata: Pick<CoordinatorMetadata, 'topicById'>): readonly DescribedPartitions[] {
  return [...owned].flatMap(([topicId, partitions]) => {
    const topic = metadata.topicById(topicId)
    return topic === undefined ? [] : [{ topicId, topicName: topic.name, partitions: [...partitions].toSorted((a, b) => a - b) }]
  })
}

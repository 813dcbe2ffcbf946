// Functions that work on a group of any type: classic, consumer, share or streams.
import { computeAssignmentState } from './common/members.ts'
import { subscribedTopicsIn } from './consumer/consumer-group.ts'
import type { GroupFact } from './facts.ts'
import { shareGroupState, shareGroupTombstones } from './share/share-group.ts'
import type { Group } from './state.ts'
import { streamsGroupState, streamsGroupTombstones } from './streams/streams-group.ts'
import { findConsumingSubtopology } from './streams/topology.ts'

/** Returns the name of the group's state, such as `Stable` or `Empty`. */
export function stateNameOf(group: Group): string {
  if (group.type === 'classic') return group.state
  if (group.type === 'streams') return streamsGroupState(group)
  return group.type === 'consumer' ? computeAssignmentState(group) : shareGroupState(group)
}

export const isEmptyGroup = (group: Group): boolean =>
  group.type === 'classic' ? group.state === 'Empty' : group.members.size === 0

/** Null for a group that only stores offsets. */
export const protocolTypeOf = (group: Group): string | null => (group.type === 'classic' ? group.protocolType : group.type)

/** False only if it is certain that no member subscribes to the topic. */
export function maySubscribeTo(group: Group, topic: string): boolean {
  if (group.type === 'classic') return group.subscribedTopics?.has(topic) !== false
  if (group.type === 'streams') return findConsumingSubtopology(group.topology, topic) !== undefined
  return group.type === 'share' || subscribedTopicsIn(group).has(topic)
}

/** The group has no members, and none is about to join. */
export const hasNoMembersOrJoiners = (group: Group): boolean =>
  isEmptyGroup(group) && (group.type !== 'classic' || group.pendingMembers.size === 0)

/**
 * Returns the changes (facts) that delete a group without members. Each fact stands for a record in `__consumer_offsets`, and one whose
 * value is undefined becomes a tombstone.
 */
export function groupTombstones(group: Group): GroupFact[] {
  const { groupId } = group
  if (group.type === 'classic') return [{ kind: 'classic-group', groupId, group: undefined, stored: true }]
  if (group.type === 'share') return shareGroupTombstones(groupId)
  if (group.type === 'streams') return streamsGroupTombstones(groupId)
  const memberTombstones = [...group.members.keys()].flatMap((memberId): GroupFact[] => [
    { kind: 'consumer-current', groupId, memberId, progress: undefined },
    { kind: 'consumer-target', groupId, memberId, target: undefined },
    { kind: 'consumer-member', groupId, memberId, member: undefined },
  ])
  const regexTombstones = [...group.regexes.keys()].map(
    (regex): GroupFact => ({ kind: 'consumer-regex', groupId, regex, resolved: undefined }),
  )
  return [
    ...memberTombstones,
    ...regexTombstones,
    { kind: 'consumer-target-epoch', groupId, epoch: undefined, timestampMs: 0 },
    { kind: 'consumer-epoch', groupId, epoch: undefined, metadataHash: 0n },
  ]
}

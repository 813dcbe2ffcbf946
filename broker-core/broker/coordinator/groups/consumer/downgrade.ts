// Converts a consumer group (KIP-848) back to a classic group when only members with the classic protocol are left (CG-11).
// A *draft* is a working copy of a group. It collects the outcome of a request: state changes (`facts`), responses and timers.
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { type ClassicGroup, type ClassicMember, emptyClassicGroup, noBytes, selectProtocol } from '../classic/classic-group.ts'
import { ClassicDraft } from '../classic/draft.ts'
import { prepareRebalance } from '../classic/rebalance.ts'
import { subscribedTopicsOf } from '../classic/subscribed-topics.ts'
import type { GroupContext } from '../common/context.ts'
import type { Owned } from '../common/members.ts'
import { groupTombstones } from '../group-view.ts'
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'
import { embeddedAssignment } from './embedded-assignment.ts'

/** Whether all remaining members use the classic protocol, and the broker's settings allow the conversion. */
export function mayDowngrade(group: ConsumerGroup, { settings }: GroupContext): boolean {
  const { consumerMigrationPolicy: policy, groupSizeMax } = settings
  if (policy !== 'downgrade' && policy !== 'bidirectional') return false
  if (group.members.size === 0 || group.members.size > groupSizeMax) return false
  return [...group.members.values()].every(member => member.classic !== null)
}

/** Replaces the draft's consumer group with a classic one. The members keep their partitions, and are asked to rebalance. */
export function downgrade(draft: ConsumerDraft, nowMs: number, context: GroupContext): void {
  const { group } = draft
  draft.include({ facts: groupTombstones(group), replies: [], timers: [] })
  const isNewGroup = true
  const classicDraft = new ClassicDraft(toClassicGroup(group, nowMs, context), nowMs, isNewGroup)
  // Have the new group written to `__consumer_offsets`.
  classicDraft.store()
  for (const { memberId, sessionTimeoutMs } of classicDraft.group.members.values()) {
    draft.cancelTimers(memberId)
    classicDraft.sessionTimer(memberId, sessionTimeoutMs)
  }
  prepareRebalance(classicDraft, context.settings)
  draft.include(classicDraft.decision())
}

function toClassicGroup(group: ConsumerGroup, nowMs: number, context: GroupContext): ClassicGroup {
  const members = new Map([...group.members.values()].map(member => [member.memberId, toClassicMember(member, context)]))
  const base: ClassicGroup = {
    ...emptyClassicGroup(group.groupId, nowMs),
    state: 'Stable',
    protocolType: consumerProtocolType,
    generationId: group.epoch,
    // The missing leader tells a coordinator that loads this group from the log that it still has to rebalance (GRP-13).
    leaderId: null,
    members,
    staticMembers: group.staticMembers,
  }
  const withProtocol = { ...base, protocolName: selectProtocol(base) }
  return { ...withProtocol, subscribedTopics: subscribedTopicsOf(withProtocol) }
}

function toClassicMember(member: ConsumerMember, { metadata, settings }: GroupContext): ClassicMember {
  const protocols = member.classic?.protocols ?? []
  const held = listHeldPartitions(member)
  return {
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    sessionTimeoutMs: member.classic?.sessionTimeoutMs ?? settings.sessionTimeoutMsMin,
    protocols,
    // A classic member's assignment is stored as bytes, in the version of the consumer protocol that its subscription uses.
    assignment: held.size === 0 ? noBytes : embeddedAssignment(held, protocols[0]?.metadata, metadata),
    isNew: false,
  }
}

/**
 * Returns a member's partitions by topic id. This includes those that it still has to revoke, because no other member may get them
 * before the rebalance. It excludes those that the member is only about to get (CG-05).
 */
function listHeldPartitions({ assigned, pendingRevocation }: ConsumerMember): Owned {
  const held = new Map(assigned)
  for (const [topicId, partitions] of pendingRevocation) {
    held.set(topicId, new Map([...(held.get(topicId) ?? []), ...partitions]))
  }
  return held
}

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

/** CG-11: all remaining members use the classic protocol, and the broker allows the change. */
export function mayDowngrade(group: ConsumerGroup, { settings }: GroupContext): boolean {
  const { consumerMigrationPolicy: policy, groupSizeMax } = settings
  if (policy !== 'downgrade' && policy !== 'bidirectional') return false
  if (group.members.size === 0 || group.members.size > groupSizeMax) return false
  return [...group.members.values()].every(member => member.classic !== null)
}

/** CG-11: the last member of the consumer protocol has left. The others keep their partitions and are asked to rebalance. */
export function downgrade(draft: ConsumerDraft, nowMs: number, context: GroupContext): void {
  const { group } = draft
  draft.include({ facts: groupTombstones(group), replies: [], timers: [] })
  const classic = new ClassicDraft(classicGroupOf(group, nowMs, context), nowMs, true)
  classic.store()
  for (const { memberId, sessionTimeoutMs } of classic.group.members.values()) {
    draft.cancelTimers(memberId)
    classic.sessionTimer(memberId, sessionTimeoutMs)
  }
  prepareRebalance(classic, context.settings)
  draft.include(classic.decision())
}

function classicGroupOf(group: ConsumerGroup, nowMs: number, context: GroupContext): ClassicGroup {
  const members = new Map([...group.members.values()].map(member => [member.memberId, classicMemberOf(member, context)]))
  const base: ClassicGroup = {
    ...emptyClassicGroup(group.groupId, nowMs),
    state: 'Stable',
    protocolType: consumerProtocolType,
    generationId: group.epoch,
    // Without a leader until the rebalance, so that a coordinator that loads the group knows that one is needed (GRP-13).
    leaderId: null,
    members,
    staticMembers: group.staticMembers,
  }
  const named = { ...base, protocolName: selectProtocol(base) }
  return { ...named, subscribedTopics: subscribedTopicsOf(named) }
}

function classicMemberOf(member: ConsumerMember, { metadata, settings }: GroupContext): ClassicMember {
  const protocols = member.classic?.protocols ?? []
  const held = heldBy(member)
  return {
    memberId: member.memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    sessionTimeoutMs: member.classic?.sessionTimeoutMs ?? settings.sessionTimeoutMsMin,
    protocols,
    assignment: held.size === 0 ? noBytes : embeddedAssignment(held, protocols[0]?.metadata, metadata),
    isNew: false,
  }
}

/**
 * CG-05: includes partitions that the member still has to give up, but not those that it is about to get. No other member may
 * have them before the rebalance.
 */
function heldBy({ assigned, pendingRevocation }: ConsumerMember): Owned {
  const held = new Map(assigned)
  for (const [topicId, partitions] of pendingRevocation) {
    held.set(topicId, new Map([...(held.get(topicId) ?? []), ...partitions]))
  }
  return held
}

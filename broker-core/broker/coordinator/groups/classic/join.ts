// Handles JoinGroup in the classic protocol. It validates the request, adds or updates the member, and starts a rebalance if one is
// needed.
// - A ticket is the handle of a request that is waiting for its response. The response to JoinGroup usually has to wait until all members
//   have joined, so the member keeps a `joinTicket` until then.
// - Changes are collected in a `ClassicDraft`, a working copy of the group. Its `decision()` returns them to the coordinator, together
//   with the responses to send and the timers to set.

import { assert, unreachable } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { answer } from '../../runtime/machine.ts'
import type { JoinCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import { type GroupSettings, membersPerGroupMax, newMemberJoinTimeoutMs, protocolBytesMax } from '../settings.ts'
import {
  type ClassicGroup,
  type ClassicMember,
  emptyClassicGroup,
  hasSameProtocols,
  type JoinReply,
  memberRefusal,
  noBytes,
  selectProtocol,
  supportsProtocols,
} from './classic-group.ts'
import { ClassicDraft, joinedReply, joinRefusal, memberList, withoutTickets } from './draft.ts'
import { completeJoinIfAllJoined, rebalanceOrCompleteJoin } from './rebalance.ts'

/** The member id of a client that has not been given one yet. */
const noMemberId = ''
/** KIP-394: from this version on, a new dynamic member must join a second time, with the id that it was given. */
const firstVersionRequiringMemberId = 4
/** KIP-814: from this version on, a leader can be told to skip the assignment. */
const firstVersionSkippingAssignment = 9

/** JoinGroup: the table in docs/rules/groups.md, GRP-01 to GRP-06, GRP-10. */
export function decideJoin(
  group: ClassicGroup | undefined,
  command: JoinCommand,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  const { memberId, ticket } = command
  const error = validateJoin(group, command, settings)
  if (error !== undefined) return answer(ticket, joinRefusal(error, memberId))
  if (group !== undefined && !hasRoomFor(group, memberId, settings)) return rejectForSize(group, command, nowMs)
  const currentGroup = group ?? emptyClassicGroup(command.groupId, nowMs)
  const isNewGroup = group === undefined
  const draft = new ClassicDraft(currentGroup, nowMs, isNewGroup)
  if (!supportsProtocols(currentGroup, command.protocolType, command.protocols)) {
    return answer(ticket, joinRefusal('INCONSISTENT_GROUP_PROTOCOL', memberId))
  }
  if (memberId === noMemberId) joinNewMember(draft, command, settings)
  else joinKnownMember(draft, command, settings)
  completeJoinIfAllJoined(draft)
  return draft.decision()
}

function validateJoin(
  group: ClassicGroup | undefined,
  command: JoinCommand,
  settings: GroupSettings,
): KafkaErrorName | undefined {
  if (command.groupId === '') return 'INVALID_GROUP_ID'
  const { sessionTimeoutMs } = command
  const isInRange = sessionTimeoutMs >= settings.sessionTimeoutMsMin && sessionTimeoutMs <= settings.sessionTimeoutMsMax
  if (!isInRange) return 'INVALID_SESSION_TIMEOUT'
  const protocolBytes = command.protocols.reduce((sum, { metadata, name }) => sum + metadata.length + name.length, 0)
  if (protocolBytes > protocolBytesMax) return 'INVALID_REQUEST'
  return group === undefined && command.memberId !== noMemberId ? 'UNKNOWN_MEMBER_ID' : undefined
}

/**
 * GRP-05: checks both `group.max.size` and the fixed limit `membersPerGroupMax`. Pending members are those that have received their
 * id with MEMBER_ID_REQUIRED, but have not joined with it yet.
 */
function hasRoomFor(group: ClassicGroup, memberId: string, settings: GroupSettings): boolean {
  const { groupSizeMax } = settings
  const isKnown = group.members.has(memberId) || group.pendingMembers.has(memberId)
  if (!isKnown && group.members.size + group.pendingMembers.size >= membersPerGroupMax) return false
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true
    case 'PreparingRebalance':
      return hasRoomDuringRebalance(group, memberId, groupSizeMax)
    case 'CompletingRebalance':
    case 'Stable':
      return isKnown || group.members.size < groupSizeMax
    default:
      return unreachable(group.state)
  }
}

/** During a rebalance only the members that have rejoined count, so the first ones to rejoin stay in the group. */
function hasRoomDuringRebalance({ members, pendingMembers }: ClassicGroup, memberId: string, groupSizeMax: number): boolean {
  const isAlreadyCounted = members.get(memberId)?.joinTicket !== undefined || pendingMembers.has(memberId)
  if (isAlreadyCounted) return true
  let rejoinedCount = 0
  for (const member of members.values()) if (member.joinTicket !== undefined) rejoinedCount++
  return rejoinedCount + pendingMembers.size < groupSizeMax
}

function rejectForSize(group: ClassicGroup, command: JoinCommand, nowMs: number): GroupDecision {
  const draft = new ClassicDraft(group, nowMs)
  if (command.memberId !== noMemberId) draft.removeMember(command.memberId)
  draft.reply(command.ticket, joinRefusal('GROUP_MAX_SIZE_REACHED', noMemberId))
  // GRP-03: the others may have been waiting only for this member.
  completeJoinIfAllJoined(draft)
  return draft.decision()
}

function joinNewMember(draft: ClassicDraft, command: JoinCommand, settings: GroupSettings): void {
  const { groupInstanceId, caller, freshId: randomId } = command
  const memberId = `${groupInstanceId ?? caller.clientId}-${randomId}`
  const oldMemberId = groupInstanceId === null ? undefined : draft.group.staticMembers.get(groupInstanceId)
  if (oldMemberId !== undefined) {
    replaceStaticMember(draft, { command, memberId, oldMemberId }, settings)
  } else if (groupInstanceId === null && caller.apiVersion >= firstVersionRequiringMemberId) {
    draft.addPending(memberId)
    draft.sessionTimer(memberId, command.sessionTimeoutMs)
    draft.reply(command.ticket, joinRefusal('MEMBER_ID_REQUIRED', memberId))
  } else {
    addMember(draft, memberId, command, settings)
  }
}

function joinKnownMember(draft: ClassicDraft, command: JoinCommand, settings: GroupSettings): void {
  const { group } = draft
  const { memberId, ticket } = command
  if (group.pendingMembers.has(memberId)) {
    addMember(draft, memberId, command, settings)
    return
  }
  const error = memberRefusal(group, command)
  if (error !== undefined) {
    draft.reply(ticket, joinRefusal(error, memberId))
    return
  }
  const member = group.members.get(memberId)
  assert(member !== undefined, 'the member was just found')
  const isUnchanged = hasSameProtocols(member, command.protocols)
  switch (group.state) {
    case 'PreparingRebalance':
      rejoin(draft, member, command, settings)
      return
    case 'CompletingRebalance':
      // With unchanged protocols, the member is only repeating a JoinGroup whose response it has missed.
      if (isUnchanged) draft.reply(ticket, joinedReply(group, memberId))
      else rejoin(draft, member, command, settings)
      return
    case 'Stable':
      // The leader triggers a rebalance even with unchanged protocols. It rejoins when a topic has new partitions, for example.
      if (group.leaderId === memberId || !isUnchanged) rejoin(draft, member, command, settings)
      else draft.reply(ticket, joinedReply(group, memberId))
      return
    case 'Empty':
    case 'Dead':
      draft.reply(ticket, joinRefusal('UNKNOWN_MEMBER_ID', memberId))
      return
    default:
      unreachable(group.state)
  }
}

function createMember(memberId: string, command: JoinCommand): ClassicMember {
  return {
    memberId,
    groupInstanceId: command.groupInstanceId,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs,
    sessionTimeoutMs: command.sessionTimeoutMs,
    protocols: command.protocols,
    assignment: noBytes,
    isNew: true,
    joinTicket: command.ticket,
  }
}

function addMember(draft: ClassicDraft, memberId: string, command: JoinCommand, settings: GroupSettings): void {
  draft.removePending(memberId)
  if (draft.group.members.size === 0) draft.update({ protocolType: command.protocolType })
  draft.putMember(createMember(memberId, command))
  draft.sessionTimer(memberId, newMemberJoinTimeoutMs)
  // The first rebalance of an empty group is delayed, and that delay is extended if members keep joining.
  if (draft.group.isInitialRebalance) draft.update({ memberJoinedWhileDelayed: true })
  rebalanceOrCompleteJoin(draft, settings)
}

function rejoin(draft: ClassicDraft, member: ClassicMember, command: JoinCommand, settings: GroupSettings): void {
  if (member.joinTicket !== undefined && member.joinTicket !== command.ticket) {
    // Answers an earlier JoinGroup of the same member, which its client has given up.
    draft.reply(member.joinTicket, joinRefusal('REBALANCE_IN_PROGRESS', member.memberId))
  }
  draft.putMember({
    ...createMember(member.memberId, command),
    assignment: member.assignment,
    isNew: member.isNew,
    ...keepWaitingSync(member),
  })
  rebalanceOrCompleteJoin(draft, settings)
}

/** Keeps the ticket of a SyncGroup that is still waiting. */
const keepWaitingSync = (member: ClassicMember): Pick<ClassicMember, 'syncTicket'> =>
  member.syncTicket === undefined ? {} : { syncTicket: member.syncTicket }

interface Replacement {
  readonly command: JoinCommand
  readonly memberId: string
  readonly oldMemberId: string
}

/**
 * GRP-10: a static member has restarted. It takes over the assignment under a new member id, and the old id is fenced. A stable
 * group does not rebalance, unless the restart changes the group's protocol.
 */
function replaceStaticMember(
  draft: ClassicDraft,
  { command, memberId, oldMemberId }: Replacement,
  settings: GroupSettings,
): void {
  const oldMember = draft.group.members.get(oldMemberId)
  assert(oldMember !== undefined, 'an instance id stands for a member')
  const formerLeaderId = draft.group.leaderId
  const wasLeader = formerLeaderId === oldMemberId
  // `pendingSync` has the members whose SyncGroup the coordinator is still waiting for.
  const wasPendingSync = draft.group.pendingSync.has(oldMemberId)
  draft.removeMember(oldMemberId, 'FENCED_INSTANCE_ID')
  const newMember = { ...createMember(memberId, command), assignment: oldMember.assignment, isNew: false }
  draft.putMember(newMember)
  if (wasLeader) draft.update({ leaderId: memberId })
  if (wasPendingSync) draft.update({ pendingSync: new Set(draft.group.pendingSync).add(memberId) })
  draft.sessionTimer(memberId, command.sessionTimeoutMs)
  const { group } = draft
  // A rebalance that is already collecting members will answer this JoinGroup when it completes.
  if (group.state === 'PreparingRebalance') return
  const canSkipRebalance = group.state === 'Stable' && selectProtocol(group) === group.protocolName
  if (!canSkipRebalance) {
    rebalanceOrCompleteJoin(draft, settings)
    return
  }
  draft.reply(command.ticket, buildReplyWithoutRebalance(group, { command, memberId, oldMemberId }, formerLeaderId))
  // The JoinGroup has been answered, so the member gives up its ticket. The group is written to the log with the new member id.
  draft.putMember(withoutTickets(newMember, 'join'))
  draft.store()
}

/** The group keeps its assignment, so the response must stop a restarted leader from computing a new one. */
function buildReplyWithoutRebalance(
  group: ClassicGroup,
  { command, memberId, oldMemberId }: Replacement,
  formerLeaderId: string | null,
): JoinReply {
  // Older clients cannot be told to skip the assignment, so their response names the leader from before the restart. A restarted
  // leader does not recognize its old member id. It therefore acts as a follower, and computes no assignment.
  if (command.caller.apiVersion < firstVersionSkippingAssignment)
    return joinedReply(group, memberId, { leader: formerLeaderId ?? '', members: [] })
  const isLeader = formerLeaderId === oldMemberId
  return joinedReply(group, memberId, { skipAssignment: isLeader, members: isLeader ? memberList(group) : [] })
}

// Handles JoinGroup in the classic protocol. It validates the request, adds or updates the member, and starts a rebalance if one is
// needed.
// - A ticket is the handle of a request that is waiting for its response. The response to JoinGroup usually has to wait until all members
//   have joined, so the member keeps a `joinTicket` until then.
// - Changes are collected in a `ClassicDraft`, a working copy of the group. Its `decision()` returns them to the coordinator, together
//   with the responses to send and the timers to set.

import { assert, unreachable } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { replyWithoutChange } from '../../runtime/machine.ts'
import type { JoinCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import { type GroupSettings, newMemberJoinTimeoutMs } from '../settings.ts'
import {
  type ClassicGroup,
  type ClassicMember,
  emptyClassicGroup,
  hasSameProtocols,
  memberRefusal,
  noBytes,
  supportsProtocols,
} from './classic-group.ts'
import { ClassicDraft, joinedReply, joinRefusal } from './draft.ts'
import { hasRoomForMember, validateClassicJoin } from './join-checks.ts'
import { completeJoinIfAllJoined, rebalanceOrCompleteJoin } from './rebalance.ts'
import { replaceStaticMember } from './static-member.ts'

/** The member id of a client that has not been given one yet. */
const noMemberId = ''
/** KIP-394: from this version on, a new dynamic member must join a second time, with the id that it was given. */
const firstVersionRequiringMemberId = 4

/** JoinGroup: the table in docs/rules/groups.md, GRP-01 to GRP-06, GRP-10. */
export function decideJoin(
  existingGroup: ClassicGroup | undefined,
  command: JoinCommand,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  const { memberId, ticket } = command
  const reject = (error: KafkaErrorName): GroupDecision => replyWithoutChange(ticket, joinRefusal(error, memberId))
  const validationError = validateClassicJoin(command, settings)
  if (validationError !== undefined) return reject(validationError)
  const isNewGroup = existingGroup === undefined
  if (isNewGroup && memberId !== noMemberId) return reject('UNKNOWN_MEMBER_ID')
  const group = existingGroup ?? emptyClassicGroup(command.groupId, nowMs)
  if (!hasRoomForMember(group, memberId, settings)) return rejectForSize(group, command, nowMs)
  if (!supportsProtocols(group, command.protocolType, command.protocols)) return reject('INCONSISTENT_GROUP_PROTOCOL')

  const draft = new ClassicDraft(group, nowMs, isNewGroup)
  if (memberId === noMemberId) joinNewMember(draft, command, settings)
  else joinKnownMember(draft, command, settings)
  completeJoinIfAllJoined(draft)
  return draft.decision()
}

/** If the sender is already a member of the full group, it is removed. */
function rejectForSize(group: ClassicGroup, command: JoinCommand, nowMs: number): GroupDecision {
  const draft = new ClassicDraft(group, nowMs)
  if (command.memberId !== noMemberId) draft.removeMember(command.memberId)
  draft.reply(command.ticket, joinRefusal('GROUP_MAX_SIZE_REACHED', noMemberId))
  // GRP-03: the other members may have been waiting only for the one that was removed.
  completeJoinIfAllJoined(draft)
  return draft.decision()
}

/** Handles a JoinGroup without a member id. The sender is new, or is a static member that has restarted. */
function joinNewMember(draft: ClassicDraft, command: JoinCommand, settings: GroupSettings): void {
  const { groupInstanceId, caller, freshId: randomId } = command
  const memberId = `${groupInstanceId ?? caller.clientId}-${randomId}`
  const oldMemberId = groupInstanceId === null ? undefined : draft.group.staticMembers.get(groupInstanceId)
  if (oldMemberId !== undefined) {
    replaceStaticMember(draft, { command, newMember: createMember(memberId, command), oldMemberId }, settings)
  } else if (groupInstanceId === null && caller.apiVersion >= firstVersionRequiringMemberId) {
    // The member is *pending* until it joins with this id. The id expires after the session timeout.
    draft.addPending(memberId)
    draft.sessionTimer(memberId, command.sessionTimeoutMs)
    draft.reply(command.ticket, joinRefusal('MEMBER_ID_REQUIRED', memberId))
  } else {
    addMember(draft, memberId, command, settings)
  }
}

/** Handles a JoinGroup with a member id. */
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
  joinExistingMember(draft, member, command, settings)
}

/** Makes the member take part in a rebalance, or else responds at once with the current generation (`joinedReply`). */
function joinExistingMember(draft: ClassicDraft, member: ClassicMember, command: JoinCommand, settings: GroupSettings): void {
  const { group } = draft
  const { memberId, ticket } = command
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

/** Updates the member from its new JoinGroup, which then waits for the rebalance. */
function rejoin(draft: ClassicDraft, member: ClassicMember, command: JoinCommand, settings: GroupSettings): void {
  if (member.joinTicket !== undefined && member.joinTicket !== command.ticket) {
    // An earlier JoinGroup of this member is still waiting. Its client has given up on it, but it needs a response.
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

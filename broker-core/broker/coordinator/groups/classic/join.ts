// Decides the response to JoinGroup in the classic protocol, and how the group changes.
// - A draft collects the changes to the group, its timers and the responses. `draft.decision()` returns them.
// - A ticket identifies a request that is waiting for its response. `member.join` is the ticket of a member's waiting JoinGroup.
// - A pending member has received its id with MEMBER_ID_REQUIRED, but has not joined with that id yet.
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
  memberRefusal,
  noBytes,
  selectProtocol,
  supportsProtocols,
} from './classic-group.ts'
import { ClassicDraft, joinedReply, joinRefusal, memberList } from './draft.ts'
import { completeJoinIfAllThere, rebalanceOrCompleteJoin } from './rebalance.ts'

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
  const refusal = validateJoin(group, command, settings)
  if (refusal !== undefined) return answer(ticket, joinRefusal(refusal, memberId))
  if (group !== undefined && !hasRoomFor(group, memberId, settings)) return rejectForSize(group, command, nowMs)
  const currentGroup = group ?? emptyClassicGroup(command.groupId, nowMs)
  const draft = new ClassicDraft(currentGroup, nowMs, group === undefined)
  if (!supportsProtocols(currentGroup, command.protocolType, command.protocols)) {
    return answer(ticket, joinRefusal('INCONSISTENT_GROUP_PROTOCOL', memberId))
  }
  if (memberId === '') joinNewMember(draft, command, settings)
  else joinKnownMember(draft, command, settings)
  completeJoinIfAllThere(draft)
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
  return group === undefined && command.memberId !== '' ? 'UNKNOWN_MEMBER_ID' : undefined
}

/** GRP-05. `groupSizeMax` is configured, and `membersPerGroupMax` is fixed. In a rebalance, the first members to rejoin stay. */
function hasRoomFor(group: ClassicGroup, memberId: string, settings: GroupSettings): boolean {
  const { groupSizeMax } = settings
  const isKnown = group.members.has(memberId) || group.pendingMembers.has(memberId)
  if (!isKnown && group.members.size + group.pendingMembers.size >= membersPerGroupMax) return false
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true
    case 'PreparingRebalance': {
      if (group.members.get(memberId)?.join !== undefined || group.pendingMembers.has(memberId)) return true
      let waiting = 0
      for (const member of group.members.values()) if (member.join !== undefined) waiting++
      return waiting + group.pendingMembers.size < groupSizeMax
    }
    case 'CompletingRebalance':
    case 'Stable':
      return group.members.has(memberId) || group.pendingMembers.has(memberId) || group.members.size < groupSizeMax
    default:
      return unreachable(group.state)
  }
}

function rejectForSize(group: ClassicGroup, command: JoinCommand, nowMs: number): GroupDecision {
  const draft = new ClassicDraft(group, nowMs)
  if (command.memberId !== '') draft.removeMember(command.memberId)
  draft.reply(command.ticket, joinRefusal('GROUP_MAX_SIZE_REACHED', ''))
  // GRP-03: the others may have been waiting only for this member.
  completeJoinIfAllThere(draft)
  return draft.decision()
}

function joinNewMember(draft: ClassicDraft, command: JoinCommand, settings: GroupSettings): void {
  const { groupInstanceId, caller } = command
  const memberId = `${groupInstanceId ?? caller.clientId}-${command.freshId}`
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
  const refusal = memberRefusal(group, command)
  if (refusal !== undefined) {
    draft.reply(ticket, joinRefusal(refusal, memberId))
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
      // The member did not receive the response to its JoinGroup and repeats it.
      if (isUnchanged) draft.reply(ticket, joinedReply(group, memberId))
      else rejoin(draft, member, command, settings)
      return
    case 'Stable':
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
    join: command.ticket,
  }
}

function addMember(draft: ClassicDraft, memberId: string, command: JoinCommand, settings: GroupSettings): void {
  draft.removePending(memberId)
  if (draft.group.members.size === 0) draft.update({ protocolType: command.protocolType })
  draft.putMember(createMember(memberId, command))
  draft.sessionTimer(memberId, newMemberJoinTimeoutMs)
  if (draft.group.isInitialRebalance) draft.update({ memberJoinedWhileDelayed: true })
  rebalanceOrCompleteJoin(draft, settings)
}

function rejoin(draft: ClassicDraft, member: ClassicMember, command: JoinCommand, settings: GroupSettings): void {
  if (member.join !== undefined && member.join !== command.ticket) {
    // Answers an earlier JoinGroup of the same member, which its client has given up.
    draft.reply(member.join, joinRefusal('REBALANCE_IN_PROGRESS', member.memberId))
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
const keepWaitingSync = (member: ClassicMember): Pick<ClassicMember, 'sync'> =>
  member.sync === undefined ? {} : { sync: member.sync }

interface Replacement {
  readonly command: JoinCommand
  readonly memberId: string
  readonly oldMemberId: string
}

/**
 * GRP-10: the instance returns with a new member id, and the old one is fenced. Unless its protocol changed, the other members
 * are not affected.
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
  const wasPendingSync = draft.group.pendingSync.has(oldMemberId)
  draft.removeMember(oldMemberId, 'FENCED_INSTANCE_ID')
  draft.putMember({ ...createMember(memberId, command), assignment: oldMember.assignment, isNew: false })
  if (wasLeader) draft.update({ leaderId: memberId })
  if (wasPendingSync) draft.update({ pendingSync: new Set(draft.group.pendingSync).add(memberId) })
  draft.sessionTimer(memberId, command.sessionTimeoutMs)
  const { group } = draft
  if (group.state !== 'Stable') {
    if (group.state === 'PreparingRebalance') return
    rebalanceOrCompleteJoin(draft, settings)
    return
  }
  if (selectProtocol(group) !== group.protocolName) {
    rebalanceOrCompleteJoin(draft, settings)
    return
  }
  const skipsAssignment = command.caller.apiVersion >= firstVersionSkippingAssignment
  const reply = skipsAssignment
    ? joinedReply(group, memberId, { skipAssignment: wasLeader, members: wasLeader ? memberList(group) : [] })
    : // Before KIP-814, a leader always reassigns. Naming its old member id as the leader makes it only sync.
      joinedReply(group, memberId, { leader: formerLeaderId ?? '', members: [] })
  draft.reply(command.ticket, reply)
  // The JoinGroup has its response, so the member is stored without its ticket.
  const { join: _answered, ...member } = createMember(memberId, command)
  draft.putMember({ ...member, assignment: oldMember.assignment, isNew: false })
  draft.store()
}

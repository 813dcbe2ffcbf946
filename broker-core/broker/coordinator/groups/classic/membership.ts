// Handles Heartbeat, LeaveGroup and session timeouts for classic groups. Each `decide…` function collects the group's next state,
// timers and responses in a draft, and returns them. A `ticket` identifies the waiting request that a response is for.
// A pending member has been given a member id (MEMBER_ID_REQUIRED), but has not joined with it yet.
import { unreachable } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { replyWithoutChange, noChange } from '../../runtime/machine.ts'
import type { HeartbeatCommand, LeaveCommand, LeaveReply, MemberIdentity } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupSettings } from '../settings.ts'
import { type ClassicGroup, memberRefusal } from './classic-group.ts'
import { ClassicDraft } from './draft.ts'
import { rebalanceOrCompleteJoin } from './rebalance.ts'

/** Handles Heartbeat. The errors follow the table in docs/rules/groups.md. */
export function decideHeartbeat(group: ClassicGroup | undefined, command: HeartbeatCommand, nowMs: number): GroupDecision {
  if (command.groupId === '') return replyWithoutChange(command.ticket, 'INVALID_GROUP_ID')
  if (group === undefined) return replyWithoutChange(command.ticket, 'UNKNOWN_MEMBER_ID')
  const memberError = memberRefusal(group, command)
  if (memberError !== undefined) return replyWithoutChange(command.ticket, memberError)
  if (command.generationId !== group.generationId) return replyWithoutChange(command.ticket, 'ILLEGAL_GENERATION')
  const draft = new ClassicDraft(group, nowMs)
  touchSession(draft, command.memberId)
  draft.reply(command.ticket, chooseHeartbeatError(group))
  return draft.decision()
}

function chooseHeartbeatError(group: ClassicGroup): KafkaErrorName {
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return 'UNKNOWN_MEMBER_ID'
    case 'PreparingRebalance':
      return 'REBALANCE_IN_PROGRESS'
    case 'CompletingRebalance':
    case 'Stable':
      return 'NONE'
    default:
      return unreachable(group.state)
  }
}

/** Restarts a member's session timer after a request from it. A new member's session only starts with its first JoinGroup response. */
export function touchSession(draft: ClassicDraft, memberId: string): void {
  const member = draft.group.members.get(memberId)
  if (member !== undefined && !member.isNew) draft.sessionTimer(memberId, member.sessionTimeoutMs)
}

/** Handles LeaveGroup (GRP-08 and GRP-10 in docs/rules). Each listed member gets its own error code. */
export function decideLeave(
  group: ClassicGroup | undefined,
  command: LeaveCommand,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  if (command.groupId === '') return replyWithoutChange(command.ticket, { error: 'INVALID_GROUP_ID', members: [] })
  if (group === undefined) {
    const members = command.members.map(member => ({ ...member, error: 'UNKNOWN_MEMBER_ID' as const }))
    return replyWithoutChange(command.ticket, { error: 'NONE', members })
  }
  const draft = new ClassicDraft(group, nowMs)
  const members: LeaveReply['members'][number][] = []
  let hasAnyLeft = false
  for (const identity of command.members) {
    const leaving = resolveLeavingMember(draft.group, identity)
    if (leaving.error === 'NONE') {
      hasAnyLeft = true
      draft.removePending(leaving.memberId)
      draft.cancelSession(leaving.memberId)
      draft.removeMember(leaving.memberId)
    }
    members.push({ ...identity, error: leaving.error })
  }
  draft.reply(command.ticket, { error: 'NONE', members })
  if (hasAnyLeft) rebalanceAfterLeave(draft, settings)
  return draft.decision()
}

/** Returns the id of the member that is to leave, with the error `NONE` if it may. */
function resolveLeavingMember(group: ClassicGroup, identity: MemberIdentity): { memberId: string; error: KafkaErrorName } {
  const { memberId, groupInstanceId } = identity
  if (groupInstanceId === null) {
    const isKnown = group.pendingMembers.has(memberId) || group.members.has(memberId)
    return { memberId, error: isKnown ? 'NONE' : 'UNKNOWN_MEMBER_ID' }
  }
  const currentMemberId = group.staticMembers.get(groupInstanceId)
  if (currentMemberId === undefined) return { memberId, error: 'UNKNOWN_MEMBER_ID' }
  // Administrators remove members by instance id alone.
  if (memberId === '') return { memberId: currentMemberId, error: 'NONE' }
  return { memberId, error: memberRefusal(group, identity) ?? 'NONE' }
}

function rebalanceAfterLeave(draft: ClassicDraft, settings: GroupSettings): void {
  if (draft.group.state === 'Empty' || draft.group.state === 'Dead') return
  rebalanceOrCompleteJoin(draft, settings)
}

/**
 * Removes a member whose session has timed out (GRP-02, GRP-08). A member that is waiting for its JoinGroup or SyncGroup response cannot
 * send heartbeats, so it stays, unless it is new.
 */
export function decideSessionExpired(
  group: ClassicGroup | undefined,
  memberId: string,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  if (group === undefined) return noChange
  const draft = new ClassicDraft(group, nowMs)
  const member = group.members.get(memberId)
  if (group.pendingMembers.has(memberId)) {
    draft.removePending(memberId)
  } else {
    if (member === undefined) return noChange
    const isWaiting = member.joinTicket !== undefined || member.syncTicket !== undefined
    if (isWaiting && !member.isNew) return noChange
    draft.removeMember(memberId)
  }
  // Removing a pending member starts no rebalance, but may complete one that was waiting for it.
  if (draft.group.state === 'PreparingRebalance' || member !== undefined) rebalanceAfterLeave(draft, settings)
  return draft.decision()
}

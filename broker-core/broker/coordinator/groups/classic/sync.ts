// Handles SyncGroup in a classic group. It sends nothing itself, but returns a *decision*: the changes to the group, the responses and the
// timers, which a `ClassicDraft` collects. A *ticket* identifies a request that is waiting for its response.
import { unreachable } from '../../../../kafka/base/assert.ts'
import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { replyWithoutChange } from '../../runtime/machine.ts'
import type { SyncCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import { type ClassicGroup, memberRefusal, noBytes } from './classic-group.ts'
import { ClassicDraft, syncedReply, syncRefusal, withoutTickets } from './draft.ts'

/** SyncGroup: GRP-09, GRP-13. */
export function decideSync(group: ClassicGroup | undefined, command: SyncCommand, nowMs: number): GroupDecision {
  const error = findSyncError(group, command)
  if (group === undefined || error !== undefined)
    return replyWithoutChange(command.ticket, syncRefusal(error ?? 'UNKNOWN_MEMBER_ID'))
  const draft = new ClassicDraft(group, nowMs)
  const member = group.members.get(command.memberId)
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return replyWithoutChange(command.ticket, syncRefusal('UNKNOWN_MEMBER_ID'))
    case 'PreparingRebalance':
      return replyWithoutChange(command.ticket, syncRefusal('REBALANCE_IN_PROGRESS'))
    case 'CompletingRebalance':
      awaitAssignment(draft, command)
      if (group.leaderId === command.memberId) applyAssignment(draft, command)
      return draft.decision()
    case 'Stable':
      // The assignment is already known. `synced` notes that this member has sent its SyncGroup in time.
      draft.synced(command.memberId)
      draft.reply(command.ticket, syncedReply(group, member?.assignment ?? noBytes))
      if (member !== undefined) draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
      return draft.decision()
    default:
      return unreachable(group.state)
  }
}

/** Returns the error with which the request must be rejected, if any. */
function findSyncError(group: ClassicGroup | undefined, command: SyncCommand): KafkaErrorName | undefined {
  if (command.groupId === '') return 'INVALID_GROUP_ID'
  if (group === undefined) return 'UNKNOWN_MEMBER_ID'
  const error = memberRefusal(group, command)
  if (error !== undefined) return error
  if (command.generationId !== group.generationId) return 'ILLEGAL_GENERATION'
  const { protocolType, protocolName } = command
  const hasOtherType = protocolType !== null && protocolType !== group.protocolType
  const hasOtherName = protocolName !== null && protocolName !== group.protocolName
  return hasOtherType || hasOtherName ? 'INCONSISTENT_GROUP_PROTOCOL' : undefined
}

/** Holds the member's request until the leader has sent the assignment. An earlier request of that member is rejected. */
function awaitAssignment(draft: ClassicDraft, { memberId, ticket }: SyncCommand): void {
  const member = draft.group.members.get(memberId)
  if (member === undefined) return
  if (member.syncTicket !== undefined) draft.reply(member.syncTicket, syncRefusal('REBALANCE_IN_PROGRESS'))
  draft.putMember({ ...member, syncTicket: ticket })
  draft.synced(memberId)
}

/** Stores the leader's assignment, and responds to each waiting member with its part. The responses are sent once it is committed. */
function applyAssignment(draft: ClassicDraft, { assignments }: SyncCommand): void {
  const assigned = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]))
  draft.moveTo('Stable')
  const { group } = draft
  for (const member of group.members.values()) {
    if (member.syncTicket === undefined) continue
    draft.reply(member.syncTicket, syncedReply(group, assigned.get(member.memberId) ?? noBytes))
    draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  }
  // Every member keeps its assignment, and none has a waiting SyncGroup any more.
  draft.mapMembers(member => ({ ...withoutTickets(member, 'sync'), assignment: assigned.get(member.memberId) ?? noBytes }))
  draft.store()
}

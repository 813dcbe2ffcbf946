// Builds the response to a successful ConsumerGroupHeartbeat (KIP-848). It includes the assignment only if the member may not know it.
// A response with a new assignment can get lost (CG-08 in docs/rules). A Java client then sends a full request to get it again, but
// librdkafka does not, and would never consume those partitions. So a member counts as *unconfirmed* from a change of its assignment
// until it reports exactly those partitions as owned, and every response repeats the assignment meanwhile.

import { type GroupContext, heartbeatIntervalMs } from '../common/context.ts'
import { joinEpoch } from '../common/members.ts'
import { haveSamePartitions, listPartitions, reportsExactly } from '../common/reconcile.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import type { ConsumerMember } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'

interface AcceptedHeartbeat {
  readonly command: ConsumerHeartbeatCommand
  /** The id from the request, or the one that was generated for a new member. */
  readonly memberId: string
  /** The member before this heartbeat. Undefined if it is new. */
  readonly previousMember: ConsumerMember | undefined
}

/** Adds the response to `draft`, the working copy of the group to which the heartbeat has already been applied. */
export function respondToConsumerHeartbeat(draft: ConsumerDraft, heartbeat: AcceptedHeartbeat, context: GroupContext): void {
  const { command, memberId } = heartbeat
  updateUnconfirmedFlag(draft, heartbeat)
  const member = draft.member(memberId)
  const isJoining = command.memberEpoch === joinEpoch
  const needsAssignment = isJoining || isFullRequest(command) || draft.group.unconfirmedMembers.has(memberId)
  draft.reply(command.ticket, {
    error: 'NONE',
    message: null,
    memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: heartbeatIntervalMs(context, command.groupId),
    assignment: needsAssignment ? listPartitions(member.assigned) : null,
  })
}

function updateUnconfirmedFlag(draft: ConsumerDraft, { command, memberId, previousMember }: AcceptedHeartbeat): void {
  const { groupId, unconfirmedMembers } = draft.group
  const { assigned } = draft.member(memberId)
  const wasUnconfirmed = unconfirmedMembers.has(memberId)
  const hasAssignmentChanged = previousMember !== undefined && !haveSamePartitions(previousMember.assigned, assigned)
  const isStillUnconfirmed = wasUnconfirmed && !reportsExactly(command.ownedPartitions, assigned)
  // A join needs no confirmation, because a member that misses its response joins again.
  const isUnconfirmed = command.memberEpoch !== joinEpoch && (hasAssignmentChanged || isStillUnconfirmed)
  if (isUnconfirmed !== wasUnconfirmed) draft.emit({ kind: 'consumer-unconfirmed', groupId, memberId, isUnconfirmed })
}

/** A heartbeat normally omits unchanged fields, by sending null or -1. A client that may have missed a response sends all of these. */
function isFullRequest(command: ConsumerHeartbeatCommand): boolean {
  const hasSubscription = command.subscribedTopicNames !== null || command.subscribedTopicRegex !== null
  return command.rebalanceTimeoutMs >= 0 && hasSubscription && command.ownedPartitions !== null
}

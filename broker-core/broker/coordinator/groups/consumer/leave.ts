// Removes members from a consumer group (KIP-848) when they leave or time out. Changes are recorded in a *draft*, a working copy
// of the group, and returned as a *decision*: records to write, timers and the response.
// A *ticket* identifies the request to respond to.

import { replyWithoutChange, noChange } from '../../runtime/machine.ts'
import { type GroupContext, sessionTimeoutMs } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupHeartbeatReply } from '../common/heartbeat-reply.ts'
import { leaveEpoch, nothingOwned, staticLeaveEpoch } from '../common/members.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { downgrade, mayDowngrade } from './downgrade.ts'
import { ConsumerDraft } from './draft.ts'
import { refreshEpoch } from './target.ts'

/** CG-01: a member leaves permanently with epoch -1. A static member leaves temporarily with -2. */
export function decideConsumerLeave(
  group: ConsumerGroup,
  command: ConsumerHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const { instanceId, memberEpoch, memberId, ticket } = command
  // A static member is looked up by its instance id. If that now belongs to another member id, a newer instance has replaced the sender.
  const currentMemberId = instanceId === null ? memberId : group.staticMembers.get(instanceId)
  const member = currentMemberId === undefined ? undefined : group.members.get(currentMemberId)
  if (member === undefined) return replyWithoutChange(ticket, buildLeaveReply('UNKNOWN_MEMBER_ID', memberId))
  if (member.memberId !== memberId) return replyWithoutChange(ticket, buildLeaveReply('FENCED_INSTANCE_ID', memberId))
  const draft = new ConsumerDraft(group, command.groupId)
  const isTemporary = memberEpoch === staticLeaveEpoch
  if (isTemporary) {
    // The member keeps its partitions until its session expires, so that the same instance can return without a rebalance.
    // `putProgress` stores its new epoch, and that it has no partitions left to revoke.
    draft.putProgress(memberId, {
      ...member,
      epoch: staticLeaveEpoch,
      previousEpoch: member.epoch,
      pendingRevocation: nothingOwned,
    })
    draft.sessionTimer(memberId, sessionTimeoutMs(context, command.groupId))
    draft.cancelRevocationTimer(memberId)
  } else {
    removeMemberAndRebalance(draft, memberId, nowMs, context)
  }
  draft.reply(ticket, buildLeaveReply('NONE', memberId, isTemporary ? staticLeaveEpoch : leaveEpoch))
  return draft.decision()
}

const buildLeaveReply = (error: GroupHeartbeatReply['error'], memberId: string, memberEpoch = 0): GroupHeartbeatReply => ({
  error,
  message: null,
  memberId,
  memberEpoch,
  heartbeatIntervalMs: 0,
  assignment: null,
})

/**
 * Removes the member and frees its partitions. If only classic members remain, the group becomes a classic group (CG-11). Otherwise its
 * epoch is increased, so that the next heartbeat of any member computes a new assignment (CG-03).
 */
export function removeMemberAndRebalance(draft: ConsumerDraft, memberId: string, nowMs: number, context: GroupContext): void {
  draft.removeMember(memberId)
  if (mayDowngrade(draft.group, context)) downgrade(draft, nowMs, context)
  else refreshEpoch(draft, context, nowMs, { hasChangedMembers: true })
  const { groupId, members, epoch } = draft.group
  // An empty group gets no more heartbeats, so its target epoch is updated here. The timestamp starts the retention of its offsets.
  if (members.size === 0) draft.emit({ kind: 'consumer-target-epoch', groupId, epoch, timestampMs: nowMs })
}

/** CG-06: fences a member whose session has expired. */
export function decideConsumerSessionExpired(
  group: ConsumerGroup | undefined,
  memberId: string,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  if (group === undefined || !group.members.has(memberId)) return noChange
  const draft = new ConsumerDraft(group, group.groupId)
  removeMemberAndRebalance(draft, memberId, nowMs, context)
  return draft.decision()
}

/** CG-06: fences a member that was asked to give partitions up, and still has them (`unrevoked`) in the same epoch. */
export function decideRevocationExpired(
  group: ConsumerGroup | undefined,
  command: { readonly memberId: string; readonly memberEpoch: number },
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const member = group?.members.get(command.memberId)
  if (group === undefined || member?.state !== 'unrevoked' || member.epoch !== command.memberEpoch) return noChange
  return decideConsumerSessionExpired(group, command.memberId, nowMs, context)
}

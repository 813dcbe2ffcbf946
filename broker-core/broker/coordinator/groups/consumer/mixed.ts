// Serves members that use the classic protocol (JoinGroup, SyncGroup, Heartbeat, LeaveGroup) in a KIP-848 consumer group, as
// happens during a rolling migration (CG-11). JoinGroup acts like a full ConsumerGroupHeartbeat, the generation id is the member epoch,
// and the coordinator assigns the partitions instead of a group leader.
//
// The `decide…` functions don't change the group themselves. They change a *draft*, which is a working copy of the group. They then
// return the draft's *decision*: the records to write, the timers to set, and the response. The coordinator carries out that decision.
// A command's *ticket* identifies the request that is waiting for the response.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { replyWithoutChange } from '../../runtime/machine.ts'
import type { JoinReply } from '../classic/classic-group.ts'
import { joinRefusal, syncRefusal } from '../classic/draft.ts'
import { decodeClassicSubscription } from '../classic/subscribed-topics.ts'
import type { HeartbeatCommand, JoinCommand, LeaveCommand, LeaveReply, MemberIdentity, SyncCommand } from '../commands.ts'
import type { GroupContext } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { reconcileMember, hasFreeTargetPartition } from './advance.ts'
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts'
import { downgrade, mayDowngrade } from './downgrade.ts'
import { ConsumerDraft } from './draft.ts'
import { embeddedAssignment, withTopicIds } from './embedded-assignment.ts'
import { removeMemberAndRebalance } from './leave.ts'
import { updateMemberFromJoinGroup } from './member-update.ts'
import { validateMixedJoin } from './mixed-join-checks.ts'
import { refreshEpoch, updateTarget } from './target.ts'

/** From this version of JoinGroup on, a dynamic member first gets its id, and then joins again with it (KIP-394). */
const memberIdRequiredSinceVersion = 4

/** A member's `classic` field has its session timeout and its assignors, which only the classic protocol sends. */
const usesConsumerProtocol = (member: ConsumerMember): boolean => member.classic === null
const mustRevokePartitions = (member: ConsumerMember): boolean => member.state === 'unrevoked'
const isWaitingForOthersToRevoke = (member: ConsumerMember): boolean => member.state === 'unreleased'

/** JoinGroup: adds or updates the member, reconciles its assignment, and responds at once. */
export function decideMixedJoin(group: ConsumerGroup, command: JoinCommand, nowMs: number, context: GroupContext): GroupDecision {
  const { caller, groupInstanceId, ticket } = command
  const reject = (error: KafkaErrorName, memberId: string): GroupDecision =>
    replyWithoutChange(ticket, joinRefusal(error, memberId))
  // Each protocol is an assignor that the client supports. Its metadata is the client's encoded subscription.
  const [preferredProtocol] = command.protocols
  const subscription = preferredProtocol && decodeClassicSubscription(preferredProtocol.metadata)
  const validationError = validateMixedJoin(group, command, context)
  if (validationError !== undefined) return reject(validationError, command.memberId)
  if (subscription === undefined) return reject('INCONSISTENT_GROUP_PROTOCOL', command.memberId)
  const needsMemberId = command.memberId === ''
  const memberId = needsMemberId ? `${groupInstanceId ?? caller.clientId}-${command.freshId}` : command.memberId
  const mustJoinAgainWithId = needsMemberId && groupInstanceId === null && caller.apiVersion >= memberIdRequiredSinceVersion
  if (mustJoinAgainWithId) return reject('MEMBER_ID_REQUIRED', memberId)

  const draft = new ConsumerDraft(group, command.groupId)
  const { hasNewSubscription, replacedMember } = updateMemberFromJoinGroup(draft, memberId, command, subscription)
  // As for a ConsumerGroupHeartbeat: bump the group epoch if necessary, compute the target assignment, and move the member towards it.
  refreshEpoch(draft, context, nowMs, { hasChangedMembers: hasNewSubscription })
  updateTarget(draft, context, nowMs)
  reconcileMember(draft, memberId, withTopicIds(subscription.ownedPartitions, context.metadata), hasNewSubscription)

  draft.sessionTimer(memberId, command.sessionTimeoutMs)
  // The member is removed unless it sends SyncGroup within its rebalance timeout.
  draft.rejoinTimer(memberId, command.rebalanceTimeoutMs)
  draft.reply(ticket, buildJoinReply(draft.member(memberId), preferredProtocol?.name ?? null))

  // The group becomes classic if this member has replaced the last one that used the consumer protocol.
  const shouldDowngrade =
    replacedMember !== undefined && usesConsumerProtocol(replacedMember) && mayDowngrade(draft.group, context)
  if (shouldDowngrade) downgrade(draft, nowMs, context)
  return draft.decision()
}

/** The response names no group leader, so that no member computes an assignment. */
function buildJoinReply({ memberId, epoch }: ConsumerMember, protocolName: string | null): JoinReply {
  return {
    error: 'NONE',
    generationId: epoch,
    protocolType: consumerProtocolType,
    protocolName,
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  }
}

/** Finds a dynamic member by its member id, and a static member by its instance id alone. */
function findMember(group: ConsumerGroup, { groupInstanceId, memberId }: MemberIdentity): ConsumerMember | undefined {
  const currentMemberId = groupInstanceId === null ? memberId : group.staticMembers.get(groupInstanceId)
  return currentMemberId === undefined ? undefined : group.members.get(currentMemberId)
}

/** Returns the classic member that sent the request, or the name of the error if there is none. */
function findClassicMember(group: ConsumerGroup, identity: MemberIdentity): ConsumerMember | KafkaErrorName {
  const member = findMember(group, identity)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  // GRP-12: another member has taken over the instance id. The sender must be fenced even if that member is not a classic one, because
  // after UNKNOWN_MEMBER_ID it would rejoin and take the instance id back.
  if (member.memberId !== identity.memberId) return 'FENCED_INSTANCE_ID'
  return usesConsumerProtocol(member) ? 'UNKNOWN_MEMBER_ID' : member
}

/** SyncGroup: returns the assignment at once, unless the member must join again first. */
export function decideMixedSync(group: ConsumerGroup, command: SyncCommand, { metadata }: GroupContext): GroupDecision {
  const { protocolName, protocolType, ticket } = command
  const member = findClassicMember(group, command)
  if (typeof member === 'string') return replyWithoutChange(ticket, syncRefusal(member))
  if (command.generationId !== member.epoch) return replyWithoutChange(ticket, syncRefusal('ILLEGAL_GENERATION'))
  const protocol = member.classic?.protocols[0]
  const isOtherType = protocolType !== null && protocolType !== consumerProtocolType
  const isOtherName = protocolName !== null && protocolName !== protocol?.name
  if (isOtherType || isOtherName) return replyWithoutChange(ticket, syncRefusal('INCONSISTENT_GROUP_PROTOCOL'))
  const draft = new ConsumerDraft(group, command.groupId)
  draft.sessionTimer(member.memberId, member.classic?.sessionTimeoutMs ?? 0)
  // A member that must revoke partitions gets its assignment even in an older epoch, because that tells it what to give up.
  const mustRejoin = group.epoch > member.epoch && !mustRevokePartitions(member)
  if (mustRejoin) {
    draft.reply(ticket, syncRefusal('REBALANCE_IN_PROGRESS'))
    return draft.decision()
  }
  draft.cancelRejoinTimer(member.memberId)
  draft.reply(ticket, {
    error: 'NONE',
    protocolType: consumerProtocolType,
    protocolName: protocol?.name ?? null,
    assignment: embeddedAssignment(member.assigned, protocol?.metadata, metadata),
  })
  return draft.decision()
}

/** Heartbeat: tells the member to rejoin if its epoch is outdated, it must revoke partitions, or new ones are free for it. */
export function decideMixedHeartbeat(
  group: ConsumerGroup,
  command: HeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const member = findClassicMember(group, command)
  if (typeof member === 'string') return replyWithoutChange(command.ticket, member)
  if (command.generationId !== member.epoch) return replyWithoutChange(command.ticket, 'ILLEGAL_GENERATION')
  const draft = new ConsumerDraft(group, command.groupId)
  refreshEpoch(draft, context, nowMs, { hasChangedMembers: false })
  draft.renewSession(member.memberId, member.classic?.sessionTimeoutMs ?? 0)
  const mustRejoin =
    draft.group.epoch > member.epoch ||
    mustRevokePartitions(member) ||
    (isWaitingForOthersToRevoke(member) && hasFreeTargetPartition(draft, member.memberId))
  // The member has its rebalance timeout to rejoin, counted from the first heartbeat that tells it to.
  const isRejoinTimerRunning = draft.group.membersWithRejoinTimer.has(member.memberId)
  if (mustRejoin && !isRejoinTimerRunning) draft.rejoinTimer(member.memberId, member.rebalanceTimeoutMs)
  draft.reply(command.ticket, mustRejoin ? 'REBALANCE_IN_PROGRESS' : 'NONE')
  return draft.decision()
}

/** LeaveGroup. An administrator may remove members of either protocol. */
export function decideMixedLeave(
  group: ConsumerGroup,
  command: LeaveCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const leavingIds = new Set<string>()
  const memberResults: LeaveReply['members'][number][] = []
  for (const identity of command.members) {
    const member = findLeavingMember(group, identity)
    if (typeof member === 'string') {
      memberResults.push({ ...identity, error: member })
    } else {
      memberResults.push({ ...identity, error: 'NONE' })
      leavingIds.add(member.memberId)
    }
  }
  const draft = new ConsumerDraft(group, command.groupId)
  // Only the last removal starts a rebalance, so that the group epoch is increased once.
  const lastLeavingId = [...leavingIds].at(-1)
  for (const memberId of leavingIds) {
    if (memberId === lastLeavingId) removeMemberAndRebalance(draft, memberId, nowMs, context)
    else draft.removeMember(memberId)
  }
  draft.reply(command.ticket, { error: 'NONE', members: memberResults })
  return draft.decision()
}

/** Returns the member to remove, or the name of the error if there is none. */
function findLeavingMember(group: ConsumerGroup, identity: MemberIdentity): ConsumerMember | KafkaErrorName {
  const member = findMember(group, identity)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  // An administrator removes a static member by its instance id alone, with an empty member id.
  const isFenced = identity.memberId !== '' && identity.memberId !== member.memberId
  return isFenced ? 'FENCED_INSTANCE_ID' : member
}

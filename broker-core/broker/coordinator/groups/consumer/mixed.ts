// Serves members that use the classic protocol (JoinGroup, SyncGroup, Heartbeat, LeaveGroup) in a KIP-848 consumer group, as
// happens during a rolling migration (CG-11). JoinGroup acts like a full ConsumerGroupHeartbeat, the generation id is the member epoch,
// and the coordinator assigns the partitions instead of a group leader.
//
// The `decide…` functions don't change the group themselves. They change a *draft*, which is a working copy of the group. They then return
// the draft's *decision*: the records to write, the timers to set, and the response. The coordinator carries out that decision.
// A command's *ticket* identifies the request that is waiting for the response.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import { consumerProtocolType } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { answer as respondOnly } from '../../runtime/machine.ts'
import { joinRefusal as createJoinResponse, syncRefusal } from '../classic/draft.ts'
import { decodeClassicSubscription } from '../classic/subscribed-topics.ts'
import type { HeartbeatCommand, JoinCommand, LeaveCommand, LeaveReply, MemberIdentity, SyncCommand } from '../commands.ts'
import type { GroupContext } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { joinEpoch, noTarget, nothingOwned } from '../common/members.ts'
import { membersPerGroupMax } from '../settings.ts'
import { reconcileMember, hasFreeTargetPartition } from './advance.ts'
import type { ConsumerGroup, ConsumerMember, MemberMetadata } from './consumer-group.ts'
import { downgrade, mayDowngrade } from './downgrade.ts'
import { ConsumerDraft } from './draft.ts'
import { embeddedAssignment, withTopicIds } from './embedded-assignment.ts'
import { fence as removeMemberAndRebalance } from './leave.ts'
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
  const [preferredProtocol] = command.protocols
  const subscription = preferredProtocol && decodeClassicSubscription(preferredProtocol.metadata)
  const error = validateJoin(group, command, context)
  if (error !== undefined) return respondOnly(ticket, createJoinResponse(error, command.memberId))
  if (subscription === undefined) return respondOnly(ticket, createJoinResponse('INCONSISTENT_GROUP_PROTOCOL', command.memberId))
  const needsMemberId = command.memberId === ''
  const memberId = needsMemberId ? `${groupInstanceId ?? caller.clientId}-${command.freshId}` : command.memberId
  if (needsMemberId && groupInstanceId === null && caller.apiVersion >= memberIdRequiredSinceVersion) {
    return respondOnly(ticket, createJoinResponse('MEMBER_ID_REQUIRED', memberId))
  }
  const draft = new ConsumerDraft(group, command.groupId)
  const replacedMember = replaceInstance(draft, memberId, groupInstanceId)
  const hasNewSubscription = updateSubscription(draft, memberId, command, subscription)
  // As for a ConsumerGroupHeartbeat: bump the group epoch if necessary, compute the target assignment, and move the member towards it.
  refreshEpoch(draft, context, nowMs, { hasChangedMembers: hasNewSubscription })
  updateTarget(draft, context, nowMs)
  reconcileMember(draft, memberId, withTopicIds(subscription.ownedPartitions, context.metadata), hasNewSubscription)
  draft.sessionTimer(memberId, command.sessionTimeoutMs)
  // The member is removed unless it sends SyncGroup within its rebalance timeout.
  draft.rejoinTimer(memberId, command.rebalanceTimeoutMs)
  draft.reply(ticket, {
    // The response names no group leader, so that no member computes an assignment.
    ...createJoinResponse('NONE', memberId),
    generationId: draft.member(memberId).epoch,
    protocolType: consumerProtocolType,
    protocolName: preferredProtocol?.name ?? null,
  })
  // The group becomes classic if this member has replaced the last one that used the consumer protocol.
  const shouldDowngrade =
    replacedMember !== undefined && usesConsumerProtocol(replacedMember) && mayDowngrade(draft.group, context)
  if (shouldDowngrade) downgrade(draft, nowMs, context)
  return draft.decision()
}

function validateJoin(group: ConsumerGroup, command: JoinCommand, { settings }: GroupContext): KafkaErrorName | undefined {
  const { sessionTimeoutMs, groupInstanceId, memberId } = command
  const isTimeoutInRange = sessionTimeoutMs >= settings.sessionTimeoutMsMin && sessionTimeoutMs <= settings.sessionTimeoutMsMax
  if (!isTimeoutInRange) return 'INVALID_SESSION_TIMEOUT'
  if (settings.consumerMigrationPolicy === 'disabled') return 'INCONSISTENT_GROUP_PROTOCOL'
  // The holder is the member that currently has this instance id.
  const holderId = groupInstanceId === null ? undefined : group.staticMembers.get(groupInstanceId)
  const isNew = !group.members.has(memberId) && holderId === undefined
  const sizeMax = Math.min(settings.consumerGroupSizeMax, membersPerGroupMax)
  if (isNew && group.members.size >= sizeMax) return 'GROUP_MAX_SIZE_REACHED'
  // GRP-12: a static member that sends a member id must be the current holder of its instance id.
  const isStaticWithMemberId = memberId !== '' && groupInstanceId !== null
  if (isStaticWithMemberId && holderId !== memberId) {
    return holderId === undefined ? 'UNKNOWN_MEMBER_ID' : 'FENCED_INSTANCE_ID'
  }
  if (command.protocolType !== consumerProtocolType) return 'INCONSISTENT_GROUP_PROTOCOL'
  return hasCommonProtocol(group, command) ? undefined : 'INCONSISTENT_GROUP_PROTOCOL'
}

/** The classic members must have an assignor in common, because the group becomes classic if all other members leave. */
function hasCommonProtocol(group: ConsumerGroup, command: JoinCommand): boolean {
  const otherClassicMembers = [...group.members.values()].filter(
    member => !usesConsumerProtocol(member) && member.memberId !== command.memberId,
  )
  const supports = ({ classic }: ConsumerMember, name: string) =>
    classic?.protocols.some(protocol => protocol.name === name) === true
  return command.protocols.some(({ name }) => otherClassicMembers.every(member => supports(member, name)))
}

/**
 * GRP-10: a static member with a new member id takes over the assignment of the member that held its instance id. Returns that
 * former member, or undefined if there is none.
 */
function replaceInstance(draft: ConsumerDraft, memberId: string, instanceId: string | null): ConsumerMember | undefined {
  const holderId = instanceId === null ? undefined : draft.group.staticMembers.get(instanceId)
  if (holderId === undefined || holderId === memberId) return undefined
  const { groupId } = draft.group
  const formerMember = draft.member(holderId)
  const target = draft.group.targets.get(holderId) ?? noTarget
  draft.removeMember(holderId)
  draft.putMember(memberId, formerMember)
  draft.emit({ kind: 'consumer-target', groupId, memberId, target })
  // The new member starts at the epoch of a joining member, but already owns the former one's partitions.
  const progress = { epoch: joinEpoch, previousEpoch: joinEpoch, state: 'stable', pendingRevocation: nothingOwned } as const
  draft.putProgress(memberId, { ...progress, assigned: formerMember.assigned })
  return formerMember
}

/** Stores what the join says about its member. Returns true when the group needs a new assignment. */
function updateSubscription(
  draft: ConsumerDraft,
  memberId: string,
  command: JoinCommand,
  subscription: NonNullable<ReturnType<typeof decodeClassicSubscription>>,
): boolean {
  const previousMember = draft.group.members.get(memberId)
  const nextMetadata: MemberMetadata = {
    instanceId: command.groupInstanceId,
    rackId: subscription.rackId || null,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs,
    subscribedTopics: [...new Set(subscription.topics)].toSorted(),
    subscribedRegex: null,
    serverAssignor: null,
    classic: { sessionTimeoutMs: command.sessionTimeoutMs, protocols: command.protocols },
  }
  draft.putMember(memberId, nextMetadata)
  if (previousMember === undefined) return true
  const hasNewRack = previousMember.rackId !== nextMetadata.rackId
  const hasLostRegex = previousMember.subscribedRegex !== null
  const hasNewTopics = previousMember.subscribedTopics.join('\0') !== nextMetadata.subscribedTopics.join('\0')
  return hasNewRack || hasLostRegex || hasNewTopics
}

/** The classic member that sent the request, or the error when there is none. */
function findClassicMember(group: ConsumerGroup, identity: MemberIdentity): ConsumerMember | KafkaErrorName {
  const { groupInstanceId, memberId } = identity
  const currentMemberId = groupInstanceId === null ? memberId : group.staticMembers.get(groupInstanceId)
  const member = currentMemberId === undefined ? undefined : group.members.get(currentMemberId)
  if (member === undefined) return 'UNKNOWN_MEMBER_ID'
  // GRP-12: another member has taken over the instance id. The sender must be fenced even if that member is not a classic one, because
  // after UNKNOWN_MEMBER_ID it would rejoin and take the instance id back.
  if (member.memberId !== memberId) return 'FENCED_INSTANCE_ID'
  return usesConsumerProtocol(member) ? 'UNKNOWN_MEMBER_ID' : member
}

/** SyncGroup: returns the assignment at once, unless the member must join again first. */
export function decideMixedSync(group: ConsumerGroup, command: SyncCommand, { metadata }: GroupContext): GroupDecision {
  const { protocolName, protocolType, ticket } = command
  const member = findClassicMember(group, command)
  if (typeof member === 'string') return respondOnly(ticket, syncRefusal(member))
  if (command.generationId !== member.epoch) return respondOnly(ticket, syncRefusal('ILLEGAL_GENERATION'))
  const protocol = member.classic?.protocols[0]
  const isOtherType = protocolType !== null && protocolType !== consumerProtocolType
  const isOtherName = protocolName !== null && protocolName !== protocol?.name
  if (isOtherType || isOtherName) return respondOnly(ticket, syncRefusal('INCONSISTENT_GROUP_PROTOCOL'))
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
  if (typeof member === 'string') return respondOnly(command.ticket, member)
  if (command.generationId !== member.epoch) return respondOnly(command.ticket, 'ILLEGAL_GENERATION')
  const draft = new ConsumerDraft(group, command.groupId)
  refreshEpoch(draft, context, nowMs, { hasChangedMembers: false })
  draft.renewSession(member.memberId, member.classic?.sessionTimeoutMs ?? 0)
  const mustRejoin =
    draft.group.epoch > member.epoch ||
    mustRevokePartitions(member) ||
    (isWaitingForOthersToRevoke(member) && hasFreeTargetPartition(draft, member.memberId))
  if (mustRejoin && !draft.group.membersWithRejoinTimer.has(member.memberId))
    draft.rejoinTimer(member.memberId, member.rebalanceTimeoutMs)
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
  const memberResults = command.members.map((identity): LeaveReply['members'][number] => {
    const { groupInstanceId, memberId } = identity
    const currentMemberId = groupInstanceId === null ? memberId : group.staticMembers.get(groupInstanceId)
    if (currentMemberId === undefined || !group.members.has(currentMemberId)) return { ...identity, error: 'UNKNOWN_MEMBER_ID' }
    // An administrator removes a static member by its instance id alone, with an empty member id.
    if (memberId !== '' && currentMemberId !== memberId) return { ...identity, error: 'FENCED_INSTANCE_ID' }
    leavingIds.add(currentMemberId)
    return { ...identity, error: 'NONE' }
  })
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

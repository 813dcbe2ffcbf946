// Handles ConsumerGroupHeartbeat (KIP-848). It validates the sender, stores its subscription, updates the group epoch and the target
// assignment, and moves the member one step towards its target. Nothing is changed directly: the steps work on a draft of the group,
// and the result lists the records to write, the timers to set and the response. A `ticket` identifies the request to respond to.

import { answer } from '../../runtime/machine.ts'
import { type GroupContext, heartbeatIntervalMs, sessionTimeoutMs } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { refusedHeartbeat, type GroupHeartbeatReply } from '../common/heartbeat-reply.ts'
import { checkMember } from '../common/member-checks.ts'
import { joinEpoch, leaveEpoch, noTarget, nothingOwned, staticLeaveEpoch } from '../common/members.ts'
import { reportsExactly, listPartitions, haveSamePartitions } from '../common/reconcile.ts'
import { reconcileMember } from './advance.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import type { ConsumerGroup, ConsumerMember, MemberMetadata } from './consumer-group.ts'
import { ConsumerDraft } from './draft.ts'
import { decideConsumerLeave } from './leave.ts'
import { refreshEpoch, seesAllTopics, updateTarget } from './target.ts'
import { PatternError, topicPattern } from './topic-pattern.ts'

/** The result of looking up the group id of a heartbeat. */
export interface GroupLookup {
  /** Undefined if the group does not exist, or if this request may not convert it to a consumer group. */
  readonly group: ConsumerGroup | undefined
  /** Returns the working copy of the group. For a classic group, it already contains the upgrade to a consumer group (CG-11). */
  createDraft(): ConsumerDraft
  /** A group of this name exists and cannot be upgraded. */
  readonly isUpgradeRejected?: true
}

/** ConsumerGroupHeartbeat: CG-01 to CG-10. */
export function decideConsumerHeartbeat(
  lookup: GroupLookup,
  command: ConsumerHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const { group } = lookup
  const reject = (reply: GroupHeartbeatReply): GroupDecision => answer(command.ticket, reply)
  const isLeaving = command.memberEpoch === leaveEpoch || command.memberEpoch === staticLeaveEpoch
  if (isLeaving) {
    if (group === undefined) return reject(refusedHeartbeat('GROUP_ID_NOT_FOUND'))
    return decideConsumerLeave(group, command, nowMs, context)
  }
  // Only a join may create a missing group.
  const isJoining = command.memberEpoch === joinEpoch
  const isGroupMissing = group === undefined && !isJoining
  if (isGroupMissing || lookup.isUpgradeRejected === true) return reject(refusedHeartbeat('GROUP_ID_NOT_FOUND'))
  // In version 0, a new member sends no id and gets a generated one.
  const memberId = command.memberId === '' ? command.freshId : command.memberId
  const errorReply = validateMember(group, { ...command, memberId }, context)
  if (errorReply !== undefined) return reject(errorReply)

  const draft = lookup.createDraft()
  const previousMember = group?.members.get(memberId)
  replaceInstance(draft, memberId, command)
  if (isJoining && previousMember !== undefined) resetAssignment(draft, previousMember)
  const hasNewSubscription = updateMemberMetadata(draft, memberId, command)
  // A regex subscription matches only the topics that the sender is authorized to see. The `viewer` knows which those are.
  refreshEpoch(draft, context, nowMs, { hasChangedMembers: hasNewSubscription, viewer: command.viewer ?? seesAllTopics })
  updateTarget(draft, context, nowMs)
  reconcileMember(draft, memberId, command.ownedPartitions, hasNewSubscription)

  const timeoutMs = sessionTimeoutMs(context, command.groupId)
  if (previousMember === undefined) draft.sessionTimer(memberId, timeoutMs)
  else draft.renewSession(memberId, timeoutMs)
  trackConfirmation(draft, memberId, command, previousMember)
  draft.reply(command.ticket, buildReply(draft, memberId, command, context))
  return draft.decision()
}

type HeartbeatRequest = Omit<ConsumerHeartbeatCommand, 'kind' | 'ticket' | 'freshId'>

/** CG-01, CG-02: the coordinator calls this before it looks up the group. Returns undefined if the request is valid. */
export function validateConsumerHeartbeat(
  request: HeartbeatRequest,
  assignors: readonly string[],
): GroupHeartbeatReply | undefined {
  const invalid = (message: string) => refusedHeartbeat('INVALID_REQUEST', message)
  const { groupId, memberId, memberEpoch, instanceId, rackId, caller } = request
  if (groupId.trim() === '') return invalid("GroupId can't be empty.")
  // In version 0 the coordinator generates the member id. From version 1 on, the client does (KIP-1082).
  const mayComeWithoutId = caller.apiVersion < 1 && memberEpoch === joinEpoch
  if (memberId.trim() === '' && !mayComeWithoutId) return invalid("MemberId can't be empty.")
  if (instanceId?.trim() === '') return invalid("InstanceId can't be empty.")
  if (rackId?.trim() === '') return invalid("RackId can't be empty.")
  if (memberEpoch < staticLeaveEpoch) return invalid(`MemberEpoch is invalid: ${memberEpoch}.`)
  if (memberEpoch === staticLeaveEpoch && instanceId === null) return invalid('InstanceId must be set to leave for a while.')
  const joinProblem = memberEpoch === joinEpoch ? findJoinProblem(request) : undefined
  if (joinProblem !== undefined) return invalid(joinProblem)
  if (request.serverAssignor !== null && !assignors.includes(request.serverAssignor)) {
    return refusedHeartbeat('UNSUPPORTED_ASSIGNOR', `Supported assignors: ${assignors.join(', ')}.`)
  }
  return validateRegex(request.subscribedTopicRegex)
}

function findJoinProblem(request: HeartbeatRequest): string | undefined {
  if (request.rebalanceTimeoutMs < 0) return 'RebalanceTimeoutMs must be provided in first request.'
  if (request.ownedPartitions === null || request.ownedPartitions.length > 0)
    return 'TopicPartitions must be empty when (re-)joining.'
  if (request.subscribedTopicNames === null && request.subscribedTopicRegex === null)
    return 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.'
  return undefined
}

/** CG-10: rejects a subscription pattern that RE2 cannot compile. */
function validateRegex(regex: string | null): GroupHeartbeatReply | undefined {
  if (regex === null || regex === '') return undefined
  try {
    topicPattern(regex)
    return undefined
  } catch (error) {
    if (error instanceof PatternError) return refusedHeartbeat('INVALID_REGULAR_EXPRESSION', error.message)
    throw error
  }
}

function validateMember(
  group: ConsumerGroup | undefined,
  command: ConsumerHeartbeatCommand,
  { settings }: GroupContext,
): GroupHeartbeatReply | undefined {
  if (group === undefined) return undefined
  const holderId = command.instanceId === null ? undefined : group.staticMembers.get(command.instanceId)
  const instanceHolder = holderId === undefined ? undefined : group.members.get(holderId)
  const rejection = checkMember({ members: group.members, instanceHolder, sizeMax: settings.consumerGroupSizeMax }, command)
  return rejection && refusedHeartbeat(rejection.error, rejection.message)
}

/**
 * CG-09: if a static member joins with a new member id, it takes over the current and the target assignment of the member that
 * held its instance id. Does nothing for any other heartbeat.
 */
function replaceInstance(draft: ConsumerDraft, memberId: string, { instanceId, memberEpoch }: ConsumerHeartbeatCommand): void {
  const holderId = instanceId === null ? undefined : draft.group.staticMembers.get(instanceId)
  if (memberEpoch !== joinEpoch || holderId === undefined || holderId === memberId) return
  const { groupId } = draft.group
  const instanceHolder = draft.member(holderId)
  const target = draft.group.targets.get(holderId) ?? noTarget
  draft.removeMember(holderId)
  draft.putMember(memberId, instanceHolder)
  draft.emit({ kind: 'consumer-target', groupId, memberId, target })
  draft.putProgress(memberId, {
    epoch: joinEpoch,
    previousEpoch: joinEpoch,
    state: 'stable',
    assigned: instanceHolder.assigned,
    pendingRevocation: nothingOwned,
  })
}

/** A member that joins again with its old id has given up all partitions. */
function resetAssignment(draft: ConsumerDraft, { memberId }: ConsumerMember): void {
  draft.putProgress(memberId, {
    epoch: joinEpoch,
    previousEpoch: joinEpoch,
    state: 'stable',
    assigned: nothingOwned,
    pendingRevocation: nothingOwned,
  })
}

/** Stores what the heartbeat says about its member. Returns true when the group needs a new assignment. */
function updateMemberMetadata(draft: ConsumerDraft, memberId: string, command: ConsumerHeartbeatCommand): boolean {
  const previousMember = draft.group.members.get(memberId)
  // A heartbeat omits the fields that have not changed, by sending null or -1. An empty regex ends a regex subscription.
  const nextMetadata: MemberMetadata = {
    instanceId: command.instanceId ?? previousMember?.instanceId ?? null,
    rackId: command.rackId ?? previousMember?.rackId ?? null,
    clientId: command.caller.clientId,
    clientHost: command.caller.clientHost,
    rebalanceTimeoutMs: command.rebalanceTimeoutMs < 0 ? (previousMember?.rebalanceTimeoutMs ?? -1) : command.rebalanceTimeoutMs,
    subscribedTopics: [...new Set(command.subscribedTopicNames ?? previousMember?.subscribedTopics ?? [])].toSorted(),
    subscribedRegex: (command.subscribedTopicRegex ?? previousMember?.subscribedRegex) || null,
    serverAssignor: command.serverAssignor ?? previousMember?.serverAssignor ?? null,
    classic: null,
  }
  if (previousMember !== undefined && isSameMetadata(previousMember, nextMetadata)) return false
  draft.putMember(memberId, nextMetadata)
  return previousMember === undefined || !hasSameSubscription(previousMember, nextMetadata)
}

const hasSameTopics = (left: readonly string[], right: readonly string[]): boolean =>
  left.length === right.length && left.every((topic, index) => topic === right[index])

const hasSameSubscription = (left: MemberMetadata, right: MemberMetadata): boolean =>
  hasSameTopics(left.subscribedTopics, right.subscribedTopics) &&
  left.subscribedRegex === right.subscribedRegex &&
  left.serverAssignor === right.serverAssignor &&
  left.rackId === right.rackId

const isSameMetadata = (left: MemberMetadata, right: MemberMetadata): boolean =>
  hasSameSubscription(left, right) &&
  left.instanceId === right.instanceId &&
  left.clientId === right.clientId &&
  left.clientHost === right.clientHost &&
  left.rebalanceTimeoutMs === right.rebalanceTimeoutMs &&
  left.classic === right.classic

/**
 * CG-08: the response with a new assignment can get lost. A Java client then sends a full request to get it again, but librdkafka does
 * not, and would never consume those partitions. So a member counts as unconfirmed from a change of its assignment until it reports
 * exactly those partitions as owned, and every response repeats the assignment meanwhile.
 */
function trackConfirmation(
  draft: ConsumerDraft,
  memberId: string,
  { memberEpoch, ownedPartitions }: ConsumerHeartbeatCommand,
  previousMember: ConsumerMember | undefined,
): void {
  const { groupId, unconfirmedMembers } = draft.group
  const { assigned } = draft.member(memberId)
  const wasUnconfirmed = unconfirmedMembers.has(memberId)
  const hasChanged = previousMember !== undefined && !haveSamePartitions(previousMember.assigned, assigned)
  const isStillUnconfirmed = wasUnconfirmed && !reportsExactly(ownedPartitions, assigned)
  // A join needs no confirmation, because a member that misses its response joins again.
  const isUnconfirmed = memberEpoch !== joinEpoch && (hasChanged || isStillUnconfirmed)
  if (isUnconfirmed !== wasUnconfirmed) draft.emit({ kind: 'consumer-unconfirmed', groupId, memberId, isUnconfirmed })
}

/** CG-08: builds the response, which includes the assignment only if the member may not know it. */
function buildReply(
  draft: ConsumerDraft,
  memberId: string,
  command: ConsumerHeartbeatCommand,
  context: GroupContext,
): GroupHeartbeatReply {
  const member = draft.member(memberId)
  // A client sends all of these fields, although they have not changed, when it may have missed a response.
  const isFullRequest =
    command.rebalanceTimeoutMs >= 0 &&
    (command.subscribedTopicNames !== null || command.subscribedTopicRegex !== null) &&
    command.ownedPartitions !== null
  const needsAssignment = command.memberEpoch === joinEpoch || isFullRequest || draft.group.unconfirmedMembers.has(memberId)
  return {
    error: 'NONE',
    message: null,
    memberId,
    memberEpoch: member.epoch,
    heartbeatIntervalMs: heartbeatIntervalMs(context, command.groupId),
    assignment: needsAssignment ? listPartitions(member.assigned) : null,
  }
}

// Handles ConsumerGroupHeartbeat (KIP-848). It validates the sender, stores its subscription, updates the group epoch and the target
// assignment, and moves the member one step towards its target. Nothing is changed directly: the steps work on a draft of the group,
// and the result lists the records to write, the timers to set and the response. A `ticket` identifies the request to respond to.
// Three member epochs have a special meaning: 0 joins (`joinEpoch`), -1 leaves (`leaveEpoch`), and -2 leaves temporarily
// (`staticLeaveEpoch`).

import { replyWithoutChange } from '../../runtime/machine.ts'
import { type GroupContext, sessionTimeoutMs } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { refusedHeartbeat, type GroupHeartbeatReply } from '../common/heartbeat-reply.ts'
import { checkMember } from '../common/member-checks.ts'
import { joinEpoch, leaveEpoch, staticLeaveEpoch } from '../common/members.ts'
import { reconcileMember } from './advance.ts'
import type { ConsumerHeartbeatCommand } from './commands.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerDraft } from './draft.ts'
import { respondToConsumerHeartbeat } from './heartbeat-response.ts'
import { decideConsumerLeave } from './leave.ts'
import { updateMemberFromHeartbeat } from './member-update.ts'
import { refreshEpoch, seesAllTopics, updateTarget } from './target.ts'
import { PatternError, topicPattern } from './topic-pattern.ts'

/** The result of looking up the group id of a heartbeat. */
export interface GroupLookup {
  /** Undefined if the group does not exist, or if this request may not convert it to a consumer group. */
  readonly group: ConsumerGroup | undefined
  /** Returns the working copy of the group. For a classic group, it already contains the upgrade to a consumer group (CG-11). */
  createDraft(): ConsumerDraft
  /** Set if a classic group has this id, and this request cannot upgrade it. */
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
  const reject = (reply: GroupHeartbeatReply): GroupDecision => replyWithoutChange(command.ticket, reply)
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
  const errorReply = group === undefined ? undefined : validateMember(group, { ...command, memberId }, context)
  if (errorReply !== undefined) return reject(errorReply)

  const draft = lookup.createDraft()
  applyHeartbeat(draft, memberId, command, nowMs, context)
  return draft.decision()
}

/** Checks the sender against an existing group: the size limit, the instance id and the member epoch. */
function validateMember(
  group: ConsumerGroup,
  command: ConsumerHeartbeatCommand,
  { settings }: GroupContext,
): GroupHeartbeatReply | undefined {
  const holderId = command.instanceId === null ? undefined : group.staticMembers.get(command.instanceId)
  const instanceHolder = holderId === undefined ? undefined : group.members.get(holderId)
  const rejection = checkMember({ members: group.members, instanceHolder, sizeMax: settings.consumerGroupSizeMax }, command)
  return rejection === undefined ? undefined : refusedHeartbeat(rejection.error, rejection.message)
}

function applyHeartbeat(
  draft: ConsumerDraft,
  memberId: string,
  command: ConsumerHeartbeatCommand,
  nowMs: number,
  context: GroupContext,
): void {
  const previousMember = draft.group.members.get(memberId)
  const { hasNewSubscription } = updateMemberFromHeartbeat(draft, memberId, command)
  // A regex subscription matches only the topics that the sender is authorized to see. The `viewer` knows which those are.
  refreshEpoch(draft, context, nowMs, { hasChangedMembers: hasNewSubscription, viewer: command.viewer ?? seesAllTopics })
  updateTarget(draft, context, nowMs)
  reconcileMember(draft, memberId, command.ownedPartitions, hasNewSubscription)

  const timeoutMs = sessionTimeoutMs(context, command.groupId)
  if (previousMember === undefined) draft.sessionTimer(memberId, timeoutMs)
  else draft.renewSession(memberId, timeoutMs)
  respondToConsumerHeartbeat(draft, { command, memberId, previousMember }, context)
}

type HeartbeatRequest = Omit<ConsumerHeartbeatCommand, 'kind' | 'ticket' | 'freshId'>

/**
 * CG-01, CG-02: checks the fields of a request, and returns the error response if one is invalid. The coordinator calls this first, so
 * that `decideConsumerHeartbeat` only gets valid requests.
 */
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

// Handles ShareGroupHeartbeat (KIP-932) without side effects: it returns the records to write, the timers to set, and the response.
// The steps work on a `draft`, a working copy of the group. `draft.emit` applies a change to `draft.group`, and queues its record.
// Comments such as SH-01 refer to the rules in docs/rules.

import { replyWithoutChange, type Ticket } from '../../runtime/machine.ts'
import { type GroupContext, shareTimeMs } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { refusedHeartbeat } from '../common/heartbeat-reply.ts'
import { joinEpoch, leaveEpoch, noTarget, type TargetAssignment } from '../common/members.ts'
import { hashLines } from '../common/metadata-hash.ts'
import { listPartitions, sameTarget } from '../common/reconcile.ts'
import { assignShares } from './assignor.ts'
import type { ShareHeartbeat, ShareHeartbeatReply } from './commands.ts'
import { ShareDraft } from './draft.ts'
import { assignablePartitions, uninitializedPartitions } from './ledger.ts'
import { type ShareGroup, shareMemberTombstones, type ShareSubscription } from './share-group.ts'

/** The shortest heartbeat interval while partitions are being initialized. */
const initializingIntervalMsMin = 10
/** While partitions are being initialized, the heartbeat interval is this fraction of the time that has passed so far. */
const initializingIntervalFraction = 0.25

/** A successful response with default values. */
const emptyReply = refusedHeartbeat('NONE')

/** SH-01: checks the request itself; undefined when it is valid. */
export function invalidShareHeartbeat(request: ShareHeartbeat): ShareHeartbeatReply | undefined {
  const invalid = (message: string) => refusedHeartbeat('INVALID_REQUEST', message)
  if (request.memberId.trim() === '') return invalid("MemberId can't be empty.")
  if (request.groupId.trim() === '') return invalid("GroupId can't be empty.")
  if (request.rackId?.trim() === '') return invalid("RackId can't be empty.")
  if (request.memberEpoch < leaveEpoch) return invalid(`MemberEpoch is invalid: ${request.memberEpoch}.`)
  const hasNoTopics = request.memberEpoch === joinEpoch && (request.subscribedTopicNames ?? []).length === 0
  return hasNoTopics ? invalid('SubscribedTopicNames must be set in first request.') : undefined
}

/**
 * Lets the member join, stay in or leave the group, and responds with its assignment (SH-01, SH-09, SH-10). The `ticket` identifies the
 * request that is waiting for the response.
 */
export function decideShareHeartbeat(
  group: ShareGroup,
  command: ShareHeartbeat & { readonly ticket: Ticket<ShareHeartbeatReply> },
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const { groupId, memberId, ticket } = command
  const errorReply = validateMember(group, command, context)
  if (errorReply !== undefined) return replyWithoutChange(ticket, errorReply)
  const draft = new ShareDraft(group)
  if (command.memberEpoch === leaveEpoch) {
    removeShareMember(draft, memberId)
    draft.reply(ticket, { ...emptyReply, memberId, memberEpoch: leaveEpoch })
    return draft.decision()
  }

  // A change goes through three stages: the group epoch, the target assignments of all members, and this member's own assignment.
  const hasNewTopics = updateSubscription(draft, command)
  // A partition can only be assigned once the share coordinator has initialized its state.
  const assignableByTopic = assignablePartitions(draft.group, context.metadata)
  refreshEpoch(draft, assignableByTopic, hasNewTopics)
  if (isNewTargetDue(draft.group, nowMs, context)) computeTargets(draft, assignableByTopic, nowMs, context)
  moveToTarget(draft, memberId)
  draft.sessionTimer(memberId, shareTimeMs(context, groupId, 'session.timeout.ms'))

  // The "state work" is the group's calls to the share coordinators, which initialize the remaining partitions in the background.
  const hasUninitializedPartitions = uninitializedPartitions(draft.group, context.metadata).length > 0
  const isStateWorkRunning = group.stateWorkSinceMs !== undefined
  if (hasUninitializedPartitions && !isStateWorkRunning) draft.startStateWork(nowMs)
  const heartbeatIntervalMs = chooseHeartbeatIntervalMs(draft.group, hasUninitializedPartitions, nowMs, context)
  draft.reply(ticket, { ...buildReply(draft.group, command), heartbeatIntervalMs, isIncomplete: hasUninitializedPartitions })
  return draft.decision()
}

/** Removes a member and cancels its session timer. The next heartbeat of any member computes the new assignment. */
export function removeShareMember(draft: ShareDraft, memberId: string): void {
  for (const tombstone of shareMemberTombstones(draft.group.groupId, memberId)) draft.emit(tombstone)
  draft.cancelSessionTimer(memberId)
  draft.bumpEpoch()
}

/** Returns the error response if the member may not join, is unknown, or has been fenced. */
function validateMember(
  { groupId, members }: ShareGroup,
  { memberEpoch, memberId }: ShareHeartbeat,
  { settings }: GroupContext,
): ShareHeartbeatReply | undefined {
  const member = members.get(memberId)
  if (member === undefined) {
    if (memberEpoch !== joinEpoch) return refusedHeartbeat('UNKNOWN_MEMBER_ID', `Member ${memberId} is not in the group.`)
    if (members.size < settings.shareGroupSizeMax) return undefined
    const message = `The share group ${groupId} has ${members.size} members, and group.share.max.size allows no more.`
    return refusedHeartbeat('GROUP_MAX_SIZE_REACHED', message)
  }
  // A member still has its previous epoch if the last response was lost.
  if ([joinEpoch, leaveEpoch, member.epoch, member.previousEpoch].includes(memberEpoch)) return undefined
  return refusedHeartbeat('FENCED_MEMBER_EPOCH', `The member epoch ${memberEpoch} is not ${member.epoch}.`)
}

/** Stores the member's subscription and client details. Returns true if the member is new or its topics have changed. */
function updateSubscription(draft: ShareDraft, { caller, groupId, memberId, ...request }: ShareHeartbeat): boolean {
  const previousMember = draft.group.members.get(memberId)
  const subscription: ShareSubscription = {
    rackId: request.rackId ?? previousMember?.rackId ?? null,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    subscribedTopics: [...new Set(request.subscribedTopicNames ?? previousMember?.subscribedTopics)].toSorted(),
  }
  const hasNewTopics = JSON.stringify(previousMember?.subscribedTopics) !== JSON.stringify(subscription.subscribedTopics)
  const hasNewClientDetails = (['rackId', 'clientId', 'clientHost'] as const).some(
    name => previousMember?.[name] !== subscription[name],
  )
  if (hasNewTopics || hasNewClientDetails) draft.emit({ kind: 'share-member', groupId, memberId, subscription })
  return hasNewTopics
}

/** Increases the group epoch if a subscription or the assignable partitions have changed. */
function refreshEpoch(draft: ShareDraft, assignableByTopic: TargetAssignment, hasNewTopics: boolean): void {
  const hash = hashLines([...assignableByTopic].map(([topicId, partitions]) => `${topicId} ${partitions.size}\n`))
  if (hasNewTopics || hash !== draft.group.metadataHash) draft.bumpEpoch(hash)
}

/** A new group epoch needs new target assignments. They wait for the assignment interval, unless nothing is assigned yet. */
function isNewTargetDue(group: ShareGroup, nowMs: number, context: GroupContext): boolean {
  if (group.epoch <= group.targetEpoch) return false
  const elapsedMs = nowMs - group.targetSinceMs
  // A negative value means that the clock was set back. That must not prolong the wait.
  const isWithinInterval = elapsedMs >= 0 && elapsedMs < shareTimeMs(context, group.groupId, 'assignment.interval.ms')
  return !isWithinInterval || [...group.targets.values()].every(target => target.size === 0)
}

function computeTargets(draft: ShareDraft, assignableByTopic: TargetAssignment, nowMs: number, context: GroupContext): void {
  const { groupId, epoch, members, targets } = draft.group
  const subscribers = [...members.values()].map(({ memberId, subscribedTopics }) => ({
    memberId,
    topics: new Set(subscribedTopics.flatMap(name => context.metadata.topic(name)?.topicId ?? [])),
    previousTarget: targets.get(memberId) ?? noTarget,
  }))
  for (const [memberId, target] of assignShares(subscribers, assignableByTopic)) {
    if (!sameTarget(targets.get(memberId), target)) draft.emit({ kind: 'share-target', groupId, memberId, target })
  }
  draft.emit({ kind: 'share-target-epoch', groupId, epoch, timestampMs: nowMs })
}

/** Gives the member its target assignment at once. Partitions are shared, so no other member has to revoke them first. */
function moveToTarget(draft: ShareDraft, memberId: string): void {
  const { groupId, members, targetEpoch, targets } = draft.group
  const previousEpoch = members.get(memberId)?.epoch ?? joinEpoch
  if (previousEpoch === targetEpoch) return
  const progress = { epoch: targetEpoch, previousEpoch, assigned: targets.get(memberId) ?? noTarget }
  draft.emit({ kind: 'share-current', groupId, memberId, progress })
}

/** An assignment changes only with the epoch. It is omitted if the member sent its current epoch and no subscription. */
function buildReply(group: ShareGroup, request: ShareHeartbeat): ShareHeartbeatReply {
  const { memberId } = request
  const member = group.members.get(memberId)
  const epoch = member?.epoch ?? joinEpoch
  const assigned = member?.assigned ?? noTarget
  const knowsAssignment = request.memberEpoch === epoch && request.subscribedTopicNames === null
  return { ...emptyReply, memberId, memberEpoch: epoch, assignment: knowsAssignment ? null : listPartitions(assigned) }
}

/**
 * While partitions are being initialized, members are told to send heartbeats more often, so that they get those partitions quickly. The
 * interval grows with the time that the initialization has taken.
 */
function chooseHeartbeatIntervalMs(
  group: ShareGroup,
  hasUninitializedPartitions: boolean,
  nowMs: number,
  context: GroupContext,
): number {
  const configuredMs = shareTimeMs(context, group.groupId, 'heartbeat.interval.ms')
  if (!hasUninitializedPartitions) return configuredMs
  const waitedMs = nowMs - (group.stateWorkSinceMs ?? nowMs)
  return Math.min(Math.max(Math.round(waitedMs * initializingIntervalFraction), initializingIntervalMsMin), configuredMs)
}

import { answer, type Ticket } from '../../runtime/machine.ts'
import { type GroupContext, shareTimeMs } from '../common/context.ts'
import type { GroupDecision } from '../common/decision.ts'
import { refusedHeartbeat } from '../common/heartbeat-reply.ts'
import { joinEpoch, leaveEpoch, noTarget } from '../common/members.ts'
import { hashLines } from '../common/metadata-hash.ts'
import { listPartitions, sameTarget } from '../common/reconcile.ts'
import { assignShares } from './assignor.ts'
import type { ShareHeartbeat, ShareHeartbeatReply } from './commands.ts'
import { ShareDraft } from './draft.ts'
import { assignablePartitions, uninitializedPartitions } from './ledger.ts'
import { type ShareGroup, shareMemberTombstones, type ShareSubscription } from './share-group.ts'

/** The shortest pause that a member is told to make while it waits for partitions. */
const hurriedIntervalMsMin = 10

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

/** ShareGroupHeartbeat: SH-01, SH-09, SH-10. */
export function decideShareHeartbeat(
  group: ShareGroup,
  command: ShareHeartbeat & { readonly ticket: Ticket<ShareHeartbeatReply> },
  nowMs: number,
  context: GroupContext,
): GroupDecision {
  const { groupId, memberId, ticket } = command
  const refusal = memberRefusal(group, command, context)
  if (refusal !== undefined) return answer(ticket, refusal)
  const draft = new ShareDraft(group)
  if (command.memberEpoch === leaveEpoch) {
    removeShareMember(draft, memberId)
    draft.reply(ticket, { ...refusedHeartbeat('NONE'), memberId, memberEpoch: leaveEpoch })
    return draft.decision()
  }
  const hasNewTopics = updateSubscription(draft, command)
  refreshAssignment(draft, hasNewTopics, nowMs, context)
  advance(draft, memberId)
  draft.sessionTimer(memberId, shareTimeMs(context, groupId, 'session.timeout.ms'))
  const isIncomplete = uninitializedPartitions(draft.group, context.metadata).length > 0
  if (isIncomplete && group.waitingSinceMs === undefined) draft.catchUp(nowMs)
  const heartbeatIntervalMs = intervalMs(draft.group, isIncomplete, nowMs, context)
  draft.reply(ticket, { ...buildReply(draft.group, command), heartbeatIntervalMs, isIncomplete })
  return draft.decision()
}

/** The next heartbeat of any member computes the new assignment. */
export function removeShareMember(draft: ShareDraft, memberId: string): void {
  for (const fact of shareMemberTombstones(draft.group.groupId, memberId)) draft.emit(fact)
  draft.sessionTimer(memberId, undefined)
  draft.bumpEpoch()
}

function memberRefusal(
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
  if ([joinEpoch, leaveEpoch, member.epoch, member.previousEpoch].includes(memberEpoch)) return undefined
  return refusedHeartbeat('FENCED_MEMBER_EPOCH', `The member epoch ${memberEpoch} is not ${member.epoch}.`)
}

/** Returns true when the group needs a new assignment. */
function updateSubscription(draft: ShareDraft, { caller, groupId, memberId, ...request }: ShareHeartbeat): boolean {
  const before = draft.group.members.get(memberId)
  const subscription: ShareSubscription = {
    rackId: request.rackId ?? before?.rackId ?? null,
    clientId: caller.clientId,
    clientHost: caller.clientHost,
    subscribedTopics: [...new Set(request.subscribedTopicNames ?? before?.subscribedTopics)].toSorted(),
  }
  const hasNewTopics = JSON.stringify(before?.subscribedTopics) !== JSON.stringify(subscription.subscribedTopics)
  const isNewClient = (['rackId', 'clientId', 'clientHost'] as const).some(name => before?.[name] !== subscription[name])
  if (hasNewTopics || isNewClient) draft.emit({ kind: 'share-member', groupId, memberId, subscription })
  return hasNewTopics
}

/** A new epoch begins when members or partitions have changed. Its targets wait if the last ones are too recent. */
function refreshAssignment(draft: ShareDraft, hasNewTopics: boolean, nowMs: number, context: GroupContext): void {
  const assignable = assignablePartitions(draft.group, context.metadata)
  const hash = hashLines([...assignable].map(([topicId, partitions]) => `${topicId} ${partitions.size}\n`))
  if (hasNewTopics || hash !== draft.group.metadataHash) draft.bumpEpoch(hash)
  const { groupId, epoch, members, targetEpoch, targets, targetSinceMs } = draft.group
  if (epoch <= targetEpoch) return
  // A negative value means that the clock was set back. The group must not wait until it has caught up.
  const elapsedMs = nowMs - targetSinceMs
  const isSoon = elapsedMs >= 0 && elapsedMs < shareTimeMs(context, groupId, 'assignment.interval.ms')
  if (isSoon && [...targets.values()].some(target => target.size > 0)) return
  const subscribers = [...members.values()].map(({ memberId, subscribedTopics }) => ({
    memberId,
    topics: new Set(subscribedTopics.flatMap(name => context.metadata.topic(name)?.topicId ?? [])),
    present: targets.get(memberId) ?? noTarget,
  }))
  for (const [memberId, target] of assignShares(subscribers, assignable)) {
    if (!sameTarget(targets.get(memberId), target)) draft.emit({ kind: 'share-target', groupId, memberId, target })
  }
  draft.emit({ kind: 'share-target-epoch', groupId, epoch, timestampMs: nowMs })
}

function advance(draft: ShareDraft, memberId: string): void {
  const { groupId, members, targetEpoch, targets } = draft.group
  const previousEpoch = members.get(memberId)?.epoch ?? joinEpoch
  if (previousEpoch === targetEpoch) return
  const progress = { epoch: targetEpoch, previousEpoch, assigned: targets.get(memberId) ?? noTarget }
  draft.emit({ kind: 'share-current', groupId, memberId, progress })
}

/** An assignment changes only with the epoch, so a member that names the present epoch knows it. */
function buildReply(group: ShareGroup, request: ShareHeartbeat): ShareHeartbeatReply {
  const { memberId } = request
  const member = group.members.get(memberId)
  const epoch = member?.epoch ?? joinEpoch
  const assigned = member?.assigned ?? noTarget
  const isKnown = request.memberEpoch === epoch && request.subscribedTopicNames === null
  return { ...refusedHeartbeat('NONE'), memberId, memberEpoch: epoch, assignment: isKnown ? null : listPartitions(assigned) }
}

/** While partitions are being initialized, the heartbeat interval is short, and grows with the time that this has taken. */
function intervalMs(group: ShareGroup, isIncomplete: boolean, nowMs: number, context: GroupContext): number {
  const usualMs = shareTimeMs(context, group.groupId, 'heartbeat.interval.ms')
  if (!isIncomplete) return usualMs
  const waitedMs = nowMs - (group.waitingSinceMs ?? nowMs)
  return Math.min(Math.max(Math.round(waitedMs / 4), hurriedIntervalMsMin), usualMs)
}

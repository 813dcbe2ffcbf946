// The rebalance of a classic consumer group: the join phase (PreparingRebalance), and then the sync phase (CompletingRebalance).
// A `ClassicDraft` collects the outcome of one request or timer: changes to the group, responses, and the `join` and `sync` timers.
// A member has a `joinTicket` while its JoinGroup request is waiting for a response, and a `syncTicket` while its SyncGroup is.
import { assert } from '../../../../kafka/base/assert.ts'
import type { GroupSettings } from '../settings.ts'
import { hasAllMembersJoined, rebalanceTimeoutMs, selectProtocol } from './classic-group.ts'
import { type ClassicDraft, joinedReply, syncRefusal, withoutTickets } from './draft.ts'
import { subscribedTopicsOf } from './subscribed-topics.ts'

/**
 * Called after members joined, changed or left. Starts a rebalance if there is none, or ends the join phase when all members have
 * joined.
 */
export function rebalanceOrCompleteJoin(draft: ClassicDraft, settings: GroupSettings): void {
  if (draft.group.state === 'PreparingRebalance') completeJoinIfAllJoined(draft)
  else prepareRebalance(draft, settings)
}

export function prepareRebalance(draft: ClassicDraft, settings: GroupSettings): void {
  const { state } = draft.group
  if (state === 'CompletingRebalance') {
    rejectWaitingSyncs(draft)
    draft.update({ pendingSync: new Set() })
  }
  if (state !== 'Empty') draft.cancel('sync')
  const isInitialRebalance = state === 'Empty' && settings.initialRebalanceDelayMs > 0
  draft.moveTo('PreparingRebalance')
  draft.update({ isInitialRebalance, memberJoinedWhileDelayed: false, pendingSync: new Set() })
  if (isInitialRebalance) {
    const delayMs = settings.initialRebalanceDelayMs
    scheduleInitialDelay(draft, delayMs, Math.max(rebalanceTimeoutMs(draft.group) - delayMs, 0))
  } else if (hasAllMembersJoined(draft.group)) {
    completeJoin(draft)
  } else {
    scheduleJoinTimeout(draft)
  }
}

/** Ends the join phase once all members have joined (GRP-03). A new group still waits for its whole initial delay (GRP-01). */
export function completeJoinIfAllJoined(draft: ClassicDraft): void {
  const { state, isInitialRebalance } = draft.group
  if (state === 'PreparingRebalance' && !isInitialRebalance && hasAllMembersJoined(draft.group)) completeJoin(draft)
}

/** Called when `group.initial.rebalance.delay.ms` has passed. A join during it extends the delay, up to the rebalance timeout (GRP-01). */
export function initialDelayOver(
  draft: ClassicDraft,
  delay: { readonly delayMs: number; readonly remainingMs: number },
  settings: GroupSettings,
): void {
  const { group } = draft
  if (group.state !== 'PreparingRebalance' || !group.isInitialRebalance) return
  if (!group.memberJoinedWhileDelayed || delay.remainingMs === 0) {
    completeJoin(draft)
    return
  }
  draft.update({ memberJoinedWhileDelayed: false })
  const delayMs = Math.min(settings.initialRebalanceDelayMs, delay.remainingMs)
  scheduleInitialDelay(draft, delayMs, Math.max(delay.remainingMs - delayMs, 0))
}

export function joinTimedOut(draft: ClassicDraft): void {
  if (draft.group.state === 'PreparingRebalance') completeJoin(draft)
}

/** Ends the join phase (GRP-03, GRP-04) and starts a new generation with the members that have joined. */
function completeJoin(draft: ClassicDraft): void {
  assert(draft.group.state === 'PreparingRebalance', 'the join phase ends where it began')
  draft.cancel('join')
  // Members that have not joined are removed, unless they are static.
  for (const member of [...draft.group.members.values()]) {
    if (member.joinTicket === undefined && member.groupInstanceId === null) draft.removeMember(member.memberId)
  }
  const { members, leaderId, generationId } = draft.group
  if (members.size === 0) {
    draft.moveTo('Empty')
    draft.update({ generationId: generationId + 1, protocolName: null, isInitialRebalance: false, subscribedTopics: new Set() })
    // An empty group is written to the log.
    draft.store()
    return
  }
  const hasLeaderJoined = leaderId !== null && members.get(leaderId)?.joinTicket !== undefined
  const newLeader = hasLeaderJoined ? leaderId : [...members.values()].find(member => member.joinTicket !== undefined)?.memberId
  if (newLeader === undefined) {
    // Only static members are left, and none has joined. Wait for them until their sessions end.
    draft.update({ isInitialRebalance: false })
    scheduleJoinTimeout(draft)
    return
  }
  draft.update({ leaderId: newLeader })
  beginGeneration(draft)
}

function beginGeneration(draft: ClassicDraft): void {
  draft.moveTo('CompletingRebalance')
  const protocolName = selectProtocol(draft.group)
  draft.update({
    generationId: draft.group.generationId + 1,
    protocolName,
    isInitialRebalance: false,
    // These members have yet to send their SyncGroup.
    pendingSync: new Set(draft.group.members.keys()),
  })
  draft.update({ subscribedTopics: subscribedTopicsOf(draft.group) })
  const { group } = draft
  for (const member of group.members.values()) {
    if (member.joinTicket !== undefined) draft.reply(member.joinTicket, joinedReply(group, member.memberId))
    draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  }
  // The members' old assignments are kept on purpose. Cooperative members still own those partitions, which matters if the group is
  // upgraded to the consumer protocol before the next SyncGroup (CG-11).
  draft.mapMembers(member => ({ ...withoutTickets(member, 'join'), isNew: false }))
  const { groupId, generationId } = group
  draft.timer('sync', rebalanceTimeoutMs(group), { kind: 'sync-timeout', groupId, generationId })
}

/** GRP-07: removes members that did not request their assignment in time. */
export function syncTimedOut(draft: ClassicDraft, generationId: number, settings: GroupSettings): void {
  const { group } = draft
  if (group.generationId !== generationId || group.pendingSync.size === 0) return
  if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return
  for (const memberId of group.pendingSync) draft.removeMember(memberId)
  prepareRebalance(draft, settings)
}

function rejectWaitingSyncs(draft: ClassicDraft): void {
  for (const member of draft.group.members.values()) {
    if (member.syncTicket === undefined) continue
    draft.reply(member.syncTicket, syncRefusal('REBALANCE_IN_PROGRESS'))
    draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  }
  draft.mapMembers(member => withoutTickets(member, 'sync'))
}

function scheduleInitialDelay(draft: ClassicDraft, delayMs: number, remainingMs: number): void {
  draft.timer('join', delayMs, { kind: 'initial-delay', groupId: draft.group.groupId, delayMs, remainingMs })
}

function scheduleJoinTimeout(draft: ClassicDraft): void {
  draft.timer('join', rebalanceTimeoutMs(draft.group), { kind: 'join-timeout', groupId: draft.group.groupId })
}

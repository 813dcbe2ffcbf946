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
    refuseSyncs(draft)
    draft.update({ pendingSync: new Set() })
  }
  if (state !== 'Empty') draft.cancel('sync')
  const isInitialRebalance = state === 'Empty' && settings.initialRebalanceDelayMs > 0
  draft.moveTo('PreparingRebalance')
  draft.update({ isInitialRebalance, memberJoinedWhileDelayed: false, pendingSync: new Set() })
  if (isInitialRebalance) {
    const delayMs = settings.initialRebalanceDelayMs
    scheduleDelay(draft, delayMs, Math.max(rebalanceTimeoutMs(draft.group) - delayMs, 0))
  } else if (hasAllMembersJoined(draft.group)) {
    completeJoin(draft)
  } else {
    scheduleJoinTimeout(draft)
  }
}

/** GRP-03. The initial delay is not shortened (GRP-01). */
export function completeJoinIfAllJoined(draft: ClassicDraft): void {
  const { state, isInitialRebalance } = draft.group
  if (state === 'PreparingRebalance' && !isInitialRebalance && hasAllMembersJoined(draft.group)) completeJoin(draft)
}

/** GRP-01: each join extends the delay, up to the rebalance timeout. */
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
  scheduleDelay(draft, delayMs, Math.max(delay.remainingMs - delayMs, 0))
}

export function joinTimedOut(draft: ClassicDraft): void {
  if (draft.group.state === 'PreparingRebalance') completeJoin(draft)
}

/** Ends the join phase (GRP-03, GRP-04) and starts a new generation with the members that have joined. */
function completeJoin(draft: ClassicDraft): void {
  assert(draft.group.state === 'PreparingRebalance', 'the join phase ends where it began')
  draft.cancel('join')
  for (const member of [...draft.group.members.values()]) {
    if (member.joinTicket === undefined && member.groupInstanceId === null) draft.removeMember(member.memberId)
  }
  const { members, leaderId, generationId } = draft.group
  if (members.size === 0) {
    draft.moveTo('Empty')
    draft.update({ generationId: generationId + 1, protocolName: null, isInitialRebalance: false, subscribedTopics: new Set() })
    draft.store()
    return
  }
  const isLeaderThere = leaderId !== null && members.get(leaderId)?.joinTicket !== undefined
  const newLeader = isLeaderThere ? leaderId : [...members.values()].find(member => member.joinTicket !== undefined)?.memberId
  if (newLeader === undefined) {
    // Only static members are missing: wait for them until their sessions end.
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
    pendingSync: new Set(draft.group.members.keys()),
  })
  draft.update({ subscribedTopics: subscribedTopicsOf(draft.group) })
  const { group } = draft
  for (const member of group.members.values()) {
    if (member.joinTicket !== undefined) draft.reply(member.joinTicket, joinedReply(group, member.memberId))
    draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  }
  // Cooperative members keep their partitions until the leader decides otherwise, so these are not free if the group is upgraded
  // now (CG-11).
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

function refuseSyncs(draft: ClassicDraft): void {
  for (const member of draft.group.members.values()) {
    if (member.syncTicket === undefined) continue
    draft.reply(member.syncTicket, syncRefusal('REBALANCE_IN_PROGRESS'))
    draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  }
  draft.mapMembers(member => withoutTickets(member, 'sync'))
}

function scheduleDelay(draft: ClassicDraft, delayMs: number, remainingMs: number): void {
  draft.timer('join', delayMs, { kind: 'initial-delay', groupId: draft.group.groupId, delayMs, remainingMs })
}

function scheduleJoinTimeout(draft: ClassicDraft): void {
  draft.timer('join', rebalanceTimeoutMs(draft.group), { kind: 'join-timeout', groupId: draft.group.groupId })
}

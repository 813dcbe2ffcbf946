// Handles the timers of a classic group when they expire: a member's session timeout, and the time limits of a rebalance.
// Nothing is changed directly. The result is a *decision*: the changed group (a *fact*), the responses to send and the timers to set.

import { noChange } from '../../runtime/machine.ts'
import type { GroupCommand } from '../commands.ts'
import type { GroupDecision } from '../common/decision.ts'
import type { GroupSettings } from '../settings.ts'
import { classicGroupIn, type GroupsState } from '../state.ts'
import { ClassicDraft } from './draft.ts'
import { decideSessionExpired } from './membership.ts'
import { initialDelayOver, joinTimedOut, syncTimedOut } from './rebalance.ts'

type ExpiredTimer = Extract<GroupCommand, { kind: 'session-expired' | 'join-timeout' | 'initial-delay' | 'sync-timeout' }>

export function decideClassicTimer(
  state: GroupsState,
  timer: ExpiredTimer,
  nowMs: number,
  settings: GroupSettings,
): GroupDecision {
  const group = classicGroupIn(state, timer.groupId)
  if (timer.kind === 'session-expired') {
    const decision = decideSessionExpired(group, timer.memberId, nowMs, settings)
    return removeGroupIfUnused(state, decision)
  }
  if (group === undefined) return noChange
  // The draft is a working copy of the group, which collects the decision.
  const draft = new ClassicDraft(group, nowMs)
  if (timer.kind === 'join-timeout') joinTimedOut(draft)
  else if (timer.kind === 'initial-delay') initialDelayOver(draft, timer, settings)
  else syncTimedOut(draft, timer.generationId, settings)
  return draft.decision()
}

/**
 * A JoinGroup request creates its group even if the response is MEMBER_ID_REQUIRED. If the member never joins again, its id expires and
 * leaves a group that was never used. In that case, the returned decision removes the group. Otherwise it is `decision` itself.
 */
function removeGroupIfUnused({ offsets }: GroupsState, decision: GroupDecision): GroupDecision {
  // A decision on a classic group has at most one fact, which holds the whole group.
  const [fact] = decision.facts
  if (fact?.kind !== 'classic-group' || fact.group === undefined) return decision
  const { generationId, groupId, members, pendingMembers } = fact.group
  const isUsed = generationId > 0 || members.size > 0 || pendingMembers.size > 0
  if (isUsed || offsets.hasOffsets(groupId) || offsets.hasPending(groupId)) return decision
  // The group was never written to the log, so its removal is not written either.
  return { ...decision, facts: [{ ...fact, group: undefined, stored: false }] }
}

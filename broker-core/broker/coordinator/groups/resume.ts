// Resumes the groups of a partition of `__consumer_offsets` after this broker has become their coordinator and has loaded the log.
// Timers are not stored, so they are started again here.
// Nothing is changed directly. Each function returns a *decision* for the caller to carry out. It lists facts (changes of state), timers
// to start, replies to send, and effects (work for the share coordinators). A *draft* records such changes for one group.

import { type ClassicGroup, emptyClassicGroup } from './classic/classic-group.ts'
import { ClassicDraft } from './classic/draft.ts'
import { prepareRebalance } from './classic/rebalance.ts'
import { type GroupContext, sessionTimeoutMs } from './common/context.ts'
import type { GroupDecision, ShareCatchUp } from './common/decision.ts'
import type { ConsumerGroup } from './consumer/consumer-group.ts'
import { ConsumerDraft } from './consumer/draft.ts'
import type { GroupFact } from './facts.ts'
import { expiryTimer } from './offsets/expiry.ts'
import type { GroupSettings } from './settings.ts'
import { resumeShareGroup } from './share/decide.ts'
import type { Group, GroupsState } from './state.ts'
import { resumeStreamsGroup } from './streams/timeouts.ts'

/** GRP-13: restarts all sessions, and creates an empty classic group for each group id that has only committed offsets. */
export function resumeAfterLoad(state: GroupsState, nowMs: number, context: GroupContext): GroupDecision {
  const { settings } = context
  const facts: GroupFact[] = []
  const offsetExpiryTimer = expiryTimer(settings)
  const timers: GroupDecision['timers'][number][] = [offsetExpiryTimer]
  const effects: ShareCatchUp[] = []
  for (const groupId of state.offsets.groupIds()) {
    if (state.groups.has(groupId)) continue
    // This group exists only in memory, and is not written to the log.
    facts.push({ kind: 'classic-group', groupId, group: emptyClassicGroup(groupId, nowMs), stored: false })
  }
  for (const group of state.groups.values()) {
    const resumed = resumeGroup(group, nowMs, context)
    facts.push(...resumed.facts)
    timers.push(...resumed.timers)
    effects.push(...resumed.effects)
  }
  return { facts, replies: [], timers, effects }
}

function resumeGroup(group: Group, nowMs: number, context: GroupContext): GroupDecision {
  if (group.type === 'classic') return resumeClassicGroup(group, nowMs, context.settings)
  if (group.type === 'streams') return resumeStreamsGroup(group, nowMs, context)
  return group.type === 'consumer' ? resumeConsumerGroup(group, context) : resumeShareGroup(group, nowMs, context)
}

function resumeClassicGroup(group: ClassicGroup, nowMs: number, settings: GroupSettings): GroupDecision {
  const draft = new ClassicDraft(group, nowMs)
  for (const member of group.members.values()) draft.sessionTimer(member.memberId, member.sessionTimeoutMs)
  // CG-11: a consumer group is downgraded to a classic one when its last KIP-848 member leaves. It then has no leader yet. It must
  // rebalance, so that the partitions of that member are assigned to others.
  const isJustDowngraded = group.members.size > 0 && group.leaderId === null
  // GRP-05: `group.max.size` may be lower on this broker. In the rebalance, the first members to rejoin stay in the group.
  const isTooLarge = group.members.size > settings.groupSizeMax
  if (isJustDowngraded || isTooLarge) prepareRebalance(draft, settings)
  return draft.decision()
}

function resumeConsumerGroup(group: ConsumerGroup, context: GroupContext): GroupDecision {
  const draft = new ConsumerDraft(group, group.groupId)
  for (const member of group.members.values()) {
    // A member that uses the classic protocol chooses its own session timeout. For the others, the group's setting applies.
    draft.sessionTimer(member.memberId, member.classic?.sessionTimeoutMs ?? sessionTimeoutMs(context, group.groupId))
    // An `unrevoked` member still has to give up some partitions, within its rebalance timeout.
    if (member.state === 'unrevoked') draft.revocationTimer(member.memberId, member.rebalanceTimeoutMs)
  }
  return draft.decision()
}

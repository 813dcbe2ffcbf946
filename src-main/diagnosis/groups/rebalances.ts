// Reports rebalances that keep interrupting a group, or that one member is delaying. Each check returns drafts of findings.
// In a draft, `cure` is the suggested fix, and `harmless` says when to ignore it. A `symptom` is hidden if another finding gives its cause.
// Example: an instance crashes and restarts every minute, while the others keep running. That gives "billing keeps rebalancing."
import type { Rebalance } from './group-input.ts'
import type { GroupDiagnosisContext, MemberContext } from './group-context.ts'
import { minStallThresholdMs } from '../../sampling/progress/stall-rule.ts'
import type { Draft } from '../finding.ts'
import { formatSeconds, nameOrCount, distinct } from '../wording.ts'
import { groupDraft } from './group-draft.ts'
import { closeIfEnded, isOpen } from '../lifetime.ts'

/** Churn means that members keep joining and leaving. Departures that are further apart are unrelated. */
export const recentRebalanceMs = 300_000
/** A stay is the time from a member's joining to its leaving. A longer stay than this does not count as churn. */
const shortStayMs = 120_000
/** The number of consecutive short stays that count as churn. A deployment or a restart replaces each member only once. */
const staysMin = 3

/** Detects members that keep joining and leaving, interrupting the others each time. */
export function checkChurn(context: GroupDiagnosisContext): Draft[] {
  const { nowMs, rebalances = [] } = context
  const stays = findShortStays(rebalances)
  const firstStay = stays[0]
  const lastStay = stays.at(-1)
  if (firstStay === undefined || lastStay === undefined || stays.length < staysMin || context.members.length === 0) return []
  const sinceFirstStay = rebalances.filter(it => it.atMs >= firstStay.fromMs)
  const draft = groupDraft(context, {
    id: 'rebalances-repeat',
    harmless: 'This is harmless if instances are started and stopped on purpose.',
    sentence: `${context.name} keeps rebalancing.`,
    evidence: `It rebalanced ${sinceFirstStay.length} times in ${formatSeconds(nowMs - firstStay.fromMs)}. The last time: ${sinceFirstStay.at(-1)?.reason}.`,
    cure: 'Find out why members come and go: an application that restarts, a new consumer for each request, or a consumer that polls too late.',
    sinceMs: firstStay.fromMs,
    occurrences: stays.length,
    lastMs: lastStay.untilMs,
    recovery: { kind: 'intermittent', lastSuccessMs: nowMs },
  })
  // Reports since the last reset leave out a group's past rebalances.
  const hasEnded = !isOpen(closeIfEnded({ ...draft, sinceMs: firstStay.untilMs }, nowMs))
  return hasEnded ? [] : [{ ...draft, clients: distinct(stays.map(it => it.clientId)) }]
}

interface Stay {
  readonly clientId: string
  readonly fromMs: number
  readonly untilMs: number
}

/** Finds the latest series of short memberships that follow each other without overlap. */
function findShortStays(rebalances: readonly Rebalance[]): Stay[] {
  const joinedMsByMember = new Map<string, number>()
  const stays: Stay[] = []
  for (const rebalance of rebalances) {
    const { atMs, joined, left } = rebalance
    const disruptiveLeavers = interruptsOtherMembers(rebalance) ? left : []
    for (const { memberId, clientId } of disruptiveLeavers) {
      const joinedMs = joinedMsByMember.get(memberId)
      if (joinedMs === undefined) continue
      const followsLastStay = joinedMs >= (stays.at(-1)?.untilMs ?? 0)
      const isShort = atMs - joinedMs <= shortStayMs
      if (!followsLastStay || !isShort) continue
      if (atMs - (stays.at(-1)?.untilMs ?? atMs) > recentRebalanceMs) stays.length = 0
      stays.push({ clientId, fromMs: joinedMs, untilMs: atMs })
    }
    for (const { memberId } of joined) joinedMsByMember.set(memberId, atMs)
  }
  return stays
}

/**
 * Whether an earlier member remains in the group. None does if each test of a suite starts its own consumer, for example. `membersAfter`
 * is the size of the group after the rebalance, or null if that is unknown.
 */
const interruptsOtherMembers = ({ joined, membersAfter }: Rebalance): boolean =>
  membersAfter === null || membersAfter > joined.length

/** Detects a rebalance that is waiting for a member. In the classic protocol, consumption stops until every member has rejoined. */
export function checkDelayedRebalance(context: GroupDiagnosisContext): Draft[] {
  const { detail, nowMs, progress, members } = context
  // `detail` is the group's current description. `progress` is from the last background poll, and says when the group entered its state.
  // Both must show a rebalance, or `waitedMs` would be the time spent in an earlier state.
  const waitedMs = nowMs - progress.inStateSinceMs
  const isWaiting = detail.summary.state === 'PreparingRebalance' && progress.state === 'PreparingRebalance'
  if (!isWaiting || waitedMs < minStallThresholdMs) return []
  const lateMembers = members.filter(isAliveButNotRejoining)
  const lateNames = lateMembers.map(it => it.name)
  const awaitedMembers = lateMembers.length === 0 ? 'a member' : nameOrCount(lateNames, 'member')
  return [
    groupDraft(context, {
      id: 'rebalance-held-up',
      harmless: 'This is harmless if it is finishing a long batch.',
      sentence: `The rebalance of ${context.name} has waited ${formatSeconds(waitedMs)} for ${awaitedMembers}.`,
      evidence:
        lateMembers.length === 0
          ? 'A member has not rejoined: it is busy with records, or it has exited without leaving the group.'
          : 'A member rejoins only when it polls. Partitions that move are not consumed meanwhile.',
      cure: 'Find out what keeps the member from polling.',
      sinceMs: progress.inStateSinceMs,
      members: lateMembers,
    }),
  ]
}

/** `activity` is what the brokers have observed of the member's requests. */
function isAliveButNotRejoining({ activity }: MemberContext): boolean {
  if (activity === undefined) return false
  const hasSentJoinGroup = activity.member.joiningSinceMs !== null
  // `lastMs` is 0 until the first heartbeat.
  const hasSentHeartbeats = activity.member.counts.heartbeats.lastMs > 0
  return hasSentHeartbeats && !hasSentJoinGroup
}

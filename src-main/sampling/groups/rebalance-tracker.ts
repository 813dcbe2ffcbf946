// Detects rebalances by comparing consecutive descriptions of a group (its state, members and assignments). Describing all
// groups in every poll would cost too much, so each poll is followed by a round in which the tracker chooses a few groups to describe.
// Example: a group was stable with the members a and b, and is now stable with a, b and c. The result is one event, with the
// partitions that moved and the reason "c joined (2 → 3 members)".
import type { RebalanceEvent } from '../../contract/views/groups.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { feed, type Feed } from '../../base/scheduling/watch.ts'
import type { DescribedGroup, SampledGroup } from '../polling/probe.ts'
import { compareDescriptions, type RebalanceChange } from './compare-descriptions.ts'

/** How many groups are described per round. If there are more, they take turns. */
const describedPerRound = 32
/** Multiplies a group's waiting time if it is rebalancing, and again if it was passed to `describeSoon`. It is then described sooner. */
const priorityFactor = 30
const eventsMax = 2_000
const recentPeriodMs = 3_600_000
/**
 * The rebalances kept per group. The diagnosis of group problems examines the last five minutes, and each poll (one a second) may find
 * one.
 */
const recentMax = 300
/** States of a rebalance that is not finished, so that the assignment is still changing. */
const rebalancingStates: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'])

/** A rebalance that the sampler observed, so that its member counts are known. */
export interface NoticedRebalance extends RebalanceEvent {
  readonly membersBefore: number
  readonly membersAfter: number
}

/** What the tracker remembers about one group. */
interface GroupHistory {
  /** The last description in which no rebalance was running. */
  lastStable: DescribedGroup | undefined
  /** The last description, even if a rebalance was running. */
  latest: DescribedGroup | undefined
  /** Whether `describeSoon` was called since the last description. */
  isPrioritized: boolean
  rebalancingSinceMs: number | undefined
  lastDescribedRound: number | undefined
  /** The time of the last description. */
  describedMs: number | null
  /** The group's latest rebalances, oldest first. Undefined before the first. */
  recent: readonly RecentRebalance[] | undefined
}

/** What the diagnosis needs to know about a rebalance. */
type RecentRebalance = Pick<NoticedRebalance, 'atMs' | 'reason' | 'joined' | 'left' | 'membersAfter'>

interface RoundOptions<Group = GroupToDescribe> {
  /** The groups to choose from; all by default. */
  readonly candidates?: readonly Group[]
  /** Leaves out the groups that would only be described because it is their turn. */
  readonly isUrgentOnly?: boolean
  /** Returns true for a group that comes first in every round, for example because the user has its page open. */
  readonly isAlwaysDue?: (group: string) => boolean
}

/** Remembers the members of each group and their partitions, and turns changes into events. Keeps one description per group. */
export interface RebalanceTracker {
  /**
   * Starts a round, and returns the groups to describe in it: those that have waited longest. A group that is rebalancing, or
   * was passed to `describeSoon`, counts as having waited longer. Groups that have just become empty are always included. They
   * cost no request, because ListGroups has already shown that they have no members.
   */
  startRound<Group extends GroupToDescribe>(groups: readonly Group[], options?: RoundOptions<Group>): readonly Group[]
  /** Stores a description, and emits an event if it shows that a rebalance has finished. */
  add(atMs: number, group: string, description: DescribedGroup): void
  /** The latest rebalances of all groups together. */
  readonly events: Feed<NoticedRebalance>
  /** The rebalances of one group within an hour before its latest one, oldest first. Unlike `events`, it is kept per group. */
  recent(group: string): readonly RecentRebalance[] | undefined
  /** The number of members when the group was last described outside of a rebalance. Null if that is not known yet. */
  memberCount(group: string): number | null
  /** The latest description, even if a rebalance is in progress. */
  description(group: string): DescribedGroup | undefined
  /** The time of that description. */
  describedMs(group: string): number | null
  /** Raises the group's priority until it is next described. */
  describeSoon(group: string): void
}

type GroupToDescribe = Pick<SampledGroup, 'group' | 'state' | 'error'>

const emptyGroup: DescribedGroup = { state: 'Empty', epoch: null, members: [] }

export function createRebalanceTracker(): RebalanceTracker {
  const histories = new Map<string, GroupHistory>()
  const events = feed<NoticedRebalance>(eventsMax)
  let round = 0
  let knownGroups: readonly GroupToDescribe[] | undefined
  const syncGroupList = (groups: readonly GroupToDescribe[]): void => {
    knownGroups = groups
    const names = new Set(groups.map(it => it.group))
    for (const group of histories.keys()) if (!names.has(group)) histories.delete(group)
    // A group that appears after the first round was just created, so its first members count as having joined.
    const lastStable = round === 1 ? undefined : emptyGroup
    for (const group of names) if (!histories.has(group)) histories.set(group, createHistory(lastStable))
  }
  return {
    events,
    recent: group => histories.get(group)?.recent,
    memberCount(group) {
      const history = histories.get(group)
      // Until a new group is first described, its `lastStable` is only the placeholder `emptyGroup`.
      if (history?.latest === undefined) return null
      return history.lastStable?.members.length ?? null
    },
    description: group => histories.get(group)?.latest,
    describedMs: group => histories.get(group)?.describedMs ?? null,
    describeSoon(group) {
      const history = histories.get(group)
      if (history !== undefined) history.isPrioritized = true
    },
    startRound(groups, options = {}) {
      round += 1
      // The caller passes the same array until a group is added or removed.
      if (groups !== knownGroups) syncGroupList(groups)
      const { candidates = groups } = options
      const newlyEmptyGroups = candidates.filter(it => hasBecomeEmpty(it, histories.get(it.group)))
      const score = (it: GroupToDescribe) => measureUrgency(it, histories.get(it.group) as GroupHistory, round, options)
      return [...takeHighest(candidates, describedPerRound, score), ...newlyEmptyGroups]
    },
    add(atMs, group, description) {
      const history = histories.get(group)
      if (history === undefined) return
      const previouslyDescribedMs = history.describedMs
      history.latest = description
      history.isPrioritized = false
      history.lastDescribedRound = round
      history.describedMs = atMs
      if (rebalancingStates.has(description.state)) {
        history.rebalancingSinceMs ??= atMs
        return
      }
      const rebalance = finishRebalance(history, description, atMs)
      if (rebalance === undefined) return
      // The rebalance happened at some time between `sinceMs` and `atMs`.
      events.push({ id: events.pushed + 1, atMs, sinceMs: previouslyDescribedMs, group, ...rebalance })
      rememberRebalance(history, atMs, rebalance)
    },
  }
}

/** Stores a description in which no rebalance is running, and returns what has changed since the previous such description. */
function finishRebalance(
  history: GroupHistory,
  description: DescribedGroup,
  atMs: number,
): (RebalanceChange & Pick<NoticedRebalance, 'unsettledMs'>) | undefined {
  const { lastStable, rebalancingSinceMs } = history
  history.lastStable = description
  history.rebalancingSinceMs = undefined
  const change = lastStable === undefined ? undefined : compareDescriptions(lastStable, description)
  if (change === undefined) return undefined
  // The duration of a rebalance is only known if an earlier description caught it in progress.
  const durationMs = rebalancingSinceMs === undefined ? null : atMs - rebalancingSinceMs
  return { unsettledMs: durationMs, ...change }
}

function rememberRebalance(history: GroupHistory, atMs: number, { reason, joined, left, membersAfter }: RebalanceChange): void {
  const earlierRebalances = history.recent?.filter(it => atMs - it.atMs < recentPeriodMs) ?? []
  history.recent = [...earlierRebalances.slice(-(recentMax - 1)), { atMs, reason, joined, left, membersAfter }]
}

const createHistory = (lastStable: DescribedGroup | undefined): GroupHistory => ({
  lastStable,
  latest: undefined,
  isPrioritized: false,
  rebalancingSinceMs: undefined,
  lastDescribedRound: undefined,
  describedMs: null,
  recent: undefined,
})

const hasBecomeEmpty = ({ state, error }: GroupToDescribe, history: GroupHistory | undefined): boolean =>
  error === null && state === 'Empty' && history?.latest?.state !== 'Empty'

/** Returns a score that is higher for a group that should be described sooner, and 0 if it needs no request. */
function measureUrgency(
  { group, state, error }: GroupToDescribe,
  history: GroupHistory,
  round: number,
  options: RoundOptions,
): number {
  if (error !== null || state === 'Empty') return 0
  if (options.isAlwaysDue?.(group) === true) return Number.POSITIVE_INFINITY
  const hasStateChanged = history.latest !== undefined && history.latest.state !== state
  const isStateChanging = rebalancingStates.has(state) || hasStateChanged
  const isUrgent = isStateChanging || history.isPrioritized
  if (options.isUrgentOnly === true && !isUrgent) return 0
  // A group that was never described has waited longer than any other.
  const waitedRounds = history.lastDescribedRound === undefined ? round + 1 : round - history.lastDescribedRound
  return waitedRounds * (isStateChanging ? priorityFactor : 1) * (history.isPrioritized ? priorityFactor : 1)
}

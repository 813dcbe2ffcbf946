// Detects rebalances by comparing consecutive descriptions of a group (its state, members and assignments). Describing all
// groups in every poll would cost too much, so the tracker also chooses the groups to describe after each poll.
// Example: a group was stable with the members a and b, and is now stable with a, b and c. The result is one event, with the
// partitions that moved and the reason "c joined (2 → 3 members)".
import type { RebalanceEvent, RebalanceMember } from '../../contract/views/groups.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { feed, type Feed } from '../../base/scheduling/watch.ts'
import { toPartitionKey, type DescribedGroup, type DescribedMember, type SampledGroup } from '../polling/probe.ts'

/** How many groups are described per poll. If there are more, they take turns. */
const describedPerRound = 32
/** A group that is rebalancing, or was passed to `describeSoon`, is described this many times as often as the others. */
const priorityFactor = 30
const eventsMax = 2_000
const recentMs = 3_600_000
/** The rebalances kept per group: one for each poll in the five minutes that the findings consider. */
const recentMax = 300
/** An event lists at most this many moved partitions. */
const movedMax = 100
const memberNamesMax = 3
/** States of a rebalance that is not finished, so that the assignment is still changing. */
const rebalancingStates: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'])

/** A rebalance that the sampler observed, so that its member counts are known. */
export interface NoticedRebalance extends RebalanceEvent {
  readonly membersBefore: number
  readonly membersAfter: number
}

interface GroupState {
  /** The last description in which no rebalance was running. */
  lastStable: DescribedGroup | undefined
  last: DescribedGroup | undefined
  /** Whether `describeSoon` was called since the last description. */
  isPrioritized: boolean
  rebalancingSinceMs: number | undefined
  lastDescribedRound: number | undefined
  /** The time of the last description. */
  describedMs: number | null
  recent: readonly RecentRebalance[] | undefined
}

/** What the findings need to know about a rebalance. */
type RecentRebalance = Pick<NoticedRebalance, 'atMs' | 'reason' | 'joined' | 'left' | 'membersAfter'>

interface RoundOptions<Group = GroupToDescribe> {
  /** The groups to choose from; all by default. */
  readonly candidates?: readonly Group[]
  /** Leaves out the groups that would only be described because it is their turn. */
  readonly isUrgentOnly?: boolean
  /** Such groups come first in every round, for example because the user has their page open. */
  readonly isAlwaysDue?: (group: string) => boolean
}

/** Remembers the members of each group and their partitions, and turns changes into events. Keeps one description per group. */
export interface RebalanceTracker {
  /**
   * Starts a round, and returns the groups to describe in it: those that have waited longest. A group that is rebalancing, or
   * was passed to `describeSoon`, counts as having waited longer. Groups that have become empty need no request, so they are all included.
   */
  startRound<Group extends GroupToDescribe>(groups: readonly Group[], options?: RoundOptions<Group>): readonly Group[]
  /** Stores a description, and emits an event if it shows that a rebalance has finished. */
  add(atMs: number, group: string, description: DescribedGroup): void
  /** The latest rebalances of all groups together. */
  readonly events: Feed<NoticedRebalance>
  /** The rebalances of one group within an hour before its latest one, oldest first. Other groups cannot displace them. */
  recent(group: string): readonly RecentRebalance[] | undefined
  /** The number of members after the last finished rebalance; null before the first. */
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
  const groupStates = new Map<string, GroupState>()
  const events = feed<NoticedRebalance>(eventsMax)
  let round = 0
  let listedGroups: readonly GroupToDescribe[] | undefined
  const syncGroupList = (groups: readonly GroupToDescribe[]): void => {
    listedGroups = groups
    const names = new Set(groups.map(it => it.group))
    for (const group of groupStates.keys()) if (!names.has(group)) groupStates.delete(group)
    // Groups in the first poll already existed. A group that appears later started with no members.
    const lastStable = round === 1 ? undefined : emptyGroup
    for (const group of names) if (!groupStates.has(group)) groupStates.set(group, createGroupState(lastStable))
  }
  return {
    events,
    recent: group => groupStates.get(group)?.recent,
    memberCount(group) {
      const tracked = groupStates.get(group)
      return tracked?.last === undefined ? null : (tracked.lastStable?.members.length ?? null)
    },
    description: group => groupStates.get(group)?.last,
    describedMs: group => groupStates.get(group)?.describedMs ?? null,
    describeSoon(group) {
      const tracked = groupStates.get(group)
      if (tracked !== undefined) tracked.isPrioritized = true
    },
    startRound(groups, options = {}) {
      round += 1
      // The caller passes the same array until a group is added or removed.
      if (groups !== listedGroups) syncGroupList(groups)
      const { candidates = groups } = options
      // A group that is still empty has not changed.
      const newlyEmptyGroups = candidates.filter(
        it => it.state === 'Empty' && it.error === null && groupStates.get(it.group)?.last?.state !== 'Empty',
      )
      const score = (it: GroupToDescribe) => measureUrgency(it, groupStates.get(it.group) as GroupState, round, options)
      return [...takeHighest(candidates, describedPerRound, score), ...newlyEmptyGroups]
    },
    add(atMs, group, description) {
      const tracked = groupStates.get(group)
      if (tracked === undefined) return
      const sinceMs = tracked.describedMs
      tracked.last = description
      tracked.isPrioritized = false
      tracked.lastDescribedRound = round
      tracked.describedMs = atMs
      if (rebalancingStates.has(description.state)) {
        tracked.rebalancingSinceMs ??= atMs
        return
      }
      const rebalance = finishRebalance(tracked, description, atMs)
      if (rebalance === undefined) return
      events.push({ id: events.pushed + 1, atMs, sinceMs, group, ...rebalance })
      rememberRebalance(tracked, atMs, rebalance)
    },
  }
}

/** Stores a description in which no rebalance is running, and returns what has changed since the previous such description. */
function finishRebalance(
  tracked: GroupState,
  description: DescribedGroup,
  atMs: number,
): (Change & Pick<NoticedRebalance, 'unsettledMs'>) | undefined {
  const { lastStable, rebalancingSinceMs } = tracked
  tracked.lastStable = description
  tracked.rebalancingSinceMs = undefined
  const change = lastStable === undefined ? undefined : detectRebalance(lastStable, description)
  if (change === undefined) return undefined
  return { unsettledMs: rebalancingSinceMs === undefined ? null : atMs - rebalancingSinceMs, ...change }
}

function rememberRebalance(tracked: GroupState, atMs: number, { reason, joined, left, membersAfter }: Change): void {
  const earlierRebalances = tracked.recent?.filter(it => atMs - it.atMs < recentMs) ?? []
  tracked.recent = [...earlierRebalances.slice(-(recentMax - 1)), { atMs, reason, joined, left, membersAfter }]
}

const createGroupState = (lastStable: DescribedGroup | undefined): GroupState => ({
  lastStable,
  last: undefined,
  isPrioritized: false,
  rebalancingSinceMs: undefined,
  lastDescribedRound: undefined,
  describedMs: null,
  recent: undefined,
})

/** Returns a score that is higher for a group that should be described sooner, and 0 if it needs no request. */
function measureUrgency(
  { group, state, error }: GroupToDescribe,
  tracked: GroupState,
  round: number,
  options: RoundOptions,
): number {
  if (error !== null || state === 'Empty') return 0
  if (options.isAlwaysDue?.(group) === true) return Number.POSITIVE_INFINITY
  const hasStateChanged = tracked.last !== undefined && tracked.last.state !== state
  const isStateChanging = rebalancingStates.has(state) || hasStateChanged
  if (options.isUrgentOnly === true && !isStateChanging && !tracked.isPrioritized) return 0
  // A group that was never described has waited longer than any other.
  const waitedRounds = tracked.lastDescribedRound === undefined ? round + 1 : round - tracked.lastDescribedRound
  return waitedRounds * (isStateChanging ? priorityFactor : 1) * (tracked.isPrioritized ? priorityFactor : 1)
}

type Change = Omit<NoticedRebalance, 'id' | 'atMs' | 'sinceMs' | 'group' | 'unsettledMs'>

/** Undefined if nothing has changed. */
function detectRebalance(before: DescribedGroup, after: DescribedGroup): Change | undefined {
  const idsBefore = new Set(before.members.map(it => it.memberId))
  const idsAfter = new Set(after.members.map(it => it.memberId))
  const joined = after.members.filter(it => !idsBefore.has(it.memberId)).map(toRebalanceMember)
  const left = before.members.filter(it => !idsAfter.has(it.memberId)).map(toRebalanceMember)
  const moved = listMovedPartitions(before.members, after.members)
  const hasEpochChanged = after.epoch !== null && before.epoch !== null && before.epoch !== after.epoch
  if (joined.length === 0 && left.length === 0 && moved.length === 0 && !hasEpochChanged) return undefined
  const counts = { before: before.members.length, after: after.members.length }
  return {
    state: after.state,
    epoch: after.epoch,
    epochBefore: before.epoch,
    reason: describeReason({ joined, left, movedTotal: moved.length, counts, epochs: [before.epoch, after.epoch] }),
    membersBefore: counts.before,
    membersAfter: counts.after,
    joined,
    left,
    moved: moved.slice(0, movedMax),
    movedTotal: moved.length,
  }
}

const toRebalanceMember = ({ memberId, clientId, host }: DescribedMember): RebalanceMember => ({ memberId, clientId, host })

function listMovedPartitions(
  before: readonly DescribedMember[],
  after: readonly DescribedMember[],
): RebalanceEvent['moved'][number][] {
  const ownersBefore = indexOwners(before)
  const ownersAfter = indexOwners(after)
  const keys = new Set([...ownersBefore.keys(), ...ownersAfter.keys()])
  return [...keys].flatMap(key => {
    const from = ownersBefore.get(key)
    const to = ownersAfter.get(key)
    const assigned = to ?? from
    if (assigned === undefined || from?.member.memberId === to?.member.memberId) return []
    const { topic, partition } = assigned
    return [{ topic, partition, from: from?.member ?? null, to: to?.member ?? null }]
  })
}

/** Returns each assigned partition with its member, by partition key. */
function indexOwners(members: readonly DescribedMember[]) {
  const owners = new Map<string, { readonly topic: string; readonly partition: number; readonly member: RebalanceMember }>()
  for (const member of members)
    for (const { topic, partition } of member.assignment)
      owners.set(toPartitionKey(topic, partition), { topic, partition, member: toRebalanceMember(member) })
  return owners
}

interface MembershipChange {
  readonly joined: readonly RebalanceMember[]
  readonly left: readonly RebalanceMember[]
  readonly movedTotal: number
  readonly counts: { readonly before: number; readonly after: number }
  readonly epochs: readonly [number | null, number | null]
}

function describeReason({ joined, left, movedTotal, counts, epochs }: MembershipChange): string {
  const isSameClient = (one: RebalanceMember, other: RebalanceMember) =>
    one.clientId === other.clientId && one.host === other.host
  const rejoined = joined.filter(member => left.some(it => isSameClient(it, member)))
  const hasRejoined = (member: RebalanceMember) => rejoined.some(it => isSameClient(it, member))
  const added = joined.filter(it => !hasRejoined(it))
  const removed = left.filter(it => !hasRejoined(it))
  const parts = [
    ...describeMembers(rejoined, 'rejoined'),
    ...describeMembers(added, 'joined'),
    ...describeMembers(removed, 'left'),
  ]
  const members = counts.before === counts.after ? '' : ` (${counts.before} → ${counts.after} members)`
  if (parts.length > 0) return `${parts.join(', ')}${members}`
  if (movedTotal > 0) return `${movedTotal} partitions were reassigned among the same members`
  return `no partition moved (group epoch ${epochs[0]} → ${epochs[1]})`
}

/** Returns a phrase such as "a, b, c and 2 more joined", or nothing if there are no members. */
function describeMembers(members: readonly RebalanceMember[], verb: string): string[] {
  if (members.length === 0) return []
  const names = members.slice(0, memberNamesMax).map(it => (it.clientId === '' ? it.memberId : it.clientId))
  const remainder = members.length > memberNamesMax ? ` and ${members.length - memberNamesMax} more` : ''
  return [`${names.join(', ')}${remainder} ${verb}`]
}

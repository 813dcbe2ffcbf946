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
const movedMax = 100
/** States of a rebalance that is not finished, so that the assignment is still changing. */
const rebalancingStates: ReadonlySet<string> = new Set(['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling'])

/** A rebalance that the sampler observed, so that its member counts are known. */
export interface NoticedRebalance extends RebalanceEvent {
  readonly membersBefore: number
  readonly membersAfter: number
}

interface GroupState {
  /** The last description in which no rebalance was running. */
  stable: DescribedGroup | undefined
  last: DescribedGroup | undefined
  /** Whether `describeSoon` was called since the last description. */
  isWanted: boolean
  state: string
  rebalancingSinceMs: number | undefined
  describedRound: number
  /** The time of the last description. */
  describedMs: number | null
  recent: readonly RecentRebalance[] | undefined
}

/** What the findings need to know about a rebalance. */
type RecentRebalance = Pick<NoticedRebalance, 'atMs' | 'reason' | 'joined' | 'left' | 'membersAfter'>

interface DueOptions<Group = GroupToDescribe> {
  /** The groups to choose from; all by default. */
  readonly candidates?: readonly Group[]
  /** Leaves out the groups that would only be described because it is their turn. */
  readonly isUrgentOnly?: boolean
  /** These come first. */
  readonly isOpen?: (group: string) => boolean
}

/** Remembers the members of each group and their partitions, and turns changes into events. Keeps one description per group. */
export interface RebalanceTracker {
  /**
   * The groups to describe in this poll: those that have waited longest, where a group that is rebalancing or wanted counts as having
   * waited longer. Empty groups need no request, so they are all included.
   */
  due<Group extends GroupToDescribe>(groups: readonly Group[], options?: DueOptions<Group>): readonly Group[]
  add(atMs: number, group: string, description: DescribedGroup): void
  /** The latest rebalances of all groups together. */
  readonly events: Feed<NoticedRebalance>
  /** A group's own rebalances of the last hour, oldest first, however many other groups have had. The last one stays. */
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
  const known = new Map<string, GroupState>()
  const events = feed<NoticedRebalance>(eventsMax)
  let round = 0
  let listed: readonly GroupToDescribe[] | undefined
  const follow = (groups: readonly GroupToDescribe[]): void => {
    listed = groups
    const names = new Set(groups.map(it => it.group))
    for (const group of known.keys()) if (!names.has(group)) known.delete(group)
    // Groups in the first poll already existed. A group that appears later started with no members.
    const stable = round === 1 ? undefined : emptyGroup
    for (const group of names) if (!known.has(group)) known.set(group, createGroupState(stable))
  }
  return {
    events,
    recent: group => known.get(group)?.recent,
    memberCount(group) {
      const found = known.get(group)
      return found === undefined || found.describedRound === -1 ? null : (found.stable?.members.length ?? null)
    },
    description: group => known.get(group)?.last,
    describedMs: group => known.get(group)?.describedMs ?? null,
    describeSoon(group) {
      const found = known.get(group)
      if (found !== undefined) found.isWanted = true
    },
    due(groups, options = {}) {
      round += 1
      if (groups !== listed) follow(groups)
      const { candidates = groups } = options
      // A group that is still empty has not changed.
      const emptied = candidates.filter(it => it.state === 'Empty' && it.error === null && known.get(it.group)?.state !== 'Empty')
      const score = (it: GroupToDescribe) => measureUrgency(it, known.get(it.group) as GroupState, round, options)
      return [...takeHighest(candidates, describedPerRound, score), ...emptied]
    },
    add(atMs, group, description) {
      const found = known.get(group)
      if (found === undefined) return
      const sinceMs = found.describedMs
      Object.assign(found, {
        last: description,
        isWanted: false,
        state: description.state,
        describedRound: round,
        describedMs: atMs,
      })
      if (rebalancingStates.has(description.state)) {
        found.rebalancingSinceMs ??= atMs
        return
      }
      const unsettledMs = found.rebalancingSinceMs === undefined ? null : atMs - found.rebalancingSinceMs
      const event = found.stable === undefined ? undefined : detectRebalance(found.stable, description)
      found.stable = description
      found.rebalancingSinceMs = undefined
      if (event === undefined) return
      events.push({ id: events.pushed + 1, atMs, sinceMs, group, unsettledMs, ...event })
      const { reason, joined, left, membersAfter } = event
      const earlier = found.recent?.filter(it => atMs - it.atMs < recentMs) ?? []
      found.recent = [...earlier.slice(1 - recentMax), { atMs, reason, joined, left, membersAfter }]
    },
  }
}

const createGroupState = (stable: DescribedGroup | undefined): GroupState => ({
  stable,
  last: undefined,
  isWanted: false,
  state: '',
  rebalancingSinceMs: undefined,
  describedRound: -1,
  describedMs: null,
  recent: undefined,
})

/** 0 if the group is not to be described. */
function measureUrgency({ group, state, error }: GroupToDescribe, known: GroupState, round: number, options: DueOptions): number {
  if (error !== null || state === 'Empty') return 0
  if (options.isOpen?.(group) === true) return Number.POSITIVE_INFINITY
  const isChanging = rebalancingStates.has(state) || (known.state !== state && known.describedRound !== -1)
  if (options.isUrgentOnly === true && !isChanging && !known.isWanted) return 0
  return (round - known.describedRound) * (isChanging ? priorityFactor : 1) * (known.isWanted ? priorityFactor : 1)
}

type Change = Omit<NoticedRebalance, 'id' | 'atMs' | 'sinceMs' | 'group' | 'unsettledMs'>

/** Undefined if nothing has changed. */
function detectRebalance(before: DescribedGroup, after: DescribedGroup): Change | undefined {
  const idsBefore = new Set(before.members.map(it => it.memberId))
  const idsAfter = new Set(after.members.map(it => it.memberId))
  const joined = after.members.filter(it => !idsBefore.has(it.memberId)).map(toRebalanceMember)
  const left = before.members.filter(it => !idsAfter.has(it.memberId)).map(toRebalanceMember)
  const moved = listMovedPartitions(before.members, after.members)
  const isOtherEpoch = after.epoch !== null && before.epoch !== null && before.epoch !== after.epoch
  if (joined.length === 0 && left.length === 0 && moved.length === 0 && !isOtherEpoch) return undefined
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
    const owned = to ?? from
    if (owned === undefined || from?.member.memberId === to?.member.memberId) return []
    const { topic, partition } = owned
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

interface Reasons {
  readonly joined: readonly RebalanceMember[]
  readonly left: readonly RebalanceMember[]
  readonly movedTotal: number
  readonly counts: { readonly before: number; readonly after: number }
  readonly epochs: readonly [number | null, number | null]
}

function describeReason({ joined, left, movedTotal, counts, epochs }: Reasons): string {
  const isSameClient = (one: RebalanceMember, other: RebalanceMember) =>
    one.clientId === other.clientId && one.host === other.host
  const rejoined = joined.filter(member => left.some(it => isSameClient(it, member)))
  const hasRejoined = (member: RebalanceMember) => rejoined.some(it => isSameClient(it, member))
  const added = joined.filter(it => !hasRejoined(it))
  const removed = left.filter(it => !hasRejoined(it))
  const parts = [...sentencePart(rejoined, 'rejoined'), ...sentencePart(added, 'joined'), ...sentencePart(removed, 'left')]
  const members = counts.before === counts.after ? '' : ` (${counts.before} → ${counts.after} members)`
  if (parts.length > 0) return `${parts.join(', ')}${members}`
  if (movedTotal > 0) return `${movedTotal} partitions were reassigned among the same members`
  return `no partition moved (group epoch ${epochs[0]} → ${epochs[1]})`
}

function sentencePart(members: readonly RebalanceMember[], verb: string): string[] {
  if (members.length === 0) return []
  const names = members.slice(0, 3).map(it => (it.clientId === '' ? it.memberId : it.clientId))
  const rest = members.length > 3 ? ` and ${members.length - 3} more` : ''
  return [`${names.join(', ')}${rest} ${verb}`]
}

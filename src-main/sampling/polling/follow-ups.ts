// The two jobs that follow each poll: describing groups, to learn their members, and reading the timestamps of the records that
// lagging groups will consume next, to learn the age of their lag. Each job has its own traffic budget ('members' and 'ages'), which
// only applies in a large cluster (`budget.isLimited`). There, the groups on screen come first: an open group, whose page the user is
// on, and then those in the visible rows of a list.
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { takeHighest } from '../../base/take-highest.ts'
import type { Time } from '../../base/scheduling/time.ts'
import { knownRecords } from '../../contract/lag.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import { closeSamplesMs } from '../offset-history.ts'
import type { OnScreen } from './on-screen.ts'
import { pollTimeoutMs } from './poll-failure.ts'
import type { PollingBudget } from './polling-budget.ts'
import type { DescribedGroup, Probe } from './probe.ts'
import type { RebalanceTracker } from '../groups/rebalance-tracker.ts'
import { foregroundOffsetsMax } from './schedule.ts'
import { untilStandstill } from './standstill.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'
import type { UnreadRecords } from '../groups/unread-records.ts'

const concurrency = 8
/** A Fetch response may be as large as a batch, so few are in flight while the budget is limited. */
const limitedConcurrency = 2
/** In a large cluster, one poll reads timestamps for at most this many groups. */
const timestampGroupsMax = 64
/** A group whose page is open, and one in a visible row, may overdraw the budget for timestamps by this much. */
const openOverdraftBytes = 20_000_000
const listedOverdraftBytes = 4_000_000
/** With less budget than this, only urgent groups are described, such as those that are rebalancing. */
const membersReserveBytes = 20_000
/** In a large cluster, a small lag is only suspected to consist of transaction markers when it has lasted this long. */
const markersAfterMs = 10_000
/** The cache of timestamps has an entry for each committed offset, and this many more. */
const spareCacheEntries = 1_000
/** Ranks for reading timestamps. Groups that are not on screen are ranked by their lag: from 1 up with members, and below 1 if empty. */
const ranks = { open: 2 * Number.MAX_SAFE_INTEGER, listed: Number.MAX_SAFE_INTEGER, withMembersMin: 1, skipped: 0 } as const

export interface FollowUpSources extends Time {
  readonly probe: Probe
  readonly budget: PollingBudget
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly onScreen: OnScreen
  readonly rebalances: RebalanceTracker
  readonly unread: UnreadRecords
  readonly stopped: AbortSignal
}

/** The poll does not await these jobs, because one unresponsive broker must not delay polling. */
export class FollowUps {
  readonly #sources: FollowUpSources
  readonly #running = new Set<'members' | 'ages'>()

  constructor(sources: FollowUpSources) {
    this.#sources = sources
  }

  /**
   * After a poll that `renewsTotals`, all groups are considered, not only those on screen. `isWarmingUp` is true while a large
   * cluster gets its first samples. The user is waiting for those, so an overdrawn budget does not delay the descriptions.
   */
  start(atMs: number, { renewsTotals, isWarmingUp }: { readonly renewsTotals: boolean; readonly isWarmingUp: boolean }): void {
    const { budget, groups, onScreen, unread } = this.#sources
    const candidates = renewsTotals ? groups.all : onScreen.groups.list().flatMap(name => groups.get(name) ?? [])
    if (isWarmingUp) budget.forgive('members')
    if (renewsTotals)
      unread.entriesMax = groups.all.reduce((count, group) => count + (group.committedCount ?? 0), spareCacheEntries)
    this.#startUnlessRunning('members', () => this.#describeGroups(atMs, candidates))
    this.#startUnlessRunning('ages', () => this.#readTimestamps(atMs, candidates))
  }

  #startUnlessRunning(kind: 'members' | 'ages', work: () => Promise<void>): void {
    if (this.#running.has(kind)) return
    this.#running.add(kind)
    void work().finally(() => this.#running.delete(kind))
  }

  async #describeGroups(atMs: number, candidates: readonly TrackedGroup[]): Promise<void> {
    const { probe, budget, groups, onScreen, rebalances, timers, stopped } = this.#sources
    const availableBytes = budget.available('members')
    if (availableBytes < 0) return
    // An open group is described in every poll, unless it has thousands of partitions, which would use up the budget of all others.
    const isAlwaysDue = (group: string) =>
      onScreen.groups.isOpen(group) && (groups.get(group)?.committedCount ?? 0) <= foregroundOffsetsMax
    const dueGroups = rebalances.startRound(groups.all, {
      isUrgentOnly: availableBytes < membersReserveBytes,
      isAlwaysDue,
      candidates,
    })
    const timeout = { timers, timeoutMs: pollTimeoutMs, countBytes: () => probe.transferredBytes() }
    // The requests are aborted only once almost nothing has been transferred for `timeoutMs`.
    await untilStandstill(timeout, stopped, signal =>
      mapConcurrently(dueGroups, concurrency, async group => {
        const description = await probe.describeGroup(group, signal).catch(() => undefined)
        if (description !== undefined) this.#addDescription(atMs, group, description)
      }),
    )
  }

  #addDescription(atMs: number, group: TrackedGroup, description: DescribedGroup): void {
    const { budget, offsets, rebalances } = this.#sources
    // `intern` replaces each partition with one object that all groups use, which saves memory.
    const members = description.members.map(member => ({
      ...member,
      assignment: member.assignment.map(at => offsets.intern(at)),
    }))
    rebalances.add(atMs, group.group, { ...description, members })
    // An assigned topic that the metadata lacks may be one that the user is not allowed to describe.
    const hiddenPartitions = members.flatMap(member => member.assignment.filter(at => !offsets.topics.has(at.topic)))
    group.hiddenTopics = hiddenPartitions.length === 0 ? undefined : [...new Set(hiddenPartitions.map(at => at.topic))]
    group.revision += 1
    // A large cluster's groups are listed less often than they are described.
    const { type, protocolType, coordinatorId } = group
    if (budget.isLimited) group.update({ type, protocolType, coordinatorId, state: description.state })
  }

  async #readTimestamps(atMs: number, candidates: readonly TrackedGroup[]): Promise<void> {
    const { probe, budget, onScreen, unread, stopped } = this.#sources
    const { isLimited } = budget
    const findOverdraftBytes = (group: string): number => {
      if (onScreen.groups.isOpen(group)) return openOverdraftBytes
      return onScreen.groups.has(group) ? listedOverdraftBytes : 0
    }
    const mayRead = (group: string) => budget.available('ages') > -findOverdraftBytes(group)
    const mayReadAny = budget.available('ages') > 0 || onScreen.groups.list().some(mayRead)
    if (!mayReadAny) return
    await unread.readTimestamps({
      atMs,
      groups: takeHighest(candidates, isLimited ? timestampGroupsMax : candidates.length, group =>
        this.#rankForTimestamps(group),
      ),
      probe,
      signal: stopped,
      concurrency: isLimited ? limitedConcurrency : concurrency,
      mayRead: ({ group }) => mayRead(group),
      markersAfterMs: isLimited ? markersAfterMs : 0,
    })
  }

  /** Groups with a higher rank get their timestamps first: those on screen, then those with members, then the empty ones. */
  #rankForTimestamps({ group, needsTimestamps, needsSampleForLagAge, lag, state }: TrackedGroup): number {
    const { budget, onScreen } = this.#sources
    if (!needsTimestamps) return ranks.skipped
    if (onScreen.groups.isOpen(group)) return ranks.open
    if (onScreen.groups.has(group)) return ranks.listed
    // A second sample soon also tells the age of a healthy group's lag, and is much cheaper than a fetch from each partition.
    const isSamplePending = needsSampleForLagAge && state !== 'Empty' && lag.now.stepMs > closeSamplesMs
    if (budget.isLimited && isSamplePending) return ranks.skipped
    const lagPerRead = measureLagPerRead(lag)
    return state === 'Empty' ? scaleBelowOne(lagPerRead) : ranks.withMembersMin + lagPerRead
  }
}

/** A group's age needs a read from each partition. Dividing by their number keeps a group with thousands from holding up the others. */
function measureLagPerRead({ now, partitionCount }: TrackedGroup['lag']): number {
  const meanLag = (knownRecords(now.lag) ?? 0) / partitionCount
  return meanLag / partitionCount
}

/** Maps a value that is not negative into the range from 0 to 1, and preserves the order. */
const scaleBelowOne = (value: number): number => value / (1 + value)

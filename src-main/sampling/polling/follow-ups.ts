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
/** The groups whose records are considered in one poll. */
const agedGroupsMax = 64
/** A group whose page is open, and one in a visible row, may overdraw the budget for timestamps by this much. */
const openDebtBytes = 20_000_000
const shownDebtBytes = 4_000_000
/** Groups that are only described in turn leave this much of the budget to the urgent ones. */
const membersReserveBytes = 20_000
/** In a large cluster, a small lag is only suspected to consist of transaction markers when it has lasted this long. */
const markersAfterMs = 10_000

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

/** The work after a poll: members and record timestamps. It is not awaited, because one unresponsive broker must not delay polling. */
export class FollowUps {
  readonly #sources: FollowUpSources
  readonly #running = new Set<'members' | 'times'>()

  constructor(sources: FollowUpSources) {
    this.#sources = sources
  }

  /**
   * Without `isSurvey`, only the groups on screen are considered. While `isMeasuring`, those that the findings are waiting for are described
   * whatever the budget.
   */
  start(atMs: number, { isSurvey, isMeasuring }: { readonly isSurvey: boolean; readonly isMeasuring: boolean }): void {
    const { budget, groups, onScreen, unread } = this.#sources
    const candidates = isSurvey ? groups.all : onScreen.groups.list().flatMap(name => groups.get(name) ?? [])
    if (isMeasuring) budget.forgive('members')
    if (isSurvey) unread.entriesMax = groups.all.reduce((count, group) => count + (group.committedCount ?? 0), 1_000)
    this.#startUnlessRunning('members', () => this.#describeGroups(atMs, candidates))
    this.#startUnlessRunning('times', () => this.#readTimes(atMs, candidates))
  }

  #startUnlessRunning(kind: 'members' | 'times', work: () => Promise<void>): void {
    if (this.#running.has(kind)) return
    this.#running.add(kind)
    void work().finally(() => this.#running.delete(kind))
  }

  async #describeGroups(atMs: number, candidates: readonly TrackedGroup[]): Promise<void> {
    const { probe, budget, groups, onScreen, rebalances, timers, stopped } = this.#sources
    const available = budget.available('members')
    if (available < 0) return
    // The description of a group with thousands of partitions would use up the budget of all others.
    const isOpen = (group: string) =>
      onScreen.groups.isOpen(group) && (groups.get(group)?.committedCount ?? 0) <= foregroundOffsetsMax
    const due = rebalances.due(groups.all, { isUrgentOnly: available < membersReserveBytes, isOpen, candidates })
    const timeout = { timers, timeoutMs: pollTimeoutMs, countBytes: () => probe.transferredBytes() }
    await untilStandstill(timeout, stopped, signal =>
      mapConcurrently(due, concurrency, async group => {
        const description = await probe.describeGroup(group, signal).catch(() => undefined)
        if (description !== undefined) this.#addDescription(atMs, group, description)
      }),
    )
  }

  #addDescription(atMs: number, group: TrackedGroup, description: DescribedGroup): void {
    const { budget, offsets, rebalances } = this.#sources
    const members = description.members.map(member => ({ ...member, assignment: member.assignment.map(at => offsets.share(at)) }))
    rebalances.add(atMs, group.group, { ...description, members })
    const hidden = members.flatMap(member => member.assignment.filter(at => !offsets.topics.has(at.topic)))
    group.hiddenTopics = hidden.length === 0 ? undefined : [...new Set(hidden.map(at => at.topic))]
    group.revision += 1
    // A large cluster's groups are listed less often than they are described.
    const { type, protocolType, coordinatorId } = group
    if (budget.isLimited) group.update({ type, protocolType, coordinatorId, state: description.state })
  }

  async #readTimes(atMs: number, candidates: readonly TrackedGroup[]): Promise<void> {
    const { probe, budget, onScreen, unread, stopped } = this.#sources
    const { isLimited } = budget
    const findDebtBytes = (group: string): number => {
      if (onScreen.groups.isOpen(group)) return openDebtBytes
      return onScreen.groups.has(group) ? shownDebtBytes : 0
    }
    const mayRead = (group: string) => budget.available('ages') > -findDebtBytes(group)
    if (budget.available('ages') <= 0 && !onScreen.groups.list().some(mayRead)) return
    await unread.readTimes({
      atMs,
      groups: takeHighest(candidates, isLimited ? agedGroupsMax : candidates.length, group => this.#rankForTimes(group)),
      probe,
      signal: stopped,
      concurrency: isLimited ? limitedConcurrency : concurrency,
      mayRead: ({ group }) => mayRead(group),
      markersAfterMs: isLimited ? markersAfterMs : 0,
    })
  }

  /** What is on screen comes first, then the groups with members, by their lag. 0 if the group needs no timestamps. */
  #rankForTimes({ group, needsTimes, needsRecheck, lag, state }: TrackedGroup): number {
    const { budget, onScreen } = this.#sources
    if (!needsTimes) return 0
    if (onScreen.groups.isOpen(group)) return 2 * Number.MAX_SAFE_INTEGER
    if (onScreen.groups.has(group)) return Number.MAX_SAFE_INTEGER
    // For a healthy group, another sample is much cheaper than a batch from each partition.
    if (budget.isLimited && needsRecheck && state !== 'Empty' && lag.now.stepMs > closeSamplesMs) return 0
    // A group's age needs a read from each partition, so one with thousands of them must not hold up the others.
    const meanLag = (knownRecords(lag.now.lag) ?? 0) / lag.partitionCount
    const benefit = meanLag / lag.partitionCount
    // An empty group ranks below 1, and so after every group with members.
    return state === 'Empty' ? benefit / (1 + benefit) : 1 + benefit
  }
}

// Decides which groups and topics ("items") to sample next. A small cluster is read completely in each poll. A large one
// (`budget.isLimited`) has a traffic budget, and is read in three ways:
// - Each poll reads the items on screen, and every few seconds also the groups with the highest lag.
// - At first, during the warm-up, background batches give every item the two samples that a rate needs, regardless of the budget.
// - After that, the background batches take the items that have waited longest.
// The budget has an account of bytes for each `Purpose`: 'onScreen', 'highestLag' and 'backgroundOffsets' are the ones used here.
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { knownRecords } from '../../contract/lag.ts'
import { estimateMetadataBytes } from '../topics/all-topics.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import { fallingBehindLagMs } from '../groups/group-lag.ts'
import {
  type Batch,
  PollBatchBuilder,
  estimateCommittedBytes,
  type GroupOrTopic,
  isGroup,
  listOffsetsBytesPerPartition,
} from './batch-builder.ts'
import type { OnScreen } from './on-screen.ts'
import type { PollingBudget, Purpose } from './polling-budget.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'

/** A cluster whose complete poll is smaller than this is read completely each time. */
const completePollBytesMax = 500_000
/** A large cluster only counts as small again below this size, so that it does not switch back and forth. */
const smallAgainBytes = 400_000
/** A group or topic with more partitions than this is only sampled in the background, because it would delay everything on screen. */
export const foregroundOffsetsMax = 4_000

/**
 * Recomputing the cluster's totals, such as the lag of all groups, visits every item. So a larger cluster recomputes them less often: with
 * 10,000 items, every 5 s. That keeps the cost at about 1% of a CPU core.
 */
const itemsPerMs = 2
const totalsIntervalMaxMs = 12_000

const samplesForRate = 2
/** Items on screen are ranked by the age of their last sample divided by their interval. These limits keep that ratio finite. */
const overdueAgeMaxMs = 60_000
const overdueIntervalMinMs = 500

/** `takeHighest` leaves out the items with this score. */
const skippedScore = 0
const laggingGroupsMax = 25
const highestLagIntervalMs = 4_000
/** The delay between a first and a second sample. Most clients commit every 5 s, so a healthy group has committed by then. */
const secondSampleAfterMs = 7_000
const backgroundIntervalMinMs = 5_000
/** Smaller batches would spend most of the budget on the overhead of their requests. */
const backgroundBatchBytesMin = 500_000
/** More groups and topics than this do not fit into the budget of one batch. */
const backgroundBatchItemsMax = 3_000
/** The size of a background batch until all groups and topics have the two samples that a rate needs. */
const warmUpBatchBytes = 1_500_000
/** If this many groups appear at once, for example because a broker missed the first listing, the warm-up starts again. */
const manyNewGroups = 500

/** In the background, an item with the weight 4 is sampled four times as often as an ordinary one, whose weight is 1. */
const onScreenWeight = 4
/** For a group whose last sample has failed. */
const failedWeight = 8
/** For a group whose next sample the diagnosis is waiting for. */
const diagnosisWeight = 8
/** For a group that may be falling behind. */
const lateWeight = 3

export interface ScheduleSources {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly onScreen: OnScreen
  readonly budget: PollingBudget
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export class Schedule {
  readonly #sources: ScheduleSources
  #brokerCount = 1
  #previousGroupCount = 0
  /** The groups and topics that still need a first or second sample since the warm-up began. */
  #itemsWithoutRate: readonly GroupOrTopic[] = []

  constructor(sources: ScheduleSources) {
    this.#sources = sources
  }

  /** True until every item of a large cluster has two samples. The budget is ignored meanwhile, because the user is waiting for them. */
  get isWarmingUp(): boolean {
    return this.#itemsWithoutRate.length > 0
  }

  /** How often it is affordable to walk all groups and topics, for the totals and priorities. 0 in a small cluster. */
  get totalsIntervalMs(): number {
    const { budget, groups, offsets } = this.#sources
    return budget.isLimited ? Math.min(totalsIntervalMaxMs, (groups.all.length + offsets.topics.size) / itemsPerMs) : 0
  }

  /** Decides whether the cluster counts as large, and sets `budget.isLimited` accordingly. */
  adaptTo(cluster: ClusterMetadata): void {
    const { budget, groups, offsets } = this.#sources
    this.#brokerCount = Math.max(1, cluster.brokers.size)
    const wasLimited = budget.isLimited
    budget.isLimited = this.#doesCompletePollExceed(cluster, wasLimited ? smallAgainBytes : completePollBytesMax)
    const hasManyNewGroups = groups.all.length - this.#previousGroupCount >= manyNewGroups
    this.#previousGroupCount = groups.all.length
    const needsWarmUp = !wasLimited || hasManyNewGroups
    if (!budget.isLimited) this.#itemsWithoutRate = []
    else if (needsWarmUp) this.#itemsWithoutRate = [...groups.all, ...offsets.topics.values()]
    this.#pruneItemsWithoutRate()
  }

  /** Returns what the next poll reads. `renewsTotals` is true every few seconds, when the poll also recomputes the cluster's totals. */
  planPoll(renewsTotals: boolean): Batch {
    const { budget, groups, offsets } = this.#sources
    if (!budget.isLimited) return { groups: groups.all, topics: [...offsets.topics.keys()] }
    const batch = new PollBatchBuilder(offsets, this.#brokerCount)
    this.#addWithinBudget(batch, 'onScreen', this.#listDueOnScreen())
    if (renewsTotals) this.#addWithinBudget(batch, 'highestLag', this.#listLagging())
    return batch.finish()
  }

  /** Undefined if nothing is due, or if the budget is spent. */
  planBackgroundBatch(): Batch | undefined {
    const { budget, offsets } = this.#sources
    // The warm-up overdraws the budget. That debt is cancelled, so that it does not delay later batches.
    if (this.isWarmingUp) budget.forgive('backgroundOffsets')
    this.#pruneItemsWithoutRate()
    const bytesMax = this.isWarmingUp ? warmUpBatchBytes : budget.available('backgroundOffsets')
    if (!budget.isLimited || bytesMax < backgroundBatchBytesMin) return undefined
    const batch = new PollBatchBuilder(offsets, this.#brokerCount)
    batch.addUpTo(bytesMax, this.isWarmingUp ? this.#listWarmUpItems() : this.#listLongestWaiting())
    return batch.isEmpty ? undefined : batch.finish()
  }

  /**
   * The measured traffic of all offset requests is charged to the account 'backgroundOffsets', whatever they were sent for. This corrects
   * that for requests with another purpose: it moves their estimated `bytes` from that account to their own.
   */
  moveCharge(purpose: Purpose, bytes: number): void {
    this.#sources.budget.charge(purpose, bytes)
    this.#sources.budget.charge('backgroundOffsets', -bytes)
  }

  #doesCompletePollExceed(cluster: ClusterMetadata, bytesMax: number): boolean {
    const metadata = estimateMetadataBytes(cluster.topics)
    let bytes = metadata.bytes + metadata.partitions * listOffsetsBytesPerPartition
    for (const group of this.#sources.groups.all) {
      if (bytes > bytesMax) break
      bytes += estimateCommittedBytes(group)
    }
    return bytes > bytesMax
  }

  #pruneItemsWithoutRate(): void {
    const { groups, offsets } = this.#sources
    // A group or topic that was recreated is a new object with the same name.
    const exists = (item: GroupOrTopic) =>
      item === (isGroup(item) ? groups.get(item.group) : offsets.topics.get(item.metadata.name))
    this.#itemsWithoutRate = this.#itemsWithoutRate.filter(item => !hasRate(item) && exists(item))
  }

  #addWithinBudget(batch: PollBatchBuilder, purpose: Purpose, items: readonly GroupOrTopic[]): void {
    const addedBytes = batch.addUpTo(this.#sources.budget.available(purpose), items)
    this.moveCharge(purpose, addedBytes)
  }

  #sampleAgeMs(item: GroupOrTopic): number {
    return this.#sources.clock.monotonicMs() - item.sampledAtMs
  }

  /**
   * Returns the items on screen that are due. The most overdue come first, so that each is read even if the budget is too small for all.
   */
  #listDueOnScreen(): GroupOrTopic[] {
    const { groups, offsets, onScreen } = this.#sources
    const shownItems = [
      ...onScreen.groups.list().map(name => ({ item: groups.get(name), intervalMs: onScreen.groups.findIntervalMs(name) })),
      ...onScreen.topics
        .list()
        .map(name => ({ item: offsets.topics.get(name), intervalMs: onScreen.topics.findIntervalMs(name) })),
    ]
    const dueItems = shownItems.flatMap(({ item, intervalMs }) => {
      if (item === undefined || isTooLargeForPoll(item)) return []
      const ageMs = this.#sampleAgeMs(item)
      if (hasRate(item) && ageMs < intervalMs) return []
      return [{ item, overdueRatio: Math.min(ageMs, overdueAgeMaxMs) / Math.max(overdueIntervalMinMs, intervalMs) }]
    })
    return dueItems.sort((a, b) => b.overdueRatio - a.overdueRatio).map(it => it.item)
  }

  /** Returns the lagging groups that are due, least recently sampled first. */
  #listLagging(): TrackedGroup[] {
    return [...this.#listHighestLag(), ...this.#listAwaitingLagAge()].sort((a, b) => a.sampledAtMs - b.sampledAtMs)
  }

  #listHighestLag(): TrackedGroup[] {
    const score = (group: TrackedGroup) => (isTooLargeForPoll(group) ? skippedScore : measureActiveLag(group))
    return takeHighest(this.#sources.groups.all, laggingGroupsMax, score).filter(
      group => this.#sampleAgeMs(group) >= highestLagIntervalMs,
    )
  }

  /**
   * Returns groups for which the age of the oldest unconsumed record is unknown. That age can only be derived from two samples that are
   * close in time, so the groups that were sampled most recently are preferred.
   */
  #listAwaitingLagAge(): TrackedGroup[] {
    const isDue = (group: TrackedGroup) =>
      group.needsSampleForLagAge && !isTooLargeForPoll(group) && this.#sampleAgeMs(group) >= secondSampleAfterMs
    const scoreByRecency = (group: TrackedGroup) => (isDue(group) ? 1 / this.#sampleAgeMs(group) : skippedScore)
    return takeHighest(this.#sources.groups.all, laggingGroupsMax, scoreByRecency)
  }

  /** Returns the items without any sample, and once there are none, those whose second sample is due. */
  #listWarmUpItems(): GroupOrTopic[] {
    const unsampledItems = this.#itemsWithoutRate.filter(item => item.sampleCount === 0)
    if (unsampledItems.length > 0) return unsampledItems
    const dueItems = this.#itemsWithoutRate.filter(item => this.#sampleAgeMs(item) >= secondSampleAfterMs)
    // Groups come first, because reading a group also reads its topics. Groups with the same topic are put together to share its requests.
    const byFirstTopic = groupedBy(dueItems.filter(isGroup), group => group.topics[0])
    const groups = [...byFirstTopic.values()].flat()
    return [...groups, ...dueItems.filter(item => !isGroup(item))]
  }

  /** Returns the items that have waited longest, where the wait is multiplied by the item's weight. */
  #listLongestWaiting(): GroupOrTopic[] {
    const { groups, offsets } = this.#sources
    const items = [...groups.all, ...offsets.topics.values()]
    return takeHighest(items, backgroundBatchItemsMax, item => {
      const ageMs = this.#sampleAgeMs(item)
      if (ageMs < backgroundIntervalMinMs) return skippedScore
      if (!hasRate(item)) return Number.POSITIVE_INFINITY
      return ageMs * this.#findWaitWeight(item) * findJitter(item)
    })
  }

  #findWaitWeight(item: GroupOrTopic): number {
    const { onScreen } = this.#sources
    if (!isGroup(item)) return onScreen.topics.has(item.metadata.name) ? onScreenWeight : 1
    if (item.isAwaitedByDiagnosis) return diagnosisWeight
    if (onScreen.groups.has(item.group)) return onScreenWeight
    const { isStale: hasLastSampleFailed, lagMs } = item.lag.now
    // Retrying soon helps if a broker did not respond. It does not help after an error such as a missing permission.
    if (hasLastSampleFailed) return item.error === null ? failedWeight : 1
    const mayBeLate = lagMs === null || lagMs >= fallingBehindLagMs
    return mayBeLate && item.state !== 'Empty' ? lateWeight : 1
  }
}

/**
 * Varies the sampling interval by a factor between 0.75 and 1.25. Lag is a sawtooth: it rises between commits, and falls with each one.
 * At a fixed interval, each sample could hit a slightly later point of that sawtooth, and a steady lag would seem to grow.
 */
function findJitter({ sampleCount }: GroupOrTopic): number {
  // The fractional parts of the multiples of the golden ratio are spread evenly between 0 and 1.
  const goldenRatio = 0.618_034
  const fraction = (sampleCount * goldenRatio) % 1
  return 0.75 + fraction / 2
}

const hasRate = (item: GroupOrTopic): boolean => item.sampleCount >= samplesForRate

const isTooLargeForPoll = (item: GroupOrTopic): boolean =>
  (isGroup(item) ? (item.committedCount ?? 0) : item.metadata.partitions.length) > foregroundOffsetsMax

/** Returns a group's lag in records, or 0 if the group is abandoned. Its lag may be huge, but frequent samples would show nothing new. */
function measureActiveLag({ state, lag }: TrackedGroup): number {
  const { now } = lag
  const isAbandoned = state === 'Empty' && (now.committedPerSecond ?? 0) === 0
  return isAbandoned ? 0 : (knownRecords(now.lag) ?? 0)
}

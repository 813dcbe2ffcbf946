// Decides which groups and topics to sample next. A small cluster is read completely in each poll. A large one (`budget.isLimited`)
// has a traffic budget: a poll reads only what is on screen, and every few seconds also the groups with the worst lag. Everything
// else takes turns in background batches.
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'
import { takeHighest } from '../../base/take-highest.ts'
import { knownRecords } from '../../contract/lag.ts'
import { estimateMetadataBytes } from '../topics/all-topics.ts'
import type { ClusterOffsets } from '../cluster-offsets.ts'
import { lateInTurnMs } from '../groups/group-lag.ts'
import type { OnScreen } from './on-screen.ts'
import type { PollingBudget, Purpose } from './polling-budget.ts'
import type { TopicOffsets } from '../topics/topic-offsets.ts'
import type { TrackedGroup, TrackedGroups } from '../groups/tracked-groups.ts'

/** A cluster whose complete poll is smaller than this is read completely each time. */
const completePollBytesMax = 500_000
/** A large cluster only counts as small again below this size, so that it does not switch back and forth. */
const smallAgainBytes = 400_000
/** A larger group is only sampled in the background, because it would delay everything else on screen. */
export const foregroundOffsetsMax = 4_000

/** The sizes on the wire, request and response together. They only size the batches; the budget is charged with the real traffic. */
const committedOffsetBytes = 21
export const listedOffsetBytes = 44
/** More than a group's name and framing take, because each group also costs CPU time and memory. */
const groupBytes = 300
/** Assumed for a group that has not been read yet. */
const usualOffsetCount = 10
/** Assumed for the start and end offsets of the topics of such a group. */
const unknownTopicsBytes = 3 * usualOffsetCount * listedOffsetBytes
/** The number of ListOffsets requests for each partition. */
const requestsForEnds = 1
const requestsForEndsAndStarts = 2
/** What a topic's entry in a request or response needs besides its name. */
const topicFramingBytes = 4

/** Renewing the totals walks all groups and topics. Its interval grows by 1 ms for this many of them, so it uses about 1% of a core. */
const itemsPerMs = 2
const totalsIntervalMaxMs = 12_000

const samplesForRate = 2
/** An item on screen is overdue by its age divided by its interval. These limits keep that ratio finite. */
const overdueAgeMaxMs = 60_000
const overdueIntervalMinMs = 500

/** `takeHighest` leaves out the items with this score. */
const skippedScore = 0
const worstGroupsMax = 25
const worstIntervalMs = 4_000
/** Most clients commit every 5 s, so a healthy group has moved on by then. */
const secondSampleAfterMs = 7_000
const backgroundIntervalMinMs = 5_000
/** Smaller batches would spend the budget on framing. */
const backgroundBatchBytesMin = 500_000
/** More groups and topics than this do not fit into the budget of one batch. */
const backgroundBatchItemsMax = 3_000
/** The size of a background batch until all groups and topics have the two samples that a rate needs. */
const warmUpBatchBytes = 1_500_000
/** If this many groups appear at once, for example because a broker missed the first listing, the warm-up starts again. */
const manyNewGroups = 500
/**
 * A group gets its turn this many times as often if its last sample failed, if a finding (a diagnosed problem) is waiting for
 * its next sample, if it is on screen, or if it may be falling behind.
 */
const failedWeight = 8
const awaitedWeight = 8
const shownWeight = 4
const lateWeight = 3

export interface Batch {
  readonly groups: readonly TrackedGroup[]
  /** The topics of the groups are read too. */
  readonly topics: readonly string[]
}

export interface ScheduleSources {
  readonly groups: TrackedGroups
  readonly offsets: ClusterOffsets
  readonly onScreen: OnScreen
  readonly budget: PollingBudget
  readonly clock: Pick<Clock, 'monotonicMs'>
}

type GroupOrTopic = TrackedGroup | TopicOffsets

const isGroup = (item: GroupOrTopic): item is TrackedGroup => 'group' in item

export class Schedule {
  readonly #sources: ScheduleSources
  #brokerCount = 1
  #groupCount = 0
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
    const hasManyNewGroups = groups.all.length - this.#groupCount >= manyNewGroups
    this.#groupCount = groups.all.length
    if (!budget.isLimited) this.#itemsWithoutRate = []
    else if (!wasLimited || hasManyNewGroups) this.#itemsWithoutRate = [...groups.all, ...offsets.topics.values()]
    this.#pruneItemsWithoutRate()
  }

  /** In a large cluster, a poll has what is on screen. If it `renewsTotals`, it also has the groups with the worst lag. */
  planPoll(renewsTotals: boolean): Batch {
    const { budget, groups, offsets } = this.#sources
    if (!budget.isLimited) return { groups: groups.all, topics: [...offsets.topics.keys()] }
    const batch = new BatchBuilder(offsets, this.#brokerCount)
    this.#addWithinBudget(batch, 'shown', this.#listDueOnScreen())
    if (renewsTotals) this.#addWithinBudget(batch, 'worst', this.#listLagging())
    return batch.finish()
  }

  /** Undefined if nothing is due, or if the budget is spent. */
  planBackgroundBatch(): Batch | undefined {
    const { budget, offsets } = this.#sources
    // The budget 'turn' pays for the background batches. The warm-up must not delay later batches, so its overdraft is cancelled.
    if (this.isWarmingUp) budget.forgive('turn')
    this.#pruneItemsWithoutRate()
    const bytesMax = this.isWarmingUp ? warmUpBatchBytes : budget.available('turn')
    if (!budget.isLimited || bytesMax < backgroundBatchBytesMin) return undefined
    const batch = new BatchBuilder(offsets, this.#brokerCount)
    batch.addUpTo(bytesMax, this.isWarmingUp ? this.#listWarmUpItems() : this.#listLongestWaiting())
    return batch.isEmpty ? undefined : batch.finish()
  }

  /** The probe charges all offsets to `turn`, because one request may serve several purposes. This moves an estimate from there. */
  moveCharge(purpose: Purpose, bytes: number): void {
    this.#sources.budget.charge(purpose, bytes)
    this.#sources.budget.charge('turn', -bytes)
  }

  #doesCompletePollExceed(cluster: ClusterMetadata, bytesMax: number): boolean {
    const metadata = estimateMetadataBytes(cluster.topics)
    let bytes = metadata.bytes + metadata.partitions * listedOffsetBytes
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
    this.#itemsWithoutRate = this.#itemsWithoutRate.filter(item => item.sampleCount < samplesForRate && exists(item))
  }

  #addWithinBudget(batch: BatchBuilder, purpose: Purpose, items: readonly GroupOrTopic[]): void {
    this.moveCharge(purpose, batch.addUpTo(this.#sources.budget.available(purpose), items))
  }

  #ageMs(item: GroupOrTopic): number {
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
      const waitMs = item.sampleCount < samplesForRate ? 0 : intervalMs
      const ageMs = this.#ageMs(item)
      if (ageMs < waitMs) return []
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
    return takeHighest(this.#sources.groups.all, worstGroupsMax, score).filter(group => this.#ageMs(group) >= worstIntervalMs)
  }

  /** Prefers the most recently sampled groups, because a second sample only tells the age of a lag soon after the first. */
  #listAwaitingLagAge(): TrackedGroup[] {
    const isDue = (group: TrackedGroup) =>
      group.needsSampleForLagAge && !isTooLargeForPoll(group) && this.#ageMs(group) >= secondSampleAfterMs
    return takeHighest(this.#sources.groups.all, worstGroupsMax, group => (isDue(group) ? 1 / this.#ageMs(group) : skippedScore))
  }

  /**
   * Returns the items without any sample, and once there are none, those whose second sample is due. Groups come first, because
   * reading a group also reads its topics. For the second sample, groups with the same topic are put together, so that they share its requests.
   */
  #listWarmUpItems(): GroupOrTopic[] {
    const unsampledItems = this.#itemsWithoutRate.filter(item => item.sampleCount === 0)
    if (unsampledItems.length > 0) return unsampledItems
    const dueItems = this.#itemsWithoutRate.filter(item => this.#ageMs(item) >= secondSampleAfterMs)
    const byFirstTopic = groupedBy(dueItems.filter(isGroup), group => group.topics[0])
    const groups = [...byFirstTopic.values()].flat()
    return [...groups, ...dueItems.filter(item => !isGroup(item))]
  }

  /** Returns the items that have waited longest, where the wait is multiplied by the item's weight. */
  #listLongestWaiting(): GroupOrTopic[] {
    const { groups, offsets } = this.#sources
    const items = [...groups.all, ...offsets.topics.values()]
    return takeHighest(items, backgroundBatchItemsMax, item => {
      const ageMs = this.#ageMs(item)
      if (ageMs < backgroundIntervalMinMs) return skippedScore
      return item.sampleCount < samplesForRate ? Number.POSITIVE_INFINITY : ageMs * this.#findWaitWeight(item) * findJitter(item)
    })
  }

  #findWaitWeight(item: GroupOrTopic): number {
    const { onScreen } = this.#sources
    if (!isGroup(item)) return onScreen.topics.has(item.metadata.name) ? shownWeight : 1
    if (item.isAwaitedByDiagnosis) return awaitedWeight
    if (onScreen.groups.has(item.group)) return shownWeight
    const { now } = item.lag
    // The last sample failed. An unresponsive broker may soon be back, but an error such as a missing permission will last.
    if (now.isStale) return item.error === null ? failedWeight : 1
    const mayBeLate = now.lagMs === null || now.lagMs >= lateInTurnMs
    return mayBeLate && item.state !== 'Empty' ? lateWeight : 1
  }
}

/**
 * Returns a factor between 0.75 and 1.25 that differs from sample to sample. Lag rises between commits and falls with each one,
 * and at a fixed sampling interval that sawtooth could look like slow growth.
 */
function findJitter({ sampleCount }: GroupOrTopic): number {
  const goldenRatio = 0.618_034
  return 0.75 + ((sampleCount * goldenRatio) % 1) / 2
}

const isTooLargeForPoll = (item: GroupOrTopic): boolean =>
  (isGroup(item) ? (item.committedCount ?? 0) : item.metadata.partitions.length) > foregroundOffsetsMax

/** An abandoned group may have a huge lag, but sampling it often shows nothing new. */
function measureActiveLag({ state, lag }: TrackedGroup): number {
  const { now } = lag
  const isAbandoned = state === 'Empty' && (now.committedPerSecond ?? 0) === 0
  return isAbandoned ? 0 : (knownRecords(now.lag) ?? 0)
}

const estimateCommittedBytes = (group: TrackedGroup): number =>
  groupBytes + (group.committedCount ?? usualOffsetCount) * committedOffsetBytes

/** Collects groups and topics, and estimates their traffic. A topic counts once, however many of the groups consume it. */
class BatchBuilder {
  readonly #offsets: ClusterOffsets
  readonly #brokerCount: number
  readonly #groups = new Set<TrackedGroup>()
  readonly #topics = new Set<string>()
  #bytes = 0

  constructor(offsets: ClusterOffsets, brokerCount: number) {
    this.#offsets = offsets
    this.#brokerCount = brokerCount
  }

  /** Adds items until their traffic reaches `bytesMax`, and returns that traffic. The last one may exceed it. */
  addUpTo(bytesMax: number, items: readonly GroupOrTopic[]): number {
    const bytesBefore = this.#bytes
    for (const item of items) {
      if (this.#bytes - bytesBefore >= bytesMax) break
      if (isGroup(item)) this.#addGroup(item)
      else this.#addTopic(item.metadata.name, requestsForEnds)
    }
    return this.#bytes - bytesBefore
  }

  get isEmpty(): boolean {
    return this.#groups.size === 0 && this.#topics.size === 0
  }

  finish(): Batch {
    return { groups: [...this.#groups], topics: [...this.#topics] }
  }

  #addGroup(group: TrackedGroup): void {
    if (this.#groups.has(group)) return
    this.#groups.add(group)
    this.#bytes += estimateCommittedBytes(group)
    const areTopicsUnknown = group.committedCount === undefined || group.sampleCount === 0
    if (areTopicsUnknown) this.#bytes += unknownTopicsBytes
    // A group with lag also needs the start offsets.
    const isCaughtUp = knownRecords(group.lag.now.lag) === 0
    const requestCount = isCaughtUp ? requestsForEnds : requestsForEndsAndStarts
    for (const topic of group.topics) this.#addTopic(topic, requestCount)
  }

  #addTopic(topic: string, requestCount: number): void {
    if (this.#topics.has(topic)) return
    this.#topics.add(topic)
    const partitions = this.#offsets.topics.get(topic)?.metadata.partitions.length ?? 0
    // Each leader's request and response repeat the name.
    const nameBytes = 2 * (topic.length + topicFramingBytes) * Math.min(partitions, this.#brokerCount)
    // The extra byte gives a cost even to a topic whose partitions are unknown.
    this.#bytes += requestCount * (partitions * listedOffsetBytes + nameBytes) + 1
  }
}

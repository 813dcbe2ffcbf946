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
const relaxBytes = 400_000
/** A larger group is only sampled in the background, because it would delay everything else on screen. */
export const foregroundOffsetsMax = 4_000

/** The sizes on the wire, request and response together. They only size the batches; the budget is charged with the real traffic. */
const committedOffsetBytes = 21
export const listedOffsetBytes = 44
/** More than a group's name and framing take, because each group also costs CPU time and memory. */
const groupBytes = 300
/** Assumed for a group that has not been read yet. */
const usualOffsetCount = 10

/** A survey of this many groups and topics per millisecond of its interval takes about a hundredth of a core. */
const itemsPerMs = 2
const surveyIntervalMaxMs = 12_000

const worstGroupsMax = 25
const worstIntervalMs = 4_000
/** Most clients commit every 5 s, so a healthy group has moved on by then. */
const recheckAfterMs = 7_000
const turnIntervalMinMs = 5_000
/** Smaller batches would spend the budget on framing. */
const turnBytesMin = 500_000
/** More groups and topics than this do not fit into the budget of one batch. */
const turnItemsMax = 3_000
/** The size of a batch during the first two turns. */
const measuringBytes = 1_500_000
/** This many groups appear at once if a broker has missed the first listing. They then get their first two turns without a budget too. */
const manyNewGroups = 500
/** A group that has failed, is awaited by the findings, is on screen or is late gets its turn this many times as often. */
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

type Item = TrackedGroup | TopicOffsets

const isGroup = (item: Item): item is TrackedGroup => 'group' in item

/**
 * Decides what to sample. A small cluster is read completely in each poll. In a large one, a poll reads what is on screen and the groups
 * with the worst lag, while everything else takes turns in the background.
 */
export class Schedule {
  readonly #sources: ScheduleSources
  #brokerCount = 1
  #groupCount = 0
  /** What has had fewer than the two samples that a rate needs, since the cluster was found to be large. */
  #unmeasured: readonly Item[] = []

  constructor(sources: ScheduleSources) {
    this.#sources = sources
  }

  /** True during the first two turns through a large cluster, which ignore the budget because the user is waiting for them. */
  get isMeasuring(): boolean {
    return this.#unmeasured.length > 0
  }

  /** How often it is affordable to walk all groups and topics, for the totals and priorities. 0 in a small cluster. */
  get surveyIntervalMs(): number {
    const { budget, groups, offsets } = this.#sources
    return budget.isLimited ? Math.min(surveyIntervalMaxMs, (groups.all.length + offsets.topics.size) / itemsPerMs) : 0
  }

  /** Sets or lifts the budget's limit. */
  adaptTo(cluster: ClusterMetadata): void {
    const { budget, groups, offsets } = this.#sources
    this.#brokerCount = Math.max(1, cluster.brokers.size)
    const wasLimited = budget.isLimited
    budget.isLimited = this.#exceeds(cluster, wasLimited ? relaxBytes : completePollBytesMax)
    const hasManyNewGroups = groups.all.length - this.#groupCount >= manyNewGroups
    this.#groupCount = groups.all.length
    if (!budget.isLimited) this.#unmeasured = []
    else if (!wasLimited || hasManyNewGroups) this.#unmeasured = [...groups.all, ...offsets.topics.values()]
    this.#pruneUnmeasured()
  }

  /** Without `isSurvey`, a large cluster's poll only has what is on screen. */
  planPoll(isSurvey: boolean): Batch {
    const { budget, groups, offsets } = this.#sources
    if (!budget.isLimited) return { groups: groups.all, topics: [...offsets.topics.keys()] }
    const batch = new BatchBuilder(offsets, this.#brokerCount)
    this.#addWithinBudget(batch, 'shown', this.#listShown())
    if (isSurvey) this.#addWithinBudget(batch, 'worst', this.#listWorst())
    return batch.finish()
  }

  /** Undefined if nothing is due, or if the budget is spent. */
  planTurn(): Batch | undefined {
    const { budget, offsets } = this.#sources
    // The first turns leave no debt behind.
    if (this.isMeasuring) budget.forgive('turn')
    this.#pruneUnmeasured()
    const bytesMax = this.isMeasuring ? measuringBytes : budget.available('turn')
    if (!budget.isLimited || bytesMax < turnBytesMin) return undefined
    const batch = new BatchBuilder(offsets, this.#brokerCount)
    batch.addUpTo(bytesMax, this.isMeasuring ? this.#listUnmeasured() : this.#listInTurn())
    return batch.bytes === 0 ? undefined : batch.finish()
  }

  /** The probe charges all offsets to `turn`, because one request may serve several purposes. This moves an estimate from there. */
  moveCharge(purpose: Purpose, bytes: number): void {
    this.#sources.budget.charge(purpose, bytes)
    this.#sources.budget.charge('turn', -bytes)
  }

  #exceeds(cluster: ClusterMetadata, bytesMax: number): boolean {
    const metadata = estimateMetadataBytes(cluster.topics)
    let bytes = metadata.bytes + metadata.partitions * listedOffsetBytes
    for (const group of this.#sources.groups.all) {
      if (bytes > bytesMax) break
      bytes += estimateCommittedBytes(group)
    }
    return bytes > bytesMax
  }

  #pruneUnmeasured(): void {
    const { groups, offsets } = this.#sources
    const exists = (item: Item) => item === (isGroup(item) ? groups.get(item.group) : offsets.topics.get(item.metadata.name))
    this.#unmeasured = this.#unmeasured.filter(item => item.sampleCount < 2 && exists(item))
  }

  #addWithinBudget(batch: BatchBuilder, purpose: Purpose, items: readonly Item[]): void {
    this.moveCharge(purpose, batch.addUpTo(this.#sources.budget.available(purpose), items))
  }

  #ageMs(item: Item): number {
    return this.#sources.clock.monotonicMs() - item.sampledAtMs
  }

  /** The most overdue come first, so that nothing starves if the screen shows more than the budget allows. */
  #listShown(): Item[] {
    const { groups, offsets, onScreen } = this.#sources
    const shown = [
      ...onScreen.groups.list().map(name => ({ item: groups.get(name), intervalMs: onScreen.groups.findIntervalMs(name) })),
      ...onScreen.topics
        .list()
        .map(name => ({ item: offsets.topics.get(name), intervalMs: onScreen.topics.findIntervalMs(name) })),
    ]
    const due = shown.flatMap(({ item, intervalMs }) => {
      if (item === undefined || isLarge(item)) return []
      // A rate needs a second sample.
      const waitMs = item.sampleCount < 2 ? 0 : intervalMs
      const ageMs = this.#ageMs(item)
      if (ageMs < waitMs) return []
      return [{ item, overdue: Math.min(ageMs, 60_000) / Math.max(500, intervalMs) }]
    })
    return due.sort((a, b) => b.overdue - a.overdue).map(it => it.item)
  }

  #listWorst(): Item[] {
    const candidates = this.#sources.groups.all
    const worst = takeHighest(candidates, worstGroupsMax, group => (isLarge(group) ? 0 : measureActiveLag(group)))
    const isRecheckDue = (group: TrackedGroup) => group.needsRecheck && !isLarge(group) && this.#ageMs(group) >= recheckAfterMs
    const rechecks = takeHighest(candidates, worstGroupsMax, group => (isRecheckDue(group) ? 1 / this.#ageMs(group) : 0))
    const due = worst.filter(group => this.#ageMs(group) >= worstIntervalMs)
    return [...due, ...rechecks].sort((a, b) => a.sampledAtMs - b.sampledAtMs)
  }

  /** Groups come before topics, since they bring theirs along. For the second turn, those with the same topic are put together. */
  #listUnmeasured(): Item[] {
    const unread = this.#unmeasured.filter(item => item.sampleCount === 0)
    if (unread.length > 0) return unread
    const due = this.#unmeasured.filter(item => this.#ageMs(item) >= recheckAfterMs)
    const byFirstTopic = groupedBy(due.filter(isGroup), group => group.topics[0])
    const groups = [...byFirstTopic.values()].flat()
    return [...groups, ...due.filter(item => !isGroup(item))]
  }

  #listInTurn(): Item[] {
    const { groups, offsets } = this.#sources
    const items = [...groups.all, ...offsets.topics.values()]
    return takeHighest(items, turnItemsMax, item => {
      const ageMs = this.#ageMs(item)
      if (ageMs < turnIntervalMinMs) return 0
      return item.sampleCount < 2 ? Number.POSITIVE_INFINITY : ageMs * this.#weigh(item) * findJitter(item)
    })
  }

  #weigh(item: Item): number {
    const { onScreen } = this.#sources
    if (!isGroup(item)) return onScreen.topics.has(item.metadata.name) ? shownWeight : 1
    if (item.isAwaited) return awaitedWeight
    if (onScreen.groups.has(item.group)) return shownWeight
    const { now } = item.lag
    // A denial is not going to end soon, unlike the silence of a broker.
    if (now.isStale) return item.error === null ? failedWeight : 1
    const mayBeLate = now.lagMs === null || now.lagMs >= lateInTurnMs
    return mayBeLate && item.state !== 'Empty' ? lateWeight : 1
  }
}

/** Varies a group's interval by up to a quarter. At a fixed one, a sawtooth of commits could not be told from slow growth. */
function findJitter({ sampleCount }: Item): number {
  const goldenRatio = 0.618_034
  return 0.75 + ((sampleCount * goldenRatio) % 1) / 2
}

const isLarge = (item: Item): boolean =>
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
  bytes = 0

  constructor(offsets: ClusterOffsets, brokerCount: number) {
    this.#offsets = offsets
    this.#brokerCount = brokerCount
  }

  /** Adds items until their traffic reaches `bytesMax`, and returns that traffic. The last one may exceed it. */
  addUpTo(bytesMax: number, items: readonly Item[]): number {
    const before = this.bytes
    for (const item of items) {
      if (this.bytes - before >= bytesMax) break
      if (isGroup(item)) this.#addGroup(item)
      else this.#addTopic(item.metadata.name, 1)
    }
    return this.bytes - before
  }

  finish(): Batch {
    return { groups: [...this.#groups], topics: [...this.#topics] }
  }

  #addGroup(group: TrackedGroup): void {
    if (this.#groups.has(group)) return
    this.#groups.add(group)
    this.bytes += estimateCommittedBytes(group)
    // Its topics are unknown until it has been sampled.
    if (group.committedCount === undefined || group.sampleCount === 0) this.bytes += 3 * usualOffsetCount * listedOffsetBytes
    // Lag also needs the start offsets.
    const lookups = knownRecords(group.lag.now.lag) === 0 ? 1 : 2
    for (const topic of group.topics) this.#addTopic(topic, lookups)
  }

  #addTopic(topic: string, lookups: number): void {
    if (this.#topics.has(topic)) return
    this.#topics.add(topic)
    const partitions = this.#offsets.topics.get(topic)?.metadata.partitions.length ?? 0
    // Each leader's request and response repeat the name.
    const nameBytes = 2 * (topic.length + 4) * Math.min(partitions, this.#brokerCount)
    // The extra byte keeps a batch with only unknown topics from counting as empty.
    this.bytes += lookups * (partitions * listedOffsetBytes + nameBytes) + 1
  }
}

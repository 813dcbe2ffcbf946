// Turns successive samples of a group's committed offsets and its topics' end offsets into its lag, rates and recent history.
// Example: in 10 s, the committed offsets advance by 800 and the end offsets by 1,000 → 80 committed and 100 appended per second, so the
// lag grows by 20 per second. `lag` counts records, and `lagMs` (the time lag) is the age of the oldest unconsumed record.
import { type TopicPartition, comparePartitions } from '../../../broker-core/kafka/model/ids.ts'
import { type Lag, knownRecords, secondsToCatchUp, sumLags, unknownLag } from '../../contract/lag.ts'
import type { LagHistory, LagSample, PastEnd } from '../../contract/views/groups.ts'
import { LiveHistory } from '../live-history.ts'
import { closeSamplesMs } from '../offset-history.ts'
import { type OffsetJump, type OffsetReset, ResetDetector } from './offset-resets.ts'
import {
  computePartitionLag,
  type Ends,
  findUncommitted,
  type PartitionLag,
  PartitionLags,
  summarizePastEnd,
  sumGroupLag,
} from './partition-lag.ts'
import { areSamePartitions } from './partition-rows.ts'
import type { Committed } from '../polling/probe.ts'
import { gapAlwaysMs, RateWindow } from '../rate-window.ts'

/** Rates are averages over this period. */
const rateWindowMs = 10_000
/**
 * A longer interval between two samples is a gap in the sampling, as when the computer sleeps, unless sampling is always that slow.
 * Even a slow cluster is polled every 30 s.
 */
const gapMinMs = 10_000

/** The totals of a group's last sample. */
export interface GroupTotals {
  /** When the group was last sampled; null before the first time. */
  readonly asOfMs: number | null
  /** The time since the sample before; Infinity if there was none. */
  readonly stepMs: number
  /** True if the group spent that time waiting for its turn, as in a large cluster. A long interval is then no gap in the sampling. */
  readonly wasQueued: boolean
  /** The non-empty partitions of its topics that have no committed offset. Their lag is unknown. */
  readonly uncommitted: readonly TopicPartition[]
  readonly lag: Lag
  /** True if the group could not be read the last time. `lags` then has the last known committed offsets. */
  readonly isStale: boolean
  /** True if the start or end offset of one of its partitions could not be read. */
  readonly isPartlyRead: boolean
  /** The highest time lag of any partition. */
  readonly lagMs: number | null
  /** The partition with the highest lag. */
  readonly worst: PartitionLag | undefined
  readonly committedPerSecond: number | null
  /** The topics with committed offsets, sorted. */
  readonly topics: readonly string[]
  /** The commit rate of each of the `topics`, or null if it is unknown. Never negative. */
  readonly topicRates: readonly (number | null)[]
  readonly appendedPerSecond: number | null
  /** Positive if the group is falling behind. */
  readonly growthPerSecond: number | null
  readonly secondsToCatchUp: number | null
  /** Set if a committed offset is beyond the end of its partition. */
  readonly pastEnd: PastEnd | null
  /** The number of unconsumed records that retention has removed. */
  readonly removed: number
  /** The offset reset since the previous sample, if any. */
  readonly reset: OffsetReset | null
}

/** The current lag of one group. */
export interface GroupLag extends GroupTotals {
  /** Finds the lag of single partitions or topics. */
  readonly lags: PartitionLags
}

export interface LagSampleOptions {
  /** True if the sampler has been serving other groups since the previous sample. */
  readonly wasQueued?: boolean
  /** Keeps fewer samples in the live history. */
  readonly isThinned?: boolean
  /** Assigned topics that this user may not describe. Kafka leaves their offsets out without an error. */
  readonly hiddenTopics?: readonly string[]
}

const noLag: GroupLag = {
  asOfMs: null,
  stepMs: Number.POSITIVE_INFINITY,
  wasQueued: false,
  lags: new PartitionLags([], []),
  uncommitted: [],
  lag: unknownLag,
  isStale: false,
  isPartlyRead: false,
  lagMs: null,
  worst: undefined,
  committedPerSecond: null,
  topics: [],
  topicRates: [],
  appendedPerSecond: null,
  growthPerSecond: null,
  secondsToCatchUp: null,
  pastEnd: null,
  removed: 0,
  reset: null,
}

const noEnds: Ends = { end: () => undefined, history: () => undefined }

/** The indexes of the counters in a group's `RateWindow`. From `firstTopic` on, each topic has one. */
const counter = { committed: 0, appended: 1, firstTopic: 2 } as const

/** Tracks the lag of one group: the current values, the rates, and the recent samples. */
export class GroupLagTracker {
  readonly #group: string
  readonly #history: LiveHistory
  readonly #resets = new ResetDetector()
  #now = noLag
  #rates = new RateWindow(rateWindowMs)
  /** The number of partitions whose end offset was known in the last sample. */
  #knownEndCount = 0
  /** The net distance by which resets have moved the offsets. It is excluded from the consume rate. */
  #resetDistance = 0
  /** When the committed offsets were last read. */
  #readAtMs = 0

  constructor(group: string, samplesMax: number) {
    this.#group = group
    this.#history = new LiveHistory(samplesMax)
  }

  get now(): GroupLag {
    return this.#now
  }

  /** `partitions` keeps its identity while the list is unchanged. */
  get history(): LagHistory {
    return { group: this.#group, partitions: this.#now.lags.partitions, samples: this.#history.listSamples(), restartsAtMs: [] }
  }

  /** The newest sample of `history`. */
  get latest(): LagSample | undefined {
    return this.#history.latest
  }

  get partitionCount(): number {
    return this.#now.lags.partitions.length
  }

  /** The samples of `history`, and older ones if those are few, without the lags of their partitions. */
  listTotals(): readonly Omit<LagSample, 'lags'>[] {
    return this.#history.listTotals()
  }

  /** The most recent resets and deletions, oldest first. */
  get jumps(): readonly OffsetJump[] {
    return this.#resets.jumps
  }

  /** Announces offsets that the app is about to set. Otherwise, a jump forward would look like consumption. */
  expectReset(targets: Parameters<ResetDetector['expect']>[0]): void {
    this.#resets.expect(targets)
  }

  /** Returns the new history entry, or undefined if the list of partitions has changed and with it the whole history. */
  add(atMs: number, committed: readonly Committed[], ends: Ends, options: LagSampleOptions = {}): LagSample | undefined {
    const previous = this.#now
    const sortedOffsets = committed.toSorted(comparePartitions)
    // Each partition's lag in the previous sample. The index is a hint for where to find it.
    const previousLags = sortedOffsets.map((it, index) => previous.lags.find(it, index))
    const lags = sortedOffsets.map((it, index) =>
      computePartitionLag(atMs, it, ends, findAppendedAtMs(previous, previousLags[index], it)),
    )
    // Where possible, all groups share one object per partition, which saves memory.
    const intern = ends.intern ?? toTopicPartition
    const havePartitionsChanged = !areSamePartitions(previous.lags.partitions, lags)
    const { partitions, topics } = havePartitionsChanged
      ? this.#switchPartitions(lags.map(intern))
      : { partitions: previous.lags.partitions, topics: previous.topics }

    const reset = this.#resets.between(previousLags, lags, { fromMs: this.#readAtMs, toMs: atMs })
    this.#readAtMs = atMs
    this.#addToRates(atMs, lags, { havePartitionsChanged, reset, wasQueued: options.wasQueued === true })

    const uncommitted = findUncommitted(lags, ends).map(intern)
    // The lag in a topic that the user may not describe is unknown, so the total is only a lower bound.
    const hasHiddenTopics = options.hiddenTopics?.some(topic => !topics.includes(topic)) === true
    const totals = { ...computeTotals(lags, uncommitted, this.#rates, hasHiddenTopics), ...this.#describeStep(atMs, options) }
    const topicRates = topics.map((_, index) => this.#rates.perSecond(counter.firstTopic + index))
    const sample = this.#storeSample(
      { ...noLag, ...totals, lags: new PartitionLags(partitions, lags), topics, topicRates, reset },
      lags,
      options,
    )
    return havePartitionsChanged ? undefined : sample
  }

  /** Adds a sample in which the committed offsets could not be read. */
  addFailure(atMs: number, options: LagSampleOptions = {}): void {
    const { lags: lastLags, topics } = this.#now
    const lags = lastLags.list().map(it => computePartitionLag(atMs, it, noEnds))
    const step = this.#describeStep(atMs, options)
    this.#storeSample(
      { ...noLag, ...step, isStale: true, lags: new PartitionLags(lastLags.partitions, lags), topics },
      lags,
      options,
    )
  }

  /** Rearranges the history for a new list of partitions, and returns that list with its topics. */
  #switchPartitions(partitions: readonly TopicPartition[]) {
    this.#history.reorder(this.#now.lags.partitions, partitions)
    return { partitions, topics: [...new Set(partitions.map(it => it.topic))] }
  }

  #describeStep(atMs: number, { wasQueued = false }: LagSampleOptions): Pick<GroupLag, 'asOfMs' | 'stepMs' | 'wasQueued'> {
    return { asOfMs: atMs, stepMs: atMs - (this.#now.asOfMs ?? Number.NEGATIVE_INFINITY), wasQueued }
  }

  #addToRates(
    atMs: number,
    lags: readonly PartitionLag[],
    change: { havePartitionsChanged: boolean; reset: OffsetReset | null; wasQueued: boolean },
  ): void {
    const { reset } = change
    // The counters are sums over the partitions. They jump when a partition or its end offset appears or disappears, so the rates restart.
    const knownEndCount = lags.filter(it => it.endOffset !== null).length
    if (change.havePartitionsChanged || knownEndCount !== this.#knownEndCount) this.#rates = new RateWindow(rateWindowMs)
    this.#knownEndCount = knownEndCount
    if (reset !== null) {
      this.#resetDistance += reset.forward - reset.back
      this.#rates.restartFrom(counter.firstTopic)
    }
    const offsetsByTopic = sumConsumedOffsetsByTopic(lags)
    const appended = sum(lags.map(it => it.endOffset ?? it.offset))
    const committed = sum(offsetsByTopic) - this.#resetDistance
    // In the order of `counter`.
    this.#rates.add(atMs, [committed, appended].concat(offsetsByTopic), change.wasQueued)
  }

  /** Makes this the current lag, and adds it to the history. */
  #storeSample(now: GroupLag, lags: readonly PartitionLag[], { isThinned = false }: LagSampleOptions): LagSample {
    const { asOfMs: previousMs, stepMs: previousStepMs } = this.#now
    const isAfterGap = previousMs !== null && !now.wasQueued && isSamplingGap(now.stepMs, previousStepMs)
    const sample = {
      atMs: now.asOfMs as number,
      lag: now.lag,
      totalLag: knownRecords(now.lag),
      lagMs: now.lagMs,
      committedPerSecond: now.committedPerSecond,
      appendedPerSecond: now.appendedPerSecond,
      lags: lags.map(it => it.lag),
    }
    const storedSample = isAfterGap ? { ...sample, gapSinceMs: previousMs } : sample
    this.#now = now
    this.#history.add(storedSample, isThinned)
    return storedSample
  }
}

export const createGroupLagTracker = (group: string, samplesMax: number): GroupLagTracker =>
  new GroupLagTracker(group, samplesMax)

/**
 * The groups of a large cluster are sampled in turn, so their time lag is only interpolated. They count as late from this time lag on,
 * which is two usual commit intervals.
 */
export const lateInTurnMs = 10_500

/** Whether a group that is rarely sampled has only a small time lag. The commits of its single partitions need not be tracked then. */
export const isKeepingUpInTurn = ({ wasQueued, stepMs, lagMs }: GroupTotals): boolean =>
  wasQueued && stepMs > closeSamplesMs && lagMs !== null && lagMs < lateInTurnMs

/** An interval is a gap if it is far longer than the one before (`previousStepMs`, or Infinity if there was none). */
export function isSamplingGap(stepMs: number, previousStepMs: number): boolean {
  const usualMs = Number.isFinite(previousStepMs) ? previousStepMs : 0
  return stepMs > Math.min(gapAlwaysMs, Math.max(gapMinMs, 3 * usualMs))
}

const toTopicPartition = ({ topic, partition }: TopicPartition): TopicPartition => ({ topic, partition })

/** Returns when the group's next record was appended, if the previous sample knew that and the committed offset has not changed. */
function findAppendedAtMs(
  { asOfMs }: GroupLag,
  previousLag: PartitionLag | undefined,
  { offset }: Committed,
): number | undefined {
  const isSameRecord = previousLag?.offset === offset && previousLag.isBehind && previousLag.removed === 0
  return isSameRecord && previousLag.lagMs !== null && asOfMs !== null ? asOfMs - previousLag.lagMs : undefined
}

/** A share group keeps consuming past an unfinished record, so its position is derived from its lag. */
const findConsumedOffset = ({ offset, shareLag, endOffset }: PartitionLag): number =>
  shareLag === undefined || endOffset === null ? offset : Math.max(offset, endOffset - shareLag)

/** Returns one sum for each topic. `lags` is sorted by topic. */
function sumConsumedOffsetsByTopic(lags: readonly PartitionLag[]): number[] {
  const sums: number[] = []
  let topic: string | undefined
  for (const lag of lags) {
    if (lag.topic !== topic) sums.push(0)
    topic = lag.topic
    sums[sums.length - 1] = (sums.at(-1) ?? 0) + findConsumedOffset(lag)
  }
  return sums
}

function computeTotals(
  lags: readonly PartitionLag[],
  uncommitted: readonly TopicPartition[],
  rates: RateWindow,
  hasHiddenTopics: boolean,
): Partial<GroupTotals> {
  const knownLags = lags.filter(it => it.lag !== null)
  const committedPerSecond = rates.perSecond(counter.committed)
  const appendedPerSecond = lags.some(it => it.endOffset === null) ? null : rates.perSecond(counter.appended)
  const visibleLag = sumGroupLag(lags, uncommitted)
  const lag = hasHiddenTopics ? sumLags([visibleLag, unknownLag]) : visibleLag
  const growthPerSecond =
    committedPerSecond === null || appendedPerSecond === null ? null : appendedPerSecond - committedPerSecond
  return {
    uncommitted: uncommitted.length === 0 ? noLag.uncommitted : uncommitted,
    lag,
    // A lag is unknown either because an offset could not be read, or because the commit is past the end.
    isPartlyRead: lags.some(it => it.lag === null && it.recordsPastEnd === 0),
    lagMs: lag.kind === 'unknown' ? null : findHighestAgeMs(knownLags),
    worst: findHighestLag(knownLags),
    committedPerSecond,
    appendedPerSecond,
    growthPerSecond,
    secondsToCatchUp: secondsToCatchUp(lag, growthPerSecond),
    pastEnd: summarizePastEnd(lags),
    removed: sum(lags.map(it => it.removed)),
  }
}

function findHighestLag(lags: readonly PartitionLag[]): PartitionLag | undefined {
  let highest: PartitionLag | undefined
  for (const candidate of lags) if ((candidate.lag ?? 0) > (highest?.lag ?? -1)) highest = candidate
  return highest
}

/** Unknown if the age of one partition is unknown. */
export function findHighestAgeMs(knownLags: readonly Pick<PartitionLag, 'lagMs'>[]): number | null {
  if (knownLags.length === 0 || knownLags.some(it => it.lagMs === null)) return null
  return knownLags.reduce((highest, it) => Math.max(highest, it.lagMs ?? 0), 0)
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0)

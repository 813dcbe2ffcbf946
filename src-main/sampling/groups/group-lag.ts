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
/** A longer interval between two samples is a gap, unless sampling is always that slow. Even a slow cluster is polled every 30 s. */
const gapMinMs = 10_000

/** The totals of a group's last sample. */
export interface GroupTotals {
  /** When the group was last sampled; null before the first time. */
  readonly asOfMs: number | null
  /** The time since the sample before; Infinity if there was none. */
  readonly stepMs: number
  /** True if the sampler was serving other groups during that time, so that it is no gap. */
  readonly wasQueued: boolean
  /** The other partitions of its topics, unless they are empty. Their lag is unknown. */
  readonly uncommitted: readonly TopicPartition[]
  readonly lag: Lag
  /** True if the group could not be read the last time. `lags` then has the last known committed offsets. */
  readonly isStale: boolean
  /** True if the start or end offset of one of its partitions could not be read. */
  readonly isPartlyRead: boolean
  readonly lagMs: number | null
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
  readonly pastEnd: PastEnd | null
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
  #knownEnds = 0
  /** The net distance by which resets have moved the offsets. It is excluded from the consume rate. */
  #moved = 0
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
    const before = this.#now
    const sorted = committed.toSorted(comparePartitions)
    const earlier = sorted.map((it, row) => before.lags.find(it, row))
    const lags = sorted.map((it, row) => computePartitionLag(atMs, it, ends, findAppendedAtMs(before, earlier[row], it)))
    const hasOtherPartitions = !areSamePartitions(before.lags.partitions, lags)
    const partitions = hasOtherPartitions ? lags.map(ends.share ?? toTopicPartition) : before.lags.partitions
    if (hasOtherPartitions) this.#history.reorder(before.lags.partitions, partitions)
    const topics = hasOtherPartitions ? [...new Set(partitions.map(it => it.topic))] : before.topics
    const reset = this.#resets.between(earlier, lags, { fromMs: this.#readAtMs, toMs: atMs })
    this.#readAtMs = atMs
    this.#addToRates(atMs, lags, { hasOtherPartitions, reset, wasQueued: options.wasQueued === true })
    const uncommitted = findUncommitted(lags, ends).map(ends.share ?? toTopicPartition)
    const hasHiddenTopics = options.hiddenTopics?.some(topic => !topics.includes(topic)) === true
    const totals = { ...sumUp(lags, uncommitted, this.#rates, hasHiddenTopics), ...this.#describeStep(atMs, options) }
    const topicRates = topics.map((_, index) => this.#rates.perSecond(counter.firstTopic + index))
    const sample = this.#record(
      { ...noLag, ...totals, lags: new PartitionLags(partitions, lags), topics, topicRates, reset },
      lags,
      options,
    )
    return hasOtherPartitions ? undefined : sample
  }

  /** Adds a sample in which the committed offsets could not be read. */
  addFailure(atMs: number, options: LagSampleOptions = {}): void {
    const { lags: last, topics } = this.#now
    const lags = last.list().map(it => computePartitionLag(atMs, it, noEnds))
    const step = this.#describeStep(atMs, options)
    this.#record({ ...noLag, ...step, isStale: true, lags: new PartitionLags(last.partitions, lags), topics }, lags, options)
  }

  #describeStep(atMs: number, { wasQueued = false }: LagSampleOptions): Pick<GroupLag, 'asOfMs' | 'stepMs' | 'wasQueued'> {
    return { asOfMs: atMs, stepMs: atMs - (this.#now.asOfMs ?? Number.NEGATIVE_INFINITY), wasQueued }
  }

  #addToRates(
    atMs: number,
    lags: readonly PartitionLag[],
    change: { hasOtherPartitions: boolean; reset: OffsetReset | null; wasQueued: boolean },
  ): void {
    const { reset } = change
    // The first end offset of a partition does not show any growth yet.
    const knownEnds = lags.filter(it => it.endOffset !== null).length
    if (change.hasOtherPartitions || knownEnds !== this.#knownEnds) this.#rates = new RateWindow(rateWindowMs)
    this.#knownEnds = knownEnds
    if (reset !== null) {
      this.#moved += reset.forward - reset.back
      this.#rates.restartFrom(counter.firstTopic)
    }
    const byTopic = sumPositionsByTopic(lags)
    const appended = sum(lags.map(it => it.endOffset ?? it.offset))
    this.#rates.add(atMs, [sum(byTopic) - this.#moved, appended].concat(byTopic), change.wasQueued)
  }

  #record(now: GroupLag, lags: readonly PartitionLag[], { isThinned = false }: LagSampleOptions): LagSample {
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
    const recorded = isAfterGap ? { ...sample, gapSinceMs: previousMs } : sample
    this.#now = now
    this.#history.add(recorded, isThinned)
    return recorded
  }
}

export const createGroupLagTracker = (group: string, samplesMax: number): GroupLagTracker =>
  new GroupLagTracker(group, samplesMax)

/**
 * The groups of a large cluster are sampled in turn, so their time lag is only interpolated. They count as late from this time lag on,
 * which is two usual commit intervals.
 */
export const lateInTurnMs = 10_500

/** Whether a rarely sampled group is doing well. Its commits then tell nothing that is worth remembering for each partition. */
export const isKeepingUpInTurn = ({ wasQueued, stepMs, lagMs }: GroupTotals): boolean =>
  wasQueued && stepMs > closeSamplesMs && lagMs !== null && lagMs < lateInTurnMs

/** `previousStepMs` is the interval before this one, or Infinity if there was none. */
export function isSamplingGap(stepMs: number, previousStepMs: number): boolean {
  const usualMs = Number.isFinite(previousStepMs) ? previousStepMs : 0
  return stepMs > Math.min(gapAlwaysMs, Math.max(gapMinMs, 3 * usualMs))
}

const toTopicPartition = ({ topic, partition }: TopicPartition): TopicPartition => ({ topic, partition })

/** The time of the next record stays known for as long as the group stays before that record. */
function findAppendedAtMs({ asOfMs }: GroupLag, earlier: PartitionLag | undefined, { offset }: Committed): number | undefined {
  const isSameRecord = earlier?.offset === offset && earlier.isBehind && earlier.removed === 0
  return isSameRecord && earlier.lagMs !== null && asOfMs !== null ? asOfMs - earlier.lagMs : undefined
}

/** A share group keeps consuming past an unfinished record, so its position is derived from its lag. */
const findConsumedOffset = ({ offset, shareLag, endOffset }: PartitionLag): number =>
  shareLag === undefined || endOffset === null ? offset : Math.max(offset, endOffset - shareLag)

/** Returns one sum for each topic. `lags` is sorted by topic. */
function sumPositionsByTopic(lags: readonly PartitionLag[]): number[] {
  const sums: number[] = []
  let topic: string | undefined
  for (const lag of lags) {
    if (lag.topic !== topic) sums.push(0)
    topic = lag.topic
    sums[sums.length - 1] = (sums.at(-1) ?? 0) + findConsumedOffset(lag)
  }
  return sums
}

function sumUp(
  lags: readonly PartitionLag[],
  uncommitted: readonly TopicPartition[],
  rates: RateWindow,
  hasHiddenTopics: boolean,
): Partial<GroupTotals> {
  const known = lags.filter(it => it.lag !== null)
  const committedPerSecond = rates.perSecond(counter.committed)
  const appendedPerSecond = lags.some(it => it.endOffset === null) ? null : rates.perSecond(counter.appended)
  const visibleLag = sumGroupLag(lags, uncommitted)
  const lag = hasHiddenTopics ? sumLags([visibleLag, unknownLag]) : visibleLag
  const growthPerSecond =
    committedPerSecond === null || appendedPerSecond === null ? null : appendedPerSecond - committedPerSecond
  return {
    uncommitted: uncommitted.length === 0 ? noLag.uncommitted : uncommitted,
    lag,
    isPartlyRead: lags.some(it => it.lag === null && it.recordsPastEnd === 0),
    lagMs: lag.kind === 'unknown' ? null : findHighestAgeMs(known),
    worst: findHighestLag(known),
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
export function findHighestAgeMs(known: readonly Pick<PartitionLag, 'lagMs'>[]): number | null {
  if (known.length === 0 || known.some(it => it.lagMs === null)) return null
  return known.reduce((highest, it) => Math.max(highest, it.lagMs ?? 0), 0)
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0)

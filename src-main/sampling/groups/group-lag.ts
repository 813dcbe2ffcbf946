// Turns successive samples of a group's committed offsets and its topics' end offsets into its lag, rates and recent history.
// Example: in 10 s, the committed offsets advance by 800 and the end offsets by 1,000 → 80 committed and 100 appended per second, so the
// lag grows by 20 per second. `lag` counts records, and `lagMs` (the time lag) is the age of the oldest unconsumed record.
// The samples come from the sampler, which polls the cluster. In a large cluster, it cannot poll all groups at once, so they take turns.
import type { PartitionOffset } from '../../../broker-core/client/admin/admin-types.ts'
import { type TopicPartition, comparePartitions } from '../../../broker-core/kafka/model/ids.ts'
import {
  combineTimeLags,
  type Lag,
  pickTimeLag,
  secondsToCatchUp,
  sumLags,
  type TimeLag,
  unknownLag,
} from '../../contract/lag.ts'
import type { LagHistory, LagSample, PastEnd, Stall } from '../../contract/views/groups.ts'
import { LiveHistory } from '../live-history.ts'
import { MissedPollFilter } from '../missed-polls.ts'
import { closeSamplesMs } from '../offset-history.ts'
import { type OffsetJump, type OffsetReset, ResetDetector } from './offset-resets.ts'
import { computePartitionLag, findUncommitted, type PartitionLogs } from './compute-lag.ts'
import { GroupRateMeter } from './group-rates.ts'
import { type PartitionLag, PartitionLags, summarizePastEnd, sumGroupLag } from './partition-lag.ts'
import { areSamePartitions } from './partition-rows.ts'
import type { Committed } from '../polling/probe.ts'
import type { PartitionStall } from '../progress/partition-waits.ts'
import { GroupProgress, isRebalancing, type OffsetSample } from '../progress/progress.ts'
import { certainGapMs } from '../rate-window.ts'

/** A shorter interval between two samples never counts as a gap in the sampling. */
const gapMinMs = 10_000

/** The totals of a group's last sample. */
export interface GroupTotals extends TimeLag {
  /** When the group was last sampled; null before the first time. */
  readonly asOfMs: number | null
  /** The time between the last two samples; Infinity until there are two. */
  readonly stepMs: number
  /** True if the group spent `stepMs` waiting for its turn, as in a large cluster. A long interval is then expected. */
  readonly wasQueued: boolean
  /** The non-empty partitions of its topics that have no committed offset. Their lag is unknown. */
  readonly uncommitted: readonly TopicPartition[]
  readonly lag: Lag
  /** True if the group could not be read the last time. Its partitions then keep their last known committed offsets. */
  readonly isStale: boolean
  /** True if the start or end offset of one of its partitions could not be read. */
  readonly isPartlyRead: boolean
  /** How many more partitions could not be read than in the group's most complete sample. */
  readonly missedPartitions: number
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
  /** When the committed offsets were requested. Default: the time of the sample. */
  readonly requestedAtMs?: number
  /** True if the sampler has been serving other groups since the previous sample. */
  readonly wasQueued?: boolean
  /** Whether the recent history keeps fewer samples, to save memory. */
  readonly keepsFewerSamples?: boolean
  /** Assigned topics that this user may not describe. Kafka leaves their offsets out without an error. */
  readonly hiddenTopics?: readonly string[]
  readonly listed?: Pick<OffsetSample, 'state' | 'coordinatorId'>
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
  missedPartitions: 0,
  lagMs: null,
  lagMsAtLeast: undefined,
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

/** `PartitionLogs` looks up each partition's end offset, and its earlier end offsets. This one knows none of them. */
const unknownLogs: PartitionLogs = { end: () => undefined, history: () => undefined }

const stableGroup = { state: 'Stable', coordinatorId: null }
const noStalls: readonly PartitionStall[] = []

/** The history of one group: its current lag, its rates, its recent samples, and the progress of its commits. */
export class GroupLagTracker {
  readonly #group: string
  readonly #history: LiveHistory
  readonly #resets = new ResetDetector()
  readonly #rates = new GroupRateMeter()
  readonly #missedPolls = new MissedPollFilter()
  #current = noLag
  #listed: NonNullable<LagSampleOptions['listed']> = stableGroup
  #endedStalls = noStalls
  /** To save memory, a large cluster has none for its healthy groups. */
  progress: GroupProgress | undefined
  #fewestUnreadPartitions = Number.POSITIVE_INFINITY
  /** When the committed offsets were last read. */
  #offsetsReadAtMs = 0
  /** When those offsets were requested. They may have changed at any time since. */
  offsetsRequestedAtMs = 0
  /** The time of the last sample in which a commit had advanced an offset. */
  advancedAtMs = 0

  constructor(group: string, samplesMax: number) {
    this.#group = group
    this.#history = new LiveHistory(samplesMax)
  }

  get now(): GroupLag {
    return this.#current
  }

  /** The recent samples. `partitions` remains the same array as long as the group has the same partitions. */
  get history(): LagHistory {
    return {
      group: this.#group,
      partitions: this.#current.lags.partitions,
      samples: this.#history.listSamples(),
      restartsAtMs: [],
    }
  }

  /** The newest sample of `history`. */
  get latest(): LagSample | undefined {
    return this.#history.latest
  }

  get partitionCount(): number {
    return this.#current.lags.partitions.length
  }

  /** Returns the recent samples without their lags per partition. For a rarely sampled group, they reach further back than `history`. */
  listTotals(): readonly Omit<LagSample, 'lags'>[] {
    return this.#history.listTotals()
  }

  /** The recent offset resets, and the cases in which retention overtook a committed offset. Oldest first. */
  get jumps(): readonly OffsetJump[] {
    return this.#resets.jumps
  }

  /** Undefined until the offsets have been read. */
  ensureProgress(): GroupProgress | undefined {
    if (this.progress === undefined) this.#addProgress(this.#current.lags.list())
    return this.progress
  }

  /** `estimate` has the group's past, up to one of its samples. */
  beginWith(estimate: GroupProgress): void {
    const sample = this.#toOffsetSample(this.#current.lags.list())
    if (sample !== undefined) estimate.add({ ...sample, wasQueued: true })
    this.progress?.beginWith(estimate)
  }

  listOpenStalls(): Stall[] {
    return this.progress?.listStalls().map(it => ({ group: this.#group, ...it })) ?? []
  }

  /** Returns each stall once. */
  takeEndedStalls(): Stall[] {
    const stalls = this.#endedStalls.map(it => ({ group: this.#group, ...it }))
    this.#endedStalls = noStalls
    return stalls
  }

  #toOffsetSample(partitions: readonly PartitionLag[]): OffsetSample | undefined {
    const { asOfMs: atMs, isStale, lags, reset, wasQueued } = this.#current
    if (atMs === null || isStale) return undefined
    const { state, coordinatorId } = this.#listed
    return { atMs, state, coordinatorId, partitions, partitionIds: lags.partitions, isReset: reset !== null, wasQueued }
  }

  #addProgress(lags: readonly PartitionLag[]): void {
    const sample = this.#toOffsetSample(lags)
    if (sample === undefined) return
    this.progress ??= new GroupProgress()
    const ended = this.progress.add(sample)
    if (ended.length > 0) this.#endedStalls = [...this.#endedStalls.slice(-lags.length), ...ended]
  }

  /** Announces offsets that the app is about to set. Otherwise, a jump forward would look like consumption. */
  expectReset(targets: readonly PartitionOffset[]): void {
    this.#resets.expect(targets)
  }

  /**
   * Adds a sample, and returns its history entry. Returns undefined if the group's partitions have changed. The lags in all earlier
   * entries have then been rearranged, so the caller must read the whole `history` again.
   */
  add(atMs: number, committed: readonly Committed[], logs: PartitionLogs, options: LagSampleOptions = {}): LagSample | undefined {
    const { lags, previousLags } = this.#computePartitionLags(atMs, committed, logs)
    const havePartitionsChanged = !areSamePartitions(this.#current.lags.partitions, lags)
    // While the partitions are unchanged, both arrays are reused, so that callers can compare them by identity.
    const partitions = havePartitionsChanged ? internPartitions(lags, logs) : this.#current.lags.partitions
    const topics = havePartitionsChanged ? [...new Set(partitions.map(it => it.topic))] : this.#current.topics
    if (havePartitionsChanged) this.#history.reorder(this.#current.lags.partitions, partitions)

    const times = { sinceMs: this.offsetsRequestedAtMs, fromMs: this.#offsetsReadAtMs, toMs: atMs }
    const reset = this.#resets.compareSamples(previousLags, lags, times)
    this.offsetsRequestedAtMs = options.requestedAtMs ?? atMs
    this.#offsetsReadAtMs = atMs
    if (reset === null && lags.some((it, index) => it.offset > (previousLags[index]?.offset ?? it.offset)))
      this.advancedAtMs = atMs

    this.#rates.add(atMs, lags, { havePartitionsChanged, reset, wasQueued: options.wasQueued === true })

    const uncommitted = internPartitions(findUncommitted(lags, logs), logs)
    const { hiddenTopics = [] } = options
    const hasHiddenTopics = hiddenTopics.some(topic => !topics.includes(topic))
    const unreadPartitions = lags.filter(isUnread).length
    // A sample without commits says nothing about which partitions can be read.
    if (lags.length > 0) this.#fewestUnreadPartitions = Math.min(this.#fewestUnreadPartitions, unreadPartitions)
    const groupLag: GroupLag = {
      ...noLag,
      ...computeTotals(lags, uncommitted, this.#rates, hasHiddenTopics),
      ...this.#describeStep(atMs, options),
      missedPartitions: this.#countMissed(unreadPartitions),
      lags: new PartitionLags(partitions, lags),
      topics,
      topicRates: topics.map((_, index) => this.#rates.committedPerSecondIn(index)),
      reset,
    }
    const sample = this.#storeSample(groupLag, lags, options)
    this.#listed = options.listed ?? stableGroup
    const isWorthFollowing = !isHealthyAndRarelySampled(groupLag) || isRebalancing(this.#listed.state)
    if (isWorthFollowing || this.progress !== undefined) this.#addProgress(lags)
    if (!isWorthFollowing) this.progress = undefined
    return havePartitionsChanged ? undefined : sample
  }

  /** Adds a sample in which the committed offsets could not be read. */
  addFailure(atMs: number, options: LagSampleOptions = {}): void {
    const { lags: lastLags, topics } = this.#current
    // Each partition keeps its last committed offset. Without an end offset, its lag becomes unknown.
    const lags = lastLags.list().map(it => computePartitionLag(atMs, it, unknownLogs))
    const step = this.#describeStep(atMs, options)
    const groupLag: GroupLag = {
      ...noLag,
      ...step,
      isStale: true,
      missedPartitions: this.#countMissed(lags.length),
      lags: new PartitionLags(lastLags.partitions, lags),
      topics,
    }
    this.#storeSample(groupLag, lags, options)
  }

  #countMissed(unreadPartitions: number): number {
    return Math.max(0, unreadPartitions - this.#fewestUnreadPartitions)
  }

  /** Returns two parallel lists, sorted by partition: the new lags, and the lags of the same partitions in the previous sample. */
  #computePartitionLags(atMs: number, committed: readonly Committed[], logs: PartitionLogs) {
    const previous = this.#current
    const sortedOffsets = committed.toSorted(comparePartitions)
    // A partition usually has the same index as in the previous sample, so `find` checks that index first.
    const previousLags = sortedOffsets.map((offset, likelyIndex) => previous.lags.find(offset, likelyIndex))
    const lags = sortedOffsets.map(offset => computePartitionLag(atMs, offset, logs))
    return { lags, previousLags }
  }

  #describeStep(atMs: number, { wasQueued = false }: LagSampleOptions): Pick<GroupLag, 'asOfMs' | 'stepMs' | 'wasQueued'> {
    return { asOfMs: atMs, stepMs: atMs - (this.#current.asOfMs ?? Number.NEGATIVE_INFINITY), wasQueued }
  }

  /** Makes this the current lag, and adds it to the history. */
  #storeSample(groupLag: GroupLag, lags: readonly PartitionLag[], { keepsFewerSamples = false }: LagSampleOptions): LagSample {
    const { asOfMs: previousMs, stepMs: previousStepMs } = this.#current
    // A chart must not draw a line across an interruption, such as the computer's sleep.
    const isAfterGap = previousMs !== null && !groupLag.wasQueued && isSamplingGap(groupLag.stepMs, previousStepMs)
    const atMs = groupLag.asOfMs as number
    const lag = this.#missedPolls.filter(atMs, groupLag.lag, groupLag.missedPartitions)
    const sample = {
      atMs,
      lag,
      ...pickTimeLag(lag.kind === 'unknown' ? noLag : groupLag),
      committedPerSecond: groupLag.committedPerSecond,
      appendedPerSecond: groupLag.appendedPerSecond,
      lags: lags.map(it => it.lag),
    }
    const storedSample = isAfterGap ? { ...sample, gapSinceMs: previousMs } : sample
    this.#current = groupLag
    this.#history.add(storedSample, keepsFewerSamples)
    return storedSample
  }
}

export const createGroupLagTracker = (group: string, samplesMax: number): GroupLagTracker =>
  new GroupLagTracker(group, samplesMax)

/**
 * In a large cluster, the groups take turns being sampled, so their time lag is only an estimate. Such a group may be falling behind once
 * its time lag exceeds two of the usual 5 s commit intervals.
 */
export const fallingBehindLagMs = 10_500

/** Whether a group is rarely sampled, because it must wait for its turn, and has a small time lag. Such a group counts as healthy. */
function isHealthyAndRarelySampled({ wasQueued, stepMs, lagMs }: GroupTotals): boolean {
  const isRarelySampled = wasQueued && stepMs > closeSamplesMs
  return isRarelySampled && lagMs !== null && lagMs < fallingBehindLagMs
}

/**
 * Whether the interval between two samples shows that sampling was interrupted. A slow cluster is polled less often, so the interval is
 * compared with the one before it (`previousStepMs`, or Infinity if there was none).
 */
export function isSamplingGap(stepMs: number, previousStepMs: number): boolean {
  const usualMs = Number.isFinite(previousStepMs) ? previousStepMs : 0
  const isUnusuallyLong = stepMs > gapMinMs && stepMs > 3 * usualMs
  return isUnusuallyLong || stepMs > certainGapMs
}

/** Where possible, all groups share one object per partition, which saves memory. */
const internPartitions = (partitions: readonly TopicPartition[], { intern }: PartitionLogs): TopicPartition[] =>
  partitions.map(intern ?? toTopicPartition)

const toTopicPartition = ({ topic, partition }: TopicPartition): TopicPartition => ({ topic, partition })

/** A lag is unknown either because an offset could not be read, or because the commit is past the end. */
const isUnread = ({ lag, recordsPastEnd }: PartitionLag): boolean => lag === null && recordsPastEnd === 0

function computeTotals(
  lags: readonly PartitionLag[],
  uncommitted: readonly TopicPartition[],
  rates: GroupRateMeter,
  hasHiddenTopics: boolean,
): Partial<GroupTotals> {
  const knownLags = lags.filter(it => it.lag !== null)
  const { committedPerSecond } = rates
  const appendedPerSecond = lags.some(it => it.endOffset === null) ? null : rates.appendedPerSecond
  const visibleLag = sumGroupLag(lags, uncommitted)
  // The lag in a topic that the user may not describe is unknown, so the total is then only a lower bound.
  const lag = hasHiddenTopics ? sumLags([visibleLag, unknownLag]) : visibleLag
  const growthPerSecond =
    committedPerSecond === null || appendedPerSecond === null ? null : appendedPerSecond - committedPerSecond
  return {
    uncommitted: uncommitted.length === 0 ? noLag.uncommitted : uncommitted,
    lag,
    isPartlyRead: lags.some(isUnread),
    ...combineTimeLags(lag, knownLags),
    worst: findHighestLag(knownLags),
    committedPerSecond,
    appendedPerSecond,
    growthPerSecond,
    secondsToCatchUp: secondsToCatchUp(lag, growthPerSecond),
    pastEnd: summarizePastEnd(lags),
    removed: lags.reduce((sum, it) => sum + it.removed, 0),
  }
}

function findHighestLag(lags: readonly PartitionLag[]): PartitionLag | undefined {
  let highest: PartitionLag | undefined
  for (const candidate of lags) if (highest === undefined || (candidate.lag ?? 0) > (highest.lag ?? 0)) highest = candidate
  return highest
}

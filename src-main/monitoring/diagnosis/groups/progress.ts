// Tracks how a group's committed offsets move from sample to sample, to tell how long records wait and how often it commits.
// A "wait" lasts from the first sample that shows lag at an offset until the next commit. Example: samples at 0 s, 1 s and 5 s show
// offset 10 without lag, offset 10 with lag, and offset 30. That is a wait of 4 s.
// A commit leaves a "backlog" if it does not cover the records that were already there when its wait began.
// A "gap" is a time in which the group was not observed. Waits start again after a gap, an offset reset or a change of the group's
// state, and during a rebalance.
import { comparePartitions, type TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { closeSamplesMs } from '../../../sampling/offset-history.ts'
import { noWaits, type PartitionProgress, ProgressRows, type Wait } from './progress-rows.ts'

export type { PartitionProgress, Wait }

/** The offsets of a group at one point in time. */
export interface OffsetSample {
  readonly atMs: number
  readonly state: string
  readonly coordinatorId: number | null
  readonly partitions: readonly SampledPartition[]
  /** Whether the offsets were reset since the previous sample. */
  readonly isReset?: boolean
  /**
   * In a large cluster, groups are sampled in turn. True if this one has been waiting for its turn since the previous sample. A long
   * interval is then expected, and is no gap.
   */
  readonly wasQueued?: boolean
  /**
   * An optimization for callers whose `partitions` are already sorted: the same list without the offsets. It is stored as it is,
   * which saves sorting and copying the list for each sample.
   */
  readonly partitionIds?: readonly TopicPartition[]
}

interface SampledPartition extends TopicPartition {
  readonly offset: number
  readonly lag: number | null
}

/** The sums of the committed offsets and of the end offsets over all partitions. */
interface Totals {
  readonly atMs: number
  readonly committed: number
  readonly end: number
}

/** The interval between two samples. */
interface Step {
  readonly atMs: number
  readonly previousMs: number
  /** True if the sampler was busy with other groups during the interval. */
  readonly wasQueued: boolean
}

interface SampleSummary {
  readonly totals: Totals
  /** True if any offset has advanced since the previous sample. */
  readonly hasCommitted: boolean
  /** True if this sample and the previous one have the same partitions, all with known end offsets. Only then do they give rates. */
  readonly isComparable: boolean
}

/** A longer interval between two samples is a gap, unless sampling is always that slow. */
const gapMinMs = 10_000
/** Each partition keeps this many of its latest waits. */
const waitsMax = 8
/** A commit may miss this many records without leaving a backlog, because they can still be on their way to the consumer. */
export const fewRecords = 10
/** Consume and produce rates are averaged over this time. */
const ratesOverMs = 30_000
/** A group that commits rarely gets its rates from this many totals, however old they are. */
const totalsMin = 3
const noRows = new ProgressRows([])

export const isRebalancing = (state: string): boolean => /Rebalance|Assigning|Reconciling/.test(state)

/** A streams group gets no tasks while topics are missing or have the wrong number of partitions. */
export const isNotReady = (state: string): boolean => state === 'NotReady'

/** Tracks a group's progress across samples. Time in which it was not sampled, or could not consume, does not count. */
export class GroupProgress {
  /** The progress of each partition, one row each. */
  #rows = noRows
  /** The totals at the recent commits, oldest first, from which the rates are computed. */
  #totals: Totals[] = []
  #lastSample: Omit<OffsetSample, 'partitions'> | undefined
  /** The interval between the last two samples. */
  #stepMs = Number.POSITIVE_INFINITY
  /** The time of the first sample. */
  startedMs: number | undefined
  /** Since when the group has been sampled without a gap, at the same coordinator. */
  watchedSinceMs = 0
  /** Since when the group has been in its current state, such as Stable, without a gap in sampling or an offset reset. */
  inStateSinceMs = 0
  /** The number of samples since `inStateSinceMs` in which an offset advanced. */
  commits = 0

  get lastMs(): number | undefined {
    return this.#lastSample?.atMs
  }

  get state(): string | undefined {
    return this.#lastSample?.state
  }

  of(partition: TopicPartition): Readonly<PartitionProgress> | undefined {
    return this.#rows.find(partition)
  }

  add({ partitions, partitionIds, ...sample }: OffsetSample): void {
    const { atMs } = sample
    this.startedMs ??= atMs
    const step: Step = { atMs, previousMs: this.#lastSample?.atMs ?? atMs, wasQueued: sample.wasQueued === true }
    const { isInterrupted } = this.#updateGroupState(sample)
    const isSorted = partitionIds !== undefined
    const sortedPartitions = isSorted ? partitions : partitions.toSorted(comparePartitions)
    const previousRows = this.#rows
    this.#rows = new ProgressRows(partitionIds ?? sortedPartitions)
    const summary = this.#fillRows(sortedPartitions, previousRows, step, isInterrupted)
    if (summary.hasCommitted) this.commits += 1
    this.#addTotals(summary)
  }

  /** Writes the new progress of each partition. It sums them up in the same pass, because there may be 100,000 partitions. */
  #fillRows(
    partitions: readonly SampledPartition[],
    previousRows: ProgressRows,
    step: Step,
    isInterrupted: boolean,
  ): SampleSummary {
    const totals = { atMs: step.atMs, committed: 0, end: 0 }
    let hasCommitted = false
    let isComparable = !isInterrupted && previousRows.size === partitions.length
    for (const [row, partition] of partitions.entries()) {
      // The partition has usually been in the same row before, so the search starts there.
      const previous = previousRows.find(partition, row)
      const isContinuous = previous !== undefined && !isInterrupted && partition.offset >= previous.offset
      const hasAdvanced = isContinuous && partition.offset > previous.offset
      const areBothEndsKnown = isContinuous && previous.isEndKnown && partition.lag !== null
      hasCommitted ||= hasAdvanced
      isComparable &&= areBothEndsKnown

      const progress = isContinuous ? previous : restartProgress(partition, previous)
      applySampleInPlace(progress, partition, step)
      this.#rows.write(row, progress)
      totals.committed += progress.offset
      totals.end += progress.end
    }
    return { totals, hasCommitted, isComparable }
  }

  /** Restarts the partition's wait, because the group could not have consumed from it until now. */
  restartWait(partition: TopicPartition, atMs: number): void {
    this.#rows.update(partition, it => (it.waitingSinceMs === null ? it : { ...it, waitingSinceMs: atMs, wasBlocked: true }))
  }

  /** Notes that the committed offset is known to be followed by a record, and not only by a transaction marker. */
  confirmRecord(partition: TopicPartition): void {
    this.#rows.update(partition, it => ({ ...it, isRecordConfirmed: true }))
  }

  /** Records per second from commit to commit; undefined before the first. */
  rates(): { readonly consumed: number; readonly produced: number } | undefined {
    const first = this.#totals[0]
    const last = this.#totals.at(-1)
    if (first === undefined || last === undefined || last.atMs <= first.atMs) return undefined
    const seconds = (last.atMs - first.atMs) / 1_000
    return { consumed: (last.committed - first.committed) / seconds, produced: Math.max(0, last.end - first.end) / seconds }
  }

  /** Updates the fields that describe the group as a whole. `isInterrupted` means that the waits of all partitions must start again. */
  #updateGroupState(sample: Omit<OffsetSample, 'partitions'>): { readonly isInterrupted: boolean } {
    const previousSample = this.#lastSample
    const stepMs = sample.atMs - (previousSample?.atMs ?? Number.NEGATIVE_INFINITY)
    const isGap = this.#isGapBefore(sample, stepMs)
    this.#lastSample = sample
    this.#stepMs = stepMs
    if (isGap) this.watchedSinceMs = sample.atMs
    const startsNewState = isGap || sample.isReset === true || previousSample?.state !== sample.state
    if (startsNewState) {
      this.inStateSinceMs = sample.atMs
      this.commits = 0
    }
    return { isInterrupted: startsNewState || isRebalancing(sample.state) }
  }

  /** Whether something may have gone unobserved since the last sample. That is also true of the first sample. */
  #isGapBefore({ coordinatorId, wasQueued }: Omit<OffsetSample, 'partitions'>, stepMs: number): boolean {
    const hasNewCoordinator = this.#lastSample?.coordinatorId !== coordinatorId
    const hasClockGoneBack = stepMs < 0
    const isLate = wasQueued !== true && stepMs > Math.max(gapMinMs, 3 * this.#stepMs)
    return hasNewCoordinator || hasClockGoneBack || isLate
  }

  /** Keeps the totals at each commit. The list starts again if they are not comparable, or if idle time would lower the rates. */
  #addTotals({ totals, hasCommitted, isComparable }: SampleSummary): void {
    const { atMs } = totals
    const measureAgeMs = (earlier: Totals | undefined) => atMs - (earlier?.atMs ?? atMs)
    const hasNoLag = totals.committed === totals.end
    const isIdle = !hasCommitted && hasNoLag && measureAgeMs(this.#totals.at(-1)) > gapMinMs
    if (!isComparable || isIdle) this.#totals = [totals]
    else if (hasCommitted) this.#totals.push(totals)
    while (this.#totals.length > totalsMin && measureAgeMs(this.#totals[0]) > ratesOverMs) this.#totals.shift()
  }
}

/** Starts the progress of a partition that is new, was interrupted or was reset to an earlier offset. Only its past waits are kept. */
const restartProgress = ({ offset }: SampledPartition, previous: PartitionProgress | undefined): PartitionProgress => ({
  offset,
  end: offset,
  isEndKnown: false,
  waitingSinceMs: null,
  endAtWaitStart: offset,
  isRecordConfirmed: false,
  wasBlocked: false,
  waits: previous?.waits ?? noWaits,
  lastCommitMs: null,
  producedMs: null,
  backlogSinceMs: null,
  lastBacklogCommitMs: null,
})

/** Updates `progress` with the partition's offsets in a new sample. */
function applySampleInPlace(progress: PartitionProgress, { offset, lag }: SampledPartition, step: Step): void {
  const { atMs } = step
  // While the lag is unknown, the end offset is assumed not to have moved.
  const end = lag === null ? Math.max(offset, progress.end) : offset + lag
  // The first known end offset is only a starting point. It must not look as if records had been produced.
  if (!progress.isEndKnown) {
    progress.end = end
    progress.endAtWaitStart = end
    progress.isEndKnown = lag !== null
  }
  if (offset > progress.offset) applyCommitInPlace(progress, offset, step)
  const previousEnd = progress.end
  const hasEndGrown = end > previousEnd
  if (hasEndGrown) progress.producedMs = atMs
  progress.offset = offset
  progress.end = end

  const isCaughtUp = end === offset
  // A lag of one may have been only a transaction marker, which some clients never commit. So the wait starts again when more arrives.
  const mayHaveBeenMarker = !progress.isRecordConfirmed && previousEnd === offset + 1
  const startsWaiting = progress.waitingSinceMs === null || (mayHaveBeenMarker && hasEndGrown)
  if (isCaughtUp) {
    progress.waitingSinceMs = null
    progress.backlogSinceMs = null
  } else if (startsWaiting) {
    progress.waitingSinceMs = atMs
    progress.endAtWaitStart = end
  }
}

/** Records in `progress` the wait that a commit ends, and whether the commit has left a backlog. */
function applyCommitInPlace(progress: PartitionProgress, offset: number, step: Step): void {
  const { atMs } = step
  const wait = measureWait(progress, step)
  if (wait !== undefined) progress.waits = progress.waits.slice(-(waitsMax - 1)).concat(wait)
  const leavesBacklog = progress.waitingSinceMs !== null && offset + fewRecords < progress.endAtWaitStart
  progress.backlogSinceMs = leavesBacklog ? (progress.backlogSinceMs ?? atMs) : null
  if (leavesBacklog) progress.lastBacklogCommitMs = atMs
  progress.lastCommitMs = atMs
  progress.waitingSinceMs = null
  progress.isRecordConfirmed = false
  progress.wasBlocked = false
}

/** Returns how long records waited for the commit that this step shows, or undefined if the samples don't tell. */
function measureWait({ waitingSinceMs }: PartitionProgress, { atMs, previousMs, wasQueued }: Step): Wait | undefined {
  const fromMs = waitingSinceMs ?? atMs
  const areSamplesFarApart = wasQueued && atMs - previousMs > closeSamplesMs
  if (!areSamplesFarApart) return { fromMs, untilMs: atMs }
  // The commit may have come at any time between the two samples, so only the wait up to the earlier one is certain.
  return previousMs > fromMs ? { fromMs, untilMs: previousMs } : undefined
}

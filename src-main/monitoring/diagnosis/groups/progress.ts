// Tracks how a group's committed offsets move from sample to sample, to tell how long records wait and how often it commits.
// A "wait" runs from the first sample in which a partition has lag at its committed offset, until the next commit.
// Example: samples at 0 s, 1 s and 5 s show offset 10 without lag, offset 10 with lag, and offset 30. That records a wait of 4 s.
// All waits start again after a gap in sampling, an offset reset or a change of the group's state, and during a rebalance.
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
  /** True if the sampler has been serving other groups since the previous sample, so that a long interval is no gap. */
  readonly wasQueued?: boolean
  /** The topic and number of each of `partitions`, given only if those are sorted. Sharing this list saves a copy for each sample. */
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

/** A longer interval between two samples is a gap, unless sampling is always that slow. */
const gapMinMs = 10_000
const waitsMax = 8
/** This many records may be in flight when a consumer commits. */
export const fewRecords = 10
const ratesOverMs = 30_000
const noRows = new ProgressRows([])

export const isRebalancing = (state: string): boolean => /Rebalance|Assigning|Reconciling/.test(state)

/** A streams group gets no tasks while topics are missing or have the wrong number of partitions. */
export const isNotReady = (state: string): boolean => state === 'NotReady'

/** Tracks a group's progress across samples. Time in which it was not sampled, or could not consume, does not count. */
export class GroupProgress {
  /** The progress of each partition, one row each. */
  #rows = noRows
  /** The totals at each commit of the last 30 s, or at the last three commits. */
  #totals: Totals[] = []
  #lastSample: Omit<OffsetSample, 'partitions'> | undefined
  /** The interval between the last two samples. */
  #stepMs = Number.POSITIVE_INFINITY
  /** The time of the first sample. */
  startedMs: number | undefined
  /** Since when the group has been sampled without a gap, at the same coordinator. */
  watchedSinceMs = 0
  /** Like `watchedSinceMs`, but also restarts when the group's state changes or its offsets are reset. */
  settledSinceMs = 0
  /** The number of samples since `settledSinceMs` in which an offset advanced. */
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
    const isInterrupted = this.#beginSample(sample)
    const isSorted = partitionIds !== undefined
    const sortedPartitions = isSorted ? partitions : partitions.toSorted(comparePartitions)
    const previousRows = this.#rows
    this.#rows = new ProgressRows(partitionIds ?? sortedPartitions)

    const totals = { atMs, committed: 0, end: 0 }
    let hasCommitted = false
    // Rates can be computed only between totals that cover the same partitions, all with known end offsets.
    let areTotalsComparable = !isInterrupted && previousRows.size === partitions.length
    for (const [row, partition] of sortedPartitions.entries()) {
      // The partition has usually been in the same row before, so the search starts there.
      const previous = previousRows.find(partition, row)
      const isContinuous = previous !== undefined && !isInterrupted && partition.offset >= previous.offset
      if (isContinuous && partition.offset > previous.offset) hasCommitted = true
      if (!isContinuous || !previous.isEndKnown || partition.lag === null) areTotalsComparable = false

      const progress = isContinuous ? previous : restartProgress(partition, previous)
      advance(progress, partition, step)
      this.#rows.write(row, progress)
      totals.committed += progress.offset
      totals.end += progress.end
    }
    if (hasCommitted) this.commits += 1
    this.#addTotals(totals, hasCommitted, areTotalsComparable)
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

  /**
   * Makes this the last sample. Returns true if the waits must start again: after a gap, a reset or a change of state, or in a
   * rebalance.
   */
  #beginSample(sample: Omit<OffsetSample, 'partitions'>): boolean {
    const previousSample = this.#lastSample
    const stepMs = sample.atMs - (previousSample?.atMs ?? Number.NEGATIVE_INFINITY)
    const isLate = sample.wasQueued !== true && stepMs > Math.max(gapMinMs, 3 * this.#stepMs)
    const isGap = previousSample?.coordinatorId !== sample.coordinatorId || stepMs < 0 || isLate
    this.#lastSample = sample
    this.#stepMs = stepMs
    if (isGap) this.watchedSinceMs = sample.atMs
    const isSettled = !isGap && sample.isReset !== true && previousSample.state === sample.state
    if (isSettled) return isRebalancing(sample.state)
    this.settledSinceMs = sample.atMs
    this.commits = 0
    return true
  }

  /** Keeps the totals at each commit. The list starts again if they are not comparable, or if idle time would lower the rates. */
  #addTotals(totals: Totals, hasCommitted: boolean, isComparable: boolean): void {
    const { atMs } = totals
    const isIdle = !hasCommitted && totals.committed === totals.end && atMs - (this.#totals.at(-1)?.atMs ?? atMs) > gapMinMs
    if (!isComparable || isIdle) this.#totals = [totals]
    else if (hasCommitted) this.#totals.push(totals)
    while (this.#totals.length > 3 && atMs - (this.#totals[0]?.atMs ?? atMs) > ratesOverMs) this.#totals.shift()
  }
}

/** For a new partition, and after an interruption or a reset to an earlier offset. Only the recorded waits remain valid. */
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

/** The interval between two samples. */
interface Step {
  readonly atMs: number
  readonly previousMs: number
  readonly wasQueued: boolean
}

/** Updates `progress` in place with the partition's offsets in a new sample. */
function advance(progress: PartitionProgress, { offset, lag }: SampledPartition, step: Step): void {
  const { atMs } = step
  // While the lag is unknown, the end offset is assumed not to have moved.
  const end = lag === null ? Math.max(offset, progress.end) : offset + lag
  // The first known end offset is only a starting point. It must not look as if records had been produced.
  if (!progress.isEndKnown) {
    progress.end = end
    progress.endAtWaitStart = end
    progress.isEndKnown = lag !== null
  }
  if (offset > progress.offset) noteCommit(progress, offset, step)
  // A lag of one may have been only a transaction marker, so the wait starts again when more arrives.
  const mayHaveBeenMarker = !progress.isRecordConfirmed && progress.end === offset + 1 && end > progress.end
  if (end > progress.end) progress.producedMs = atMs
  progress.offset = offset
  progress.end = end
  if (end === offset) {
    progress.waitingSinceMs = null
    progress.backlogSinceMs = null
  } else if (progress.waitingSinceMs === null || mayHaveBeenMarker) {
    progress.waitingSinceMs = atMs
    progress.endAtWaitStart = end
  }
}

/** Updates `progress` in place for a commit: records the wait that it ends, and whether it has left a backlog. */
function noteCommit(progress: PartitionProgress, offset: number, { atMs, previousMs, wasQueued }: Step): void {
  // Between distant samples, the commit may have come at any time. Only the part of the wait that samples have shown counts.
  const isDistant = wasQueued && atMs - previousMs > closeSamplesMs
  const wait = { fromMs: progress.waitingSinceMs ?? atMs, untilMs: isDistant ? previousMs : atMs }
  if (!isDistant || wait.untilMs > wait.fromMs) progress.waits = progress.waits.slice(-(waitsMax - 1)).concat(wait)
  const leavesBacklog = progress.waitingSinceMs !== null && offset + fewRecords < progress.endAtWaitStart
  progress.backlogSinceMs = leavesBacklog ? (progress.backlogSinceMs ?? atMs) : null
  if (leavesBacklog) progress.lastBacklogCommitMs = atMs
  progress.lastCommitMs = atMs
  progress.waitingSinceMs = null
  progress.isRecordConfirmed = false
  progress.wasBlocked = false
}

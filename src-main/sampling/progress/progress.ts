// Tracks how a group's committed offsets move from sample to sample, to tell how long its records wait and how fast it consumes.
// This file decides for the whole group when waits must start again: after a *gap* (a time in which the group was not observed), an offset
// reset or a change of the group's state, and during a rebalance. `partition-waits.ts` measures the waits of each partition.
import type { PartitionOffset } from '../../../broker-core/client/admin/admin-types.ts'
import { comparePartitions, partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { type PartitionProgress, ProgressRows, type Wait } from './progress-rows.ts'
import { OffsetRates, type Rates, type SummedSample } from './offset-rates.ts'
import { defaultStallThresholdMs, recentWaitsMax } from './stall-rule.ts'
import {
  applySampleInPlace,
  findStall,
  hasWaitingRecord,
  type PartitionStall,
  restartProgress,
  type SampledPartition,
  type SampleInterval,
} from './partition-waits.ts'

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

interface Breaks {
  /** The group was not sampled for a while. */
  readonly isTimeGap: boolean
  /** The waits of all partitions must start again. */
  readonly isInterrupted: boolean
}

/** An interval between two samples is a gap if it is longer than this, and more than `gapFactor` times as long as the previous one. */
const gapMinMs = 10_000
const gapFactor = 3
/** A lag of this many records is negligible, because they can still be on their way to the consumer. */
export const negligibleLag = 10
const noRows = new ProgressRows([])
const noStalls: readonly PartitionStall[] = []
/** After this long, the samples have shown even a rare commit. */
const estimateMinAgeMs = 330_000

export const isRebalancing = (state: string): boolean => /Rebalance|Assigning|Reconciling/.test(state)

/** A streams group gets no tasks while topics are missing or have the wrong number of partitions. */
export const isNotReady = (state: string): boolean => state === 'NotReady'

/** Tracks a group's progress across samples. Time in which it was not sampled, or could not consume, does not count. */
export class GroupProgress {
  /** The progress of each partition, one row each. */
  #rows = noRows
  readonly #rates = new OffsetRates()
  #lastSample: Omit<OffsetSample, 'partitions'> | undefined
  /** The interval between the last two samples. */
  #lastIntervalMs = Number.POSITIVE_INFINITY
  #committedSum: number | undefined
  /** Since when the group has been sampled with members. */
  #membersSinceMs = 0
  /** Since when the same members have been sampled before the group's first commit. */
  #awaitsFirstCommitSinceMs: number | undefined
  /** Further times before which nothing is known. */
  #boundsMs: readonly number[] | undefined
  /** The same history, but beginning with the group's past commits. Record timestamps stand in for the end offsets of that time. */
  estimate: GroupProgress | undefined
  /** When the offsets were last reset. */
  resetMs = 0
  /** The time of the first sample. */
  startedMs: number | undefined
  /** Since when the group has been sampled without a gap, at the same coordinator. */
  watchedSinceMs = 0
  /** Since when the group has been in its current state, such as Stable, without a gap in sampling or an offset reset. */
  inStateSinceMs = 0
  /** The number of samples since `inStateSinceMs` in which an offset advanced. */
  commits = 0
  /** How long the members took to make the group's first commit; 0 once there is a second. Idle time counts, so it is not a wait. */
  firstCommitAfterMs = 0
  /** Since when the group has had lag without committing anything, whatever its state and members. */
  uncommittedSinceMs = 0
  /** The reported stalls, by partition name. Unlike a wait, a stall outlasts gaps and rebalances. `trackStalls` maintains them. */
  openStalls: ReadonlyMap<string, { readonly offset: number; readonly sinceMs: number; readonly wasOverdue: boolean }> = new Map()
  /** Set by `checkLag` while the group is reported as behind, with the lag that it had at first. */
  openBacklog: { readonly sinceMs: number; readonly lag: number } | undefined

  get lastMs(): number | undefined {
    return this.#lastSample?.atMs
  }

  get state(): string | undefined {
    return this.#lastSample?.state
  }

  of(partition: TopicPartition): Readonly<PartitionProgress> | undefined {
    return this.#rows.find(partition)
  }

  /** Returns the stalls that the sample has ended. */
  add(offsetSample: OffsetSample): readonly PartitionStall[] {
    const { partitions, partitionIds, ...sample } = offsetSample
    const { atMs } = sample
    this.startedMs ??= atMs
    const interval: SampleInterval = { atMs, previousMs: this.#lastSample?.atMs ?? atMs, wasQueued: sample.wasQueued === true }
    const wasEmpty = this.state === 'Empty'
    const breaks = this.#updateGroupState(sample)
    if (wasEmpty || this.watchedSinceMs === atMs) this.#membersSinceMs = atMs

    const isSorted = partitionIds !== undefined
    const sortedPartitions = isSorted ? partitions : partitions.toSorted(comparePartitions)
    const previousRows = this.#rows
    this.#rows = new ProgressRows(partitionIds ?? sortedPartitions)
    const summary = this.#fillRows(sortedPartitions, previousRows, interval, breaks)
    if (summary.hasCommitted) this.commits += 1
    this.#rates.add(summary)
    this.#timeFirstCommit(offsetSample, summary.hasCommitted)

    const { committed, end } = summary.totals
    if (committed !== this.#committedSum || committed === end) this.uncommittedSinceMs = atMs
    this.#committedSum = committed
    if (sample.state === 'Empty' && !wasEmpty) this.#keepHang(atMs)
    // The group may recover while nobody is diagnosing it.
    const hasLagHalved = summary.isComparable && end - committed <= (this.openBacklog?.lag ?? 0) / 2
    if (hasLagHalved || sample.isReset === true) this.openBacklog = undefined
    if (sample.isReset === true) this.resetMs = atMs
    if (this.estimate !== undefined && this.#isOutdated(this.estimate, atMs)) this.estimate = undefined
    this.estimate?.add(offsetSample)
    if (this.estimate !== undefined && summary.hasCommitted) this.beginWith(this.estimate)
    return summary.endedStalls
  }

  #timeFirstCommit({ atMs, state, partitions, wasQueued }: OffsetSample, hasCommitted: boolean): void {
    if (hasCommitted) this.firstCommitAfterMs = 0
    const sinceMs = this.#awaitsFirstCommitSinceMs
    if (partitions.length > 0) {
      if (sinceMs !== undefined) this.firstCommitAfterMs = atMs - sinceMs
      this.#awaitsFirstCommitSinceMs = undefined
    } else if (state === 'Empty' || isRebalancing(state)) this.#awaitsFirstCommitSinceMs = atMs
    // A replayed past also lacks offsets where they have been compacted away, so only a join starts the time there.
    else if (wasQueued !== true) this.#awaitsFirstCommitSinceMs ??= atMs
  }

  /** If the last member leaves after a long time without commits, it has hung, even if nobody was diagnosing the group. */
  #keepHang(leftMs: number): void {
    const sinceMs = Math.max(this.uncommittedSinceMs, this.#membersSinceMs)
    if (leftMs - sinceMs < defaultStallThresholdMs) return
    const stalls = this.listStalls().filter(it => leftMs - it.fromMs >= defaultStallThresholdMs)
    this.reopenStalls(stalls.map(it => ({ ...it, fromMs: Math.max(it.fromMs, this.#membersSinceMs) })))
  }

  /** An estimate is kept for as long as it knows of trouble that began before the samples. */
  #isOutdated({ openStalls, openBacklog, uncommittedSinceMs }: GroupProgress, atMs: number): boolean {
    const isAfterGap = this.watchedSinceMs === atMs
    if (isAfterGap || atMs - this.watchedSinceMs < estimateMinAgeMs) return isAfterGap
    const startsMs = [uncommittedSinceMs, openBacklog?.sinceMs ?? atMs, ...[...openStalls.values()].map(it => it.sinceMs)]
    return startsMs.every(it => it > this.watchedSinceMs)
  }

  /** Takes over what the coordinator has recorded for certain: when the group has committed. `estimate` must be up to date. */
  beginWith(estimate: GroupProgress): void {
    this.estimate = estimate
    if (estimate.state === this.state) this.commits = Math.max(this.commits, estimate.commits)
    this.firstCommitAfterMs = Math.max(this.firstCommitAfterMs, estimate.firstCommitAfterMs)
    for (const partition of this.#rows.partitions) {
      const past = estimate.of(partition)
      if (past === undefined) continue
      // The samples see only the end of a wait that began before them, which would make a long commit interval look short.
      const earlier = past.waits.filter(wait => wait.fromMs < (this.startedMs ?? 0))
      const seamMs = earlier.at(-1)?.untilMs ?? 0
      this.#rows.update(partition, it => ({
        ...it,
        waits: [...earlier, ...it.waits.filter(wait => wait.fromMs >= seamMs && wait.untilMs > seamMs)].slice(-recentWaitsMax),
        lastCommitMs: it.lastCommitMs ?? past.lastCommitMs,
        lastBacklogCommitMs: it.lastBacklogCommitMs ?? past.lastBacklogCommitMs,
      }))
    }
  }

  /** Moves the start of the wait at this offset, unless something has kept the group from consuming. */
  dateWait(position: PartitionOffset, sinceMs: number): void {
    this.#rows.update(position, it => {
      const isWaiting = it.offset === position.offset && it.waitingSinceMs !== null && !it.wasBlocked
      return isWaiting ? { ...it, waitingSinceMs: sinceMs } : it
    })
  }

  /** Opens stalls that were overdue before the members left. One that is already open keeps an earlier start. */
  reopenStalls(stalls: readonly PartitionStall[]): void {
    const openStalls = new Map(this.openStalls)
    for (const { topic, partition, offset, fromMs } of stalls) {
      const name = partitionName(topic, partition)
      const open = openStalls.get(name)
      openStalls.set(name, {
        offset,
        sinceMs: open?.offset === offset ? Math.min(open.sinceMs, fromMs) : fromMs,
        wasOverdue: true,
      })
    }
    this.openStalls = openStalls
  }

  noteBound(atMs: number): void {
    this.#boundsMs = [...new Set([...(this.#boundsMs ?? []), atMs])]
  }

  /** Whether trouble that shows from `sinceMs` on may have begun unseen. It takes `noticeMs` to show. */
  isBound(sinceMs: number, noticeMs = 0): boolean {
    const boundsMs = [this.startedMs ?? 0, this.watchedSinceMs, ...(this.#boundsMs ?? [])]
    return boundsMs.some(it => sinceMs > it - 1 && sinceMs < it + noticeMs + 1)
  }

  listStalls(): PartitionStall[] {
    return this.#rows.partitions.flatMap((it, row) => findStall(it, this.#rows.find(it, row) as PartitionProgress) ?? [])
  }

  /** Updates the fields that describe the group as a whole. */
  #updateGroupState(sample: Omit<OffsetSample, 'partitions'>): Breaks {
    const previousSample = this.#lastSample
    const intervalMs = sample.atMs - (previousSample?.atMs ?? Number.NEGATIVE_INFINITY)
    const isTimeGap = this.#isTimeGap(sample, intervalMs)
    // A new coordinator may have missed commits while it was loading. The first sample counts as a gap too.
    const isGap = isTimeGap || previousSample?.coordinatorId !== sample.coordinatorId
    this.#lastSample = sample
    this.#lastIntervalMs = intervalMs
    if (isGap) this.watchedSinceMs = sample.atMs
    const startsNewState = isGap || sample.isReset === true || previousSample?.state !== sample.state
    if (startsNewState) {
      this.inStateSinceMs = sample.atMs
      this.commits = 0
    }
    return { isTimeGap, isInterrupted: startsNewState || isRebalancing(sample.state) }
  }

  #isTimeGap({ wasQueued }: Omit<OffsetSample, 'partitions'>, intervalMs: number): boolean {
    const hasClockGoneBack = intervalMs < 0
    const isLate = wasQueued !== true && intervalMs > Math.max(gapMinMs, gapFactor * this.#lastIntervalMs)
    return hasClockGoneBack || isLate
  }

  /** Writes the new progress of each partition. It sums their offsets for the rates in the same pass, because there may be 100,000. */
  #fillRows(
    partitions: readonly SampledPartition[],
    previousRows: ProgressRows,
    interval: SampleInterval,
    { isInterrupted, isTimeGap }: Breaks,
  ): SummedSample & { readonly endedStalls: readonly PartitionStall[] } {
    const totals = { atMs: interval.atMs, committed: 0, end: 0 }
    let hasCommitted = false
    let hasWaitingRecords = false
    let endedStalls: PartitionStall[] | undefined
    // The sums give rates only if both samples have the same partitions, all with known end offsets.
    let isComparable = !isInterrupted && previousRows.partitions.length === partitions.length
    for (const [row, partition] of partitions.entries()) {
      // The partition has usually been in the same row before, so the search starts there.
      const previous = previousRows.find(partition, row)
      // A partition's progress continues unless the partition is new, the group was interrupted, or the offset has moved back.
      const isContinuous = previous !== undefined && !isInterrupted && partition.offset >= previous.offset
      const hasAdvanced = isContinuous && partition.offset > previous.offset
      const areBothEndsKnown = isContinuous && previous.isEndKnown && partition.lag !== null
      hasCommitted ||= hasAdvanced
      isComparable &&= areBothEndsKnown

      const isWaiting = hasWaitingRecord(partition)
      hasWaitingRecords ||= isWaiting
      // While the lag is unknown, a stall neither ends nor gets longer.
      const isUnmoved = partition.offset === previous?.offset && !isTimeGap && (isWaiting || partition.lag === null)
      const ended = previous === undefined || isUnmoved ? undefined : findStall(partition, previous)
      if (ended !== undefined) (endedStalls ??= []).push(ended)
      const unmoved = isUnmoved ? previous : undefined

      const progress = isContinuous ? previous : restartProgress(partition, previous)
      progress.unmovedSinceMs = unmoved?.unmovedSinceMs ?? (isWaiting ? interval.atMs : null)
      progress.unmovedUntilMs = isWaiting ? interval.atMs : (unmoved?.unmovedUntilMs ?? null)
      applySampleInPlace(progress, partition, interval, negligibleLag)
      this.#rows.write(row, progress)
      totals.committed += progress.offset
      totals.end += progress.end
    }
    return { totals, hasCommitted, hasWaitingRecords, isComparable, endedStalls: endedStalls ?? noStalls }
  }

  /** Restarts the partition's wait and forgets its backlog, because the group could not have consumed from it until now. */
  restartWait(partition: TopicPartition, atMs: number): void {
    this.estimate?.restartWait(partition, atMs)
    this.uncommittedSinceMs = atMs
    this.#rows.update(partition, it =>
      it.waitingSinceMs === null ? it : { ...it, waitingSinceMs: atMs, backlogSinceMs: null, wasBlocked: true },
    )
  }

  /** Notes that the committed offset is known to be followed by a record, and not only by a transaction marker. */
  confirmRecord(partition: TopicPartition): void {
    this.estimate?.confirmRecord(partition)
    this.#rows.update(partition, it => ({ ...it, isRecordConfirmed: true }))
  }

  /** Returns records per second, measured from commit to commit. Undefined before the first commit. */
  rates(): Rates | undefined {
    return this.#rates.compute()
  }
}

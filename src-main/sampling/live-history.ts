// Keeps the recent lag samples of one group in memory. A sample has the group's total lag, and the lag of each partition (`lags`).
// A sample expires when it is older than `liveHistoryMs`, and is then normally dropped. If fewer than 8 samples would remain,
// expired ones are kept, but without their `lags`. So a group that is only sampled every few minutes still has a trend.
import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { liveHistoryMs } from '../contract/limits.ts'
import type { LagSample } from '../contract/views/groups.ts'
import { findPartitionIndex } from './groups/partition-rows.ts'

/** Expired samples are only dropped while at least this many samples remain. */
const totalsMin = 8
/** The interval between the samples that are kept when memory is short. The stored history has the same. */
const thinnedStepMs = 15_000
const noLags: readonly (number | null)[] = []

/** The recent samples of one group's lag. */
export class LiveHistory {
  readonly #samplesMax: number
  #samples: LagSample[] = []
  /** The number of samples at the start that are too old to be shown, and have only their totals. */
  #expiredCount = 0

  constructor(samplesMax: number) {
    this.#samplesMax = samplesMax
  }

  get latest(): LagSample | undefined {
    return this.#samples.at(-1)
  }

  /** Returns the samples that have not expired. */
  listSamples(): readonly LagSample[] {
    return this.#samples.slice(this.#expiredCount)
  }

  /** Returns all samples, including the expired ones. */
  listTotals(): readonly Omit<LagSample, 'lags'>[] {
    return this.#samples
  }

  /** `isThinned` saves memory: the sample then replaces the latest one if that is less than `thinnedStepMs` after its predecessor. */
  add(sample: LagSample, isThinned: boolean): void {
    const isReplacing = isThinned && this.#canReplaceLatest(sample)
    const earlierSamples = isReplacing ? this.#samples.slice(0, -1) : this.#samples
    const firstRecentIndex = earlierSamples.findIndex(it => Math.abs(sample.atMs - it.atMs) <= liveHistoryMs)
    const expiredCount = firstRecentIndex === -1 ? earlierSamples.length : firstRecentIndex
    const count = earlierSamples.length + 1
    const excessCount = count - this.#samplesMax
    const droppableExpiredCount = Math.min(expiredCount, count - totalsMin)
    const droppedCount = Math.max(0, excessCount, droppableExpiredCount)
    this.#samples = earlierSamples.slice(droppedCount).concat(sample)
    this.#expiredCount = Math.max(0, expiredCount - droppedCount)
    this.#stripExpiredSamples()
  }

  /** Removes the per-partition lags from the expired samples. */
  #stripExpiredSamples(): void {
    for (let index = 0; index < this.#expiredCount; index++) {
      const old = this.#samples[index] as LagSample
      if (old.lags !== noLags) this.#samples[index] = { ...old, lags: noLags }
    }
  }

  /** Puts the lags into the order of a new list of partitions. They are null for the partitions that were added. */
  reorder(before: readonly TopicPartition[], after: readonly TopicPartition[]): void {
    if (this.#samples.length === 0) return
    const previousIndexes = after.map(it => findPartitionIndex(before, it))
    this.#samples = this.#samples.map(sample =>
      sample.lags === noLags ? sample : { ...sample, lags: previousIndexes.map(index => sample.lags[index] ?? null) },
    )
  }

  /** A sample is never replaced next to a gap, or where the lag becomes known or unknown. */
  #canReplaceLatest(next: LagSample): boolean {
    const before = this.#samples.at(-2)
    const latest = this.#samples.at(-1)
    if (before === undefined || latest === undefined || latest.atMs - before.atMs >= thinnedStepMs) return false
    const isSameKind = before.lag.kind === latest.lag.kind && latest.lag.kind === next.lag.kind
    return isSameKind && latest.gapSinceMs === undefined && next.gapSinceMs === undefined
  }
}

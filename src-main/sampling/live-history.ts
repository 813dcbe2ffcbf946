// Keeps the recent lag samples of one group in memory. A sample has the group's total lag, and the lag of each partition (`lags`).
// A sample expires when it is older than `liveHistoryMs`, and is then normally dropped. If fewer than 8 samples would remain,
// expired ones are kept, but without their `lags`. So a group that is only sampled every few minutes still has a trend.
import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { liveHistoryMs } from '../contract/limits.ts'
import type { LagSample } from '../contract/views/groups.ts'
import { findPartitionIndex } from './groups/partition-rows.ts'

/** Expired samples are only dropped while at least this many samples remain. */
const samplesMin = 8
/** The interval between the samples that are kept when memory is short. The history on disk uses the same interval. */
const sparseIntervalMs = 15_000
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

  /** With `keepsFewerSamples`, the new sample usually replaces the latest one, so that only one remains for each `sparseIntervalMs`. */
  add(sample: LagSample, keepsFewerSamples: boolean): void {
    const replacesLatest = keepsFewerSamples && this.#canReplaceLatest(sample)
    const samples = (replacesLatest ? this.#samples.slice(0, -1) : this.#samples).concat(sample)
    const expiredCount = countExpired(samples, sample.atMs)
    const droppedCount = this.#countSamplesToDrop(samples.length, expiredCount)
    this.#samples = samples.slice(droppedCount)
    this.#expiredCount = Math.max(0, expiredCount - droppedCount)
    this.#stripExpiredSamples()
  }

  /** The oldest samples are dropped if there are too many, or if they have expired and enough others remain. */
  #countSamplesToDrop(sampleCount: number, expiredCount: number): number {
    const excessCount = sampleCount - this.#samplesMax
    const droppableExpiredCount = Math.min(expiredCount, sampleCount - samplesMin)
    return Math.max(0, excessCount, droppableExpiredCount)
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

  /** The latest sample stays once it is `sparseIntervalMs` after its predecessor, or if a chart needs it for a gap or an unknown lag. */
  #canReplaceLatest(next: LagSample): boolean {
    const previous = this.#samples.at(-2)
    const latest = this.#samples.at(-1)
    if (previous === undefined || latest === undefined) return false
    if (latest.atMs - previous.atMs >= sparseIntervalMs) return false
    const isNextToGap = latest.gapSinceMs !== undefined || next.gapSinceMs !== undefined
    // A lag's kind tells whether it is exact, a lower bound or unknown.
    const doesKindChange = previous.lag.kind !== latest.lag.kind || latest.lag.kind !== next.lag.kind
    return !isNextToGap && !doesKindChange
  }
}

/** Counts the samples before the first recent one. The clock may have gone back, so a sample far in the future has also expired. */
const countExpired = (samples: readonly LagSample[], nowMs: number): number =>
  samples.findIndex(it => Math.abs(nowMs - it.atMs) <= liveHistoryMs)

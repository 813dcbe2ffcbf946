import type { TopicPartition } from '../../broker-core/kafka/model/ids.ts'
import { liveHistoryMs } from '../contract/limits.ts'
import type { LagSample } from '../contract/views/groups.ts'
import { findPartitionIndex } from './groups/partition-rows.ts'

/** A group that is rarely sampled keeps this many totals, however old, so that it still has a trend. */
const totalsMin = 8
/** The interval between the samples that are kept when memory is short. The stored history has the same. */
const thinnedStepMs = 15_000
const noLags: readonly (number | null)[] = []

/** The recent samples of one group's lag. */
export class LiveHistory {
  readonly #samplesMax: number
  #samples: LagSample[] = []
  /** The number of samples at the start that are too old to be shown, and have only their totals. */
  #expired = 0

  constructor(samplesMax: number) {
    this.#samplesMax = samplesMax
  }

  get latest(): LagSample | undefined {
    return this.#samples.at(-1)
  }

  listSamples(): readonly LagSample[] {
    return this.#samples.slice(this.#expired)
  }

  listTotals(): readonly Omit<LagSample, 'lags'>[] {
    return this.#samples
  }

  /** If `isThinned`, the sample may replace the previous one. */
  add(sample: LagSample, isThinned: boolean): void {
    const isReplacing = isThinned && this.#canReplaceLatest(sample)
    const earlier = isReplacing ? this.#samples.slice(0, -1) : this.#samples
    const firstRecent = earlier.findIndex(it => Math.abs(sample.atMs - it.atMs) <= liveHistoryMs)
    const expired = firstRecent === -1 ? earlier.length : firstRecent
    const count = earlier.length + 1
    const overLimit = count - this.#samplesMax
    const dispensable = Math.min(expired, count - totalsMin)
    const dropped = Math.max(0, overLimit, dispensable)
    this.#samples = earlier.slice(dropped).concat(sample)
    this.#expired = Math.max(0, expired - dropped)
    for (let index = 0; index < this.#expired; index++) {
      const old = this.#samples[index] as LagSample
      if (old.lags !== noLags) this.#samples[index] = { ...old, lags: noLags }
    }
  }

  /** Puts the lags into the order of a new list of partitions. They are null for the partitions that were added. */
  reorder(before: readonly TopicPartition[], after: readonly TopicPartition[]): void {
    if (this.#samples.length === 0) return
    const indexes = after.map(it => findPartitionIndex(before, it))
    this.#samples = this.#samples.map(sample =>
      sample.lags === noLags ? sample : { ...sample, lags: indexes.map(index => sample.lags[index] ?? null) },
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

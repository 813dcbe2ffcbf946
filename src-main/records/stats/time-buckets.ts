// Counts records and sums their numbers per time interval, for the chart of a field's statistics over time.
import type { FieldStats } from '../../contract/views/stats.ts'
import { DecimalSum } from './decimal-sum.ts'

const bucketsMax = 60
/**
 * The factors from one bucket length to the next. The lengths are 1, 5, 10, 50, 100 and 500 ms; 1, 5, 15 and 30 s; 1, 5, 15 and 30 min;
 * and 1, 3, 6, 12 and 24 h. After that, the length doubles. Each is a multiple of the previous one, so that buckets merge without loss.
 */
const growthFactors = [5, 2, 5, 2, 5, 2, 5, 3, 2, 2, 5, 3, 2, 2, 3, 2, 2, 2]

export interface Bucket {
  count: number
  sum: DecimalSum
}

/** Groups records by timestamp. The range isn't known in advance, so the buckets get longer as it grows. */
export class TimeBuckets {
  /** By index, which is the bucket's start time divided by `#bucketMs`. */
  #buckets = new Map<number, Bucket>()
  #bucketMs = 1
  /** The index of the next factor in `growthFactors`. */
  #growthStep = 0
  /** A timestamp in the oldest bucket, and one in the newest. */
  #fromMs = Number.POSITIVE_INFINITY
  #toMs = Number.NEGATIVE_INFINITY

  /** The bucket that was returned last. Neighbouring records mostly share one. */
  #lastBucket: Bucket | undefined
  #lastFromMs = 0

  /** Returns the bucket for a timestamp, and creates it if necessary. The caller adds its record to the bucket's `count` and `sum`. */
  at(timestampMs: number): Bucket {
    const sinceMs = timestampMs - this.#lastFromMs
    if (this.#lastBucket !== undefined && sinceMs >= 0 && sinceMs < this.#bucketMs) return this.#lastBucket
    this.#lastBucket = this.#findOrCreate(timestampMs)
    this.#lastFromMs = this.#toIndex(timestampMs) * this.#bucketMs
    return this.#lastBucket
  }

  #findOrCreate(timestampMs: number): Bucket {
    const existingBucket = this.#buckets.get(this.#toIndex(timestampMs))
    if (existingBucket !== undefined) return existingBucket
    this.#fromMs = Math.min(this.#fromMs, timestampMs)
    this.#toMs = Math.max(this.#toMs, timestampMs)
    while (this.#countBuckets() > bucketsMax) this.#lengthen()
    return getOrCreate(this.#buckets, this.#toIndex(timestampMs))
  }

  /** Discards the sums, and keeps the record counts. */
  clearSums(): void {
    for (const bucket of this.#buckets.values()) bucket.sum = new DecimalSum()
  }

  summarize(): FieldStats['overTime'] {
    const buckets = Array.from({ length: this.#buckets.size === 0 ? 0 : this.#countBuckets() }, (_, position) => {
      const index = this.#toIndex(this.#fromMs) + position
      const bucket = this.#buckets.get(index)
      const sum = bucket?.sum
      const numbers = sum === undefined || sum.count === 0 ? { sum: null, mean: null } : { sum: sum.sum(), mean: sum.mean() }
      return { fromMs: index * this.#bucketMs, count: bucket?.count ?? 0, ...numbers }
    })
    return { bucketMs: this.#bucketMs, buckets }
  }

  #toIndex(timestampMs: number): number {
    return Math.floor(timestampMs / this.#bucketMs)
  }

  #countBuckets(): number {
    return this.#toIndex(this.#toMs) - this.#toIndex(this.#fromMs) + 1
  }

  /** Switches to the next bucket length, and merges the existing buckets. */
  #lengthen(): void {
    const factor = growthFactors[this.#growthStep] ?? 2
    const mergedBuckets = new Map<number, Bucket>()
    for (const [index, { count, sum }] of this.#buckets) {
      const bucket = getOrCreate(mergedBuckets, Math.floor(index / factor))
      bucket.count += count
      bucket.sum.merge(sum)
    }
    this.#buckets = mergedBuckets
    this.#bucketMs *= factor
    this.#growthStep += 1
  }
}

function getOrCreate(buckets: Map<number, Bucket>, index: number): Bucket {
  const bucket = buckets.get(index) ?? { count: 0, sum: new DecimalSum() }
  buckets.set(index, bucket)
  return bucket
}

import type { FieldStats } from '../../contract/views/stats.ts'
import { DecimalSum } from './decimal-sum.ts'

const bucketsMax = 60
/** From 1 ms to a day, and then doubling. Each length is a multiple of the previous one, so that buckets merge without loss. */
const growthFactors = [5, 2, 5, 2, 5, 2, 5, 3, 2, 2, 5, 3, 2, 2, 3, 2, 2, 2]

export interface Bucket {
  count: number
  sum: DecimalSum
}

/** Groups records by timestamp. The range isn't known in advance, so the buckets get longer as it grows. */
export class TimeBuckets {
  #buckets = new Map<number, Bucket>()
  #bucketMs = 1
  #level = 0
  #fromMs = Number.POSITIVE_INFINITY
  #toMs = Number.NEGATIVE_INFINITY

  /** Neighbouring records mostly share a bucket. */
  #last: Bucket | undefined
  #lastFromMs = 0

  at(timestampMs: number): Bucket {
    const sinceMs = timestampMs - this.#lastFromMs
    if (this.#last !== undefined && sinceMs >= 0 && sinceMs < this.#bucketMs) return this.#last
    this.#last = this.#find(timestampMs)
    this.#lastFromMs = this.#toIndex(timestampMs) * this.#bucketMs
    return this.#last
  }

  #find(timestampMs: number): Bucket {
    const known = this.#buckets.get(this.#toIndex(timestampMs))
    if (known !== undefined) return known
    this.#fromMs = Math.min(this.#fromMs, timestampMs)
    this.#toMs = Math.max(this.#toMs, timestampMs)
    while (this.#countBuckets() > bucketsMax) this.#lengthen()
    return getOrCreate(this.#buckets, this.#toIndex(timestampMs))
  }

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

  #lengthen(): void {
    const factor = growthFactors[this.#level] ?? 2
    const merged = new Map<number, Bucket>()
    for (const [index, { count, sum }] of this.#buckets) {
      const bucket = getOrCreate(merged, Math.floor(index / factor))
      bucket.count += count
      bucket.sum.merge(sum)
    }
    this.#buckets = merged
    this.#bucketMs *= factor
    this.#level += 1
  }
}

function getOrCreate(buckets: Map<number, Bucket>, index: number): Bucket {
  const bucket = buckets.get(index) ?? { count: 0, sum: new DecimalSum() }
  buckets.set(index, bucket)
  return bucket
}

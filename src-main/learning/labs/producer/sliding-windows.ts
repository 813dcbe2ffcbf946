// Statistics over the recent past, for the producer lab. A window is a list of slots, each of which covers one interval of time. New values
// go into the last slot, and the caller moves the window on by calling `next` after each interval.

/** Latencies are counted in a histogram. Each bucket's upper bound is 8% above the previous one, which sets the precision. */
const bucketGrowth = 1.08
/** The upper bound of the first bucket. */
const firstBucketMs = 0.05
const bucketCount = 220

/** Quantiles over a sliding window of slots, in constant memory. */
export class RecentLatencies {
  readonly #slotsMax: number
  #slots: Uint32Array[] = [new Uint32Array(bucketCount)]

  constructor(slotsMax: number) {
    this.#slotsMax = slotsMax
  }

  add(latencyMs: number): void {
    const bucket = Math.ceil(Math.log(Math.max(latencyMs, firstBucketMs) / firstBucketMs) / Math.log(bucketGrowth))
    const slot = this.#slots.at(-1) as Uint32Array
    const index = Math.min(bucket, bucketCount - 1)
    slot[index] = (slot[index] ?? 0) + 1
  }

  /** Starts the next slot, and drops the oldest one if the window is full. */
  next(): void {
    const oldest = this.#slots.length < this.#slotsMax ? undefined : this.#slots.shift()
    this.#slots.push(oldest?.fill(0) ?? new Uint32Array(bucketCount))
  }

  /** Returns the latency for each fraction, such as 0.99 for the 99th percentile. Undefined if the window is empty. */
  quantiles(fractions: readonly number[]): readonly number[] | undefined {
    const countsByBucket = Array.from({ length: bucketCount }, (_, index) =>
      this.#slots.reduce((sum, slot) => sum + (slot[index] ?? 0), 0),
    )
    const count = countsByBucket.reduce((sum, countInBucket) => sum + countInBucket, 0)
    if (count === 0) return undefined
    return fractions.map(fraction => {
      const rank = Math.ceil(fraction * count)
      let countSoFar = 0
      const index = countsByBucket.findIndex(countInBucket => {
        countSoFar += countInBucket
        return countSoFar >= rank
      })
      // The result is the geometric middle of that bucket.
      return firstBucketMs * bucketGrowth ** (index - 0.5)
    })
  }
}

/** Several named sums over a sliding window of slots. */
export class RecentSums<Name extends string> {
  readonly #names: readonly Name[]
  readonly #slotsMax: number
  #slots: Record<Name, number>[]

  constructor(names: readonly Name[], slotsMax: number) {
    this.#names = names
    this.#slotsMax = slotsMax
    this.#slots = [this.#createEmptySlot()]
  }

  #createEmptySlot(): Record<Name, number> {
    return Object.fromEntries(this.#names.map(name => [name, 0])) as Record<Name, number>
  }

  add(name: Name, amount: number): void {
    const slot = this.#slots.at(-1) as Record<Name, number>
    slot[name] += amount
  }

  total(name: Name): number {
    return this.#slots.reduce((sum, slot) => sum + slot[name], 0)
  }

  /** Starts the next slot, and drops the oldest one if the window is full. */
  next(): void {
    this.#slots.push(this.#createEmptySlot())
    if (this.#slots.length > this.#slotsMax) this.#slots.shift()
  }
}

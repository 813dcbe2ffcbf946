const samplesMax = 1_000_000

/**
 * When two topics are compared, this measures how long records took from the source topic to the target topic. The caller numbers the
 * source records from 1 up, and passes that number as `entry`. To bound the memory, only every nth entry is measured.
 */
export class DelaySample {
  /** An entry is measured if it is a multiple of this. */
  readonly #interval: number
  /**
   * One number for each measured entry. At first it is the record's timestamp in the source topic, and `noteTargetTime` then replaces it
   * with the delay. It is NaN if the record has no timestamp, which Kafka reports as -1.
   */
  readonly #timesMs: Float64Array

  /** All entries must be below `entryCapacity`. `expectedEntries` is an estimate of their number, which determines the interval. */
  constructor(entryCapacity: number, expectedEntries: number) {
    this.#interval = Math.ceil(Math.max(1, expectedEntries) / samplesMax)
    this.#timesMs = new Float64Array(Math.ceil(entryCapacity / this.#interval))
  }

  noteSourceTime(entry: number, timestampMs: number): void {
    if (entry % this.#interval !== 0) return
    this.#timesMs[entry / this.#interval] = timestampMs < 0 ? Number.NaN : timestampMs
  }

  noteTargetTime(entry: number, timestampMs: number): void {
    if (entry % this.#interval !== 0) return
    const index = entry / this.#interval
    this.#timesMs[index] = timestampMs < 0 ? Number.NaN : timestampMs - this.#timesMs[index]!
  }

  /** Returns the delays of the included entries in ascending order. It overwrites the sample, so it can be called only once. */
  takeSorted(lastEntry: number, isIncluded: (entry: number) => boolean): Float64Array {
    // The included delays are moved to the front of the same array.
    let count = 0
    for (let entry = this.#interval; entry <= lastEntry; entry += this.#interval) {
      const delayMs = this.#timesMs[entry / this.#interval]!
      if (isIncluded(entry) && !Number.isNaN(delayMs)) this.#timesMs[count++] = delayMs
    }
    return this.#timesMs.subarray(0, count).sort()
  }
}

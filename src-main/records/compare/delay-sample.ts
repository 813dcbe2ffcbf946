const samplesMax = 1_000_000

/**
 * Measures how long records took from the first topic to the second. To bound the memory, only every nth record is measured.
 * Records are identified by their entry in the `LinkTable`, which is a number from 1 up.
 */
export class DelaySample {
  readonly #interval: number
  /** Holds the timestamp in the first topic, until `noteTargetTime` replaces it with the delay. NaN if a record has no timestamp. */
  readonly #timesMs: Float64Array

  constructor(tableSize: number, expectedEntries: number) {
    this.#interval = Math.ceil(Math.max(1, expectedEntries) / samplesMax)
    this.#timesMs = new Float64Array(Math.ceil(tableSize / this.#interval))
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
    let count = 0
    for (let entry = this.#interval; entry <= lastEntry; entry += this.#interval) {
      const delayMs = this.#timesMs[entry / this.#interval]!
      if (isIncluded(entry) && !Number.isNaN(delayMs)) this.#timesMs[count++] = delayMs
    }
    return this.#timesMs.subarray(0, count).sort()
  }
}

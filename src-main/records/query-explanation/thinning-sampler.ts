const denseRecordsMax = 200
const denseBytesMax = 1_048_576
/** After the first records, this many are chosen each time that their number grows by a factor of e. */
const density = 48

/** Chooses a few hundred records that are spread over a stream of any length: all at first, and then ever fewer. */
export class ThinningSampler {
  /** The number of records so far. */
  count = 0
  #lastAt = 0
  #nextAt = 1
  #chosen = 0
  #bytes = 0

  /** Whether every record so far was chosen. */
  get isComplete(): boolean {
    return this.#chosen === this.count
  }

  /** Call it for each record. If it returns true, call `choose`, or else the next record is due. */
  isDue(): boolean {
    this.count += 1
    return this.count >= this.#nextAt
  }

  /** Returns the number of records that the chosen one stands for. */
  choose(sizeBytes: number): number {
    const weight = this.count - this.#lastAt
    this.#chosen += 1
    this.#bytes += sizeBytes
    const isDense = this.count < denseRecordsMax && this.#bytes < denseBytesMax
    this.#lastAt = this.count
    this.#nextAt = this.count + (isDense ? 1 : Math.ceil(this.count / density))
    return weight
  }
}

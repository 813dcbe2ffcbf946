/** All samples up to this age are kept. */
const exactForMs = 120_000
/** Older samples are thinned until they are up to this share of their age apart. */
const precision = 1 / 8
/** Older samples are dropped. The age of such a record has to be read from its timestamp. */
const reachMs = 21_600_000
/** Between samples this close together, records are assumed to have arrived evenly. */
export const closeSamplesMs = 35_000
/** Between distant samples, an estimate may exceed the age that the samples prove by this much, or by a quarter of that age. */
const toleranceMs = 10_000

/** The end offsets of a topic's partitions, with NaN for those that are unknown. */
type EndOffsets = readonly number[]

/** Remembers when the partitions of a topic reached which end offset. This gives the approximate age of a record without reading it. */
export class OffsetHistory {
  #times: number[] = []
  #samples: EndOffsets[] = []

  get length(): number {
    return this.#times.length
  }

  /** Stores `ends` without copying it. */
  add(atMs: number, ends: EndOffsets): void {
    const hasClockGoneBack = atMs < (this.#times.at(-1) ?? atMs)
    if (hasClockGoneBack) this.#keep(() => false)
    // Two samples with the same end offsets mark a pause. Only its end matters, because the next record cannot be older.
    if (haveSameEnds(this.#samples.at(-1), ends) && haveSameEnds(this.#samples.at(-2), ends)) {
      this.#times[this.#times.length - 1] = atMs
      return
    }
    this.#times.push(atMs)
    this.#samples.push(ends)
    if (this.#times.length % 8 === 0) this.#thin(atMs)
  }

  /** For a log that was truncated or replaced. */
  forget(partition: number): void {
    this.#samples = this.#samples.map(ends => (partition < ends.length ? ends.with(partition, Number.NaN) : ends))
  }

  /**
   * The approximate time when the record at `offset` was appended, interpolated between two samples. Undefined if the record is older than
   * the history, or if the samples are so far apart that the result could make the record look much older than it is.
   */
  appendedAtMs(partition: number, offset: number): number | undefined {
    let after = -1
    for (let index = this.#times.length - 1; index >= 0; index--) {
      const end = this.#samples[index]?.[partition] ?? Number.NaN
      // An unknown end offset is NaN, so it fails both comparisons and is skipped.
      if (end > offset) after = index
      else if (end <= offset) return after === -1 ? undefined : this.#interpolate(partition, offset, index, after)
    }
    return undefined
  }

  /** Whether a record's timestamp is later than a sample that already had the record. Then the clocks disagree, or it is not a time of writing. */
  contradicts(partition: number, offset: number, timestampMs: number): boolean {
    const first = this.#samples.findIndex(ends => (ends[partition] ?? Number.NaN) > offset)
    return timestampMs > (this.#times[first] ?? Number.POSITIVE_INFINITY) + toleranceMs
  }

  #interpolate(partition: number, offset: number, before: number, after: number): number | undefined {
    const fromMs = this.#times[before] as number
    const untilMs = this.#times[after] as number
    const from = this.#samples[before]?.[partition] as number
    const until = this.#samples[after]?.[partition] as number
    const estimateMs = fromMs + ((offset + 1 - from) / (until - from)) * (untilMs - fromMs)
    const provenAgeMs = (this.#times.at(-1) as number) - untilMs
    const isReliable = untilMs - fromMs <= closeSamplesMs || untilMs - estimateMs <= Math.max(toleranceMs, provenAgeMs / 4)
    return isReliable ? estimateMs : undefined
  }

  #thin(nowMs: number): void {
    const times = this.#times
    let keptMs = Number.NEGATIVE_INFINITY
    this.#keep(index => {
      const atMs = times[index] as number
      const nextMs = times[index + 1] ?? nowMs
      const isNeeded = nowMs - atMs <= exactForMs || nextMs - keptMs > (nowMs - nextMs) * precision
      if (!isNeeded || nowMs - nextMs > reachMs) return false
      keptMs = atMs
      return true
    })
  }

  #keep(isKept: (index: number) => boolean): void {
    const kept = this.#times.map((_, index) => isKept(index))
    this.#times = this.#times.filter((_, index) => kept[index])
    this.#samples = this.#samples.filter((_, index) => kept[index])
  }
}

const haveSameEnds = (left: EndOffsets | undefined, right: EndOffsets): boolean =>
  left?.length === right.length && left.every((end, partition) => Object.is(end, right[partition]))

// Remembers when the partitions of a topic reached which end offset. This gives the approximate age of a record without reading it.
// Example: the end offset was 100 at 12:00:00, and 200 at 12:00:10. Then the record at offset 149 was appended at about 12:00:05.
// Older samples are thinned: more and more of them are dropped as they age.

/** All samples up to this age are kept. */
const unthinnedAgeMs = 120_000
/** Older samples are thinned until they are up to this fraction of their age apart: 10 minutes at an age of 80 minutes. */
const spacingPerAge = 1 / 8
/** Only one sample older than this (6 hours) is kept. The age of an older record has to be read from its timestamp. */
const ageMaxMs = 21_600_000
/** Between samples this close together, records are assumed to have arrived evenly. */
export const closeSamplesMs = 35_000
/** The error that is accepted in an estimated time, and between a record's timestamp and the local clock. */
const toleranceMs = 10_000
/** The history is thinned whenever its length reaches a multiple of this. */
const thinEverySamples = 8

/** The end offsets of a topic's partitions, with NaN for those that are unknown. */
type EndOffsets = readonly number[]

export class OffsetHistory {
  /** The time of each sample, oldest first. */
  #times: number[] = []
  #samples: EndOffsets[] = []

  get length(): number {
    return this.#times.length
  }

  /** Stores `ends` without copying it. */
  add(atMs: number, ends: EndOffsets): void {
    const hasClockGoneBack = atMs < (this.#times.at(-1) ?? atMs)
    if (hasClockGoneBack) this.#filterSamples(() => false)
    // While a topic is idle, only the first and the latest sample of that period are needed, so the latest one just gets the new time.
    const isStillIdle = haveSameEnds(this.#samples.at(-1), ends) && haveSameEnds(this.#samples.at(-2), ends)
    if (isStillIdle) {
      this.#times[this.#times.length - 1] = atMs
      return
    }
    this.#times.push(atMs)
    this.#samples.push(ends)
    if (this.#times.length % thinEverySamples === 0) this.#thin(atMs)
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
    // Searches backwards for the last sample without the record. `afterIndex` is the earliest sample so far that has the record.
    let afterIndex = -1
    for (let index = this.#times.length - 1; index >= 0; index--) {
      const end = this.#samples[index]?.[partition] ?? Number.NaN
      // An unknown end offset is NaN, so it fails both comparisons and is skipped.
      if (end > offset) afterIndex = index
      else if (end <= offset) return afterIndex === -1 ? undefined : this.#interpolate(partition, offset, index, afterIndex)
    }
    return undefined
  }

  /**
   * Whether a record's timestamp is later than a sample that already had the record. In that case, the producer's clock is
   * ahead, or the timestamp is not the time at which the record was produced.
   */
  contradicts(partition: number, offset: number, timestampMs: number): boolean {
    const firstIndexWithRecord = this.#samples.findIndex(ends => (ends[partition] ?? Number.NaN) > offset)
    return timestampMs > (this.#times[firstIndexWithRecord] ?? Number.POSITIVE_INFINITY) + toleranceMs
  }

  #interpolate(partition: number, offset: number, beforeIndex: number, afterIndex: number): number | undefined {
    const fromMs = this.#times[beforeIndex] as number
    const untilMs = this.#times[afterIndex] as number
    const fromOffset = this.#samples[beforeIndex]?.[partition] as number
    const untilOffset = this.#samples[afterIndex]?.[partition] as number
    const estimateMs = fromMs + ((offset + 1 - fromOffset) / (untilOffset - fromOffset)) * (untilMs - fromMs)
    // The record is certainly as old as the later sample. If the samples are far apart, the estimate may only add a little to that age.
    const provenAgeMs = (this.#times.at(-1) as number) - untilMs
    const areSamplesClose = untilMs - fromMs <= closeSamplesMs
    const estimatedExtraAgeMs = untilMs - estimateMs
    const isReliable = areSamplesClose || estimatedExtraAgeMs <= Math.max(toleranceMs, provenAgeMs / 4)
    return isReliable ? estimateMs : undefined
  }

  #thin(nowMs: number): void {
    const times = this.#times
    let lastKeptMs = Number.NEGATIVE_INFINITY
    this.#filterSamples(index => {
      const atMs = times[index] as number
      const nextMs = times[index + 1] ?? nowMs
      const nextAgeMs = nowMs - nextMs
      if (nextAgeMs > ageMaxMs) return false
      const isRecent = nowMs - atMs <= unthinnedAgeMs
      const wouldLeaveWideGap = nextMs - lastKeptMs > nextAgeMs * spacingPerAge
      if (!isRecent && !wouldLeaveWideGap) return false
      lastKeptMs = atMs
      return true
    })
  }

  #filterSamples(isKept: (index: number) => boolean): void {
    const keepFlags = this.#times.map((_, index) => isKept(index))
    this.#times = this.#times.filter((_, index) => keepFlags[index])
    this.#samples = this.#samples.filter((_, index) => keepFlags[index])
  }
}

const haveSameEnds = (left: EndOffsets | undefined, right: EndOffsets): boolean =>
  left?.length === right.length && left.every((end, partition) => Object.is(end, right[partition]))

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
    if (hasClockGoneBack) this.#clear()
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

  /** Forgets a partition's end offsets, because its log was truncated or replaced. */
  forget(partition: number): void {
    this.#samples = this.#samples.map(ends => (partition < ends.length ? ends.with(partition, Number.NaN) : ends))
  }

  /**
   * The approximate time when the record at `offset` was appended, interpolated between two samples. Undefined if the record is older than
   * the history, or if the samples are so far apart that the result could make the record look much older than it is.
   */
  appendedAtMs(partition: number, offset: number): number | undefined {
    const beforeIndex = this.#findLastSampleWithout(partition, offset)
    if (beforeIndex === undefined) return undefined
    const afterIndex = this.#findFirstSampleWith(partition, offset, beforeIndex)
    if (afterIndex === undefined) return undefined
    return this.#interpolate(partition, offset, beforeIndex, afterIndex)
  }

  /**
   * Whether a record's timestamp is later than a sample that already had the record. In that case, the producer's clock is
   * ahead, or the timestamp is not the time at which the record was produced.
   */
  contradicts(partition: number, offset: number, timestampMs: number): boolean {
    const index = this.#findFirstSampleWith(partition, offset, 0)
    if (index === undefined) return false
    const firstSeenAtMs = this.#times[index] as number
    return timestampMs > firstSeenAtMs + toleranceMs
  }

  /** Returns the index of the last sample in which the record at this offset did not exist yet. */
  #findLastSampleWithout(partition: number, offset: number): number | undefined {
    for (let index = this.#samples.length - 1; index >= 0; index--) if (this.#readEnd(index, partition) <= offset) return index
    return undefined
  }

  /** Returns the index of the first sample, from `fromIndex` on, in which the record at this offset existed. */
  #findFirstSampleWith(partition: number, offset: number, fromIndex: number): number | undefined {
    for (let index = fromIndex; index < this.#samples.length; index++) if (this.#readEnd(index, partition) > offset) return index
    return undefined
  }

  /** An unknown end offset is NaN, which fails every comparison, so the searches above skip that sample. */
  #readEnd(index: number, partition: number): number {
    return this.#samples[index]?.[partition] ?? Number.NaN
  }

  #interpolate(partition: number, offset: number, beforeIndex: number, afterIndex: number): number | undefined {
    const fromMs = this.#times[beforeIndex] as number
    const untilMs = this.#times[afterIndex] as number
    const fromOffset = this.#readEnd(beforeIndex, partition)
    const untilOffset = this.#readEnd(afterIndex, partition)
    // Appending the record moved the end offset to `offset + 1`.
    const fraction = (offset + 1 - fromOffset) / (untilOffset - fromOffset)
    const estimateMs = fromMs + fraction * (untilMs - fromMs)
    if (untilMs - fromMs <= closeSamplesMs) return estimateMs

    // The samples are far apart, so the record may have arrived at any time between them. All that is proven is that it existed at
    // `untilMs`. The estimate is accepted if it makes the record at most 10 s, or at most a quarter, older than that.
    const provenAgeMs = (this.#times.at(-1) as number) - untilMs
    const unprovenAgeMs = untilMs - estimateMs
    return unprovenAgeMs <= Math.max(toleranceMs, provenAgeMs / 4) ? estimateMs : undefined
  }

  /** Goes from the oldest sample to the newest, and drops each old one whose neighbors are close enough together without it. */
  #thin(nowMs: number): void {
    const times = this.#times
    let lastKeptMs = Number.NEGATIVE_INFINITY
    this.#filterSamples(index => {
      const atMs = times[index] as number
      const nextMs = times[index + 1] ?? nowMs
      const isKept = isSampleNeeded({ previousMs: lastKeptMs, atMs, nextMs }, nowMs)
      if (isKept) lastKeptMs = atMs
      return isKept
    })
  }

  #clear(): void {
    this.#times = []
    this.#samples = []
  }

  #filterSamples(isKept: (index: number) => boolean): void {
    const keepFlags = this.#times.map((_, index) => isKept(index))
    this.#times = this.#times.filter((_, index) => keepFlags[index])
    this.#samples = this.#samples.filter((_, index) => keepFlags[index])
  }
}

/** The time of a sample, and those of the samples before and after it. */
interface SampleTimes {
  readonly previousMs: number
  readonly atMs: number
  readonly nextMs: number
}

function isSampleNeeded({ previousMs, atMs, nextMs }: SampleTimes, nowMs: number): boolean {
  const nextAgeMs = nowMs - nextMs
  // Of the samples beyond the maximum age, only the newest is kept.
  if (nextAgeMs > ageMaxMs) return false
  const isRecent = nowMs - atMs <= unthinnedAgeMs
  const gapWithoutItMs = nextMs - previousMs
  return isRecent || gapWithoutItMs > nextAgeMs * spacingPerAge
}

/** `Object.is` makes two unknown offsets (NaN) equal. */
const haveSameEnds = (left: EndOffsets | undefined, right: EndOffsets): boolean =>
  left?.length === right.length && left.every((end, partition) => Object.is(end, right[partition]))

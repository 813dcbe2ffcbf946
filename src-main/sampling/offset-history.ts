// Remembers when the partitions of a topic reached which end offset. This gives the approximate age of a record without reading it.
// Example: the end offset was 100 at 12:00:00, and 200 at 12:00:10. Then the record at offset 149 was appended at about 12:00:05.
// Older samples are thinned as they age. Records that the samples cannot date are dated by their timestamps, in `RecordTimes`.
import type { TimeLag } from '../contract/lag.ts'
import { clockSkewMs, computeTimestampMinMs, likelyMarkersMax, RecordTimes, unusedMaxMs } from './record-times.ts'

/** All samples up to this age are kept. */
const unthinnedAgeMs = 120_000
/** Older samples are thinned until they are up to this fraction of their age apart: 10 minutes at an age of 80 minutes. */
const spacingPerAge = 1 / 8
/** Only one sample older than this (6 hours) is kept. The age of an older record has to be read from its timestamp. */
const ageMaxMs = 21_600_000
/** Between samples this close together, records are assumed to have arrived evenly. */
export const closeSamplesMs = 35_000
/** The error that is accepted in an estimated time. */
const toleranceMs = 10_000
/** The history is thinned whenever its length reaches a multiple of this. */
const thinEverySamples = 8

/** The end offsets of a topic's partitions, with NaN for those that are unknown. */
type EndOffsets = readonly number[]

export interface SampledEnds {
  readonly atMs: number
  readonly ends: EndOffsets
}

interface LastEnds {
  readonly atMs: number
  readonly partitionCount: number
  readonly endOffsetSum: number
  readonly grewAfterMs: number | undefined
}

/** The offsets that a group has yet to consume in a partition. */
export interface Backlog {
  readonly partition: number
  /** The committed offset, or the log start offset if retention has removed the records in between. */
  readonly offset: number
  readonly endOffset: number
}

export class OffsetHistory {
  /** The time of each sample, oldest first. */
  #times: number[] = []
  #samples: EndOffsets[] = []
  #recordTimes: Map<number, RecordTimes> | undefined
  #recordTimesThinnedAtMs = 0

  get length(): number {
    return this.#times.length
  }

  /** Stores `ends` without copying it. */
  add(atMs: number, ends: EndOffsets): void {
    const hasClockGoneBack = atMs < (this.#times.at(-1) ?? atMs)
    if (hasClockGoneBack) this.#clear()
    this.#thinRecordTimes(atMs)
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
    this.#recordTimes?.delete(partition)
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

  /** Every time lag comes from here. `isBehind` is false if the backlog consists only of transaction markers. */
  measureTimeLag(backlog: Backlog, atMs: number): TimeLag & { readonly isBehind: boolean } {
    const { partition, endOffset } = backlog
    const offset = this.skipMarkers(backlog)
    if (offset >= endOffset) return { isBehind: false, lagMs: 0 }
    const sampledMs = this.appendedAtMs(partition, offset) ?? this.#dateSinceLastSample(partition, offset, atMs)
    if (sampledMs !== undefined) return { isBehind: true, lagMs: Math.max(0, atMs - sampledMs) }

    const times = this.#findRecordTimes(partition)
    const seenAtMs = this.findSeenAtMs(partition, offset) ?? atMs
    const mayBeMarkers = endOffset - offset <= likelyMarkersMax && times?.findFetched(offset)?.kind !== 'record'
    if (mayBeMarkers) return { isBehind: true, lagMs: null }
    const ignoreInvalid = (ms = Infinity) => (ms < computeTimestampMinMs(atMs) ? Infinity : ms)
    const timestampMs = ignoreInvalid(times?.estimateMs(offset))
    // A timestamp that is later than the append is ignored, because it would make a stuck group's records look new.
    if (timestampMs <= seenAtMs + clockSkewMs) return { isBehind: true, lagMs: Math.max(0, atMs - timestampMs) }
    const latestMs = Math.min(atMs, seenAtMs, ignoreInvalid(times?.findLatestMs(offset)))
    return { isBehind: true, lagMs: null, lagMsAtLeast: atMs - latestMs }
  }

  /** Returns the backlog's first offset that is not known to be a transaction marker. */
  skipMarkers({ partition, offset }: Backlog): number {
    const times = this.#findRecordTimes(partition)
    let next = offset
    for (let found = times?.findFetched(next); found?.kind === 'only-markers'; found = times?.findFetched(next))
      next = found.untilOffset
    return next
  }

  /** Returns the time of the first sample in which the record at this offset existed. */
  findSeenAtMs(partition: number, offset: number): number | undefined {
    return this.#times[this.#findFirstSampleWith(partition, offset, 0) ?? -1]
  }

  /** Returns the first sample from this time on. If the topic was idle then, its end offsets are known for the time itself. */
  findEndsSince(sinceMs: number): SampledEnds | undefined {
    const index = this.#times.findIndex(atMs => atMs >= sinceMs)
    const ends = this.#samples[index]
    return ends && { atMs: haveSameEnds(this.#samples[index - 1], ends) ? sinceMs : (this.#times[index] as number), ends }
  }

  /** Undefined unless the last sample has all end offsets. `grewAfterMs` is the time of the last sample with other ones. */
  describeLastEnds(): LastEnds | undefined {
    const sum = (ends: EndOffsets) => ends.reduce((total, end) => total + end, 0)
    const ends = this.#samples.at(-1) ?? []
    const endOffsetSum = sum(ends)
    if (ends.length === 0 || Number.isNaN(endOffsetSum)) return undefined
    const grewAfterMs = this.#times[this.#samples.findLastIndex(it => sum(it) < endOffsetSum)]
    return { atMs: this.#times.at(-1) as number, partitionCount: ends.length, endOffsetSum, grewAfterMs }
  }

  /** The last sample of a partition. Its offset is NaN if it is unknown. */
  findLastEnd(partition: number): { readonly offset: number; readonly atMs: number } {
    return { offset: this.#readEnd(this.length - 1, partition), atMs: this.#times.at(-1) ?? 0 }
  }

  ensureRecordTimes(partition: number): RecordTimes {
    this.#recordTimes ??= new Map()
    if (!this.#recordTimes.has(partition)) this.#recordTimes.set(partition, new RecordTimes())
    return this.#findRecordTimes(partition) as RecordTimes
  }

  #findRecordTimes(partition: number): RecordTimes | undefined {
    const times = this.#recordTimes?.get(partition)
    if (times !== undefined) times.nowMs = this.#times.at(-1) ?? 0
    return times
  }

  #thinRecordTimes(nowMs: number): void {
    if (Math.abs(nowMs - this.#recordTimesThinnedAtMs) < unusedMaxMs / 6) return
    this.#recordTimesThinnedAtMs = nowMs
    for (const [partition, times] of this.#recordTimes ?? [])
      if (nowMs - times.nowMs > unusedMaxMs) this.#recordTimes?.delete(partition)
      else times.thin()
  }

  /** A record that is newer than a recent sample is taken to have arrived halfway between then and now. */
  #dateSinceLastSample(partition: number, offset: number, nowMs: number): number | undefined {
    const last = this.findLastEnd(partition)
    return offset >= last.offset && nowMs - last.atMs <= toleranceMs ? (last.atMs + nowMs) / 2 : undefined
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
    this.#recordTimes = undefined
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

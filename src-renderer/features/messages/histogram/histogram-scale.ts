import { dayMs, hourMs, minuteMs, roundDurationsMs } from '../../../../src-main/shared/time/time-units.ts'
import type { Histogram, OffsetRange } from '../../../../src-main/contract/views/search.ts'
import { recordsText } from '../../../common/topics/topic-amounts.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import type { ScanState } from '../scan/scan-state.ts'
import { texts as words } from './texts.ts'

/**
 * The calculations behind the histogram beside the message list. It divides time into buckets of equal length, numbered from the
 * oldest, and edge N is the start of bucket N. Example: with one-minute buckets from 14:00, buckets 2 to 3 cover 14:02 to 14:04.
 */

/**
 * Where the buckets begin, how long they are, and how exact their counts are. `isEstimate` means that timestamps are out of order, so the
 * records were only sampled. `hasGaps` means that compaction or transactions may have left offsets without a record.
 */
export type BucketAxis = Pick<Histogram, 'fromMs' | 'bucketMs' | 'isEstimate'> & { readonly hasGaps: boolean }

export interface HistogramBucket {
  /** Null for a bucket that was added for records that arrived after the counting. */
  readonly records: number | null
  /** How many offsets the search has covered. Null without a search, or if offsets cannot be mapped to times. */
  readonly searched: number | null
  /** The number of matches. Null without a search. */
  readonly hits: number | null
}

/** An inclusive range of buckets. In a selection, `from` is where dragging started, so it may be the higher one. */
export type BucketRange = readonly [from: number, to: number]

/** `rows` are a search's matches. `whole` has all the offset ranges that it must cover, and `remaining` those that are still left. */
type Search = Pick<ScanState, 'rows' | 'whole' | 'remaining'>

/** Combines the record counts with the progress and the matches of a search. `newestMs` is the time of the newest record in the list. */
export function buildBuckets(data: Histogram, search: Search | undefined, newestMs: number): HistogramBucket[] {
  const hitsByBucket = countHits(data, search?.rows ?? [])
  const searchedOffsets = countSearchedOffsets(data, search)
  return Array.from({ length: chooseBucketCount(data, newestMs) }, (_, index) => ({
    records: data.counts[index] ?? null,
    searched: searchedOffsets[index] ?? null,
    hits: search === undefined ? null : (hitsByBucket.get(index) ?? 0),
  }))
}

const findBucket = ({ fromMs, bucketMs }: Histogram, atMs: number): number => Math.floor((atMs - fromMs) / bucketMs)

/**
 * The list may have records that are newer than the counted buckets. Buckets are added to reach them, unless that would more than double
 * their number and so squeeze the bars.
 */
function chooseBucketCount(data: Histogram, newestMs: number): number {
  const countedBuckets = data.counts.length
  const neededBuckets = findBucket(data, newestMs) + 1
  const isFarOutlier = neededBuckets > 2 * countedBuckets
  return neededBuckets > countedBuckets && !isFarOutlier ? neededBuckets : countedBuckets
}

/** Counts the matches by bucket. Rows for damaged batches are not matches. */
function countHits(data: Histogram, rows: Search['rows']): Map<number, number> {
  const hitsByBucket = new Map<number, number>()
  for (const { timestampMs, damage } of rows) {
    if (damage !== undefined) continue
    const index = findBucket(data, timestampMs)
    hitsByBucket.set(index, (hitsByBucket.get(index) ?? 0) + 1)
  }
  return hitsByBucket
}

/** Returns how many offsets the search has covered in each bucket, or an empty list if that is unknown. */
function countSearchedOffsets(data: Histogram, search: Search | undefined): number[] {
  if (!search?.whole || data.isEstimate === true) return []
  const { whole: allRanges, remaining: remainingRanges } = search
  // `remainingRanges` is null until the search first reports its progress.
  const remaining = countOffsets(data, remainingRanges ?? allRanges)
  return countOffsets(data, allRanges).map((total, index) => total - (remaining[index] ?? 0))
}

/** How many offsets of the ranges lie in each bucket. */
function countOffsets(data: Histogram, ranges: readonly OffsetRange[]): number[] {
  // A partition's `edges` are its offsets at the bucket edges.
  const edgesByPartition = new Map(data.offsets?.map(({ partition, edges }) => [partition, edges]))
  return data.counts.map((_, index) =>
    ranges.reduce((sum, { partition, fromOffset, toOffset }) => {
      const edges = edgesByPartition.get(partition)
      const overlapFrom = Math.max(fromOffset, edges?.[index] ?? 0)
      const overlapTo = Math.min(toOffset, edges?.[index + 1] ?? 0)
      return sum + Math.max(0, overlapTo - overlapFrom)
    }, 0),
  )
}

/** A bar with any records is at least this high, so that it can be seen. */
const minBarPercent = 6

/** Returns heights from 0 to 100 percent. */
export function barHeights(counts: readonly number[]): number[] {
  const max = Math.max(1, ...counts)
  return counts.map(count => (count === 0 ? 0 : Math.max(minBarPercent, (count / max) * 100)))
}

/** The time range of the selected buckets, from the start of the first to the end of the last. */
export const toTimeRange = ({ fromMs, bucketMs }: BucketAxis, range: BucketRange): [fromMs: number, untilMs: number] => [
  fromMs + Math.min(...range) * bucketMs,
  fromMs + (Math.max(...range) + 1) * bucketMs,
]

const bucketsPerPage = 10

/**
 * Returns the selection after a key press, or undefined for a key that does not move it. The key moves the end `to`. With Shift, `from`
 * stays where it is. Otherwise, only the new bucket is selected. Home goes to the oldest bucket, and End to the newest.
 */
export function moveSelection(
  [from, to]: BucketRange,
  { key, shiftKey }: { readonly key: string; readonly shiftKey: boolean },
  lastBucket: number,
  isNewestFirst: boolean,
): BucketRange | undefined {
  const stepDown = isNewestFirst ? -1 : 1
  const stepsByKey: Readonly<Record<string, number>> = {
    ArrowDown: stepDown,
    ArrowUp: -stepDown,
    PageDown: bucketsPerPage * stepDown,
    PageUp: -bucketsPerPage * stepDown,
    ArrowRight: 1,
    ArrowLeft: -1,
    Home: -lastBucket,
    End: lastBucket,
  }
  const step = stepsByKey[key]
  if (step === undefined) return undefined
  const next = Math.max(0, Math.min(lastBucket, to + step))
  return [shiftKey ? from : next, next]
}

/** The first and the last of `count` buckets that a time range touches, or null if it touches none. */
export function bucketsBetween(axis: BucketAxis, count: number, fromMs: number, untilMs: number): BucketRange | null {
  const first = Math.max(0, Math.floor((fromMs - axis.fromMs) / axis.bucketMs))
  const last = Math.min(count, Math.ceil((untilMs - axis.fromMs) / axis.bucketMs)) - 1
  return first <= last ? [first, last] : null
}

/** Where the parts of a formatted time, such as `2026-11-20 14:03:00.000`, start and end. */
const timeStart = { year: 0, month: 5, hour: 11, minute: 14 }
const timeEnd = { day: 10, minute: 16, second: 19, millisecond: 23 }

/** For example `1,204 records · 12 found · 2026-11-20 14:03:00.000 to 14:04:00.000`. */
export function bucketText(axis: BucketAxis, buckets: readonly HistogramBucket[], range: BucketRange, zone: string): string {
  const selectedBuckets = buckets.slice(Math.min(...range), Math.max(...range) + 1)
  const sum = (name: keyof HistogramBucket) => {
    const isUnknown = selectedBuckets.some(bucket => bucket[name] === null)
    return isUnknown ? null : selectedBuckets.reduce((subtotal, bucket) => subtotal + (bucket[name] ?? 0), 0)
  }
  const total: HistogramBucket = { records: sum('records'), searched: sum('searched'), hits: sum('hits') }
  const [fromMs, untilMs] = toTimeRange(axis, range)
  const from = formatTime(fromMs, zone)
  const until = formatTime(untilMs, zone)
  const isSameDay = from.slice(0, timeEnd.day) === until.slice(0, timeEnd.day)
  return [
    total.records === null ? words.notCounted : recordsText({ ...axis, records: total.records }),
    ...describeSearchProgress(total),
    `${from} to ${isSameDay ? until.slice(timeStart.hour) : until}`,
  ].join(' · ')
}

/** Says whether the bucket was searched fully, partly or not at all. Returns one phrase, or none if there is nothing to say. */
function describeSearchProgress({ records, searched, hits }: HistogramBucket): string[] {
  if (hits === null || records === 0) return []
  if (searched !== null && searched === records) return [words.found(hits)]
  const isPartlySearched = hits > 0 || (searched ?? 0) > 0
  if (isPartlySearched) return [words.partlySearched(hits)]
  return searched === null ? [] : [words.notSearched]
}

const units = [
  { ms: dayMs, singular: 'day', plural: 'days' },
  { ms: hourMs, singular: 'hour', plural: 'h' },
  { ms: minuteMs, singular: 'minute', plural: 'min' },
  { ms: 1_000, singular: 'second', plural: 's' },
]

/** For example `per minute` or `per 5 s`. */
export function stepText(bucketMs: number): string {
  const unit = units.find(({ ms }) => bucketMs % ms === 0)
  if (unit === undefined) return `per ${bucketMs} ms`
  return bucketMs === unit.ms ? `per ${unit.singular}` : `per ${bucketMs / unit.ms} ${unit.plural}`
}

const labelsMax = 7

/** Returns the labels of the time axis, for a few bucket edges at round times. For one hour, they might be `14:10`, `14:20`, … */
export function axisTimes(axis: BucketAxis, count: number, zone: string): { readonly edge: number; readonly text: string }[] {
  const { fromMs, bucketMs } = axis
  const spanMs = count * bucketMs
  // The step between labels is the shortest round duration that is a whole number of buckets and gives few enough labels.
  const stepMs = roundDurationsMs.find(step => step % bucketMs === 0 && spanMs / step <= labelsMax) ?? spanMs
  // A label is a slice of the full time, such as `11-20 14:03` of `2026-11-20 14:03:00.000`. A leading year or date gets its own line.
  const startIndex = findLabelStart(spanMs, stepMs)
  const endIndex = findLabelEnd(stepMs)
  const formatLabel = (atMs: number) => formatTime(atMs, zone).slice(startIndex, endIndex).replace(afterYearOrDate, '\n')
  const innerEdges = Array.from({ length: count - 1 }, (_, index) => index + 1)
  return innerEdges
    .filter(edge => (fromMs + edge * bucketMs) % stepMs === 0)
    .map(edge => ({ edge, text: formatLabel(fromMs + edge * bucketMs) }))
}

/** The hyphen after a year, or else the space after a date. */
const afterYearOrDate = /(?<=^\d{4})-| /

/** A label omits the units that are much larger than the whole range. */
function findLabelStart(spanMs: number, stepMs: number): number {
  if (spanMs > 365 * dayMs) return timeStart.year
  if (spanMs > dayMs) return timeStart.month
  return stepMs >= 1_000 ? timeStart.hour : timeStart.minute
}

/** A label omits the units that are smaller than the step between labels. */
function findLabelEnd(stepMs: number): number {
  if (stepMs >= dayMs) return timeEnd.day
  if (stepMs >= minuteMs) return timeEnd.minute
  return stepMs >= 1_000 ? timeEnd.second : timeEnd.millisecond
}

import { dayMs, hourMs, minuteMs, roundDurationsMs } from '../../../../src-main/shared/time/time-units.ts'
import type { Histogram, OffsetRange } from '../../../../src-main/contract/views/search.ts'
import { recordsText } from '../../../common/topics/topic-amounts.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import type { ScanState } from '../scan/scan-state.ts'
import { texts as words } from './texts.ts'

/** Where the buckets begin and how long they are. With `hasGaps`, not every offset in them has a record. */
export type TimeAxis = Pick<Histogram, 'fromMs' | 'bucketMs' | 'isEstimate'> & { readonly hasGaps: boolean }

export interface Bucket {
  /** Null for a bucket that is newer than the last count. */
  readonly records: number | null
  /** How many offsets the search has covered. Null without a search, or if offsets cannot be mapped to times. */
  readonly searched: number | null
  /** Null without a search. */
  readonly hits: number | null
}

/** The selected buckets: where dragging started, and where it is now. */
export type Brush = readonly [number, number]

type Search = Pick<ScanState, 'rows' | 'whole' | 'remaining'>

/** Builds the buckets, extended up to the newest record in the list. A far outlier is ignored, because it would squeeze the other bars. */
export function buildBuckets(data: Histogram, search: Search | undefined, newestMs: number): Bucket[] {
  const indexOf = (atMs: number) => Math.floor((atMs - data.fromMs) / data.bucketMs)
  const needed = indexOf(newestMs) + 1
  const length = needed > data.counts.length && needed <= 2 * data.counts.length ? needed : data.counts.length
  const hits = new Map<number, number>()
  for (const { timestampMs, damage } of search?.rows ?? [])
    if (damage === undefined) hits.set(indexOf(timestampMs), (hits.get(indexOf(timestampMs)) ?? 0) + 1)
  const [whole, left] = [search?.whole, search?.remaining ?? search?.whole].map(ranges => ranges && offsetsIn(data, ranges))
  return Array.from({ length }, (_, index) => ({
    records: data.counts[index] ?? null,
    searched: whole?.[index] === undefined || data.isEstimate === true ? null : whole[index] - (left?.[index] ?? 0),
    hits: search === undefined ? null : (hits.get(index) ?? 0),
  }))
}

/** How many offsets of the ranges lie in each bucket. */
function offsetsIn(data: Histogram, ranges: readonly OffsetRange[]): number[] {
  const edgesOf = new Map(data.offsets?.map(({ partition, edges }) => [partition, edges]))
  return data.counts.map((_, index) =>
    ranges.reduce((sum, { partition, fromOffset, toOffset }) => {
      const edges = edgesOf.get(partition)
      return sum + Math.max(0, Math.min(toOffset, edges?.[index + 1] ?? 0) - Math.max(fromOffset, edges?.[index] ?? 0))
    }, 0),
  )
}

/** Heights from 0 to 100. Every bucket with records is visible. */
export function barHeights(counts: readonly number[]): number[] {
  const max = Math.max(1, ...counts)
  return counts.map(count => (count === 0 ? 0 : Math.max(6, (count / max) * 100)))
}

/** The time range of the selected buckets, from the start of the first to the end of the last. */
export const brushRange = ({ fromMs, bucketMs }: TimeAxis, brush: Brush): [fromMs: number, untilMs: number] => [
  fromMs + Math.min(...brush) * bucketMs,
  fromMs + (Math.max(...brush) + 1) * bucketMs,
]

/** The selection after a key press. Arrow keys move both ends, with Shift only the second. Home and End go to the oldest and newest. */
export function movedBrush(
  [from, to]: Brush,
  { key, shiftKey }: { readonly key: string; readonly shiftKey: boolean },
  last: number,
  isNewestFirst: boolean,
): Brush | undefined {
  const down = isNewestFirst ? -1 : 1
  const steps = { ArrowDown: down, ArrowUp: -down, PageDown: 10 * down, PageUp: -10 * down, ArrowRight: 1, ArrowLeft: -1 }
  const step = { ...steps, Home: -last, End: last }[key]
  if (step === undefined) return undefined
  const next = Math.max(0, Math.min(last, to + step))
  return [shiftKey ? from : next, next]
}

/** The first and the last of `count` buckets that a time range touches, or null if it touches none. */
export function bucketsBetween(axis: TimeAxis, count: number, fromMs: number, untilMs: number): Brush | null {
  const first = Math.max(0, Math.floor((fromMs - axis.fromMs) / axis.bucketMs))
  const last = Math.min(count, Math.ceil((untilMs - axis.fromMs) / axis.bucketMs)) - 1
  return first <= last ? [first, last] : null
}

/** For example `1,204 records · 12 found · 2026-11-20 14:03:00.000 to 14:04:00.000`. */
export function bucketText(axis: TimeAxis, buckets: readonly Bucket[], brush: Brush, zone: string): string {
  const selected = buckets.slice(Math.min(...brush), Math.max(...brush) + 1)
  const sum = (name: keyof Bucket) =>
    selected.some(it => it[name] === null) ? null : selected.reduce((all, it) => all + (it[name] ?? 0), 0)
  const total: Bucket = { records: sum('records'), searched: sum('searched'), hits: sum('hits') }
  const [from = '', until = ''] = brushRange(axis, brush).map(atMs => formatTime(atMs, zone))
  return [
    total.records === null ? words.notCounted : recordsText({ ...axis, records: total.records }),
    ...searchText(total),
    `${from} to ${from.slice(0, 10) === until.slice(0, 10) ? until.slice(11) : until}`,
  ].join(' · ')
}

function searchText({ records, searched, hits }: Bucket): string[] {
  if (hits === null || records === 0) return []
  if (searched !== null && searched === records) return [words.found(hits)]
  if (hits > 0 || (searched ?? 0) > 0) return [words.partlySearched(hits)]
  return searched === null ? [] : [words.notSearched]
}

const units = [
  { ms: dayMs, one: 'day', short: 'days' },
  { ms: hourMs, one: 'hour', short: 'h' },
  { ms: minuteMs, one: 'minute', short: 'min' },
  { ms: 1_000, one: 'second', short: 's' },
]

/** For example `per minute` or `per 5 s`. */
export function stepText(bucketMs: number): string {
  const unit = units.find(({ ms }) => bucketMs % ms === 0)
  if (unit === undefined) return `per ${bucketMs} ms`
  return bucketMs === unit.ms ? `per ${unit.one}` : `per ${bucketMs / unit.ms} ${unit.short}`
}

const labelsMax = 7

/** The bucket edges that get a label: a few round times, as short as the range allows. A year or a date has its own line. */
export function axisTimes(axis: TimeAxis, count: number, zone: string): { readonly edge: number; readonly text: string }[] {
  const { fromMs, bucketMs } = axis
  const spanMs = count * bucketMs
  const stepMs = roundDurationsMs.find(step => step % bucketMs === 0 && spanMs / step <= labelsMax) ?? spanMs
  const end = stepMs >= dayMs ? 10 : stepMs >= minuteMs ? 16 : stepMs >= 1_000 ? 19 : 23
  const start = spanMs > 365 * dayMs ? 0 : spanMs > dayMs ? 5 : stepMs >= 1_000 ? 11 : 14
  return Array.from({ length: count - 1 }, (_, index) => index + 1)
    .filter(edge => (fromMs + edge * bucketMs) % stepMs === 0)
    .map(edge => ({
      edge,
      text: formatTime(fromMs + edge * bucketMs, zone)
        .slice(start, end)
        .replace(/(?<=^\d{4})-| /, '\n'),
    }))
}

import { bytesText, durationText, formatOneDigit, formatWhole } from './amounts.ts'

/** Unknown values are shown as a dash, never as zero. */
export const unknownText = '—'

export const formatCount = (value: number | null | undefined): string =>
  value === null || value === undefined ? unknownText : formatWhole(value)

/** A unit is used for counts of at least `from`. Counts with four digits are still short enough to be shown in full. */
const countUnits = [
  { symbol: 'T', size: 1e12, from: 1e12 },
  { symbol: 'G', size: 1e9, from: 1e9 },
  { symbol: 'M', size: 1e6, from: 1e6 },
  { symbol: 'k', size: 1e3, from: 1e4 },
]

/** For example `1.2 M`, for narrow columns. */
export function formatCountShort(value: number | null | undefined): string {
  if (value === null || value === undefined) return unknownText
  const unit = countUnits.find(({ from }) => Math.abs(value) >= from)
  return unit === undefined ? formatWhole(value) : `${formatOneDigit(value / unit.size)} ${unit.symbol}`
}

const formatRateNumber = (rate: number): string => (Math.abs(rate) < 10 ? formatOneDigit(rate) : formatWhole(rate))

/** For example `1,204/s`. Rates below ten have one decimal. */
export function formatRate(perSecond: number | null | undefined): string {
  if (perSecond === null || perSecond === undefined) return unknownText
  return `${formatRateNumber(perSecond)}/s`
}

/** Like `formatRate`, but a slow rate is never rounded to 0: `1/min`, or `12/h`. */
export function formatSlowRate(perSecond: number): string {
  if (perSecond >= 0.5) return formatRate(perSecond)
  const perMinute = perSecond * 60
  return perMinute >= 0.5 ? `${formatRateNumber(perMinute)}/min` : `${formatRateNumber(perSecond * 3_600)}/h`
}

/** In decimal units, with at most three digits. */
export const formatBytes = (bytes: number | null | undefined): string =>
  bytes === null || bytes === undefined ? unknownText : bytesText(bytes)

/** For example `4 min 12 s`, in the two largest units. */
export const formatDuration = (ms: number | null | undefined): string =>
  ms === null || ms === undefined ? unknownText : durationText(ms)

/** For example `3 min ago` or `in 5 s`. */
export function formatAgo(atMs: number, nowMs: number): string {
  const ms = nowMs - atMs
  if (Math.abs(ms) < 1_000) return 'now'
  return ms > 0 ? `${formatDuration(ms)} ago` : `in ${formatDuration(-ms)}`
}

/** Appends `s`. A `y` after a consonant becomes `ies`. */
const pluralize = (one: string): string => `${one.replace(/(?<=[^aeiou])y$/, 'ie')}s`

/** Chooses singular or plural. It takes the formatted number, because a value such as 1.2 may be shown as 1. */
export const nounAfter = (shown: string, one: string, many = pluralize(one)): string => (shown === '1' ? one : many)

/** For example `1 topic`, `2 topics` or `2 properties`. */
export function plural(count: number, one: string, many?: string): string {
  const shown = formatCount(count)
  return `${shown} ${nounAfter(shown, one, many)}`
}

/** For example `1 record/s` or `2.5 records/s`. */
export function pluralRate(perSecond: number, one: string): string {
  const shown = formatRateNumber(perSecond)
  return `${shown} ${nounAfter(shown, one)}/s`
}

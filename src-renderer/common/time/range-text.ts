// Parses a typed time range, and describes one.
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { parseRange } from '../../../src-main/shared/time/pasted-time.ts'
import { dayMs, hourMs, minuteMs } from '../../../src-main/shared/time/time-units.ts'
import { type ChosenRange, formatRelativeStart } from '../../navigation/time-range.ts'
import { formatRepeatedHourSuffix, formatTime, formatTypedTime } from '../../widgets/display/time.ts'
import { formatDay } from './calendar-days.ts'
import { texts } from './texts.ts'

/** Lag history and events are retained for 14 days. The ids are stored in the settings. */
export const rangePresets = [
  { id: '5m', lastMs: 5 * minuteMs },
  { id: '15m', lastMs: 15 * minuteMs },
  { id: '1h', lastMs: hourMs },
  { id: '6h', lastMs: 6 * hourMs },
  { id: '1d', lastMs: dayMs },
  { id: '3d', lastMs: 3 * dayMs },
  { id: '14d', lastMs: 14 * dayMs },
] as const

export const findPresetId = (range: ChosenRange) => rangePresets.find(it => 'lastMs' in range && it.lastMs === range.lastMs)?.id

export interface TypedTimes {
  readonly from: string
  readonly until: string
}

type Parsed<T> = T | { readonly problem: string }

/** The start of a range that only has an end. */
export const openStartMs = 0

export const parseEnds = ({ from, until }: TypedTimes, timeZone: string, nowMs: number): ReturnType<typeof parseRange> =>
  parseRange(from.trim() || undefined, until.trim() || undefined, { timeZone, nowMs })

/** Either time may be empty. */
export function parseTimes(typed: TypedTimes, timeZone: string, nowMs: number): Parsed<{ fromMs: number; toMs: number | null }> {
  const { start: from, end: until } = parseEnds(typed, timeZone, nowMs)
  if (from === undefined && until === undefined) return { problem: texts.noTime }
  if (from !== undefined && 'problem' in from) return { problem: texts.badTime }
  if (until !== undefined && 'problem' in until) return { problem: texts.badTime }
  const fromMs = from?.timestampMs ?? openStartMs
  const toMs = until?.timestampMs ?? null
  return toMs === null || toMs > fromMs ? { fromMs, toMs } : { problem: texts.untilBeforeFrom }
}

/** Unlike a list of records, a chart needs a start in the past, and keeps moving with `-6h` and `now`. */
export function parseChartRange(typed: TypedTimes, timeZone: string, nowMs: number): Parsed<ChosenRange> {
  if (typed.from.trim() === '') return { problem: texts.noStart }
  const range = parseTimes(typed, timeZone, nowMs)
  if ('problem' in range) return range
  const { fromMs, toMs } = range
  if (fromMs >= nowMs) return { problem: texts.futureStart }
  if (toMs !== null && toMs !== nowMs) return range
  const later = parseEnds(typed, timeZone, nowMs + 1).start
  const movesWithClock = later !== undefined && 'timestampMs' in later && later.timestampMs === fromMs + 1
  return movesWithClock ? { lastMs: nowMs - fromMs } : { fromMs, toMs: null }
}

export function toTypedTimes(range: ChosenRange, zone: string): TypedTimes {
  if ('lastMs' in range) return { from: formatRelativeStart(range.lastMs), until: '' }
  const { fromMs, toMs } = range
  if (toMs === null) return { from: formatTypedTime(fromMs, zone), until: '' }
  return { from: fromMs === openStartMs ? '' : formatTypedTime(fromMs, zone), until: formatTypedTime(toMs, zone) }
}

export function describeRange(range: ChosenRange, zone: string, nowMs: number): string {
  const presetId = findPresetId(range)
  if ('lastMs' in range) return presetId === undefined ? texts.last(formatDuration(range.lastMs)) : texts.presets[presetId]
  const { fromMs, toMs } = range
  if (toMs === null) return texts.fromTime(formatMoment(fromMs, zone, nowMs))
  return fromMs === openStartMs ? texts.untilTime(formatMoment(toMs, zone, nowMs)) : formatRange(fromMs, toMs, zone, nowMs)
}

/** Formats a time, without the date if it is on the same day as `referenceMs`. */
function formatMoment(ms: number, zone: string, referenceMs: number, { withMilliseconds = false } = {}): string {
  const text = formatTime(ms, zone, formatDay(ms, zone) === formatDay(referenceMs, zone) ? 'time' : 'full')
  return (withMilliseconds ? text : text.slice(0, -'.000'.length)) + formatRepeatedHourSuffix(ms, zone)
}

const shortRangeMs = 10_000

/** As short as the range allows: dates for whole days, minutes across days, and milliseconds only for a range of a few seconds. */
export function formatRange(fromMs: number, untilMs: number, zone: string, nowMs: number): string {
  const firstDay = formatDay(fromMs, zone)
  // The end is exclusive, so a range that ends at midnight does not include the next day.
  const lastDay = formatDay(untilMs - 1, zone)
  const isWholeDays = [fromMs, untilMs].every(ms => formatTime(ms, zone, 'time') === '00:00:00.000')
  if (isWholeDays) return firstDay === lastDay ? firstDay : texts.range(firstDay, lastDay)
  const formatToMinute = (ms: number) => formatTime(ms, zone).slice(0, -':00.000'.length) + formatRepeatedHourSuffix(ms, zone)
  if (firstDay !== lastDay) return texts.range(formatToMinute(fromMs), formatToMinute(untilMs))
  const hasFractionalSecond = fromMs % 1_000 !== 0 || untilMs % 1_000 !== 0
  const withMilliseconds = untilMs - fromMs < shortRangeMs && hasFractionalSecond
  const fromText = formatMoment(fromMs, zone, nowMs, { withMilliseconds })
  // The end never needs a date, because it is on the same day as the start.
  const untilText = formatMoment(untilMs, zone, untilMs, { withMilliseconds })
  return texts.range(fromText, untilText)
}

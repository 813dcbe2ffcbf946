// Parses the times that users type or that files contain. A date and time without its zone is first computed as if it were in
// UTC (`asUtc`), and the zone is applied afterwards. For example, `13.08.2024 11:42 CEST` first becomes 11:42 UTC, and then 09:42 UTC.
import { dayMs } from './time-units.ts'
import { parseDurationMs } from '../text/amounts.ts'
import { parseCalendarDate, parseIsoMs, type DateOrder } from './parse-date.ts'
import { applyTypedZone, parseClockMs, trailingTimeOfDay } from './time-of-day.ts'
import { resolveLocalTime, zoneOffsetMs } from './time-zone.ts'

/** A parsed time, or the reason why the input is invalid. */
export type ParsedTime =
  | {
      readonly timestampMs: number
      /** A note for the user, or null. */
      readonly note: string | null
    }
  /** `isUnclear` is set if the date is ambiguous. */
  | { readonly problem: string; readonly isUnclear?: true }

export interface TimeParseOptions {
  /** For times without a time zone. */
  readonly timeZone: string
  /** The current time, for inputs such as `14:03` and `-15m`. Null if a full date is required, as in files. */
  readonly nowMs: number | null
  /** For dates such as 03/04/2024, which are rejected without it. */
  readonly dateOrder?: DateOrder | null
}

/** The latest time that a JavaScript Date can hold. */
const latestMs = 8_640_000_000_000_000
const examples = '2026-11-20 14:03:00, 20.11.2026 14:03'

/**
 * Parses a time in any common format: ISO 8601 and variants, `13.08.2024 11:42`, `8/13/2024 11:42 AM`, `13 Aug 2024 11:42`, the output of
 * JavaScript, Java and web servers, a Unix timestamp, or a relative time such as `-15m`, `1 hour ago` or `yesterday 13:30`.
 *
 * Ambiguous dates are rejected. A local time that a clock change skips is moved forward by the length of the gap. If it occurs twice,
 * the first one is used.
 */
export function parseTime(text: string, options: TimeParseOptions): ParsedTime {
  const cleanedText = resolveDayName(stripRedundantParts(text), options)
  if (cleanedText === '') return { problem: 'enter a time, such as 2026-11-20 14:03, 14:03 or -15m' }
  const parsedTime =
    parseIsoTimestamp(cleanedText) ??
    parseRelativeTime(cleanedText, options.nowMs) ??
    parseEpochTime(cleanedText) ??
    parseDateTime(cleanedText, options)
  if ('problem' in parsedTime) return parsedTime
  if (parsedTime.timestampMs < 0 || parsedTime.timestampMs > latestMs) return { problem: 'outside the range of valid times' }
  return { ...parsedTime, timestampMs: Math.round(parsedTime.timestampMs) }
}

/**
 * Parses a time that follows `from`, the start of a range as it was typed. A time of day alone is on the day of the start, or on
 * the next day if it would not be after the start. So after `yesterday 23:00`, `23:30` is yesterday and `01:00` is today. A
 * relative start such as `-2d` names no day, and has no such effect.
 */
export function parseTimeAfter(text: string, options: TimeParseOptions, from: string): ParsedTime {
  const { nowMs, timeZone } = options
  const isOnlyTimeOfDay = trailingTimeOfDay.exec(text.trim())?.index === 0
  const startMs = findAbsoluteStartMs(from, options)
  const dependsOnStart = isOnlyTimeOfDay && nowMs !== null && startMs !== undefined
  if (!dependsOnStart) return parseTime(text, options)
  /** A time of day is parsed as being on the day of `nowMs`, so replacing `nowMs` selects another day. */
  const parseOnDayOf = (timestampMs: number) => parseTime(text, { ...options, nowMs: timestampMs })
  const timeOnStartDay = parseOnDayOf(startMs)
  if ('problem' in timeOnStartDay || timeOnStartDay.timestampMs > startMs) return timeOnStartDay
  // The time is not after the start, so it moves to the day after the start.
  const sinceMidnightMs = (startMs + zoneOffsetMs(startMs, timeZone)) % dayMs
  const nextMidnightMs = startMs - sinceMidnightMs + dayMs
  // If that day has not begun yet, the user has probably swapped start and end, so the time stays on the start's day.
  if (nowMs < nextMidnightMs) return timeOnStartDay
  // Unlike midnight, noon is on the next day even if the clocks change.
  const nextNoonMs = nextMidnightMs + dayMs / 2
  return parseOnDayOf(nextNoonMs)
}

/** Returns undefined if the start of a range is invalid, or is relative like `-2d`. */
function findAbsoluteStartMs(from: string, options: TimeParseOptions): number | undefined {
  const start = parseTime(from, options)
  const isRelative = parseRelativeTime(from.trim(), options.nowMs) !== undefined
  return isRelative || 'problem' in start ? undefined : start.timestampMs
}

/**
 * Parses the exclusive end of a range. A date without a time includes that day, so the range ends at the following midnight.
 * `from` is the start of the range as it was typed, and is empty if there is none.
 */
export function parseEndTime(text: string, options: TimeParseOptions, from = ''): ParsedTime {
  const parsed = parseTimeAfter(text, options, from)
  const date = parseCalendarDate(resolveDayName(stripRedundantParts(text), options), options.dateOrder ?? null)
  // Text that includes a time of day does not parse as a calendar date.
  const isDateOnly = 'asUtc' in date
  return 'problem' in parsed || !isDateOnly ? parsed : resolveLocalTime(date.asUtc + dayMs, options.timeZone)
}

/** Removes extra spaces, the console consumer's `CreateTime:`, the weekday, a zone name in brackets, and the German `Uhr`. */
const stripRedundantParts = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/^(?:CreateTime|LogAppendTime):/, '')
    .replace(/^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,? /i, '')
    .replace(/ ?(?:\([^()]*\)|\[[A-Za-z_+\-/0-9]+\]|Uhr)$/, '')

/** Replaces `today` or `yesterday` with its date. */
function resolveDayName(text: string, { nowMs, timeZone }: TimeParseOptions): string {
  if (nowMs === null) return text
  return text.replace(/^(?:today|yesterday)\b(?: at\b)?/i, dayName => {
    const daysAgo = /^yesterday/i.test(dayName) ? 1 : 0
    const localMs = nowMs + zoneOffsetMs(nowMs, timeZone) - daysAgo * dayMs
    return new Date(localMs).toISOString().slice(0, 'YYYY-MM-DD'.length)
  })
}

/** A fast path for the most common format, because a file may contain a million timestamps. */
function parseIsoTimestamp(text: string): ParsedTime | undefined {
  if (!/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{3})?Z$/.test(text)) return undefined
  const timestampMs = parseIsoMs(text)
  return Number.isNaN(timestampMs) ? undefined : { timestampMs, note: null }
}

/** Parses `now`, `-15m`, `now-15m`, `2 hours ago` or `an hour ago`. */
function parseRelativeTime(text: string, nowMs: number | null): ParsedTime | undefined {
  if (nowMs === null) return undefined
  if (text.toLowerCase() === 'now') return { timestampMs: nowMs, note: null }
  const duration = findRelativeDuration(text)
  const beforeMs = duration === undefined ? undefined : parseDurationMs(duration, 'decimal').value
  return beforeMs === undefined ? undefined : { timestampMs: nowMs - beforeMs, note: null }
}

/** Returns `15m` for `-15m` and `now-15m`, and `1 hour` for `an hour ago`. */
function findRelativeDuration(text: string): string | undefined {
  const agoDuration = /^(?<duration>.+) ago$/i.exec(text)?.groups?.duration
  if (agoDuration !== undefined) return agoDuration.replace(/^an? /i, '1 ')
  return /^(?:now ?)?-(?<duration>\s*\d+(?:\.\d+)?\s*[a-z]+)$/i.exec(text)?.groups?.duration
}

/**
 * The number of digits determines the unit of a Unix timestamp: seconds, milliseconds, microseconds or nanoseconds.
 * Fourteen digits are left out, because they are a date and time without separators.
 */
const epochUnits = [
  { digitsMin: 9, digitsMax: 10, perMs: 0.001, note: null },
  { digitsMin: 11, digitsMax: 13, perMs: 1, note: null },
  { digitsMin: 15, digitsMax: 16, perMs: 1_000, note: 'read as microseconds' },
  { digitsMin: 18, digitsMax: 19, perMs: 1_000_000, note: 'read as nanoseconds' },
] as const

/** Keeps a rounding error in the division from making the result one millisecond too small. */
const roundingToleranceMs = 1e-6

function parseEpochTime(text: string): ParsedTime | undefined {
  const digits = /^(?<whole>\d{9,19})(?:\.\d+)?$/.exec(text)?.groups?.whole?.length ?? 0
  const unit = epochUnits.find(({ digitsMin, digitsMax }) => digits >= digitsMin && digits <= digitsMax)
  if (unit === undefined) return undefined
  return { timestampMs: Math.floor(Number(text) / unit.perMs + roundingToleranceMs), note: unit.note }
}

/** Parses a date, a time of day, or a date followed by a time of day. A date alone means its midnight, and a time alone means today. */
function parseDateTime(typedText: string, options: TimeParseOptions): ParsedTime {
  const text = normalizeDateTimeOrder(typedText)
  const timeOfDay = trailingTimeOfDay.exec(text)
  const dateText = timeOfDay === null ? text : text.slice(0, timeOfDay.index)
  const date = parseCalendarDate(dateText, options.dateOrder ?? null)
  // The problem is empty if the text does not even resemble a date. The general message is used then.
  if ('problem' in date) return date.problem === '' ? describeInvalidTime(options) : date
  const midnightAsUtc = date.isMissing ? todayAsUtc(timeOfDay, options) : date.asUtc
  const timeMs = timeOfDay === null ? 0 : parseClockMs(timeOfDay)
  if (midnightAsUtc === undefined || timeMs === undefined) return describeInvalidTime(options)
  const asUtc = midnightAsUtc + timeMs
  const typedZone = timeOfDay?.groups?.zone
  return typedZone === undefined ? resolveLocalTime(asUtc, options.timeZone) : applyTypedZone(asUtc, typedZone)
}

const describeInvalidTime = ({ nowMs }: TimeParseOptions): ParsedTime => ({
  problem:
    nowMs === null ? `not a valid time: use a format such as ${examples}` : `not a valid time: try ${examples}, 14:03 or -15m`,
})

/** `20240813T114207Z` */
const compactTimestamp = /^(?<date>\d{8})T?(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d)?(?=$|[Z+.-])/
/** `Aug 13 11:42:07 CEST 2024`, as printed by Java and `date`. */
const yearLastTimestamp = /^(?<day>[a-z]{3} \d{1,2}) (?<time>\d\d:\d\d:\d\d)(?<zone> [a-z]{3,5})? (?<year>\d{4})$/i

/** Rewrites a `compactTimestamp` or `yearLastTimestamp` as a date followed by a time with colons. Other text stays unchanged. */
function normalizeDateTimeOrder(text: string): string {
  const compactMatch = compactTimestamp.exec(text)
  if (compactMatch === null) return text.replace(yearLastTimestamp, '$<day> $<year> $<time>$<zone>')
  const { date, hour, minute, second = '00' } = compactMatch.groups ?? {}
  return `${date} ${hour}:${minute}:${second}${text.slice(compactMatch[0].length)}`
}

/** Returns the start of today, for a time of day without a date. Undefined if there is no time of day either, or if a date is required. */
function todayAsUtc(timeOfDay: RegExpExecArray | null, { nowMs, timeZone }: TimeParseOptions): number | undefined {
  if (timeOfDay === null || nowMs === null) return undefined
  const localMs = nowMs + zoneOffsetMs(nowMs, timeZone)
  return localMs - (localMs % dayMs)
}

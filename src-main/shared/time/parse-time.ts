// Parses the times that users type or that files contain. A date and time without its zone is first computed as if it were in
// UTC (`asUtc`), and the zone is applied afterwards. For example, `13.08.2024 11:42 CEST` first becomes 11:42 UTC, and then 09:42 UTC.
import { dayMs } from './time-units.ts'
import { parseDurationMs } from '../text/amounts.ts'
import { dayNamePattern, formatWeekday, splitWeekday, type Weekday } from './day-names.ts'
import { parseCalendarDate, parseIsoMs, type DateOrder } from './parse-date.ts'
import { applyTypedZone, classifyHyphen, findZoneAmbiguity, isKnownZone, parseClockMs, trailingTimeOfDay } from './time-of-day.ts'
import { type ResolvedLocalTime, resolveLocalTime, zoneOffsetMs } from './time-zone.ts'

/** A parsed time, or the reason why the input is invalid. */
export type ParsedTime =
  | ResolvedLocalTime
  /** `isUnclear` is set if the input is ambiguous. */
  | { readonly problem: string; readonly isUnclear?: true }

export interface TimeParseOptions {
  /** For times without a time zone. */
  readonly timeZone: string
  /** The current time, for inputs such as `14:03` and `-15m`. Null if a full date is required, as in files. */
  readonly nowMs: number | null
  /** For dates such as 03/04/2024, which are rejected without it. */
  readonly dateOrder?: DateOrder | null
  /** Set if the text can only be meant as a time, unlike a query's operand. Then `2h` and `friday` are times too. */
  readonly isTyped?: boolean
  /** Makes `23:40` and `Friday 23:40` their latest occurrence that is not in the future. Otherwise they may be later today. */
  readonly seeksPast?: boolean
}

/** The latest time that a JavaScript Date can hold. */
const latestMs = 8_640_000_000_000_000
export const rangeProblem = 'this is a range: enter a single time'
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
    parseAnnotatedTime(cleanedText, options) ??
    parseRelativeTime(cleanedText, options) ??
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
function parseTimeAfter(text: string, options: TimeParseOptions, from: string): ParsedTime {
  const { nowMs, timeZone } = options
  const timeOfDay = trailingTimeOfDay.exec(stripRedundantParts(text).replace(annotation, ' $<remark>'))
  const startMs = findAbsoluteStartMs(from, options)
  const time = parseTime(text, options)
  if (timeOfDay?.index !== 0 || nowMs === null || startMs === undefined || 'problem' in time) return time
  // The day of the start is its day in the zone of the end.
  const typedZone = timeOfDay.groups?.zone
  const offsetMs = findOffsetMs(startMs, typedZone !== undefined && isKnownZone(typedZone) ? typedZone : timeZone)
  const parseOnDayOf = (timestampMs: number) => parseTime(`${formatDate(timestampMs + offsetMs)}T${text.trim()}`, options)
  const timeOnStartDay = parseOnDayOf(startMs)
  if ('problem' in timeOnStartDay || timeOnStartDay.timestampMs > startMs) return timeOnStartDay
  // The time is not after the start, so it moves to the day after the start.
  const nextMidnightMs = startMs - ((startMs + offsetMs) % dayMs) + dayMs
  // If that day has not begun yet, the user has probably swapped start and end, so the time stays on the start's day.
  return nowMs < nextMidnightMs ? timeOnStartDay : parseOnDayOf(nextMidnightMs)
}

const formatDate = (asUtc: number): string => new Date(Math.min(asUtc, latestMs)).toISOString().slice(0, 'YYYY-MM-DD'.length)

/** `zone` is an offset, an abbreviation or an IANA name. */
function findOffsetMs(timestampMs: number, zone: string): number {
  const applied = applyTypedZone(0, zone)
  return zone.includes('/') || 'problem' in applied ? zoneOffsetMs(timestampMs, zone) : -applied.timestampMs
}

/** Returns undefined if the start of a range is invalid, or is relative like `-2d`. */
export function findAbsoluteStartMs(from: string, options: TimeParseOptions): number | undefined {
  const start = parseTime(from, options)
  const isRelative = parseRelativeTime(from.trim(), options) !== undefined
  return isRelative || 'problem' in start ? undefined : start.timestampMs
}

/**
 * Parses the exclusive end of a range. A date without a time includes that day, so the range ends at the following midnight.
 * `from` is the start of the range as it was typed, and is empty if there is none.
 */
export function parseEndTime(text: string, options: TimeParseOptions, from = ''): ParsedTime {
  const parsed = parseTimeAfter(text, options, from)
  const plainText = resolveDayName(stripRedundantParts(text), options)
  const date = parseCalendarDate(splitWeekday(plainText).rest.replace(annotation, ''), options.dateOrder ?? null)
  // Text that includes a time of day does not parse as a calendar date.
  const isDateOnly = 'asUtc' in date
  if ('problem' in parsed || !isDateOnly) return parsed
  return parseTime(formatDate(date.asUtc + dayMs) + (annotation.exec(plainText)?.[0] ?? ''), options)
}

/** Removes extra spaces, the console consumer's `CreateTime:` and the German `Uhr`, none of which changes the time. */
const stripRedundantParts = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    .trim()
    .replace(/^(?:CreateTime|LogAppendTime):/, '')
    .replace(/ ?Uhr\b/, '')

/** `(UTC-05:00)` or `[Europe/Berlin]`, at the end of a time. */
const annotation = / ?[([](?<remark>[^()[\]]*)[)\]]$/
const dayRemark = new RegExp(`^${dayNamePattern}$`, 'i')
/** These only repeat what a date says. */
const relativeRemark = /^(?:.+ ago|today|yesterday)$/i

/** Applies a zone in brackets. Any other remark is rejected unless it can't change the time. */
function parseAnnotatedTime(text: string, options: TimeParseOptions): ParsedTime | undefined {
  const match = text.endsWith(')') || text.endsWith(']') ? annotation.exec(text) : null
  if (match === null) return undefined
  const remark = match.groups?.remark?.trim().replace(/^(UTC|GMT) (?=[+\-−])/, '$1') ?? ''
  const timeText = text.slice(0, match.index)
  const time = annotation.test(timeText) ? describeInvalidTime(options) : parseTime(timeText, options)
  if ('problem' in time || /^local(?: time)?$/i.test(remark)) return time
  const timeOfDay = trailingTimeOfDay.exec(normalizeDateTimeOrder(timeText))
  const ownZone = timeOfDay?.groups?.zone
  const unclear = { problem: `can't apply “${remark}”: remove it, or write a time zone such as +01:00 or Europe/Berlin` }
  const hasDay = timeOfDay?.index !== 0
  if (hasDay && relativeRemark.test(remark)) return time
  if (dayRemark.test(remark)) return parseTime(`${remark} ${timeText}`, options)
  if (relativeRemark.test(remark)) return unclear
  const isExact =
    ownZone === undefined
      ? (parseEpochTime(timeText) ?? parseRelativeTime(timeText, options)) !== undefined
      : /\d|^(?:Z|UTC)$/i.test(ownZone)
  // A name only describes an exact time, as in `GMT+0800 (China Standard Time)`. An offset, a clock or PM could contradict it.
  if (isExact && !/^(?:UTC|GMT)?[+\-−]\d|\d:\d\d|^[ap]\.?m\.?$/i.test(remark)) return time
  if (!isKnownZone(remark) || !isKnownZone(ownZone ?? remark)) return unclear
  if (ownZone === undefined) {
    if (isExact) return time
    return parseTime(
      `${normalizeDateTimeOrder(timeText)}${timeOfDay === null ? ' 00:00' : ''} ${remark.replace(/^[-−]/, 'UTC-')}`,
      options,
    )
  }
  const agrees = findOffsetMs(time.timestampMs, ownZone) === findOffsetMs(time.timestampMs, remark)
  return agrees ? time : { problem: `the time zones ${ownZone} and ${remark} differ: remove one` }
}

/** Replaces `today`, `yesterday` or a weekday that is the whole text with its date. */
function resolveDayName(text: string, { nowMs, timeZone, isTyped }: TimeParseOptions): string {
  if (nowMs === null) return text
  const { weekday, rest } = splitWeekday(text)
  if (isTyped && weekday !== undefined && rest === '') return formatDate(findLatestWeekday(weekday, findToday(nowMs, timeZone)))
  return text.replace(/^(?:today|yesterday)\b(?: at\b)?/i, dayName =>
    formatDate(findToday(nowMs, timeZone) - (/^yesterday/i.test(dayName) ? dayMs : 0)),
  )
}

/** Returns today's midnight as if it were in UTC. */
const findToday = (nowMs: number, timeZone: string): number => Math.floor((nowMs + zoneOffsetMs(nowMs, timeZone)) / dayMs) * dayMs

function findLatestWeekday({ name, excludesToday }: Weekday, todayAsUtc: number): number {
  let asUtc = excludesToday ? todayAsUtc - dayMs : todayAsUtc
  while (formatWeekday(asUtc) !== name) asUtc -= dayMs
  return asUtc
}

/** A fast path for the most common format, because a file may contain a million timestamps. */
function parseIsoTimestamp(text: string): ParsedTime | undefined {
  if (!/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{3})?Z$/.test(text)) return undefined
  const timestampMs = parseIsoMs(text)
  return Number.isNaN(timestampMs) ? undefined : { timestampMs, note: null }
}

/** Parses `now`, `-15m`, `now-15m`, `2 hours ago` or `an hour ago`, and if it is typed, `2h` or `last 15 minutes`. */
function parseRelativeTime(text: string, { nowMs, isTyped }: TimeParseOptions): ParsedTime | undefined {
  if (nowMs === null) return undefined
  if (text.toLowerCase() === 'now') return { timestampMs: nowMs, note: null }
  const duration = findRelativeDuration(text) ?? (isTyped ? findBareDuration(text) : undefined)
  const isCapitalM = duration !== undefined && /^[\d. ]+M$/.test(duration)
  // `now-1M` is how Grafana and Kibana write a month.
  if (isCapitalM && /^now/i.test(text))
    return { problem: 'M could mean months or minutes: write days or minutes, such as -30d or -1m', isUnclear: true }
  const beforeMs = duration === undefined ? undefined : parseDurationMs(duration, 'decimal').value
  return beforeMs === undefined ? undefined : { timestampMs: nowMs - beforeMs, note: isCapitalM ? 'reading M as minutes' : null }
}

/** Returns `15m` for `-15m` and `now-15m`, and `1 hour` for `an hour ago`. */
function findRelativeDuration(text: string): string | undefined {
  const agoDuration = /^(?<duration>.+) ago$/i.exec(text)?.groups?.duration
  if (agoDuration !== undefined) return agoDuration.replace(/^an? /i, '1 ')
  return /^(?:now ?)?-(?<duration>\s*\d+(?:\.\d+)?\s*[a-z]+)$/i.exec(text)?.groups?.duration
}

/** Returns `2h` for `2h` and `last 2h`, and `1 hour` for `past hour`. `last week` is left out, because it may be a calendar week. */
export function findBareDuration(text: string): string | undefined {
  const duration = text
    .replace(/^(?:in )?(?:the )?(?:(?:last|past) (?=minute$|hour$)|past (?=day$|week$))/i, '1 ')
    .replace(/^(?:in )?(?:the )?(?:last|past) /i, '')
  return /^(?:\d|P).*[a-z]$/i.test(duration) && parseDurationMs(duration, 'decimal').value !== undefined ? duration : undefined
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

/** Parses a date, a time of day, or a date followed by a time of day. A weekday may come first. A date alone means its midnight. */
function parseDateTime(typedText: string, options: TimeParseOptions): ParsedTime {
  const { weekday, rest } = splitWeekday(typedText)
  const text = normalizeDateTimeOrder(rest)
  const timeOfDay = trailingTimeOfDay.exec(text)
  const dateText = timeOfDay === null ? text : text.slice(0, timeOfDay.index)
  const date = parseCalendarDate(dateText, options.dateOrder ?? null)
  // The problem is empty if the text does not even resemble a date. The general message is used then.
  if ('problem' in date) return date.problem === '' ? describeInvalidTime(options) : date
  if (date.isMissing) return timeOfDay === null ? describeInvalidTime(options) : parseWithoutDate(timeOfDay, weekday, options)
  if (weekday !== undefined && weekday.name !== formatWeekday(date.asUtc))
    return { problem: `${formatDate(date.asUtc)} is a ${formatWeekday(date.asUtc)}, not a ${weekday.name}: correct one of them` }
  if (timeOfDay !== null) return parseOnDay(date.asUtc, timeOfDay, options)
  // Where midnight occurs twice, the day still begins only once.
  const { timestampMs, note } = resolveLocalTime(date.asUtc, options.timeZone)
  return { timestampMs, note }
}

function parseWithoutDate(timeOfDay: RegExpExecArray, weekday: Weekday | undefined, options: TimeParseOptions): ParsedTime {
  const { nowMs, timeZone, seeksPast } = options
  if (nowMs === null) return describeInvalidTime(options)
  const today = findToday(nowMs, timeZone)
  const day = weekday === undefined ? today : findLatestWeekday(weekday, today)
  if (!seeksPast) return parseOnDay(day, timeOfDay, options)
  // In a zone that is typed with the time, it may already be tomorrow, or still be yesterday.
  const shifts = weekday === undefined ? [1, 0, -1, -2] : [0, -7]
  for (const shift of shifts) {
    const time = parseOnDay(day + shift * dayMs, timeOfDay, options)
    if ('problem' in time) return time
    if (time.timestampMs > nowMs) continue
    return shift < 0 ? { ...time, note: time.note ?? `not yet reached today: using ${formatDate(day + shift * dayMs)}` } : time
  }
  return describeInvalidTime(options)
}

function parseOnDay(midnightAsUtc: number, timeOfDay: RegExpExecArray, options: TimeParseOptions): ParsedTime {
  const timeMs = parseClockMs(timeOfDay)
  if (timeMs === undefined) return describeInvalidTime(options)
  const asUtc = midnightAsUtc + timeMs
  const typedZone = timeOfDay.groups?.zone
  if (typedZone === undefined) return resolveLocalTime(asUtc, options.timeZone)
  // Files have no ranges.
  const hyphen = options.nowMs === null ? undefined : classifyHyphen(timeOfDay)
  if (hyphen === 'range') return { problem: rangeProblem }
  const mayEndAtHour = options.isTyped && /^[ ,]*\d\d?:\d\d(?: ?[ap]m)?-\d\d?$/i.test(timeOfDay[0])
  if (hyphen === 'ambiguous' || mayEndAtHour)
    return {
      problem: `${typedZone} could be the end of a range or a UTC offset: write “to ${typedZone.slice(1)}${mayEndAtHour ? ':00' : ''}” or “UTC${typedZone}”`,
      isUnclear: true,
    }
  // In a file, CST has the meaning that e-mail gives it.
  const time = (options.isTyped ? findZoneAmbiguity(typedZone) : undefined) ?? applyTypedZone(asUtc, typedZone)
  return hyphen === 'offset' && 'note' in time ? { ...time, note: `reading ${typedZone} as a UTC offset` } : time
}

const describeInvalidTime = ({ nowMs }: TimeParseOptions): ParsedTime => ({
  problem:
    nowMs === null ? `not a valid time: use a format such as ${examples}` : `not a valid time: try ${examples}, 14:03 or -15m`,
})

/** `20240813T114207Z` */
const compactTimestamp = /^(?<date>\d{8})T?(?<hour>\d\d)(?<minute>\d\d)(?<second>\d\d)?(?=$|[Z+.-])/
/** `Aug 13 11:42:07 CEST 2024`, as printed by Java and `date`. */
const yearLastTimestamp =
  /(?<=^|^[a-z]+\.?,? )(?<day>[a-z]{3} \d{1,2}) (?<time>\d\d:\d\d:\d\d)(?<zone> [a-z]{3,5})? (?<year>\d{4})$/i

/** Rewrites a `compactTimestamp` or `yearLastTimestamp` as a date followed by a time with colons. Other text stays unchanged. */
function normalizeDateTimeOrder(text: string): string {
  const compactMatch = compactTimestamp.exec(text)
  if (compactMatch === null) return text.replace(yearLastTimestamp, '$<day> $<year> $<time>$<zone>')
  const { date, hour, minute, second = '00' } = compactMatch.groups ?? {}
  return `${date} ${hour}:${minute}:${second}${text.slice(compactMatch[0].length)}`
}

// Reads the times that people type, or paste from a log. Queries and imports use only `parseTime`, for which a log line, a date without a
// year or a phrase such as `2pm yesterday` is just text.
import { parseDurationMs } from '../text/amounts.ts'
import { splitWeekday } from './day-names.ts'
import { dayWithoutYear, findOwnField, findTimeInLine, findZoneField, listFields, removeDecoration } from './log-line.ts'
import {
  findAbsoluteStartMs,
  findBareDuration,
  type ParsedTime,
  parseEndTime,
  parseTime,
  rangeProblem,
  type TimeParseOptions,
} from './parse-time.ts'
import { trailingTimeOfDay } from './time-of-day.ts'
import { explainVaguePhrase, normalizePhrase } from './time-phrases.ts'
import { dayMs } from './time-units.ts'

/** An end is undefined if it is open. */
interface ParsedRange {
  readonly start: ParsedTime | undefined
  readonly end: ParsedTime | undefined
}

const forTypedText = (options: TimeParseOptions): TimeParseOptions => ({ seeksPast: true, ...options, isTyped: true })

/** Parses both ends of a range. `from` may itself be a range, whose end `until` must then match. */
export function parseRange(from: string | undefined, until: string | undefined, options: TimeParseOptions): ParsedRange {
  const range = from === undefined ? undefined : splitRange(from, options)
  if (range !== undefined && 'problem' in range) return { start: range, end: undefined }
  const startText = range?.from ?? from
  const start = startText === undefined ? undefined : parseFrom(startText, options)
  const end = until === undefined ? undefined : parseUntil(until, options, startText ?? '')
  if (range === undefined || start === undefined || 'problem' in start) return { start, end }
  const pastedEnd = parseUntil(range.until, options, range.from)
  if ('problem' in pastedEnd) return { start: pastedEnd, end }
  if (pastedEnd.timestampMs <= start.timestampMs) return { start: { problem: 'the range ends before it begins' }, end }
  const conflicts = end !== undefined && 'timestampMs' in end && end.timestampMs !== pastedEnd.timestampMs
  return {
    start,
    end: conflicts ? { problem: `the start is a range that ends at ${range.until}: remove one of the ends` } : (end ?? pastedEnd),
  }
}

/** Parses a single time, and rejects a range. It seeks the past, unless `seeksPast` is false. */
export function parseFrom(text: string, clock: TimeParseOptions): ParsedTime {
  const options = forTypedText(clock)
  if (splitRange(text, options) !== undefined) return { problem: rangeProblem }
  return parsePasted(rewriteTime(text, options), plainText => parseTime(plainText, options))
}

/** `from` is the start of the range as it was typed, or empty. */
function parseUntil(text: string, clock: TimeParseOptions, from: string): ParsedTime {
  const options = forTypedText(clock)
  if (splitRange(text, options) !== undefined) return { problem: 'this is a range: enter it as the start, which sets both ends' }
  const plainFrom = rewriteTime(from, options).text
  const start = parseTime(plainFrom, options)
  const startMs = 'problem' in start ? undefined : start.timestampMs
  const rewritten = rewriteTime(text, options, startMs)
  const duration = findBareDuration(rewritten.text)
  if (duration !== undefined && findAbsoluteStartMs(plainFrom, options) !== undefined)
    return { problem: `${duration} could count from the start or back from now: write a time, or “${duration} ago”` }
  return parsePasted(rewritten, plainText => {
    const end = parseEndTime(plainText, options, plainFrom)
    if ('problem' in end || startMs === undefined || end.timestampMs > startMs) return end
    // From `-1h` until `23:00` ends later today.
    const laterEnd = parseTime(plainText, { ...options, seeksPast: false })
    return findAbsoluteStartMs(plainFrom, options) === undefined || splitWeekday(plainText).weekday !== undefined ? laterEnd : end
  })
}

/**
 * Tells whether a typed time moves with the clock: by its `day`, as `-6h` and `yesterday 2pm` do, or because it is only a `time-of-day`.
 * A time from a log is `fixed`, even without a year.
 */
export function classifyTypedTime(typed: string, nowMs: number): 'fixed' | 'day' | 'time-of-day' {
  const text = normalizePhrase(typed, nowMs)
  const canParse = (atMs: number | null) => !('problem' in parseTime(text, forTypedText({ timeZone: 'UTC', nowMs: atMs })))
  if (!canParse(nowMs) || canParse(null)) return 'fixed'
  return /^\d\d?:\d\d/.test(text) ? 'time-of-day' : 'day'
}

type SplitRange = { readonly from: string; readonly until: string } | { readonly problem: string }

const rangeSeparator = / (?:to|until|till|through|and) | ?(?:->|--|\.{2,3}|[-−–—→~/]) ?/gi
/** Longer text is a log line. */
const rangeCharsMax = 200

/** Returns the texts of both ends, each complete in itself, or undefined if the text is not a range. */
export function splitRange(pasted: string, clock: TimeParseOptions): SplitRange | undefined {
  if (pasted.length > lineCharsMax) return undefined
  const options = forTypedText(clock)
  const parseWhole = (text: string): ParsedTime => {
    const rewritten = rewriteTime(text, options)
    return rewritten.note === undefined ? parsePasted(rewritten, it => parseTime(it, options)) : { problem: '' }
  }
  const whole = parseWhole(pasted)
  if ('timestampMs' in whole) return undefined
  const text = pasted.replaceAll(/\s+/g, ' ').trim()
  const isTime = (end: string): boolean => {
    const parsed = parseWhole(end)
    return 'timestampMs' in parsed || parsed.isUnclear === true
  }
  const copied = findCopiedRange(text)
  if (copied !== undefined && (isTime(copied.from) || isTime(copied.until)))
    return { from: addZone(copied.from, copied.zone), until: addZone(copied.until, copied.zone) }
  if (whole.isUnclear || text.length > rangeCharsMax) return undefined
  const bare = normalizePhrase(text, options.nowMs).replace(/^(?:from|between) /i, '')
  for (const { 0: separator, index } of bare.matchAll(rangeSeparator)) {
    const from = bare.slice(0, index)
    const until = bare.slice(index + separator.length)
    // An ISO 8601 interval may have a duration in place of one end.
    const [duration, time] = from.startsWith('P') ? [from, until] : [until, from]
    const durationMs = separator === '/' && duration.startsWith('P') ? parseDurationMs(duration).value : undefined
    if (durationMs === undefined && isTime(from) && isTime(until)) return shareClockParts(rewriteEnd(from), rewriteEnd(until))
    const anchor = durationMs === undefined ? undefined : parseWhole(time)
    if (durationMs === undefined || anchor === undefined || 'problem' in anchor) continue
    const other = new Date(anchor.timestampMs + (time === from ? durationMs : -durationMs)).toJSON() ?? duration
    return time === from ? { from, until: other } : { from: other, until: new Date(anchor.timestampMs).toJSON() }
  }
  return undefined

  function rewriteEnd(end: string): string {
    const rewritten = rewriteTime(end, options)
    // The year is assumed later, together with its note.
    return (rewritten.assumedYear === undefined ? rewritten.text : rewritten.text.replace(` ${rewritten.assumedYear}`, '')).trim()
  }
}

/** Reads the JSON that Grafana copies, and the URLs of Grafana and Kibana. */
function findCopiedRange(text: string) {
  const decoded = text.replaceAll(/%([2-7][\dA-F])/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)))
  const fields = listFields(decoded.replace(/\(from:'?([^,']+)'?,to:'?([^)']+)'?\)/, ' from="$1" to="$2" '))
  const [from, until] = ['from', 'to'].map(name => fields.find(it => it.name === name))
  const isLogLine =
    findOwnField(fields) !== undefined || /\d:\d\d/.test(decoded.slice(0, fields[0]?.index).replace(/^https?:\S*/, ''))
  if (from === undefined || until === undefined || isLogLine) return undefined
  // Ids, such as those of two accounts, can look like Unix timestamps in seconds.
  return /^\d{1,12}$/.test(from.value) && fields.length > 2
    ? undefined
    : { from: from.value, until: until.value, zone: findZoneField(fields) }
}

const addZone = (time: string, zone: string | undefined): string => (zone === undefined ? time : `${time} (${zone})`)

/** A zone or PM that only one end has applies to both, as in `9:15-9:30 PM UTC`. */
function shareClockParts(from: string, until: string): SplitRange {
  const start = splitClock(from)
  const end = splitClock(until)
  if (start.isClockOnly && !end.isClockOnly && /\d{4}|[a-z]{3} \d/i.test(end.text.slice(0, end.clockIndex)))
    return { problem: 'only the end of the range has a date: add it to the start' }
  const sharesMeridiem = start.needsMeridiem ? end.meridiem !== undefined : end.needsMeridiem && start.meridiem !== undefined
  if (sharesMeridiem && (!end.isClockOnly || start.halfDayMinutes > end.halfDayMinutes))
    return { problem: 'only one end of the range has AM or PM: add it to the other' }
  const complete = (own: typeof start, other: typeof start): string => {
    const meridiem = sharesMeridiem && own.needsMeridiem ? ` ${other.meridiem}` : ''
    return addZone(own.text + meridiem, own.zone ?? other.zone)
  }
  return {
    from: start.zone && !start.needsMeridiem ? from : complete(start, end),
    until: end.zone && !end.needsMeridiem ? until : complete(end, start),
  }
}

/** `text` is the time without its zone. */
function splitClock(time: string) {
  const [, plain = time, bracketedZone] = /^(.*?) ?[([]([^()[\]]*)[)\]]$/.exec(time) ?? []
  const clock = trailingTimeOfDay.exec(plain.replace(/^(\d{8}T)(\d\d)(\d\d)(\d\d)/, '$1$2:$3:$4'))
  const { hour, minute, meridiem, zone } = clock?.groups ?? {}
  return {
    text: zone === undefined ? plain : plain.slice(0, -zone.length).trim(),
    zone: zone !== undefined && bracketedZone?.includes('/') !== true ? zone : bracketedZone,
    meridiem,
    clockIndex: clock?.index,
    isClockOnly: clock?.index === 0,
    needsMeridiem:
      zone === undefined || !/^[Z+\-−]/.test(zone) ? meridiem === undefined && Number(hour) >= 1 && Number(hour) <= 12 : false,
    halfDayMinutes: (Number(hour) % 12) * 60 + Number(minute),
  }
}

interface RewrittenTime {
  /** In a form for `parseTime`. */
  readonly text: string
  readonly assumedYear?: number
  /** Says what was left out. */
  readonly note?: string | undefined
  readonly problem?: string
}

function parsePasted({ text, assumedYear, note, problem }: RewrittenTime, parse: (text: string) => ParsedTime): ParsedTime {
  const parsed = problem === undefined ? parse(text) : { problem }
  if ('problem' in parsed) return parsed
  if (parsed.occurrences !== undefined)
    return { problem: `this time occurs twice when the clocks change: write ${parsed.occurrences.join(' or ')}`, isUnclear: true }
  const notes = [assumedYear && `assuming the year ${assumedYear}`, note, parsed.note]
  return { ...parsed, note: notes.filter(Boolean).join('; ') || null }
}

/** Keeps typing responsive if a whole file is pasted. */
const lineCharsMax = 20_000

/** Of a long line, only the start can be a phrase or a log's date. */
const normalizeStart = (text: string, nowMs: number | null): string =>
  text.replace(new RegExp(String.raw`^.{0,${rangeCharsMax}}(?<=\S)(?=\s|$)`, 's'), start => normalizePhrase(start, nowMs))

function rewriteTime(typed: string, options: TimeParseOptions, startMs?: number): RewrittenTime {
  const pasted = normalizeStart(typed.trim(), options.nowMs)
  const plain = pasted.length > rangeCharsMax ? undefined : parseTime(pasted, options)
  if (plain !== undefined && ('timestampMs' in plain || plain.isUnclear)) return { text: pasted }
  const line = pasted.slice(0, lineCharsMax)
  const foundInLine = findTimeInLine(line, options)
  const problem = plain === undefined ? 'found no time in this text' : explainVaguePhrase(line)
  const found = foundInLine ?? (problem === undefined ? { date: removeDecoration(line), time: '', note: undefined } : { problem })
  if ('problem' in found) return { text: '', problem: found.problem }
  const { date, time, note } = found
  // The time itself may have been cut off, and lost its zone.
  if (line !== pasted && line.slice(-rangeCharsMax).includes(time || date))
    return { text: '', problem: 'too long: paste only the time' }
  const { nowMs } = options
  if (nowMs === null || !dayWithoutYear.test(date)) return { text: `${date} ${time}`, note }
  const formatIn = (year: number) => `${date} ${year} ${time}`
  // A wrong weekday must be rejected, rather than select a year in which it is right.
  const assumedYear = chooseYear(year => parseTime(splitWeekday(formatIn(year)).rest, options), nowMs, startMs)
  return { text: formatIn(assumedYear), assumedYear, note }
}

/** The next 29 February can be this far away. */
const leapGapYears = 8

/**
 * A log is about the past, so a date is its latest occurrence. A day's margin allows for a log from another time zone. The end of a
 * range is instead the first occurrence after its start. A month's margin keeps swapped ends an error, rather than a range of a year.
 */
function chooseYear(parseIn: (year: number) => ParsedTime, nowMs: number, startMs: number | undefined): number {
  const referenceYear = new Date(startMs ?? nowMs).getUTCFullYear()
  const years = Array.from({ length: 2 * leapGapYears + 1 }, (_, index) => referenceYear - leapGapYears + index)
  const toMs = (year: number) => {
    const parsed = parseIn(year)
    return 'problem' in parsed ? Number.NaN : parsed.timestampMs
  }
  const year =
    startMs === undefined ? years.findLast(it => toMs(it) <= nowMs + dayMs) : years.find(it => toMs(it) > startMs - 30 * dayMs)
  return year ?? referenceYear
}

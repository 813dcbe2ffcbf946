// Reads the ends of a time range, which are often pasted from a log. Queries and imports use only `parseTime`, for which a log line or a
// date without a year is just text.
import { type ParsedTime, parseEndTime, parseTime, type parseTimeAfter, type TimeParseOptions } from './parse-time.ts'
import { applyTypedZone } from './time-of-day.ts'
import { dayMs } from './time-units.ts'

export const parseFrom = (text: string, options: TimeParseOptions): ParsedTime =>
  parsePasted(rewriteTime(text, options), plainText => parseTime(plainText, options))

/** `from` is the start of the range as it was typed, or empty. */
export function parseUntil(
  text: string,
  options: TimeParseOptions,
  from: string,
  parseEnd: typeof parseTimeAfter = parseEndTime,
): ParsedTime {
  const plainFrom = rewriteTime(from, options).text
  const start = parseTime(plainFrom, options)
  const rewritten = rewriteTime(text, options, 'problem' in start ? undefined : start.timestampMs)
  return parsePasted(rewritten, plainText => parseEnd(plainText, options, plainFrom))
}

interface RewrittenTime {
  /** In a form for `parseTime`. */
  readonly text: string
  readonly assumedYear?: number
  readonly ignoresRest?: boolean
}

function parsePasted({ text, assumedYear, ignoresRest }: RewrittenTime, parse: (text: string) => ParsedTime): ParsedTime {
  const parsed = parse(text)
  if ('problem' in parsed) return parsed
  const notes = [
    assumedYear && `assuming the year ${assumedYear}`,
    ignoresRest && 'ignoring the text after the time',
    parsed.note,
  ]
  return { ...parsed, note: notes.filter(Boolean).join('; ') || null }
}

/** Only the start of a log line can be its time. */
const lineCharsMax = 200

function rewriteTime(pasted: string, options: TimeParseOptions, startMs?: number): RewrittenTime {
  if (!('problem' in parseTime(pasted, options))) return { text: pasted }
  const line = removeDecoration(pasted.trim().slice(0, lineCharsMax))
  const { date, time, ignoresRest } = splitLine(line) ?? { date: line, time: '', ignoresRest: false }
  const { nowMs } = options
  if (nowMs === null || !dayWithoutYear.test(date)) return { text: `${date} ${time}`, ignoresRest }
  const formatIn = (year: number) => `${date} ${year} ${time}`
  const assumedYear = chooseYear(year => parseTime(formatIn(year), options), nowMs, startMs)
  return { text: formatIn(assumedYear), assumedYear, ignoresRest }
}

const dayWithoutYear = /^(?:[a-z]{3,9},? )?(?:[a-z]{3,9}\.? \d\d?(?:st|nd|rd|th)?|\d\d? [a-z]{3,9})$/i
const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ')

const removeDecoration = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    // Syslog's priority and version, Kibana's field name, an opening quote or bracket, and Cisco's asterisk.
    .replace(/^(?:<\d{1,3}>(?:1 )?|(?:\{.*?)?"?@timestamp"?:? ?)?["'[*]?/, '')
    .replace(/["'\],]+$/, '')
    .replace(/ ?@ ?(?=\d\d?:)| at (?=\d\d?:)/, ' ')
    // Kubernetes starts a line with its level, month and day: `I1103`.
    .replace(/^[IWEF](0[1-9]|1[0-2])(\d\d) /, (_, month: string, day: string) => `${months[Number(month) - 1]} ${day} `)

const logLine =
  /^(.{5,32}?)[T ,:]+(\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?[ap]m\b)?(?:Z|[+-]\d\d(?::?\d\d)?)?)(?=$|[ "'\]]|[:,] |:$)(.*)/i

/** Includes unknown zones such as `IST`, which must be rejected instead of being taken for a host name. */
const isZoneLike = (word: string): boolean =>
  /^(?:[A-Z]{1,4}[TKZ]|WIB|WITA|[A-Z]\w+\/[A-Z][\w/-]+)$/.test(word) || !('problem' in applyTypedZone(0, word))

/** Finds the date and the time at the start of a line. The zone and the year may follow the clock, in either order. */
function splitLine(line: string) {
  const [, day, clock, tail] = logLine.exec(line) ?? []
  if (day === undefined || clock === undefined || tail === undefined) return undefined
  const parts = { date: day, time: clock }
  let hasZone = /[Z+-]/i.test(clock)
  let rest = tail
  for (;;) {
    const [match = '', word = ''] = /^ ([^ "'\],]*[^ "'\],:])/.exec(rest) ?? []
    // In a line from Kubernetes, the number before `main.go:12]` is a thread id.
    const isYear = dayWithoutYear.test(parts.date) && /^20\d\d$/.test(word) && !/^ \d+ \S+:\d+\]/.test(rest)
    if (isYear) parts.date += ` ${word}`
    else if (!hasZone && isZoneLike(word)) {
      parts.time += ` ${word}`
      hasZone = true
    } else break
    rest = rest.slice(match.length)
  }
  const mayNameZone = /^ (?:[a-z]+ ){1,3}time$/i.test(rest) || (/^ \S+$/.test(rest) && !dayWithoutYear.test(day))
  return mayNameZone && !hasZone ? undefined : { ...parts, ignoresRest: /\w/.test(rest) }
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

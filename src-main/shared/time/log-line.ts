// Finds the time in a log line. Whatever stands next to the time and could change it becomes part of it, so that `parseTime` either
// applies or rejects it.
import { datePattern, dayNamePattern, monthPattern, months, splitWeekday, weekdayPattern } from './day-names.ts'
import { isPlausibleTime } from './record-time.ts'
import { parseTime, type TimeParseOptions } from './parse-time.ts'
import { isKnownZone, isZoneLike } from './time-of-day.ts'
import { isRecent } from './time-phrases.ts'

interface FoundTime {
  readonly date: string
  /** The clock with its zone. Empty if `date` is the whole time. */
  readonly time: string
  /** Says what was left out of the line. Undefined if the time is all there is. */
  readonly note?: string | undefined
}

type Found = FoundTime | { readonly problem: string } | undefined

export const dayWithoutYear = /^(?:[a-z]{3,9},? )?(?:[a-z]{3,9}\.? \d\d?(?:st|nd|rd|th)?|\d\d? [a-z]{3,9})$/i

export const removeDecoration = (text: string): string =>
  text
    .replaceAll(/\s+/g, ' ')
    .trim()
    // Syslog's priority and version, Kibana's field name, an opening quote or bracket, and Cisco's asterisk.
    .replace(/^(?:<\d{1,3}>(?:1 )?|@timestamp:? ?)?["'[*]?/, '')
    .replace(/(?<!["'\],]|\[[^\]]{0,40})["'\],]+$/, '')
    .replace(/ ?@ ?(?=\d\d?:)|(?<!\d:\d\d.*) at (?=\d\d?:)/, ' ')
    .replace(/(?<=:\d\d) ?Uhr\b/, '')
    // Kubernetes starts a line with its level, month and day: `I1103`.
    .replace(/^[IWEF](0[1-9]|1[0-2])(\d\d) /, (_, month: string, day: string) => `${months[Number(month) - 1]} ${day} `)

const clockPattern = String.raw`\d\d?:\d\d(?::\d\d(?:[.,:]\d+)?)?(?: ?(?:[ap]m\b|[ap]\.m\.))?(?:Z|[+\-−]\d\d(?::?\d\d)?)?`
const clockEnd = String.raw`(?=$|[ "'\])|;}]|[:,](?!\d)|\[)`
const dateAndClock = new RegExp(String.raw`(?<![\w./:-])(${datePattern})[T ,:]+(${clockPattern})${clockEnd}`, 'i')
const levels = 'TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|SEVERE|FATAL|CRITICAL'
const clockAfterLevel = new RegExp(String.raw`(?<=^(?:${levels})\]?:? \[?)()(${clockPattern})${clockEnd}`, 'i')
/** Only its seconds, and a level, a bracket or a sentence after it, tell a log's clock from a phrase such as `10:15 last week`. */
const leadingClock = new RegExp(
  String.raw`^(?=\d\d?:\d\d:\d\d\S*(?: [ap]m)? ?(?:[[|]|(?:${levels}|[A-Z]{3}\])|\S+ \S+ \S))()(${clockPattern})${clockEnd}`,
  'i',
)
/** Among the first words after a clock without a date, these could name its day. */
const dayAfterClock = new RegExp(
  String.raw`^,?(?: [^ [|]+){0,3}? [([]?(?:${dayNamePattern}|${datePattern}|${monthPattern} \d|tomorrow|ago|last|night|\d\d?(?:[./]\d\d?|st|nd|rd|th))(?![\w.])`,
  'i',
)
const trailingWeekday = new RegExp(String.raw`\b${weekdayPattern},? $`, 'i')
/** `minus 2h` or `+ 5 min`. */
const trailingAmount = /^ ?(?:plus|minus|[+\-−±]) ?\d+ ?[a-z]+$/i
const level = new RegExp(`^(?:${levels})$`)
const meridiem = /^[ap]\.?m\.?$/i
/** A second date after `to` or a dash, perhaps with a weekday in any language. */
const rangeEnd = new RegExp(String.raw`^ (?:to|until|[-–—→~]) (?!${levels})(?:\S{2,9} )?(?:${datePattern})[T ,]`, 'i')
/** The next word, or the next text in brackets. */
const nextWord = /^(?:\]?,? ?[([]([^()[\]]*)[)\]]|,? ([^ "'\],]*[^ "'\],:;]))/
/** The end of a range, a zone that is spelled out, or a part of the day. */
const unappliedStart =
  /^,? (?:(?:to|until|and|[-–—→~/]|->|\.\.) ?(?:\d\d?:\d\d|\d+[-/.]\d+[-/.]\d+[T ,]|now\b|[a-z]{3,9} \d\d?,? (?:\d{4}|\d\d?:))|(?:[A-Z][\w.'-]+ ){1,4}Time\b|(?:[a-z]+ ){1,3}time$|in the (?:morning|afternoon|evening)|at night|(?:[ef]m|vorm\.|nachm\.|[ap]\. m\.)(?!\w)|[+−] \d|\d\d$)/

/** Zone names in other languages, such as `Koordinierte Weltzeit`, `heure normale de l’Est` or `中国标准时间`. */
const foreignZoneName =
  /^,? ?[([]?(?:(?:[\p{L},-]+ ){0,3}[\p{L}-]*(?:[zZ]eit|tid|tijd)\b|(?:heure|temps|hora|horário|ora|czas) |(?:\p{L}+ ){0,3}\p{L}*(?:時|时间|표준시|시간|세계시|время))/u

/** Whether the text is only a name such as `San Francisco`, or begins with a zone's city of several words, such as `new york`. */
function startsWithCity(text: string): boolean {
  const words = text.replace(/^,? (?:in )?[([]?/, '')
  if (/^\p{Lu}\p{Ll}+\.?(?: \p{Lu}\p{Ll}+){1,2}$/u.test(words)) return true
  const name = words.slice(0, 40).toLowerCase().replaceAll(' ', '_')
  const cities = Intl.supportedValuesOf('timeZone').map(zone => zone.slice(zone.lastIndexOf('/') + 1).toLowerCase())
  return cities.some(city => name === city || (city.includes('_') && name.startsWith(city)))
}

/** Finds the first date with a clock. The zone and the year may follow the clock, in either order. */
function findInText(line: string): Found {
  const match = dateAndClock.exec(line) ?? clockAfterLevel.exec(line) ?? leadingClock.exec(line)
  if (match === null) return undefined
  const [whole, day = '', clock = ''] = match
  let weekday = trailingWeekday.exec(line.slice(0, match.index))?.[0] ?? ''
  const before = line.slice(0, match.index - weekday.length)
  const reject = (part: string) => ({
    problem: `can't tell whether “${part.trim()}” belongs to the time: paste only the time, with its zone`,
  })
  const wordsBefore = before.split(/[ ()[\],="']+|: /).filter(Boolean)
  const stray = wordsBefore.find(
    (word, index) =>
      isKnownZone(word) ||
      meridiem.test(word) ||
      // The name of a rotated log file may have a time of its own.
      (/^\d\d?:\d\d|\d:\d\d:\d\d/.test(word) && !word.includes('.log')) ||
      (index === wordsBefore.length - 1 &&
        (isZoneLike(word) ||
          /^(?:before|after|until|ago|next)$/i.test(word) ||
          (dayWithoutYear.test(day) && /^\d+$/.test(word)))),
  )
  if (stray !== undefined) return reject(stray)
  const parts = { date: day, time: clock }
  let zones = /[Z+\-−]/i.test(clock) ? 1 : 0
  let rest = line.slice(match.index + whole.length)
  for (;;) {
    const [next = '', bracketed, plain] = nextWord.exec(rest) ?? []
    const word = bracketed ?? plain ?? ''
    // In a line from Kubernetes, the number before `main.go:12]` is a thread id.
    const isYear = dayWithoutYear.test(parts.date) && /^20\d\d$/.test(plain ?? '') && !/^ \d+ \S+:\d+\]/.test(rest)
    const mayBeZone = isZoneLike(word) || /^(?:UTC|GMT) |\btime$/i.test(bracketed ?? '')
    if (isYear) parts.date += ` ${word}`
    else if (weekday === '' && day !== '' && /^[A-Z]/.test(word) && splitWeekday(word).rest === '') weekday = `${word} `
    else if (meridiem.test(word)) parts.time += ` ${word}`
    else if (zones === 0 ? mayBeZone : zones === 1 && isKnownZone(word)) {
      parts.time += zones === 0 && bracketed === undefined ? ` ${word}` : ` (${word})`
      zones++
    } else break
    rest = rest.slice(next.length)
  }
  // A single word could be a zone, as in `Tokyo`. After a date without a year, it is syslog's host name.
  const lastWord = /^ ?(?:\(([^()]+)\)|\[([A-Z]\w*)\]| ([^ []\S*))$/.exec(rest)?.slice(1).join('')
  const mayNameZone = lastWord !== undefined && !level.test(lastWord) && !(dayWithoutYear.test(day) && !rest.includes('('))
  const changesTime = trailingAmount.test(rest) || (day === '' && dayAfterClock.test(rest))
  // Logs have seconds, and no `yesterday`. Any other time was typed, and so was every word around it.
  const isTyped = !/:\d\d:/.test(clock) || /^(?:today|yesterday)$/i.test(day)
  if (isTyped && /\w/.test(before + rest)) return reject(/\w/.test(before) ? before.slice(-40) : rest.slice(0, 40))
  if (
    changesTime ||
    unappliedStart.test(rest) ||
    rangeEnd.test(rest) ||
    (zones === 0 && (mayNameZone || foreignZoneName.test(rest) || (lastWord === undefined && startsWithCity(rest))))
  )
    return reject(rest.slice(0, 40))
  parts.date = weekday + parts.date
  if (/\w/.test(before) || /\d:\d\d/.test(rest)) return { ...parts, note: describeChoice(parts) }
  return { ...parts, note: /\w/.test(rest) ? 'ignoring the text after the time' : undefined }
}

const describeChoice = ({ date, time }: FoundTime): string =>
  `using ${`${date} ${time}`.trim()} and ignoring the rest of the line`

interface Field {
  readonly name: string
  readonly value: string
  readonly index: number
}

/** `"name": "value"` or `name=value`. A value without quotes extends to the next field. */
const fieldPattern =
  /(?:["']([\w@$.-]+)["'] ?: ?|(?<![^ ?&,{(])([\w@.-]+)=)(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|([^"'{[].*?)(?=,? [\w@.-]+=|, ?["']|[&}]|$))/g

/** Lists the fields of a JSON or logfmt line at any depth, even if the line is cut off. */
export const listFields = (line: string): Field[] =>
  [...line.matchAll(fieldPattern)].map(match => ({
    name: match[1] ?? match[2] ?? '',
    value: (match[3] ?? match[4] ?? match[5] ?? '').trim(),
    index: match.index,
  }))

/** The names that loggers give their own timestamp, the most specific first. */
const ownNames = [
  '@timestamp',
  '@t',
  '__realtime_timestamp',
  'timestamp',
  'ts',
  'time',
  'timemillis',
  'timeunixnano',
  'asctime',
  'datetime',
  '$date',
  't',
]

export const findOwnField = (fields: readonly Field[]): Field | undefined =>
  ownNames.flatMap(name => fields.filter(it => it.name.toLowerCase() === name && /\d{9}|\d:\d\d|\d{4}-\d\d/.test(it.value)))[0]

/** A field named `zone` is often an availability zone, and `offset` is usually Kafka's. */
export const findZoneField = (fields: readonly Field[]): string | undefined =>
  fields.find(
    ({ name, value }) =>
      (/(?:^|\.)(?:tz|time_?zone|(?:utc|tz)_?offset)$/i.test(name) && !/^(?:browser|null|)$/.test(value)) ||
      (/^(?:zone|offset)$/i.test(name) && isKnownZone(value) && value !== '-1'),
  )?.value

function findInField({ name, value }: Field, fields: readonly Field[], options: TimeParseOptions): Found {
  const date = /^\d\d?:\d\d/.test(value) ? fields.find(it => /^(?:date|day)$/i.test(it.name))?.value : undefined
  const text = date === undefined ? value : `${date} ${value}`
  const parsed = parseTime(text, options)
  // Other numbers, such as ids and durations, can look like a Unix timestamp.
  if (/^[\d.]+$/.test(text) && !('timestampMs' in parsed && isPlausibleTime(parsed.timestampMs))) return undefined
  const found = 'problem' in parsed ? (findInText(removeDecoration(text)) ?? parsed) : { date: text, time: '' }
  if ('problem' in found) return found
  const time = `${found.date} ${found.time}`.trim()
  const note = `using ${time} from the field ${name}`
  const zone = findZoneField(fields)
  return zone !== undefined && /\d:\d\d(?:[.,]\d+)?(?: ?[ap]\.?m\.?)?$/i.test(time) && !/:\d\d[.,\d]* ?\w*[+\-−]/.test(time)
    ? { date: found.date, time: `${found.time} (${zone})`, note: `${note}, in ${zone}` }
    : { ...found, note }
}

/** Only its name tells a Unix timestamp from an id. In milliseconds, only its length tells it from a duration. */
const isUnixTime = ({ name, value }: Field): boolean =>
  (/(?:[tT]ime(?:stamp)?|_at|At|_ts|Second|^created|^updated)$/.test(name) && /^\d{9}[\d.]*$/.test(value)) ||
  (/(?:Ms|Millis|_ms|_millis)$/.test(name) && /^\d{13}$/.test(value))

/**
 * A Unix timestamp that starts a line, as in the logs of librdkafka, Squid and Nagios. Only its fraction or its brackets tell it from an
 * id. The text after it must not be the end of a range, or an amount to add.
 */
const leadingUnixTime =
  /^(?:%\d\|(\d{10}\.\d+)\||(?:(\d{10}\.\d{3,9})|\[(\d{10}(?:\.\d+)?)\]) (?!(?:to|until|through|and|plus|minus) |\d{10})[\w[]\S* \S+ \S)/i

/** In a line of columns without any clock, a single recent Unix timestamp is unlikely to be an id. */
function findUnixColumn(line: string, nowMs: number | null): Found {
  const words = line.split(' ')
  const [date, ...others] = words.filter(it => /^\d{10}(?:\d{3}|\.\d+)?$/.test(it))
  if (date === undefined || others.length > 0 || words.length < 6 || date === words[0] || /\b\d\d?:\d\d\b/.test(line))
    return undefined
  const isTime = isRecent(Number(date.slice(0, 10)) * 1_000, nowMs)
  return isTime ? { date, time: '', note: describeChoice({ date, time: '' }) } : undefined
}

/** Prefers a time that precedes all fields, then the log's own timestamp field, and then the first time anywhere. */
export function findTimeInLine(pasted: string, options: TimeParseOptions): Found {
  const line = pasted.replaceAll(/\s+/g, ' ').trim()
  const unixTime = leadingUnixTime.exec(line)?.slice(1).join('')
  if (unixTime !== undefined) return { date: unixTime, time: '', note: describeChoice({ date: unixTime, time: '' }) }
  const fields = listFields(line)
  const head = removeDecoration(line.slice(0, fields[0]?.index))
  if (dateAndClock.test(head) || clockAfterLevel.test(head) || leadingClock.test(head)) return findInText(removeDecoration(line))
  const ownField = findOwnField(fields)
  const others = fields.filter(it => dateAndClock.test(it.value) || isUnixTime(it))
  for (const field of ownField === undefined ? others : [ownField, ...others]) {
    const found = findInField(field, fields, options)
    if (found !== undefined) return found
  }
  return findInText(removeDecoration(line)) ?? findUnixColumn(line, options.nowMs)
}

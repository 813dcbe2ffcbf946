// Rewrites the ways in which people and logs abbreviate a time into forms that `parseTime` knows. A relative time stays relative, because
// a saved view may keep it.
import { datePattern, dayNamePattern, monthPattern, months, weekdayPattern } from './day-names.ts'
import { isZoneLike } from './time-of-day.ts'
import { dayMs } from './time-units.ts'

const meridiem = String.raw`(?:[ap]m\b|[ap]\.m\.)`
const clock = String.raw`\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?${meridiem})?`
const separator = '(?: ?[-–—] ?| (?:to|until|and) )'

/** `9am`, `9.30pm` or `9 Uhr`. */
const shortClock = new RegExp(String.raw`(?<=^|[ ~@–—]|(?:^| |:\d|m)\d*-)(\d\d?)(?:\.(\d\d))? ?(${meridiem}|Uhr\b)`, 'gi')
/** The `10` of `10-11:00 am`. */
const hourBeforeEnd = new RegExp(String.raw`(?<=^| )\d\d?(?=${separator}\d\d?:\d\d ?${meridiem})`, 'i')
const wordBeforeTime = /^(?:(?:since|at|on|around|about|approx\.?|approximately|roughly) |~ ?)+/i
const wordBeforeClock = /,? (?:(?:at|around|about|from|between) |~ ?)+(?=\d\d?:\d\d)/i
const dayOnly = new RegExp(`^(?:${dayNamePattern}|(?:${weekdayPattern},? )?(?:${datePattern}))$`, 'i')
const clocksThenDay = new RegExp(
  String.raw`^(?:from |between )?(${clock}(?:${separator}${clock})?)( \S+)??,? (?:on )?(${dayNamePattern}|(?:${weekdayPattern},? )?(?:${datePattern}))( \S+)?$`,
  'i',
)
/** No program prints a UTC offset after such a day, so the hyphen separates the ends of a range. */
const hyphenAfterNamedDay = new RegExp(
  String.raw`^((?:${dayNamePattern}|${monthPattern} \d\d?|\d\d? ${monthPattern}),? ${clock})-(?=\d\d?:\d\d)`,
  'i',
)

/** `nowMs` decides which number of `27/01/08` is the year. */
export function normalizePhrase(typed: string, nowMs: number | null): string {
  const text = normalizeDate(completeClocks(typed.replaceAll(/\s+/g, ' ').trim().replace(wordBeforeTime, '')), nowMs)
  const dayFirst = moveDayFirst(text).replace(wordBeforeClock, (words, index: number, whole: string) =>
    dayOnly.test(whole.slice(0, index)) ? ' ' : words,
  )
  return dayFirst.replace(hyphenAfterNamedDay, '$1 to ')
}

const completeClocks = (text: string): string =>
  text
    .replaceAll(/(?<=^|[ –—-])(?:12 )?(?:noon|midday)\b/gi, '12:00 pm')
    // After a day, midnight could be its start or its end.
    .replace(/^midnight(?=$| to | until | ?[-–—])|(?<=(?: to | until |[-–—] ?))midnight$/i, '12:00 am')
    .replaceAll(
      shortClock,
      (_, hour: string, minute: string | undefined, suffix: string) => `${hour}:${minute ?? '00'} ${suffix}`,
    )
    .replace(hourBeforeEnd, '$&:00')

function moveDayFirst(text: string): string {
  const [, clocks, zoneBefore = '', day, zoneAfter = ''] = clocksThenDay.exec(text) ?? []
  const zone = zoneBefore + zoneAfter
  return clocks !== undefined && (zone === '' || isZoneLike(zone.trim())) ? `${day} ${clocks}${zone}` : text
}

/** A day and a month in either order, before a clock: `12/26`, `12-26` or `26.12.` */
const twoNumbers = /(?<=^\[?)(\d\d?)[-/.](\d\d?)(\.?)(?=,? \d\d?:\d\d)/
/** `27/01/08 20:10:40` or `270108 201040`, at the start of a log line. */
const shortYearFirst = /(?<=^\[?)(\d\d)([-/]?)(\d\d)\2(\d\d) (\d\d):?(\d\d):?(\d\d)(?=\S* \S+ \S)/
const shortYearLast = new RegExp(String.raw`(?<=^\[?)(\d\d?([-/])${monthPattern}\2)(\d\d)(?=$|[ :])`, 'i')

/** Whether a log could plausibly be from this time. A day's margin allows for another time zone. */
export const isRecent = (ms: number, nowMs: number | null): boolean =>
  nowMs !== null && ms > nowMs - 365 * dayMs && ms <= nowMs + dayMs

function normalizeDate(text: string, nowMs: number | null): string {
  const isRecentDay = (year: string, month: string, day: string) => isRecent(Date.parse(`20${year}-${month}-${day}`), nowMs)
  return text
    .replace(/(\d{4}) ?[年년] ?(\d\d?) ?[月월] ?(\d\d?) ?[日일] ?/, '$1-$2-$3 ')
    .replace(shortYearLast, (_, dayAndMonth: string, _separator, year: string) => `${dayAndMonth}20${year}`)
    .replace(/(?<=^\[?)(\d{8}|\d{4}-\d\d-\d\d)[-_](\d\d?)[:.](\d\d?)[:.](\d\d?)/, (_, date: string, ...parts: string[]) => {
      const [hour = '', minute = '', second = ''] = parts
      return `${date} ${hour}:${minute.padStart(2, '0')}:${second.padStart(2, '0')}`
    })
    .replace(shortYearFirst, (whole, ...parts: string[]) => {
      const [first = '', , second = '', third = ''] = parts
      const isOnlyRecentReading =
        isRecentDay(first, second, third) && !isRecentDay(third, second, first) && !isRecentDay(third, first, second)
      return isOnlyRecentReading ? `20${first}-${second}-${third} ${parts.slice(4, 7).join(':')}` : whole
    })
    .replace(twoNumbers, whole => {
      const [day, ...others] = listDaysWithoutYear(text)
      return day === undefined || others.length > 0 ? whole : day
    })
    .trim()
}

/** Lists the days that a leading `twoNumbers` could mean, such as `Mar 4` and `Apr 3`. With a final dot, the day is first. */
function listDaysWithoutYear(text: string): string[] {
  const [, first, second, finalDot] = twoNumbers.exec(text) ?? []
  const formatDay = (day: number, month: number) => (months[month - 1] === undefined ? [] : [`${months[month - 1]} ${day}`])
  const dayFirst = formatDay(Number(first), Number(second))
  return finalDot === '.' ? dayFirst : [...new Set([...formatDay(Number(second), Number(first)), ...dayFirst])]
}

const partOfDay = /\b(?:morning|afternoon|evening|night|tonight|midnight|weekend|(?:last|this) (?:week|month|year))\b/i

/** Names the cause if a normalized phrase that is not a time has a common one. */
export function explainVaguePhrase(text: string): string | undefined {
  const days = listDaysWithoutYear(text)
  if (days.length > 1) return `the date could mean ${days.join(' or ')}: write one of these`
  const period = partOfDay.exec(text)?.[0]
  return period && `“${period}” is not an exact time: write a day and a time of day, such as yesterday 22:00`
}

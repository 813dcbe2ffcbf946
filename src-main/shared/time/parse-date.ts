/** The order of day and month in dates such as 03/04/2024. */
export type DateOrder = 'day-first' | 'month-first'

/**
 * One of three results:
 * - a date, where `asUtc` is the timestamp of its midnight in UTC;
 * - `isMissing`, for an empty text;
 * - a `problem`. For an ambiguous date, it is a message, and `isUnclear` is set. It is empty if the text is not a valid date.
 */
export type ParsedDate =
  | { readonly isMissing: false; readonly asUtc: number }
  | { readonly isMissing: true }
  | { readonly problem: string; readonly isUnclear?: true }

interface Day {
  readonly year: number
  readonly month: number
  readonly day: number
}

const monthAbbreviations = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
const monthNames = 'January February March April May June July August September October November December'.split(' ')

/** Parses a date without a time. An ambiguous date is rejected unless `order` is given. */
export function parseCalendarDate(text: string, order: DateOrder | null): ParsedDate {
  // Remove what separated the date from a time, as in `2024-04-03T`.
  const dateText = text.replace(/[ ,T]+$/, '')
  if (dateText === '') return { isMissing: true }
  const fitsOrder = (it: Interpretation) => order === null || it.order === null || it.order === order
  const candidates = listInterpretations(dateText).filter(it => isValidDay(it) && fitsOrder(it))
  // Two interpretations can give the same day, as for 03/03/2024. That is not ambiguous.
  const candidatesByDay = new Map(candidates.map(it => [formatIsoDay(it.day), it]))
  const [first, second] = candidatesByDay.values()
  if (first === undefined) return { problem: '' }
  if (second !== undefined) return { problem: describeAmbiguity(dateText, first.day, second.day), isUnclear: true }
  return { isMissing: false, asUtc: Date.UTC(first.day.year, first.day.month - 1, first.day.day) }
}

interface Interpretation {
  readonly day: Day
  /** Null if the order is unambiguous. */
  readonly order: DateOrder | 'year-first' | null
}

/** `2024-04-03`, `2024/4/3` or `2024.04.03.` */
const yearFirstDate = /^(?<year>\d{4})(?<separator>[-/.])(?<month>\d{1,2})\k<separator>(?<day>\d{1,2})\.?$/
/** `20240403` */
const compactDate = /^(?<year>\d{4})(?<month>\d\d)(?<day>\d\d)$/
/** `3 April 2024` or `03-Apr-2024` */
const dayThenMonthName = /^(?<day>\d{1,2})[ ./-]*(?<month>[a-z]{3,9})[ ./,-]*(?<year>\d{4})$/i
/** `April 3rd, 2024` or `Apr. 3 2024` */
const monthNameThenDay = /^(?<month>[a-z]{3,9})\.? (?<day>\d{1,2})(?:st|nd|rd|th)?,? (?<year>\d{4})$/i
/** `03/04/2024`, `3.4.2024` or `03-04-24`, in which the order may be ambiguous. */
const threeNumbers = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4}|\d\d)$/

type DatePart = string | number
type DateGroups = Record<'year' | 'month' | 'day', string> | undefined

const toInterpretation = (year: DatePart, month: DatePart, day: DatePart, order: Interpretation['order'] = null) => ({
  day: { year: Number(year), month: Number(month), day: Number(day) },
  order,
})

/** Lists every way to read the text as a date, including impossible ones such as month 13. */
function listInterpretations(text: string): Interpretation[] {
  const numeric = (yearFirstDate.exec(text) ?? compactDate.exec(text))?.groups as DateGroups
  if (numeric !== undefined) return [toInterpretation(numeric.year, numeric.month, numeric.day)]
  const named = (dayThenMonthName.exec(text) ?? monthNameThenDay.exec(text))?.groups as DateGroups
  if (named !== undefined) return [toInterpretation(named.year, parseMonthName(named.month), named.day)]
  return interpretThreeNumbers(text)
}

function interpretThreeNumbers(text: string): Interpretation[] {
  const match = threeNumbers.exec(text)
  if (match === null) return []
  const [, first = '', separator, second = '', last = ''] = match
  const year = last.length === 4 ? last : 2_000 + Number(last)
  // With dots, the day is always first.
  if (separator === '.') return [toInterpretation(year, second, first)]
  const dayFirst = toInterpretation(year, second, first, 'day-first')
  const monthFirst = toInterpretation(year, first, second, 'month-first')
  if (last.length === 4) return [dayFirst, monthFirst]
  // In `24-04-03`, the first number may be the year too.
  return [dayFirst, monthFirst, toInterpretation(2_000 + Number(first), second, last, 'year-first')]
}

/** Returns the number from 1 to 12 for a name of at least three letters, such as `Sep` or `Sept`, and 0 for any other word. */
const parseMonthName = (name: string): number => {
  const index = monthAbbreviations.indexOf(name.slice(0, 3).toLowerCase())
  return monthNames[index]?.toLowerCase().startsWith(name.toLowerCase()) === true ? index + 1 : 0
}

function isValidDay({ day: { year, month, day } }: Interpretation): boolean {
  // Date rolls an invalid day over, so 31 April comes back as 1 May.
  const date = new Date(Date.UTC(year, month - 1, day))
  return month > 0 && day > 0 && date.getUTCMonth() === month - 1 && date.getUTCDate() === day
}

const formatIsoDay = ({ year, month, day }: Day): string =>
  [String(year).padStart(4, '0'), String(month).padStart(2, '0'), String(day).padStart(2, '0')].join('-')

const spellOut = ({ year, month, day }: Day): string => `${day} ${monthNames[month - 1]} ${year}`

const describeAmbiguity = (text: string, one: Day, other: Day): string =>
  `${text} could mean ${spellOut(one)} or ${spellOut(other)}: write ${formatIsoDay(one)} or ${formatIsoDay(other)}`

/** Days that are missing from their month in some or all years. */
const doubtfulDay = /^\d{4}-(?:02-(?:29|30|31)|(?:04|06|09|11)-31)/

/**
 * Like `Date.parse`, but returns NaN for 30 February instead of reading it as 2 March. The text must be an ISO 8601 timestamp that ends
 * in `Z` or an offset such as `+02:00`.
 */
export function parseIsoMs(isoText: string): number {
  // Detecting a rollover takes a second parse, so it is done only for doubtful days.
  const rollsOver = doubtfulDay.test(isoText) && new Date(isoText.slice(0, 10)).getUTCDate() !== Number(isoText.slice(8, 10))
  return rollsOver ? Number.NaN : Date.parse(isoText)
}

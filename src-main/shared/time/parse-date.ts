/** The order of day and month in dates such as 03/04/2024. */
export type DateOrder = 'day-first' | 'month-first'

/**
 * A parsed date (midnight, as if in UTC), a missing date, or the reason why it is invalid. The reason is empty if the text is not a date
 * at all.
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

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
const monthNames = ['January', 'February', 'March', 'April', 'May', 'June', 'July', 'August', 'September', 'October'].concat([
  'November',
  'December',
])

/** Parses a date without a time. An ambiguous date is rejected unless `order` is given. */
export function parseCalendarDate(text: string, order: DateOrder | null): ParsedDate {
  const typed = text.replace(/[ ,T]+$/, '')
  if (typed === '') return { isMissing: true }
  const meanings = interpretationsOf(typed).filter(
    it => isReal(it) && (order === null || it.order === null || it.order === order),
  )
  const [only, second] = new Map(meanings.map(it => [isoDay(it.day), it])).values()
  if (only === undefined) return { problem: '' }
  if (second !== undefined) return { problem: describeAmbiguity(typed, only.day, second.day), isUnclear: true }
  return { isMissing: false, asUtc: Date.UTC(only.day.year, only.day.month - 1, only.day.day) }
}

interface Interpretation {
  readonly day: Day
  /** Null if the order is unambiguous. */
  readonly order: DateOrder | 'year-first' | null
}

function interpretationsOf(text: string): Interpretation[] {
  const plain = (year: string | number, month: string | number, day: string | number, order: Interpretation['order'] = null) => ({
    day: { year: Number(year), month: Number(month), day: Number(day) },
    order,
  })
  const iso = /^(\d{4})(?:([-/.])(\d{1,2})\2(\d{1,2})\.?|(\d\d)(\d\d))$/.exec(text)
  if (iso !== null) return [plain(iso[1] ?? '', iso[3] ?? iso[5] ?? '', iso[4] ?? iso[6] ?? '')]
  const named = /^(\d{1,2})[ ./-]*([a-z]{3,9})[ ./,-]*(\d{4})$/i.exec(text)
  if (named !== null) return [plain(named[3] ?? '', monthOf(named[2]), named[1] ?? '')]
  const american = /^([a-z]{3,9})\.? (\d{1,2})(?:st|nd|rd|th)?,? (\d{4})$/i.exec(text)
  if (american !== null) return [plain(american[3] ?? '', monthOf(american[1]), american[2] ?? '')]
  const numbers = /^(\d{1,2})([-/.])(\d{1,2})\2(\d{4}|\d\d)$/.exec(text)
  if (numbers === null) return []
  const [, first = '', separator, second = '', last = ''] = numbers
  const year = last.length === 4 ? last : 2_000 + Number(last)
  return [
    plain(year, second, first, separator === '.' ? null : 'day-first'),
    // With dots, the month is never first.
    ...(separator === '.' ? [] : [plain(year, first, second, 'month-first')]),
    ...(last.length === 2 && separator !== '.' ? [plain(2_000 + Number(first), second, last, 'year-first')] : []),
  ]
}

const monthOf = (name = ''): number => {
  const index = months.indexOf(name.slice(0, 3).toLowerCase())
  return monthNames[index]?.toLowerCase().startsWith(name.toLowerCase()) === true ? index + 1 : 0
}

function isReal({ day: { year, month, day } }: Interpretation): boolean {
  const back = new Date(Date.UTC(year, month - 1, day))
  return month > 0 && day > 0 && back.getUTCMonth() === month - 1 && back.getUTCDate() === day
}

const isoDay = ({ year, month, day }: Day): string =>
  [String(year).padStart(4, '0'), String(month).padStart(2, '0'), String(day).padStart(2, '0')].join('-')

const spellOut = ({ year, month, day }: Day): string => `${day} ${monthNames[month - 1]} ${year}`

const describeAmbiguity = (text: string, one: Day, other: Day): string =>
  `${text} could mean ${spellOut(one)} or ${spellOut(other)}: write ${isoDay(one)} or ${isoDay(other)}`

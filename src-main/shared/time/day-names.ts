// The English names of days and months. The patterns are parts of case-insensitive regular expressions.

export const months = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ')
export const monthPattern = String.raw`(?:${months.join('|')})[a-z]*\.?`
export const weekdayPattern = String.raw`(?:mon|tues?|wed(?:nes|s)?|thu(?:rs?)?|fri|sat(?:ur)?|sun)(?:day)?\b\.?`
/** `yesterday`, `Fri` or `last Friday`. */
export const dayNamePattern = `(?:today|yesterday|(?:last )?${weekdayPattern})`
/** A date, with or without its year. */
export const datePattern = [
  String.raw`\d{1,4}[-/.]\d\d?[-/.]\d{1,4}\.?|\d{8}|today|yesterday`,
  String.raw`\d\d?[ ./-]*${monthPattern}(?:[ ./,-]*\d{4})?`,
  String.raw`${monthPattern} \d\d?(?:st|nd|rd|th)?(?:,? \d{4})?`,
].join('|')

const weekdays = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday']
const leadingWeekday = new RegExp(`^(?<last>last )?(?<name>${weekdayPattern}),?(?: |$)`, 'i')

export const formatWeekday = (asUtc: number): string => weekdays[new Date(asUtc).getUTCDay()] ?? ''

export interface Weekday {
  /** In full, as `formatWeekday` returns it. */
  readonly name: string
  /** Set for `last Friday`. */
  readonly excludesToday: boolean
}

/** Separates a leading weekday from the text after it. */
export function splitWeekday(text: string): { readonly weekday: Weekday | undefined; readonly rest: string } {
  const match = leadingWeekday.exec(text)
  if (match === null) return { weekday: undefined, rest: text }
  const abbreviation = match.groups?.name?.slice(0, 3).toLowerCase() ?? ''
  const name = weekdays.find(it => it.toLowerCase().startsWith(abbreviation)) ?? ''
  return { weekday: { name, excludesToday: match.groups?.last !== undefined }, rest: text.slice(match[0].length) }
}

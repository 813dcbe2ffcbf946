import { dayMs } from '../../../shared/time/time-units.ts'
import { formatFraction, formatSecond } from '../value-text.ts'

/** Converts Avro's dates and times to ISO 8601 text and back, without losing digits. */

/** Years with four digits, which every ISO 8601 parser accepts. */
const firstSecond = Date.parse('0000-01-01T00:00:00Z') / 1000
const lastSecond = Date.parse('9999-12-31T23:59:59Z') / 1000

/** How many units make a second. */
export type PerSecond = 1_000 | 1_000_000 | 1_000_000_000

const fractionDigits: Readonly<Record<PerSecond, number>> = { 1000: 3, 1000000: 6, 1000000000: 9 }
const unitNames: Readonly<Record<PerSecond, string>> = {
  1000: 'milliseconds',
  1000000: 'microseconds',
  1000000000: 'nanoseconds',
}

/** Undefined outside of the years 0000 to 9999. */
export function dateText(days: number): string | undefined {
  const seconds = days * 86_400
  return hasFourDigitYear(seconds) ? formatSecond(seconds).slice(0, 10) : undefined
}

/** Undefined outside of the years 0000 to 9999. */
export function timestampText(value: number | bigint, perSecond: PerSecond): string | undefined {
  const [seconds, fraction] = splitSeconds(value, perSecond)
  if (!hasFourDigitYear(seconds)) return undefined
  return formatSecond(seconds) + formatFraction(fraction * (1_000_000_000 / perSecond))
}

/** Undefined outside of one day. */
export function timeText(value: number | bigint, perSecond: PerSecond): string | undefined {
  const [seconds, fraction] = splitSeconds(value, perSecond)
  if (seconds < 0 || seconds >= 86_400) return undefined
  return new Date(seconds * 1000).toISOString().slice(11, 19) + formatFraction(fraction * (1_000_000_000 / perSecond))
}

const hasFourDigitYear = (seconds: number): boolean => seconds >= firstSecond && seconds <= lastSecond

/** Whole seconds, rounded down, and the remaining units. */
function splitSeconds(value: number | bigint, perSecond: PerSecond): [seconds: number, fraction: number] {
  if (typeof value === 'bigint') {
    const per = BigInt(perSecond)
    const fraction = ((value % per) + per) % per
    return [Number((value - fraction) / per), Number(fraction)]
  }
  const fraction = ((value % perSecond) + perSecond) % perSecond
  return [(value - fraction) / perSecond, fraction]
}

export function parseDate(text: string): number {
  const day = /^\d{4}-\d\d-\d\d$/.test(text) ? tryParseDate(text) : undefined
  if (day === undefined) throw new Error('is not a date such as 2024-08-13')
  return day
}

/** Captures the hours, minutes, seconds and fraction of a time such as `11:42` or `11:42:00.5`. */
const timePattern = /^(\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?$/

export function parseTimeOfDay(text: string, perSecond: PerSecond): bigint {
  const time = tryParseTime(text, perSecond)
  if (time === undefined) throw new Error('is not a time of day such as 11:42:00')
  return time
}

/** A local timestamp has no time zone. Any other timestamp needs one, because a guess could be hours off. */
export function parseTimestamp(text: string, perSecond: PerSecond, isLocal: boolean): bigint {
  const example = isLocal ? '2024-08-13T09:42:00' : '2024-08-13T09:42:00Z'
  const match = /^(\d{4}-\d\d-\d\d)[Tt ]([\d:.,]+) ?(Z|z|UTC|[+-]\d\d(?::?\d\d)?)?$/.exec(text)
  const [, date = '', time = '', zone] = match ?? []
  const days = tryParseDate(date)
  const timeOfDay = tryParseTime(time, perSecond)
  if (days === undefined || timeOfDay === undefined) throw new Error(`is not a date and time such as ${example}`)
  if (isLocal && zone !== undefined) throw new Error(`has a time zone, but a local time has none: write it like ${example}`)
  if (!isLocal && zone === undefined) throw new Error(`has no time zone: write it like ${example}`)
  return (BigInt(days) * 86_400n - BigInt(parseZoneOffsetSeconds(zone))) * BigInt(perSecond) + timeOfDay
}

function parseZoneOffsetSeconds(zone = 'Z'): number {
  if (!/^[+-]/.test(zone)) return 0
  const hours = zone.slice(1, 3)
  const minutes = zone.slice(3).replace(':', '') || '0'
  return (zone[0] === '-' ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60)
}

/** Returns the days since the epoch, or undefined for a date that does not exist. */
function tryParseDate(date: string): number | undefined {
  const atMs = Date.parse(`${date}T00:00:00Z`)
  if (Number.isNaN(atMs) || new Date(atMs).toISOString().slice(0, 10) !== date) return undefined
  return atMs / dayMs
}

/** Returns the units since midnight, or undefined if the text is no time of day. Throws if it is too precise for the unit. */
function tryParseTime(text: string, perSecond: PerSecond): bigint | undefined {
  const match = timePattern.exec(text)
  if (match === null) return undefined
  const [, hoursText, minutesText, secondsText = '0', fractionText = ''] = match
  const hours = Number(hoursText)
  const minutes = Number(minutesText)
  const seconds = Number(secondsText)
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined
  const digits = fractionDigits[perSecond]
  const fraction = fractionText.padEnd(digits, '0')
  if (/[1-9]/.test(fraction.slice(digits))) throw new Error(`is more precise than ${unitNames[perSecond]}`)
  return BigInt(hours * 3600 + minutes * 60 + seconds) * BigInt(perSecond) + BigInt(fraction.slice(0, digits))
}

/** Avro stores months, days and milliseconds separately, because months differ in length. */
export type AvroDuration = readonly [months: number, days: number, milliseconds: number]

/** Formats a duration like `P1Y2M3DT4H5M6.007S`. */
export function avroDurationText([months, days, milliseconds]: AvroDuration): string {
  const part = (count: number, unit: string) => (count === 0 ? '' : `${count}${unit}`)
  const seconds = Math.floor(milliseconds / 1000)
  const fraction = formatFraction((milliseconds % 1000) * 1_000_000)
  const date = part(Math.floor(months / 12), 'Y') + part(months % 12, 'M') + part(days, 'D')
  const hoursAndMinutes = part(Math.floor(seconds / 3600), 'H') + part(Math.floor(seconds / 60) % 60, 'M')
  const secondsText = fraction === '' ? part(seconds % 60, 'S') : `${seconds % 60}${fraction}S`
  const time = hoursAndMinutes + secondsText
  if (time !== '') return `P${date}T${time}`
  return date === '' ? 'P0D' : `P${date}`
}

/** Captures years, months, weeks, days, hours, minutes, seconds and the fraction of a second, all of which are optional. */
const durationPattern =
  /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?=\d)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)(?:[.,](\d{1,3}))?S)?)?$/

export function parseDuration(text: string): AvroDuration {
  const match = text === 'P' ? null : durationPattern.exec(text)
  if (match === null) throw new Error('is not a duration such as P1Y2M3DT4H5M6.007S')
  const [, years = '0', months = '0', weeks = '0', days = '0', hours = '0', minutes = '0', seconds = '0', fraction = ''] = match
  const totalSeconds = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)
  const milliseconds = totalSeconds * 1000 + Number(fraction.padEnd(3, '0'))
  const duration = [Number(years) * 12 + Number(months), Number(weeks) * 7 + Number(days), milliseconds] as const
  if (duration.some(part => part > 0xffffffff)) throw new Error('is too long for Avro')
  return duration
}

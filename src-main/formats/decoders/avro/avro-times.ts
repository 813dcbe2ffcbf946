import { dayMs } from '../../../shared/time/time-units.ts'
import { formatFraction, formatSecond } from '../value-text.ts'

/** Converts Avro's dates and times to ISO 8601 text and back, without losing digits. */

/** Years with four digits, which every ISO 8601 parser accepts. */
const firstSecond = Date.parse('0000-01-01T00:00:00Z') / 1000
const lastSecond = Date.parse('9999-12-31T23:59:59Z') / 1000

/** How many units make a second. */
export type PerSecond = 1_000 | 1_000_000 | 1_000_000_000

const digitsOf = (perSecond: PerSecond): 3 | 6 | 9 => (perSecond === 1_000 ? 3 : perSecond === 1_000_000 ? 6 : 9)
const unitOf = (perSecond: PerSecond): string =>
  perSecond === 1_000 ? 'milliseconds' : perSecond === 1_000_000 ? 'microseconds' : 'nanoseconds'

/** Undefined outside of the years 0000 to 9999. */
export function dateText(days: number): string | undefined {
  const seconds = days * 86_400
  return isShown(seconds) ? formatSecond(seconds).slice(0, 10) : undefined
}

/** Undefined outside of the years 0000 to 9999. */
export function timestampText(value: number | bigint, perSecond: PerSecond): string | undefined {
  const [seconds, fraction] = split(value, perSecond)
  if (!isShown(seconds)) return undefined
  return formatSecond(seconds) + formatFraction(fraction * (1_000_000_000 / perSecond))
}

/** Undefined outside of one day. */
export function timeText(value: number | bigint, perSecond: PerSecond): string | undefined {
  const [seconds, fraction] = split(value, perSecond)
  if (seconds < 0 || seconds >= 86_400) return undefined
  return new Date(seconds * 1000).toISOString().slice(11, 19) + formatFraction(fraction * (1_000_000_000 / perSecond))
}

const isShown = (seconds: number): boolean => seconds >= firstSecond && seconds <= lastSecond

/** Whole seconds, rounded down, and the remaining units. */
function split(value: number | bigint, perSecond: PerSecond): [seconds: number, fraction: number] {
  if (typeof value === 'bigint') {
    const per = BigInt(perSecond)
    const fraction = ((value % per) + per) % per
    return [Number((value - fraction) / per), Number(fraction)]
  }
  const fraction = ((value % perSecond) + perSecond) % perSecond
  return [(value - fraction) / perSecond, fraction]
}

export function parseDate(text: string): number {
  const day = /^\d{4}-\d\d-\d\d$/.test(text) ? daysAt(text) : undefined
  if (day === undefined) throw new Error('is not a date such as 2024-08-13')
  return day
}

const timePattern = /^(\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?$/

export function parseTimeOfDay(text: string, perSecond: PerSecond): bigint {
  const time = timeIn(text, perSecond)
  if (time === undefined) throw new Error('is not a time of day such as 11:42:00')
  return time
}

/** A local timestamp has no time zone. Any other timestamp needs one, because a guess could be hours off. */
export function parseTimestamp(text: string, perSecond: PerSecond, isLocal: boolean): bigint {
  const example = isLocal ? '2024-08-13T09:42:00' : '2024-08-13T09:42:00Z'
  const match = /^(\d{4}-\d\d-\d\d)[Tt ]([\d:.,]+) ?(Z|z|UTC|[+-]\d\d(?::?\d\d)?)?$/.exec(text)
  const [, date = '', time = '', zone] = match ?? []
  const days = daysAt(date)
  const clock = timeIn(time, perSecond)
  if (days === undefined || clock === undefined) throw new Error(`is not a date and time such as ${example}`)
  if (isLocal && zone !== undefined) throw new Error(`has a time zone, but a local time has none: write it like ${example}`)
  if (!isLocal && zone === undefined) throw new Error(`has no time zone: write it like ${example}`)
  return (BigInt(days) * 86_400n - BigInt(zoneSeconds(zone))) * BigInt(perSecond) + clock
}

function zoneSeconds(zone = 'Z'): number {
  if (!/^[+-]/.test(zone)) return 0
  const hours = zone.slice(1, 3)
  const minutes = zone.slice(3).replace(':', '') || '0'
  return (zone[0] === '-' ? -1 : 1) * (Number(hours) * 3600 + Number(minutes) * 60)
}

/** Undefined for a date that does not exist. */
function daysAt(date: string): number | undefined {
  const atMs = Date.parse(`${date}T00:00:00Z`)
  if (Number.isNaN(atMs) || new Date(atMs).toISOString().slice(0, 10) !== date) return undefined
  return atMs / dayMs
}

function timeIn(text: string, perSecond: PerSecond): bigint | undefined {
  const match = timePattern.exec(text)
  if (match === null) return undefined
  const hours = Number(match[1])
  const minutes = Number(match[2])
  const seconds = Number(match[3] ?? 0)
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined
  const digits = digitsOf(perSecond)
  const fraction = (match[4] ?? '').padEnd(digits, '0')
  if (/[1-9]/.test(fraction.slice(digits))) throw new Error(`is more precise than ${unitOf(perSecond)}`)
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
  const clock = part(Math.floor(seconds / 3600), 'H') + part(Math.floor(seconds / 60) % 60, 'M')
  const rest = fraction === '' ? part(seconds % 60, 'S') : `${seconds % 60}${fraction}S`
  return clock + rest === '' ? `P${date === '' ? '0D' : date}` : `P${date}T${clock}${rest}`
}

const durationPattern =
  /^P(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?=\d)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)(?:[.,](\d{1,3}))?S)?)?$/

export function parseDuration(text: string): AvroDuration {
  const match = text === 'P' ? null : durationPattern.exec(text)
  if (match === null) throw new Error('is not a duration such as P1Y2M3DT4H5M6.007S')
  const [years, months, weeks, days, hours, minutes, seconds] = match.slice(1, 8).map(part => Number(part ?? 0)) as number[]
  const at = (number: number | undefined) => number ?? 0
  const milliseconds = (at(hours) * 3600 + at(minutes) * 60 + at(seconds)) * 1000 + Number((match[8] ?? '').padEnd(3, '0'))
  const duration = [at(years) * 12 + at(months), at(weeks) * 7 + at(days), milliseconds] as const
  if (duration.some(part => part > 0xffffffff)) throw new Error('is too long for Avro')
  return duration
}

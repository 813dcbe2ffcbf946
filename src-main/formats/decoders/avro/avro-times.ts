// Converts Avro's dates, times and durations to ISO 8601 text and back, without losing digits. Avro counts a date in days since 1970, and
// a time in ticks, which are milliseconds, microseconds or nanoseconds depending on the logical type.
// The messages of parse errors have no subject ("is not a date…"), because the caller puts the invalid value in front of them.
import { parseIsoMs } from '../../../shared/time/parse-date.ts'
import { dayMs } from '../../../shared/time/time-units.ts'
import { formatFraction, formatSecond } from '../value-text.ts'

/** Years with four digits, which every ISO 8601 parser accepts. */
const firstSecond = Date.parse('0000-01-01T00:00:00Z') / 1000
const lastSecond = Date.parse('9999-12-31T23:59:59Z') / 1000

const secondsPerDay = 86_400
const dateChars = 'YYYY-MM-DD'.length

export type TicksPerSecond = 1_000 | 1_000_000 | 1_000_000_000

const fractionDigits: Readonly<Record<TicksPerSecond, number>> = { 1000: 3, 1000000: 6, 1000000000: 9 }
const unitNames: Readonly<Record<TicksPerSecond, string>> = {
  1000: 'milliseconds',
  1000000: 'microseconds',
  1000000000: 'nanoseconds',
}

/** Undefined outside of the years 0000 to 9999. */
export function dateText(days: number): string | undefined {
  const seconds = days * secondsPerDay
  return hasFourDigitYear(seconds) ? formatSecond(seconds).slice(0, dateChars) : undefined
}

/** Undefined outside of the years 0000 to 9999. */
export function timestampText(ticks: number | bigint, ticksPerSecond: TicksPerSecond): string | undefined {
  const { seconds, nanos } = splitSeconds(ticks, ticksPerSecond)
  if (!hasFourDigitYear(seconds)) return undefined
  return formatSecond(seconds) + formatFraction(nanos)
}

/** Undefined outside of one day. */
export function timeText(ticks: number | bigint, ticksPerSecond: TicksPerSecond): string | undefined {
  const { seconds, nanos } = splitSeconds(ticks, ticksPerSecond)
  if (seconds < 0 || seconds >= secondsPerDay) return undefined
  const clockTime = new Date(seconds * 1000).toISOString().slice('1970-01-01T'.length, '1970-01-01T00:00:00'.length)
  return clockTime + formatFraction(nanos)
}

const hasFourDigitYear = (seconds: number): boolean => seconds >= firstSecond && seconds <= lastSecond

/** Rounds down to whole seconds, so that `nanos` is never negative, even before 1970. */
function splitSeconds(
  ticks: number | bigint,
  ticksPerSecond: TicksPerSecond,
): { readonly seconds: number; readonly nanos: number } {
  const nanosPerTick = 1_000_000_000 / ticksPerSecond
  if (typeof ticks === 'bigint') {
    const divisor = BigInt(ticksPerSecond)
    const remainder = ((ticks % divisor) + divisor) % divisor
    return { seconds: Number((ticks - remainder) / divisor), nanos: Number(remainder) * nanosPerTick }
  }
  const remainder = ((ticks % ticksPerSecond) + ticksPerSecond) % ticksPerSecond
  return { seconds: (ticks - remainder) / ticksPerSecond, nanos: remainder * nanosPerTick }
}

export function parseDate(text: string): number {
  const day = /^\d{4}-\d\d-\d\d$/.test(text) ? tryParseDate(text) : undefined
  if (day === undefined) throw new Error('is not a date such as 2024-08-13')
  return day
}

export function parseTimeOfDay(text: string, ticksPerSecond: TicksPerSecond): bigint {
  const time = tryParseTime(text, ticksPerSecond)
  if (time === undefined) throw new Error('is not a time of day such as 11:42:00')
  return time
}

const timestampPattern = /^(?<date>\d{4}-\d\d-\d\d)[Tt ](?<time>[\d:.,]+) ?(?<zone>Z|z|UTC|[+-]\d\d(?::?\d\d)?)?$/

/** Returns the ticks since 1970. A local timestamp has no time zone. Any other timestamp needs one, because a guess could be hours off. */
export function parseAvroTimestamp(
  text: string,
  ticksPerSecond: TicksPerSecond,
  { isLocal }: { readonly isLocal: boolean },
): bigint {
  const example = isLocal ? '2024-08-13T09:42:00' : '2024-08-13T09:42:00Z'
  const { date = '', time = '', zone } = timestampPattern.exec(text)?.groups ?? {}
  const days = tryParseDate(date)
  const ticksSinceMidnight = tryParseTime(time, ticksPerSecond)
  if (days === undefined || ticksSinceMidnight === undefined) throw new Error(`is not a date and time such as ${example}`)
  if (isLocal && zone !== undefined) throw new Error(`has a time zone, but a local time has none: write it like ${example}`)
  if (!isLocal && zone === undefined) throw new Error(`has no time zone: write it like ${example}`)
  const midnightSeconds = days * secondsPerDay - parseZoneOffsetSeconds(zone)
  return BigInt(midnightSeconds) * BigInt(ticksPerSecond) + ticksSinceMidnight
}

/** Parses `+02`, `+0200` or `+02:00`. All other zones that `timestampPattern` accepts mean UTC. */
function parseZoneOffsetSeconds(zone = 'Z'): number {
  const groups = /^(?<sign>[+-])(?<hours>\d\d):?(?<minutes>\d\d)?$/.exec(zone)?.groups
  if (groups === undefined) return 0
  const { sign, hours, minutes = '0' } = groups
  const seconds = Number(hours) * 3600 + Number(minutes) * 60
  return sign === '-' ? -seconds : seconds
}

/** Returns the days since the epoch, or undefined for a date that does not exist. */
function tryParseDate(date: string): number | undefined {
  const atMs = parseIsoMs(`${date}T00:00:00Z`)
  return Number.isNaN(atMs) ? undefined : atMs / dayMs
}

/** Matches a time such as `11:42` or `11:42:00.5`. */
const timePattern = /^(?<hours>\d\d):(?<minutes>\d\d)(?::(?<seconds>\d\d)(?:[.,](?<fraction>\d{1,9}))?)?$/

/** Returns the ticks since midnight, or undefined if the text is not a time of day. Throws if it is more precise than a tick. */
function tryParseTime(text: string, ticksPerSecond: TicksPerSecond): bigint | undefined {
  const groups = timePattern.exec(text)?.groups
  if (groups === undefined) return undefined
  const hours = Number(groups.hours)
  const minutes = Number(groups.minutes)
  const seconds = Number(groups.seconds ?? 0)
  if (hours > 23 || minutes > 59 || seconds > 59) return undefined
  return (
    BigInt(hours * 3600 + minutes * 60 + seconds) * BigInt(ticksPerSecond) + parseFraction(groups.fraction ?? '', ticksPerSecond)
  )
}

/** Converts the digits after the decimal point to ticks: `5` is 500 milliseconds. */
function parseFraction(digits: string, ticksPerSecond: TicksPerSecond): bigint {
  const digitsMax = fractionDigits[ticksPerSecond]
  const extraDigits = digits.slice(digitsMax)
  if (/[1-9]/.test(extraDigits)) throw new Error(`is more precise than ${unitNames[ticksPerSecond]}`)
  return BigInt(digits.slice(0, digitsMax).padEnd(digitsMax, '0'))
}

/** Avro stores months, days and milliseconds separately, because months differ in length. Each is an unsigned 32-bit integer. */
export interface AvroDuration {
  readonly months: number
  readonly days: number
  readonly milliseconds: number
}

/** Formats a duration like `P1Y2M3DT4H5M6.007S`. */
export function avroDurationText({ months, days, milliseconds }: AvroDuration): string {
  const date = formatUnit(Math.floor(months / 12), 'Y') + formatUnit(months % 12, 'M') + formatUnit(days, 'D')
  const time = formatDurationTime(milliseconds)
  if (time !== '') return `P${date}T${time}`
  return date === '' ? 'P0D' : `P${date}`
}

/** Formats the part after the `T`, like `4H5M6.007S`. Empty for 0. */
function formatDurationTime(milliseconds: number): string {
  const totalSeconds = Math.floor(milliseconds / 1000)
  const hours = Math.floor(totalSeconds / 3600)
  const minutes = Math.floor(totalSeconds / 60) % 60
  const seconds = totalSeconds % 60
  const fraction = formatFraction((milliseconds % 1000) * 1_000_000)
  const secondsText = fraction === '' ? formatUnit(seconds, 'S') : `${seconds}${fraction}S`
  return formatUnit(hours, 'H') + formatUnit(minutes, 'M') + secondsText
}

const formatUnit = (count: number, unit: string): string => (count === 0 ? '' : `${count}${unit}`)

const durationDatePattern = /(?:(?<years>\d+)Y)?(?:(?<months>\d+)M)?(?:(?<weeks>\d+)W)?(?:(?<days>\d+)D)?/
const durationTimePattern = /T(?=\d)(?:(?<hours>\d+)H)?(?:(?<minutes>\d+)M)?(?:(?<seconds>\d+)(?:[.,](?<fraction>\d{1,3}))?S)?/
const durationPattern = new RegExp(`^P${durationDatePattern.source}(?:${durationTimePattern.source})?$`)
const uint32Max = 0xffff_ffff

export function parseDuration(text: string): AvroDuration {
  // Each unit is optional in the pattern, but a duration needs at least one.
  const groups = text === 'P' ? undefined : durationPattern.exec(text)?.groups
  if (groups === undefined) throw new Error('is not a duration such as P1Y2M3DT4H5M6.007S')
  const readCount = (unit: string) => Number(groups[unit] ?? 0)
  const months = readCount('years') * 12 + readCount('months')
  const days = readCount('weeks') * 7 + readCount('days')
  const seconds = readCount('hours') * 3600 + readCount('minutes') * 60 + readCount('seconds')
  const milliseconds = seconds * 1000 + Number((groups.fraction ?? '').padEnd(3, '0'))
  if (Math.max(months, days, milliseconds) > uint32Max) throw new Error('is too long for Avro')
  return { months, days, milliseconds }
}

// Creates pseudonyms for times that are numbers. There are two ways to replace a time:
// - An event time is shifted, by the same number of weeks as all others, so that the order of events is kept.
// - Any other time, such as a birthday, is scrambled: it becomes an unrelated time nearby. Days since 1970 are divided into
// blocks of 1,024, and a day stays in its block: day 5,181 (1984-03-09) becomes another day from 5,120 to 6,143.
// All choices derive from a secret key (`DomainKey`), so the same time always gets the same pseudonym.
import { dayMs } from '../../shared/time/time-units.ts'
import type { DomainKey } from './keyed.ts'

/** How many of each unit make a day. A `time-…` is a time of day, and the others count from 1970. */
const unitsPerDayByUnit = {
  days: 1n,
  seconds: 86_400n,
  millis: 86_400_000n,
  micros: 86_400_000_000n,
  nanos: 86_400_000_000_000n,
  'time-millis': 86_400_000n,
  'time-micros': 86_400_000_000n,
  'time-nanos': 86_400_000_000_000n,
} as const
export type TimeUnit = keyof typeof unitsPerDayByUnit

/** The units of Kafka Connect's and Debezium's logical types. */
export const connectTimeUnits: ReadonlyMap<unknown, TimeUnit> = new Map([
  ['org.apache.kafka.connect.data.Date', 'days'],
  ['org.apache.kafka.connect.data.Time', 'time-millis'],
  ['org.apache.kafka.connect.data.Timestamp', 'millis'],
  ['io.debezium.time.Date', 'days'],
  ['io.debezium.time.Time', 'time-millis'],
  ['io.debezium.time.MicroTime', 'time-micros'],
  ['io.debezium.time.NanoTime', 'time-nanos'],
  ['io.debezium.time.Timestamp', 'millis'],
  ['io.debezium.time.MicroTimestamp', 'micros'],
  ['io.debezium.time.NanoTimestamp', 'nanos'],
])

export const secondsPerDay = 86_400
/** A day is scrambled within its block of this many days. */
const blockDays = 1_024

/** `permutation` takes a tweak, which varies the cipher for large permutations. The small ones in this file don't need one. */
const noTweak = ''
/** 0001-01-01 and 9999-12-31, in days since 1970. */
const firstSupportedDay = -719_162
const lastSupportedDay = 2_932_896

/** Whether a day since 1970 is in the years 1 to 9999, beyond which many programs reject a date. */
export const isSupportedDay = (day: number): boolean => day >= firstSupportedDay && day <= lastSupportedDay

/** Returns another day of the same block, so that an adult stays an adult, and different days stay different. */
export function scrambleDay(day: number, secretKey: DomainKey): number {
  const blockStart = Math.floor(day / blockDays) * blockDays
  // A secret permutation of the numbers below `blockDays`. It is applied again if the result is beyond the years 1 to 9999.
  const permute = secretKey.permutation(blockDays, noTweak)
  let index = permute(day - blockStart)
  while (!isSupportedDay(blockStart + index)) index = permute(index)
  return blockStart + index
}

/** Maps a number below `size` to another one. Zero is kept, so that midnight stays midnight, and a whole second gets no fraction. */
export function scrambleUnlessZero(value: number, size: number, secretKey: DomainKey): number {
  if (value === 0) return 0
  const permute = secretKey.permutation(size - 1, noTweak)
  return 1 + permute(value - 1)
}

/** Scrambles the day and the time of day separately. Undefined for a number that is not a time. */
export function scrambleTime(text: string, unit: TimeUnit, secretKey: DomainKey): string | undefined {
  if (!/^-?\d{1,19}$/.test(text)) return undefined
  const unitsPerDay = unitsPerDayByUnit[unit]
  const time = BigInt(text)
  const day = Number(divideRoundingDown(time, unitsPerDay))
  if (!isSupportedDay(day)) return undefined
  const isTimeOfDay = unit.startsWith('time-')
  const newMidnight = isTimeOfDay ? 0n : BigInt(scrambleDay(day, secretKey)) * unitsPerDay
  const scrambled = newMidnight + scrambleTimeOfDay(time - BigInt(day) * unitsPerDay, unitsPerDay, secretKey)
  const fitsLong = BigInt.asIntN(64, scrambled) === scrambled
  return fitsLong ? String(scrambled) : undefined
}

/** The `/` of bigints rounds towards zero, which would put a time before 1970 into the following day. */
const divideRoundingDown = (dividend: bigint, divisor: bigint): bigint => dividend / divisor - (dividend % divisor < 0n ? 1n : 0n)

/** Scrambles the second of the day, then the millisecond of that second, and so on down to the unit of the time. */
function scrambleTimeOfDay(sinceMidnight: bigint, unitsPerDay: bigint, secretKey: DomainKey): bigint {
  let scrambled = 0n
  let remainingUnits = sinceMidnight
  // The time is treated as a number with one digit per pass. The first digit is the second of the day, in base 86,400. The others are
  // the millisecond, the microsecond and the nanosecond, each in base 1,000. `placeValue` is the number of units that a digit stands for.
  let placeValue = unitsPerDay
  let base = secondsPerDay
  while (placeValue > 1n) {
    placeValue /= BigInt(base)
    const digit = Number(remainingUnits / placeValue)
    scrambled += BigInt(scrambleUnlessZero(digit, base, secretKey)) * placeValue
    remainingUnits %= placeValue
    base = 1_000
  }
  return scrambled
}

/** 2009-04-02. It is the start of a block, so that scrambling never turns an earlier day into a possible event day. */
const firstEventDay = 14 * blockDays
const firstDayOf2100 = 47_482

/** Whether a day since 1970 may be that of an event. Earlier dates may well be birthdays, so they are not shifted. */
export const isEventDay = (day: number): boolean => day >= firstEventDay && day < firstDayOf2100

const shiftWeeksMin = 5
const shiftWeeksMax = 156
export const shiftMsMax = shiftWeeksMax * 7 * dayMs

/**
 * Derives the shift from the secret. It is a whole number of weeks, so that weekdays, midnight and the alignment of windows are
 * kept. It is negative, because brokers reject timestamps in the future.
 */
export function deriveShiftDays(secretKey: DomainKey): number {
  const random = secretKey.random('weeks', Uint32Array.BYTES_PER_ELEMENT).readUInt32BE()
  const weeks = shiftWeeksMin + (random % (shiftWeeksMax - shiftWeeksMin + 1))
  return -7 * weeks
}

export const shiftTimestamp = (timeMs: number, shiftDays: number): number =>
  isEventDay(timeMs / dayMs) ? timeMs + shiftDays * dayMs : timeMs

/** Returns undefined for a number that is not an event time. */
export function shiftTime(text: string, unit: TimeUnit, shiftDays: number): string | undefined {
  const positiveDecimal = /^[1-9]\d{0,18}(?:\.\d{1,9})?$/
  if (!positiveDecimal.test(text)) return undefined
  const fractionAt = text.includes('.') ? text.indexOf('.') : text.length
  const time = BigInt(text.slice(0, fractionAt))
  if (!isEventDay(Number(time / unitsPerDayByUnit[unit]))) return undefined
  const shifted = time + BigInt(shiftDays) * unitsPerDayByUnit[unit]
  return `${shifted}${text.slice(fractionAt)}`
}

export const isNearTimestamp = (timeMs: number, timestampMs: number): boolean => Math.abs(timeMs - timestampMs) < 30 * dayMs

const epochMillisDigits = 13
/** The unit of a current time, by its number of digits. Seconds are left out, because too many other numbers look like them. */
const unitsByDigits: Partial<Record<number, TimeUnit>> = { 13: 'millis', 16: 'micros', 19: 'nanos' }

/** Returns the unit in which a number is within 30 days of a record's timestamp. */
export function findUnitNearTimestamp(text: string, timestampMs: number): TimeUnit | undefined {
  const unit = unitsByDigits[text.length]
  if (unit === undefined || !/^\d+$/.test(text)) return undefined
  const timeMs = Number(text.slice(0, epochMillisDigits))
  return isNearTimestamp(timeMs, timestampMs) ? unit : undefined
}

/** No unit is guessed for a smaller number. In seconds since 1970, this is 1973. */
const guessedMagnitudeMin = 1e8
/** In each unit, this is the year 2128. A larger number is taken to be in the next finer unit. */
const magnitudeMax = { seconds: 5e9, millis: 5e12, micros: 5e15 }

/** Guesses the unit of a number that is known to be a date. Undefined for a small number, which could be in any unit. */
export function guessUnit(text: string): TimeUnit | undefined {
  const magnitude = Math.abs(Number(text))
  if (Number.isNaN(magnitude) || magnitude < guessedMagnitudeMin) return undefined
  // A date near 1970 in milliseconds is as small as a current time in seconds. It can be recognized by being a whole number of days.
  const isMidnightInMillis = magnitude % dayMs === 0
  if (magnitude < magnitudeMax.seconds && !isMidnightInMillis) return 'seconds'
  if (magnitude < magnitudeMax.millis) return 'millis'
  return magnitude < magnitudeMax.micros ? 'micros' : 'nanos'
}

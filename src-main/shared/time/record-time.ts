// Formats the timestamps of records, and detects those that a producer has written in another unit than milliseconds.
import { formatLocalTime, formatUtcOffset, zoneOffsetMs } from './time-zone.ts'

/** Timestamps should be in milliseconds, but many producers use their language's native unit instead. */
type TimeUnit = 'seconds' | 'microseconds' | 'nanoseconds'

/** Kafka's timestamp for a record that has none. */
const noTimestamp = -1
const msPerUnit: readonly (readonly [TimeUnit, number])[] = [
  ['seconds', 1_000],
  ['microseconds', 1 / 1_000],
  ['nanoseconds', 1 / 1_000_000],
]
/** Times from 2000 to 2100 are plausible. The range is narrow enough that a timestamp is plausible in at most one unit. */
const plausibleFromMs = Date.UTC(2000, 0)
const plausibleUntilMs = Date.UTC(2100, 0)
/** Later dates have a year with more than four digits. */
const lastDateMs = Date.UTC(9999, 11, 31, 23, 59, 59, 999)

export const isPlausibleTime = (timeMs: number): boolean => timeMs >= plausibleFromMs && timeMs < plausibleUntilMs

/** A timestamp that makes no sense as milliseconds. */
export interface OddTimestamp {
  /** The probable unit and the resulting time; undefined if no unit results in a plausible date. */
  readonly likely: { readonly unit: TimeUnit; readonly atMs: number } | undefined
}

/**
 * Detects a timestamp that is not in milliseconds, such as 1700000000, which is likely in seconds. Returns undefined for a
 * missing timestamp, and for any other that can be shown as a date and is not plausible in another unit.
 */
export function detectOddTime(timestampMs: number): OddTimestamp | undefined {
  if (timestampMs === 0 || timestampMs === noTimestamp) return undefined
  for (const [unit, factor] of msPerUnit) {
    const atMs = timestampMs * factor
    if (isPlausibleTime(atMs)) return { likely: { unit, atMs: Math.floor(atMs) } }
  }
  const isOutOfDateRange = timestampMs < 0 || timestampMs > lastDateMs
  return isOutOfDateRange ? { likely: undefined } : undefined
}

export const unknownTime = '—'
const unitSymbols = { seconds: 's', microseconds: 'µs', nanoseconds: 'ns' } as const

/** For example `2026-11-20 14:03:00.012`. A timestamp that is implausible as milliseconds stays a number, with its likely unit. */
export function formatRecordTime(timestampMs: number, timeZone: string): string {
  if (timestampMs === noTimestamp) return unknownTime
  const oddTime = detectOddTime(timestampMs)
  if (oddTime !== undefined)
    return oddTime.likely === undefined ? String(timestampMs) : `${timestampMs} ${unitSymbols[oddTime.likely.unit]}?`
  return formatLocalTime(timestampMs, timeZone)
}

const minuteMs = 60_000

/** Like `formatRecordTime`, for many records. Neighbours mostly share their minute, which is therefore formatted once. */
export function createRecordTimeFormat(timeZone: string, { withOffset = false } = {}): (timestampMs: number) => string {
  const formatOffset = (timestampMs: number) =>
    withOffset && timestampMs !== noTimestamp && detectOddTime(timestampMs) === undefined
      ? formatUtcOffset(zoneOffsetMs(timestampMs, timeZone))
      : ''
  let minuteFromMs = Number.NaN
  let minuteText = ''
  let offsetText = ''
  const format = (timestampMs: number): string => {
    // In this range, all zones differ from UTC by whole minutes.
    if (!isPlausibleTime(timestampMs)) return formatRecordTime(timestampMs, timeZone) + formatOffset(timestampMs)
    const fromMs = Math.floor(timestampMs / minuteMs) * minuteMs
    if (fromMs !== minuteFromMs) {
      minuteText = formatRecordTime(fromMs, timeZone).slice(0, -'00.000'.length)
      offsetText = formatOffset(fromMs)
    }
    minuteFromMs = fromMs
    const ms = (timestampMs - fromMs) | 0
    return (
      minuteText +
      String.fromCharCode(digitOf(ms, 10_000), digitOf(ms, 1_000), point, digitOf(ms, 100), digitOf(ms, 10), digitOf(ms, 1)) +
      offsetText
    )
  }
  let last = { timestampMs: Number.NaN, text: '' }
  return timestampMs => {
    if (timestampMs !== last.timestampMs) last = { timestampMs, text: format(timestampMs) }
    return last.text
  }
}

const point = 0x2e
const digitOf = (number: number, place: number): number => 0x30 + (((number / place) | 0) % 10)

import { getZoneFormatter } from '../../contract/time-zones.ts'
import { dayMs, minuteMs } from './time-units.ts'

/** The local time in a time zone, with leading zeros. */
export interface TimeFields {
  readonly year: string
  readonly month: string
  readonly day: string
  readonly hour: string
  readonly minute: string
  readonly second: string
}

export function timeFields(ms: number, timeZone: string): TimeFields {
  const fields: Record<string, string> = {}
  for (const part of getZoneFormatter(timeZone).formatToParts(ms)) fields[part.type] = part.value
  return fields as unknown as TimeFields
}

/** Clock changes only occur at multiples of this. */
const quarterHourMs = 15 * minuteMs
const cachedOffsetsMax = 10_000
const cachedOffsets = new Map<string, number>()

/** The offset from UTC in milliseconds at this time. Cached, because a file may contain a million timestamps from the same day. */
export function zoneOffsetMs(ms: number, timeZone: string): number {
  const key = `${timeZone} ${Math.floor(ms / quarterHourMs)}`
  const cached = cachedOffsets.get(key)
  if (cached !== undefined) return cached
  const { year, month, day, hour, minute, second } = timeFields(ms, timeZone)
  const asUtc = Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second))
  const offset = asUtc - Math.floor(ms / 1_000) * 1_000
  if (cachedOffsets.size >= cachedOffsetsMax) cachedOffsets.clear()
  cachedOffsets.set(key, offset)
  return offset
}

export interface ResolvedLocalTime {
  readonly timestampMs: number
  /** A note if the time was affected by a clock change, otherwise null. */
  readonly note: string | null
  /** If the local time occurs twice, both occurrences with their UTC offsets, as they can be typed. */
  readonly occurrences?: readonly string[]
}

/** Converts a local time (given as if it were UTC) to a timestamp. */
export function resolveLocalTime(asUtc: number, timeZone: string): ResolvedLocalTime {
  // There are two candidates: one with the zone's offset of the day before, and one with that of the day after. They only differ around
  // a clock change. A candidate matches if converting it back gives the requested local time.
  const candidates = [asUtc - dayMs, asUtc + dayMs].map(ms => asUtc - zoneOffsetMs(ms, timeZone))
  const matches = [...new Set(candidates.filter(ms => ms + zoneOffsetMs(ms, timeZone) === asUtc))]
  // Without a match, a clock change skips this time. The first candidate moves it forward by the length of the gap.
  if (matches.length === 0)
    return { timestampMs: candidates[0] as number, note: 'this time is skipped when the clocks change: moved forward' }
  const timestampMs = Math.min(...matches)
  if (matches.length === 1) return { timestampMs, note: null }
  const localTime = formatLocalTime(timestampMs, timeZone).replace(/(?::00)?\.000$/, '')
  return {
    timestampMs,
    note: 'this time occurs twice when the clocks change: using the first',
    occurrences: matches.map(ms => `${localTime} UTC${formatUtcOffset(asUtc - ms)}`),
  }
}

/** For example `+02:00`. */
export const formatUtcOffset = (offsetMs: number): string =>
  `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`

/** For example `2026-11-20 14:03:00.012`. It is several times faster than `Intl`, which matters for an export. */
export const formatLocalTime = (ms: number, timeZone: string): string =>
  new Date(ms + zoneOffsetMs(ms, timeZone)).toISOString().slice(0, -'Z'.length).replace('T', ' ')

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

const formats = new Map<string, Intl.DateTimeFormat>()

function formatterFor(timeZone: string): Intl.DateTimeFormat {
  const cached = formats.get(timeZone)
  if (cached !== undefined) return cached
  const formatter = new Intl.DateTimeFormat('en-CA', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: '2-digit',
    day: '2-digit',
    hour: '2-digit',
    minute: '2-digit',
    second: '2-digit',
  })
  formats.set(timeZone, formatter)
  return formatter
}

export function timeFields(ms: number, timeZone: string): TimeFields {
  const fields: Record<string, string> = {}
  for (const part of formatterFor(timeZone).formatToParts(ms)) fields[part.type] = part.value
  return fields as unknown as TimeFields
}

/** Clock changes only occur at multiples of this. */
const quarterMs = 15 * minuteMs
const offsetsMax = 10_000
const offsets = new Map<string, number>()

/** The offset from UTC in milliseconds at this time. Cached, because a file may contain a million timestamps from the same day. */
export function zoneOffsetMs(ms: number, timeZone: string): number {
  const key = `${timeZone} ${Math.floor(ms / quarterMs)}`
  const cached = offsets.get(key)
  if (cached !== undefined) return cached
  const { year, month, day, hour, minute, second } = timeFields(ms, timeZone)
  const asUtc = Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second))
  const offset = asUtc - Math.floor(ms / 1_000) * 1_000
  if (offsets.size >= offsetsMax) offsets.clear()
  offsets.set(key, offset)
  return offset
}

export interface ResolvedLocalTime {
  readonly timestampMs: number
  /** A note if the time was affected by a clock change, otherwise null. */
  readonly note: string | null
}

/** Converts a local time (given as if it were UTC) to a timestamp. */
export function resolveLocalTime(asUtc: number, timeZone: string): ResolvedLocalTime {
  const moments = [asUtc - dayMs, asUtc + dayMs].map(ms => asUtc - zoneOffsetMs(ms, timeZone))
  const exact = [...new Set(moments.filter(ms => ms + zoneOffsetMs(ms, timeZone) === asUtc))]
  // The time is skipped by a clock change. With the previous offset, it moves forward by the length of the gap.
  if (exact.length === 0)
    return { timestampMs: moments[0] as number, note: 'this time is skipped when the clocks change: moved forward' }
  return {
    timestampMs: Math.min(...exact),
    note: exact.length > 1 ? 'this time occurs twice when the clocks change: using the first' : null,
  }
}

export function isTimeZone(name: string): boolean {
  try {
    formatterFor(name)
    return true
  } catch {
    return false
  }
}

import { resolveLocalTime } from '../../../../src-main/shared/time/time-zone.ts'
import { parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import { formatTime, timeFields } from '../../../widgets/display/time.ts'

export interface Month {
  readonly year: number
  /** From 1 to 12. */
  readonly month: number
}

export const findMonth = (ms: number, zone: string): Month => {
  const { year, month } = timeFields(ms, zone)
  return { year: Number(year), month: Number(month) }
}

export const monthsLater = ({ year, month }: Month, by: number): Month => {
  const months = year * 12 + month - 1 + by
  return { year: Math.floor(months / 12), month: (months % 12) + 1 }
}

/** Six weeks, starting on the Monday on or before the first of the month. Days have the form `2026-11-01`. */
export function daysOfMonth({ year, month }: Month): string[] {
  const first = new Date(Date.UTC(year, month - 1, 1))
  const weekday = (first.getUTCDay() + 6) % 7
  return Array.from({ length: 42 }, (_, index) =>
    new Date(Date.UTC(year, month - 1, 1 + index - weekday)).toISOString().slice(0, 10),
  )
}

export const formatDay = (ms: number, zone: string): string => formatTime(ms, zone).slice(0, 10)

/** A day and a time of day in the time zone. An invalid time counts as midnight. */
export function momentOn(day: string, timeOfDay: string, zone: string): number {
  const parsed = parseTime(`${day} ${timeOfDay}`, { timeZone: zone, nowMs: 0 })
  if ('timestampMs' in parsed) return parsed.timestampMs
  return resolveLocalTime(Date.parse(`${day}T00:00:00Z`), zone).timestampMs
}

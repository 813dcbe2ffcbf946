/*
 * Decides from their names which files of the lag history are current, and which to downsample or delete. Days are counted among those
 * that have a history, not on the calendar, so a clock that jumps far ahead costs no more than one ordinary midnight.
 */
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { dayMs, hourMs } from '../../shared/time/time-units.ts'

/** The longest chart shows 14 days, which touch 15 dates. One more is kept in case a wrong clock has added a date. */
const daysKept = 16
/** The newest days keep all their samples. */
const daysInFull = 2

/** The name of a file: `PERIOD.NUMBER.TYPE`. */
export interface SegmentName {
  /** A day or an hour in UTC: `2026-11-21` or `2026-11-21T12`. */
  readonly period: string
  /**
   * Journals are numbered in the order of their creation, and `samples` replaces the journal with its number. `peaks` replaces the
   * `samples` of its day up to its number. `imported` has the size of the earlier release's file from which it was made.
   */
  readonly number: number
  readonly type: 'journal' | 'samples' | 'peaks' | 'imported'
}

const namePattern = /^(?<period>\d{4}-\d\d-\d\d(?:T\d\d)?)\.(?<number>\d+)\.(?<type>journal|samples|peaks|imported)$/

export const formatName = ({ period, number, type }: SegmentName): string => `${period}.${number}.${type}`

export function parseName(text: string): SegmentName | undefined {
  const { period, number, type } = namePattern.exec(text)?.groups ?? {}
  return period === undefined ? undefined : { period, number: Number(number), type: type as SegmentName['type'] }
}

export const formatHour = (atMs: number): string => new Date(atMs).toISOString().slice(0, 13)

export const toDay = (period: string): string => period.slice(0, 10)

export function parsePeriod(period: string): { readonly startMs: number; readonly endMs: number } {
  const isDay = period === toDay(period)
  const startMs = Date.parse(isDay ? period : `${period}:00Z`)
  return { startMs, endMs: startMs + (isDay ? dayMs : hourMs) }
}

function replaces(newer: SegmentName, older: SegmentName): boolean {
  if (newer.type === 'samples') return older.type === 'journal' && older.number === newer.number
  if (newer.type === 'imported') return older.type === 'imported' && older.number < newer.number
  return newer.type === 'peaks' && older.period !== newer.period && older.number <= newer.number
}

/** Leaves out the files whose content is in another one. They exist briefly, or after a crash. */
export function findCurrent<T extends SegmentName>(names: readonly T[]): T[] {
  const days = groupedBy(names, it => toDay(it.period))
  return [...days.values()].flatMap(ofDay => ofDay.filter(name => !ofDay.some(other => replaces(other, name))))
}

/** Days after today count separately: the clock was wrong either then or now. */
export function findExpiredDays(periods: readonly string[], today: string): ReadonlySet<string> {
  const days = [...new Set(periods.map(toDay))].sort()
  const past = days.filter(day => day <= today)
  const future = days.filter(day => day > today)
  return new Set([...past.slice(0, -daysKept), ...future.slice(daysKept)])
}

/** Returns the `samples` of each day that is due, in the order of their creation. A day waits until its journals are converted. */
export function findDaysToDownsample(names: readonly SegmentName[], today: string): SegmentName[][] {
  const current = findCurrent(names).sort((a, b) => a.number - b.number)
  const days = [...new Set(current.map(it => toDay(it.period)))].filter(day => day <= today).sort()
  return days
    .slice(0, -daysInFull)
    .map(day => current.filter(it => toDay(it.period) === day))
    .filter(ofDay => ofDay.every(it => it.type !== 'journal'))
    .map(ofDay => ofDay.filter(it => it.type === 'samples'))
    .filter(hours => hours.length > 0)
}

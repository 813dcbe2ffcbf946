// Formats and parses the names of the lag history's files, and decides from those names which files to downsample or delete.
// Retention counts the days that have files, not calendar days. So if the clock jumps far ahead, only one old day is deleted.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { dayMs, hourMs } from '../../shared/time/time-units.ts'

/** The longest chart shows 14 days, which touch 15 dates. One more is kept in case a wrong clock has added a date. */
const daysKept = 16
/** This many of the newest days keep all their samples. */
const daysNotDownsampled = 2

/** The name of a file: `PERIOD.NUMBER.TYPE`. */
export interface SegmentName {
  /** A day or an hour in UTC: `2026-11-21` or `2026-11-21T12`. */
  readonly period: string
  /**
   * Journals are numbered in sequence. A `samples` or `peaks` file has the number of the last journal whose data it contains.
   * For an `imported` file, this is instead the size of the file from which it was made.
   */
  readonly number: number
  /**
   * - `journal`: an hour that is being written, as in `2026-11-21T12.7.journal`.
   * - `samples`: a finished hour. It replaces the journal with the same number.
   * - `peaks`: a downsampled day. `2026-11-21.18.peaks` replaces the hours of that day up to number 18.
   * - `imported`: a day converted from the format of earlier releases. It replaces an import of a smaller file.
   */
  readonly type: 'journal' | 'samples' | 'peaks' | 'imported'
}

const namePattern = /^(?<period>\d{4}-\d\d-\d\d(?:T\d\d)?)\.(?<number>\d+)\.(?<type>journal|samples|peaks|imported)$/

export const formatName = ({ period, number, type }: SegmentName): string => `${period}.${number}.${type}`

export function parseName(text: string): SegmentName | undefined {
  const { period, number, type } = namePattern.exec(text)?.groups ?? {}
  return period === undefined ? undefined : { period, number: Number(number), type: type as SegmentName['type'] }
}

export const formatHour = (atMs: number): string => new Date(atMs).toISOString().slice(0, 'YYYY-MM-DDTHH'.length)

export const toDay = (period: string): string => period.slice(0, 'YYYY-MM-DD'.length)

export function parsePeriod(period: string): { readonly startMs: number; readonly endMs: number } {
  const isDay = period === toDay(period)
  const startMs = Date.parse(isDay ? period : `${period}:00Z`)
  return { startMs, endMs: startMs + (isDay ? dayMs : hourMs) }
}

/** Whether `newer` has the content of `older`. Both files must belong to the same day. */
function replaces(newer: SegmentName, older: SegmentName): boolean {
  if (newer.type === 'samples') return older.type === 'journal' && older.number === newer.number
  if (newer.type === 'imported') return older.type === 'imported' && older.number < newer.number
  if (newer.type !== 'peaks') return false
  // The period of a `peaks` file is the whole day, so any other period is one of its hours.
  const isHourOfDay = older.period !== newer.period
  return isHourOfDay && older.number <= newer.number
}

/** Leaves out the files whose content is in another one. Such files exist until maintenance deletes them. */
export function omitReplacedFiles<T extends SegmentName>(names: readonly T[]): T[] {
  const days = groupedBy(names, it => toDay(it.period))
  return [...days.values()].flatMap(filesOfDay => filesOfDay.filter(name => !filesOfDay.some(other => replaces(other, name))))
}

/**
 * Returns the days to delete. Files from after today mean that the clock was wrong, either then or now. Those days are counted
 * separately, so that they neither displace the real history nor pile up.
 */
export function findExpiredDays(periods: readonly string[], today: string): ReadonlySet<string> {
  const days = [...new Set(periods.map(toDay))].sort()
  const pastDays = days.filter(day => day <= today)
  const futureDays = days.filter(day => day > today)
  const oldestPastDays = pastDays.slice(0, -daysKept)
  const furthestFutureDays = futureDays.slice(daysKept)
  return new Set([...oldestPastDays, ...furthestFutureDays])
}

/** For each day that is old enough, returns its `samples` files, oldest first. A day that still has a journal is skipped for now. */
export function findDaysToDownsample(names: readonly SegmentName[], today: string): SegmentName[][] {
  const currentFiles = omitReplacedFiles(names).sort((a, b) => a.number - b.number)
  const days = [...new Set(currentFiles.map(it => toDay(it.period)))].filter(day => day <= today).sort()
  return days
    .slice(0, -daysNotDownsampled)
    .map(day => currentFiles.filter(it => toDay(it.period) === day))
    .filter(filesOfDay => filesOfDay.every(it => it.type !== 'journal'))
    .map(filesOfDay => filesOfDay.filter(it => it.type === 'samples'))
    .filter(hours => hours.length > 0)
}

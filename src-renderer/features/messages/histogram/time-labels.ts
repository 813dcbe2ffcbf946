// Shortens the times that the histogram shows. Each text is a slice of a full time such as `2026-11-20 14:03:00.000`, without the parts
// that say nothing new. On an axis of one hour with a label every ten minutes, a label is just `14:10`.
import { dayMs, minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import { formatTime } from '../../../widgets/display/time.ts'

/** The indexes at which the parts of a full time start and end. */
const partStart = { year: 0, month: 5, hour: 11, minute: 14 }
const partEnd = { day: 10, minute: 16, second: 19, millisecond: 23 }

/** Does not repeat the date if both times have the same one: `2026-11-20 14:03:00.000 to 14:04:00.000`. */
export function formatHistogramTimeRange(fromMs: number, untilMs: number, zone: string): string {
  const from = formatTime(fromMs, zone)
  const until = formatTime(untilMs, zone)
  const isSameDay = from.slice(0, partEnd.day) === until.slice(0, partEnd.day)
  return `${from} to ${isSameDay ? until.slice(partStart.hour) : until}`
}

interface LabelledAxis {
  /** The duration that the whole axis covers. */
  readonly spanMs: number
  /** The duration between two labels. */
  readonly stepMs: number
}

/** The hyphen after a year, or else the space after a date. */
const afterYearOrDate = /(?<=^\d{4})-| /

/** Formats one label of the axis. A leading year or date gets its own line. */
export function formatHistogramAxisLabel(atMs: number, zone: string, axis: LabelledAxis): string {
  const label = formatTime(atMs, zone).slice(findLabelStart(axis), findLabelEnd(axis))
  return label.replace(afterYearOrDate, '\n')
}

/** A label omits the units that are much larger than the whole axis. */
function findLabelStart({ spanMs, stepMs }: LabelledAxis): number {
  if (spanMs > 365 * dayMs) return partStart.year
  if (spanMs > dayMs) return partStart.month
  return stepMs >= 1_000 ? partStart.hour : partStart.minute
}

/** A label omits the units that are smaller than the step between labels. */
function findLabelEnd({ stepMs }: LabelledAxis): number {
  if (stepMs >= dayMs) return partEnd.day
  if (stepMs >= minuteMs) return partEnd.minute
  return stepMs >= 1_000 ? partEnd.second : partEnd.millisecond
}

// Chooses the ticks of chart axes, for times and for values, and formats their labels.
import { dayMs, hourMs, minuteMs } from '../../src-main/shared/time/time-units.ts'
import { formatCount, formatCountShort } from '../../src-main/shared/text/numbers.ts'
import { formatTime, timeFields, zoneOffsetMs } from '../widgets/display/time.ts'
import type { TimeRange } from './series.ts'

/** Rounds up to a multiple of `step`. */
const roundUp = (value: number, step: number): number => Math.ceil(value / step) * step

const secondMs = 1_000
const timeSteps = [
  ...[1, 2, 5, 10, 15, 30].map(count => count * secondMs),
  ...[1, 2, 5, 10, 15, 30].map(count => count * minuteMs),
  ...[1, 2, 3, 6, 12].map(count => count * hourMs),
  ...[1, 2, 7, 14, 28].map(count => count * dayMs),
]

/** The approximate width of one character of a label. */
const characterPx = 6.6

/** Returns the ticks whose centered labels fit between the left and the right edge. */
export function ticksThatFit(
  ticks: readonly number[],
  textOf: (tick: number) => string,
  { xOf, widthPx }: { readonly xOf: (tick: number) => number; readonly widthPx: number },
): number[] {
  const halfLabelPx = (tick: number) => (textOf(tick).length * characterPx) / 2
  return ticks.filter(tick => xOf(tick) - halfLabelPx(tick) >= 0 && xOf(tick) + halfLabelPx(tick) <= widthPx)
}

/** Returns at most `countMax` ticks within the range, at round times in the time zone. */
export function timeTicks({ fromMs, toMs }: TimeRange, timeZone: string, countMax: number): readonly number[] {
  const spanMs = toMs - fromMs
  if (spanMs <= 0) return []
  // If even the longest listed step gives too many ticks, the step is a whole number of days.
  const step = timeSteps.find(candidate => spanMs / candidate <= countMax) ?? roundUp(spanMs / countMax, dayMs)
  const offsetMs = zoneOffsetMs(fromMs, timeZone)
  const ticks: number[] = []
  // The loop counts in local time, so that multiples of the step are round times in that zone.
  for (let localMs = roundUp(fromMs + offsetMs, step); localMs - offsetMs <= toMs; localMs += step)
    ticks.push(adjustForClockChange(localMs - offsetMs, offsetMs, timeZone))
  return ticks.filter(atMs => atMs >= fromMs && atMs <= toMs)
}

/** Adjusts a tick that lies across a daylight saving change, so that it still falls on a round local time. */
const adjustForClockChange = (atMs: number, offsetMs: number, timeZone: string): number =>
  atMs + offsetMs - zoneOffsetMs(atMs, timeZone)

/**
 * Formats a tick as briefly as the range allows. Seconds are shown if the range is at most five minutes, or if the tick is not on a full
 * minute. The date is shown at midnight, and if the range is longer than two days.
 */
export function tickText(atMs: number, { fromMs, toMs }: TimeRange, timeZone: string): string {
  const spanMs = toMs - fromMs
  const { month, day: date, hour: hours, minute: minutes } = timeFields(atMs, timeZone)
  if (spanMs <= 5 * minuteMs || atMs % minuteMs !== 0) return formatTime(atMs, timeZone, 'time').slice(0, 'hh:mm:ss'.length)
  if (hours === '00' && minutes === '00') return `${month}-${date}`
  return spanMs > 2 * dayMs ? `${month}-${date} ${hours}:${minutes}` : `${hours}:${minutes}`
}

/** Steps between ticks when whole seconds are too far apart. */
const shortStepsMs = [1, 2, 5, 10, 20, 50, 100, 200, 500]

/** Returns at most `countMax` ticks at round times, with their labels. Sub-second ticks show milliseconds: `14:03:22.150`. */
export function axisTicks(range: TimeRange, timeZone: string, countMax: number): ReadonlyMap<number, string> {
  const { fromMs, toMs } = range
  const stepMs = shortStepsMs.find(step => (toMs - fromMs) / step <= countMax)
  if (stepMs === undefined)
    return new Map(timeTicks(range, timeZone, countMax).map(atMs => [atMs, tickText(atMs, range, timeZone)]))
  const ticks = new Map<number, string>()
  for (let atMs = roundUp(fromMs, stepMs); atMs <= toMs; atMs += stepMs) ticks.set(atMs, formatTime(atMs, timeZone, 'time'))
  return ticks
}

/** Formats a count for a chart. All labels of an axis that ends at `top` use the same unit. */
export function formatChartCount(value: number, top = 0): string {
  if (top < 1e6 || value === 0) return formatCount(value)
  const [size, letter] = top < 1e9 ? [1e6, 'M'] : [1e9, 'G']
  return top < 1e12 ? `${Number((value / size).toFixed(2))} ${letter}` : formatCountShort(value)
}

const decimalSteps = [1, 2, 2.5, 5, 10]
/** Steps that are round numbers as durations. */
const durationSteps = [1, 2, 5, 10, 20, 50, 100, 200, 500, ...timeSteps]

export type ValueUnit = 'number' | 'milliseconds'

/** The top of an axis that has no positive value to show. */
const defaultTops = { number: 4, milliseconds: secondMs }
/** Keeps a rounding error in a division from adding a tick. */
const roundingTolerance = 1e-9
/** The most steps from 0 to the top of an axis. */
const stepCountMax = 5

/** Returns evenly spaced ticks, from 0 to the first round value at or above `greatest`. */
export function valueTicks(greatest: number, unit: ValueUnit = 'number'): readonly number[] {
  const top = greatest > 0 && Number.isFinite(greatest) ? greatest : defaultTops[unit]
  const step = unit === 'milliseconds' ? chooseDurationStep(top) : chooseDecimalStep(top)
  const count = Math.max(1, Math.ceil(top / step - roundingTolerance))
  return Array.from({ length: count + 1 }, (_, index) => Number((index * step).toPrecision(12)))
}

/** Returns the smallest round step that reaches `top` in at most `stepCountMax` steps. For 1,100, that is 250. */
function chooseDecimalStep(top: number): number {
  // Counts are whole numbers, so steps such as 0.5 or 2.5 would get rounded labels.
  if (top <= stepCountMax) return 1
  // The candidates are multiples of the power of ten at or below a typical step. For 1,100, they are 100, 200, 250, 500 and 1,000.
  const typicalStep = top / 4
  const power = 10 ** Math.floor(Math.log10(typicalStep))
  const wholeSteps = decimalSteps.map(step => step * power).filter(step => Number.isInteger(step))
  return wholeSteps.find(step => top / step <= stepCountMax) ?? 10 * power
}

/** Like `chooseDecimalStep`, for durations. Beyond the listed steps, it uses multiples of 28 days. */
const chooseDurationStep = (top: number): number =>
  durationSteps.find(step => top / step <= stepCountMax) ?? roundUp(top / stepCountMax, 28 * dayMs)

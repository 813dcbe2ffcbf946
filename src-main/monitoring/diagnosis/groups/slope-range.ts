// Finds the slopes of all straight lines that pass through a series of error bars.
// Example: a lag of 0 to 10 records now, and of 30 to 40 records 10 s later, allows any slope from 2 to 4 records per second.
// Only two bars decide whether a slope fits: the one furthest above a line with that slope, and the one furthest below it.

/** At this time, the lag was between `low` and `high` records. */
export interface ErrorBar {
  readonly atMs: number
  readonly low: number
  readonly high: number
}

/** In records per second. */
export interface SlopeRange {
  readonly min: number
  readonly max: number
}

export const computeMidpoint = ({ min, max }: SlopeRange): number => (min + max) / 2

const bisections = 24

/** Returns how much the bars must be lengthened for a straight line to pass through all of them. They must be in order of time. */
export function measureNoise(bars: readonly ErrorBar[]): number {
  const highest = bars.reduce((most, it) => Math.max(most, it.high), 0)
  const lowest = bars.reduce((least, it) => Math.min(least, it.low), highest)
  // The best line cannot be steeper than this, in either direction.
  const steepestSlope = (2 * (highest - lowest)) / computeSeconds(bars[0] as ErrorBar, bars.at(-1) as ErrorBar)
  let max = steepestSlope
  let min = -steepestSlope
  let noise = Number.POSITIVE_INFINITY
  // Bisects for the slope that needs the least lengthening.
  for (let step = 0; step < bisections && noise > 0; step++) {
    const slope = (min + max) / 2
    const { above, below } = findOutliers(bars, slope)
    // No line with this slope touches both bars, unless they are lengthened by this gap.
    const gap = above.low - below.high - slope * computeSeconds(below, above)
    noise = Math.min(noise, gap)
    const isSlopeTooLow = above.atMs > below.atMs
    if (isSlopeTooLow) min = slope
    else max = slope
  }
  return Math.max(0, noise)
}

/** Returns the slopes that fit once each bar is lengthened by `allowance`. That must exceed `measureNoise`, or no line fits. */
export function findSlopeRange(bars: readonly ErrorBar[], allowance: number): SlopeRange {
  // The highest slope is the lowest slope of the same bars turned upside down.
  const mirrored = bars.map(({ atMs, low, high }) => ({ atMs, low: -high, high: -low }))
  return { min: findMinSlope(bars, allowance), max: -findMinSlope(mirrored, allowance) }
}

/** Starts with the slope that the first and last bar require, and raises it until no other pair requires more. */
function findMinSlope(bars: readonly ErrorBar[], allowance: number): number {
  // The slope from the top of one bar to the bottom of a later one.
  const computeRequired = (from: ErrorBar, to: ErrorBar) => (to.low - from.high - allowance) / computeSeconds(from, to)
  let slope = computeRequired(bars[0] as ErrorBar, bars.at(-1) as ErrorBar)
  for (;;) {
    const { above, below } = findOutliers(bars, slope)
    const isHighEnough = above.atMs <= below.atMs || computeRequired(below, above) <= slope
    if (isHighEnough) return slope
    slope = computeRequired(below, above)
  }
}

/** Returns the bars that are furthest above and below a line with this slope. */
function findOutliers(bars: readonly ErrorBar[], slope: number): { readonly above: ErrorBar; readonly below: ErrorBar } {
  let above = bars[0] as ErrorBar
  let below = above
  for (const bar of bars) {
    if (bar.low - above.low > slope * computeSeconds(above, bar)) above = bar
    if (bar.high - below.high < slope * computeSeconds(below, bar)) below = bar
  }
  return { above, below }
}

const computeSeconds = (from: ErrorBar, to: ErrorBar): number => (to.atMs - from.atMs) / 1_000

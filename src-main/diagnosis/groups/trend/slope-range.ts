// Finds the slopes of all straight lines that pass through a series of error bars.
// Example: a lag of 0 to 10 records now, and of 30 to 40 records 10 s later, allows any slope from 2 to 4 records per second.
//
// To test a slope, draw any line with that slope. Only two bars matter: `above`, whose bottom is furthest above the line, and `below`,
// whose top is furthest below it. The slope fits if the line can be shifted up or down to pass through both. If it cannot, the order of
// the two bars shows how to correct it: the slope is too low if `above` is the later bar, and too high otherwise.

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

/**
 * Returns the noise: the number of records by which each bar must be lengthened for some straight line to pass through all of them. It is
 * 0 if a line fits already. The bars must be in order of time.
 */
export function measureNoise(bars: readonly ErrorBar[]): number {
  const highestLag = bars.reduce((most, it) => Math.max(most, it.high), 0)
  const lowestLag = bars.reduce((least, it) => Math.min(least, it.low), highestLag)
  // Bisects for the slope that needs the least lengthening. The search starts at twice the slope of a line that would go from the lowest
  // to the highest lag over the whole period, both rising and falling.
  const steepestSlope = (2 * (highestLag - lowestLag)) / secondsBetween(bars[0] as ErrorBar, bars.at(-1) as ErrorBar)
  let maxSlope = steepestSlope
  let minSlope = -steepestSlope
  let noise = Number.POSITIVE_INFINITY
  for (let step = 0; step < bisections && noise > 0; step++) {
    const slope = (minSlope + maxSlope) / 2
    const { above, below } = findFurthestBars(bars, slope)
    // A line with this slope through the top of `below` misses the bottom of `above` by `lengthening`. If that is negative, it fits.
    const neededRise = above.low - below.high
    const lengthening = neededRise - slope * secondsBetween(below, above)
    noise = Math.min(noise, lengthening)
    const isSlopeTooLow = above.atMs > below.atMs
    if (isSlopeTooLow) minSlope = slope
    else maxSlope = slope
  }
  return Math.max(0, noise)
}

/** Returns the slopes that fit once each bar is lengthened by `allowance`. The allowance must exceed the noise, or no line fits. */
export function findSlopeRange(bars: readonly ErrorBar[], allowance: number): SlopeRange {
  // The highest slope is the lowest slope of the same bars turned upside down.
  const mirrored = bars.map(({ atMs, low, high }) => ({ atMs, low: -high, high: -low }))
  return { min: findMinSlope(bars, allowance), max: -findMinSlope(mirrored, allowance) }
}

/**
 * Each pair of bars sets a lower bound: a line must be at least as steep as one from the top of the earlier bar to the bottom of the later
 * bar. This returns the highest of these bounds. It starts with that of the first and last bar, and raises it until the slope fits.
 */
function findMinSlope(bars: readonly ErrorBar[], allowance: number): number {
  const computeLowerBound = (earlier: ErrorBar, later: ErrorBar) =>
    (later.low - earlier.high - allowance) / secondsBetween(earlier, later)
  let slope = computeLowerBound(bars[0] as ErrorBar, bars.at(-1) as ErrorBar)
  for (;;) {
    const { above, below } = findFurthestBars(bars, slope)
    // Only a later bar above the line can require a steeper one.
    if (above.atMs <= below.atMs) return slope
    const lowerBound = computeLowerBound(below, above)
    if (lowerBound <= slope) return slope
    slope = lowerBound
  }
}

/** Returns the bar whose bottom is furthest above a line with this slope, and the bar whose top is furthest below it. */
function findFurthestBars(bars: readonly ErrorBar[], slope: number): { readonly above: ErrorBar; readonly below: ErrorBar } {
  let above = bars[0] as ErrorBar
  let below = above
  for (const bar of bars) {
    const hasBottomRisenMoreThanLine = bar.low - above.low > slope * secondsBetween(above, bar)
    if (hasBottomRisenMoreThanLine) above = bar
    const hasTopRisenLessThanLine = bar.high - below.high < slope * secondsBetween(below, bar)
    if (hasTopRisenLessThanLine) below = bar
  }
  return { above, below }
}

const secondsBetween = (from: ErrorBar, to: ErrorBar): number => (to.atMs - from.atMs) / 1_000

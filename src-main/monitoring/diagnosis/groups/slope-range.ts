// Finds the slopes of all straight lines that pass through a series of error bars.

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
  let max = (2 * (highest - lowest)) / computeSeconds(bars[0] as ErrorBar, bars.at(-1) as ErrorBar)
  let min = -max
  let noise = Number.POSITIVE_INFINITY
  // Bisects for the best slope. If the bar furthest above the line is later than the one furthest below, the line is too flat.
  for (let step = 0; step < bisections && noise > 0; step++) {
    const slope = (min + max) / 2
    const { above, below } = findOutliers(bars, slope)
    noise = Math.min(noise, above.low - below.high - slope * computeSeconds(below, above))
    if (above.atMs > below.atMs) min = slope
    else max = slope
  }
  return Math.max(0, noise)
}

/** `allowance` lengthens each bar, and must exceed their noise. */
export function findSlopeRange(bars: readonly ErrorBar[], allowance: number): SlopeRange {
  const mirrored = bars.map(({ atMs, low, high }) => ({ atMs, low: -high, high: -low }))
  return { min: findMinSlope(bars, allowance), max: -findMinSlope(mirrored, allowance) }
}

/** Starts with the slope that the first and last bar require, and raises it until no other pair requires more. */
function findMinSlope(bars: readonly ErrorBar[], allowance: number): number {
  const computeRequired = (from: ErrorBar, to: ErrorBar) => (to.low - from.high - allowance) / computeSeconds(from, to)
  let slope = computeRequired(bars[0] as ErrorBar, bars.at(-1) as ErrorBar)
  for (;;) {
    const { above, below } = findOutliers(bars, slope)
    if (above.atMs <= below.atMs || computeRequired(below, above) <= slope) return slope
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

// Estimates how fast a group's lag is changing now, from the lag right after each commit. Sampling gives each of those lags only as an
// error bar, from `low` to `high`. So the result is a range too: the slopes of all straight lines that pass through the bars. If that
// range excludes 0, the lag has a direction.
// 1. Fit lines to the last 3 commits, then to the last 5, 8 and so on. Each longer period narrows the range.
// 2. Stop at the first period that contradicts the more recent ones, because the trend has changed within it.
// Before each fit, the bars are lengthened by the lag's ordinary fluctuation, so that it is not mistaken for a trend.
// A "decline" is a run of commits that each leave a lower lag than the one before. It is "short" if it has up to three commits.
import { type CommitLag, type Decline, isShortDecline, listDeclines } from './lag-at-commits.ts'
import { commitIntervalMaxMs } from './lag-points.ts'
import { computeMidpoint, type ErrorBar, findSlopeRange, measureNoise, type SlopeRange } from './slope-range.ts'

/** How much the lag at commits fluctuates without any trend, in records. */
interface Fluctuation {
  /** The height of the sawtooth that results if the members commit at different times. */
  readonly sawtoothHeight: number
  /** How far the lag strays from one straight line through all commits. */
  readonly deviation: number
}

/** Returns the slopes that the lag may have now, in records per second, or undefined if there are too few commits. */
export function estimateSlopeRange(commits: readonly CommitLag[]): SlopeRange | undefined {
  const [shortestPeriod, ...longerPeriods] = listPeriods(commits)
  if (shortestPeriod === undefined) return undefined
  const fluctuation = measureFluctuation(commits)
  let range = fitPeriod(shortestPeriod, fluctuation)
  for (const period of longerPeriods) {
    const periodRange = fitPeriod(period, fluctuation)
    if (isContradiction(range, periodRange)) break
    range = { min: Math.max(periodRange.min, range.min), max: Math.min(periodRange.max, range.max) }
  }
  return range
}

/** Each period has this many times the commits of the previous one. */
const periodFactor = 1.5
/** A period must last for two usual commit intervals, less some jitter. */
const periodMinMs = 8_000
/** Any line fits two commits, so they show no noise and must be far apart. */
const twoCommitsMinMs = 120_000

/** Returns ever longer periods that end at the last commit. */
function listPeriods(commits: readonly CommitLag[]): (readonly CommitLag[])[] {
  const periods: (readonly CommitLag[])[] = []
  for (let count = 3; count < commits.length; count = Math.ceil(count * periodFactor)) periods.push(commits.slice(-count))
  return [...periods, commits].filter(period => {
    const spanMs = (period.at(-1)?.atMs ?? 0) - (period[0]?.atMs ?? 0)
    return spanMs >= (period.length < 3 ? twoCommitsMinMs : periodMinMs)
  })
}

/** Noise is measured as the distance from a fitted line. That can be as little as a third of a sudden step in the lag, so it is tripled. */
const noiseMargin = 3
/** The safety factor for sawtooth heights and bursts. */
const sawtoothMargin = 1.5

function measureFluctuation(commits: readonly CommitLag[]): Fluctuation {
  const declines = listDeclines(commits)
  const largestDecline = declines.reduce((most, it) => Math.max(most, it.records), 0)
  return {
    sawtoothHeight: estimateSawtoothHeight(declines, commits.at(-1)?.atMs ?? 0),
    deviation: Math.max(largestDecline, noiseMargin * measureNoise(commits)),
  }
}

/** Returns the size of the largest decline that is likely to recur. */
function estimateSawtoothHeight(declines: readonly Decline[], nowMs: number): number {
  const isRecent = ({ last: lastCommit }: Decline) => nowMs - lastCommit.atMs <= commitIntervalMaxMs
  // Only declines that are larger than the error bars count.
  const largestFirst = declines.filter(it => it.exceedsError).sort((one, other) => other.records - one.records)
  // The largest short decline counts only if it is recent. An old one may have been a single event, so the second largest is used.
  const [largest, secondLargest] = largestFirst.filter(isShortDecline)
  const recurringShortDecline = largest !== undefined && isRecent(largest) ? largest : secondLargest
  // Many members that commit one after the other cause long declines. Those count if at least three have occurred recently.
  const thirdLargestRecent = largestFirst.filter(isRecent)[2]
  return Math.max(recurringShortDecline?.records ?? 0, thirdLargestRecent?.records ?? 0)
}

/** Returns the slopes that fit the commits of one period. */
function fitPeriod(period: readonly CommitLag[], { sawtoothHeight, deviation }: Fluctuation): SlopeRange {
  // A commit's `burst` is the largest sudden rise in lag since the previous commit. For the first commit, that lies before the period.
  const largestBurst = period.slice(1).reduce((most, it) => Math.max(most, it.burst), 0)
  const noiseAllowance = noiseMargin * measureNoise(period)
  const sawtoothAllowance = sawtoothMargin * Math.max(sawtoothHeight, largestBurst)
  // Each error bar is lengthened by this many records. Offsets are whole numbers, which adds one record.
  const allowance = 1 + Math.max(noiseAllowance, sawtoothAllowance)
  const range = findSlopeRange(period, allowance)

  // Noise, or the end of an earlier trend, can tilt a line within the bars. So a direction counts only if longer bars show it too.
  const cautiousRange = findSlopeRange(period, allowance + Math.min(deviation, computeMeanBarLength(period)))
  return hasDirection(cautiousRange) ? range : extendToZero(range)
}

const computeMeanBarLength = (bars: readonly ErrorBar[]): number =>
  bars.reduce((sum, it) => sum + it.high - it.low, 0) / bars.length

const hasDirection = ({ min, max }: SlopeRange): boolean => min > 0 || max < 0

const extendToZero = ({ min, max }: SlopeRange): SlopeRange => ({ min: Math.min(0, min), max: Math.max(0, max) })

/**
 * Whether a longer period disagrees with the recent ones. A period in which the trend has changed has a wide range that may still
 * overlap the recent range, so distant midpoints count too.
 */
function isContradiction(recent: SlopeRange, longer: SlopeRange): boolean {
  const isDisjoint = longer.min > recent.max || longer.max < recent.min
  return isDisjoint || Math.abs(computeMidpoint(longer) - computeMidpoint(recent)) > recent.max - recent.min
}

// Estimates how fast a group's lag is changing now, from its lag right after each commit.
// The lag is only sampled now and then, so the lag at a commit is known only as an *error bar*, from `low` to `high`. The result is
// therefore a range too: the slopes of all straight lines that pass through the bars. If it excludes 0, the lag has a *direction*.
// Example: a lag of 0 to 10 records, and of 30 to 40 records 10 s later, allows any slope from 2 to 4 records per second.
// 1. Fit lines to the last 3 commits, then to the last 5, 8 and so on. Each longer period narrows the range.
// 2. Stop at the first period that contradicts the more recent ones, because the trend has changed within it.
// Before each fit, the bars are lengthened by the lag's ordinary fluctuation, so that the fluctuation is not mistaken for a trend.
import { type CommitLag, type Decline, isShortDecline, listDeclines } from './lag-at-commits.ts'
import { commitIntervalMaxMs } from './lag-points.ts'
import { computeMidpoint, type ErrorBar, findSlopeRange, measureNoise, type SlopeRange } from './slope-range.ts'

/** How much the lag at commits fluctuates without any trend, in records. */
interface Fluctuation {
  /**
   * If members commit at different times, the total lag after one member's commit still includes what the others have yet to commit.
   * It therefore keeps rising and falling by this much.
   */
  readonly sawtoothHeight: number
  /** The larger of two measures over all commits: the noise with its margin, and the most that the lag has fallen in one go. */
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
/** A period must last for two of the default commit intervals of 5 s, less some jitter. */
const periodMinMs = 8_000
/** A period of only two commits must be much longer. Two bars always fit on a line, so they cannot reveal how noisy the lag is. */
const twoCommitsMinMs = 120_000

/** Returns ever longer periods that end at the last commit. */
function listPeriods(commits: readonly CommitLag[]): (readonly CommitLag[])[] {
  const periods: (readonly CommitLag[])[] = []
  for (let count = 3; count < commits.length; count = Math.ceil(count * periodFactor)) periods.push(commits.slice(-count))
  return [...periods, commits].filter(isLongEnough)
}

function isLongEnough(period: readonly CommitLag[]): boolean {
  const durationMs = (period.at(-1)?.atMs ?? 0) - (period[0]?.atMs ?? 0)
  return durationMs >= (period.length < 3 ? twoCommitsMinMs : periodMinMs)
}

/**
 * The *noise* of some bars is how much they must be lengthened for one straight line to pass through all of them. A tilted line absorbs
 * much of a sudden step in the lag, so the noise can be as little as a third of that step. It is therefore multiplied by this margin.
 */
const noiseMargin = 3
/** The height of the sawtooth is multiplied by this safety factor. */
const sawtoothMargin = 1.5

function measureFluctuation(commits: readonly CommitLag[]): Fluctuation {
  // A *decline* is a run of commits that each leave a lower lag. The lags 90, 60, 50, 80 contain a decline of 40 `records`.
  const declines = listDeclines(commits)
  const largestDecline = declines.reduce((most, it) => Math.max(most, it.records), 0)
  return {
    sawtoothHeight: estimateSawtoothHeight(declines, commits.at(-1)?.atMs ?? 0),
    deviation: Math.max(largestDecline, noiseMargin * measureNoise(commits)),
  }
}

/** The height of the sawtooth is that of the largest decline that is likely to recur. */
function estimateSawtoothHeight(declines: readonly Decline[], lastCommitMs: number): number {
  const isRecent = ({ last: endOfDecline }: Decline) => lastCommitMs - endOfDecline.atMs <= commitIntervalMaxMs
  // Only declines that are larger than the error bars count.
  const largestFirst = declines.filter(it => it.exceedsError).sort((one, other) => other.records - one.records)

  // A short decline, of up to three commits, comes from members that commit less often than the others. The largest one is used if it is
  // recent. If it is old, it may have been a single event, so the second largest is used.
  const [largestShort, secondLargestShort] = largestFirst.filter(isShortDecline)
  const recurringShortDecline = largestShort !== undefined && isRecent(largestShort) ? largestShort : secondLargestShort

  // A longer decline may just be a backlog that was worked off. But it recurs if many members commit one after the other.
  // So a height also counts if three recent declines of any length have reached it.
  const thirdLargestRecent = largestFirst.filter(isRecent)[2]
  return Math.max(recurringShortDecline?.records ?? 0, thirdLargestRecent?.records ?? 0)
}

/** Returns the slopes that fit the commits of one period. */
function fitPeriod(period: readonly CommitLag[], { sawtoothHeight, deviation }: Fluctuation): SlopeRange {
  const allowance = computeAllowance(period, sawtoothHeight)
  const range = findSlopeRange(period, allowance)

  // Noise, or the end of an earlier trend, can suggest a direction that is not real. So the fit is repeated with even longer bars.
  // If the direction disappears, the range is extended to include 0.
  const extraAllowance = Math.min(deviation, computeMeanBarLength(period))
  const cautiousRange = findSlopeRange(period, allowance + extraAllowance)
  return hasDirection(cautiousRange) ? range : extendToZero(range)
}

/** Offsets are whole numbers, so the lag can be one record off a straight line. */
const roundingAllowance = 1

/** Returns the number of records by which each error bar of the period is lengthened before lines are fitted. */
function computeAllowance(period: readonly CommitLag[], sawtoothHeight: number): number {
  // A commit's `burst` is the largest sudden rise in lag since the previous commit. The first commit's burst lies before the period.
  const largestBurst = period.slice(1).reduce((most, it) => Math.max(most, it.burst), 0)
  const noiseAllowance = noiseMargin * measureNoise(period)
  // A burst makes the lag rise and fall too, so it is treated like the sawtooth.
  const sawtoothAllowance = sawtoothMargin * Math.max(sawtoothHeight, largestBurst)
  return roundingAllowance + Math.max(noiseAllowance, sawtoothAllowance)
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
  const midpointDistance = Math.abs(computeMidpoint(longer) - computeMidpoint(recent))
  const recentWidth = recent.max - recent.min
  return isDisjoint || midpointDistance > recentWidth
}

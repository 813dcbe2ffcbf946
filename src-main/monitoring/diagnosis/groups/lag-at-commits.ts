// Estimates how fast a group's lag is changing, from the lag right after each commit.
// Lag forms a sawtooth: it rises between commits and falls with each one. The lag right after a commit is free of that pattern. A
// sample only shows that a commit happened since the previous sample, so it gives that lag as a range (an error bar).
// Example: a sample shows that the lag fell to 120, and about 100 records arrived since the previous sample. So the lag at the
// commit was between about 20 (`low`) and 120 (`high`). The result is the range of slopes of all lines that pass through such bars.
import { commitIntervalMaxMs, type LagPoint } from './lag-points.ts'
import { computeMidpoint, type ErrorBar, findSlopeRange, measureNoise, type SlopeRange } from './slope-range.ts'

export interface CommitLag extends ErrorBar {
  /** The largest unusual rise between two samples since the previous commit. */
  readonly burst: number
}

/** A sample's commit rate covers this time, or the time since the previous sample if that is longer. */
const commitRateWindowMs = 10_000
/** Rates vary, and the offsets of one sample are not read at the same instant. */
const errorMargin = 1.1

/** Returns the lag at each commit that the samples prove. */
export function listCommitLags(points: readonly LagPoint[], commitRate: number): CommitLag[] {
  const commits: CommitLag[] = []
  let burst = 0
  for (let index = 1; index < points.length; index++) {
    const point = points[index] as LagPoint
    const previous = points[index - 1] as LagPoint
    // The sample's own produce rate includes any burst, so the usual rise is estimated from the previous sample's.
    const usualProduceRate = previous.total.appendedPerSecond ?? point.total.appendedPerSecond ?? 0
    const usualRise = estimateArrivedMax(previous, point, Math.max(commitRate, usualProduceRate))
    burst = Math.max(burst, point.lagDelta - usualRise)
    if (!showsCommit(point)) continue
    const arrivedMax = estimateArrivedMax(previous, point, Math.max(commitRate, point.total.appendedPerSecond ?? 0))
    commits.push({ atMs: point.atMs, low: Math.max(0, point.records - arrivedMax), high: point.records, burst })
    burst = 0
  }
  return commits
}

/** A commit shows as a fall of the lag, as no lag at all, or in a commit rate that covers only the time since the previous sample. */
function showsCommit({ lagDelta, records, sincePreviousMs, total }: LagPoint): boolean {
  if (lagDelta < 0 || records <= 0) return true
  return sincePreviousMs >= commitRateWindowMs && (total.committedPerSecond ?? 0) > 0
}

/** An upper bound for the records that arrived between two samples: at `knownRate`, or as fast as the lag was rising before. */
function estimateArrivedMax(previous: LagPoint, point: LagPoint, knownRate: number): number {
  const previousRisePerSecond = (previous.lagDelta * 1_000) / previous.sincePreviousMs
  const rate = Math.max(knownRate, previousRisePerSecond)
  return (errorMargin * rate * Math.min(point.sincePreviousMs, commitIntervalMaxMs)) / 1_000
}

/** A run of commits in which each one has left a lower lag than the previous one. */
export interface Decline {
  /** How many commits in a row lowered the lag. */
  readonly commits: number
  /** By how much the lag fell in total. */
  readonly records: number
  /** Whether it fell by more than the error bars. If not, the timing of the samples may explain it. */
  readonly exceedsError: boolean
  /** The commit with the lowest lag, which ends the decline. */
  readonly last: CommitLag
}

/** Returns the declines that have ended, oldest first. */
export function listDeclines(commits: readonly CommitLag[]): Decline[] {
  const declines: Decline[] = []
  let start = 0
  for (let index = 1; index < commits.length; index++) {
    const last = commits[index - 1] as CommitLag
    const isStillDeclining = (commits[index] as CommitLag).high < last.high
    if (isStillDeclining) continue
    const commitsBeforeLast = commits.slice(start, index - 1)
    const exceedsError = commitsBeforeLast.some(it => it.low > last.high)
    if (commitsBeforeLast[0] !== undefined)
      declines.push({ commits: commitsBeforeLast.length, records: commitsBeforeLast[0].high - last.high, exceedsError, last })
    start = index
  }
  return declines
}

/** A short decline comes from members that commit less often than the others. In a longer one, the group works off a backlog. */
export const isShortDecline = ({ commits }: Decline): boolean => commits <= 3

/** If members commit at different times, even the lag at commits is a sawtooth. Returns its height in records. */
function estimateAmplitude(commits: readonly CommitLag[]): number {
  const nowMs = commits.at(-1)?.atMs ?? 0
  const isRecent = ({ last }: Decline) => nowMs - last.atMs <= commitIntervalMaxMs
  const largestFirst = listDeclines(commits)
    .filter(it => it.exceedsError)
    .sort((one, other) => other.records - one.records)
  // The largest short decline counts only if it is recent. An old one may have been a single event, so the second largest is used.
  const [largest, secondLargest] = largestFirst.filter(isShortDecline)
  const recurringShortDecline = largest !== undefined && isRecent(largest) ? largest : secondLargest
  // Many members that commit one after the other cause long declines. Those count if at least three have occurred recently.
  const thirdLargestRecent = largestFirst.filter(isRecent)[2]
  return Math.max(recurringShortDecline?.records ?? 0, thirdLargestRecent?.records ?? 0)
}

/** Two usual commit intervals, less some jitter. */
const periodMinMs = 8_000
/** Any line fits two commits, so they show no noise and must be far apart. */
const twoCommitsMinMs = 120_000
/** The measured noise may be only a third of a sudden step in the lag, because a line can be tilted to pass close to both sides. */
const noiseMargin = 3
const amplitudeMargin = 1.5
/** Each period has this many times the commits of the previous one. */
const periodFactor = 1.5

/**
 * Returns the slopes that the lag may have now, in records per second, or undefined if there are too few commits.
 * It fits lines to the last 3 commits, then to the last 5, 8 and so on. Each longer period narrows the range, until one
 * contradicts the more recent ones because the trend has changed.
 */
export function estimateSlopeRange(commits: readonly CommitLag[]): SlopeRange | undefined {
  const amplitude = estimateAmplitude(commits)
  const periods = listPeriods(commits)
  if (periods.length === 0) return undefined
  const largestDecline = listDeclines(commits).reduce((most, it) => Math.max(most, it.records), 0)
  const variation = Math.max(largestDecline, noiseMargin * measureNoise(commits))
  let range: SlopeRange | undefined
  for (const period of periods) {
    const { min, max } = fitPeriod(period, amplitude, variation)
    if (range !== undefined && isContradiction(range, { min, max })) break
    range = range === undefined ? { min, max } : { min: Math.max(min, range.min), max: Math.min(max, range.max) }
  }
  return range
}

/**
 * Returns the slopes that fit the commits of one period. `amplitude` is the height of the sawtooth that the members' commits cause,
 * and `variation` is how far the lag strays from a straight line over all commits. Both are in records.
 */
function fitPeriod(period: readonly CommitLag[], amplitude: number, variation: number): SlopeRange {
  const largestBurst = period.slice(1).reduce((most, it) => Math.max(most, it.burst), 0)
  // Each error bar is lengthened by this many records. Offsets are whole numbers, which adds one record.
  const allowance = 1 + Math.max(noiseMargin * measureNoise(period), amplitudeMargin * Math.max(amplitude, largestBurst))
  // Noise, or the end of an earlier trend, may tilt the line within the error bars. A direction must also hold with that added.
  const tiltAllowance = Math.min(variation, computeMeanError(period))
  return extendToZero(findSlopeRange(period, allowance), findSlopeRange(period, allowance + tiltAllowance))
}

/**
 * Whether a longer period disagrees with the recent ones. A period in which the trend has changed has a wide range that may still
 * overlap the recent range, so distant midpoints count too.
 */
function isContradiction(recent: SlopeRange, longer: SlopeRange): boolean {
  const isDisjoint = longer.min > recent.max || longer.max < recent.min
  return isDisjoint || Math.abs(computeMidpoint(longer) - computeMidpoint(recent)) > recent.max - recent.min
}

const computeMeanError = (bars: readonly ErrorBar[]): number => bars.reduce((sum, it) => sum + it.high - it.low, 0) / bars.length

/** Returns `range` if even the wider range shows a direction. Otherwise extends it to include 0, so that it shows none. */
const extendToZero = (range: SlopeRange, wider: SlopeRange): SlopeRange =>
  wider.min > 0 || wider.max < 0 ? range : { min: Math.min(0, range.min), max: Math.max(0, range.max) }

/** Returns ever longer periods that end at the last commit. */
function listPeriods(commits: readonly CommitLag[]): (readonly CommitLag[])[] {
  const periods: (readonly CommitLag[])[] = []
  for (let count = 3; count < commits.length; count = Math.ceil(count * periodFactor)) periods.push(commits.slice(-count))
  return [...periods, commits].filter(period => {
    const spanMs = (period.at(-1)?.atMs ?? 0) - (period[0]?.atMs ?? 0)
    return spanMs >= (period.length < 3 ? twoCommitsMinMs : periodMinMs)
  })
}

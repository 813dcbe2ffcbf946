import { commitIntervalMaxMs, type LagPoint } from './lag-points.ts'
import { computeMidpoint, type ErrorBar, findSlopeRange, measureNoise, type SlopeRange } from './slope-range.ts'

// Lag forms a sawtooth: it rises between commits and falls with each one. The lag right after a commit is free of that.
// A sample only shows that a commit has happened since the previous sample, so it gives that lag with an error bar: the records that
// arrived in between.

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
    const { atMs, records, change, stepMs, total } = points[index] as LagPoint
    const previous = points[index - 1] as LagPoint
    const previousRisePerSecond = (previous.change * 1_000) / previous.stepMs
    const estimateArrived = (appendedPerSecond: number | null | undefined) => {
      const rate = Math.max(commitRate, appendedPerSecond ?? 0, previousRisePerSecond)
      return (errorMargin * rate * Math.min(stepMs, commitIntervalMaxMs)) / 1_000
    }
    const arrived = estimateArrived(total.appendedPerSecond)
    // The sample's own produce rate includes any burst, so the usual rise is estimated from the previous sample's.
    const usualRise = estimateArrived(previous.total.appendedPerSecond ?? total.appendedPerSecond)
    burst = Math.max(burst, change - usualRise)
    const hasCommitted = change < 0 || (stepMs >= commitRateWindowMs && (total.committedPerSecond ?? 0) > 0)
    if (!hasCommitted && records > 0) continue
    commits.push({ atMs, low: Math.max(0, records - arrived), high: records, burst })
    burst = 0
  }
  return commits
}

/** A run of commits in which each one has left a lower lag than the previous one. */
export interface Decline {
  readonly commits: number
  readonly records: number
  /** If false, the timing of the samples may explain it. */
  readonly exceedsError: boolean
  readonly last: CommitLag
}

/** Returns the declines that have ended, oldest first. */
export function listDeclines(commits: readonly CommitLag[]): Decline[] {
  const declines: Decline[] = []
  let start = 0
  for (let index = 1; index < commits.length; index++) {
    const last = commits[index - 1] as CommitLag
    if ((commits[index] as CommitLag).high < last.high) continue
    const run = commits.slice(start, index - 1)
    const exceedsError = run.some(it => it.low > last.high)
    if (run[0] !== undefined) declines.push({ commits: run.length, records: run[0].high - last.high, exceedsError, last })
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
  const declines = listDeclines(commits)
    .filter(it => it.exceedsError)
    .sort((one, other) => other.records - one.records)
  // The largest decline was a single event if it has not recurred within the longest commit interval.
  const [largest, secondLargest] = declines.filter(isShortDecline)
  const short = largest !== undefined && isRecent(largest) ? largest : secondLargest
  // Many members that commit one after the other cause long declines, but these recur often.
  const thirdLargestRecent = declines.filter(isRecent)[2]
  return Math.max(short?.records ?? 0, thirdLargestRecent?.records ?? 0)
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
 * Returns the slopes that the lag may have now, or undefined if there are too few commits. Each longer period narrows the range, until
 * one contradicts the more recent ones because the trend has changed.
 */
export function estimateSlopeRange(commits: readonly CommitLag[]): SlopeRange | undefined {
  const amplitude = estimateAmplitude(commits)
  const periods = listPeriods(commits)
  if (periods.length === 0) return undefined
  const largestDecline = listDeclines(commits).reduce((most, it) => Math.max(most, it.records), 0)
  const variation = Math.max(largestDecline, noiseMargin * measureNoise(commits))
  let range: SlopeRange | undefined
  for (const period of periods) {
    const burst = period.slice(1).reduce((most, it) => Math.max(most, it.burst), 0)
    // Offsets are whole numbers, which adds one record.
    const allowance = 1 + Math.max(noiseMargin * measureNoise(period), amplitudeMargin * Math.max(amplitude, burst))
    // Unless the whole window is a straight line, noise or the end of an earlier trend may tilt the line within the error bars.
    const tilt = Math.min(variation, computeMeanError(period))
    const { min, max } = extendToZero(findSlopeRange(period, allowance), findSlopeRange(period, allowance + tilt))
    if (range !== undefined && isContradiction(range, { min, max })) break
    range = range === undefined ? { min, max } : { min: Math.max(min, range.min), max: Math.min(max, range.max) }
  }
  return range
}

/** A period in which the trend has changed has a wide range, which may still overlap the recent one. */
function isContradiction(recent: SlopeRange, longer: SlopeRange): boolean {
  const isDisjoint = longer.min > recent.max || longer.max < recent.min
  return isDisjoint || Math.abs(computeMidpoint(longer) - computeMidpoint(recent)) > recent.max - recent.min
}

const computeMeanError = (bars: readonly ErrorBar[]): number => bars.reduce((sum, it) => sum + it.high - it.low, 0) / bars.length

/** A range shows a direction only if the wider one does too. */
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

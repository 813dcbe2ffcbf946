// Derives a group's lag right after each of its commits, from samples of its total lag.
// Lag forms a sawtooth: it rises between commits and falls with each one. The lag right after a commit is free of that pattern. A
// sample only shows that a commit happened since the previous sample, so it gives that lag as a range (an error bar).
// Example: a sample shows that the lag fell to 120, and about 100 records arrived since the previous sample. So the lag at the
// commit was between about 20 (`low`) and 120 (`high`).
import { commitIntervalMaxMs, type LagPoint } from './lag-points.ts'
import type { ErrorBar } from './slope-range.ts'

export interface CommitLag extends ErrorBar {
  /** The largest burst of records since the previous commit: by how much the lag rose more than usual between two samples. */
  readonly burst: number
}

/** A sample's commit rate covers this time, or the time since the previous sample if that is longer. */
const commitRateWindowMs = 10_000
/** Estimates are raised by this factor, because rates vary, and the offsets of one sample are not read at the same instant. */
const errorMargin = 1.1

/**
 * Returns the lag at each commit that the samples prove. `commitRate` is the average number of records per second by which the committed
 * offsets advance. A point is one sample: `records` is the total lag, `lagDelta` is its change since the previous sample, and `total` has
 * the rates at which records were being appended and committed.
 */
export function listCommitLags(points: readonly LagPoint[], commitRate: number): CommitLag[] {
  const commits: CommitLag[] = []
  let largestBurst = 0
  for (let index = 1; index < points.length; index++) {
    const point = points[index] as LagPoint
    const previous = points[index - 1] as LagPoint
    largestBurst = Math.max(largestBurst, measureBurst(previous, point, commitRate))
    if (!showsCommit(point)) continue
    const arrivedMax = estimateArrivedMax(previous, point, Math.max(commitRate, point.total.appendedPerSecond ?? 0))
    commits.push({ atMs: point.atMs, low: Math.max(0, point.records - arrivedMax), high: point.records, burst: largestBurst })
    largestBurst = 0
  }
  return commits
}

/** Returns by how many records the lag rose more than the usual traffic explains. Negative if it rose less. */
function measureBurst(previous: LagPoint, point: LagPoint, commitRate: number): number {
  // The sample's own produce rate includes the burst, so the previous sample's is the usual one.
  const usualProduceRate = previous.total.appendedPerSecond ?? point.total.appendedPerSecond ?? 0
  return point.lagDelta - estimateArrivedMax(previous, point, Math.max(commitRate, usualProduceRate))
}

/** Whether the group has committed since the previous sample. */
function showsCommit({ lagDelta, records, sincePreviousMs, total }: LagPoint): boolean {
  if (lagDelta < 0 || records <= 0) return true
  // If samples are close together, the commit rate also covers commits from before the previous sample, and proves nothing.
  const isRateSincePreviousSample = sincePreviousMs >= commitRateWindowMs
  return isRateSincePreviousSample && (total.committedPerSecond ?? 0) > 0
}

/** An upper bound for the records that arrived between two samples: at `knownRate`, or as fast as the lag was rising before. */
function estimateArrivedMax(previous: LagPoint, point: LagPoint, knownRate: number): number {
  const previousRisePerSecond = (previous.lagDelta * 1_000) / previous.sincePreviousMs
  const rate = Math.max(knownRate, previousRisePerSecond)
  // Even if the samples are far apart, the last commit is assumed to be no older than the longest usual commit interval.
  const periodMs = Math.min(point.sincePreviousMs, commitIntervalMaxMs)
  return (errorMargin * rate * periodMs) / 1_000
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
  let run: CommitLag[] = []
  for (const commit of commits) {
    const previous = run.at(-1)
    const endsRun = previous !== undefined && commit.high >= previous.high
    if (endsRun) {
      if (run.length > 1) declines.push(toDecline(run))
      run = []
    }
    run.push(commit)
  }
  return declines
}

/** `run` has at least two commits, each with a lower lag than the previous one. */
function toDecline(run: readonly CommitLag[]): Decline {
  const first = run[0] as CommitLag
  const last = run.at(-1) as CommitLag
  const earlierCommits = run.slice(0, -1)
  const exceedsError = earlierCommits.some(it => it.low > last.high)
  return { commits: earlierCommits.length, records: first.high - last.high, exceedsError, last }
}

/** A short decline comes from members that commit less often than the others. In a longer one, the group works off a backlog. */
export const isShortDecline = ({ commits }: Decline): boolean => commits <= 3

// Measures whether a group's lag is growing, shrinking or steady, from samples of its total lag.
// Lag forms a sawtooth: it rises between commits and falls with each of them. So the trend is normally that of the lag right
// after each commit. If the lag has stopped falling altogether, its rise is measured directly instead.
// Example: lags of 100, 150 and 200 after commits 5 s apart give about +10 records/s, if the samples are precise enough.
// Each result needs evidence: the lag is only called steady if the samples would have shown a change.
// A `LagPoint` is one sample: `records` is its total lag, and `lagDelta` the change since the previous sample. Commits happen between
// samples, so a `CommitLag` only has bounds (`low`, `high`) for the lag after a commit, and the trend is a range of possible slopes.
import { estimateSlopeRange } from './commit-trend.ts'
import { type CommitLag, isShortDecline, listCommitLags, listDeclines } from './lag-at-commits.ts'
import {
  averageCommitRate,
  commitIntervalMaxMs,
  computeSpanMs,
  estimateCommitIntervalMs,
  findLowestPerBlock,
  type LagPoint,
} from './lag-points.ts'
import { measureRise, riseMinMs, sawtoothMargin } from './lag-rise.ts'
import { computeMidpoint, type SlopeRange } from './slope-range.ts'

/** Records per second: positive if the lag is growing, 0 if it is steady, and null if the samples don't tell. */
export type LagChange = number | null

/** A lag is steady once the samples rule out a change of this share of the group's throughput. */
const uncertaintyShareMax = 0.005
/** A steady lag also needs a best estimate below this share of the throughput. Otherwise the trend stays unknown. */
const estimateShareMax = 0.0015

export function measureLagChange(points: readonly LagPoint[]): LagChange {
  if (points.length < 3) return null
  const commitRate = estimateCommitRate(points)
  const commits = listCommitLags(points, commitRate)
  const unbrokenRise = findUnbrokenRise(points)
  if (unbrokenRise === undefined) return measureChangeAtCommits(commits, commitRate)
  const change = measureRise(unbrokenRise)
  if (change !== null) return change
  // If samples are far apart, the lag can rise in each of them although the group is committing. Its commits may still show a trend.
  return hasCommitInLastTwoSamples(commits, unbrokenRise) ? measureChangeAtCommits(commits, commitRate) : null
}

/** Returns the points since the lag last fell, if the next fall is overdue. If it has never fallen, returns all points. */
function findUnbrokenRise(points: readonly LagPoint[]): readonly LagPoint[] | undefined {
  const lastFallIndex = points.findLastIndex(it => it.lagDelta < 0)
  if (lastFallIndex === -1) return points
  const sinceFall = points.slice(lastFallIndex)
  return isFallOverdue(points, sinceFall, estimateCommitIntervalMs(points)) ? sinceFall : undefined
}

/** Whether the lag has not fallen for longer than its commit interval explains. Fewer than five samples may rise by chance. */
function isFallOverdue(points: readonly LagPoint[], sinceFall: readonly LagPoint[], commitIntervalMs: number): boolean {
  const fall = sinceFall[0] as LagPoint
  const spanMs = computeSpanMs(sinceFall)
  if (sinceFall.length < 5) return false
  const rise = (sinceFall.at(-1) as LagPoint).records - fall.records
  const recentPoints = points.filter(it => it.atMs >= fall.atMs - commitIntervalMaxMs)
  // If the lag has recently fallen by as much at once, another such commit may still come, so the longest interval is allowed.
  const exceedsRecentFalls = recentPoints.every(it => -it.lagDelta < rise)
  const expectedWithinMs = exceedsRecentFalls ? Math.max(commitIntervalMs, riseMinMs) : commitIntervalMaxMs
  return spanMs > sawtoothMargin * expectedWithinMs
}

function hasCommitInLastTwoSamples(commits: readonly CommitLag[], points: readonly LagPoint[]): boolean {
  const thirdLastSample = points.at(-3) as LagPoint
  return (commits.at(-1)?.atMs ?? 0) > thirdLastSample.atMs
}

/** Averages over whole commit intervals, so that the result does not change from one sample to the next. */
function estimateCommitRate(points: readonly LagPoint[]): number {
  const firstFallIndex = points.findIndex(it => it.lagDelta < 0)
  const lastFallIndex = points.findLastIndex(it => it.lagDelta < 0)
  const hasWholeInterval = firstFallIndex < lastFallIndex
  return averageCommitRate(hasWholeInterval ? points.slice(firstFallIndex + 1, lastFallIndex + 1) : points)
}

/** The fastest decline that the samples allow, in records per second. They can limit it long before they show the direction. */
export function findLowestPossibleChange(points: readonly LagPoint[]): number {
  return estimateSlopeRange(listCommitLags(points, estimateCommitRate(points)))?.min ?? Number.NEGATIVE_INFINITY
}

function measureChangeAtCommits(commits: readonly CommitLag[], commitRate: number): LagChange {
  const range = estimateSlopeRange(commits)
  if (range === undefined) return null
  const { min, max } = range
  const isGrowing = min > 0
  if (isGrowing) return computeMidpoint(range)
  const isShrinking = max < 0
  if (isShrinking) return measureGrowthAcrossBatches(commits) ?? computeMidpoint(range)
  return isProvenSteady(range, commitRate) ? 0 : measureGrowthAcrossBatches(commits)
}

/** Whether all possible slopes are tiny, compared with the group's throughput. */
function isProvenSteady(range: SlopeRange, commitRate: number): boolean {
  const { min, max } = range
  const isPrecise = Number.isFinite(commitRate) && Math.max(-min, max) < uncertaintyShareMax * commitRate
  const isEstimateNearZero = Math.abs(computeMidpoint(range)) < estimateShareMax * commitRate
  return isPrecise && isEstimateNearZero
}

/**
 * Detects growth when records arrive in large batches that the group then works off. The lag is falling most of the time, but the
 * group is still falling behind if each batch ends at a higher lag, such as 100, 300 and 500. Returns null otherwise.
 */
function measureGrowthAcrossBatches(commits: readonly CommitLag[]): LagChange {
  // A decline is a run of commits that each lower the lag. It counts as a batch if it is long, and larger than the measurement error.
  const batches = listDeclines(commits).filter(it => it.exceedsError && !isShortDecline(it))
  // The lowest lags at the ends of the last three batches.
  const [first, second, third] = batches.slice(-3).map(it => it.last)
  const latestCommit = commits.at(-1)
  if (first === undefined || second === undefined || third === undefined || latestCommit === undefined) return null
  const isRising = first.high < second.low && second.high < third.low && third.high < latestCommit.high
  const isOngoing = latestCommit.atMs - third.atMs <= third.atMs - first.atMs
  return isRising && isOngoing ? ((third.high - first.high) * 1_000) / (third.atMs - first.atMs) : null
}

/** Each third of the sampled period must be at least this long. A shorter period may only show that the traffic has begun. */
const thirdMinMs = 20_000

/** For a group whose lag is small: whether its lowest lag has risen in each third of the sampled period. */
export function growsThroughout(points: readonly LagPoint[]): boolean {
  const thirdMs = Math.floor(computeSpanMs(points) / 3)
  // Each third must include a commit. The age of the oldest unconsumed record shows how far apart the commits are.
  const oldestAgeMs = points.reduce((most, it) => Math.max(most, it.total.lagMs ?? commitIntervalMaxMs), 0)
  const commitIntervalMs = Math.min(oldestAgeMs, commitIntervalMaxMs)
  if (thirdMs < thirdMinMs || thirdMs < commitIntervalMs) return false
  const lowestLags = findLowestPerBlock(points, thirdMs).map(it => it.records)
  return lowestLags.every((records, index) => index === 0 || records > (lowestLags[index - 1] as number))
}

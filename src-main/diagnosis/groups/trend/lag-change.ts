// Measures whether a group's lag is growing, shrinking or steady, from samples of its total lag.
// Lag forms a sawtooth: it rises between commits and falls with each of them. So the trend is normally that of the lag right after each
// commit. For example, lags of 100, 150 and 200 after commits 5 s apart give about +10 records/s. If the lag has stopped falling
// altogether, its rise is measured directly instead.
//
// - A `LagPoint` is one sample. Its `records` is the total lag, and `lagDelta` is the change since the previous sample.
// - A `CommitLag` is the lag right after a commit. Commits happen between samples, so it is only known to be between `low` and `high`.
// - A `SlopeRange` has the lowest and the highest trend that fit those bounds.
// - The commit rate is the group's throughput: by how many records per second its committed offsets advance.
import { estimateSlopeRange } from './commit-trend.ts'
import { type CommitLag, isShortDecline, listCommitLags, listDeclines } from './lag-at-commits.ts'
import {
  averageCommitRate,
  commitIntervalMaxMs,
  computeDurationMs,
  estimateCommitIntervalMs,
  findLowestPerBlock,
  type LagPoint,
} from './lag-points.ts'
import { measureRise, riseMinMs, sawtoothMargin } from './lag-rise.ts'
import { computeMidpoint, type SlopeRange } from './slope-range.ts'

/** Records per second: positive if the lag is growing, 0 if it is steady, and null if the samples don't tell. */
export type LagChange = number | null

export function measureLagChange(points: readonly LagPoint[]): LagChange {
  if (points.length < 3) return null
  const commitRate = estimateCommitRate(points)
  const commits = listCommitLags(points, commitRate)
  const unbrokenRise = findUnbrokenRise(points)
  if (unbrokenRise === undefined) return measureChangeAtCommits(commits, commitRate)
  const risePerSecond = measureRise(unbrokenRise)
  if (risePerSecond !== null) return risePerSecond
  // If samples are far apart, the lag can rise in each of them although the group is committing. Its commits may still show a trend.
  return hasCommitInLastTwoSamples(commits, unbrokenRise) ? measureChangeAtCommits(commits, commitRate) : null
}

/** Returns the points since the lag last fell, if the next fall is overdue. If it has never fallen, returns all points. */
function findUnbrokenRise(points: readonly LagPoint[]): readonly LagPoint[] | undefined {
  const lastFallIndex = points.findLastIndex(it => it.lagDelta < 0)
  if (lastFallIndex === -1) return points
  const sinceFall = points.slice(lastFallIndex)
  return isFallOverdue(points, sinceFall) ? sinceFall : undefined
}

/** Fewer samples than this may all rise by chance. */
const risingSamplesMin = 5

/** Whether the lag has been rising for clearly longer than the group's commit interval. `sinceFall` starts with the last fall. */
function isFallOverdue(points: readonly LagPoint[], sinceFall: readonly LagPoint[]): boolean {
  if (sinceFall.length < risingSamplesMin) return false
  const lastFall = sinceFall[0] as LagPoint
  const recordsSinceFall = (sinceFall.at(-1) as LagPoint).records - lastFall.records
  const recentFallSizes = points.filter(it => it.atMs >= lastFall.atMs - commitIntervalMaxMs).map(it => -it.lagDelta)
  // Example: the lag has risen by 500, but a recent commit lowered it by 800. The next commit may then undo the whole rise, so the
  // group gets the longest commit interval that any application is expected to have.
  const mayBeUndoneByOneCommit = recentFallSizes.some(size => size >= recordsSinceFall)
  const expectedWithinMs = mayBeUndoneByOneCommit ? commitIntervalMaxMs : Math.max(estimateCommitIntervalMs(points), riseMinMs)
  return computeDurationMs(sinceFall) > sawtoothMargin * expectedWithinMs
}

/** A commit has the time of the sample that revealed it. */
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

/**
 * Returns the lowest trend that fits the samples, in records per second. For example, samples that allow anything from -2 to +5 don't
 * show a direction, but they do show that the lag is not shrinking by more than 2 records/s.
 */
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
  // A lag that is shrinking at the moment may still be growing from one burst of records to the next.
  if (isShrinking) return measureGrowthAcrossBursts(commits) ?? computeMidpoint(range)
  return isProvenSteady(range, commitRate) ? 0 : measureGrowthAcrossBursts(commits)
}

/** At a commit rate of 1,000 records/s, a lag is steady if no possible slope reaches ±5 records/s, and their midpoint is within ±1.5. */
const steadySlopeShareMax = 0.005
const steadyMidpointShareMax = 0.0015

/** Whether all possible slopes are tiny, compared with the group's throughput. */
function isProvenSteady(range: SlopeRange, commitRate: number): boolean {
  const { min, max } = range
  const isPrecise = Number.isFinite(commitRate) && Math.max(-min, max) < steadySlopeShareMax * commitRate
  const isEstimateNearZero = Math.abs(computeMidpoint(range)) < steadyMidpointShareMax * commitRate
  return isPrecise && isEstimateNearZero
}

/**
 * Detects growth when records arrive in large bursts that the group then works off. The lag is falling most of the time, but the group
 * is still falling behind if each burst leaves a higher lag, such as 100, 300 and 500. Returns that growth per second, or else null.
 */
function measureGrowthAcrossBursts(commits: readonly CommitLag[]): LagChange {
  // A decline is a run of commits that each lower the lag. One that is long, and larger than the measurement error, works off a burst.
  const declinesAfterBursts = listDeclines(commits).filter(it => it.exceedsError && !isShortDecline(it))
  // The last commit of a decline is a trough: it has the lowest lag before the next burst.
  const troughs = declinesAfterBursts.map(it => it.last)
  const [first, second, third] = troughs.slice(-3)
  const latestCommit = commits.at(-1)
  if (first === undefined || second === undefined || third === undefined || latestCommit === undefined) return null
  const areTroughsRising = first.high < second.low && second.high < third.low
  const isStillAboveLastTrough = latestCommit.high > third.high
  const troughsSpanMs = third.atMs - first.atMs
  const isLastTroughRecent = latestCommit.atMs - third.atMs <= troughsSpanMs
  const isGrowing = areTroughsRising && isStillAboveLastTrough && isLastTroughRecent
  return isGrowing ? ((third.high - first.high) * 1_000) / troughsSpanMs : null
}

/** If a third of the sampled period is shorter than this, a rising lag may only show that the traffic has begun. */
const thirdMinMs = 20_000

/** Detects a small lag that is creeping up. Splits the sampled period into thirds, and checks that the lowest lag rises with each. */
export function growsThroughout(points: readonly LagPoint[]): boolean {
  const thirdMs = Math.floor(computeDurationMs(points) / 3)
  // Each third must include a commit. Records wait for the next commit, so the highest time lag shows how far apart the commits are.
  const highestTimeLagMs = points.reduce((most, it) => Math.max(most, it.total.lagMs ?? commitIntervalMaxMs), 0)
  const commitIntervalMs = Math.min(highestTimeLagMs, commitIntervalMaxMs)
  if (thirdMs < thirdMinMs || thirdMs < commitIntervalMs) return false
  const lowestLags = findLowestPerBlock(points, thirdMs).map(it => it.records)
  return lowestLags.every((records, index) => index === 0 || records > (lowestLags[index - 1] as number))
}

// Measures whether a group's lag is growing, shrinking or steady, from samples of its total lag.
// Lag forms a sawtooth: it rises between commits and falls with each of them. So the trend is normally that of the lag right
// after each commit. If the lag has stopped falling altogether, its rise is measured directly instead.
// Example: lags of 100, 150 and 200 after commits 5 s apart give about +10 records/s, if the samples are precise enough.
// Each result needs evidence: the lag is only called steady if the samples would have shown a change.
import { type CommitLag, estimateSlopeRange, isShortDecline, listCommitLags, listDeclines } from './lag-at-commits.ts'
import {
  averageCommitRate,
  commitIntervalMaxMs,
  computeSlope,
  computeSpanMs,
  estimateCycleMs,
  estimateHiddenAmplitude,
  findTroughs,
  type LagPoint,
} from './lag-points.ts'
import { computeMidpoint } from './slope-range.ts'

/** Records per second: positive if the lag is growing, 0 if it is steady, and null if the samples don't tell. */
export type LagChange = number | null

/** A rise must exceed what the sawtooth explains, in duration or in height, by this factor. */
const sawtoothMargin = 1.5
/** A rise must last at least this long to count: two usual commit intervals. */
const riseMinMs = 10_000
/** A lag is steady once it has not moved for this long. Until then, it may be waiting for the next record of a slow producer. */
const quietMinMs = 120_000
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
  // Samples that are far apart can show commits without a fall.
  return hasCommitInLastTwoSamples(commits, unbrokenRise) ? measureChangeAtCommits(commits, commitRate) : null
}

/** Returns the points since the lag last fell, if the next fall is overdue. If it has never fallen, returns all points. */
function findUnbrokenRise(points: readonly LagPoint[]): readonly LagPoint[] | undefined {
  const lastFallIndex = points.findLastIndex(it => it.lagDelta < 0)
  if (lastFallIndex === -1) return points
  const sinceFall = points.slice(lastFallIndex)
  return isFallOverdue(points, sinceFall, estimateCycleMs(points)) ? sinceFall : undefined
}

const hasCommitInLastTwoSamples = (commits: readonly CommitLag[], points: readonly LagPoint[]): boolean =>
  (commits.at(-1)?.atMs ?? 0) > (points.at(-3) as LagPoint).atMs

/** Averages over whole commit intervals, so that the result does not change from one sample to the next. */
function estimateCommitRate(points: readonly LagPoint[]): number {
  const firstFallIndex = points.findIndex(it => it.lagDelta < 0)
  const lastFallIndex = points.findLastIndex(it => it.lagDelta < 0)
  return averageCommitRate(firstFallIndex < lastFallIndex ? points.slice(firstFallIndex + 1, lastFallIndex + 1) : points)
}

/** The fastest decline that the samples allow, in records per second. They can limit it long before they show the direction. */
export function findLowestPossibleChange(points: readonly LagPoint[]): number {
  return estimateSlopeRange(listCommitLags(points, estimateCommitRate(points)))?.min ?? Number.NEGATIVE_INFINITY
}

function measureChangeAtCommits(commits: readonly CommitLag[], commitRate: number): LagChange {
  const range = estimateSlopeRange(commits)
  if (range === undefined) return null
  const { min, max } = range
  if (min > 0) return computeMidpoint(range)
  if (max < 0) return measureGrowthAcrossBatches(commits) ?? computeMidpoint(range)
  const isPrecise = Number.isFinite(commitRate) && Math.max(-min, max) < uncertaintyShareMax * commitRate
  const isEstimateNearZero = Math.abs(computeMidpoint(range)) < estimateShareMax * commitRate
  return isPrecise && isEstimateNearZero ? 0 : measureGrowthAcrossBatches(commits)
}

/**
 * Detects growth when records arrive in large batches that the group then works off. The lag is falling most of the time, but the
 * group is still falling behind if each batch ends at a higher lag, such as 100, 300 and 500. Returns null otherwise.
 */
function measureGrowthAcrossBatches(commits: readonly CommitLag[]): LagChange {
  const batches = listDeclines(commits).filter(it => it.exceedsError && !isShortDecline(it))
  // The lowest lags at the ends of the last three batches.
  const [first, second, third] = batches.slice(-3).map(it => it.last)
  const latestCommit = commits.at(-1)
  if (first === undefined || second === undefined || third === undefined || latestCommit === undefined) return null
  const isRising = first.high < second.low && second.high < third.low && third.high < latestCommit.high
  const isOngoing = latestCommit.atMs - third.atMs <= third.atMs - first.atMs
  return isRising && isOngoing ? ((third.high - first.high) * 1_000) / (third.atMs - first.atMs) : null
}

/** Whether the lag has not fallen for longer than its commit interval explains. Fewer than five samples may rise by chance. */
function isFallOverdue(points: readonly LagPoint[], sinceFall: readonly LagPoint[], commitIntervalMs: number): boolean {
  const fall = sinceFall[0] as LagPoint
  const spanMs = computeSpanMs(sinceFall)
  if (sinceFall.length < 5) return false
  const rise = (sinceFall.at(-1) as LagPoint).records - fall.records
  const isOld = (point: LagPoint) => point.atMs < fall.atMs - commitIntervalMaxMs
  // A rise that is larger than every recent fall is suspicious after one commit interval. A smaller one may await a rare, large commit.
  const exceedsRecentFalls = points.every(it => isOld(it) || -it.lagDelta < rise)
  const expectedWithinMs = exceedsRecentFalls ? Math.max(commitIntervalMs, riseMinMs) : commitIntervalMaxMs
  return spanMs > sawtoothMargin * expectedWithinMs
}

/** The growth rate is measured over the last `latestRiseCount` rises, or over `rateOverMs` if that is longer. */
const latestRiseCount = 8
const rateOverMs = 30_000

/**
 * Measures a lag that has not fallen in these points. It is growing if it keeps rising at its usual intervals, and steady if it
 * has not risen for much longer than those. In between, the result is unknown.
 */
function measureRise(points: readonly LagPoint[]): LagChange {
  const rises = points.filter(it => it.lagDelta > 0)
  const lastRise = rises.at(-1)
  if (lastRise === undefined) return computeSpanMs(points) >= quietMinMs ? 0 : null
  const latestRises = rises.filter(
    (it, index) => index >= rises.length - latestRiseCount || lastRise.atMs - it.atMs <= rateOverMs,
  )
  const pausesMs = latestRises.slice(1).map((it, index) => it.atMs - (latestRises[index] as LagPoint).atMs)
  const longestPauseMs = Math.max(0, ...pausesMs)
  const sinceLastRiseMs = (points.at(-1) as LagPoint).atMs - lastRise.atMs
  // One rise by a single record may be a very slow growth, or none.
  if (rises.length === 1 && lastRise.lagDelta === 1) return null
  const hasStoppedRising = sinceLastRiseMs >= Math.max(quietMinMs, 3 * longestPauseMs)
  if (hasStoppedRising) return 0
  const isNextRiseLate = sinceLastRiseMs > 2 * longestPauseMs
  if (isNextRiseLate || computeSpanMs(rises) < riseMinMs || mayBeAliased(points)) return null
  return computeSlope(latestRises[0] as LagPoint, lastRise)
}

/** The chance that this many randomly timed samples of a sawtooth all rise is 1 in 40,320. */
const irregularSamplesMin = 8

/**
 * Whether the rise may be an artefact of sampling (aliasing). For example, samples every 61 s of a group that commits every 60 s
 * each land a second later after a commit, so a healthy lag seems to rise steadily.
 */
function mayBeAliased(points: readonly LagPoint[]): boolean {
  const first = points[0] as LagPoint
  const last = points.at(-1) as LagPoint
  // The first point's rate covers the time before it.
  const amplitude = estimateHiddenAmplitude(
    averageCommitRate(points.slice(1)),
    Math.max(first.sincePreviousMs, last.sincePreviousMs),
  )
  // The largest single rise is left out, because one burst on top of an aliased line is no growth either.
  const burst = points.reduce((most, it) => Math.max(most, it.lagDelta), 0)
  const fitsIntoSawtooth = last.records - first.records - burst < sawtoothMargin * amplitude
  return fitsIntoSawtooth && (points.length < irregularSamplesMin || isPeriodic(points))
}

/**
 * Whether three quarters of the intervals between samples are within 10% of a multiple of one interval, which allows for skipped
 * samples. The newest sample is left out, because it may have been taken early.
 */
function isPeriodic(points: readonly LagPoint[]): boolean {
  const intervalsMs = points.slice(1, -1).map(it => it.sincePreviousMs)
  const shortestMs = intervalsMs.reduce((least, ms) => Math.min(least, ms))
  const medianMs = intervalsMs.toSorted((one, other) => one - other)[Math.floor(intervalsMs.length / 2)] as number
  const isMultiple = (ms: number, baseMs: number) => Math.abs(ms - Math.round(ms / baseMs) * baseMs) <= 0.1 * baseMs
  return [shortestMs, medianMs].some(
    baseMs => intervalsMs.filter(ms => isMultiple(ms, baseMs)).length >= 0.75 * intervalsMs.length,
  )
}

/** Each third of the sampled period must be at least this long. A shorter period may only show that the traffic has begun. */
const thirdMinMs = 20_000

/** For a group whose lag is small: whether its lowest lag has risen in each third of the sampled period. */
export function growsThroughout(points: readonly LagPoint[]): boolean {
  const thirdMs = Math.floor(computeSpanMs(points) / 3)
  const oldestAgeMs = points.reduce((most, it) => Math.max(most, it.total.lagMs ?? commitIntervalMaxMs), thirdMinMs)
  // Each third must include a commit, and the age of the oldest unconsumed record shows how far apart the commits are.
  if (thirdMs < Math.min(oldestAgeMs, commitIntervalMaxMs)) return false
  // A trough is the sample with the lowest lag of its third.
  const troughs = findTroughs(points, thirdMs)
  return troughs.every((it, index) => it.records > (troughs[index - 1]?.records ?? -1))
}

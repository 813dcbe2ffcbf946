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

// Lag rises between commits and falls with each of them, so its trend is that of the lag at commits. Each verdict needs evidence:
// samples that show no change make the lag steady only if they would have shown one.

/** Records per second: positive if the lag is growing, 0 if it is steady, and null if the samples don't tell. */
export type LagChange = number | null

/** A change must exceed the group's variation by this factor. */
const margin = 1.5
/** Two usual commit intervals. */
const riseMinMs = 10_000
/** A lag that has not moved for less than this may be waiting for the next record of a slow producer. */
const quietMinMs = 120_000
/** A lag is steady once the samples rule out a change of this share of the group's throughput. */
const steadyShare = 0.005
/** A larger estimated change, which the samples cannot prove yet, leaves the trend unknown. */
const levelShare = 0.0015

export function measureLagChange(points: readonly LagPoint[]): LagChange {
  if (points.length < 3) return null
  const lastFall = points.findLastIndex(it => it.change < 0)
  const commitRate = estimateCommitRate(points)
  const commits = listCommitLags(points, commitRate)
  const sinceFall = points.slice(Math.max(0, lastFall))
  if (lastFall === -1 || isFallOverdue(points, sinceFall, estimateCycleMs(points))) {
    const rise = measureRise(sinceFall)
    // Samples that are far apart can show commits without a fall.
    const isCommitting = (commits.at(-1)?.atMs ?? 0) > (sinceFall.at(-3) as LagPoint).atMs
    if (rise !== null || !isCommitting) return rise
  }
  return measureChangeAtCommits(commits, commitRate)
}

/** Averages over whole commit intervals, so that the result does not change from one sample to the next. */
function estimateCommitRate(points: readonly LagPoint[]): number {
  const firstFall = points.findIndex(it => it.change < 0)
  const lastFall = points.findLastIndex(it => it.change < 0)
  return averageCommitRate(firstFall < lastFall ? points.slice(firstFall + 1, lastFall + 1) : points)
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
  const isPrecise = Number.isFinite(commitRate) && Math.max(-min, max) < steadyShare * commitRate
  const isLevel = Math.abs(computeMidpoint(range)) < levelShare * commitRate
  return isPrecise && isLevel ? 0 : measureGrowthAcrossBatches(commits)
}

/** A group that is working off a batch is still falling behind if each batch leaves a higher lag. */
function measureGrowthAcrossBatches(commits: readonly CommitLag[]): LagChange {
  const batches = listDeclines(commits).filter(it => it.exceedsError && !isShortDecline(it))
  const [first, second, third] = batches.slice(-3).map(it => it.last)
  const now = commits.at(-1)
  if (first === undefined || second === undefined || third === undefined || now === undefined) return null
  const isRising = first.high < second.low && second.high < third.low && third.high < now.high
  const isOngoing = now.atMs - third.atMs <= third.atMs - first.atMs
  return isRising && isOngoing ? ((third.high - first.high) * 1_000) / (third.atMs - first.atMs) : null
}

/** Whether the lag has not fallen for longer than its commit interval explains. Fewer than five samples may rise by chance. */
function isFallOverdue(points: readonly LagPoint[], sinceFall: readonly LagPoint[], cycleMs: number): boolean {
  const fall = sinceFall[0] as LagPoint
  const spanMs = computeSpanMs(sinceFall)
  if (sinceFall.length < 5) return false
  const rise = (sinceFall.at(-1) as LagPoint).records - fall.records
  const isOld = (point: LagPoint) => point.atMs < fall.atMs - commitIntervalMaxMs
  const exceedsRecentFalls = points.every(it => isOld(it) || -it.change < rise)
  const expectedWithinMs = exceedsRecentFalls ? Math.max(cycleMs, riseMinMs) : commitIntervalMaxMs
  return spanMs > margin * expectedWithinMs
}

/** The growth rate is measured over the last `recentRises` rises, or over `rateOverMs` if that is longer. */
const recentRises = 8
const rateOverMs = 30_000

/** A lag that never falls has no variation, so it is growing for as long as it keeps rising at its own pace. */
function measureRise(points: readonly LagPoint[]): LagChange {
  const rises = points.filter(it => it.change > 0)
  const last = rises.at(-1)
  if (last === undefined) return computeSpanMs(points) >= quietMinMs ? 0 : null
  const recent = rises.filter((it, index) => index >= rises.length - recentRises || last.atMs - it.atMs <= rateOverMs)
  const pausesMs = recent.slice(1).map((it, index) => it.atMs - (recent[index] as LagPoint).atMs)
  const longestPauseMs = Math.max(0, ...pausesMs)
  const quietMs = (points.at(-1) as LagPoint).atMs - last.atMs
  // A single record may be all that the window shows of a straight line.
  if (rises.length === 1 && last.change === 1) return null
  if (quietMs >= Math.max(quietMinMs, 3 * longestPauseMs)) return 0
  if (quietMs > 2 * longestPauseMs || computeSpanMs(rises) < riseMinMs || mayBeAliased(points)) return null
  return computeSlope(recent[0] as LagPoint, last)
}

/** The chance that this many randomly timed samples of a sawtooth all rise is 1 in 40,320. */
const irregularSamplesMin = 8

/** Whether the rise may only come from samples that each land a little later in the commit interval. */
function mayBeAliased(points: readonly LagPoint[]): boolean {
  const first = points[0] as LagPoint
  const last = points.at(-1) as LagPoint
  // The first point's rate covers the time before it.
  const amplitude = estimateHiddenAmplitude(averageCommitRate(points.slice(1)), Math.max(first.stepMs, last.stepMs))
  // One burst on top of an aliased line is no growth either.
  const burst = points.reduce((most, it) => Math.max(most, it.change), 0)
  const fitsIntoSawtooth = last.records - first.records - burst < margin * amplitude
  return fitsIntoSawtooth && (points.length < irregularSamplesMin || isPeriodic(points))
}

/** Whether the samples follow one interval, even if some were skipped. The newest one may have been taken early. */
function isPeriodic(points: readonly LagPoint[]): boolean {
  const steps = points.slice(1, -1).map(it => it.stepMs)
  const shortestMs = steps.reduce((least, ms) => Math.min(least, ms))
  const medianMs = steps.toSorted((one, other) => one - other)[Math.floor(steps.length / 2)] as number
  const isMultiple = (ms: number, ofMs: number) => Math.abs(ms - Math.round(ms / ofMs) * ofMs) <= 0.1 * ofMs
  return [shortestMs, medianMs].some(ofMs => steps.filter(ms => isMultiple(ms, ofMs)).length >= 0.75 * steps.length)
}

/** A short window may only show that the traffic has begun. */
const youngBlockMinMs = 20_000

/** For a group whose lag is small: whether its lowest lag has risen in each third of the window. */
export function growsThroughout(points: readonly LagPoint[]): boolean {
  const blockMs = Math.floor(computeSpanMs(points) / 3)
  const ageMs = points.reduce((most, it) => Math.max(most, it.total.lagMs ?? commitIntervalMaxMs), youngBlockMinMs)
  // Each third must include a commit, and the age of the oldest unconsumed record shows how far apart the commits are.
  if (blockMs < Math.min(ageMs, commitIntervalMaxMs)) return false
  const troughs = findTroughs(points, blockMs)
  return troughs.every((it, index) => it.records > (troughs[index - 1]?.records ?? -1))
}

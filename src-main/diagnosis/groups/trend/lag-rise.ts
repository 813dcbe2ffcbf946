// Measures the growth of a lag that has not fallen at all in a series of samples, for example because the consumers have stopped.
// A `LagPoint` is one sample, with the lag (`records`) and its change since the previous sample (`lagDelta`). A *rise* is a sample in which
// the lag has increased. Example: a lag has had a rise every 10 s. If the last one was 5 s ago, it is growing. If the last one was 3
// minutes ago, it is steady. In between, the result is unknown.
// A healthy lag forms a *sawtooth*: it climbs, and drops at each commit. If the samples may have missed those drops, the result is unknown.
import { averageCommitRate, computeSlope, computeDurationMs, estimateHiddenAmplitude, type LagPoint } from './lag-points.ts'

/** To count as growth, a climb must be this many times as long, or as high, as that of a normal sawtooth. */
export const sawtoothMargin = 1.5
/** The lag must climb for at least this long to count as growing: two usual commit intervals. */
export const riseMinMs = 10_000
/** A lag is steady once it has not moved for this long. Until then, it may be waiting for the next record of a slow producer. */
const quietMinMs = 120_000
/** The growth rate is measured over the last `latestRiseCount` rises, or over `rateOverMs` if that is longer. */
const latestRiseCount = 8
const rateOverMs = 30_000
/** The next rise is late after this many times the longest recent pause between two rises. */
const lateAfterPauses = 2
/** The lag has stopped rising after this many times that pause, but not before `quietMinMs`. */
const stoppedAfterPauses = 3
/** This many irregularly timed samples rule out a sawtooth: the chance that they are in rising order is 1 in 8!, or 40,320. */
const irregularSamplesMin = 8
/** Samples are periodic if this share of their intervals fits one period. */
const periodicShareMin = 0.75
/** An interval fits a period if it misses a multiple of it by at most this share of the period. */
const periodTolerance = 0.1

/** Returns the growth in records per second: 0 if the lag is steady, and null if the samples don't tell. */
export function measureRise(points: readonly LagPoint[]): number | null {
  const rises = points.filter(it => it.lagDelta > 0)
  const lastRise = rises.at(-1)
  if (lastRise === undefined) {
    const isSteady = computeDurationMs(points) >= quietMinMs
    return isSteady ? 0 : null
  }
  // One rise by a single record may be a very slow growth, or none.
  if (rises.length === 1 && lastRise.lagDelta === 1) return null

  const latestRises = selectLatest(rises, lastRise)
  const longestPauseMs = findLongestPauseMs(latestRises)
  const sinceLastRiseMs = (points.at(-1) as LagPoint).atMs - lastRise.atMs
  const hasStoppedRising = sinceLastRiseMs >= Math.max(quietMinMs, stoppedAfterPauses * longestPauseMs)
  if (hasStoppedRising) return 0

  const isNextRiseLate = sinceLastRiseMs > lateAfterPauses * longestPauseMs
  const isTooBrief = computeDurationMs(rises) < riseMinMs
  if (isNextRiseLate || isTooBrief || mayBeAliased(points)) return null
  return computeSlope(latestRises[0] as LagPoint, lastRise)
}

const selectLatest = (rises: readonly LagPoint[], lastRise: LagPoint): LagPoint[] =>
  rises.filter((it, index) => index >= rises.length - latestRiseCount || lastRise.atMs - it.atMs <= rateOverMs)

function findLongestPauseMs(rises: readonly LagPoint[]): number {
  const pausesMs = rises.slice(1).map((it, index) => it.atMs - (rises[index] as LagPoint).atMs)
  return Math.max(0, ...pausesMs)
}

/**
 * Whether the climb may be an artefact of sampling (aliasing). For example, samples every 61 s of a group that commits every 60 s
 * each land a second later after a commit, so a healthy lag seems to rise steadily.
 */
function mayBeAliased(points: readonly LagPoint[]): boolean {
  const first = points[0] as LagPoint
  const last = points.at(-1) as LagPoint
  // The first point is left out, because its commit rate is about the time before these samples.
  const commitRate = averageCommitRate(points.slice(1))
  const samplingIntervalMs = Math.max(first.sincePreviousMs, last.sincePreviousMs)
  // The height of the largest sawtooth that could go unnoticed at this sampling interval.
  const sawtoothHeight = estimateHiddenAmplitude(commitRate, samplingIntervalMs)
  // The largest rise is left out, so that a single burst of records cannot make an aliased climb look real.
  const largestRise = points.reduce((most, it) => Math.max(most, it.lagDelta), 0)
  const totalClimb = last.records - first.records
  const fitsIntoSawtooth = totalClimb - largestRise < sawtoothMargin * sawtoothHeight
  if (!fitsIntoSawtooth) return false
  const mayRiseByChance = points.length < irregularSamplesMin
  return mayRiseByChance || isPeriodic(points)
}

/**
 * Whether the samples were taken at a fixed period. The shortest and the median interval are each tried as that period. Three quarters of
 * the intervals must be close to it, or to a multiple, since samples may be skipped. The newest sample may be early, and is left out.
 */
function isPeriodic(points: readonly LagPoint[]): boolean {
  const intervalsMs = points.slice(1, -1).map(it => it.sincePreviousMs)
  const shortestMs = intervalsMs.reduce((least, ms) => Math.min(least, ms))
  const medianMs = intervalsMs.toSorted((one, other) => one - other)[Math.floor(intervalsMs.length / 2)] as number
  return [shortestMs, medianMs].some(periodMs => {
    const fittingIntervals = intervalsMs.filter(ms => isNearMultiple(ms, periodMs))
    return fittingIntervals.length >= periodicShareMin * intervalsMs.length
  })
}

function isNearMultiple(ms: number, periodMs: number): boolean {
  const nearestMultipleMs = Math.round(ms / periodMs) * periodMs
  return Math.abs(ms - nearestMultipleMs) <= periodTolerance * periodMs
}

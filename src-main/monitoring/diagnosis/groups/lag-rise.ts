// Measures the growth of a lag that has not fallen at all in a series of samples, for example because the consumers have stopped.
// It is growing if it keeps rising at its usual intervals, and steady if it has not risen for much longer than those.
// In between, and whenever the timing of the samples could have faked the rise, the result is unknown.
// A rise is a sample with more lag than the previous one. A healthy lag forms a sawtooth: it climbs, and drops at each commit.
import { averageCommitRate, computeSlope, computeSpanMs, estimateHiddenAmplitude, type LagPoint } from './lag-points.ts'

/** A rise must exceed what the sawtooth explains, in duration or in height, by this factor. */
export const sawtoothMargin = 1.5
/** A rise must last at least this long to count: two usual commit intervals. */
export const riseMinMs = 10_000
/** A lag is steady once it has not moved for this long. Until then, it may be waiting for the next record of a slow producer. */
const quietMinMs = 120_000
/** The growth rate is measured over the last `latestRiseCount` rises, or over `rateOverMs` if that is longer. */
const latestRiseCount = 8
const rateOverMs = 30_000

/** Returns the growth in records per second: 0 if the lag is steady, and null if the samples don't tell. */
export function measureRise(points: readonly LagPoint[]): number | null {
  const rises = points.filter(it => it.lagDelta > 0)
  const lastRise = rises.at(-1)
  if (lastRise === undefined) return computeSpanMs(points) >= quietMinMs ? 0 : null
  // One rise by a single record may be a very slow growth, or none.
  if (rises.length === 1 && lastRise.lagDelta === 1) return null

  const latestRises = selectLatest(rises, lastRise)
  const longestPauseMs = findLongestPauseMs(latestRises)
  const sinceLastRiseMs = (points.at(-1) as LagPoint).atMs - lastRise.atMs
  const hasStoppedRising = sinceLastRiseMs >= Math.max(quietMinMs, 3 * longestPauseMs)
  if (hasStoppedRising) return 0

  const isNextRiseLate = sinceLastRiseMs > 2 * longestPauseMs
  const isTooBrief = computeSpanMs(rises) < riseMinMs
  if (isNextRiseLate || isTooBrief || mayBeAliased(points)) return null
  return computeSlope(latestRises[0] as LagPoint, lastRise)
}

const selectLatest = (rises: readonly LagPoint[], lastRise: LagPoint): LagPoint[] =>
  rises.filter((it, index) => index >= rises.length - latestRiseCount || lastRise.atMs - it.atMs <= rateOverMs)

function findLongestPauseMs(rises: readonly LagPoint[]): number {
  const pausesMs = rises.slice(1).map((it, index) => it.atMs - (rises[index] as LagPoint).atMs)
  return Math.max(0, ...pausesMs)
}

/** This many irregularly timed samples rule out a sawtooth: the chance that they all rise is 1 in 40,320. */
const irregularSamplesMin = 8

/**
 * Whether the rise may be an artefact of sampling (aliasing). For example, samples every 61 s of a group that commits every 60 s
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
  // The largest single rise is left out, because one burst on top of an aliased line is no growth either.
  const burst = points.reduce((most, it) => Math.max(most, it.lagDelta), 0)
  const totalRise = last.records - first.records
  const fitsIntoSawtooth = totalRise - burst < sawtoothMargin * sawtoothHeight
  if (!fitsIntoSawtooth) return false
  const mayRiseByChance = points.length < irregularSamplesMin
  return mayRiseByChance || isPeriodic(points)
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

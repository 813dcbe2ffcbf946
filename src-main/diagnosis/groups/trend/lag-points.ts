// Prepares the samples of a group's total lag for the analysis of its trend, and measures their basic properties.
// Lag forms a sawtooth: it rises as records arrive, and falls with each commit.
// Example: the lags 10, 20, 5 at intervals of 1 s become points with the changes 0, +10 and -15. The last one shows a commit.
import type { LagSample } from '../../../contract/views/groups.ts'

/** One sample of a group's total lag. */
export type LagTotal = Pick<LagSample, 'atMs' | 'lag' | 'lagMs' | 'committedPerSecond'> &
  Partial<Pick<LagSample, 'appendedPerSecond'>>

/** A sample with an exact lag. */
export interface LagPoint {
  readonly atMs: number
  /** The total lag. */
  readonly records: number
  /** The change since the previous point; 0 for the first. */
  readonly lagDelta: number
  /** The time since the previous point; for the first, the time until the next. */
  readonly sincePreviousMs: number
  readonly total: LagTotal
}

/** Few applications commit less often than every five minutes. This adds a margin to that. */
export const commitIntervalMaxMs = 330_000
/** Kafka Connect commits every minute. Assumed until the samples show a whole commit interval. */
export const assumedCommitIntervalMs = 65_000
/** Most clients commit every 5 s, so samples that are closer than this show each commit. */
const denseStepMaxMs = 4_000
/** Only a pause of over 30 minutes can be a gap in sampling. Even in a large cluster, a group is sampled more often. */
const gapMinMs = 1_800_000

/**
 * Returns the samples since the last gap in sampling. Samples that give only a lower bound of the lag are left out, because the
 * partitions that they lack may have the opposite trend.
 */
export function toLagPoints(totals: readonly LagTotal[]): LagPoint[] {
  let points: LagPoint[] = []
  for (const total of totals) {
    const { atMs, lag } = total
    if (lag.kind !== 'exact') continue
    const previous = points.at(-1)
    if (previous === undefined || isGapAfter(previous, atMs)) {
      points = [{ atMs, records: lag.records, lagDelta: 0, sincePreviousMs: Number.POSITIVE_INFINITY, total }]
      continue
    }
    const sincePreviousMs = atMs - previous.atMs
    if (sincePreviousMs === 0) continue
    // The first point has no predecessor, so it borrows the interval of the second.
    if (points.length === 1) points[0] = { ...previous, sincePreviousMs }
    points.push({ atMs, records: lag.records, lagDelta: lag.records - previous.records, sincePreviousMs, total })
  }
  return points
}

/** Whether the clock has gone back, or the next sample is far later than usual. */
function isGapAfter(point: LagPoint, nextAtMs: number): boolean {
  const intervalMs = nextAtMs - point.atMs
  return intervalMs < 0 || intervalMs > Math.max(gapMinMs, 3 * point.sincePreviousMs)
}

export const computeDurationMs = (points: readonly LagPoint[]): number => (points.at(-1)?.atMs ?? 0) - (points[0]?.atMs ?? 0)

/** Returns the change of the lag in records per second. */
export const computeSlope = (from: LagPoint, to: LagPoint): number =>
  ((to.records - from.records) * 1_000) / (to.atMs - from.atMs)

/** Returns the longest time that the lag has risen before it fell. With periodic commits, that is their interval. */
export function estimateCommitIntervalMs(points: readonly LagPoint[]): number {
  const fallCount = points.filter(it => it.lagDelta < 0).length
  let longestRiseMs = 0
  let riseStartMs = points[0]?.atMs ?? 0
  for (const { atMs, records, lagDelta } of points) {
    const hasFallen = lagDelta < 0
    if (hasFallen) longestRiseMs = Math.max(longestRiseMs, atMs - riseStartMs)
    if (hasFallen || records === 0) riseStartMs = atMs
  }
  const hasSeenWholeInterval = fallCount >= 2
  const estimateMs = hasSeenWholeInterval ? longestRiseMs : Math.max(longestRiseMs, assumedCommitIntervalMs)
  return Math.min(estimateMs, commitIntervalMaxMs)
}

/** Returns the time-weighted average in records per second, or Infinity if it is unknown, so that callers assume the worst. */
export function averageCommitRate(points: readonly LagPoint[]): number {
  let sum = 0
  let knownMs = 0
  for (const { total, sincePreviousMs } of points) {
    if (total.committedPerSecond === null) continue
    sum += total.committedPerSecond * sincePreviousMs
    knownMs += sincePreviousMs
  }
  return knownMs === 0 ? Number.POSITIVE_INFINITY : sum / knownMs
}

/**
 * Returns by how many records the lag can rise and fall unseen between two samples. A trend within that range may be an illusion: if each
 * sample happens to come a little later after a commit than the previous one, a steady sawtooth looks like a rising line (aliasing).
 */
export const estimateHiddenAmplitude = (commitRate: number, samplingIntervalMs: number): number =>
  samplingIntervalMs < denseStepMaxMs ? 0 : (commitRate * Math.min(samplingIntervalMs, commitIntervalMaxMs)) / 1_000

/**
 * Divides the time into blocks of equal length, counting back from the last point, and returns the point with the lowest lag in
 * each, oldest first. An incomplete oldest block is left out, because it may not include a commit.
 */
export function findLowestPerBlock(points: readonly LagPoint[], blockMs: number): LagPoint[] {
  const endMs = points.at(-1)?.atMs ?? 0
  const completeBlockCount = Math.floor(computeDurationMs(points) / blockMs)
  const lowestByBlock = new Map<number, LagPoint>()
  for (const point of points) {
    // The newest block is number 1, and includes the last point itself.
    const block = Math.max(1, Math.ceil((endMs - point.atMs) / blockMs))
    if (block > completeBlockCount) continue
    const lowest = lowestByBlock.get(block)
    if (lowest === undefined || point.records <= lowest.records) lowestByBlock.set(block, point)
  }
  return [...lowestByBlock.values()]
}

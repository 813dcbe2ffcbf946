// Prepares the samples of a group's total lag for the analysis of its trend, and measures their basic properties.
// Lag forms a sawtooth: it rises as records arrive, and falls with each commit. A cycle is the time from one fall to the next.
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

/** Few applications commit less often than every five minutes. */
export const commitIntervalMaxMs = 330_000
/** Kafka Connect commits every minute. Assumed until the samples show a whole commit interval. */
export const assumedCommitIntervalMs = 65_000
/** Most clients commit every 5 s, so samples that are closer than this show each commit. */
const denseStepMaxMs = 4_000
/** Even in a large cluster, a group is sampled more often than this. */
const gapMinMs = 1_800_000

/**
 * Returns the samples since the last gap in sampling. Samples that give only a lower bound of the lag are left out, because the
 * partitions that they lack may have the opposite trend.
 */
export function toLagPoints(totals: readonly LagTotal[]): LagPoint[] {
  let points: { -readonly [Field in keyof LagPoint]: LagPoint[Field] }[] = []
  for (const total of totals) {
    const { atMs, lag } = total
    if (lag.kind !== 'exact') continue
    const previousPoint = points.at(-1)
    const sincePreviousMs = atMs - (previousPoint?.atMs ?? atMs)
    const startsAnew =
      previousPoint === undefined ||
      sincePreviousMs < 0 ||
      sincePreviousMs > Math.max(gapMinMs, 3 * previousPoint.sincePreviousMs)
    if (startsAnew) {
      points = [{ atMs, records: lag.records, lagDelta: 0, sincePreviousMs: Number.POSITIVE_INFINITY, total }]
    } else if (sincePreviousMs > 0) {
      if (points.length === 1) previousPoint.sincePreviousMs = sincePreviousMs
      points.push({ atMs, records: lag.records, lagDelta: lag.records - previousPoint.records, sincePreviousMs, total })
    }
  }
  return points
}

export const computeSpanMs = (points: readonly LagPoint[]): number => (points.at(-1)?.atMs ?? 0) - (points[0]?.atMs ?? 0)

export const computeSlope = (from: LagPoint, to: LagPoint): number =>
  ((to.records - from.records) * 1_000) / (to.atMs - from.atMs)

/** Returns the longest time for which the group had a lag before it fell. With periodic commits, that is their interval. */
export function estimateCycleMs(points: readonly LagPoint[]): number {
  const fallCount = points.filter(it => it.lagDelta < 0).length
  let cycleMs = 0
  let cycleStartMs = points[0]?.atMs ?? 0
  for (const { atMs, records, lagDelta } of points) {
    if (lagDelta < 0) cycleMs = Math.max(cycleMs, atMs - cycleStartMs)
    if (lagDelta < 0 || records === 0) cycleStartMs = atMs
  }
  const estimateMs = fallCount < 2 ? Math.max(cycleMs, assumedCommitIntervalMs) : cycleMs
  return Math.min(estimateMs, commitIntervalMaxMs)
}

/** In records per second. Infinity if it is unknown, so that nothing is ruled out. */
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
 * The height of the largest sawtooth that fits between two samples. If the commit interval nearly divides the sampling interval, each
 * sample lands a little later after a commit than the previous one, and the samples form a straight line (aliasing).
 */
export const estimateHiddenAmplitude = (commitRate: number, samplingIntervalMs: number): number =>
  samplingIntervalMs < denseStepMaxMs ? 0 : (commitRate * Math.min(samplingIntervalMs, commitIntervalMaxMs)) / 1_000

/** Returns the lowest point of each block of time that has samples, oldest first. The last block ends at the last point. */
export function findTroughs(points: readonly LagPoint[], blockMs: number): LagPoint[] {
  const endMs = points.at(-1)?.atMs ?? 0
  // An incomplete first block may lack its trough.
  const blockCount = Math.floor(computeSpanMs(points) / blockMs)
  const troughs: LagPoint[] = []
  let currentBlock = blockCount
  for (const point of points) {
    // Blocks are numbered backwards from the last point.
    const block = Math.max(0, Math.ceil((endMs - point.atMs) / blockMs) - 1)
    if (block >= blockCount) continue
    if (block !== currentBlock) troughs.push(point)
    else if (point.records <= (troughs.at(-1) as LagPoint).records) troughs[troughs.length - 1] = point
    currentBlock = block
  }
  return troughs
}

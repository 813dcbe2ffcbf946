/* Prepares the samples of one group, or of the cluster, for a chart. They are the same in memory and on disk. */
import { type Lag, knownRecords, unknownLag } from '../../contract/lag.ts'
import type { GroupLagLine } from '../../contract/views/groups.ts'
import type { StoredSample } from './series-codec.ts'

export interface LagTimeRange {
  readonly fromMs: number
  readonly toMs: number
}

export interface LagPeriod extends LagTimeRange {
  /** The maximum number of samples of each series. */
  readonly max: number
}

type Sample = Pick<StoredSample, 'atMs' | 'lag' | 'lagMs' | 'gapSinceMs' | 'partitions'>

export const isKnown = ({ lag }: { readonly lag: Lag }): boolean => lag.kind !== 'unknown'

/** Orders lags by size, with unknown ones first. */
const measure = ({ lag }: Sample): number => knownRecords(lag) ?? -1

/** Returns the first of the samples with the highest lag. */
export function findHighest<T extends Sample>(samples: readonly T[]): T | undefined {
  if (samples.length === 0) return undefined
  return samples.reduce((highest, it) => (measure(it) > measure(highest) ? it : highest))
}

/** Whether there is no gap between two samples. The time between them does not matter: a large cluster samples some groups only every few minutes. */
export const isContinuedBy = (last: StoredSample, next: StoredSample): boolean =>
  next.previousMs !== undefined && next.previousMs <= last.atMs

/** A clock that went back has left samples out of order. */
export const sortByTime = <T extends Sample>(samples: readonly T[]): T[] => samples.toSorted((a, b) => a.atMs - b.atMs)

/** Sets `gapSinceMs` on every sample that does not continue the one before it. */
export function markGaps(sorted: readonly StoredSample[]): StoredSample[] {
  return sorted.map((sample, index) => {
    const last = sorted[index - 1]
    if (last === undefined || isContinuedBy(last, sample)) return sample
    return { ...sample, gapSinceMs: Math.min(sample.atMs, Math.max(last.atMs, sample.gapSinceMs ?? 0)) }
  })
}

/**
 * Returns at most `max` samples: the highest of each interval, and those beside each gap. If there are too many gaps for that, they
 * become wider, but never disappear.
 */
export function downsample<T extends Sample>(sorted: readonly T[], max: number): readonly T[] {
  if (sorted.length <= max) return sorted
  const edges = sorted.filter((sample, index) => isBreak(sorted[index - 1], sample) || isBreak(sample, sorted[index + 1]))
  const keptEdges = edges.length <= max / 2 ? edges : sorted.slice(-1)
  // If only some samples have partitions, the highest of those is kept too.
  const withPartitions = sorted.filter(it => it.partitions !== undefined)
  const lists = withPartitions.length > 0 && withPartitions.length < sorted.length ? [sorted, withPartitions] : [sorted]
  const intervals = Math.floor((max - keptEdges.length) / lists.length)
  const spanMs = (sorted.at(-1)?.atMs ?? 0) - (sorted[0]?.atMs ?? 0)
  // Whole seconds, counted from the epoch, keep a live line from flickering as its period moves.
  const stepMs = intervals < 2 ? Number.POSITIVE_INFINITY : Math.ceil((spanMs + 1) / (intervals - 1) / 1_000) * 1_000
  const peaks = lists.flatMap(list => findHighestPerStep(list, stepMs))
  return keepWithGaps(sorted, new Set([...keptEdges, ...peaks]))
}

const isBreak = (last: Sample | undefined, next: Sample | undefined): boolean =>
  last === undefined || next === undefined || next.gapSinceMs !== undefined || isKnown(last) !== isKnown(next)

function findHighestPerStep<T extends Sample>(samples: readonly T[], stepMs: number): T[] {
  const highest = new Map<number, T>()
  for (const sample of samples) {
    const step = Math.floor(sample.atMs / stepMs)
    const before = highest.get(step)
    if (before === undefined || measure(sample) > measure(before)) highest.set(step, sample)
  }
  return [...highest.values()]
}

/** A gap or an unknown lag among the dropped samples becomes a gap before the next one that is kept. */
function keepWithGaps<T extends Sample>(sorted: readonly T[], kept: ReadonlySet<T>): T[] {
  const samples: T[] = []
  let hasGap = false
  for (const sample of sorted) {
    if (!kept.has(sample)) {
      hasGap ||= sample.gapSinceMs !== undefined || !isKnown(sample)
      continue
    }
    const previous = samples.at(-1) ?? sorted[0]
    samples.push(hasGap && isKnown(sample) ? { ...sample, gapSinceMs: previous?.atMs } : sample)
    hasGap = false
  }
  return samples
}

/** Includes the nearest sample on either side of the period, so that the line reaches both edges. A gap becomes a null. */
export function buildLine(group: string, sorted: readonly Sample[], { fromMs, toMs, max }: LagPeriod): GroupLagLine {
  const before = sorted.findLast(it => it.atMs < fromMs)
  const inside = sorted.filter(it => it.atMs >= fromMs && it.atMs <= toMs)
  const after = sorted.find(it => it.atMs > toMs)
  const points: Sample[] = []
  for (const sample of [before, ...downsample(inside, max), after]) {
    if (sample === undefined) continue
    const last = points.at(-1)
    if (last !== undefined && isKnown(last) && isKnown(sample) && sample.gapSinceMs !== undefined) {
      const gapStartMs = Math.max(last.atMs, sample.gapSinceMs) + 1
      points.push({ atMs: Math.min(sample.atMs, gapStartMs), lag: unknownLag, lagMs: null })
    }
    points.push(sample)
  }
  return {
    group,
    atMs: points.map(it => it.atMs),
    lags: points.map(it => knownRecords(it.lag)),
    lowerBounds: points.flatMap((it, index) => (it.lag.kind === 'at-least' ? [index] : [])),
    ages: points.map(it => it.lagMs),
  }
}

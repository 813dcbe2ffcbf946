// Converts between lags and the points of a chart. A lag may be exact, only a lower bound (`at-least`), or unknown.
import {
  isLowerBound,
  isTimeLagExact,
  knownLagMs,
  knownRecords,
  type Lag,
  toEstimate,
  toLag,
} from '../../src-main/contract/lag.ts'
import type { GroupLagLine, LagHistory, LagSample } from '../../src-main/contract/views/groups.ts'
import { fillGaps } from '../../src-main/shared/past-lag.ts'
import { firstAtOrAfter, type ChartPoint } from './series.ts'

type TotalSample = Pick<LagSample, 'atMs' | 'lag' | 'gapSinceMs' | 'isRebuilt'>

export const toSamplePoint = ({ atMs, lag, isRebuilt }: TotalSample, value: number | null): ChartPoint =>
  isRebuilt === true ? { atMs, value, isRebuilt, ...(lag.kind === 'estimated' && { isEstimate: true }) } : { atMs, value }

/** An unknown lag becomes a gap, and a lower bound a dashed line. */
export const toLagPoint = (sample: TotalSample): ChartPoint => ({
  ...toSamplePoint(sample, knownRecords(sample.lag)),
  ...(isLowerBound(sample.lag) && { isLowerBound: true }),
})

export function toTimeLagPoint(sample: LagSample): ChartPoint {
  const point = toSamplePoint(sample, knownLagMs(sample))
  return point.value === null || isTimeLagExact(sample) ? point : { ...point, isLowerBound: true }
}

/** Converts stored samples. Where sampling was interrupted (`gapSinceMs`), a point without a value is inserted to break the line. */
export const toStoredLagPoints = <Sample extends TotalSample>(
  samples: readonly Sample[],
  toPoint: (sample: Sample) => ChartPoint = toLagPoint,
): ChartPoint[] =>
  samples.flatMap(sample => {
    const { atMs, gapSinceMs } = sample
    if (gapSinceMs === undefined) return [toPoint(sample)]
    const gap = { atMs: Math.min(atMs, gapSinceMs + 1), value: null }
    return [gap, toPoint(sample)]
  })

/** Applies `fillGaps` to a single line. */
export const fillPointGaps = (sampled: readonly ChartPoint[], rebuilt: readonly ChartPoint[]): readonly ChartPoint[] =>
  rebuilt.length === 0 ? sampled : toStoredLagPoints(fillGaps(toHistory(sampled), toHistory(rebuilt)).samples)

/** Adds up the lines that are known at each time. A line keeps its value until its next point. */
export function sumLines(lines: readonly (readonly ChartPoint[])[]): ChartPoint[] {
  const pointsByTime = new Map(lines.flat().map(it => [it.atMs, it]))
  return [...pointsByTime.values()]
    .sort((a, b) => a.atMs - b.atMs)
    .map(point => {
      const values = lines.flatMap(line => findValueAt(line, point.atMs) ?? [])
      return { ...point, value: values.length === 0 ? null : values.reduce((sum, value) => sum + value) }
    })
}

function findValueAt(points: readonly ChartPoint[], atMs: number): number | null {
  const index = firstAtOrAfter(points, atMs)
  const next = points[index]
  if (next === undefined) return null
  return next.atMs === atMs ? next.value : (points[index - 1]?.value ?? null)
}

const unusedFields = { lagMs: null, committedPerSecond: null, appendedPerSecond: null, lags: [] }

function toHistory(points: readonly ChartPoint[]): LagHistory {
  const samples: LagSample[] = []
  for (const [index, point] of points.entries()) {
    if (point.value === null) continue
    const gapSinceMs = points[index - 1]?.value === null ? samples.at(-1)?.atMs : undefined
    samples.push({
      ...unusedFields,
      atMs: point.atMs,
      lag: fromLagPoint(point),
      ...(gapSinceMs !== undefined && { gapSinceMs }),
      ...(point.isRebuilt === true && { isRebuilt: true }),
    })
  }
  return { group: '', partitions: [], samples, restartsAtMs: [] }
}

export function fromLagPoint({ value, ...flags }: Omit<ChartPoint, 'atMs'>): Lag {
  const lag: Lag = value !== null && flags.isLowerBound === true ? { kind: 'at-least', records: value } : toLag(value)
  return flags.isEstimate === true ? toEstimate(lag) : lag
}

/** Converts a group's history, which has parallel arrays. `key` selects the lag in records, or the age of the oldest unread record. */
export function toLinePoints(line: GroupLagLine, key: 'lags' | 'ages' = 'lags'): ChartPoint[] {
  const lowerBoundIndexes = new Set(line.lowerBounds)
  return line.atMs.map((atMs, index) => {
    const ageAtLeast = key === 'ages' ? (line.agesAtLeast?.[index] ?? null) : null
    const isBound = lowerBoundIndexes.has(index) || ageAtLeast !== null
    return { atMs, value: line[key][index] ?? ageAtLeast, ...(isBound && { isLowerBound: true }) }
  })
}

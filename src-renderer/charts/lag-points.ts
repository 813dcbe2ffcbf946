// Converts between lags and the points of a chart. A lag may be exact, only a lower bound (`at-least`), or unknown.
import { knownRecords, type Lag, toLag } from '../../src-main/contract/lag.ts'
import type { GroupLagLine } from '../../src-main/contract/views/groups.ts'
import type { TimelineLag } from '../../src-main/contract/views/timeline.ts'
import type { ChartPoint } from './series.ts'

/** An unknown lag becomes a gap, and a lower bound a dashed line. */
export const toLagPoint = ({ atMs, lag }: { readonly atMs: number; readonly lag: Lag }): ChartPoint => ({
  atMs,
  value: knownRecords(lag),
  ...(lag.kind === 'at-least' && { isLowerBound: true }),
})

/** Converts stored samples. Where sampling was interrupted (`gapSinceMs`), a point without a value is inserted to break the line. */
export const toStoredLagPoints = (samples: TimelineLag['samples']): ChartPoint[] =>
  samples.flatMap(sample => {
    const { atMs, gapSinceMs } = sample
    if (gapSinceMs === undefined) return [toLagPoint(sample)]
    const gap = { atMs: Math.min(atMs, gapSinceMs + 1), value: null }
    return [gap, toLagPoint(sample)]
  })

export const fromLagPoint = ({ value, isLowerBound }: Omit<ChartPoint, 'atMs'>): Lag =>
  value !== null && isLowerBound === true ? { kind: 'at-least', records: value } : toLag(value)

/** Converts a group's history, which has parallel arrays. `key` selects the lag in records, or the age of the oldest unread record. */
export function toLinePoints(line: GroupLagLine, key: 'lags' | 'ages' = 'lags'): ChartPoint[] {
  const lowerBoundIndexes = new Set(line.lowerBounds)
  return line.atMs.map((atMs, index) => ({
    atMs,
    value: line[key][index] ?? null,
    ...(lowerBoundIndexes.has(index) && { isLowerBound: true }),
  }))
}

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

/** Converts stored samples, with a null at the start of each gap. */
export const toStoredLagPoints = (samples: TimelineLag['samples']): ChartPoint[] =>
  samples.flatMap(sample => {
    const { atMs, gapSinceMs } = sample
    if (gapSinceMs === undefined) return [toLagPoint(sample)]
    const gap = { atMs: Math.min(atMs, gapSinceMs + 1), value: null }
    return [gap, toLagPoint(sample)]
  })

export const fromLagPoint = ({ value, isLowerBound }: Omit<ChartPoint, 'atMs'>): Lag =>
  value !== null && isLowerBound === true ? { kind: 'at-least', records: value } : toLag(value)

export function toLinePoints(line: GroupLagLine, key: 'lags' | 'ages' = 'lags'): ChartPoint[] {
  const lowerBounds = new Set(line.lowerBounds)
  return line.atMs.map((atMs, at) => ({ atMs, value: line[key][at] ?? null, ...(lowerBounds.has(at) && { isLowerBound: true }) }))
}

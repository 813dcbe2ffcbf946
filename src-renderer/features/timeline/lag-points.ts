// Loads the lag line that the Timeline page draws with its events, and looks up the lag at the time of an event.
import { useMemo, useState } from 'react'
import { firstAtOrAfter, type ChartPoint, type TimeRange } from '../../charts/series.ts'
import type { TimelineLag } from '../../../src-main/contract/views/timeline.ts'
import { toStoredLagPoints } from '../../charts/lag-points.ts'
import { useCall } from '../../bridge/use-call.ts'

const refreshMs = 5_000
const samplesMax = 2_000
/**
 * The sample interval of a rarely polled group. This much extra time is loaded on both sides, so that the line can be drawn even
 * if the visible period itself contains no sample.
 */
const slowSampleIntervalMs = 900_000

/** The total lag over time. A point with the value null starts a gap, in which the lag is unknown. */
export type LagPoints = readonly ChartPoint[]

export interface LagChart {
  readonly points: LagPoints
  /** The points split at gaps, for drawing. */
  readonly parts: readonly LagPoints[]
}

/** Loads the lag for the visible period, with a margin on either side. If `group` is null, it is the total lag of all groups. */
export function useLag(connection: string, group: string | null, { fromMs, toMs }: TimeRange): LagChart {
  const period = periodToLoad({ fromMs: fromMs - slowSampleIntervalMs, toMs: toMs + slowSampleIntervalMs })
  const state = useCall('timeline.lag', { connection, group, ...period, max: samplesMax }, { refreshMs })
  // Keep the previous response on screen until the next period has loaded. `asOfMs` is the time of that response.
  const [cached, setCached] = useState<{ readonly response: TimelineLag; readonly asOfMs: number } | undefined>(undefined)
  if (state.data !== undefined && state.data !== cached?.response) setCached({ response: state.data, asOfMs: state.asOfMs })
  return useMemo(() => {
    const points = toStoredLagPoints(cached?.response.samples ?? [])
    return { points, parts: splitLagAtGaps(points, cached?.asOfMs ?? 0) }
  }, [cached])
}

/**
 * Returns a period around the visible one that stays the same under small movements, to avoid reloading. The length is rounded up
 * to a power of two, the ends are aligned to multiples of that step, and one step is added on each side.
 * Example: 5,000 to 6,000 has the step 1,024, and gives 3,072 to 7,168.
 */
export function periodToLoad({ fromMs, toMs }: TimeRange): TimeRange {
  const stepMs = 2 ** Math.ceil(Math.log2(Math.max(1, toMs - fromMs)))
  const alignedFromMs = Math.floor(fromMs / stepMs) * stepMs
  const alignedToMs = Math.ceil(toMs / stepMs) * stepMs
  return { fromMs: Math.max(0, alignedFromMs - stepMs), toMs: alignedToMs + stepMs }
}

/** How long a sample counts as the current lag. */
const sampleValidityMs = 30_000

/** Returns the sample that applies at a time, or undefined if the lag is unknown. */
export function lagAt(points: LagPoints, atMs: number): ChartPoint | undefined {
  const nextIndex = firstAtOrAfter(points, atMs)
  const nextSample = points[nextIndex]
  const latestSample = nextSample?.atMs === atMs ? nextSample : points[nextIndex - 1]
  if (latestSample === undefined || latestSample.value === null) return undefined
  const isRecent = atMs - latestSample.atMs <= sampleValidityMs
  // An old sample still applies if both it and the next sample show no lag.
  const isBetweenZeros = latestSample.value === 0 && nextSample?.value === 0
  return isRecent || isBetweenZeros ? latestSample : undefined
}

/** Splits the line at its gaps, and extends a recent last sample to the present. */
export function splitLagAtGaps(points: LagPoints, nowMs: number): readonly LagPoints[] {
  const lastPoint = points.at(-1)
  const isRecent = lastPoint !== undefined && nowMs > lastPoint.atMs && nowMs - lastPoint.atMs <= sampleValidityMs
  const extensionToNow = isRecent ? [{ ...lastPoint, atMs: nowMs }] : []
  const parts: ChartPoint[][] = [[]]
  for (const point of [...points, ...extensionToNow]) {
    if (point.value === null) parts.push([])
    else parts.at(-1)?.push(point)
  }
  return parts.filter(part => part.length > 0)
}

/** Returns the lag at `atMs` and its peak within the next `withinMs`, or null if it did not grow or is unknown. */
export function findLagGrowth(
  points: LagPoints,
  { atMs, withinMs }: { readonly atMs: number; readonly withinMs: number },
): { readonly before: number; readonly highest: number } | null {
  const startSample = lagAt(points, atMs)
  // A lag is only a lower bound while some partitions cannot be read. It rises once they can, even if no records were added.
  if (startSample === undefined || startSample.isLowerBound === true) return null
  const before = startSample.value ?? 0
  const laterPoints = points.filter(point => point.atMs > atMs && point.atMs <= atMs + withinMs)
  const highest = laterPoints.reduce((max, { value }) => Math.max(max, value ?? 0), 0)
  return highest > before ? { before, highest } : null
}

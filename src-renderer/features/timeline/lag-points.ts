import { useMemo, useState } from 'react'
import { firstAtOrAfter, type ChartPoint, type TimeRange } from '../../charts/series.ts'
import type { TimelineLag } from '../../../src-main/contract/views/timeline.ts'
import { toStoredLagPoints } from '../../charts/lag-points.ts'
import { useCall } from '../../bridge/use-call.ts'

const refreshMs = 5_000
const samplesMax = 2_000
/** The sample interval of a rarely polled group. Loading this margin lets the line cross a period that contains no sample. */
const sampleMs = 900_000

export interface LagChart {
  readonly points: LagPoints
  /** The points split at gaps, for drawing. */
  readonly parts: readonly LagPoints[]
}

/** Loads the lag of one group or of all groups, for the visible period and the same length again on either side. */
export function useLag(connection: string, group: string | null, { fromMs, toMs }: TimeRange): LagChart {
  const period = periodToLoad({ fromMs: fromMs - sampleMs, toMs: toMs + sampleMs })
  const state = useCall('timeline.lag', { connection, group, ...period, max: samplesMax }, { refreshMs })
  // Keep the previous response on screen until the next period has loaded.
  const [cached, setCached] = useState<{ readonly response: TimelineLag; readonly asOfMs: number } | undefined>(undefined)
  if (state.data !== undefined && state.data !== cached?.response) setCached({ response: state.data, asOfMs: state.asOfMs })
  return useMemo(() => {
    const points = toStoredLagPoints(cached?.response.samples ?? [])
    return { points, parts: splitLagAtGaps(points, cached?.asOfMs ?? 0) }
  }, [cached])
}

/** Returns a period around the visible one that stays the same under small movements, to avoid reloading. */
export function periodToLoad({ fromMs, toMs }: TimeRange): TimeRange {
  const stepMs = 2 ** Math.ceil(Math.log2(Math.max(1, toMs - fromMs)))
  return { fromMs: Math.max(0, (Math.floor(fromMs / stepMs) - 1) * stepMs), toMs: (Math.ceil(toMs / stepMs) + 1) * stepMs }
}

/** The total lag over time, with a null at the start of each gap. */
export type LagPoints = readonly ChartPoint[]

/** How long a sample counts as the current lag. */
const validMs = 30_000

/** Returns the sample that applies at a time, or undefined if the lag is unknown. */
export function lagAt(points: LagPoints, atMs: number): ChartPoint | undefined {
  const at = firstAtOrAfter(points, atMs)
  const last = points[at]?.atMs === atMs ? points[at] : points[at - 1]
  if (last === undefined || last.value === null) return undefined
  const isRecent = atMs - last.atMs <= validMs
  const isBetweenZeros = last.value === 0 && points[at]?.value === 0
  return isRecent || isBetweenZeros ? last : undefined
}

/** Splits the line at its gaps, and extends a recent last sample to the present. */
export function splitLagAtGaps(points: LagPoints, nowMs: number): readonly LagPoints[] {
  const last = points.at(-1)
  const isRecent = last !== undefined && nowMs > last.atMs && nowMs - last.atMs <= validMs
  const present = isRecent ? [{ ...last, atMs: nowMs }] : []
  const parts: ChartPoint[][] = [[]]
  for (const point of [...points, ...present]) {
    if (point.value === null) parts.push([])
    else parts.at(-1)?.push(point)
  }
  return parts.filter(part => part.length > 0)
}

/** Returns how much the lag grew within `withinMs` after `atMs`, or null if it did not grow or is unknown. */
export function findLagGrowth(
  points: LagPoints,
  { atMs, withinMs }: { readonly atMs: number; readonly withinMs: number },
): { readonly before: number; readonly highest: number } | null {
  const start = lagAt(points, atMs)
  // Growth from a lower bound may only be partitions that have become readable again.
  if (start === undefined || start.isLowerBound === true) return null
  const before = start.value ?? 0
  const later = points.filter(point => point.atMs > atMs && point.atMs <= atMs + withinMs)
  const highest = later.reduce((most, { value }) => Math.max(most, value ?? 0), 0)
  return highest > before ? { before, highest } : null
}

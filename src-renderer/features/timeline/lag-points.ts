import { useMemo, useState } from 'react'
import { firstAtOrAfter, type ChartPoint, type TimeRange } from '../../charts/series.ts'
import type { TimelineLag } from '../../../src-main/contract/views/timeline.ts'
import { toLagPoint } from '../../charts/lag-points.ts'
import { useCall } from '../../bridge/use-call.ts'

const refreshMs = 5_000
const samplesMax = 2_000
/** Longer than the sample interval, so that the line also crosses a period that contains no sample. */
const sampleMs = 30_000

export interface Lag {
  readonly points: LagPoints
  /** The points split at gaps, for drawing. */
  readonly parts: readonly LagPoints[]
}

/** Loads the lag of one group or of all groups, for the visible period and the same length again on either side. */
export function useLag(connection: string, group: string | null, { fromMs, toMs }: TimeRange): Lag {
  const period = periodToLoad({ fromMs: fromMs - sampleMs, toMs: toMs + sampleMs })
  const state = useCall('timeline.lag', { connection, group, ...period, max: samplesMax }, { refreshMs })
  // Keep the previous response on screen until the next period has loaded.
  const [cached, setCached] = useState<{ readonly response: TimelineLag; readonly asOfMs: number } | undefined>(undefined)
  if (state.data !== undefined && state.data !== cached?.response) setCached({ response: state.data, asOfMs: state.asOfMs })
  return useMemo(() => {
    const points = (cached?.response.samples ?? []).map(toLagPoint)
    return { points, parts: splitLagAtGaps(points, cached?.asOfMs ?? 0) }
  }, [cached])
}

/** Returns a period around the visible one that stays the same under small movements, to avoid reloading. */
export function periodToLoad({ fromMs, toMs }: TimeRange): TimeRange {
  const stepMs = 2 ** Math.ceil(Math.log2(Math.max(1, toMs - fromMs)))
  return { fromMs: Math.max(0, (Math.floor(fromMs / stepMs) - 1) * stepMs), toMs: (Math.ceil(toMs / stepMs) + 1) * stepMs }
}

/** The total lag over time. Of consecutive zero samples, only the first is stored. */
export type LagPoints = readonly ChartPoint[]

/** Samples that are more than this many typical intervals apart have a gap between them: the app was not running. */
const gapSteps = 5
const gapMinMs = 30_000

/** Returns the sample that applies at a time, or undefined if the lag is unknown. */
export function lagAt(points: LagPoints, atMs: number): ChartPoint | undefined {
  const at = firstAtOrAfter(points, atMs)
  const last = points[at]?.atMs === atMs ? points[at] : points[at - 1]
  return last !== undefined && last.value !== null && (last.value === 0 || atMs - last.atMs <= gapMinMs) ? last : undefined
}

/** Splits the line at its gaps, and extends it to the present. */
export function splitLagAtGaps(points: LagPoints, nowMs: number): readonly LagPoints[] {
  const steps = points.slice(1).map(({ atMs }, at) => atMs - (points[at] as ChartPoint).atMs)
  const usualMs = steps.toSorted((a, b) => a - b)[(steps.length - 1) >> 1] ?? 0
  const gapMs = Math.max(gapMinMs, gapSteps * usualMs)
  const parts: ChartPoint[][] = []
  let before: ChartPoint | undefined
  for (const point of [...points, { atMs: nowMs, value: null }]) {
    const isGap = before === undefined || before.value === null || (before.value !== 0 && point.atMs - before.atMs > gapMs)
    const part = parts.at(-1)
    if (part !== undefined && !isGap && (before?.value === 0 || point.value === null))
      part.push({ atMs: point.atMs, value: before?.value ?? null })
    before = point
    if (point.value === null) continue
    if (part === undefined || isGap) parts.push([point])
    else part.push(point)
  }
  return parts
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

// Zooms and pans the visible time range of a chart, within `limits`, the whole range that can be shown. The arithmetic is in
// `axis-range.ts`, which works on plain numbers.
import { pannedRange, rangeWithin, zoomedRange, type AxisLimits, type AxisRange } from './axis-range.ts'
import type { TimeRange } from './series.ts'

/** The shortest visible time range, which limits zooming in. */
export const shortestMs = 10

export const durationMsOf = ({ fromMs, toMs }: TimeRange): number => toMs - fromMs

export const toAxisRange = ({ fromMs, toMs }: TimeRange): AxisRange => ({ from: fromMs, to: toMs })
const toAxisLimits = (limits: TimeRange): AxisLimits => ({ ...toAxisRange(limits), shortest: shortestMs })
export const axisToTimeRange = ({ from, to }: AxisRange): TimeRange => ({ fromMs: from, toMs: to })

/** A `factor` below 1 zooms in. The time `aroundMs` keeps its position on screen. */
export const zoomedTime = (range: TimeRange, limits: TimeRange, factor: number, aroundMs?: number): TimeRange =>
  axisToTimeRange(zoomedRange(toAxisRange(range), toAxisLimits(limits), factor, aroundMs))

export const pannedTime = (range: TimeRange, limits: TimeRange, byMs: number): TimeRange =>
  axisToTimeRange(pannedRange(toAxisRange(range), toAxisLimits(limits), byMs))

/** Moves a range into the limits, and shortens it only if it is longer than they are. */
export const withinLimits = (range: TimeRange, limits: TimeRange): TimeRange =>
  axisToTimeRange(rangeWithin(toAxisRange(range), toAxisLimits(limits)))

/** What is being dragged: one edge of the zoomed range, or all of it. */
export type ZoomPart = keyof TimeRange | 'whole'

/** The minimum width of a zoom, as a fraction of the limits, so that both of its edges can still be grabbed. */
const zoomShareMin = 0.005

/** Moves a zoom, or one of its edges, within the limits. */
export function movedZoom(zoom: TimeRange, limits: TimeRange, part: ZoomPart, byMs: number): TimeRange {
  if (part === 'whole') return pannedTime(zoom, limits, byMs)
  const minSpanMs = Math.min(durationMsOf(zoom), durationMsOf(limits) * zoomShareMin)
  return part === 'fromMs'
    ? { ...zoom, fromMs: Math.min(zoom.toMs - minSpanMs, Math.max(limits.fromMs, zoom.fromMs + byMs)) }
    : { ...zoom, toMs: Math.max(zoom.fromMs + minSpanMs, Math.min(limits.toMs, zoom.toMs + byMs)) }
}

// Lays out one track of the timeline. `trackMarks` merges events that would overlap into marks, `markBoxes` converts the marks to pixels
// and labels them, and `boxAt` finds the mark under the pointer. A mark is either a bar, for a long event, or a point.
import type { TimelineEvent, ShownKind } from '../../src-main/contract/views/timeline.ts'
import type { TimeRange } from '../charts/series.ts'
import { placeMarkLabels, type MarkLabel } from './mark-labels.ts'

/** An event on the axis, or a placeholder for `count` events that are not loaded. A placeholder has no `event`. */
export interface AxisItem {
  readonly kind: ShownKind
  readonly atMs: number
  /** Equal to `atMs` for an instantaneous event, and infinite for an ongoing one. */
  readonly endMs: number
  readonly level: TimelineEvent['level']
  readonly count: number
  readonly event: TimelineEvent | null
}

/** What is drawn: one item, or several that would overlap. */
export interface TrackMark {
  readonly items: readonly AxisItem[]
  readonly atMs: number
  readonly endMs: number
  /** The kind of all items, or null if they differ. */
  readonly kind: ShownKind | null
  /** Bars are drawn in proportion to their duration. All other marks have a fixed width. */
  readonly isBar: boolean
  /** The worst level of the items. */
  readonly level: TimelineEvent['level']
  readonly count: number
}

/** The width of a point. */
export const markPx = 7
/** An event whose bar would be narrower than this is drawn as a point mark. */
const barMinPx = 10

export const severity = { info: 0, warning: 1, error: 2 } as const

/** A mark to which more items can still be added. */
type GrowingMark = { -readonly [Field in keyof TrackMark]: TrackMark[Field] } & { readonly items: AxisItem[] }

/**
 * Joins items that would overlap. Expects them in order of time, and returns the marks in order of time. The result depends on the scale,
 * but not on the visible period, so that marks keep their shape while the axis moves.
 */
export function trackMarks(items: readonly AxisItem[], msPerPx: number): readonly TrackMark[] {
  const marks: GrowingMark[] = []
  // A point only joins the last point, and a bar only joins the last bar.
  let lastPoint: GrowingMark | undefined
  let lastBar: GrowingMark | undefined
  for (const item of items) {
    const isBar = item.endMs - item.atMs >= barMinPx * msPerPx
    const previous = isBar ? lastBar : lastPoint
    if (previous !== undefined && overlaps(previous, item, markPx * msPerPx)) {
      mergeInto(previous, item)
      continue
    }
    const { kind, atMs, endMs, level, count } = item
    const mark: GrowingMark = { items: [item], kind, atMs, endMs, isBar, level, count }
    marks.push(mark)
    if (isBar) lastBar = mark
    else lastPoint = mark
  }
  return marks
}

/** Points overlap if they start within `widthMs` of each other. Bars must also end that close, or else one would stick out. */
function overlaps(mark: TrackMark, { atMs, endMs }: AxisItem, widthMs: number): boolean {
  const startsClose = atMs - mark.atMs < widthMs
  if (!mark.isBar) return startsClose
  // The test for equality is for two ongoing events, whose infinite ends cannot be subtracted.
  const endsClose = endMs === mark.endMs || Math.abs(endMs - mark.endMs) < widthMs
  return startsClose && endsClose
}

function mergeInto(mark: GrowingMark, item: AxisItem): void {
  mark.items.push(item)
  mark.endMs = Math.max(mark.endMs, item.endMs)
  mark.count += item.count
  if (mark.kind !== item.kind) mark.kind = null
  if (severity[item.level] > severity[mark.level]) mark.level = item.level
}

/** A mark in pixels, with its label if there is room for one. */
export interface MarkBox {
  readonly mark: TrackMark
  readonly x: number
  readonly widthPx: number
  /** Where the interval in which the event occurred begins, if its exact time is unknown. */
  readonly sinceX: number | null
  readonly label: MarkLabel | null
}

export interface TrackScale {
  readonly range: TimeRange
  readonly widthPx: number
  /** The present, where the bars of unfinished events end. */
  readonly nowMs: number
}

export interface LabelTools {
  /** Returns a mark's label. */
  readonly textOf: (mark: TrackMark) => string
  /** Measures a text in pixels. */
  readonly widthOf: (text: string) => number
}

export const xOfTime = (atMs: number, { range, widthPx }: Pick<TrackScale, 'range' | 'widthPx'>): number =>
  ((atMs - range.fromMs) / (range.toMs - range.fromMs)) * widthPx

/** Converts the marks in the visible period to pixels, and labels them. Expects them in order of time. */
export function markBoxes(marks: readonly TrackMark[], scale: TrackScale, tools: LabelTools): MarkBox[] {
  const boxes: UnlabelledBox[] = []
  for (const mark of marks) {
    const startX = xOfTime(mark.atMs, scale)
    if (startX > scale.widthPx + markPx) break
    const endX = mark.isBar ? xOfTime(findBarEndMs(mark, scale.nowMs), scale) : startX + markPx / 2
    const isLeftOfView = endX < -markPx
    if (isLeftOfView) continue
    boxes.push(mark.isBar ? toBarBox(mark, startX, endX, scale) : toPointBox(mark, startX, scale))
  }
  const labels = placeMarkLabels(boxes, scale.widthPx, tools)
  return boxes.map((box, index) => ({ ...box, label: labels[index] ?? null }))
}

type UnlabelledBox = Omit<MarkBox, 'label'>

/** A bar does not extend into the future. */
const findBarEndMs = ({ atMs, endMs }: TrackMark, nowMs: number): number => Math.min(endMs, Math.max(nowMs, atMs))

/** A bar is cut off at the right edge of the track, but is at least 2 pixels wide. */
function toBarBox(mark: TrackMark, startX: number, endX: number, scale: TrackScale): UnlabelledBox {
  return { mark, sinceX: null, x: startX, widthPx: Math.max(2, Math.min(endX, scale.widthPx) - startX) }
}

function toPointBox(mark: TrackMark, centerX: number, scale: TrackScale): UnlabelledBox {
  // An event has `sinceMs` if it is only known to have occurred at some time between then and `atMs`.
  const sinceMs = mark.items[0]?.event?.sinceMs ?? null
  return { mark, sinceX: sinceMs === null ? null : xOfTime(sinceMs, scale), x: centerX - markPx / 2, widthPx: markPx }
}

/** How far the pointer may be from a mark. */
const reachPx = 4

/** Hit-tests a position: returns the nearest point mark within reach, else the mark whose label is there, else the shortest bar. */
export function boxAt(boxes: readonly MarkBox[], x: number): MarkBox | undefined {
  const distance = (box: MarkBox) => Math.abs(x - box.x - box.widthPx / 2)
  const nearbyPoints = boxes.filter(box => !box.mark.isBar && distance(box) <= markPx / 2 + reachPx)
  if (nearbyPoints.length > 0) return findMinBy(nearbyPoints, distance)
  const labelled = boxes.find(({ label }) => label !== null && x >= label.x && x <= label.x + label.widthPx)
  const bars = boxes.filter(({ mark, x: from, widthPx }) => mark.isBar && x >= from - reachPx && x <= from + widthPx + reachPx)
  return labelled ?? findMinBy(bars, ({ widthPx }) => widthPx)
}

const findMinBy = (boxes: readonly MarkBox[], rank: (box: MarkBox) => number): MarkBox | undefined =>
  boxes.reduce<MarkBox | undefined>((best, next) => (best === undefined || rank(next) < rank(best) ? next : best), undefined)

// Lays out one track of the timeline. `trackMarks` merges events that would overlap into marks, `markBoxes` converts the marks to pixels
// and labels them, and `boxAt` finds the mark under the pointer. A mark is either a bar, for a long event, or a point.
import type { TimelineEvent, ShownKind } from '../../src-main/contract/views/timeline.ts'
import type { TimeRange } from '../charts/series.ts'

/** An event on the axis, or a number of events that are not loaded. */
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

export const markPx = 7
/** An event whose bar would be narrower than this is drawn as a point mark. */
const barMinPx = 10

export const severity = { info: 0, warning: 1, error: 2 } as const

type GrowingMark = { -readonly [Field in keyof TrackMark]: TrackMark[Field] } & { readonly items: AxisItem[] }

/**
 * Joins items that would overlap. Expects them in order of time, and returns the marks in order of time. The result depends on the scale,
 * but not on the visible period, so that marks keep their shape while the axis moves.
 */
export function trackMarks(items: readonly AxisItem[], msPerPx: number): readonly TrackMark[] {
  const marks: GrowingMark[] = []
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
const overlaps = (mark: TrackMark, { atMs, endMs }: AxisItem, widthMs: number): boolean =>
  atMs - mark.atMs < widthMs && (!mark.isBar || endMs === mark.endMs || Math.abs(endMs - mark.endMs) < widthMs)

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

interface MarkLabel {
  readonly x: number
  readonly text: string
  /** The width of the whole text. */
  readonly textPx: number
  /** The width available for it. */
  readonly widthPx: number
}

export interface TrackScale {
  readonly range: TimeRange
  readonly widthPx: number
  /** The present, where the bars of unfinished events end. */
  readonly nowMs: number
}

export interface LabelTools {
  readonly textOf: (mark: TrackMark) => string
  readonly widthOf: (text: string) => number
}

const gapPx = 5
/** A label that is cut off is at least this wide. */
const labelMinPx = 110
/** With less room than this, a mark gets no label. */
const roomMinPx = 24

export const xOfTime = (atMs: number, { range, widthPx }: Pick<TrackScale, 'range' | 'widthPx'>): number =>
  ((atMs - range.fromMs) / (range.toMs - range.fromMs)) * widthPx

/** The marks within the visible period. */
export function markBoxes(marks: readonly TrackMark[], scale: TrackScale, labels: LabelTools): MarkBox[] {
  const boxes: Omit<MarkBox, 'label'>[] = []
  for (const mark of marks) {
    const start = xOfTime(mark.atMs, scale)
    if (start > scale.widthPx + markPx) break
    // A bar does not extend into the future.
    const barEndMs = Math.min(mark.endMs, Math.max(scale.nowMs, mark.atMs))
    const end = mark.isBar ? xOfTime(barEndMs, scale) : start + markPx / 2
    if (end < -markPx) continue
    const sinceMs = mark.items[0]?.event?.sinceMs ?? null
    const sinceX = sinceMs === null || mark.isBar ? null : xOfTime(sinceMs, scale)
    if (mark.isBar) boxes.push({ mark, sinceX, x: start, widthPx: Math.max(2, Math.min(end, scale.widthPx) - start) })
    else boxes.push({ mark, sinceX, x: start - markPx / 2, widthPx: markPx })
  }
  return addLabels(boxes, scale.widthPx, labels)
}

type UnlabelledBox = Omit<MarkBox, 'label'>

/** A mark with the level warning or error is a problem. All others are routine. */
const isProblem = ({ mark }: UnlabelledBox): boolean => mark.level !== 'info'

/** Labels the marks that have room, from left to right. The label of a problem may cover routine marks, and displaces their labels. */
function addLabels(boxes: readonly UnlabelledBox[], widthPx: number, tools: LabelTools): MarkBox[] {
  const problems = boxes.filter(isProblem)
  let problemsSeen = 0
  // The right edge of the marks and labels so far: of all of them, and of only the problems.
  let occupiedUntilPx = 0
  let problemsUntilPx = 0
  const labelRoutine = (box: UnlabelledBox, nextBox: UnlabelledBox | undefined) => {
    const isCoveredByProblem = !box.mark.isBar && box.x < problemsUntilPx
    return isCoveredByProblem ? null : placeLabel(box, occupiedUntilPx, (nextBox?.x ?? widthPx) - gapPx, tools)
  }
  const labelProblem = (box: UnlabelledBox, nextProblem: UnlabelledBox | undefined) => {
    const freeToPx = (nextProblem?.x ?? widthPx) - gapPx
    // If a bar is too short for its label, the label goes beside it, as for a point.
    return (
      placeLabel(box, problemsUntilPx, freeToPx, tools) ??
      placeLabel({ ...box, mark: { ...box.mark, isBar: false } }, problemsUntilPx, freeToPx, tools)
    )
  }
  const labelledBoxes = boxes.map((box, index): MarkBox => {
    if (isProblem(box)) problemsSeen += 1
    const label = isProblem(box) ? labelProblem(box, problems[problemsSeen]) : labelRoutine(box, boxes[index + 1])
    const endPx = Math.max(box.x + box.widthPx, label === null ? 0 : label.x + label.widthPx + gapPx)
    occupiedUntilPx = Math.max(occupiedUntilPx, endPx)
    if (isProblem(box)) problemsUntilPx = Math.max(problemsUntilPx, endPx)
    return { ...box, label }
  })
  return removeDisplacedLabels(labelledBoxes)
}

/** Removes the labels of routine marks that overlap the label of a problem. */
function removeDisplacedLabels(boxes: readonly MarkBox[]): MarkBox[] {
  const problemLabels = boxes.flatMap(box => (isProblem(box) ? (box.label ?? []) : []))
  const isDisplaced = ({ x, widthPx }: MarkLabel) => problemLabels.some(it => it.x < x + widthPx && x < it.x + it.widthPx)
  return boxes.map(box => (!isProblem(box) && box.label !== null && isDisplaced(box.label) ? { ...box, label: null } : box))
}

/**
 * Places a label in the free space between `freeFromPx` and `freeToPx`. A bar has its label inside. A point has it on the right, or on the
 * left if it fits only there. A label that fits nowhere is cut off, or left out if too little of it would remain.
 */
function placeLabel(
  { mark, x, widthPx }: UnlabelledBox,
  freeFromPx: number,
  freeToPx: number,
  tools: LabelTools,
): MarkLabel | null {
  const rightLabelX = (mark.isBar ? Math.max(x, freeFromPx) : x + widthPx) + gapPx
  const roomRight = (mark.isBar ? Math.min(freeToPx, x + widthPx - gapPx) : freeToPx) - rightLabelX
  const roomLeft = mark.isBar ? 0 : x - gapPx - freeFromPx
  if (Math.max(roomRight, roomLeft) < roomMinPx) return null
  const text = tools.textOf(mark)
  const textPx = tools.widthOf(text)
  if (textPx <= roomRight) return { x: rightLabelX, widthPx: textPx, text, textPx }
  if (textPx <= roomLeft) return { x: x - gapPx - textPx, widthPx: textPx, text, textPx }
  return roomRight >= labelMinPx ? { x: rightLabelX, widthPx: roomRight, text, textPx } : null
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

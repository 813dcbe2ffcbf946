// Places the text labels on one track of the timeline. A *mark* is a point or a bar that stands for some events, and its *box* is its
// position in pixels. A mark is a *problem* if its level is warning or error, and *routine* otherwise. Problems have priority: their
// labels may cover routine marks, and replace the labels of those marks.
import type { TimelineEvent } from '../../src-main/contract/views/timeline.ts'

export interface MarkLabel {
  readonly x: number
  readonly text: string
  /** The width of the whole text. */
  readonly textPx: number
  /** The width that is drawn. It is less than `textPx` if the text is cut off. */
  readonly widthPx: number
}

/** What this file needs to know about a mark. */
interface MarkShape {
  readonly isBar: boolean
  readonly level: TimelineEvent['level']
}

interface Box<Mark extends MarkShape = MarkShape> {
  readonly mark: Mark
  readonly x: number
  readonly widthPx: number
}

interface TextTools<Mark> {
  readonly textOf: (mark: Mark) => string
  /** Measures a text in pixels. */
  readonly widthOf: (text: string) => number
}

/** The space between a label and anything else. */
const gapPx = 5
/** A label that is cut off is at least this wide. */
const labelMinPx = 110
/** With less room than this, a mark gets no label. */
const roomMinPx = 24

const isProblem = ({ mark }: Box): boolean => mark.level !== 'info'

/** Returns a label for each box, or null where there is no room. Expects the boxes from left to right. */
export function placeMarkLabels<Mark extends MarkShape>(
  boxes: readonly Box<Mark>[],
  trackWidthPx: number,
  tools: TextTools<Mark>,
): (MarkLabel | null)[] {
  const problems = boxes.filter(isProblem)
  const labels: (MarkLabel | null)[] = []
  let nextProblemIndex = 0
  // The right edge of the marks and labels so far: of all of them, and of only the problems.
  let allEndX = 0
  let problemsEndX = 0
  for (const [index, box] of boxes.entries()) {
    let label: MarkLabel | null
    if (isProblem(box)) {
      // A problem's label may use all the space between the previous problem and the next one.
      nextProblemIndex += 1
      const nextProblemX = problems[nextProblemIndex]?.x ?? trackWidthPx
      label = placeProblemLabel(box, problemsEndX, nextProblemX - gapPx, tools)
      problemsEndX = Math.max(problemsEndX, findRightEdge(box, label))
    } else {
      // A routine label may use only the space between its neighbours.
      const nextBoxX = boxes[index + 1]?.x ?? trackWidthPx
      const isCoveredPoint = !box.mark.isBar && box.x < problemsEndX
      label = isCoveredPoint ? null : placeLabel(box, allEndX, nextBoxX - gapPx, tools)
    }
    allEndX = Math.max(allEndX, findRightEdge(box, label))
    labels.push(label)
  }
  return removeCoveredLabels(boxes, labels)
}

const findRightEdge = (box: Box, label: MarkLabel | null): number =>
  Math.max(box.x + box.widthPx, label === null ? 0 : label.x + label.widthPx + gapPx)

/** If a problem's bar is too short for its label, the label goes beside it, as for a point. */
function placeProblemLabel<Mark extends MarkShape>(
  box: Box<Mark>,
  freeFromX: number,
  freeToX: number,
  tools: TextTools<Mark>,
): MarkLabel | null {
  const label = placeLabel(box, freeFromX, freeToX, tools)
  if (label !== null) return label
  const asPoint: Box<Mark> = { ...box, mark: { ...box.mark, isBar: false } }
  return placeLabel(asPoint, freeFromX, freeToX, tools)
}

/**
 * Places a label in the free space between `freeFromX` and `freeToX`. A bar has its label inside. A point has it on the right, or on the
 * left if it fits only there. A label that fits nowhere is cut off, or left out if too little of it would remain.
 */
function placeLabel<Mark extends MarkShape>(
  { mark, x, widthPx }: Box<Mark>,
  freeFromX: number,
  freeToX: number,
  tools: TextTools<Mark>,
): MarkLabel | null {
  // The preferred position: inside a bar, or to the right of a point.
  const fromX = mark.isBar ? Math.max(x, freeFromX) + gapPx : x + widthPx + gapPx
  const toX = mark.isBar ? Math.min(freeToX, x + widthPx - gapPx) : freeToX
  const roomPx = toX - fromX
  const roomLeftPx = mark.isBar ? 0 : x - gapPx - freeFromX
  if (Math.max(roomPx, roomLeftPx) < roomMinPx) return null
  const text = tools.textOf(mark)
  const textPx = tools.widthOf(text)
  if (textPx <= roomPx) return { x: fromX, widthPx: textPx, text, textPx }
  if (textPx <= roomLeftPx) return { x: x - gapPx - textPx, widthPx: textPx, text, textPx }
  return roomPx >= labelMinPx ? { x: fromX, widthPx: roomPx, text, textPx } : null
}

/** Removes each routine label that a problem's label overlaps. `labels` has one entry per box. */
function removeCoveredLabels(boxes: readonly Box[], labels: readonly (MarkLabel | null)[]): (MarkLabel | null)[] {
  const problemLabels = labels.filter((label, index): label is MarkLabel => label !== null && isProblem(boxes[index] as Box))
  return labels.map((label, index) => {
    if (label === null || isProblem(boxes[index] as Box)) return label
    const isCovered = problemLabels.some(other => other.x < label.x + label.widthPx && label.x < other.x + other.widthPx)
    return isCovered ? null : label
  })
}

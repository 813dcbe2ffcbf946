// Reads and sets the scroll position of the message list's scrolling element, the *frame*, so that the right rows stay on screen.
// A position (`topPx`) is the distance scrolled from the first row. It equals `scrollTop`, except in a *reversed* list, which draws its
// first row at the bottom: there, `topPx` is 0 when the frame is scrolled all the way down.
import { isAtBottom, openingTop, revealingTop } from './scroll-position.ts'
import type { RowsToShow, ScrollMetrics } from './scroll-position.ts'

export const measureFrameTopPx = (frame: HTMLElement, isReversed: boolean): number =>
  isReversed ? Math.max(0, frame.scrollHeight - frame.clientHeight - frame.scrollTop) : frame.scrollTop

function scrollTo(frame: HTMLElement, isReversed: boolean, topPx: number): void {
  frame.scrollTop = isReversed ? frame.scrollHeight - frame.clientHeight - topPx : topPx
}

export const scrollFrameToLastRow = (frame: HTMLElement, isReversed: boolean): void =>
  scrollTo(frame, isReversed, frame.scrollHeight)

/** Scrolls as little as is needed to make the row visible. */
export function scrollFrameToRow(frame: HTMLElement, isReversed: boolean, index: number, rowHeightPx: number): void {
  const topPx = revealingTop(index, rowHeightPx, measureFrameTopPx(frame, isReversed), frame.clientHeight)
  scrollTo(frame, isReversed, topPx)
}

/** The state of the list after its rows last changed. */
export interface FrameRowsLayout {
  /** A running number of the first row. It falls by 200 when 200 rows are prepended, and rises when rows are dropped from the start. */
  readonly firstIndex: number
  /** False until the list has been scrolled to its initial position. */
  isPositioned: boolean
  readonly scrollHeightPx: number
}

/** Scrolls after the rows have changed: to the initial position, to the last row, or else so that the visible rows stay in place. */
export function scrollFrameForNewRows(
  frame: HTMLElement,
  previous: FrameRowsLayout,
  next: RowsToShow,
  isReversed: boolean,
): void {
  const { rowCount, rowHeightPx } = next
  if (!previous.isPositioned)
    return scrollTo(frame, isReversed, openingTop(next.opensAt, rowCount, rowHeightPx, frame.clientHeight))
  if (next.staysAtEnd) return scrollFrameToLastRow(frame, isReversed)
  // Rows that are added at the top of the frame push the visible ones down, so scroll by their height. Normally those are the
  // prepended rows, and in a reversed list the appended ones.
  const prependedPx = (previous.firstIndex - next.firstIndex) * rowHeightPx
  if (isReversed) {
    const growthPx = frame.scrollHeight - previous.scrollHeightPx
    const appendedPx = growthPx - prependedPx
    frame.scrollTop += appendedPx
  } else if (prependedPx !== 0) frame.scrollTop += prependedPx
}

interface ResizedList {
  /** The position and the size of the frame from before the resize. */
  readonly metrics: ScrollMetrics
  readonly selectedIndex: number | null
  readonly isReversed: boolean
}

/** If the frame's height has changed, keeps the last row and the selected row visible, each provided that it was visible before. */
export function scrollFrameAfterResize(frame: HTMLElement, { metrics: before, selectedIndex, isReversed }: ResizedList): void {
  if (frame.clientHeight === before.heightPx) return
  const wasAtLastRow = isAtBottom(before)
  if (wasAtLastRow) scrollFrameToLastRow(frame, isReversed)
  if (selectedIndex === null) return
  const { rowHeightPx } = before
  const rowTopPx = selectedIndex * rowHeightPx
  const wasRowVisible = rowTopPx >= before.topPx - rowHeightPx && rowTopPx <= before.topPx + before.heightPx
  if (wasRowVisible) scrollFrameToRow(frame, isReversed, selectedIndex, rowHeightPx)
}

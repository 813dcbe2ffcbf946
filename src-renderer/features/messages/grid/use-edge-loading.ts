// Requests more rows for the message list whenever it is scrolled near its start or its end. The *frame* is the list's scrolling element.
// The check is also repeated on a timer. At the end of the topic, that polls for new records.
import { useEffect, type RefObject } from 'react'
import type { Line } from './list-lines.ts'
import { isNearEnd, isNearStart, type ScrollMetrics } from './scroll-position.ts'
import { measureFrameTopPx } from './frame-scrolling.ts'

const checkIntervalMs = 2_000

interface PagedList {
  readonly rows: readonly Line[]
  readonly rowHeightPx: number
  /** Whether the last row is drawn at the top. */
  readonly isReversed: boolean
  /** The position for which the rows were rendered. */
  readonly metrics: ScrollMetrics
  readonly isOnScreen: boolean
  /** These two request more rows. They are called repeatedly while their edge is near. */
  readonly onNearStart: () => void
  readonly onNearEnd: () => void
  /** Called on each tick of the timer while the end is not near. */
  readonly onFarFromEnd: () => void
}

/** Checks the edges on a timer, and whenever the rows change, since one page may not be enough. `list` has the latest render's values. */
export function useEdgeLoading(frame: RefObject<HTMLElement | null>, rows: readonly Line[], list: RefObject<PagedList>): void {
  useEffect(() => {
    // Measuring the frame right after its rows have changed would force a layout.
    if (list.current.isOnScreen && document.visibilityState === 'visible')
      requestRows(findNearEdges(list.current.metrics), list.current)
    const timer = setInterval(() => {
      const element = frame.current
      if (!isOnScreen(element)) return
      const edges = findNearEdges(measureList(element, list.current))
      requestRows(edges, list.current)
      if (!edges.isEndNear) list.current.onFarFromEnd()
    }, checkIntervalMs)
    return () => clearInterval(timer)
  }, [frame, rows, list])
}

/** Requests more rows at each edge that is near. */
export function loadRowsAtEdges(frame: HTMLElement, list: PagedList): void {
  if (!isInHiddenTab(frame)) requestRows(findNearEdges(measureList(frame, list)), list)
}

const isInHiddenTab = (frame: HTMLElement): boolean => !frame.checkVisibility()

const isOnScreen = (frame: HTMLElement | null): frame is HTMLElement =>
  frame !== null && document.visibilityState === 'visible' && !isInHiddenTab(frame)

interface NearEdges {
  readonly isStartNear: boolean
  readonly isEndNear: boolean
}

const measureList = (frame: HTMLElement, { rows, rowHeightPx, isReversed }: PagedList): ScrollMetrics => ({
  topPx: measureFrameTopPx(frame, isReversed),
  heightPx: frame.clientHeight,
  rowHeightPx,
  rowCount: rows.length,
})

function findNearEdges(metrics: ScrollMetrics): NearEdges {
  // An empty list counts as being near its end, so that the first record of an empty topic is requested.
  if (metrics.rowCount === 0) return { isStartNear: false, isEndNear: true }
  return { isStartNear: isNearStart(metrics), isEndNear: isNearEnd(metrics) }
}

function requestRows({ isStartNear, isEndNear }: NearEdges, { onNearStart, onNearEnd }: PagedList): void {
  if (isStartNear) onNearStart()
  if (isEndNear) onNearEnd()
}

import { useCallback, useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { expectedTop, isAtBottom, isNearEnd, isNearStart, openingTop, revealingTop, rowsInView } from './scroll-position.ts'
import type { MeasuredFrame, ScrollMetrics } from './scroll-position.ts'

/**
 * Connects the virtualized message list to its scrolling element, the "frame". It works out which rows to draw, keeps them in
 * place when rows are added or dropped, and requests more rows near the edges.
 * `topPx` is the distance scrolled from the first row. It equals `scrollTop`, except in a reversed list, which draws its first
 * row at the bottom: there, `topPx` is 0 when the list is scrolled all the way down. In names, "bottom" always means the last row.
 * The inspector is the panel that shows the selected record. Opening it makes the frame smaller.
 */

/** How often new records are requested while the end of the list is on screen. */
const newRecordsEveryMs = 2_000
/** Assumed until the frame has been measured. */
const initialHeightPx = 600
/** Movements up to this size don't count as scrolling. */
const scrollTolerancePx = 1

export interface ScrollInput {
  readonly rows: readonly RecordRow[]
  /** A running number of the first row. It falls by 200 when 200 rows are prepended, and rises when rows are dropped from the start. */
  readonly firstIndex: number
  readonly rowHeightPx: number
  /** The initial position: an edge, or the index of a row. */
  readonly opensAt: 'start' | 'end' | number
  readonly selectedIndex: number | null
  /** Whether the list stays at its end as rows arrive. */
  readonly staysAtEnd: boolean
  /** The last row is drawn at the top. All positions here are still distances from the first row. */
  readonly isReversed: boolean
  readonly onNearStart: () => void
  readonly onNearEnd: () => void
  /** The user scrolled away from the end, or back to it. */
  readonly onScrolledAway: () => void
  readonly onScrolledToEnd: () => void
  /** Called regularly while the list is scrolled far from its end. */
  readonly onFarFromEnd: () => void
  /** Receives the row at the top of the screen. */
  readonly onTopRow: (row: RecordRow | undefined) => void
}

export interface ScrollView {
  /** The range of rows to draw. `to` is exclusive. */
  readonly from: number
  readonly to: number
  readonly firstVisible: number
  readonly rowsVisible: number
  readonly isAtBottom: boolean
  /** Handles the frame's scroll event. */
  readonly onScroll: () => void
  readonly reveal: (index: number) => void
  readonly toBottom: () => void
}

/**
 * Determines the rows on screen. They keep their position when rows before them are added or removed, and when the list becomes smaller.
 */
export function useScrollWindow(input: ScrollInput): readonly [RefObject<HTMLDivElement | null>, ScrollView] {
  const { rows, rowHeightPx, staysAtEnd, isReversed } = input
  const frame = useRef<HTMLDivElement>(null)
  const [measured, setMeasured] = useState<MeasuredFrame>({ topPx: 0, heightPx: initialHeightPx, firstIndex: null })
  // New rows change the scroll position, but only after they have been rendered. `expectedTop` predicts it, to save a second render.
  const metrics = {
    topPx: expectedTop(measured, { ...input, rowCount: rows.length }),
    heightPx: measured.heightPx,
    rowHeightPx,
    rowCount: rows.length,
  }
  const latest = useLatestValue({ ...input, metrics })
  const lastLayout = useRef<RowsLayout>({ firstIndex: input.firstIndex, isPositioned: false, scrollHeightPx: 0 })
  /** The last scroll position. Unlike `measured`, it is updated by every scroll event at once. */
  const lastTopPx = useRef(0)

  const measure = useCallback(() => {
    const element = frame.current
    // A hidden tab has no height, so its last measured size is kept.
    if (element === null || element.clientHeight === 0) return
    if (lastLayout.current.isPositioned) keepInViewAfterResize(element, latest.current)
    const next = measureFrame(element, lastLayout.current, latest.current.isReversed)
    lastTopPx.current = next.topPx
    reportTopRow(latest.current, next.topPx)
    setMeasured(previous => (isSameFrame(previous, next) ? previous : next))
  }, [frame, latest])

  const { firstIndex, opensAt } = input
  useLayoutEffect(() => {
    const element = frame.current
    // An empty list has lost its scroll position, so it returns to its initial position when it gets rows again.
    if (rows.length === 0) lastLayout.current.isPositioned = false
    if (element === null || rows.length === 0) return
    scrollForNewRows(element, lastLayout.current, { rows, firstIndex, rowHeightPx, staysAtEnd, isReversed, opensAt })
    lastLayout.current = { firstIndex, isPositioned: true, scrollHeightPx: element.scrollHeight }
    measure()
  }, [frame, rows, firstIndex, rowHeightPx, staysAtEnd, isReversed, opensAt, measure])

  useResize(frame, measure)
  useLoadingAtEdges(frame, rows, latest)
  const scrollView: ScrollView = {
    ...rowsInView(metrics),
    isAtBottom: isAtBottom(metrics),
    onScroll() {
      const element = frame.current
      if (element === null) return
      const topPx = measureTopPx(element, isReversed)
      // A taller window also moves the position towards the start. The list is then still at its end, so the user has not scrolled away.
      const isAtEnd = isAtBottom({ ...metrics, topPx, heightPx: element.clientHeight })
      // Opening the inspector also moves the list, so only movement since the last measurement counts as the user's scrolling.
      const hasMovedTowardsStart = topPx < lastTopPx.current - scrollTolerancePx
      const hasMovedTowardsEnd = topPx > lastTopPx.current + scrollTolerancePx
      if (staysAtEnd && hasMovedTowardsStart && !isAtEnd) input.onScrolledAway()
      if (!staysAtEnd && hasMovedTowardsEnd && isAtEnd) input.onScrolledToEnd()
      measure()
      loadAtEdges(element, latest.current)
    },
    reveal(index) {
      if (frame.current !== null) revealRow(frame.current, isReversed, index, rowHeightPx)
    },
    toBottom() {
      if (frame.current !== null) scrollTo(frame.current, isReversed, frame.current.scrollHeight)
    },
  }
  return [frame, scrollView]
}

/** The state of the list after its rows last changed. */
interface RowsLayout {
  readonly firstIndex: number
  /** False until the list has been scrolled to its initial position. */
  isPositioned: boolean
  readonly scrollHeightPx: number
}

const measureFrame = (element: HTMLElement, layout: RowsLayout, isReversed: boolean): MeasuredFrame => ({
  topPx: measureTopPx(element, isReversed),
  heightPx: element.clientHeight,
  firstIndex: layout.isPositioned ? layout.firstIndex : null,
})

const reportTopRow = ({ onTopRow, rows, rowHeightPx }: ScrollInput, topPx: number): void =>
  onTopRow(rows[Math.round(topPx / rowHeightPx)])

type NewRows = Pick<ScrollInput, 'rows' | 'firstIndex' | 'rowHeightPx' | 'staysAtEnd' | 'isReversed' | 'opensAt'>

/** Scrolls to the initial position or to the end, or else so that the visible rows stay in place. */
function scrollForNewRows(element: HTMLElement, previous: RowsLayout, next: NewRows): void {
  const { rows, rowHeightPx, isReversed } = next
  if (!previous.isPositioned)
    return scrollTo(element, isReversed, openingTop(next.opensAt, rows.length, rowHeightPx, element.clientHeight))
  if (next.staysAtEnd) return scrollTo(element, isReversed, element.scrollHeight)
  // Rows that are added at the top of the element push the visible ones down, so scroll by their height. Normally those are the
  // prepended rows, and in a reversed list the appended ones.
  const prependedPx = (previous.firstIndex - next.firstIndex) * rowHeightPx
  if (isReversed) {
    const growthPx = element.scrollHeight - previous.scrollHeightPx
    const appendedPx = growthPx - prependedPx
    element.scrollTop += appendedPx
  } else if (prependedPx !== 0) element.scrollTop += prependedPx
}

function useResize(frame: RefObject<HTMLDivElement | null>, onResize: () => void): void {
  useLayoutEffect(() => {
    const element = frame.current
    if (element === null) return undefined
    const observer = new ResizeObserver(onResize)
    observer.observe(element)
    return () => observer.disconnect()
  }, [frame, onResize])
}

/** How far the list is scrolled from its first row. */
const measureTopPx = (element: HTMLElement, isReversed: boolean): number =>
  isReversed ? Math.max(0, element.scrollHeight - element.clientHeight - element.scrollTop) : element.scrollTop

const revealRow = (element: HTMLElement, isReversed: boolean, index: number, rowHeightPx: number): void =>
  scrollTo(element, isReversed, revealingTop(index, rowHeightPx, measureTopPx(element, isReversed), element.clientHeight))

function scrollTo(element: HTMLElement, isReversed: boolean, topPx: number): void {
  element.scrollTop = isReversed ? element.scrollHeight - element.clientHeight - topPx : topPx
}

const isSameFrame = (one: MeasuredFrame, other: MeasuredFrame): boolean =>
  one.topPx === other.topPx && one.heightPx === other.heightPx && one.firstIndex === other.firstIndex

type LatestInput = ScrollInput & { readonly metrics: ScrollMetrics }

/** Keeps loading rows while an edge is near, since one page may not be enough. At the end of the topic, polls for new records. */
function useLoadingAtEdges(
  frame: RefObject<HTMLDivElement | null>,
  rows: readonly RecordRow[],
  latest: RefObject<LatestInput>,
): void {
  useEffect(() => {
    const load = () => {
      if (frame.current === null || document.visibilityState !== 'visible') return 'hidden'
      return loadAtEdges(frame.current, latest.current)
    }
    load()
    const timer = setInterval(() => {
      const distanceToEnd = load()
      if (distanceToEnd === 'far') latest.current.onFarFromEnd()
    }, newRecordsEveryMs)
    return () => clearInterval(timer)
  }, [frame, rows, latest])
}

/** Requests more rows at each edge that is near. Returns the distance to the end of the list, or `hidden` if the list is not shown. */
function loadAtEdges(
  element: HTMLElement,
  { rows, rowHeightPx, isReversed, onNearStart, onNearEnd }: LatestInput,
): 'near' | 'far' | 'hidden' {
  if (element.clientHeight === 0) return 'hidden'
  const metrics = { topPx: measureTopPx(element, isReversed), heightPx: element.clientHeight, rowHeightPx, rowCount: rows.length }
  // An empty list counts as being near its end, so that the first record of an empty topic is requested.
  if (rows.length > 0 && isNearStart(metrics)) onNearStart()
  if (rows.length > 0 && !isNearEnd(metrics)) return 'far'
  onNearEnd()
  return 'near'
}

/** Keeps the end or the selected row visible when the frame's height changes. `metrics` must still be those from before the change. */
function keepInViewAfterResize(
  element: HTMLElement,
  { metrics: beforeResize, rowHeightPx, selectedIndex, isReversed }: LatestInput,
): void {
  if (element.clientHeight === beforeResize.heightPx) return
  if (isAtBottom(beforeResize)) scrollTo(element, isReversed, element.scrollHeight)
  if (selectedIndex === null) return
  const rowTopPx = selectedIndex * rowHeightPx
  const wasRowVisible = rowTopPx >= beforeResize.topPx - rowHeightPx && rowTopPx <= beforeResize.topPx + beforeResize.heightPx
  if (wasRowVisible) revealRow(element, isReversed, selectedIndex, rowHeightPx)
}

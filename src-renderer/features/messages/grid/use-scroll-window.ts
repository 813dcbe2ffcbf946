import { useCallback, useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { expectedTop, isAtBottom, isNearEnd, isNearStart, openingTop, revealingTop, rowsInView } from './scroll-position.ts'
import type { MeasuredFrame, ScrollShape } from './scroll-position.ts'

/**
 * Connects the virtualized message list to its scrolling element, the "frame". It works out which rows to draw, keeps them in
 * place when rows are added or dropped, and requests more rows near the edges.
 * `topPx` is the distance scrolled from the first row. It equals `scrollTop`, except in a reversed list, which draws its first
 * row at the bottom: there, `topPx` is 0 when the list is scrolled all the way down.
 */

/** How often new records are requested while the end of the list is on screen. */
const newRecordsEveryMs = 2_000
/** Assumed until the frame has been measured. */
const initialHeightPx = 600
/** Movements up to this size don't count as scrolling. */
const scrollTolerancePx = 1

export interface ScrollInput {
  readonly rows: readonly RecordRow[]
  /** Decreases by the number of rows that are added before the first row, and increases by the number dropped there. */
  readonly firstIndex: number
  readonly rowHeightPx: number
  /** The initial position: an edge, or the index of a row. */
  readonly opensAt: 'start' | 'end' | number
  /** The index of the selected row. Negative if there is none. */
  readonly selectedAt: number
  /** Whether the list stays at its end as rows arrive. */
  readonly follows: boolean
  /** The last row is drawn at the top. All positions here are still distances from the first row. */
  readonly isReversed: boolean
  readonly onNearStart: () => void
  readonly onNearEnd: () => void
  /** The user scrolled away from the end, or back to it. */
  readonly onScrolledAway: () => void
  readonly onScrolledToEnd: () => void
  /** Called regularly while the end is not on screen. */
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
  readonly scrolled: () => void
  readonly reveal: (index: number) => void
  readonly toBottom: () => void
}

/**
 * Determines the rows on screen. They keep their position when rows before them are added or removed, and when the list becomes smaller.
 */
export function useScrollWindow(input: ScrollInput): readonly [RefObject<HTMLDivElement | null>, ScrollView] {
  const { rows, firstIndex, rowHeightPx, follows, isReversed } = input
  const frame = useRef<HTMLDivElement>(null)
  const [measured, setMeasured] = useState<MeasuredFrame>({ topPx: 0, heightPx: initialHeightPx, firstIndex: null })
  const shape = {
    topPx: expectedTop(measured, { ...input, rows: rows.length }),
    heightPx: measured.heightPx,
    rowHeightPx,
    rows: rows.length,
  }
  const latest = useLatestValue({ ...input, shape })
  /** The state after the rows last changed. `isOpened` says that the list has been scrolled to its initial position. */
  const lastLayout = useRef({ firstIndex, isOpened: false, scrollHeightPx: 0 })
  /** The last scroll position. Unlike `measured`, it is updated by every scroll event at once. */
  const lastTopPx = useRef(0)

  const measure = useCallback(() => {
    const element = frame.current
    // A hidden tab has no height, so its last measured size is kept.
    if (element === null || element.clientHeight === 0) return
    const { firstIndex: laidOutFirstIndex, isOpened } = lastLayout.current
    if (isOpened) keepInView(element, latest.current)
    const next = {
      topPx: measureTopPx(element, latest.current.isReversed),
      heightPx: element.clientHeight,
      firstIndex: isOpened ? laidOutFirstIndex : null,
    }
    lastTopPx.current = next.topPx
    const { onTopRow, rows: latestRows, rowHeightPx: rowPx } = latest.current
    onTopRow(latestRows[Math.round(next.topPx / rowPx)])
    setMeasured(previous => (isSameFrame(previous, next) ? previous : next))
  }, [frame, latest])

  useLayoutEffect(() => {
    const element = frame.current
    // An empty list has lost its scroll position, so it returns to its initial position when it gets rows again.
    if (rows.length === 0) lastLayout.current.isOpened = false
    if (element === null || rows.length === 0) return
    const prependedPx = (lastLayout.current.firstIndex - firstIndex) * rowHeightPx
    const appendedPx = isReversed ? element.scrollHeight - lastLayout.current.scrollHeightPx - prependedPx : 0
    const scroll = (topPx: number) => scrollTo(element, isReversed, topPx)
    if (!lastLayout.current.isOpened) scroll(openingTop(input.opensAt, rows.length, rowHeightPx, element.clientHeight))
    else if (follows) scroll(element.scrollHeight)
    // To keep the visible rows in place, scroll by what was added above them. A reversed list has its appended rows there.
    else if (isReversed) element.scrollTop += appendedPx
    else if (prependedPx !== 0) element.scrollTop += prependedPx
    lastLayout.current = { firstIndex, isOpened: true, scrollHeightPx: element.scrollHeight }
    measure()
  }, [frame, rows, firstIndex, rowHeightPx, follows, isReversed, input.opensAt, measure])

  useResize(frame, measure)
  useLoadingAtEdges(frame, rows, latest)
  const scrollView: ScrollView = {
    ...rowsInView(shape),
    isAtBottom: isAtBottom(shape),
    scrolled() {
      const element = frame.current
      if (element === null) return
      const topPx = measureTopPx(element, isReversed)
      // Making the window taller also changes the scroll position, but the end of the list stays in view.
      const isAtEnd = isAtBottom({ ...shape, topPx, heightPx: element.clientHeight })
      // Opening the inspector also moves the list, so only movement since the last measurement counts as the user's scrolling.
      if (follows && topPx < lastTopPx.current - scrollTolerancePx && !isAtEnd) input.onScrolledAway()
      if (!follows && topPx > lastTopPx.current + scrollTolerancePx && isAtEnd) input.onScrolledToEnd()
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

type LatestInput = ScrollInput & { readonly shape: ScrollShape }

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

/** Requests more rows at each edge that is near. Returns whether the end of the list is near. */
function loadAtEdges(
  element: HTMLElement,
  { rows, rowHeightPx, isReversed, onNearStart, onNearEnd }: LatestInput,
): 'near' | 'far' | 'hidden' {
  if (element.clientHeight === 0) return 'hidden'
  const shape = { topPx: measureTopPx(element, isReversed), heightPx: element.clientHeight, rowHeightPx, rows: rows.length }
  // An empty list counts as being near its end, so that the first record of an empty topic is requested.
  if (rows.length > 0 && isNearStart(shape)) onNearStart()
  if (rows.length > 0 && !isNearEnd(shape)) return 'far'
  onNearEnd()
  return 'near'
}

/** When the inspector opens below the list, the end or the selected row stays visible. Call it before the new size is rendered. */
function keepInView(element: HTMLElement, { shape: beforeResize, rowHeightPx, selectedAt, isReversed }: LatestInput): void {
  if (element.clientHeight === beforeResize.heightPx) return
  const rowTopPx = selectedAt * rowHeightPx
  const wasRowVisible = rowTopPx >= beforeResize.topPx - rowHeightPx && rowTopPx <= beforeResize.topPx + beforeResize.heightPx
  if (isAtBottom(beforeResize)) scrollTo(element, isReversed, element.scrollHeight)
  if (selectedAt >= 0 && wasRowVisible) revealRow(element, isReversed, selectedAt, rowHeightPx)
}

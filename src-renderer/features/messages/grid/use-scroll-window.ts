import { useCallback, useEffect, useLayoutEffect, useRef, useState, type RefObject } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { expectedTop, isAtBottom, isNearEnd, isNearStart, openingTop, revealingTop, rowsInView } from './scroll-position.ts'
import type { MeasuredFrame, ScrollShape } from './scroll-position.ts'

/** How often new records are requested while the end of the list is on screen. */
const newRecordsEveryMs = 2_000

export interface ScrollInput {
  readonly rows: readonly RecordRow[]
  readonly firstIndex: number
  readonly rowHeightPx: number
  readonly opensAt: 'start' | 'end' | number
  readonly selectedAt: number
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
  const [view, setView] = useState<MeasuredFrame>({ topPx: 0, heightPx: 600, firstIndex: null })
  const shape = {
    topPx: expectedTop(view, { ...input, rows: rows.length }),
    heightPx: view.heightPx,
    rowHeightPx,
    rows: rows.length,
  }
  const latest = useLatestValue({ ...input, shape })
  const before = useRef({ firstIndex, isOpened: false, scrollPx: 0 })
  /** The last scroll position. Unlike `view`, it is updated by every scroll event at once. */
  const lastTopPx = useRef(0)

  const measure = useCallback(() => {
    const element = frame.current
    // A hidden tab has no height, so its last measured size is kept.
    if (element === null || element.clientHeight === 0) return
    const { firstIndex: shown, isOpened } = before.current
    if (isOpened) keepInView(element, latest.current)
    const next = {
      topPx: measureTopPx(element, latest.current.isReversed),
      heightPx: element.clientHeight,
      firstIndex: isOpened ? shown : null,
    }
    lastTopPx.current = next.topPx
    const { onTopRow, rows: all, rowHeightPx: rowPx } = latest.current
    onTopRow(all[Math.round(next.topPx / rowPx)])
    setView(known => (isSameFrame(known, next) ? known : next))
  }, [frame, latest])

  useLayoutEffect(() => {
    const element = frame.current
    // An empty list has lost its scroll position, so the next rows open anew.
    if (rows.length === 0) before.current.isOpened = false
    if (element === null || rows.length === 0) return
    const shiftPx = (before.current.firstIndex - firstIndex) * rowHeightPx
    const scroll = (topPx: number) => scrollTo(element, isReversed, topPx)
    if (!before.current.isOpened) scroll(openingTop(input.opensAt, rows.length, rowHeightPx, element.clientHeight))
    else if (follows) scroll(element.scrollHeight)
    // A reversed list grows at the top, so scroll by that growth to keep the visible rows in place.
    else if (isReversed) element.scrollTop += element.scrollHeight - before.current.scrollPx - shiftPx
    else if (shiftPx !== 0) element.scrollTop += shiftPx
    before.current = { firstIndex, isOpened: true, scrollPx: element.scrollHeight }
    measure()
  }, [frame, rows, firstIndex, rowHeightPx, follows, isReversed, input.opensAt, measure])

  useResize(frame, measure)
  useLoadingAtEdges(frame, rows, latest)
  const result: ScrollView = {
    ...rowsInView(shape),
    isAtBottom: isAtBottom(shape),
    scrolled() {
      const element = frame.current
      if (element === null) return
      const topPx = measureTopPx(element, isReversed)
      // Making the window taller also changes the scroll position, but the end of the list stays in view.
      const isAtEnd = isAtBottom({ ...shape, topPx, heightPx: element.clientHeight })
      // Opening the inspector also moves the list, so only movement since the last measurement counts as the user's scrolling.
      if (follows && topPx < lastTopPx.current - 1 && !isAtEnd) input.onScrolledAway()
      if (!follows && topPx > lastTopPx.current + 1 && isAtEnd) input.onScrolledToEnd()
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
  return [frame, result]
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

type Latest = ScrollInput & { readonly shape: ScrollShape }

/** Keeps loading rows while an edge is near, since one page may not be enough. At the end of the topic, polls for new records. */
function useLoadingAtEdges(frame: RefObject<HTMLDivElement | null>, rows: readonly RecordRow[], latest: RefObject<Latest>): void {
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
  { rows, rowHeightPx, isReversed, onNearStart, onNearEnd }: Latest,
): 'near' | 'far' | 'hidden' {
  if (element.clientHeight === 0) return 'hidden'
  const shape = { topPx: measureTopPx(element, isReversed), heightPx: element.clientHeight, rowHeightPx, rows: rows.length }
  // An empty topic is at its end, so its first record is requested too.
  if (rows.length > 0 && isNearStart(shape)) onNearStart()
  if (rows.length > 0 && !isNearEnd(shape)) return 'far'
  onNearEnd()
  return 'near'
}

/** When the inspector opens below the list, the end or the selected row stays visible. */
function keepInView(element: HTMLElement, { shape, rowHeightPx, selectedAt, isReversed }: Latest): void {
  if (element.clientHeight === shape.heightPx) return
  const rowPx = selectedAt * rowHeightPx
  const wasSeen = rowPx >= shape.topPx - rowHeightPx && rowPx <= shape.topPx + shape.heightPx
  if (isAtBottom(shape)) scrollTo(element, isReversed, element.scrollHeight)
  if (selectedAt >= 0 && wasSeen) revealRow(element, isReversed, selectedAt, rowHeightPx)
}

// The mouse and keyboard controls of a time chart. Dragging zooms into a range, a click opens a point in time, and a double click resets
// the zoom. On the keyboard, + and − zoom around the tooltip's time, Enter opens that time, and Escape resets the zoom.
import { useEffect, useRef, useState, type KeyboardEvent, type MouseEvent, type PointerEvent } from 'react'
import type { TimeRange } from './series.ts'

/** A press that moves less than this is a click. */
const dragMinPx = 6
/** A second click within this time belongs to a double click. */
const doubleClickMs = 280
/** The + key halves the range, and − doubles it. */
const keyZoomFactor = 0.5

interface GestureOptions {
  readonly range: TimeRange
  /** The width of the plot, which starts at the left edge of the chart. */
  readonly plotPx: number
  /** Called with the new range, or with null to reset the zoom. */
  readonly onZoom: ((range: TimeRange | null) => void) | undefined
  readonly onOpen: ((atMs: number) => void) | undefined
  /** Returns null while the tooltip is hidden. */
  readonly getTooltipTimeMs: () => number | null
}

/** Horizontal positions within the plot. */
interface PixelRange {
  readonly fromPx: number
  readonly toPx: number
}

/** Returns the event handlers for the chart's element, and the range that is being dragged over, if any. */
export function useChartGestures(options: GestureOptions) {
  const { range, plotPx, onZoom, onOpen } = options
  // Null unless the mouse button is down.
  const [press, setPress] = useState<{ readonly startPx: number; readonly nowPx: number } | null>(null)
  const clickTimer = useRef<ReturnType<typeof setTimeout>>(undefined)
  useEffect(() => () => clearTimeout(clickTimer.current), [])
  const toTimeMs = (px: number) => range.fromMs + (px / Math.max(1, plotPx)) * (range.toMs - range.fromMs)
  const handlers = {
    onPointerDown: (event: PointerEvent<HTMLElement>) => {
      const isInPlot = toChartX(event) <= plotPx
      if (event.button !== 0 || !isInPlot) return
      event.currentTarget.setPointerCapture(event.pointerId)
      const startPx = toPlotX(event, plotPx)
      setPress({ startPx, nowPx: startPx })
    },
    // A click would move the focus to the chart, which then shows the values at its start.
    onMouseDown: (event: MouseEvent<HTMLElement>) => event.preventDefault(),
    onPointerMove: (event: PointerEvent<HTMLElement>) => {
      if (press !== null) setPress({ ...press, nowPx: toPlotX(event, plotPx) })
    },
    onPointerUp: (event: PointerEvent<HTMLElement>) => {
      setPress(null)
      if (press === null) return
      // The end is taken from the event, because after a quick drag, the last move is not in the state yet.
      const dragged = findDraggedRange(press.startPx, toPlotX(event, plotPx))
      if (dragged !== null) return onZoom?.({ fromMs: toTimeMs(dragged.fromPx), toMs: toTimeMs(dragged.toPx) })
      // A click takes effect only once it is clear that no second click follows.
      clearTimeout(clickTimer.current)
      clickTimer.current = setTimeout(() => onOpen?.(toTimeMs(press.startPx)), doubleClickMs)
    },
    onPointerCancel: () => setPress(null),
    onDoubleClick: () => {
      clearTimeout(clickTimer.current)
      onZoom?.(null)
    },
    onKeyDownCapture: (event: KeyboardEvent) => {
      const action = findKeyAction(event.key, options)
      if (action === undefined) return
      event.preventDefault()
      event.stopPropagation()
      action()
    },
  }
  const draggedRange = press !== null && onZoom !== undefined ? findDraggedRange(press.startPx, press.nowPx) : null
  return { draggedRange, handlers }
}

const toChartX = (event: MouseEvent<HTMLElement>): number => event.clientX - event.currentTarget.getBoundingClientRect().left

/** Returns the pointer's position, clamped to the plot. */
const toPlotX = (event: MouseEvent<HTMLElement>, plotPx: number): number => Math.min(plotPx, Math.max(0, toChartX(event)))

/** Returns null if the pointer has moved too little for a drag. */
function findDraggedRange(startPx: number, endPx: number): PixelRange | null {
  const isDrag = Math.abs(endPx - startPx) >= dragMinPx
  return isDrag ? { fromPx: Math.min(startPx, endPx), toPx: Math.max(startPx, endPx) } : null
}

function findKeyAction(key: string, { range, onZoom, onOpen, getTooltipTimeMs }: GestureOptions): (() => void) | undefined {
  const atMs = getTooltipTimeMs() ?? range.toMs
  const zoomBy = (factor: number) =>
    onZoom?.({ fromMs: atMs - (atMs - range.fromMs) * factor, toMs: atMs + (range.toMs - atMs) * factor })
  if (key === '+') return () => zoomBy(keyZoomFactor)
  if (key === '-') return () => zoomBy(1 / keyZoomFactor)
  if (key === 'Escape') return () => onZoom?.(null)
  if (key === 'Enter' && onOpen !== undefined) return () => onOpen(atMs)
  return undefined
}

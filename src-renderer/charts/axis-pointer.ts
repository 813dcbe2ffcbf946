// Pointer input for a chart's horizontal axis: dragging pans it or selects a range, and the wheel zooms. The chart describes itself as an
// `InteractiveAxis`, and `useAxisPointer` converts pixel positions to values in the axis's own unit, such as milliseconds or offsets.
import { useEffect, useMemo, type MouseEvent, type PointerEvent, type RefObject } from 'react'
import { useLatestValue } from '../bridge/use-latest-value.ts'
import type { AxisRange } from './axis-range.ts'

/** The effect of a wheel or touchpad event on an axis. */
type WheelStep =
  | { readonly kind: 'pan'; readonly byPx: number }
  /** A `factor` below 1 zooms in around `atPx`. `isPinch` is true for two fingers, or Ctrl with the wheel. */
  | { readonly kind: 'zoom'; readonly factor: number; readonly atPx: number; readonly isPinch: boolean }

/** Some mice and browsers report lines instead of pixels. */
const linePx = 16
/** The zoom speeds, per scrolled pixel. Browsers report a pinch as a wheel event with Ctrl, in much smaller steps. */
const wheelZoom = 0.003
const pinchZoom = 0.01

type Wheel = Pick<WheelEvent, 'deltaX' | 'deltaY' | 'deltaMode' | 'shiftKey' | 'ctrlKey' | 'metaKey'>

/** The wheel zooms. With Shift, or when scrolling horizontally, it pans. */
export function wheelStep(event: Wheel, atPx: number): WheelStep {
  const isInPixels = event.deltaMode === 0
  const unitPx = isInPixels ? 1 : linePx
  const deltaX = event.deltaX * unitPx
  const deltaY = event.deltaY * unitPx
  if (event.shiftKey || Math.abs(deltaX) > Math.abs(deltaY)) return { kind: 'pan', byPx: deltaX === 0 ? deltaY : deltaX }
  const isPinch = event.ctrlKey || event.metaKey
  return { kind: 'zoom', factor: Math.exp(deltaY * (isPinch ? pinchZoom : wheelZoom)), atPx, isPinch }
}

export interface Point {
  readonly x: number
  readonly y: number
}

/** Returns the pointer's position relative to the event's `currentTarget`. */
export function pointIn({ currentTarget, clientX, clientY }: MouseEvent | WheelEvent): Point {
  const { left, top } = (currentTarget as Element).getBoundingClientRect()
  return { x: clientX - left, y: clientY - top }
}

/** An axis that can be panned and zoomed with the pointer. Ranges are in the axis's own unit. */
export interface InteractiveAxis {
  readonly widthPx: number
  readonly range: () => AxisRange
  /** Shows `startRange` shifted by `distance`. */
  readonly pan: (startRange: AxisRange, distance: number) => void
  /** Returns false to let the page scroll as usual. */
  readonly zoom: (factor: number, around: number, isPinch: boolean) => boolean
  /** If a drag from this point selects a range instead of panning, returns the callback that receives the range. */
  readonly markerAt?: (point: Point, hasShift: boolean) => ((part: AxisRange) => void) | undefined
  readonly onClick: (point: Point) => void
  /** Called with null when the pointer leaves, and during a drag. */
  readonly onHover: (point: Point | null) => void
}

/** A press becomes a drag when the pointer has moved this far. */
const dragThresholdPx = 4

/** The state at the moment when the button was pressed. */
interface Press {
  readonly x: number
  readonly range: AxisRange
  /** Receives the selected range, if dragging selects one instead of panning. */
  readonly mark: ((part: AxisRange) => void) | undefined
}

/** Distinguishes clicks from drags, and converts pixels to the axis's unit. */
export class AxisGesture {
  readonly #axis: () => InteractiveAxis
  #press: Press | null = null
  #isDrag = false

  constructor(axis: () => InteractiveAxis) {
    this.#axis = axis
  }

  press(point: Point, hasShift: boolean): void {
    this.#press = { x: point.x, range: this.#axis().range(), mark: this.#axis().markerAt?.(point, hasShift) }
    this.#isDrag = false
  }

  /** Returns whether a drag is in progress. */
  move(point: Point): boolean {
    const press = this.#press
    this.#isDrag = press !== null && (this.#isDrag || Math.abs(point.x - press.x) >= dragThresholdPx)
    this.#axis().onHover(this.#isDrag ? null : point)
    if (press === null || !this.#isDrag) return false
    const pressedValue = this.#toAxisValue(press.x, press.range)
    const currentValue = this.#toAxisValue(point.x, press.range)
    if (press.mark === undefined) this.#axis().pan(press.range, pressedValue - currentValue)
    else press.mark({ from: Math.min(pressedValue, currentValue), to: Math.max(pressedValue, currentValue) })
    return true
  }

  /** `point` is null if the press was cancelled or ended outside the element. */
  release(point: Point | null): void {
    if (point !== null && this.#press !== null && !this.#isDrag) this.#axis().onClick(point)
    this.#press = null
  }

  /** Applies a turn of the wheel. Returns whether the axis handled it. */
  turn(step: WheelStep): boolean {
    const range = this.#axis().range()
    if (step.kind === 'zoom') return this.#axis().zoom(step.factor, this.#toAxisValue(step.atPx, range), step.isPinch)
    const distance = this.#toAxisValue(step.byPx, range) - range.from
    this.#axis().pan(range, distance)
    return true
  }

  #toAxisValue(x: number, { from, to }: AxisRange): number {
    return from + (x / Math.max(1, this.#axis().widthPx)) * (to - from)
  }
}

/** Dragging pans the axis, and the wheel zooms around the pointer. Returns the event handlers for the `box` element. */
export function useAxisPointer(box: RefObject<HTMLElement | null>, axis: InteractiveAxis) {
  const latest = useLatestValue(axis)
  const gesture = useMemo(() => new AxisGesture(() => latest.current), [latest])
  useWheel(box, step => gesture.turn(step))
  return {
    onPointerDown: (event: PointerEvent) => {
      if (event.button === 0) gesture.press(pointIn(event), event.shiftKey)
    },
    onPointerMove: (event: PointerEvent) => {
      // If no button is down, any earlier press has ended outside the element.
      if (event.buttons === 0) gesture.release(null)
      if (gesture.move(pointIn(event))) event.currentTarget.setPointerCapture(event.pointerId)
    },
    onPointerUp: (event: PointerEvent) => gesture.release(pointIn(event)),
    onPointerCancel: () => gesture.release(null),
    onPointerLeave: () => axis.onHover(null),
  }
}

/** Calls `onStep` for every wheel event. If it returns false, the page scrolls as usual. */
export function useWheel(box: RefObject<HTMLElement | null>, onStep: (step: WheelStep, point: Point) => boolean): void {
  const latest = useLatestValue(onStep)
  useEffect(() => {
    const element = box.current
    if (element === null) return undefined
    const onWheel = (event: WheelEvent) => {
      const point = pointIn(event)
      if (latest.current(wheelStep(event, point.x), point)) event.preventDefault()
    }
    // React's own wheel listeners are passive, so they could not keep the page from zooming.
    element.addEventListener('wheel', onWheel, { passive: false })
    return () => element.removeEventListener('wheel', onWheel)
  }, [box, latest])
}

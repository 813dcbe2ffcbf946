import { useMemo, useRef, type PointerEvent } from 'react'
import type { TimeRange } from '../../charts/series.ts'
import { useWidth } from '../../widgets/layout/use-width.ts'
import type { AxisView } from '../../timeline/axis-view.ts'
import type { TimelineBrush } from '../../timeline/paint.ts'
import type { AxisItem } from '../../timeline/track-marks.ts'
import { useCanvas, useWithView } from '../../timeline/use-axis-canvas.ts'
import { followDrag } from '../../widgets/input/follow-drag.ts'
import styles from './timeline.module.css'

/** The number of events that started in one bucket of a period. Empty buckets are omitted. */
interface DensityBucket {
  /** The index of the bucket. */
  readonly step: number
  readonly count: number
  readonly warnings: number
  readonly errors: number
}

/** Divides a period into equal buckets, and counts the timeline's events in each. An item may stand for several merged events. */
export function computeDensity(
  items: readonly AxisItem[],
  { fromMs, toMs }: TimeRange,
  bucketCount: number,
): readonly DensityBucket[] {
  const buckets = new Map<number, { step: number; count: number; warnings: number; errors: number }>()
  for (const { atMs, level, count } of items) {
    if (atMs < fromMs || atMs > toMs) continue
    const step = Math.min(bucketCount - 1, Math.floor(((atMs - fromMs) / (toMs - fromMs)) * bucketCount))
    const bucket = buckets.get(step) ?? { step, count: 0, warnings: 0, errors: 0 }
    bucket.count += count
    if (level === 'warning') bucket.warnings += count
    if (level === 'error') bucket.errors += count
    buckets.set(step, bucket)
  }
  return [...buckets.values()]
}

const heightPx = 30
const bucketPx = 4
const frameMinPx = 6

interface OverviewStripProps {
  /** Holds the period that the timeline is showing. `show` and `drag` change it. */
  readonly view: AxisView
  readonly items: readonly AxisItem[]
  /** The period of all stored events. */
  readonly whole: TimeRange
}

/**
 * A minimap of all stored events, with a frame around the visible period. Drag the frame or its edges, or drag outside it to select a new
 * period.
 */
export function OverviewStrip({ view, items, whole }: OverviewStripProps) {
  const [box, widthPx] = useWidth()
  const buckets = useMemo(
    () => computeDensity(items, whole, Math.max(1, Math.floor(widthPx / bucketPx))),
    [items, whole, widthPx],
  )
  const { canvas } = useCanvas({ widthPx, heightPx }, brush => paintDensity(brush, buckets))
  const timeAt = (x: number) => whole.fromMs + (x / Math.max(1, widthPx)) * (whole.toMs - whole.fromMs)
  const selectPeriod = (event: PointerEvent<HTMLElement>) => {
    const startPx = event.clientX - event.currentTarget.getBoundingClientRect().left
    const { fromMs, toMs } = view.store.getState().range
    const halfWidthMs = (toMs - fromMs) / 2
    // A click centres the visible period on the pointer. Dragging on from there selects a new period.
    view.show({ fromMs: timeAt(startPx) - halfWidthMs, toMs: timeAt(startPx) + halfWidthMs })
    followDrag(event, ({ x }) => view.show(toRange(timeAt(startPx), timeAt(startPx + x))))
  }
  return (
    <div ref={box} className={styles.whole} style={{ height: heightPx }} onPointerDown={selectPeriod} aria-hidden>
      <canvas ref={canvas} />
      <Frame view={view} whole={whole} widthPx={widthPx} />
    </div>
  )
}

const toRange = (a: number, b: number): TimeRange => ({ fromMs: Math.min(a, b), toMs: Math.max(a, b) })

/** The frame around the visible period. Dragging it moves the period, and its two spans are handles for the start and the end. */
function Frame({ view, whole, widthPx }: Omit<OverviewStripProps, 'items'> & { readonly widthPx: number }) {
  const frame = useRef<HTMLDivElement>(null)
  const pixelMs = (whole.toMs - whole.fromMs) / Math.max(1, widthPx)
  const toPx = (atMs: number) => Math.min(widthPx, Math.max(0, (atMs - whole.fromMs) / pixelMs))
  // Move the frame whenever the visible period changes, without rendering again.
  useWithView(view, ({ range }) => {
    if (frame.current === null) return
    const left = Math.min(toPx(range.fromMs), widthPx - frameMinPx)
    frame.current.style.left = `${left}px`
    frame.current.style.width = `${Math.max(frameMinPx, toPx(range.toMs) - left)}px`
  })
  const onDrag = (change: (startRange: TimeRange, byMs: number) => void) => (event: PointerEvent<HTMLElement>) => {
    event.stopPropagation()
    const { range } = view.store.getState()
    followDrag(event, ({ x: movedPx }) => change(range, movedPx * pixelMs))
  }
  return (
    <div ref={frame} className={styles.window} onPointerDown={onDrag((startRange, byMs) => view.drag(startRange, byMs))}>
      <span onPointerDown={onDrag((startRange, byMs) => view.show(toRange(startRange.fromMs + byMs, startRange.toMs)))} />
      <span onPointerDown={onDrag((startRange, byMs) => view.show(toRange(startRange.fromMs, startRange.toMs + byMs)))} />
    </div>
  )
}

/** Paints one bar per bucket on a logarithmic scale. Its warnings and errors are painted over its lower part. */
function paintDensity({ context, colour }: TimelineBrush, buckets: readonly DensityBucket[]): void {
  const highestCount = buckets.reduce((highest, { count }) => Math.max(highest, count), 1)
  const pxPerDoubling = (heightPx - 6) / Math.log2(1 + highestCount)
  const toHeightPx = (count: number) => Math.log2(1 + count) * pxPerDoubling
  for (const { step, count, warnings, errors } of buckets) {
    const layers = [
      [count, '--faint'],
      [warnings + errors, '--warn'],
      [errors, '--bad'],
    ] as const
    for (const [layerCount, colourName] of layers) {
      if (layerCount === 0) continue
      context.fillStyle = colour(colourName)
      context.fillRect(step * bucketPx, heightPx - toHeightPx(layerCount), bucketPx - 1, toHeightPx(layerCount))
    }
  }
}

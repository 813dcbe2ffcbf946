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
  readonly step: number
  readonly count: number
  readonly warnings: number
  readonly errors: number
}

export function computeDensity(
  items: readonly AxisItem[],
  { fromMs, toMs }: TimeRange,
  stepCount: number,
): readonly DensityBucket[] {
  const steps = new Map<number, { step: number; count: number; warnings: number; errors: number }>()
  for (const { atMs, level, count } of items) {
    if (atMs < fromMs || atMs > toMs) continue
    const step = Math.min(stepCount - 1, Math.floor(((atMs - fromMs) / (toMs - fromMs)) * stepCount))
    const known = steps.get(step) ?? { step, count: 0, warnings: 0, errors: 0 }
    known.count += count
    if (level === 'warning') known.warnings += count
    if (level === 'error') known.errors += count
    steps.set(step, known)
  }
  return [...steps.values()]
}

const heightPx = 30
const stepPx = 4
const windowMinPx = 6

interface OverviewStripProps {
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
  const steps = useMemo(() => computeDensity(items, whole, Math.max(1, Math.floor(widthPx / stepPx))), [items, whole, widthPx])
  const { canvas } = useCanvas({ widthPx, heightPx }, brush => paintDensity(brush, steps))
  const timeAt = (x: number) => whole.fromMs + (x / Math.max(1, widthPx)) * (whole.toMs - whole.fromMs)
  const choose = (event: PointerEvent<HTMLElement>) => {
    const start = event.clientX - event.currentTarget.getBoundingClientRect().left
    const { fromMs, toMs } = view.store.getState().range
    const half = (toMs - fromMs) / 2
    view.show({ fromMs: timeAt(start) - half, toMs: timeAt(start) + half })
    followDrag(event, ({ x }) => view.show(ordered(timeAt(start), timeAt(start + x))))
  }
  return (
    <div ref={box} className={styles.whole} style={{ height: heightPx }} onPointerDown={choose} aria-hidden>
      <canvas ref={canvas} />
      <Frame view={view} whole={whole} widthPx={widthPx} />
    </div>
  )
}

const ordered = (a: number, b: number): TimeRange => ({ fromMs: Math.min(a, b), toMs: Math.max(a, b) })

/** The frame around the visible period. */
function Frame({ view, whole, widthPx }: Omit<OverviewStripProps, 'items'> & { readonly widthPx: number }) {
  const frame = useRef<HTMLDivElement>(null)
  const pixelMs = (whole.toMs - whole.fromMs) / Math.max(1, widthPx)
  const x = (atMs: number) => Math.min(widthPx, Math.max(0, (atMs - whole.fromMs) / pixelMs))
  useWithView(view, ({ range }) => {
    if (frame.current === null) return
    const left = Math.min(x(range.fromMs), widthPx - windowMinPx)
    frame.current.style.left = `${left}px`
    frame.current.style.width = `${Math.max(windowMinPx, x(range.toMs) - left)}px`
  })
  const onDrag = (change: (from: TimeRange, byMs: number) => void) => (event: PointerEvent<HTMLElement>) => {
    event.stopPropagation()
    const { range } = view.store.getState()
    followDrag(event, ({ x: movedPx }) => change(range, movedPx * pixelMs))
  }
  return (
    <div ref={frame} className={styles.window} onPointerDown={onDrag((from, byMs) => view.drag(from, byMs))}>
      <span onPointerDown={onDrag((from, byMs) => view.show(ordered(from.fromMs + byMs, from.toMs)))} />
      <span onPointerDown={onDrag((from, byMs) => view.show(ordered(from.fromMs, from.toMs + byMs)))} />
    </div>
  )
}

/** Paints one bar per bucket, with its warnings and errors at the bottom. */
function paintDensity({ context, colour }: TimelineBrush, steps: readonly DensityBucket[]): void {
  const most = steps.reduce((highest, { count }) => Math.max(highest, count), 1)
  const perLevel = (heightPx - 6) / Math.log2(1 + most)
  const height = (count: number) => Math.log2(1 + count) * perLevel
  for (const { step, count, warnings, errors } of steps) {
    const parts = [
      [count, '--faint'],
      [warnings + errors, '--warn'],
      [errors, '--bad'],
    ] as const
    for (const [part, token] of parts) {
      if (part === 0) continue
      context.fillStyle = colour(token)
      context.fillRect(step * stepPx, heightPx - height(part), stepPx - 1, height(part))
    }
  }
}

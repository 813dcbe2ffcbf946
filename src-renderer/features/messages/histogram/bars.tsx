import { memo, useRef, useState, type CSSProperties, type KeyboardEvent, type PointerEvent } from 'react'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import type { TimesInView } from '../grid/list-frame.ts'
import { axisTimes, brushRange, bucketsBetween, bucketText, movedBrush } from './histogram-scale.ts'
import type { Brush, HistogramBucket, BucketAxis } from './histogram-scale.ts'
import { texts as words } from './texts.ts'
import styles from './histogram.module.css'

export interface HistogramBarsProps {
  readonly axis: BucketAxis
  readonly buckets: readonly HistogramBucket[]
  readonly inView: TimesInView | null
  /** The time range that is being read, which is highlighted. */
  readonly chosen: { readonly fromMs: number; readonly untilMs: number } | null
  readonly onChoose: (fromMs: number, untilMs: number) => void
}

/** Ends before it begins, and so contains no bucket. */
const emptyRange: Brush = [1, 0]

/** One bar for each bucket, in the order of the rows. A click, dragging, or the arrow keys and Enter select a time range. */
export function HistogramBars({ axis, buckets, inView, chosen, onChoose }: HistogramBarsProps) {
  const zone = useTimeZone()
  const count = buckets.length
  const isNewestFirst = inView?.isNewestFirst ?? true
  const { brush, shown, handlers } = useBrush(count, isNewestFirst, range => onChoose(...brushRange(axis, range)))
  const toTopPercent = (edge: number) => ((isNewestFirst ? count - edge : edge) / count) * 100
  const toBoxStyle = ([a, b]: Brush): CSSProperties => ({
    top: `${Math.min(toTopPercent(Math.min(a, b)), toTopPercent(Math.max(a, b) + 1))}%`,
    height: `${((Math.abs(a - b) + 1) / count) * 100}%`,
  })
  const bucketsInView = inView && bucketsBetween(axis, count, inView.fromMs, inView.toMs + 1)
  const chosenBuckets = chosen && bucketsBetween(axis, count, chosen.fromMs, chosen.untilMs)
  const [from, to] = chosenBuckets ?? emptyRange
  const text = shown === null ? words.noRange : bucketText(axis, buckets, shown, zone)
  const labels = axisTimes(axis, count, zone)
  const labelChars = Math.max(0, ...labels.flatMap(label => label.text.split('\n')).map(line => line.length))
  return (
    <div
      {...handlers}
      className={styles.bars}
      style={{ '--label-chars': labelChars } as CSSProperties}
      data-newest-first={isNewestFirst}
      role="slider"
      aria-orientation="vertical"
      aria-label={words.name}
      aria-description={words.hint}
      aria-valuemin={0}
      aria-valuemax={count - 1}
      aria-valuenow={shown?.[1] ?? Math.floor((count - 1) / 2)}
      aria-valuetext={text}
      tabIndex={0}
    >
      <BarShapes buckets={buckets} chosenFrom={from} chosenTo={to} />
      {labels.map(({ edge, text: time }) => (
        <span key={edge} className={styles.time} style={{ top: `${toTopPercent(edge)}%` }} aria-hidden>
          {time}
        </span>
      ))}
      {bucketsInView !== null && <div className={styles.inView} style={toBoxStyle(bucketsInView)} data-in-view />}
      {brush !== null && <div className={styles.brush} style={toBoxStyle(brush)} />}
      {shown !== null && (
        <div className={styles.tip} style={{ top: `${toTopPercent(shown[1] + 0.5)}%` }} role="tooltip">
          {text}
        </div>
      )}
    </div>
  )
}

/** The range that is being selected, and the range that the tooltip describes. */
function useBrush(count: number, isNewestFirst: boolean, onDone: (range: Brush) => void) {
  const [brush, setBrush] = useState<Brush | null>(null)
  const [hovered, setHovered] = useState<number | null>(null)
  const isDragging = useRef(false)
  const end = (range: Brush | null) => {
    isDragging.current = false
    setBrush(null)
    if (range !== null) onDone(range)
  }
  const bucketAt = (event: PointerEvent<HTMLDivElement>): number => {
    const box = event.currentTarget.getBoundingClientRect()
    const fromTop = Math.max(0, Math.min(count - 1, Math.floor(((event.clientY - box.top) / box.height) * count)))
    return isNewestFirst ? count - 1 - fromTop : fromTop
  }
  const handlers = {
    onKeyDown(event: KeyboardEvent) {
      const middle = Math.floor((count - 1) / 2)
      const moved = movedBrush(brush ?? [middle, middle], event, count - 1, isNewestFirst)
      if (moved !== undefined) setBrush(moved)
      else if (brush !== null && event.key === 'Enter') end(brush)
      else if (brush !== null && event.key === 'Escape') end(null)
      else return
      event.preventDefault()
    },
    onPointerDown(event: PointerEvent<HTMLDivElement>) {
      if (event.button !== 0) return
      event.currentTarget.setPointerCapture(event.pointerId)
      isDragging.current = true
      setBrush([bucketAt(event), bucketAt(event)])
    },
    onPointerMove(event: PointerEvent<HTMLDivElement>) {
      const bucket = bucketAt(event)
      setHovered(bucket)
      if (isDragging.current) setBrush(before => [before?.[0] ?? bucket, bucket])
    },
    onPointerUp() {
      if (isDragging.current) end(brush)
    },
    onPointerCancel: () => end(null),
    onPointerLeave: () => setHovered(null),
    onBlur: () => end(null),
  }
  const shown: Brush | null = brush ?? (hovered === null ? null : [hovered, hovered])
  return { brush, shown, handlers }
}

interface ShapesProps {
  readonly buckets: readonly HistogramBucket[]
  readonly chosenFrom: number
  readonly chosenTo: number
}

const BarShapes = memo(function BarShapes({ buckets, chosenFrom, chosenTo }: ShapesProps) {
  const most = Math.max(1, ...buckets.map(({ records, hits }) => Math.max(records ?? 0, hits ?? 0)))
  const layer = (name: 'records' | 'searched' | 'hits', amount: number | null) =>
    amount !== null &&
    amount > 0 && <i className={styles[name]} data-layer={name} style={{ width: `${(amount / most) * 100}%` }} />
  return buckets.map((bucket, index) => (
    // oxlint-disable-next-line react/no-array-index-key -- a bucket is identified by its position
    <div
      key={index}
      className={styles.bucket}
      data-chosen={index >= chosenFrom && index <= chosenTo}
      data-has-progress={bucket.searched !== null}
    >
      {layer('records', bucket.records)}
      {layer('searched', bucket.searched)}
      {layer('hits', bucket.hits)}
    </div>
  ))
})

import { memo, useRef, useState, type CSSProperties, type KeyboardEvent, type PointerEvent } from 'react'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import type { TimesInView } from '../grid/list-frame.ts'
import { axisTimes, brushRange, bucketsBetween, bucketText, movedBrush } from './histogram-scale.ts'
import type { Brush, HistogramBucket, BucketAxis } from './histogram-scale.ts'
import { texts as words } from './texts.ts'
import styles from './histogram.module.css'

/**
 * The bars of the vertical histogram beside the message list. Each bar is a bucket, which counts the records of one time
 * interval. Bucket 0 is the oldest, and edge N is the start of bucket N. The "brush" is the range of buckets that the user is
 * selecting: dragging from bucket 7 to bucket 4 gives `[7, 4]`, which selects the time from the start of bucket 4 to the end of bucket 7.
 */

export interface HistogramBarsProps {
  readonly axis: BucketAxis
  readonly buckets: readonly HistogramBucket[]
  /** The time range of the rows that are on screen. */
  readonly inView: TimesInView | null
  /** The time range that is being read, which is highlighted. */
  readonly chosen: { readonly fromMs: number; readonly untilMs: number } | null
  readonly onChoose: (fromMs: number, untilMs: number) => void
}

/** Ends before it begins, and so contains no bucket. */
const emptyRange: Brush = [1, 0]
const primaryButton = 0

/** One bar for each bucket, in the order of the rows. A click, dragging, or the arrow keys and Enter select a time range. */
export function HistogramBars({ axis, buckets, inView, chosen: chosenTimeRange, onChoose }: HistogramBarsProps) {
  const zone = useTimeZone()
  const bucketCount = buckets.length
  const isNewestFirst = inView?.isNewestFirst ?? true
  const { brush, tooltipRange, handlers } = useBrush(bucketCount, isNewestFirst, range => onChoose(...brushRange(axis, range)))
  const toTopPercent = (edge: number) => ((isNewestFirst ? bucketCount - edge : edge) / bucketCount) * 100
  const toBoxStyle = (range: Brush): CSSProperties => {
    const startEdge = Math.min(...range)
    const endEdge = Math.max(...range) + 1
    return {
      top: `${Math.min(toTopPercent(startEdge), toTopPercent(endEdge))}%`,
      height: `${((endEdge - startEdge) / bucketCount) * 100}%`,
    }
  }
  const bucketsInView = inView && bucketsBetween(axis, bucketCount, inView.fromMs, inView.toMs + 1)
  const chosenBuckets = chosenTimeRange && bucketsBetween(axis, bucketCount, chosenTimeRange.fromMs, chosenTimeRange.untilMs)
  const [chosenFrom, chosenTo] = chosenBuckets ?? emptyRange
  const tooltipText = tooltipRange === null ? words.noRange : bucketText(axis, buckets, tooltipRange, zone)
  const labels = axisTimes(axis, bucketCount, zone)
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
      aria-valuemax={bucketCount - 1}
      aria-valuenow={tooltipRange?.[1] ?? Math.floor((bucketCount - 1) / 2)}
      aria-valuetext={tooltipText}
      tabIndex={0}
    >
      <BarShapes buckets={buckets} chosenFrom={chosenFrom} chosenTo={chosenTo} />
      {labels.map(({ edge, text: time }) => (
        <span key={edge} className={styles.time} style={{ top: `${toTopPercent(edge)}%` }} aria-hidden>
          {time}
        </span>
      ))}
      {bucketsInView !== null && <div className={styles.inView} style={toBoxStyle(bucketsInView)} data-in-view />}
      {brush !== null && <div className={styles.brush} style={toBoxStyle(brush)} />}
      {tooltipRange !== null && (
        <div className={styles.tip} style={{ top: `${toTopPercent(tooltipRange[1] + 0.5)}%` }} role="tooltip">
          {tooltipText}
        </div>
      )}
    </div>
  )
}

/** The range that is being selected, and the range that the tooltip describes. */
function useBrush(bucketCount: number, isNewestFirst: boolean, onDone: (range: Brush) => void) {
  const [brush, setBrush] = useState<Brush | null>(null)
  const [hoveredBucket, setHoveredBucket] = useState<number | null>(null)
  const isDragging = useRef(false)
  const endSelection = (range: Brush | null) => {
    isDragging.current = false
    setBrush(null)
    if (range !== null) onDone(range)
  }
  const bucketAt = (event: PointerEvent<HTMLDivElement>): number => {
    const box = event.currentTarget.getBoundingClientRect()
    const fromTop = Math.max(0, Math.min(bucketCount - 1, Math.floor(((event.clientY - box.top) / box.height) * bucketCount)))
    return isNewestFirst ? bucketCount - 1 - fromTop : fromTop
  }
  const handlers = {
    onKeyDown(event: KeyboardEvent) {
      const middleBucket = Math.floor((bucketCount - 1) / 2)
      const nextBrush = movedBrush(brush ?? [middleBucket, middleBucket], event, bucketCount - 1, isNewestFirst)
      if (nextBrush !== undefined) setBrush(nextBrush)
      else if (brush !== null && event.key === 'Enter') endSelection(brush)
      else if (brush !== null && event.key === 'Escape') endSelection(null)
      else return
      event.preventDefault()
    },
    onPointerDown(event: PointerEvent<HTMLDivElement>) {
      if (event.button !== primaryButton) return
      event.currentTarget.setPointerCapture(event.pointerId)
      isDragging.current = true
      setBrush([bucketAt(event), bucketAt(event)])
    },
    onPointerMove(event: PointerEvent<HTMLDivElement>) {
      const bucket = bucketAt(event)
      setHoveredBucket(bucket)
      if (isDragging.current) setBrush(previous => [previous?.[0] ?? bucket, bucket])
    },
    onPointerUp() {
      if (isDragging.current) endSelection(brush)
    },
    onPointerCancel: () => endSelection(null),
    onPointerLeave: () => setHoveredBucket(null),
    onBlur: () => endSelection(null),
  }
  const tooltipRange: Brush | null = brush ?? (hoveredBucket === null ? null : [hoveredBucket, hoveredBucket])
  return { brush, tooltipRange, handlers }
}

interface ShapesProps {
  readonly buckets: readonly HistogramBucket[]
  readonly chosenFrom: number
  readonly chosenTo: number
}

const BarShapes = memo(function BarShapes({ buckets, chosenFrom, chosenTo }: ShapesProps) {
  const largestCount = Math.max(1, ...buckets.map(({ records, hits }) => Math.max(records ?? 0, hits ?? 0)))
  const renderLayer = (name: 'records' | 'searched' | 'hits', amount: number | null) =>
    amount !== null &&
    amount > 0 && <i className={styles[name]} data-layer={name} style={{ width: `${(amount / largestCount) * 100}%` }} />
  return buckets.map((bucket, index) => (
    // oxlint-disable-next-line react/no-array-index-key -- a bucket is identified by its position
    <div
      key={index}
      className={styles.bucket}
      data-chosen={index >= chosenFrom && index <= chosenTo}
      data-has-progress={bucket.searched !== null}
    >
      {renderLayer('records', bucket.records)}
      {renderLayer('searched', bucket.searched)}
      {renderLayer('hits', bucket.hits)}
    </div>
  ))
})

// The bars of the vertical histogram beside the message list. Each bar is a bucket, which counts the records of one time interval.
// Bucket 0 is the oldest, and edge N is the start of bucket N. Selecting buckets makes the list show their time range.
// A `BucketRange` is a pair of bucket indexes, both inclusive. In a selection, the first is where dragging began, so it may be the higher.
import { memo, useRef, useState, type CSSProperties, type KeyboardEvent, type PointerEvent } from 'react'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import type { TimesInView } from '../grid/list-frame.ts'
import { axisTimes, toTimeRange, bucketsBetween, bucketText, moveSelection } from './histogram-scale.ts'
import type { BucketRange, HistogramBucket, BucketAxis } from './histogram-scale.ts'
import { texts as words } from './texts.ts'
import styles from './histogram.module.css'

export interface HistogramBarsProps {
  /** When the first bucket starts, and how long each bucket is. */
  readonly axis: BucketAxis
  readonly buckets: readonly HistogramBucket[]
  /** The timestamps of the oldest and the newest row on screen, and the order of the rows. */
  readonly inView: TimesInView | null
  /** The time range to which the user has limited the list, if any. Its bars are highlighted. */
  readonly readRange: { readonly fromMs: number; readonly untilMs: number } | null
  readonly onChoose: (fromMs: number, untilMs: number) => void
}

const primaryButton = 0
const halfBucket = 0.5

/** One bar for each bucket, in the order of the rows. A click, dragging, or the arrow keys and Enter select a time range. */
export function HistogramBars({ axis, buckets, inView, readRange: chosenTimeRange, onChoose }: HistogramBarsProps) {
  const zone = useTimeZone()
  const bucketCount = buckets.length
  const isNewestFirst = inView?.isNewestFirst ?? true
  const { selection, tooltipRange, handlers } = useBucketSelection(bucketCount, isNewestFirst, range =>
    onChoose(...toTimeRange(axis, range)),
  )
  const toTopPercent = (edge: number) => ((isNewestFirst ? bucketCount - edge : edge) / bucketCount) * 100
  const toBoxStyle = (range: BucketRange): CSSProperties => {
    const startEdge = Math.min(...range)
    const endEdge = Math.max(...range) + 1
    return {
      top: `${Math.min(toTopPercent(startEdge), toTopPercent(endEdge))}%`,
      height: `${((endEdge - startEdge) / bucketCount) * 100}%`,
    }
  }
  // `bucketsBetween` takes an exclusive end, but `toMs` is inclusive.
  const bucketsInView = inView && bucketsBetween(axis, bucketCount, inView.fromMs, inView.toMs + 1)
  const highlightedBuckets = chosenTimeRange && bucketsBetween(axis, bucketCount, chosenTimeRange.fromMs, chosenTimeRange.untilMs)
  const [firstHighlighted, lastHighlighted] = highlightedBuckets ?? []
  // The tooltip points at the end of the range that the pointer or the keys move.
  const [, activeBucket] = tooltipRange ?? []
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
      aria-valuenow={activeBucket ?? findMiddleBucket(bucketCount)}
      aria-valuetext={tooltipText}
      tabIndex={0}
    >
      <BarShapes buckets={buckets} firstHighlighted={firstHighlighted} lastHighlighted={lastHighlighted} />
      {labels.map(({ edge, text: time }) => (
        <span key={edge} className={styles.time} style={{ top: `${toTopPercent(edge)}%` }} aria-hidden>
          {time}
        </span>
      ))}
      {bucketsInView !== null && <div className={styles.inView} style={toBoxStyle(bucketsInView)} data-in-view />}
      {selection !== null && <div className={styles.brush} style={toBoxStyle(selection)} />}
      {activeBucket !== undefined && (
        <div className={styles.tip} style={{ top: `${toTopPercent(activeBucket + halfBucket)}%` }} role="tooltip">
          {tooltipText}
        </div>
      )}
    </div>
  )
}

/** Selecting with the keyboard starts here. */
const findMiddleBucket = (bucketCount: number): number => Math.floor((bucketCount - 1) / 2)

/** Handles the pointer and the keyboard. Returns the range that is being selected, and the range that the tooltip describes. */
function useBucketSelection(bucketCount: number, isNewestFirst: boolean, onDone: (range: BucketRange) => void) {
  const [selection, setSelection] = useState<BucketRange | null>(null)
  const [hoveredBucket, setHoveredBucket] = useState<number | null>(null)
  const isDragging = useRef(false)
  const clearSelection = () => {
    isDragging.current = false
    setSelection(null)
  }
  const confirmSelection = () => {
    clearSelection()
    if (selection !== null) onDone(selection)
  }
  const bucketAt = (event: PointerEvent<HTMLDivElement>): number => {
    const box = event.currentTarget.getBoundingClientRect()
    const shareOfHeight = (event.clientY - box.top) / box.height
    const indexFromTop = Math.max(0, Math.min(bucketCount - 1, Math.floor(shareOfHeight * bucketCount)))
    return isNewestFirst ? bucketCount - 1 - indexFromTop : indexFromTop
  }
  const handlers = {
    onKeyDown(event: KeyboardEvent) {
      const middleBucket = findMiddleBucket(bucketCount)
      const movedSelection = moveSelection(selection ?? [middleBucket, middleBucket], event, bucketCount - 1, isNewestFirst)
      const isNavigationKey = movedSelection !== undefined
      if (isNavigationKey) setSelection(movedSelection)
      else if (selection !== null && event.key === 'Enter') confirmSelection()
      else if (selection !== null && event.key === 'Escape') clearSelection()
      else return
      event.preventDefault()
    },
    onPointerDown(event: PointerEvent<HTMLDivElement>) {
      if (event.button !== primaryButton) return
      event.currentTarget.setPointerCapture(event.pointerId)
      isDragging.current = true
      setSelection([bucketAt(event), bucketAt(event)])
    },
    onPointerMove(event: PointerEvent<HTMLDivElement>) {
      const bucket = bucketAt(event)
      setHoveredBucket(bucket)
      if (!isDragging.current) return
      setSelection(previous => {
        const [dragStart = bucket] = previous ?? []
        return [dragStart, bucket]
      })
    },
    onPointerUp() {
      if (isDragging.current) confirmSelection()
    },
    onPointerCancel: clearSelection,
    onPointerLeave: () => setHoveredBucket(null),
    onBlur: clearSelection,
  }
  const tooltipRange: BucketRange | null = selection ?? (hoveredBucket === null ? null : [hoveredBucket, hoveredBucket])
  return { selection, tooltipRange, handlers }
}

interface ShapesProps {
  readonly buckets: readonly HistogramBucket[]
  /** Two numbers rather than a range, so that `memo` can compare them. Undefined if no bucket is highlighted. */
  readonly firstHighlighted: number | undefined
  readonly lastHighlighted: number | undefined
}

/** Each bar has up to three layers: all records, those that a search has covered, and its matches. */
const BarShapes = memo(function BarShapes({ buckets, firstHighlighted, lastHighlighted }: ShapesProps) {
  const isHighlighted = (index: number) =>
    firstHighlighted !== undefined && lastHighlighted !== undefined && index >= firstHighlighted && index <= lastHighlighted
  const largestCount = Math.max(1, ...buckets.map(({ records, hits }) => Math.max(records ?? 0, hits ?? 0)))
  const renderLayer = (name: 'records' | 'searched' | 'hits', amount: number | null) =>
    amount !== null &&
    amount > 0 && <i className={styles[name]} data-layer={name} style={{ width: `${(amount / largestCount) * 100}%` }} />
  return buckets.map((bucket, index) => (
    // oxlint-disable-next-line react/no-array-index-key -- a bucket is identified by its position
    <div key={index} className={styles.bucket} data-chosen={isHighlighted(index)} data-has-progress={bucket.searched !== null}>
      {renderLayer('records', bucket.records)}
      {renderLayer('searched', bucket.searched)}
      {renderLayer('hits', bucket.hits)}
    </div>
  ))
})

import { useEffect, useLayoutEffect, useMemo, useRef, useState, type KeyboardEvent, type MouseEvent, type RefObject } from 'react'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { pointIn, useWheel } from '../../../charts/axis-pointer.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { useTheme } from '../../../preferences/use-appearance.ts'
import { formatBytes, plural } from '../../../../src-main/shared/text/numbers.ts'
import { MapTip, type Tip } from './map-tip.tsx'
import { prepareCanvas } from './paint.ts'
import type { StripView } from './strip-layout.ts'
import { texts } from '../texts.ts'
import { byteAt, drawTopic, partitionAt, computeTopicGeometry, type TopicGeometry } from './topic-drawing.ts'
import { largestBytes, type ReplicaRow } from './topic-rows.ts'
import styles from '../storage.module.css'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'

const words = texts.topic

export interface TopicMapProps {
  /** One row for each partition, with its replicas. The index of a row is its partition number. */
  readonly rows: readonly ReplicaRow[]
  /** The open partition. While there is one, the map shrinks to a minimap. */
  readonly opened: number | null
  /** The open partition's visible range, in bytes. */
  readonly view: StripView | null
  /** `byte` is the position to zoom to, if the partition was opened by zooming. */
  readonly onOpen: (partition: number, byte?: number) => void
}

/** Shows all of a topic's partitions and their segments on one scale. Thin strips below the leader show the followers. */
export function TopicMap({ rows, opened, view, onOpen }: TopicMapProps) {
  const [box, widthPx] = useWidth()
  const [scrollPx, setScrollPx] = useState(0)
  const [keyboardRow, setKeyboardRow] = useState(0)
  const [tip, setTip] = useState<(Tip & { readonly row: number }) | null>(null)
  const [hasFocus, setFocus] = useState(false)
  const largest = useMemo(() => largestBytes(rows), [rows])
  // This moves from 0 for the full map to 1 for the minimap.
  const smallness = useTween(opened === null ? 0 : 1)
  const currentRow = Math.min(opened ?? keyboardRow, rows.length - 1)
  const geometry = computeTopicGeometry({ rows, widthPx, scrollPx, smallness, largest })
  useScrollToRow(box, geometry, currentRow, opened !== null)
  const rowAt = (y: number) => rows[partitionAt(geometry, y, rows.length) ?? -1]
  // Zooming in with Ctrl+wheel or a pinch opens the partition under the pointer. Returning false lets the page scroll as usual.
  useWheel(box, (step, { x, y }) => {
    if (step.kind !== 'zoom' || !step.isPinch) return false
    const row = rowAt(y)
    if (row !== undefined && step.factor < 1) onOpen(row.partition, byteAt(geometry, x))
    return true
  })
  const onKeyDown = (event: KeyboardEvent) => {
    const nextRow = findRowForKey(event, currentRow, rows.length)
    if (nextRow === undefined) return
    // In the full map, moving only highlights a row. In the minimap, it also opens the row's partition.
    if (opened === null && nextRow !== currentRow) setKeyboardRow(nextRow)
    else onOpen(nextRow)
    event.preventDefault()
  }
  const showTip = (event: MouseEvent) => {
    const { x, y } = pointIn(event)
    const row = rowAt(y)
    setTip(row === undefined ? null : { x, y, row: row.partition, ...describeRow(row) })
  }
  const openClickedRow = (event: MouseEvent) => {
    const row = rowAt(pointIn(event).y)
    // Hide the tooltip, which would cover the partition that opens below.
    setTip(null)
    if (row !== undefined) onOpen(row.partition)
  }
  // The canvas has only the visible height. The empty element after it gives the box the scroll height of all rows.
  return (
    <div className={styles.mapFrame}>
      <div
        ref={box}
        className={styles.topicMap}
        style={{ height: geometry.heightPx }}
        role="slider"
        aria-orientation="vertical"
        tabIndex={0}
        aria-label={words.map}
        aria-valuemin={0}
        aria-valuemax={Math.max(0, rows.length - 1)}
        aria-valuenow={currentRow}
        aria-valuetext={formatRow(rows[currentRow])}
        onFocus={event => setFocus(event.currentTarget.matches(':focus-visible'))}
        onBlur={() => setFocus(false)}
        onScroll={event => setScrollPx(event.currentTarget.scrollTop)}
        onKeyDown={onKeyDown}
        onMouseMove={showTip}
        onMouseLeave={() => setTip(null)}
        onClick={openClickedRow}
      >
        <Picture
          rows={rows}
          geometry={geometry}
          view={view}
          current={opened ?? tip?.row ?? (hasFocus ? currentRow : -1)}
          isOpened={opened !== null}
        />
        <div style={{ height: Math.max(0, geometry.totalPx - geometry.heightPx) }} />
      </div>
      <MapTip tip={tip} widthPx={widthPx} />
    </div>
  )
}

interface PictureProps extends Pick<TopicMapProps, 'rows' | 'view'> {
  readonly geometry: TopicGeometry
  /** The index of the highlighted row, or -1 for none. */
  readonly current: number
  readonly isOpened: boolean
}

function Picture({ rows, geometry, current, isOpened, view }: PictureProps) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const theme = useTheme()
  useLayoutEffect(() => {
    const paint = prepareCanvas(canvas.current)
    if (paint !== undefined) drawTopic(paint, rows, geometry, { current, isOpened, view })
  }, [rows, geometry, current, isOpened, view, theme])
  return <canvas ref={canvas} style={{ height: geometry.heightPx }} aria-hidden />
}

/** Returns the row that a key moves to, the current row for keys that open it, and undefined for other keys. */
function findRowForKey({ key, ctrlKey, metaKey, altKey }: KeyboardEvent, current: number, count: number): number | undefined {
  if (ctrlKey || metaKey || altKey) return undefined
  if (['Enter', ' ', '+', '='].includes(key)) return current
  const steps: Readonly<Record<string, number>> = {
    ArrowUp: -1,
    ArrowDown: 1,
    PageUp: -10,
    PageDown: 10,
    Home: -count,
    End: count,
  }
  const step = steps[key]
  return step === undefined ? undefined : Math.max(0, Math.min(count - 1, current + step))
}

/** Scrolls to the current row when it changes. The user can scroll away afterward. */
function useScrollToRow(
  box: RefObject<HTMLDivElement | null>,
  geometry: TopicGeometry,
  current: number,
  isOpened: boolean,
): void {
  const latestGeometry = useLatestValue(geometry)
  useEffect(() => {
    const { rowPx, heightPx } = latestGeometry.current
    const element = box.current
    const top = current * rowPx
    if (element === null || (top >= element.scrollTop && top + rowPx <= element.scrollTop + heightPx)) return
    element.scrollTo({ top: top - heightPx / 2 })
  }, [box, latestGeometry, current, isOpened])
}

const formatRow = (row: ReplicaRow | undefined): string =>
  row === undefined ? '' : Object.values(describeRow(row)).flat().join(', ')

function describeRow({ partition, replicas }: ReplicaRow): Pick<Tip, 'title' | 'lines'> {
  return {
    title: words.partition(partition),
    lines:
      replicas.length === 0
        ? [words.notRead]
        : replicas.map(({ brokerId, isLeader, hasFiles, sizeBytes, segmentCount }) =>
            words.replica(
              brokerId,
              isLeader,
              hasFiles ? `${formatBytes(sizeBytes)}, ${plural(segmentCount, 'segment')}` : words.noFiles,
            ),
          ),
  }
}

const tweenMs = 220

/** Animates toward a number whenever it changes. */
function useTween(target: number): number {
  const [shown, setShown] = useState(target)
  const shownRef = useRef(target)
  useEffect(() => {
    const from = shownRef.current
    if (from === target) return undefined
    const startMs = performance.now()
    const showValue = (value: number) => {
      shownRef.current = value
      setShown(value)
    }
    if (prefersReducedMotion()) return showValue(target)
    let frame = requestAnimationFrame(function step(nowMs) {
      const share = Math.min(1, Math.max(0, (nowMs - startMs) / tweenMs))
      // The animation slows down towards its end (cubic ease-out).
      showValue(from + (target - from) * (1 - (1 - share) ** 3))
      if (share < 1) frame = requestAnimationFrame(step)
    })
    return () => cancelAnimationFrame(frame)
  }, [target])
  return shown
}

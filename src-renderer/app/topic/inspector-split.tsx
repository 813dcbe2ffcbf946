import { useEffect, useState, type KeyboardEventHandler, type ReactNode } from 'react'
import { useReportListStatus } from '../../common/monitoring/list-status.ts'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { followDrag } from '../../widgets/input/follow-drag.ts'
import { useWidth, useWindowHeight } from '../../widgets/layout/use-width.ts'
import { texts } from '../texts.ts'
import styles from './topic-page.module.css'

/** From this width on, the inspector is beside the list. */
const besideWidthMinPx = 1_000
/** In a shorter window, as at 200% zoom, an inspector below the list would have only a few lines. So it moves beside the list sooner. */
const shortWindowHeightPx = 560
const besideWidthMinInShortWindowPx = 640
/** How far an arrow key moves the edge. */
const keyStepPx = 24

/** The inspector's two layouts. Each has its own stored size. */
const layouts = {
  beside: {
    storageKey: 'split.inspector-width',
    label: texts.inspectorWidth,
    orientation: 'vertical',
    size: 'clientWidth',
    axis: 'x',
    minPx: 340,
    keys: { ArrowLeft: keyStepPx, ArrowRight: -keyStepPx } as Partial<Record<string, number>>,
  },
  below: {
    storageKey: 'split.inspector',
    label: texts.inspectorHeight,
    orientation: 'horizontal',
    size: 'clientHeight',
    axis: 'y',
    minPx: 150,
    keys: { ArrowUp: keyStepPx, ArrowDown: -keyStepPx } as Partial<Record<string, number>>,
  },
} as const

const isSize = (value: unknown): value is number | null => value === null || typeof value === 'number'

interface InspectorSplitProps {
  readonly list: ReactNode
  readonly inspector: ReactNode | null
  readonly onListKeyDown?: KeyboardEventHandler
}

/** Shows the selected record's details (the inspector) to the right of a list, or below it in a narrow window. The edge is draggable. */
export function InspectorSplit({ list, inspector, onListKeyDown }: InspectorSplitProps) {
  const [frameRef, widthPx] = useWidth()
  const isShortWindow = useWindowHeight() < shortWindowHeightPx
  const neededWidthPx = isShortWindow ? besideWidthMinInShortWindowPx : besideWidthMinPx
  const isMeasured = widthPx > 0
  const [opensWithInspector] = useState(inspector !== null)
  const layoutName = isMeasured && widthPx < neededWidthPx ? 'below' : 'beside'
  const layout = layouts[layoutName]
  useReportListStatus('isCramped', layoutName === 'below' && inspector !== null)
  // Both sizes are null until the user moves the edge.
  const [storedWidthPx, storeWidth] = useRemembered<number | null>(layouts.beside.storageKey, null, isSize)
  const [storedHeightPx, storeHeight] = useRemembered<number | null>(layouts.below.storageKey, null, isSize)
  const [storedSizePx, storeSize] = layoutName === 'beside' ? [storedWidthPx, storeWidth] : [storedHeightPx, storeHeight]
  const [pane, setPane] = useState<HTMLDivElement | null>(null)
  // Measuring during a render would force a layout for each selected record.
  const [inspectorPx, setInspectorPx] = useState(0)
  useEffect(() => {
    if (pane === null) return undefined
    const observer = new ResizeObserver(() => setInspectorPx(pane[layout.size]))
    observer.observe(pane)
    return () => observer.disconnect()
  }, [pane, layout])
  const measureInspectorPx = () => pane?.[layout.size] ?? 0
  const resize = (nextPx: number) => storeSize(Math.max(layout.minPx, Math.round(nextPx)))
  return (
    <div ref={frameRef} className={styles.split} data-place={layoutName}>
      {/* The list restores its scroll position when it mounts, so it waits for its final height. */}
      <div className={styles.list} onKeyDown={onListKeyDown}>
        {(isMeasured || !opensWithInspector) && list}
      </div>
      {inspector !== null && (
        <>
          <div
            role="separator"
            aria-orientation={layout.orientation}
            aria-label={layout.label}
            aria-valuenow={storedSizePx ?? inspectorPx}
            tabIndex={0}
            className={styles.edge}
            onPointerDown={event => {
              const startPx = measureInspectorPx()
              followDrag(event, moved => resize(startPx - moved[layout.axis]))
            }}
            onKeyDown={event => {
              const step = layout.keys[event.key]
              if (step !== undefined) resize(measureInspectorPx() + step)
            }}
          />
          <div ref={setPane} className={styles.inspector} style={storedSizePx === null ? {} : { flexBasis: storedSizePx }}>
            {inspector}
          </div>
        </>
      )}
    </div>
  )
}

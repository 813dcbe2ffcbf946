import { useState, type ReactNode } from 'react'
import { useRemembered } from '../../preferences/use-remembered.ts'
import { followDrag } from '../../widgets/input/follow-drag.ts'
import { useWidth, useWindowHeight } from '../../widgets/layout/use-width.ts'
import { texts } from '../texts.ts'
import styles from './topic-page.module.css'

const besideFromPx = 1_000
/** In a lower window, as at 200% zoom, an inspector below the list would have room for only a few lines. */
const belowFromHeightPx = 560
const besideAtLeastPx = 640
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

/** A list with the inspector on its right, or below it in a narrow window. The edge between them can be dragged. */
export function InspectorSplit({ list, inspector }: { readonly list: ReactNode; readonly inspector: ReactNode | null }) {
  const [frame, widthPx] = useWidth()
  const isLow = useWindowHeight() < belowFromHeightPx
  const layoutName = widthPx > 0 && widthPx < (isLow ? besideAtLeastPx : besideFromPx) ? 'below' : 'beside'
  const layout = layouts[layoutName]
  const [chosenWidthPx, keepWidth] = useRemembered<number | null>(layouts.beside.storageKey, null, isSize)
  const [chosenHeightPx, keepHeight] = useRemembered<number | null>(layouts.below.storageKey, null, isSize)
  const [chosenPx, keep] = layoutName === 'beside' ? [chosenWidthPx, keepWidth] : [chosenHeightPx, keepHeight]
  const [pane, setPane] = useState<HTMLDivElement | null>(null)
  const sizeNow = () => pane?.[layout.size] ?? 0
  const resize = (nextPx: number) => keep(Math.max(layout.minPx, Math.round(nextPx)))
  return (
    <div ref={frame} className={styles.split} data-place={layoutName}>
      <div className={styles.list}>{list}</div>
      {inspector !== null && (
        <>
          <div
            role="separator"
            aria-orientation={layout.orientation}
            aria-label={layout.label}
            aria-valuenow={chosenPx ?? sizeNow()}
            tabIndex={0}
            className={styles.edge}
            onPointerDown={event => {
              const startPx = sizeNow()
              followDrag(event, moved => resize(startPx - moved[layout.axis]))
            }}
            onKeyDown={event => {
              const step = layout.keys[event.key]
              if (step !== undefined) resize(sizeNow() + step)
            }}
          />
          <div ref={setPane} className={styles.inspector} style={chosenPx === null ? {} : { flexBasis: chosenPx }}>
            {inspector}
          </div>
        </>
      )}
    </div>
  )
}

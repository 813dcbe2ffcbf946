import { useCallback, useLayoutEffect, useMemo, useRef, useState, type KeyboardEvent, type ReactNode } from 'react'
import type { KeyRow } from '../../../../src-main/contract/views/keys.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { ContextMenu, type MenuEntry } from '../../../widgets/controls/menu.tsx'
import { RowLine, type LineActions } from '../../../widgets/table/row-line.tsx'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { TableHead } from '../../../widgets/table/table-head.tsx'
import { keyTarget } from '../../../widgets/table/table-rows.tsx'
import table from '../../../widgets/table/table.module.css'
import type { ColumnChoice } from '../../../widgets/table/use-column-layout.ts'
import { useRowHeight } from '../../../widgets/table/use-row-height.ts'
import { revealingTop, rowsInView } from '../grid/scroll-position.ts'
import type { KeyList } from './use-key-rows.ts'
import { texts } from './texts.ts'
import styles from '../grid/grid.module.css'

interface KeyGridProps {
  /** The total number of keys, and the loaded rows by index. */
  readonly list: KeyList | null
  /** The visible columns and their widths. */
  readonly choice: ColumnChoice<KeyRow>
  readonly sorting: Sorting
  readonly onSort: (column: string) => void
  readonly isBusy: boolean
  readonly onSelect: (row: KeyRow) => void
  readonly rowMenu: (row: KeyRow) => readonly MenuEntry[]
  /** Reports which rows are on screen, so that the parent can load them. */
  readonly onScroll: (firstRow: number, rowsVisible: number) => void
  /** Shown if there are no rows. */
  readonly empty: ReactNode
}

/** A virtualized table of a topic's keys, up to a million. Only the rows near the screen are loaded; the others stay blank. */
export function KeyGrid(props: KeyGridProps) {
  const { list, choice } = props
  const [selectedIndex, setSelectedIndex] = useState<number | null>(null)
  const total = list?.total ?? 0
  const rowHeightPx = useRowHeight()
  const [gridRef, viewport] = useViewport(total, rowHeightPx, props.onScroll)
  const latest = useLatestValue(props)
  const actions = useMemo((): LineActions<KeyRow> => {
    const activate = (index: number) => {
      const row = latest.current.list?.rows.get(index)
      if (row === undefined) return
      setSelectedIndex(index)
      latest.current.onSelect(row)
    }
    // Rows of this table cannot be opened, and have no checkbox to mark them.
    return { activate, click: activate, open: () => undefined, mark: () => undefined }
  }, [latest])
  const onKeyDown = (event: KeyboardEvent) => {
    const rowsPerPage = Math.max(1, viewport.rowsVisible - 2)
    // `keyTarget` returns the row that a navigation key moves to. Without a selection, it starts above the first row.
    const targetIndex = keyTarget(event.key, selectedIndex ?? -1, rowsPerPage, total)
    if (targetIndex === undefined) return
    event.preventDefault()
    const index = Math.max(0, Math.min(total - 1, targetIndex))
    viewport.reveal(index)
    actions.activate(index)
  }
  const selected = selectedIndex === null ? undefined : list?.rows.get(selectedIndex)
  return (
    <div className={styles.gridFrame}>
      <ContextMenu entries={() => (selected === undefined ? [] : props.rowMenu(selected))}>
        <div
          ref={gridRef}
          role="grid"
          aria-label={texts.name}
          aria-busy={props.isBusy}
          aria-rowcount={total + 1}
          tabIndex={0}
          className={styles.grid}
          onKeyDown={onKeyDown}
          onScroll={viewport.measure}
        >
          <TableHead {...choice} columns={choice.shown} sorting={props.sorting} onSort={props.onSort} onResize={choice.resize} />
          <div role="rowgroup" className={table.body} style={{ height: total * rowHeightPx }}>
            {listRowIndexes(viewport).map(index => {
              const row = list?.rows.get(index)
              return row === undefined ? null : (
                <RowLine
                  key={index}
                  rowKey={String(index)}
                  row={row}
                  index={index}
                  top={index * rowHeightPx}
                  template={choice.template}
                  columns={choice.shown}
                  isSelected={index === selectedIndex}
                  isMarked={undefined}
                  isGrid
                  actions={actions}
                />
              )
            })}
          </div>
        </div>
      </ContextMenu>
      {total === 0 && <div className={styles.nothing}>{props.empty}</div>}
    </div>
  )
}

const listRowIndexes = ({ from, to }: { readonly from: number; readonly to: number }): readonly number[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index)

/** Tracks the grid's scroll position and height. Returns the rows to draw (`from`, `to`), and `reveal`, which scrolls a row into view. */
function useViewport(rows: number, rowHeightPx: number, onScroll: KeyGridProps['onScroll']) {
  const gridRef = useRef<HTMLDivElement>(null)
  const [size, setSize] = useState({ topPx: 0, heightPx: 600 })
  const latest = useLatestValue({ onScroll, rowHeightPx })
  const measure = useCallback(() => {
    const element = gridRef.current
    // A hidden tab has no height, so its last measured size is kept.
    if (element === null || element.clientHeight === 0) return
    const next = { topPx: element.scrollTop, heightPx: element.clientHeight }
    setSize(previous => (previous.topPx === next.topPx && previous.heightPx === next.heightPx ? previous : next))
    const rowPx = latest.current.rowHeightPx
    latest.current.onScroll(Math.floor(next.topPx / rowPx), Math.ceil(next.heightPx / rowPx))
  }, [latest])
  useLayoutEffect(() => {
    const element = gridRef.current
    if (element === null) return undefined
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    return () => observer.disconnect()
  }, [measure])
  const reveal = (index: number) => {
    const element = gridRef.current
    if (element !== null) element.scrollTop = revealingTop(index, rowHeightPx, element.scrollTop, element.clientHeight)
  }
  return [gridRef, { ...rowsInView({ ...size, rowHeightPx, rowCount: rows }), measure, reveal }] as const
}

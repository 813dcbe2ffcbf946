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
  readonly list: KeyList | null
  readonly choice: ColumnChoice<KeyRow>
  readonly sorting: Sorting
  readonly onSort: (column: string) => void
  readonly isBusy: boolean
  readonly onSelect: (row: KeyRow) => void
  readonly rowMenu: (row: KeyRow) => readonly MenuEntry[]
  /** Receives the rows on screen. */
  readonly onScroll: (firstRow: number, rowsVisible: number) => void
  /** Shown if there are no rows. */
  readonly empty: ReactNode
}

/** A list of up to a million keys. Only the rows around those on screen are loaded; the others are empty lines until then. */
export function KeyGrid(props: KeyGridProps) {
  const { list, choice } = props
  const [selectedAt, setSelectedAt] = useState<number | null>(null)
  const total = list?.total ?? 0
  const rowHeightPx = useRowHeight()
  const [frame, view] = useView(total, rowHeightPx, props.onScroll)
  const latest = useLatestValue(props)
  const actions = useMemo((): LineActions<KeyRow> => {
    const activate = (index: number) => {
      const row = latest.current.list?.rows.get(index)
      if (row === undefined) return
      setSelectedAt(index)
      latest.current.onSelect(row)
    }
    return { activate, click: activate, open: () => undefined, mark: () => undefined }
  }, [latest])
  const onKeyDown = (event: KeyboardEvent) => {
    const target = keyTarget(event.key, selectedAt ?? -1, Math.max(1, view.rowsVisible - 2), total)
    if (target === undefined) return
    event.preventDefault()
    const index = Math.max(0, Math.min(total - 1, target))
    view.reveal(index)
    actions.activate(index)
  }
  const selected = selectedAt === null ? undefined : list?.rows.get(selectedAt)
  return (
    <div className={styles.gridFrame}>
      <ContextMenu entries={() => (selected === undefined ? [] : props.rowMenu(selected))}>
        <div
          ref={frame}
          role="grid"
          aria-label={texts.name}
          aria-busy={props.isBusy}
          aria-rowcount={total + 1}
          tabIndex={0}
          className={styles.grid}
          onKeyDown={onKeyDown}
          onScroll={view.measure}
        >
          <TableHead {...choice} columns={choice.shown} sorting={props.sorting} onSort={props.onSort} onResize={choice.resize} />
          <div role="rowgroup" className={table.body} style={{ height: total * rowHeightPx }}>
            {listIndexes(view).map(index => {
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
                  isSelected={index === selectedAt}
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

const listIndexes = ({ from, to }: { readonly from: number; readonly to: number }): readonly number[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, index) => from + index)

/** The rows on screen. */
function useView(rows: number, rowHeightPx: number, onScroll: KeyGridProps['onScroll']) {
  const frame = useRef<HTMLDivElement>(null)
  const [size, setSize] = useState({ topPx: 0, heightPx: 600 })
  const latest = useLatestValue({ onScroll, rowHeightPx })
  const measure = useCallback(() => {
    const element = frame.current
    // A hidden tab has no height, so its last measured size is kept.
    if (element === null || element.clientHeight === 0) return
    const next = { topPx: element.scrollTop, heightPx: element.clientHeight }
    setSize(known => (known.topPx === next.topPx && known.heightPx === next.heightPx ? known : next))
    const rowPx = latest.current.rowHeightPx
    latest.current.onScroll(Math.floor(next.topPx / rowPx), Math.ceil(next.heightPx / rowPx))
  }, [latest])
  useLayoutEffect(() => {
    const element = frame.current
    if (element === null) return undefined
    const observer = new ResizeObserver(measure)
    observer.observe(element)
    return () => observer.disconnect()
  }, [measure])
  const reveal = (index: number) => {
    const element = frame.current
    if (element !== null) element.scrollTop = revealingTop(index, rowHeightPx, element.scrollTop, element.clientHeight)
  }
  return [frame, { ...rowsInView({ ...size, rowHeightPx, rowCount: rows }), measure, reveal }] as const
}

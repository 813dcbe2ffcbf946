import {
  useEffect,
  useMemo,
  useRef,
  useState,
  type KeyboardEvent,
  type MouseEvent as ReactMouseEvent,
  type ReactNode,
  type RefObject,
} from 'react'
import { useVirtualizer } from '@tanstack/react-virtual'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { classes } from '../classes.ts'
import { ContextMenu, type MenuEntry } from '../controls/menu.tsx'
import { copyEntries } from './copy-rows.ts'
import type { Sorting } from './sort-and-filter.ts'
import { marksAfterClick, marksOfAll, toggledMark, type RowMarks } from './row-marks.ts'
import { RowLine, type LineActions } from './row-line.tsx'
import { TableHead } from './table-head.tsx'
import type { ColumnChoice } from './use-column-layout.ts'
import { useRowHeight } from './use-row-height.ts'
import styles from './table.module.css'
import { texts } from '../texts.ts'

/** The props of a `DataTable` that concern its rows. */
export interface RowOptions<Row> {
  /** The accessible name, such as `Topics`. */
  readonly name: string
  /** What a row is, for the count, such as `topic`. */
  readonly rowNoun: string
  readonly rows: readonly Row[]
  readonly rowKey: (row: Row) => string
  /** Called with the rows that are scrolled into view, whenever they change. */
  readonly onVisibleRows?: (rows: readonly Row[]) => void
  /** Called for Enter and double click. */
  readonly onOpen?: (row: Row) => void
  readonly selectedKey?: string | null
  readonly onSelect?: (row: Row) => void
  /** The row that a link refers to. It becomes the active row when this changes. */
  readonly highlightedKey?: string | undefined
  readonly rowMenu?: (row: Row) => readonly MenuEntry[]
  /** Allows several rows to be marked: with a checkbox, Space, Ctrl or Shift with a click, and Ctrl+A. */
  readonly marks?: RowMarks
  /** Sizes the table to its rows and omits the toolbar. For short tables within a page, of a few hundred rows at most. */
  readonly isFitted?: boolean
}

export interface TableRowsProps<Row> extends RowOptions<Row> {
  readonly choice: ColumnChoice<Row>
  readonly sorting: Sorting | null
  readonly onSort: (column: string) => void
  /** Shown if no row matches the filter. */
  readonly nothing: string
}

export const markTrackPx = 30

/** Renders only the rows on screen. The arrow keys, Home, End and the page keys move the active row, Enter opens it. */
export function TableRows<Row>(props: TableRowsProps<Row>) {
  const { rows, rowKey, choice, marks } = props
  const viewport = useRef<HTMLDivElement>(null)
  const rowHeightPx = useRowHeight()
  const virtual = useVirtualRows(props, viewport, rowHeightPx)
  const { selectedKey, actions, onKeyDown } = useActiveRow(props, {
    scrollTo: index => virtual.scrollToIndex(index),
    pageRows: () => Math.max(1, Math.floor((viewport.current?.clientHeight ?? 0) / rowHeightPx) - 2),
  })
  const isGrid = props.onOpen !== undefined || props.onSelect !== undefined
  const lead = useMemo(
    () => (props.marks === undefined ? undefined : <SelectAllCheckbox {...props} marks={props.marks} />),
    [props],
  )
  const template = marks === undefined ? choice.template : `${markTrackPx}px ${choice.template}`
  return (
    <div
      ref={viewport}
      role={isGrid ? 'grid' : 'table'}
      aria-label={props.name}
      aria-rowcount={rows.length + 1}
      {...(marks === undefined ? {} : { 'aria-multiselectable': true })}
      tabIndex={0}
      className={classes(styles.viewport, props.isFitted === true && styles.fitted, styles.focused)}
      onKeyDown={onKeyDown}
    >
      <TableHead
        layout={choice.layout}
        template={template}
        columns={choice.shown}
        sorting={props.sorting}
        onSort={props.onSort}
        onResize={choice.resize}
        lead={lead}
      />
      <RowMenu {...props} selectedKey={selectedKey} heightPx={virtual.getTotalSize()}>
        {virtual.getVirtualItems().map(item => {
          const row = rows[item.index] as Row
          const key = rowKey(row)
          return (
            <RowLine
              key={key}
              rowKey={key}
              row={row}
              index={item.index}
              top={item.start}
              template={template}
              columns={choice.shown}
              isSelected={key === selectedKey}
              isMarked={marks?.keys.has(key)}
              isGrid={isGrid}
              actions={actions}
            />
          )
        })}
      </RowMenu>
      {rows.length === 0 && (
        <p className="muted" style={{ padding: 16 }}>
          {props.nothing}
        </p>
      )}
    </div>
  )
}

function useVirtualRows<Row>(
  { rows, onVisibleRows }: TableRowsProps<Row>,
  viewport: RefObject<HTMLElement | null>,
  rowHeightPx: number,
) {
  const virtual = useVirtualizer({
    count: rows.length,
    getScrollElement: () => viewport.current,
    estimateSize: () => rowHeightPx,
    overscan: 12,
  })
  useEffect(() => virtual.measure(), [rowHeightPx, virtual])
  const { startIndex = 0, endIndex = -1 } = virtual.calculateRange() ?? {}
  useEffect(() => onVisibleRows?.(rows.slice(startIndex, endIndex + 1)), [rows, startIndex, endIndex, onVisibleRows])
  return virtual
}

interface Viewport {
  readonly scrollTo: (index: number) => void
  readonly pageRows: () => number
}

/** Keeps track of the active row, and handles keys and clicks. */
function useActiveRow<Row>(props: TableRowsProps<Row>, scroller: Viewport) {
  const [activeKey, setActiveKey] = useState<string | null>(null)
  const { rows, rowKey, highlightedKey } = props
  const selectedKey = props.selectedKey === undefined ? activeKey : props.selectedKey
  const latest = useLatestValue({ props, scroller, selectedKey })
  useEffect(() => {
    if (highlightedKey === undefined) return
    setActiveKey(highlightedKey)
    const { props: now, scroller: list } = latest.current
    const index = now.rows.findIndex(row => now.rowKey(row) === highlightedKey)
    if (index >= 0) list.scrollTo(index)
  }, [highlightedKey, latest])
  const actions = useMemo((): LineActions<Row> => {
    const now = () => latest.current.props
    const keys = () => now().rows.map(now().rowKey)
    return {
      activate(at) {
        const index = Math.max(0, Math.min(now().rows.length - 1, at))
        const row = now().rows[index]
        if (row === undefined) return
        setActiveKey(now().rowKey(row))
        now().onSelect?.(row)
        latest.current.scroller.scrollTo(index)
      },
      click(index, event: ReactMouseEvent) {
        const { marks } = now()
        if (marks !== undefined && (event.shiftKey || event.ctrlKey || event.metaKey)) {
          const shown = keys()
          const from = shown.indexOf(latest.current.selectedKey ?? '')
          marks.onChange(marksAfterClick(marks.keys, shown, { from, to: index, isRange: event.shiftKey }))
        }
        actions.activate(index)
      },
      open: row => now().onOpen?.(row),
      mark(row) {
        const { marks } = now()
        marks?.onChange(toggledMark(marks.keys, now().rowKey(row)))
      },
    }
  }, [latest])
  const onKeyDown = (event: KeyboardEvent) => {
    // React also bubbles key events from the row's menu, which is rendered in a portal.
    if (!event.currentTarget.contains(event.target as Node)) return
    // Leave Enter to a button or link in the row that has the focus.
    if (event.key === 'Enter' && (event.target as Element).closest('button, a') !== null) return
    const activeAt = rows.findIndex(row => rowKey(row) === selectedKey)
    const row = rows[activeAt]
    const target = keyTarget(event.key, activeAt, scroller.pageRows(), rows.length)
    // Space and Ctrl+A mark rows only while the table itself has the focus, not a control in a row.
    const marks = event.target === event.currentTarget ? props.marks : undefined
    const isMenuKey = event.key === 'ContextMenu' || (event.key === 'F10' && event.shiftKey)
    const isSelectAllKey = event.key === 'a' && (event.ctrlKey || event.metaKey)
    if (target !== undefined) actions.activate(target)
    else if (event.key === 'Enter' && row !== undefined) props.onOpen?.(row)
    else if (isMenuKey && row !== undefined) openMenu(event.currentTarget)
    else if (event.key === ' ' && row !== undefined && marks !== undefined) actions.mark(row)
    else if (isSelectAllKey && marks !== undefined) marks.onChange(marksOfAll(marks.keys, rows.map(rowKey)))
    else return
    event.preventDefault()
  }
  return { selectedKey, actions, onKeyDown }
}

interface RowMenuProps<Row> extends TableRowsProps<Row> {
  readonly selectedKey: string | null
  readonly heightPx: number
  readonly children: ReactNode
}

/** The rows with one context menu for the active row. A right click makes its row active first. */
function RowMenu<Row>({ rows, rowKey, rowMenu, selectedKey, heightPx, choice, isFitted, children }: RowMenuProps<Row>) {
  const clicked = useRef<string | undefined>(undefined)
  const remember = ({ target }: ReactMouseEvent) => {
    clicked.current = (target as Element).closest('[data-column]')?.getAttribute('data-column') ?? undefined
  }
  const entries = (): readonly MenuEntry[] => {
    const row = rows.find(one => rowKey(one) === selectedKey)
    if (row === undefined) return []
    const own = rowMenu?.(row) ?? []
    const column = choice.shown.find(({ id }) => id === clicked.current)
    const copies = copyEntries({ row, column, rows, columns: choice.shown, hasNoTools: isFitted === true })
    return own.length === 0 ? copies : [...own, { kind: 'separator' }, ...copies]
  }
  return (
    <ContextMenu entries={entries}>
      <div className={styles.body} role="rowgroup" style={{ height: heightPx }} onContextMenuCapture={remember}>
        {children}
      </div>
    </ContextMenu>
  )
}

/** Marks all rows that match the filter, or none. */
function SelectAllCheckbox<Row>({ rowNoun, rows, rowKey, marks }: TableRowsProps<Row> & { readonly marks: RowMarks }) {
  const isAll = rows.length > 0 && marks.keys.size >= rows.length
  return (
    <input
      type="checkbox"
      tabIndex={-1}
      aria-label={texts.table.selectAll(rowNoun)}
      checked={isAll}
      ref={box => {
        if (box !== null) box.indeterminate = !isAll && marks.keys.size > 0
      }}
      onChange={() => marks.onChange(isAll ? new Set() : marksOfAll(marks.keys, rows.map(rowKey)))}
    />
  )
}

/** Opens the menu as a right click on the active row would. */
function openMenu(list: Element): void {
  const line = list.querySelector('[data-active="true"]')
  const { left, bottom } = line?.getBoundingClientRect() ?? { left: 0, bottom: 0 }
  line?.dispatchEvent(
    new MouseEvent('contextmenu', { bubbles: true, cancelable: true, clientX: left + menuInsetPx, clientY: bottom }),
  )
}
const menuInsetPx = 40

/** The row that a key moves to, or undefined for other keys. */
export function keyTarget(key: string, at: number, page: number, count: number): number | undefined {
  switch (key) {
    case 'ArrowDown':
      return at + 1
    case 'ArrowUp':
      return Math.max(0, at - 1)
    case 'PageDown':
      return at + page
    case 'PageUp':
      return Math.max(0, at - page)
    case 'Home':
      return 0
    case 'End':
      return count - 1
    default:
      return undefined
  }
}

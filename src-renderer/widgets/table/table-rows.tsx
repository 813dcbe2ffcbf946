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

/**
 * The rows of a `DataTable`. One row is active (`selectedKey`): it has the keyboard cursor and the context menu. Independently of
 * that, any number of rows can be marked with their checkboxes, for an action on all of them.
 */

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
  /** Which columns are shown, and how wide they are. Its `template` is the CSS grid template of a row. */
  readonly choice: ColumnChoice<Row>
  readonly sorting: Sorting | null
  readonly onSort: (column: string) => void
  /** Shown if no row matches the filter. */
  readonly nothing: string
}

export const checkboxColumnPx = 30
/** Page Up and Page Down move by the table's height minus this many rows. */
const pageOverlapRows = 2

/** Renders only the rows on screen. The arrow keys, Home, End and the page keys move the active row, Enter opens it. */
export function TableRows<Row>(props: TableRowsProps<Row>) {
  const { rows, rowKey, choice, marks } = props
  const viewport = useRef<HTMLDivElement>(null)
  const rowHeightPx = useRowHeight()
  const virtualizer = useVirtualRows(props, viewport, rowHeightPx)
  const { selectedKey, actions, onKeyDown } = useActiveRow(props, {
    scrollTo: index => virtualizer.scrollToIndex(index),
    pageRows: () => Math.max(1, Math.floor((viewport.current?.clientHeight ?? 0) / rowHeightPx) - pageOverlapRows),
  })
  // ARIA calls an interactive table a grid.
  const isGrid = props.onOpen !== undefined || props.onSelect !== undefined
  const selectAllCheckbox = useMemo(
    () => (props.marks === undefined ? undefined : <SelectAllCheckbox {...props} marks={props.marks} />),
    [props],
  )
  const gridTemplate = marks === undefined ? choice.template : `${checkboxColumnPx}px ${choice.template}`
  return (
    <div
      ref={viewport}
      role={isGrid ? 'grid' : 'table'}
      aria-label={props.name}
      // The count includes the header row.
      aria-rowcount={rows.length + 1}
      {...(marks === undefined ? {} : { 'aria-multiselectable': true })}
      tabIndex={0}
      className={classes(styles.viewport, props.isFitted === true && styles.fitted, styles.focused)}
      onKeyDown={onKeyDown}
    >
      <TableHead
        layout={choice.layout}
        template={gridTemplate}
        columns={choice.shown}
        sorting={props.sorting}
        onSort={props.onSort}
        onResize={choice.resize}
        lead={selectAllCheckbox}
      />
      <RowMenu {...props} selectedKey={selectedKey} heightPx={virtualizer.getTotalSize()}>
        {virtualizer.getVirtualItems().map(item => {
          const row = rows[item.index] as Row
          const key = rowKey(row)
          return (
            <RowLine
              key={key}
              rowKey={key}
              row={row}
              index={item.index}
              top={item.start}
              template={gridTemplate}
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
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => viewport.current,
    estimateSize: () => rowHeightPx,
    overscan: 12,
  })
  useEffect(() => virtualizer.measure(), [rowHeightPx, virtualizer])
  // `endIndex` is inclusive, so the defaults make an empty range.
  const { startIndex = 0, endIndex = -1 } = virtualizer.calculateRange() ?? {}
  useEffect(() => onVisibleRows?.(rows.slice(startIndex, endIndex + 1)), [rows, startIndex, endIndex, onVisibleRows])
  return virtualizer
}

interface Scroller {
  readonly scrollTo: (index: number) => void
  readonly pageRows: () => number
}

/** Keeps track of the active row, and handles keys and clicks. */
function useActiveRow<Row>(props: TableRowsProps<Row>, scroller: Scroller) {
  // The table keeps the active row itself, unless the parent controls it with `props.selectedKey`.
  const [uncontrolledKey, setUncontrolledKey] = useState<string | null>(null)
  const { highlightedKey } = props
  const selectedKey = props.selectedKey === undefined ? uncontrolledKey : props.selectedKey
  const latest = useLatestValue({ props, scroller, selectedKey })
  useEffect(() => {
    if (highlightedKey === undefined) return
    setUncontrolledKey(highlightedKey)
    const latestProps = latest.current.props
    const index = latestProps.rows.findIndex(row => latestProps.rowKey(row) === highlightedKey)
    if (index >= 0) latest.current.scroller.scrollTo(index)
  }, [highlightedKey, latest])
  const actions = useMemo(() => createRowActions(latest, setUncontrolledKey), [latest])
  const onKeyDown = (event: KeyboardEvent) => handleKey(event, { props, scroller, selectedKey }, actions)
  return { selectedKey, actions, onKeyDown }
}

interface TableState<Row> {
  readonly props: TableRowsProps<Row>
  readonly scroller: Scroller
  readonly selectedKey: string | null
}

/** The actions read the latest state when they run, so that they can keep their identity and don't re-render the rows. */
function createRowActions<Row>(
  latest: { readonly current: TableState<Row> },
  setActiveKey: (key: string) => void,
): LineActions<Row> {
  const activate = (requestedIndex: number) => {
    const { rows, rowKey, onSelect } = latest.current.props
    const index = Math.max(0, Math.min(rows.length - 1, requestedIndex))
    const row = rows[index]
    if (row === undefined) return
    setActiveKey(rowKey(row))
    onSelect?.(row)
    latest.current.scroller.scrollTo(index)
  }
  return {
    activate,
    click(index, event: ReactMouseEvent) {
      const { rows, rowKey, marks } = latest.current.props
      if (marks !== undefined && (event.shiftKey || event.ctrlKey || event.metaKey)) {
        const rowKeys = rows.map(rowKey)
        const activeIndex = rowKeys.indexOf(latest.current.selectedKey ?? '')
        marks.onChange(marksAfterClick(marks.keys, rowKeys, { from: activeIndex, to: index, isRange: event.shiftKey }))
      }
      activate(index)
    },
    open: row => latest.current.props.onOpen?.(row),
    mark(row) {
      const { rowKey, marks } = latest.current.props
      marks?.onChange(toggledMark(marks.keys, rowKey(row)))
    },
  }
}

function handleKey<Row>(
  event: KeyboardEvent,
  { props, scroller, selectedKey }: TableState<Row>,
  actions: LineActions<Row>,
): void {
  // React also bubbles key events from the row's menu, which is rendered in a portal.
  if (!event.currentTarget.contains(event.target as Node)) return
  // Leave Enter to a button or link in the row that has the focus.
  if (event.key === 'Enter' && (event.target as Element).closest('button, a') !== null) return
  const { rows, rowKey } = props
  const activeRowIndex = rows.findIndex(row => rowKey(row) === selectedKey)
  const row = rows[activeRowIndex]
  const targetIndex = keyTarget(event.key, activeRowIndex, scroller.pageRows(), rows.length)
  // Space and Ctrl+A mark rows only while the table itself has the focus, not a control in a row.
  const marks = event.target === event.currentTarget ? props.marks : undefined
  const isMenuKey = event.key === 'ContextMenu' || (event.key === 'F10' && event.shiftKey)
  const isSelectAllKey = event.key === 'a' && (event.ctrlKey || event.metaKey)
  if (targetIndex !== undefined) actions.activate(targetIndex)
  else if (event.key === 'Enter' && row !== undefined) props.onOpen?.(row)
  else if (isMenuKey && row !== undefined) openMenu(event.currentTarget)
  else if (event.key === ' ' && row !== undefined && marks !== undefined) actions.mark(row)
  else if (isSelectAllKey && marks !== undefined) marks.onChange(marksOfAll(marks.keys, rows.map(rowKey)))
  else return
  event.preventDefault()
}

interface RowMenuProps<Row> extends TableRowsProps<Row> {
  readonly selectedKey: string | null
  readonly heightPx: number
  readonly children: ReactNode
}

/** The rows with one context menu for the active row. A right click makes its row active first. */
function RowMenu<Row>({ rows, rowKey, rowMenu, selectedKey, heightPx, choice, isFitted, children }: RowMenuProps<Row>) {
  const clickedColumnId = useRef<string | undefined>(undefined)
  const rememberClickedColumn = ({ target }: ReactMouseEvent) => {
    clickedColumnId.current = (target as Element).closest('[data-column]')?.getAttribute('data-column') ?? undefined
  }
  const entries = (): readonly MenuEntry[] => {
    const row = rows.find(candidate => rowKey(candidate) === selectedKey)
    if (row === undefined) return []
    const rowEntries = rowMenu?.(row) ?? []
    const column = choice.shown.find(({ id }) => id === clickedColumnId.current)
    const copyCommands = copyEntries({ row, column, rows, columns: choice.shown, hasNoTools: isFitted === true })
    return rowEntries.length === 0 ? copyCommands : [...rowEntries, { kind: 'separator' }, ...copyCommands]
  }
  return (
    <ContextMenu entries={entries}>
      <div className={styles.body} role="rowgroup" style={{ height: heightPx }} onContextMenuCapture={rememberClickedColumn}>
        {children}
      </div>
    </ContextMenu>
  )
}

/** Marks all rows that match the filter, or none. */
function SelectAllCheckbox<Row>({ rowNoun, rows, rowKey, marks }: TableRowsProps<Row> & { readonly marks: RowMarks }) {
  const areAllMarked = rows.length > 0 && marks.keys.size >= rows.length
  return (
    <input
      type="checkbox"
      tabIndex={-1}
      aria-label={texts.table.selectAll(rowNoun)}
      checked={areAllMarked}
      ref={checkbox => {
        if (checkbox !== null) checkbox.indeterminate = !areAllMarked && marks.keys.size > 0
      }}
      onChange={() => marks.onChange(areAllMarked ? new Set() : marksOfAll(marks.keys, rows.map(rowKey)))}
    />
  )
}

/** Opens the menu as a right click on the active row would. */
function openMenu(table: Element): void {
  const activeRow = table.querySelector('[data-active="true"]')
  const { left, bottom } = activeRow?.getBoundingClientRect() ?? { left: 0, bottom: 0 }
  activeRow?.dispatchEvent(
    new MouseEvent('contextmenu', { bubbles: true, cancelable: true, clientX: left + menuInsetPx, clientY: bottom }),
  )
}
const menuInsetPx = 40

/** The row that a key moves to, or undefined for other keys. */
export function keyTarget(key: string, activeIndex: number, pageRows: number, rowCount: number): number | undefined {
  switch (key) {
    case 'ArrowDown':
      return activeIndex + 1
    case 'ArrowUp':
      return Math.max(0, activeIndex - 1)
    case 'PageDown':
      return activeIndex + pageRows
    case 'PageUp':
      return Math.max(0, activeIndex - pageRows)
    case 'Home':
      return 0
    case 'End':
      return rowCount - 1
    default:
      return undefined
  }
}

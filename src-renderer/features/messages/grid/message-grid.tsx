import {
  useCallback,
  useContext,
  useEffect,
  useLayoutEffect,
  useMemo,
  useRef,
  useState,
  type MouseEvent,
  type ReactNode,
} from 'react'
import { ArrowDown, ArrowUp } from 'lucide-react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { useMonacoPreload } from '../../../editor/monaco.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { ContextMenu, type MenuEntry } from '../../../widgets/controls/menu.tsx'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import { TableHead } from '../../../widgets/table/table-head.tsx'
import type { ColumnChoice } from '../../../widgets/table/use-column-layout.ts'
import { useRowHeight } from '../../../widgets/table/use-row-height.ts'
import { ReportTimesInView } from './list-frame.ts'
import { isRecordLine, type Line, lineKey, type ListLines } from './list-lines.ts'
import { findContextRowToReveal } from './scroll-position.ts'
import { DividerRow, MessageRow, type MessageRowProps, type RowPart } from './message-row.tsx'
import { rowKey } from '../reading/row-window.ts'
import { useSameContent } from './columns/use-message-columns.ts'
import { useMessageRowNavigation } from './use-row-navigation.ts'
import type { SelectHow } from './use-row-selection.ts'
import { useScrollWindow, type ScrollView } from './use-scroll-window.ts'
import { texts } from '../texts.ts'
import table from '../../../widgets/table/table.module.css'
import styles from './grid.module.css'

const words = texts.grid

/** The "start" and "end" of the list always refer to `lines`. With `isNewestFirst`, they are drawn in reverse, with the end on top. */
export interface MessageGridProps extends ListLines {
  /** A running number for `lines[0]`: it drops by 50 when 50 rows are prepended. The grid uses it to keep its scroll position. */
  readonly firstIndex: number
  /** The visible columns and their widths. */
  readonly columns: ColumnChoice<RecordRow>
  /** The row from which the arrow keys move. */
  readonly selectedKey: string | null
  /** All selected rows. Null unless the user has selected rows with Shift or Ctrl. */
  readonly selectedKeys: ReadonlySet<string> | null
  /** The rows marked for comparison. */
  readonly markedKeys: ReadonlySet<string>
  /** Null if the rows are in the order of their arrival. */
  readonly sorting: Sorting | null
  /** The newest record is the first row on screen. */
  readonly isNewestFirst: boolean
  readonly onSort: (column: string) => void
  readonly headerMenu: (column: string) => readonly MenuEntry[]
  /** The initial scroll position: the start, the end, or a row index. */
  readonly opensAt: 'start' | 'end' | number
  /** Whether the list stays at the end when rows are added. */
  readonly staysAtEnd: boolean
  readonly isBusy: boolean
  /** Shown if there are no rows. */
  readonly empty: ReactNode
  readonly onSelect: (row: RecordRow, how: SelectHow) => void
  readonly onSelectAll: () => void
  readonly onClearSelection: () => void
  /** Called while an edge of the list is near, to load more rows there. */
  readonly onNearStart: () => void
  readonly onNearEnd: () => void
  /** Called for Ctrl+Home and Ctrl+End, since the first and last row of the topic may not be loaded. */
  readonly onJump: (to: 'start' | 'end') => void
  /** Returns the context menu of a row. `part` is the cell under the pointer. */
  readonly rowMenu: (row: RecordRow, part: RowPart | null) => readonly MenuEntry[]
  /** Called when the user scrolls away from the end, or back to it. */
  readonly onScrolledAway: () => void
  readonly onScrolledToEnd: () => void
  /** Called regularly while the end is not on screen. */
  readonly onFarFromEnd: () => void
  /** Receives the first visible row, and the share of it that is scrolled out of view. */
  readonly onTopRow: (row: Line, hiddenShare: number) => void
  /** New records since the user scrolled away from the end. */
  readonly newCount: number
  /** Called by the button that jumps to the end. If it is null, the button only scrolls to the last loaded row. */
  readonly onJumpToNewest: (() => void) | null
}

/**
 * The table of messages. It renders only the rows on screen, and they don't move when rows are added before them. Clicking a row opens
 * its record in the inspector, a pane beside the table.
 */
export function MessageGrid(props: MessageGridProps) {
  const { lines, columns, selectedKey, isNewestFirst } = props
  const rowHeightPx = useRowHeight()
  const selectedIndex = useMemo(() => findRowIndex(lines, selectedKey), [lines, selectedKey])
  // `view` says which rows are scrolled into view. Its "bottom" is the end of `lines`, even if that is drawn on top.
  const [scrollElement, view] = useScrollWindow({ ...props, rows: lines, rowHeightPx, selectedIndex, isReversed: isNewestFirst })
  const { isAtBottom: isAtEnd, toBottom: scrollToEnd } = view
  // The row and the cell whose context menu was opened last.
  const [menuTarget, setMenuTarget] = useState<{ row: RecordRow; part: RowPart | null } | null>(null)
  // The callbacks are kept in a ref, and `sorting` keeps its identity, so that the header and the rows don't re-render needlessly.
  const actions = useLatestValue({
    sort: props.onSort,
    headerMenu: props.headerMenu,
    select: props.onSelect,
    menu: (row: RecordRow, part: RowPart | null) => {
      props.onSelect(row, 'open')
      setMenuTarget({ row, part })
    },
  })
  const sort = useCallback((column: string) => actions.current.sort(column), [actions])
  const headerMenu = useCallback((column: string) => actions.current.headerMenu(column), [actions])
  const sorting = useSameContent(props.sorting)
  const onKeyDown = useMessageRowNavigation({ ...props, view, selectedIndex, hasMultiSelection: props.selectedKeys !== null })
  useReportVisibleTimes(props, view)
  useRevealContext(props, view)
  // A user who points at the list is likely to open a record soon.
  const prepareInspector = useMonacoPreload(lines.length > 0)
  // The menu key sends its event to the grid, not to a row.
  const targetSelectedRow = (event: MouseEvent) => {
    if ((event.target as Element).closest('[data-divider]') !== null) return event.preventDefault()
    if ((event.target as Element).closest('[role=row]') !== null) return
    const row = lines[selectedIndex ?? -1]
    if (row === undefined || !isRecordLine(row)) event.preventDefault()
    else setMenuTarget({ row, part: null })
  }
  return (
    <div className={styles.gridFrame} onPointerEnter={prepareInspector} onFocus={prepareInspector}>
      <ContextMenu entries={() => (menuTarget === null ? [] : props.rowMenu(menuTarget.row, menuTarget.part))}>
        <div
          ref={scrollElement}
          role="grid"
          aria-label={words.name}
          aria-busy={props.isBusy}
          aria-rowcount={lines.length + 1}
          aria-multiselectable
          tabIndex={0}
          className={styles.grid}
          onKeyDown={onKeyDown}
          onContextMenu={targetSelectedRow}
          onMouseDown={preventTextSelection}
          onScroll={view.onScroll}
        >
          <TableHead
            {...columns}
            columns={columns.shown}
            sorting={sorting}
            menuOf={headerMenu}
            onSort={sort}
            onResize={columns.resize}
          />
          <div role="rowgroup" className={table.body} style={{ height: lines.length * rowHeightPx }}>
            <RowsInView {...props} view={view} selectedIndex={selectedIndex} rowHeightPx={rowHeightPx} actions={actions} />
          </div>
        </div>
      </ContextMenu>
      {lines.length === 0 && <div className={styles.nothing}>{props.empty}</div>}
      {lines.length > 0 && !isAtEnd && !props.staysAtEnd && (
        <EndButton isAbove={isNewestFirst} newCount={props.newCount} onClick={props.onJumpToNewest ?? scrollToEnd} />
      )}
    </div>
  )
}

function findRowIndex(lines: readonly Line[], key: string | null): number | null {
  if (key === null) return null
  const index = lines.findIndex(line => lineKey(line) === key)
  return index < 0 ? null : index
}

/** Prevents a Shift-click, which selects rows, from also selecting text. */
function preventTextSelection(event: MouseEvent<HTMLElement>): void {
  if (!event.shiftKey) return
  event.preventDefault()
  getSelection()?.removeAllRanges()
  event.currentTarget.focus({ preventScroll: true })
}

/** Earlier records are added outside the screen, so this scrolls some into view if the start of the result is visible. */
function useRevealContext({ contextCount, opensAt }: MessageGridProps, view: ScrollView): void {
  const hadContext = useRef(contextCount > 0)
  useLayoutEffect(() => {
    if (contextCount > 0 && !hadContext.current && view.firstVisible <= contextCount)
      view.reveal(findContextRowToReveal(opensAt, contextCount, view.rowsVisible))
    hadContext.current = contextCount > 0
  })
}

/** Tells the surrounding page the time range of the visible rows. It reports null if there are none or they are not sorted by time. */
function useReportVisibleTimes(
  { lines, isNewestFirst, sorting }: MessageGridProps,
  { firstVisible, rowsVisible }: ScrollView,
): void {
  const report = useContext(ReportTimesInView)
  const isByTime = sorting === null || sorting.column === 'time'
  const times = isByTime
    ? lines
        .slice(firstVisible, firstVisible + rowsVisible)
        .filter(isRecordLine)
        .map(row => row.timestampMs)
    : []
  const fromMs = Math.min(...times)
  const toMs = Math.max(...times)
  useEffect(() => {
    // Without any times, the minimum is Infinity.
    const hasTimes = fromMs <= toMs
    report(hasTimes ? { fromMs, toMs, isNewestFirst } : null)
  }, [report, fromMs, toMs, isNewestFirst])
}

interface RowsInViewProps extends MessageGridProps {
  readonly view: ScrollView
  readonly selectedIndex: number | null
  readonly rowHeightPx: number
  readonly actions: MessageRowProps['actions']
}

/** Renders the visible rows in display order, so that screen readers get the same order. */
function RowsInView(props: RowsInViewProps) {
  const { lines, columns, isNewestFirst, selectedKeys, markedKeys, view, selectedIndex, rowHeightPx, actions } = props
  const inView = lines.slice(view.from, view.to).map((line, index) => ({ line, index: view.from + index }))
  return (isNewestFirst ? inView.toReversed() : inView).map(({ line, index }) => {
    const layout = {
      index: isNewestFirst ? lines.length - 1 - index : index,
      px: index * rowHeightPx,
      from: isNewestFirst ? 'bottom' : 'top',
      columns: columns.shown,
    } as const
    if (!isRecordLine(line))
      return (
        <DividerRow key={line.key} {...layout}>
          {line.content}
        </DividerRow>
      )
    return (
      <MessageRow
        key={rowKey(line)}
        {...layout}
        row={line}
        template={columns.template}
        isContext={index < props.contextCount}
        isSelected={selectedKeys?.has(rowKey(line)) ?? index === selectedIndex}
        isMarked={markedKeys.has(rowKey(line))}
        actions={actions}
      />
    )
  })
}

interface EndButtonProps {
  /** The newest record is above the rows on screen. */
  readonly isAbove: boolean
  readonly newCount: number
  readonly onClick: () => void
}

const EndButton = ({ isAbove, newCount, onClick }: EndButtonProps) => (
  <Button
    className={isAbove ? styles.toTop : styles.toEnd}
    title={newCount > 0 ? words.toNewest : words.toLastRow}
    onClick={onClick}
  >
    {isAbove ? <ArrowUp aria-hidden /> : <ArrowDown aria-hidden />} {newCount > 0 ? words.new(newCount) : words.end}
  </Button>
)

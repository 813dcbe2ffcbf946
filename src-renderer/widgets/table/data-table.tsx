import { useEffect, useMemo, useRef, type ReactNode } from 'react'
import * as z from 'zod/mini'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { savedField } from '../../tab-state/tab-state.ts'
import { TextField } from '../controls/fields.tsx'
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'
import { SearchContext, SiblingNames } from '../display/name.tsx'
import { useCommands } from '../input/commands.ts'
import { useWidth } from '../layout/use-width.ts'
import { useViewState } from '../layout/view-state.ts'
import { type Column, estimateNameWidth, listRowNames } from './column.ts'
import { filterRows, sortRows, type Sorting } from './sort-and-filter.ts'
import { TableMenus } from './table-menus.tsx'
import { checkboxColumnPx, type RowOptions, TableRows } from './table-rows.tsx'
import { useColumnLayout, type ColumnChoice } from './use-column-layout.ts'
import styles from './table.module.css'
import { texts } from '../texts.ts'

const words = texts.table
const scrollBarPx = 10

const filterField = savedField('table.filter', z.string(), '')
const sortingField = savedField('table.sorting', z.nullable(z.object({ column: z.string(), descending: z.boolean() })), null)

export interface DataTableProps<Row> extends RowOptions<Row> {
  readonly columns: readonly Column<Row>[]
  /** The preferences store the column layout under this key. Lists with the same key share it. */
  readonly storageKey: string
  readonly initialSorting?: Sorting
  /** Called when the user sorts by a column, or that sorting is restored, for tables that load their values lazily. */
  readonly onSort?: (column: string) => void
  /** Shown if there are no rows at all, as opposed to none that match the filter. */
  readonly empty: ReactNode
  /** Lets the page control the filter text. Without it, the table keeps the text itself. */
  readonly filter?: readonly [text: string, onChange: (text: string) => void]
  /** Shown at the start of the toolbar instead of the filter field and the row count, for a page that has its own query box. */
  readonly lead?: ReactNode
  /** Further controls, which are shown at the end of the toolbar. */
  readonly tools?: ReactNode
}

/** A virtualized table with sorting, filtering, a column picker and copy commands. The UI uses it for all lists except messages. */
export function DataTable<Row>(props: DataTableProps<Row>) {
  const { rows, columns } = props
  const stateId = `${props.storageKey} ${props.name}`
  const localFilter = useViewState(filterField, stateId)
  const [filterText, setFilterText] = props.filter ?? localFilter
  const [chosenSorting, setSorting] = useViewState(sortingField, stateId)
  const sorting = chosenSorting ?? props.initialSorting ?? null
  const onSort = useLatestValue(props.onSort)
  useEffect(() => {
    if (chosenSorting !== null) onSort.current?.(chosenSorting.column)
  }, [chosenSorting, onSort])
  const [frameRef, widthPx] = useWidth()
  const hasCheckboxes = props.marks !== undefined
  const reservedPx = scrollBarPx + (hasCheckboxes ? checkboxColumnPx : 0)
  const names = useMemo(() => listRowNames(rows, columns), [rows, columns])
  const namePx = useMemo(() => estimateNameWidth(names), [names])
  const columnChoice = useColumnLayout(props.storageKey, columns, widthPx - reservedPx, namePx)
  // A fitted table is a short one within a page. It is only as tall as its rows, and has no toolbar.
  const isFitted = props.isFitted === true
  // A kept filter must not hide rows while there is no field to clear it.
  const search = isFitted && props.filter === undefined ? '' : filterText
  const matchingRows = useMemo(() => filterRows(rows, columns, search), [rows, columns, search])
  const sortedRows = useMemo(() => sortRows(matchingRows, columns, sorting), [matchingRows, columns, sorting])
  const sort = (column: string) => setSorting({ column, descending: sorting?.column === column && !sorting.descending })
  return (
    <div ref={frameRef} className={styles.frame} style={isFitted ? { flex: 'none' } : undefined}>
      {!isFitted && (
        <Toolbar {...props} filterText={filterText} onFilter={setFilterText} choice={columnChoice} matchingRows={sortedRows} />
      )}
      {rows.length === 0 ? (
        props.empty
      ) : (
        <SearchContext value={search}>
          <SiblingNames list={() => names}>
            <TableRows
              {...props}
              stateId={stateId}
              rows={sortedRows}
              choice={columnChoice}
              sorting={sorting}
              onSort={sort}
              nothing={words.noMatch(props.rowNoun, filterText)}
            />
          </SiblingNames>
        </SearchContext>
      )}
    </div>
  )
}

interface ToolbarProps<Row> extends DataTableProps<Row> {
  readonly filterText: string
  readonly onFilter: (text: string) => void
  /** Which columns are visible, and how wide they are. */
  readonly choice: ColumnChoice<Row>
  /** The rows that match the filter, in their sorted order. */
  readonly matchingRows: readonly Row[]
}

function Toolbar<Row>(props: ToolbarProps<Row>) {
  const { columns, lead, tools, choice, matchingRows } = props
  return (
    <div className={styles.tools}>
      {lead ?? <Filter {...props} />}
      <span className="grow" />
      {tools}
      <TableMenus columns={columns} choice={choice} rows={matchingRows} />
    </div>
  )
}

function Filter<Row>({ name, rowNoun, rows, columns, filterText, onFilter, matchingRows }: ToolbarProps<Row>) {
  const box = useRef<HTMLDivElement>(null)
  useCommands({ find: () => box.current?.querySelector('input')?.focus() })
  return (
    <>
      <div ref={box} className={styles.filter}>
        <TextField
          label={words.filter(name)}
          hideLabel
          placeholder={words.filterPlaceholder(name, columns.find(it => it.comparison)?.comparison?.name)}
          value={filterText}
          onChange={onFilter}
          type="search"
          data-filter=""
          onKeyDown={event => {
            if (event.key === 'Escape') onFilter('')
            if (event.key === 'ArrowDown')
              box.current?.closest(`.${styles.frame}`)?.querySelector<HTMLElement>('[role=grid]')?.focus()
          }}
        />
      </div>
      <span className="muted" role="status">
        {matchingRows.length === rows.length
          ? plural(rows.length, rowNoun)
          : words.of(formatCount(matchingRows.length), plural(rows.length, rowNoun))}
      </span>
    </>
  )
}

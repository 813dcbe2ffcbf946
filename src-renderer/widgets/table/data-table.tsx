import { useMemo, useState, type ReactNode } from 'react'
import { TextField } from '../controls/fields.tsx'
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'
import { useScreenKeys } from '../input/keys.ts'
import { useWidth } from '../layout/use-width.ts'
import type { Column } from './column.ts'
import { filterRows, sortRows, type Sorting } from './sort-and-filter.ts'
import { TableMenus } from './table-menus.tsx'
import { checkboxColumnPx, type RowOptions, TableRows } from './table-rows.tsx'
import { useColumnLayout, type ColumnChoice } from './use-column-layout.ts'
import styles from './table.module.css'
import { texts } from '../texts.ts'

const words = texts.table
const scrollBarPx = 10

export interface DataTableProps<Row> extends RowOptions<Row> {
  readonly columns: readonly Column<Row>[]
  /** The preferences store the column layout under this key. Lists with the same key share it. */
  readonly storageKey: string
  readonly initialSorting?: Sorting
  /** Called when the user sorts by a column, for tables that load their values lazily. */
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
  const localFilter = useState('')
  const [filterText, setFilterText] = props.filter ?? localFilter
  const [sorting, setSorting] = useState<Sorting | null>(props.initialSorting ?? null)
  const [frameRef, widthPx] = useWidth()
  const hasCheckboxes = props.marks !== undefined
  const reservedPx = scrollBarPx + (hasCheckboxes ? checkboxColumnPx : 0)
  const columnChoice = useColumnLayout(props.storageKey, columns, widthPx - reservedPx)
  const matchingRows = useMemo(() => filterRows(rows, columns, filterText), [rows, columns, filterText])
  const sortedRows = useMemo(() => sortRows(matchingRows, columns, sorting), [matchingRows, columns, sorting])
  // A fitted table is a short one within a page. It is only as tall as its rows, and has no toolbar.
  const isFitted = props.isFitted === true
  const sort = (column: string) => {
    setSorting(previous => ({ column, descending: previous?.column === column ? !previous.descending : false }))
    props.onSort?.(column)
  }
  return (
    <div ref={frameRef} className={styles.frame} style={isFitted ? { flex: 'none' } : undefined}>
      {!isFitted && (
        <Toolbar {...props} filterText={filterText} onFilter={setFilterText} choice={columnChoice} matchingRows={sortedRows} />
      )}
      {rows.length === 0 ? (
        props.empty
      ) : (
        <TableRows
          {...props}
          rows={sortedRows}
          choice={columnChoice}
          sorting={sorting}
          onSort={sort}
          nothing={words.noMatch(props.rowNoun, filterText)}
        />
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

function Filter<Row>({ name, rowNoun, rows, filterText, onFilter, matchingRows }: ToolbarProps<Row>) {
  useScreenKeys([{ key: '/', label: words.filter(name), run: focusFilter }])
  return (
    <>
      <div className={styles.filter}>
        <TextField
          label={words.filter(name)}
          hideLabel
          placeholder={words.filterPlaceholder(name)}
          value={filterText}
          onChange={onFilter}
          type="search"
          data-filter=""
          onKeyDown={event => event.key === 'Escape' && onFilter('')}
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

/** Focuses the filter of the active tab. Hidden tabs have one too. */
function focusFilter(): void {
  const fields = [...document.querySelectorAll<HTMLElement>('[data-filter]')]
  fields.find(field => field.checkVisibility())?.focus()
}

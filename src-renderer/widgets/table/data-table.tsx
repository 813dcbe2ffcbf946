import { useMemo, useState, type ReactNode } from 'react'
import { TextField } from '../controls/fields.tsx'
import { formatCount, plural } from '../../../src-main/shared/text/numbers.ts'
import { useScreenKeys } from '../input/keys.ts'
import { useWidth } from '../layout/use-width.ts'
import type { Column } from './column.ts'
import { filterRows, sortRows, type Sorting } from './sort-and-filter.ts'
import { TableMenus } from './table-menus.tsx'
import { markTrackPx, type RowOptions, TableRows } from './table-rows.tsx'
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
  /** The text of the filter, for a page that also uses it elsewhere. */
  readonly filter?: readonly [text: string, onChange: (text: string) => void]
  /** Replaces the filter and the count, on a page that has a query box. */
  readonly lead?: ReactNode
  /** Shown in the toolbar. */
  readonly tools?: ReactNode
}

/** A virtualized table with sorting, filtering, a column picker and copy commands. The UI uses it for all lists except messages. */
export function DataTable<Row>(props: DataTableProps<Row>) {
  const { rows, columns } = props
  const localFilter = useState('')
  const [filterText, setFilterText] = props.filter ?? localFilter
  const [sorting, setSorting] = useState<Sorting | null>(props.initialSorting ?? null)
  const [frameRef, widthPx] = useWidth()
  const checkboxColumnPx = props.marks === undefined ? 0 : markTrackPx
  const columnChoice = useColumnLayout(props.storageKey, columns, widthPx - checkboxColumnPx - scrollBarPx)
  const matchingRows = useMemo(() => filterRows(rows, columns, filterText), [rows, columns, filterText])
  const sortedRows = useMemo(() => sortRows(matchingRows, columns, sorting), [matchingRows, columns, sorting])
  const sort = (column: string) => {
    setSorting(previous => ({ column, descending: previous?.column === column ? !previous.descending : false }))
    props.onSort?.(column)
  }
  return (
    <div ref={frameRef} className={styles.frame} style={props.isFitted === true ? { flex: 'none' } : undefined}>
      {props.isFitted !== true && (
        <Tools {...props} text={filterText} onText={setFilterText} choice={columnChoice} visibleRows={sortedRows} />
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

interface ToolsProps<Row> extends DataTableProps<Row> {
  readonly text: string
  readonly onText: (text: string) => void
  readonly choice: ColumnChoice<Row>
  readonly visibleRows: readonly Row[]
}

function Tools<Row>(props: ToolsProps<Row>) {
  const { columns, lead, tools, choice, visibleRows } = props
  return (
    <div className={styles.tools}>
      {lead ?? <Filter {...props} />}
      <span className="grow" />
      {tools}
      <TableMenus columns={columns} choice={choice} rows={visibleRows} />
    </div>
  )
}

function Filter<Row>({ name, rowNoun, rows, text, onText, visibleRows }: ToolsProps<Row>) {
  useScreenKeys([{ key: '/', label: words.filter(name), run: focusFilter }])
  return (
    <>
      <div className={styles.filter}>
        <TextField
          label={words.filter(name)}
          hideLabel
          placeholder={words.filterPlaceholder(name)}
          value={text}
          onChange={onText}
          type="search"
          data-filter=""
          onKeyDown={event => event.key === 'Escape' && onText('')}
        />
      </div>
      <span className="muted" role="status">
        {visibleRows.length === rows.length
          ? plural(rows.length, rowNoun)
          : words.of(formatCount(visibleRows.length), plural(rows.length, rowNoun))}
      </span>
    </>
  )
}

/** Focuses the filter of the active tab. Hidden tabs have one too. */
function focusFilter(): void {
  const fields = [...document.querySelectorAll<HTMLElement>('[data-filter]')]
  fields.find(field => field.checkVisibility())?.focus()
}

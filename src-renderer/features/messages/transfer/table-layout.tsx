import type { ViewColumns, ViewOrder } from '../../../../src-main/contract/calls/view-layout.ts'
import { toViewColumn } from '../../../../src-main/shared/fields/view-columns.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import type { FileFormat } from './file-names.ts'
import { texts } from './texts.ts'
import styles from './transfer.module.css'

const words = texts.transfer.layout

/** What the Messages table shows. */
export interface ShownTable {
  readonly sorting: Sorting
  readonly columns: readonly { readonly id: string; readonly title: string }[]
}

interface LayoutRequest {
  readonly order?: ViewOrder
  readonly columns?: ViewColumns
  readonly timeZone?: string
}

/**
 * Returns the export options that make a file look like the table: its order, and for CSV also its columns. A raw file is meant to
 * be imported again, so it always keeps each partition in offset order.
 */
export function toLayoutRequest({ sorting, columns }: ShownTable, format: FileFormat, timeZone: string): LayoutRequest {
  if (format === 'raw') return {}
  const order = { by: toViewColumn(sorting.column), descending: sorting.descending }
  return format === 'csv' ? { order, columns: columns.map(({ id }) => toViewColumn(id)), timeZone } : { order }
}

interface ExportSummaryProps {
  readonly table: ShownTable | undefined
  readonly format: FileFormat
  readonly keepsListOrder: boolean
}

/** Says what the file will contain. */
export function ExportSummary({ table, format, keepsListOrder }: ExportSummaryProps) {
  if (format === 'raw') return <p className={styles.note}>{texts.transfer.exact}</p>
  const order = keepsListOrder ? words.asListed : table && describeOrder(table)
  const columns = table && format === 'csv' && words.columns(table.columns.map(({ title }) => title))
  return <p className={styles.note}>{[texts.transfer.decoded, order, columns].filter(Boolean).join(' ')}</p>
}

function describeOrder({ sorting: { column, descending }, columns }: ShownTable): string {
  if (column === 'time') return descending ? words.newestFirst : words.oldestFirst
  return words.sortedBy(columns.find(({ id }) => id === column)?.title ?? toViewColumn(column), descending)
}

import { useMemo } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { Column } from '../../../widgets/table/column.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import type { Messages } from '../use-messages.ts'
import { isAfterStart } from './shown-rows.ts'
import { sortMessages } from './sort-messages.ts'

export type RowOrder = ReturnType<typeof useRowOrder>

/** Rows are loaded in the order of time, which the grid draws in either direction. Any other column sorts only the loaded rows. */
export function useRowOrder({ rows: loaded, context, reading, live }: Messages, columns: readonly Column<RecordRow>[]) {
  const { sorting: chosen, setSorting } = reading
  const defaultOrder = { column: 'time', descending: context.start.kind === 'newest' }
  const byTime = chosen?.column === 'time' ? chosen : defaultOrder
  const column = columns.find(({ id }) => id !== 'time' && id === chosen?.column)
  const byColumn = column === undefined ? null : chosen
  const { start } = context
  const rows = useMemo(() => {
    if (column === undefined || chosen === null) return loaded
    // Rows from before the start are only loaded as context. Once sorted, they would seem to belong to the range.
    const inRange = loaded.filter(row => isAfterStart(row, start))
    return sortMessages(inRange, column, chosen)
  }, [loaded, start, column, chosen])
  const sortBy = (next: Sorting) => {
    const isDefault = next.column === 'time' && next.descending === defaultOrder.descending
    setSorting(isDefault ? null : next)
  }
  /** Clicks on a title sort ascending, then descending, and then return to the order of time. */
  const toggle = (id: string) => {
    if (id === 'time') sortBy(byColumn === null ? { ...byTime, descending: !byTime.descending } : byTime)
    else if (byColumn?.column !== id) sortBy({ column: id, descending: false })
    else sortBy(byColumn.descending ? byTime : { column: id, descending: true })
  }
  return {
    rows,
    // Live rows are in the order of their arrival.
    sorting: byColumn ?? (live === null ? byTime : null),
    isByColumn: byColumn !== null,
    isNewestFirst: byColumn === null && byTime.descending,
    sortBy,
    toggle,
  }
}

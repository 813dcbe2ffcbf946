import { useMemo } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { readsFromNewest, sortByTime } from '../../../../src-main/shared/fields/view-order.ts'
import type { Column } from '../../../widgets/table/column.ts'
import type { Sorting } from '../../../widgets/table/sort-and-filter.ts'
import type { Messages } from '../use-messages.ts'
import { isSearchComplete } from '../transfer/chosen-rows.ts'
import { sortMessages } from './sort-messages.ts'
import { isDerivedColumn } from '../topic-set/set-columns.tsx'

export type RowOrder = ReturnType<typeof useRowOrder>

/**
 * Returns the loaded rows in the order that an export has, whichever pages they came from. Rows in time order are oldest first, and the
 * grid can draw them in either direction. The open end follows in the order of arrival.
 */
export function useRowOrder(
  { rows: listedRows, storedRows, storedCount, context, reading, scan, selection, liveStart }: Messages,
  columns: readonly Column<RecordRow>[],
) {
  // Null until the user chooses an order.
  const { sorting: chosenSorting, setSorting } = reading
  const timeSorting = { column: 'time', descending: reading.isNewestFirst }
  // `sortColumn` is undefined if the user has chosen Time, no column, or a hidden one. The rows then stay in time order.
  const sortColumn = columns.find(({ id }) => id !== 'time' && id === chosenSorting?.column)
  const columnSorting = sortColumn === undefined ? null : chosenSorting
  const hasQuery = selection.filter !== null
  const isSetPages = scan?.request.filter === null
  // Unless a typed query narrows them, the stored rows are not sorted again for each arrival.
  const narrowedRows = storedCount === storedRows.length ? null : listedRows
  const sortedRows = useMemo(() => {
    const stored = narrowedRows?.slice(0, storedCount) ?? storedRows
    // A scan's rows are in strict time order, but a list without a query keeps each partition in offset order.
    return sortByTime(isSetPages ? stored.toSorted((a, b) => a.offset - b.offset) : stored, { hasQuery })
  }, [narrowedRows, storedRows, storedCount, isSetPages, hasQuery])
  const hasArrivedRows = listedRows.length > storedCount
  const rows = useMemo(() => {
    const all = hasArrivedRows ? sortedRows.concat(listedRows.slice(storedCount)) : sortedRows
    return sortColumn === undefined || chosenSorting === null ? all : sortMessages(all, sortColumn, chosenSorting)
  }, [sortedRows, listedRows, storedCount, hasArrivedRows, sortColumn, chosenSorting])
  const sortBy = (next: Sorting) => {
    if (isDerivedColumn(next.column)) return
    if (next.column !== 'time') return setSorting(next)
    if (next.descending === readsFromNewest(context)) return setSorting(context.start.kind === 'newest' ? null : next)
    // Reading from the other end would lose a record that was sought, Live's rows, or a finished search.
    const keepsRows =
      reading.choice.kind === 'record' || liveStart !== null || (scan !== null && hasQuery && isSearchComplete(scan))
    return keepsRows ? setSorting(next) : reading.chooseDirection({ isNewestFirst: next.descending })
  }
  return {
    rows,
    // Rows in the order of their arrival are not marked as sorted by Time.
    sorting: columnSorting ?? (hasArrivedRows ? null : timeSorting),
    isByColumn: columnSorting !== null,
    isNewestFirst: columnSorting === null && timeSorting.descending,
    sortBy,
    toggle: (columnId: string) => sortBy(findSortingAfterClick(columnId, timeSorting, columnSorting)),
  }
}

/**
 * Clicks on a column's title sort ascending, then descending, and then return to the order of time. A click on Time returns to
 * that order at once, or reverses it. `columnSorting` is null while the rows are sorted by time.
 */
function findSortingAfterClick(columnId: string, timeSorting: Sorting, columnSorting: Sorting | null): Sorting {
  if (columnId === 'time') return columnSorting === null ? { ...timeSorting, descending: !timeSorting.descending } : timeSorting
  if (columnSorting?.column !== columnId) return { column: columnId, descending: false }
  return columnSorting.descending ? timeSorting : { column: columnId, descending: true }
}

// The columns of an export and of copied rows are those that the list has chosen, whether or not they fit into the window. An empty
// built-in column stays, because other records may need it.
import { columnsMax, findColumnSource, formatColumnTitle } from '../../../../../src-main/contract/fields/column-path.ts'
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import { toViewColumn } from '../../../../../src-main/shared/fields/view-columns.ts'
import type { Column, ColumnLayout } from '../../../../widgets/table/column.ts'
import { createAutomaticField } from './automatic-fields.ts'
import { findAutomaticPath, typeColumnId } from './column-keys.ts'
import { buildAutomaticColumn } from './field-columns.tsx'
import { isDerivedColumn } from '../../topic-set/set-columns.tsx'

const isFieldColumn = (id: string): boolean => 'path' in (findColumnSource(toViewColumn(id)) ?? {})

function buildColumn(id: string, path: string): Column<RecordRow> {
  const title = id.startsWith('first ') ? id.slice('first '.length) : formatColumnTitle(path)
  return buildAutomaticColumn({ ...createAutomaticField(path, title), isNumeric: false }, null)
}

interface ColumnSettings {
  readonly layout: ColumnLayout
  readonly hasStoredColumns: boolean
  readonly sortedBy: string
  /** The ids of the automatic fields that a list of any width would show. */
  readonly automaticIds: readonly string[]
}

/** Adds the automatic columns that did not fit to the table's columns, and removes those that the user has hidden. */
export function chooseStableColumns(all: readonly Column<RecordRow>[], settings: ColumnSettings): Column<RecordRow>[] {
  const { layout, hasStoredColumns, sortedBy, automaticIds } = settings
  const requestedIds = [sortedBy, ...(layout.chosen ?? [])]
  const fixed = all.filter(({ id }) => findAutomaticPath(id) === undefined && !isDerivedColumn(id))
  const visible = fixed.filter(({ id }) => !layout.hidden.includes(id) && (id !== 'size' || requestedIds.includes(id)))
  const freeCount = columnsMax - visible.filter(({ id }) => isFieldColumn(id)).length
  const columns = freeCount < 0 ? visible.filter(({ id }) => id !== typeColumnId) : visible
  if (layout.isComplete === true || hasStoredColumns) return columns
  const fixedNames = new Set(fixed.map(({ id }) => toViewColumn(id)))
  const candidates = [...new Set([...automaticIds, ...requestedIds])].flatMap(id => {
    const path = findAutomaticPath(id)
    const isWanted = isFieldColumn(id) && !layout.hidden.includes(id) && !fixedNames.has(toViewColumn(id))
    return path !== undefined && isWanted ? [buildColumn(id, path)] : []
  })
  const kept = candidates
    .toSorted((a, b) => Number(requestedIds.includes(b.id)) - Number(requestedIds.includes(a.id)))
    .slice(0, Math.max(0, freeCount))
  const valueIndex = fixed.findIndex(({ id }) => id === 'value')
  const insertAt = columns.filter(column => fixed.indexOf(column) < valueIndex).length
  return columns.toSpliced(insertAt, 0, ...candidates.filter(column => kept.includes(column)))
}

// Converts between the columns of the list and those of a saved view, which stores only what the user has chosen:
// - `columns` lists them all once the user has added a field, because that ends the automatic choice.
// - `shownColumns` and `hiddenColumns` are the user's exceptions to the automatic choice.
// - A view with none of these leaves the columns as they are.
import type { AnySavedView } from '../../../../src-main/contract/calls/saved.ts'
import {
  appendColumnPaths,
  columnsMax,
  findColumnSource,
  formatColumnTitle,
} from '../../../../src-main/contract/fields/column-path.ts'
import { topicFieldName, tryParseField } from '../../../../src-main/contract/fields/record-field.ts'
import type { ResolvedView } from '../../../../src-main/shared/fields/saved-view.ts'
import { builtInColumns, toViewColumn } from '../../../../src-main/shared/fields/view-columns.ts'
import type { ColumnLayout } from '../../../widgets/table/column.ts'
import {
  findAutomaticPath,
  toAutomaticColumnId,
  toStoredColumnId,
  toTemporaryColumnId,
  typeColumnId,
} from '../grid/columns/column-keys.ts'
import { batchColumns } from '../grid/columns/columns.tsx'
import type { MessageColumns } from '../grid/columns/use-message-columns.ts'
import { listFields } from '../scan/search.ts'
import { isDerivedColumn } from '../topic-set/set-columns.tsx'

export type SavedColumns = Pick<AnySavedView, 'columns' | 'shownColumns' | 'hiddenColumns'>

type ListColumns = Pick<MessageColumns, 'all' | 'choice' | 'exported'>

interface ListContent {
  readonly hasStoredColumns: boolean
  readonly hasRows: boolean
  readonly sortedBy: string | undefined
}

const builtInIds: readonly string[] = Object.values(builtInColumns).map(({ id }) => id)

const toNames = (ids: readonly string[]): string[] =>
  [...new Set(ids.filter(id => !isDerivedColumn(id)).map(toViewColumn))].filter(name => findColumnSource(name) !== undefined)

export function toSavedColumns(list: ListColumns, { hasStoredColumns, hasRows, sortedBy }: ListContent): SavedColumns {
  const { all, choice, exported } = list
  if (!hasStoredColumns && choice.layout.isComplete !== true) return { columns: null, ...listExceptions(list, sortedBy) }
  // Without rows, it is not known which columns are empty.
  const emptyIds = hasRows ? choice.redundantIds : []
  const savedIds = [...exported, ...choice.shown.filter(({ id }) => id === 'size')].map(({ id }) => id)
  const columns = toNames(
    all.map(({ id }) => id).filter(id => savedIds.includes(id) && !emptyIds.includes(id) && id !== choice.layout.sortOnly),
  )
  return { columns: columns.length === 0 ? null : columns }
}

function listExceptions({ all, choice: { layout }, exported }: ListColumns, sortedBy: string | undefined) {
  // The layout also remembers the columns of earlier queries, and of fields that have been removed.
  const isCurrent = (id: string) => findAutomaticPath(id) !== undefined || id === typeColumnId || all.some(it => it.id === id)
  const switchedOn = [...(layout.chosen ?? []), ...batchColumns].filter(id => isCurrent(id) && !layout.hidden.includes(id))
  // An order on its own would open with fixed columns. See `listColumns`.
  const shownColumns = toNames(sortedBy === undefined || sortedBy === 'time' ? switchedOn : [...switchedOn, sortedBy])
  // A field whose automatic column is hidden may have another one for the query.
  const visibleNames = [...shownColumns, ...toNames(exported.map(({ id }) => id))]
  const switchedOff = layout.hidden.filter(id => isCurrent(id) && !batchColumns.includes(id))
  const hiddenColumns = toNames(switchedOff).filter(name => !visibleNames.includes(name))
  return { ...(shownColumns.length > 0 && { shownColumns }), ...(hiddenColumns.length > 0 && { hiddenColumns }) }
}

interface OpenedColumns {
  /** The values for the two preferences that hold a list's columns. Null if the view leaves them as they are. */
  readonly settings: { readonly fields: readonly string[]; readonly layout: ColumnLayout } | null
  /** Returns the id that a column of the view has in the table. */
  readonly toId: (column: string) => string
}

export function fromSavedColumns(view: ResolvedView, { isSet }: { readonly isSet: boolean }): OpenedColumns {
  const isAutomatic = view.shownColumns !== undefined || view.hiddenColumns !== undefined
  const queryPaths = appendColumnPaths([], listFields(view.query))
  const toId = (column: string): string => {
    const source = findColumnSource(column)
    if (source === undefined || (isSet && column === topicFieldName)) return column
    if ('builtIn' in source) return builtInColumns[source.builtIn].id
    return isAutomatic ? findUnstoredId(source.path, queryPaths) : toStoredColumnId(source.path)
  }
  if (isAutomatic) return { settings: toAutomaticSettings(view, toId), toId }
  const columns = listColumns(view)
  return { settings: columns && toCompleteSettings(columns, view, toId), toId }
}

/** Returns the id of the field's temporary or automatic column. A field that can have neither, such as one of the key, must be stored. */
function findUnstoredId(path: string, queryPaths: readonly string[]): string {
  const title = formatColumnTitle(path)
  const queryPath = queryPaths.find(it => formatColumnTitle(it) === title)
  if (queryPath !== undefined) return toTemporaryColumnId(queryPath)
  if (path === typeColumnId) return typeColumnId
  const root = tryParseField(title)?.root
  return root === 'value' || root === 'header' ? toAutomaticColumnId(path) : toStoredColumnId(path)
}

function toAutomaticSettings({ shownColumns = [], hiddenColumns = [], order }: ResolvedView, toId: OpenedColumns['toId']) {
  const shown = order === null || order.by === 'timestamp' ? shownColumns : [...shownColumns, order.by]
  const chosen = [...new Set(shown.map(toId))]
  const hidden = [...batchColumns, ...hiddenColumns.map(toId)].filter(id => !chosen.includes(id))
  const fields = listFieldPaths(shown).filter(path => chosen.includes(toStoredColumnId(path)))
  return { fields, layout: { widths: {}, hidden, chosen } }
}

/**
 * Returns the columns to show, or null if the view leaves them unchanged. The sort column is added, because the table can only be sorted
 * by a column that it shows. The timestamp is the exception: sorting by it always works.
 */
function listColumns({ columns, order }: ResolvedView): readonly string[] | null {
  if (order === null || order.by === 'timestamp') return columns
  return [...(columns ?? ['timestamp', 'partition', 'offset', 'key', 'value']), order.by]
}

/** Returns the paths of the columns that show a field of the record, as opposed to built-in columns. */
function listFieldPaths(columns: readonly string[]): string[] {
  const paths = columns.map(findColumnSource).flatMap(source => (source !== undefined && 'path' in source ? [source.path] : []))
  return [...new Set(paths)].slice(0, columnsMax)
}

/**
 * Returns the settings for exactly the view's columns. By default, the table shows built-in columns, and adds a temporary one for each
 * field that the query mentions. Both kinds must therefore be hidden explicitly.
 */
function toCompleteSettings(columns: readonly string[], view: ResolvedView, toId: OpenedColumns['toId']) {
  const fields = listFieldPaths(columns)
  const chosenIds = columns.map(toId)
  const queryOnlyFields = appendColumnPaths(fields, listFields(view.query)).slice(fields.length)
  const listedIds = view.columns?.map(toId) ?? chosenIds
  const layout: ColumnLayout = {
    widths: {},
    hidden: [...builtInIds.filter(id => !chosenIds.includes(id)), ...queryOnlyFields.map(toTemporaryColumnId)],
    chosen: chosenIds,
    order: [...new Set(view.columns?.map(toId))],
    sortOnly: chosenIds.find(id => !listedIds.includes(id)),
    isComplete: true,
  }
  return { fields, layout }
}

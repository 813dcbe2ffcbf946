// Chooses the columns of the message table, and keeps them stable while rows are loaded. Besides the built-in columns, such as the offset,
// a field of the records can have a column:
// - a *stored* column, if the user has added it;
// - a *temporary* column, while the submitted query names the field;
// - an *automatic* column, if it tells the records apart, and the user has stored no columns.
// A *profile* sums up the rows seen so far: which fields they have, and how wide their content is. The columns are fitted to that profile
// and to the width of the list. Then the user's own widths and choices, the *layout*, are applied.
import { useContext, useMemo, useState } from 'react'
import { appendColumnPaths, columnsMax } from '../../../../../src-main/contract/fields/column-path.ts'
import type { RecordField } from '../../../../../src-main/contract/fields/record-field.ts'
import type { RecordRow, RecordSession } from '../../../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../../../bridge/use-latest-value.ts'
import { useTimeZone } from '../../../../preferences/use-appearance.ts'
import { useRemembered } from '../../../../preferences/use-remembered.ts'
import { useNow } from '../../../../widgets/display/states.tsx'
import { isColumnLayout, type Column, type ColumnLayout } from '../../../../widgets/table/column.ts'
import { useColumnLayout, type ColumnChoice } from '../../../../widgets/table/use-column-layout.ts'
import { zoneOffsetMs } from '../../../../widgets/display/time.ts'
import { type ListContext, toListName } from '../../reading/read-context.ts'
import { layoutKey, toTemporaryColumnId } from './column-keys.ts'
import { type ColumnProfile, emptyProfile, extendProfile } from './column-profile.ts'
import { batchColumns, messageColumns } from './columns.tsx'
import { chooseStableColumns } from './exported-columns.ts'
import type { Redundancy } from './automatic-fields.ts'
import { fitColumns, normalizePath } from './fit-columns.ts'
import { ListWidth } from '../list-frame.ts'
import { texts } from '../../texts.ts'
import type { RowFormats } from '../row-formats.ts'
import { isAllToday } from '../shown-rows.ts'
import { useNamedColumns } from './use-named-columns.ts'
import { adaptValueColumn, addSetColumns, type SetColumns } from '../../topic-set/set-columns.tsx'

const defaultLayout: ColumnLayout = { widths: {}, hidden: batchColumns }
const scrollbarPx = 12
/** How often to check whether the rows are still from today. */
const dateCheckIntervalMs = 60_000

/** Whether a visible column needs batch metadata. */
export function useNeedsBatchMetadata(listName: string): boolean {
  const layout = useSavedLayout(listName)
  return batchColumns.some(id => !layout.hidden.includes(id))
}

export interface ColumnsInput {
  readonly context: ListContext
  /** Null for one topic. */
  readonly setColumns: SetColumns | null
  readonly rows: readonly RecordRow[]
  readonly formats: RowFormats
  /** The paths of the fields that the user has stored as columns for this topic. */
  readonly fields: readonly string[]
  readonly setFields: (fields: string[]) => void
  /** The text in the query box. */
  readonly query: string
  /** The id of the column by which the rows are sorted. */
  readonly sortedBy: string
  /** The fields in the submitted query. The rows must have been read with `appendColumnPaths(fields, temporaryFields)`. */
  readonly temporaryFields?: readonly RecordField[]
  /** Matches the text to highlight in the cells. */
  readonly highlight: RegExp | null
  /** Has the topic's timestamp type. That and `isLive` decide the text that explains the order of the rows. */
  readonly session: RecordSession | null
  readonly isLive: boolean
}

interface MessageColumnChoice extends ColumnChoice<RecordRow> {
  /** The columns that are left out because they are empty or repeat others. */
  readonly redundantIds: readonly string[]
}

export interface MessageColumns {
  readonly all: readonly Column<RecordRow>[]
  /** The fields that have columns, whether chosen by the user or automatically. */
  readonly fields: readonly string[]
  /** The paths of the stored and the temporary columns, whose values each row carries in its `fields`. */
  readonly rowFields: readonly string[]
  /** The fields of the automatic columns. They are kept when the user adds the first column. */
  readonly automaticFields: readonly string[]
  /** The visible columns, and the functions to resize, show and hide them. The object is stable while rows are added. */
  readonly choice: MessageColumnChoice
  /** The columns by which the rows can be sorted, even if the list is too narrow to show them. */
  readonly sortable: readonly Column<RecordRow>[]
  /** The columns of a copy or an export. */
  readonly exported: readonly Column<RecordRow>[]
}

/** The columns chosen for the topic. Those that are empty or repeat another are hidden, unless the user or the query asks for them. */
export function useMessageColumns(input: ColumnsInput): MessageColumns {
  const rowFields = useSameContent(appendColumnPaths(input.fields, input.temporaryFields ?? []))
  const table = useFittedTable(input, rowFields)
  const choice = useColumnChoice(input, table, rowFields)
  const { automaticPaths: automaticFields } = table.fitted
  const shownFields = input.fields.length > 0 ? input.fields : automaticFields
  const { allColumns } = table
  const { sortedBy } = input
  const automaticIds = table.fitted.candidateIds
  const { layout } = choice
  const hasStoredColumns = input.fields.length > 0
  const sortable = useMemo(
    () => chooseStableColumns(allColumns, { layout, hasStoredColumns, sortedBy, automaticIds }),
    [allColumns, layout, hasStoredColumns, sortedBy, automaticIds],
  )
  const exported = useMemo(() => sortable.filter(({ id }) => id !== layout.sortOnly), [sortable, layout])
  return { all: allColumns, choice, sortable, exported, fields: shownFields, rowFields, automaticFields }
}

interface FittedTable {
  /** The widths, and which columns are empty or repeat another. */
  readonly fitted: ReturnType<typeof fitColumns>
  readonly allColumns: readonly Column<RecordRow>[]
  /** The width that is available for the columns. */
  readonly roomPx: number
}

/** Builds all columns, with widths that suit the rows and the width of the list. */
function useFittedTable(input: ColumnsInput, rowFields: readonly string[]): FittedTable {
  const { context, formats, highlight, session, isLive } = input
  const storedCount = input.fields.length
  const profile = useProfile(input)
  // The columns that the query or the range names, and the sort column, are not hidden automatically.
  const queryIds = useNamedColumns(input.setColumns?.hasMatches ? '' : input.query)
  const rangeIds = context.start.kind === 'offset' || context.start.kind === 'offsets' ? ['partition', 'offset'] : []
  const requiredIds = useSameContent([...queryIds, ...rangeIds, input.sortedBy])
  const timeZone = useTimeZone()
  const nowMs = useNow(dateCheckIntervalMs)
  // The time column leaves out the date while all rows are from today.
  const isShortTime = useMemo(() => isAllToday(profile.rows, nowMs, zoneOffsetMs(nowMs, timeZone)), [profile, nowMs, timeZone])
  const order = orderText(session, { isLive })
  const roomPx = useContext(ListWidth) - scrollbarPx
  const savedLayout = useSavedLayout(toListName(context))
  const [widestPx, setWidestPx] = useState(roomPx)
  if (roomPx > widestPx) setWidestPx(roomPx)
  const latestFit = useMemo(() => {
    const content = { profile, fields: rowFields, storedCount, formats, named: requiredIds }
    const fit = (px: number) =>
      fitColumns(content, { layout: savedLayout, roomPx: px, isShortTime, isNarrowed: px < widestPx - scrollbarPx })
    // Adding a column from the inspector must keep the columns that the inspector has crowded out.
    return { ...fit(roomPx), ...(widestPx > roomPx && { automaticPaths: fit(widestPx).automaticPaths }) }
  }, [profile, rowFields, storedCount, formats, requiredIds, savedLayout, roomPx, widestPx, isShortTime])
  const fitted = useSameContent(latestFit)
  const viewOrder = useSameContent(savedLayout.order ?? [])
  const setColumns = useSameContent(input.setColumns && { ...input.setColumns, topics: profile.topics, roomPx })
  const allColumns = useMemo(() => {
    const columns = messageColumns({
      ...fitted,
      timeZone,
      isShortTime,
      order,
      formats,
      fields: rowFields,
      storedCount,
      highlight,
    })
    // Among several topics, the value column stands in for the query's fields and the key.
    const repeatedIds = setColumns?.hasMatches ? rowFields.slice(storedCount).map(toTemporaryColumnId) : []
    const droppableIds = setColumns === null ? droppableColumns : [...droppableColumns, ...repeatedIds, 'key', 'wait']
    // A query term such as `urn:order:7` looks like a condition on a field. If it turns out to be plain text, it gets no column.
    return reorder(setColumns === null ? columns : addSetColumns(columns, setColumns), viewOrder)
      .filter(({ id }) => !fitted.plainTextIds.includes(id))
      .map(column => markDroppable(column, droppableIds, requiredIds))
  }, [fitted, timeZone, isShortTime, order, formats, rowFields, storedCount, highlight, requiredIds, viewOrder, setColumns])
  return { fitted, allColumns, roomPx }
}

/** The listed columns trade places, and the others keep theirs. */
function reorder(columns: readonly Column<RecordRow>[], ids: readonly string[]): Column<RecordRow>[] {
  const listed = ids.flatMap(id => columns.find(column => column.id === id) ?? [])
  return columns.map(column => (ids.includes(column.id) ? (listed.shift() ?? column) : column))
}

/**
 * Leaves out the columns that add nothing, and applies the user's widths and choices to the rest. The result outlives many renders, and
 * its functions retain this scope. So the input is destructured, or rows that Live has dropped would stay in memory.
 */
function useColumnChoice(
  { context, fields, setFields, setColumns, highlight }: ColumnsInput,
  { fitted, allColumns, roomPx }: FittedTable,
  rowFields: readonly string[],
): MessageColumnChoice {
  const redundantIds = useMemo(() => [...Object.keys(fitted.redundant), ...(fitted.isValueEmpty ? ['value'] : [])], [fitted])
  const informativeColumns = useMemo(() => {
    // The size column is only shown if it leaves enough room for the value.
    const isSizeWithoutRoom = (id: string) => id === 'size' && !fitted.showsSize
    return allColumns
      .filter(({ id }) => !redundantIds.includes(id) && !isSizeWithoutRoom(id))
      .map(column => {
        const title = fitted.shortTitles[column.id]
        return title === undefined ? column : { ...column, title, hint: column.title }
      })
  }, [allColumns, fitted, redundantIds])
  const storageKey = layoutKey(toListName(context))
  const { shown: fitting, layout, template, resize, show, reset } = useColumnLayout(storageKey, informativeColumns, roomPx)
  const isSet = setColumns !== null
  const shown = useMemo(() => {
    if (!isSet) return fitting
    const isDropped = (id: string) =>
      informativeColumns.some(it => it.id === id) && !layout.hidden.includes(id) && !fitting.some(it => it.id === id)
    const droppedPaths = rowFields.filter(path => isDropped(toTemporaryColumnId(path))).map(normalizePath)
    const inColumns = fitted.preview.inColumns.filter(path => !droppedPaths.includes(path))
    return adaptValueColumn(fitting, { ...fitted.preview, inColumns, isKeyDropped: isDropped('key') }, highlight)
  }, [isSet, fitting, informativeColumns, layout, rowFields, fitted, highlight])
  // A ref to the newest function, so that the result below doesn't change with every render.
  const showColumn = useLatestValue((id: string, isShown: boolean) => {
    const automaticField = fitted.automaticFields.find(field => field.id === id)
    // Once the user has stored a column, there are no automatic ones. Switching one of them on then stores its field.
    const hasStoredColumns = fields.length > 0
    if (hasStoredColumns && automaticField !== undefined)
      setFields([...new Set([...fields, automaticField.path])].slice(0, columnsMax))
    else show(id, isShown)
  })
  return useMemo(() => {
    const explainHidden = (id: string) =>
      id === 'value' && fitted.isValueEmpty
        ? texts.grid.hiddenBecause.columns
        : explainHiddenColumn(fitted.redundant[id], layout.hidden.includes(id))
    const toggle = (id: string, isShown: boolean) => showColumn.current(id, isShown)
    return { shown, layout, template, resize, reset, explainHidden, redundantIds, show: toggle }
  }, [shown, layout, template, resize, reset, fitted, redundantIds, showColumn])
}

function useSavedLayout(listName: string): ColumnLayout {
  const [layout] = useRemembered(`columns.${layoutKey(listName)}`, defaultLayout, isColumnLayout)
  return layout
}

const toDecodersId = (context: ListContext): string =>
  'topics' in context ? JSON.stringify(context.decoders) : `${context.keyDecoder} ${context.valueDecoder}`

/** Extends the profile with each set of rows. It starts over when a decoder changes, since the rows then have other content. */
function useProfile({ context, rows, isLive }: ColumnsInput): ColumnProfile {
  const decoders = toDecodersId(context)
  const [previous, setPrevious] = useState({ decoders, profile: emptyProfile })
  const profile = extendProfile(
    previous.decoders === decoders ? previous.profile : emptyProfile,
    rows,
    isLive ? 'live' : 'stored',
  )
  if (profile !== previous.profile || decoders !== previous.decoders) setPrevious({ decoders, profile })
  return profile
}

/** Says why a column is hidden: it is empty, repeats another one, or has no room. A column that the user has hidden needs no reason. */
function explainHiddenColumn(redundancy: Redundancy | undefined, isSwitchedOff: boolean): string | undefined {
  const words = texts.grid.hiddenBecause
  if (redundancy === undefined) return isSwitchedOff ? undefined : words.noRoom
  return redundancy.kind === 'field' ? words.field(redundancy.name) : words[redundancy.kind]
}

/** If the list is too narrow, these columns are dropped in this order, so that the columns of fields can stay. */
const droppableColumns = ['size', 'headers', 'offset', 'partition']

/** Marks a column as one that a narrow list may drop, unless the query names it or the rows are sorted by it. */
function markDroppable(
  column: Column<RecordRow>,
  droppableIds: readonly string[],
  requiredIds: readonly string[],
): Column<RecordRow> {
  const rank = droppableIds.indexOf(column.id)
  // The table drops the columns that have a `spare` number, lowest first.
  return rank < 0 || requiredIds.includes(column.id) ? column : { ...column, spare: rank }
}

/** Returns a stable object while the content is unchanged, so that new rows do not re-render all cells. */
export function useSameContent<T>(value: T): T {
  const text = JSON.stringify(value)
  return useMemo(() => JSON.parse(text) as T, [text])
}

/** Says by what the rows are ordered: by their arrival in the live view, and otherwise by the topic's type of timestamp. */
export const orderText = (session: RecordSession | null, { isLive }: { readonly isLive: boolean }): string =>
  isLive ? texts.foot.byArrival : texts.foot.orders[session?.timestampType ?? 'unknown']

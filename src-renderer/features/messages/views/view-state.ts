import type { SavedView } from '../../../../src-main/contract/calls/saved.ts'
import { hasRange, resolveViewRange, type ViewRange } from '../../../../src-main/shared/fields/saved-view.ts'
import { appendColumnPaths, columnsMax } from '../../../../src-main/shared/fields/column-path.ts'
import { offsetText } from '../../../../src-main/shared/text/offset-text.ts'
import { builtInColumns, findColumnSource, toViewColumn } from '../../../../src-main/shared/fields/view-columns.ts'
import { decodersKey, type DecoderChoices } from '../../../common/decoders/decoder-choice.ts'
import type { ColumnLayout } from '../../../widgets/table/column.ts'
import { fieldsKey, layoutKey } from '../grid/column-keys.ts'
import type { TabState } from '../reading/tab-state.ts'
import { listFields, mustWaitForEnter, searchFor } from '../scan/search.ts'
import { initialChoice, type StartChoice } from '../toolbar/start-choice.ts'
import type { OpenTopic } from './view-route.ts'

/** Converts between a saved view and the state of the Messages page. */

interface Moment {
  readonly timeZone: string
  readonly nowMs: number
}

const presetTimes = { 'last-15m': '-15m', 'last-1h': '-1h', 'last-1d': '-1d' } as const
const presets = Object.keys(presetTimes) as (keyof typeof presetTimes)[]

/** Sets the range, the partitions, the isolation level and the query, as far as the view has them. */
export function applySelection(state: TabState, view: SavedView, moment: Moment): TabState {
  const draft = { text: view.query, caseSensitive: view.caseSensitive }
  return {
    ...state,
    choice: hasRange(view) ? rangeToChoice(view, moment) : state.choice,
    partitions: view.partitions ?? state.partitions,
    isolation: view.isolation === 'read-committed' ? state.isolation : view.isolation,
    search: mustWaitForEnter(view.query) ? { draft, submitted: null } : searchFor(draft, moment.nowMs),
    selected: null,
    isInspecting: false,
    position: null,
  }
}

function rangeToChoice(range: ViewRange, moment: Moment): StartChoice {
  const newest = initialChoice(undefined)
  const preset = presets.find(kind => presetTimes[kind] === range.from && range.until === null)
  if (preset !== undefined) return { ...newest, kind: preset }
  const resolved = resolveViewRange(range, moment)
  // The saved file has been validated, so only a time before 1970 in this time zone gets here.
  if ('problem' in resolved) return { ...newest, kind: 'oldest' }
  const { start, untilMs } = resolved
  if (start.kind === 'offset' || start.kind === 'offsets') return { ...newest, kind: 'offset', offset: start }
  if (start.kind !== 'time' && untilMs === null) return { ...newest, kind: start.kind }
  const timestampMs = start.kind === 'time' ? start.timestampMs : 0
  const typedFrom = range.from === null ? {} : { [timestampMs]: range.from }
  if (untilMs === null || range.until === null) return { ...newest, kind: 'time', timestampMs, typedTimes: typedFrom }
  // The page would ignore a range that ends before it begins, and show the newest records.
  const endMs = Math.max(untilMs, timestampMs + 1)
  return { ...newest, kind: 'between', timestampMs, untilMs: endMs, typedTimes: { ...typedFrom, [endMs]: range.until } }
}

export function isRangeEmpty(view: SavedView, moment: Moment): boolean {
  const range = resolveViewRange(view, moment)
  if (!('start' in range)) return false
  const { start, untilMs } = range
  return start.kind === 'time' && untilMs !== null && untilMs <= start.timestampMs
}

/** Sets the order, and the columns and decoders that replace the user's own in this tab. */
export function applyLayout(state: TabState, view: SavedView, { connection, topic }: OpenTopic): TabState {
  const columns = listColumns(view)
  const decoders: DecoderChoices = { key: view.keyDecoder, value: view.valueDecoder }
  const hasDecoders = view.topic !== null || decoders.key !== 'auto' || decoders.value !== 'auto'
  const sorting = view.order === null ? state.sorting : { column: toColumnId(view.order.by), descending: view.order.descending }
  if (columns === null && !hasDecoders) return { ...state, sorting }
  const overrides: Record<string, string> = {}
  if (hasDecoders) overrides[decodersKey(connection, topic)] = JSON.stringify(decoders)
  if (columns !== null) {
    const fields = listPaths(columns)
    overrides[fieldsKey(connection, topic)] = JSON.stringify(fields)
    overrides[`columns.${layoutKey(topic)}`] = JSON.stringify(toLayout(columns, fields, view.query))
  }
  return { ...state, sorting, openView: { name: view.name, overrides } }
}

/** Returns the view's columns and its sort column, because the table can only be sorted by a column that it shows. */
function listColumns({ columns, order }: SavedView): readonly string[] | null {
  if (order === null || order.by === 'timestamp') return columns
  return [...(columns ?? ['timestamp', 'partition', 'offset', 'key', 'value']), order.by]
}

function listPaths(columns: readonly string[]): string[] {
  const paths = columns.map(findColumnSource).flatMap(source => (source !== undefined && 'path' in source ? [source.path] : []))
  return [...new Set(paths)].slice(0, columnsMax)
}

function toColumnId(column: string): string {
  const source = findColumnSource(column)
  if (source === undefined) return column
  return 'path' in source ? `field ${source.path}` : builtInColumns[source.builtIn].id
}

function toLayout(columns: readonly string[], fields: readonly string[], query: string): ColumnLayout {
  const chosen = columns.map(toColumnId)
  const builtIns = Object.values(builtInColumns).map(({ id }) => id)
  const queryPaths = appendColumnPaths(fields, listFields(query)).slice(fields.length)
  const hidden = [...builtIns.filter(id => !chosen.includes(id)), ...queryPaths.map(path => `query ${path}`)]
  return { widths: {}, hidden, chosen, isComplete: true }
}

export interface PageState extends Pick<TabState, 'choice' | 'partitions' | 'isolation' | 'search' | 'sorting'> {
  readonly topic: string
  readonly decoders: DecoderChoices
  /** The ids of the visible columns, or null if they are not known yet. */
  readonly columnIds: readonly string[] | null
}

/** Converts the page's state to a view with an empty name. */
export function pageToView(page: PageState): SavedView {
  const { topic, choice, partitions, isolation, search, sorting, decoders, columnIds } = page
  const hasSortColumn = sorting?.column === 'time' || columnIds?.includes(sorting?.column ?? '') === true
  return {
    name: '',
    topic,
    ...choiceToRange(choice),
    partitions,
    isolation,
    query: search.draft.text.trim(),
    caseSensitive: search.draft.caseSensitive,
    columns: columnIds === null || columnIds.length === 0 ? null : [...new Set(columnIds.map(toViewColumn))],
    order: sorting && hasSortColumn ? { by: toViewColumn(sorting.column), descending: sorting.descending } : null,
    keyDecoder: decoders.key,
    valueDecoder: decoders.value,
  }
}

function choiceToRange({ kind, offset, record, timestampMs, untilMs, typedTimes }: StartChoice): ViewRange {
  const none = { from: null, until: null, offset: null }
  const formatTime = (ms: number | null) => (ms === null ? null : (typedTimes?.[ms] ?? new Date(ms).toISOString()))
  switch (kind) {
    case 'newest':
    case 'live':
      return none
    case 'oldest':
      return { ...none, from: 'earliest' }
    case 'offset':
      return { ...none, offset: offsetText(offset) }
    case 'record':
      return { ...none, offset: record && String(record.offset) }
    case 'time':
      return { ...none, from: formatTime(timestampMs) }
    case 'between':
      return { ...none, from: timestampMs === 0 ? null : formatTime(timestampMs), until: formatTime(untilMs) }
    default:
      return { ...none, from: presetTimes[kind] }
  }
}

import { useState, useMemo } from 'react'
import type { KeysProgress, KeyState, KeyRow } from '../../../../src-main/contract/views/keys.ts'
import { isBoolean, isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import { showKeyHistory } from '../../../common/records/key-history.ts'
import type { StreamsLayout } from '../../../../src-main/contract/decoders.ts'
import type { KeyMoments } from '../../../navigation/topic-address.ts'
import { sortedColumns, type SortedColumn, keyColumns } from './key-columns.tsx'
import type { KeysRequest } from './keys-request.ts'
import { rangeAround, useKeyRows, type KeyList } from './use-key-rows.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { useNow } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { useColumnLayout, type ColumnChoice } from '../../../widgets/table/use-column-layout.ts'
import { fieldsKey } from '../grid/column-keys.ts'
import { zoneOffsetMs } from '../../../widgets/display/time.ts'
import { textPattern } from '../grid/highlight.tsx'
import { detectFormats } from '../grid/row-formats.ts'
import { isAllToday, isNumericField } from '../grid/shown-rows.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import { buildHighlight } from '../scan/filter-draft.ts'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { isIdentifier } from '../../../../src-main/shared/fields/field-path.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { listFieldPaths } from '../../../../src-main/shared/fields/field-sample.ts'

/**
 * The state of the table in the Keys view. The table either lists the keys at one time (`plain`), or shows how they have changed
 * since an earlier time (`compared`). Unless the user has chosen fields, the fields of a JSON value are detected and each gets a
 * column: `{"name":"Ada","age":36}` is shown in the columns `name` and `age`.
 */

const noFields: string[] = []
/** Assumed until the table has been measured. */
const initialVisibleRows = 30
/** How often to check whether the rows are still from today. */
const dateCheckIntervalMs = 60_000
const storageKeyCharsMax = 180
const defaultSorting = { column: 'key' as SortedColumn, descending: false }

type States = readonly KeyState[]
const defaultStates: { readonly plain: States; readonly compared: States } = {
  plain: ['present'],
  compared: ['added', 'changed', 'removed'],
}

export interface KeyListInput {
  readonly request: KeysRequest
  readonly moments: KeyMoments
  readonly progress: KeysProgress | null
  /** The text that listed keys must contain. */
  readonly narrowing: QueryDraft
  /** Older records were removed, so a key without an earlier value is not necessarily new. */
  readonly lacksEarlier: boolean
}

/** The state of the keys table: filter, sort order, columns and loaded rows. */
export function useKeyList({ request, moments, progress, narrowing, lacksEarlier }: KeyListInput) {
  const { connection, topic, filter = null } = request
  const isCompared = moments.since !== undefined
  const mode = isCompared ? 'compared' : 'plain'
  const { text: find, caseSensitive } = narrowing
  const [states, setStates] = useState(defaultStates)
  const [sorting, setSorting] = useState(defaultSorting)
  const [range, setRange] = useState(rangeAround(0, initialVisibleRows))
  const { chosenFields, setChosenFields, asFields, setAsFields, detectedFields, setDetectedFields } = useFields(connection, topic)
  const defaultFields = asFields ? detectedFields : noFields
  const listOptions = {
    find,
    caseSensitive,
    states: states[mode],
    fields: chosenFields.length > 0 ? chosenFields : defaultFields,
  }
  const query = { ...listOptions, sort: sorting.column, descending: sorting.descending }
  const { list, failure } = useKeyRows(progress, query, range)
  const latestDetectedFields = useValueFields(list)
  // The fields are detected from the loaded rows, but are also needed to request rows. State passes them to the next render.
  if (latestDetectedFields !== detectedFields) setDetectedFields(latestDetectedFields)
  const shownFields = list?.fields ?? noFields
  const hasAllFields = chosenFields.length === 0 && shownFields.length > 0
  const columns = useKeyColumns({
    connection,
    topic,
    list,
    fields: shownFields,
    isCompared,
    hasAllFields,
    lacksEarlier,
    find,
    filter,
  })
  return {
    list,
    failure,
    columns,
    isCompared,
    find,
    caseSensitive,
    sorting,
    fields: chosenFields,
    setFields: setChosenFields,
    states: states[mode],
    setStates: (next: States) => setStates({ ...states, [mode]: next }),
    /** Whether the value is shown as columns of fields. Null if that choice is not offered. */
    asFields: latestDetectedFields.length === 0 || chosenFields.length > 0 ? null : asFields,
    setAsFields,
    sort(column: string): void {
      const sortColumn = sortedColumns.find(candidate => candidate === column)
      if (sortColumn === undefined) return
      const startsDescending = sortColumn !== 'key'
      setSorting(previous => ({
        column: sortColumn,
        descending: previous.column === sortColumn ? !previous.descending : startsDescending,
      }))
    },
    scrolledTo(firstRow: number, rowsVisible: number): void {
      const next = rangeAround(firstRow, rowsVisible)
      if (next.from !== range.from || next.count !== range.count) setRange(next)
    },
  }
}

/** The fields that the user chose as columns, here or in the Messages view, and those detected from the first values. */
function useFields(connection: string, topic: string) {
  const [chosenFields, setChosenFields] = useRemembered(fieldsKey(connection, topic), noFields, isStringList)
  const [asFields, setAsFields] = useRemembered('keys.asFields', true, isBoolean)
  const [detectedFields, setDetectedFields] = useState<readonly string[]>(noFields)
  return { chosenFields, setChosenFields, asFields, setAsFields, detectedFields, setDetectedFields }
}

interface KeyColumnsInput {
  readonly connection: string
  readonly topic: string
  readonly list: KeyList | null
  readonly fields: readonly string[]
  readonly isCompared: boolean
  /** The detected fields have columns, which replace the value column. */
  readonly hasAllFields: boolean
  readonly lacksEarlier: boolean
  /** The text that listed keys must contain. */
  readonly find: string
  readonly filter: ScanFilter | null
}

interface KeyColumns {
  readonly all: readonly Column<KeyRow>[]
  readonly choice: ColumnChoice<KeyRow>
}

interface RowInfo {
  readonly formats: ReturnType<typeof detectFormats>
  readonly isNumericByField: readonly boolean[]
  readonly isShortTime: boolean
  /** The format of the keys, if Kafka Streams wrote them. */
  readonly layout: StreamsLayout | null
}

/** The columns of the keys table. The objects are stable while rows are loaded. */
function useKeyColumns({
  connection,
  topic,
  list,
  fields,
  isCompared,
  hasAllFields,
  lacksEarlier,
  find,
  filter,
}: KeyColumnsInput): KeyColumns {
  const timeZone = useTimeZone()
  const nowMs = useNow(dateCheckIntervalMs)
  // A string, so that `useMemo` only reacts if its content changes.
  const rowInfoJson = useMemo(() => {
    const rows = [...(list?.rows.values() ?? [])].map(({ record }) => record)
    const isNumericByField = fields.map((_, index) => isNumericField(rows, index))
    return JSON.stringify({
      formats: detectFormats(rows),
      isNumericByField,
      layout: rows.find(({ key }) => key?.streamsKey !== undefined)?.key?.streamsKey?.layout ?? null,
      isShortTime: isAllToday(rows, nowMs, zoneOffsetMs(nowMs, timeZone)),
    })
  }, [list, fields, nowMs, timeZone])
  const all = useMemo(() => {
    const { formats, isNumericByField, isShortTime, layout } = JSON.parse(rowInfoJson) as RowInfo
    const highlight = filter === null ? null : buildHighlight(filter)
    return keyColumns({
      timeZone,
      isShortTime,
      formats,
      fields,
      isCompared,
      hasAllFields,
      lacksEarlier,
      numericFields: fields.filter((_, index) => isNumericByField[index]),
      highlight,
      keyHighlight: textPattern(find) ?? highlight,
      layout,
      onHistory: ({ partition, offset }) => showKeyHistory({ connection, topic, partition, offset }),
    })
  }, [connection, topic, timeZone, rowInfoJson, fields, isCompared, hasAllFields, lacksEarlier, find, filter])
  const columnSetName = chooseColumnSetName(isCompared, hasAllFields)
  return { all, choice: useColumnLayout(`${columnSetName}.${topic}`.slice(0, storageKeyCharsMax), all) }
}

/** Each set of columns has its own stored widths. */
function chooseColumnSetName(isCompared: boolean, hasAllFields: boolean): string {
  if (isCompared) return hasAllFields ? 'change-fields' : 'changes'
  return hasAllFields ? 'key-fields' : 'keys'
}

const sampleRows = 50
/** More columns than this do not fit beside each other. */
const fieldsMax = 8

/**
 * Returns the top-level fields of JSON values, if there are few enough to replace the value column. Empty for other values, and for
 * objects of mixed shapes.
 */
export function valueFields(rows: readonly RecordRow[]): readonly string[] {
  const values = rows.filter(({ value }) => value !== null).slice(0, sampleRows)
  const names = new Set<string>()
  for (const text of values.map(({ value }) => value?.text ?? '')) {
    const startsLikeObject = /^\s*\{\s*["}]/.test(text)
    if (!startsLikeObject) return []
    for (const { steps } of listFieldPaths(text)) names.add(String(steps[0]))
  }
  const areAllIdentifiers = [...names].every(isIdentifier)
  return areAllIdentifiers && names.size <= fieldsMax ? [...names] : []
}

/** Detects the value's fields once, from the first rows that have any, so that the columns do not change while more are loaded. */
function useValueFields(list: KeyList | null): readonly string[] {
  const [detectedFields, setDetectedFields] = useState<readonly string[]>(noFields)
  const fields = useMemo(() => {
    const rows = [...(list?.rows.values() ?? [])]
    return detectedFields.length > 0 ? detectedFields : valueFields(rows.map(({ record }) => record))
  }, [list, detectedFields])
  if (detectedFields.length === 0 && fields.length > 0) setDetectedFields(fields)
  return fields
}

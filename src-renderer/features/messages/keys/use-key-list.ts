import { useState, useMemo } from 'react'
import type { KeysProgress, KeyState } from '../../../../src-main/contract/views/keys.ts'
import { isBoolean, isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import type { KeyMoments } from '../../../navigation/topic-address.ts'
import { sortableColumns, type SortedColumn } from './key-columns.tsx'
import type { KeysRequest } from './keys-request.ts'
import { rangeAround, useKeyRows, type KeyList } from './use-key-rows.ts'
import { fieldsKey } from '../grid/columns/column-keys.ts'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { isIdentifier } from '../../../../src-main/shared/fields/field-path.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { listFieldPaths } from '../../../../src-main/shared/fields/field-sample.ts'
import { useKeyColumns } from './use-key-columns.ts'

/**
 * The state of the table in the Keys view. The table either lists the keys at one time (`plain`), or shows how they have changed
 * since an earlier time (`compared`). Unless the user has chosen fields, the fields of a JSON value are detected and each gets a
 * column: `{"name":"Ada","age":36}` is shown in the columns `name` and `age`.
 */

const noFields: string[] = []
/** Assumed until the table has been measured. */
const initialVisibleRows = 30
const splitsValueByDefault = true
const defaultSorting = { column: 'key' as SortedColumn, descending: false }

type States = readonly KeyState[]
/** Initially, the table lists only the keys in these states. A key is `present` if its newest record is not a tombstone. */
const defaultStates: { readonly plain: States; readonly compared: States } = {
  plain: ['present'],
  compared: ['added', 'changed', 'removed'],
}

export interface KeyListInput {
  readonly request: KeysRequest
  /** The point in time to show (`at`), and an earlier one to compare with (`since`). */
  readonly moments: KeyMoments
  /** The state of the scan that collects the topic's keys. */
  readonly progress: KeysProgress | null
  /** The text that listed keys must contain. */
  readonly narrowing: QueryDraft
  /** True if older records have been deleted from the topic. A key without an earlier value is then not necessarily new. */
  readonly mayLackEarlierValues: boolean
}

/** The state of the keys table: filter, sort order, columns and loaded rows. */
export function useKeyList({ request, moments, progress, narrowing: keySearch, mayLackEarlierValues }: KeyListInput) {
  const { connection, topic, filter = null } = request
  const isCompared = moments.since !== undefined
  const mode = isCompared ? 'compared' : 'plain'
  const { text: keySearchText, caseSensitive } = keySearch
  const [statesByMode, setStatesByMode] = useState(defaultStates)
  const states = statesByMode[mode]
  const [sorting, setSorting] = useState(defaultSorting)
  // The rows to load: those that are visible, and some around them.
  const [range, setRange] = useState(rangeAround(0, initialVisibleRows))
  const fields = useFields(connection, topic)
  const keyFilter = { find: keySearchText, caseSensitive, states }
  const query = { ...keyFilter, fields: fields.requested, sort: sorting.column, descending: sorting.descending }
  const { list, failure } = useKeyRows(progress, query, range)
  const detectedFields = useDetectedFields(list)
  // Fields can only be detected once rows have been loaded. Storing them causes another render, whose query then requests them.
  if (detectedFields !== fields.detected) fields.setDetected(detectedFields)
  const hasChosenFields = fields.chosen.length > 0
  const shownFields = list?.fields ?? noFields
  const columns = useKeyColumns({
    connection,
    topic,
    list,
    fields: shownFields,
    isCompared,
    fieldsReplaceValue: !hasChosenFields && shownFields.length > 0,
    mayLackEarlierValues,
    keySearchText,
    filter,
  })
  return {
    ...keyFilter,
    list,
    failure,
    columns,
    isCompared,
    sorting,
    fields: fields.chosen,
    setFields: fields.setChosen,
    setStates: (next: States) => setStatesByMode({ ...statesByMode, [mode]: next }),
    /** Whether the user may choose between one column for the value and one for each detected field. */
    canSplitValue: detectedFields.length > 0 && !hasChosenFields,
    splitsValue: fields.splitsValue,
    setSplitsValue: fields.setSplitsValue,
    /** Handles a click on a column's header. A second click reverses the order. */
    sort(column: string): void {
      const sortColumn = sortableColumns.find(candidate => candidate === column)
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

/**
 * Decides which fields are `requested` as columns. These are the ones that the user has `chosen`, here or in the Messages view. If there
 * are none, they are the `detected` ones, unless the user has turned off `splitsValue` to see the whole value in one column.
 */
function useFields(connection: string, topic: string) {
  const [chosen, setChosen] = useRemembered(fieldsKey(connection, topic), noFields, isStringList)
  const [splitsValue, setSplitsValue] = useRemembered('keys.asFields', splitsValueByDefault, isBoolean)
  const [detected, setDetected] = useState<readonly string[]>(noFields)
  const defaultFields = splitsValue ? detected : noFields
  const requested = chosen.length > 0 ? chosen : defaultFields
  return { requested, chosen, setChosen, detected, setDetected, splitsValue, setSplitsValue }
}

const sampleRows = 50
/** More columns than this do not fit beside each other. */
const fieldsMax = 8

/**
 * Returns the top-level fields of the rows' JSON values. The result is empty if they cannot replace the value column: if a value is not
 * an object, if a field's name is not an identifier, or if there are too many fields.
 */
export function detectValueFields(rows: readonly RecordRow[]): readonly string[] {
  const values = rows.filter(({ value }) => value !== null).slice(0, sampleRows)
  const names = new Set<string>()
  for (const text of values.map(({ value }) => value?.text ?? '')) {
    const startsLikeObject = /^\s*\{\s*["}]/.test(text)
    if (!startsLikeObject) return []
    // The first step of a path such as `customer.city` is a top-level field.
    for (const { steps } of listFieldPaths(text)) names.add(String(steps[0]))
  }
  const areAllIdentifiers = [...names].every(isIdentifier)
  return areAllIdentifiers && names.size <= fieldsMax ? [...names] : []
}

/** Detects the value's fields once, from the first rows that have any, so that the columns do not change while more are loaded. */
function useDetectedFields(list: KeyList | null): readonly string[] {
  const [detectedFields, setDetectedFields] = useState<readonly string[]>(noFields)
  const fields = useMemo(() => {
    const rows = [...(list?.rows.values() ?? [])]
    return detectedFields.length > 0 ? detectedFields : detectValueFields(rows.map(({ record }) => record))
  }, [list, detectedFields])
  if (detectedFields.length === 0 && fields.length > 0) setDetectedFields(fields)
  return fields
}

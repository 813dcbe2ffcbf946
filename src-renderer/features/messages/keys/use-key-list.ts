// The state of the table in the Keys view, which has a row for each key of a topic. The table has two modes: `plain` lists the keys at one
// point in time, and `compared` shows how they have changed since an earlier one.
// Fields of a JSON value can have columns of their own. If the user has not chosen any, they are detected in two steps:
// 1. The first rows are requested without fields. One of them has the value `{"name":"Ada","age":36}`, for example.
// 2. The fields `name` and `age` are detected in those rows, and the rows are requested again with these two columns.
import { useState, useMemo } from 'react'
import * as z from 'zod/mini'
import type { KeysProgress, KeyState } from '../../../../src-main/contract/views/keys.ts'
import { isBoolean, isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import type { KeyMoments } from '../../../navigation/topic-address.ts'
import { sortableColumns } from './key-columns.tsx'
import type { KeysRequest } from './keys-request.ts'
import { rangeAround, useKeyRows, type KeyList } from './use-key-rows.ts'
import { fieldsKey } from '../grid/columns/column-keys.ts'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { isIdentifier } from '../../../../src-main/contract/fields/field-path.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { listFieldPaths } from '../../../../src-main/shared/fields/field-sample.ts'
import { useKeyColumns } from './use-key-columns.ts'
import { savedField, useTabState } from '../../../tab-state/tab-state.ts'

const noFields: string[] = []
/** Assumed until the table has been measured. */
const initialVisibleRows = 30
const splitsValueByDefault = true
const sortingField = savedField('keys.sorting', z.object({ column: z.enum(sortableColumns), descending: z.boolean() }), {
  column: 'key',
  descending: false,
})

type States = readonly KeyState[]
const keyStates = z.readonly(z.array(z.enum(['present', 'deleted', 'added', 'changed', 'removed'])))
/** Initially, the table lists only the keys in these states. A key is `present` if its newest record is not a tombstone. */
const statesField = savedField('keys.states', z.object({ plain: keyStates, compared: keyStates }), {
  plain: ['present'],
  compared: ['added', 'changed', 'removed'],
})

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
  const { connection, topic, filter } = request
  const isCompared = moments.since !== undefined
  const mode = isCompared ? 'compared' : 'plain'
  const { text: keySearchText, caseSensitive } = keySearch
  const [statesByMode, setStatesByMode] = useTabState(statesField)
  const states = statesByMode[mode]
  const [sorting, setSorting] = useTabState(sortingField)
  // The rows to load: those that are visible, and some around them.
  const [range, setRange] = useState(rangeAround(0, initialVisibleRows))
  const fields = useFields(connection, topic)
  // `find` is the text that a key must contain.
  const keyFilter = { find: keySearchText, caseSensitive, states }
  const query = { ...keyFilter, fields: fields.requested, sort: sorting.column, descending: sorting.descending }
  const { list, failure } = useKeyRows(progress, query, range)
  const detectedFields = useDetectedFields(list)
  // The query above needs the detected fields, but they come from the rows that it loads. So they are passed back through the state of
  // `useFields`. Setting that state makes React render again at once, and this time the query includes them.
  if (detectedFields !== fields.detected) fields.setDetected(detectedFields)
  const hasChosenFields = fields.chosen.length > 0
  // The columns follow the loaded rows, which keep their fields until the response to a new query arrives.
  const shownFields = list?.fields ?? noFields
  const columns = useKeyColumns({
    connection,
    topic,
    list,
    fields: shownFields,
    isCompared,
    // Detected fields are shown instead of the value's column. Fields that the user has chosen do not replace it.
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
    /** Handles a click on a column's header. Keys first sort ascending, and other columns descending. A second click reverses that. */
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
 * Decides which fields are `requested` as columns. The first rule that applies wins:
 * 1. The fields that the user has `chosen`, here or in the Messages view.
 * 2. No fields, if the user has turned off `splitsValue` to see the whole value in one column.
 * 3. The `detected` fields, which the caller sets once it has rows.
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
  const [firstResult, setFirstResult] = useState<readonly string[]>(noFields)
  const detectedFields = useMemo(() => {
    if (firstResult.length > 0) return firstResult
    const rows = [...(list?.rows.values() ?? [])]
    return detectValueFields(rows.map(({ record }) => record))
  }, [list, firstResult])
  const isFirstResult = firstResult.length === 0 && detectedFields.length > 0
  if (isFirstResult) setFirstResult(detectedFields)
  return detectedFields
}

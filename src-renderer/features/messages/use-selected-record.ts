import { useEffect, useRef, useState } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { rowKey } from './reading/row-window.ts'
import type { TabState } from './reading/tab-state.ts'
import type { ScanFilter } from '../../common/query-box/query-draft.ts'
import { extendSearch, type Searching } from './scan/use-search.ts'
import type { StartChoice } from './toolbar/start-choice.ts'
import type { RowSource } from './reading/use-row-source.ts'

// Tracks which record of the Messages view is selected, and opens and closes the inspector for it.

/** Shows a record in the inspector. Null closes the inspector. */
export type OnInspect = (record: { readonly partition: number; readonly offset: number } | null) => void

/**
 * Holds the selected row, and selects the record that a link or the restored tab names. `source` has the rows and what they are read from.
 * The selection is cleared when its `context` (the topic, start, decoders and so on) changes.
 */
export function useSelection(onInspect: OnInspect, initialState: TabState, source: RowSource) {
  const { context, reading, pager, loadedRows } = source
  const [selected, setSelected] = useState<RecordRow | null>(null)
  const select = (row: RecordRow) => {
    setSelected(row)
    onInspect(row)
  }
  useEffect(() => setSelected(null), [context])
  // The inspector opens for the record of a link at once, even if that record is not among the first rows.
  const inspect = useLatestValue(onInspect)
  useEffect(() => {
    if (initialState.isInspecting && initialState.selected !== null) inspect.current(initialState.selected)
  }, [initialState, inspect])
  // When reading starts at a record, that record is selected and inspected.
  const startRecord = reading.choice.kind === 'record' ? reading.choice.record : null
  useFirstSelection(startRecord, pager.window.rows, select)
  // The restored selection only applies if exactly that record is loaded, and nothing else has been selected.
  useFirstSelection(initialState.selected, loadedRows, row => {
    if (row.offset === initialState.selected?.offset) setSelected(previous => previous ?? row)
  })
  return { selected, select }
}

/** Calls `select` once, as soon as the requested record or a later one in its partition is loaded. */
function useFirstSelection(record: StartChoice['record'], rows: readonly RecordRow[], select: (row: RecordRow) => void): void {
  const handledRecord = useRef<StartChoice['record']>(null)
  useEffect(() => {
    if (record === null || handledRecord.current === record) return
    const row = rows.find(({ partition, offset }) => partition === record.partition && offset >= record.offset)
    if (row === undefined) return
    handledRecord.current = record
    select(row)
  })
}

/**
 * Tracks whether the selected row matches the search. After "Filter by this" on one of its own fields, the row is known to match,
 * although the new search has not listed it yet.
 */
export function useSelectedMatch(searching: Searching, selected: RecordRow | null, rows: readonly RecordRow[]) {
  const knownMatch = useRef<{ readonly query: string; readonly row: RecordRow | null } | null>(null)
  const isSelectedMatch = () => {
    if (selected === null) return false
    const isKnownMatch = knownMatch.current?.row === selected && knownMatch.current.query === searching.search.draft.text
    return isKnownMatch || rows.some(row => rowKey(row) === rowKey(selected))
  }
  /** Adds a term to the query, for "Filter by this" or "Exclude". */
  const addTerm = (term: string) => {
    const isExclusion = term.startsWith('-')
    const staysMatch = isSelectedMatch() && !isExclusion
    const query = extendSearch(searching, term)
    knownMatch.current = staysMatch ? { query, row: selected } : null
  }
  return { addTerm, isSelectedMatch }
}

/** Closes the inspector when a new search leaves its record out of the list. Otherwise it would seem to belong to another match. */
export function useInspectorReset(onInspect: OnInspect, filter: ScanFilter | null, isSelectedMatch: () => boolean): void {
  const filterJson = JSON.stringify(filter)
  const previousFilterJson = useRef(filterJson)
  useEffect(() => {
    if (filterJson !== previousFilterJson.current && filter !== null && !isSelectedMatch()) onInspect(null)
    previousFilterJson.current = filterJson
  })
}

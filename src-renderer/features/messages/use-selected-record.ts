// Tracks which record of the Messages view is selected. The inspector is the side pane that shows that record in detail.
import { useEffect, useRef, useState } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { rowKey } from './reading/row-window.ts'
import type { TabState } from './reading/tab-state.ts'
import type { ScanFilter } from '../../common/query-box/query-draft.ts'
import { extendSearch, type Searching } from './scan/use-search.ts'
import type { StartChoice } from './toolbar/start-choice.ts'
import type { RowSource } from './reading/use-row-source.ts'

/** Shows a record in the inspector. Null closes the inspector. */
export type OnInspect = (record: { readonly partition: number; readonly offset: number } | null) => void

/**
 * Holds the selected row. Usually the user selects it, but a record is also selected automatically in two cases:
 * - The user has chosen to start reading at a certain record.
 * - `initialState` names a record. That state comes from the link that opened the view, or from the last visit to the tab.
 */
export function useSelection(onInspect: OnInspect, initialState: TabState, source: RowSource) {
  const { context: readSettings, reading, pager, loadedRows } = source
  const [selected, setSelected] = useState<RecordRow | null>(null)
  const select = (row: RecordRow) => {
    setSelected(row)
    onInspect(row)
  }
  // A change of the topic, the start position or the decoders clears the selection.
  useEffect(() => setSelected(null), [readSettings])

  // The inspector opens for the initial record at once, without waiting for its row to be loaded.
  const onInspectRef = useLatestValue(onInspect)
  useEffect(() => {
    if (initialState.isInspecting && initialState.selected !== null) onInspectRef.current(initialState.selected)
  }, [initialState, onInspectRef])

  const { choice: startPosition } = reading
  const startRecord = startPosition.kind === 'record' ? startPosition.record : null
  useOnceLoaded(startRecord, pager.window.rows, select)

  // The initial record is selected only if it still exists, and only if no other row has been selected in the meantime.
  useOnceLoaded(initialState.selected, loadedRows, row => {
    if (row.offset === initialState.selected?.offset) setSelected(previous => previous ?? row)
  })
  return { selected, select }
}

/** Calls `onLoaded` once, as soon as `rows` has the record or a later one of its partition. The record itself may have been deleted. */
function useOnceLoaded(record: StartChoice['record'], rows: readonly RecordRow[], onLoaded: (row: RecordRow) => void): void {
  const handledRecord = useRef<StartChoice['record']>(null)
  useEffect(() => {
    if (record === null || handledRecord.current === record) return
    const row = rows.find(({ partition, offset }) => partition === record.partition && offset >= record.offset)
    if (row === undefined) return
    handledRecord.current = record
    onLoaded(row)
  })
}

/**
 * Tracks whether the selected row matches the search. Normally it does if it is among the listed `rows`. The exception is the action
 * "Filter by this", which adds a field of the selected record to the query, such as `status:PAID`. The new search has not listed the
 * record yet, but it is certain to match. So that row is remembered in `knownMatch`, together with the new query.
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

/** Closes the inspector if the selected record does not match a new filter. Otherwise, the user would take it for one of the matches. */
export function useInspectorReset(onInspect: OnInspect, filter: ScanFilter | null, isSelectedMatch: () => boolean): void {
  const filterJson = JSON.stringify(filter)
  const previousFilterJson = useRef(filterJson)
  useEffect(() => {
    const hasNewFilter = filterJson !== previousFilterJson.current && filter !== null
    if (hasNewFilter && !isSelectedMatch()) onInspect(null)
    previousFilterJson.current = filterJson
  })
}

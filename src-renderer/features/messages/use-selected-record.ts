// Tracks which record of the Messages view is selected. The inspector is the side pane that shows that record in detail.
import { useEffect, useRef } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { rowKey } from './reading/row-window.ts'
import type { ListProps, ListState } from './reading/list-state.ts'
import type { ScanFilter } from '../../common/query-box/query-draft.ts'
import { extendSearch, type Searching } from './scan/use-search.ts'
import type { StartChoice } from './toolbar/start-choice.ts'
import type { RowSource } from './reading/use-row-source.ts'
import { inTopic } from '../../../src-main/contract/topic-set.ts'

/** Usually the user selects a record. A list that starts at a certain record selects that one, unless it has a selection already. */
export function useSelection({ list: { selected, choice }, changeList }: ListProps, { pager }: RowSource) {
  const select = ({ topic, partition, offset }: RecordRow) =>
    changeList({ selected: { ...inTopic(topic), partition, offset }, isInspecting: true })
  useOnceLoaded(choice.kind === 'record' ? choice.record : null, pager.window.rows, row => {
    if (selected === null) select(row)
  })
  return { selected, select, closeInspector: () => changeList({ isInspecting: false }) }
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
export function useSelectedMatch(searching: Searching, selected: ListState['selected'], rows: readonly RecordRow[]) {
  const knownMatch = useRef<{ readonly query: string; readonly row: ListState['selected'] } | null>(null)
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

interface InspectedList {
  readonly list: ListState
  readonly source: RowSource
  /** The submitted and the typed filter together. */
  readonly filter: ScanFilter | null
  /** Whether the rows on screen are still those of the previous filter. */
  readonly isFilterPending: boolean
  /** Whether the tab's link names the selected record, which then opens even if the list lacks it. */
  readonly isLinked: boolean
  readonly isSelectedMatch: () => boolean
}

/**
 * Closes the inspector if its record has left the list, because the user would take it for the result. Only a change of the list
 * is checked, so a record that a link has opened, or that has scrolled out of the loaded rows, stays.
 */
export function useInspectorReset(closeInspector: () => void, inspected: InspectedList): void {
  const { list, source, filter, isFilterPending, isLinked, isSelectedMatch } = inspected
  const { reading, isCleared, isPaging, pager, loadedRows } = source
  const { selected } = list
  const readingId = JSON.stringify([list.chosenAtMs, reading.muted])
  const filterJson = JSON.stringify(filter)
  const isLiveEmpty = isCleared && list.liveStart === undefined
  // A tab that was saved without its start of Live starts afresh, so that counts as a change too.
  const previous = useRef({ readingId, filterJson, isLiveEmpty: isLinked, selected })
  const due = useRef({ reading: false, filter: false })
  useEffect(() => {
    const before = previous.current
    previous.current = { readingId, filterJson, isLiveEmpty, selected }
    due.current.reading ||= readingId !== before.readingId || (isLiveEmpty && !before.isLiveEmpty)
    due.current.filter ||= filterJson !== before.filterJson && filter !== null
    const isOpenSinceBefore = selected !== null && selected === before.selected && list.isInspecting
    // The first page arrives at once, so waiting for it avoids a flicker. A search may take minutes.
    const isLoading = isFilterPending || (isPaging && pager.isLoading && loadedRows.length === 0)
    if (isOpenSinceBefore && isLoading) return
    const { reading: hasNewReading, filter: hasNewFilter } = due.current
    due.current = { reading: false, filter: false }
    if (!isOpenSinceBefore) return
    const isLoaded = () => loadedRows.some(row => rowKey(row) === rowKey(selected))
    if ((hasNewReading && !isLoaded()) || ((hasNewReading || hasNewFilter) && !isSelectedMatch())) closeInspector()
  })
}

// The state of the search in a topic's Messages view. A draft is the text in the search field. Submitting it creates a filter, and a scan
// then reads the topic for hits.
import { useEffect, useMemo } from 'react'
import { appendColumnPaths } from '../../../../src-main/contract/fields/column-path.ts'
import type { RecordField } from '../../../../src-main/contract/fields/record-field.ts'
import { readsFromNewest } from '../../../../src-main/shared/fields/view-order.ts'
import { addTerm, type QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { useIsActiveTab } from '../../../bridge/active.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { useRemembered } from '../../../preferences/use-remembered.ts'
import { type ListContext, toListName } from '../reading/read-context.ts'
import { combineFilters, draftToFilter, type ScanFilter, clampToLaunch } from '../../../common/query-box/query-draft.ts'
import { isSearchDueField } from '../../../common/records/find-in-all-topics.ts'
import type { FieldValueFilter } from './field-filters.ts'
import { withRecentSearch, toTopicKey, useSearchHistory } from './search-history.ts'
import { cancelScan, clearScan, startScan, pinScan, scanField, type ScanHandle } from './scan-runs.ts'
import { toScanCoverage, describeScanFailure, startedScan, type ScanRequest, type ScanRun, mergeRows } from './scan-state.ts'
import { canSearch, activeSearch, listFields, searchFor, type Search } from './search.ts'
import { isFailedRead } from '../../../../src-main/contract/coverage.ts'
import { useFieldHandle, useTabState } from '../../../tab-state/tab-state.ts'
import type { ListProps } from '../reading/list-state.ts'

/** The hits so far. The list shows them instead of the topic's messages. */
export interface ScanResult extends ScanRun {
  readonly handle: ScanHandle
  /** Identifies the search request. */
  readonly id: string
  readonly rows: ScanRun['state']['rows']
  readonly isRunning: boolean
  /** Whether an error ended the scan, so that a lack of hits means nothing. */
  readonly hasFailed: boolean
  /** Whether later hits are added at the start. */
  readonly isNewestFirst: boolean
}

export interface Searching {
  readonly search: Search
  readonly setSearch: (search: Search) => void
  /** Starts a search from the current position, even if it repeats the previous one. An invalid query only fills the field. */
  readonly submit: (draft: QueryDraft) => void
  /** The filter of the submitted query, as long as the field still contains it. */
  readonly submittedFilter: ScanFilter | null
  /** Filters that the user has chosen among the values of the records' fields, in addition to the query. */
  readonly fieldFilters: readonly FieldValueFilter[]
  readonly setFieldFilters: (filters: readonly FieldValueFilter[]) => void
  /** The submitted search and the field filters together. */
  readonly filter: ScanFilter | null
  /** The fields in the submitted query, which get columns. Typing adds none, because the rows would have to be read again. */
  readonly queryFields: readonly RecordField[]
  readonly scan: ScanResult | null
}

export interface SearchInput {
  /** What the view reads, and how it decodes it. */
  readonly context: ListContext
  /** The fields that the table shows as columns. The scan has to read them for each hit. */
  readonly fields: readonly string[]
  /** A cleared list has no stored rows to scan. */
  readonly isCleared: boolean
}

/** The numbers of hits at which the user can have a scan stop. */
export const hitsChoices = [1_000, 10_000, 100_000] as const
const defaultOptions = { hitsMax: 1_000 }
const isOptions = (value: unknown): value is typeof defaultOptions =>
  hitsChoices.some(count => count === (value as Partial<typeof defaultOptions> | null)?.hitsMax)
export const useSearchOptions = () => useRemembered('scan.options', defaultOptions, isOptions)

/**
 * Holds the search field's state. No event handler starts a scan directly. Instead, the scan's request is derived from the field, the
 * field filters and the read context, and `useScan` starts a scan whenever that request changes.
 */
export function useSearch({ list, changeList }: ListProps, { context, fields, isCleared }: SearchInput): Searching {
  const { search, fieldFilters, origin, aroundMs } = list
  const setSearch = (next: Search) => changeList({ search: next })
  const handle = useFieldHandle(scanField)
  // A narrower search may match nothing in the small topics. It must still read the same parts of the large ones.
  const keepParts = () => ({ aroundMs: handle.get()?.state.plan?.aroundMs ?? aroundMs })
  const setFieldFilters = (next: readonly FieldValueFilter[]) => changeList({ fieldFilters: next, ...keepParts() })
  const [isSearchDue, setSearchDue] = useTabState(isSearchDueField)
  useEffect(() => {
    if (!isSearchDue) return
    clearScan(handle)
    setSearchDue(false)
  }, [isSearchDue, setSearchDue, handle])
  const [history, setHistory] = useSearchHistory()
  const [{ hitsMax }] = useSearchOptions()
  const timeZone = useTimeZone()
  const submit = (draft: QueryDraft) => {
    const isRefinement = search.submitted !== null && draft.text.includes(search.submitted.text)
    changeList({
      search: searchFor(draft, Date.now()),
      ...(isRefinement ? keepParts() : { origin: undefined, aroundMs: undefined }),
    })
    if (!canSearch(draft)) return
    // Clearing the last scan makes `useScan` start a new one, even if the request is the same as before.
    clearScan(handle)
    setHistory(withRecentSearch(history, toTopicKey(context.connection, toListName(context)), draft))
  }

  // The active query is the submitted one, unless the user has since edited the field so that its hits no longer apply. It is then null.
  const activeQuery = useMemo(() => activeSearch(search), [search])
  const submittedFilter = useMemo(
    () => activeQuery && draftToFilter(activeQuery, { timeZone, nowMs: clampToLaunch(activeQuery.nowMs) }),
    [activeQuery, timeZone],
  )
  const filter = useMemo(() => combineFilters([submittedFilter, ...fieldFilters]), [submittedFilter, fieldFilters])
  const queryFields = useMemo(() => listFields(activeQuery?.text ?? ''), [activeQuery?.text])
  const request = useMemo((): ScanRequest | null => {
    if (filter === null || isCleared) return null
    const ofSet = 'topics' in context && { plan: { aroundMs: aroundMs ?? [] }, ...(origin && { origin }) }
    return { ...context, filter, hitsMax, fields: appendColumnPaths(fields, queryFields), ...ofSet }
  }, [filter, isCleared, context, hitsMax, fields, queryFields, aroundMs, origin])
  // An edit can deactivate the query, but `search.submitted` stays until the field is emptied. Until then, the edit may be undone.
  const keepsHits = search.submitted !== null
  const scan = useScan(scanField, request, { keepsHits })
  return { search, setSearch, submit, submittedFilter, fieldFilters, setFieldFilters, filter, queryFields, scan }
}

/** Adds a condition to the query, and runs it. Returns the new query. */
export function extendSearch({ search: { draft }, submit }: Searching, term: string): string {
  const text = addTerm(draft.text, term)
  submit({ ...draft, text })
  return text
}

/**
 * Starts the scan for this request unless it has been started, and returns its state. Without a request, the last scan is cleared. With
 * `keepsHits` it is only cancelled, so that an accidental keystroke in the field loses no hits.
 */
export function useScan(
  field: typeof scanField,
  request: ScanRequest | null,
  { keepsHits }: { readonly keepsHits?: boolean } = {},
): ScanResult | null {
  const handle = useFieldHandle(field)
  const isActiveTab = useIsActiveTab()
  const [lastRun] = useTabState(field)
  useEffect(() => (isActiveTab ? pinScan(handle) : undefined), [isActiveTab, handle])
  const id = useMemo(() => JSON.stringify(request), [request])
  const lastRequest = lastRun?.request
  const isStarted = useMemo(() => JSON.stringify(lastRequest) === id, [lastRequest, id])
  useEffect(() => {
    if (request === null) {
      if (keepsHits) cancelScan(handle)
      else clearScan(handle)
      return
    }
    // Only a tab on screen starts a scan. Otherwise, a result that was dropped to save memory would come straight back.
    if (!isStarted && isActiveTab) startScan(handle, request)
  }, [handle, request, keepsHits, isStarted, isActiveTab])
  // Until the effect has started this request's scan, `startedScan` stands in for it: a running scan without hits.
  const runState = isStarted && lastRun !== null ? lastRun.state : startedScan
  const rows = useMemo(() => mergeRows(runState.rows, runState.earlyRows), [runState.rows, runState.earlyRows])
  return useMemo(() => {
    if (request === null) return null
    const state = { ...runState, rows }
    const isRunning = state.phase.kind === 'running'
    const hasFailed = describeScanFailure(state) !== null || toScanCoverage(state).gaps.some(isFailedRead)
    return { handle, id, request, state, rows, isRunning, hasFailed, isNewestFirst: readsFromNewest(request) }
  }, [handle, id, request, runState, rows])
}

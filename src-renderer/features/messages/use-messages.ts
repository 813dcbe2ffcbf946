import { useCallback, useEffect, useMemo, useRef, useState, type ReactNode } from 'react'
import { appendColumnPaths } from '../../../src-main/shared/fields/column-path.ts'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import type { ShowStats } from '../../common/records/stats-target.ts'
import type { MessagesShown } from '../../navigation/topic-address.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { isStringList, useRemembered } from '../../preferences/use-remembered.ts'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useDebounced } from '../../widgets/use-debounced.ts'
import { fieldsKey } from './grid/column-keys.ts'
import { detectFormats, type RowFormats } from './grid/row-formats.ts'
import { useBatchFacts } from './grid/use-message-columns.ts'
import { useMatchingRows } from './grid/use-matching-rows.ts'
import { useLive } from './live/use-live.ts'
import { positionOfRow, rowKey } from './reading/row-window.ts'
import { autoSaveTabState, type TabState, type ViewOwner } from './reading/tab-state.ts'
import { viewToUrlState } from './reading/url-state.ts'
import { useFollowing, useSession } from './reading/use-session.ts'
import { useReading } from './reading/use-reading.ts'
import { combineFilters } from './scan/field-filters.ts'
import { draftToFilter, type ScanFilter } from '../../common/query-box/query-draft.ts'
import { buildHighlight } from './scan/filter-draft.ts'
import { totals } from './scan/scan-state.ts'
import { hasCode, mustWaitForEnter, narrowingText, searchToUrlState } from './scan/search.ts'
import { extendSearch, useSearch, type Searching } from './scan/use-search.ts'
import { texts } from './texts.ts'
import type { StartChoice, StartKind } from './toolbar/start-choice.ts'
import { useOpenView } from './views/open-view.tsx'

/**
 * The state of the Messages view. The loaded rows come from one of three sources: a session that reads the topic page by page
 * (`isPaging`), a scan (a submitted search), or the live view. Query text that is typed but not yet submitted (`typedText`) narrows
 * the `loaded` rows down to `rows`.
 */

export interface SidePane {
  /** The matches that the inspector highlights. */
  readonly highlight: RegExp | null
  /** The statistics panel, which takes the inspector's place while no record is open. */
  readonly panel: ReactNode
  readonly onStats: ShowStats
}

export interface MessagesViewProps extends ViewOwner {
  /** Called with the record that the inspector should show. */
  readonly onInspect: (record: { readonly partition: number; readonly offset: number } | null) => void
  readonly isInspecting: boolean
  /** Lays out the inspector beside the list. */
  readonly withInspector: (list: ReactNode, side: SidePane) => ReactNode
  /** The view state from the URL. See `useOpening` for when it takes precedence over the tab's own. */
  readonly shown: MessagesShown | undefined
  readonly onShown: (shown: MessagesShown | undefined) => void
}

export type Messages = ReturnType<typeof useMessages>

const noFields: string[] = []

/** The state of the Messages view: the user's settings and the rows that are loaded for them. */
export function useMessages(props: MessagesViewProps, initialState: TabState) {
  const source = useSource(props, initialState)
  const { context, searching, session, isPaging, loaded, typedText, scan } = source
  const narrowed = useNarrowedRows(source)
  useCodeNotice(props.shown)
  const canFollowNewRecords = isPaging && context.start.kind === 'newest' && typedText.trim() === ''
  const following = useFollowing(session, canFollowNewRecords)
  const formats = useFormats(loaded)
  const { selected, select } = useSelection(props, initialState, source)
  const { addTerm, isSelectedMatch } = useSelectedMatch(searching, selected, narrowed.rows)
  useInspectorReset(props, combineFilters([scan?.request.filter ?? null, narrowed.typedFilter]), isSelectedMatch)
  const { urlState, onTopRow } = useSavedChoices(props, source, { selected, isFollowing: following.isFollowing })
  return {
    ...source,
    ...narrowed,
    following,
    formats,
    selected,
    select,
    addTerm,
    urlState,
    onTopRow,
    /** The view was opened with a query that only runs once the user presses Enter. */
    opensWaiting: initialState.search.submitted === null && mustWaitForEnter(initialState.search.draft.text),
  }
}

/**
 * Loads the rows from a scan, the live view, or else a session. `reading` has the user's choice of where to start and what to include,
 * `searching` has the query and its scan, and `fields` are the paths of the columns that the user has added.
 */
function useSource({ connection, topic }: MessagesViewProps, initialState: TabState) {
  const [fields, setFields] = useRemembered(fieldsKey(connection, topic), noFields, isStringList)
  const reading = useReading(connection, topic, initialState)
  const { context, choice, showControl, round } = reading
  const startAt = (kind: StartKind) => reading.choose({ ...choice, kind })
  const isLive = choice.kind === 'live'
  const searching = useSearch({ opening: initialState, context, fields, isLive, onLeaveLive: () => startAt('newest') })
  const { scan, search } = searching
  const batchFacts = useBatchFacts(topic)
  const tail = useLive(isLive ? context : null, {
    fields: appendColumnPaths(fields, searching.queryFields),
    batchFacts,
    filter: searching.filter,
  })
  const isPaging = !isLive && scan === null
  const session = useSession(isPaging ? context : null, { fields, batchFacts, showControl }, round, initialState.position)
  const loaded = scan?.rows ?? (isLive ? tail.shown.rows : session.window.rows)
  const typedText = useMemo(() => narrowingText(search), [search])
  const live = isLive ? tail : null
  return { fields, setFields, reading, context, startAt, searching, scan, live, isPaging, session, loaded, typedText }
}

type Source = ReturnType<typeof useSource>

/** Narrows the loaded rows down to those that match the typed text. */
function useNarrowedRows({ context, searching, live, scan, loaded, typedText }: Source) {
  const { caseSensitive } = searching.search.draft
  const submittedFilter = searching.filter
  const timeZone = useTimeZone()
  const typedFilter = useMemo(
    () => draftToFilter({ text: typedText, caseSensitive }, { timeZone }),
    [typedText, caseSensitive, timeZone],
  )
  const matching = useMatchingRows(context, loaded, typedFilter, live !== null)
  const explainSubmittedQuery = () => (scan === null ? live?.buffer.explanation : totals(scan.state).explanation)
  const filterToHighlight = typedFilter ?? submittedFilter
  const highlight = useMemo(() => filterToHighlight && buildHighlight(filterToHighlight), [filterToHighlight])
  return {
    rows: matching.rows,
    matching,
    typedFilter,
    /** Everything that selects the rows, for exports and copies. */
    rowFilter: combineFilters([submittedFilter, typedFilter]),
    explanation: matching.explanation ?? explainSubmittedQuery(),
    highlight,
  }
}

interface ListState {
  readonly selected: RecordRow | null
  /** True while the list stays at its end as new records arrive. */
  readonly isFollowing: boolean
}

/** Saves the user's choices twice: in the URL, for links, and in the tab's state, for returning to the tab. */
function useSavedChoices(props: MessagesViewProps, source: Source, { selected, isFollowing }: ListState) {
  const [openView] = useOpenView()
  const { choice, partitions, isolation, showControl, sorting } = source.reading
  const { search, fieldFilters } = source.searching
  const userChoices = { choice, partitions, isolation, showControl, sorting, search, fieldFilters, openView }
  const urlState = viewToUrlState(userChoices, props.at)
  useUrlSync(urlState, searchToUrlState(search), props)

  const { session: openedSession, window: rowWindow } = source.session
  const onTopRow = useTabState(props, topRow => {
    const isScrolled = !isFollowing && topRow !== undefined && openedSession !== null
    return {
      ...userChoices,
      isInspecting: props.isInspecting,
      selected: selected === null ? null : { partition: selected.partition, offset: selected.offset },
      position: isScrolled ? positionOfRow(rowWindow, topRow, openedSession) : null,
    }
  })
  return { urlState, onTopRow }
}

/** Holds the selected row, and selects the record that a link or the restored tab names. */
function useSelection({ onInspect }: MessagesViewProps, initialState: TabState, source: Source) {
  const { context, reading, session, loaded } = source
  const [selected, setSelected] = useState<RecordRow | null>(null)
  const select = (row: RecordRow) => {
    setSelected(row)
    onInspect(row)
  }
  useEffect(() => setSelected(null), [context])
  // The record of a link opens even if it is not among the first rows.
  const inspect = useLatestValue(onInspect)
  useEffect(() => {
    if (initialState.isInspecting && initialState.selected !== null) inspect.current(initialState.selected)
  }, [initialState, inspect])
  // When reading starts at a record, that record is selected and inspected.
  useFirstSelection(reading.choice.kind === 'record' ? reading.choice.record : null, session.window.rows, select)
  // The restored selection only applies if exactly that record is loaded, and nothing else has been selected.
  useFirstSelection(initialState.selected, loaded, row => {
    if (row.offset === initialState.selected?.offset) setSelected(previous => previous ?? row)
  })
  return { selected, select }
}

/** Tells the user if the link contained JavaScript, which is never run. */
function useCodeNotice(shown: MessagesShown | undefined): void {
  const [hasDroppedCode] = useState(() => hasCode(shown?.query) || hasCode(shown?.draft))
  useEffect(() => {
    if (hasDroppedCode) toast({ level: 'info', title: texts.foot.codeIgnored, detail: texts.foot.linkWithoutCode })
  }, [hasDroppedCode])
}

const typingPauseMs = 400

/** Writes the view state to the URL at once, so that a copied link is current. While the user is typing a search, it waits for a pause. */
function useUrlSync(urlState: MessagesShown | undefined, search: object, props: MessagesViewProps): void {
  // `useDebounced` returns null until the value has stopped changing.
  const isTyping = useDebounced(search, typingPauseMs) === null
  const stateJson = isTyping ? null : JSON.stringify(urlState ?? null)
  const onShown = useLatestValue(props.onShown)
  // If the URL names a saved view, it counts as not written yet. The name is then replaced with the view's state at once, so that
  // opening that view again changes the URL.
  const lastWrittenJson = useRef(props.shown?.view === undefined ? stateJson : null)
  useEffect(() => {
    if (stateJson === null || lastWrittenJson.current === stateJson) return
    lastWrittenJson.current = stateJson
    onShown.current((JSON.parse(stateJson) as MessagesShown | null) ?? undefined)
  }, [stateJson, onShown])
}

/**
 * Tracks whether the selected row matches the search. After "Filter by this" on one of its own fields, the row is known to match,
 * although the new search has not listed it yet.
 */
function useSelectedMatch(searching: Searching, selected: RecordRow | null, rows: readonly RecordRow[]) {
  const knownMatch = useRef<{ readonly query: string; readonly row: RecordRow | null } | null>(null)
  const isSelectedMatch = () => {
    if (selected === null) return false
    const isKnownMatch = knownMatch.current?.row === selected && knownMatch.current.query === searching.search.draft.text
    return isKnownMatch || rows.some(row => rowKey(row) === rowKey(selected))
  }
  const addTerm = (term: string) => {
    const isExclusion = term.startsWith('-')
    const staysMatch = isSelectedMatch() && !isExclusion
    const query = extendSearch(searching, term)
    knownMatch.current = staysMatch ? { query, row: selected } : null
  }
  return { addTerm, isSelectedMatch }
}

/** Closes the inspector when a new search leaves its record out of the list. Otherwise it would seem to belong to another match. */
function useInspectorReset({ onInspect }: MessagesViewProps, filter: ScanFilter | null, isSelectedMatch: () => boolean): void {
  const filterJson = JSON.stringify(filter)
  const previousFilterJson = useRef(filterJson)
  useEffect(() => {
    if (filterJson !== previousFilterJson.current && filter !== null && !isSelectedMatch()) onInspect(null)
    previousFilterJson.current = filterJson
  })
}

/** Returns a stable object while the formats are unchanged. */
function useFormats(rows: readonly RecordRow[]): RowFormats {
  const text = useMemo(() => JSON.stringify(detectFormats(rows)), [rows])
  return useMemo(() => JSON.parse(text) as RowFormats, [text])
}

/**
 * Saves the choices of this view, so that they are restored when the tab or the page is opened again. Returns a callback that
 * must be given the row at the top of the screen.
 */
function useTabState(
  { connection, topic, at }: ViewOwner,
  buildState: (topRow: RecordRow | undefined) => TabState,
): (topRow: RecordRow | undefined) => void {
  const topRow = useRef<RecordRow | undefined>(undefined)
  const latestBuildState = useLatestValue(buildState)
  useEffect(
    () => autoSaveTabState({ connection, topic, at }, () => latestBuildState.current(topRow.current)),
    [connection, topic, at, latestBuildState],
  )
  return useCallback(row => {
    topRow.current = row
  }, [])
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

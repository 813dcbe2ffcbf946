// The state of the Messages view, which lists the records of a topic. Its rows are produced in two steps:
// 1. `useRowSource` loads them from one of three sources. `scan` is a search that the user has submitted, `live` streams new records, and
//    otherwise `pager` reads the topic page by page. `scan` and `live` are null while they are not in use.
// 2. `useNarrowedRows` filters the loaded rows by the text that the user has typed into the query box, but has not submitted yet.
// So there can be two filters at once: the submitted one and the typed one. `searching` is the state of the query box.
import { useEffect, useMemo, useState, type ReactNode } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import type { ShowStats } from '../../common/records/stats-target.ts'
import type { MessagesShown } from '../../navigation/topic-address.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { detectFormats, type RowFormats } from './grid/row-formats.ts'
import { useMatchingRows } from './grid/use-matching-rows.ts'
import type { TabState } from './reading/tab-state.ts'
import { useFollowing } from './reading/use-session.ts'
import { combineFilters } from './scan/field-filters.ts'
import { draftToFilter } from '../../common/query-box/query-draft.ts'
import { buildHighlight } from './scan/filter-draft.ts'
import { totals } from './scan/scan-state.ts'
import { hasCode, mustWaitForEnter } from './scan/search.ts'
import { texts } from './texts.ts'
import { type RowSource, useRowSource } from './reading/use-row-source.ts'
import { type TopicPageState, useSavedChoices } from './reading/use-saved-choices.ts'
import { type OnInspect, useInspectorReset, useSelectedMatch, useSelection } from './use-selected-record.ts'

export interface SidePane {
  /** The matches that the inspector highlights. */
  readonly highlight: RegExp | null
  /** The statistics panel, which takes the inspector's place while no record is open. */
  readonly panel: ReactNode
  readonly onStats: ShowStats
}

export interface MessagesViewProps extends TopicPageState {
  readonly onInspect: OnInspect
  /** Lays out the inspector beside the list. */
  readonly withInspector: (list: ReactNode, side: SidePane) => ReactNode
}

export type Messages = ReturnType<typeof useMessages>

/** The state of the Messages view: the user's settings and the rows that are loaded for them. */
export function useMessages(props: MessagesViewProps, initialState: TabState) {
  const source = useRowSource(props, initialState)
  const { context, searching, pager, isPaging, loadedRows, unsubmittedText, scan } = source
  const narrowed = useNarrowedRows(source)
  // `props.shown` is the view's state from the URL, such as its query.
  useIgnoredCodeNotice(props.shown)
  const canFollowNewRecords = isPaging && context.start.kind === 'newest' && unsubmittedText.trim() === ''
  // Following keeps the list at the newest record, until the user scrolls away.
  const following = useFollowing(pager, canFollowNewRecords)
  const formats = useFormats(loadedRows)
  const { selected, select } = useSelection(props.onInspect, initialState, source)
  // `addTerm` extends the query, for the actions "Filter by this" and "Exclude".
  const { addTerm, isSelectedMatch } = useSelectedMatch(searching, selected, narrowed.rows)
  const listFilter = combineFilters([scan?.request.filter ?? null, narrowed.typedFilter])
  // The inspector is the side pane that shows the selected record. It is closed if a new filter excludes that record.
  useInspectorReset(props.onInspect, listFilter, isSelectedMatch)
  // Saves the user's choices in the URL and for the tab. The list calls `onTopRow`, so that its scroll position is saved too.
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
    opensWithUnsubmittedQuery: initialState.search.submitted === null && mustWaitForEnter(initialState.search.draft.text),
  }
}

/** Narrows the loaded rows down to those that match the typed text. */
function useNarrowedRows({ context, searching, live, scan, loadedRows, unsubmittedText }: RowSource) {
  const { caseSensitive } = searching.search.draft
  const submittedFilter = searching.filter
  const timeZone = useTimeZone()
  const typedFilter = useMemo(
    () => draftToFilter({ text: unsubmittedText, caseSensitive }, { timeZone }),
    [unsubmittedText, caseSensitive, timeZone],
  )
  const isLive = live !== null
  const matching = useMatchingRows(context, loadedRows, typedFilter, isLive)
  // The submitted query runs either as a scan or in the live stream, and each reports how it understood the query.
  const explainSubmittedQuery = () => (scan === null ? live?.buffer.explanation : totals(scan.state).explanation)
  const filterToHighlight = typedFilter ?? submittedFilter
  const highlight = useMemo(() => filterToHighlight && buildHighlight(filterToHighlight), [filterToHighlight])
  return {
    rows: matching.rows,
    matching,
    typedFilter,
    /** Everything that selects the rows, for exports and copies. */
    rowFilter: combineFilters([submittedFilter, typedFilter]),
    /** How the typed query, or else the submitted one, was understood. It provides the hints below the query box. */
    explanation: matching.explanation ?? explainSubmittedQuery(),
    highlight,
  }
}

/** Tells the user if the query in the link that opened the view contained JavaScript. Code from a link is never run. */
function useIgnoredCodeNotice(stateFromLink: MessagesShown | undefined): void {
  const [hasIgnoredCode] = useState(() => hasCode(stateFromLink?.query) || hasCode(stateFromLink?.draft))
  useEffect(() => {
    if (hasIgnoredCode) showToast({ level: 'info', title: texts.foot.codeIgnored, detail: texts.foot.linkWithoutCode })
  }, [hasIgnoredCode])
}

/** Detects the formats of the rows. The round trip through JSON keeps the object's identity while the formats are unchanged. */
function useFormats(rows: readonly RecordRow[]): RowFormats {
  const text = useMemo(() => JSON.stringify(detectFormats(rows)), [rows])
  return useMemo(() => JSON.parse(text) as RowFormats, [text])
}

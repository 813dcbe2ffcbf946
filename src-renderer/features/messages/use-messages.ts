// The state of the Messages view, which lists the records of a topic. Its rows are produced in two steps:
// 1. `useRowSource` loads them, as README.md describes.
// 2. `useNarrowedRows` filters the loaded rows by the text that the user has typed into the query box, but has not submitted yet.
// So there can be two filters at once: the submitted one and the typed one. `searching` is the state of the query box.
import { useMemo, type ReactNode } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { readsFromNewest } from '../../../src-main/shared/fields/view-order.ts'
import type { ShowStats } from '../../common/records/stats-target.ts'
import type { MessagesShown, TopicStart } from '../../navigation/topic-address.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { detectFormats, type RowFormats } from './grid/row-formats.ts'
import { useMatchingRows } from './grid/use-matching-rows.ts'
import { hasRangeEnd } from './live/use-live-start.ts'
import type { ListProps, ListState } from './reading/list-state.ts'
import { useListSelection } from './reading/list-selection.ts'
import { useFollowing } from './reading/use-session.ts'
import { combineFilters, draftToFilter } from '../../common/query-box/query-draft.ts'
import { buildHighlight } from './scan/filter-draft.ts'
import { totals } from './scan/scan-state.ts'
import { type RowSource, useRowSource } from './reading/use-row-source.ts'
import { useInspectorReset, useSelectedMatch, useSelection } from './use-selected-record.ts'
import { useSentRecord } from './use-sent-record.ts'
import { rowKey } from './reading/row-window.ts'
import { useUrlState } from './reading/use-url-state.ts'
import type { ListSource } from './reading/read-context.ts'

export interface SidePane {
  /** The record in the inspector, or null if that is closed. */
  readonly record: ListState['selected']
  readonly onClose: () => void
  /** The matches that the inspector highlights. */
  readonly highlight: RegExp | null
  /** The statistics panel, which takes the inspector's place while no record is open. */
  readonly panel: ReactNode
  readonly onStats: ShowStats
}

export type MessagesViewProps = ListSource & {
  /** These two come from the URL, and only decide how a new visit starts. */
  readonly at: TopicStart | undefined
  readonly shown: MessagesShown | undefined
  /** Lays out the inspector beside the list. */
  readonly withInspector: (list: ReactNode, side: SidePane) => ReactNode
}

export type Messages = ReturnType<typeof useMessages>

/** The state of the Messages view: the user's settings and the rows that are loaded for them. */
export function useMessages(props: MessagesViewProps, listProps: ListProps) {
  const { list } = listProps
  const source = useRowSource(props, listProps)
  const { context, searching, pager, isPaging, loadedRows, unsubmittedText, scan } = source
  const narrowed = useNarrowedRows(source)
  const selection = useListSelection(source, narrowed.typedFilter)
  const canFollowNewRecords =
    isPaging && source.liveStart === null && readsFromNewest(context) && !hasRangeEnd(context) && unsubmittedText.trim() === ''
  // Following keeps the list at the newest record, until the user scrolls away.
  const pagerFollowing = useFollowing(pager, canFollowNewRecords)
  const following = source.live?.following ?? pagerFollowing
  const formats = useFormats(loadedRows)
  const { selected, select, closeInspector } = useSelection(listProps, source)
  // `addTerm` extends the query, for the actions "Filter by this" and "Exclude".
  const { addTerm, isSelectedMatch } = useSelectedMatch(searching, selected, narrowed.rows)
  const listFilter = combineFilters([scan?.request.filter ?? null, narrowed.typedFilter])
  useInspectorReset(closeInspector, {
    list,
    source,
    filter: listFilter,
    isFilterPending: narrowed.matching.state === 'outdated',
    isLinked: selected !== null && props.shown?.selected === rowKey(selected),
    isSelectedMatch,
  })
  useSentRecord(listProps, source, following)
  useUrlState(list, props.at, props.shown)
  return {
    ...source,
    ...narrowed,
    selection,
    following,
    formats,
    selected,
    select,
    addTerm,
    inspected: list.isInspecting ? selected : null,
    closeInspector,
  }
}

/** Narrows the loaded rows down to those that match the typed text. */
function useNarrowedRows({ context, searching, live, scan, loadedRows, storedRows, openEnd, unsubmittedText }: RowSource) {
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
  const explainSubmittedQuery = () => (scan === null ? openEnd.explanation : totals(scan.state).explanation)
  const filterToHighlight = typedFilter ?? submittedFilter
  const highlight = useMemo(() => filterToHighlight && buildHighlight(filterToHighlight), [filterToHighlight])
  return {
    rows: matching.rows,
    /** This many of the first rows are stored ones. The others belong to the open end. */
    storedCount:
      matching.rows === loadedRows ? storedRows.length : matching.rows.length - countArrived(matching.rows, openEnd.rows),
    matching,
    typedFilter,
    /** How the typed query, or else the submitted one, was understood. It provides the hints below the query box. */
    explanation: matching.explanation ?? explainSubmittedQuery(),
    highlight,
  }
}

/** The arrived rows that are among `rows` are at its end, in the same order. */
function countArrived(rows: readonly RecordRow[], arrived: readonly RecordRow[]): number {
  let count = 0
  for (const row of arrived.toReversed()) {
    const listed = rows.at(-1 - count)
    if (listed?.offset === row.offset && rowKey(listed) === rowKey(row)) count += 1
  }
  return count
}

/** Detects the formats of the rows. The round trip through JSON keeps the object's identity while the formats are unchanged. */
function useFormats(rows: readonly RecordRow[]): RowFormats {
  const text = useMemo(() => JSON.stringify(detectFormats(rows)), [rows])
  return useMemo(() => JSON.parse(text) as RowFormats, [text])
}

import { useEffect, useMemo } from 'react'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { LogEnds } from '../../../../src-main/contract/views/search.ts'
import { appendColumnPaths } from '../../../../src-main/contract/fields/column-path.ts'
import { readsFromNewest } from '../../../../src-main/shared/fields/view-order.ts'
import { isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import { fieldsKey } from '../grid/columns/column-keys.ts'
import { useNeedsBatchMetadata } from '../grid/columns/use-message-columns.ts'
import { createIsBefore } from '../live/live-positions.ts'
import { useLiveStart } from '../live/use-live-start.ts'
import { useLive } from '../live/use-live.ts'
import type { ListProps } from './list-state.ts'
import { useEarlierRecords } from './use-earlier-records.ts'
import { useSession } from './use-session.ts'
import { useReading } from './use-reading.ts'
import { findTypedFilterText } from '../scan/search.ts'
import { type ScanResult, useScan, useSearch } from '../scan/use-search.ts'
import type { StartKind } from '../toolbar/start-choice.ts'
import { useFieldHandle } from '../../../tab-state/tab-state.ts'
import { scrollField } from '../grid/saved-scroll.ts'
import { useReplacementCount } from '../../../common/cluster/local-cluster.ts'
import { type ListSource, toListName } from './read-context.ts'
import { pagesField, resumeScan } from '../scan/scan-runs.ts'
import { isAtMatchLimit } from '../scan/scan-state.ts'
import { liveRowsMax } from '../live/open-end.ts'
import { pageRows } from './session-pages.ts'

export type RowSource = ReturnType<typeof useRowSource>

const noFields: string[] = []

/**
 * Loads the rows of the Messages view. Its stored rows come from a scan, which is a submitted search, or else from the pager, which reads
 * the topic page by page. A topic set has no pager; its pages are the runs of a scan without a filter. Live adds the open end.
 */
export function useRowSource(source: ListSource, listProps: ListProps) {
  const { connection } = source
  const listName = toListName(source)
  const { chosenAtMs } = listProps.list
  // The paths of the columns that the user has added.
  const [fields, setFields] = useRemembered(fieldsKey(connection, listName), noFields, isStringList)
  // `reading` holds the settings of the toolbar. Its `context` tells a source what to read: the topic, partitions, range and decoders.
  const reading = useReading(source, listProps)
  const { context, choice: startChoice, showControl: showControlRecords } = reading
  const startAt = (kind: StartKind) => void reading.change({ choice: { ...startChoice, kind } })
  const isCleared = startChoice.kind === 'live'
  const needsBatchMetadata = useNeedsBatchMetadata(listName)

  // `search` is the state of the search field. `scan` is null until a search is running.
  const searching = useSearch(listProps, { context, fields, isCleared })
  const { search } = searching
  const pagesRequest = useMemo(
    () =>
      'topics' in context
        ? {
            ...context,
            filter: null,
            fields,
            batchFacts: needsBatchMetadata,
            hitsMax: pageRows,
            ...(context.untilMs !== null && { plan: { extent: 'range' as const } }),
          }
        : null,
    [context, fields, needsBatchMetadata],
  )
  const pages = useScan(pagesField, isCleared || searching.scan !== null ? null : pagesRequest)
  const scan = searching.scan ?? pages
  // What the user has typed but not submitted yet. The table already uses it to filter the loaded rows.
  const unsubmittedText = useMemo(() => findTypedFilterText(search), [search])
  const replacements = useReplacementCount(connection)
  // Identifies which records are listed, also after a restart. A selection or a scroll position applies only to its own list.
  const listId = JSON.stringify([chosenAtMs, context.start, replacements, search, searching.fieldFilters])

  // Hooks cannot be called conditionally, so the sources that are not in use get null as their context, and stay idle.
  const isPaging = !isCleared && scan === null
  const pagedTopic = isPaging && !('topics' in context) ? context : null
  const pagerOptions = { fields, batchFacts: needsBatchMetadata, showControl: showControlRecords }
  const savedScroll = useFieldHandle(scrollField).get()
  const resumeAt = savedScroll?.listId === listId ? savedScroll.resumeAt : null
  const keptEnds = pagedTopic !== null && readsFromNewest(pagedTopic) ? listProps.list.liveStart?.offsets : undefined
  const endAt = keptEnds ? { partitions: keptEnds.map(it => it.partition), cut: keptEnds.map(it => it.offset) } : null
  const pager = useSession(pagedTopic, { ...pagerOptions, side: 'from-start' }, chosenAtMs, resumeAt, endAt)
  const earlier = useEarlierRecords(pagedTopic, pagerOptions, listProps.list)

  const { start: liveStart, failure } = useLiveStart(listProps, context, scan, pager)
  const live = useLive(
    { reading, start: liveStart, failure, isInspecting: listProps.list.isInspecting },
    { fields: appendColumnPaths(fields, searching.queryFields), batchFacts: needsBatchMetadata, filter: searching.filter },
  )
  const storedRows = useStoredRows(scan?.rows ?? pager.window.rows, liveStart, reading.muted)
  useScanPastOpenEnd(scan, liveStart)
  const arrivedRows = live.shown.rows
  const loadedRows = useMemo(
    () => (arrivedRows.length === 0 ? storedRows : storedRows.concat(arrivedRows)),
    [storedRows, arrivedRows],
  )
  return {
    fields,
    setFields,
    reading,
    context,
    startAt,
    searching,
    scan,
    /** Null while Live is off. */
    live: reading.isLive ? live : null,
    /** Null unless the list has an open end, which stays when Live is switched off. */
    liveStart,
    openEnd: live.shown,
    isCleared,
    storedRows,
    isPaging,
    pager,
    earlier,
    loadedRows,
    unsubmittedText,
    listId,
  }
}

/** A scan from the newest record first finds the matches of the open end again. They must not use up its limit. */
function useScanPastOpenEnd(scan: ScanResult | null, liveStart: LogEnds | null): void {
  useEffect(() => {
    if (liveStart === null || scan?.isNewestFirst !== true || !isAtMatchLimit(scan.state)) return
    const storedCount = scan.rows.filter(createIsBefore(liveStart)).length
    const repeatedCount = scan.rows.length - storedCount
    if (repeatedCount > 0 && repeatedCount <= liveRowsMax && storedCount < (scan.request.hitsMax ?? 0)) resumeScan(scan.handle)
  }, [scan, liveStart])
}

/** Leaves out the rows that belong to the open end, and those of muted topics. */
function useStoredRows(rows: readonly RecordRow[], liveStart: LogEnds | null, muted: readonly string[]): readonly RecordRow[] {
  return useMemo(() => {
    if (liveStart === null && muted.length === 0) return rows
    const isBeforeLive = liveStart === null ? () => true : createIsBefore(liveStart)
    const kept = rows.filter(row => isBeforeLive(row) && !muted.includes(row.topic ?? ''))
    return kept.length === rows.length ? rows : kept
  }, [rows, liveStart, muted])
}

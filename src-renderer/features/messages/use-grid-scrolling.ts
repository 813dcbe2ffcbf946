// Decides how the table of the Messages view scrolls: where it opens, whether it stays at its end, and what scrolling loads.
// This depends on the source of the stored rows, and on whether `live` is adding an open end to them:
// - `pager` reads the topic page by page, while `isPaging` is true. `pager.window` is the part of the topic that is loaded.
// - `scan` is a submitted search, or null.
// A query that is typed but not yet submitted (`unsubmittedText`) only filters the loaded rows. `context.start` is where reading started.
// A list that starts at the newest record is `following`: it stays at that end until the user scrolls away.
import { useState, useMemo } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { readsFromNewest } from '../../../src-main/shared/fields/view-order.ts'
import { useLastDefined } from '../../widgets/use-debounced.ts'
import type { MessageGridProps } from './grid/message-grid.tsx'
import { isRecordLine, type Line, lineKey, type ListLines } from './grid/list-lines.ts'
import type { RowOrder } from './grid/use-row-order.ts'
import { useAnchoredFirstIndex, useReturnedRow } from './grid/use-returned-row.ts'
import { openingRow, findRestoredRow } from './grid/scroll-position.ts'
import { hasRangeEnd } from './live/use-live-start.ts'
import { rowKey, positionOfRow } from './reading/row-window.ts'
import type { Messages } from './use-messages.ts'
import { useFieldHandle } from '../../tab-state/tab-state.ts'
import { scrollField, useDelayedSave } from './grid/saved-scroll.ts'
import { resumeScan } from './scan/scan-runs.ts'
import { isAtMatchLimit } from './scan/scan-state.ts'

type ListedMessages = Messages & ListLines
type GridPosition = Pick<MessageGridProps, 'firstIndex' | 'opensAt' | 'staysAtEnd' | 'newCount'>
type ScrollHandlers = Pick<
  MessageGridProps,
  'onNearStart' | 'onNearEnd' | 'onFarFromEnd' | 'onJump' | 'onJumpToNewest' | 'onScrolledAway' | 'onScrolledToEnd'
>

interface GridScrolling {
  /** The grid's React key. A new key mounts the grid again, which resets its scroll position. */
  readonly gridKey: string
  readonly scrollProps: GridPosition & ScrollHandlers & Pick<MessageGridProps, 'onTopRow'>
  /** Notes the selected row, so that the grid can open there when it is mounted again. */
  readonly rememberSelected: (row: RecordRow) => void
}

export function useGridScrolling(messages: ListedMessages, order: RowOrder): GridScrolling {
  const { pager, isPaging, scan } = messages
  const { isByColumn: isSortedByColumn, isNewestFirst, sorting } = order
  const appliedQuery = useAppliedQuery(messages)
  const sourceId = isPaging ? pager.id : (scan?.id ?? 'live')
  const layoutId = `${appliedQuery} ${isNewestFirst} ${isSortedByColumn && JSON.stringify(sorting)}`
  const returned = useReturnedRow(messages, sourceId, layoutId)
  const returnedRow = returned.key
  const { opensAt, rememberSelected } = useOpeningRow(messages, { sourceId, query: appliedQuery, isNewestFirst, returnedRow })
  const isFiltered = appliedQuery !== ''
  const position = isSortedByColumn ? positionOfSortedRows : findPositionOfTimeOrderedRows(messages, opensAt, isFiltered)
  const { restoredAt, onTopRow } = useSavedScroll(messages, sourceId, isSortedByColumn)
  const firstIndex = useAnchoredFirstIndex(position.firstIndex, returned.index)
  return {
    gridKey: `${sourceId} ${returnedRow} ${layoutId}`,
    scrollProps: {
      ...position,
      ...createScrollHandlers(messages, isSortedByColumn),
      firstIndex,
      opensAt: returned.opensAt ?? restoredAt ?? position.opensAt,
      onTopRow(row, hiddenShare) {
        returned.onTopRow(row, hiddenShare)
        onTopRow(row, hiddenShare)
      },
    },
    rememberSelected,
  }
}

/** Saves the scroll position in the tab, and restores it for the list with which the view is mounted. */
function useSavedScroll(messages: ListedMessages, sourceId: string, isSortedByColumn: boolean) {
  const { lines, listId, reading, pager, following } = messages
  const order = JSON.stringify(reading.sorting)
  const handle = useFieldHandle(scrollField)
  const save = useDelayedSave(handle)
  const [firstSourceId] = useState(sourceId)
  const [saved, setSaved] = useState(handle.get)
  if (saved !== null && (saved.listId !== listId || saved.order !== order || sourceId !== firstSourceId)) setSaved(null)
  const restoredAt = useMemo(() => (saved === null ? undefined : findRestoredRow(lines, saved)), [lines, saved])
  const onTopRow = (row: Line, hiddenShare: number) => {
    save(() => {
      if (following.isFollowing) return null
      const resumeAt =
        pager.session === null || isSortedByColumn || !isRecordLine(row) ? null : positionOfRow(pager.window, row, pager.session)
      return { listId, order, row: lineKey(row), hiddenShare, resumeAt }
    })
  }
  return { restoredAt, onTopRow }
}

/** Returns the typed query whose rows are on screen. It stays the previous query until the new one has a result. */
function useAppliedQuery({ matching, unsubmittedText }: Messages): string {
  const areRowsOutdated = matching.state === 'outdated'
  return useLastDefined(areRowsOutdated ? undefined : unsubmittedText) ?? ''
}

interface OpeningFacts {
  readonly sourceId: string
  readonly query: string
  readonly isNewestFirst: boolean
  readonly returnedRow: string | null
}

/**
 * Decides where the list is scrolled to when it is mounted again, for example after sorting. It returns to the row that was
 * selected last, unless it now shows another source or the matches of another query.
 */
function useOpeningRow(messages: ListedMessages, { sourceId, query, isNewestFirst, returnedRow }: OpeningFacts) {
  const { context, lines, contextCount, pager, isPaging, live } = messages
  const [lastSelection, setLastSelection] = useState({ source: sourceId, query, row: null as string | null })
  const isFiltered = query !== ''
  const isSameList = lastSelection.source === sourceId && (!isFiltered || lastSelection.query === query)
  const opensAt = openingRow({
    rows: lines,
    contextCount,
    isPaging,
    isLive: live?.following.isFollowing === true,
    isFiltered,
    session: pager.session,
    lastSelectedKey: (isSameList ? lastSelection.row : null) ?? returnedRow,
    opensAtNewestMatch: readsFromNewest(context) || (isFiltered && isNewestFirst),
  })
  return { opensAt, rememberSelected: (row: RecordRow) => setLastSelection({ source: sourceId, query, row: rowKey(row) }) }
}

/** Rows that are sorted by a column open at the top, and do not follow new records. */
const positionOfSortedRows: GridPosition = { firstIndex: 0, opensAt: 'start', staysAtEnd: false, newCount: 0 }

/** The scroll position of rows in time order. `newCount` counts the records that have arrived since the user scrolled away. */
function findPositionOfTimeOrderedRows(
  messages: ListedMessages,
  opensAt: GridPosition['opensAt'],
  isFiltered: boolean,
): GridPosition {
  const { following } = messages
  return {
    firstIndex: findFirstIndex(messages, isFiltered) - messages.leadingCount,
    opensAt,
    staysAtEnd: following.isFollowing,
    newCount: following.newCount,
  }
}

/**
 * Returns a running number for the first row. When this number decreases, the grid knows that rows were added in front, and keeps its
 * scroll position.
 */
function findFirstIndex({ context, isPaging, pager, storedCount }: Messages, isFiltered: boolean): number {
  if (isPaging && !isFiltered) return pager.window.firstIndex
  // The rows are matches. Those of a search from the newest record are added in front, so they count backwards: 3 matches start at -3.
  return readsFromNewest(context) ? -storedCount : 0
}

/** Scrolling loads more rows near the edges of the list, and decides whether the list follows new records. */
function createScrollHandlers(messages: Messages, isSortedByColumn: boolean): ScrollHandlers {
  const { context, pager, isPaging, live, unsubmittedText, following, reading, earlier, scan, liveStart } = messages
  // With a filter or another order, the edges of the list aren't those of the loaded range, so loading there would never end.
  const showsLoadedRange = unsubmittedText === '' && !isSortedByColumn
  const loadsMore = isPaging && showsLoadedRange
  const setPages = showsLoadedRange && scan?.request.filter === null && isAtMatchLimit(scan.state) ? scan : null
  const isReadingNewest = loadsMore && liveStart === null && readsFromNewest(context) && !hasRangeEnd(context)
  const jumpToNewest = () => {
    // If the newest record is not loaded, start there instead of reading everything in between.
    if (!pager.window.atEnd) reading.change({})
    following.comeBack()
  }
  return {
    onNearStart: () => {
      if (setPages?.isNewestFirst === true) resumeScan(setPages.handle)
      if (!loadsMore) return
      if (!pager.window.atStart) void pager.more('backward')
      else if (earlier?.isFull === false) void earlier.pager?.more('backward')
    },
    onNearEnd: () => {
      // The end of the list is then not that of the stored rows.
      if (liveStart !== null) return void (loadsMore && live === null && pager.countNew())
      if (setPages?.isNewestFirst === false) resumeScan(setPages.handle)
      if (loadsMore) void pager.more('forward')
    },
    onFarFromEnd: () => {
      if (isReadingNewest) void pager.countNew()
    },
    onJump: reading.jumpTo,
    onJumpToNewest: live === null ? (isReadingNewest ? jumpToNewest : null) : () => live.setPaused(false),
    onScrolledAway: () => (live === null ? following.leave() : live.setPaused(true)),
    onScrolledToEnd: following.comeBack,
  }
}

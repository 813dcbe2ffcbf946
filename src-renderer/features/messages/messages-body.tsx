import { useEffect, useMemo, useState } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useComparePair } from '../../common/records/compare-pair.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { FormatHints } from '../../common/decoders/format-hints.tsx'
import { type ShowStats, statsEntries } from '../../common/records/stats-target.ts'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { Banner } from '../../widgets/display/states.tsx'
import { useLast } from '../../widgets/use-debounced.ts'
import { MessageGrid, type MessageGridProps } from './grid/message-grid.tsx'
import { MessagesFoot } from './grid/messages-foot.tsx'
import { type MessageColumns, useMessageColumns } from './grid/use-message-columns.ts'
import { type RowOrder, useRowOrder } from './grid/use-row-order.ts'
import { type SelectedRows, useRowSelection } from './grid/use-row-selection.ts'
import { NoteLine } from './grid/note-line.tsx'
import { openingRow } from './grid/scroll-position.ts'
import { NoRows } from './no-rows.tsx'
import { rowMenu } from './row-menu/row-menu.ts'
import { rowKey } from './reading/row-window.ts'
import { computeProgress } from './scan/scan-state.ts'
import { FieldFilterBar } from './stats/field-filter-bar.tsx'
import { fieldOfColumn } from './stats/stats-fields.ts'
import type { ColumnsInView } from './toolbar/view-menu.tsx'
import { CopyDialog } from './transfer/copy-dialog.tsx'
import type { CopyOrigin } from './transfer/copy-form.ts'
import type { Messages } from './use-messages.ts'
import { texts } from './texts.ts'

/**
 * The table of the Messages view, with its banners and footer. Its rows come from one of three sources:
 * - `pager` reads the topic page by page, while `isPaging` is true. `pager.window` is the part of the topic that is loaded.
 * - `scan` is a submitted search, and `live` streams new records. Each is null while it is not in use.
 * A query that is typed but not yet submitted only filters the loaded rows. `context` says which topic is read, and from which `start`.
 * A list that starts at the newest record is "following": it stays at that end until the user scrolls away.
 */

interface MessagesBodyProps {
  /** The state of the view: the user's settings and the rows that are loaded for them. */
  readonly messages: Messages
  /** Passes the columns up to the toolbar's menu. They are computed here because they depend on the list's width. */
  readonly onColumns: (columns: ColumnsInView) => void
  readonly onStats: ShowStats
  readonly onCopyLink: () => void
}

export function MessagesBody({ messages: unsortedMessages, onColumns, onStats, onCopyLink }: MessagesBodyProps) {
  const { context, loadedRows, formats, fields, highlight, pager, isPaging, live, searching: queryBox } = unsortedMessages
  const columns = useMessageColumns({
    context,
    rows: loadedRows,
    formats,
    fields,
    setFields: unsortedMessages.setFields,
    // The fields that the submitted query names get columns too, as long as that query applies.
    temporaryFields: queryBox.queryFields,
    query: queryBox.search.draft.text,
    sortedBy: unsortedMessages.reading.sorting?.column ?? 'time',
    highlight,
    // The pager's session knows the topic's timestamp type, which the time column explains.
    session: isPaging ? pager.session : null,
    isLive: live !== null,
  })
  const { all: allColumns, choice: columnChoice, automaticFields } = columns
  const order = useRowOrder(unsortedMessages, columnChoice.shown)
  const messages = { ...unsortedMessages, rows: order.rows }
  const selection = useRowSelection(messages)
  const hasMultiSelection = selection.keys !== null
  const [recordsToCopy, setRecordsToCopy] = useState<CopyOrigin['selected']>()
  useEffect(
    () => onColumns({ all: allColumns, choice: columnChoice, automaticFields }),
    [allColumns, columnChoice, automaticFields, onColumns],
  )
  return (
    <>
      <FormatHints connection={context.connection} topic={context.topic} rows={loadedRows} />
      <FieldFilterBar searching={messages.searching} />
      <NoteLine messages={messages} />
      {order.isByColumn && hasMoreRows(messages) && <Banner tone="info">{texts.grid.partlySorted(loadedRows.length)}</Banner>}
      <Rows
        messages={messages}
        columns={columns}
        selection={selection}
        order={order}
        onStats={onStats}
        onCopyTo={row => setRecordsToCopy(hasMultiSelection ? selection.records : [row])}
      />
      {recordsToCopy !== undefined && (
        <CopyDialog
          context={context}
          scanFilter={messages.rowFilter}
          selected={recordsToCopy}
          onClose={() => setRecordsToCopy(undefined)}
        />
      )}
      <MessagesFoot messages={messages} columns={columns} selection={selection} order={order} onCopyLink={onCopyLink} />
    </>
  )
}

/** Whether the range has records, or matches, that are not in the table. */
function hasMoreRows({ isPaging, pager, context, scan }: Messages): boolean {
  // A scan that has stopped below 100% may have missed matches.
  if (scan !== null) return !scan.isRunning && computeProgress(scan.state) !== 1
  if (!isPaging || pager.isLoading) return false
  const { atStart: isOldestLoaded, atEnd: isNewestLoaded } = pager.window
  // Older records belong to the range only if it is read backwards from the newest record.
  const lacksOlderRows = context.start.kind === 'newest' && !isOldestLoaded
  return lacksOlderRows || !isNewestLoaded
}

interface RowsProps {
  readonly messages: Messages
  readonly columns: MessageColumns
  readonly selection: SelectedRows
  readonly order: RowOrder
  readonly onStats: ShowStats
  readonly onCopyTo: (row: RecordRow) => void
}

function Rows({ messages, columns, selection, order, onStats, onCopyTo }: RowsProps) {
  const { context, rows, pager, isPaging, following } = messages
  const { connection, topic } = context
  const { isByColumn: isSortedByColumn, isNewestFirst } = order
  const readOnlyReason = useReadOnlyReason(connection)
  const markedKeys = useComparedKeys(connection, topic)
  const appliedQuery = useAppliedQuery(messages)
  const sourceId = isPaging ? pager.id : (messages.scan?.id ?? 'live')
  const { opensAt, rememberSelected } = useOpeningRow(messages, sourceId, appliedQuery, isNewestFirst)
  // A new key mounts the grid again, which resets its scroll position.
  const gridKey = `${sourceId} ${appliedQuery} ${isNewestFirst} ${isSortedByColumn && JSON.stringify(order.sorting)}`
  const position = isSortedByColumn ? positionOfSortedRows : findPositionOfTimeOrderedRows(messages, opensAt, appliedQuery !== '')
  return (
    <MessageGrid
      key={gridKey}
      {...position}
      {...createScrollHandlers(messages, isSortedByColumn)}
      rows={rows}
      columns={columns.choice}
      selectedKey={selection.cursor}
      selectedKeys={selection.keys}
      onClearSelection={selection.clear}
      markedKeys={markedKeys}
      sorting={order.sorting}
      isNewestFirst={isNewestFirst}
      onSort={order.toggle}
      headerMenu={column => headerMenu(column, order, onStats)}
      isBusy={isPaging && pager.isLoading}
      empty={<NoRows {...messages} />}
      onSelect={(row, selectionMode) => {
        rememberSelected(row)
        following.leave()
        selection.choose(row, selectionMode)
      }}
      rowMenu={(row, part) =>
        rowMenu({
          context,
          row,
          part,
          readOnlyReason,
          onCopyTo: () => onCopyTo(row),
          fields: columns.fields,
          setFields: next => messages.setFields([...next]),
        })
      }
    />
  )
}

/** Returns the typed query whose rows are on screen. It stays the previous query until the new one has a result. */
function useAppliedQuery({ matching, unsubmittedText }: Messages): string {
  const areRowsOutdated = matching.state === 'outdated'
  // While it gets undefined, `useLast` returns the last defined value.
  return useLast(areRowsOutdated ? undefined : unsubmittedText) ?? ''
}

type GridPosition = Pick<MessageGridProps, 'firstIndex' | 'opensAt' | 'staysAtEnd' | 'newCount'>

/** Rows that are sorted by a column open at the top, and do not follow new records. */
const positionOfSortedRows: GridPosition = { firstIndex: 0, opensAt: 'start', staysAtEnd: false, newCount: 0 }

/** The scroll position of rows in time order. `newCount` counts the records that have arrived since the user scrolled away. */
function findPositionOfTimeOrderedRows(messages: Messages, opensAt: GridPosition['opensAt'], isFiltered: boolean): GridPosition {
  const { following, live } = messages
  const isLiveRunning = live !== null && !live.isPaused
  return {
    firstIndex: findFirstIndex(messages, isFiltered),
    opensAt,
    staysAtEnd: following.isFollowing || isLiveRunning,
    newCount: following.newCount,
  }
}

/** Scrolling loads more rows near the edges of the list, and decides whether the list follows new records. */
function createScrollHandlers(messages: Messages, isSortedByColumn: boolean) {
  const { context, pager, isPaging, live, unsubmittedText, following, startAt } = messages
  // With a filter or another order, the edges of the list aren't those of the loaded range, so loading there would never end.
  const loadsMore = isPaging && unsubmittedText === '' && !isSortedByColumn
  const isReadingNewest = loadsMore && context.start.kind === 'newest'
  const jumpToNewest = () => {
    // If the newest record is not loaded, start there instead of reading everything in between.
    if (!pager.window.atEnd) startAt('newest')
    following.comeBack()
  }
  return {
    onNearStart: () => loadsMore && void pager.more('backward'),
    onNearEnd: () => loadsMore && void pager.more('forward'),
    onJump: (edge: 'start' | 'end') => startAt(edge === 'start' ? 'oldest' : 'newest'),
    onJumpToNewest: isReadingNewest ? jumpToNewest : null,
    onScrolledAway: () => (live === null ? following.leave() : live.setPaused(true)),
    onScrolledToEnd: following.comeBack,
    onFarFromEnd: () => isReadingNewest && void pager.countNew(),
    onTopRow: messages.onTopRow,
  }
}

/**
 * Decides where the list is scrolled to when it is mounted again, for example after sorting. It returns to the row that was
 * selected last, unless it now shows another source or the matches of another query.
 */
function useOpeningRow(messages: Messages, sourceId: string, query: string, isNewestFirst: boolean) {
  const { context, rows, pager, isPaging, live } = messages
  const [lastSelection, setLastSelection] = useState({ source: sourceId, query, row: null as string | null })
  const isFiltered = query !== ''
  const isSameList = lastSelection.source === sourceId && (!isFiltered || lastSelection.query === query)
  const opensAt = openingRow({
    rows,
    isPaging,
    isLive: live !== null,
    isFiltered,
    session: pager.session,
    lastSelectedKey: isSameList ? lastSelection.row : null,
    opensAtNewestMatch: context.start.kind === 'newest' || (isFiltered && isNewestFirst),
  })
  return { opensAt, rememberSelected: (row: RecordRow) => setLastSelection({ source: sourceId, query, row: rowKey(row) }) }
}

function headerMenu(column: string, { sortBy }: RowOrder, onStats: ShowStats): MenuEntry[] {
  const field = fieldOfColumn(column)
  return [
    ...(field === undefined ? [] : [...statsEntries(field, onStats), { kind: 'separator' } as const]),
    { label: texts.grid.sortAscending, run: () => sortBy({ column, descending: false }) },
    { label: texts.grid.sortDescending, run: () => sortBy({ column, descending: true }) },
  ]
}

/**
 * Returns the index of the first row. When this index decreases, the grid knows that rows were added in front, and keeps its
 * scroll position. A search from the newest record adds its matches in front, so their indexes count backwards: with 3 matches, it is -3.
 */
function findFirstIndex({ context, isPaging, pager, live, rows }: Messages, isFiltered: boolean): number {
  if (isPaging && !isFiltered) return pager.window.firstIndex
  if (live !== null) return isFiltered ? 0 : live.shown.firstIndex
  return context.start.kind === 'newest' ? -rows.length : 0
}

/** Returns the row keys of this topic's records that are marked for comparison. */
function useComparedKeys(connection: string, topic: string): ReadonlySet<string> {
  const comparedRecords = useComparePair(state => state.records)
  return useMemo(() => {
    const recordsOfTopic = comparedRecords.filter(record => record.connection === connection && record.topic === topic)
    return new Set(recordsOfTopic.map(rowKey))
  }, [comparedRecords, connection, topic])
}

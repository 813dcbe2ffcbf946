import { useEffect, useMemo, useState } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { useComparePair } from '../../common/records/compare-pair.ts'
import { useConnection, useReadOnlyReason } from '../../common/cluster/connections.ts'
import { FormatHints } from '../../common/decoders/format-hints.tsx'
import { type ShowStats, statsEntries } from '../../common/records/stats-target.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import type { MenuEntry } from '../../widgets/controls/menu.tsx'
import { Banner, EmptyState, FailureState, Skeleton } from '../../widgets/display/states.tsx'
import { useLast } from '../../widgets/use-debounced.ts'
import { MessageGrid } from './grid/message-grid.tsx'
import { MessagesFoot } from './grid/messages-foot.tsx'
import { type MessageColumns, useMessageColumns } from './grid/use-message-columns.ts'
import { type RowOrder, useRowOrder } from './grid/use-row-order.ts'
import { type SelectedRows, useRowSelection } from './grid/use-row-selection.ts'
import { NoteLine } from './grid/note-line.tsx'
import { zonedNote } from './grid/zoned-note.ts'
import { openingRow } from './grid/scroll-position.ts'
import { rowMenu } from './row-menu/row-menu.ts'
import { rowKey } from './reading/row-window.ts'
import { rangeText } from './scan/scan-range.ts'
import { computeProgress, totals } from './scan/scan-state.ts'
import type { ScanResult } from './scan/use-search.ts'
import { noSearch } from './scan/search.ts'
import { FieldFilterBar } from './stats/field-filter-bar.tsx'
import { fieldOfColumn } from './stats/stats-fields.ts'
import type { ColumnsInView } from './toolbar/view-menu.tsx'
import { CopyDialog } from './transfer/copy-dialog.tsx'
import type { CopyOrigin } from './transfer/copy-form.ts'
import type { Messages } from './use-messages.ts'
import { texts } from './texts.ts'
import { isFailedRead } from '../../../src-main/contract/coverage.ts'

interface MessagesBodyProps {
  readonly messages: Messages
  /** Passes the columns up to the toolbar's menu. They are computed here because they depend on the list's width. */
  readonly onColumns: (columns: ColumnsInView) => void
  readonly onStats: ShowStats
  readonly onCopyLink: () => void
}

/** The list of messages, from a session, a search or the live view. */
export function MessagesBody({ messages: unsorted, onColumns, onStats, onCopyLink }: MessagesBodyProps) {
  const { context, loaded, formats, fields, highlight, session, isReading, live } = unsorted
  const columns = useMessageColumns({
    context,
    rows: loaded,
    formats,
    fields,
    setFields: unsorted.setFields,
    temporaryFields: unsorted.searching.queryFields,
    query: unsorted.searching.search.draft.text,
    sortedBy: unsorted.reading.sorting?.column ?? 'time',
    highlight,
    session: isReading ? session.session : null,
    isLive: live !== null,
  })
  const { all, choice, automaticFields } = columns
  const order = useRowOrder(unsorted, choice.shown)
  const messages = { ...unsorted, rows: order.rows }
  const selection = useRowSelection(messages)
  const [copied, setCopied] = useState<CopyOrigin['selected']>()
  useEffect(() => onColumns({ all, choice, automaticFields }), [all, choice, automaticFields, onColumns])
  return (
    <>
      <FormatHints connection={context.connection} topic={context.topic} rows={loaded} />
      <FieldFilterBar searching={messages.searching} />
      <NoteLine messages={messages} />
      {order.isByColumn && hasMoreRows(messages) && <Banner tone="info">{texts.grid.partlySorted(loaded.length)}</Banner>}
      <Rows
        messages={messages}
        columns={columns}
        selection={selection}
        order={order}
        onStats={onStats}
        onCopyTo={row => setCopied(selection.keys === null ? [row] : selection.records)}
      />
      {copied !== undefined && (
        <CopyDialog context={context} scanFilter={messages.rowFilter} selected={copied} onClose={() => setCopied(undefined)} />
      )}
      <MessagesFoot messages={messages} columns={columns} selection={selection} order={order} onCopyLink={onCopyLink} />
    </>
  )
}

/** Whether the range has records, or matches, that are not in the table. */
function hasMoreRows({ isReading, session, context, scan }: Messages): boolean {
  if (scan !== null) return !scan.isRunning && computeProgress(scan.state) !== 1
  const { atStart, atEnd } = session.window
  const hasOlderRows = !atStart && context.start.kind === 'newest'
  return isReading && !session.isLoading && (!atEnd || hasOlderRows)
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
  const { context, rows, session, isReading, live, filter, following } = messages
  const { connection, topic } = context
  const readOnlyReason = useReadOnlyReason(connection)
  const markedKeys = useComparedKeys(connection, topic)
  // The query whose rows are on screen. It is part of the grid's key, so the list reopens only once a new result has arrived.
  const rowsQuery = useLast(messages.matching.state === 'waiting' ? undefined : filter) ?? ''
  const isFiltered = rowsQuery !== ''
  const { isByColumn, isNewestFirst } = order
  // With a filter or another order, the edges of the list aren't those of the loaded range, so loading there would never end.
  const loadsMore = isReading && filter === '' && !isByColumn
  const source = isReading ? session.id : (messages.scan?.id ?? 'live')
  const { opensAt, rememberSelected } = useOpeningRow(messages, source, rowsQuery, isNewestFirst)
  const isNewest = loadsMore && context.start.kind === 'newest'
  const toNewest = () => {
    // If the newest record is not loaded, start there instead of reading everything in between.
    if (!session.window.atEnd) messages.startAt('newest')
    following.comeBack()
  }
  return (
    <MessageGrid
      key={`${source} ${rowsQuery} ${isNewestFirst} ${isByColumn && JSON.stringify(order.sorting)}`}
      rows={rows}
      firstIndex={isByColumn ? 0 : findFirstIndex(messages, isFiltered)}
      choice={columns.choice}
      selectedKey={selection.cursor}
      selectedKeys={selection.keys}
      onClear={selection.clear}
      markedKeys={markedKeys}
      sorting={order.sorting}
      isNewestFirst={isNewestFirst}
      onSort={order.toggle}
      headerMenu={column => headerMenu(column, order, onStats)}
      opensAt={isByColumn ? 'start' : opensAt}
      follows={!isByColumn && (following.isFollowing || (live !== null && !live.isPaused))}
      newCount={isByColumn ? 0 : following.newCount}
      onNewest={isNewest ? toNewest : null}
      isBusy={isReading && session.isLoading}
      empty={<NoRows {...messages} />}
      onSelect={(row, how) => {
        rememberSelected(row)
        following.leave()
        selection.choose(row, how)
      }}
      onNearStart={() => loadsMore && void session.more('backward')}
      onNearEnd={() => loadsMore && void session.more('forward')}
      onJump={to => messages.startAt(to === 'start' ? 'oldest' : 'newest')}
      onScrolledAway={() => (live === null ? following.leave() : live.setPaused(true))}
      onScrolledToEnd={following.comeBack}
      onFarFromEnd={() => isNewest && void session.countNew()}
      onTopRow={messages.onTopRow}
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

/** A list reopens at the row that was selected last, unless it shows the matches of another query. */
function useOpeningRow(messages: Messages, source: string, query: string, isNewestFirst: boolean) {
  const { context, rows, session, isReading, live } = messages
  const [selected, setSelected] = useState({ source, query, row: null as string | null })
  const isFiltered = query !== ''
  const isSameList = selected.source === source && (!isFiltered || selected.query === query)
  const opensAt = openingRow({
    rows,
    isReading,
    isLive: live !== null,
    isFiltered,
    session: session.session,
    reopenAt: isSameList ? selected.row : null,
    opensAtNewestMatch: context.start.kind === 'newest' || (isFiltered && isNewestFirst),
  })
  return { opensAt, rememberSelected: (row: RecordRow) => setSelected({ source, query, row: rowKey(row) }) }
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
 * Returns the number of the first row. The grid keeps its scroll position by these numbers when rows are added. Matches are numbered from
 * the end at which the search starts, so that the list stays there while more are found.
 */
function findFirstIndex({ context, isReading, session, live, rows }: Messages, isFiltered: boolean): number {
  if (isReading && !isFiltered) return session.window.firstIndex
  if (live !== null) return isFiltered ? 0 : live.shown.firstIndex
  return context.start.kind === 'newest' ? -rows.length : 0
}

function useComparedKeys(connection: string, topic: string): ReadonlySet<string> {
  const compared = useComparePair(state => state.records)
  return useMemo(() => {
    const own = compared.filter(record => record.connection === connection && record.topic === topic)
    return new Set(own.map(rowKey))
  }, [compared, connection, topic])
}

const words = texts.empty

/** Explains why there are no rows, and offers the next step. */
function NoRows(props: Messages) {
  const { session, live, scan, loaded } = props
  if (loaded.length > 0)
    return props.matching.state === 'done' ? <NoneMatches {...props} /> : <EmptyState title={words.filtering} />
  const hasFailed = live === null ? scan?.hasFailed === true : live.buffer.problem !== null
  if (hasFailed) return <EmptyState title={words.unread}>{words.unreadHint}</EmptyState>
  if (live !== null)
    return <EmptyState title={live.buffer.isReady ? words.live : words.liveStarting}>{words.liveHint}</EmptyState>
  if (scan !== null) return <NoHits scan={scan} />
  if (session.failure !== null) return <FailureState failure={session.failure} onRetry={session.retry} />
  if (session.isLoading || session.session === null) return <Skeleton lines={14} />
  return <NothingThere {...props} />
}

function NoHits({ scan: { state, request } }: { readonly scan: ScanResult }) {
  const zone = useTimeZone()
  if (computeProgress(state) !== 1) return <EmptyState title={words.searching} />
  const searched = words.notFoundHint(totals(state).scanned, rangeText(request, zone))
  return <EmptyState title={words.notFound}>{searched}</EmptyState>
}

function NoneMatches({ loaded, live, startAt, searching: { search, setSearch, submit } }: Messages) {
  const searchTopic = () => {
    submit(search.draft)
    if (live !== null) startAt('newest')
  }
  const actions = (
    <>
      <Button tone="primary" onClick={searchTopic}>
        {words.searchOn}
      </Button>
      <Button onClick={() => setSearch(noSearch)}>{words.clearFilter}</Button>
    </>
  )
  return <EmptyState title={words.noMatch(loaded.length)} actions={actions} />
}

function NothingThere({ session, context, startAt }: Messages) {
  const readOnlyReason = useReadOnlyReason(context.connection)
  const zone = useTimeZone()
  const { connection, topic } = context
  const address = useConnection(connection)?.bootstrap[0]
  const newest = <Button onClick={() => startAt('newest')}>{words.showNewest}</Button>
  if (session.coverage.gaps.some(isFailedRead)) return <EmptyState title={words.unread}>{words.unreadHint}</EmptyState>
  const note = session.session?.note ?? null
  if (note !== null) return <EmptyState title={zonedNote(note, zone)} actions={newest} />
  if ((session.session?.recordsAtMost ?? 0) > 0)
    return (
      <EmptyState title={words.hidden} actions={newest}>
        {words.hiddenHint}
      </EmptyState>
    )
  return (
    <EmptyState
      title={words.topic(topic)}
      {...(address === undefined ? {} : { command: `echo 'hello' | kcat -P -b ${address} -t ${topic}` })}
      actions={
        <Button tone="primary" disabledReason={readOnlyReason} onClick={() => openPage({ kind: 'produce', connection, topic })}>
          {words.produce}
        </Button>
      }
    >
      {words.topicHint}
    </EmptyState>
  )
}

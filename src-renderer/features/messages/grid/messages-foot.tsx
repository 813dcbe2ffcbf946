// The footer of a topic's Messages view. Its stored rows come from a search (`scan`), or page by page from the `pager`, whose `window` is
// the range of rows that is currently loaded.
import { useMemo } from 'react'
import { useTopicSummary } from '../../../bridge/use-topics.ts'
import { recordsText, type RecordCount } from '../../../common/topics/topic-amounts.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { isSeek, toListName } from '../reading/read-context.ts'
import { CopyRowsMenu } from '../../../widgets/table/table-menus.tsx'
import { listUnloadedPartitions, rowsHeldMax } from '../reading/row-window.ts'
import { partitionsText } from '../toolbar/partition-list.ts'
import { type MessageColumns, orderText } from './columns/use-message-columns.ts'
import type { RowOrder } from './use-row-order.ts'
import type { SelectedRows } from './use-row-selection.ts'
import { describeUnlisted } from '../live/open-end.ts'
import { LiveStatus } from '../live/live-status.tsx'
import { SearchProgress } from '../scan/search-progress.tsx'
import { isSearchComplete } from '../transfer/chosen-rows.ts'
import { describeListedResult } from '../transfer/listed-result.ts'
import { TransferMenu } from '../transfer/transfer-menu.tsx'
import type { Messages } from '../use-messages.ts'
import type { Pager } from '../reading/use-session.ts'
import { rowReader, loadFullRows } from './full-rows.ts'
import { texts } from '../texts.ts'
import styles from '../messages.module.css'
import { LoadedPages } from '../topic-set/set-notes.tsx'

const words = texts.foot

interface MessagesFootProps {
  readonly messages: Messages
  readonly columns: MessageColumns
  readonly selection: SelectedRows
  readonly order: RowOrder
  readonly onCopyLink: () => void
}

/** The footer below the table: the progress of reading or searching, and the copy, export and link buttons. */
export function MessagesFoot({ messages, columns, selection, order, onCopyLink }: MessagesFootProps) {
  const { context, reading, scan, live, rows, openEnd } = messages
  const shownRows = useMemo(() => (order.isNewestFirst ? rows.toReversed() : rows), [rows, order.isNewestFirst])
  const result = describeListedResult(messages, shownRows)
  // Beside Live's controls, a search only needs room while it has more to do.
  const showsSearch = scan?.request.filter && !(live !== null && isSearchComplete(scan))
  // Live rows are in arrival order, which the export of a range cannot reproduce, so it is sorted by time.
  const exportedTable = {
    sorting: order.sorting ?? { column: 'time', descending: order.isNewestFirst },
    columns: columns.exported,
  }
  // `reading` holds the user's choice of a start position and of partitions. Null selects all partitions.
  const expandToWholeTopic = () => {
    const hasOwnOrder = reading.sorting !== null || reading.choice.kind === 'oldest' || 'topics' in context
    const kind = hasOwnOrder && !reading.isNewestFirst ? 'oldest' : 'newest'
    reading.change({ choice: { ...reading.choice, kind }, partitions: null })
  }
  return (
    <div className={styles.foot} role="group" aria-label={words.name}>
      <span className={styles.selected} aria-live="polite">
        {selection.keys !== null && words.selected(selection.keys.size)}
      </span>
      {live === null && scan?.request.filter === null && <LoadedPages scan={scan} shownCount={rows.length} />}
      {showsSearch && <SearchProgress scan={scan} onWholeTopic={expandToWholeTopic} />}
      {live !== null && <LiveStatus live={live} hasUnsubmittedQuery={Boolean(messages.unsubmittedText)} />}
      {live === null && messages.isPaging && <LoadedRange {...messages} isSorted={order.isByColumn} />}
      <div className={styles.footActions}>
        <CopyRowsMenu
          choice={{ ...columns.choice, shown: columns.exported }}
          rows={rows}
          warning={describeUnlisted(openEnd)}
          complete={copiedRows =>
            loadFullRows(order.isNewestFirst ? copiedRows.toReversed() : copiedRows, rowReader(context, columns.rowFields))
          }
        />
        <TransferMenu {...result} selected={selection.records} shown={shownRows} table={exportedTable} />
        <Button tone="quiet" onClick={onCopyLink}>
          {words.copyLink}
        </Button>
      </div>
    </div>
  )
}

/** Shows how many rows are loaded and which range they cover. While they are filtered or sorted, buttons load more instead of scrolling. */
function LoadedRange({ isSorted, ...messages }: Messages & { readonly isSorted: boolean }) {
  const { context, pager, unsubmittedText } = messages
  const { atStart, atEnd } = pager.window
  const topicCount = useTopicSummary(context.connection, toListName(context))
  // There is no session until the topic has been opened.
  if (pager.session === null) return pager.isLoading && <span>{words.loading}</span>
  // Text that is typed into the search box, but not yet submitted, filters the loaded rows.
  const isFiltered = unsubmittedText.trim() !== ''
  const loadsByButton = isFiltered || isSorted
  const countText = describeCount(messages, topicCount)
  const unloaded = listUnloadedPartitions(pager.window, pager.session.partitions)
  const unloadedText = unloaded.length > 0 && words.noneLoaded(partitionsText(unloaded))
  const details = [
    unloadedText,
    !isSeek(context.start) && messages.liveStart === null && describeRange(pager),
    pager.isLoading && words.loading,
  ].filter(Boolean)
  const detailsText = details.map(text => ` · ${text}`).join('')
  const tooltip = [countText + detailsText, orderText(pager.session, { isLive: false }), words.keptHint(rowsHeldMax)].join('\n')
  return (
    <>
      {loadsByButton && !atStart && <Button onClick={() => void pager.more('backward')}>{words.loadEarlier}</Button>}
      {loadsByButton && !atEnd && <Button onClick={() => void pager.more('forward')}>{words.loadLater}</Button>}
      <span className="cut" title={tooltip}>
        <span role="status">{countText}</span>
        {detailsText}
      </span>
    </>
  )
}

/** Says how many records are loaded out of how many, and how many of them are shown if a filter hides some. */
function describeCount(messages: Messages, topicCount: RecordCount | undefined): string {
  const { pager, rows, loadedRows } = messages
  const total = countRecords(messages, topicCount)
  const totalText = (total.records ?? 0) > loadedRows.length ? recordsText(total) : null
  const loadedText =
    isAllLoaded(pager) && messages.liveStart === null ? words.all(loadedRows.length) : words.loaded(loadedRows.length, totalText)
  return rows.length === loadedRows.length ? loadedText : `${words.shown(rows.length)} · ${loadedText}`
}

/**
 * Counts the records in the current view. For a whole topic, that is `topicCount`. For a part of it, the count is estimated from offsets
 * (`recordsAtMost`). A result with `hasGaps` may be too high, and is shown as an upper bound.
 */
function countRecords({ context, pager, loadedRows }: Messages, topicCount: RecordCount | undefined): RecordCount {
  if (isSeek(context.start)) {
    // The offsets of a time range may include records of other times, so the count is only exact once all rows are loaded.
    if (pager.window.atStart && pager.window.atEnd) return { records: loadedRows.length, hasGaps: false }
    const records = context.untilMs === null ? pager.recordsAtMost : (pager.session?.recordsAtMost ?? 0)
    return { records, hasGaps: context.start.kind === 'time' || (topicCount?.hasGaps ?? true) }
  }
  const readsAllPartitions = context.partitions === null
  if (readsAllPartitions && topicCount !== undefined) return topicCount
  return { records: pager.recordsAtMost, hasGaps: topicCount?.hasGaps ?? false }
}

/** Says which edge the loaded rows reach. Returns undefined if they reach neither, or if the whole topic is loaded. */
function describeRange(pager: Pager): string | undefined {
  if (isAllLoaded(pager)) return undefined
  if (pager.window.atStart) return words.fromFirst
  return reachesNewestRecord(pager) ? words.toLast : undefined
}

const isAllLoaded = (pager: Pager): boolean => pager.window.atStart && reachesNewestRecord(pager)

/**
 * Whether the loaded rows include the newest record. `window.end` has the offset after the loaded rows in each partition. The partitions'
 * `endOffsets` are higher if records have been produced since those rows were loaded.
 */
const reachesNewestRecord = ({ window, endOffsets }: Pager): boolean =>
  window.atEnd && endOffsets.every((endOffset, index) => endOffset <= (window.end[index] ?? endOffset))

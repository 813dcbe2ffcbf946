import { useTopicSummary } from '../../../bridge/use-topics.ts'
import { recordsText, type RecordCount } from '../../../common/topics/topic-amounts.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { formatDuration } from '../../../../src-main/shared/text/numbers.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { CopyRowsMenu } from '../../../widgets/table/table-menus.tsx'
import type { ReadContext } from '../reading/read-context.ts'
import { rowsHeldMax } from '../reading/row-window.ts'
import { type MessageColumns, orderText } from './use-message-columns.ts'
import type { RowOrder } from './use-row-order.ts'
import type { SelectedRows } from './use-row-selection.ts'
import { LiveStatus } from '../live/live-status.tsx'
import { SearchProgress } from '../scan/search-progress.tsx'
import { TransferMenu } from '../transfer/transfer-menu.tsx'
import type { Messages } from '../use-messages.ts'
import type { OpenSession } from '../reading/use-session.ts'
import { rowReader, loadFullRows } from './full-rows.ts'
import { texts } from '../texts.ts'
import styles from '../messages.module.css'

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
  const { context, reading, scan, live, rows } = messages
  // Live rows are in arrival order, which an export cannot reproduce, so they are exported by time.
  const exportedTable = {
    sorting: order.sorting ?? { column: 'time', descending: order.isNewestFirst },
    columns: columns.choice.shown,
  }
  const expandToWholeTopic = () => {
    const kind = reading.choice.kind === 'oldest' ? 'oldest' : 'newest'
    reading.change({ choice: { ...reading.choice, kind }, partitions: null })
  }
  return (
    <div className={styles.foot} role="group" aria-label={words.name}>
      <span className={styles.selected} aria-live="polite">
        {selection.keys !== null && words.selected(selection.keys.size)}
      </span>
      {scan !== null && <SearchProgress scan={scan} onWholeTopic={expandToWholeTopic} />}
      {live !== null && <LiveStatus live={live} />}
      {messages.isPaging && <LoadedRange {...messages} isSorted={order.isByColumn} />}
      <div className={styles.footActions}>
        <CopyRowsMenu
          choice={columns.choice}
          rows={rows}
          complete={copiedRows =>
            loadFullRows(order.isNewestFirst ? copiedRows.toReversed() : copiedRows, rowReader(context, columns.rowFields))
          }
        />
        <TransferMenu context={context} scanFilter={messages.rowFilter} selected={selection.records} table={exportedTable} />
        <Button tone="quiet" onClick={onCopyLink}>
          {words.copyLink}
        </Button>
      </div>
    </div>
  )
}

/** Shows how many rows are loaded and which range they cover. While they are filtered or sorted, buttons load more, since scrolling doesn't. */
function LoadedRange({
  context,
  session,
  rows,
  loaded: loadedRows,
  typedText,
  isSorted,
}: Messages & { readonly isSorted: boolean }) {
  const { atStart, atEnd } = session.window
  const zone = useTimeZone()
  const topic = useTopicSummary(context.connection, context.topic)
  // `session` is the state of the reading. Its own `session` is what the main process returned on opening, and is null until then.
  if (session.session === null) return session.isLoading && <span>{words.loading}</span>
  const isFiltered = typedText.trim() !== ''
  // A search never looks before its start, so earlier rows are only offered when it runs backwards from the newest record.
  const offersEarlier = isFiltered ? context.start.kind === 'newest' : isSorted
  const rangeText = describeRange(atStart ? startText(session, zone) : null, atEnd && hasNewest(session))
  const isWholeTopicLoaded = rangeText === words.whole
  const total = countRecords(context, session, loadedRows.length, topic)
  const totalText = (total.records ?? 0) > loadedRows.length ? recordsText(total) : null
  const loadedText = isWholeTopicLoaded ? words.all(loadedRows.length) : words.loaded(loadedRows.length, totalText)
  const countText = rows.length === loadedRows.length ? loadedText : `${words.shown(rows.length)} · ${loadedText}`
  const durationText = session.isLoading ? words.loading : formatDuration(session.tookMs)
  const fullText = [countText, !isWholeTopicLoaded && rangeText, durationText].filter(Boolean).join(' · ')
  const textAfterCount = fullText.slice(countText.length)
  const tooltip = [fullText, orderText(session.session, { isLive: false }), words.keptHint(rowsHeldMax)].join('\n')
  return (
    <>
      {offersEarlier && !atStart && <Button onClick={() => void session.more('backward')}>{words.loadEarlier}</Button>}
      {(isFiltered || isSorted) && !atEnd && <Button onClick={() => void session.more('forward')}>{words.loadLater}</Button>}
      <span className="cut" title={tooltip}>
        <span role="status">{countText}</span>
        {textAfterCount}
      </span>
    </>
  )
}

/** Counts the records in the current view: the topic's own count, or an estimate from offsets for part of it. */
function countRecords(
  { partitions, untilMs }: ReadContext,
  session: OpenSession,
  loadedCount: number,
  topic: RecordCount | undefined,
): RecordCount {
  const { window, recordsAtMost: records } = session
  // The offsets of a time range may include records of other times, so the count is only exact once all rows are loaded.
  if (untilMs !== null) {
    const isFullyLoaded = window.atStart && window.atEnd
    if (isFullyLoaded) return { records: loadedCount, hasGaps: false }
    // With `hasGaps`, the count is shown as an upper bound.
    return { records: Math.max(loadedCount, session.session?.recordsAtMost ?? 0), hasGaps: true }
  }
  if (partitions === null && topic !== undefined) return topic
  return { records, hasGaps: topic?.hasGaps ?? false }
}

/** Says where the loaded rows begin: at the start of a time range, or at the topic's oldest record. */
function startText({ session, window: { rows } }: OpenSession, zone: string): string {
  const startedAtMs = session?.startedAtMs ?? null
  const isTimeRange = startedAtMs !== null && rows.every(row => row.damage !== undefined || row.timestampMs >= startedAtMs)
  return isTimeRange ? words.fromTime(formatTime(startedAtMs, zone)) : words.fromFirst
}

/** Says how far the loaded rows reach. `start` is null while earlier rows are not loaded. */
function describeRange(start: string | null, atEnd: boolean): string {
  if (start === null) return atEnd ? words.toLast : ''
  return atEnd && start === words.fromFirst ? words.whole : start
}

/** False while there are new records that were only counted, not loaded. */
const hasNewest = ({ window, endOffsets }: OpenSession): boolean =>
  endOffsets.every((end, index) => end <= (window.end[index] ?? end))

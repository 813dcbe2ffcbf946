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
  const table = { sorting: order.sorting ?? { column: 'time', descending: order.isNewestFirst }, columns: columns.choice.shown }
  const toWholeTopic = () => {
    const kind = reading.choice.kind === 'oldest' ? 'oldest' : 'newest'
    reading.change({ choice: { ...reading.choice, kind }, partitions: null })
  }
  return (
    <div className={styles.foot} role="group" aria-label={words.name}>
      <span className={styles.selected} aria-live="polite">
        {selection.keys !== null && words.selected(selection.keys.size)}
      </span>
      {scan !== null && <SearchProgress scan={scan} onWholeTopic={toWholeTopic} />}
      {live !== null && <LiveStatus live={live} />}
      {messages.isReading && <LoadedRange {...messages} isSorted={order.isByColumn} />}
      <div className={styles.footActions}>
        <CopyRowsMenu
          choice={columns.choice}
          rows={rows}
          complete={some => loadFullRows(order.isNewestFirst ? some.toReversed() : some, rowReader(context, columns.rowFields))}
        />
        <TransferMenu context={context} scanFilter={messages.rowFilter} selected={selection.records} table={table} />
        <Button tone="quiet" onClick={onCopyLink}>
          {words.copyLink}
        </Button>
      </div>
    </div>
  )
}

/** Shows how many rows are loaded and which range they cover. While they are filtered or sorted, buttons load more, since scrolling doesn't. */
function LoadedRange({ context, session, rows, loaded, filter, isSorted }: Messages & { readonly isSorted: boolean }) {
  const { atStart, atEnd } = session.window
  const zone = useTimeZone()
  const topic = useTopicSummary(context.connection, context.topic)
  if (session.session === null) return session.isLoading && <span>{words.loading}</span>
  const isFiltered = filter.trim() !== ''
  // A search never looks before its start, so earlier rows are only offered when it runs backwards from the newest record.
  const offersEarlier = isFiltered ? context.start.kind === 'newest' : isSorted
  const reach = reachText(atStart ? startText(session, zone) : null, atEnd && hasNewest(session))
  const isWhole = reach === words.whole
  const total = countRecords(context, session, loaded.length, topic)
  const totalText = (total.records ?? 0) > loaded.length ? recordsText(total) : null
  const amount = isWhole ? words.all(loaded.length) : words.loaded(loaded.length, totalText)
  const count = rows.length === loaded.length ? amount : `${words.shown(rows.length)} · ${amount}`
  const text = [count, !isWhole && reach, session.isLoading ? words.loading : formatDuration(session.tookMs)]
    .filter(Boolean)
    .join(' · ')
  return (
    <>
      {offersEarlier && !atStart && <Button onClick={() => void session.more('backward')}>{words.loadEarlier}</Button>}
      {(isFiltered || isSorted) && !atEnd && <Button onClick={() => void session.more('forward')}>{words.loadLater}</Button>}
      <span className="cut" title={[text, orderText(session.session, false), words.keptHint(rowsHeldMax)].join('\n')}>
        <span role="status">{count}</span>
        {text.slice(count.length)}
      </span>
    </>
  )
}

/** Counts the records in the current view: the topic's own count, or an estimate from offsets for part of it. */
function countRecords(
  { partitions, untilMs }: ReadContext,
  session: OpenSession,
  loaded: number,
  topic: RecordCount | undefined,
): RecordCount {
  const { window, recordsAtMost: records } = session
  // The offsets of a time range may include records of other times, so the count is only exact once all rows are loaded.
  if (untilMs !== null) {
    const about = Math.max(loaded, session.session?.recordsAtMost ?? 0)
    return window.atStart && window.atEnd ? { records: loaded, hasGaps: false } : { records: about, hasGaps: true }
  }
  if (partitions === null && topic !== undefined) return topic
  return { records, hasGaps: topic?.hasGaps ?? false }
}

/** Says where the loaded rows begin: at the start of a time range, or at the topic's oldest record. */
function startText({ session, window: { rows } }: OpenSession, zone: string): string {
  const startedAtMs = session?.startedAtMs ?? null
  const isRange = startedAtMs !== null && rows.every(row => row.damage !== undefined || row.timestampMs >= startedAtMs)
  return isRange ? words.fromTime(formatTime(startedAtMs, zone)) : words.fromFirst
}

/** Says how far the loaded rows reach. `start` is null while earlier rows are not loaded. */
function reachText(start: string | null, atEnd: boolean): string {
  if (start === null) return atEnd ? words.toLast : ''
  return atEnd && start === words.fromFirst ? words.whole : start
}

/** False while there are new records that were only counted, not loaded. */
const hasNewest = ({ window, endOffsets }: OpenSession): boolean =>
  endOffsets.every((end, index) => end <= (window.end[index] ?? end))

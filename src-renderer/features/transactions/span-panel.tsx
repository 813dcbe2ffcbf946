// The side panel for the selected transaction. A span is one transaction from its start to its end, as the coordinator has logged it.
// The panel has one `line` for each of its events: a state change at the coordinator, or a batch that was written to a partition.
import { X } from 'lucide-react'
import { useMemo, type ReactNode } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import { partitionName } from '../../common/topics/partition-name.ts'
import { openPage } from '../../navigation/tabs.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { Facts } from '../../widgets/layout/layout.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import { firstHeldRecordRoute } from './blocker-list.tsx'
import { offsetsTopic, type BlockingTransaction } from './blocking-transactions.ts'
import { listSpanEvents, type SpanEvent } from './span-events.ts'
import { texts } from './texts.ts'
import type { TransactionSpan } from './transaction-spans.ts'
import { LinkedPositions } from '../../navigation/position-link.tsx'
import styles from './transactions.module.css'

const words = texts.detail
const queriedPartitionsMax = 100
/** Batches are searched from this long before the transaction's start, because record timestamps can be older than their transaction. */
const lookBackMs = 60_000
const refreshOpenMs = 4_000
/** A transaction can have hundreds of partitions, each with a marker. */
const linesMax = 200

interface SpanProps {
  readonly connection: string
  readonly span: TransactionSpan
  /** Set if the transaction blocks consumers. */
  readonly blocker: BlockingTransaction | undefined
  /** Earlier steps have not been loaded. */
  readonly loadFromMs: number
  readonly nowMs: number
  readonly onClose: () => void
}

export function SpanPanel({ connection, span, blocker, loadFromMs, nowMs, onClose }: SpanProps) {
  const { partitions, producerId, startedAtMs, endedAtMs } = span
  // Batches are found by producer id. That includes the transaction's offset commits, which the group coordinator writes under that id.
  const input = {
    connection,
    producerId,
    partitions: partitions.slice(0, queriedPartitionsMax),
    fromMs: Math.max(0, startedAtMs - lookBackMs),
  }
  const batchesCall = useCall(
    'transactions.batches',
    partitions.length === 0 ? null : input,
    endedAtMs === null ? { refreshMs: refreshOpenMs } : {},
  )
  const batches = batchesCall.data?.batches
  const lines = useMemo(() => listSpanEvents(span, batches ?? []), [span, batches])
  return (
    <section className={styles.panel} aria-label={words.title(span.transactionalId)}>
      <div className={styles.panelHead}>
        <h2 className="cut grow">{span.transactionalId}</h2>
        <IconButton label={words.close} onClick={onClose}>
          <X aria-hidden />
        </IconButton>
      </div>
      <SpanEventList connection={connection} lines={lines} startedAtMs={startedAtMs} />
      {span.startedAtMs < loadFromMs && <p className="muted">{words.noHistory}</p>}
      {batchesCall.failure !== undefined && <FailureText failure={batchesCall.failure} />}
      {batchesCall.data?.isCut === true && <p className="muted">{words.writesOmitted}</p>}
      <SpanChart span={span} lines={lines} nowMs={nowMs} />
      <SpanDetails span={span} nowMs={nowMs} />
      {blocker?.kind === 'open' && <IfAborted connection={connection} blocker={blocker} />}
    </section>
  )
}

function SpanDetails({ span, nowMs }: Pick<SpanProps, 'span' | 'nowMs'>) {
  const { producerId, startedAtMs, endedAtMs, outcome, reason, timeoutMs } = span
  const timeZone = useTimeZone()
  return (
    <Facts
      facts={[
        [words.outcome, reason === null ? texts.timeline.outcomes[outcome] : words.reasons[reason]],
        [words.began, formatTime(startedAtMs, timeZone, 'time')],
        [words.lasted, formatDuration((endedAtMs ?? nowMs) - startedAtMs)],
        [words.timeout, formatDuration(timeoutMs)],
        [words.producer, words.producerText(producerId, span.producerEpoch)],
      ]}
    />
  )
}

/** Explains what an abort would do, and links to the first record that the transaction is holding back. */
function IfAborted({ connection, blocker }: { readonly connection: string; readonly blocker: BlockingTransaction }) {
  const [blockedPartition] = blocker.held
  return (
    <div className={styles.ifAborted}>
      <h3>{words.ifAborted}</h3>
      <p className="muted">{texts.abort.summary}</p>
      {blockedPartition !== undefined && (
        <Button onClick={() => openPage(firstHeldRecordRoute(connection, blockedPartition))}>{words.openFirst}</Button>
      )}
    </div>
  )
}

interface SpanEventListProps {
  readonly connection: string
  readonly lines: readonly SpanEvent[]
  readonly startedAtMs: number
}

const SpanEventList = ({ connection, lines, startedAtMs }: SpanEventListProps) => (
  <ol className={styles.story}>
    {lines.slice(0, linesMax).map(line => (
      <li key={line.key} data-kind={line.kind}>
        <span className="mono faint">{words.after(line.atMs - startedAtMs)}</span>
        <span>
          <LinkedPositions
            connection={connection}
            text={line.text}
            positions={line.position === undefined ? [] : [line.position]}
          />
        </span>
      </li>
    ))}
    {lines.length > linesMax && (
      <li className="muted">
        <span />
        {words.moreSteps(lines.length - linesMax)}
      </li>
    )}
  </ol>
)

const partitionsShownMax = 8

/** Charts a transaction on one time axis: the coordinator's steps, and below them the writes to each partition. */
function SpanChart(props: { readonly span: TransactionSpan; readonly lines: readonly SpanEvent[]; readonly nowMs: number }) {
  const { span, lines, nowMs } = props
  const { partitions, startedAtMs, endedAtMs, outcome } = span
  const lastMs = Math.max(endedAtMs ?? nowMs, ...lines.map(it => it.atMs))
  const lengthMs = Math.max(1, lastMs - startedAtMs)
  // The coordinator's events have the partition null.
  const renderMarks = (partition: string | null) =>
    lines
      .filter(it => it.partition === partition)
      .map(line => <Mark key={line.key} line={line} afterMs={line.atMs - startedAtMs} lengthMs={lengthMs} />)
  return (
    <div className={styles.chart} data-outcome={outcome} role="img" aria-label={words.chart}>
      <span className="muted">{words.coordinator}</span>
      <div className={styles.track}>{renderMarks(null)}</div>
      {partitions.slice(0, partitionsShownMax).map(it => (
        <PartitionRow key={partitionName(it)} name={it.topic === offsetsTopic ? words.offsets : partitionName(it)}>
          {renderMarks(partitionName(it))}
        </PartitionRow>
      ))}
      <span className="muted">
        {partitions.length > partitionsShownMax && words.morePartitions(partitions.length - partitionsShownMax)}
      </span>
      <div className={styles.scale}>
        <span>0</span>
        <span>{formatDuration(lengthMs / 2)}</span>
        <span>{formatDuration(lengthMs)}</span>
      </div>
    </div>
  )
}

const PartitionRow = ({ name, children }: { readonly name: string; readonly children: ReactNode }) => (
  <>
    <span className="mono cut" title={name}>
      {name}
    </span>
    <div className={styles.track}>{children}</div>
  </>
)

function Mark({ line, afterMs, lengthMs }: { readonly line: SpanEvent; readonly afterMs: number; readonly lengthMs: number }) {
  const fraction = Math.min(1, Math.max(0, afterMs / lengthMs))
  return (
    <span
      className={styles.mark}
      data-kind={line.kind}
      style={{ left: `${fraction * 100}%` }}
      title={`${words.after(afterMs)} ${line.text}`}
    />
  )
}

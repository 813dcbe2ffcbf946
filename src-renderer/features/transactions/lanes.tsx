// The rows of the transaction timeline. A lane is the row of one transactional id, and a span is one transaction from its start to its end.
// Each span is drawn as a bar, but spans that are too close together are merged into one bar.
import type { KeyboardEvent, ReactNode } from 'react'
import type { TimeRange } from '../../charts/series.ts'
import { useWidth } from '../../widgets/layout/use-width.ts'
import { formatDuration } from '../../../src-main/shared/text/numbers.ts'
import { layoutLaneBars, type Lane, type LaneBar } from './lane-bars.ts'
import { texts } from './texts.ts'
import type { TransactionSpan } from './transaction-spans.ts'
import styles from './transactions.module.css'

const words = texts.timeline
/** Narrower bars show no details. */
const detailsMinPx = 30
const labelMinPx = 84

interface LaneRowProps {
  readonly name: ReactNode
  readonly note?: string
  /** Shown at the right end of the lane, after the present. */
  readonly end?: ReactNode
  readonly children: ReactNode
}

export const LaneRow = ({ name, note, end, children }: LaneRowProps) => (
  <div className={styles.lane}>
    <div>
      <b className="cut" title={typeof name === 'string' ? name : undefined}>
        {name}
      </b>
      {note !== undefined && <small>{note}</small>}
    </div>
    <div className={styles.laneTrack}>{children}</div>
    <div className={styles.laneEnd}>{end}</div>
  </div>
)

interface TransactionLaneProps {
  readonly lane: Lane
  readonly range: TimeRange
  readonly selectedKey: string | null
  readonly onSelect: (key: string) => void
}

/** A transaction that is open for longer than this shows when it will time out. */
const longTransactionMs = 5_000

/** Draws one transactional id's transactions as bars. Tab focuses one bar, and the arrow keys move between them. */
export function TransactionLane({ lane, range, selectedKey, onSelect }: TransactionLaneProps) {
  const [barsRef, widthPx] = useWidth()
  const bars = widthPx === 0 ? [] : layoutLaneBars(lane.spans, range, widthPx)
  const selected = bars.find(bar => bar.spans.some(span => span.key === selectedKey))
  const { endedAtMs, decidedAtMs, startedAtMs, timeoutMs } = lane.spans.at(-1) as TransactionSpan
  const untilTimeoutMs = startedAtMs + timeoutMs - range.toMs
  // A transaction cannot time out once the coordinator has decided to commit or abort it.
  const isUndecided = endedAtMs === null && decidedAtMs === null
  const showsTimeout = isUndecided && range.toMs - startedAtMs > longTransactionMs && untilTimeoutMs > 0
  return (
    <LaneRow
      name={lane.id}
      end={showsTimeout && <span className={styles.future}>{texts.blocking.abortedIn(formatDuration(untilTimeoutMs))}</span>}
    >
      <div ref={barsRef} className={styles.bars}>
        {bars.map(bar => (
          <Bar
            key={bar.spans[0]?.key}
            bar={bar}
            onSelect={onSelect}
            id={lane.id}
            toMs={range.toMs}
            isSelected={bar === selected}
            isTabStop={bar === (selected ?? bars.at(-1))}
          />
        ))}
      </div>
    </LaneRow>
  )
}

function focusAdjacentBar(event: KeyboardEvent<HTMLElement>): void {
  const { previousElementSibling, nextElementSibling } = event.currentTarget
  if (event.key !== 'ArrowLeft' && event.key !== 'ArrowRight') return
  const next = event.key === 'ArrowLeft' ? previousElementSibling : nextElementSibling
  if (!(next instanceof HTMLElement)) return
  next.focus()
  next.click()
}

function Bar(props: {
  readonly id: string
  readonly bar: LaneBar
  readonly toMs: number
  readonly isSelected: boolean
  readonly isTabStop: boolean
  readonly onSelect: (key: string) => void
}) {
  const { id, bar, toMs } = props
  const last = bar.spans.at(-1) as TransactionSpan
  const lastedMs = (last.endedAtMs ?? toMs) - last.startedAtMs
  const label =
    bar.spans.length > 1
      ? words.severalTransactions(id, bar.spans.length)
      : words.oneTransaction(id, words.outcomes[last.outcome], lastedMs)
  // A merged bar is drawn as committed if any of its transactions is. The others are marked on top of it.
  const outcome = bar.spans.some(span => span.outcome === 'committed') ? 'committed' : bar.outcome
  const isWide = bar.spans.length === 1 && bar.widthPx >= detailsMinPx
  return (
    <button
      type="button"
      className={styles.bar}
      data-outcome={outcome}
      data-selected={props.isSelected}
      data-wide={isWide}
      style={{ left: bar.leftPx, width: bar.widthPx }}
      tabIndex={props.isTabStop ? 0 : -1}
      title={label}
      aria-label={label}
      onClick={() => props.onSelect(last.key)}
      onKeyDown={focusAdjacentBar}
    >
      {bar.spans.length > 1 && <UncommittedMarks bar={bar} toMs={toMs} />}
      {isWide && <BarDetails span={last} toMs={toMs} />}
      {isWide && bar.widthPx >= labelMinPx && words.outcomes[last.outcome]}
    </button>
  )
}

/** Marks the uncommitted transactions within a merged bar. */
function UncommittedMarks({ bar: { spans, widthPx }, toMs }: { readonly bar: LaneBar; readonly toMs: number }) {
  const fromMs = spans[0]?.startedAtMs ?? 0
  const pxPerMs = widthPx / Math.max(1, Math.min(toMs, spans.at(-1)?.endedAtMs ?? toMs) - fromMs)
  const uncommittedSpans = spans.filter(({ outcome }) => outcome !== 'committed')
  // Spans that start at the same pixel share one mark.
  const spansByLeftPx = new Map(
    uncommittedSpans.map(span => [Math.min(widthPx - 2, Math.round((span.startedAtMs - fromMs) * pxPerMs)), span]),
  )
  return [...spansByLeftPx].map(([left, { outcome, startedAtMs, endedAtMs }]) => (
    <span
      key={left}
      className={styles.sample}
      data-outcome={outcome}
      style={{ left, width: Math.max(2, ((endedAtMs ?? toMs) - startedAtMs) * pxPerMs) }}
    />
  ))
}

/** Draws the details of a wide bar: a line wherever partitions were added, and the period in which markers were written. */
function BarDetails({ span, toMs }: { readonly span: TransactionSpan; readonly toMs: number }) {
  const { startedAtMs, decidedAtMs, endedAtMs, steps } = span
  const lengthMs = Math.max(1, (endedAtMs ?? toMs) - startedAtMs)
  const toPercent = (atMs: number) => `${Math.min(100, Math.max(0, ((atMs - startedAtMs) / lengthMs) * 100))}%`
  const additionPositions = new Set(steps.filter(it => it.added.length > 0).map(it => toPercent(it.atMs)))
  return (
    <>
      {decidedAtMs !== null && <span className={styles.ending} style={{ left: toPercent(decidedAtMs) }} />}
      {[...additionPositions].map(left => (
        <span key={left} className={styles.added} style={{ left }} />
      ))}
    </>
  )
}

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
const partsMinPx = 30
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
const longMs = 5_000

/** Draws one transactional id's transactions as bars. Tab focuses one bar, and the arrow keys move between them. */
export function TransactionLane({ lane, range, selectedKey, onSelect }: TransactionLaneProps) {
  const [box, widthPx] = useWidth()
  const bars = widthPx === 0 ? [] : layoutLaneBars(lane.spans, range, widthPx)
  const selected = bars.find(bar => bar.spans.some(span => span.key === selectedKey))
  const { endedAtMs, decidedAtMs, startedAtMs, timeoutMs } = lane.spans.at(-1) as TransactionSpan
  const leftMs = startedAtMs + timeoutMs - range.toMs
  const isLong = endedAtMs === null && decidedAtMs === null && range.toMs - startedAtMs > longMs && leftMs > 0
  return (
    <LaneRow
      name={lane.id}
      end={isLong && <span className={styles.future}>{texts.blocking.abortedIn(formatDuration(leftMs))}</span>}
    >
      <div ref={box} className={styles.bars}>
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
  const next = event.key === 'ArrowLeft' ? previousElementSibling : event.key === 'ArrowRight' ? nextElementSibling : null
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
  const isWide = bar.spans.length === 1 && bar.widthPx >= partsMinPx
  return (
    <button
      type="button"
      className={styles.bar}
      data-outcome={bar.spans.some(span => span.outcome === 'committed') ? 'committed' : bar.outcome}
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
      {isWide && <Parts span={last} toMs={toMs} />}
      {isWide && bar.widthPx >= labelMinPx && words.outcomes[last.outcome]}
    </button>
  )
}

/** Marks the uncommitted transactions within a merged bar. */
function UncommittedMarks({ bar: { spans, widthPx }, toMs }: { readonly bar: LaneBar; readonly toMs: number }) {
  const fromMs = spans[0]?.startedAtMs ?? 0
  const pxPerMs = widthPx / Math.max(1, Math.min(toMs, spans.at(-1)?.endedAtMs ?? toMs) - fromMs)
  const others = spans.filter(({ outcome }) => outcome !== 'committed')
  const byPixel = new Map(others.map(span => [Math.min(widthPx - 2, Math.round((span.startedAtMs - fromMs) * pxPerMs)), span]))
  return [...byPixel].map(([left, { outcome, startedAtMs, endedAtMs }]) => (
    <span
      key={left}
      className={styles.sample}
      data-outcome={outcome}
      style={{ left, width: Math.max(2, ((endedAtMs ?? toMs) - startedAtMs) * pxPerMs) }}
    />
  ))
}

/** Draws the details of a wide bar: a line wherever partitions were added, and the period in which markers were written. */
function Parts({ span, toMs }: { readonly span: TransactionSpan; readonly toMs: number }) {
  const { startedAtMs, decidedAtMs, endedAtMs, steps } = span
  const lengthMs = Math.max(1, (endedAtMs ?? toMs) - startedAtMs)
  const share = (atMs: number) => `${Math.min(100, Math.max(0, ((atMs - startedAtMs) / lengthMs) * 100))}%`
  const added = new Set(steps.filter(it => it.added.length > 0).map(it => share(it.atMs)))
  return (
    <>
      {decidedAtMs !== null && <span className={styles.ending} style={{ left: share(decidedAtMs) }} />}
      {[...added].map(left => (
        <span key={left} className={styles.added} style={{ left }} />
      ))}
    </>
  )
}

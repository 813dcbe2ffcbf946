// Lays out the timeline of transactions. It has one lane (row) for each transactional id. A span is one transaction, from start to end.
import type { TimeRange } from '../../charts/series.ts'
import { groupedBy } from '../../common/grouped-by.ts'
import type { TransactionSpan } from './transaction-spans.ts'

/** A bar on the timeline: one transaction, or several that are too close together to separate. */
export interface LaneBar {
  readonly spans: readonly TransactionSpan[]
  readonly leftPx: number
  readonly widthPx: number
  /** The worst outcome among these transactions. */
  readonly outcome: TransactionSpan['outcome']
}

const barMinPx = 4
const gapMinPx = 1
const severity = { committed: 0, aborted: 1, open: 2 } as const

/** Computes the bars of one lane. `spans` must be sorted by start time. Bars that would touch are merged. */
export function layoutLaneBars(spans: readonly TransactionSpan[], { fromMs, toMs }: TimeRange, widthPx: number): LaneBar[] {
  const timeToPx = (atMs: number) => ((Math.min(Math.max(atMs, fromMs), toMs) - fromMs) / (toMs - fromMs)) * widthPx
  const bars: LaneBar[] = []
  for (const span of spans) {
    const endMs = span.endedAtMs ?? toMs
    if (endMs < fromMs || span.startedAtMs > toMs) continue
    const leftPx = Math.min(timeToPx(span.startedAtMs), widthPx - barMinPx)
    const bar = { spans: [span], leftPx, widthPx: Math.max(timeToPx(endMs) - leftPx, barMinPx), outcome: span.outcome }
    const previousBar = bars.at(-1)
    if (previousBar !== undefined && leftPx < previousBar.leftPx + previousBar.widthPx + gapMinPx)
      bars[bars.length - 1] = mergeBars(previousBar, bar)
    else bars.push(bar)
  }
  return bars
}

const mergeBars = (a: LaneBar, b: LaneBar): LaneBar => ({
  spans: [...a.spans, ...b.spans],
  leftPx: a.leftPx,
  widthPx: Math.max(a.leftPx + a.widthPx, b.leftPx + b.widthPx) - a.leftPx,
  outcome: severity[b.outcome] > severity[a.outcome] ? b.outcome : a.outcome,
})

export interface Lane {
  readonly id: string
  readonly spans: readonly TransactionSpan[]
}

const compareIds = (a: Lane, b: Lane): number => (a.id < b.id ? -1 : 1)

/** The most transactional ids to show. */
const lanesMax = 12
/** A transaction that is open for longer than this noticeably delays consumers. */
const longRunningMs = 5_000

/**
 * Builds a lane for each transactional id that is active in the range. Those with a long-running transaction come first (longest first),
 * and then the rest by name, because sorting by time would reorder them constantly. If not all lanes fit, the selected one goes on top.
 */
export function buildLanes(
  spans: readonly TransactionSpan[],
  { fromMs, toMs }: TimeRange,
  selectedId: string | null,
): { readonly lanes: readonly Lane[]; readonly hidden: number } {
  const visible = spans.filter(span => (span.endedAtMs === null || span.endedAtMs >= fromMs) && span.startedAtMs <= toMs)
  const byId = groupedBy(visible, span => span.transactionalId)
  // Lanes are sorted by ascending rank, and by id if their ranks are equal.
  const rankLane = (lane: Lane): number => {
    if (lane.id === selectedId && byId.size > lanesMax) return 0
    const last = lane.spans.at(-1) as TransactionSpan
    const isLongRunning = last.endedAtMs === null && toMs - last.startedAtMs > longRunningMs
    return isLongRunning ? last.startedAtMs : Number.POSITIVE_INFINITY
  }
  const lanes = [...byId]
    .map(([id, laneSpans]) => ({ id, spans: laneSpans }))
    .sort((a, b) => (rankLane(a) === rankLane(b) ? compareIds(a, b) : rankLane(a) - rankLane(b)))
  return { lanes: lanes.slice(0, lanesMax), hidden: Math.max(0, lanes.length - lanesMax) }
}

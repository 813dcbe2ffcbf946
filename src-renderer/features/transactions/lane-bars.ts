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
  const clampToRange = (atMs: number) => Math.min(Math.max(atMs, fromMs), toMs)
  const timeToPx = (atMs: number) => ((clampToRange(atMs) - fromMs) / (toMs - fromMs)) * widthPx
  const bars: LaneBar[] = []
  for (const span of spans) {
    const endMs = span.endedAtMs ?? toMs
    if (endMs < fromMs || span.startedAtMs > toMs) continue
    // A bar at the right edge moves left, so that its minimum width still fits.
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

/** Returns when the lane's long-running transaction started, or undefined if it has none. */
function findLongRunningStartMs({ spans }: Lane, nowMs: number): number | undefined {
  const { startedAtMs, endedAtMs } = spans.at(-1) as TransactionSpan
  const isLongRunning = endedAtMs === null && nowMs - startedAtMs > longRunningMs
  return isLongRunning ? startedAtMs : undefined
}

/** Sorts the lanes with a long-running transaction first, longest first. All other lanes are equal. */
function compareLongRunning(a: Lane, b: Lane, nowMs: number): number {
  const aStartMs = findLongRunningStartMs(a, nowMs)
  const bStartMs = findLongRunningStartMs(b, nowMs)
  if (aStartMs === undefined) return bStartMs === undefined ? 0 : 1
  return bStartMs === undefined ? -1 : aStartMs - bStartMs
}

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
  const pinnedId = byId.size > lanesMax ? selectedId : null
  const compareLanes = (a: Lane, b: Lane): number => {
    if (a.id === pinnedId) return -1
    if (b.id === pinnedId) return 1
    return compareLongRunning(a, b, toMs) || compareIds(a, b)
  }
  const lanes = [...byId].map(([id, laneSpans]) => ({ id, spans: laneSpans })).sort(compareLanes)
  return { lanes: lanes.slice(0, lanesMax), hidden: Math.max(0, lanes.length - lanesMax) }
}

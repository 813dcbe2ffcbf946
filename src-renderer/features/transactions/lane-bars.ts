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

export function layoutLaneBars(spans: readonly TransactionSpan[], { fromMs, toMs }: TimeRange, widthPx: number): LaneBar[] {
  const xOf = (atMs: number) => ((Math.min(Math.max(atMs, fromMs), toMs) - fromMs) / (toMs - fromMs)) * widthPx
  const bars: LaneBar[] = []
  for (const span of spans) {
    const endMs = span.endedAtMs ?? toMs
    if (endMs < fromMs || span.startedAtMs > toMs) continue
    const leftPx = Math.min(xOf(span.startedAtMs), widthPx - barMinPx)
    const bar = { spans: [span], leftPx, widthPx: Math.max(xOf(endMs) - leftPx, barMinPx), outcome: span.outcome }
    const before = bars.at(-1)
    if (before !== undefined && leftPx < before.leftPx + before.widthPx + gapMinPx) bars[bars.length - 1] = mergeBars(before, bar)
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

/** The most transactional ids to show. */
const lanesMax = 12
/** A transaction that is open for longer than this noticeably delays consumers. */
const longMs = 5_000

/**
 * Builds a lane per active transactional id: the selected one first, then those with a long-running transaction (longest first), then the
 * rest by name. With many ids, sorting by time would reorder them constantly.
 */
export function buildLanes(
  spans: readonly TransactionSpan[],
  { fromMs, toMs }: TimeRange,
  selectedId: string | null,
): { readonly lanes: readonly Lane[]; readonly hidden: number } {
  const visible = spans.filter(span => (span.endedAtMs === null || span.endedAtMs >= fromMs) && span.startedAtMs <= toMs)
  const byId = groupedBy(visible, span => span.transactionalId)
  const openSince = ({ spans: own }: Lane): number => {
    const last = own.at(-1) as TransactionSpan
    return last.endedAtMs === null && toMs - last.startedAtMs > longMs ? last.startedAtMs : Number.POSITIVE_INFINITY
  }
  const lanes = [...byId]
    .map(([id, own]) => ({ id, spans: own }))
    .map(lane => ({ lane, sinceMs: lane.id === selectedId && byId.size > lanesMax ? 0 : openSince(lane) }))
    .sort((a, b) => (a.sinceMs === b.sinceMs ? (a.lane.id < b.lane.id ? -1 : 1) : a.sinceMs - b.sinceMs))
    .map(it => it.lane)
  return { lanes: lanes.slice(0, lanesMax), hidden: Math.max(0, lanes.length - lanesMax) }
}

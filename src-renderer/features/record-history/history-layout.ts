import type { GroupHistory, HistoryEvent, RecordHistory } from '../../../src-main/contract/views/record-history.ts'
import type { TimeRange } from '../../charts/series.ts'

/** Whether the group has yet to commit a record that it can still get. */
export const isWaiting = ({ outcome }: GroupHistory): boolean => outcome === 'pending' || outcome.startsWith('stuck')

/** Whether the history is expected to change soon. */
export function isUnsettled({ outcome, groups, position }: RecordHistory): boolean {
  if (['open-transaction', 'behind-transaction', 'not-found', 'unknown'].includes(outcome)) return true
  const offset = position?.offset ?? 0
  return outcome === 'visible' && groups.some(it => isWaiting(it) || isAhead(offset, it))
}

/** Whether the record is still ahead of the group, which can then skip it. Otherwise the group can replay it. */
export function isAhead(offset: number, { outcome, committedOffset }: GroupHistory): boolean {
  if (committedOffset !== null) return committedOffset <= offset && outcome !== 'skipped'
  return outcome !== 'started-after' && outcome !== 'skipped' && outcome !== 'unknown'
}

const isRemoval = ({ kind }: HistoryEvent, { outcome }: RecordHistory): boolean =>
  kind === outcome && (kind === 'deleted' || kind === 'compacted' || kind === 'lost')

interface HistoryLayout {
  readonly range: TimeRange
  /** When the record was produced or, if that is unknown, its timestamp. Null if neither is known. */
  readonly start: { readonly atMs: number; readonly isObserved: boolean } | null
  /** The time for which the record is known to have been in the log. */
  readonly inLog: TimeRange | null
}

/** Returns null if no time is known. The axis ends at the last event, unless something is still waiting. */
export function layOutHistory(history: RecordHistory): HistoryLayout | null {
  const { events, groups, consumers = [], row, asOfMs } = history
  const producedMs = events.find(it => it.kind === 'produced')?.time?.toMs
  const timestampMs = row !== null && row.timestampMs > 0 && row.timestampMs <= asOfMs ? row.timestampMs : undefined
  const atMs = producedMs ?? timestampMs
  const consumerEvents = [...groups, ...consumers].flatMap(it => it.events)
  const times = [...events, ...consumerEvents].flatMap(({ time }) => (time ? [time.fromMs, time.toMs] : []))
  if (atMs !== undefined) times.push(atMs)
  if (times.length === 0) return null
  if (history.outcome.endsWith('transaction') || groups.some(isWaiting)) times.push(asOfMs)
  const firstMs = Math.min(...times)
  const lastMs = Math.max(...times)
  const marginMs = Math.max(5, (lastMs - firstMs) / 20)
  const range = { fromMs: firstMs - marginMs, toMs: lastMs + marginMs }
  const untilMs = row === null ? events.find(it => isRemoval(it, history))?.time?.fromMs : Math.min(asOfMs, range.toMs)
  return {
    range,
    start: atMs === undefined ? null : { atMs, isObserved: producedMs !== undefined },
    inLog: atMs === undefined || untilMs === undefined || untilMs < atMs ? null : { fromMs: atMs, toMs: untilMs },
  }
}

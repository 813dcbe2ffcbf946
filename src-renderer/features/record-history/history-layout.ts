import type { GroupHistory, HistoryEvent, RecordHistory } from '../../../src-main/contract/views/record-history.ts'
import type { TimeRange } from '../../charts/series.ts'

/**
 * Interprets the history of one record: when it was produced, which groups have committed it, and whether it was removed. The
 * history and each of its groups have an `outcome`, such as `visible` or `pending`. The layout is the time range of the history's chart.
 */

/** Whether the group has yet to commit a record that it can still get. */
export const isWaiting = ({ outcome }: GroupHistory): boolean => outcome === 'pending' || outcome.startsWith('stuck')

/** Whether the history is expected to change soon. */
export function isUnsettled({ outcome, groups, position }: RecordHistory): boolean {
  if (['open-transaction', 'behind-transaction', 'not-found', 'unknown'].includes(outcome)) return true
  const offset = position?.offset ?? 0
  return outcome === 'visible' && groups.some(group => isWaiting(group) || isAhead(offset, group))
}

/** Whether the group has not passed the record yet. If so, the user can make it skip the record; otherwise, replay it. */
export function isAhead(offset: number, { outcome, committedOffset }: GroupHistory): boolean {
  if (committedOffset !== null) return committedOffset <= offset && outcome !== 'skipped'
  return outcome !== 'started-after' && outcome !== 'skipped' && outcome !== 'unknown'
}

/** Whether this is the event that removed the record from the log. */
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
  const start = findStart(history)
  const range = findAxisRange(history, start?.atMs)
  if (range === null) return null
  const untilMs = findLastTimeInLog(history, range)
  if (start === null || untilMs === undefined || untilMs < start.atMs) return { range, start, inLog: null }
  return { range, start, inLog: { fromMs: start.atMs, toMs: untilMs } }
}

function findStart({ events, row, asOfMs }: RecordHistory): HistoryLayout['start'] {
  const producedMs = events.find(({ kind }) => kind === 'produced')?.time?.toMs
  if (producedMs !== undefined) return { atMs: producedMs, isObserved: true }
  const hasPlausibleTimestamp = row !== null && row.timestampMs > 0 && row.timestampMs <= asOfMs
  return hasPlausibleTimestamp ? { atMs: row.timestampMs, isObserved: false } : null
}

const minMarginMs = 5
/** The margin on each side is one twentieth of the range. */
const marginDivisor = 20

/** Returns the range of all known times, with a margin. */
function findAxisRange(history: RecordHistory, startMs: number | undefined): TimeRange | null {
  const { events, groups, consumers = [], outcome, asOfMs } = history
  const consumerEvents = [...groups, ...consumers].flatMap(consumer => consumer.events)
  const times = [...events, ...consumerEvents].flatMap(({ time }) => (time ? [time.fromMs, time.toMs] : []))
  if (startMs !== undefined) times.push(startMs)
  if (times.length === 0) return null
  const waitsForTransaction = outcome.endsWith('transaction')
  if (waitsForTransaction || groups.some(isWaiting)) times.push(asOfMs)
  const firstMs = Math.min(...times)
  const lastMs = Math.max(...times)
  const marginMs = Math.max(minMarginMs, (lastMs - firstMs) / marginDivisor)
  return { fromMs: firstMs - marginMs, toMs: lastMs + marginMs }
}

/** Returns undefined if the record was removed at an unknown time. */
function findLastTimeInLog(history: RecordHistory, range: TimeRange): number | undefined {
  const isStillInLog = history.row !== null
  if (isStillInLog) return Math.min(history.asOfMs, range.toMs)
  return history.events.find(event => isRemoval(event, history))?.time?.fromMs
}

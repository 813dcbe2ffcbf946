// Interprets the history of one record: when it was produced, and what each consumer group did with it, as of the time `asOfMs`.
// The record and each group have an `outcome`, such as `visible` (in the log and readable) or `pending`. `row` is the record itself, or
// null if it is not in the log. This file decides whether the history may still change, and computes the time ranges for its chart.
import type { GroupHistory, HistoryEvent, RecordHistory } from '../../../src-main/contract/views/record-history.ts'
import type { TimeRange } from '../../charts/series.ts'

/** Whether the group has yet to commit a record that it can still get. */
export const hasYetToCommit = ({ outcome }: GroupHistory): boolean => outcome === 'pending' || outcome.startsWith('stuck')

/** Whether the history is expected to change soon. */
export function mayChangeSoon({ outcome, groups, position }: RecordHistory): boolean {
  if (waitsForTransaction(outcome) || outcome === 'not-found' || outcome === 'unknown') return true
  const offset = position?.offset ?? 0
  return outcome === 'visible' && groups.some(group => hasYetToCommit(group) || isRecordAhead(offset, group))
}

/** Whether the record is in an open transaction, or comes after the start of one. Consumers with read_committed cannot fetch it yet. */
const waitsForTransaction = (outcome: RecordHistory['outcome']): boolean =>
  outcome === 'open-transaction' || outcome === 'behind-transaction'

/** Whether the group has not passed the record yet. If so, the user can make it skip the record; otherwise, replay it. */
export function isRecordAhead(offset: number, { outcome, committedOffset }: GroupHistory): boolean {
  // A group that skipped the record has passed it, even if it has not committed a later offset yet.
  if (outcome === 'skipped') return false
  if (committedOffset !== null) return committedOffset <= offset
  // Without a committed offset, the record counts as ahead, unless the group started after it or nothing is known.
  return outcome !== 'started-after' && outcome !== 'unknown'
}

/** Whether this event removed the record from the log. It must match the outcome, since a `lost` event may be about an earlier record. */
const isRemoval = ({ kind }: HistoryEvent, { outcome }: RecordHistory): boolean =>
  kind === outcome && (kind === 'deleted' || kind === 'compacted' || kind === 'lost')

interface HistoryLayout {
  readonly range: TimeRange
  /** When a broker was observed to append the record (`isObserved`), or else its timestamp. Null if neither is known. */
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
  const { events, groups, consumers, outcome, asOfMs } = history
  const consumerEvents = [...groups, ...consumers].flatMap(consumer => consumer.events)
  const times = [...events, ...consumerEvents].flatMap(({ time }) => (time ? [time.fromMs, time.toMs] : []))
  if (startMs !== undefined) times.push(startMs)
  if (times.length === 0) return null
  if (waitsForTransaction(outcome) || groups.some(hasYetToCommit)) times.push(asOfMs)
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

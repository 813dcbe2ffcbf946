import { dayMs, hourMs, minuteMs } from '../../../../src-main/shared/time/time-units.ts'
import type { TopicStart } from '../../../navigation/topic-address.ts'
import { parseEndTime, parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import { type OffsetChoice, offsetText } from '../../../../src-main/shared/text/offset-text.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { formatDay } from './calendar-days.ts'
import type { RecordStart } from '../reading/read-context.ts'
import { texts } from '../texts.ts'

const words = texts.toolbar

export type StartKind = keyof typeof words.starts

export const isStartKind = (text: string | undefined): text is StartKind => Object.hasOwn(words.starts, text ?? '')

export interface StartChoice {
  readonly kind: StartKind
  /** An offset for all partitions, or one for each. */
  readonly offset: OffsetChoice
  readonly timestampMs: number | null
  readonly untilMs: number | null
  /** The texts that a saved view keeps instead of these timestamps, so that `-6h` stays relative. */
  readonly typedTimes?: Readonly<Record<number, string>>
  readonly record: { readonly partition: number; readonly offset: number } | null
}

export const initialChoice = (at: TopicStart | undefined): StartChoice => ({
  kind: at === undefined ? 'newest' : at.kind,
  offset: { kind: 'offset', offset: 0 },
  timestampMs: at?.kind === 'time' ? at.timestampMs : null,
  untilMs: null,
  record: at?.kind === 'record' ? at : null,
})

type Times = Pick<StartChoice, 'kind' | 'timestampMs' | 'untilMs'>

interface TypedTimes {
  readonly from: string
  readonly until: string
}

/** The position for a typed start and end. Either may be empty. */
export function choiceOfTimes(typed: TypedTimes, timeZone: string, nowMs: number): Times | { readonly problem: string } {
  const from = typed.from.trim() === '' ? undefined : parseTime(typed.from, { timeZone, nowMs })
  const until = typed.until.trim() === '' ? undefined : parseEndTime(typed.until, { timeZone, nowMs }, typed.from)
  if (from === undefined && until === undefined) return { problem: words.noTime }
  if ((from !== undefined && 'problem' in from) || (until !== undefined && 'problem' in until)) return { problem: words.badTime }
  const timestampMs = from?.timestampMs ?? 0
  if (until === undefined) return { kind: 'time', timestampMs, untilMs: null }
  return until.timestampMs > timestampMs
    ? { kind: 'between', timestampMs, untilMs: until.timestampMs }
    : { problem: words.untilBeforeFrom }
}

/** The text on the button of the position. */
export function positionText({ kind, offset, timestampMs, untilMs, record }: StartChoice, zone: string, nowMs: number): string {
  if (kind === 'record' && record !== null) return words.around(record.partition, record.offset)
  if (kind === 'offset') return offset.kind === 'offset' ? words.fromOffset(offset.offset) : words.fromOffsets(offsetText(offset))
  if (kind === 'time' && timestampMs !== null) return words.fromTime(formatMoment(timestampMs, zone, nowMs))
  if (kind !== 'between' || timestampMs === null || untilMs === null) return words.starts[kind]
  return timestampMs === 0 ? words.untilTime(formatMoment(untilMs, zone, nowMs)) : formatRange(timestampMs, untilMs, zone, nowMs)
}

/** Omits the date if it is that of `besideMs`. */
function formatMoment(ms: number, zone: string, besideMs: number, hasMilliseconds = false): string {
  const text = formatTime(ms, zone, formatDay(ms, zone) === formatDay(besideMs, zone) ? 'time' : 'full')
  return hasMilliseconds ? text : text.slice(0, -'.000'.length)
}

/** As short as the range allows: dates for whole days, minutes across days, and milliseconds only for a range of a few seconds. */
export function formatRange(fromMs: number, untilMs: number, zone: string, nowMs: number): string {
  const firstDay = formatDay(fromMs, zone)
  const lastDay = formatDay(untilMs - 1, zone)
  const isWholeDays = [fromMs, untilMs].every(ms => formatTime(ms, zone, 'time') === '00:00:00.000')
  if (isWholeDays) return firstDay === lastDay ? firstDay : words.range(firstDay, lastDay)
  const minute = (ms: number) => formatTime(ms, zone).slice(0, -':00.000'.length)
  if (firstDay !== lastDay) return words.range(minute(fromMs), minute(untilMs))
  const needsMilliseconds = untilMs - fromMs < 10_000 && (fromMs % 1_000 !== 0 || untilMs % 1_000 !== 0)
  return words.range(
    formatMoment(fromMs, zone, nowMs, needsMilliseconds),
    formatMoment(untilMs, zone, untilMs, needsMilliseconds),
  )
}

/** The time range to highlight in the histogram, or null. */
export function chosenSpan(
  choice: StartChoice,
  range: { readonly start?: RecordStart; readonly untilMs?: number | null },
): { readonly fromMs: number; readonly untilMs: number } | null {
  if (range.start?.kind !== 'time' || choice.kind === 'time') return null
  return { fromMs: range.start.timestampMs, untilMs: range.untilMs ?? Number.POSITIVE_INFINITY }
}

const lastMs = { 'last-15m': 15 * minuteMs, 'last-1h': hourMs, 'last-1d': dayMs }

/** The range to read, or null while a value is missing. */
export function resolveRange(
  choice: StartChoice,
  nowMs: number,
): { readonly start: RecordStart; readonly untilMs: number | null } | null {
  switch (choice.kind) {
    case 'newest':
    case 'live':
      return { start: { kind: 'newest' }, untilMs: null }
    case 'oldest':
      return { start: { kind: 'oldest' }, untilMs: null }
    case 'offset':
      return { start: choice.offset, untilMs: null }
    case 'time':
      return choice.timestampMs === null ? null : { start: { kind: 'time', timestampMs: choice.timestampMs }, untilMs: null }
    case 'between':
      if (choice.timestampMs === null || choice.untilMs === null || choice.untilMs <= choice.timestampMs) return null
      return { start: { kind: 'time', timestampMs: choice.timestampMs }, untilMs: choice.untilMs }
    case 'record':
      return choice.record === null ? null : { start: { kind: 'offset', offset: choice.record.offset }, untilMs: null }
    default:
      return { start: { kind: 'time', timestampMs: nowMs - lastMs[choice.kind] }, untilMs: null }
  }
}

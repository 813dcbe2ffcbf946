// Where the Messages view starts reading, as the user chose it in the toolbar. This file parses that choice, formats it, and
// resolves it to a range to read. Example: `last-1h` at 15:00 resolves to a start at the time 14:00, with no end.
import type { TopicStart } from '../../../navigation/topic-address.ts'
import { messagesPresetsMs } from '../../../navigation/route-range.ts'
import { hasEndOffsets, type OffsetChoice, offsetText } from '../../../../src-main/shared/text/offset-text.ts'
import { describeRange, openStartMs, parseTimes, type TypedTimes } from '../../../common/time/range-text.ts'
import type { RecordStart } from '../reading/read-context.ts'
import { texts } from '../texts.ts'

const words = texts.toolbar

export type StartKind = keyof typeof words.starts

export const isStartKind = (text: string | undefined): text is StartKind => Object.hasOwn(words.starts, text ?? '')

/** `kind` determines which of the other fields apply. The rest keep their values from earlier choices. */
export interface StartChoice {
  readonly kind: StartKind
  /** An offset for all partitions, or one for each. */
  readonly offset: OffsetChoice
  /** The start of a time range. */
  readonly timestampMs: number | null
  readonly untilMs: number | null
  /** Maps `timestampMs` and `untilMs` to the relative times that the user typed, such as `-6h`. A saved view stores those texts. */
  readonly typedTimes?: Readonly<Record<number, string>>
  /** The record to jump to, for the kind `record`. */
  readonly record: { readonly partition: number; readonly offset: number; readonly orNext?: true } | null
  /** Whether a range of times or offsets is read from its end. For all records, `kind` says that. */
  readonly fromNewest?: boolean | undefined
}

/** False for all records, and for the two kinds that are a position among them. */
export const isRange = ({ kind }: StartChoice): boolean => !['newest', 'oldest', 'live', 'record'].includes(kind)

export const isChoiceFromNewest = (choice: StartChoice): boolean =>
  isRange(choice) ? choice.fromNewest === true : choice.kind === 'newest' || choice.kind === 'live'

/** The same records, read from one of their ends. */
export const readFromEnd = (choice: StartChoice, { fromNewest }: { readonly fromNewest: boolean }): StartChoice =>
  isRange(choice) ? { ...choice, fromNewest } : { ...choice, kind: fromNewest ? 'newest' : 'oldest' }

/** A range with one end opens there, since that is what the user is looking for. Any other opens at the top of the list's order. */
export function openRange(choice: StartChoice, { isNewestFirst }: { readonly isNewestFirst: boolean }): StartChoice {
  const hasOnlyStart = choice.kind === 'time' || (choice.kind === 'offset' && !hasEndOffsets(choice.offset))
  const hasOnlyEnd = choice.kind === 'between' && choice.timestampMs === openStartMs
  return readFromEnd(choice, { fromNewest: hasOnlyEnd || (isNewestFirst && !hasOnlyStart) })
}

/** `urlStart` is the start position in the page's URL, if it has one. */
export const initialChoice = (urlStart?: TopicStart): StartChoice => ({
  kind: urlStart === undefined ? 'newest' : urlStart.kind,
  offset: { kind: 'offset', offset: 0 },
  timestampMs: urlStart?.kind === 'time' ? urlStart.timestampMs : null,
  untilMs: null,
  record: urlStart?.kind === 'record' ? urlStart : null,
})

type Times = Pick<StartChoice, 'kind' | 'timestampMs' | 'untilMs'>

/** Parses a typed start and end into a choice. Either may be empty. */
export function parseTimeRange(typed: TypedTimes, timeZone: string, nowMs: number): Times | { readonly problem: string } {
  const range = parseTimes(typed, timeZone, nowMs)
  if ('problem' in range) return range
  return { kind: range.toMs === null ? 'time' : 'between', timestampMs: range.fromMs, untilMs: range.toMs }
}

/** Describes the choice for the menu's button, for example `From offset 1,200`. */
export function positionText({ kind, offset, timestampMs, untilMs, record }: StartChoice, zone: string, nowMs: number): string {
  if (kind === 'record' && record !== null) return words.around(record.partition, record.offset)
  if (kind === 'offset' && hasEndOffsets(offset)) return words.offsetRanges(offsetText(offset))
  if (kind === 'offset') return offset.kind === 'offset' ? words.fromOffset(offset.offset) : words.fromOffsets(offsetText(offset))
  if (kind === 'time' && timestampMs !== null) return describeRange({ fromMs: timestampMs, toMs: null }, zone, nowMs)
  const isTimeRange = kind === 'between' && timestampMs !== null && untilMs !== null
  return isTimeRange ? describeRange({ fromMs: timestampMs, toMs: untilMs }, zone, nowMs) : words.starts[kind]
}

/** The time range to highlight in the histogram: that of `between` or of a preset such as `last-1h`. Null for the other choices. */
export function findChosenTimeRange(
  choice: StartChoice,
  range: { readonly start?: RecordStart; readonly untilMs?: number | null },
): { readonly fromMs: number; readonly untilMs: number } | null {
  if (range.start?.kind !== 'time' || choice.kind === 'time') return null
  return { fromMs: range.start.timestampMs, untilMs: range.untilMs ?? Number.POSITIVE_INFINITY }
}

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
    case 'last-15m':
    case 'last-1h':
    case 'last-1d':
      return { start: { kind: 'time', timestampMs: nowMs - messagesPresetsMs[choice.kind] }, untilMs: null }
  }
}

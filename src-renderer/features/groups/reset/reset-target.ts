import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { parseDurationMs } from '../../../../src-main/shared/text/amounts.ts'
import { parseTime } from '../../../../src-main/shared/time/parse-time.ts'
import { parseBigInteger, parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from './texts.ts'
import { parseOffsetsCsv } from './offsets-csv.ts'

const words = texts.reset

type ResetTarget = InputOf<'groups.planReset'>['target']
export type TargetKind = ResetTarget['kind']

/** The result of parsing a reset target. `words` tells the user how the input was interpreted. */
export type ParsedTarget =
  | { readonly kind: 'target'; readonly target: ResetTarget; readonly words: string }
  | { readonly kind: 'error'; readonly message: string }
  | { readonly kind: 'nothing' }

export interface TargetContext {
  readonly timeZone: string
  readonly nowMs: number
  /** The group to reset. An offsets file may contain other groups too. */
  readonly group: string
}

const error = (message: string): ParsedTarget => ({ kind: 'error', message })

export function parseTarget(kind: TargetKind | null, text: string, context: TargetContext): ParsedTarget {
  if (kind === 'earliest') return { kind: 'target', target: { kind }, words: words.toEarliest }
  if (kind === 'latest') return { kind: 'target', target: { kind }, words: words.toLatest }
  const typed = text.trim()
  if (kind === null || typed === '') return { kind: 'nothing' }
  switch (kind) {
    case 'offset':
      return parseOffsetTarget(typed)
    case 'shift':
      return parseShiftTarget(typed)
    case 'duration':
      return parseDurationTarget(typed, context)
    case 'time':
      return parseTimeTarget(typed, context)
    case 'offsets': {
      const parsed = parseOffsetsCsv(text, context.group)
      if (parsed.kind === 'error') return error(parsed.message)
      const description = words.toOffsets(parsed.offsets.length, parsed.totalLine)
      return { kind: 'target', target: { kind, offsets: [...parsed.offsets] }, words: description }
    }
  }
}

function parseOffsetTarget(typed: string): ParsedTarget {
  const { value: offset, ambiguity } = parseWholeNumber(typed)
  if (offset === undefined) return error(ambiguity ?? words.badOffset)
  return { kind: 'target', target: { kind: 'offset', offset }, words: words.toOffset }
}

function parseShiftTarget(typed: string): ParsedTarget {
  const { value, ambiguity } = parseBigInteger(typed)
  if (value === undefined) return error(ambiguity ?? words.badShift)
  const by = Number(value)
  if (!Number.isSafeInteger(by)) return error(words.shiftTooFar)
  return { kind: 'target', target: { kind: 'shift', by }, words: words.toShift(by) }
}

/** 100 years. */
const durationMaxMs = 3_155_760_000_000

function parseDurationTarget(typed: string, { nowMs, timeZone }: TargetContext): ParsedTarget {
  const { value: beforeMs, ambiguity } = parseDurationMs(typed.replace(/^[-−]\s*/, ''))
  if (beforeMs === undefined || beforeMs < 0) return error(ambiguity ?? words.badDuration)
  if (beforeMs > durationMaxMs) return error(words.durationTooLong)
  const time = formatTime(Math.max(0, nowMs - beforeMs), timeZone).slice(0, 19)
  return { kind: 'target', target: { kind: 'duration', beforeMs }, words: words.toDuration(beforeMs, time) }
}

function parseTimeTarget(typed: string, context: TargetContext): ParsedTarget {
  const parsed = parseTime(typed, context)
  if ('problem' in parsed) return error(`${parsed.problem.charAt(0).toUpperCase()}${parsed.problem.slice(1)}.`)
  const { timestampMs, note } = parsed
  const localTime = `${formatTime(timestampMs, context.timeZone)} ${context.timeZone}`
  const utcTime = formatTime(timestampMs, 'UTC', 'iso')
  const description = note === null ? `${localTime}, ${utcTime}` : `${localTime}, ${utcTime} (${note})`
  return { kind: 'target', target: { kind: 'time', timestampMs }, words: description }
}

// Parses where the user wants to reset a group's offsets to. The user picks a kind, such as `time` or `shift`, and types its value.
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { parseDurationMs } from '../../../../src-main/shared/text/amounts.ts'
import { parseFrom } from '../../../../src-main/shared/time/pasted-time.ts'
import { parseBigInteger, parseWholeNumber } from '../../../../src-main/shared/text/typed-number.ts'
import { formatTime } from '../../../widgets/display/time.ts'
import { texts } from './texts.ts'
import { parseOffsetsCsv } from './offsets-csv.ts'

const resetTexts = texts.reset

type ResetTarget = InputOf<'groups.planReset'>['target']
export type TargetKind = ResetTarget['kind']

/** The result of parsing a reset target. `words` tells the user how the input was interpreted. `nothing` is empty input. */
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

const toError = (message: string): ParsedTarget => ({ kind: 'error', message })

export function parseTarget(kind: TargetKind | null, text: string, context: TargetContext): ParsedTarget {
  if (kind === 'earliest') return { kind: 'target', target: { kind }, words: resetTexts.toEarliest }
  if (kind === 'latest') return { kind: 'target', target: { kind }, words: resetTexts.toLatest }
  const input = text.trim()
  if (kind === null || input === '') return { kind: 'nothing' }
  switch (kind) {
    case 'offset':
      return parseOffsetTarget(input)
    case 'shift':
      return parseShiftTarget(input)
    case 'duration':
      return parseDurationTarget(input, context)
    case 'time':
    case 'committed-at':
      return parseTimeTarget(kind, input, context)
    case 'offsets': {
      const parsed = parseOffsetsCsv(text, context.group)
      if (parsed.kind === 'error') return toError(parsed.message)
      const { totalLine: ignoredSumLineNumber } = parsed
      const description = resetTexts.toOffsets(parsed.offsets.length, ignoredSumLineNumber)
      return { kind: 'target', target: { kind, offsets: [...parsed.offsets] }, words: description }
    }
  }
}

function parseOffsetTarget(input: string): ParsedTarget {
  const { value: offset, ambiguity } = parseWholeNumber(input)
  if (offset === undefined) return toError(ambiguity ?? resetTexts.badOffset)
  return { kind: 'target', target: { kind: 'offset', offset }, words: resetTexts.toOffset }
}

function parseShiftTarget(input: string): ParsedTarget {
  const { value, ambiguity } = parseBigInteger(input)
  if (value === undefined) return toError(ambiguity ?? resetTexts.badShift)
  const by = Number(value)
  if (!Number.isSafeInteger(by)) return toError(resetTexts.shiftTooFar)
  return { kind: 'target', target: { kind: 'shift', by }, words: resetTexts.toShift(by) }
}

/** A time is shown without its milliseconds. */
const dateTimeChars = 'YYYY-MM-DD hh:mm:ss'.length
/** 100 years. */
const durationMaxMs = 3_155_760_000_000

/** Parses how far to go back, such as `15m`. A leading minus is ignored, because `-15m` means the same. */
function parseDurationTarget(input: string, { nowMs, timeZone }: TargetContext): ParsedTarget {
  const { value: beforeMs, ambiguity } = parseDurationMs(input.replace(/^[-−]\s*/, ''))
  if (beforeMs === undefined || beforeMs < 0) return toError(ambiguity ?? resetTexts.badDuration)
  if (beforeMs > durationMaxMs) return toError(resetTexts.durationTooLong)
  const time = formatTime(Math.max(0, nowMs - beforeMs), timeZone).slice(0, dateTimeChars)
  return { kind: 'target', target: { kind: 'duration', beforeMs }, words: resetTexts.toDuration(beforeMs, time) }
}

function parseTimeTarget(kind: 'time' | 'committed-at', input: string, context: TargetContext): ParsedTarget {
  const parsed = parseFrom(input, context)
  if ('problem' in parsed) return toError(`${parsed.problem.charAt(0).toUpperCase()}${parsed.problem.slice(1)}.`)
  const { timestampMs, note } = parsed
  const localTime = `${formatTime(timestampMs, context.timeZone)} ${context.timeZone}`
  const utcTime = formatTime(timestampMs, 'UTC', 'iso')
  const description = note === null ? `${localTime}, ${utcTime}` : `${localTime}, ${utcTime} (${note})`
  return { kind: 'target', target: { kind, timestampMs }, words: description }
}

// Recognizes a value as a time, and chooses how to replace it. A time may be a number whose unit is in the schema, a text such as
// `2026-03-09`, or a number whose unit has to be guessed. Each function returns undefined for a value that it does not handle.
// `Original` is the value to mask. Its `type` is `text`, `number`, `hex`, or the time unit from its schema. Its `domain` is the group of
// fields that it belongs to, in which equal values get equal pseudonyms.
// Users join masked data with that of earlier runs, so a change to this file must never alter a result.
import { replaceDateText } from './date-text.ts'
import { guessUnit, scrambleTime, shiftTime } from './dates.ts'
import { isTimeUnit } from './domain.ts'
import { mustKeepPartition, type Original } from './pick-candidate.ts'

const epochMillisDigits = 13

/**
 * An event time, such as `createdAt`, is shifted by `shiftDays`, which keeps the order of events. For any other time, such as a birthday,
 * `shiftDays` is 0, and the time is scrambled: it becomes an unrelated time nearby.
 */
export function replaceTime(original: Original): string | undefined {
  const { text, type, secretKey } = original
  const shifted = shiftNumericTime(original)
  if (shifted !== undefined) return shifted
  if (isTimeUnit(type)) return scrambleTime(text, type, secretKey)
  return replaceFormattedTime(original) ?? scrambleTimeOfUnknownUnit(original)
}

/** Shifts a number whose schema says that it is a time, or whose field has the name of an event time. */
function shiftNumericTime({ text, type, domain, shiftDays }: Original): string | undefined {
  if (shiftDays === 0) return undefined
  if (isTimeUnit(type)) return shiftTime(text, type, shiftDays)
  const isNamedLikeEventTime = domain.eventTimes === 'by name'
  const unit = isNamedLikeEventTime ? guessUnit(text) : undefined
  return unit && shiftTime(text, unit, shiftDays)
}

/** Handles a time such as `2026-03-09`. A number such as 20260309 only counts in a field that is known to hold dates. */
function replaceFormattedTime({ text, type, domain, secretKey, shiftDays }: Original): string | undefined {
  const isDateField = domain.kind === 'date'
  return type === 'text' || isDateField ? replaceDateText(text, secretKey, isDateField, shiftDays) : undefined
}

function scrambleTimeOfUnknownUnit({ text, domain, secretKey, partitionFilter }: Original): string | undefined {
  // Whatever its field is called, a number such as 1773014400000 is most likely a time in milliseconds.
  const looksLikeMillis = text.length === epochMillisDigits && text.startsWith('1')
  // A record key is an exception. Its pseudonym must hash to the same partition, which a scrambled time would not.
  const mayBeRecordKey = mustKeepPartition(partitionFilter)
  const isTime = domain.kind === 'date' || (looksLikeMillis && !mayBeRecordKey)
  const unit = isTime ? guessUnit(text) : undefined
  return unit && scrambleTime(text, unit, secretKey)
}

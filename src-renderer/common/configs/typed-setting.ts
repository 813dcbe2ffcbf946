// Converts between what a user types for a config property and the value that Kafka expects. The end of the property's name
// decides the unit: `7 days` for `retention.ms` becomes `604800000`.
// Input is ambiguous if a separator could mark either thousands or decimals, as in `1.500`. It is then reported as a problem.
import { parseDurationMs, parseSizeBytes } from '../../../src-main/shared/text/amounts.ts'
import { parseBigInteger, parseDecimal, type ParsedNumber } from '../../../src-main/shared/text/typed-number.ts'
import { texts } from '../texts.ts'
import { readableValue } from './config-value-text.ts'

const problemTexts = texts.typed

export type TypedSetting = { readonly value: string } | { readonly problem: string; readonly isAmbiguous?: true }

const longMax = '9223372036854775807'

/**
 * Converts user input into the value that Kafka expects: `7 days`, `1 day 12 h`, `1.5 GiB`, `50%`, `forever`, or a plain number. The
 * inverse of `readableValue`.
 */
export function typedSetting(name: string, text: string): TypedSetting {
  const input = text.trim().toLowerCase().replace(/\s+/g, ' ')
  if (name.endsWith('.ratio')) return parseRatio(input)
  if (input === 'forever' || input === 'no limit') {
    // Retention properties use -1 for "unlimited". The others get the largest value of a Java long.
    const isRetention = /(^|\.)retention\./.test(name)
    return { value: isRetention ? '-1' : longMax }
  }
  return name.endsWith('.bytes')
    ? toSetting(parsePlainNumber(input) ?? parseSizeBytes(input), problemTexts.size)
    : toSetting(parsePlainNumber(input) ?? parseDurationMs(input), problemTexts.duration)
}

/** Returns undefined unless the input is a number without a unit. An ambiguous number counts too. */
function parsePlainNumber(input: string): ParsedNumber<number | bigint> | undefined {
  const parsed = parseBigInteger(input)
  return parsed.value === undefined && parsed.ambiguity === undefined ? undefined : parsed
}

/** A `ParsedNumber` has a `value` if the input is valid, a message in `ambiguity` if it is ambiguous, and neither if it is invalid. */
function toSetting({ value, ambiguity }: ParsedNumber<number | bigint>, invalidMessage: string): TypedSetting {
  if (value !== undefined) return { value: String(value) }
  return ambiguity === undefined ? { problem: invalidMessage } : { problem: ambiguity, isAmbiguous: true }
}

/**
 * Returns the text for an input field. That is the readable form, such as `7 days`, if it converts back to exactly the same
 * value. Otherwise it is the raw value, so that saving the field doesn't round it.
 */
export function editableValue(name: string, value: string | null): string {
  const readable = readableValue(name, value)
  if (value === null) return readable
  const parsedSetting = typedSetting(name, readable)
  return 'value' in parsedSetting && parsedSetting.value === value ? readable : value
}

const nameWithUnit = /\.(ms|bytes|ratio)$/
/** The properties that are counts. Only these are parsed as integers, because elsewhere a comma may separate the items of a list. */
const countName = /\.(messages|records|requests|partitions|size)$/

function parseSetting(name: string, text: string): TypedSetting {
  if (nameWithUnit.test(name)) return typedSetting(name, text)
  return countName.test(name) ? toSetting(parseBigInteger(text), texts.rules.whole) : { value: text.trim() }
}

/** Like `typedSetting`, but for any property. Unparsable input, and values that are not amounts, are only trimmed. */
export function plainSetting(name: string, text: string): string {
  const parsedSetting = parseSetting(name, text)
  return 'value' in parsedSetting ? parsedSetting.value : text.trim()
}

/** Returns a message with both readings if the value has an ambiguous separator. */
export function findAmbiguity(name: string, text: string): string | undefined {
  const parsedSetting = parseSetting(name, text)
  return 'problem' in parsedSetting && parsedSetting.isAmbiguous === true ? parsedSetting.problem : undefined
}

/** Parses `0.5` or `50%`. No ratio is in the thousands, so a point is always a decimal point. */
function parseRatio(input: string): TypedSetting {
  const ratio = parseDecimal(input.replace(/%$/, ''), 'decimal')
  if (ratio.value === undefined || !input.endsWith('%')) return toSetting(ratio, problemTexts.ratio)
  // Rounding removes the floating-point error of the division.
  return { value: String(Number((ratio.value / 100).toPrecision(12))) }
}

const throttleBytesMin = 1_024
const invalidNumber: ParsedNumber = {}

/**
 * Parses `500 kB/s`, or a plain number of megabytes, into bytes per second. The value is null for empty input, which means no
 * limit. It is undefined for invalid input, which includes a rate below `throttleBytesMin`.
 */
export function parseThrottle(text: string): ParsedNumber<number | null> {
  if (text.trim() === '') return { value: null }
  const amount = text.trim().replace(/\/s$/, '')
  const lacksUnit = /\d$/.test(amount)
  // `.5` becomes `0.5 MB`.
  const size = lacksUnit ? `${amount.replace(/^[.,]/, '0.')} MB` : amount
  const bytes = parseSizeBytes(size)
  const isTooLow = bytes.value !== undefined && bytes.value < throttleBytesMin
  return isTooLow ? invalidNumber : bytes
}

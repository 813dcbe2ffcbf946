// Parses the numbers that people type into forms, queries and commands. Depending on the country, a comma or a point may group digits or
// start a fraction. If a text such as `1,500` is valid both ways, the result is a message that asks the user to be explicit.

/** Has `value` for a valid number, `ambiguity` for an ambiguous one, and neither for invalid text. */
export interface ParsedNumber<Value = number> {
  readonly value?: Value
  /** A message with both readings. */
  readonly ambiguity?: string
}

/**
 * What a point means in a text such as `3.650`. With `may-group`, which forms use, the text is ambiguous: it may be 3650.
 * With `decimal`, it is 3.65. Commands and queries use that rule, because scripts rely on it.
 */
export type PointRule = 'may-group' | 'decimal'

/** `1,234,567`: one to three digits, and then groups of three. All groups have the same separator. */
const groupedDigits = String.raw`[1-9]\d{0,2}(?<separator>[,._'’\s])\d{3}(?:\k<separator>\d{3})*`
/** `.5` or `,5`, but not with the character that separates the groups. */
const fractionAfterGroups = String.raw`(?!\k<separator>)[.,](?<fraction>\d+)`
/** `1,234`, `1,234.5` or `1.234,5`. */
const groupedNumber = new RegExp(`^(?<whole>${groupedDigits})(?:${fractionAfterGroups})?$`)
/** `1234`, `1.5`, `1,5` or `.5`. The lookahead rejects empty text. */
const ungroupedNumber = /^(?=.)(?<whole>\d*)(?:[.,](?<fraction>\d+))?$/

/** Reads the text with one of the two patterns, and returns it in JavaScript's notation, such as `1234.5`. */
function readWith(pattern: RegExp, text: string): string | undefined {
  const groups = pattern.exec(text)?.groups
  if (groups === undefined) return undefined
  const digits = (groups['whole'] ?? '').replaceAll(/\D/g, '')
  return groups['fraction'] === undefined ? digits : `${digits}.${groups['fraction']}`
}

function describeAmbiguity(text: string, groupedReading: string, decimalReading: string): string {
  const shortDecimal = String(Number(decimalReading))
  // Exactly three decimals would be ambiguous again, so the message suggests `1.2340` for `1.234`, and `1.5` for `1.500`.
  const unambiguousDecimal = shortDecimal === decimalReading ? `${decimalReading}0` : shortDecimal
  return `“${text}” could mean ${groupedReading} or ${shortDecimal}. Write ${groupedReading} or ${unambiguousDecimal}.`
}

/** Parses a number that may have a fraction, such as `1.5`, `1,5` or `1,234.5`. It has no sign. */
export function parseDecimal(text: string, pointRule: PointRule = 'may-group'): ParsedNumber {
  const trimmedText = text.trim()
  const groupedReading = readWith(groupedNumber, trimmedText)
  const decimalReading = readWith(ungroupedNumber, trimmedText)
  if (decimalReading === undefined) return groupedReading === undefined ? {} : { value: Number(groupedReading) }
  const isDecimalByRule = pointRule === 'decimal' && trimmedText.includes('.')
  if (groupedReading === undefined || isDecimalByRule) return { value: Number(decimalReading) }
  return { ambiguity: describeAmbiguity(trimmedText, groupedReading, decimalReading) }
}

/** Separates an optional sign from the rest. We display negative amounts with the typographic minus. */
export function splitSign(text: string): { readonly isNegative: boolean; readonly unsigned: string } {
  const trimmedText = text.trim()
  return { isNegative: /^[-−]/.test(trimmedText), unsigned: trimmedText.replace(/^[-−+]\s*/, '') }
}

/** Parses an integer of any size and sign. `1,500` and `1.500` are clear, because 1.5 is not an integer. */
export function parseBigInteger(text: string): ParsedNumber<bigint> {
  const { isNegative, unsigned } = splitSign(text)
  // `2.000` is ambiguous, because both 2 and 2000 are integers.
  if (/^[1-9]\d{0,2}\.000$/.test(unsigned)) {
    const groupedReading = unsigned.replace('.', '')
    const decimalReading = unsigned
    return { ambiguity: describeAmbiguity(unsigned, groupedReading, decimalReading) }
  }
  const digits = readWith(groupedNumber, unsigned) ?? unsigned
  if (!/^\d+$/.test(digits)) return {}
  return { value: isNegative ? -BigInt(digits) : BigInt(digits) }
}

/** Parses an integer that may be negative. It is invalid beyond `Number.MAX_SAFE_INTEGER`. */
export function parseSafeInteger(text: string): ParsedNumber {
  const { value, ...failure } = parseBigInteger(text)
  return value !== undefined && Number.isSafeInteger(Number(value)) ? { value: Number(value) } : failure
}

/** Parses a non-negative integer, such as an offset. */
export const parseWholeNumber = (text: string): ParsedNumber => (splitSign(text).isNegative ? {} : parseSafeInteger(text))

/** Removes the commas from a number as we display it, such as `1,500`. Returns undefined for any other text. */
export const ungroupDigits = (text: string): string | undefined =>
  /^-?\d{1,3}(?:,\d{3})+(?:\.\d+)?$/.test(text) ? text.replaceAll(',', '') : undefined

const countSuffixes: Readonly<Record<string, number>> = { k: 1e3, M: 1e6, G: 1e9, T: 1e12 }

/** Like `parseDecimal`, but `1,204` is always 1204, because that is how the app displays counts and rates. */
const parseDisplayedNumber = (text: string): ParsedNumber => parseDecimal(ungroupDigits(text.trim()) ?? text)

/** Parses a number of records, which may be abbreviated as in `1.2 M`. */
export function parseCount(text: string): ParsedNumber {
  const trimmedText = text.trim()
  const factor = countSuffixes[trimmedText.slice(-1)]
  if (factor === undefined) return parseWholeNumber(trimmedText)
  const { value, ...failure } = parseDisplayedNumber(trimmedText.slice(0, -1))
  if (value === undefined) return failure
  // Rounding to 15 digits removes floating-point errors, which would make a whole number look like a fraction.
  const count = Number((value * factor).toPrecision(15))
  return Number.isSafeInteger(count) ? { value: count } : {}
}

/** Parses records per second, such as `0.5`, `1,204/s` or `20 records/s`. */
export const parseRecordRate = (text: string): ParsedNumber =>
  parseDisplayedNumber(text.trim().replace(/(?:records?)?(?:\/s)?$/, ''))

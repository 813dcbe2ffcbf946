// Statistics about the values of one field, such as `value.email`. Masking replaces private values with pseudonyms. Before that, a first
// pass over the topic, the *survey*, collects these statistics. They answer three questions:
// - Does the field look private?
// - Does it hold the same ids as another field? The two must then get the same pseudonyms, so that records can still be joined.
// - Is it a JSON object whose member names are data (a *map*), as in `{"ada": 3, "bob": 5}`?
import { quote } from '../../../formats/json/json-bytes.ts'
import { digitNine, digitZero, dot, hyphen, isDigitCode, letterF, letterN, letterT } from '../ascii.ts'
import { detachString } from '../detach-string.ts'
import { writeText } from '../formats/splices.ts'
import { isTimeUnit, type LeafType } from '../pseudonyms/domain.ts'
import { suggestsHex } from '../pseudonyms/hex-ids.ts'
import { DistinctSample, hashValue } from './distinct-sample.ts'
import type { PrivacySign } from './private-fields.ts'
import { findPrivacySignInValue } from './private-values.ts'

/** Scratch space for the UTF-8 of one value. */
const scratch = Buffer.allocUnsafeSlow(16_384)

/** The number of values that are listed for a field that looks safe to keep. */
export const safeValuesMax = 50
const examplesMax = 3
const exampleChars = 200
/** A number that exceeds the previous one by at most this much may come from a counter. */
const smallIncrementMax = 100
const utf8BytesPerCharMax = 3

/** The code for the JSON type of a field that has only been null so far. See `toJsonType` for the usual codes. */
export const noJsonType = 0
/** The code for a field that has had several JSON types. */
const mixedJsonTypes = -1

/** Identifies the JSON type of a value by a byte: `{`, `[`, `"`, `t` for both booleans, and `0` for all numbers. */
function toJsonType(firstByte: number): number {
  if (firstByte === letterF) return letterT
  // A number starts with a digit or a minus sign. Of the other first bytes, only the quote is that low in ASCII.
  const isNumber = firstByte <= digitNine && firstByte !== quote
  return isNumber ? digitZero : firstByte
}

/** The counts that are added up when the statistics of two fields are merged. */
const summedCounts = [
  'objects',
  'occurrences',
  'records',
  'values',
  'enumsAndBooleans',
  'lowEntropyValues',
  'privacyChecks',
  'hexLikeValues',
  'nonHexValues',
] as const

/** What the survey has seen in one field. */
export class SurveyedFieldStats {
  /** How often the field's value was a non-empty JSON object. */
  objects = 0
  /** The most members that one of these objects had. */
  membersMax = 0
  /** How many JSON objects had this field as a member. */
  occurrences = 0
  /** The type that the member had in those objects, as a code from `toJsonType`. Codes are only compared with each other. */
  jsonType = noJsonType

  /** How many records had a value in this field. */
  records = 0
  /** The sequence number of the last of those records, so that no record is counted twice. */
  lastRecord = -1
  /** The number of values, not counting booleans and enums. */
  values = 0
  enumsAndBooleans = 0
  /** The number of values that unrelated fields may well have in common: small numbers, decimals, times and one or two letters. */
  lowEntropyValues = 0
  /** Whether a schema limits the values, so that their pseudonyms must not be longer. */
  hasSchemaLimits = false
  /** How many texts suggest a hexadecimal field, as `3fa9` does. Only the topic's first records are counted. */
  hexLikeValues = 0
  /** How many of the other texts in those records have letters, as `AB123` does. */
  nonHexValues = 0
  /** Whether a schema declares this field. */
  isDeclared = false
  /** The hashes of some distinct values, up to `distinct.limit`. They show whether two fields have values in common. */
  readonly distinct = new DistinctSample()
  readonly examples: string[] = []
  /** The values that looked safe to keep unmasked. It holds up to `safeValuesMax` + 1, so that a caller can tell that there are more. */
  readonly safeValues = new Set<string>()
  /** The range of the numbers that values end in, such as 1044 in `C-1044`. */
  lowest = Infinity
  highest = -Infinity
  /** How often that number increased by at most `smallIncrementMax` from one value to the next. */
  smallIncrements = 0
  #lastNumber = Number.NaN
  /** How many of the checked values showed each sign of being private, such as the form of an email address. */
  readonly privacySigns = new Map<PrivacySign, number>()
  /** The number of checked values. */
  privacyChecks = 0
  /** The last checked value and its result, because consecutive values are often equal. */
  #lastChecked = ''
  #lastSign: PrivacySign | undefined

  /** Why keeping the values is a risk, such as `it repeats value.email`. The report shows it for a field that is kept. */
  warning: string | undefined

  /** Counts an object that has this member. `firstByte` is the first byte of the member's value in JSON. */
  addMember(firstByte: number): void {
    this.occurrences += 1
    const isNull = firstByte === letterN
    if (!isNull) this.#addJsonType(toJsonType(firstByte))
  }

  #addJsonType(type: number): void {
    this.jsonType = this.jsonType === noJsonType || this.jsonType === type ? type : mixedJsonTypes
  }

  /** Returns true if the sample of distinct values grew. */
  addValue(text: string, type: LeafType): boolean {
    const bytesMax = text.length * utf8BytesPerCharMax
    const bytes = bytesMax > scratch.length ? Buffer.allocUnsafe(bytesMax) : scratch
    const end = writeText(text, bytes, 0)
    return this.addBytes(bytes, 0, end, type, text.length)
  }

  /** Adds a value in UTF-8, which has `charCount` characters. Returns true if the sample of distinct values grew. */
  addBytes(bytes: Buffer, from: number, to: number, type: LeafType, charCount = to - from): boolean {
    this.values += 1
    if (hasLowEntropy(bytes, from, to, type, charCount)) this.lowEntropyValues += 1
    this.#trackTrailingNumber(bytes, from, to)
    return this.distinct.add(hashValue(bytes, from, to))
  }

  /** Updates the range of the numbers that values end in, and notes whether they count upwards. */
  #trackTrailingNumber(bytes: Buffer, from: number, to: number): void {
    // NaN if the value doesn't end in digits, which makes all comparisons below false.
    const number = readTrailingNumber(bytes, from, to)
    const step = number - this.#lastNumber
    if (step > 0 && step <= smallIncrementMax && !isDate(bytes, from, to)) this.smallIncrements += 1
    if (number < this.lowest) this.lowest = number
    if (number > this.highest) this.highest = number
    this.#lastNumber = number
  }

  addExample(text: string): void {
    if (this.examples.length === examplesMax) return
    const example = text.slice(0, exampleChars)
    if (!this.examples.includes(example)) this.examples.push(detachString(example))
  }

  addSafeValue(text: string): void {
    if (this.safeValues.size <= safeValuesMax) this.safeValues.add(detachString(text))
  }

  countHex(text: string): void {
    if (suggestsHex(text)) this.hexLikeValues += 1
    else if (/[a-z]/i.test(text)) this.nonHexValues += 1
  }

  /** Checks whether a value looks private. */
  checkPrivacy(text: string): void {
    this.privacyChecks += 1
    const sign = text === this.#lastChecked ? this.#lastSign : findPrivacySignInValue(text)
    this.#lastChecked = text
    this.#lastSign = sign
    if (sign !== undefined) this.privacySigns.set(sign, (this.privacySigns.get(sign) ?? 0) + 1)
  }

  /** Returns the first privacy sign that a large enough share of the checked values showed. */
  findPrivacySign(): PrivacySign | undefined {
    for (const [sign, count] of this.privacySigns) if (count > this.privacyChecks * (sign.matchingShareMin ?? 0)) return sign
    return undefined
  }

  /** Adds the statistics of another field. For example, `visits.ada` is merged into `visits.*` once `visits` turns out to be a map. */
  merge(other: SurveyedFieldStats): void {
    for (const name of summedCounts) this[name] += other[name]
    this.membersMax = Math.max(this.membersMax, other.membersMax)
    this.lowest = Math.min(this.lowest, other.lowest)
    this.highest = Math.max(this.highest, other.highest)
    this.hasSchemaLimits ||= other.hasSchemaLimits
    if (other.jsonType !== noJsonType) this.#addJsonType(other.jsonType)
    for (const [sign, count] of other.privacySigns) this.privacySigns.set(sign, (this.privacySigns.get(sign) ?? 0) + count)
    for (const example of other.examples) this.addExample(example)
    for (const value of other.safeValues) this.addSafeValue(value)
    if (other.distinct.limit < this.distinct.limit) this.distinct.shrink(other.distinct.limit)
    for (const hash of other.distinct.hashes) this.distinct.add(hash)
  }
}

const smallNumberCharsMax = 6
const shortTextCharsMax = 2

/** Whether two unrelated fields may well both have this value. */
function hasLowEntropy(bytes: Buffer, from: number, to: number, type: LeafType, charCount: number): boolean {
  if (type === 'number') return charCount <= smallNumberCharsMax || hasDecimalPoint(bytes, from, to)
  if (charCount <= shortTextCharsMax || isTimeUnit(type) || isDate(bytes, from, to)) return true
  // A number starts with a digit, a sign, a dot or a space, none of which comes after `9` in ASCII.
  const mayBeSmallNumber = charCount <= smallNumberCharsMax && (bytes[from] as number) <= digitNine
  return mayBeSmallNumber && !Number.isNaN(Number(bytes.toString('utf8', from, to)))
}

function hasDecimalPoint(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) if (bytes[at] === dot) return true
  return false
}

const yearChars = 'YYYY'.length
const yearAndMonthChars = 'YYYY-MM'.length

/** Whether a text starts like `2026-03-`. */
const isDate = (bytes: Buffer, from: number, to: number): boolean =>
  to - from > yearAndMonthChars &&
  bytes[from + yearChars] === hyphen &&
  bytes[from + yearAndMonthChars] === hyphen &&
  countTrailingDigits(bytes, from, from + yearChars) === yearChars

/** A double holds this many digits exactly. */
const exactDigitsMax = 15

/** Returns NaN if the text doesn't end in digits. */
function readTrailingNumber(bytes: Buffer, from: number, to: number): number {
  const start = to - countTrailingDigits(bytes, Math.max(from, to - exactDigitsMax), to)
  let number = 0
  for (let at = start; at < to; at += 1) number = number * 10 + (bytes[at] as number) - digitZero
  return start === to ? Number.NaN : number
}

function countTrailingDigits(bytes: Buffer, from: number, to: number): number {
  let at = to
  while (at > from && isDigitCode(bytes[at - 1] as number)) at -= 1
  return to - at
}

import { quote } from '../../../formats/json/json-bytes.ts'
import { digitNine, digitZero, dot, hyphen, isDigitCode, letterF, letterN, letterT } from '../ascii.ts'
import { detachString } from '../detach-string.ts'
import { writeText } from '../formats/splices.ts'
import { isTimeUnit, type LeafType } from '../pseudonyms/domain.ts'
import { suggestsHex } from '../pseudonyms/hex-ids.ts'
import { DistinctSample, hashValue } from './distinct-sample.ts'
import type { PrivacySign } from './private-fields.ts'
import { findSignInValue } from './private-values.ts'

/** Scratch space for the UTF-8 of one value. */
const encoded = Buffer.allocUnsafeSlow(16_384)

export const safeValuesMax = 50
const examplesMax = 3
const exampleChars = 200

/** The JSON type of a member that has only been null, or has had several types. Any other type is named by a byte that it starts with. */
export const noJsonType = 0
const mixedJsonTypes = -1

function toJsonType(firstByte: number): number {
  if (firstByte === letterF) return letterT
  const isNumber = firstByte <= digitNine && firstByte !== quote
  return isNumber ? digitZero : firstByte
}

/** The counts that are added up when two positions are merged. */
const summedCounts = [
  'objects',
  'occurrences',
  'records',
  'values',
  'choices',
  'commonplace',
  'judged',
  'hexHints',
  'hexVetoes',
] as const

/** What the passes over a topic have seen at one position. */
export class SurveyedFieldStats {
  /** The number of non-empty JSON objects here, and the most members that one of them had. */
  objects = 0
  membersMax = 0
  /** How many JSON objects had this member. */
  occurrences = 0
  jsonType = noJsonType

  /** How many records had a value here, and the number of the last one. */
  records = 0
  lastRecord = -1
  /** The number of booleans and enums is `choices`, and that of all other values is `values`. */
  values = 0
  choices = 0
  /** Values that two unrelated fields may well have in common: small numbers, decimals, times and one or two letters. */
  commonplace = 0
  isBounded = false
  /** Of the texts in the first records: how many suggest a hexadecimal field, and how many others have letters. */
  hexHints = 0
  hexVetoes = 0
  /** Whether a schema declares a value here. */
  isDeclared = false
  readonly distinct = new DistinctSample()
  readonly examples: string[] = []
  /** The values that looked safe when they were surveyed. One more than `safeValuesMax` shows that there are others. */
  readonly safeValues = new Set<string>()
  /** The range of the integers, or of the numbers that ids end in, and how often they increased by a small step. */
  lowest = Infinity
  highest = -Infinity
  smallSteps = 0
  #lastNumber = Number.NaN
  /** Of the `judged` values, how many showed each sign of being private. */
  readonly signs = new Map<PrivacySign, number>()
  judged = 0
  #lastJudged = ''
  #lastSign: PrivacySign | undefined

  /** Why the values would give a masked field away if they were kept. */
  warning: string | undefined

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
    const bytes = text.length * 3 > encoded.length ? Buffer.allocUnsafe(text.length * 3) : encoded
    return this.addBytes(bytes, 0, writeText(text, bytes, 0), type, text.length)
  }

  /** Adds a value in UTF-8, which has `length` characters. Returns true if the sample of distinct values grew. */
  addBytes(bytes: Buffer, from: number, to: number, type: LeafType, length = to - from): boolean {
    this.values += 1
    const number = readTrailingNumber(bytes, from, to)
    if (isCommonplace(bytes, from, to, type, length)) this.commonplace += 1
    const step = number - this.#lastNumber
    if (step > 0 && step <= 100 && !isDate(bytes, from, to)) this.smallSteps += 1
    if (number < this.lowest) this.lowest = number
    if (number > this.highest) this.highest = number
    this.#lastNumber = number
    return this.distinct.add(hashValue(bytes, from, to))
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
    if (suggestsHex(text)) this.hexHints += 1
    else if (/[a-z]/i.test(text)) this.hexVetoes += 1
  }

  /** Checks whether a value looks private. */
  judge(text: string): void {
    this.judged += 1
    const sign = text === this.#lastJudged ? this.#lastSign : findSignInValue(text)
    this.#lastJudged = text
    this.#lastSign = sign
    if (sign !== undefined) this.signs.set(sign, (this.signs.get(sign) ?? 0) + 1)
  }

  /** What the judged values look like, if they look private. */
  findValueSign(): PrivacySign | undefined {
    for (const [sign, count] of this.signs) if (count > this.judged * (sign.share ?? 0)) return sign
    return undefined
  }

  /** Adds the counts of another position, which turned out to be an entry of the same map. */
  merge(other: SurveyedFieldStats): void {
    for (const name of summedCounts) this[name] += other[name]
    this.membersMax = Math.max(this.membersMax, other.membersMax)
    this.lowest = Math.min(this.lowest, other.lowest)
    this.highest = Math.max(this.highest, other.highest)
    this.isBounded ||= other.isBounded
    if (other.jsonType !== noJsonType) this.#addJsonType(other.jsonType)
    for (const [sign, count] of other.signs) this.signs.set(sign, (this.signs.get(sign) ?? 0) + count)
    for (const example of other.examples) this.addExample(example)
    for (const value of other.safeValues) this.addSafeValue(value)
    if (other.distinct.limit < this.distinct.limit) this.distinct.shrink(other.distinct.limit)
    for (const hash of other.distinct.hashes) this.distinct.add(hash)
  }
}

function isCommonplace(bytes: Buffer, from: number, to: number, type: LeafType, length: number): boolean {
  if (type === 'number') return length <= 6 || hasPoint(bytes, from, to)
  if (length <= 2 || isTimeUnit(type) || isDate(bytes, from, to)) return true
  const mayBeSmallNumber = length <= 6 && (bytes[from] as number) <= digitNine
  return mayBeSmallNumber && !Number.isNaN(Number(bytes.toString('utf8', from, to)))
}

function hasPoint(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) if (bytes[at] === dot) return true
  return false
}

/** Whether a text starts like `2026-03-`. */
const isDate = (bytes: Buffer, from: number, to: number): boolean =>
  to - from > 7 && bytes[from + 4] === hyphen && bytes[from + 7] === hyphen && countTrailingDigits(bytes, from, from + 4) === 4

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

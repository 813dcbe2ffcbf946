import { signOfValue, type Sign } from './private-fields.ts'
import { suggestsHex } from '../pseudonyms/hex-ids.ts'
import { detach, type LeafType } from '../pseudonyms/pseudonyms.ts'
import { writeText } from '../formats/splices.ts'

/** A 53-bit hash that only has to spread values evenly. It never leaves the process. */
function hashOf(bytes: Buffer, from: number, to: number): number {
  let low = 0x811c9dc5 | 0
  let high = to - from
  for (let at = from; at < to; at += 1) {
    const code = bytes[at] as number
    low = Math.imul(low ^ code, 0x01000193)
    high = Math.imul(high ^ (high >>> 15) ^ code, 0x2c1b3c6d)
  }
  return (Math.imul(high ^ (high >>> 16), 0x45d9f3b) >>> 11) * 2 ** 32 + (low >>> 0)
}

const noSlots = new Float64Array(1)

/** A sample of distinct values. All fields choose by the same hash, so equal values are in both samples or in neither. */
export class DistinctSample {
  /** In the order of their arrival. */
  hashes: number[] = []
  /** The sample has the values whose hash is below this limit. */
  limit = 2 ** 53
  /** A hash table of each hash plus one. A Set would allocate an object for each. */
  #slots = noSlots

  /** The estimated number of distinct values. */
  get count(): number {
    return this.hashes.length * (2 ** 53 / this.limit)
  }

  get isExact(): boolean {
    return this.limit === 2 ** 53
  }

  has(hash: number): boolean {
    return this.#slots[this.#findSlot(hash)] !== 0
  }

  /** Returns true if the sample grew. */
  add(hash: number): boolean {
    if (hash >= this.limit || this.has(hash)) return false
    if (this.hashes.push(hash) * 2 > this.#slots.length) this.#rebuild()
    else this.#slots[this.#findSlot(hash)] = hash + 1
    return true
  }

  shrink(limit = this.limit / 2): void {
    this.limit = limit
    this.hashes = this.hashes.filter(hash => hash < limit)
    this.#rebuild()
  }

  #findSlot(hash: number): number {
    const slots = this.#slots
    const mask = slots.length - 1
    let slot = (Math.imul(hash >>> 0, 0x9e3779b1) >>> 8) & mask
    while (slots[slot] !== 0 && slots[slot] !== hash + 1) slot = (slot + 1) & mask
    return slot
  }

  #rebuild(): void {
    this.#slots = new Float64Array(2 ** Math.ceil(Math.log2(this.hashes.length * 2 + 4)))
    for (const hash of this.hashes) this.#slots[this.#findSlot(hash)] = hash + 1
  }
}

const encoded = Buffer.allocUnsafeSlow(16_384)

export const safeValuesMax = 50
const examplesMax = 3
const exampleChars = 200

/** What the passes over a topic have seen at one position. */
export class SurveyedFieldStats {
  /** The number of non-empty JSON objects here, and the most members that one of them had. */
  objects = 0
  membersMax = 0
  /** How many JSON objects had this member. */
  occurrences = 0
  /** The first byte of the member's JSON type, or -1 if its type varies. */
  jsonType = 0

  records = 0
  lastRecord = -1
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
  readonly signs = new Map<Sign, number>()
  judged = 0
  #lastJudged = ''
  #lastSign: Sign | undefined

  /** Why the values would give a masked field away if they were kept. */
  warning: string | undefined

  addMember(firstByte: number): void {
    this.occurrences += 1
    if (firstByte === 0x6e) return
    const type = firstByte === 0x66 ? 0x74 : firstByte <= 0x39 && firstByte !== 0x22 ? 0x30 : firstByte
    this.jsonType = this.jsonType === 0 || this.jsonType === type ? type : -1
  }

  /** Returns true if the sample of distinct values grew. */
  addValue(text: string, type: LeafType): boolean {
    const bytes = text.length * 3 > encoded.length ? Buffer.allocUnsafe(text.length * 3) : encoded
    return this.addBytes(bytes, 0, writeText(text, bytes, 0), type, text.length)
  }

  /** As `addValue`, for the UTF-8 of a text with this length. */
  addBytes(bytes: Buffer, from: number, to: number, type: LeafType, length = to - from): boolean {
    this.values += 1
    const number = trailingNumber(bytes, from, to)
    if (isCommonplace(bytes, from, to, type, length)) this.commonplace += 1
    if (number > this.#lastNumber && number - this.#lastNumber <= 100 && !isDate(bytes, from, to)) this.smallSteps += 1
    if (number < this.lowest) this.lowest = number
    if (number > this.highest) this.highest = number
    this.#lastNumber = number
    return this.distinct.add(hashOf(bytes, from, to))
  }

  addExample(text: string): void {
    if (this.examples.length === examplesMax) return
    const example = text.slice(0, exampleChars)
    if (!this.examples.includes(example)) this.examples.push(detach(example))
  }

  addSafeValue(text: string): void {
    if (this.safeValues.size <= safeValuesMax) this.safeValues.add(detach(text))
  }

  countHex(text: string): void {
    if (suggestsHex(text)) this.hexHints += 1
    else if (/[a-z]/i.test(text)) this.hexVetoes += 1
  }

  /** Checks whether a value looks private. */
  judge(text: string): void {
    this.judged += 1
    const sign = text === this.#lastJudged ? this.#lastSign : signOfValue(text)
    this.#lastJudged = text
    this.#lastSign = sign
    if (sign !== undefined) this.signs.set(sign, (this.signs.get(sign) ?? 0) + 1)
  }

  /** What the judged values look like, if they look private. */
  contentSign(): Sign | undefined {
    return [...this.signs].find(([sign, count]) => count > this.judged * (sign.share ?? 0))?.[0]
  }

  /** Adds the counts of another position, which turned out to be an entry of the same map. */
  merge(other: SurveyedFieldStats): void {
    const sums = [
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
    for (const name of sums) this[name] += other[name]
    this.membersMax = Math.max(this.membersMax, other.membersMax)
    this.lowest = Math.min(this.lowest, other.lowest)
    this.highest = Math.max(this.highest, other.highest)
    this.isBounded ||= other.isBounded
    if (other.jsonType !== 0) this.jsonType = this.jsonType === 0 || this.jsonType === other.jsonType ? other.jsonType : -1
    for (const [sign, count] of other.signs) this.signs.set(sign, (this.signs.get(sign) ?? 0) + count)
    for (const example of other.examples) this.addExample(example)
    for (const value of other.safeValues) this.addSafeValue(value)
    if (other.distinct.limit < this.distinct.limit) this.distinct.shrink(other.distinct.limit)
    for (const hash of other.distinct.hashes) this.distinct.add(hash)
  }
}

function isCommonplace(bytes: Buffer, from: number, to: number, type: LeafType, length: number): boolean {
  if (type === 'number') return length <= 6 || hasPoint(bytes, from, to)
  if (length <= 2 || (type !== 'text' && type !== 'hex') || isDate(bytes, from, to)) return true
  return length <= 6 && (bytes[from] as number) <= 0x39 && !Number.isNaN(Number(bytes.toString('utf8', from, to)))
}

function hasPoint(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at += 1) if (bytes[at] === 0x2e) return true
  return false
}

const isDate = (bytes: Buffer, from: number, to: number): boolean =>
  to - from > 7 && bytes[from + 4] === 0x2d && bytes[from + 7] === 0x2d && countDigitsBefore(bytes, from, from + 4) === 4

/** NaN if the text doesn't end in digits. */
function trailingNumber(bytes: Buffer, from: number, to: number): number {
  const start = to - countDigitsBefore(bytes, Math.max(from, to - 15), to)
  let number = 0
  for (let at = start; at < to; at += 1) number = number * 10 + (bytes[at] as number) - 0x30
  return start === to ? Number.NaN : number
}

function countDigitsBefore(bytes: Buffer, from: number, to: number): number {
  let at = to
  while (at > from && (bytes[at - 1] as number) >= 0x30 && (bytes[at - 1] as number) <= 0x39) at -= 1
  return to - at
}

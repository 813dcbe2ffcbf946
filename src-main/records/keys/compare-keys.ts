/**
 * Compares a range of `a` with a range of `b`. It takes bounds instead of subarrays, because sorting a million keys would otherwise
 * allocate an object per comparison.
 */
export type CompareBytes = (a: Uint8Array, aFrom: number, aTo: number, b: Uint8Array, bFrom: number, bTo: number) => number

/** Natural order: compares bytes, but compares runs of digits numerically, so `order-9` comes before `order-10`. */
export const compareText: CompareBytes = (a, aFrom, aTo, b, bFrom, bTo) => {
  const commonLength = measureCommonPrefix(a, aFrom, aTo, b, bFrom, bTo)
  const aAt = aFrom + commonLength
  const bAt = bFrom + commonLength
  const aDigits = countDigits(a, aAt, aTo)
  const bDigits = countDigits(b, bAt, bTo)
  const isInNumber = commonLength > 0 && isDigit(a[aAt - 1]!)
  const areBothNumbers = isInNumber || (aDigits > 0 && bDigits > 0)
  // Of two numbers, the one with more digits is larger.
  if (aDigits !== bDigits && areBothNumbers) return aDigits - bDigits
  return byteOrEnd(a, aAt, aTo) - byteOrEnd(b, bAt, bTo)
}

export const compareBytes: CompareBytes = (a, aFrom, aTo, b, bFrom, bTo) => {
  const commonLength = measureCommonPrefix(a, aFrom, aTo, b, bFrom, bTo)
  return byteOrEnd(a, aFrom + commonLength, aTo) - byteOrEnd(b, bFrom + commonLength, bTo)
}

function measureCommonPrefix(a: Uint8Array, aFrom: number, aTo: number, b: Uint8Array, bFrom: number, bTo: number): number {
  const length = Math.min(aTo - aFrom, bTo - bFrom)
  let same = 0
  while (same < length && a[aFrom + same] === b[bFrom + same]) same++
  return same
}

/** The end of a key sorts before any byte. */
const byteOrEnd = (bytes: Uint8Array, at: number, to: number): number => (at < to ? bytes[at]! : -1)

const digit0 = 0x30
const digit9 = 0x39
const isDigit = (byte: number): boolean => byte >= digit0 && byte <= digit9

function countDigits(bytes: Uint8Array, from: number, to: number): number {
  let at = from
  while (at < to && isDigit(bytes[at]!)) at++
  return at - from
}

/** The number of bytes that fit exactly into a JavaScript number. */
const numberBytes = 6
const numbersPerKey = 2
const comparedBytes = numberBytes * numbersPerKey
/** The longest common prefix that is skipped. Keys of a topic often start with the same text. */
const commonBytesMax = 64

/** What sorting needs of a `KeyTable`. */
interface KeyPrefixes {
  readonly count: number
  /** Fills `out` with the start of a key, encoded so that its byte order is the requested order. See `encodeSortablePrefix`. */
  readSortablePrefix(id: number, out: Uint8Array, isText: boolean): void
}

/**
 * Returns a comparator of key ids, in natural or byte order. It compares only the `comparedBytes` after the prefix that all keys share,
 * and returns 0 if those are equal. They are packed into two numbers, which makes sorting a million keys several times faster.
 */
export function prefixOrder(table: KeyPrefixes, ids: Uint32Array, isText: boolean): (a: number, b: number) => number {
  const firstNumbers = new Float64Array(table.count)
  const secondNumbers = new Float64Array(table.count)
  const commonLength = measurePrefixOfAll(table, ids, isText)
  const start = new Uint8Array(commonLength + comparedBytes)
  for (const id of ids) {
    table.readSortablePrefix(id, start, isText)
    firstNumbers[id] = readNumber(start, commonLength)
    secondNumbers[id] = readNumber(start, commonLength + numberBytes)
  }
  return (a, b) => firstNumbers[a]! - firstNumbers[b]! || secondNumbers[a]! - secondNumbers[b]!
}

function readNumber(bytes: Uint8Array, from: number): number {
  let number = 0
  for (let at = from; at < from + numberBytes; at++) number = number * 256 + bytes[at]!
  return number
}

/** Returns the length of the prefix that all keys share. */
function measurePrefixOfAll(table: KeyPrefixes, ids: Uint32Array, isText: boolean): number {
  const first = new Uint8Array(commonBytesMax)
  // This view shrinks to the length that the keys so far have in common.
  let other = new Uint8Array(commonBytesMax)
  if (ids.length > 0) table.readSortablePrefix(ids[0]!, first, isText)
  for (const id of ids) {
    table.readSortablePrefix(id, other, isText)
    let same = 0
    while (same < other.length && other[same] === first[same]) same++
    if (same < other.length) other = other.subarray(0, same)
  }
  return other.length
}

/**
 * Copies a key's prefix, padded with zeros. In text, each run of digits is preceded by its length, so that byte order equals natural
 * order.
 */
export function encodeSortablePrefix(bytes: Uint8Array, from: number, to: number, out: Uint8Array, isText: boolean): void {
  let at = from
  let length = 0
  let isInNumber = false
  while (at < to && length < out.length) {
    const byte = bytes[at]!
    const isDigitByte = byte >= digit0 && byte <= digit9
    if (isText && isDigitByte && !isInNumber) {
      const digits = countDigits(bytes, at, to)
      // The length byte stays within the digit range, so that numbers still sort before letters.
      out[length++] = digit0 + Math.min(digits, 9)
      // The length byte `9` means nine or more digits, and is followed by the real length.
      if (digits >= 9) out[length++] = Math.min(digits, 255)
    }
    isInNumber = isDigitByte
    if (length < out.length) out[length++] = byte
    at++
  }
  out.fill(0, length)
}

// Comparators for sorting the keys of a topic. `compareText` and `compareBytes` compare two whole keys. Sorting a million keys with them
// is slow, so `prefixOrder` first packs a few bytes of each key into numbers, and the full comparison is only needed where those are equal.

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
  // The common prefix may end inside a number, as for `a19` and `a1x`. Their numbers are 19 and 1, although `x` is not a digit.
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
const bytesPerNumber = 6
const numbersPerKey = 2
const comparedBytes = bytesPerNumber * numbersPerKey
/** The longest common prefix that is skipped. Keys of a topic often start with the same text. */
const commonBytesMax = 64

/** The part of a table of keys that sorting needs. Each key has an id from 0 to `count` - 1. */
interface KeyPrefixes {
  readonly count: number
  /** Fills `out` with the start of a key. Text is encoded so that byte order equals natural order: see `encodeSortablePrefix`. */
  readSortablePrefix(id: number, out: Uint8Array, isText: boolean): void
}

/**
 * Returns a comparator of key ids: in natural order if `isText`, and otherwise in byte order. It skips the prefix that all keys share, and
 * compares only the next 12 bytes, so it returns 0 for keys that differ later. Those bytes are packed into two numbers for each key, which
 * makes sorting a million keys several times faster.
 */
export function prefixOrder(table: KeyPrefixes, ids: Uint32Array, isText: boolean): (a: number, b: number) => number {
  const firstNumbers = new Float64Array(table.count)
  const secondNumbers = new Float64Array(table.count)
  const commonLength = measurePrefixOfAll(table, ids, isText)
  const prefix = new Uint8Array(commonLength + comparedBytes)
  for (const id of ids) {
    table.readSortablePrefix(id, prefix, isText)
    firstNumbers[id] = readNumber(prefix, commonLength)
    secondNumbers[id] = readNumber(prefix, commonLength + bytesPerNumber)
  }
  return (a, b) => firstNumbers[a]! - firstNumbers[b]! || secondNumbers[a]! - secondNumbers[b]!
}

function readNumber(bytes: Uint8Array, from: number): number {
  let number = 0
  for (let at = from; at < from + bytesPerNumber; at++) number = number * 256 + bytes[at]!
  return number
}

/** Returns the length of the prefix that all keys share. */
function measurePrefixOfAll(table: KeyPrefixes, ids: Uint32Array, isText: boolean): number {
  const firstKey = new Uint8Array(commonBytesMax)
  // This buffer shrinks to the length that the keys so far have in common, so that less of each further key is read.
  let currentKey = new Uint8Array(commonBytesMax)
  if (ids.length > 0) table.readSortablePrefix(ids[0]!, firstKey, isText)
  for (const id of ids) {
    table.readSortablePrefix(id, currentKey, isText)
    const commonLength = measureCommonPrefix(firstKey, 0, firstKey.length, currentKey, 0, currentKey.length)
    if (commonLength < currentKey.length) currentKey = currentKey.subarray(0, commonLength)
  }
  return currentKey.length
}

/**
 * Copies the start of a key to `out`, padded with zeros. In text, the number of digits is inserted before each run of digits, so that byte
 * order equals natural order. For example, `a9` becomes `a 1 9` and `a10` becomes `a 2 10` (without the spaces), so `a9` sorts first.
 */
export function encodeSortablePrefix(bytes: Uint8Array, from: number, to: number, out: Uint8Array, isText: boolean): void {
  let outAt = 0
  for (let at = from; at < to && outAt < out.length; at++) {
    const byte = bytes[at]!
    const startsNumber = isText && isDigit(byte) && (at === from || !isDigit(bytes[at - 1]!))
    if (startsNumber) outAt = writeDigitCount(countDigits(bytes, at, to), out, outAt)
    if (outAt < out.length) out[outAt++] = byte
  }
  out.fill(0, outAt)
}

/** Writes the count as a digit, so that numbers still sort before letters. Returns the position after it. */
function writeDigitCount(digitCount: number, out: Uint8Array, at: number): number {
  out[at] = digit0 + Math.min(digitCount, 9)
  if (digitCount < 9) return at + 1
  // `9` means nine or more digits, and is followed by a byte with the real count.
  out[at + 1] = Math.min(digitCount, 255)
  return at + 2
}

/**
 * Compares a range of `a` with a range of `b`. It takes bounds instead of subarrays, because sorting a million keys would otherwise
 * allocate an object per comparison.
 */
export type CompareBytes = (a: Uint8Array, aFrom: number, aTo: number, b: Uint8Array, bFrom: number, bTo: number) => number

/** Natural order: compares bytes, but compares runs of digits numerically, so `order-9` comes before `order-10`. */
export const compareText: CompareBytes = (a, aFrom, aTo, b, bFrom, bTo) => {
  const same = sameBytes(a, aFrom, aTo, b, bFrom, bTo)
  const aAt = aFrom + same
  const bAt = bFrom + same
  const aDigits = digitsFrom(a, aAt, aTo)
  const bDigits = digitsFrom(b, bAt, bTo)
  const isInNumber = same > 0 && isDigit(a[aAt - 1]!)
  if (aDigits !== bDigits && (isInNumber || (aDigits > 0 && bDigits > 0))) return aDigits - bDigits
  return byteOrEnd(a, aAt, aTo) - byteOrEnd(b, bAt, bTo)
}

export const compareBytes: CompareBytes = (a, aFrom, aTo, b, bFrom, bTo) => {
  const same = sameBytes(a, aFrom, aTo, b, bFrom, bTo)
  return byteOrEnd(a, aFrom + same, aTo) - byteOrEnd(b, bFrom + same, bTo)
}

/** Returns the length of the common prefix. */
const sameBytes: CompareBytes = (a, aFrom, aTo, b, bFrom, bTo) => {
  const length = Math.min(aTo - aFrom, bTo - bFrom)
  let same = 0
  while (same < length && a[aFrom + same] === b[bFrom + same]) same++
  return same
}

/** The end of a key sorts before any byte. */
const byteOrEnd = (bytes: Uint8Array, at: number, to: number): number => (at < to ? bytes[at]! : -1)

const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39

function digitsFrom(bytes: Uint8Array, from: number, to: number): number {
  let at = from
  while (at < to && isDigit(bytes[at]!)) at++
  return at - from
}

/** The number of bytes that fit exactly into a JavaScript number. */
const numberBytes = 6
const numbersEach = 2
const prefixBytes = numberBytes * numbersEach
/** The longest common prefix that is skipped. Keys of a topic often start with the same text. */
const commonBytesMax = 64
const digitFrom = 0x30
const digitTo = 0x39

/** What sorting needs of a `KeyTable`. */
interface KeyPrefixes {
  readonly count: number
  copyStart(id: number, out: Uint8Array, isText: boolean): void
}

/**
 * Returns a comparator for key prefixes, in natural or byte order, which returns 0 if the prefixes are equal. Comparing numbers instead
 * of bytes makes sorting a million keys several times faster.
 */
export function prefixOrder(table: KeyPrefixes, ids: Uint32Array, isText: boolean): (a: number, b: number) => number {
  const first = new Float64Array(table.count)
  const second = new Float64Array(table.count)
  const common = commonStart(table, ids, isText)
  const start = new Uint8Array(common + prefixBytes)
  for (const id of ids) {
    table.copyStart(id, start, isText)
    first[id] = numberAt(start, common)
    second[id] = numberAt(start, common + numberBytes)
  }
  return (a, b) => first[a]! - first[b]! || second[a]! - second[b]!
}

function numberAt(bytes: Uint8Array, from: number): number {
  let number = 0
  for (let at = from; at < from + numberBytes; at++) number = number * 256 + bytes[at]!
  return number
}

/** Returns the length of the prefix that all keys share. */
function commonStart(table: KeyPrefixes, ids: Uint32Array, isText: boolean): number {
  const first = new Uint8Array(commonBytesMax)
  let other = new Uint8Array(commonBytesMax)
  if (ids.length > 0) table.copyStart(ids[0]!, first, isText)
  for (const id of ids) {
    table.copyStart(id, other, isText)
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
export function copyStart(bytes: Uint8Array, from: number, to: number, out: Uint8Array, isText: boolean): void {
  let at = from
  let length = 0
  let isInNumber = false
  while (at < to && length < out.length) {
    const byte = bytes[at]!
    const isDigit = byte >= digitFrom && byte <= digitTo
    if (isText && isDigit && !isInNumber) {
      const digits = digitsFrom(bytes, at, to)
      // The length byte stays within the digit range, so that numbers still sort before letters.
      out[length++] = digitFrom + Math.min(digits, 9)
      if (digits >= 9) out[length++] = Math.min(digits, 255)
    }
    isInNumber = isDigit
    if (length < out.length) out[length++] = byte
    at++
  }
  out.fill(0, length)
}

// Validates and skips UTF-8 JSON without allocating, because creating unused strings takes most of a JSON filter's time.
// Each `after…` function takes the position at which something starts, and returns the position after it, or `failed` (-1) if it
// is invalid. Example: in `{"a":12}`, afterScalar(bytes, 5) is 7, and afterValue(bytes, 0) is 8.
import { afterJsonNumber, hasTrailingZeroInFraction, isDigitByte, parseShortJsonNumber } from './json-number-bytes.ts'

export const quote = 0x22
export const backslash = 0x5c
export const colon = 0x3a
export const comma = 0x2c
export const openBrace = 0x7b
export const closeBrace = 0x7d
export const openBracket = 0x5b
export const closeBracket = 0x5d
const depthMax = 64
const space = 0x20
const tab = 0x09
const lineFeed = 0x0a
const carriageReturn = 0x0d
const upperA = 0x41
const upperF = 0x46
const lowerA = 0x61
const lowerF = 0x66
const lowerN = 0x6e
const lowerT = 0x74
const lowerU = 0x75
const firstNonAscii = 0x80
const failed = -1

/** Set whenever `skipSpace` skips white space. It lets `isCompactJson` validate and check for spaces in a single pass. */
let hasSkippedSpace = false

/**
 * Whether these bytes are a JSON object or array on one line without unnecessary spaces. Also false if it is nested too deeply to check.
 */
export function isCompactJson(bytes: Uint8Array): boolean {
  if (bytes[0] !== openBrace && bytes[0] !== openBracket) return false
  hasSkippedSpace = false
  return afterValue(bytes, 0) === bytes.length && !hasSkippedSpace
}

/**
 * Whether these UTF-8 bytes are one JSON object or array, without parsing it into values. Also false if it is nested too deeply to check.
 */
export function isJsonText(bytes: Uint8Array): boolean {
  const from = skipSpace(bytes, 0)
  if (bytes[from] !== openBrace && bytes[from] !== openBracket) return false
  const end = afterValue(bytes, from)
  return end !== failed && skipSpace(bytes, end) === bytes.length
}

// White space

export function skipSpace(bytes: Uint8Array, from: number): number {
  // Most JSON has no spaces, so this single comparison is usually enough.
  if ((bytes[from] as number) > space) return from
  let at = from
  for (;;) {
    const byte = bytes[at]
    if (byte !== space && byte !== lineFeed && byte !== carriageReturn && byte !== tab) return at
    hasSkippedSpace = true
    at += 1
  }
}

/** Skips white space like `skipSpace`, but is small enough to be inlined. Most JSON has none, so this saves a call. */
export const skipSpaceInline = (bytes: Uint8Array, at: number): number =>
  at < bytes.length && (bytes[at] as number) <= space ? skipSpace(bytes, at) : at

// Objects and arrays

/** The closing bracket of each open object or array. All calls of `afterValue` share it, which is safe because none is nested. */
const closerAtDepth = new Uint8Array(depthMax)

/**
 * Skips any value that is nested at most `depthMax` levels deep. It uses a loop instead of recursion, and each pass begins at the start of
 * a value. For `{"a":[1,2]}`, the four passes skip `{"a":`, then `[`, then `1,` and finally `2]}`.
 */
export function afterValue(bytes: Uint8Array, from: number): number {
  let at = from
  let depth = 0
  while (at !== failed) {
    const byte = bytes[at]
    // 1. Skip an opening bracket or a scalar. After an opening bracket, the next pass handles the first value inside, if there is one.
    if (byte === openBrace || byte === openBracket) {
      if (depth === depthMax) return failed
      const closer = byte === openBrace ? closeBrace : closeBracket
      closerAtDepth[depth] = closer
      depth += 1
      at = skipSpace(bytes, at + 1)
      const isEmpty = bytes[at] === closer
      if (!isEmpty) {
        at = afterNameIfInObject(bytes, at, depth)
        continue
      }
    } else {
      at = afterScalar(bytes, at)
      if (at === failed) return failed
    }
    // 2. Skip the closing brackets that follow.
    while (depth > 0) {
      at = skipSpace(bytes, at)
      if (bytes[at] !== closerAtDepth[depth - 1]) break
      at += 1
      depth -= 1
    }
    if (depth === 0) return at
    // 3. An object or array is still open, so a comma must lead to its next value.
    if (bytes[at] !== comma) return failed
    at = afterNameIfInObject(bytes, skipSpace(bytes, at + 1), depth)
  }
  return failed
}

const afterNameIfInObject = (bytes: Uint8Array, at: number, depth: number): number =>
  closerAtDepth[depth - 1] === closeBrace ? afterName(bytes, at) : at

/** Skips a member's name and its colon. */
function afterName(bytes: Uint8Array, from: number): number {
  const end = afterString(bytes, from)
  return end === failed ? failed : afterColon(bytes, end)
}

function afterColon(bytes: Uint8Array, from: number): number {
  const at = skipSpace(bytes, from)
  return bytes[at] === colon ? skipSpace(bytes, at + 1) : failed
}

/** Skips the value of an object's member. Works like `afterValue`, with a fast path for strings and numbers, which most values are. */
export function skipAnyValue(bytes: Uint8Array, from: number): number {
  if (from >= bytes.length) return failed
  const first = bytes[from] as number
  if (first === openBrace || first === openBracket) return afterValue(bytes, from)
  if (first !== quote) return afterScalar(bytes, from)
  const end = skipPlainChars(bytes, from + 1)
  const endsWithoutEscapes = end < bytes.length && bytes[end] === quote
  return endsWithoutEscapes ? end + 1 : afterString(bytes, from)
}

// Scalars

/** Returns the position after a string, number, `true`, `false` or `null`; -1 if it is invalid. */
export function afterScalar(bytes: Uint8Array, at: number): number {
  const byte = bytes[at]
  if (byte === quote) return afterString(bytes, at)
  if (byte === lowerT) return afterWord(bytes, at, trueWord)
  if (byte === lowerF) return afterWord(bytes, at, falseWord)
  if (byte === lowerN) return afterWord(bytes, at, nullWord)
  return afterJsonNumber(bytes, at)
}

const trueWord = Buffer.from('true')
const falseWord = Buffer.from('false')
const nullWord = Buffer.from('null')

function afterWord(bytes: Uint8Array, at: number, word: Uint8Array): number {
  for (let index = 0; index < word.length; index += 1) if (bytes[at + index] !== word[index]) return failed
  return at + word.length
}

/** `from` is the opening quote; the result is the position after the closing one. */
function afterString(bytes: Uint8Array, from: number): number {
  const { length } = bytes
  if (from >= length || bytes[from] !== quote) return failed
  let at = from + 1
  for (;;) {
    at = skipPlainChars(bytes, at)
    if (at >= length) return failed
    const byte = bytes[at]
    if (byte === quote) return at + 1
    if (byte !== backslash) return failed
    at = afterEscape(bytes, at + 1)
    if (at === failed) return failed
  }
}

const escapes: ReadonlySet<number | undefined> = new Set([...'"\\/bfnrt'].map(char => char.charCodeAt(0)))

/** `at` is the position after the backslash. An escape is one of `escapes`, or `u` with four hex digits. */
function afterEscape(bytes: Uint8Array, at: number): number {
  if (escapes.has(bytes[at])) return at + 1
  if (bytes[at] !== lowerU) return failed
  for (let index = 1; index <= 4; index += 1) if (!isHex(bytes[at + index])) return failed
  return at + 5
}

const isHex = (byte: number | undefined): boolean =>
  byte !== undefined && (isDigitByte(byte) || (byte >= upperA && byte <= upperF) || (byte >= lowerA && byte <= lowerF))

/** A lookup table that has 1 for each byte that needs no escape in a string: all but control characters, quotes and backslashes. */
const isPlain = Uint8Array.from({ length: 256 }, (_, byte) => (byte >= space && byte !== quote && byte !== backslash ? 1 : 0))

/** Returns the position of the next quote, backslash or control character, or the length of the array if there is none. */
export function skipPlainChars(bytes: Uint8Array, from: number): number {
  let at = from
  // The length check is only for speed: reading past the array would also end the loop, but makes it twice as slow.
  while (at < bytes.length && isPlain[bytes[at] as number] === 1) at += 1
  return at
}

// Reading a value that has been validated

/** Returns the JSON text of a range. With `parsesNumbers`, a short number without an exponent is returned as a number instead. */
export const readField = (bytes: Uint8Array, from: number, to: number, parsesNumbers: boolean): string | number =>
  (parsesNumbers ? parseShortJsonNumber(bytes, from, to) : undefined) ?? decodeRange(bytes, from, to)

/** Whether a range has exactly the wanted bytes. */
export function hasBytes(bytes: Uint8Array, from: number, to: number, wanted: Uint8Array): boolean {
  if (to - from !== wanted.length) return false
  for (let index = 0; index < wanted.length; index += 1) if (bytes[from + index] !== wanted[index]) return false
  return true
}

/** Parses a number only if `String(number)` gives the same text again. Returns undefined otherwise, as for `1.50`, `-0` or `0.0000001`. */
export function readShortestNumber(bytes: Uint8Array, from: number, to: number): number | undefined {
  const number = bytes[from] === quote ? undefined : parseShortJsonNumber(bytes, from, to)
  if (number === undefined) return undefined
  // Near zero, only a plain `0` qualifies: JavaScript writes 0.0000001 as `1e-7`, and both `-0` and `0.0` as `0`.
  const isSingleDigit = to - from === 1
  if (Math.abs(number) < 1e-6) return isSingleDigit ? 0 : undefined
  return hasTrailingZeroInFraction(bytes, from, to) ? undefined : number
}

const ascii = new TextDecoder('latin1')
const utf8 = new TextDecoder('utf-8')

function decodeRange(bytes: Uint8Array, from: number, to: number): string {
  for (let at = from; at < to; at += 1) if ((bytes[at] as number) >= firstNonAscii) return utf8.decode(bytes.subarray(from, to))
  // For short strings, a loop is faster than calling the decoder.
  if (to - from > 24) return ascii.decode(bytes.subarray(from, to))
  let text = ''
  for (let at = from; at < to; at += 1) text += String.fromCharCode(bytes[at] as number)
  return text
}

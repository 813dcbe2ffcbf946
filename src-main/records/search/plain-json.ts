// A search may skip a record whose raw bytes lack the search text (the "needle"), provided that the record is "plain": decoding it cannot
// reveal the needle. This file is a fast way to decide that for JSON values, where only an escape such as `\u0041` could hide a character.
import type { IsPlain } from './plain-records.ts'

const openBrace = 0x7b
const openBracket = 0x5b
const backslash = 0x5c
const slash = 0x2f
const letterU = 0x75
/** If a value starts with a bracket and this many of its first bytes are text, it can't be in any auto-detected binary format. */
const startBytes = 16

/**
 * Returns a test for whether a value, given as a range of the batch's `bytes`, is plain. A value that starts like JSON is shown as text or
 * in hex, so only its start and its escapes need checking. Other values are left to the general test, `isPlain`.
 */
export function createPlainJsonTest(bytes: Uint8Array, isPlain: IsPlain, needleText: string): IsPlain {
  const needleHasSlash = needleText.includes('/')
  // `Buffer.indexOf` is much faster than `Uint8Array.indexOf`.
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const findEscape = (from: number) => {
    const next = buffer.indexOf(backslash, from)
    return next === -1 ? bytes.length : next
  }
  // The escapes `\/` and `\uXXXX` may stand for a character of the needle.
  const mayHideNeedle = (backslashAt: number): boolean => {
    const escapeLetter = bytes[backslashAt + 1]
    if (escapeLetter === slash) return needleHasSlash
    if (escapeLetter !== letterU) return false
    const hexDigits = buffer.toString('latin1', backslashAt + 2, backslashAt + 6)
    return asciiEscapeCode.test(hexDigits)
  }
  // The position of the next backslash is kept between records, so that the batch is searched only once.
  let escapeAt = -1
  return (from, to) => {
    const firstByte = bytes[from]
    const startsLikeJson = firstByte === openBrace || firstByte === openBracket
    if (!startsLikeJson || to - from < startBytes) return isPlain(from, to)
    if (escapeAt < from) escapeAt = findEscape(from)
    for (; escapeAt < to; escapeAt = findEscape(escapeAt + 1)) if (mayHideNeedle(escapeAt)) return false
    return isPlain(from, from + startBytes)
  }
}

/** Matches the digits of a `\uXXXX` escape for an ASCII character, or for İ, ſ or the Kelvin sign, which match i, s or k ignoring case. */
const asciiEscapeCode = /^(?:00[0-7].|0130|017f|212a)/i

// Tests on a single value that help to decide whether two fields hold the same ids. If both fields contain `C-1044`, they probably do. If
// both contain `7` or today's date, that may be a coincidence. The value is the UTF-8 in `bytes` at `from` to `to`. These functions run for
// most values of a topic, so they avoid creating strings.
import { digitNine, digitZero, dot, hyphen, isDigitCode } from '../ascii.ts'
import { isTimeUnit, type LeafType } from '../pseudonyms/domain.ts'

const smallNumberCharsMax = 6
const shortTextCharsMax = 2

/** Whether two unrelated fields may well both have this value: a small number, a decimal, a time, or a text of one or two characters. */
export function hasLowEntropy(bytes: Buffer, from: number, to: number, type: LeafType, charCount: number): boolean {
  if (type === 'number') return charCount <= smallNumberCharsMax || hasDecimalPoint(bytes, from, to)
  if (charCount <= shortTextCharsMax || isTimeUnit(type) || startsLikeDate(bytes, from, to)) return true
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
export const startsLikeDate = (bytes: Buffer, from: number, to: number): boolean =>
  to - from > yearAndMonthChars &&
  bytes[from + yearChars] === hyphen &&
  bytes[from + yearAndMonthChars] === hyphen &&
  countTrailingDigits(bytes, from, from + yearChars) === yearChars

/** A double holds this many digits exactly. */
const exactDigitsMax = 15

/** Returns the number that a text ends in, such as 1044 for `C-1044`. Returns NaN if the text doesn't end in digits. */
export function readTrailingNumber(bytes: Buffer, from: number, to: number): number {
  const start = to - countTrailingDigits(bytes, Math.max(from, to - exactDigitsMax), to)
  if (start === to) return Number.NaN
  let number = 0
  for (let at = start; at < to; at += 1) number = number * 10 + (bytes[at] as number) - digitZero
  return number
}

function countTrailingDigits(bytes: Buffer, from: number, to: number): number {
  let at = to
  while (at > from && isDigitCode(bytes[at - 1] as number)) at -= 1
  return to - at
}

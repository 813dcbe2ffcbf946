// How the Messages table orders its rows. Exports use the same comparisons. Each cell is first converted to a sort key. Text is
// sorted in natural order, which compares the numbers in it by their value: `order-9` comes before `order-10`.
import type { RecordRow } from '../../contract/views/records.ts'
import type { Cell } from './view-columns.ts'

type TimedPosition = Pick<RecordRow, 'timestampMs' | 'partition' | 'offset'>

/** Oldest first. Newest first is the exact reverse. */
export const compareByTime = (a: TimedPosition, b: TimedPosition): number =>
  a.timestampMs - b.timestampMs || a.partition - b.partition || a.offset - b.offset

/** Integers beyond 2^53 are bigints, because different ones can be equal as floating-point numbers. */
export type SortKey = number | bigint | string | null

export const isNumberText = (text: string): boolean => /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(text)

/** A text such as `-1.5` is converted to a number, because the natural order of text ignores signs and decimals. */
export function toSortKey(cell: Cell): SortKey {
  if (typeof cell !== 'string') return cell
  if (cell === 'null') return null
  if (!isNumberText(cell)) return toNaturalKey(removeAccents(cell))
  const number = Number(cell)
  const hasFractionOrExponent = /[.eE]/.test(cell)
  return Number.isSafeInteger(number) || hasFractionOrExponent ? number : BigInt(cell)
}

const printableAscii = /^[ -~]*$/
const combiningAccents = /[\u0300-\u036f]/g

/** Makes `é` sort like `e`. `Intl.Collator` would be too slow for millions of records, and could differ between the browser and the app. */
const removeAccents = (text: string): string =>
  printableAscii.test(text) ? text : text.normalize('NFD').replaceAll(combiningAccents, '')

/** Numbers come first, then text, and last the empty cells and JSON's `null`. `descending` reverses only the order within a type. */
export function compareSortKeys(a: SortKey, b: SortKey, descending: boolean): number {
  const rankDifference = rankType(a) - rankType(b)
  if (rankDifference !== 0 || a === null || b === null) return Math.sign(rankDifference)
  const ascendingOrder = compareAscending(a, b)
  return descending ? -ascendingOrder : ascendingOrder
}

function rankType(key: SortKey): number {
  if (key === null) return 2
  return typeof key === 'string' ? 1 : 0
}

function compareAscending(a: NonNullable<SortKey>, b: NonNullable<SortKey>): number {
  if (a < b) return -1
  return a > b ? 1 : 0
}

/**
 * Returns the text in lower case, with the length of each number in front of it: `Order-9` becomes `order-19`, and `Order-10`
 * becomes `order-210`. Comparing such keys by code units gives the natural order.
 */
export const toNaturalKey = (text: string): string =>
  text.toLowerCase().replaceAll(/\d+/g, digits => {
    const withoutLeadingZeros = digits.replace(/^0+(?=\d)/, '')
    return encodeDigitCount(withoutLeadingZeros.length) + withoutLeadingZeros
  })

const zeroCharCode = 0x30
/** The character for this length, `X`, still sorts before all lowercase letters. */
const digitCountMax = 40

/** Writes a number's length as one character: `1` to `9`, and for longer numbers the characters that follow `9` in ASCII. */
const encodeDigitCount = (digitCount: number): string => String.fromCharCode(zeroCharCode + Math.min(digitCount, digitCountMax))

import type { RecordRow } from '../../contract/views/records.ts'
import type { Cell } from './view-columns.ts'

/** How the Messages table orders its rows. Exports use the same comparisons. */

type TimedPosition = Pick<RecordRow, 'timestampMs' | 'partition' | 'offset'>

/** Oldest first. Newest first is the exact reverse. */
export const compareByTime = (a: TimedPosition, b: TimedPosition): number =>
  a.timestampMs - b.timestampMs || a.partition - b.partition || a.offset - b.offset

/** Integers beyond 2^53 are bigints, because different ones can be equal as floating-point numbers. */
export type SortKey = number | bigint | string | null

export const isNumberText = (text: string): boolean => /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(text)

/** Fields hold their numbers as text, for which the natural order would be wrong about signs and decimals. */
export function toSortKey(cell: Cell): SortKey {
  if (typeof cell !== 'string') return cell
  if (cell === 'null') return null
  if (!isNumberText(cell)) return toNaturalKey(removeAccents(cell))
  const number = Number(cell)
  return Number.isSafeInteger(number) || /[.eE]/.test(cell) ? number : BigInt(cell)
}

/** A collator would be too slow for millions of records, and could differ between the browser and the app. */
const removeAccents = (text: string): string =>
  /^[ -~]*$/.test(text) ? text : text.normalize('NFD').replaceAll(/[\u0300-\u036f]/g, '')

/** In both directions, numbers come first, then text, and last the empty cells and JSON's `null`. */
export function compareSortKeys(a: SortKey, b: SortKey, descending: boolean): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null)
  const byKind = Number(typeof a === 'string') - Number(typeof b === 'string')
  if (byKind !== 0) return byKind
  const ascending = a < b ? -1 : Number(a > b)
  return descending ? -ascending : ascending
}

/** Starts at `0`, so that numbers come between punctuation and letters. */
const lengthBase = 0x30
const lengthMax = 40

/** Lower-case text with the length of every number in front of it. Comparing such keys by code units gives the natural order. */
export const toNaturalKey = (text: string): string =>
  text.toLowerCase().replaceAll(/\d+/g, digits => {
    const number = digits.replace(/^0+(?=\d)/, '')
    return String.fromCharCode(lengthBase + Math.min(number.length, lengthMax)) + number
  })

import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { Column } from '../../../widgets/table/column.ts'
import { type Sorting, sortRows } from '../../../widgets/table/sort-and-filter.ts'
import { isNumberText } from './shown-rows.ts'

/**
 * Sorts loaded rows by a column. Fields hold their numbers as text, which the natural order of `sortRows` would get wrong for signs and
 * decimals. Numbers therefore come first, by value; then text, and last the rows without a value.
 */
export function sortMessages(rows: readonly RecordRow[], column: Column<RecordRow>, sorting: Sorting): RecordRow[] {
  const cells = rows.map(row => ({ row, text: String(column.value(row)) }))
  const numbers = cells.filter(({ text }) => isNumberText(text))
  const others = cells.filter(({ text }) => !isNumberText(text)).map(({ row }) => row)
  numbers.sort((a, b) => (sorting.descending ? -1 : 1) * compareNumbers(a.text, b.text))
  return [...numbers.map(({ row }) => row), ...sortRows(others, [column], sorting)]
}

function compareNumbers(a: string, b: string): number {
  const difference = Number(a) - Number(b)
  // Different integers beyond 2^53 can be equal as floating-point numbers.
  if (difference === 0 && a !== b && /^-?\d+ -?\d+$/.test(`${a} ${b}`)) return Number(BigInt(a) - BigInt(b))
  return difference || 0
}

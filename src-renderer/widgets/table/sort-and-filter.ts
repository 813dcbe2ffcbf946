import { compareSortKeys, toTextKey } from '../../../src-main/shared/fields/sort-key.ts'
import { splitSearch } from '../display/cut-name.ts'
import type { Column } from './column.ts'
import { foldCase } from '../../../src-main/shared/text/fold-case.ts'

export interface Sorting {
  readonly column: string
  readonly descending: boolean
}

/**
 * Sorts rows by a column: numbers by value, text in natural order. Unknown values come last in both directions, and equal rows keep their
 * order.
 */
export function sortRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], sorting: Sorting | null): readonly Row[] {
  const column = columns.find(candidate => candidate.id === sorting?.column)
  if (column === undefined || sorting === null) return rows
  const rowsWithKeys = rows.map(row => ({ row, value: toSortKey(column.value(row)) }))
  rowsWithKeys.sort((a, b) => compare(a.value, b.value, sorting))
  return rowsWithKeys.map(({ row }) => row)
}

type Key = string | number | null

function toSortKey(value: Key): Key {
  if (typeof value !== 'string') return value
  const cached = cachedKeys.get(value)
  if (cached !== undefined) return cached
  const key = toTextKey(value)
  if (cachedKeys.size >= cachedKeysMax) cachedKeys.clear()
  cachedKeys.set(value, key)
  return key
}

/** The same names are sorted at every refresh. When the cache is full, it is cleared. */
const cachedKeys = new Map<string, string>()
const cachedKeysMax = 50_000

function compare(a: Key, b: Key, { descending }: Sorting): number {
  if (typeof a === 'number' && typeof b === 'number') return descending ? b - a : a - b
  if (typeof a !== 'number' && typeof b !== 'number') return compareSortKeys(a, b, descending)
  return typeof a === 'number' ? -1 : 1
}

const comparisonPattern = /(?<!\S)([a-z]+)\s*([<>]=?|=)\s*(\d[\d,]*|$)(?!\S)/gi

function satisfies([min, max]: readonly [number, number], operator: string, limit: number): boolean {
  if (operator === '=') return min === limit && max === limit
  if (operator.startsWith('>')) return operator === '>' ? min > limit : min >= limit
  return operator === '<' ? max < limit : max <= limit
}

/** The rows that satisfy every comparison in the text, and contain each of its other words in any column. Case does not matter. */
export function filterRows<Row>(rows: readonly Row[], columns: readonly Column<Row>[], text: string): readonly Row[] {
  let candidates = rows
  const otherText = text.replace(comparisonPattern, (term, name: string, operator: string, digits: string) => {
    const comparison = columns.find(it => it.comparison?.name === name.toLowerCase())?.comparison
    if (comparison === undefined) return term
    const limit = Number(digits.replaceAll(',', ''))
    // The number may not have been typed yet.
    if (digits !== '') candidates = candidates.filter(row => satisfies(comparison.range(row), operator, limit))
    return ''
  })
  const words = splitSearch(otherText)
  if (words.length === 0) return candidates
  return candidates.filter(row => {
    const rowText = getRowText(row, columns)
    return words.every(word => rowText.includes(word))
  })
}

const cachedRowTexts = new WeakMap<object, { readonly columns: unknown; readonly text: string }>()

/** Caches the text of a row: rows never change, and a long list is filtered again at every key press. */
function getRowText<Row>(row: Row, columns: readonly Column<Row>[]): string {
  const cached = typeof row === 'object' && row !== null ? cachedRowTexts.get(row) : undefined
  if (cached?.columns === columns) return cached.text
  const searchedColumns = columns.filter(column => column.isUnfiltered !== true)
  // The separator keeps a word from matching across two columns.
  const text = searchedColumns.map(column => foldCase(String(column.value(row) ?? ''))).join('\u0000')
  if (typeof row === 'object' && row !== null) cachedRowTexts.set(row, { columns, text })
  return text
}

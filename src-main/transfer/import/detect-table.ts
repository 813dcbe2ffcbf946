// Guesses how to read a CSV file from its first chunk: whether it has a header, which column holds the key, the value and so on, and
// whether its dates begin with the day or the month.
import { CsvParser, type CsvRow } from '../../shared/csv/csv-parser.ts'
import { headerNames, type TableLayout } from '../../shared/csv/table.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'
import type { DateOrder } from '../../shared/time/parse-date.ts'
import { countKnownNames, findFields, type ImportedFields, listUnusedColumns } from './known-fields.ts'

interface DetectedFields {
  readonly fields: ImportedFields
  /** Why the fields are only a guess. Null if they are certain. */
  readonly ambiguity: string | null
  /** The columns that are not imported. */
  readonly unused: readonly string[]
}

/** Decides by the column `names` which column holds the key, the value and the other parts of a record. */
export function detectFields(names: readonly string[], { head: firstRow }: TableLayout, firstChunk: string): DetectedFields {
  /** The fallback, in which the whole row becomes the value. */
  const useWholeRow = (ambiguity: string, keyColumn: string | null = null): DetectedFields => ({
    fields: { key: keyColumn, value: 'whole', headers: null, partition: null, timestamp: null },
    ambiguity,
    unused: [],
  })
  if (firstRow === null) return useWholeRow('the file is empty')
  const startsLikeJson = /^\s*\{"/.test(firstChunk)
  if (startsLikeJson) return useWholeRow(`line ${firstRow.number} is JSON, not a table header: import the file as JSON lines`)
  const matched = findFields(names)
  if (matched === undefined) {
    const keyColumn = names.find(it => it.toLowerCase() === 'key') ?? null
    return useWholeRow(`there is no column “value” (line ${firstRow.number} has ${formatQuotedList(names)})`, keyColumn)
  }
  const { fields } = matched
  const unused = listUnusedColumns(names)
  // Redpanda Console replaces commas by semicolons in its CSV, and the original text cannot be restored.
  const isRedpandaExport = names.includes('partitionID') && names.includes('valueSize')
  if (isRedpandaExport) {
    const ambiguity = 'Redpanda Console replaces every comma with a semicolon in CSV: export as JSON instead'
    return { fields, ambiguity, unused }
  }
  // A column with a name such as "message" may be the value, or just one field of it.
  if (matched.isAmbiguous && matched.unknown.length > 0) {
    const valueColumn = (fields.value as { field: string }).field
    const ambiguity = `the value could be ${formatQuotedList([valueColumn])}, or the whole row with ${formatQuotedList(unused)}`
    return { fields, ambiguity, unused }
  }
  return { fields, ambiguity: null, unused }
}

const isYear = (text: string): boolean => /^(?:19|20)\d\d$/.test(text)

/**
 * Whether a first row that does not look like a header may still be one, such as `country,2023,2024`, `size,38,40` or `name,2fa`.
 * A record gives itself away by starting with a digit, by JSON or a time of day, or by numbers that are neither years nor a series.
 */
export function mayBeHeader(row: CsvRow): boolean {
  const texts = headerNames(row)
  // pandas numbers the columns that have no names.
  if (texts.every(isYear) || texts.every((text, index) => text === String(index))) return true
  if (/^\d/.test(texts[0] ?? '') || texts.some(text => /[{}]|\d:\d\d/.test(text))) return false
  const numbers = texts.filter(text => /^[-+]?\d+(?:[.,]\d+)?$/.test(text))
  return numbers.every(isYear) || isSeries(numbers.map(text => Number(text.replace(',', '.'))))
}

const shapeTraits = [/^\p{Lu}/u, /^\p{L}/u, /\p{Ll}/u, /\d/, /[@_]/, /^(?:true|false)$/i]
const describeShape = (text: string): string => shapeTraits.map(trait => Number(trait.test(text))).join('')

/**
 * Whether a first row that looks like a header may still be a record, such as `Ada,Lyon` above `Bob,Paris`. A header gives itself away
 * by a common field name, or by a name that is unlike every cell below it, such as `city` above `Paris`, or `Total` above `5`.
 */
export async function mayBeRecord(row: CsvRow, { separator }: TableLayout, firstChunk: string): Promise<boolean> {
  // Other imports start without the code for masking.
  const { isCommonName } = await import('../../masking/survey/names/name-forms.ts')
  const rowsBelow = [...new CsvParser(separator).take(`${firstChunk}\n`)].filter(it => it.number > row.number).map(headerNames)
  return headerNames(row).every((text, column) => {
    const cells = rowsBelow.map(it => it[column] ?? '').filter(cell => cell !== '')
    if (text === '' || cells.includes(text)) return true
    if (isCommonName(text) || countKnownNames([text]) > 0) return false
    const shape = describeShape(text)
    return cells.length === 0 || cells.some(cell => describeShape(cell) === shape)
  })
}

/** A quantity followed by a price is not a series, so whole numbers and fractions don't mix. */
const isSeries = (numbers: readonly number[]): boolean =>
  numbers.length > 1 &&
  new Set(numbers.map(Number.isInteger)).size === 1 &&
  numbers.every((number, index) => number > (numbers[index - 1] ?? -Infinity))

/** Such as `31/12/2026` or `12-31-26`. */
const numericDate = /^\s*(?<first>\d{1,2})(?<separator>[/-])(?<second>\d{1,2})\k<separator>\d{2,4}\b/

/** Finds the order of day and month in the first rows; null when they allow both, or contradict each other. */
export function detectDateOrder(firstChunk: string, { separator }: TableLayout, column: number): DateOrder | null {
  const orders = new Set<DateOrder>()
  for (const { cells } of new CsvParser(separator).take(firstChunk)) {
    const date = numericDate.exec(cells[column]?.text ?? '')?.groups
    if (date === undefined) continue
    // A number above 12 cannot be a month.
    if (Number(date['first']) > 12) orders.add('day-first')
    if (Number(date['second']) > 12) orders.add('month-first')
  }
  return orders.size === 1 ? ([...orders][0] ?? null) : null
}

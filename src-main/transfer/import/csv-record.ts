// Converts the rows of a CSV file into records for an import. A record's value is either one column, or the whole row as a JSON object.
import type { CsvCell, CsvRow } from '../../shared/csv/csv-parser.ts'
import { headerNames, type TableLayout } from '../../shared/csv/table.ts'
import { startsWithFormula, unescapeFormulas } from '../../shared/csv/csv-cell.ts'
import { isObject } from '../../shared/json/is-object.ts'
import { splitChildren } from '../../shared/json/json-scanner.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import { partitionNumber, importedTime, type ImportedRecord, type TimesOfFile } from '../imported-record.ts'
import type { ColumnTypes } from './column-types.ts'
import { cellToBytes, parseHeadersCell, readCellText } from './csv-cells.ts'
import { exactExportHint, restoreRecord } from './decoded-export.ts'
import { fitCellsToColumns } from './fit-cells.ts'
import { isMillisecondsName, type ImportedFields } from './known-fields.ts'
import type { ReadOptions } from './record-file.ts'
import { isRoundedKey, isRoundedNumber, rejectRoundedKey, rejectTruncatedCell } from './spreadsheet-damage.ts'

export interface CsvTable {
  readonly layout: TableLayout
  /** A unique name for each column. */
  readonly names: readonly string[]
  /** Names the column for each part of a record. A `value` of `'whole'` means the whole row. */
  readonly fields: ImportedFields
  /** How to parse the timestamps. */
  readonly times: TimesOfFile
  /** Whether the apostrophe in a cell such as `'=1+1` is part of the text, rather than an escape that keeps it from being a formula. */
  readonly keepApostrophes: boolean
  /** The types of the columns, used when the whole row is the value. */
  readonly types: ColumnTypes
  readonly traces: SpreadsheetTraces
  readonly isSeed: boolean
}

export type RowConverter = (row: CsvRow, source: string) => ImportedRecord

const skippedValue = new Uint8Array()

/**
 * Returns a function that turns rows into records. It throws for a row that does not fit the columns. Each call also updates
 * `table.traces` and `table.types`.
 */
export function createRowConverter(table: CsvTable, { skipsValues = false }: ReadOptions): RowConverter {
  const { names, fields, times } = table
  // The index -1 means that no column has this part of the record. Its cell then counts as empty.
  const findColumn = (name: string | null) => (name === null ? -1 : names.indexOf(name))
  const columns = {
    key: findColumn(fields.key),
    value: typeof fields.value === 'string' ? -1 : findColumn(fields.value.field),
    headers: findColumn(fields.headers),
    partition: findColumn(fields.partition),
    timestamp: findColumn(fields.timestamp),
    decoding: findColumn('decodedAs'),
  }
  const areMilliseconds = fields.timestamp !== null && isMillisecondsName(fields.timestamp, names)
  const lastRequiredColumn = fields.value === 'whole' ? names.length - 1 : Math.max(columns.key, columns.value)
  const expectedCells = { layout: table.layout, columnCount: names.length, lastRequiredColumn, valueColumn: columns.value }
  const importedColumns = fields.value === 'whole' ? [...names.keys()] : [columns.key, columns.value, columns.headers]
  function toWholeValue(cells: readonly CsvCell[], line: number): Uint8Array {
    if (!skipsValues) return table.types.toJson(cells, line)
    table.types.observe(cells, line)
    return skippedValue
  }
  return (row, source) => {
    const cells = fitCellsToColumns(row, source, expectedCells)
    table.traces.observe(row)
    const keyText = readText(cells, columns.key)
    // Projects have been seeded with keys such as 1.2e+18, and must still start.
    if (!table.isSeed || isRoundedNumber(keyText)) rejectRoundedKey(keyText)
    else if (isRoundedKey(keyText)) table.traces.roundedNumberLine ??= row.number
    for (const column of importedColumns) rejectTruncatedCell(readText(cells, column))
    const record = {
      partition: partitionNumber(readText(cells, columns.partition)),
      timestampMs: importedTime(readText(cells, columns.timestamp), areMilliseconds, times),
      key: cellToBytes(findCell(cells, columns.key), table.keepApostrophes),
      value:
        fields.value === 'whole'
          ? toWholeValue(cells, row.number)
          : cellToBytes(findCell(cells, columns.value), table.keepApostrophes),
      headers: parseHeadersCell(readCellText(readText(cells, columns.headers), table.keepApostrophes)),
    }
    const decoding = fields.value === 'whole' ? '' : readCellText(readText(cells, columns.decoding), false)
    return decoding === '' ? record : restoreRecord(record, splitDecodingCell(decoding), fields)
  }
}

/** Looking up the index -1 would be slow. */
const findCell = (cells: readonly CsvCell[], column: number): CsvCell | undefined => (column < 0 ? undefined : cells[column])

export const readText = (cells: readonly CsvCell[], column: number): string => findCell(cells, column)?.text ?? ''

function splitDecodingCell(json: string): ReadonlyMap<string, string> {
  if (!isObject(tryParseJson(json))) throw new Error(`“decodedAs” is not valid. ${exactExportHint}`)
  return splitChildren(json)
}

/** Returns a unique name for each column. An unnamed one is called `column 3`, and a second `id` becomes `id (2)`. */
export function columnNames(layout: TableLayout, hasNames: boolean): string[] {
  if (layout.head === null) return []
  const seen = new Map<string, number>()
  return headerNames(layout.head).map((name, at) => {
    const baseName = hasNames && name !== '' ? name : `column ${at + 1}`
    const count = (seen.get(baseName) ?? 0) + 1
    seen.set(baseName, count)
    return count === 1 ? baseName : `${baseName} (${count})`
  })
}

/** Detects signs that a spreadsheet has changed a table, so that the import can warn about them. */
export class SpreadsheetTraces {
  /** The first line with a formula that is escaped by an apostrophe, such as `'=1+1`. */
  guardedLine: number | undefined
  /** The first line with an unescaped formula. In a file that has such a line, the apostrophes may not be escapes after all. */
  formulaLine: number | undefined
  roundedNumberLine: number | undefined
  #observedLine = 0

  observe({ cells, number: line }: CsvRow): void {
    // The file is read several times.
    if (line <= this.#observedLine) return
    this.#observedLine = line
    for (const { text } of cells) {
      if (text === '') continue
      if (unescapeFormulas(text) !== text) this.guardedLine ??= line
      // Negative numbers begin like a formula, but never get an apostrophe.
      else if (startsWithFormula(text) && Number.isNaN(Number(text))) this.formulaLine ??= line
      if (isRoundedNumber(text)) this.roundedNumberLine ??= line
    }
  }

  /** Outside the key, such a number may be a measurement. */
  warnings(): string[] {
    const line = this.roundedNumberLine
    return line === undefined
      ? []
      : [`Line ${line} has a number such as 1.23457E+18: a spreadsheet may have dropped its last digits.`]
  }
}

// Converts the rows of a CSV file into records for an import. A record's value is either one column, or the whole row as a JSON object.
import type { CsvCell, CsvRow } from '../../shared/csv/csv-parser.ts'
import { normalizeCell, headerNames, type TableLayout } from '../../shared/csv/table.ts'
import { base64Mark, isEscapedFormula, isFormula } from '../csv-text.ts'
import {
  isBase64,
  partitionNumber,
  importedTime,
  utf8,
  type ImportedHeader,
  type ImportedRecord,
  type TimesOfFile,
} from '../imported-record.ts'
import { isMillisecondsName, type ImportedFields } from './known-fields.ts'

/** Excel cuts off longer cells. */
const cellCharsMax = 32_767
/** Matches a long number that a spreadsheet has rounded, such as `1.23457E+18`. */
const roundedNumberPattern = /^\d[.,]\d{2,5}E\+\d\d$/

/** Detects changes that a spreadsheet has made to a table. */
export class SpreadsheetTraces {
  /** The first line with a formula that is escaped by an apostrophe, such as `'=1+1`. */
  guardedLine: number | undefined
  /** The first line with an unescaped formula. */
  formulaLine: number | undefined
  #roundedNumberLine: number | undefined
  #truncatedTextLine: number | undefined

  observe({ cells, number: line }: CsvRow): void {
    for (const { text } of cells) {
      if (text === '') continue
      if (isEscapedFormula(text)) this.guardedLine ??= line
      // Negative numbers begin like a formula, but never get an apostrophe.
      else if (isFormula(text) && Number.isNaN(Number(text))) this.formulaLine ??= line
      if (roundedNumberPattern.test(text)) this.#roundedNumberLine ??= line
      if (text.length === cellCharsMax) this.#truncatedTextLine ??= line
    }
  }

  warnings(): string[] {
    return [
      ...(this.#roundedNumberLine === undefined
        ? []
        : [
            `Line ${this.#roundedNumberLine} has a number such as 1.23457E+18: a spreadsheet program has dropped its last digits.`,
          ]),
      ...(this.#truncatedTextLine === undefined
        ? []
        : [
            `Line ${this.#truncatedTextLine} has a text of exactly 32,767 characters: a spreadsheet program may have cut it off.`,
          ]),
    ]
  }
}

type ColumnKind = 'number' | 'decimal-comma' | 'boolean'

const patternsByKind: Readonly<Record<ColumnKind, RegExp>> = {
  number: /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/,
  'decimal-comma': /^-?(?:0|[1-9]\d*)(?:,\d+)?$/,
  boolean: /^(?:true|false)$/i,
}
const allKinds: readonly ColumnKind[] = ['number', 'decimal-comma', 'boolean']
/** Matches numbers that are ambiguous: `1.234` may also mean 1234. */
const ambiguousFractionPattern = /^-?\d{1,3}[.,]\d{3}$/

/** What the cells of one column have shown so far. */
interface ObservedColumn {
  /** The kinds that fit all of its cells. */
  readonly possible: Set<ColumnKind>
  hasFraction: boolean
  /** Whether a cell such as `1.5` proves that the dot or comma is a decimal separator, rather than a thousands separator. */
  hasClearFraction: boolean
}

/**
 * Infers which columns contain only numbers or only booleans. All others are strings, so that no column mixes types. The result is final
 * only after every row has been observed.
 */
export class ColumnKinds {
  readonly #columns: ObservedColumn[] = []

  observe(cells: readonly CsvCell[]): void {
    for (const [at, { text }] of cells.entries()) {
      const trimmed = text.trim()
      if (trimmed === '') continue
      const column = (this.#columns[at] ??= { possible: new Set(allKinds), hasFraction: false, hasClearFraction: false })
      if (column.possible.size === 0) continue
      for (const kind of column.possible) if (!patternsByKind[kind].test(trimmed)) column.possible.delete(kind)
      const isFraction = /[.,]/.test(trimmed)
      column.hasFraction ||= isFraction
      column.hasClearFraction ||= isFraction && !ambiguousFractionPattern.test(trimmed)
    }
  }

  /** Returns the JSON for a non-empty cell in the column with index `at`. Numbers keep all their digits. */
  json(at: number, text: string): string {
    const column = this.#columns[at]
    const trimmed = text.trim()
    const [kind] = column?.possible ?? []
    if (kind === undefined || !patternsByKind[kind].test(trimmed)) return JSON.stringify(text)
    if (kind === 'boolean') return trimmed.toLowerCase()
    const hasOnlyAmbiguousFractions = column?.hasFraction === true && !column.hasClearFraction
    if (hasOnlyAmbiguousFractions) return JSON.stringify(text)
    return trimmed.replace(',', '.')
  }
}

export interface CsvTable {
  readonly layout: TableLayout
  /** A unique name for each column. */
  readonly names: readonly string[]
  /** Names the column for each part of a record. A `value` of `'whole'` means the whole row. */
  readonly fields: ImportedFields
  /** How to parse the timestamps. */
  readonly times: TimesOfFile
  /** Whether an apostrophe before a formula is part of the text, rather than an escape. */
  readonly keepApostrophes: boolean
  /** The types of the columns, used when the whole row is the value. */
  readonly kinds: ColumnKinds
  readonly traces: SpreadsheetTraces
}

/** Unique names for the columns; `column 3` for one without a name. */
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

/**
 * Returns a function that turns rows into records. It throws for a row that does not fit the columns. Each call also updates
 * `table.traces` and `table.kinds`.
 */
export function createRowConverter(table: CsvTable): (row: CsvRow, readRawRow: () => string) => ImportedRecord {
  const { names, fields, times } = table
  // The index -1 means that no column has this part of the record. Its cell then counts as empty.
  const findColumn = (name: string | null) => (name === null ? -1 : names.indexOf(name))
  const columns = {
    key: findColumn(fields.key),
    value: typeof fields.value === 'string' ? -1 : findColumn(fields.value.field),
    headers: findColumn(fields.headers),
    partition: findColumn(fields.partition),
    timestamp: findColumn(fields.timestamp),
  }
  const areMilliseconds = fields.timestamp !== null && isMillisecondsName(fields.timestamp, names)
  const lastRequiredColumn = fields.value === 'whole' ? names.length - 1 : Math.max(columns.key, columns.value)
  return (row, readRawRow) => {
    const cells = fitCellsToColumns(row, table, { needed: lastRequiredColumn, value: columns.value, source: readRawRow })
    table.traces.observe(row)
    if (fields.value === 'whole') table.kinds.observe(cells)
    const text = (column: number) => cells[column]?.text ?? ''
    const bytes = (column: number) => cellToBytes(cells[column], table.keepApostrophes)
    return {
      partition: partitionNumber(text(columns.partition)),
      timestampMs: importedTime(text(columns.timestamp), areMilliseconds, times),
      key: bytes(columns.key),
      value: fields.value === 'whole' ? rowToJson(cells, table) : bytes(columns.value),
      headers: parseHeaders(unescapeFormula(text(columns.headers), table.keepApostrophes)),
    }
  }
}

interface RowRequirements {
  /** The index of the last column that every row must have. */
  readonly needed: number
  /** The index of the column with the record's value. */
  readonly value: number
  /** Returns the row's unparsed text. */
  readonly source: () => string
}

/** Returns the cells of a row. Throws if there are too few, or if there are extra ones that are neither blank nor part of a JSON value. */
function fitCellsToColumns(
  row: CsvRow,
  { layout, names }: CsvTable,
  { needed: lastRequiredColumn, value: valueColumn, source: readRawRow }: RowRequirements,
): readonly CsvCell[] {
  // Some files have a space after each separator, or quotation marks around every cell. Neither is part of the content.
  const cells = layout.isSpaced || layout.isQuoted ? row.cells.map(cell => normalizeCell(layout, cell)) : row.cells
  const mismatch = `it has ${cells.length} ${cells.length === 1 ? 'cell' : 'cells'}, but the table has ${names.length} columns`
  if (cells.length <= lastRequiredColumn) throw new Error(mismatch)
  if (cells.length <= names.length || cells.slice(names.length).every(cell => cell.text.trim() === '')) return cells
  const isValueLast = valueColumn === names.length - 1
  const json = isValueLast ? findTrailingJson(readRawRow(), valueColumn, layout.separator) : undefined
  if (json !== undefined) return [...cells.slice(0, valueColumn), { text: json, quoted: true }]
  const separator = layout.separator === '\t' ? 'a tab' : `“${layout.separator}”`
  throw new Error(`${mismatch}. Text that contains ${separator} must be in quotation marks`)
}

const beginsLikeJson = (text: string): boolean => /^[[{]/.test(text)

/** JSON in the last column is accepted without quotation marks around it, although its commas look like separators. */
function findTrailingJson(row: string, column: number, separator: string): string | undefined {
  const rest = row.split(separator).slice(column).join(separator).trim()
  // A quoted cell may contain a separator, so splitting is only reliable if no earlier cell is quoted.
  const hasEarlierQuotes = row.split(separator, column).join('').includes('"')
  if (hasEarlierQuotes || !beginsLikeJson(rest)) return undefined
  try {
    JSON.parse(rest)
    return rest
  } catch {
    return undefined
  }
}

const unescapeFormula = (text: string, keepApostrophes: boolean): string =>
  !keepApostrophes && isEscapedFormula(text) ? text.slice(1) : text

/** An empty cell is null, while `""` is an empty string. */
function cellToBytes(cell: CsvCell | undefined, keepApostrophes: boolean): Uint8Array | null {
  if (cell === undefined || (cell.text === '' && !cell.quoted)) return null
  return textToBytes(unescapeFormula(cell.text, keepApostrophes))
}

function textToBytes(text: string): Uint8Array {
  const base64 = text.startsWith(base64Mark) ? text.slice(base64Mark.length) : undefined
  return base64 !== undefined && isBase64(base64) ? Uint8Array.from(Buffer.from(base64, 'base64')) : utf8(text)
}

function rowToJson(cells: readonly CsvCell[], { names, kinds, keepApostrophes }: CsvTable): Uint8Array {
  const members = names.map((name, at) => {
    const { text = '', quoted = false } = cells[at] ?? {}
    const unescaped = unescapeFormula(text, keepApostrophes)
    return `${JSON.stringify(name)}:${text.trim() === '' && !quoted ? 'null' : kinds.json(at, unescaped)}`
  })
  return utf8(`{${members.join(',')}}`)
}

/** Parses `name=value;name=value`, a JSON array of pairs, or a JSON object. */
function parseHeaders(text: string): ImportedHeader[] {
  if (text === '') return []
  return parseHeaderPairs(text).map(([key, value]) => ({ key, value: value === null ? null : textToBytes(value) }))
}

function parseHeaderPairs(text: string): readonly (readonly [string, string | null])[] {
  if (!beginsLikeJson(text)) {
    return text.split(';').map(pair => {
      const at = pair.indexOf('=')
      return at === -1 ? [pair, ''] : [pair.slice(0, at), pair.slice(at + 1)]
    })
  }
  try {
    const parsed = JSON.parse(text) as object
    const pairs = Array.isArray(parsed) ? (parsed as unknown[]) : Object.entries(parsed)
    if (pairs.every(isPair)) return pairs
  } catch {
    // Rejected below, like JSON of any other shape.
  }
  throw new Error('the headers are not pairs of a name and a value')
}

const isPair = (pair: unknown): pair is [string, string | null] =>
  Array.isArray(pair) && typeof pair[0] === 'string' && (typeof pair[1] === 'string' || pair[1] === null)

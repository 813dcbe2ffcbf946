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

/** Detects changes that a spreadsheet has made to a table. */
export class SpreadsheetTraces {
  /** The first line with a formula that is escaped by an apostrophe. */
  guardedLine: number | undefined
  /** The first line with an unescaped formula. */
  formulaLine: number | undefined
  #shortenedLine: number | undefined
  #cutLine: number | undefined

  observe({ cells, number }: CsvRow): void {
    for (const { text } of cells) {
      if (text === '') continue
      if (isEscapedFormula(text)) this.guardedLine ??= number
      // Negative numbers begin like a formula, but never get an apostrophe.
      else if (isFormula(text) && Number.isNaN(Number(text))) this.formulaLine ??= number
      if (/^\d[.,]\d{2,5}E\+\d\d$/.test(text)) this.#shortenedLine ??= number
      if (text.length === cellCharsMax) this.#cutLine ??= number
    }
  }

  warnings(): string[] {
    return [
      ...(this.#shortenedLine === undefined
        ? []
        : [`Line ${this.#shortenedLine} has a number such as 1.23457E+18: a spreadsheet program has dropped its last digits.`]),
      ...(this.#cutLine === undefined
        ? []
        : [`Line ${this.#cutLine} has a text of exactly 32,767 characters: a spreadsheet program may have cut it off.`]),
    ]
  }
}

/** Excel cuts off longer cells. */
const cellCharsMax = 32_767

type Kind = 'number' | 'decimal-comma' | 'boolean'

const tests: Readonly<Record<Kind, RegExp>> = {
  number: /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/,
  'decimal-comma': /^-?(?:0|[1-9]\d*)(?:,\d+)?$/,
  boolean: /^(?:true|false)$/i,
}
const kinds: readonly Kind[] = ['number', 'decimal-comma', 'boolean']
/** Matches numbers that are ambiguous: `1.234` may also mean 1234. */
const maybeThousands = /^-?\d{1,3}[.,]\d{3}$/

/**
 * Infers which columns contain only numbers or only booleans. All others are strings, so that no column mixes types. The result is final
 * only after every row has been observed.
 */
export class ColumnKinds {
  readonly #columns: { readonly possible: Set<Kind>; hasFraction: boolean; hasClearFraction: boolean }[] = []

  observe(cells: readonly CsvCell[]): void {
    for (const [at, { text }] of cells.entries()) {
      const typed = text.trim()
      if (typed === '') continue
      const column = (this.#columns[at] ??= { possible: new Set(kinds), hasFraction: false, hasClearFraction: false })
      if (column.possible.size === 0) continue
      for (const kind of column.possible) if (!tests[kind].test(typed)) column.possible.delete(kind)
      const isFraction = /[.,]/.test(typed)
      column.hasFraction ||= isFraction
      column.hasClearFraction ||= isFraction && !maybeThousands.test(typed)
    }
  }

  /** The JSON of a cell that is not empty. Numbers keep all their digits. */
  json(at: number, text: string): string {
    const column = this.#columns[at]
    const typed = text.trim()
    const [kind] = column?.possible ?? []
    if (kind === undefined || !tests[kind].test(typed)) return JSON.stringify(text)
    if (kind === 'boolean') return typed.toLowerCase()
    if (column?.hasFraction === true && !column.hasClearFraction) return JSON.stringify(text)
    return typed.replace(',', '.')
  }
}

export interface CsvTable {
  readonly layout: TableLayout
  /** A unique name for each column. */
  readonly names: readonly string[]
  readonly fields: ImportedFields
  readonly times: TimesOfFile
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
    const plain = hasNames && name !== '' ? name : `column ${at + 1}`
    const count = (seen.get(plain) ?? 0) + 1
    seen.set(plain, count)
    return count === 1 ? plain : `${plain} (${count})`
  })
}

/** Returns a function that turns rows into records. It throws for a row that does not fit the columns. */
export function createRowConverter(reading: CsvTable): (row: CsvRow, source: () => string) => ImportedRecord {
  const { names, fields, times } = reading
  const columnOf = (name: string | null) => (name === null ? -1 : names.indexOf(name))
  const columns = {
    key: columnOf(fields.key),
    value: typeof fields.value === 'string' ? -1 : columnOf(fields.value.field),
    headers: columnOf(fields.headers),
    partition: columnOf(fields.partition),
    timestamp: columnOf(fields.timestamp),
  }
  const areMilliseconds = fields.timestamp !== null && isMillisecondsName(fields.timestamp, names)
  const needed = fields.value === 'whole' ? names.length - 1 : Math.max(columns.key, columns.value)
  return (row, source) => {
    const cells = fittingCells(row, reading, { needed, value: columns.value, source })
    reading.traces.observe(row)
    if (fields.value === 'whole') reading.kinds.observe(cells)
    const text = (column: number) => cells[column]?.text ?? ''
    const bytes = (column: number) => cellBytes(cells[column], reading.keepApostrophes)
    return {
      partition: partitionNumber(text(columns.partition)),
      timestampMs: importedTime(text(columns.timestamp), areMilliseconds, times),
      key: bytes(columns.key),
      value: fields.value === 'whole' ? rowObject(cells, reading) : bytes(columns.value),
      headers: headersOf(withoutApostrophe(text(columns.headers), reading.keepApostrophes)),
    }
  }
}

interface Fit {
  /** The last column that every row must have. */
  readonly needed: number
  readonly value: number
  readonly source: () => string
}

function fittingCells(row: CsvRow, { layout, names }: CsvTable, { needed, value, source }: Fit): readonly CsvCell[] {
  const cells = layout.isSpaced || layout.isQuoted ? row.cells.map(cell => normalizeCell(layout, cell)) : row.cells
  const count = `it has ${cells.length} ${cells.length === 1 ? 'cell' : 'cells'}, but the table has ${names.length} columns`
  if (cells.length <= needed) throw new Error(count)
  if (cells.length <= names.length || cells.slice(names.length).every(cell => cell.text.trim() === '')) return cells
  const json = value === names.length - 1 ? jsonAtEnd(source(), value, layout.separator) : undefined
  if (json !== undefined) return [...cells.slice(0, value), { text: json, quoted: true }]
  const separator = layout.separator === '\t' ? 'a tab' : `“${layout.separator}”`
  throw new Error(`${count}. Text that contains ${separator} must be in quotation marks`)
}

/** JSON in the last column is accepted without quotation marks around it, although its commas look like separators. */
function jsonAtEnd(row: string, column: number, separator: string): string | undefined {
  const rest = row.split(separator).slice(column).join(separator).trim()
  if (row.split(separator, column).join('').includes('"') || !/^[{[]/.test(rest)) return undefined
  try {
    JSON.parse(rest)
    return rest
  } catch {
    return undefined
  }
}

const withoutApostrophe = (text: string, isKept: boolean): string => (!isKept && isEscapedFormula(text) ? text.slice(1) : text)

function cellBytes(cell: CsvCell | undefined, keepApostrophes: boolean): Uint8Array | null {
  if (cell === undefined || (cell.text === '' && !cell.quoted)) return null
  return textBytes(withoutApostrophe(cell.text, keepApostrophes))
}

function textBytes(text: string): Uint8Array {
  const base64 = text.startsWith(base64Mark) ? text.slice(base64Mark.length) : undefined
  return base64 !== undefined && isBase64(base64) ? Uint8Array.from(Buffer.from(base64, 'base64')) : utf8(text)
}

function rowObject(cells: readonly CsvCell[], { names, kinds, keepApostrophes }: CsvTable): Uint8Array {
  const members = names.map((name, at) => {
    const { text = '', quoted = false } = cells[at] ?? {}
    const plain = withoutApostrophe(text, keepApostrophes)
    return `${JSON.stringify(name)}:${text.trim() === '' && !quoted ? 'null' : kinds.json(at, plain)}`
  })
  return utf8(`{${members.join(',')}}`)
}

/** Parses `name=value;name=value`, a JSON array of pairs, or a JSON object. */
function headersOf(text: string): ImportedHeader[] {
  if (text === '') return []
  return headerPairs(text).map(([key, value]) => ({ key, value: value === null ? null : textBytes(value) }))
}

function headerPairs(text: string): readonly (readonly [string, string | null])[] {
  if (!/^[[{]/.test(text)) {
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

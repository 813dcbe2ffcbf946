// Reads the records to import from a CSV file. Options that the user has not set, such as which column holds the key, are detected
// from the start of the file: with the header `key,value,timestamp`, each row is one record.
// If a guess is ambiguous, the import waits for the user's choice. Two such cases come from spreadsheets: a last row such as
// `Total,1500` may be a sum rather than a record, and the apostrophe in `'=1+1` may only be there to disable a formula.
import type { ImportParseOptions } from '../../contract/views/transfer.ts'
import { CsvParser, type CsvRow } from '../../shared/csv/csv-parser.ts'
import { findLayout, isTotalName, type TableLayout } from '../../shared/csv/table.ts'
import type { DateOrder } from '../../shared/time/parse-date.ts'
import { badInput } from '../../base/failures.ts'
import type { TextFile } from '../../base/files/text-file.ts'
import { ColumnKinds, columnNames, createRowConverter, type CsvTable, SpreadsheetTraces } from './csv-record.ts'
import type { ImportedRecord } from '../imported-record.ts'
import { countKnown, findFields, dropUnusedFields, type KeepOptions, type ImportedFields } from './known-fields.ts'
import { OffsetOrderCheck } from './offset-order.ts'
import type { ReadRecord, RecordFile } from './record-file.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'

/** Opens a CSV table, whose column names say what each column contains. */
export async function openTableRecords(file: TextFile, options: ImportParseOptions, keep: KeepOptions): Promise<RecordFile> {
  const firstChunk = await readFirstChunk(file)
  // The layout has the separator and the first row (`head`).
  const layout = findLayout(firstChunk, countKnown, options.separator ?? undefined)
  const hasNames = options.hasNames ?? looksLikeNames(layout)
  const names = columnNames(layout, hasNames)
  const detected =
    options.fields === null ? detectFields(names, layout, firstChunk) : { fields: options.fields, ambiguity: null, unused: [] }
  const dateOrder = options.dateOrder ?? detectDateOrder(firstChunk, layout, names.indexOf(detected.fields.timestamp ?? ''))
  const table: CsvTable = {
    layout,
    names,
    fields: dropUnusedFields(detected.fields, keep),
    times: { timeZone: options.timeZone ?? 'UTC', dateOrder, notes: new Set() },
    keepApostrophes: options.apostrophes === 'keep',
    kinds: new ColumnKinds(),
    traces: new SpreadsheetTraces(),
  }
  const offsetOrder = new OffsetOrderCheck()
  const positionColumns = {
    partition: names.indexOf(detected.fields.partition ?? ''),
    offset: names.findIndex(name => name.toLowerCase() === 'offset'),
  }
  const state: ReadState = {
    totalRow: options.totalRow,
    totalLine: null,
    hasRecords: false,
    hasValues: false,
    offsetOrder,
    positionColumns,
  }
  const { traces, times } = table
  return {
    file,
    reading: {
      ...options,
      separator: layout.separator,
      hasNames,
      fields: detected.fields,
      dateOrder,
      apostrophes: options.apostrophes ?? 'remove',
      totalRow: options.totalRow ?? 'leave-out',
    },
    names,
    offsetOrder,
    records: () => readRecords(file, table, hasNames, state),
    unclear: () => detected.ambiguity ?? describeUnclearRows(options, table, state),
    findings: () => ({
      warnings: [
        ...(detected.unused.length === 0 ? [] : [`Not imported: ${formatQuotedList(detected.unused)}.`]),
        ...(isMessagesTable(names, firstChunk) ? [messagesTableWarning] : []),
        ...traces.warnings(),
        ...times.notes,
      ],
      totalRowLine: state.totalLine,
      apostropheLine: traces.guardedLine ?? null,
    }),
  }
}

/** Recognizes the titles and the time format of the Messages table. */
const isMessagesTable = (names: readonly string[], firstChunk: string): boolean =>
  names.includes('Time') && names.includes('Value') && /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}\b/.test(firstChunk)

const messagesTableWarning =
  'This file seems to have the columns of the Messages table, which do not preserve binary data, line breaks, headers or the order of records. For an exact import, export as Raw.'

async function readFirstChunk(file: TextFile): Promise<string> {
  for await (const { text } of file.pieces()) if (text !== '') return text
  return ''
}

/** True when the first row looks like column names: words, all of them different. */
function looksLikeNames({ head }: TableLayout): boolean {
  const texts = head?.cells.map(cell => cell.text.trim()).filter(text => text !== '') ?? []
  return texts.every(text => /^[\p{L}_][^{}"]{0,99}$/u.test(text)) && new Set(texts).size === texts.length
}

interface DetectedFields {
  readonly fields: ImportedFields
  /** Why the fields are only a guess. Null if they are certain. */
  readonly ambiguity: string | null
  readonly unused: readonly string[]
}

function detectFields(names: readonly string[], { head }: TableLayout, firstChunk: string): DetectedFields {
  /** The fallback, in which the whole row becomes the value. */
  const useWholeRow = (ambiguity: string, key: string | null = null): DetectedFields => ({
    fields: { key, value: 'whole', headers: null, partition: null, timestamp: null },
    ambiguity,
    unused: [],
  })
  if (head === null) return useWholeRow('the file is empty')
  if (/^\s*\{"/.test(firstChunk))
    return useWholeRow(`line ${head.number} is JSON, not a table header: import the file as JSON lines`)
  const matched = findFields(names)
  if (matched === undefined)
    return useWholeRow(
      `there is no column “value” (line ${head.number} has ${formatQuotedList(names)})`,
      names.find(it => it.toLowerCase() === 'key') ?? null,
    )
  const { fields, unknown: unused } = matched
  // Redpanda Console replaces commas by semicolons in its CSV, and the original text cannot be restored.
  const isRedpandaExport = names.includes('partitionID') && names.includes('valueSize')
  if (isRedpandaExport) {
    const ambiguity = 'Redpanda Console replaces every comma with a semicolon in CSV: export as JSON instead'
    return { fields, ambiguity, unused }
  }
  if (matched.isAmbiguous && unused.length > 0) {
    const valueColumn = (fields.value as { field: string }).field
    const ambiguity = `the value could be ${formatQuotedList([valueColumn])}, or the whole row with ${formatQuotedList(unused)}`
    return { fields, ambiguity, unused }
  }
  return { fields, ambiguity: null, unused }
}

/** Such as `31/12/2026` or `12-31-26`. */
const numericDate = /^\s*(?<first>\d{1,2})(?<separator>[/-])(?<second>\d{1,2})\k<separator>\d{2,4}\b/

/** Finds the order of day and month in the first rows; null when they allow both, or contradict each other. */
function detectDateOrder(firstChunk: string, { separator }: TableLayout, column: number): DateOrder | null {
  if (column === -1) return null
  const orders = new Set<DateOrder>()
  for (const { cells } of new CsvParser(separator).take(firstChunk)) {
    const date = numericDate.exec(cells[column]?.text ?? '')?.groups
    if (Number(date?.['first']) > 12) orders.add('day-first')
    if (Number(date?.['second']) > 12) orders.add('month-first')
  }
  return orders.size === 1 ? ([...orders][0] ?? null) : null
}

/** What has been learned about the rows. `readRecords` updates it. */
interface ReadState {
  /** The user's choice for a row with totals; null if there is none yet. */
  readonly totalRow: ImportParseOptions['totalRow']
  /** The line of the row with totals, if there is one. */
  totalLine: number | null
  hasRecords: boolean
  hasValues: boolean
  readonly offsetOrder: OffsetOrderCheck
  /** The columns with a record's original position; -1 if missing. */
  readonly positionColumns: Readonly<Record<'partition' | 'offset', number>>
}

async function* readRecords(
  file: TextFile,
  table: CsvTable,
  hasNames: boolean,
  state: ReadState,
): AsyncGenerator<ReadRecord, void> {
  const { head } = table.layout
  if (head === null) return
  state.offsetOrder.restart()
  const toRecord = createRowConverter(table)
  const firstLine = hasNames ? head.number + 1 : head.number
  // Each row is held back until the next one is read, because only the last row can have totals.
  let heldRow: HeldRow | undefined
  for await (const { row, source, bytes } of readRows(file, table.layout)) {
    if (row.number < firstLine) continue
    if (heldRow !== undefined) yield releaseRow(heldRow, state)
    heldRow = { row, bytes, ...tryConvert(() => toRecord(row, source)) }
  }
  if (heldRow === undefined) return
  if (isTotal(heldRow.row)) state.totalLine = heldRow.row.number
  if (state.totalLine === null || state.totalRow === 'record') yield releaseRow(heldRow, state)
}

/** A converted row, with either its record or the reason why it is invalid. */
interface HeldRow {
  readonly row: CsvRow
  readonly bytes: number
  readonly record: ImportedRecord | undefined
  readonly problem: string
}

function tryConvert(convert: () => ImportedRecord): Pick<HeldRow, 'record' | 'problem'> {
  try {
    return { record: convert(), problem: '' }
  } catch (error) {
    return { record: undefined, problem: (error as Error).message }
  }
}

/** Returns the record of a row and notes it in `state`, or throws if the row is invalid. */
function releaseRow({ row, bytes, record, problem }: HeldRow, state: ReadState): ReadRecord {
  if (record === undefined) throw badInput(`line ${row.number}: ${problem}`)
  const { partition, offset } = state.positionColumns
  state.offsetOrder.observe(row.cells[partition]?.text ?? '', row.cells[offset]?.text ?? '', row.number)
  state.hasRecords = true
  state.hasValues ||= record.value !== null
  return { record, line: row.number, bytes }
}

interface SourcedRow {
  readonly row: CsvRow
  /** Returns the text of the row as it is in the file. */
  readonly source: () => string
  readonly bytes: number
}

async function* readRows(file: TextFile, { separator }: TableLayout): AsyncGenerator<SourcedRow, void> {
  const parser = new CsvParser(separator)
  const source = () => parser.source()
  let bytes = 0
  for await (const piece of file.pieces()) {
    bytes = piece.bytes
    for (const row of parser.take(piece.text)) yield { row, source, bytes }
  }
  for (const row of parser.end()) yield { row, source, bytes }
}

const isTotal = (row: CsvRow): boolean => isTotalName(row.cells.find(cell => cell.text.trim() !== '')?.text ?? '')

/** Returns the first doubt that reading the rows has raised, unless the user has already decided it. */
function describeUnclearRows(options: ImportParseOptions, { names, traces }: CsvTable, state: ReadState): string | null {
  const missingValues = options.fields === null ? describeMissingValues(state, names) : null
  const unclearApostrophes = options.apostrophes === null ? describeUnclearApostrophes(traces) : null
  return missingValues ?? unclearApostrophes ?? describeUnclearTotal(state)
}

const describeUnclearTotal = ({ totalRow, totalLine }: ReadState): string | null =>
  totalLine === null || totalRow !== null ? null : `line ${totalLine} looks like a total rather than a record`

/** Only exports, which have an offset column, may consist entirely of tombstones. In any other table, the values were probably lost. */
const describeMissingValues = ({ hasRecords, hasValues }: ReadState, names: readonly string[]): string | null =>
  !hasRecords || hasValues || names.some(name => name.toLowerCase() === 'offset')
    ? null
    : 'no row has a value: every record would be a tombstone, which deletes its key from a compacted topic'

const describeUnclearApostrophes = ({ guardedLine: apostropheLine, formulaLine }: SpreadsheetTraces): string | null =>
  apostropheLine === undefined || formulaLine === undefined
    ? null
    : `line ${apostropheLine} has an apostrophe before a formula, but line ${formulaLine} does not: the apostrophe may be part of the text`

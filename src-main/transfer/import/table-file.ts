// Reads the records to import from a CSV file. Options that the user has not set (null), such as which column holds the key, are detected
// from the start of the file: with the header `key,value,timestamp`, each row is one record.
// If a guess is ambiguous, the import waits for the user's choice. Two such cases come from spreadsheets: a last row such as
// `Total,1500` may be a sum rather than a record, and the apostrophe in `'=1+1` may only be there to disable a formula.
import { flattenBatches } from '../../base/batches.ts'
import type { ImportParseOptions } from '../../contract/views/transfer.ts'
import type { CsvRow } from '../../shared/csv/csv-parser.ts'
import { findLayout, looksLikeHeader, type TableLayout } from '../../shared/csv/table.ts'
import { badInput } from '../../base/failures.ts'
import type { TextFile } from '../../base/files/text-file.ts'
import type { TopLevelTypes } from '../../formats/fields/field-types.ts'
import { ColumnTypes } from './column-types.ts'
import { columnNames, type CsvTable, SpreadsheetTraces } from './csv-record.ts'
import { detectDateOrder, detectFields, mayBeHeader, mayBeRecord } from './detect-table.ts'
import { countKnownNames, dropUnusedFields, findTopicField, type KeepOptions } from './known-fields.ts'
import type { RecordFile } from './record-file.ts'
import { readRows, RowReader } from './row-reader.ts'
import { type SourceTopicOptions, SourceTopics } from './source-topics.ts'
import { formatQuotedList } from '../../shared/text/lists.ts'

export type FindTargetTypes = (names: readonly string[]) => Promise<TopLevelTypes | undefined>

/** Opens a CSV table, whose column names say what each column contains. `keep` says whether partitions and timestamps are imported. */
export async function openTableRecords(
  file: TextFile,
  options: ImportParseOptions,
  keep: KeepOptions & SourceTopicOptions & { readonly isSeed?: boolean },
  findTargetTypes?: FindTargetTypes,
): Promise<RecordFile> {
  const firstChunk = await readFirstChunk(file)
  // The layout is the separator and the first row. Unless the user has chosen a separator, known names such as "key" help to detect it.
  const layout = findLayout(firstChunk, countKnownNames, options.separator ?? undefined)
  if (layout.head === null) await assertEmpty(file, layout)
  const hasNames = options.hasNames ?? looksLikeHeader(layout.head)
  const names = columnNames(layout, hasNames)
  // `fields` says which column holds the key, the value and so on. `unused` lists the columns that are not imported.
  const detected =
    options.fields === null ? detectFields(names, layout, firstChunk) : { fields: options.fields, ambiguity: null, unused: [] }
  const timestampColumn = findColumn(names, name => name === (detected.fields.timestamp ?? ''))
  // Whether 01/02 has the day or the month first.
  const dateOrder =
    options.dateOrder ?? (timestampColumn === undefined ? null : detectDateOrder(firstChunk, layout, timestampColumn))
  const { value, ...otherParts } = detected.fields
  const keepApostrophes = options.apostrophes === 'keep'
  const target = value === 'whole' ? await findTargetTypes?.(names) : undefined
  const table: CsvTable = {
    layout,
    names,
    fields: dropUnusedFields(detected.fields, keep),
    times: { timeZone: options.timeZone ?? 'UTC', dateOrder, notes: new Set() },
    keepApostrophes,
    types: new ColumnTypes({
      names,
      partNames: Object.values(otherParts),
      separator: layout.separator,
      hasTrailingSeparator: hasNames && layout.head?.cells.at(-1)?.text.trim() === '',
      keepApostrophes,
      mixedAsText: options.mixedAsText,
      target,
    }),
    traces: new SpreadsheetTraces(),
    isSeed: keep.isSeed === true,
  }
  const topicField = findTopicField(names, detected.fields)
  const sourceTopics = topicField === undefined ? undefined : new SourceTopics(keep)
  const rows = new RowReader(file, table, {
    hasHeader: hasNames,
    importsTotalRow: options.totalRow === 'record',
    partitionColumn: findColumn(names, name => name === (detected.fields.partition ?? '')),
    offsetColumn: findColumn(names, isOffsetName),
    topicColumn: findColumn(names, name => name === topicField),
    sourceTopics,
  })
  const isViewExport = isMessagesTable(names, firstChunk)
  // Any other way to read a table finds its columns by their names, which confirms the header.
  const isAmbiguousRow = async (row: CsvRow) =>
    hasNames ? options.fields?.value === 'whole' && (await mayBeRecord(row, layout, firstChunk)) : mayBeHeader(row)
  const needsValueChoice = isViewExport && options.fields === null
  return {
    file,
    ...(needsValueChoice && { needsValueChoice }),
    // The user's options, completed with the detected values and the defaults.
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
    firstRowLine: layout.head?.number,
    isFirstRowAmbiguous: options.hasNames === null && layout.head !== null && (await isAmbiguousRow(layout.head)),
    ...(sourceTopics && { sourceTopics }),
    needsSurvey: true,
    batches: readOptions => rows.readRecords(readOptions),
    enforceSchemaTypes: () => table.types.enforceSchema(),
    // Reading the records updates `rows` and `table` with what it notices. So these are complete only after all records were read.
    // `unclear` returns the question that the user has to decide before the import, or null.
    unclear: () => (needsValueChoice ? messagesTableProblem : (detected.ambiguity ?? describeUnclearRows(options, table, rows))),
    caveats() {
      const { warnings, notes } = value === 'whole' ? table.types.describe() : { warnings: [], notes: [] }
      const line = rows.repeatedHeaderLine
      const skipped = line === undefined ? [] : [`Rows that repeat the header are left out, as in line ${line}.`]
      return { warnings: [...skipped, ...warnings], notes }
    },
    findings: () => ({
      warnings: [
        ...(isViewExport ? [messagesTableLosses] : []),
        ...(detected.unused.length === 0 ? [] : [`Not imported: ${formatQuotedList(detected.unused)}.`]),
        ...table.traces.warnings(),
        ...table.times.notes,
      ],
      totalRowLine: rows.totalRowLine,
      // A guarded cell has an apostrophe before a formula.
      apostropheLine: table.traces.guardedLine ?? null,
    }),
  }
}

/** Throws BAD_INPUT for a first row that the detection of the layout could not read. */
async function assertEmpty(file: TextFile, layout: TableLayout): Promise<void> {
  for await (const { row, source } of flattenBatches(readRows(file, layout)))
    if (!/^"?sep=/i.test(source))
      throw badInput(
        `line ${row.number}: the first row of a table must end within the first 256 KiB`,
        'Import the data as JSON lines.',
      )
}

function findColumn(names: readonly string[], isMatch: (name: string) => boolean): number | undefined {
  const index = names.findIndex(isMatch)
  return index === -1 ? undefined : index
}

const isOffsetName = (name: string): boolean => name.toLowerCase() === 'offset'

/** Recognizes an export of the app's own Messages table by its column titles and its time format. */
const isMessagesTable = (names: readonly string[], firstChunk: string): boolean =>
  names.includes('Time') && names.includes('Value') && /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}\b/.test(firstChunk)

const messagesTableProblem =
  'the file has the columns of the Messages table, which lack the original bytes and headers: export the records “For importing”'

const messagesTableLosses =
  'From the Messages table, an empty value becomes a tombstone, an empty key becomes no key, and several headers become one.'

export async function readFirstChunk(file: TextFile): Promise<string> {
  for await (const { utf8 } of file.pieces()) if (utf8.length > 0) return utf8.toString()
  return ''
}

/** Returns the first doubt that reading the rows has raised. An option that is not null means that the user has already decided it. */
function describeUnclearRows(options: ImportParseOptions, { names, traces }: CsvTable, rows: RowReader): string | null {
  const missingValues = options.fields === null ? describeMissingValues(rows, names) : null
  const unclearApostrophes = options.apostrophes === null ? describeUnclearApostrophes(traces) : null
  const unclearTotal = options.totalRow === null ? describeUnclearTotal(rows) : null
  return missingValues ?? unclearApostrophes ?? unclearTotal
}

/** Only exports, which have an offset column, may consist entirely of tombstones. In any other table, the values were probably lost. */
function describeMissingValues({ hasRecords, hasValues }: RowReader, names: readonly string[]): string | null {
  const hasOnlyTombstones = hasRecords && !hasValues
  if (!hasOnlyTombstones || names.some(isOffsetName)) return null
  return 'no row has a value: every record would be a tombstone, which deletes its key from a compacted topic'
}

const describeUnclearTotal = ({ totalRowLine }: RowReader): string | null =>
  totalRowLine === null ? null : `line ${totalRowLine} looks like a total rather than a record`

/** If only some formulas in a file have an apostrophe, it is unclear whether the apostrophes escape them or are part of the data. */
const describeUnclearApostrophes = ({ guardedLine: apostropheLine, formulaLine }: SpreadsheetTraces): string | null =>
  apostropheLine === undefined || formulaLine === undefined
    ? null
    : `line ${apostropheLine} has an apostrophe before a formula, but line ${formulaLine} does not: the apostrophe may be part of the text`

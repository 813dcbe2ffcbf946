// Computes the cells that the Messages table would show for a record, so that an export can write or sort by the same columns.
// For example, the columns `offset` and `customer.city` give the cells `[7, 'Oslo']`.
// For sorting, a record is first converted to a *row*, from which each column takes its cell. A row has a *preview* of each *part* of
// the record (its key, value and headers), which is the decoded text, truncated if it is long.
import type { ViewColumns } from '../../contract/calls/view-layout.ts'
import { type BuiltInColumnName, formatColumnTitle, findColumnSource } from '../../contract/fields/column-path.ts'
import { builtInColumns, type Cell } from '../../shared/fields/view-columns.ts'
import type { Preview, RecordRow } from '../../contract/views/records.ts'
import { badInput } from '../../base/failures.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import { type LogRecord, type RecordContext, sizeOf } from '../../formats/log-record.ts'
import { recordRow } from '../../records/messages/record-row.ts'
import { createWholeFieldReader, rowColumns } from '../../records/messages/row-columns.ts'
import { formatHeader } from '../../shared/text/text-search.ts'
import { createRecordTimeFormat } from '../../shared/time/record-time.ts'
import { createWholeKeyReader, readWholePart } from './whole-part.ts'
import { topicFieldName } from '../../contract/fields/record-field.ts'

/** The cells of the Messages table. The caller must first load the records' schemas with `decoding.prepare`. */
export interface ViewCells {
  /** Returns the cells for sorting. Long texts are truncated, as in the table, so that the order is the same as there. */
  preview(partition: number, record: LogRecord): Cell[]
  /** Returns the cells for writing. Nothing is truncated, and text keeps its line breaks. */
  whole(partition: number, record: LogRecord): Cell[]
}

/** Throws BAD_INPUT for a column that names no field. `withOffset` adds the offset from UTC to the times of `whole`. */
export function createViewCells(
  columns: ViewColumns,
  decoding: Decoding,
  timeZone: string,
  { withOffset = false } = {},
): ViewCells {
  const { resolvedColumns, fieldPaths } = resolveColumns(columns)
  // Rows are to include the fields that the columns name, and the details of the record's batch, such as its producer id.
  const rowExtras = rowColumns({ fields: fieldPaths, batchFacts: true }, decoding)
  const shownPartsDecoding = limitToShownParts(decoding, columns)
  const readWhole = createWholeCells(columns, decoding, createRecordTimeFormat(timeZone, { withOffset }))
  const preview: ViewCells['preview'] = (partition, record) => {
    const row = recordRow(partition, record, shownPartsDecoding, rowExtras)
    return resolvedColumns.map(({ cell }) => cell(row, timeZone))
  }
  return {
    preview,
    whole: (partition, record) => (record.damage === undefined ? readWhole(partition, record) : preview(partition, record)),
  }
}

export const listColumnTitles = (columns: ViewColumns): string[] => resolveColumns(columns).resolvedColumns.map(it => it.title)

/** The records of a topic set always name their topic. */
export const withTopicColumn = (columns: ViewColumns): ViewColumns =>
  columns.includes(topicFieldName) ? columns : [topicFieldName, ...columns]

type TimeFormat = (timestampMs: number) => string
type CellReader = (partition: number, record: LogRecord) => Cell

/** Builds no row, and reads all fields in one pass over the record's bytes. */
function createWholeCells(columns: ViewColumns, decoding: Decoding, formatTime: TimeFormat): ViewCells['whole'] {
  const paths: string[] = []
  // A number is the index of a field in `paths`.
  const readers = columns
    .flatMap(column => findColumnSource(column) ?? [])
    .map((source): CellReader | number => {
      if ('builtIn' in source) return createBuiltInReader(source.builtIn, decoding, formatTime)
      if (!source.path.startsWith('header:')) return paths.push(source.path) - 1
      const name = source.path.slice('header:'.length)
      return (_, record) => readWholePart('header', record.headers.find(it => it.name === name)?.value ?? null, record, decoding)
    })
  const readFields = createWholeFieldReader(paths, decoding)
  return (partition, record) => {
    const fields = readFields(record)
    return readers.map(read => (typeof read === 'number' ? (fields[read] ?? null) : read(partition, record)))
  }
}

function createBuiltInReader(name: BuiltInColumnName, decoding: Decoding, formatTime: TimeFormat): CellReader {
  switch (name) {
    case 'partition':
      return partition => partition
    case 'offset':
      return (_, record) => record.offset
    case 'size':
      return (_, record) => sizeOf(record)
    case 'timestamp':
      return (_, record) => formatTime(record.timestampMs)
    case 'key': {
      const readKey = createWholeKeyReader(decoding)
      return (_, record) => readKey(record)
    }
    case 'value':
      return (_, record) => readWholePart('value', record.value, record, decoding)
    case 'headers':
      return (_, record) =>
        record.headers
          .map(it => formatHeader(it.name, readWholePart('header', it.value, record, decoding) ?? undefined))
          .join(' ') || null
    default: {
      const withoutParts = limitToShownParts(decoding, [])
      const batchFacts = rowColumns({ fields: [], batchFacts: true }, decoding)
      return (partition, record) => builtInColumns[name].cell(recordRow(partition, record, withoutParts, batchFacts))
    }
  }
}

/**
 * Gives each column a title, and a function `cell` that reads it from a row. A column is either built in, such as `offset`, or the path
 * of a field. Those paths are returned as `fieldPaths`, and a row must have their values in the same order.
 */
function resolveColumns(columns: ViewColumns) {
  const fieldPaths: string[] = []
  const resolvedColumns = columns.map(column => {
    const source = findColumnSource(column)
    if (source === undefined) throw badInput(`“${column}” cannot be a column`, 'Name a field, such as key or customer.city.')
    if ('builtIn' in source) return builtInColumns[source.builtIn]
    const index = fieldPaths.length
    fieldPaths.push(source.path)
    return { title: formatColumnTitle(source.path), cell: (row: RecordRow) => row.fields[index] ?? null }
  })
  return { resolvedColumns, fieldPaths }
}

type RowDecoding = Pick<Decoding, 'preview' | 'checkFormat'>

/** Saves time by not decoding the key, the value or the headers if no column shows them. */
function limitToShownParts(decoding: Decoding, columns: ViewColumns): RowDecoding {
  const shownParts = new Set(columns.map(findPart))
  return {
    // This only serves to highlight invalid records in the table, and no cell depends on it.
    checkFormat: () => undefined,
    preview: (part: Part, bytes: Uint8Array, context?: RecordContext) =>
      shownParts.has(part) ? decoding.preview(part, bytes, context) : unusedPreview,
  }
}

const unusedPreview: Preview = { text: '', truncated: false, decoder: 'empty', reason: '', sizeBytes: 0 }
const partsByColumn: Readonly<Record<string, Part>> = { key: 'key', value: 'value', headers: 'header' }

/** Returns the part of a record whose preview a column shows. */
function findPart(column: string): Part | undefined {
  const source = findColumnSource(column)
  return source !== undefined && 'builtIn' in source ? partsByColumn[source.builtIn] : undefined
}

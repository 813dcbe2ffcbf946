import type { ViewColumns } from '../../contract/calls/view-layout.ts'
import { formatColumnTitle } from '../../shared/fields/column-path.ts'
import { minifyJson } from '../../shared/json/json-scanner.ts'
import { builtInColumns, type Cell, findColumnSource, isTruncated } from '../../shared/fields/view-columns.ts'
import type { Preview, RecordRow } from '../../contract/views/records.ts'
import { badInput } from '../../base/failures.ts'
import { decodeFormatted } from '../../formats/decoders/decode.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { Decoding, Part } from '../../formats/decoders/decoding.ts'
import type { LogRecord, RecordContext } from '../../formats/log-record.ts'
import { recordRow } from '../../records/messages/record-row.ts'
import { createWholeFieldReader, rowColumns } from '../../records/messages/row-columns.ts'

/** The cells of the Messages table, for records whose schemas the decoding has prepared. */
export interface ViewCells {
  readonly titles: readonly string[]
  /** Long cells are truncated, as in the table, which sorts by this text. */
  preview(partition: number, record: LogRecord): Cell[]
  /** The text of *Copy rows*: nothing is truncated. */
  whole(partition: number, record: LogRecord): Cell[]
}

/** Throws BAD_INPUT for a column that names no field. */
export function createViewCells(columns: ViewColumns, decoding: Decoding, timeZone: string): ViewCells {
  const fields: string[] = []
  const resolved = columns.map(column => {
    const source = findColumnSource(column)
    if (source === undefined) throw badInput(`“${column}” cannot be a column`, 'Name a field, such as key or customer.city.')
    if ('builtIn' in source) return builtInColumns[source.builtIn]
    const index = fields.length
    fields.push(source.path)
    return { title: formatColumnTitle(source.path), cell: (row: RecordRow) => row.fields[index] ?? null }
  })
  const optionalColumns = rowColumns({ fields, batchFacts: true }, decoding)
  const readWholeFields = createWholeFieldReader(fields, decoding)
  // No cell contains the poison mark, so the records are not checked.
  const previews = { preview: decoding.preview.bind(decoding), checkFormat: () => undefined }
  const usedParts = new Set(columns.map(findPart))
  const usedPreviews = {
    ...previews,
    preview: (part: Part, bytes: Uint8Array, context?: RecordContext) =>
      usedParts.has(part) ? decoding.preview(part, bytes, context) : unusedPreview,
  }
  const listCells = (row: RecordRow) => resolved.map(({ cell }) => cell(row, timeZone))
  return {
    titles: resolved.map(({ title }) => title),
    preview: (partition, record) => listCells(recordRow(partition, record, usedPreviews, optionalColumns)),
    whole(partition, record) {
      const row = recordRow(partition, record, previews, optionalColumns)
      return listCells(isTruncated(row) ? { ...completeParts(row, record, decoding), fields: readWholeFields(record) } : row)
    },
  }
}

const unusedPreview: Preview = { text: '', truncated: false, decoder: 'empty', reason: '', sizeBytes: 0 }
const partsByColumn: Readonly<Record<string, Part>> = { key: 'key', value: 'value', headers: 'header' }

/** Returns the part of a record whose preview a column shows. */
function findPart(column: string): Part | undefined {
  const source = findColumnSource(column)
  return source !== undefined && 'builtIn' in source ? partsByColumn[source.builtIn] : undefined
}

/** Replaces the truncated previews of the key, the value and the headers, and adds the headers that the row omits. */
function completeParts(row: RecordRow, record: LogRecord, decoding: Decoding): RecordRow {
  const complete = (part: Part, bytes: Uint8Array | null, shown: Preview | null | undefined): Preview | null => {
    if (bytes === null) return null
    if (shown?.truncated === false) return shown
    return {
      ...(shown ?? decoding.preview(part, bytes, record)),
      text: decodeWhole(part, bytes, record, decoding),
      truncated: false,
    }
  }
  return {
    ...row,
    key: complete('key', record.key, row.key),
    value: complete('value', record.value, row.value),
    headers: record.headers.map(({ name, value }, at) => ({ name, value: complete('header', value, row.headers[at]?.value) })),
  }
}

/** Bytes that cannot be decoded are written in hex, as the table shows them. */
function decodeWhole(part: Part, bytes: Uint8Array, record: LogRecord, decoding: Decoding): string {
  const decoded = decoding.whole(part, bytes, record)
  try {
    const text = decoded.truncated || decoded.text === null ? decoding.text(part, bytes, record) : decoded.text
    return decoded.language === 'json' ? minifyJson(text) : text
  } catch (error) {
    if (error instanceof DecodeError) return decodeFormatted(bytes, 'hex')
    throw error
  }
}

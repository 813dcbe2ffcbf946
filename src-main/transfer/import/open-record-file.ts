// Opens a file for an import or its preview, and chooses the parser for its format: plain lines, CSV or JSON.
import { mapBatches } from '../../base/batches.ts'
import { openTextFile, readLines, type TextFile } from '../../base/files/text-file.ts'
import { trimUtf8 } from '../../base/files/utf8-text.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { ImportParseOptions } from '../../contract/views/transfer.ts'
import { openJsonRecords } from './json-file.ts'
import type { RecordFile } from './record-file.ts'
import type { SourceTopicOptions } from './source-topics.ts'
import { type FindTargetTypes, openTableRecords } from './table-file.ts'

type ImportRequest = Pick<ParsedOf<'transfer.import'>, 'format' | 'reading' | 'keepPartition' | 'keepTimestamp'>

/** `reading` has the parse options that the user has chosen. Those that are null are detected from the file. */
export interface RecordFileRequest extends ImportRequest, SourceTopicOptions {
  readonly path: string
  /** Applies to times without a time zone, unless `reading` names another. */
  readonly timeZone: string
  /** Only this many bytes are read to check the encoding and detect the types of columns. Default: the whole file. */
  readonly detectBytesMax?: number
  readonly isSeed?: boolean
}

export const emptyParseOptions: ImportParseOptions = {
  encoding: null,
  separator: null,
  hasNames: null,
  fields: null,
  dateOrder: null,
  timeZone: null,
  apostrophes: null,
  totalRow: null,
  mixedAsText: false,
}

/** Throws NOT_FOUND or BAD_INPUT for a file that cannot be read at all. */
export async function openRecordFile(request: RecordFileRequest, findTargetTypes?: FindTargetTypes): Promise<RecordFile> {
  const { path, format, reading, detectBytesMax } = request
  const options = { ...(reading ?? emptyParseOptions), timeZone: reading?.timeZone ?? request.timeZone }
  const file = await openTextFile(path, {
    encoding: options.encoding ?? undefined,
    ...(detectBytesMax === undefined ? {} : { detectBytesMax }),
  })
  const optionsWithEncoding = { ...options, encoding: file.encoding }
  if (format === 'text') return openLineRecords(file, optionsWithEncoding)
  if (format === 'csv') return await openTableRecords(file, optionsWithEncoding, request, findTargetTypes)
  return await openJsonRecords(file, optionsWithEncoding, request)
}

/** Reads each line that is not empty as the value of a record without a key. */
export function openLineRecords(file: TextFile, reading: ImportParseOptions): RecordFile {
  // `fields` says which part of the input each part of a record comes from. Here, the value is the whole line.
  const fields = { key: null, value: 'whole', headers: null, partition: null, timestamp: null } as const
  return {
    file,
    reading: { ...reading, fields },
    // Plain lines have no columns, no ambiguities (`unclear`), and nothing to warn about (`findings`).
    names: [],
    needsSurvey: false,
    batches: () =>
      mapBatches(readLines(file), ({ utf8, number, bytes }) => {
        if (trimUtf8(utf8).length === 0) return undefined
        const record = { partition: undefined, timestampMs: undefined, key: null, headers: [], value: utf8 }
        return { record, line: number, bytes }
      }),
    unclear: () => null,
    caveats: () => ({ warnings: [], notes: [] }),
    findings: () => ({ warnings: [], totalRowLine: null, apostropheLine: null }),
  }
}

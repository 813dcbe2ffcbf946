import type { ParsedOf } from '../../contract/contract.ts'
import type { ImportPreview, ImportParseOptions, ImportCounts } from '../../contract/views/transfer.ts'
import { openTextFile, type TextFile, textLines } from '../../base/files/text-file.ts'
import { utf8, type ImportedRecord } from '../imported-record.ts'
import { openJsonRecords } from './json-file.ts'
import type { OffsetOrderCheck } from './offset-order.ts'
import { openTableRecords } from './table-file.ts'
import { FailureError } from '../../contract/failure.ts'
import { badInput } from '../../base/failures.ts'
import type { WriteCheck } from '../../records/produce/write-check/write-check.ts'

interface ValidationOptions {
  readonly keepPartition: boolean
  readonly partitionCount: number
  /** Reads only this much of the file. */
  readonly bytesMax?: number
  readonly onRecord?: (record: ImportedRecord) => void
  /** Called from time to time with the number of bytes read. */
  readonly onProgress?: (bytes: number) => void
}

interface ValidationResult {
  readonly counts: ImportCounts
  /** Why the first invalid record was rejected. */
  readonly problem: FailureError | null
}

/** Reads the records of a file without writing any, so that all invalid records are found before the first one is sent. */
export async function validateRecords(file: RecordFile, request: ValidationOptions): Promise<ValidationResult> {
  const { bytesMax = Number.POSITIVE_INFINITY } = request
  const counts = { records: 0, nullKeys: 0, nullValues: 0, isWhole: true }
  try {
    for await (const { record, line, bytes } of file.records()) {
      checkPartition(record, line, request)
      request.onRecord?.(record)
      counts.records += 1
      if (record.key === null) counts.nullKeys += 1
      if (record.value === null) counts.nullValues += 1
      if (counts.records % 1_000 === 0) request.onProgress?.(bytes)
      if (bytes <= bytesMax) continue
      counts.isWhole = false
      break
    }
  } catch (error) {
    if (!(error instanceof FailureError)) throw error
    return { counts, problem: error }
  }
  return { counts, problem: null }
}

function checkPartition({ partition }: ImportedRecord, line: number, { keepPartition, partitionCount }: ValidationOptions): void {
  if (keepPartition && partition !== undefined && partition >= partitionCount)
    throw badInput(
      `line ${line}: the record belongs to partition ${partition}, but the topic has only ${partitionCount} partitions`,
      'Import without keeping the partitions.',
    )
}

export interface ReadRecord {
  readonly record: ImportedRecord
  /** The line on which the record begins. */
  readonly line: number
  /** How many bytes of the file have been read. */
  readonly bytes: number
}

/** The records of a file, with the options used to parse it. */
export interface RecordFile {
  readonly file: TextFile
  /** The user's options, with detected values filled in. */
  readonly reading: ImportParseOptions
  /** The fields or columns that the file has. */
  readonly names: readonly string[]
  /** Reads the records in order; each call starts with the first one. Throws BAD_INPUT that names the line. */
  records(): AsyncGenerator<ReadRecord, void>
  /** Why the file is ambiguous; null when it is not. Final only after all records were read once. */
  unclear(): string | null
  /** Warnings for the user, and automatic decisions. Final only after all records have been read once. */
  findings(): Findings
  /** Missing for a format that has no offsets. */
  readonly offsetOrder?: OffsetOrderCheck
}

type Findings = Pick<ImportPreview, 'warnings' | 'totalRowLine' | 'apostropheLine'>

type ImportRequest = Pick<ParsedOf<'transfer.import'>, 'format' | 'reading' | 'keepPartition' | 'keepTimestamp'>

export interface RecordFileRequest extends ImportRequest {
  readonly path: string
  /** Applies to times without a time zone, unless `reading` names another. */
  readonly timeZone: string
  /** See `openTextFile`. */
  readonly detectBytesMax?: number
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
}

/** Throws NOT_FOUND or BAD_INPUT for a file that cannot be read at all. */
export async function openRecordFile(request: RecordFileRequest): Promise<RecordFile> {
  const { path, format, reading, detectBytesMax } = request
  const options = { ...(reading ?? emptyParseOptions), timeZone: reading?.timeZone ?? request.timeZone }
  const file = await openTextFile(path, {
    encoding: options.encoding ?? undefined,
    ...(detectBytesMax === undefined ? {} : { detectBytesMax }),
  })
  const known = { ...options, encoding: file.encoding }
  if (format === 'text') return openLineRecords(file, known)
  return await (format === 'csv' ? openTableRecords : openJsonRecords)(file, known, request)
}

/** Opens a file for a write, so that its records have passed the check when they are read. */
export async function openCheckedFile(request: RecordFileRequest & { readonly encode?: boolean | undefined }, check: WriteCheck) {
  const file = await openRecordFile(request)
  const encodes = request.encode === true
  // A schema needs the types of a table's columns, which are known only after one pass.
  if (encodes && request.format === 'csv')
    await validateRecords(file, {
      keepPartition: false,
      partitionCount: 0,
      bytesMax: request.detectBytesMax ?? Number.POSITIVE_INFINITY,
    })
  return withWriteCheck(file, check, encodes)
}

/** Reads each line that is not empty as the value of a record without a key. */
function openLineRecords(file: TextFile, reading: ImportParseOptions): RecordFile {
  const fields = { key: null, value: 'whole', headers: null, partition: null, timestamp: null } as const
  return {
    file,
    reading: { ...reading, fields },
    names: [],
    async *records() {
      for await (const { text, number, bytes } of textLines(file)) {
        if (text.trim() === '') continue
        const record = { key: null, value: utf8(text), headers: [], partition: undefined, timestampMs: undefined }
        yield { record, line: number, bytes }
      }
    },
    unclear: () => null,
    findings: () => ({ warnings: [], totalRowLine: null, apostropheLine: null }),
  }
}

/** Passes the records of a file through the check, and encodes them like the topic's records if the user chose that. */
function withWriteCheck(file: RecordFile, check: WriteCheck, encodes: boolean): RecordFile {
  if (!encodes && !check.mayReject) return file
  return {
    ...file,
    async *records() {
      for await (const read of file.records())
        try {
          const record = encodes ? await check.encode(read.record) : read.record
          await check.admit(record)
          yield { ...read, record }
        } catch (error) {
          if (!(error instanceof FailureError)) throw error
          throw new FailureError({ ...error.failure, message: `line ${read.line}: ${error.failure.message}` })
        }
    },
  }
}

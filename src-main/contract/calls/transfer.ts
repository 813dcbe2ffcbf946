import { z } from 'zod'
import { textEncodings } from '../../shared/text/decode-text.ts'
import { isTimeZone } from '../../shared/time/time-zone.ts'
import type { BytesChunk } from '../views/records.ts'
import type { ExportProgress, ImportPreview, TransferProgress } from '../views/transfer.ts'
import { call, onTopic, partition, stream, timestampMs } from './common.ts'
import { keyChoice, moment } from './keys.ts'
import { decoder, start } from './records.ts'
import { filter } from './search.ts'
import { viewColumns, viewOrder } from './view-layout.ts'

/**
 * `jsonl`: one record per line, with decoded key and value. `csv`: the same as a table. `raw`: JSON lines with Base64, for an
 * exact import.
 */
const format = z.enum(['jsonl', 'csv', 'raw'])

const path = z.string().min(1).max(4_096)

const exportRecords = onTopic.extend({
  partitions: z.array(partition).min(1).max(10_000).nullable().default(null),
  isolation: z.enum(['read-committed', 'read-uncommitted']).default('read-committed'),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  start: start.default({ kind: 'oldest' }),
  untilMs: timestampMs.nullable().default(null),
  filter: filter.nullable().default(null),
  /** Writes only the newest record of each key that a table of keys would show. `start` and `untilMs` are then not used. */
  keys: keyChoice.extend({ at: moment.default({ kind: 'now' }), since: moment.nullable().default(null) }).optional(),
  format,
  /** For `jsonl`: adds `keyEnvelope` and `valueEnvelope`, so that an import with `encode` restores the type, version and framing. */
  withEnvelopes: z.boolean().optional(),
  /** Sorts the records like the Messages table. By default, each partition is in offset order, which an import needs to preserve it. */
  order: viewOrder.optional(),
  /** For `csv`: writes these columns of the Messages table. Unlike the default columns, they are not meant to be imported. */
  columns: viewColumns.optional(),
  /** For the column `timestamp`. Default: UTC. */
  timeZone: z.string().max(64).refine(isTimeZone, 'must be a time zone such as Europe/Berlin').optional(),
  /** A path on this machine. A plain file name is in the exports folder. An existing file is an error unless `overwrite` is true. */
  path,
  overwrite: z.boolean().default(false),
})

/** A chunk of a file that the user chose in the UI. `from` 0 starts a new file. */
const uploadFile = z.object({
  name: z.string().min(1).max(255),
  from: z.number().int().min(0).max(1_073_741_824),
  /** Base64. */
  content: z.string().max(2_097_152),
})

/** A chunk of a file in the exports folder. */
const downloadFile = z.object({ path, from: z.number().int().min(0), length: z.number().int().min(1).max(1_048_576) })

/** A field of the JSON objects, or a column of the table. */
const fieldName = z.string().max(1_000)

/** The fields that contain the parts of a record. Null if the part is missing. */
const recordFields = z.object({
  key: fieldName.nullable(),
  /** `whole`: the whole object or row is the value, as JSON. `none`: all records are tombstones. */
  value: z.union([z.object({ field: fieldName }), z.enum(['whole', 'none'])]),
  headers: fieldName.nullable(),
  partition: fieldName.nullable(),
  timestamp: fieldName.nullable(),
})

/** The user's options for reading a file. Null values are detected, and an ambiguous file is rejected. */
export const importReading = z.object({
  encoding: z.enum(textEncodings).nullable().default(null),
  /** For tables. */
  separator: z.enum([',', ';', '\t', '|']).nullable().default(null),
  /** Whether the table has a header row. Without one, the columns are named `column 1` and so on. */
  hasNames: z.boolean().nullable().default(null),
  fields: recordFields.nullable().default(null),
  /** For dates such as 03/04/2024. */
  dateOrder: z.enum(['day-first', 'month-first']).nullable().default(null),
  /** For times without a time zone. Null means the time zone of the UI. */
  timeZone: z.string().min(1).max(64).nullable().default(null),
  /** What to do with the apostrophe of cells such as `'=1+1`, which prevents spreadsheets from evaluating them. */
  apostrophes: z.enum(['remove', 'keep']).nullable().default(null),
  /** What to do with a last row that looks like a total. */
  totalRow: z.enum(['record', 'leave-out']).nullable().default(null),
})

const count = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER)
const partitions = z.array(partition).min(1).max(10_000).readonly()

/** The checkpoint of an import, from its last progress item. Passing it back resumes the import from there. */
export const importPosition = z.object({
  /** The cluster that was written to. Missing in the positions of earlier releases. */
  clusterId: z.string().max(1_000).nullable().optional(),
  /** The partitions for records without a key. */
  keyless: partitions,
  partitionCount: count,
  /** The last producer of the import; null if nothing was written. */
  producerId: count.nullable(),
  partitions: z
    .array(
      z.object({
        partition,
        /** The number of records that the partition certainly contains, with a checksum. */
        records: count,
        sum: count,
        /** After this many records of the last run, further ones may have been written. Null if there are none. */
        unsureAfter: count.nullable(),
        /** The last acknowledged record, which reveals a log that was rolled back. */
        last: z.object({ offset: count, producerId: count }).optional(),
      }),
    )
    .max(10_000)
    .readonly(),
})

const importedFile = onTopic.extend({
  path,
  /** `text`: each line is a value. `jsonl` also accepts a JSON array, and objects on several lines. */
  format: z.enum([...format.options, 'text']),
  /** Writes each record to its original partition. If false, records are partitioned by key. */
  keepPartition: z.boolean().default(true),
  keepTimestamp: z.boolean().default(true),
  /** Default: detected from the file, which is rejected if it is ambiguous. */
  reading: importReading.optional(),
  /** Encodes keys and values that are text in their exported envelopes, or else like the target's records. Default: false. */
  encode: z.boolean().optional(),
})

const previewImport = importedFile

const importRecords = importedFile.extend({
  /** The checkpoint of an unfinished import of the same file with the same options. */
  continueFrom: importPosition.optional(),
})

export const transferCalls = {
  /** Writes a file on this machine. */
  'transfer.export': stream<ExportProgress>()(exportRecords, { writes: false }),
  /** Receives a file from the UI in chunks, so that it can be imported. Returns its path. */
  'transfer.upload': call<string>()(uploadFile, { writes: false }),
  'transfer.download': call<BytesChunk>()(downloadFile, { writes: false }),
  /** How an import would interpret a file, with its first records. Nothing is written. */
  'transfer.preview': call<ImportPreview>()(previewImport, { writes: false }),
  /** Checks the whole file first. If a line is invalid or ambiguous, the file is rejected before anything is written. */
  'transfer.import': stream<TransferProgress>()(importRecords, { writes: true }),
} as const

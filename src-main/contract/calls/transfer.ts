// The calls that export the records of a topic to a file and import them from one, with the schemas of their inputs.
import { z } from 'zod'
import { textEncodings } from '../text-encodings.ts'
import { isTimeZone } from '../time-zones.ts'
import type { BytesChunk } from '../views/records.ts'
import type { ExportProgress, ImportPreview, TransferProgress } from '../views/transfer.ts'
import { call, offset, onTopic, partition, stream, timestampMs, topicName } from './common.ts'
import { keyChoice, moment } from './keys.ts'
import { decoder, start } from './reading.ts'
import { filter } from './search.ts'
import { viewColumns, viewOrder } from './view-layout.ts'
import { partitionerChoice, partitionerIds, placement } from '../partitioners.ts'

/**
 * `jsonl`: one record per line, with decoded key and value. `csv`: the same as a table. `raw`: JSON lines with Base64, for an exact import.
 */
const format = z.enum(['jsonl', 'csv', 'raw'])

const path = z.string().min(1).max(4_096)

const exportedRows = z.object({
  /** Only the positions in a topic set have a `topic`. A record with another `timestampMs` has replaced the row, as in a recreated topic. */
  positions: z
    .array(z.object({ topic: topicName.exactOptional(), partition, offset, timestampMs: z.number().optional() }))
    .min(1)
    .max(200_000)
    .readonly(),
  /** Writes the records in the order of `positions`, instead of in `order`. A raw file ignores this, so that it can be imported. */
  keepsOrder: z.boolean(),
})

export type ExportedRows = z.output<typeof exportedRows>

export const exportInput = onTopic.extend({
  partitions: z.array(partition).min(1).max(10_000).nullable().default(null),
  isolation: z.enum(['read-committed', 'read-uncommitted']).default('read-committed'),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  start: start.default({ kind: 'oldest' }),
  untilMs: timestampMs.nullable().default(null),
  filter: filter.nullable().default(null),
  /**
   * Exports the latest record of each selected key, as compaction would leave it, instead of a range. `start` and `untilMs` are then
   * ignored. `at` is the point in the topic's history to export, and `since` is an earlier point to compare it with.
   */
  keys: keyChoice.extend({ at: moment.default({ kind: 'now' }), since: moment.nullable().default(null) }).optional(),
  /** Exports these records instead of a range. Pass no `start`, `untilMs`, `filter` or `keys`. Missing records are gaps in the coverage. */
  rows: exportedRows.optional(),
  format,
  /** Sorts the records like the Messages table. By default, each partition is in offset order, so that an import preserves that order. */
  order: viewOrder.optional(),
  /** For `csv`: writes these columns of the Messages table. Unlike the default columns, they are not meant to be imported. */
  columns: viewColumns.optional(),
  /** For the column `timestamp`. Default: UTC. */
  timeZone: z.string().max(64).refine(isTimeZone, 'must be a time zone such as Europe/Berlin').optional(),
  /** A path on this machine. A plain file name is in the exports folder. An existing file is an error unless `overwrite` is true. */
  path,
  overwrite: z.boolean().default(false),
})

/** A chunk of a file that the user chose in the UI. `from` is its byte position in the file, and 0 starts a new file. */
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

/** Says which field or column of the file holds each part of a record. Null if the file does not have that part. */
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
  /** What to do with the leading apostrophe in cells such as `'=1+1`, which stops spreadsheets from evaluating them as formulas. */
  apostrophes: z.enum(['remove', 'keep']).nullable().default(null),
  /** Whether a last row that looks like a total is imported as a record or left out. */
  totalRow: z.enum(['record', 'leave-out']).nullable().default(null),
  /** Whether a column that mixes numbers or booleans with text is imported as text, instead of being rejected. */
  mixedAsText: z.boolean().default(false),
  /** Whether keys and values are in Avro's JSON encoding, whose bytes and decimals are Latin-1 strings. Default: detected. */
  isAvroJson: z.boolean().optional(),
})

const wholeNumber = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER)
const partitionList = z.array(partition).min(1).max(10_000).readonly()

/** The checkpoint of an import, which its progress updates report. Passing it as `continueFrom` resumes an interrupted import. */
export const importPosition = z.object({
  /** The cluster that was written to. Missing in the checkpoints of earlier releases. */
  clusterId: z.string().max(1_000).nullable().optional(),
  /** The partitions over which records without a key are distributed, in round-robin order. */
  keyless: partitionList,
  partitionCount: wholeNumber,
  /** Only in the checkpoints of earlier releases, and missing for murmur2. */
  partitioner: z.enum(partitionerIds).optional(),
  /** Missing in the checkpoints of earlier releases. */
  placement: placement.optional(),
  /** For an import: true if the topic had no schema or other format to encode in when the import began, and no record is skipped. */
  needsNoFormatCheck: z.boolean().optional(),
  /** For an import with a `resumeFile`: the end offset of each partition before the last attempt. */
  targetEnds: z.array(offset).max(10_000).optional(),
  /** The last producer of the import; null if nothing was written. */
  producerId: wholeNumber.nullable(),
  partitions: z
    .array(
      z.object({
        partition,
        /** The number of acknowledged records in this partition, over all attempts. */
        records: wholeNumber,
        /** A checksum of the acknowledged records. */
        sum: wholeNumber,
        /**
         * Null if `records` is exact. Otherwise the last attempt failed with records in flight, and this is how many of that attempt's
         * records were acknowledged. If it sent 50 and this is 30, the next attempt checks how many of the other 20 were written.
         */
        unsureAfter: wholeNumber.nullable(),
        /** The last acknowledged record. If it is gone when the import resumes, the log has been rolled back. */
        last: z.object({ offset: wholeNumber, producerId: wholeNumber }).optional(),
      }),
    )
    .max(10_000)
    .readonly(),
})

/** Saves checkpoints at this absolute path, along with `fields`, so that the transfer can resume after any crash. */
export const resumeTarget = z.object({ path, fields: z.looseObject({ version: z.number() }) })

const importedFile = onTopic.extend({
  path,
  /** `text`: each line is a value. `jsonl` also accepts a JSON array, and objects on several lines. */
  format: z.enum([...format.options, 'text']),
  /** True keeps the file's partitions, and false partitions by key. By default, they are kept unless that would split the target's keys. */
  keepPartition: z.boolean().optional(),
  partitioner: partitionerChoice,
  keepTimestamp: z.boolean().default(true),
  /** How to parse the file. By default, this is detected, and an ambiguous file is rejected. */
  reading: importReading.optional(),
  /** False writes keys and values as the file has them, even if the topic has a schema. By default, JSON is encoded with that schema. */
  encode: z.boolean().optional(),
  /** Rejects the file if the topic has no format in which text can be encoded. */
  requiresFormat: z.boolean().optional(),
  /** Writes the records whose rejection has `canConfirm`. */
  isConfirmed: z.boolean().optional(),
  /** Leaves out the records that are rejected, instead of rejecting the file. */
  skipsRefused: z.boolean().optional(),
  /** For a file of several topics: takes the records of this one, or all if it is null. Default: those that came from the target. */
  sourceTopic: z.string().max(1_000).nullable().optional(),
})

const previewImport = importedFile.extend({
  /** Checks the whole file, and not just its start. */
  readsAll: z.boolean().optional(),
  /** For the dialog, which can ask the user about a guess of the topic's format, and for a source topic. */
  isInteractive: z.boolean().optional(),
})

const run = z.string().min(1).max(100)

/** What applies to every record of a pipe. `key` and the values of `headers` may have placeholders. */
const pipedRecords = z.object({
  /** Default: `jsonl` if the input starts with `{` or `[`, and otherwise `text`. */
  format: z.enum(['jsonl', 'text']).optional(),
  /** True if the input is a file, whose last line cannot have been cut off by a broken pipe. */
  isFile: z.boolean().optional(),
  /** Replaces the key of each line. */
  key: z.string().max(1_048_576).optional(),
  /** Replace a line's headers of the same name. */
  headers: z
    .array(z.object({ name: z.string().max(65_536), text: z.string().max(1_048_576).nullable() }))
    .max(1_000)
    .default([]),
  partition: partition.optional(),
  /** `subject` and `type` choose the schema of the values. */
  subject: z.string().min(1).max(1_000).optional(),
  type: z.string().min(1).max(1_000).optional(),
  ratePerSecond: z.number().min(0.01).max(1_000_000).optional(),
})

/** `content` is Base64, and null ends the input. */
const feedImport = z.object({ run, content: z.string().max(2_097_152).nullable() })

const importRecords = importedFile.extend({
  /**
   * Produces the input of `transfer.feedImport` as it arrives, and stops at the first rejected line. `path` and `format` are ignored.
   * A line with an offset keeps its partition and its timestamp only if `keepPartition` and `keepTimestamp` are true.
   */
  pipe: pipedRecords.optional(),
  /** A name of the caller's choice, for `transfer.stopImport`. */
  run: run.optional(),
  /** From the preview that the user has confirmed. If the file or the topic has changed since, nothing is imported. */
  reviewed: z.object({ sizeBytes: wholeNumber, modifiedMs: z.number(), targetId: z.string().max(100).nullable() }).optional(),
  /** The checkpoint of an unfinished import of the same file with the same options. */
  continueFrom: importPosition.optional(),
  resumeFile: resumeTarget.optional(),
})

/**
 * Each entry has the form `call<Response>()(inputSchema, options)`. A `call` has one response, and a `stream` has many. `writes` says
 * whether it changes the cluster; writing a local file does not count.
 */
export const transferCalls = {
  /** Writes a file on this machine. */
  'transfer.export': stream<ExportProgress>()(exportInput, { writes: false }),
  /** Receives a file from the UI in chunks, so that it can be imported. Returns its path. */
  'transfer.upload': call<string>()(uploadFile, { writes: false }),
  'transfer.download': call<BytesChunk>()(downloadFile, { writes: false }),
  /** How an import would interpret a file, with its first records. Nothing is written. */
  'transfer.preview': call<ImportPreview>()(previewImport, { writes: false, transports: ['ui', 'cli'] }),
  /** Checks the whole file first. If a line is invalid or ambiguous, the file is rejected before anything is written. */
  'transfer.import': stream<TransferProgress>()(importRecords, { writes: true, transports: ['ui', 'cli'] }),
  /** Passes input to an import with `pipe`, after its first item. Returns true when it is ready for more, or false if it is ending. */
  'transfer.feedImport': call<boolean>()(feedImport, { writes: false, transports: ['ui', 'cli'] }),
  /** The import then waits for outstanding acknowledgements, and its last item says what it has written. */
  'transfer.stopImport': call<null>()(z.object({ run }), { writes: false, transports: ['ui', 'cli'] }),
} as const

// The calls that browse, inspect and produce records. The schemas of their inputs come first, and the calls are listed at the end, in
// `recordsCalls`. To browse a topic, the UI opens a session with `records.open`, and then reads it page by page with `records.page`.
// Keys, values and header values are shown as text through a decoder, and typed text is turned into bytes by an encoding.
import { z } from 'zod'
import { otherEncodings } from '../text-encodings.ts'
import type {
  BytesChunk,
  FieldLookup,
  Produced,
  ProduceProgress,
  RecordDetail,
  RecordPage,
  RecordSession,
  TextChunk,
  UsualTypes,
  WritePlan,
  WriteVerdict,
} from '../views/records.ts'
import type { InferredSchemas, TopicSchemas } from '../views/registry.ts'
import type { RecordLocation } from '../views/storage.ts'
import { backgroundReadFlag, call, connection, offset, onTopic, partition, stream, timestampMs, topicName } from './common.ts'
import { decoder, fields, fromNewest, schemaChoice, start } from './reading.ts'
import { framings, messageNamings, schemaIdKinds } from '../envelope.ts'
import { partitionerChoice } from '../partitioners.ts'

const int32Max = 2_147_483_647
const uint32Max = 4_294_967_295
const mebibyte = 1_048_576

/** Opens a session for paging through one topic. */
const openRecords = onTopic.extend({
  /** Null means all partitions. */
  partitions: z.array(partition).min(1).max(10_000).nullable(),
  start,
  /** Only for the side `from-start`. */
  fromNewest,
  isolation: z.enum(['read-committed', 'read-uncommitted']),
  /**
   * Limits the session to the records from `start` on, which a search or an export would select, or to those before it. Without it,
   * `start` is only the position from which pages are read in both directions.
   */
  side: z.enum(['from-start', 'before-start']).optional(),
  /** Includes control records, such as transaction markers. */
  showControl: z.boolean().default(false),
  /** Excludes records at or after this time; null for no end. */
  untilMs: timestampMs.nullable().default(null),
  fields,
  /** Adds the metadata of each record's batch to its row, as `RecordRow.batch`. */
  batchFacts: z.boolean().default(false),
  /** For the UI's table: adds `RecordRow.outline`, and more headers. */
  outlines: z.boolean().optional(),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  /** Includes the first page in the response, with at most this many rows. Null leaves it out. */
  firstRows: z.number().int().min(1).max(1_000).nullable().default(null),
  inBackground: backgroundReadFlag,
})

const sessionId = z.string().min(1).max(64)

export const pageOfRecords = z.object({
  session: sessionId,
  /** Where the page begins, as one offset per partition: the start offsets that `records.open` returned, or an edge of an earlier page. */
  from: z.array(offset).min(1).max(10_000).readonly(),
  direction: z.enum(['forward', 'backward']),
  /** The maximum number of rows. There are fewer if their text reaches `bytesMax`, but at least one. */
  count: z.number().int().min(1).max(1_000).default(200),
  bytesMax: z
    .number()
    .int()
    .min(1_024)
    .max(16 * mebibyte)
    .default(2 * mebibyte),
})

const recordAddress = { connection, topic: topicName, partition, offset }

const recordLocation = z.object(recordAddress)

const recordDetail = z.object({
  ...recordAddress,
  inBackground: backgroundReadFlag,
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  fields,
})

/** Selects a part of a record: its key, its value, or the value of the header with this index. */
const part = z.union([z.enum(['key', 'value']), z.object({ header: z.number().int().min(0).max(100_000) })])

/** A chunk of one part of a record. */
const recordBytes = z.object({
  ...recordAddress,
  part,
  from: z.number().int().min(0).max(int32Max),
  length: z.number().int().min(1).max(mebibyte),
})

const recordText = recordBytes.extend({ decoder: decoder.default('auto') })

/** Selects a field inside a part. `at` is either a character index in the decoded text, or a range of bytes with both ends included. */
const recordField = z.object({
  ...recordAddress,
  part,
  decoder: decoder.default('auto'),
  at: z.union([
    z.object({ char: z.number().int().min(0).max(int32Max) }),
    z.object({ from: z.number().int().min(0).max(int32Max), to: z.number().int().min(0).max(int32Max) }),
  ]),
})

/** A message type of a Protobuf schema. `indexes` are its message indexes in Confluent's wire format, if known from an earlier record. */
const protobufMessage = z.object({
  name: z.string().min(1).max(1_000),
  indexes: z.array(z.number().int().min(0).max(1_000_000)).min(1).max(100).readonly().optional(),
})

const schemaVersion = z.number().int().min(1).max(int32Max)

/**
 * What a serializer adds to a key or value so that consumers can find its schema. For example, Confluent's puts a zero byte and a 4-byte
 * schema id before the payload. The interface `Envelope` documents the fields in full.
 */
export const partEnvelope = z.object({
  /** The wire format, such as `confluent` or `glue`. */
  framing: z.enum(framings),
  format: z.enum(['AVRO', 'PROTOBUF', 'JSON']).optional(),
  id: z
    .object({
      kind: z.enum(schemaIdKinds),
      value: z.string().regex(/^[0-9a-f-]{1,36}$/),
      sizeBytes: z.union([z.literal(4), z.literal(8)]).optional(),
    })
    .optional(),
  compression: z.literal('zlib').optional(),
  subject: z.string().max(10_000).optional(),
  version: z.number().int().optional(),
  schemaCrc: z.number().int().optional(),
  /** The name of the schema, if it comes from a file instead of a registry. */
  localSchema: z.string().max(1_000).optional(),
  message: protobufMessage.optional(),
  /** How the record says which Protobuf message type it contains. */
  messageNaming: z.enum(messageNamings).optional(),
  headers: z
    .array(z.object({ name: z.string().max(100), text: z.string().max(10_000) }))
    .max(10)
    .readonly()
    .optional(),
})

export const partEncodings = [
  'text',
  'json',
  'hex',
  'base64',
  'int32',
  'int64',
  'float32',
  'float64',
  'uuid',
  'msgpack',
  'cbor',
  /** Serialized with a schema from the user's schema folder. */
  'schema',
  /** Serialized with a schema from the schema registry. */
  'registry',
  /** Serialized by code that the user wrote. */
  'custom',
  ...otherEncodings,
] as const

/** A part as the user typed it, which the main process encodes. Null is a null key, header value or value (a tombstone). */
const partText = z
  .object({
    /** The encodings `msgpack`, `cbor`, `schema`, `registry` and `custom` expect `text` to be JSON. */
    encoding: z.enum(partEncodings),
    text: z.string().max(16 * mebibyte),
    /** For the encoding `schema`. */
    schema: schemaChoice.optional(),
    /** For the encoding `registry`: the subject whose schema encodes the text. Default: the subject in `envelope`. */
    subject: z.string().min(1).max(1_000).optional(),
    /** For the encoding `custom`: the name of a user-written decoder that has an `encode` function. */
    decoder: z.string().max(400).optional(),
    /** For the encoding `registry`. Default: the schema of `envelope`, or else the latest version. */
    version: schemaVersion.optional(),
    /**
     * For the encodings `registry`, `schema` and `custom`: the envelope to write, as returned when a record was decoded. Default: the
     * framing of the topic's recent records, or else Confluent's.
     */
    envelope: partEnvelope.optional(),
    /** For a subject with a Protobuf schema. Default: the message of the envelope, or else the first. */
    message: protobufMessage.optional(),
  })
  .nullable()

export const produceOneInput = onTopic.extend({
  /** Null lets the key decide. A record without a key then goes to any partition. */
  partition: partition.nullable().default(null),
  partitioner: partitionerChoice,
  key: partText.default(null),
  value: partText.default(null),
  headers: z
    .array(z.object({ name: z.string().max(65_536), value: partText }))
    .max(1_000)
    .default([]),
  /** Null means now. */
  timestampMs: timestampMs.nullable().default(null),
  acks: z.union([z.literal('all'), z.literal(1), z.literal(0)]).default('all'),
  compression: z.enum(['none', 'gzip', 'snappy', 'lz4', 'zstd']).default('none'),
  /** Treats the key, value and header values as templates, like `records.produceMany`. Default: false. */
  fillPlaceholders: z.boolean().optional(),
  /** False writes text as it is, even if the topic has a schema. Default: true. */
  encode: z.boolean().optional(),
  /** Whether the key and value are in Avro's JSON encoding. Default: detected. */
  isAvroJson: z.boolean().optional(),
  /** The user has seen the warnings of `records.checkWrite`, and wants the record written anyway. */
  isConfirmed: z.boolean().optional(),
})

/**
 * Key, value and header values may contain placeholders such as `{{counter}}` and `{{random 1 100}}`. They are listed in
 * `shared/placeholders.ts`.
 */
const produceMany = produceOneInput.omit({ timestampMs: true, fillPlaceholders: true }).extend({
  /** The number of records to send. Null means one record or, with `file`, all of its lines. */
  count: z.number().int().min(1).max(1_000_000_000).nullable().default(null),
  /** Null means as fast as possible. */
  ratePerSecond: z.number().min(0.01).max(1_000_000).nullable().default(null),
  /** The same seed results in the same random values. Null means different ones each time. */
  seed: z.number().int().min(0).max(uint32Max).nullable().default(null),
  /** The parts whose values are generated from their schema instead of taken from `text`. They need the encoding `registry`. */
  generate: z
    .array(z.enum(['key', 'value']))
    .max(2)
    .default([]),
  /**
   * An absolute path, or the name of a file in the exports folder. One record is created for each line that is not empty, and the
   * placeholder `{{line}}` is the text of that line.
   */
  file: z.string().min(1).max(4_096).nullable().default(null),
  /** Sends all records in one transaction. `ask` leaves it open until `records.endProduce`. Cancelling aborts it. */
  transaction: z
    .object({ outcome: z.enum(['commit', 'abort', 'ask']) })
    .nullable()
    .default(null),
})

const checkWrite = produceOneInput
  .pick({
    connection: true,
    topic: true,
    partition: true,
    partitioner: true,
    key: true,
    value: true,
    headers: true,
    timestampMs: true,
    compression: true,
    fillPlaceholders: true,
  })
  .extend({
    /** The first line of this file fills the placeholder `{{line}}`. */
    file: produceMany.shape.file,
  })

/** A key or value whose encoding is still to be chosen. `subject` and `type` choose among several schemas. */
const plainPart = z.object({
  /** Undefined if the part is to be generated from its schema. */
  text: z
    .string()
    .max(16 * mebibyte)
    .nullable()
    .optional(),
  /** The text is the final bytes, in base64. */
  isBase64: z.boolean().optional(),
  subject: z.string().min(1).max(1_000).optional(),
  /** The name of an Avro record or a Protobuf message. */
  type: z.string().min(1).max(1_000).optional(),
})

const planWrite = produceOneInput
  .pick({
    connection: true,
    topic: true,
    partition: true,
    partitioner: true,
    headers: true,
    fillPlaceholders: true,
    isAvroJson: true,
  })
  .extend({ key: plainPart, value: plainPart })

/** `run` identifies one call of `records.produceMany`, which reports it in its progress items. */
const endProduce = z.object({ run: z.string().min(1).max(64), outcome: z.enum(['commit', 'abort', 'stop']) })

const sampleOfSubject = z.object({
  connection,
  subject: z.string().min(1).max(10_000),
  version: schemaVersion.optional(),
  message: protobufMessage.optional(),
})

const newestRecords = onTopic.extend({
  part: z.enum(['key', 'value']).default('value'),
  /** How many of the topic's newest records are examined. */
  records: z.number().int().min(1).max(1_000).default(200),
})

/** Renders a template without sending anything. */
const previewTemplate = z.object({
  text: z.string().max(mebibyte),
  count: z.number().int().min(1).max(100).default(3),
  seed: z.number().int().min(0).max(uint32Max).nullable().default(null),
})

/** Generates example keys or values from a schema, without sending anything. */
const previewGenerated = previewTemplate.omit({ text: true }).extend({
  ...onTopic.shape,
  /** Which of the two is generated. */
  name: z.enum(['key', 'value']),
  /** The key or value as the user has entered it in the form, which selects the schema. */
  typed: partText,
})

export const recordsCalls = {
  /**
   * Opens a session, which holds readers and buffers until `records.close`. Only the newest 1,024 sessions stay usable: an older one
   * fails with NOT_FOUND and has to be reopened.
   */
  'records.open': call<RecordSession>()(openRecords, { writes: false }),
  'records.page': call<RecordPage>()(pageOfRecords, { writes: false }),
  'records.close': call<null>()(z.object({ session: sessionId }), { writes: false }),
  'records.detail': call<RecordDetail>()(recordDetail, { writes: false }),
  'records.bytes': call<BytesChunk>()(recordBytes, { writes: false }),
  /** The position of the record in the files of its replicas. */
  'records.location': call<RecordLocation>()(recordLocation, { writes: false }),
  'records.text': call<TextChunk>()(recordText, { writes: false }),
  /** The innermost field at a position of the text, or around some bytes. */
  'records.field': call<FieldLookup>()(recordField, { writes: false }),
  'records.produce': call<Produced>()(produceOneInput, { writes: true, transports: ['ui', 'cli', 'mcp-write'] }),
  /** Says whether `records.produce` would write a record, and how. Nothing is written. */
  'records.checkWrite': call<WriteVerdict>()(checkWrite, { writes: false }),
  /** Chooses the encodings that the topic's consumers expect. Fails if they could not read the record, or if its schema is unavailable. */
  'records.planWrite': call<WritePlan>()(planWrite, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /**
   * The subjects that the topic's records use, found by the topic's name or by its newest records. Null if the connection has no registry.
   */
  'records.topicSchemas': call<TopicSchemas | null>()(onTopic, { writes: false }),
  /** An example value for the newest schema of a subject, as JSON for the user to edit and produce. */
  'records.sample': call<string>()(sampleOfSubject, { writes: false }),
  /** Infers schemas from the newest JSON records of a topic. Null if there are none. */
  'records.inferSchemas': call<InferredSchemas | null>()(newestRecords, { writes: false }),
  /** The fields that have the same type in all of the newest records that contain them. */
  'records.usualTypes': call<UsualTypes>()(newestRecords, { writes: false }),
  /** Sends many records from a template or a file. The stream ends after the last record, or when it is cancelled. */
  'records.produceMany': stream<ProduceProgress>()(produceMany, { writes: true, transports: ['ui', 'cli', 'mcp-write'] }),
  /**
   * Commits or aborts the transaction that `records.produceMany` has left open because of the outcome `ask`. `stop` ends any run, and
   * aborts its transaction. Unlike a cancelled run, a stopped one waits for the records in flight, and reports its final counts.
   */
  'records.endProduce': call<null>()(endProduce, { writes: true, transports: ['ui', 'cli'] }),
  /** The result of a template: one text per record. */
  'records.previewTemplate': call<readonly string[]>()(previewTemplate, { writes: false }),
  /** The first keys or values that `records.produceMany` generates with this seed, as JSON. */
  'records.previewGenerated': call<readonly string[]>()(previewGenerated, { writes: false }),
} as const

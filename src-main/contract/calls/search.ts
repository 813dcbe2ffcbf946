import { z } from 'zod'
import type { Histogram, ScanItem, TailItem, TraceItem } from '../views/search.ts'
import type { Downstream } from '../views/downstream.ts'
import type { RecordHistory } from '../views/record-history.ts'
import type { ComparisonItem } from '../views/comparison.ts'
import type { FieldStats } from '../views/stats.ts'
import { call, offset, onConnection, onTopic, partition, stream, timestampMs, topicName } from './common.ts'
import { decoder, fields, start } from './records.ts'

const reading = {
  /** Null means all partitions. */
  partitions: z.array(partition).min(1).max(10_000).nullable().default(null),
  isolation: z.enum(['read-committed', 'read-uncommitted']).default('read-committed'),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  fields,
  /** Fills `RecordRow.batch`. */
  batchFacts: z.boolean().default(false),
}

const text = z.string().min(1).max(10_000)

const timeZone = z.string().min(1).max(64).optional()

/**
 * `key`, `value` or a path into one, such as `value.lines[*].sku`; `headers.NAME`, or `headers` for their names; `partition`, `offset`,
 * `timestamp`, `size`, `leaderEpoch`, `producerId` or `compression`.
 */
const recordField = z.string().min(1).max(1_000)

const singleFilter = z.discriminatedUnion('kind', [
  /** A query such as `customer.city:Lyon total>100 -heartbeat`. It never runs code. */
  z.object({
    kind: z.literal('query'),
    text,
    caseSensitive: z.boolean().optional(),
    /** For times without a time zone. Default: UTC. */
    timeZone,
    /** For times such as `yesterday` and `-15m`. Default: when the call starts. */
    nowMs: timestampMs.optional(),
  }),
  z.object({
    kind: z.literal('text'),
    text,
    /** Where to look. */
    in: z.enum(['key', 'value', 'headers', 'any']).default('any'),
    caseSensitive: z.boolean().default(false),
    /** True if the text must match completely, not only a part. */
    isWhole: z.boolean().optional(),
    /** Each word may occur anywhere in the record or its row, as in the UI's search field. See `shared/text/text-search.ts`. */
    byWords: z.boolean().optional(),
    /** For words that are dates or times. Default: UTC. */
    timeZone,
  }),
  /** A JavaScript regular expression, with no flag other than `i`. */
  z.object({
    kind: z.literal('regex'),
    pattern: text,
    in: z.enum(['key', 'value', 'headers', 'any']).default('any'),
    caseSensitive: z.boolean().default(false),
  }),
  /** Exactly these bytes as the key, in base64. */
  z.object({ kind: z.literal('exactKey'), key: z.base64().max(1_500_000) }),
  /** A header with this name and, if given, this text. */
  z.object({ kind: z.literal('header'), name: text, value: z.string().max(10_000).nullable().default(null) }),
  /** A field of a value decoded as JSON, such as `lines[0].price`. Compared as numbers or times if both sides are. */
  z.object({
    kind: z.literal('path'),
    path: text,
    operator: z.enum(['=', '!=', '<', '<=', '>', '>=', 'contains', 'exists']),
    operand: z.string().max(10_000).default(''),
    /** For times without a time zone, on both sides. Default: UTC. */
    timeZone,
  }),
  /**
   * A JavaScript expression with `key, value, headers, offset, partition, timestamp`. It runs in isolation, with a time limit.
   * Integers above 2^53 are BigInts, which compare and calculate exactly with numbers and digits.
   */
  z.object({ kind: z.literal('javascript'), expression: z.string().min(1).max(20_000) }),
  /** The key has exactly the bytes of this text, or is binary and displayed as this text, like a number or a UUID. */
  z.object({ kind: z.literal('key'), text: z.string().max(10_000) }),
  /** The records that `records.stats` counts for one of its top values, or as missing if `equals` is null. */
  z.object({
    kind: z.literal('field'),
    field: recordField,
    equals: z
      .object({ type: z.enum(['string', 'number', 'boolean', 'null', 'object', 'array']), value: z.string().max(1_000) })
      .nullable(),
  }),
])

export const filter = z.discriminatedUnion('kind', [
  ...singleFilter.options,
  z.object({ kind: z.literal('all'), filters: z.array(singleFilter).min(1).max(32) }),
])

/** Reads all records of a range, until the range is finished, `hitsMax` are found, or it is cancelled. */
const scanRecords = onTopic.extend({
  ...reading,
  filter,
  /** Where to start in each partition. `newest` scans backwards from the end in slices, so that the newest hits come first. */
  start: start.default({ kind: 'oldest' }),
  /** Excludes records at or after this time. Null means up to the current end. */
  untilMs: timestampMs.nullable().default(null),
  /**
   * Reads exactly these ranges, in the direction of `start`: the `remaining` ranges of a scan that ended early. Null means
   * everything between `start` and `untilMs`.
   */
  ranges: z
    .array(z.object({ partition, fromOffset: offset, toOffset: offset }))
    .max(20_000)
    .nullable()
    .default(null),
  hitsMax: z.number().int().min(1).max(100_000).default(1_000),
})

const fieldStats = scanRecords.omit({ fields: true, batchFacts: true, ranges: true, hitsMax: true }).extend({
  field: recordField,
  filter: filter.nullable().default(null),
  /** The exclusive end offset of every partition. */
  untilOffset: offset.nullable().default(null),
  /** Only this many of the newest matching records. */
  newest: z.number().int().min(1).nullable().default(null),
  /** Also summarizes the field for each value of this one. */
  by: recordField.optional(),
  /** Counts only the newest record of each key in each partition, unless it is a tombstone. `filter` and `newest` then apply to those. */
  latest: z.boolean().optional(),
  /** How many of the most frequent values, and how many groups, to return. */
  top: z.number().int().min(1).max(1_000).default(20),
})

/** The selection applies to the first topic. Only committed records count. */
const compareTopics = fieldStats.omit({ field: true, by: true, latest: true, top: true, isolation: true }).extend({
  /** The field that identifies a record in both topics. */
  link: recordField.default('key'),
  /** The second topic, with its own name for the link field. */
  to: onTopic.extend({ link: recordField.optional(), keyDecoder: reading.keyDecoder, valueDecoder: reading.valueDecoder }),
  /** Identifies a record by the bytes of its key, value and headers. `link` then only labels the listed records. */
  comparesContent: z.boolean().default(false),
  /** Nothing is in flight, so an absent record is missing even if no later one has overtaken it. */
  isSettled: z.boolean().default(false),
  listMax: z.number().int().min(0).max(1_000).default(20),
})

const testFilter = z.object({
  filter,
  connection: z.string().min(1).max(64),
  topic: onTopic.shape.topic,
  partition,
  offset,
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
})

const tailRecords = onTopic.extend({
  ...reading,
  /**
   * The maximum number of rows per second. If there are more, only some are sent, and the item contains the number of the others.
   */
  rowsPerSecondMax: z.number().int().min(1).max(10_000).default(200),
  filter: filter.nullable().default(null),
  /** Continues an earlier live view: the `next` of its last item. Null starts with new records. */
  from: z.array(offset).min(1).max(10_000).readonly().nullable().default(null),
})

const histogram = onTopic.extend({
  partitions: reading.partitions,
  /** Null means the whole topic. */
  fromMs: timestampMs.nullable().default(null),
  toMs: timestampMs.nullable().default(null),
  buckets: z.number().int().min(1).max(500).default(120),
  /** Rounds the length of a bucket to a duration such as 5 s. `buckets` is then the maximum number. */
  roundBuckets: z.boolean().default(false),
  withOffsets: z.boolean().default(false),
})

/** Searches all topics for a text, or with a filter. */
const followTrace = onConnection
  .extend({
    /** Instead of `text`. */
    filter: filter.optional(),
    text: text.optional(),
    /** `key` finds keys that are equal to the text. The others find texts that contain it. */
    in: z.enum(['headers', 'key', 'any']).default('any'),
    /** Null means from the start. */
    fromMs: timestampMs.nullable().default(null),
    /** Null means up to the current end. */
    untilMs: timestampMs.nullable().default(null),
    /** Null means all except internal topics. */
    topics: z.array(topicName).max(100_000).readonly().nullable().default(null),
    recordsMax: z.number().int().min(1).max(10_000).default(500),
  })
  .refine(input => (input.text === undefined) !== (input.filter === undefined), 'give either text or filter')

const keyText = z.string().max(10_000)

const explainRecord = onTopic.extend({
  record: z.discriminatedUnion('kind', [
    z.object({
      kind: z.literal('offset'),
      partition,
      offset,
      /** Selects the record that the leader of this epoch had at the offset, which a later leader may have reused. */
      leaderEpoch: z.number().int().min(0).max(2_147_483_647).optional(),
      /** The record's key, if the caller knows it. After compaction, only this can identify the newer record. */
      key: keyText.optional(),
    }),
    /** The newest record with this key, as the filter `key` compares it. It may also be one that a broker rejected. */
    z.object({ kind: z.literal('key'), key: keyText }),
    /** The newest match, including aborted records and those of open transactions. */
    z.object({ kind: z.literal('filter'), filter }),
  ]),
  keyDecoder: reading.keyDecoder,
  valueDecoder: reading.valueDecoder,
})

const followDownstream = onTopic.extend({
  partition,
  offset,
  /** `key`, a header or a field, as in a query. Default: the trace id if the record has one, and otherwise its key. */
  link: recordField.optional(),
})

export const searchCalls = {
  /** Reads all records of a range and returns those that match. Ends after the range, or with its signal. */
  'records.scan': stream<ScanItem>()(scanRecords, { writes: false }),
  /** Scans a range and summarizes one field. Reports the statistics so far several times a second; the last item is the result. */
  'records.stats': stream<FieldStats>()(fieldStats, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** Finds the records that are missing, duplicated or out of order in a second topic. The last item is the result. */
  'records.compare': stream<ComparisonItem>()(compareTopics, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /**
   * While this stream is open, the caller's scans, statistics and keys of the topic share the batches that they have fetched. Its only item
   * says that the cache is ready.
   */
  'records.cacheScans': stream<null>()(onTopic, { writes: false }),
  /** Tests a filter with one record. Throws BAD_INPUT for an invalid filter. */
  'records.testFilter': call<boolean>()(testFilter, { writes: false }),
  /** New records as they arrive. */
  'records.tail': stream<TailItem>()(tailRecords, { writes: false }),
  /** What happened to a record, and what each group did with it. An offset that no longer exists has a history too. */
  'records.explain': call<RecordHistory>()(explainRecord, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  'records.histogram': call<Histogram>()(histogram, { writes: false }),

  /** Finds the records of all topics that contain a text, such as a trace id, a correlation id or a key. */
  'trace.follow': stream<TraceItem>()(followTrace, { writes: false }),
  /** Follows a record through the topics that its consumers produce to, and names the first one that lacks it. */
  'trace.downstream': call<Downstream>()(followDownstream, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
} as const

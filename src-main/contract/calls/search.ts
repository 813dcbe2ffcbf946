// The calls that search, summarize, compare and follow records, with the schemas of their inputs.
import { z } from 'zod'
import type { Histogram, NewRecords, ScanItem } from '../views/search.ts'
import type { BrowseItem } from '../views/browse.ts'
import type { Downstream } from '../views/downstream.ts'
import type { RecordHistory } from '../views/record-history.ts'
import type { ComparisonItem } from '../views/comparison.ts'
import type { FieldStats } from '../views/stats.ts'
import { call, offset, onTopic, partition, stream, timestampMs, topicName } from './common.ts'
import { decoder, fields, fromNewest, start } from './reading.ts'
import { viewColumns, viewOrder } from './view-layout.ts'

const readOptions = {
  /** Null means all partitions. */
  partitions: z.array(partition).min(1).max(10_000).nullable().default(null),
  isolation: z.enum(['read-committed', 'read-uncommitted']).default('read-committed'),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  /** The payload fields to return as extra columns of each row, such as `lines[0].price`. */
  fields,
  /** Adds the details of its batch to each row, as `RecordRow.batch`. */
  batchFacts: z.boolean().default(false),
  /** For the UI's table: adds `RecordRow.outline`, and more headers. */
  outlines: z.boolean().optional(),
}

export const topicsMax = 100_000

export const topicSet = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('all') }),
  z.object({ kind: z.literal('names'), names: z.array(topicName).min(1).max(topicsMax).readonly() }),
  z.object({ kind: z.literal('pattern'), pattern: z.string().min(1).max(1_000) }),
])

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
    /** Searches for each word separately, anywhere in the record, as the UI's search field does. See `shared/text/text-search.ts`. */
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
  /**
   * A JavaScript expression with `key, value, headers, offset, partition, timestamp`. It runs in isolation, with a time limit.
   * Integers above 2^53 are BigInts, which compare and calculate exactly with numbers and digits.
   */
  z.object({ kind: z.literal('javascript'), expression: z.string().min(1).max(20_000) }),
  /** The key has exactly the bytes of this text, or is binary and displayed as this text, like a number or a UUID. */
  z.object({ kind: z.literal('key'), text: z.string().max(10_000) }),
  /** The field has this value, compared as `records.stats` does when it counts values. If `equals` is null, the field is missing. */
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

export const rangesMax = 500_000
export const topicId = z.string().max(64).nullable()

/** For several topics, each offset names its own. */
export const logEnds = z.object({
  topicId,
  offsets: z
    .array(z.object({ topic: topicName.exactOptional(), topicId: topicId.exactOptional(), partition, offset }))
    .max(rangesMax)
    .readonly(),
})

export const aroundTimesMax = 16

/** Keeps a search within a download budget. What it leaves out becomes a gap. */
export const searchPlan = z.object({
  /** `range` has no budget, but still stops a few minutes past `untilMs`. `log` reads to the end of the log. */
  extent: z.enum(['budget', 'range', 'log']).default('budget'),
  /** For all topics together. By default, each topic has a budget of its own. */
  bytesMax: z.number().int().min(1).optional(),
  /** Large topics are read around these times, and around those of the first matches. */
  aroundMs: z.array(timestampMs).max(aroundTimesMax).readonly().default([]),
})

export type PlanRequest = z.output<typeof searchPlan>

/** Reads all records of a range, until the range is finished, `hitsMax` are found, or it is cancelled. */
export const scanRecords = onTopic.extend({
  ...readOptions,
  filter,
  /** Where to start in each partition. `newest` scans backwards from the end in chunks, so that the newest hits come first. */
  start: start.default({ kind: 'oldest' }),
  fromNewest,
  /** Excludes records at or after this time. Null means up to the current end. */
  untilMs: timestampMs.nullable().default(null),
  /**
   * Reads exactly these ranges, in the scan's direction: the `remaining` ranges of a scan that ended early. Null means
   * everything between `start` and `untilMs`.
   */
  ranges: z
    .array(z.object({ partition, fromOffset: offset, toOffset: offset }))
    .max(20_000)
    .nullable()
    .default(null),
  /** Leaves out the records that already existed at the time of an earlier scan. */
  after: logEnds.optional(),
  hitsMax: z.number().int().min(1).max(100_000).default(1_000),
})

const countNew = scanRecords
  .pick({ connection: true, topic: true, partitions: true, isolation: true, start: true, untilMs: true })
  .extend({ after: logEnds })

export const fieldStats = scanRecords
  .omit({ fields: true, batchFacts: true, outlines: true, ranges: true, hitsMax: true, fromNewest: true })
  .extend({
    field: recordField,
    filter: filter.nullable().default(null),
    /** Leaves out the records that were added since these offsets were the log's end. */
    before: logEnds.optional(),
    /** The exclusive end offset of every partition. */
    untilOffset: offset.nullable().default(null),
    /** Only this many of the newest matching records. */
    newest: z.number().int().min(1).nullable().default(null),
    /** Groups the records by this other field, and summarizes `field` for each group too. */
    by: recordField.optional(),
    /** Also returns the `top` groups by each other figure than the sum, so that showing another one takes no new scan. */
    ranksAllFigures: z.boolean().optional(),
    /** Counts only the newest record of each key in each partition, unless it is a tombstone. `filter` and `newest` then apply to those. */
    latest: z.boolean().optional(),
    /** How many of the most frequent values, and how many groups, to return. */
    top: z.number().int().min(1).max(1_000).default(20),
    plan: searchPlan.optional(),
    /** Reports the size of the scan before its first record, which costs a request to each broker. */
    measuresSize: z.boolean().optional(),
  })

/** The further options of the `browse` command. */
const browseLines = z.object({
  /** Each topic to read, with its decoders. */
  decoders: z
    .array(z.object({ topic: topicName, keyDecoder: decoder, valueDecoder: decoder }))
    .min(1)
    .max(100_000),
  /** Whether they are a topic set, even if there is only one. The request's `topic` is then the first of them. */
  isSet: z.boolean(),
  isolation: z.enum(['read-committed', 'read-uncommitted']).default('read-uncommitted'),
  untilOffset: fieldStats.shape.untilOffset,
  newest: z.number().int().min(0).nullable(),
  measuresSize: fieldStats.shape.measuresSize,
  printedMax: z.number().int().min(1).optional(),
  style: z.union([
    z.enum(['text', 'headers', 'json', 'values', 'editable']),
    z.object({ columns: viewColumns, timeZone: timeZone.unwrap(), isSet: z.boolean() }),
  ]),
  order: viewOrder.optional(),
  hintedFields: z.array(z.string().max(10_000)).max(1_000).readonly().optional(),
  /** Goes on to print the new matches of these topics. Those that `decoders` doesn't list get the request's own. */
  follow: topicSet.optional(),
  /** The topics of `follow` that a saved view leaves out. */
  muted: z.array(topicName).max(topicsMax).readonly().optional(),
})

const browseRecords = scanRecords
  .pick({ connection: true, topic: true, partitions: true, start: true, untilMs: true, keyDecoder: true, valueDecoder: true })
  .extend({
    filter: filter.nullable().default(null),
    count: z.number().int().min(1).max(1_000).default(20),
    isolation: browseLines.shape.isolation,
    /** Which of the matches are returned. */
    keeps: z.enum(['first', 'newest']).default('newest'),
    /** A longer key, value or header value is truncated, and then ends with the number of missing characters. */
    charactersMax: z.number().int().min(1).max(4_000_000).default(4_000_000),
    /** Returns the command's output instead of records. The four fields above then don't apply. */
    lines: browseLines.optional(),
    plan: searchPlan.optional(),
  })

/** Looks for the first topic's records in a second topic. The range and the filter apply to the first. */
const compareTopics = fieldStats
  .pick({
    connection: true,
    topic: true,
    partitions: true,
    isolation: true,
    keyDecoder: true,
    valueDecoder: true,
    filter: true,
    start: true,
    untilMs: true,
    untilOffset: true,
    newest: true,
  })
  .extend({
    /** The field that identifies a record in both topics. */
    link: recordField.default('key'),
    /** The second topic, with its own name for the link field. */
    to: onTopic.extend({
      link: recordField.optional(),
      keyDecoder: readOptions.keyDecoder,
      valueDecoder: readOptions.valueDecoder,
    }),
    /** Identifies a record by the bytes of its key, value and headers. `link` then only labels the listed records. */
    comparesContent: z.boolean().default(false),
    /** Set this if no records are still in flight. Otherwise an absent record only counts as missing once a later one has arrived. */
    isSettled: z.boolean().default(false),
    /** Records that share a link are only counted, instead of being paired by content. A loss and a duplicate then cancel out. */
    acceptsCounts: z.boolean().default(false),
    /** How many affected records of each kind the result lists. */
    listMax: z.number().int().min(0).max(1_000).default(20),
  })

export const histogram = onTopic.extend({
  partitions: readOptions.partitions,
  /** Null means the whole topic. */
  fromMs: timestampMs.nullable().default(null),
  toMs: timestampMs.nullable().default(null),
  buckets: z.number().int().min(1).max(500).default(120),
  /** Rounds the length of a bucket to a duration such as 5 s. `buckets` is then the maximum number. */
  roundBuckets: z.boolean().default(false),
  /** Also returns each partition's offsets at the bucket boundaries. */
  withOffsets: z.boolean().default(false),
})

const keyText = z.string().max(10_000)

const explainRecord = onTopic.extend({
  record: z.discriminatedUnion('kind', [
    z.object({
      kind: z.literal('offset'),
      partition,
      offset,
      /** After a truncation, the same offset can hold another record. This selects the one that was written in this leader epoch. */
      leaderEpoch: z.number().int().min(0).max(2_147_483_647).optional(),
      /** The record's key, if the caller knows it. After compaction, only this can identify the newer record. */
      key: keyText.optional(),
    }),
    /** The newest record with this key, as the filter `key` compares it. It may also be one that a broker rejected. */
    z.object({ kind: z.literal('key'), key: keyText }),
    /** The newest match, including aborted records and those of open transactions. */
    z.object({ kind: z.literal('filter'), filter }),
  ]),
  keyDecoder: readOptions.keyDecoder,
  valueDecoder: readOptions.valueDecoder,
})

const followDownstream = onTopic.extend({
  partition,
  offset,
  /** What identifies the record in later topics: `key`, a header or a field. Default: its trace id if it has one, or else its key. */
  link: recordField.optional(),
})

/** `call` has one response and `stream` has many. `transports` lists who may make a call; by default only the UI. */
export const searchCalls = {
  /** Reads all records of a range and returns those that match. Ends after the range, or with its signal. */
  'records.scan': stream<ScanItem>()(scanRecords, { writes: false }),
  /** Returns a few matches with their text instead of previews, including those of aborted and open transactions. */
  'records.browse': stream<BrowseItem>()(browseRecords, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** Counts what a scan with `after` would read, without fetching any record. */
  'records.countNew': call<NewRecords>()(countNew, { writes: false }),
  /** Scans a range and summarizes one field. Reports the statistics so far several times a second; the last item is the result. */
  'records.stats': stream<FieldStats>()(fieldStats, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** Finds the records that are missing, duplicated or out of order in a second topic. The last item is the result. */
  'records.compare': stream<ComparisonItem>()(compareTopics, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /**
   * While this stream is open, the caller's scans, statistics and keys of the topic share the batches that they have fetched. Its only item
   * says that the cache is ready.
   */
  'records.cacheScans': stream<null>()(onTopic, { writes: false }),
  /** What happened to a record, and what each group did with it. An offset that no longer exists has a history too. */
  'records.explain': call<RecordHistory>()(explainRecord, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  'records.histogram': call<Histogram>()(histogram, { writes: false }),

  /** Follows a record through the topics that its consumers produce to, and names the first one that lacks it. */
  'trace.downstream': call<Downstream>()(followDownstream, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
} as const

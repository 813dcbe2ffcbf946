// The calls of Messages for several topics. Each returns what its counterpart for one topic does, with a `topic` in rows, ranges and gaps.
import { z } from 'zod'
import type { Histogram, NewRecords, ScanItem, SetTailItem } from '../views/search.ts'
import { call, offset, onConnection, partition, stream, topicName } from './common.ts'
import { decoder, start } from './reading.ts'
import {
  fieldStats,
  filter,
  histogram,
  logEnds,
  rangesMax,
  scanRecords,
  searchPlan,
  topicId,
  topicSet,
  topicsMax,
} from './search.ts'
import { exportInput } from './transfer.ts'
import { viewOrder } from './view-layout.ts'
import type { FieldStats } from '../views/stats.ts'
import type { ExportProgress } from '../views/transfer.ts'

export const onTopicSet = onConnection.extend({
  topics: topicSet,
  isolation: scanRecords.shape.isolation,
  /** The formats of unlisted topics are detected. */
  decoders: z
    .array(z.object({ topic: topicName, keyDecoder: decoder, valueDecoder: decoder }))
    .max(topicsMax)
    .readonly()
    .default([]),
})

const topicSetSelection = onTopicSet.extend({
  start: start
    .refine(({ kind }) => kind !== 'offset' && kind !== 'offsets', 'an offset applies to only one topic; start at a time instead')
    .default({ kind: 'oldest' }),
  untilMs: scanRecords.shape.untilMs,
  filter: filter.nullable().default(null),
})

const partitionInSet = z.object({ topic: topicName.exactOptional(), partition })

const scanTopicSet = topicSetSelection.extend({
  ...scanRecords.pick({ fields: true, batchFacts: true, outlines: true, hitsMax: true, fromNewest: true }).shape,
  ranges: z
    .array(partitionInSet.extend({ fromOffset: offset, toOffset: offset }))
    .max(rangesMax)
    .nullable()
    .default(null),
  after: logEnds.optional(),
  /** The app ignores it for a cluster on this computer, unless it has `bytesMax`. */
  plan: searchPlan.optional(),
  /** The record that the search started from. If it matches, it is the first hit, and the plan reads around it. */
  origin: z.object({ topic: topicName, partition, offset }).optional(),
})

const countNew = topicSetSelection.omit({ decoders: true, filter: true }).extend({ after: logEnds })

const setHistogram = histogram.omit({ topic: true, partitions: true, withOffsets: true }).extend({ topics: topicSet })

const topicPosition = z.object({
  topic: topicName,
  topicId,
  offsets: z.array(offset.nullable()).max(rangesMax).readonly().nullable(),
})

const tailTopicSet = onTopicSet.extend({
  // The two limits and `partitions` apply to each topic separately. Other partitions have null offsets in positions.
  ...scanRecords.pick({ partitions: true, fields: true, batchFacts: true, outlines: true }).shape,
  filter: filter.nullable().default(null),
  /** Further rows are only counted, and not sent. */
  rowsPerSecondMax: z.number().int().min(1).max(10_000).default(200),
  /** Bursts of up to this many records are sent in full. `rowsPerSecondMax` then applies only during a sustained high rate. */
  burstRowsMax: z.number().int().min(0).max(10_000).default(0),
  /**
   * False is for one named topic: nothing but positions names it, the stream fails if it cannot be read at the start, and a later error
   * is a `failure` as well as a gap.
   */
  isInSet: z.boolean().default(true),
  /** These topics are not fetched. When one is unmuted, it continues with new records. */
  muted: z.array(topicName).max(topicsMax).readonly().default([]),
  /** Where an earlier stream of the same `topics` stopped. Unlisted topics are new, and are read in full. Null starts at the end. */
  from: z.array(topicPosition).max(topicsMax).readonly().nullable().default(null),
})

const statsOfSet = topicSetSelection.extend({
  ...fieldStats.pick({
    after: true,
    before: true,
    field: true,
    newest: true,
    by: true,
    ranksAllFigures: true,
    latest: true,
    top: true,
    plan: true,
    measuresSize: true,
  }).shape,
})

const exportOfSet = topicSetSelection.extend({
  ...exportInput.pick({
    rows: true,
    format: true,
    columns: true,
    timeZone: true,
    path: true,
    overwrite: true,
  }).shape,
  order: viewOrder.default({ by: 'timestamp', descending: false }),
})

export const topicSetCalls = {
  /**
   * To mute or unmute a topic, pass every item through `take` of one `createResumableSetTail()`, and reopen the stream with its `from()`.
   * No record of another topic is then lost or repeated, and `seenTotal` and the gaps carry over.
   */
  'topicSet.tail': stream<SetTailItem>()(tailTopicSet, { writes: false }),
  /** Without a filter, every record is a hit, so that resuming the scan loads the next page. */
  'topicSet.scan': stream<ScanItem>()(scanTopicSet, { writes: false, transports: ['ui', 'mcp'] }),
  /** Like `records.cacheScans`, for the caller's scans and statistics of any topic set of the connection. */
  'topicSet.cacheScans': stream<null>()(onConnection, { writes: false }),
  /** It can take thousands of offset lookups, so poll it rarely. */
  'topicSet.histogram': call<Histogram>()(setHistogram, { writes: false }),
  'topicSet.stats': stream<FieldStats>()(statsOfSet, { writes: false, transports: ['ui', 'cli'] }),
  /** `columns` get `[topic]` as their first, unless they have it. */
  'topicSet.export': stream<ExportProgress>()(exportOfSet, { writes: false }),
  'topicSet.countNew': call<NewRecords>()(countNew, { writes: false }),
} as const

// The API calls that copy records from a source topic to a target topic, which may be in another cluster, and their input schemas.
import { z } from 'zod'
import { commandMaskingSecret, masking, maskingState } from '../masking.ts'
import type { CopyPreview, CopyProgress } from '../views/copy.ts'
import { call, offset, onTopic, partition, stream, timestampMs } from './common.ts'
import { decoder, start } from './reading.ts'
import { filter } from './search.ts'
import { importPosition, resumeTarget } from './transfer.ts'
import { partitionerChoice } from '../partitioners.ts'

const count = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER)
/** `toOffset` is exclusive. */
const ranges = z.array(z.object({ partition, fromOffset: offset, toOffset: offset })).max(20_000)
/** The id of a running copy. */
const run = z.string().min(1).max(64)

/** A checkpoint of a copy. Passing it back resumes the copy from there. */
export const copyPosition = z.object({
  /** The ids of the two topics, where their clusters have ids. */
  sourceId: z.string().max(64).nullable(),
  targetId: z.string().max(64).nullable(),
  /** Missing in the checkpoints of earlier releases. The id of the target cluster is in `written`. */
  sourceClusterId: z.string().max(1_000).nullable().optional(),
  /** The ranges that have not been read yet. */
  ranges,
  /** The number of offsets in the whole copy, for its progress. */
  offsetsTotal: count,
  /** The last batch that was read from each partition, which reveals a log that was rolled back. */
  lastRead: z
    .array(z.object({ partition, offset, leaderEpoch: z.number().int() }))
    .max(10_000)
    .optional(),
  /** The records in `ranges` that are already in the target, as pairs of partition and offset. */
  arrived: z.array(z.tuple([partition, offset])).max(1_000_000),
  /** The records that were in flight, and may or may not be in the target. Each is a source partition, offset and target partition. */
  sending: z.array(z.tuple([partition, offset, partition])).max(100_000),
  /** The producer's checkpoint, with the number of acknowledged records in each target partition. */
  written: importPosition,
  /** For each target partition, the lowest offset that a record of `sending` can have. */
  targetEnds: z.array(offset).max(10_000),
  /** Records that were skipped before `ranges`. The reason completes "left out because …". */
  leftOut: z.array(z.object({ reason: z.string().max(1_000), records: count })).max(1_000),
  /** Offsets whose records were deleted before they were read, and which fail the copy. */
  expired: count,
  /** Whether the records are encoded and checked, because the target had a schema or records at first, or schema ids are skipped. */
  checksFormat: z.boolean().optional(),
  /** Set if the copy is masked. */
  masking: maskingState.optional(),
})

/** Everything in the file of `copy --resume` that stays the same while the copy proceeds. */
export const resumeFields = z.object({
  version: z.literal([1, 2, 3, 4, 5, 6, 7]),
  /** The options that select the records and their destination, as the user typed them. */
  choice: z.string(),
  /** The times as resolved in the first run, because a relative time such as `-15m` has moved since. */
  times: z.object({ start, untilMs: timestampMs.nullable() }),
  /** The time to which `yesterday` or `-15m` in the query refers. */
  nowMs: timestampMs.optional(),
})

/** What to copy, and how. `onTopic` is a connection and a topic: here the source, and in `to` the target. */
const copyChoice = onTopic.extend({
  to: onTopic,
  /** Null means all partitions. */
  partitions: z.array(partition).min(1).max(10_000).nullable().default(null),
  start: start.default({ kind: 'oldest' }),
  /** Both are exclusive. A copy never goes beyond the end that the topic had when it began. */
  untilMs: timestampMs.nullable().default(null),
  untilOffset: offset.nullable().default(null),
  /** Exactly these offsets, in place of `start` and `untilOffset`. */
  ranges: ranges.nullable().default(null),
  /** With read-uncommitted, the records of aborted and open transactions become ordinary records of the target. */
  isolation: z.enum(['read-committed', 'read-uncommitted']).optional(),
  filter: filter.nullable().default(null),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
  /** True keeps the source's partitions, and false partitions by key. Default: wherever the target's producers would put a key. */
  keepPartition: z.boolean().optional(),
  partitioner: partitionerChoice,
  keepTimestamp: z.boolean().default(true),
  /** Registers the schemas of the records with the target's registry, and writes its ids into them. */
  withSchemas: z.boolean().default(true),
  /** Replaces private fields with pseudonyms. The filter sees the original values. */
  masking: masking.optional(),
  /** Creates a missing target topic like the source topic. */
  createsTopic: z.boolean().default(false),
  /** Skips and counts the records that the target would reject. If false, they stop the copy before it writes anything. */
  skipsRefused: z.boolean().default(false),
  /** False writes the bytes as they are. By default, JSON is encoded with the target's schema, and poison records are rejected. */
  encode: z.boolean().optional(),
  /** A guess about the target's format only rejects records for a `user`, who can confirm them. */
  audience: z.enum(['user', 'script']).default('script'),
  /** The user has confirmed the records whose rejection has `canConfirm`. */
  isConfirmed: z.boolean().default(false),
  /** Only this many of the newest matching records. */
  newest: count.nullable().optional(),
  maskingSecret: commandMaskingSecret,
  /** If the source has no registry, masking looks for schemas in its topic `_schemas`. */
  readsSchemasTopic: z.boolean().optional(),
})

const previewCopy = copyChoice.extend({
  /** Reads all selected records, and not just the first ones. */
  readsAll: z.boolean().optional(),
})

const copyRecords = copyChoice.extend({
  ratePerSecond: z.number().positive().max(100_000_000).nullable().default(null),
  /** A name of the caller's choice, for `transfer.stopCopy`. */
  run: run.optional(),
  /** The checkpoint that an earlier copy with the same options has reported as its `rest`. Each checkpoint may be used once. */
  continueFrom: copyPosition.optional(),
  /** From the preview that the user has confirmed. Exactly its offsets are copied, and only between the same topics. */
  reviewed: copyPosition.pick({ sourceId: true, targetId: true, ranges: true }).optional(),
  bytesPerSecond: z.number().positive().nullable().optional(),
  resumeFile: resumeTarget.optional(),
})

export const copyCalls = {
  /** Previews a copy from its first records. It writes nothing, but fails like the copy if the target is read-only. */
  'transfer.previewCopy': call<CopyPreview>()(previewCopy, { writes: input => input.to.connection, transports: ['ui', 'cli'] }),
  /** Copies records to a topic of any connection. After a failure or `transfer.stopCopy`, the last item has `rest`. */
  'transfer.copy': stream<CopyProgress>()(copyRecords, { writes: input => input.to.connection, transports: ['ui', 'cli'] }),
  /** Stops a copy so that it can be resumed. A copy whose stream was cancelled cannot be resumed. */
  'transfer.stopCopy': call<null>()(z.object({ run }), { writes: false, transports: ['ui', 'cli'] }),
} as const

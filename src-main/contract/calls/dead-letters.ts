// The calls for dead-letter topics: reading their records, and *replaying* them, which produces them to their original topic again.
// The app keeps a journal of the replayed records, so that none is replayed twice by accident.
import { z } from 'zod'
import { replayRecordsMax } from '../limits.ts'
import type {
  DeadLetterDetail,
  DeadLetterChunk,
  ReplayPlan,
  ReplayProgress,
  ReplayedRecords,
  TopicHeaders,
} from '../views/dead-letters.ts'
import type { PartitionPosition } from '../views/findings.ts'
import { call, offset, onTopic, partition, stream, topicName } from './common.ts'
import { decoder } from './reading.ts'
import { produceOneInput } from './records.ts'
import { filter } from './search.ts'
import { partitionerChoice } from '../partitioners.ts'

/** `PARTITION:OFFSET:CHECKSUM`, such as `0:42:1a2b3c4d`. */
export const deadLetterId = z
  .string()
  .regex(/^\d{1,7}:\d{1,15}:[0-9a-f]{8}$/, 'must be the id of a dead-letter record, from deadLetters.read')

const headerName = z.string().min(1).max(400).nullable().default(null)

export const customHeaders = z
  .object({ topic: headerName, error: headerName, partition: headerName, offset: headerName })
  .refine(({ topic, error }) => topic !== null || error !== null, 'must name the header of the topic or of the error')

const readRequest = onTopic.extend({
  /** Reads the records before these offsets. Null reads the newest records. */
  before: z.array(z.object({ partition, offset })).max(10_000).readonly().nullable().default(null),
  /** Lists only the dead-letter records that match. */
  filter: filter.nullable().optional(),
  /** Gives every cause its own id, however many there are. `otherCauses` has different records in each scan. */
  listsAllCauses: z.boolean().optional(),
  keyDecoder: decoder.default('auto'),
  valueDecoder: decoder.default('auto'),
})

const selectedRecords = onTopic.extend({
  /** The ids of the dead-letter records to replay. */
  letters: z.array(deadLetterId).min(1).max(replayRecordsMax).readonly(),
  /** The target topic, in which records are then partitioned by key. Null replays each record to its original topic and partition. */
  to: topicName.nullable().default(null),
  partitioner: partitionerChoice,
  /** Also replays records that were replayed before (`sent`), or that were sent without a response from the cluster (`perhaps`). */
  again: z
    .array(z.enum(['sent', 'perhaps']))
    .max(2)
    .readonly()
    .default([]),
  /** Also replays records whose key has a newer record in a compacted target. */
  overwrite: z.boolean().default(false),
  /** False writes the bytes as they are. By default, JSON is encoded with the target's schema, and poison records are rejected. */
  encode: z.boolean().optional(),
  /** A guess about the target's format only rejects records for a `user`, who can confirm them. */
  audience: z.enum(['user', 'script']).default('script'),
  /** The user has confirmed the records whose rejection has `canConfirm`. */
  isConfirmed: z.boolean().default(false),
  /** An edited key, value and headers, which are sent instead of the original ones. */
  edited: produceOneInput.pick({ key: true, value: true, headers: true }).nullable().default(null),
})

const replayRequest = selectedRecords
  .extend({
    /** Skips rejected records, which remain to be replayed. If false, they stop the replay before it writes anything. */
    skipsRefused: z.boolean().default(false),
    /** From the plan that the user has confirmed. If it no longer holds, nothing is replayed. */
    reviewed: z
      .object({
        fingerprint: z.string().max(200),
        summary: z.string().max(100_000),
        targetIds: z.array(z.tuple([z.string().max(1_000), z.string().max(100).nullable()]).readonly()).readonly(),
      })
      .optional(),
    /** Null means as fast as possible. */
    ratePerSecond: z.number().min(0.01).max(1_000_000).nullable().default(null),
  })
  .refine(({ edited, letters }) => edited === null || letters.length === 1, 'only one record can be edited at a time')

const closeRequest = onTopic.extend({
  letter: deadLetterId,
  /** The record that replaces the replay. Its offset is -1 with acks=0. */
  resent: z.object({ topic: topicName, partition, offset: z.number().int().min(-1), timestampMs: z.number() }),
})

export const deadLettersCalls = {
  /** Samples the last few records of a few partitions to see whether they are dead-letter records (`letters`) or not (`others`). */
  'deadLetters.probe': call<'letters' | 'others' | 'empty'>()(onTopic, { writes: false }),
  'deadLetters.headers': call<TopicHeaders>()(onTopic, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** Remembers the failure headers of topics with this name, on every connection. Null forgets them. */
  'deadLetters.setHeaders': call<null>()(onTopic.extend({ headers: customHeaders.nullable() }), {
    writes: false,
    transports: ['ui', 'cli', 'mcp'],
  }),
  'deadLetters.read': stream<DeadLetterChunk>()(readRequest, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  'deadLetters.detail': call<DeadLetterDetail>()(onTopic.extend({ letter: deadLetterId }), {
    writes: false,
    transports: ['ui', 'mcp'],
  }),
  /** The replay journal of this topic, with each record listed once. */
  'deadLetters.sent': call<readonly ReplayedRecords[]>()(onTopic, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** The dead-letter records of this original that are not known to have been replayed. */
  'deadLetters.findOpen': call<readonly (PartitionPosition & { readonly id: string })[]>()(
    onTopic.extend({ partition, offset }),
    {
      writes: false,
    },
  ),
  /** Marks a dead-letter record as replayed in the journal, because the user has resent its original. */
  'deadLetters.close': call<null>()(closeRequest, { writes: false }),
  /** A dry run of `deadLetters.send`. Records that it finds in their target topic are marked as replayed. */
  'deadLetters.plan': call<ReplayPlan>()(selectedRecords, { writes: false, transports: ['ui', 'cli', 'mcp'] }),
  /** Replays the records. Ends after the last one, or when it is cancelled. */
  'deadLetters.send': stream<ReplayProgress>()(replayRequest, { writes: true, transports: ['ui', 'cli', 'mcp-write'] }),
} as const

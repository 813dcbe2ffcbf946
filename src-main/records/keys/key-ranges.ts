// The key list shows the latest record of each key in a topic, as of the point in time `at`. This file decides which offsets are scanned
// for it: each partition is read from its log start up to `at`. To see which keys have changed, a request can also name an earlier point
// in time, `since`. That is converted to an offset in each partition too.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ReadRange } from '../../../broker-core/client/reading/read-ranges.ts'
import type { TopicReader } from '../reading/topic-reader.ts'
import type { KnownTopic } from '../../../broker-core/client/reading/read-partition.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import type { Moment } from '../../contract/views/keys.ts'
import type { SessionPartition } from '../../contract/views/records.ts'
import { unreadableNote } from '../reading/start-offsets.ts'
import { findOffsetsAtTime } from '../reading/offset-lookups.ts'

/** The part of a `keys.read` request that determines which offsets are read. */
export type KeyRangesRequest = Pick<ParsedOf<'keys.read'>, 'topic' | 'partitions' | 'isolation' | 'at' | 'since'>

export interface KeyRanges {
  /** All readable partitions, including empty ones. */
  readonly partitions: readonly number[]
  readonly ranges: readonly ReadRange[]
  /** For each partition, the first offset after the earlier point in time, if one is given. */
  readonly sinceOffsets: ReadonlyMap<number, number> | undefined
  /** The number of offsets in all ranges. */
  readonly offsetsTotal: number
  /** The sum of the log start offsets, which is the number of offsets that have been deleted. */
  readonly offsetsDeleted: number
  /** The id of the scanned topic, by which later reads notice that it was recreated. */
  readonly known: KnownTopic
  /** A note that names the partitions that are currently unreadable. */
  readonly unreadable: string | null
}

/** Resolves the requested points in time to offset ranges. */
export async function resolveKeyRanges(reader: TopicReader, source: Omit<OffsetLookup, 'logs'>): Promise<KeyRanges> {
  const { request, signal } = source
  const { partitions: allLogs, unreadable: unreadablePartitions } = await reader.resolveStart({
    partitions: request.partitions,
    start: { kind: 'oldest' },
    signal,
  })
  // Each of these has the start offset and the end offset of one partition.
  const logs = allLogs.filter(({ partition }) => !unreadablePartitions.has(partition))
  const lookup = { ...source, logs }
  // These lists, and those derived from them, have one offset for each entry of `logs`.
  const [requestedEnds, requestedSince] = await Promise.all([
    firstOffsetsAfter(request.at, lookup),
    request.since === null ? undefined : firstOffsetsAfter(request.since, lookup),
  ])
  // Tell the reader that later records are not needed, so that it does not report them as unread.
  for (const [index, { partition }] of logs.entries()) reader.endAt(partition, requestedEnds[index] ?? Infinity)
  const endOffsets = clampToLogs(requestedEnds, logs)
  const sinceOffsets = requestedSince && clampToLogs(requestedSince, logs)
  const ranges = logs.map(({ partition, startOffset: from }, index): ReadRange => {
    // `next` and `done` are offsets that track the progress within the range. The reader advances them as it fetches.
    return { partition, from, to: endOffsets[index] ?? from, next: from, done: from }
  })
  return {
    partitions: logs.map(({ partition }) => partition),
    ranges: ranges.filter(({ from, to }) => from < to),
    sinceOffsets: sinceOffsets && new Map(logs.map(({ partition }, index) => [partition, sinceOffsets[index] ?? 0])),
    offsetsTotal: ranges.reduce((sum, { from, to }) => sum + to - from, 0),
    offsetsDeleted: logs.reduce((sum, { startOffset }) => sum + startOffset, 0),
    known: reader.known,
    unreadable: unreadableNote(unreadablePartitions),
  }
}

interface OffsetLookup {
  readonly client: KafkaClient
  readonly request: KeyRangesRequest
  /** The start and end offset of each readable partition. */
  readonly logs: readonly SessionPartition[]
  readonly signal: AbortSignal
}

/** Limits each offset to its partition's log. A missing offset becomes the end offset. */
const clampToLogs = (offsets: readonly (number | undefined)[], logs: readonly SessionPartition[]): number[] =>
  logs.map(({ startOffset, endOffset }, index) => Math.min(endOffset, Math.max(startOffset, offsets[index] ?? endOffset)))

/**
 * Returns the first offset after a point in time, for each partition in `lookup.logs`. The point is the present, one offset for all
 * partitions, an offset for each partition, or a timestamp. An entry that is undefined or infinite stands for the end of the log.
 */
async function firstOffsetsAfter(moment: Moment, lookup: OffsetLookup): Promise<readonly (number | undefined)[]> {
  const { logs, request } = lookup
  switch (moment.kind) {
    case 'now':
      return logs.map(() => undefined)
    case 'offset':
      return logs.map(() => moment.offset + 1)
    case 'offsets': {
      const offsets = new Map(moment.offsets.map(({ partition, offset }) => [partition, offset + 1]))
      return logs.map(({ partition }) => offsets.get(partition))
    }
    case 'time': {
      const partitions = logs.map(it => it.partition)
      return await findOffsetsAtTime(lookup, request, partitions, moment.timestampMs)
    }
  }
}

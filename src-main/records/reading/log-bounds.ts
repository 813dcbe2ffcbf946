// Looks up where the partitions of a topic start and end, and at which offsets a time range starts and ends in them (ListOffsets).
// Example: a partition has the offsets 0 to 999, and its first record at or after `fromMs` has the offset 400
// → { log: { startOffset: 0, endOffset: 1000, … }, offsetAtStartTime: 400 }.
import {
  type IsolationLevel,
  listOffsets,
  type OffsetAnswer,
  type OffsetSpec,
} from '../../../broker-core/client/admin/offsets.ts'
import { pause } from '../../../broker-core/client/cancel.ts'
import { type ClientErrorCode, KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { SessionPartition } from '../../contract/views/records.ts'
import { type EndLookup, findEndOffsets, type HeldOffsets } from './end-offsets.ts'
import { type Isolation, toIsolationLevel } from './partition-source.ts'

export interface BoundsRequest {
  readonly topic: string
  readonly partitions: readonly number[]
  readonly isolation: Isolation
  /** The start of the time range, if it has one. */
  readonly fromMs: number | null
  /** The end of the time range (exclusive), if it has one. */
  readonly untilMs: number | null
  readonly findCommitted?: EndLookup['findCommitted']
  readonly signal: AbortSignal
}

export interface BoundedPartition {
  /** The partition's number, start offset and end offset. */
  readonly log: SessionPartition
  /** The first offset at or after `fromMs`. Undefined if there is no such record, or no `fromMs`. */
  readonly offsetAtStartTime: number | undefined
  /** The first offset at or after `untilMs`. Undefined if there is no such record, or no `untilMs`. */
  readonly offsetAtEndTime: number | undefined
}

interface LogBounds {
  /** In the order of the requested partitions. */
  readonly bounds: readonly BoundedPartition[]
  /** The offsets between the last stable offset and the high watermark, which open transactions are holding back. */
  readonly held: readonly HeldOffsets[]
  readonly hasOpenTransaction: boolean
  /** The partitions for which a lookup has failed, with their errors. */
  readonly unreadable: ReadonlyMap<number, ClientErrorCode>
}

/** Throws if the start offset cannot be found for any partition. */
export async function lookUpLogBounds(client: KafkaClient, request: BoundsRequest): Promise<LogBounds> {
  const { fromMs, untilMs, signal } = request
  const lookUpTimes = () =>
    Promise.all([
      fromMs === null ? [] : lookUp(client, request, { timestampMs: fromMs }),
      untilMs === null ? [] : lookUp(client, request, { timestampMs: untilMs }),
    ])
  const [starts, { ends, held, hasOpenTransaction, wasRepeated }, times] = await Promise.all([
    lookUp(client, request, 'earliest'),
    findEndOffsets(request.partitions, toIsolationLevel(request.isolation), {
      lookUp: (partitions, isolation) => lookUp(client, { ...request, partitions }, 'latest', isolation),
      pause: ms => pause(client.env.timers, ms, signal),
      findCommitted: request.findCommitted,
    }),
    lookUpTimes(),
  ])
  // `findEndOffsets` waits briefly for open transactions to end. If it has had to repeat its lookup, those by time may be outdated.
  const [atStartTime, atEndTime] = wasRepeated ? await lookUpTimes() : times
  throwIfAllFailed(starts)
  // Each list of responses is in the order of the partitions.
  const bounds = starts.map(({ partition, offset }, index) => ({
    log: { partition, startOffset: Math.max(0, offset), endOffset: Math.max(0, offset, ends[index]?.offset ?? 0) },
    offsetAtStartTime: toFoundOffset(atStartTime[index]),
    offsetAtEndTime: toFoundOffset(atEndTime[index]),
  }))
  return { bounds, held, hasOpenTransaction, unreadable: collectErrors([...starts, ...ends, ...atStartTime, ...atEndTime]) }
}

/** Finds the record with the highest timestamp in each partition. Returns an empty list on failure, as with brokers before Kafka 3.0. */
export function lookUpMaxTimestamps(client: KafkaClient, request: BoundsRequest): Promise<readonly OffsetAnswer[]> {
  return lookUp(client, request, 'maxTimestamp').catch(() => [])
}

function lookUp(
  client: KafkaClient,
  request: BoundsRequest,
  at: OffsetSpec,
  isolation: IsolationLevel = toIsolationLevel(request.isolation),
): Promise<readonly OffsetAnswer[]> {
  const { topic, partitions, signal } = request
  const queries = partitions.map(partition => ({ topic, partition, at }))
  return listOffsets(client, queries, { signal, timeoutMs: 5_000, isolation })
}

function throwIfAllFailed(responses: readonly OffsetAnswer[]): void {
  const [first] = responses
  if (first !== undefined && responses.every(response => response.error !== 'NONE'))
    throw new KafkaClientError(first.error, { topic: first.topic, partition: first.partition })
}

/** A lookup by time returns the offset -1 if no record is at or after that time. */
const toFoundOffset = (response: OffsetAnswer | undefined): number | undefined =>
  response === undefined || response.offset < 0 ? undefined : response.offset

const collectErrors = (responses: readonly OffsetAnswer[]): Map<number, ClientErrorCode> =>
  new Map(responses.filter(response => response.error !== 'NONE').map(response => [response.partition, response.error]))

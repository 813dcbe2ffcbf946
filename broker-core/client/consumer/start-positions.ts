import type { TopicPartition } from '../../kafka/model/ids.ts'
import { type CommittedOffset, committedOffsets } from '../admin/group-offsets.ts'
import { type IsolationLevel, listOffsets, type OffsetSpec } from '../admin/offsets.ts'
import type { CancelSignal } from '../cancel.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient } from '../kafka-client.ts'

export interface StartRequest {
  /** Null if there is no group, and therefore no committed offset. */
  readonly groupId: string | null
  /** Where to start without a committed offset. `none` means that this is an error. */
  readonly offsetReset: OffsetSpec | 'none'
  readonly isolation?: IsolationLevel
  readonly signal: CancelSignal
}

export type StartPosition = TopicPartition & { readonly offset: number }

/** These errors mean that the topic was deleted. */
const deletedTopicErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])

/**
 * Finds the offsets at which a member starts to read. Repeats the request without a time limit, because starting anywhere else
 * would skip records or read all of them again. Partitions of a deleted topic have no position.
 */
export async function startPositions(
  client: KafkaClient,
  request: StartRequest,
  partitions: readonly TopicPartition[],
): Promise<readonly StartPosition[]> {
  // As in OffsetFetch, -1 means that there is no committed offset.
  const uncommitted = partitions.map(({ topic, partition }) => ({ topic, partition, offset: -1 }))
  const withoutTimeout = { signal: request.signal, timeoutMs: Number.POSITIVE_INFINITY }
  const { groupId } = request
  const committed =
    groupId === null
      ? uncommitted
      : await client.retry(() => committedOf(client, groupId, uncommitted, request.signal), withoutTimeout)
  const missing = committed.filter(it => it.offset < 0)
  const resetOffsets =
    missing.length === 0 ? [] : await client.retry(() => resetPositions(client, request, missing), withoutTimeout)
  return [...committed.filter(it => it.offset >= 0), ...resetOffsets]
}

/**
 * Makes one attempt to fetch the group's committed offsets. While a transaction is committing some of them, this throws
 * UNSTABLE_OFFSET_COMMIT (KIP-447), which the caller should retry like any other temporary error.
 */
export async function committedOf(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  signal?: CancelSignal,
): Promise<readonly CommittedOffset[]> {
  const topicPartitions = partitions.map(({ topic, partition }) => ({ topic, partition }))
  const committed = await committedOffsets(client, groupId, {
    partitions: topicPartitions,
    requireStable: true,
    ...(signal === undefined ? {} : { signal }),
  })
  const failed = committed.find(it => it.error !== 'NONE' && !deletedTopicErrors.has(it.error))
  if (failed === undefined) return committed.filter(it => it.error === 'NONE')
  throw new KafkaClientError(failed.error, { group: groupId, topic: failed.topic, partition: failed.partition })
}

/** Makes one attempt to look up the offsets that `offsetReset` selects: the earliest, the latest, or the first at a timestamp. */
export async function resetPositions(
  client: KafkaClient,
  { offsetReset, isolation, signal }: Omit<StartRequest, 'groupId'>,
  partitions: readonly TopicPartition[],
): Promise<readonly StartPosition[]> {
  const [first] = partitions
  if (offsetReset === 'none') {
    const detail = 'there is no offset to begin at, and auto.offset.reset is none'
    throw new KafkaClientError('OFFSET_OUT_OF_RANGE', { topic: first?.topic ?? '', partition: first?.partition ?? 0 }, detail)
  }
  const lookups = partitions.map(({ topic, partition }) => ({ topic, partition, at: offsetReset }))
  const results = await listOffsets(client, lookups, { signal, ...(isolation === undefined ? {} : { isolation }) })
  const failed = results.find(it => it.error !== 'NONE' && !deletedTopicErrors.has(it.error))
  if (failed !== undefined) {
    const { error, topic, partition } = failed
    throw new KafkaClientError(error, { topic, partition })
  }
  const found = results.filter(it => it.error === 'NONE').map(({ topic, partition, offset }) => ({ topic, partition, offset }))
  // A lookup by timestamp gives -1 if the partition has no record that recent. The consumer then starts at the end of that partition.
  const isByTimestamp = typeof offsetReset !== 'string'
  const withoutRecentRecord = isByTimestamp ? found.filter(it => it.offset < 0) : []
  if (withoutRecentRecord.length === 0) return found
  const ends = await resetPositions(
    client,
    { offsetReset: 'latest', signal, ...(isolation === undefined ? {} : { isolation }) },
    withoutRecentRecord,
  )
  return [...found.filter(it => it.offset >= 0), ...ends]
}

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

/** The topic was deleted. */
const goneErrors: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'])

/**
 * Finds the offsets at which a member starts to read. Repeats the request without a time limit, because starting anywhere else
 * would skip records or read all of them again. Partitions of a deleted topic have no position.
 */
export async function startPositions(
  client: KafkaClient,
  request: StartRequest,
  partitions: readonly TopicPartition[],
): Promise<readonly StartPosition[]> {
  const plain = partitions.map(({ topic, partition }) => ({ topic, partition, offset: -1 }))
  const forEver = { signal: request.signal, timeoutMs: Number.POSITIVE_INFINITY }
  const { groupId } = request
  const committed =
    groupId === null ? plain : await client.retry(() => committedOf(client, groupId, plain, request.signal), forEver)
  const missing = committed.filter(it => it.offset < 0)
  const starts = missing.length === 0 ? [] : await client.retry(() => resetPositions(client, request, missing), forEver)
  return [...committed.filter(it => it.offset >= 0), ...starts]
}

/**
 * Makes one attempt. Offsets of a transaction that is just being committed have to be waited for (UNSTABLE_OFFSET_COMMIT,
 * KIP-447), as for other temporary errors.
 */
export async function committedOf(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  signal?: CancelSignal,
): Promise<readonly CommittedOffset[]> {
  const plain = partitions.map(({ topic, partition }) => ({ topic, partition }))
  const committed = await committedOffsets(client, groupId, {
    partitions: plain,
    requireStable: true,
    ...(signal === undefined ? {} : { signal }),
  })
  const refused = committed.find(it => it.error !== 'NONE' && !goneErrors.has(it.error))
  if (refused === undefined) return committed.filter(it => it.error === 'NONE')
  throw new KafkaClientError(refused.error, { group: groupId, topic: refused.topic, partition: refused.partition })
}

/** Makes one attempt to find the offsets that `offsetReset` means. */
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
  const questions = partitions.map(({ topic, partition }) => ({ topic, partition, at: offsetReset }))
  const answers = await listOffsets(client, questions, { signal, ...(isolation === undefined ? {} : { isolation }) })
  const unanswered = answers.find(it => it.error !== 'NONE' && !goneErrors.has(it.error))
  if (unanswered !== undefined) {
    const { error, topic, partition } = unanswered
    throw new KafkaClientError(error, { topic, partition })
  }
  const found = answers.filter(it => it.error === 'NONE').map(({ topic, partition, offset }) => ({ topic, partition, offset }))
  // There is no record at or after that time, so start with the next one.
  const old = typeof offsetReset === 'string' ? [] : found.filter(it => it.offset < 0)
  if (old.length === 0) return found
  const ends = await resetPositions(
    client,
    { offsetReset: 'latest', signal, ...(isolation === undefined ? {} : { isolation }) },
    old,
  )
  return [...found.filter(it => it.offset >= 0), ...ends]
}

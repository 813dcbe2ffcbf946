// Reads, sets and deletes the committed offsets of consumer groups, with OffsetFetch, OffsetCommit and OffsetDelete.
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import { errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { offsetCommit } from '../../kafka/protocol/messages/08-offset-commit.ts'
import { offsetFetch } from '../../kafka/protocol/messages/09-offset-fetch.ts'
import { offsetDelete } from '../../kafka/protocol/messages/47-offset-delete.ts'
import { KafkaClientError, type Outcome, outcomeOf, throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { signalOf } from './controller-call.ts'
import { groupByTopic } from './group-by-topic.ts'
import { throwIfCoordinatorMoved } from './groups.ts'
import { buildMultiGroupFetch, buildSingleGroupFetch, offsetFetchVersions } from './offset-fetch-request.ts'

export interface CommittedOffset extends TopicPartition {
  /** The offset of the next record to read; -1 if nothing is committed. */
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
  readonly error: KafkaErrorName
}

export interface OffsetFetchOptions extends RetryOptions {
  /** Default: all partitions that have a committed offset. */
  readonly partitions?: readonly TopicPartition[]
}

/** Later versions of OffsetFetch and OffsetCommit use topic ids. They are avoided, because a deleted topic would have no name. */
const lastVersionWithNames = 9

/** Reads the committed offsets of a group, for the given partitions or for all that have one. Changes nothing. */
export async function committedOffsets(
  client: KafkaClient,
  groupId: string,
  options: OffsetFetchOptions & { readonly requireStable?: boolean } = {},
): Promise<readonly CommittedOffset[]> {
  const context = { api: offsetFetch.name, group: groupId }
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'group', key: groupId } as const
    const sendOptions = { versionMin: offsetFetchVersions.allTopics, versionMax: lastVersionWithNames, ...signalOf(options) }
    const reply = await client.send(
      offsetFetch,
      version => buildSingleGroupFetch(groupId, options, version),
      destination,
      sendOptions,
    )
    // Before version 8, the fields of the only group are at the top level of the response.
    const group = reply.groups[0] ?? reply
    throwOnError(group.errorCode, context)
    return toCommittedOffsets(group.topics)
  }, options)
}

/**
 * Reads the committed offsets of many groups of one coordinator in one request. Groups with an error are missing from the result,
 * so that the caller can request them separately. Makes one attempt. Throws if the broker is too old.
 */
export async function committedOffsetsAt(
  client: KafkaClient,
  coordinatorId: number,
  groupIds: readonly string[],
  options: OffsetFetchOptions = {},
): Promise<ReadonlyMap<string, readonly CommittedOffset[]>> {
  const offsetsByGroup = new Map<string, readonly CommittedOffset[]>()
  for (const [groupId, result] of await requestOffsetsAt(client, coordinatorId, groupIds, options))
    if (!(result instanceof KafkaClientError)) offsetsByGroup.set(groupId, result)
  return offsetsByGroup
}

/** Like `committedOffsetsAt`, but returns the error of a group instead of leaving it out. */
export async function requestOffsetsAt(
  client: KafkaClient,
  coordinatorId: number,
  groupIds: readonly string[],
  options: OffsetFetchOptions,
): Promise<ReadonlyMap<string, readonly CommittedOffset[] | KafkaClientError>> {
  const sendOptions = {
    versionMin: offsetFetchVersions.severalGroups,
    versionMax: lastVersionWithNames,
    ...signalOf(options),
    ...(options.timeoutMs === undefined ? {} : { timeoutMs: options.timeoutMs }),
  }
  const body = buildMultiGroupFetch(groupIds, options)
  const reply = await client.send(offsetFetch, body, { to: 'broker', nodeId: coordinatorId }, sendOptions)
  return new Map(reply.groups.map(group => [group.groupId, toOffsetsOrError(group)]))
}

type FetchReply = ResponseOf<typeof offsetFetch>
type FetchedTopics = FetchReply['topics'] | FetchReply['groups'][number]['topics']

function toOffsetsOrError({
  groupId,
  errorCode,
  topics,
}: FetchReply['groups'][number]): readonly CommittedOffset[] | KafkaClientError {
  if (errorCode !== 0) return new KafkaClientError(errorName(errorCode), { api: offsetFetch.name, group: groupId })
  return toCommittedOffsets(topics)
}

function toCommittedOffsets(topics: FetchedTopics): readonly CommittedOffset[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(partitionResult => ({
      topic: name,
      partition: partitionResult.partitionIndex,
      offset: partitionResult.committedOffset,
      leaderEpoch: partitionResult.committedLeaderEpoch,
      metadata: partitionResult.metadata ?? '',
      error: errorName(partitionResult.errorCode),
    })),
  )
}

export interface OffsetToStore extends TopicPartition {
  readonly offset: number
  readonly leaderEpoch?: number
  readonly metadata?: string
}

/** The member that commits. Without it, the coordinator only accepts offsets for groups without members (otherwise UNKNOWN_MEMBER_ID). */
interface CommittingMember {
  readonly memberId: string
  readonly generationOrEpoch: number
  readonly instanceId?: string | null
}

type CommitOptions = RetryOptions & { readonly member?: CommittingMember }

type PartitionOutcome = TopicPartition & Outcome

/** The coordinator writes all offsets of a request as one record batch, and rejects the request if that exceeds `message.max.bytes`. */
const offsetsPerCommit = 2_000

/**
 * Sets committed offsets, and returns one result per partition. A member's commit is always one request. Otherwise, a large number of
 * offsets is split into several requests. If the first request fails, its error is thrown. If a later one fails, the remaining partitions
 * get an error as their result, so that the caller learns which offsets have been changed.
 */
export async function alterGroupOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly OffsetToStore[],
  options: CommitOptions = {},
): Promise<readonly PartitionOutcome[]> {
  const needsSplitting = options.member === undefined && offsets.length > offsetsPerCommit
  if (!needsSplitting) return commitOffsets(client, groupId, offsets, options)
  const outcomes: PartitionOutcome[] = []
  for (let start = 0; start < offsets.length; start += offsetsPerCommit) {
    try {
      const chunk = offsets.slice(start, start + offsetsPerCommit)
      const chunkOutcomes = await commitOffsets(client, groupId, chunk, options)
      outcomes.push(...chunkOutcomes)
    } catch (error) {
      const isFirstRequest = start === 0
      if (isFirstRequest || !(error instanceof KafkaClientError)) throw error
      return [...outcomes, ...markAsFailed(offsets.slice(start), error)]
    }
  }
  return outcomes
}

function markAsFailed(partitions: readonly TopicPartition[], { message }: KafkaClientError): readonly PartitionOutcome[] {
  return partitions.map(({ topic, partition }) => ({ topic, partition, error: 'UNKNOWN_SERVER_ERROR', message }))
}

/** Sends one OffsetCommit request, with retries. */
function commitOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly OffsetToStore[],
  options: CommitOptions,
): Promise<readonly PartitionOutcome[]> {
  const { member } = options
  const body = {
    ...offsetCommit.request.zero,
    groupId,
    generationIdOrMemberEpoch: member?.generationOrEpoch ?? -1,
    memberId: member?.memberId ?? '',
    groupInstanceId: member?.instanceId ?? null,
    topics: groupByTopic(offsets).map(([name, topicPartitions]) => ({
      name,
      topicId: zeroUuid,
      partitions: topicPartitions.map(offsetToStore => ({
        partitionIndex: offsetToStore.partition,
        committedOffset: offsetToStore.offset,
        committedLeaderEpoch: offsetToStore.leaderEpoch ?? -1,
        committedMetadata: offsetToStore.metadata ?? '',
      })),
    })),
  }
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'group', key: groupId } as const
    const reply = await client.send(offsetCommit, body, destination, { versionMax: lastVersionWithNames, ...signalOf(options) })
    return toOutcomes(reply.topics, groupId)
  }, options)
}

/** Deletes committed offsets. Topics to which members are subscribed are refused with GROUP_SUBSCRIBED_TO_TOPIC. */
export async function deleteGroupOffsets(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  options: RetryOptions = {},
): Promise<readonly PartitionOutcome[]> {
  const topics = groupByTopic(partitions).map(([name, topicPartitions]) => ({
    name,
    partitions: topicPartitions.map(it => ({ partitionIndex: it.partition })),
  }))
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'group', key: groupId } as const
    const reply = await client.send(offsetDelete, { groupId, topics }, destination, signalOf(options))
    throwOnError(reply.errorCode, { api: offsetDelete.name, group: groupId })
    return toOutcomes(reply.topics, groupId)
  }, options)
}

type TopicResults = readonly {
  readonly name: string
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[]
}[]

/**
 * Returns the result of each partition. If any partition's error says that the coordinator has moved or is still loading, this throws
 * instead, so that the caller's `retry` sends the whole request again.
 */
function toOutcomes(topics: TopicResults, groupId: string): readonly PartitionOutcome[] {
  for (const { partitions } of topics) for (const { errorCode } of partitions) throwIfCoordinatorMoved(errorCode, groupId)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(it => ({ topic: name, partition: it.partitionIndex, ...outcomeOf(it.errorCode) })),
  )
}

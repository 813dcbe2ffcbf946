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

/** Newer versions use topic ids and are not used, because deleted topics would have no name. */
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
    const sendOptions = { versionMin: 2, versionMax: lastVersionWithNames, ...signalOf(options) }
    const reply = await client.send(offsetFetch, version => fetchBody(groupId, options, version), destination, sendOptions)
    const group = reply.groups[0] ?? reply
    throwOnError(group.errorCode, context)
    return committedIn(group.topics)
  }, options)
}

/** The first version that supports several groups in one request. */
const firstVersionWithGroups = 8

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
  const found = new Map<string, readonly CommittedOffset[]>()
  for (const [groupId, result] of await requestOffsetsAt(client, coordinatorId, groupIds, options))
    if (!(result instanceof KafkaClientError)) found.set(groupId, result)
  return found
}

/** Like `committedOffsetsAt`, but returns the error of a group instead of leaving it out. */
export async function requestOffsetsAt(
  client: KafkaClient,
  coordinatorId: number,
  groupIds: readonly string[],
  options: OffsetFetchOptions,
): Promise<ReadonlyMap<string, readonly CommittedOffset[] | KafkaClientError>> {
  const sendOptions = {
    versionMin: firstVersionWithGroups,
    versionMax: lastVersionWithNames,
    ...signalOf(options),
    ...(options.timeoutMs === undefined ? {} : { timeoutMs: options.timeoutMs }),
  }
  const topics = toRequestedTopics(options.partitions)
  const groups = groupIds.map(groupId => ({ groupId, memberId: null, memberEpoch: -1, topics }))
  const body = { ...offsetFetch.request.zero, groups }
  const reply = await client.send(offsetFetch, body, { to: 'broker', nodeId: coordinatorId }, sendOptions)
  const toResult = ({ groupId: group, errorCode, topics }: FetchReply['groups'][number]) =>
    errorCode === 0 ? committedIn(topics) : new KafkaClientError(errorName(errorCode), { api: offsetFetch.name, group })
  return new Map(reply.groups.map(group => [group.groupId, toResult(group)]))
}

function toRequestedTopics(partitions: readonly TopicPartition[] | undefined) {
  if (partitions === undefined) return null
  return groupByTopic(partitions).map(([name, some]) => ({
    name,
    topicId: zeroUuid,
    partitionIndexes: some.map(it => it.partition),
  }))
}

function fetchBody(
  groupId: string,
  options: { readonly partitions?: readonly TopicPartition[]; readonly requireStable?: boolean },
  version: number,
) {
  const topics = toRequestedTopics(options.partitions)
  const body = { ...offsetFetch.request.zero, requireStable: version >= 7 && (options.requireStable ?? false) }
  if (version < 8) return { ...body, groupId, topics }
  return { ...body, groups: [{ groupId, memberId: null, memberEpoch: -1, topics }] }
}

type FetchReply = ResponseOf<typeof offsetFetch>
type FetchedTopics = FetchReply['topics'] | FetchReply['groups'][number]['topics']

function committedIn(topics: FetchedTopics): readonly CommittedOffset[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(fetched => ({
      topic: name,
      partition: fetched.partitionIndex,
      offset: fetched.committedOffset,
      leaderEpoch: fetched.committedLeaderEpoch,
      metadata: fetched.metadata ?? '',
      error: errorName(fetched.errorCode),
    })),
  )
}

export interface OffsetToStore extends TopicPartition {
  readonly offset: number
  readonly leaderEpoch?: number
  readonly metadata?: string
}

/**
 * The member that commits. Without it, the coordinator only accepts offsets for groups without members (otherwise
 * UNKNOWN_MEMBER_ID).
 */
interface CommittingMember {
  readonly memberId: string
  readonly generationOrEpoch: number
  readonly instanceId?: string | null
}

type CommitOptions = RetryOptions & { readonly member?: CommittingMember }

/** The coordinator writes a request as one batch, and rejects it beyond `message.max.bytes`. */
const offsetsPerCommit = 2_000

/**
 * Sets committed offsets. Returns one result per partition. Without a member, a large number is split into several requests. Only a failure
 * of the first one is thrown, so that the caller learns which offsets have been changed.
 */
export async function alterGroupOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly OffsetToStore[],
  options: CommitOptions = {},
): Promise<readonly (TopicPartition & Outcome)[]> {
  if (options.member !== undefined || offsets.length <= offsetsPerCommit) return commitOffsets(client, groupId, offsets, options)
  const outcomes: (readonly (TopicPartition & Outcome)[])[] = []
  for (let at = 0; at < offsets.length; at += offsetsPerCommit) {
    try {
      outcomes.push(await commitOffsets(client, groupId, offsets.slice(at, at + offsetsPerCommit), options))
    } catch (error) {
      if (at === 0 || !(error instanceof KafkaClientError)) throw error
      const failure = { error: 'UNKNOWN_SERVER_ERROR', message: error.message } as const
      outcomes.push(offsets.slice(at).map(({ topic, partition }) => ({ topic, partition, ...failure })))
      break
    }
  }
  return outcomes.flat()
}

function commitOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly OffsetToStore[],
  options: CommitOptions,
): Promise<readonly (TopicPartition & Outcome)[]> {
  const { member } = options
  const body = {
    ...offsetCommit.request.zero,
    groupId,
    generationIdOrMemberEpoch: member?.generationOrEpoch ?? -1,
    memberId: member?.memberId ?? '',
    groupInstanceId: member?.instanceId ?? null,
    topics: groupByTopic(offsets).map(([name, some]) => ({
      name,
      topicId: zeroUuid,
      partitions: some.map(stored => ({
        partitionIndex: stored.partition,
        committedOffset: stored.offset,
        committedLeaderEpoch: stored.leaderEpoch ?? -1,
        committedMetadata: stored.metadata ?? '',
      })),
    })),
  }
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'group', key: groupId } as const
    const reply = await client.send(offsetCommit, body, destination, { versionMax: lastVersionWithNames, ...signalOf(options) })
    return outcomesIn(reply.topics, groupId)
  }, options)
}

/** Deletes committed offsets. Topics to which members are subscribed are refused with GROUP_SUBSCRIBED_TO_TOPIC. */
export async function deleteGroupOffsets(
  client: KafkaClient,
  groupId: string,
  partitions: readonly TopicPartition[],
  options: RetryOptions = {},
): Promise<readonly (TopicPartition & Outcome)[]> {
  const topics = groupByTopic(partitions).map(([name, some]) => ({
    name,
    partitions: some.map(it => ({ partitionIndex: it.partition })),
  }))
  return client.retry(async () => {
    const destination = { to: 'coordinator', of: 'group', key: groupId } as const
    const reply = await client.send(offsetDelete, { groupId, topics }, destination, signalOf(options))
    throwOnError(reply.errorCode, { api: offsetDelete.name, group: groupId })
    return outcomesIn(reply.topics, groupId)
  }, options)
}

type Topics = readonly {
  readonly name: string
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[]
}[]

/**
 * If the coordinator has moved or is still loading, it may report that for only some partitions. The whole request is then sent
 * again.
 */
function outcomesIn(topics: Topics, groupId: string): readonly (TopicPartition & Outcome)[] {
  for (const { partitions } of topics) for (const { errorCode } of partitions) throwIfCoordinatorMoved(errorCode, groupId)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(it => ({ topic: name, partition: it.partitionIndex, ...outcomeOf(it.errorCode) })),
  )
}

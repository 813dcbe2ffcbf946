// Describes groups of every type (classic, consumer, share and streams) in one common form. Each type has its own API, and a
// broker rejects a request for a group of another type. So if the type is unknown, the APIs are tried in turn.

import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  decodeSubscribedTopics,
} from '../../kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned } from '../../kafka/protocol/message.ts'
import { describeGroups } from '../../kafka/protocol/messages/15-describe-groups.ts'
import { consumerGroupDescribe } from '../../kafka/protocol/messages/69-consumer-group-describe.ts'
import { shareGroupDescribe } from '../../kafka/protocol/messages/77-share-group-describe.ts'
import { listInputTopics } from '../../kafka/protocol/streams-group-parts.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { type ErrorContext, KafkaClientError, throwOnError } from '../client-error.ts'
import type { Destination, KafkaClient, RetryOptions } from '../kafka-client.ts'
import { signalOf } from './controller-call.ts'
import type { GroupType, ListedGroup } from './groups.ts'
import { streamsGroupOf } from './streams-group.ts'
import { findStreamsMemberPartitions, listTopicsToCount, readKnownPartitionCounts } from './streams-partitions.ts'

export interface DescribedGroupMember {
  readonly memberId: string
  /** Set for static members. */
  readonly instanceId: string | null
  readonly clientId: string
  readonly host: string
  readonly rackId: string | null
  readonly subscribedTopics: readonly string[]
  readonly subscribedPattern: string | null
  readonly assignment: readonly TopicPartition[]
  /** The assignment that the member will have after the rebalance. Null for classic and share groups. */
  readonly targetAssignment: readonly TopicPartition[] | null
  /** -1 in classic groups. */
  readonly memberEpoch: number
  /** In a streams group, the assigned partitions whose task was restoring its state when the member last reported it. */
  readonly restoring?: readonly TopicPartition[]
}

export interface GroupDetails {
  readonly groupId: string
  readonly type: GroupType
  readonly state: string
  readonly protocolType: string
  /** The name of the assignor: `range`, `cooperative-sticky`, `uniform`. Empty if there is none. */
  readonly assignor: string
  /** -1 in classic groups. */
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly members: readonly DescribedGroupMember[]
  readonly coordinatorId: number
}

type KnownGroupType = Exclude<GroupType, 'unknown'>

/** Each function makes one attempt to describe a group with the API for its type. */
const describersByType = { consumer: describeConsumer, classic: describeClassic, share: describeShare, streams: describeStreams }

/** The errors with which a broker rejects a request for a group of another type, or for a type that it does not support. */
const wrongTypeErrors: ReadonlySet<string> = new Set(['GROUP_ID_NOT_FOUND', 'UNSUPPORTED_VERSION', 'INVALID_REQUEST'])

/**
 * Describes a group of any type. If the broker reports that the type is wrong, the next one is tried. Throws GROUP_ID_NOT_FOUND
 * or GROUP_AUTHORIZATION_FAILED. Older brokers describe a missing classic group as `Dead`.
 */
export async function describeGroup(
  client: KafkaClient,
  groupId: string,
  options: RetryOptions & { readonly type?: GroupType } = {},
): Promise<GroupDetails> {
  const typeErrors: KafkaClientError[] = []
  for (const type of orderTypesToTry(options.type)) {
    try {
      return await client.retry(() => describersByType[type](client, groupId, options), options)
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !wrongTypeErrors.has(error.code)) throw error
      typeErrors.push(error)
    }
  }
  // The broker's message says only that the group is not of the requested type, which would mislead someone who has misspelled its name.
  if (typeErrors.some(it => it.code === 'GROUP_ID_NOT_FOUND'))
    throw new KafkaClientError('GROUP_ID_NOT_FOUND', { group: groupId }, `Group ${groupId} not found.`)
  throw typeErrors[0]
}

/** Returns all types, starting with the expected one. */
function orderTypesToTry(expectedType: GroupType = 'unknown'): readonly KnownGroupType[] {
  const types: readonly KnownGroupType[] = ['consumer', 'classic', 'share', 'streams']
  return expectedType === 'unknown' ? types : [expectedType, ...types.filter(it => it !== expectedType)]
}

/**
 * Describes classic and consumer groups with one request for each coordinator and type. Makes one attempt. Groups of other types, and
 * those with any error, are missing from the result, so that the caller can use `describeGroup` for them.
 */
export async function describeListedGroups(
  client: KafkaClient,
  groups: readonly ListedGroup[],
): Promise<ReadonlyMap<string, GroupDetails>> {
  const batches = groupedBy(groups, it => `${it.coordinatorId} ${it.type}`)
  const requests = [...batches.values()].map(async batch => await describeBatch(client, batch).catch(() => []))
  const described = (await Promise.all(requests)).flat()
  return new Map(described.map(group => [group.groupId, group]))
}

/** All groups of the batch have the same coordinator and type. */
async function describeBatch(client: KafkaClient, batch: readonly ListedGroup[]): Promise<GroupDetails[]> {
  const { coordinatorId, type } = batch[0] as ListedGroup
  const groupIds = batch.map(it => it.groupId)
  const destination = { to: 'broker', nodeId: coordinatorId } as const
  if (type === 'consumer') {
    const reply = await client.send(consumerGroupDescribe, { groupIds, includeAuthorizedOperations: false }, destination)
    return reply.groups.filter(it => it.errorCode === 0).map(it => toGroupDescription(type, it, coordinatorId))
  }
  if (type !== 'classic') return []
  const reply = await client.send(describeGroups, { groups: groupIds, includeAuthorizedOperations: false }, destination)
  // `Dead` groups are left out, because older brokers also report that state for a group whose type has changed since it was listed.
  return reply.groups
    .filter(it => it.errorCode === 0 && it.groupState !== 'Dead')
    .map(it => toClassicDescription(it, coordinatorId))
}

export const coordinatorOf = (groupId: string): Destination => ({ to: 'coordinator', of: 'group', key: groupId })

/** The error code for a response that lacks the requested group. */
const unknownServerError = -1

/** Returns the only group of a response, or throws its error. */
function requireGroup<Group extends { readonly errorCode: number; readonly errorMessage: string | null }>(
  groups: readonly Group[],
  context: ErrorContext,
): Group {
  const group = groups[0]
  throwOnError(group?.errorCode ?? unknownServerError, context, group?.errorMessage)
  return group as Group
}

async function describeConsumer(client: KafkaClient, groupId: string, options: RetryOptions): Promise<GroupDetails> {
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const reply = await client.send(consumerGroupDescribe, body, coordinatorOf(groupId), signalOf(options))
  const group = requireGroup(reply.groups, { api: consumerGroupDescribe.name, group: groupId })
  return toGroupDescription('consumer', group, await client.coordinator('group', groupId))
}

async function describeShare(client: KafkaClient, groupId: string, options: RetryOptions): Promise<GroupDetails> {
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const reply = await client.send(shareGroupDescribe, body, coordinatorOf(groupId), signalOf(options))
  const group = requireGroup(reply.groups, { api: shareGroupDescribe.name, group: groupId })
  return toGroupDescription('share', group, await client.coordinator('group', groupId))
}

type ConsumerOrShareGroup =
  | ResponseOf<typeof consumerGroupDescribe>['groups'][number]
  | ResponseOf<typeof shareGroupDescribe>['groups'][number]
type MemberAssignment = ConsumerOrShareGroup['members'][number]['assignment']

/** Members of share groups have no instance id, subscribed pattern or target assignment. Those fields become null. */
function toGroupDescription(type: 'consumer' | 'share', group: ConsumerOrShareGroup, coordinatorId: number): GroupDetails {
  return {
    groupId: group.groupId,
    type,
    state: group.groupState,
    protocolType: type,
    assignor: group.assignorName,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members: group.members.map(member => ({
      memberId: member.memberId,
      instanceId: 'instanceId' in member ? member.instanceId : null,
      clientId: member.clientId,
      host: member.clientHost,
      rackId: member.rackId,
      subscribedTopics: member.subscribedTopicNames,
      subscribedPattern: 'subscribedTopicRegex' in member ? member.subscribedTopicRegex : null,
      assignment: listAssignedPartitions(member.assignment),
      targetAssignment: 'targetAssignment' in member ? listAssignedPartitions(member.targetAssignment) : null,
      memberEpoch: member.memberEpoch,
    })),
    coordinatorId,
  }
}

const listAssignedPartitions = (assignment: MemberAssignment): readonly TopicPartition[] =>
  assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
    partitions.map(partition => ({ topic: topicName, partition })),
  )

async function describeStreams(client: KafkaClient, groupId: string, options: RetryOptions): Promise<GroupDetails> {
  const group = await streamsGroupOf(client, groupId, options)
  const subscribedTopics = [...new Set((group.topology?.subtopologies ?? []).flatMap(listInputTopics))]
  // Members are assigned tasks, not partitions. Converting tasks to partitions can require the partition counts of some input topics.
  const topicsToCount = listTopicsToCount(group)
  const partitionCounts =
    topicsToCount.length === 0
      ? new Map<string, number>()
      : readKnownPartitionCounts(topicsToCount, await client.refresh(topicsToCount, options))
  const members = group.members.map(member => ({
    memberId: member.memberId,
    instanceId: member.instanceId,
    clientId: member.clientId,
    host: member.clientHost,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    subscribedTopics,
    subscribedPattern: null,
    ...findStreamsMemberPartitions(group, member, partitionCounts),
  }))
  return {
    groupId,
    type: 'streams',
    protocolType: 'streams',
    assignor: group.assignorName ?? '',
    state: group.groupState,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    members,
    coordinatorId: await client.coordinator('group', groupId),
  }
}

async function describeClassic(client: KafkaClient, groupId: string, options: RetryOptions): Promise<GroupDetails> {
  const body = { groups: [groupId], includeAuthorizedOperations: false }
  const reply = await client.send(describeGroups, body, coordinatorOf(groupId), signalOf(options))
  const group = requireGroup(reply.groups, { api: describeGroups.name, group: groupId })
  return toClassicDescription(group, await client.coordinator('group', groupId))
}

type ClassicGroup = ResponseOf<typeof describeGroups>['groups'][number]

function toClassicDescription(group: ClassicGroup, coordinatorId: number): GroupDetails {
  return {
    groupId: group.groupId,
    type: 'classic',
    state: group.groupState,
    protocolType: group.protocolType,
    // Despite its name, this field has the name of the group's protocol, which for consumers is the assignor.
    assignor: group.protocolData,
    groupEpoch: -1,
    assignmentEpoch: -1,
    members: group.members.map(member => toClassicMember(member, group.protocolType)),
    coordinatorId,
  }
}

function toClassicMember(member: ClassicGroup['members'][number], protocolType: string): DescribedGroupMember {
  return {
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    ...readSubscription(member.memberMetadata, protocolType),
    subscribedPattern: null,
    assignment: readAssignment(member.memberAssignment, protocolType),
    targetAssignment: null,
    memberEpoch: -1,
  }
}

/**
 * Only groups with the protocol type `consumer` use Kafka's embedded protocol, and some clients write it incorrectly. An
 * unreadable subscription counts as empty.
 */
function readSubscription(bytes: Uint8Array, protocolType: string): Pick<DescribedGroupMember, 'rackId' | 'subscribedTopics'> {
  if (protocolType !== 'consumer' || bytes.length === 0) return { rackId: null, subscribedTopics: [] }
  const rackId = tryDecode(() => decodeVersioned(consumerProtocolSubscription, bytes))?.rackId ?? null
  return { rackId, subscribedTopics: decodeSubscribedTopics(bytes) ?? [] }
}

/** Decodes a classic member's assignment. It counts as empty if it is unreadable, or if the protocol type is not `consumer`. */
export function readAssignment(bytes: Uint8Array, protocolType: string): readonly TopicPartition[] {
  if (protocolType !== 'consumer' || bytes.length === 0) return []
  const assignment = tryDecode(() => decodeVersioned(consumerProtocolAssignment, bytes))
  return (assignment?.assignedPartitions ?? []).flatMap(({ topic, partitions }) =>
    partitions.map(partition => ({ topic, partition })),
  )
}

function tryDecode<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

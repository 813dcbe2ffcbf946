// Describes groups of every type (classic, consumer, share and streams) in one common form. Each type has its own API, and a
// broker rejects a request for a group of another type. So if the type is unknown, the APIs are tried in turn.

import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { consumerProtocolAssignment, consumerProtocolSubscription } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned } from '../../kafka/protocol/message.ts'
import { describeGroups } from '../../kafka/protocol/messages/15-describe-groups.ts'
import { consumerGroupDescribe } from '../../kafka/protocol/messages/69-consumer-group-describe.ts'
import { shareGroupDescribe } from '../../kafka/protocol/messages/77-share-group-describe.ts'
import { listInputTopics } from '../../kafka/protocol/streams-group-parts.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import { KafkaClientError, throwOnError } from '../client-error.ts'
import type { Destination, KafkaClient, RetryOptions } from '../kafka-client.ts'
import type { ClusterMetadata } from '../metadata/cluster-metadata.ts'
import { signalOf } from './controller-call.ts'
import type { GroupType, ListedGroup } from './groups.ts'
import { findRestoringTasks, partitionsOfTasks, streamsGroupOf } from './streams-group.ts'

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
  /** The assignment that the member will have after the rebalance. Null for classic groups. */
  readonly targetAssignment: readonly TopicPartition[] | null
  /** -1 in classic groups. */
  readonly memberEpoch: number
  /** In a streams group, the assigned partitions whose task was restoring its state when the member last reported it. */
  readonly restoring?: readonly TopicPartition[]
}

export interface GroupDescription {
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
): Promise<GroupDescription> {
  let failure: unknown
  for (const describe of listDescribers(options.type)) {
    try {
      return await client.retry(() => describe(client, groupId, options), options)
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !wrongTypeErrors.has(error.code)) throw error
      // If every type fails, GROUP_ID_NOT_FOUND is thrown in preference to other errors. It gets a new message, because the broker's says
      // only that the group is not of this type, which would mislead someone who has misspelled its name.
      if (error.code === 'GROUP_ID_NOT_FOUND')
        failure = new KafkaClientError(error.code, { group: groupId }, `Group ${groupId} not found.`)
      else failure ??= error
    }
  }
  throw failure
}

/** Returns the function for each group type, starting with the expected type. */
function listDescribers(expectedType: GroupType = 'unknown'): readonly Describe[] {
  const describersByType = {
    consumer: describeConsumer,
    classic: describeClassic,
    share: describeShare,
    streams: describeStreams,
  }
  const describers = Object.values(describersByType)
  if (expectedType === 'unknown') return describers
  const expectedDescriber = describersByType[expectedType]
  return [expectedDescriber, ...describers.filter(it => it !== expectedDescriber)]
}

/**
 * Describes classic and consumer groups with one request for each coordinator and type. Makes one attempt. Groups of other types, and
 * those with any error, are missing from the result, so that the caller can use `describeGroup` for them.
 */
export async function describeListedGroups(
  client: KafkaClient,
  groups: readonly ListedGroup[],
): Promise<ReadonlyMap<string, GroupDescription>> {
  const describeAt = async (nodeId: number, type: GroupType, ids: readonly string[]): Promise<GroupDescription[]> => {
    const destination = { to: 'broker', nodeId } as const
    if (type === 'consumer') {
      const reply = await client.send(consumerGroupDescribe, { groupIds: ids, includeAuthorizedOperations: false }, destination)
      return reply.groups.filter(it => it.errorCode === 0).map(it => toGroupDescription(type, it, nodeId))
    }
    if (type !== 'classic') return []
    const reply = await client.send(describeGroups, { groups: ids, includeAuthorizedOperations: false }, destination)
    // Older brokers also call a group `Dead` if it has changed its type since the listing.
    return reply.groups.filter(it => it.errorCode === 0 && it.groupState !== 'Dead').map(it => toClassicDescription(it, nodeId))
  }
  const batches = [...groupedBy(groups, it => `${it.coordinatorId} ${it.type}`).values()].map(async batch => {
    const { coordinatorId, type } = batch[0] as ListedGroup
    const ids = batch.map(it => it.groupId)
    return await describeAt(coordinatorId, type, ids).catch(() => [])
  })
  const described = (await Promise.all(batches)).flat()
  return new Map(described.map(group => [group.groupId, group]))
}

/** The error code for a response that lacks the requested group. */
const unknownServerError = -1

type Describe = (client: KafkaClient, groupId: string, options: RetryOptions) => Promise<GroupDescription>

export const coordinatorOf = (groupId: string): Destination => ({ to: 'coordinator', of: 'group', key: groupId })

const describeConsumer: Describe = async (client, groupId, options) => {
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const reply = await client.send(consumerGroupDescribe, body, coordinatorOf(groupId), signalOf(options))
  const group = reply.groups[0]
  throwOnError(group?.errorCode ?? unknownServerError, { api: consumerGroupDescribe.name, group: groupId }, group?.errorMessage)
  return toGroupDescription('consumer', group as NonNullable<typeof group>, await client.coordinator('group', groupId))
}

const describeShare: Describe = async (client, groupId, options) => {
  const body = { groupIds: [groupId], includeAuthorizedOperations: false }
  const reply = await client.send(shareGroupDescribe, body, coordinatorOf(groupId), signalOf(options))
  const group = reply.groups[0]
  throwOnError(group?.errorCode ?? unknownServerError, { api: shareGroupDescribe.name, group: groupId }, group?.errorMessage)
  return toGroupDescription('share', group as NonNullable<typeof group>, await client.coordinator('group', groupId))
}

const describeStreams: Describe = async (client, groupId, options) => {
  const group = await streamsGroupOf(client, groupId, options)
  const { groupState: state, groupEpoch, assignmentEpoch } = group
  const inputsBySubtopology = (group.topology?.subtopologies ?? []).map(listInputTopics)
  const subscribedTopics = [...new Set(inputsBySubtopology.flat())]
  // A subtopology has as many tasks as its largest input topic has partitions. With inputs of 6 and 3 partitions, task 5 reads
  // only the first topic. So if a subtopology has several inputs, their metadata is needed to leave out nonexistent partitions.
  const topicsInMultiInputTasks = new Set(inputsBySubtopology.filter(it => it.length > 1).flat())
  const needsMetadata = topicsInMultiInputTasks.size > 0 && group.members.length > 0
  const cluster = needsMetadata ? await client.refresh([...topicsInMultiInputTasks], options) : undefined
  const exists = (it: TopicPartition) => !topicsInMultiInputTasks.has(it.topic) || mayExist(it, cluster)
  const members = group.members.map(({ memberId, instanceId, clientId, rackId, memberEpoch, ...member }) => ({
    memberId,
    instanceId,
    clientId,
    host: member.clientHost,
    rackId,
    memberEpoch,
    subscribedTopics,
    subscribedPattern: null,
    assignment: partitionsOfTasks(group, member.assignment).filter(exists),
    targetAssignment: partitionsOfTasks(group, member.targetAssignment).filter(exists),
    restoring: partitionsOfTasks(group, findRestoringTasks(member)).filter(exists),
  }))
  return {
    groupId,
    type: 'streams',
    protocolType: 'streams',
    assignor: group.assignorName ?? '',
    state,
    groupEpoch,
    assignmentEpoch,
    members,
    coordinatorId: await client.coordinator('group', groupId),
  }
}

/** False only if the topic's partition count is known, and too low for this partition. */
function mayExist({ topic, partition }: TopicPartition, cluster: ClusterMetadata | undefined): boolean {
  const knownPartitions = cluster?.topics.get(topic)?.partitions ?? []
  return knownPartitions.length === 0 || partition < knownPartitions.length
}

type ConsumerOrShareGroup =
  | ResponseOf<typeof consumerGroupDescribe>['groups'][number]
  | ResponseOf<typeof shareGroupDescribe>['groups'][number]
type MemberAssignment = ConsumerOrShareGroup['members'][number]['assignment']

function toGroupDescription(type: 'consumer' | 'share', group: ConsumerOrShareGroup, coordinatorId: number): GroupDescription {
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

const describeClassic: Describe = async (client, groupId, options) => {
  const body = { groups: [groupId], includeAuthorizedOperations: false }
  const reply = await client.send(describeGroups, body, coordinatorOf(groupId), signalOf(options))
  const group = reply.groups[0]
  throwOnError(group?.errorCode ?? unknownServerError, { api: describeGroups.name, group: groupId }, group?.errorMessage)
  return toClassicDescription(group as NonNullable<typeof group>, await client.coordinator('group', groupId))
}

type ClassicGroup = ResponseOf<typeof describeGroups>['groups'][number]

function toClassicDescription(group: ClassicGroup, coordinatorId: number): GroupDescription {
  return {
    groupId: group.groupId,
    type: 'classic',
    state: group.groupState,
    protocolType: group.protocolType,
    assignor: group.protocolData,
    groupEpoch: -1,
    assignmentEpoch: -1,
    members: group.members.map(member => toClassicMember(member, group.protocolType)),
    coordinatorId,
  }
}

function toClassicMember(member: ClassicGroup['members'][number], protocolType: string): DescribedGroupMember {
  const subscription = readSubscription(member.memberMetadata, protocolType)
  return {
    memberId: member.memberId,
    instanceId: member.groupInstanceId,
    clientId: member.clientId,
    host: member.clientHost,
    rackId: subscription?.rackId ?? null,
    subscribedTopics: subscription?.topics ?? [],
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
function readSubscription(bytes: Uint8Array, protocolType: string) {
  return protocolType === 'consumer' && bytes.length > 0
    ? tryDecode(() => decodeVersioned(consumerProtocolSubscription, bytes))
    : undefined
}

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

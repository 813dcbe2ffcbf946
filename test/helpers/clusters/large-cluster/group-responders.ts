import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../../../../broker-core/kafka/protocol/embedded/consumer-protocol.ts'
import { encodeVersioned } from '../../../../broker-core/kafka/protocol/message.ts'
import { offsetFetch } from '../../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import { findCoordinator } from '../../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { describeGroups } from '../../../../broker-core/kafka/protocol/messages/15-describe-groups.ts'
import { listGroups } from '../../../../broker-core/kafka/protocol/messages/16-list-groups.ts'
import { consumerGroupDescribe } from '../../../../broker-core/kafka/protocol/messages/69-consumer-group-describe.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { operationsNotRequested } from '../../../../broker-core/broker/server/authorized-operations.ts'
import { computeCommitted, computeGeneration, computeState, type ModelGroup, type ModelTopic, range } from './cluster-model.ts'
import { mayReadGroup, mayReadTopic, type RequestContext, resolveTopic, type Responder, responder } from './responder.ts'

type RequestedTopics = RequestOf<typeof offsetFetch>['groups'][number]['topics']
type GroupOffsets = ResponseOf<typeof offsetFetch>['groups'][number]
type DescribedGroup = ResponseOf<typeof describeGroups>['groups'][number]

const noBytes = new Uint8Array(0)

export const groupResponders: readonly Responder[] = [
  responder(listGroups, ({ statesFilter, typesFilter }, context) => ({
    groups: [...context.model.groups.values()]
      .filter(group => checkCoordinator(context, group.name) === 0)
      .map(group => ({
        groupId: group.name,
        protocolType: 'consumer',
        groupState: computeState(group, context.atMs),
        groupType: 'classic',
      }))
      .filter(group => matchesFilter(statesFilter, group.groupState) && matchesFilter(typesFilter, group.groupType)),
  })),

  responder(findCoordinator, (request, context) => {
    if (context.version < 4) return locateCoordinator(context, request.key)
    return { coordinators: request.coordinatorKeys.map(key => ({ key, ...locateCoordinator(context, key) })) }
  }),

  responder(offsetFetch, (request, context) => {
    if (context.version >= 8) return { groups: request.groups.map(group => fetchOffsets(context, group.groupId, group.topics)) }
    const requested = request.topics?.map(topic => ({ ...topic, topicId: zeroUuid })) ?? null
    const { topics, errorCode: code } = fetchOffsets(context, request.groupId, requested)
    return { topics, errorCode: code }
  }),

  responder(describeGroups, (request, context) => ({ groups: request.groups.map(name => describeGroup(context, name)) })),

  responder(consumerGroupDescribe, (request, context) => ({
    groups: request.groupIds.map(groupId => ({
      errorCode: checkCoordinator(context, groupId) || errorCode('GROUP_ID_NOT_FOUND'),
      errorMessage: `Group ${groupId} is not a consumer group.`,
      groupId,
      groupState: '',
      groupEpoch: 0,
      assignmentEpoch: 0,
      assignorName: '',
      members: [],
      authorizedOperations: operationsNotRequested,
    })),
  })),
]

const matchesFilter = (filter: readonly string[], value: string): boolean =>
  filter.length === 0 || filter.some(entry => entry.toLowerCase() === value.toLowerCase())

function checkCoordinator(context: RequestContext, group: string): number {
  if (!mayReadGroup(context, group)) return errorCode('GROUP_AUTHORIZATION_FAILED')
  return context.model.findCoordinator(group) === context.brokerId ? 0 : errorCode('NOT_COORDINATOR')
}

function locateCoordinator(context: RequestContext, group: string) {
  const broker = context.brokers[context.model.findCoordinator(group) - 1]
  if (broker === undefined || !mayReadGroup(context, group))
    return { nodeId: -1, host: '', port: -1, errorCode: errorCode('GROUP_AUTHORIZATION_FAILED'), errorMessage: null }
  return { nodeId: broker.nodeId, host: broker.host, port: broker.port, errorCode: 0, errorMessage: null }
}

function fetchOffsets(context: RequestContext, groupId: string, requested: RequestedTopics): GroupOffsets {
  const code = checkCoordinator(context, groupId)
  if (code !== 0) return { groupId, topics: [], errorCode: code }
  const group = context.model.groups.get(groupId)
  if (requested === null) return { groupId, topics: group === undefined ? [] : listAllOffsets(context, group), errorCode: 0 }
  const topics = requested.map(({ name, topicId, partitionIndexes }) => {
    const topic = resolveTopic(context, name, topicId)
    const topicCode = typeof topic === 'string' && topic !== 'UNKNOWN_TOPIC_OR_PARTITION' ? errorCode(topic) : 0
    const isConsumed = group !== undefined && typeof topic !== 'string' && group.topics.includes(topic.name)
    const partitions = partitionIndexes.map(index =>
      isConsumed && index < topic.partitions ? readOffset(context, group, topic, index) : formatOffset(index, -1, topicCode),
    )
    return { name, topicId, partitions }
  })
  return { groupId, topics, errorCode: 0 }
}

function listAllOffsets(context: RequestContext, group: ModelGroup): GroupOffsets['topics'] {
  return context.model
    .listTopics(group)
    .filter(topic => mayReadTopic(context, topic.name))
    .map(topic => {
      const partitions = []
      for (let index = 0; index < topic.partitions; index++) {
        const offset = readOffset(context, group, topic, index)
        if (offset.committedOffset >= 0) partitions.push(offset)
      }
      return { name: topic.name, topicId: topic.id, partitions }
    })
    .filter(topic => topic.partitions.length > 0)
}

const readOffset = (context: RequestContext, group: ModelGroup, topic: ModelTopic, partition: number) =>
  formatOffset(partition, computeCommitted(group, topic, partition, context.atMs), 0)

const formatOffset = (partitionIndex: number, committedOffset: number, code: number) => ({
  partitionIndex,
  committedOffset,
  committedLeaderEpoch: -1,
  metadata: '',
  errorCode: code,
})

function describeGroup(context: RequestContext, groupId: string): DescribedGroup {
  const blank = {
    errorCode: checkCoordinator(context, groupId),
    errorMessage: null,
    groupId,
    groupState: '',
    protocolType: '',
    protocolData: '',
    members: [],
    authorizedOperations: operationsNotRequested,
  }
  if (blank.errorCode !== 0) return blank
  const group = context.model.groups.get(groupId)
  if (group === undefined)
    return { ...blank, groupState: 'Dead', errorCode: context.version < 6 ? 0 : errorCode('GROUP_ID_NOT_FOUND') }
  const groupState = computeState(group, context.atMs)
  const isStable = groupState === 'Stable'
  const members = range(groupState === 'Empty' ? 0 : (group.members ?? 1)).map(index => ({
    memberId: `${groupId}-${index + 1}-${formatMemberSuffix(group, computeGeneration(group, context.atMs))}`,
    groupInstanceId: null,
    clientId: `${groupId}-${index + 1}`,
    clientHost: `/10.0.${group.hash % 250}.${index + 1}`,
    // Kafka reveals subscriptions and assignments only while the group is Stable.
    memberMetadata: isStable ? encodeSubscription(group) : noBytes,
    memberAssignment: isStable ? encodeAssignment(context, group, index) : noBytes,
  }))
  return { ...blank, groupState, protocolType: 'consumer', protocolData: isStable ? 'range' : '', members }
}

const formatMemberSuffix = (group: ModelGroup, generation: number): string =>
  `${group.hash.toString(16).padStart(8, '0')}-0000-4000-8000-${String(generation).padStart(12, '0')}`

const encodeSubscription = ({ topics }: ModelGroup): Uint8Array =>
  encodeVersioned(consumerProtocolSubscription, 3, { ...consumerProtocolSubscription.body.zero, topics })

function encodeAssignment({ model }: RequestContext, group: ModelGroup, member: number): Uint8Array {
  const assignedPartitions = model
    .listTopics(group)
    .map(topic => ({
      topic: topic.name,
      partitions: range(topic.partitions).filter(
        index => Math.floor((index * (group.members ?? 1)) / topic.partitions) === member,
      ),
    }))
    .filter(topic => topic.partitions.length > 0)
  return encodeVersioned(consumerProtocolAssignment, 3, { assignedPartitions, userData: null })
}

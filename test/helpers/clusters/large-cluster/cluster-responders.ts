import { operationsNotRequested } from '../../../../broker-core/broker/server/authorized-operations.ts'
import { zeroUuid } from '../../../../broker-core/kafka/base/bytes/uuid.ts'
import { configSource, resourceTypes } from '../../../../broker-core/kafka/model/config-values.ts'
import { isInternalTopic } from '../../../../broker-core/kafka/model/internal-topics.ts'
import { errorCode, type KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { listTopicConfigs } from '../../../../broker-core/kafka/model/topic-configs.ts'
import type { RequestOf, ResponseOf } from '../../../../broker-core/kafka/protocol/api.ts'
import { metadata } from '../../../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { deleteTopics } from '../../../../broker-core/kafka/protocol/messages/20-delete-topics.ts'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { describeLogDirs } from '../../../../broker-core/kafka/protocol/messages/35-describe-log-dirs.ts'
import { listPartitionReassignments } from '../../../../broker-core/kafka/protocol/messages/46-list-partition-reassignments.ts'
import { describeQuorum } from '../../../../broker-core/kafka/protocol/messages/55-describe-quorum.ts'
import { describeCluster } from '../../../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { listTransactions } from '../../../../broker-core/kafka/protocol/messages/66-list-transactions.ts'
import { describeTopicPartitions } from '../../../../broker-core/kafka/protocol/messages/75-describe-topic-partitions.ts'
import { computeEnd, computeStart, type ModelTopic, range } from './cluster-model.ts'
import { recordBytes } from './log-responders.ts'
import { clusterId, mayReadTopic, type RequestContext, resolveTopic, type Responder, responder } from './responder.ts'

type TopicMetadata = ResponseOf<typeof metadata>['topics'][number]
type ConfigResource = RequestOf<typeof describeConfigs>['resources'][number]
type TopicPage = ResponseOf<typeof describeTopicPartitions>

const controllerId = 1
/** The default of `max.request.partition.size.limit`. */
const pagePartitionsMax = 2_000
const clusterDenied = { errorCode: errorCode('CLUSTER_AUTHORIZATION_FAILED') }
const none: readonly number[] = []
const configTypes = { boolean: 1, string: 2, int: 3, long: 5, double: 6, list: 7 }

export const clusterResponders: readonly Responder[] = [
  responder(metadata, (request, context) => ({
    brokers: context.brokers,
    clusterId,
    controllerId,
    topics:
      request.topics?.map(({ name, topicId }) => describeTopic(context, resolveTopic(context, name, topicId), name, topicId)) ??
      listVisibleTopics(context).map(topic => describeTopic(context, topic)),
  })),

  responder(describeTopicPartitions, describeTopicPage),

  responder(describeCluster, (_request, { brokers }) => ({
    clusterId,
    controllerId,
    brokers: brokers.map(({ nodeId, host, port, rack }) => ({ brokerId: nodeId, host, port, rack, isFenced: false })),
  })),

  responder(describeQuorum, (_request, context) => (context.permissions ? clusterDenied : { topics: [describeVoters(context)] })),

  responder(describeConfigs, (request, context) => ({
    results: request.resources.map(resource => describeResource(context, resource, request)),
  })),

  responder(describeLogDirs, (request, context) => {
    if (context.permissions) return clusterDenied
    const topics = listReplicas(context, request.topics)
    const space = { totalBytes: 2 ** 42, usableBytes: 2 ** 41, isCordoned: false }
    return { results: [{ errorCode: 0, logDir: '/var/lib/kafka/data', topics, ...space }] }
  }),

  responder(listPartitionReassignments, (_request, context) => ({
    errorMessage: null,
    ...(context.permissions && clusterDenied),
  })),

  responder(listTransactions, () => ({})),

  responder(deleteTopics, ({ topics }, { model }) => {
    for (const { name } of topics) model.removeTopic(name ?? '')
    return { responses: topics.map(topic => ({ ...topic, errorCode: 0, errorMessage: null })) }
  }),
]

const listVisibleTopics = (context: RequestContext): ModelTopic[] =>
  [...context.model.topics.values()].filter(topic => mayReadTopic(context, topic.name))

function describeTopic(
  { model }: RequestContext,
  topic: ModelTopic | KafkaErrorName,
  name: string | null = null,
  topicId = zeroUuid,
): TopicMetadata {
  const topicAuthorizedOperations = operationsNotRequested
  if (typeof topic === 'string')
    return { errorCode: errorCode(topic), name, topicId, isInternal: false, partitions: [], topicAuthorizedOperations }
  const partitions = range(topic.partitions).map(partitionIndex => {
    const replicas = model.findReplicas(topic, partitionIndex)
    const leaderId = replicas[0] ?? -1
    return {
      errorCode: 0,
      partitionIndex,
      leaderId,
      leaderEpoch: 0,
      replicaNodes: replicas,
      isrNodes: replicas,
      offlineReplicas: none,
    }
  })
  const isInternal = isInternalTopic(topic.name)
  return { errorCode: 0, name: topic.name, topicId: topic.id, isInternal, partitions, topicAuthorizedOperations }
}

function describeTopicPage(request: RequestOf<typeof describeTopicPartitions>, context: RequestContext): Partial<TopicPage> {
  const { cursor } = request
  const names = (request.topics.length > 0 ? request.topics : listVisibleTopics(context)).map(topic => topic.name)
  const topics: TopicPage['topics'][number][] = []
  let left = Math.min(request.responsePartitionLimit, pagePartitionsMax)
  for (const name of names.filter(candidate => candidate >= (cursor?.topicName ?? '')).toSorted()) {
    if (left <= 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } }
    const topic = describeTopic(context, resolveTopic(context, name), name)
    const first = name === cursor?.topicName ? cursor.partitionIndex : 0
    const next = first + left
    const partitions = topic.partitions
      .slice(first, next)
      .map(it => ({ ...it, eligibleLeaderReplicas: none, lastKnownElr: none }))
    topics.push({ ...topic, partitions })
    if (next < topic.partitions.length) return { topics, nextCursor: { topicName: name, partitionIndex: next } }
    left -= partitions.length
  }
  return { topics, nextCursor: null }
}

function describeVoters({ model, startedAtMs, atMs }: RequestContext): ResponseOf<typeof describeQuorum>['topics'][number] {
  const nowMs = startedAtMs + Math.floor(atMs)
  const highWatermark = 1_000 + Math.floor(atMs / 500)
  const replicas = model.brokerIds.map(replicaId => ({
    replicaId,
    replicaDirectoryId: zeroUuid,
    logEndOffset: highWatermark,
    lastFetchTimestamp: nowMs,
    lastCaughtUpTimestamp: nowMs,
  }))
  const roles = { leaderId: controllerId, currentVoters: replicas.slice(0, 3), observers: replicas.slice(3) }
  const partition = { partitionIndex: 0, errorCode: 0, errorMessage: null, leaderEpoch: 1, highWatermark, ...roles }
  return { topicName: '__cluster_metadata', partitions: [partition] }
}

/** Only topics have configs here. */
function describeResource(
  context: RequestContext,
  { resourceType, resourceName, configurationKeys }: ConfigResource,
  { includeSynonyms, includeDocumentation }: RequestOf<typeof describeConfigs>,
): ResponseOf<typeof describeConfigs>['results'][number] {
  const result = { errorCode: 0, errorMessage: null, resourceType, resourceName, configs: [] }
  if (resourceType !== resourceTypes.topic) return { ...result, ...(context.permissions && clusterDenied) }
  const topic = resolveTopic(context, resourceName)
  if (typeof topic === 'string') return { ...result, errorCode: errorCode(topic) }
  const own = new Map(Object.entries(topic.configs ?? {}))
  const configs = listTopicConfigs(own)
    .filter(({ name }) => !configurationKeys?.length || configurationKeys.includes(name))
    .map(({ name, defaultValue, brokerProperty, type, doc }) => {
      const value = own.get(name) ?? defaultValue
      const source = own.has(name) ? configSource.topic : configSource.builtIn
      const synonym = own.has(name) ? name : brokerProperty
      return {
        name,
        value,
        readOnly: false,
        configSource: source,
        isSensitive: false,
        synonyms: includeSynonyms && synonym !== null ? [{ name: synonym, value, source }] : [],
        configType: configTypes[type],
        documentation: includeDocumentation ? doc : null,
      }
    })
  return { ...result, configs }
}

function listReplicas({ model, brokerId, atMs }: RequestContext, requested: RequestOf<typeof describeLogDirs>['topics']) {
  const selection = requested ?? [...model.topics.values()].map(it => ({ topic: it.name, partitions: range(it.partitions) }))
  return selection.flatMap(({ topic: name, partitions: indexes }) => {
    const topic = model.topics.get(name)
    if (topic === undefined) return []
    const partitions = indexes
      .filter(index => index < topic.partitions && model.findReplicas(topic, index).includes(brokerId))
      .map(index => ({
        partitionIndex: index,
        partitionSize: (computeEnd(topic, index, atMs) - computeStart(topic, index, atMs)) * recordBytes,
        offsetLag: 0,
        isFutureKey: false,
      }))
    return partitions.length === 0 ? [] : [{ name, partitions }]
  })
}

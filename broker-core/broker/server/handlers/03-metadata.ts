import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import type { MetadataImage, PartitionImage, TopicImage } from '../../controller/image.ts'
import { isInternalTopic } from '../../../kafka/model/internal-topics.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { metadata } from '../../../kafka/protocol/messages/03-metadata.ts'
import { clusterOperations, operationsNotRequested, topicOperations } from '../authorized-operations.ts'
import { handler, type Handler, type RequestContext } from '../handler.ts'
import { anyLiveBroker, liveBrokers, offlineReplicas } from '../live-brokers.ts'
import { nodeEndpoints } from '../partition-access.ts'
import { isTopicName } from '../topic-name.ts'

type Request = RequestOf<typeof metadata>
type Response = ResponseOf<typeof metadata>
type TopicResponse = Response['topics'][number]

export interface MetadataDeps {
  /** The cluster's metadata, as this broker has last applied it from the metadata log. */
  image(): MetadataImage
  /** Returns a random number in [0, 1). As in KRaft, the response names a random live broker as the controller. */
  fraction(): number
  /** `auto.create.topics.enable`. */
  readonly createsTopics: boolean
  /**
   * Has the controller create topics with this broker's defaults. Resolves with the result for each name, NONE included. Never
   * rejects.
   */
  createTopics(names: readonly string[]): Promise<ReadonlyMap<string, KafkaErrorName>>
}

/** Handles Metadata, versions 0 to 13 (META-01 to META-03). Missing topics are created if both the broker and the request allow it. */
export function metadataHandler(deps: MetadataDeps): Handler<typeof metadata> {
  return handler(metadata, (request, context) => {
    const image = deps.image()
    const topics = describeRequestedTopics(request, context, image)
    const missing = topics
      .filter(topic => topic.errorCode === unknownTopicCode && topic.name !== null)
      .map(topic => topic.name ?? '')
    const mayCreate = deps.createsTopics && request.allowAutoTopicCreation && missing.length > 0
    if (!mayCreate) return buildResponse(deps, request, context, image, topics)
    return deps.createTopics(missing).then(results => {
      const updatedTopics = topics.map(topic =>
        topic.errorCode === unknownTopicCode ? applyCreationResult(topic, results) : topic,
      )
      return buildResponse(deps, request, context, deps.image(), updatedTopics)
    })
  })
}

const unknownTopicCode = errorCode('UNKNOWN_TOPIC_OR_PARTITION')

/** As in Kafka, a request that has topic ids asks for those topics only. */
export function namedTopics({ topics }: Request, { apiVersion }: RequestContext): NonNullable<Request['topics']> {
  const withIds = apiVersion < 12 ? [] : (topics ?? []).filter(({ topicId }) => topicId !== zeroUuid)
  return withIds.length > 0 ? withIds : (topics ?? [])
}

function describeRequestedTopics(request: Request, context: RequestContext, image: MetadataImage): TopicResponse[] {
  const requestsAllTopics = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  const withOperations = request.includeTopicAuthorizedOperations
  if (requestsAllTopics)
    return [...image.topicsByName.values()].map(topic => describeTopic(image, context, topic, withOperations))
  const seen = new Set<string>()
  const distinctTopics = namedTopics(request, context).filter(({ name, topicId }) => {
    const key = `${topicId}:${name}`
    if (seen.has(key)) return false
    seen.add(key)
    return true
  })
  return distinctTopics.map(requested => {
    const isById = requested.name === null || requested.topicId !== zeroUuid
    // Versions 10 and 11 have a field for the topic id, but lookups by id are only supported from version 12 on.
    if (isById && context.apiVersion < 12) return toTopicError(requested.name ?? '', requested.topicId, 'INVALID_REQUEST')
    if (isById || requested.name === null) {
      const topic = image.topicsById.get(requested.topicId)
      return topic === undefined
        ? toTopicError(null, requested.topicId, 'UNKNOWN_TOPIC_ID')
        : describeTopic(image, context, topic, withOperations)
    }
    const topic = image.topicsByName.get(requested.name)
    if (topic !== undefined) return describeTopic(image, context, topic, withOperations)
    return toTopicError(
      requested.name,
      zeroUuid,
      isTopicName(requested.name) ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION',
    )
  })
}

function describeTopic(image: MetadataImage, context: RequestContext, topic: TopicImage, withOperations: boolean): TopicResponse {
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.topicId,
    isInternal: isInternalTopic(topic.name),
    partitions: topic.partitions.map(partition => describePartition(image, context, partition)),
    topicAuthorizedOperations: withOperations ? topicOperations : operationsNotRequested,
  }
}

function describePartition(image: MetadataImage, context: RequestContext, partition: PartitionImage) {
  return {
    errorCode: errorCode(findLeaderError(image, context, partition)),
    partitionIndex: partition.partition,
    leaderId: partition.leader,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: partition.replicas,
    isrNodes: partition.isr,
    offlineReplicas: offlineReplicas(image, partition),
  }
}

function findLeaderError(image: MetadataImage, context: RequestContext, partition: PartitionImage): KafkaErrorName {
  const leader = image.brokers.get(partition.leader)
  if (partition.leader < 0 || leader === undefined || leader.fenced) return 'LEADER_NOT_AVAILABLE'
  const isReachable = leader.endpoints.some(endpoint => endpoint.listener === context.listener)
  if (isReachable) return 'NONE'
  return context.apiVersion >= 6 ? 'LISTENER_NOT_FOUND' : 'LEADER_NOT_AVAILABLE'
}

function toTopicError(name: string | null, topicId: string, error: KafkaErrorName): TopicResponse {
  return {
    errorCode: errorCode(error),
    name,
    topicId,
    isInternal: name !== null && isInternalTopic(name),
    partitions: [],
    topicAuthorizedOperations: operationsNotRequested,
  }
}

/**
 * META-01: a topic that is being created gets LEADER_NOT_AVAILABLE, so that the client retries. Kafka 4 responds with
 * UNKNOWN_TOPIC_OR_PARTITION instead, but kafkajs's `subscribe` and `kcat -C` give up on that error, and our users rely on their retry.
 * A permanent error of the creation is passed on. After any other, the topic is still reported as unknown.
 */
function applyCreationResult(topic: TopicResponse, results: ReadonlyMap<string, KafkaErrorName>): TopicResponse {
  const result = results.get(topic.name ?? '')
  const isBeingCreated = result === 'NONE' || result === 'TOPIC_ALREADY_EXISTS'
  const isPermanentError =
    result === 'INVALID_REPLICATION_FACTOR' || result === 'INVALID_TOPIC_EXCEPTION' || result === 'POLICY_VIOLATION'
  if (isBeingCreated) return { ...topic, errorCode: errorCode('LEADER_NOT_AVAILABLE') }
  return isPermanentError ? { ...topic, errorCode: errorCode(result) } : topic
}

function buildResponse(
  deps: MetadataDeps,
  request: Request,
  context: RequestContext,
  image: MetadataImage,
  topics: readonly TopicResponse[],
): Response {
  const liveBrokerIds = [...liveBrokers(image)].map(broker => broker.brokerId)
  return {
    throttleTimeMs: 0,
    brokers: nodeEndpoints(image, liveBrokerIds, context),
    clusterId: image.clusterId,
    controllerId: anyLiveBroker(image, deps.fraction()),
    topics,
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations ? clusterOperations : operationsNotRequested,
    errorCode: 0,
  }
}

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
type RequestedTopics = NonNullable<Request['topics']>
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
    const missingNames = topics.filter(topic => isUnknownTopic(topic) && topic.name !== null).map(topic => topic.name ?? '')
    const mayCreate = deps.createsTopics && request.allowAutoTopicCreation && missingNames.length > 0
    if (!mayCreate) return buildResponse(deps, request, context, image, topics)
    return deps.createTopics(missingNames).then(results => {
      const updatedTopics = topics.map(topic => (isUnknownTopic(topic) ? applyCreationResult(topic, results) : topic))
      return buildResponse(deps, request, context, deps.image(), updatedTopics)
    })
  })
}

const unknownTopicCode = errorCode('UNKNOWN_TOPIC_OR_PARTITION')
const isUnknownTopic = (topic: TopicResponse): boolean => topic.errorCode === unknownTopicCode

/** Versions 10 and 11 already have a field for the topic id, but lookups by id are only supported from this version on. */
const firstVersionWithIdLookup = 12
/** If a leader lacks the client's listener, older versions get LEADER_NOT_AVAILABLE instead of LISTENER_NOT_FOUND. */
const firstVersionWithListenerNotFound = 6

/** Returns the topics that a request lists. As in Kafka, if any of them has an id, then those that have only a name are ignored. */
export function namedTopics({ topics }: Request, { apiVersion }: RequestContext): RequestedTopics {
  const listedTopics = topics ?? []
  if (apiVersion < firstVersionWithIdLookup) return listedTopics
  const topicsWithId = listedTopics.filter(({ topicId }) => topicId !== zeroUuid)
  return topicsWithId.length > 0 ? topicsWithId : listedTopics
}

function describeRequestedTopics(request: Request, context: RequestContext, image: MetadataImage): TopicResponse[] {
  const describe = (topic: TopicImage) => describeTopic(image, context, topic, request.includeTopicAuthorizedOperations)
  // Version 0 has no null list, so it requests all topics with an empty one.
  const requestsAllTopics = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  if (requestsAllTopics) return [...image.topicsByName.values()].map(describe)

  const describeById = ({ name, topicId }: RequestedTopics[number]) => {
    if (context.apiVersion < firstVersionWithIdLookup) return toTopicError(name ?? '', topicId, 'INVALID_REQUEST')
    const topic = image.topicsById.get(topicId)
    return topic === undefined ? toTopicError(null, topicId, 'UNKNOWN_TOPIC_ID') : describe(topic)
  }
  const describeByName = (name: string) => {
    const topic = image.topicsByName.get(name)
    if (topic !== undefined) return describe(topic)
    return toTopicError(name, zeroUuid, isTopicName(name) ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION')
  }
  return removeDuplicates(namedTopics(request, context)).map(requested =>
    requested.name !== null && requested.topicId === zeroUuid ? describeByName(requested.name) : describeById(requested),
  )
}

function removeDuplicates(topics: RequestedTopics): RequestedTopics {
  const seen = new Set<string>()
  return topics.filter(({ name, topicId }) => {
    const key = `${topicId}:${name}`
    if (seen.has(key)) return false
    seen.add(key)
    return true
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
  return context.apiVersion >= firstVersionWithListenerNotFound ? 'LISTENER_NOT_FOUND' : 'LEADER_NOT_AVAILABLE'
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

import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import type { MetadataImage, PartitionImage, TopicImage } from '../../controller/image.ts'
import { isInternalTopic } from '../../../kafka/model/internal-topics.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeTopicPartitions } from '../../../kafka/protocol/messages/75-describe-topic-partitions.ts'
import { operationsNotRequested, topicOperations } from '../authorized-operations.ts'
import { handler, type Handler } from '../handler.ts'
import { isAlive, offlineReplicas } from '../live-brokers.ts'
import { isTopicName } from '../topic-name.ts'

type Request = RequestOf<typeof describeTopicPartitions>
type Response = ResponseOf<typeof describeTopicPartitions>
type TopicResponse = Response['topics'][number]

interface DescribeTopicPartitionsDeps {
  image(): MetadataImage
  /** `max.request.partition.size.limit`. */
  readonly partitionsMax: number
}

/** DescribeTopicPartitions v0 (META-04): returns one page of partitions, sorted by topic name. `nextCursor` starts the next page. */
export function describeTopicPartitionsHandler(deps: DescribeTopicPartitionsDeps): Handler<typeof describeTopicPartitions> {
  return handler(describeTopicPartitions, request => {
    const image = deps.image()
    const names = namesFromCursor(request, image)
    if (names === undefined) return rejectInvalidCursor(request)
    let remainingPartitions = Math.max(1, Math.min(request.responsePartitionLimit, deps.partitionsMax))
    const topics: TopicResponse[] = []
    for (const name of names) {
      if (remainingPartitions === 0) return { throttleTimeMs: 0, topics, nextCursor: { topicName: name, partitionIndex: 0 } }
      const topic = image.topicsByName.get(name)
      if (topic === undefined) {
        topics.push(toTopicError(name, isTopicName(name) ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION'))
        continue
      }
      const from = request.cursor?.topicName === name ? request.cursor.partitionIndex : 0
      const page = topic.partitions.slice(from, from + remainingPartitions)
      topics.push(describeTopic(image, topic, page))
      remainingPartitions -= page.length
      const next = from + page.length
      if (next < topic.partitions.length) {
        return { throttleTimeMs: 0, topics, nextCursor: { topicName: name, partitionIndex: next } }
      }
    }
    return { throttleTimeMs: 0, topics, nextCursor: null }
  })
}

/**
 * Returns the requested topic names, sorted, from the cursor on. A request without names means all topics. Returns undefined if the cursor
 * is invalid: its topic was not requested, or its partition is negative.
 */
export function namesFromCursor(request: Request, image: MetadataImage): string[] | undefined {
  const isAll = request.topics.length === 0
  const requested = isAll ? image.topicsByName.keys() : request.topics.map(topic => topic.name)
  const names = [...new Set(requested)].sort()
  const { cursor } = request
  if (cursor === null) return names
  if (cursor.partitionIndex < 0) return undefined
  if (!isAll && !names.includes(cursor.topicName)) return undefined
  return names.filter(name => name >= cursor.topicName)
}

function describeTopic(image: MetadataImage, topic: TopicImage, partitions: readonly PartitionImage[]): TopicResponse {
  return {
    errorCode: 0,
    name: topic.name,
    topicId: topic.topicId,
    isInternal: isInternalTopic(topic.name),
    partitions: partitions.map(partition => ({
      errorCode: errorCode(isAlive(image, partition.leader) ? 'NONE' : 'LEADER_NOT_AVAILABLE'),
      partitionIndex: partition.partition,
      leaderId: partition.leader,
      leaderEpoch: partition.leaderEpoch,
      replicaNodes: partition.replicas,
      isrNodes: partition.isr,
      eligibleLeaderReplicas: partition.eligibleLeaderReplicas,
      lastKnownElr: partition.lastKnownElr,
      offlineReplicas: offlineReplicas(image, partition),
    })),
    topicAuthorizedOperations: topicOperations,
  }
}

/** The response has no top-level error code, so every requested topic gets the error, as in Kafka. */
const rejectInvalidCursor = (request: Request): Response => ({
  throttleTimeMs: 0,
  topics: request.topics.map(({ name }) => ({ ...toTopicError(name, 'INVALID_REQUEST'), isInternal: false })),
  nextCursor: null,
})

const toTopicError = (name: string, error: KafkaErrorName): TopicResponse => ({
  errorCode: errorCode(error),
  name,
  topicId: zeroUuid,
  isInternal: isInternalTopic(name),
  partitions: [],
  topicAuthorizedOperations: operationsNotRequested,
})

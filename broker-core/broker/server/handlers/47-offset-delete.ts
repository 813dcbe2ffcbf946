import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { offsetDelete } from '../../../kafka/protocol/messages/47-offset-delete.ts'
import { handler, type Handler } from '../handler.ts'
import { hasPartition, type TopicFinder } from '../topic-address.ts'

/**
 * Handles OffsetDelete v0 (GRP-15 in docs/rules). Only the partitions that exist are passed to the group coordinator. The others get
 * UNKNOWN_TOPIC_OR_PARTITION.
 */
export function offsetDeleteHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'deleteOffsets'>
  readonly topics: Pick<TopicFinder, 'topic'>
}): Handler<typeof offsetDelete> {
  return handler(offsetDelete, async ({ groupId, topics }) => {
    const topicsByName = new Map(topics.map(({ name }) => [name, deps.topics.topic(name)]))
    const exists = (name: string, partition: number): boolean => {
      const topic = topicsByName.get(name)
      return topic !== undefined && hasPartition(topic, partition)
    }
    const existingPartitions = topics
      .flatMap(topic => topic.partitions.map(({ partitionIndex }) => ({ topic: topic.name, partition: partitionIndex })))
      .filter(({ topic, partition }) => exists(topic, partition))
    const reply = await deps.groups.deleteOffsets({ groupId, partitions: existingPartitions })
    // The coordinator replies with a single error name if the request fails for the whole group.
    if (typeof reply === 'string') return { ...offsetDelete.response.zero, errorCode: errorCode(reply) }
    // Otherwise it replies with one result for each existing partition, in the order of the request. The loop below has the same
    // order, so each existing partition takes the next result from this iterator.
    const coordinatorResults = reply.values()
    const takeResult = (topic: string, partition: number): KafkaErrorName => {
      if (!exists(topic, partition)) return 'UNKNOWN_TOPIC_OR_PARTITION'
      return coordinatorResults.next().value ?? 'UNKNOWN_SERVER_ERROR'
    }
    return {
      errorCode: 0,
      throttleTimeMs: 0,
      topics: topics.map(topic => ({
        name: topic.name,
        partitions: topic.partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: errorCode(takeResult(topic.name, partitionIndex)),
        })),
      })),
    }
  })
}

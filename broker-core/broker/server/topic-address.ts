import type { CoordinatorTopic } from '../coordinator/ports.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'

/** Looks up existing topics by name or by id. */
export interface TopicFinder {
  topic(name: string): CoordinatorTopic | undefined
  topicById(topicId: string): CoordinatorTopic | undefined
}

/** Returns the topic, or the error for an unknown one. Newer versions of the offset requests identify topics by id (OFF-07). */
export function findTopic(
  topics: TopicFinder,
  address: { readonly name: string; readonly topicId: string },
  byId: boolean,
): CoordinatorTopic | Extract<KafkaErrorName, 'UNKNOWN_TOPIC_ID' | 'UNKNOWN_TOPIC_OR_PARTITION'> {
  if (byId) return topics.topicById(address.topicId) ?? 'UNKNOWN_TOPIC_ID'
  return topics.topic(address.name) ?? 'UNKNOWN_TOPIC_OR_PARTITION'
}

export const hasPartition = (topic: CoordinatorTopic, partition: number): boolean =>
  partition >= 0 && partition < topic.partitionCount

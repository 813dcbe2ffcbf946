// The topics of a streams group (KIP-1071), as its topology names them. The application consumes its *input topics*, and Kafka Streams
// creates *internal topics* for it, such as `shop-counts-changelog`.
import type { DescribedStreamsGroup } from '../../../../broker-core/client/admin/streams-group.ts'
import { deleteTopics } from '../../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { expectDone } from '../../shell/failure.ts'
import { partitionsWithOffsets } from './groups-reset.ts'
import { isTopicOfApplication } from './streams-application-reset.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'

const listInputTopics = ({ topology }: DescribedStreamsGroup): readonly string[] =>
  topology?.subtopologies?.flatMap(it => it.sourceTopics) ?? []

/**
 * Returns the repartition and changelog topics that belong to the application, and may be deleted with it. Kafka Streams can reuse an input
 * topic as the changelog of a table, so input topics are left out.
 */
export function listStreamsInternalTopics(group: DescribedStreamsGroup): readonly string[] {
  const inputTopics = listInputTopics(group)
  const createdTopics =
    group.topology?.subtopologies?.flatMap(it => [...it.repartitionSourceTopics, ...it.stateChangelogTopics]) ?? []
  return [...new Set(createdTopics.map(it => it.name))].filter(
    name => !inputTopics.includes(name) && isTopicOfApplication(name, group.groupId),
  )
}

/** Ignores topics that are already deleted, so that the command can be repeated. */
export async function deleteStreamsInternalTopics(client: KafkaClient, topics: readonly string[]): Promise<void> {
  if (topics.length === 0) return
  for (const outcome of await deleteTopics(client, topics))
    if (outcome.error !== 'UNKNOWN_TOPIC_OR_PARTITION') expectDone(outcome)
}

/** Returns the partitions of input topics in which the group has a committed offset. */
export async function fetchCommittedInputPartitions(
  client: KafkaClient,
  group: DescribedStreamsGroup,
): Promise<readonly TopicPartition[]> {
  const inputTopics = listInputTopics(group)
  return sortPartitions((await partitionsWithOffsets(client, group.groupId)).filter(it => inputTopics.includes(it.topic)))
}

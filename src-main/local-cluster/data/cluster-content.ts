import { deleteTopics, listTopics } from '../../../broker-core/client/admin/topics.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'

/** Deletes every topic, including the internal ones, so that committed offsets and transactions are gone too. */
export async function emptyCluster(client: KafkaClient): Promise<void> {
  const topics = await listTopics(client)
  await deleteTopics(
    client,
    topics.map(topic => topic.name),
  )
}

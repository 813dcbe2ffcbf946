import type { TopicPartition } from '../../kafka/model/ids.ts'
import { describeShareGroupOffsets } from '../../kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { alterShareGroupOffsets } from '../../kafka/protocol/messages/91-alter-share-group-offsets.ts'
import { deleteShareGroupOffsets } from '../../kafka/protocol/messages/92-delete-share-group-offsets.ts'
import { type Outcome, outcomeOf, throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { signalOf } from './controller-call.ts'
import { coordinatorOf } from './describe-group.ts'
import { groupByTopic } from './group-by-topic.ts'

/** A share group's progress in a partition. Each number is -1 if the broker does not know it. */
export interface ShareOffset extends TopicPartition {
  /** All records before this offset have been acknowledged or archived. */
  readonly startOffset: number
  readonly leaderEpoch: number
  readonly lag: number
}

/** Fetches a share group's start offsets in all its topics. Partitions with an error are left out. */
export function shareOffsets(client: KafkaClient, groupId: string, options: RetryOptions = {}): Promise<readonly ShareOffset[]> {
  return client.retry(async () => {
    const body = { groups: [{ groupId, topics: null }] }
    const reply = await client.send(describeShareGroupOffsets, body, coordinatorOf(groupId), signalOf(options))
    const [group] = reply.groups
    // A response without the group counts as UNKNOWN_SERVER_ERROR (-1).
    throwOnError(group?.errorCode ?? -1, { group: groupId }, group?.errorMessage)
    return (group?.topics ?? []).flatMap(({ topicName: topic, partitions }) =>
      partitions
        .filter(it => it.errorCode === 0)
        .map(({ partitionIndex: partition, startOffset, leaderEpoch, lag }) => ({
          topic,
          partition,
          startOffset,
          leaderEpoch,
          lag,
        })),
    )
  }, options)
}

/** Sets the start offsets of a share group without members. Throws the first error. */
export function alterShareOffsets(
  client: KafkaClient,
  groupId: string,
  offsets: readonly (TopicPartition & { readonly offset: number })[],
): Promise<void> {
  const topics = groupByTopic(offsets).map(([topicName, topicOffsets]) => ({
    topicName,
    partitions: topicOffsets.map(it => ({ partitionIndex: it.partition, startOffset: it.offset })),
  }))
  return client.retry(async () => {
    const reply = await client.send(alterShareGroupOffsets, { groupId, topics }, coordinatorOf(groupId))
    throwOnError(reply.errorCode, { group: groupId }, reply.errorMessage)
    for (const { topicName: topic, partitions } of reply.responses)
      for (const it of partitions) throwOnError(it.errorCode, { topic, partition: it.partitionIndex }, it.errorMessage)
  })
}

/** Deletes a share group's offsets for these topics. The group must have no members. Returns one result per topic. */
export function deleteShareOffsets(
  client: KafkaClient,
  groupId: string,
  topics: readonly string[],
): Promise<readonly (Outcome & { readonly topic: string })[]> {
  return client.retry(async () => {
    const body = { groupId, topics: topics.map(topicName => ({ topicName })) }
    const reply = await client.send(deleteShareGroupOffsets, body, coordinatorOf(groupId))
    throwOnError(reply.errorCode, { group: groupId }, reply.errorMessage)
    return reply.responses.map(it => ({ topic: it.topicName, ...outcomeOf(it.errorCode, it.errorMessage) }))
  })
}

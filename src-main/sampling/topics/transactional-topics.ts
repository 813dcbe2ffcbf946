import { type ActiveProducer, describeProducersOn } from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'

/** Leaders list all producers of a partition, so a poll queries only this many partitions. */
const partitionsAtOnce = 1_000
const requestTimeoutMs = 5_000

interface LedPartition {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly leaderId: number
}

/**
 * Tracks the topics with transactional records, whose markers and aborted records take up offsets. Leaders expire a producer a day after
 * its last record, so topics are never removed.
 */
export interface TransactionalTopics {
  has(topic: TopicMetadata): boolean
  /** Call this for a topic in which a marker was seen. */
  add(topic: TopicMetadata): void
  /** Checks the topics that are not known to be transactional. Never rejects, since older clusters don't support the request. */
  check(client: KafkaClient, topics: readonly TopicMetadata[]): Promise<void>
  /** Like `check`, but each call takes only the next few partitions. */
  poll(client: KafkaClient, topics: readonly TopicMetadata[]): Promise<void>
}

export function createTransactionalTopics(): TransactionalTopics {
  /** The id of each transactional topic, by name. The id matters because a recreated topic is a different topic. */
  const transactionalTopicIds = new Map<string, string>()
  let nextIndex = 0
  let isRunning = false
  const has = ({ name, topicId }: TopicMetadata) => transactionalTopicIds.get(name) === topicId
  const listPartitionsToCheck = (topics: readonly TopicMetadata[]): LedPartition[] =>
    topics
      .filter(topic => !topic.isInternal && !has(topic))
      .flatMap(({ name, topicId, partitions }) =>
        partitions.map(({ partition, leaderId }) => ({ topic: name, topicId, partition, leaderId })),
      )
  async function checkProducers(client: KafkaClient, partitions: readonly LedPartition[]): Promise<void> {
    const topicIds = new Map(partitions.map(({ topic, topicId }) => [topic, topicId]))
    await Promise.all(
      [...groupedBy(partitions, it => it.leaderId)].map(async ([leaderId, ledPartitions]) => {
        if (leaderId < 0) return
        const results = await describeProducersOn(client, leaderId, ledPartitions, { timeoutMs: requestTimeoutMs }).catch(
          () => [],
        )
        for (const { topic, producers } of results)
          if (producers.some(wroteTransactions)) transactionalTopicIds.set(topic, topicIds.get(topic) ?? '')
      }),
    )
  }
  return {
    has,
    add({ name, topicId }) {
      transactionalTopicIds.set(name, topicId)
    },
    check: (client, topics) => checkProducers(client, listPartitionsToCheck(topics)),
    async poll(client, topics) {
      if (isRunning) return
      isRunning = true
      const partitions = listPartitionsToCheck(topics)
      if (nextIndex >= partitions.length) nextIndex = 0
      const batch = partitions.slice(nextIndex, nextIndex + partitionsAtOnce)
      nextIndex += partitionsAtOnce
      await checkProducers(client, batch)
      isRunning = false
    },
  }
}

/** A leader learns a producer's coordinator epoch from its first transaction marker. The start offset shows an open transaction. */
const wroteTransactions = ({ coordinatorEpoch, transactionStartOffset }: ActiveProducer): boolean =>
  coordinatorEpoch >= 0 || transactionStartOffset >= 0

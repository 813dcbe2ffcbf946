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
  const known = new Map<string, string>()
  let nextIndex = 0
  let isRunning = false
  const has = ({ name, topicId }: TopicMetadata) => known.get(name) === topicId
  const listUnknown = (topics: readonly TopicMetadata[]): LedPartition[] =>
    topics
      .filter(topic => !topic.isInternal && !has(topic))
      .flatMap(({ name, topicId, partitions }) =>
        partitions.map(({ partition, leaderId }) => ({ topic: name, topicId, partition, leaderId })),
      )
  async function request(client: KafkaClient, partitions: readonly LedPartition[]): Promise<void> {
    const topicIds = new Map(partitions.map(({ topic, topicId }) => [topic, topicId]))
    await Promise.all(
      [...groupedBy(partitions, it => it.leaderId)].map(async ([leaderId, led]) => {
        if (leaderId < 0) return
        const results = await describeProducersOn(client, leaderId, led, { timeoutMs: requestTimeoutMs }).catch(() => [])
        for (const { topic, producers } of results)
          if (producers.some(wroteTransactions)) known.set(topic, topicIds.get(topic) ?? '')
      }),
    )
  }
  return {
    has,
    add({ name, topicId }) {
      known.set(name, topicId)
    },
    check: (client, topics) => request(client, listUnknown(topics)),
    async poll(client, topics) {
      if (isRunning) return
      isRunning = true
      const partitions = listUnknown(topics)
      if (nextIndex >= partitions.length) nextIndex = 0
      const batch = partitions.slice(nextIndex, nextIndex + partitionsAtOnce)
      nextIndex += partitionsAtOnce
      await request(client, batch)
      isRunning = false
    },
  }
}

/** The first transaction marker tells the leader the epoch of the coordinator. */
const wroteTransactions = ({ coordinatorEpoch, transactionStartOffset }: ActiveProducer): boolean =>
  coordinatorEpoch >= 0 || transactionStartOffset >= 0

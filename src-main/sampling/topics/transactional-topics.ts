// Finds out which topics have transactional records, by asking their leaders for the producers of each partition (DescribeProducers).
// In such a topic, markers and aborted records take up offsets, so a range of offsets may hold fewer records than its size suggests.
import { type ActiveProducer, describeProducersOn } from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { TopicMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'

/** A poll queries at most this many partitions, because the response lists every producer of each and can get large. */
const partitionsPerPollMax = 1_000
const requestTimeoutMs = 5_000

interface PartitionWithLeader {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  readonly leaderId: number
}

/** Once a topic is known to be transactional, that is remembered: leaders forget a producer a day after its last record. */
export interface TransactionalTopics {
  has(topic: TopicMetadata): boolean
  /** Marks a topic as transactional. Call this when a transaction marker was seen in it. */
  add(topic: TopicMetadata): void
  /** Checks the topics that are not known to be transactional. Never rejects, since older clusters don't support the request. */
  check(client: KafkaClient, topics: readonly TopicMetadata[]): Promise<void>
  /** Like `check`, but each call covers only some partitions, and continues where the previous call stopped. */
  poll(client: KafkaClient, topics: readonly TopicMetadata[]): Promise<void>
}

export function createTransactionalTopics(): TransactionalTopics {
  /** The id of each transactional topic, by name. The id matters because a recreated topic is a different topic. */
  const transactionalTopicIds = new Map<string, string>()
  let nextPollIndex = 0
  let isRunning = false
  const has = ({ name, topicId }: TopicMetadata) => transactionalTopicIds.get(name) === topicId
  const listPartitionsToCheck = (topics: readonly TopicMetadata[]): PartitionWithLeader[] =>
    topics
      .filter(topic => !topic.isInternal && !has(topic))
      .flatMap(({ name, topicId, partitions }) =>
        partitions.map(({ partition, leaderId }) => ({ topic: name, topicId, partition, leaderId })),
      )
  async function checkProducers(client: KafkaClient, partitions: readonly PartitionWithLeader[]): Promise<void> {
    const topicIds = new Map(partitions.map(({ topic, topicId }) => [topic, topicId]))
    const checkLeader = async (leaderId: number, partitionsOfLeader: readonly PartitionWithLeader[]) => {
      const isOffline = leaderId < 0
      if (isOffline) return
      const request = describeProducersOn(client, leaderId, partitionsOfLeader, { timeoutMs: requestTimeoutMs })
      for (const { topic, producers } of await request.catch(() => []))
        if (producers.some(wroteTransactions)) transactionalTopicIds.set(topic, topicIds.get(topic) ?? '')
    }
    const partitionsByLeader = groupedBy(partitions, it => it.leaderId)
    await Promise.all([...partitionsByLeader].map(([leaderId, partitionsOfLeader]) => checkLeader(leaderId, partitionsOfLeader)))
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
      if (nextPollIndex >= partitions.length) nextPollIndex = 0
      const batch = partitions.slice(nextPollIndex, nextPollIndex + partitionsPerPollMax)
      nextPollIndex += partitionsPerPollMax
      await checkProducers(client, batch)
      isRunning = false
    },
  }
}

/** Both fields are -1 by default. The producer's first transaction marker sets the epoch, and an open transaction sets the offset. */
const wroteTransactions = ({ coordinatorEpoch, transactionStartOffset }: ActiveProducer): boolean =>
  coordinatorEpoch >= 0 || transactionStartOffset >= 0

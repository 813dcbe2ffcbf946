import { groupedBy } from '../../kafka/base/grouped-by.ts'
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import { KafkaClientError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import {
  type ActiveProducer,
  describeProducers,
  describeProducersOn,
  describeTransaction,
  listTransactions,
  type TransactionDescription,
} from './transactions.ts'

/** An open transaction in one partition. */
export interface OpenTransaction extends TopicPartition, ActiveProducer {}

/** Kafka's default for `transaction.max.timeout.ms`: after this time, the coordinator has ended every transaction that it knows. */
export const longestTransactionMs = 900_000

/**
 * Finds open transactions whose coordinator does not know that the partition is part of them. Nothing will ever end them, so the
 * last stable offset is stuck (KIP-664, like `kafka-transactions find-hanging`). The partitions are queried before the
 * coordinators, so a transaction that ends in between would look hanging. Therefore a transaction only counts if its producer has
 * written nothing for `quietMs`.
 */
export async function findHangingTransactions(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: RetryOptions & { readonly quietMs?: number } = {},
): Promise<readonly OpenTransaction[]> {
  const openTransactions = await listOpenTransactions(client, partitions, options)
  const quietSinceMs = client.env.clock.nowMs() - (options.quietMs ?? longestTransactionMs)
  const suspects = openTransactions.filter(({ lastTimestampMs }) => lastTimestampMs <= quietSinceMs)
  if (suspects.length === 0) return []
  const producerIds = [...new Set(suspects.map(({ producerId }) => producerId))]
  const listedTransactions = await listTransactions(client, { ...options, producerIds })
  const descriptions = await Promise.all(
    listedTransactions.map(({ transactionalId }) => describeIfExists(client, transactionalId, options)),
  )
  return filterHanging(
    suspects,
    descriptions.filter(description => description !== undefined),
  )
}

/** Returns the open transactions that no coordinator knows. */
export function filterHanging(
  openTransactions: readonly OpenTransaction[],
  coordinatorTransactions: readonly Pick<TransactionDescription, 'producerId' | 'partitions'>[],
): readonly OpenTransaction[] {
  const coordinatedPartitions = new Set(
    coordinatorTransactions.flatMap(({ producerId, partitions }) =>
      partitions.map(({ topic, partition }) => `${producerId} ${topic}-${partition}`),
    ),
  )
  return openTransactions.filter(
    ({ producerId, topic, partition }) => !coordinatedPartitions.has(`${producerId} ${topic}-${partition}`),
  )
}

const partitionsPerRequest = 1_000

/** Queries the leaders in batches first. A partition that is missing from their responses is then requested alone, with retries. */
async function listOpenTransactions(
  client: KafkaClient,
  partitions: readonly TopicPartition[],
  options: RetryOptions,
): Promise<readonly OpenTransaction[]> {
  const producersByPartition = await describeProducersInBatches(client, partitions, options)
  const openTransactions: OpenTransaction[] = []
  for (const partition of partitions) {
    const producers =
      producersByPartition.get(partitionName(partition.topic, partition.partition)) ??
      (await describeProducers(client, partition, options))
    for (const producer of producers.filter(hasOpenTransaction)) openTransactions.push({ ...producer, ...partition })
  }
  return openTransactions
}

const hasOpenTransaction = ({ transactionStartOffset }: ActiveProducer): boolean => transactionStartOffset >= 0

/** Returns the active producers by partition name. Leaves out partitions without a known leader, and those whose request fails. */
async function describeProducersInBatches(client: KafkaClient, partitions: readonly TopicPartition[], options: RetryOptions) {
  const { topics } = client.cluster()
  const singleAttempt = { ...options, timeoutMs: 0 }
  const producersByPartition = new Map<string, readonly ActiveProducer[]>()
  const queryLeader = async (leaderId: number | undefined, ledPartitions: readonly TopicPartition[]) => {
    if (leaderId === undefined || leaderId < 0) return
    for (let start = 0; start < ledPartitions.length; start += partitionsPerRequest) {
      const batch = ledPartitions.slice(start, start + partitionsPerRequest)
      const responses = await describeProducersOn(client, leaderId, batch, singleAttempt).catch(() => [])
      for (const { topic, partition, producers } of responses)
        producersByPartition.set(partitionName(topic, partition), producers)
    }
  }
  const byLeader = groupedBy(partitions, it => topics.get(it.topic)?.partitions[it.partition]?.leaderId)
  await Promise.all([...byLeader].map(([leaderId, ledPartitions]) => queryLeader(leaderId, ledPartitions)))
  return producersByPartition
}

/** Undefined if the transactional id has expired since it was listed. */
async function describeIfExists(client: KafkaClient, transactionalId: string, options: RetryOptions) {
  try {
    return await describeTransaction(client, transactionalId, options)
  } catch (error) {
    if (error instanceof KafkaClientError && error.code === 'TRANSACTIONAL_ID_NOT_FOUND') return undefined
    throw error
  }
}

// Asks the partition leaders where open transactions hold back read_committed consumers, and whose transactions those are.
// Example: orders-0 ends at offset 120, and producer 7 has had a transaction open since offset 100, which is the last stable offset.
import { listOffsets, type OffsetAnswer } from '../../../broker-core/client/admin/offsets.ts'
import { type ActiveProducer, describeProducersOn } from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { type ClusterMetadata, isStoredOnOtherBroker } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'

const concurrency = 16
const requestTimeoutMs = 5_000
/** The leader id that Kafka reports for an offline partition. */
const noLeader = -1

export interface PartitionEnds extends TopicPartition {
  readonly lastStableOffset: number
  readonly endOffset: number
}

/** The producer whose open transaction holds back a partition's last stable offset. */
export interface Holder {
  readonly ends: PartitionEnds
  readonly producer: ActiveProducer
}

export const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

/** Finds the partitions whose last stable offset is below their end offset. */
export async function findUnstablePartitions(
  client: KafkaClient,
  { topics }: ClusterMetadata,
  signal: AbortSignal,
): Promise<{ readonly unstablePartitions: readonly PartitionEnds[]; readonly failedPartitions: readonly TopicPartition[] }> {
  // The app can open one broker's log directory as a cluster. `isStoredOnOtherBroker` is then true for the partitions of other brokers.
  const queries = [...topics].flatMap(([topic, { partitions }]) =>
    partitions.filter(it => !isStoredOnOtherBroker(it)).map(({ partition }) => ({ topic, partition, at: 'latest' }) as const),
  )
  const options = { signal, timeoutMs: requestTimeoutMs }
  // The end offsets must be read first. Otherwise, records that arrive between the two requests would seem to be held back.
  const endOffsets = await listOffsets(client, queries, { ...options, isolation: 'read_uncommitted' })
  const stableOffsets = await listOffsets(client, queries, { ...options, isolation: 'read_committed' })
  const unstablePartitions = endOffsets.flatMap(({ topic, partition, offset: endOffset }, index) => {
    // Both responses are in the order of the queries. The offset is negative if the lookup has failed.
    const lastStableOffset = stableOffsets[index]?.offset
    if (lastStableOffset === undefined || lastStableOffset < 0) return []
    return lastStableOffset < endOffset ? [{ topic, partition, lastStableOffset, endOffset }] : []
  })
  // An unknown topic is not a failure. It has just been deleted, and so blocks nobody.
  const hasFailed = (it: OffsetAnswer | undefined) => it?.error !== 'NONE' && it?.error !== 'UNKNOWN_TOPIC_OR_PARTITION'
  return {
    unstablePartitions,
    failedPartitions: endOffsets.filter((it, index) => hasFailed(it) || hasFailed(stableOffsets[index])),
  }
}

/**
 * Finds the producer that holds back each partition, with one DescribeProducers request per leader. If a request fails, its partitions
 * are returned as unreadable, and the results of the other leaders are still used.
 */
export async function findHolders(
  client: KafkaClient,
  unstablePartitions: readonly PartitionEnds[],
  { topics }: ClusterMetadata,
  signal: AbortSignal,
): Promise<{ readonly holders: readonly Holder[]; readonly unreadablePartitions: readonly PartitionEnds[] }> {
  const unreadablePartitions: PartitionEnds[] = []
  const findLeader = ({ topic, partition }: PartitionEnds) => topics.get(topic)?.partitions[partition]?.leaderId ?? noLeader
  const leaders = [...new Set(unstablePartitions.map(findLeader))].filter(nodeId => nodeId > noLeader)
  const holdersByLeader = await mapConcurrently(leaders, concurrency, async nodeId => {
    const partitionsOfLeader = unstablePartitions.filter(it => findLeader(it) === nodeId)
    const options = { signal, timeoutMs: requestTimeoutMs }
    const response = await describeProducersOn(client, nodeId, partitionsOfLeader, options).catch(() => [])
    signal.throwIfAborted()
    const producers = new Map(response.map(it => [partitionName(it.topic, it.partition), it.producers]))
    return partitionsOfLeader.flatMap(ends => {
      if (!producers.has(toPartitionName(ends))) unreadablePartitions.push(ends)
      const producer = findOldestOpen(producers.get(toPartitionName(ends)) ?? [])
      return producer === undefined ? [] : [{ ends, producer }]
    })
  })
  return { holders: holdersByLeader.flat(), unreadablePartitions }
}

/**
 * Returns the producer whose open transaction started first, which determines the last stable offset. Undefined if all have ended in the
 * meantime.
 */
export function findOldestOpen(producers: readonly ActiveProducer[]): ActiveProducer | undefined {
  // The start offset is -1 for a producer without an open transaction.
  const openProducers = producers.filter(it => it.transactionStartOffset >= 0)
  return openProducers.sort((a, b) => a.transactionStartOffset - b.transactionStartOffset)[0]
}

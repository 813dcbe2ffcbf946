// Lists a cluster's transactions, and finds the partitions that open transactions hold back.
// A partition is "unstable" while its last stable offset is below its end offset, so that read_committed consumers cannot reach its end.
// Its "holder" is the producer with the oldest open transaction in it. A "held" partition is an unstable one whose holder is known.
import { listTransactions, type ListedTransaction } from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { TransactionList, HeldPartition, TransactionRow } from '../../contract/views/transactions.ts'
import { reasonOf } from '../../base/failures.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { oncePer } from '../../base/once.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { describeHolder, findLastWrites, lookUpTransactions } from '../../records/transactions/holder-transactions.ts'
import {
  findHolders,
  findUnstablePartitions,
  type PartitionEnds,
  toPartitionName,
} from '../../records/transactions/partition-holders.ts'
import { TopicRotation } from './topic-rotation.ts'
import { describeRows, toUndescribedRow } from '../../records/transactions/transaction-rows.ts'
import { findWaitingGroups, hasRecords, indexCommits, readCommittedBatches } from './waiting-groups.ts'

/** At most this many transactional ids are described, since a cluster can have tens of thousands of idle ones. */
const describedMax = 2_000
/** At most this many partitions are checked, because DescribeProducers returns all producers of each. */
const checkedPartitionsMax = 5_000
const concurrency = 16
const requestTimeoutMs = 5_000

export interface ListSources {
  /** The cluster's groups as they were last polled. Their committed offsets show which of them are waiting for a transaction. */
  readonly groups: readonly SampledGroup[]
  readonly cluster: ClusterMetadata
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** All transactional ids, open ones first, and what each open transaction holds back. */
export async function fetchTransactionList(client: KafkaClient, sources: ListSources): Promise<TransactionList> {
  const { signal, nowMs } = sources
  const options = { signal, timeoutMs: requestTimeoutMs }
  const listedTransactions = (await listTransactions(client, options)).toSorted(openFirst)
  const describedRows = await describeRows(client, listedTransactions.slice(0, describedMax), options)
  const undescribedTransactions = listedTransactions.slice(describedMax)
  const transactions = [...describedRows, ...undescribedTransactions.map(toUndescribedRow)]
  const { held, missing } = await checkNextTopics(client, { ...sources, transactions }).catch((error: unknown) => {
    signal.throwIfAborted()
    return { held: [], missing: [`The last stable offsets could not be read: ${reasonOf(error)}`] }
  })
  const undescribedOpenCount = undescribedTransactions.filter(isOpen).length
  if (undescribedOpenCount > 0) missing.push(`The details of ${plural(undescribedOpenCount, 'open transaction')} were not read`)
  return { asOfMs: nowMs(), transactions, held, missing }
}

/** Remembers for each client which topics have been checked, so that successive calls rotate through all of them. */
const getTopicRotation = oncePer<KafkaClient, TopicRotation>(() => new TopicRotation())

/**
 * Finds the held partitions. In a large cluster, each call checks only the next few topics, besides those that are known to have an open
 * transaction. `missing` tells the user what was not checked.
 */
async function checkNextTopics(client: KafkaClient, sources: HeldSources) {
  const { cluster, transactions } = sources
  const rotation = getTopicRotation(client)
  const openTopics = transactions.filter(isOpen).flatMap(it => it.partitions.map(({ topic }) => topic))
  const topics = rotation.chooseTopics(cluster.topics, openTopics)
  const result = await findHeldPartitions(client, { ...sources, cluster: { ...cluster, topics } })
  const { held, unnamed: withUnknownHolder } = result
  const unstableTopics = [...held, ...withUnknownHolder].map(it => it.topic)
  const uncheckedPartitionCount = rotation.recordCheck(cluster.topics, topics, unstableTopics)
  return { held, missing: describeGaps(result, uncheckedPartitionCount) }
}

function describeGaps({ skippedCount, unreadable }: HeldPartitions, uncheckedCount: number): string[] {
  const gaps: string[] = []
  if (skippedCount > 0) gaps.push(`Open transactions are blocking ${skippedCount} more partitions, which were not examined`)
  if (unreadable.length > 0) {
    const topics = [...new Set(unreadable.map(it => it.topic))]
    gaps.push(`${plural(unreadable.length, 'partition')} of ${formatList(topics)} could not be checked`)
  }
  if (uncheckedCount > 0) gaps.push(`Not checked for hanging transactions yet: ${plural(uncheckedCount, 'partition')}`)
  return gaps
}

const isOpen = ({ state }: ListedTransaction): boolean => state === 'Ongoing' || state.startsWith('Prepare')

const openFirst = (a: ListedTransaction, b: ListedTransaction): number => Number(isOpen(b)) - Number(isOpen(a))

interface HeldSources extends ListSources {
  readonly transactions: readonly TransactionRow[]
}

/** The unstable partitions. */
export interface HeldPartitions {
  /** Those whose holder has been identified. */
  readonly held: readonly HeldPartition[]
  /** Those whose holder is unknown, for example because the leader rejected the request or the transaction has just ended. */
  readonly unnamed: readonly PartitionEnds[]
  /** How many were not examined because of `checkedPartitionsMax`. */
  readonly skippedCount: number
  /** Any partitions whose offsets or producers could not be read. */
  readonly unreadable: readonly TopicPartition[]
}

/**
 * Finds the unstable partitions. For each of them, it then finds the holder, the holder's transaction, the time of its last write, and
 * the groups that are waiting for the transaction to end.
 */
export async function findHeldPartitions(client: KafkaClient, sources: HeldSources): Promise<HeldPartitions> {
  const { signal, cluster, nowMs } = sources
  const { unstablePartitions, failedPartitions } = await findUnstablePartitions(client, cluster, signal)
  const checkedPartitions = unstablePartitions.slice(0, checkedPartitionsMax)
  const { holders, unreadablePartitions } = await findHolders(client, checkedPartitions, cluster, signal)
  // Query the coordinators after the leaders. Otherwise, a transaction that began in between would look unknown to them.
  const transactionLookup = await lookUpTransactions(client, holders, sources.transactions, {
    signal,
    timeoutMs: requestTimeoutMs,
  })
  // Kafka 2.8 supports DescribeProducers but not ListTransactions, so every open transaction would seem to be hanging.
  if (transactionLookup === 'unsupported')
    return { held: [], unnamed: unstablePartitions, skippedCount: 0, unreadable: unstablePartitions }

  const lastWrites = await findLastWrites(client, holders, transactionLookup, sources)
  const commitsByPartition = indexCommits(sources.groups, holders)
  const held = await mapConcurrently(holders, concurrency, async holder => {
    const { ends: partition, producer } = holder
    const partitionCommits = commitsByPartition.get(toPartitionName(partition)) ?? []
    return {
      ...describeHolder(holder, transactionLookup(holder), nowMs(), lastWrites.get(producer.producerId)),
      waitingGroups: await findWaitingGroups(client, partition, partitionCommits, signal),
    }
  })
  const heldNames = new Set(held.map(toPartitionName))
  return {
    held,
    unnamed: unstablePartitions.filter(it => !heldNames.has(toPartitionName(it))),
    skippedCount: unstablePartitions.length - checkedPartitions.length,
    unreadable: [...failedPartitions, ...unreadablePartitions],
  }
}

/**
 * Returns the offset of the first record that a read_committed consumer would get, or null if there are only markers and aborted records
 * before `end`. Returns undefined if no record was found, but the read, whose size is limited, stopped before `end`.
 */
export async function fetchFirstRecordOffset(
  client: KafkaClient,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
  end: number,
  signal: AbortSignal,
): Promise<number | null | undefined> {
  const { batches, nextOffset } = await readCommittedBatches(client, { topic, partition, offset }, end, signal)
  const first = batches.find(hasRecords)
  if (first !== undefined) return Math.max(offset, isDamaged(first) ? first.firstOffset : first.header.baseOffset)
  return nextOffset >= end ? null : undefined
}

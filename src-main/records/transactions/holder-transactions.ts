// A partition leader only reports which producer holds back its last stable offset. This file finds that producer's transaction at the
// coordinators, and determines whether the transaction is hanging, has been idle or open for too long, or is simply still in progress.
// A `Holder` is such a producer, together with the partition and its offsets (`ends`). A transaction is reported as *blocking* if it is
// close to its timeout, or if its producer has been idle for too long.
import { longestTransactionMs } from '../../../broker-core/client/admin/hanging-transactions.ts'
import { pause } from '../../../broker-core/client/cancel.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { oncePer } from '../../base/once.ts'
import type { HeldPartition, TransactionRow } from '../../contract/views/transactions.ts'
import { isBlocking } from '../../shared/transaction-limits.ts'
import { findHolders, type Holder } from './partition-holders.ts'
import { ProducerActivityTracker } from './producer-activity.ts'
import { fetchRowsOfProducers } from './transaction-rows.ts'

/** Returns the transactions with the holder's producer id. */
type FindTransactions = (holder: Holder) => readonly TransactionRow[]

/** Fetches the holders' transactions that are not known yet. Returns a lookup over the known and the fetched transactions. */
export async function lookUpTransactions(
  client: KafkaClient,
  holders: readonly Holder[],
  knownTransactions: readonly TransactionRow[],
  options: RetryOptions,
): Promise<FindTransactions | 'unsupported'> {
  const findKnownTransactions = indexByProducer(knownTransactions)
  const holdersWithoutTransaction = holders.filter(it => findOwningTransaction(it, findKnownTransactions(it)) === undefined)
  const producerIds = [...new Set(holdersWithoutTransaction.map(it => it.producer.producerId))]
  try {
    const fetchedTransactions = await fetchRowsOfProducers(client, producerIds, options)
    return indexByProducer([...knownTransactions, ...fetchedTransactions])
  } catch (error) {
    if (isUnsupported(error)) return 'unsupported'
    throw error
  }
}

function indexByProducer(transactions: readonly TransactionRow[]): FindTransactions {
  const byProducer = groupedBy(transactions, it => it.producerId)
  return ({ producer }) => byProducer.get(producer.producerId) ?? []
}

/** Returns the producer's transaction that includes the held partition. */
function findOwningTransaction({ ends, producer }: Holder, transactions: readonly TransactionRow[]): TransactionRow | undefined {
  const isHeldPartition = ({ topic, partition }: TopicPartition) => topic === ends.topic && partition === ends.partition
  return transactions.find(it => it.producerId === producer.producerId && it.partitions.some(isHeldPartition))
}

interface PollSources {
  readonly cluster: ClusterMetadata
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** There is one tracker per client, so that all callers that poll through that client report the same activity. */
const getActivityTracker = oncePer<KafkaClient, ProducerActivityTracker>(() => new ProducerActivityTracker())
export const recheckAfterMs = 1_000

/**
 * Returns when each producer last wrote, by producer id. The first estimate is the timestamp of its last record. That may be an old event
 * time, which makes a busy producer look idle. So if a producer would be blocking only because it looks idle, it is polled again a second
 * later. If its sequence number has advanced by then, it has just written.
 */
export async function findLastWrites(
  client: KafkaClient,
  holders: readonly Holder[],
  findTransactions: FindTransactions,
  { cluster, nowMs, signal }: PollSources,
): Promise<ReadonlyMap<number, number>> {
  const activityTracker = getActivityTracker(client)
  activityTracker.prune(nowMs())
  const lastWrites = new Map<number, number>()
  /** Passes a poll of the holder to the tracker, and stores the tracker's estimate in `lastWrites`. */
  const updateLastWrite = ({ ends, producer }: Holder) => {
    const activity = activityTracker.observe(ends, producer, nowMs())
    lastWrites.set(producer.producerId, Math.max(activity.activeAtMs, lastWrites.get(producer.producerId) ?? 0))
    return activity
  }
  const possiblyActiveHolders: Holder[] = []
  for (const holder of holders) {
    const { isIdle: hasSameSequenceAsLastPoll } = updateLastWrite(holder)
    if (!hasSameSequenceAsLastPoll) possiblyActiveHolders.push(holder)
  }
  const holdersToRecheck = possiblyActiveHolders.filter(holder =>
    isBlockingOnlyIfIdle(holder, findTransactions(holder), lastWrites.get(holder.producer.producerId), nowMs()),
  )
  if (holdersToRecheck.length === 0) return lastWrites

  await pause(client.env.timers, recheckAfterMs, signal)
  const partitionsToRecheck = holdersToRecheck.map(it => it.ends)
  const secondPoll = await findHolders(client, partitionsToRecheck, cluster, signal)
  for (const holder of secondPoll.holders) updateLastWrite(holder)
  return lastWrites
}

function isBlockingOnlyIfIdle(
  holder: Holder,
  transactions: readonly TransactionRow[],
  lastWriteMs: number | undefined,
  nowMs: number,
): boolean {
  const isBlockingIfActiveAt = (activeAtMs: number | undefined) =>
    describeHolder(holder, transactions, nowMs, activeAtMs).isBlocking
  return isBlockingIfActiveAt(lastWriteMs) && !isBlockingIfActiveAt(nowMs)
}

/** Describes a held partition with its producer and transaction. `activeAtMs` is the time of the producer's last write to any partition. */
export function describeHolder(
  holder: Holder,
  transactions: readonly TransactionRow[],
  nowMs: number,
  activeAtMs = holder.producer.lastTimestampMs,
): Omit<HeldPartition, 'waitingGroups'> {
  const { producerId, producerEpoch, lastTimestampMs } = holder.producer
  const transaction = findOwningTransaction(holder, transactions)
  // A record's timestamp may be an old event time, but the producer was certainly active when it began the transaction.
  const lastActiveAtMs = Math.max(transaction?.startedAtMs ?? 0, activeAtMs)
  // A producer can leave a transaction hanging and go on writing elsewhere. So if no coordinator knows the transaction, only the
  // producer's last write to this partition counts.
  const idleSinceMs = transaction === undefined ? lastTimestampMs : lastActiveAtMs
  const isPartitionAbandoned = nowMs - lastTimestampMs > longestTransactionMs
  return {
    ...holder.ends,
    producerId,
    producerEpoch,
    lastWrittenAtMs: lastTimestampMs,
    lastActiveAtMs,
    transactionalId: transaction?.transactionalId ?? null,
    // The producer's transactional id may be known even though its current transaction does not include this partition.
    idOfProducer: transactions.find(it => it.producerId === producerId)?.transactionalId ?? null,
    isHanging: transaction === undefined && isPartitionAbandoned,
    isBlocking: isBlocking(transaction, idleSinceMs, nowMs),
  }
}

// Lists transactions, and combines what the coordinators know about them with the partitions in which they hold back
// read_committed consumers.
import { longestTransactionMs } from '../../../broker-core/client/admin/hanging-transactions.ts'
import {
  listTransactions,
  type ListedTransaction,
  abortHangingTransaction,
  describeProducers,
  describeListedTransactions,
} from '../../../broker-core/client/admin/transactions.ts'
import { pause } from '../../../broker-core/client/cancel.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'
import type { TransactionList, HeldPartition, TransactionRow } from '../../contract/views/transactions.ts'
import { reasonOf, notFound } from '../../base/failures.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { oncePer } from '../../base/once.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { TopicTurns } from './topic-turns.ts'
import { isBlocking } from './blocking.ts'
import { findHolders, findUnstablePartitions, type Holder, type PartitionEnds, toPartitionName } from './partition-holders.ts'
import { ProducerActivityTracker } from './producer-activity.ts'
import { findWaitingGroups, hasRecords, indexCommits, readCommitted } from './waiting-groups.ts'

async function describeRows(
  client: KafkaClient,
  listedTransactions: readonly ListedTransaction[],
  options: RetryOptions,
): Promise<readonly TransactionRow[]> {
  const descriptionsById = await describeListedTransactions(client, listedTransactions, options)
  return listedTransactions.map(transaction => {
    const description = descriptionsById.get(transaction.transactionalId)
    if (description === undefined) return toUndescribedRow(transaction)
    const { startTimestampMs, ...details } = description
    return { ...details, coordinatorId: transaction.coordinatorId, startedAtMs: startTimestampMs < 0 ? null : startTimestampMs }
  })
}

const toUndescribedRow = (transaction: ListedTransaction): TransactionRow => ({
  ...transaction,
  producerEpoch: null,
  timeoutMs: null,
  startedAtMs: null,
  partitions: [],
})

/** Looks up the transactions of these producers at the coordinators. */
async function fetchRowsOfProducers(
  client: KafkaClient,
  producerIds: readonly number[],
  options: RetryOptions,
): Promise<readonly TransactionRow[]> {
  if (producerIds.length === 0) return []
  return await describeRows(client, await listTransactions(client, { ...options, producerIds }), options)
}

/** At most this many partitions are checked, since their leaders list all producers of each. */
const checkedPartitionsMax = 5_000
const concurrency = 16
const requestTimeoutMs = 5_000

interface HeldSources {
  readonly transactions: readonly TransactionRow[]
  readonly groups: readonly SampledGroup[]
  readonly cluster: ClusterMetadata
  readonly nowMs: () => number
  readonly signal: AbortSignal
}

/** The partitions whose last stable offset is below their end offset. */
export interface HeldPartitions {
  /** Those in which the producer with the open transaction has been identified. */
  readonly held: readonly HeldPartition[]
  /** Those whose producer is unknown, for example because the leader rejected the request or the transaction has just ended. */
  readonly unnamed: readonly PartitionEnds[]
  /** How many were not examined because of `checkedPartitionsMax`. */
  readonly skippedCount: number
  /** Any partitions whose offsets or producers could not be read. */
  readonly unreadable: readonly TopicPartition[]
}

/** Finds the partitions in which an open transaction blocks read_committed consumers. */
export async function findHeldPartitions(client: KafkaClient, sources: HeldSources): Promise<HeldPartitions> {
  const { signal, cluster, nowMs } = sources
  const { unstablePartitions, failedPartitions } = await findUnstablePartitions(client, cluster, signal)
  const checkedPartitions = unstablePartitions.slice(0, checkedPartitionsMax)
  const { holders, unreadablePartitions } = await findHolders(client, checkedPartitions, cluster, signal)
  // Query the coordinators after the leaders. Otherwise, a transaction that began in between would look unknown to them.
  const findTransactions = await lookUpTransactions(client, holders, sources)
  // Kafka 2.8 names the producers, but not their transactions, so all of them would seem to be hanging.
  if (findTransactions === 'unsupported')
    return { held: [], unnamed: unstablePartitions, skippedCount: 0, unreadable: unstablePartitions }

  const lastWrites = await findLastWrites(client, holders, findTransactions, sources)
  const commits = indexCommits(sources.groups, holders)
  const held = await mapConcurrently(holders, concurrency, async holder => ({
    ...describeHolder(holder, findTransactions(holder), nowMs(), lastWrites.get(holder.producer.producerId)),
    waitingGroups: await findWaitingGroups(client, holder.ends, commits.get(toPartitionName(holder.ends)) ?? [], signal),
  }))
  const heldNames = new Set(held.map(toPartitionName))
  return {
    held,
    unnamed: unstablePartitions.filter(it => !heldNames.has(toPartitionName(it))),
    skippedCount: unstablePartitions.length - checkedPartitions.length,
    unreadable: [...failedPartitions, ...unreadablePartitions],
  }
}

/** Returns the transactions with the holder's producer id. */
type FindTransactions = (holder: Holder) => readonly TransactionRow[]

/** Calls the coordinators for the holders whose transaction is not among the known ones, and returns a lookup that covers both. */
async function lookUpTransactions(
  client: KafkaClient,
  holders: readonly Holder[],
  { transactions: knownTransactions, signal }: HeldSources,
): Promise<FindTransactions | 'unsupported'> {
  const findKnownTransactions = indexByProducer(knownTransactions)
  const holdersWithoutTransaction = holders.filter(it => findOwningTransaction(it, findKnownTransactions(it)) === undefined)
  const producerIds = [...new Set(holdersWithoutTransaction.map(it => it.producer.producerId))]
  try {
    const fetchedTransactions = await fetchRowsOfProducers(client, producerIds, { signal, timeoutMs: requestTimeoutMs })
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

/** There is one tracker per client, so that all callers that poll through that client report the same activity. */
const getActivityTracker = oncePer<KafkaClient, ProducerActivityTracker>(() => new ProducerActivityTracker())
const recheckAfterMs = 1_000

/**
 * Returns when each producer last wrote, by producer id. A record's timestamp may be an old event time, which makes a busy producer look
 * idle. So if a producer would be reported only for being idle, it is polled again after a second to see whether its sequence advances.
 */
async function findLastWrites(
  client: KafkaClient,
  holders: readonly Holder[],
  findTransactions: FindTransactions,
  { cluster, nowMs, signal }: HeldSources,
): Promise<ReadonlyMap<number, number>> {
  const activityTracker = getActivityTracker(client)
  activityTracker.prune(nowMs())
  const lastWrites = new Map<number, number>()
  const recordActivity = ({ ends, producer }: Holder) => {
    const activity = activityTracker.observe(ends, producer, nowMs())
    lastWrites.set(producer.producerId, Math.max(activity.activeAtMs, lastWrites.get(producer.producerId) ?? 0))
    return activity
  }
  const observations = holders.map(holder => ({ holder, isProvenIdle: recordActivity(holder).isIdle }))
  const possiblyActiveHolders = observations.filter(it => !it.isProvenIdle).map(it => it.holder)
  const holdersToRecheck = possiblyActiveHolders.filter(holder =>
    isReportedOnlyIfIdle(holder, findTransactions(holder), lastWrites.get(holder.producer.producerId), nowMs()),
  )
  if (holdersToRecheck.length === 0) return lastWrites

  await pause(client.env.timers, recheckAfterMs, signal)
  const partitionsToRecheck = holdersToRecheck.map(it => it.ends)
  const secondPoll = await findHolders(client, partitionsToRecheck, cluster, signal)
  for (const holder of secondPoll.holders) recordActivity(holder)
  return lastWrites
}

function isReportedOnlyIfIdle(
  holder: Holder,
  transactions: readonly TransactionRow[],
  lastWriteMs: number | undefined,
  nowMs: number,
): boolean {
  const isReportedIfActiveAt = (activeAtMs: number | undefined) =>
    describeHolder(holder, transactions, nowMs, activeAtMs).isBlocking
  return isReportedIfActiveAt(lastWriteMs) && !isReportedIfActiveAt(nowMs)
}

/** Returns the producer's transaction that includes the held partition. */
function findOwningTransaction({ ends, producer }: Holder, transactions: readonly TransactionRow[]): TransactionRow | undefined {
  const isHeldPartition = ({ topic, partition }: TopicPartition) => topic === ends.topic && partition === ends.partition
  return transactions.find(it => it.producerId === producer.producerId && it.partitions.some(isHeldPartition))
}

/** Names the transaction to which a producer's open records belong, if any coordinator knows it. `activeAtMs` is its last write to any partition. */
export function describeHolder(
  holder: Holder,
  transactions: readonly TransactionRow[],
  nowMs: number,
  activeAtMs = holder.producer.lastTimestampMs,
): Omit<HeldPartition, 'waitingGroups'> {
  const { producerId, producerEpoch, lastTimestampMs } = holder.producer
  const transaction = findOwningTransaction(holder, transactions)
  // A record's event time may be older than its transaction.
  const lastActiveAtMs = Math.max(transaction?.startedAtMs ?? 0, activeAtMs)
  // A producer with a hanging transaction may have moved on to other partitions.
  const isPartitionAbandoned = nowMs - lastTimestampMs > longestTransactionMs
  return {
    ...holder.ends,
    producerId,
    producerEpoch,
    lastWrittenAtMs: lastTimestampMs,
    lastActiveAtMs,
    transactionalId: transaction?.transactionalId ?? null,
    idOfProducer: transactions.find(it => it.producerId === producerId)?.transactionalId ?? null,
    isHanging: transaction === undefined && isPartitionAbandoned,
    // Whether the transaction has been open or idle for long enough to be reported.
    isBlocking: isBlocking(transaction, transaction === undefined ? lastTimestampMs : lastActiveAtMs, nowMs),
  }
}

/**
 * Returns false if only markers and aborted records lie between the offset and `end`, and undefined if a short read cannot tell.
 */
export async function hasRecordsFrom(
  client: KafkaClient,
  { topic, partition, offset }: TopicPartition & { readonly offset: number },
  end: number,
  signal: AbortSignal,
): Promise<boolean | undefined> {
  const { batches, nextOffset } = await readCommitted(client, { topic, partition, offset }, end, signal)
  if (batches.some(hasRecords)) return true
  return nextOffset >= end ? false : undefined
}

/** Writes the abort marker of a hanging transaction, which no coordinator will write. */
export async function abortHanging(
  client: KafkaClient,
  { topic, partition, startOffset }: ParsedOf<'transactions.abortHanging'>,
  signal: AbortSignal,
): Promise<null> {
  const producers = await describeProducers(client, { topic, partition }, { signal })
  const producer = producers.find(it => it.transactionStartOffset === startOffset)
  if (producer === undefined) throw notFound(`no open transaction starts at offset ${startOffset} in ${topic}-${partition}`)
  await abortHangingTransaction(client, { topic, partition }, producer, { signal })
  return null
}

/** At most this many ids are described, since a cluster can have tens of thousands of idle ones. */
const describedMax = 2_000

export interface ListSources {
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
  const transactions = [...describedRows, ...listedTransactions.slice(describedMax).map(toUndescribedRow)]
  const { held, missing } = await findHeldInTurn(client, { ...sources, transactions }).catch((error: unknown) => {
    signal.throwIfAborted()
    return { held: [], missing: [`The last stable offsets could not be read: ${reasonOf(error)}`] }
  })
  const undescribedOpenCount = listedTransactions.slice(describedMax).filter(isOpen).length
  if (undescribedOpenCount > 0) missing.push(`The details of ${plural(undescribedOpenCount, 'open transaction')} were not read`)
  return { asOfMs: nowMs(), transactions, held, missing }
}

/** Remembers for each client which topics have been checked, so that successive calls rotate through all of them. */
const getTopicTurns = oncePer<KafkaClient, TopicTurns>(() => new TopicTurns())

/** Finds the held partitions. In a large cluster, each call checks only the next few topics. `missing` has a sentence for each gap. */
async function findHeldInTurn(client: KafkaClient, sources: HeldSources) {
  const { cluster, transactions } = sources
  const turns = getTopicTurns(client)
  const openTopics = transactions.filter(isOpen).flatMap(it => it.partitions.map(({ topic }) => topic))
  const topics = turns.choose(cluster.topics, openTopics)
  const result = await findHeldPartitions(client, { ...sources, cluster: { ...cluster, topics } })
  const unstableTopics = [...result.held, ...result.unnamed].map(it => it.topic)
  const uncheckedCount = turns.complete(cluster.topics, topics, unstableTopics)
  return { held: result.held, missing: describeGaps(result, uncheckedCount) }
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

// Lists transactions, and finds the partitions in which they hold back read_committed consumers.
//
// A partition is *blocked* if its last stable offset is below its end offset. Its *holder* is the producer whose open transaction started
// first. A *held* partition is a blocked one whose holder has been identified. Its transaction is *hanging* if no coordinator knows it and
// the producer stopped writing to the partition long ago, and *blocking* (`isBlocking`) if it has been idle or open long enough to report.
// Example: orders-0 ends at offset 120, and producer 7 has a transaction open since offset 100. Producer 7 holds orders-0, and a group
// that has committed offset 100 is *waiting* for it.
import { longestTransactionMs } from '../../../broker-core/client/admin/hanging-transactions.ts'
import {
  listTransactions,
  type ListedTransaction,
  abortHangingTransaction,
  describeProducers,
  describeProducersOn,
  type ActiveProducer,
  describeListedTransactions,
} from '../../../broker-core/client/admin/transactions.ts'
import { pause } from '../../../broker-core/client/cancel.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { type ClusterMetadata, isElsewhere } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { isUnsupported } from '../../../broker-core/client/unsupported-api.ts'
import type { TransactionList, HeldPartition, TransactionRow } from '../../contract/views/transactions.ts'
import { reasonOf, notFound } from '../../base/failures.ts'
import type { SampledGroup } from '../../sampling/polling/probe.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { listOffsets, type OffsetAnswer } from '../../../broker-core/client/admin/offsets.ts'
import { type AnswerBatch, isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { batchIsControl } from '../../../broker-core/kafka/records/batch-header.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { oncePer } from '../../base/once.ts'
import { formatList } from '../../shared/text/lists.ts'
import { plural } from '../../shared/text/numbers.ts'
import { TopicTurns } from './topic-turns.ts'
import { isBlocking } from './blocking.ts'
import { ProducerActivityTracker } from './producer-activity.ts'
import { BudgetExhausted } from '../../records/reading/background-reads.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'

async function describeRows(
  client: KafkaClient,
  listedTransactions: readonly ListedTransaction[],
  options: RetryOptions,
): Promise<readonly TransactionRow[]> {
  const descriptionsById = await describeListedTransactions(client, listedTransactions, options)
  return listedTransactions.map(transaction => {
    const description = descriptionsById.get(transaction.transactionalId)
    if (description === undefined) return undescribedRow(transaction)
    const { startTimestampMs, ...details } = description
    return { ...details, coordinatorId: transaction.coordinatorId, startedAtMs: startTimestampMs < 0 ? null : startTimestampMs }
  })
}

const undescribedRow = (transaction: ListedTransaction): TransactionRow => ({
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

interface PartitionEnds {
  readonly topic: string
  readonly partition: number
  readonly lastStableOffset: number
  readonly endOffset: number
}

/** A blocked partition, and the producer whose open transaction blocks it. */
interface Holder {
  readonly ends: PartitionEnds
  readonly producer: ActiveProducer
}

export interface HeldPartitions {
  readonly held: readonly HeldPartition[]
  /** How many partitions were skipped because of the limit. */
  readonly leftOut: number
  /** Blocked partitions whose producer is unknown, because the leader rejected the request or the transaction has just ended. */
  readonly unnamed: readonly PartitionEnds[]
  /** The topic of each partition whose offsets or producers could not be read. */
  readonly unreadable: readonly string[]
}

/** Finds the partitions in which an open transaction blocks read_committed consumers. */
export async function findHeldPartitions(client: KafkaClient, sources: HeldSources): Promise<HeldPartitions> {
  const { signal, cluster, nowMs } = sources
  const options = { signal, timeoutMs: requestTimeoutMs }
  const { blocked: blockedPartitions, failed: failedPartitions } = await findBlockedPartitions(client, cluster, signal)
  const { holders, unreadablePartitions } = await findHolders(
    client,
    blockedPartitions.slice(0, checkedPartitionsMax),
    cluster,
    signal,
  )
  const unreadableTopics = [...failedPartitions, ...unreadablePartitions].map(it => it.topic)
  const findListedTransactions = indexByProducer(sources.transactions)
  // Query the coordinators after the leaders. Otherwise, a transaction that began in between would look unknown to them.
  const holdersWithoutTransaction = holders.filter(it => findOwningTransaction(it, findListedTransactions(it)) === undefined)
  const producerIdsToLookUp = [...new Set(holdersWithoutTransaction.map(it => it.producer.producerId))]
  const lookedUpTransactions = await fetchRowsOfProducers(client, producerIdsToLookUp, options).catch((error: unknown) =>
    isUnsupported(error) ? undefined : Promise.reject(error),
  )
  // Kafka 2.8 names the producers, but not their transactions, so all of them would seem to be hanging.
  if (lookedUpTransactions === undefined)
    return { held: [], leftOut: 0, unnamed: blockedPartitions, unreadable: blockedPartitions.map(it => it.topic) }
  const findTransactions = indexByProducer([...sources.transactions, ...lookedUpTransactions])
  const lastWrites = await findLastWrites(client, holders, findTransactions, sources)
  const commits = indexCommits(sources.groups, holders)
  const held = await mapConcurrently(holders, concurrency, async holder => ({
    ...describeHolder(holder, findTransactions(holder), nowMs(), lastWrites.get(holder.producer.producerId)),
    waitingGroups: await findWaitingGroups(client, holder.ends, commits.get(toPartitionName(holder.ends)) ?? [], signal),
  }))
  const partitionsWithHolder = new Set(holders.map(it => it.ends))
  const leftOut = Math.max(0, blockedPartitions.length - checkedPartitionsMax)
  return { held, leftOut, unnamed: blockedPartitions.filter(it => !partitionsWithHolder.has(it)), unreadable: unreadableTopics }
}

const toPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

type FindTransactions = (holder: Holder) => readonly TransactionRow[]

function indexByProducer(transactions: readonly TransactionRow[]): FindTransactions {
  const byProducer = groupedBy(transactions, it => it.producerId)
  return ({ producer }) => byProducer.get(producer.producerId) ?? []
}

interface GroupCommit {
  readonly group: string
  readonly offset: number
}

/** The committed offsets in the blocked partitions, by partition name. */
function indexCommits(groups: readonly SampledGroup[], holders: readonly Holder[]): ReadonlyMap<string, readonly GroupCommit[]> {
  const topics = new Set(holders.map(it => it.ends.topic))
  const commits = new Map(holders.map(it => [toPartitionName(it.ends), [] as GroupCommit[]]))
  for (const { group, committed } of groups.filter(it => it.topics.some(topic => topics.has(topic))))
    for (const it of committed) if (topics.has(it.topic)) commits.get(toPartitionName(it))?.push({ group, offset: it.offset })
  return commits
}

/** There is one tracker per client, so that all callers that poll through that client report the same activity. */
const activityTrackers = new WeakMap<KafkaClient, ProducerActivityTracker>()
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
  const activityTracker = activityTrackers.get(client) ?? new ProducerActivityTracker()
  activityTrackers.set(client, activityTracker)
  activityTracker.prune(nowMs())
  const lastWrites = new Map<number, number>()
  /** Updates the tracker and `lastWrites`. Returns true if the producer's sequence has not changed since the previous poll. */
  const recordActivity = ({ ends, producer }: Holder) => {
    const { activeAtMs, isIdle } = activityTracker.observe(ends, producer, nowMs())
    lastWrites.set(producer.producerId, Math.max(activeAtMs, lastWrites.get(producer.producerId) ?? 0))
    return isIdle
  }
  const possiblyActiveHolders: Holder[] = []
  for (const holder of holders) {
    const isIdle = recordActivity(holder)
    if (!isIdle) possiblyActiveHolders.push(holder)
  }
  const isBlockingIfActiveAt = (holder: Holder, activeAtMs?: number) =>
    describeHolder(holder, findTransactions(holder), nowMs(), activeAtMs).isBlocking
  const blocksOnlyIfIdle = (holder: Holder) =>
    isBlockingIfActiveAt(holder, lastWrites.get(holder.producer.producerId)) && !isBlockingIfActiveAt(holder, nowMs())
  const partitionsToRecheck = possiblyActiveHolders.filter(blocksOnlyIfIdle).map(it => it.ends)
  if (partitionsToRecheck.length === 0) return lastWrites
  await pause(client.env.timers, recheckAfterMs, signal)
  for (const holder of (await findHolders(client, partitionsToRecheck, cluster, signal)).holders) recordActivity(holder)
  return lastWrites
}

/**
 * Finds the holder of each blocked partition, with one DescribeProducers request per leader. An unresponsive leader must not hide the
 * results of the others.
 */
async function findHolders(
  client: KafkaClient,
  blockedPartitions: readonly PartitionEnds[],
  { topics }: ClusterMetadata,
  signal: AbortSignal,
): Promise<{ readonly holders: readonly Holder[]; readonly unreadablePartitions: readonly PartitionEnds[] }> {
  const unreadablePartitions: PartitionEnds[] = []
  const findLeader = ({ topic, partition }: PartitionEnds) => topics.get(topic)?.partitions[partition]?.leaderId ?? -1
  const leaders = [...new Set(blockedPartitions.map(findLeader))].filter(nodeId => nodeId >= 0)
  const responses = await mapConcurrently(leaders, concurrency, async nodeId => {
    const partitionsOfLeader = blockedPartitions.filter(it => findLeader(it) === nodeId)
    const options = { signal, timeoutMs: requestTimeoutMs }
    const response = await describeProducersOn(client, nodeId, partitionsOfLeader, options).catch(() => [])
    signal.throwIfAborted()
    const producers = new Map(response.map(it => [partitionName(it.topic, it.partition), it.producers]))
    return partitionsOfLeader.flatMap(ends => {
      if (!producers.has(toPartitionName(ends))) unreadablePartitions.push(ends)
      const producer = firstOpen(producers.get(toPartitionName(ends)) ?? [])
      return producer === undefined ? [] : [{ ends, producer }]
    })
  })
  return { holders: responses.flat(), unreadablePartitions }
}

async function findBlockedPartitions(
  client: KafkaClient,
  { topics }: ClusterMetadata,
  signal: AbortSignal,
): Promise<{ readonly blocked: readonly PartitionEnds[]; readonly failed: readonly TopicPartition[] }> {
  const queries = [...topics].flatMap(([topic, { partitions }]) =>
    partitions.filter(it => !isElsewhere(it)).map(({ partition }) => ({ topic, partition, at: 'latest' }) as const),
  )
  const options = { signal, timeoutMs: requestTimeoutMs }
  // End offsets come first. Otherwise, a transaction that ends in between would look as if it held something back.
  const endOffsets = await listOffsets(client, queries, { ...options, isolation: 'read_uncommitted' })
  const stableOffsets = await listOffsets(client, queries, { ...options, isolation: 'read_committed' })
  const blockedPartitions = endOffsets.flatMap(({ topic, partition, offset: endOffset }, index) => {
    const lastStableOffset = stableOffsets[index]?.offset ?? -1
    return lastStableOffset >= 0 && lastStableOffset < endOffset ? { topic, partition, lastStableOffset, endOffset } : []
  })
  // A topic that has been deleted since the last poll blocks nobody.
  const hasFailed = (it: OffsetAnswer | undefined) => it?.error !== 'NONE' && it?.error !== 'UNKNOWN_TOPIC_OR_PARTITION'
  return {
    blocked: blockedPartitions,
    failed: endOffsets.filter((it, index) => hasFailed(it) || hasFailed(stableOffsets[index])),
  }
}

/**
 * Returns the producer whose open transaction started first, which determines the last stable offset. Undefined if all have ended in the
 * meantime.
 */
export function firstOpen(producers: readonly ActiveProducer[]): ActiveProducer | undefined {
  const openProducers = producers.filter(it => it.transactionStartOffset >= 0)
  return openProducers.sort((a, b) => a.transactionStartOffset - b.transactionStartOffset)[0]
}

/** Returns the producer's transaction that includes the blocked partition. */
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
    isBlocking: isBlocking(transaction, transaction === undefined ? lastTimestampMs : lastActiveAtMs, nowMs),
  }
}

/** A group with more lag than this is assumed to have real records left, not just markers. */
const markerLagMax = 50
const readBytesMax = 65_536

/**
 * The groups that have read everything before an open transaction. Some clients commit the offset after their last record, and
 * leave out the markers and aborted records that follow it.
 */
async function findWaitingGroups(
  client: KafkaClient,
  ends: PartitionEnds,
  commits: readonly GroupCommit[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { lastStableOffset } = ends
  const nearbyCommits = commits.filter(({ offset }) => offset >= lastStableOffset - markerLagMax && offset <= lastStableOffset)
  const lowestCommit = nearbyCommits.reduce((least, it) => Math.min(least, it.offset), Infinity)
  const endOfRecords =
    lowestCommit < lastStableOffset ? await findEndOfRecords(client, ends, lowestCommit, signal) : lastStableOffset
  return nearbyCommits.filter(it => it.offset >= endOfRecords).map(it => it.group)
}

/** The offset after the last record that read_committed consumers can get, or `from` if there is no such record after it. */
async function findEndOfRecords(client: KafkaClient, ends: PartitionEnds, from: number, signal: AbortSignal): Promise<number> {
  const { topic, partition, lastStableOffset } = ends
  const { batches, nextOffset } = await readCommitted(client, { topic, partition, offset: from }, lastStableOffset, signal)
  if (nextOffset < lastStableOffset) return lastStableOffset
  const lastBatchWithRecords = batches.findLast(hasRecords)
  return lastBatchWithRecords === undefined ? from : lastBatchWithRecords.lastOffset + 1
}

/**
 * Reads batches until it reaches `end`, has read `readBytesMax`, or has used up the client's budget for background reads. It may take
 * several reads, because a cached response can end earlier than a new one would.
 */
async function readCommitted(
  client: KafkaClient,
  from: TopicPartition & { readonly offset: number },
  end: number,
  signal: AbortSignal,
) {
  const reader = new TopicReader(client, { topic: from.topic, isolation: 'read-committed' })
  const batches: AnswerBatch[] = []
  let nextOffset = from.offset
  try {
    for (let bytes = 0; nextOffset < end && bytes < readBytesMax; ) {
      const response = await reader.readBatches(from.partition, nextOffset, { bytesMax: readBytesMax, signal })
      if (response.nextOffset === nextOffset) break
      batches.push(...response.batches)
      nextOffset = response.nextOffset
      bytes += response.bytes
    }
  } catch (error) {
    if (!(error instanceof BudgetExhausted)) throw error
  }
  return { batches, nextOffset }
}

/** Whether a read_committed consumer would get anything from the batch. A damaged batch is assumed to have records. */
const hasRecords = (batch: AnswerBatch): boolean =>
  isDamaged(batch) || (!batchIsControl(batch.bytes, 0) && batch.outcome !== 'aborted')

/**
 * Returns false if only markers and aborted records lie between the offset and `end`, and undefined if `readBytesMax` is not enough to decide.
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
  const transactions = [...describedRows, ...listedTransactions.slice(describedMax).map(undescribedRow)]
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
  const {
    held,
    leftOut,
    unnamed,
    unreadable: unreadableTopics,
  } = await findHeldPartitions(client, { ...sources, cluster: { ...cluster, topics } })
  const blockedTopics = [...held, ...unnamed].map(it => it.topic)
  const uncheckedCount = turns.complete(cluster.topics, topics, blockedTopics)
  const missing: string[] = []
  if (leftOut > 0) missing.push(`Open transactions are blocking ${leftOut} more partitions, which were not examined`)
  if (unreadableTopics.length > 0)
    missing.push(
      `${plural(unreadableTopics.length, 'partition')} of ${formatList([...new Set(unreadableTopics)])} could not be checked`,
    )
  if (uncheckedCount > 0) missing.push(`Not checked for hanging transactions yet: ${plural(uncheckedCount, 'partition')}`)
  return { held, missing }
}

const isOpen = ({ state }: ListedTransaction): boolean => state === 'Ongoing' || state.startsWith('Prepare')

const openFirst = (a: ListedTransaction, b: ListedTransaction): number => Number(isOpen(b)) - Number(isOpen(a))

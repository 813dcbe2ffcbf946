// Lists transactions, and finds the partitions that they hold: those whose last stable offset is below the end offset.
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
  listed: readonly ListedTransaction[],
  options: RetryOptions,
): Promise<readonly TransactionRow[]> {
  const described = await describeListedTransactions(client, listed, options)
  return listed.map(one => {
    const found = described.get(one.transactionalId)
    if (found === undefined) return undescribedRow(one)
    const { startTimestampMs, ...rest } = found
    return { ...rest, coordinatorId: one.coordinatorId, startedAtMs: startTimestampMs < 0 ? null : startTimestampMs }
  })
}

const undescribedRow = (listed: ListedTransaction): TransactionRow => ({
  ...listed,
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
  const { blocked, failed } = await findBlockedPartitions(client, cluster, signal)
  const { holders, unreadablePartitions } = await findHolders(client, blocked.slice(0, checkedPartitionsMax), cluster, signal)
  const unreadable = [...failed, ...unreadablePartitions].map(it => it.topic)
  const findListed = indexByProducer(sources.transactions)
  // Query the coordinators after the leaders. Otherwise, a transaction that began in between would look unknown to them.
  const unknown = holders.filter(it => findOwner(it, findListed(it)) === undefined)
  const unknownIds = [...new Set(unknown.map(it => it.producer.producerId))]
  const named = await fetchRowsOfProducers(client, unknownIds, options).catch((error: unknown) =>
    isUnsupported(error) ? undefined : Promise.reject(error),
  )
  // Kafka 2.8 names the producers, but not their transactions, so all of them would seem to be hanging.
  if (named === undefined) return { held: [], leftOut: 0, unnamed: blocked, unreadable: blocked.map(it => it.topic) }
  const findTransactions = indexByProducer([...sources.transactions, ...named])
  const lastWrites = await findLastWrites(client, holders, findTransactions, sources)
  const commits = indexCommits(sources.groups, holders)
  const held = await mapConcurrently(holders, concurrency, async holder => ({
    ...describeHolder(holder, findTransactions(holder), nowMs(), lastWrites.get(holder.producer.producerId)),
    waitingGroups: await findWaitingGroups(client, holder.ends, commits.get(toPartitionName(holder.ends)) ?? [], signal),
  }))
  const explained = new Set(holders.map(it => it.ends))
  const leftOut = Math.max(0, blocked.length - checkedPartitionsMax)
  return { held, leftOut, unnamed: blocked.filter(it => !explained.has(it)), unreadable }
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

/** All callers that poll through one client share what it has seen, so that they agree. */
const activities = new WeakMap<KafkaClient, ProducerActivityTracker>()
const recheckAfterMs = 1_000

/** Returns when each producer last wrote. A producer that counts as blocking only because it seems idle is polled a second time. */
async function findLastWrites(
  client: KafkaClient,
  holders: readonly Holder[],
  findTransactions: FindTransactions,
  { cluster, nowMs, signal }: HeldSources,
): Promise<ReadonlyMap<number, number>> {
  const activity = activities.get(client) ?? new ProducerActivityTracker()
  activities.set(client, activity)
  activity.prune(nowMs())
  const lastWrites = new Map<number, number>()
  const observe = ({ ends, producer }: Holder) => {
    const { activeAtMs, isIdle } = activity.observe(ends, producer, nowMs())
    lastWrites.set(producer.producerId, Math.max(activeAtMs, lastWrites.get(producer.producerId) ?? 0))
    return isIdle
  }
  const maybeActive: Holder[] = []
  for (const holder of holders) {
    const isIdle = observe(holder)
    if (!isIdle) maybeActive.push(holder)
  }
  const blocks = (holder: Holder, activeAtMs?: number) =>
    describeHolder(holder, findTransactions(holder), nowMs(), activeAtMs).isBlocking
  const blocksOnlyIfIdle = (holder: Holder) =>
    blocks(holder, lastWrites.get(holder.producer.producerId)) && !blocks(holder, nowMs())
  const doubtful = maybeActive.filter(blocksOnlyIfIdle).map(it => it.ends)
  if (doubtful.length === 0) return lastWrites
  await pause(client.env.timers, recheckAfterMs, signal)
  for (const holder of (await findHolders(client, doubtful, cluster, signal)).holders) observe(holder)
  return lastWrites
}

/** Sends one request per leader. An unresponsive leader must not hide the results of the others. */
async function findHolders(
  client: KafkaClient,
  blocked: readonly PartitionEnds[],
  { topics }: ClusterMetadata,
  signal: AbortSignal,
): Promise<{ readonly holders: readonly Holder[]; readonly unreadablePartitions: readonly PartitionEnds[] }> {
  const unreadablePartitions: PartitionEnds[] = []
  const findLeader = ({ topic, partition }: PartitionEnds) => topics.get(topic)?.partitions[partition]?.leaderId ?? -1
  const leaders = [...new Set(blocked.map(findLeader))].filter(nodeId => nodeId >= 0)
  const responses = await mapConcurrently(leaders, concurrency, async nodeId => {
    const led = blocked.filter(it => findLeader(it) === nodeId)
    const options = { signal, timeoutMs: requestTimeoutMs }
    const response = await describeProducersOn(client, nodeId, led, options).catch(() => [])
    signal.throwIfAborted()
    const producers = new Map(response.map(it => [partitionName(it.topic, it.partition), it.producers]))
    return led.flatMap(ends => {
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
  const ends = await listOffsets(client, queries, { ...options, isolation: 'read_uncommitted' })
  const stable = await listOffsets(client, queries, { ...options, isolation: 'read_committed' })
  const blocked = ends.flatMap(({ topic, partition, offset: endOffset }, index) => {
    const lastStableOffset = stable[index]?.offset ?? -1
    return lastStableOffset >= 0 && lastStableOffset < endOffset ? { topic, partition, lastStableOffset, endOffset } : []
  })
  // A topic that has been deleted since the last poll blocks nobody.
  const hasFailed = (it: OffsetAnswer | undefined) => it?.error !== 'NONE' && it?.error !== 'UNKNOWN_TOPIC_OR_PARTITION'
  return { blocked, failed: ends.filter((it, index) => hasFailed(it) || hasFailed(stable[index])) }
}

/** The transaction that started first holds back the last stable offset. Undefined if all have ended in the meantime. */
export function firstOpen(producers: readonly ActiveProducer[]): ActiveProducer | undefined {
  const open = producers.filter(it => it.transactionStartOffset >= 0)
  return open.sort((a, b) => a.transactionStartOffset - b.transactionStartOffset)[0]
}

/** Returns the producer's transaction that includes the blocked partition. */
function findOwner({ ends, producer }: Holder, transactions: readonly TransactionRow[]): TransactionRow | undefined {
  const isBlocked = ({ topic, partition }: TopicPartition) => topic === ends.topic && partition === ends.partition
  return transactions.find(it => it.producerId === producer.producerId && it.partitions.some(isBlocked))
}

/** Names the transaction to which a producer's open records belong, if any coordinator knows it. `activeAtMs` is its last write to any partition. */
export function describeHolder(
  holder: Holder,
  transactions: readonly TransactionRow[],
  nowMs: number,
  activeAtMs = holder.producer.lastTimestampMs,
): Omit<HeldPartition, 'waitingGroups'> {
  const { producerId, producerEpoch, lastTimestampMs } = holder.producer
  const owner = findOwner(holder, transactions)
  // A record's event time may be older than its transaction.
  const lastActiveAtMs = Math.max(owner?.startedAtMs ?? 0, activeAtMs)
  // A producer with a hanging transaction may have moved on to other partitions.
  const isQuiet = nowMs - lastTimestampMs > longestTransactionMs
  return {
    ...holder.ends,
    producerId,
    producerEpoch,
    lastWrittenAtMs: lastTimestampMs,
    lastActiveAtMs,
    transactionalId: owner?.transactionalId ?? null,
    idOfProducer: transactions.find(it => it.producerId === producerId)?.transactionalId ?? null,
    isHanging: owner === undefined && isQuiet,
    isBlocking: isBlocking(owner, owner === undefined ? lastTimestampMs : lastActiveAtMs, nowMs),
  }
}

/** A group with more lag than this is assumed to have real records left, not just markers. */
const markerLagMax = 50
const bytesMax = 65_536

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
  const near = commits.filter(({ offset }) => offset >= lastStableOffset - markerLagMax && offset <= lastStableOffset)
  const first = near.reduce((least, it) => Math.min(least, it.offset), Infinity)
  const allReadFrom = first < lastStableOffset ? await findEndOfRecords(client, ends, first, signal) : lastStableOffset
  return near.filter(it => it.offset >= allReadFrom).map(it => it.group)
}

/** The offset after the last record that read_committed consumers can get, or `from` if there is no such record after it. */
async function findEndOfRecords(client: KafkaClient, ends: PartitionEnds, from: number, signal: AbortSignal): Promise<number> {
  const { topic, partition, lastStableOffset } = ends
  const { batches, nextOffset } = await readCommitted(client, { topic, partition, offset: from }, lastStableOffset, signal)
  if (nextOffset < lastStableOffset) return lastStableOffset
  const last = batches.findLast(hasRecords)
  return last === undefined ? from : last.lastOffset + 1
}

/** Reads up to `end`, `bytesMax` or the end of the client's budget. A cached response may end earlier than a new one would. */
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
    for (let bytes = 0; nextOffset < end && bytes < bytesMax; ) {
      const read = await reader.readBatches(from.partition, nextOffset, { bytesMax, signal })
      if (read.nextOffset === nextOffset) break
      batches.push(...read.batches)
      nextOffset = read.nextOffset
      bytes += read.bytes
    }
  } catch (error) {
    if (!(error instanceof BudgetExhausted)) throw error
  }
  return { batches, nextOffset }
}

const hasRecords = (batch: AnswerBatch): boolean =>
  isDamaged(batch) || (!batchIsControl(batch.bytes, 0) && batch.outcome !== 'aborted')

/**
 * Returns false if only markers and aborted records lie between the offset and `end`, and undefined if `bytesMax` is not enough to decide.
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
  const found = producers.find(it => it.transactionStartOffset === startOffset)
  if (found === undefined) throw notFound(`no open transaction starts at offset ${startOffset} in ${topic}-${partition}`)
  await abortHangingTransaction(client, { topic, partition }, found, { signal })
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
  const listed = (await listTransactions(client, options)).toSorted(openFirst)
  const described = await describeRows(client, listed.slice(0, describedMax), options)
  const transactions = [...described, ...listed.slice(describedMax).map(undescribedRow)]
  const { held, missing } = await findHeldInTurn(client, { ...sources, transactions }).catch((error: unknown) => {
    signal.throwIfAborted()
    return { held: [], missing: [`The last stable offsets could not be read: ${reasonOf(error)}`] }
  })
  const undescribed = listed.slice(describedMax).filter(isOpen).length
  if (undescribed > 0) missing.push(`The details of ${plural(undescribed, 'open transaction')} were not read`)
  return { asOfMs: nowMs(), transactions, held, missing }
}

const getTopicTurns = oncePer<KafkaClient, TopicTurns>(() => new TopicTurns())

/** Checks the topics whose turn it is, and says what is still unchecked. */
async function findHeldInTurn(client: KafkaClient, sources: HeldSources) {
  const { cluster, transactions } = sources
  const turns = getTopicTurns(client)
  const open = transactions.filter(isOpen).flatMap(it => it.partitions.map(({ topic }) => topic))
  const topics = turns.choose(cluster.topics, open)
  const { held, leftOut, unnamed, unreadable } = await findHeldPartitions(client, { ...sources, cluster: { ...cluster, topics } })
  const blocked = [...held, ...unnamed].map(it => it.topic)
  const unchecked = turns.complete(cluster.topics, topics, blocked)
  const missing: string[] = []
  if (leftOut > 0) missing.push(`Open transactions are blocking ${leftOut} more partitions, which were not examined`)
  if (unreadable.length > 0)
    missing.push(`${plural(unreadable.length, 'partition')} of ${formatList([...new Set(unreadable)])} could not be checked`)
  if (unchecked > 0) missing.push(`Not checked for hanging transactions yet: ${plural(unchecked, 'partition')}`)
  return { held, missing }
}

const isOpen = ({ state }: ListedTransaction): boolean => state === 'Ongoing' || state.startsWith('Prepare')

const openFirst = (a: ListedTransaction, b: ListedTransaction): number => Number(isOpen(b)) - Number(isOpen(a))

// Builds the Fetch response for one partition. The *reader* is the consumer or follower that sent the request. An *entry* is one
// partition of the fetch: its `target` is what the reader requested, and its other fields are what the fetch session last
// returned. `directory` looks up this broker's replicas and metadata; it is not a directory on disk. A fetch that waits for
// `min_bytes` reads its partitions more than once. Ids such as FETCH-01 refer to docs/rules.

import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Records, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { batchCompression } from '../../../kafka/records/batch-header.ts'
import { batchStarts } from '../../../kafka/records/batch-iterator.ts'
import { replyMemory } from '../../../kafka/wire/inbound-memory.ts'
import type { Partition } from '../../replication/partition.ts'
import type { CatchUpLimit } from '../../replication/ports.ts'
import type { Access } from '../access.ts'
import { findReplica, leaderHint, noLeaderHint, type PartitionDirectory } from '../partition-access.ts'
import type { FetchEntry, FetchTarget } from './session-partitions.ts'
import { preferredReplica } from './preferred-replica.ts'

export type FetchPartitionResponse = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]
type AbortedTransactions = FetchPartitionResponse['abortedTransactions']

/** The consumer or follower that sent a Fetch, and the rules that apply to it. */
export interface FetchReader {
  /** The request identifies topics by id instead of by name. */
  readonly byId: boolean
  readonly version: number
  /** -1: a consumer. */
  readonly replicaId: number
  /** KIP-903; -1 unknown. */
  readonly replicaEpoch: number
  /** The isolation level is read_committed (TXN-31). */
  readonly readCommitted: boolean
  /** False when a waiting fetch reads again. A follower's position is recorded only on the first read (REPL-01). */
  isFirstRead: boolean
  /** Monotonic time of the fetch's arrival. */
  readonly nowMs: number
  /** The consumer's rack. Empty when it names none, or when this broker does not select replicas for its readers (FF-01). */
  readonly rack: string
  /** FF-04: consumers read from this follower, so it must learn of a new high watermark at once (KAFKA-9731). */
  readonly wantsWatermark: boolean
  /** LEAD-12: the replication throttle for followers, if one is set. */
  readonly limit: CatchUpLimit | undefined
  /** Undefined where everybody may read everything. */
  readonly access: Access | undefined
}

/** What one partition may still add to a response. */
interface ReadBudget {
  readonly maxBytes: number
  readonly atLeastOneBatch: boolean
  /** LEAD-12: how many bytes the replication throttle still allows. */
  readonly limitedBytes: number
}

export interface PartitionRead {
  readonly entry: FetchEntry
  readonly response: FetchPartitionResponse
  readonly sizeBytes: number
  /** FETCH-04: the bytes that count for `min_bytes`. More than `sizeBytes` when the next batch exists but does not fit. */
  readonly availableBytes: number
  /** FETCH-04: the read reached the end of an older segment, where no more data will arrive. */
  readonly endsAtSegment: boolean
}

const noRecords: Records = { chunks: [], sizeBytes: 0 }
const noneAborted: AbortedTransactions = []
const noDivergence = { epoch: -1, endOffset: -1 }
const noSnapshot = { endOffset: -1, epoch: -1 }
/** KIP-392: from this version on a consumer may read from a follower. */
const followerReadSince = 11
/** FETCH-08: from this version on, an error response names the current leader (KIP-951). */
const leaderSince = 16
/** FETCH-11: clients that use an older Fetch version cannot decompress zstd (KIP-110). */
const zstdSince = 10

/** Validates the fetch of one partition (FETCH-01, FETCH-02, FETCH-06, FETCH-07), and reads as much as `budget` allows. */
export function readForFetch(
  directory: PartitionDirectory,
  reader: FetchReader,
  entry: FetchEntry,
  budget: ReadBudget,
): PartitionRead {
  const { target } = entry
  if (!mayFetch(directory, reader, target)) return buildErrorRead(directory, reader, entry, 'TOPIC_AUTHORIZATION_FAILED')
  const replica = findReplica(directory, target)
  if (typeof replica === 'string') return buildErrorRead(directory, reader, entry, refineError(directory, entry, replica))
  const refusal = replica.accessRefusal(target.currentLeaderEpoch, mayReadAtFollower(reader))
  if (refusal !== undefined) return buildErrorRead(directory, reader, entry, refusal)
  const isFollower = reader.replicaId >= 0
  if (isFollower && !replica.isReplica(reader.replicaId))
    return buildErrorRead(directory, reader, entry, 'UNKNOWN_TOPIC_OR_PARTITION')
  const divergingEpoch = findDivergence(replica, target.fetchOffset, target.lastFetchedEpoch)
  if (divergingEpoch !== undefined) return withoutRecords(entry, { ...buildResponse(replica, entry), divergingEpoch })
  const { logStartOffset, logEndOffset } = replica.log
  if (target.fetchOffset < logStartOffset || target.fetchOffset > logEndOffset) {
    // After the reset of a test cluster, a running consumer continues at the new log start instead of getting an error.
    const isConsumerBelowStart = !isFollower && target.fetchOffset >= 0 && target.fetchOffset < logStartOffset
    const skipsToStart = isConsumerBelowStart && directory.replicas.continued.explainsStart(replica, logStartOffset)
    if (!skipsToStart) return buildErrorRead(directory, reader, entry, 'OFFSET_OUT_OF_RANGE')
    entry.target = { ...target, fetchOffset: logStartOffset }
    return readForFetch(directory, reader, entry, budget)
  }
  if (isFollower && reader.isFirstRead) recordFollowerFetch(replica, reader, target)
  const preferredReadReplica = findPreferredReplica(directory, replica, reader, target)
  if (preferredReadReplica !== undefined) return withoutRecords(entry, { ...buildResponse(replica, entry), preferredReadReplica })
  return readRecords(directory, replica, reader, entry, isLimited(replica, reader) ? applyThrottle(budget) : budget)
}

/** FETCH-08: a session remembers the name behind a topic id, so it can tell a deleted topic from a recreated one. */
function refineError(directory: PartitionDirectory, { topicName }: FetchEntry, error: KafkaErrorName): KafkaErrorName {
  if (error !== 'UNKNOWN_TOPIC_ID' || topicName === undefined) return error
  return directory.image().topicsByName.has(topicName) ? 'INCONSISTENT_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION'
}

/** SEC-13: followers need the permission of brokers, consumers one for each topic. */
function mayFetch(directory: PartitionDirectory, { access, replicaId }: FetchReader, target: FetchTarget): boolean {
  if (access === undefined) return true
  if (replicaId >= 0) return access.may(aclOperation.clusterAction, aclResource.cluster, clusterName)
  const topic = target.byId ? directory.image().topicsById.get(target.topicId)?.name : target.topic
  return topic === undefined || access.may(aclOperation.read, aclResource.topic, topic)
}

/** FF-01: returns the follower in the consumer's rack that it should fetch from instead (KIP-392). Only the leader redirects. */
function findPreferredReplica(
  directory: PartitionDirectory,
  replica: Partition,
  reader: FetchReader,
  target: FetchTarget,
): number | undefined {
  if (reader.rack === '' || !replica.isLeader) return undefined
  const { brokers } = directory.image()
  const findRack = (brokerId: number) => brokers.get(brokerId)?.rack ?? null
  const followers = [...replica.followers()].map(({ brokerId, logStartOffset, logEndOffset }) => ({
    brokerId,
    rack: findRack(brokerId),
    isInSync: replica.isr.includes(brokerId) && brokers.get(brokerId)?.fenced === false,
    logStartOffset,
    logEndOffset,
  }))
  const client = { rack: reader.rack, fetchOffset: target.fetchOffset }
  return preferredReplica(client, { rack: findRack(replica.assignment.leader) }, followers)
}

/** Whether there is nothing new in this partition for an incremental fetch. */
export function isQuiet(directory: PartitionDirectory, replica: Partition, reader: FetchReader, entry: FetchEntry): boolean {
  const { target } = entry
  if (entry.hadError || !mayFetch(directory, reader, target)) return false
  const { log } = replica
  const isFollower = reader.replicaId >= 0
  const isUnchanged =
    target.fetchOffset === log.logEndOffset &&
    entry.highWatermark === log.highWatermark &&
    entry.logStartOffset === log.logStartOffset &&
    entry.lastStableOffset === log.lastStableOffset
  if (!isUnchanged || replica.accessRefusal(target.currentLeaderEpoch, mayReadAtFollower(reader)) !== undefined) return false
  // FF-01: a consumer that waits at the end of a quiet partition must also learn of a better replica.
  if (!isFollower) return findPreferredReplica(directory, replica, reader, target) === undefined
  // `followerIsStillThere` records the time of the follower's fetch. It returns false if the follower needs a full read.
  return !reader.isFirstRead || replica.followerIsStillThere(reader.replicaId, target, reader)
}

/** LEAD-12: whether sending this replica to `reader` counts for the throttle. */
export function isLimited(replica: Partition, { limit, replicaId }: FetchReader): boolean {
  return limit?.covers(replica.topic, replica.partition) === true && !replica.isr.includes(replicaId)
}

/** Allows one whole batch as long as any budget is left. Otherwise a throttle rate below the batch size would stop replication. */
const applyThrottle = ({ maxBytes, limitedBytes }: ReadBudget): ReadBudget => ({
  maxBytes: Math.min(maxBytes, limitedBytes),
  atLeastOneBatch: maxBytes > 0 && limitedBytes > 0,
  limitedBytes,
})

/** The offset up to which `reader` may read this replica (FETCH-01). */
export function readableEnd(replica: Partition, reader: FetchReader): number {
  if (reader.replicaId >= 0) return replica.log.logEndOffset
  return reader.readCommitted ? replica.log.lastStableOffset : replica.log.highWatermark
}

/** Any negative replica id counts as a consumer, including the -2 of Kafka's replica verification tool. */
const mayReadAtFollower = (reader: FetchReader) => reader.replicaId < 0 && reader.version >= followerReadSince

function recordFollowerFetch(replica: Partition, reader: FetchReader, target: FetchTarget): void {
  replica.followerFetched(reader.replicaId, {
    fetchOffset: target.fetchOffset,
    logStartOffset: target.logStartOffset,
    leaderLogEndOffset: replica.log.logEndOffset,
    brokerEpoch: reader.replicaEpoch,
    nowMs: reader.nowMs,
  })
}

function readRecords(
  directory: PartitionDirectory,
  replica: Partition,
  reader: FetchReader,
  entry: FetchEntry,
  { maxBytes, atLeastOneBatch }: ReadBudget,
): PartitionRead {
  const { target } = entry
  const belowOffset = readableEnd(replica, reader)
  const hasData = target.fetchOffset < belowOffset && (maxBytes > 0 || atLeastOneBatch)
  if (!hasData) return withoutRecords(entry, buildResponse(replica, entry, reader.readCommitted ? noneAborted : null))
  const limitBytes = Math.min(maxBytes, target.maxBytes)
  const read = replica.read({
    fromOffset: target.fetchOffset,
    belowOffset,
    maxBytes: limitBytes,
    atLeastOneBatch,
    allocate: replyMemory,
  })
  if (read === undefined) return buildErrorRead(directory, reader, entry, 'KAFKA_STORAGE_ERROR')
  if (reader.version < zstdSince && read.chunks.some(holdsZstd)) {
    return buildErrorRead(directory, reader, entry, 'UNSUPPORTED_COMPRESSION_TYPE')
  }
  const abortedTransactions = reader.readCommitted ? replica.abortedTransactions(target.fetchOffset, read.nextOffset) : null
  if (abortedTransactions === undefined) return buildErrorRead(directory, reader, entry, 'KAFKA_STORAGE_ERROR')
  const records = { chunks: read.chunks, sizeBytes: read.sizeBytes }
  return {
    entry,
    response: buildResponse(replica, entry, abortedTransactions, records),
    sizeBytes: read.sizeBytes,
    availableBytes: read.nextOffset < belowOffset ? Math.max(limitBytes, read.sizeBytes) : read.sizeBytes,
    endsAtSegment: read.endsAtSegment === true,
  }
}

function holdsZstd(chunk: Uint8Array): boolean {
  for (const position of batchStarts(chunk)) if (batchCompression(chunk, position) === 'zstd') return true
  return false
}

const withoutRecords = (entry: FetchEntry, response: FetchPartitionResponse): PartitionRead => ({
  entry,
  response,
  sizeBytes: 0,
  availableBytes: 0,
  endsAtSegment: false,
})

function buildResponse(
  replica: Partition,
  entry: FetchEntry,
  abortedTransactions: AbortedTransactions = null,
  records = noRecords,
): FetchPartitionResponse {
  const { highWatermark, lastStableOffset, logStartOffset } = replica.log
  return {
    partitionIndex: entry.target.partition,
    errorCode: 0,
    highWatermark,
    lastStableOffset,
    logStartOffset,
    divergingEpoch: noDivergence,
    currentLeader: noLeaderHint,
    snapshotId: noSnapshot,
    abortedTransactions,
    preferredReadReplica: -1,
    records,
  }
}

function buildErrorRead(
  directory: PartitionDirectory,
  reader: FetchReader,
  entry: FetchEntry,
  error: KafkaErrorName,
): PartitionRead {
  const namesLeader = error === 'NOT_LEADER_OR_FOLLOWER' || error === 'FENCED_LEADER_EPOCH'
  const response = {
    partitionIndex: entry.target.partition,
    errorCode: errorCode(error),
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    divergingEpoch: noDivergence,
    currentLeader: namesLeader && reader.version >= leaderSince ? leaderHint(directory, entry.target) : noLeaderHint,
    snapshotId: noSnapshot,
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: noRecords,
  }
  return withoutRecords(entry, response)
}

/** FETCH-07: the end of the history that the follower shares with this leader; undefined when it has not diverged. */
function findDivergence({ log }: Partition, fetchOffset: number, lastFetchedEpoch: number) {
  if (lastFetchedEpoch < 0) return undefined
  const end = log.endOffsetOfEpoch(lastFetchedEpoch)
  // The histories are the same if the leader knows the follower's last epoch, and that epoch reaches up to the fetch offset.
  const hasSameHistory = end.epoch === lastFetchedEpoch && end.endOffset >= fetchOffset
  return hasSameHistory ? undefined : end
}

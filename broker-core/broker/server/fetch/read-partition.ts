// Builds the Fetch response for one partition, for a consumer or a follower. `readForFetch` checks the permissions, the leadership
// and the fetch offset, and then reads the records. A fetch that waits for `min_bytes` reads its partitions more than once.
// Three parameters recur. `reader` is the consumer or follower that sent the request, and `replica` is this broker's copy of the partition.
// `entry` is the partition in the fetch session: `entry.target` is what was requested, and its other fields are what was last returned.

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
  /** The follower's broker id; negative for a consumer. */
  readonly replicaId: number
  /** The follower's broker epoch (KIP-903); -1 if it is unknown. */
  readonly replicaEpoch: number
  /** The isolation level is read_committed (TXN-31). */
  readonly readCommitted: boolean
  /** False when a waiting fetch reads again. A follower's position is recorded only on the first read (REPL-01). */
  isFirstRead: boolean
  /** Monotonic time of the fetch's arrival. */
  readonly nowMs: number
  /** The consumer's rack. Empty when it names none, or when this broker has no rack-aware replica selector (FF-01). */
  readonly rack: string
  /** FF-04: true for a follower that may serve consumers, and so must learn of a new high watermark at once (KAFKA-9731). */
  readonly wakesOnHighWatermark: boolean
  /** LEAD-12: the replication throttle for followers, if one is set. */
  readonly limit: CatchUpLimit | undefined
  /** The client's permissions; undefined if the broker has no authorizer. */
  readonly access: Access | undefined
}

/** What one partition may still add to a response. */
interface ReadBudget {
  readonly maxBytes: number
  /** If true, the first batch is returned even if it is larger than `maxBytes`. */
  readonly atLeastOneBatch: boolean
  /** LEAD-12: how many bytes the replication throttle still allows. */
  readonly throttleBudgetBytes: number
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
const followerReadSinceVersion = 11
/** FETCH-08: from this version on, an error response names the current leader (KIP-951). */
const leaderHintSinceVersion = 16
/** FETCH-11: clients that use an older Fetch version cannot decompress zstd (KIP-110). */
const zstdSinceVersion = 10

/** Any negative replica id means a consumer, including the -2 of Kafka's replica verification tool. */
const isFollower = (reader: FetchReader): boolean => reader.replicaId >= 0

const mayReadAtFollower = (reader: FetchReader): boolean => !isFollower(reader) && reader.version >= followerReadSinceVersion

/** Validates the fetch of one partition (FETCH-01, FETCH-02, FETCH-06, FETCH-07), and reads as much as `budget` allows. */
export function readForFetch(
  broker: PartitionDirectory,
  reader: FetchReader,
  entry: FetchEntry,
  budget: ReadBudget,
): PartitionRead {
  const { target } = entry
  const replicaOrError = findReadableReplica(broker, reader, entry)
  if (typeof replicaOrError === 'string') return buildErrorRead(broker, reader, entry, replicaOrError)
  const replica = replicaOrError
  const divergingEpoch = findDivergence(replica, target.fetchOffset, target.lastFetchedEpoch)
  if (divergingEpoch !== undefined) return withoutRecords(entry, { ...buildResponse(replica, entry), divergingEpoch })
  const { logStartOffset, logEndOffset } = replica.log
  if (target.fetchOffset < logStartOffset || target.fetchOffset > logEndOffset) {
    if (!isConsumerBehindReset(broker, replica, reader, target))
      return buildErrorRead(broker, reader, entry, 'OFFSET_OUT_OF_RANGE')
    // Move the fetch session's offset to the new log start, and read again from there.
    entry.target = { ...target, fetchOffset: logStartOffset }
    return readForFetch(broker, reader, entry, budget)
  }
  if (isFollower(reader) && reader.isFirstRead) recordFollowerFetch(replica, reader, target)
  const preferredReadReplica = findPreferredReplica(broker, replica, reader, target)
  if (preferredReadReplica !== undefined) return withoutRecords(entry, { ...buildResponse(replica, entry), preferredReadReplica })
  return readRecords(broker, replica, reader, entry, isThrottled(replica, reader) ? applyThrottle(budget) : budget)
}

/** Returns this broker's replica of the partition, or the error if the reader may not fetch from it. */
function findReadableReplica(broker: PartitionDirectory, reader: FetchReader, entry: FetchEntry): Partition | KafkaErrorName {
  const { target } = entry
  if (!mayFetch(broker, reader, target)) return 'TOPIC_AUTHORIZATION_FAILED'
  const replica = findReplica(broker, target)
  if (typeof replica === 'string') return refineError(broker, entry, replica)
  const leadershipError = findLeadershipError(replica, reader, target)
  if (leadershipError !== undefined) return leadershipError
  if (isFollower(reader) && !replica.isReplica(reader.replicaId)) return 'UNKNOWN_TOPIC_OR_PARTITION'
  return replica
}

/** Returns an error if the replica is offline, if the leader epoch is wrong, or if the request needs the leader and this is a follower. */
const findLeadershipError = (replica: Partition, reader: FetchReader, target: FetchTarget): KafkaErrorName | undefined =>
  replica.accessRefusal(target.currentLeaderEpoch, mayReadAtFollower(reader))

/**
 * Whether a consumer's offset is below the log start only because a test cluster was reset, which deletes all records. Such a consumer
 * continues at the new log start instead of getting an error.
 */
function isConsumerBehindReset(
  broker: PartitionDirectory,
  replica: Partition,
  reader: FetchReader,
  target: FetchTarget,
): boolean {
  const { logStartOffset } = replica.log
  const isBelowStart = target.fetchOffset >= 0 && target.fetchOffset < logStartOffset
  return !isFollower(reader) && isBelowStart && broker.replicas.continued.isStartCausedByReset(replica, logStartOffset)
}

/** FETCH-08: a session remembers the name behind a topic id, so it can tell a deleted topic from a recreated one. */
function refineError(broker: PartitionDirectory, { topicName }: FetchEntry, error: KafkaErrorName): KafkaErrorName {
  if (error !== 'UNKNOWN_TOPIC_ID' || topicName === undefined) return error
  return broker.image().topicsByName.has(topicName) ? 'INCONSISTENT_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION'
}

/** SEC-13: a follower needs CLUSTER_ACTION on the cluster, and a consumer needs READ on the topic. */
function mayFetch(broker: PartitionDirectory, reader: FetchReader, target: FetchTarget): boolean {
  const { access } = reader
  if (access === undefined) return true
  if (isFollower(reader)) return access.may(aclOperation.clusterAction, aclResource.cluster, clusterName)
  // An unknown topic id has no name to check. It passes here, and is reported as unknown afterwards.
  const topic = target.byId ? broker.image().topicsById.get(target.topicId)?.name : target.topic
  return topic === undefined || access.may(aclOperation.read, aclResource.topic, topic)
}

/** FF-01: returns the follower in the consumer's rack that it should fetch from instead (KIP-392). Only the leader redirects. */
function findPreferredReplica(
  broker: PartitionDirectory,
  replica: Partition,
  reader: FetchReader,
  target: FetchTarget,
): number | undefined {
  if (reader.rack === '' || !replica.isLeader) return undefined
  const { brokers } = broker.image()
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

/**
 * Whether an incremental fetch can skip this partition, because nothing has changed since the last response. If a follower's fetch is
 * skipped, this also records the time of that fetch.
 */
export function hasNothingNew(broker: PartitionDirectory, replica: Partition, reader: FetchReader, entry: FetchEntry): boolean {
  const { target } = entry
  if (entry.hadError || !mayFetch(broker, reader, target)) return false
  const { log } = replica
  const isUnchanged =
    target.fetchOffset === log.logEndOffset &&
    entry.highWatermark === log.highWatermark &&
    entry.logStartOffset === log.logStartOffset &&
    entry.lastStableOffset === log.lastStableOffset
  if (!isUnchanged || findLeadershipError(replica, reader, target) !== undefined) return false
  if (isFollower(reader)) return trySkipFollowerFetch(replica, reader, target)
  // FF-01: even without new records, a consumer must be told if it should fetch from another replica.
  return findPreferredReplica(broker, replica, reader, target) === undefined
}

/** The leader must record each fetch of a follower once, to keep it in the ISR. Returns false if that takes a full read. */
function trySkipFollowerFetch(replica: Partition, reader: FetchReader, target: FetchTarget): boolean {
  const isAlreadyRecorded = !reader.isFirstRead
  // Recording it without a read succeeds only for an in-sync follower that is still at the log end.
  return isAlreadyRecorded || replica.tryRecordIdleFetch(reader.replicaId, target, reader)
}

/** LEAD-12: the replication throttle applies to the configured partitions, and only to followers that are not in the ISR. */
export function isThrottled(replica: Partition, { limit, replicaId }: FetchReader): boolean {
  return limit?.covers(replica.topic, replica.partition) === true && !replica.isr.includes(replicaId)
}

/** Allows one whole batch as long as any budget is left. Otherwise a throttle rate below the batch size would stop replication. */
const applyThrottle = ({ maxBytes, throttleBudgetBytes }: ReadBudget): ReadBudget => ({
  maxBytes: Math.min(maxBytes, throttleBudgetBytes),
  atLeastOneBatch: maxBytes > 0 && throttleBudgetBytes > 0,
  throttleBudgetBytes,
})

/** The offset up to which `reader` may read this replica (FETCH-01). */
export function readableEnd(replica: Partition, reader: FetchReader): number {
  if (isFollower(reader)) return replica.log.logEndOffset
  return reader.readCommitted ? replica.log.lastStableOffset : replica.log.highWatermark
}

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
  broker: PartitionDirectory,
  replica: Partition,
  reader: FetchReader,
  entry: FetchEntry,
  { maxBytes, atLeastOneBatch }: ReadBudget,
): PartitionRead {
  const { target } = entry
  const belowOffset = readableEnd(replica, reader)
  const hasData = target.fetchOffset < belowOffset && (maxBytes > 0 || atLeastOneBatch)
  // The list of aborted transactions is null for read_uncommitted.
  if (!hasData) return withoutRecords(entry, buildResponse(replica, entry, reader.readCommitted ? noneAborted : null))
  const limitBytes = Math.min(maxBytes, target.maxBytes)
  const read = replica.read({
    fromOffset: target.fetchOffset,
    belowOffset,
    maxBytes: limitBytes,
    atLeastOneBatch,
    allocate: replyMemory,
  })
  // The replica returns undefined if its files cannot be read, here and for the aborted transactions below.
  if (read === undefined) return buildErrorRead(broker, reader, entry, 'KAFKA_STORAGE_ERROR')
  if (reader.version < zstdSinceVersion && read.chunks.some(holdsZstd)) {
    return buildErrorRead(broker, reader, entry, 'UNSUPPORTED_COMPRESSION_TYPE')
  }
  const abortedTransactions = reader.readCommitted ? replica.abortedTransactions(target.fetchOffset, read.nextOffset) : null
  if (abortedTransactions === undefined) return buildErrorRead(broker, reader, entry, 'KAFKA_STORAGE_ERROR')
  const records = { chunks: read.chunks, sizeBytes: read.sizeBytes }
  const hasUnreadBatches = read.nextOffset < belowOffset
  return {
    entry,
    response: buildResponse(replica, entry, abortedTransactions, records),
    sizeBytes: read.sizeBytes,
    availableBytes: hasUnreadBatches ? Math.max(limitBytes, read.sizeBytes) : read.sizeBytes,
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
  broker: PartitionDirectory,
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
    currentLeader: namesLeader && reader.version >= leaderHintSinceVersion ? leaderHint(broker, entry.target) : noLeaderHint,
    snapshotId: noSnapshot,
    abortedTransactions: null,
    preferredReadReplica: -1,
    records: noRecords,
  }
  return withoutRecords(entry, response)
}

/**
 * FETCH-07: detects a follower that has records which this leader lacks. Returns the epoch and offset at which their common history ends,
 * so that the follower can truncate its log. Undefined if it has not diverged, or if the request names no epoch (-1).
 */
function findDivergence({ log }: Partition, fetchOffset: number, lastFetchedEpoch: number) {
  if (lastFetchedEpoch < 0) return undefined
  const end = log.endOffsetOfEpoch(lastFetchedEpoch)
  // The histories are the same if the leader knows the follower's last epoch, and that epoch reaches up to the fetch offset.
  const hasSameHistory = end.epoch === lastFetchedEpoch && end.endOffset >= fetchOffset
  return hasSameHistory ? undefined : end
}

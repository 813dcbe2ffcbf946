// Reads one partition for a Fetch request. `readForFetch` checks the fetch offset, and then reads the records. A fetch that waits for
// `min_bytes` reads its partitions more than once. Three parameters recur:
// - `reader` is the consumer or follower that sent the request.
// - `replica` is this broker's copy of the partition.
// - `entry` is the partition in the fetch session. `entry.target` is what was requested, and its other fields are what was last returned.

import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import type { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { batchCompression } from '../../../kafka/records/batch-header.ts'
import { batchStarts } from '../../../kafka/records/batch-iterator.ts'
import { replyMemory } from '../../../kafka/wire/inbound-memory.ts'
import type { Partition } from '../../replication/partition.ts'
import type { CatchUpLimit } from '../../replication/ports.ts'
import type { PartitionDirectory } from '../partition-access.ts'
import { buildFailedPartition, buildFetchedPartition } from './partition-response.ts'
import {
  type FetchSender,
  findLeadershipError,
  findPreferredReplica,
  findServingReplica,
  isSentByFollower,
  mayFetchPartition,
} from './serving-replica.ts'
import type { FetchEntry, FetchTarget } from './session-partitions.ts'

export type FetchPartitionResponse = ResponseOf<typeof fetch>['responses'][number]['partitions'][number]

/** The consumer or follower that sent a Fetch, and the rules that apply to it. `FetchSender` has its `replicaId` and API `version`. */
export interface FetchReader extends FetchSender {
  /** The request identifies topics by id instead of by name. */
  readonly byId: boolean
  /** The follower's broker epoch (KIP-903); -1 if it is unknown. */
  readonly replicaEpoch: number
  /** The isolation level is read_committed (TXN-31). */
  readonly readCommitted: boolean
  /** False when a waiting fetch reads again. A follower's position is recorded only on the first read (REPL-01). */
  isFirstRead: boolean
  /** Monotonic time of the fetch's arrival. */
  readonly nowMs: number
  /** FF-04: true for a follower that may serve consumers, and so must learn of a new high watermark at once (KAFKA-9731). */
  readonly wakesOnHighWatermark: boolean
  /** LEAD-12: the replication throttle for followers, if one is set. */
  readonly limit: CatchUpLimit | undefined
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

const noneAborted: FetchPartitionResponse['abortedTransactions'] = []
/** FETCH-11: clients that use an older Fetch version cannot decompress zstd (KIP-110). */
const zstdSinceVersion = 10

/** Validates the fetch of one partition (FETCH-01, FETCH-02, FETCH-06, FETCH-07), and reads as much as `budget` allows. */
export function readForFetch(
  broker: PartitionDirectory,
  reader: FetchReader,
  entry: FetchEntry,
  budget: ReadBudget,
): PartitionRead {
  const { target } = entry
  const replicaOrError = findServingReplica(broker, reader, entry)
  if (typeof replicaOrError === 'string') return buildErrorRead(broker, reader, entry, replicaOrError)
  const replica = replicaOrError
  const divergingEpoch = findDivergence(replica, target.fetchOffset, target.lastFetchedEpoch)
  if (divergingEpoch !== undefined) return withoutRecords(entry, { ...buildFetchedPartition(replica, target), divergingEpoch })
  const { logStartOffset, logEndOffset } = replica.log
  if (target.fetchOffset < logStartOffset || target.fetchOffset > logEndOffset) {
    const mayContinueAtLogStart = isConsumerBehindReset(broker, replica, reader, target)
    if (!mayContinueAtLogStart) return buildErrorRead(broker, reader, entry, 'OFFSET_OUT_OF_RANGE')
    // Move the fetch session's offset to the new log start, and read again from there.
    entry.target = { ...target, fetchOffset: logStartOffset }
    return readForFetch(broker, reader, entry, budget)
  }
  if (isSentByFollower(reader) && reader.isFirstRead) recordFollowerFetch(replica, reader, target)
  const preferredReadReplica = findPreferredReplica(broker, replica, reader, target)
  if (preferredReadReplica !== undefined)
    return withoutRecords(entry, { ...buildFetchedPartition(replica, target), preferredReadReplica })
  return readRecords(broker, replica, reader, entry, isThrottled(replica, reader) ? applyThrottle(budget) : budget)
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
  return !isSentByFollower(reader) && isBelowStart && broker.replicas.continued.isStartCausedByReset(replica, logStartOffset)
}

/** REPL-01: tells the leader how far the follower has replicated, which can advance the high watermark. */
function recordFollowerFetch(replica: Partition, reader: FetchReader, target: FetchTarget): void {
  replica.followerFetched(reader.replicaId, {
    fetchOffset: target.fetchOffset,
    logStartOffset: target.logStartOffset,
    leaderLogEndOffset: replica.log.logEndOffset,
    brokerEpoch: reader.replicaEpoch,
    nowMs: reader.nowMs,
  })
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
  if (isSentByFollower(reader)) return replica.log.logEndOffset
  return reader.readCommitted ? replica.log.lastStableOffset : replica.log.highWatermark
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
  if (!hasData) return withoutRecords(entry, buildFetchedPartition(replica, target, reader.readCommitted ? noneAborted : null))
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
  // If more batches exist than fit, the partition's whole limit counts for `min_bytes`, because waiting would not add any.
  const hasUnreadBatches = read.nextOffset < belowOffset
  return {
    entry,
    response: buildFetchedPartition(replica, target, abortedTransactions, records),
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

function buildErrorRead(
  broker: PartitionDirectory,
  reader: FetchReader,
  entry: FetchEntry,
  error: KafkaErrorName,
): PartitionRead {
  return withoutRecords(entry, buildFailedPartition(broker, reader.version, entry.target, error))
}

/**
 * Whether an incremental fetch can skip this partition, because nothing has changed since the last response. If a follower's fetch is
 * skipped, this also records the time of that fetch.
 */
export function hasNothingNew(broker: PartitionDirectory, replica: Partition, reader: FetchReader, entry: FetchEntry): boolean {
  const { target } = entry
  if (entry.hadError || !mayFetchPartition(broker, reader, target)) return false
  const { log } = replica
  const isUnchanged =
    target.fetchOffset === log.logEndOffset &&
    entry.highWatermark === log.highWatermark &&
    entry.logStartOffset === log.logStartOffset &&
    entry.lastStableOffset === log.lastStableOffset
  if (!isUnchanged || findLeadershipError(replica, reader, target) !== undefined) return false
  if (isSentByFollower(reader)) return trySkipFollowerFetch(replica, reader, target)
  // FF-01: even without new records, a consumer must be told if it should fetch from another replica.
  return findPreferredReplica(broker, replica, reader, target) === undefined
}

/** The leader must record each fetch of a follower once, to keep it in the ISR. Returns false if that takes a full read. */
function trySkipFollowerFetch(replica: Partition, reader: FetchReader, target: FetchTarget): boolean {
  const isAlreadyRecorded = !reader.isFirstRead
  // Recording it without a read succeeds only for an in-sync follower that is still at the log end.
  return isAlreadyRecorded || replica.tryRecordIdleFetch(reader.replicaId, target, reader)
}

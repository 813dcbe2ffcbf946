// Reads all partitions of a Fetch request once, within its `max_bytes`, and decides whether the result is enough to respond with.
// - `reader` is the consumer or follower that sent the request. `reader.limit` is the replication throttle, if one applies.
// - `turn` is the request within its fetch session (KIP-227). `turn.entries()` lists the partitions to read.
// - An *incremental* fetch continues a session, and skips the partitions that have not changed since the last response.

import type { CatchUpLimit } from '../../replication/ports.ts'
import { findReplica, type PartitionDirectory } from '../partition-access.ts'
import type { FetchTurn } from './fetch-session.ts'
import { selectWatchLists } from './fetch-wait.ts'
import {
  type FetchPartitionResponse,
  type FetchReader,
  hasNothingNew,
  type PartitionRead,
  readForFetch,
} from './read-partition.ts'
import type { FetchEntry } from './session-partitions.ts'

export interface FetchReadResult {
  readonly reads: readonly PartitionRead[]
  readonly sizeBytes: number
  /** FETCH-04: true if the fetch need not wait any longer, because it has `min_bytes`, or one of its partitions must be sent at once. */
  readonly isEnough: boolean
}

/** The first partition that has data returns at least one batch, whatever the limits are (FETCH-05). */
export function readAllPartitions(
  broker: PartitionDirectory,
  reader: FetchReader,
  turn: FetchTurn,
  minBytes: number,
  maxBytes: number,
): FetchReadResult {
  const reads: PartitionRead[] = []
  let sizeBytes = 0
  // The bytes that count for `min_bytes`. They include batches that exist, but do not fit into the response.
  let availableBytes = 0
  let throttleBudgetBytes = reader.limit?.roomBytes() ?? Number.POSITIVE_INFINITY
  let isUrgent = false
  for (const entry of turn.entries()) {
    if (turn.isIncremental && trySkipIdlePartition(broker, reader, turn, entry)) continue
    const budget = { maxBytes: maxBytes - sizeBytes, atLeastOneBatch: sizeBytes === 0, throttleBudgetBytes }
    const read = readForFetch(broker, reader, entry, budget)
    sizeBytes += read.sizeBytes
    availableBytes += read.availableBytes
    if (reader.limit !== undefined && read.sizeBytes > 0) throttleBudgetBytes -= countThrottledBytes(broker, reader.limit, read)
    // A read that has reached the end of an older segment gets no more bytes by waiting.
    isUrgent ||= needsImmediateResponse(read.response) || read.endsAtSegment
    reads.push(read)
  }
  return { reads, sizeBytes, isEnough: isUrgent || availableBytes >= minBytes }
}

/**
 * Returns true if the partition has nothing new for this reader, and so can be skipped. The request's first read also puts it to *sleep*:
 * the session then leaves it out of `turn.entries()` until its replica reports a change.
 */
function trySkipIdlePartition(broker: PartitionDirectory, reader: FetchReader, turn: FetchTurn, entry: FetchEntry): boolean {
  const replica = findReplica(broker, entry.target)
  // A string is the name of an error, which has to be sent.
  if (typeof replica === 'string' || !hasNothingNew(broker, replica, reader, entry)) return false
  // A partition stays awake while it has records that are waiting to be replicated, or for their transaction to end.
  const hasUnstableRecords = replica.log.lastStableOffset !== replica.log.logEndOffset
  if (reader.isFirstRead && !hasUnstableRecords) {
    const session = turn.partitions
    session?.watch(entry, selectWatchLists(replica, reader))
    session?.sleep(entry)
  }
  return true
}

/** Returns the bytes that were read if the replication throttle applies to their partition, and otherwise 0. */
export function countThrottledBytes(
  broker: PartitionDirectory,
  limit: CatchUpLimit,
  { entry, sizeBytes }: PartitionRead,
): number {
  const replica = findReplica(broker, entry.target)
  return typeof replica !== 'string' && limit.covers(replica.topic, replica.partition) ? sizeBytes : 0
}

/** An error, a diverging epoch or a preferred read replica ends the wait, whatever `min_bytes` is. */
export const needsImmediateResponse = (response: FetchPartitionResponse): boolean =>
  response.errorCode !== 0 || response.divergingEpoch.epoch >= 0 || response.preferredReadReplica >= 0

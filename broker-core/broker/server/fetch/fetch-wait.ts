// Tells a Fetch request that is waiting for `min_bytes` when to check its partitions again (FETCH-04). The fetch joins the `WatchList`s of
// its replicas, which are lists of listeners. Whenever one is notified, `hasAnyNews` checks whether there is something to respond with.
// - `reader` is the consumer or follower that sent the request.
// - `turn` is the request within its fetch session. `turn.entries()` lists its partitions, and `turn.partitions` is the session, if any.
// - An `entry` is one partition. `entry.target` is what the reader requests, and its other fields are what the reader was last sent.

import type { WatchList } from '../../replication/delayed/watch-list.ts'
import type { Partition } from '../../replication/partition.ts'
import { findReplica, type PartitionDirectory } from '../partition-access.ts'
import type { FetchTurn } from './fetch-session.ts'
import { type FetchReader, isThrottled, readableEnd } from './read-partition.ts'
import { isSentByFollower } from './serving-replica.ts'
import type { FetchEntry, FetchTarget } from './session-partitions.ts'

/**
 * FETCH-04: returns the lists on which a waiting fetch listens for changes. Without a session, those are the lists of all its replicas.
 * A session listens to the replicas itself, and passes each change on to a single list, `session.changed`.
 */
export function watchPartitions(broker: PartitionDirectory, reader: FetchReader, turn: FetchTurn): readonly WatchList[] {
  const session = turn.partitions
  const lists = session === undefined ? [] : [session.changed]
  for (const entry of turn.entries()) {
    const replica = findReplica(broker, entry.target)
    if (typeof replica === 'string') continue
    if (session === undefined) lists.push(...selectWatchLists(replica, reader))
    else session.watch(entry, selectWatchLists(replica, reader))
  }
  return lists
}

/**
 * A consumer can read more when the high watermark moves, and a follower when the log end offset does. A follower that serves consumers
 * itself (KIP-392) has `wakesOnHighWatermark` set, and needs to learn of both.
 */
export function selectWatchLists({ logEndMoved, watermarkMoved }: Partition, reader: FetchReader): readonly WatchList[] {
  if (!isSentByFollower(reader)) return [watermarkMoved]
  return reader.wakesOnHighWatermark ? [logEndMoved, watermarkMoved] : [logEndMoved]
}

/** While a session reports the change of a partition, only that one is checked, because thousands may change one after the other. */
export function hasAnyNews(broker: PartitionDirectory, reader: FetchReader, turn: FetchTurn): boolean {
  const changedEntry = turn.partitions?.changedEntry
  if (changedEntry !== undefined) return hasNews(broker, reader, changedEntry)
  return turn.entries().some(entry => hasNews(broker, reader, entry))
}

/** Checks, without reading the log, whether the partition has news for this reader: an error, records, or an offset that has moved. */
function hasNews(broker: PartitionDirectory, reader: FetchReader, entry: FetchEntry): boolean {
  const { target } = entry
  const replica = findReplica(broker, target)
  // A string is the name of an error.
  if (typeof replica === 'string') return true
  // Only a consumer may fetch from a replica that is not the leader.
  const mayFetchFromFollower = !isSentByFollower(reader)
  const hasError = replica.accessRefusal(target.currentLeaderEpoch, mayFetchFromFollower) !== undefined
  return hasError || hasRecordsToSend(replica, reader, target) || hasUrgentOffsetChange(replica, reader, entry)
}

/** Also true if the fetch offset is before the start of the log, because the reader must then be sent an error. */
function hasRecordsToSend(replica: Partition, reader: FetchReader, { fetchOffset }: FetchTarget): boolean {
  const hasRecords = fetchOffset < readableEnd(replica, reader) || fetchOffset < replica.log.logStartOffset
  // `reader.limit` is the replication throttle.
  const isHeldBackByThrottle = reader.limit !== undefined && reader.limit.roomBytes() <= 0 && isThrottled(replica, reader)
  return hasRecords && !isHeldBackByThrottle
}

function hasUrgentOffsetChange({ log }: Partition, reader: FetchReader, entry: FetchEntry): boolean {
  // This is -1 until the reader has been sent a high watermark.
  const sentWatermark = entry.highWatermark
  const isSentWatermarkOutdated = sentWatermark >= 0 && sentWatermark < log.highWatermark
  if (reader.wakesOnHighWatermark && isSentWatermarkOutdated) return true
  // REPL-08, REPL-09: a follower must learn of a new log start offset at once, because DeleteRecords waits for that.
  return isSentByFollower(reader) && entry.target.logStartOffset < log.logStartOffset
}

// Part of the history of one record, which tells the user whether each group has consumed it. This file works out where a group's
// consumers are fetching relative to that record, and why they may have missed it: they started after it, jumped over it after
// OFFSET_OUT_OF_RANGE, resumed at the end after a rebalance, or are not authorized.
// An `ObservedRecord` is the record together with the requests that the brokers have seen for its partition. Its consumers are listed in
// the order in which they started. A Fetch request names no group, so each consumer has `candidateConnections`, one of which is its own.
// A connection's `firstOffset` is the first offset that it requested, and `fetchOffset` the latest.
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { type CommitSeries, findFirstSeriesPastMs, noCommittedOffset } from '../commit-series.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'
import type { FetchConnection } from './partition-traffic.ts'

/** What the group's connections have requested. */
export interface GroupFetchPosition {
  /** The connection that began to fetch at a higher offset than the record's, because the group had no committed offset. */
  readonly connectionStartedAfterRecord: FetchConnection | undefined
  /** The offset that the group is fetching now, if that is after the record. */
  readonly fetchOffsetPastRecord: number | null
  /** The offset for which a consumer got OFFSET_OUT_OF_RANGE, if it then resumed after the record. */
  readonly outOfRangeOffset: number | null
  /** True if a running consumer looked up its offset again after a rebalance, and the group still had none. */
  readonly hasResumedWithoutOffset: boolean
  /** True if the leader denies the Fetch requests of the group's latest consumer. */
  readonly isDenied: boolean
}

/**
 * `commitSeries` are the group's commits, in runs of consecutive commits by one client. `mayBeDelivered` is true if a Fetch response with
 * the record may have reached the group. A late start is then not reported as a reason for missing it.
 */
export function findFetchPosition(
  record: ObservedRecord,
  groupId: string,
  commitSeries: readonly CommitSeries[],
  { mayBeDelivered }: { readonly mayBeDelivered: boolean },
): GroupFetchPosition {
  const { offset } = record
  const consumers = listConsumers(record, groupId)
  const latestConsumer = consumers.at(-1)
  const openConnections = latestConsumer?.candidateConnections.filter(it => it.connection.closedMs === null) ?? []
  const isAhead = openConnections.length > 0 && openConnections.every(it => it.fetchOffset > offset)
  // When the first series began that committed past the record, or Infinity if none has.
  const firstCommitPastMs = findFirstSeriesPastMs(commitSeries, offset)
  return {
    connectionStartedAfterRecord: mayBeDelivered
      ? undefined
      : findConnectionStartedAfterRecord(record, groupId, firstCommitPastMs),
    fetchOffsetPastRecord: isAhead ? Math.min(...openConnections.map(it => it.fetchOffset)) : null,
    outOfRangeOffset: findOutOfRangeOffset(record, groupId),
    hasResumedWithoutOffset: hasResumedWithoutOffset(record, groupId, firstCommitPastMs),
    isDenied: openConnections.length > 0 && openConnections.every(isDenied),
  }
}

function findOutOfRangeOffset(record: ObservedRecord, groupId: string): number | null {
  const { offset, status } = record
  // If the record was deleted, the deletion is why the group missed it, and the jump only followed.
  if (status.deletedByMs !== null) return null
  const connections = listConsumers(record, groupId).flatMap(it => it.candidateConnections)
  // Each jump goes from the offset that was out of range to the one that the consumer requested next. A negative offset is unknown.
  const jumps = connections.flatMap(it => it.outOfRange ?? [])
  const jumpOverRecord = jumps.find(({ from, to }) => from >= 0 && from <= offset && offset < to)
  return jumpOverRecord?.from ?? null
}

/**
 * Looks for this sequence: a consumer starts at or before the record's offset. Later, an OffsetFetch, as after a rebalance, finds
 * no committed offset. Only after that does the group commit past the record, if at all.
 */
function hasResumedWithoutOffset(record: ObservedRecord, groupId: string, firstCommitPastMs: number): boolean {
  const { offset, traffic } = record
  const earlyConsumer = listConsumers(record, groupId).find(({ candidateConnections }) =>
    candidateConnections.every(it => it.firstOffset <= offset),
  )
  const startedMs = earlyConsumer?.candidateConnections[0]?.firstMs
  if (startedMs === undefined) return false
  const emptyOffsetFetches = traffic.offsetFetches.filter(it => it.groupId === groupId && it.offset <= noCommittedOffset)
  return emptyOffsetFetches.some(it => it.atMs > startedMs && it.atMs <= firstCommitPastMs)
}

const isDenied = ({ errorCode }: FetchConnection): boolean => errorName(errorCode) === 'TOPIC_AUTHORIZATION_FAILED'

/**
 * Finds the connection that began to fetch after the record because the group had no committed offset. A group can lack one several
 * times: before its first commit, and whenever its offsets have expired or been deleted.
 */
function findConnectionStartedAfterRecord(
  record: ObservedRecord,
  groupId: string,
  firstCommitPastMs: number,
): FetchConnection | undefined {
  const { offset, evidence } = record
  // The requests of all brokers are known only from this time on. A consumer that started earlier may have made a fetch that we missed.
  const fullyObservedSinceMs = evidence.observed.sinceMs
  if (fullyObservedSinceMs === null) return undefined
  const consumers = listConsumers(record, groupId)
  // Only the consumers after the last one that started at or before the record can have missed it. If none did, that is all of them.
  const lastEarlierIndex = consumers.findLastIndex(it => it.candidateConnections.some(fetcher => fetcher.firstOffset <= offset))
  const laterConsumers = consumers.slice(lastEarlierIndex + 1)
  const consumerWithoutOffset = laterConsumers.find(({ committedOffset, atMs: startedMs }) => {
    const wasFullyObserved = startedMs >= fullyObservedSinceMs
    const startedBeforeCommitPastRecord = startedMs <= firstCommitPastMs
    return committedOffset === noCommittedOffset && wasFullyObserved && startedBeforeCommitPastRecord
  })
  return consumerWithoutOffset?.candidateConnections[0]
}

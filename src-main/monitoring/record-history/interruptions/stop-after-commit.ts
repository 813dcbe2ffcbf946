// An automatic commit can come before the application has finished with a record. If the consumer stops right after such a commit, the
// record may be lost although it counts as committed. This file detects such stops.
import { clientName } from '../../../diagnosis/libraries.ts'
import { findCommitPast, type PassingCommit } from '../commit-series.ts'
import type { GroupDelivery } from '../deliveries/attribute-deliveries.ts'
import type { ObservedRecord } from '../deliveries/observed-record.ts'
import type { ObservedGroupMember } from '../deliveries/partition-traffic.ts'
import { leavesOnClose } from './explain-exit.ts'

/**
 * Describes the stop in one sentence, if the consumer's very last commit was the one that moved the offset past the record. `delivery` is
 * the Fetch response that brought the record to the group. Its `member` is the group member that received it, and its `fetcher` is that
 * member's client with its connection to the leader.
 */
export function findStopAfterCommit(record: ObservedRecord, delivery: GroupDelivery): string | undefined {
  const { member, fetcher } = delivery
  // Static members and Kafka Streams close without leaving their group. For them, a crash cannot be told from an orderly stop.
  if (member === null || !leavesOnClose(member)) return undefined
  const commit = findFinalCommit(record, member)
  const { disconnectedMs } = member
  const hasClosedConnections = disconnectedMs !== null && fetcher.connection.closedMs !== null
  if (commit === undefined || !hasClosedConnections) return undefined
  const name = clientName(fetcher.client)
  const hasLeftGroup = member.departures.some(it => it.atMs >= commit.time.fromMs)
  if (hasLeftGroup)
    return hasStoppedAtRecord(record, commit, delivery)
      ? `${name} stopped right after this record, with later ones waiting.`
      : undefined
  return mayHaveBeenProcessing(member, commit, disconnectedMs)
    ? `${name} crashed or was killed after this commit, which was its last.`
    : undefined
}

/** Whether the consumer committed only up to and including this record, although it had received later ones before its last long poll. */
const hasStoppedAtRecord = (record: ObservedRecord, { committedOffset }: PassingCommit, delivery: GroupDelivery): boolean =>
  committedOffset === record.offset + 1 &&
  delivery.endOffset > committedOffset &&
  delivery.fetcher.fetchOffset !== committedOffset

/**
 * Whether the member disconnected so soon after its commit that it may still have been processing the record. Processing cannot take longer
 * than the rebalance timeout, which is max.poll.interval.ms, or else the member would have been removed from its group.
 */
const mayHaveBeenProcessing = (
  { rebalanceTimeoutMs }: ObservedGroupMember,
  commit: PassingCommit,
  disconnectedMs: number,
): boolean => disconnectedMs - commit.time.toMs < (rebalanceTimeoutMs ?? 0)

/** Returns the member's last commit, if that is the one that passed the record. */
function findFinalCommit(
  { traffic, offset }: ObservedRecord,
  { groupId, memberId }: ObservedGroupMember,
): PassingCommit | undefined {
  // A series is a run of consecutive commits by one client.
  const lastSeries = traffic.commitSeries.findLast(it => it.groupId === groupId && it.memberId === memberId)
  if (lastSeries === undefined) return undefined
  const commit = findCommitPast(lastSeries, offset)
  return commit?.committedOffset === lastSeries.finalOffset ? commit : undefined
}

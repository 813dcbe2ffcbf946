// An automatic commit can come before the application has finished with a record. If the consumer stops right after such a commit, the
// record may be lost although it counts as committed. This file detects such stops.
import { clientName } from '../diagnosis/libraries.ts'
import { findCommitPast, type PassingCommit } from './commit-series.ts'
import type { GroupDelivery } from './attribute-deliveries.ts'
import type { ObservedRecord } from './observed-record.ts'
import type { ObservedGroupMember } from './partition-traffic.ts'
import { leavesOnClose } from './explain-exit.ts'

/**
 * Describes the stop in one sentence, if the consumer's very last commit was the one that moved the offset past the record. `delivery` is
 * the Fetch response that brought the record to the group, and its `fetcher` is the consumer's connection for Fetch requests.
 */
export function findStopAfterCommit(record: ObservedRecord, delivery: GroupDelivery): string | undefined {
  const { member, fetcher } = delivery
  // For a member that closes without leaving its group, a crash cannot be told from an orderly stop.
  if (member === null || !leavesOnClose(member)) return undefined
  const commit = findFinalCommit(record, member)
  const { disconnectedMs, rebalanceTimeoutMs } = member
  if (commit === undefined || disconnectedMs === null || fetcher.connection.closedMs === null) return undefined
  const name = clientName(fetcher.client)
  const hasLeftGroup = member.departures.some(it => it.atMs >= commit.time.fromMs)
  if (hasLeftGroup) {
    // The consumer had received later records too, but committed only up to this one.
    const hasStoppedAtRecord = commit.committedOffset === record.offset + 1 && delivery.endOffset > commit.committedOffset
    return hasStoppedAtRecord ? `${name} stopped right after this record, with later ones waiting.` : undefined
  }
  // The rebalance timeout is max.poll.interval.ms. An application that took longer over the record would have been evicted.
  const mayHaveBeenProcessing = disconnectedMs - commit.time.toMs < (rebalanceTimeoutMs ?? 0)
  return mayHaveBeenProcessing ? `${name} crashed or was killed after this commit, which was its last.` : undefined
}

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

// Finds the partitions of a group that are stalled: records are waiting, but the committed offset has not advanced for too long.
// Example: a member that usually commits every 5 s and has left records waiting for 15 s is stalled on that partition.
// How long is too long depends on the member. For a commit interval of 20 s, the limit is:
// - 45 s normally (`overdueForIntervalMs`).
// - 150 s while too few commits have been seen to be sure of that interval (`overdueAfterMs`).
// - 40 s if the member has also stopped fetching (`idleOverdueAfterMs`).
// - 15 s if it keeps fetching the same records (`minStallThresholdMs`).
// A `Draft` is a finding that has not been ranked yet. A member's `activity`, its observed fetches and heartbeats, may be unknown.
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../../contract/views/findings.ts'
import { identifyLibrary } from '../libraries.ts'
import { findHighestLag, sortByHighestLag, type PartitionState } from './partition-state.ts'
import type { Committer } from './commit-interval.ts'
import type { MemberContext, GroupDiagnosisContext } from './group-context.ts'
import type { Draft } from '../finding.ts'
import { formatSeconds, joinSentences, nameOrCount } from '../wording.ts'
import { concatenate, groupDraft, formatWaiting, toPartitionPosition, formatPosition } from './group-draft.ts'
import { formatList } from '../../../shared/text/lists.ts'

/** Most clients commit every 5 s, so a shorter pause means nothing. */
export const minStallThresholdMs = 15_000
/** Until a member's commit interval is known, allow for applications that commit only every minute or two. */
export const defaultStallThresholdMs = 150_000
/** A member that has also stopped fetching is reported sooner. */
const idleStallThresholdMs = 30_000
/** A member that has fetched the same records this often keeps seeking back to them. */
const refetchesMin = 4
/** A list of positions shows at most this many of them. */
const formattedPositionsMax = 4
/** A commit is overdue after two commit intervals plus this margin. */
const commitMarginMs = 5_000

/** How long records may wait for a consumer with this commit interval, before their commit is overdue. */
export const overdueForIntervalMs = (commitIntervalMs: number | null): number =>
  Math.max(minStallThresholdMs, 2 * (commitIntervalMs ?? 0) + commitMarginMs)

/** How long records may wait before their commit is overdue. It is longer while the commit interval is only a first estimate. */
export function overdueAfterMs({ commitIntervalMs, isCommitIntervalKnown }: Committer): number {
  const limitMs = overdueForIntervalMs(commitIntervalMs)
  return isCommitIntervalKnown ? limitMs : Math.max(defaultStallThresholdMs, limitMs)
}

/** The shorter limit for a member that has also stopped fetching. */
function idleOverdueAfterMs(member: MemberContext): number {
  const idleLimitMs = Math.max(idleStallThresholdMs, 2 * (member.commitIntervalMs ?? 0))
  return Math.min(overdueAfterMs(member), idleLimitMs)
}

/** Returns the partitions whose commit is overdue, highest lag first. */
export function findStalledPartitions(context: GroupDiagnosisContext, member: MemberContext): PartitionState[] {
  const hasStoppedFetching = fetchStatus(context, member) === 'stopped'
  const limitMs = hasStoppedFetching ? idleOverdueAfterMs(member) : overdueAfterMs(member)
  // This is true if the member has recently committed a part of a backlog, in any of its partitions.
  const isWorkingOffBacklog = context.nowMs - findLastBacklogCommitMs(member) < limitMs
  const isOverdue = (partition: PartitionState): boolean => {
    // A consumer that waits for an open transaction is not at fault.
    if (isHeldByTransaction(partition)) return false
    // Seeking back to the same records is evidence enough, whatever the member's commit interval.
    if (keepsRefetching(member, partition)) return partition.stalledMs >= minStallThresholdMs
    // A member that keeps fetching without ever committing has a finding of its own.
    if (partition.committed === null && !hasStoppedFetching) return false
    // A consumer may process a backlog one partition at a time, so progress in one partition excuses the others.
    if (isWorkingOffBacklog) return false
    return partition.stalledMs >= limitMs
  }
  return sortByHighestLag(member.partitions.filter(isOverdue))
}

/** When the member last made a commit that covered only a part of the waiting records, in any of its partitions. 0 if it never has. */
const findLastBacklogCommitMs = ({ partitions }: MemberContext): number =>
  partitions.reduce((last, it) => Math.max(last, it.progress?.lastBacklogCommitMs ?? 0), 0)

/** Whether the member has received the first uncommitted records again and again. */
function keepsRefetching({ activity }: MemberContext, partition: PartitionState): boolean {
  const { nextOffset: firstUncommittedOffset } = partition
  const fetchPosition = activity?.position(partition)
  return fetchPosition?.offset === firstUncommittedOffset && fetchPosition.deliveries >= refetchesMin
}

const isHeldByTransaction = (partition: PartitionState): boolean => partition.openTransaction !== undefined

/** Ongoing fetches don't prove progress: some clients prefetch thousands of records while the application is blocked. */
export function fetchStatus(
  { nowMs }: GroupDiagnosisContext,
  { partitions, activity }: MemberContext,
): 'active' | 'stopped' | 'unknown' {
  if (activity === undefined) return 'unknown'
  let lastFetchMs: number | undefined
  for (const partition of partitions) {
    const fetchedMs = activity.position(partition)?.requestedMs
    if (fetchedMs !== undefined) lastFetchMs = Math.max(lastFetchMs ?? fetchedMs, fetchedMs)
  }
  if (lastFetchMs === undefined) return 'unknown'
  return nowMs - lastFetchMs < minStallThresholdMs ? 'active' : 'stopped'
}

/** Returns the member's max.poll.interval.ms, or null if it is unknown. Only some libraries reveal it, as their rebalance timeout. */
export function findMaxPollIntervalMs({ activity }: MemberContext): number | null {
  const library = activity?.client && identifyLibrary(activity.client)?.library
  const sendsMaxPollInterval =
    library === 'Java' || library === 'librdkafka' || library === 'kafka-python' || library === 'brokerbench/client'
  return sendsMaxPollInterval ? (activity?.member.rebalanceTimeoutMs ?? null) : null
}

interface StuckMember {
  readonly consumer: MemberContext
  readonly stalled: readonly PartitionState[]
}

/** Reports all stuck members in one finding. Its level is only `risk`, because a paused consumer looks just like a blocked one. */
export function describeStuckMembers(context: GroupDiagnosisContext, stuckMembers: readonly StuckMember[]): Draft[] {
  const [firstStuck] = stuckMembers
  if (firstStuck === undefined) return []
  const stalled = sortByHighestLag(concatenate(stuckMembers.map(it => it.stalled)))
  // The finding is about all of these partitions, so it reports the shortest stall.
  const stalledMs = stalled.reduce((least, it) => Math.min(least, it.stalledMs), Infinity)
  const names = stalled.map(it => it.name)
  const positions = stalled.map(toPartitionPosition)
  const members = stuckMembers.map(it => it.consumer)
  return [
    groupDraft(context, {
      id: 'member-stuck',
      role: 'symptom',
      level: 'risk',
      harmless: firstStuck.consumer.isCommitIntervalKnown
        ? 'This is harmless if the application has paused consumption.'
        : 'This is harmless if the application has paused consumption, or commits rarely.',
      sentence: `${context.name} is stuck on ${nameOrCount(names, 'partition')}.`,
      evidence: joinSentences(
        `No commits from ${formatList(members.map(it => it.name))} for ${formatSeconds(stalledMs)}, and ${formatWaiting(stalled)}.`,
        describeLiveness(context, firstStuck.consumer),
      ),
      cure: `Check what the application is doing with ${formatPositions(positions)}. It may have processed more than it has committed.`,
      sinceMs: context.nowMs - stalledMs,
      members,
      records: positions,
    }),
  ]
}

/** For example "a, b, c and 7 more". Only the positions that are shown are formatted, because there may be thousands. */
function formatPositions(positions: readonly PartitionPosition[]): string {
  if (positions.length <= formattedPositionsMax) return formatList(positions.map(formatPosition), formattedPositionsMax)
  const shown = positions.slice(0, formattedPositionsMax - 1).map(formatPosition)
  return `${shown.join(', ')} and ${formatCount(positions.length - shown.length)} more`
}

function describeLiveness(context: GroupDiagnosisContext, consumer: MemberContext): string {
  if (consumer.activity === undefined) return 'The consumer may be blocked, or may have exited without leaving the group.'
  return `Heartbeats continue${fetchStatus(context, consumer) === 'stopped' ? ', but fetching has stopped' : ''}.`
}

/**
 * Reports a record that no member of a share group has accepted for too long. A member may hold a record for the lock duration, so
 * the limit is at least that long. The lock duration is known only for the brokers that this app runs.
 */
export function checkUnaccepted(context: GroupDiagnosisContext): Draft[] {
  if (!isShareGroup(context.detail.summary) || context.members.length === 0) return []
  const lockMs = context.shareGroup?.partitions[0]?.lockDurationMs
  // No member of a share group owns a partition, so `unassigned` covers all of them.
  const groupCommitIntervalMs = context.unassigned.commitIntervalMs ?? 0
  const limitMs = Math.max(minStallThresholdMs, 2 * groupCommitIntervalMs, lockMs ?? 0)
  const worstPartition = findHighestLag(context.partitions.filter(it => !isHeldByTransaction(it) && it.stalledMs >= limitMs))
  if (worstPartition === undefined) return []
  return [
    groupDraft(context, {
      id: 'record-not-accepted',
      role: 'symptom',
      level: 'risk',
      harmless: 'This is harmless if the record just takes long to process.',
      sentence: `${context.name} has not accepted ${formatPosition(toPartitionPosition(worstPartition))} for ${formatSeconds(worstPartition.stalledMs)}.`,
      evidence: joinSentences(
        `The partition has a lag of ${plural(worstPartition.waitingRecords, 'record')}.`,
        context.clientActivity === undefined && 'The brokers do not report which member holds the record.',
      ),
      cure: 'Check this record, and what the members do with it.',
      sinceMs: context.nowMs - worstPartition.stalledMs,
      records: [toPartitionPosition(worstPartition)],
    }),
  ]
}

// Finds the partitions of a group that are stalled: records are waiting, but the committed offset has not advanced for too long.
// A stall opens when a commit is overdue, and the member's poll loop does not explain that. It closes only when the partition's offset
// moves or the application departs, so a consumer that is evicted again and again never looks healthy in between.
import { isShareGroup } from '../../shared/wording/member-name.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import type { TimeRange } from '../../contract/views/past-lag.ts'
import { identifyLibrary } from '../libraries.ts'
import { findLastMember } from './activity-index.ts'
import { findHighestLag, findLastCommitMs, sortByHighestLag, type PartitionState } from './partition-state.ts'
import {
  commitMarginMs,
  defaultStallThresholdMs,
  minStallThresholdMs,
  overdueAfterMs,
  overdueForIntervalMs,
} from '../../sampling/progress/stall-rule.ts'
import type { MemberContext, GroupDiagnosisContext } from './group-context.ts'
import {
  defaultMaxPollIntervalMs,
  estimateBatchMs,
  findLastRoundMs,
  findPausedPartitions,
  measureCommitGapMs,
} from './poll-loop.ts'
import { type GroupProgress, isRebalancing } from '../../sampling/progress/progress.ts'
import { describeGroupSuspects } from '../suspects/select-suspects.ts'
import type { Draft } from '../finding.ts'
import { distinct, formatSeconds, joinSentences, nameOrCount } from '../wording.ts'
import { dateFrom, groupDraft, formatWaiting, toPartitionPosition } from './group-draft.ts'
import { formatList } from '../../shared/text/lists.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** A member that has also stopped fetching is reported sooner. */
const idleStallThresholdMs = 30_000
/** Offsets cannot tell a paused partition from one that is waiting for a neighbour's long turn, so that excuse has to end somewhere. */
const turnWaitMaxMs = 900_000
/** A member that has fetched the same records this often keeps seeking back to them. */
const refetchesMin = 4
/** No realistic max.poll.interval.ms is below the brokers' minimum session timeout, so a member that leaves sooner was not evicted. */
const shortestPollIntervalMs = 6_000
/** A list of positions shows at most this many of them. */
const formattedPositionsMax = 4

/** The shorter limit for a member that has also stopped fetching. */
function idleOverdueAfterMs(member: MemberContext): number {
  const idleLimitMs = Math.max(idleStallThresholdMs, 2 * (member.commitIntervalMs ?? 0))
  return Math.min(overdueAfterMs(member), idleLimitMs)
}

/** Opens and closes the group's stalls. Returns the stalled partitions, highest lag first, with `stalledMs` covering the whole stall. */
export function trackStalls(context: GroupDiagnosisContext, presentMembers: readonly MemberContext[]): PartitionState[] {
  const { nowMs, progress } = context
  const overdue = new Set(presentMembers.flatMap(member => findStalledPartitions(context, member)))
  // Members may be replaced before their commit is overdue. The pauses between them count too, because a crash loop backs off.
  const stays = listStaysWithoutCommit(context)
  const loopMs = (stays.at(-1)?.toMs ?? 0) - (stays[0]?.fromMs ?? 0)
  const isLooping = stays.length > 1 && loopMs >= defaultStallThresholdMs
  const mayBeRunning = progress.openStalls.size > 0 && mayStillRun(context)
  const findStalledSinceMs = (partition: PartitionState): number | undefined => {
    const isCaughtUp = partition.waitingRecords === 0 && partition.lag !== null
    if (isCaughtUp || isHeldByTransaction(partition) || isAbandoned(context, partition, mayBeRunning)) return undefined
    const open = progress.openStalls.get(partition.name)
    // A stall that was only inferred from the group's loop ends with a commit in any partition.
    if (open?.offset === partition.nextOffset && (open.wasOverdue || progress.uncommittedSinceMs <= open.sinceMs))
      return open.sinceMs
    if (overdue.has(partition)) return nowMs - partition.stalledMs
    const hasOwnerAndRecords = partition.memberId !== null && partition.committed !== null && partition.stalledMs > 0
    return isLooping && hasOwnerAndRecords ? progress.uncommittedSinceMs : undefined
  }
  const stalled: PartitionState[] = []
  const openStalls = new Map<string, { offset: number; sinceMs: number; wasOverdue: boolean }>()
  for (const partition of context.partitions) {
    const sinceMs = findStalledSinceMs(partition)
    if (sinceMs === undefined) continue
    const stalledMs = Math.max(0, nowMs - sinceMs)
    stalled.push(stalledMs === partition.stalledMs ? partition : { ...partition, stalledMs })
    const wasOverdue = overdue.has(partition) || progress.openStalls.get(partition.name)?.wasOverdue === true
    openStalls.set(partition.name, { offset: partition.nextOffset, sinceMs: nowMs - stalledMs, wasOverdue })
  }
  progress.openStalls = openStalls
  return sortByHighestLag(stalled)
}

/**
 * Whether the application has departed from a partition. An evicted consumer rejoins only after its batch, and on a remote cluster it
 * cannot be seen until then. One that has hung for longer than a crashed member's session lasts has not departed, unless the brokers
 * have seen it disconnect.
 */
function isAbandoned(context: GroupDiagnosisContext, partition: PartitionState, mayBeRunning: boolean): boolean {
  const { clientActivity, detail, members, nowMs, progress } = context
  const { state } = detail.summary
  if (partition.memberId !== null || isRebalancing(state) || state !== progress.state) return false
  if (members.length > 0) return partition.stalledMs >= minStallThresholdMs
  const hungMs = progress.inStateSinceMs - findOpenStallStartMs(progress, partition)
  if (mayBeRunning && hungMs >= defaultStallThresholdMs) return false
  return nowMs - progress.inStateSinceMs >= (clientActivity === undefined ? defaultMaxPollIntervalMs : minStallThresholdMs)
}

/** Infinity if there is none. The past dates a stall that the samples have confirmed, or it would become unconfirmed again. */
function findOpenStallStartMs({ openStalls, estimate }: GroupProgress, { name }: PartitionState): number {
  const confirmed = openStalls.get(name)
  const estimated = estimate?.openStalls.get(name)
  if (confirmed === undefined) return Infinity
  return estimated?.offset === confirmed.offset ? Math.min(estimated.sinceMs, confirmed.sinceMs) : confirmed.sinceMs
}

/** Whether the application of the group's last member may still be running. */
function mayStillRun({ cumulativeActivity: activity, name }: GroupDiagnosisContext): boolean {
  const last = activity && findLastMember(activity, name)
  return activity?.clients.some(it => it.key === last?.client && it.connections > 0) ?? true
}

/** The times from a join to the next departure, since the group last committed. */
function listStaysWithoutCommit({ progress, rebalances = [] }: GroupDiagnosisContext): TimeRange[] {
  const stays: TimeRange[] = []
  let joinedMs: number | undefined
  for (const { atMs, joined, left } of rebalances.filter(it => it.atMs > progress.uncommittedSinceMs)) {
    if (left.length > 0 && joinedMs !== undefined) stays.push({ fromMs: joinedMs, toMs: atMs })
    if (left.length > 0) joinedMs = undefined
    if (joined.length > 0) joinedMs = atMs
  }
  return stays
}

/** Returns the partitions whose commit is overdue from this member. */
export function findStalledPartitions(context: GroupDiagnosisContext, member: MemberContext): PartitionState[] {
  const candidates = member.partitions.filter(it => it.stalledMs >= minStallThresholdMs && !isHeldByTransaction(it))
  if (candidates.length === 0) return []
  const hasStoppedFetching = fetchStatus(context, member) === 'stopped'
  const nextCommitMs = Math.min(defaultStallThresholdMs, measureCommitGapMs(member) + commitMarginMs)
  // The time until the first commit may only have been idle, so this allowance has a cap.
  const secondCommitMs = Math.min(defaultMaxPollIntervalMs, overdueForIntervalMs(context.progress.firstCommitAfterMs))
  const usualLimitMs = hasStoppedFetching
    ? idleOverdueAfterMs(member)
    : Math.max(overdueAfterMs(member), nextCommitMs, secondCommitMs)
  const limitMs = Math.max(usualLimitMs, estimateBatchMs(member))
  const isWorkingOffBacklog = context.nowMs - findLastBacklogCommitMs(member) < limitMs
  const sinceLastRoundMs = isWorkingOffBacklog ? context.nowMs - findLastRoundMs(member) : 0
  const paused = findPausedPartitions(member, usualLimitMs)
  return candidates.filter(partition => {
    // Seeking back to the same records is evidence enough, whatever the member's commit interval.
    if (keepsRefetching(member, partition)) return true
    // A member that keeps fetching without ever committing has a finding of its own.
    const fetchedMs = member.activity?.position(partition)?.requestedMs ?? context.nowMs
    if (partition.committed === null && context.nowMs - fetchedMs < minStallThresholdMs) return false
    if (paused.has(partition)) return partition.stalledMs >= usualLimitMs
    if (partition.stalledMs < limitMs) return false
    if (!isWorkingOffBacklog) return true
    // Even a skipped partition gets some time, because librdkafka may have queued several rounds of its neighbours' records.
    const wasSkipped = partition.stalledMs >= sinceLastRoundMs + limitMs
    return partition.stalledMs >= (wasSkipped ? defaultMaxPollIntervalMs : turnWaitMaxMs)
  })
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

/** Reports all stalls in one finding. Its level is only `risk`, because a paused consumer looks just like a blocked one. */
export function describeStalls(context: GroupDiagnosisContext, stalled: readonly PartitionState[]): Draft[] {
  if (stalled.length === 0) return []
  // The finding is about all of these partitions, so it reports the shortest stall.
  const stalledMs = stalled.reduce((least, it) => Math.min(least, it.stalledMs), Infinity)
  const sinceMs = context.nowMs - stalledMs
  const start = dateFrom(context, sinceMs)
  const names = stalled.map(it => it.name)
  const positions = stalled.map(toPartitionPosition).map(it => ({ ...it, offset: context.findFirstRecord?.(it) ?? it.offset }))
  const ownerIds = new Set(stalled.map(it => it.memberId))
  const members = context.members.filter(it => ownerIds.has(it.member.memberId))
  // The rebalance that assigned the partitions may have been detected a little after the stall began.
  const rebalances = context.rebalances?.filter(it => it.atMs > sinceMs + minStallThresholdMs) ?? []
  const countBound = sinceMs < (context.rebalancesSinceMs ?? 0) ? 'at least ' : ''
  // After a rebalance, the current owners may only have inherited the stall.
  const culprit = rebalances.length === 0 ? members[0] : undefined
  const fromMembers = culprit ? ` from ${formatList(members.map(it => it.name))}` : ''
  const isEvictionLikely = suggestsEvictions(context)
  const progress = culprit && commitsInPlace(context, culprit) ? 'No progress' : 'No commits'
  const suspects =
    context.members.length === 0
      ? describeGroupSuspects(context.cumulativeActivity, context.name)
      : describeGroupSuspects(context.clientActivity, context.name, { partitions: stalled, idleMs: minStallThresholdMs })
  return [
    groupDraft(context, {
      id: 'member-stuck',
      harmless: `This is harmless if the application has paused consumption${culprit?.isCommitIntervalKnown === false ? ', or commits rarely' : ''}.`,
      sentence: `${context.name} is stuck on ${nameOrCount(names, 'partition')}.`,
      evidence: joinSentences(
        `${progress}${fromMembers} for ${start.isSinceBound ? 'at least ' : ''}${formatSeconds(stalledMs)}, and ${formatWaiting(stalled)}.`,
        culprit && describeLiveness(context, culprit, stalledMs),
        rebalances.length > 0 && `The stall has outlasted ${countBound}${plural(rebalances.length, 'rebalance')}.`,
        context.members.length === 0 && 'The group has no members at the moment.',
        isEvictionLikely && 'Members leave without committing, probably because a batch takes longer than max.poll.interval.ms.',
      ),
      cure: isEvictionLikely
        ? "If the application's log shows a poll timeout, lower max.poll.records or raise max.poll.interval.ms. Otherwise, look for a crash."
        : `Check what the application is doing with ${formatPositions(positions)}. It may have processed more than it has committed.\n${suspects}`,
      ...start,
      members,
      // A batch that takes too long is not the fault of its first record.
      ...(isEvictionLikely ? { topics: distinct(stalled.map(it => it.topic)) } : { records: positions }),
    }),
  ]
}

/** Whether members have left repeatedly without a commit, or one has left just when the default poll interval ran out. */
function suggestsEvictions(context: GroupDiagnosisContext): boolean {
  const { clientActivity, progress, rebalances = [] } = context
  // Where requests are observed, there is no need to guess.
  if (clientActivity !== undefined) return false
  const stays = listStaysWithoutCommit(context).map(it => it.toMs - it.fromMs)
  const areLongEnough = stays.reduce((sum, ms) => sum + ms, 0) >= stays.length * shortestPollIntervalMs
  const departuresAfterMs = rebalances.filter(it => it.left.length > 0).map(it => it.atMs - progress.uncommittedSinceMs)
  return (
    (stays.length > 1 && areLongEnough) ||
    [...stays, ...departuresAfterMs].some(ms => Math.abs(ms - defaultMaxPollIntervalMs) < minStallThresholdMs)
  )
}

/** For example "a, b, c and 7 more". Only the positions that are shown are formatted, because there may be thousands. */
function formatPositions(positions: readonly PartitionPosition[]): string {
  if (positions.length <= formattedPositionsMax) return formatList(positions.map(formatSeekPosition), formattedPositionsMax)
  const shown = positions.slice(0, formattedPositionsMax - 1).map(formatSeekPosition)
  return `${shown.join(', ')} and ${formatCount(positions.length - shown.length)} more`
}

function commitsInPlace({ nowMs }: GroupDiagnosisContext, { activity, partitions }: MemberContext): boolean {
  const recentSinceMs = nowMs - minStallThresholdMs
  return (activity?.commits?.counts.commits.lastMs ?? 0) > recentSinceMs && findLastCommitMs(partitions) < recentSinceMs
}

function describeLiveness(context: GroupDiagnosisContext, consumer: MemberContext, stalledMs: number): string {
  const isCommittingElsewhere = context.nowMs - findLastCommitMs(consumer.partitions) < stalledMs / 2
  if (isCommittingElsewhere) return 'The consumer has committed other partitions meanwhile.'
  if (commitsInPlace(context, consumer)) return 'The consumer keeps committing the same offsets.'
  if (consumer.activity === undefined) return 'The consumer may be blocked, or may have exited without leaving the group.'
  return `Heartbeats continue${fetchStatus(context, consumer) === 'stopped' ? ', but fetching has stopped' : ''}.`
}

/**
 * Reports a record that no member of a share group has accepted for too long. A member may hold a record for the lock duration, so
 * the limit is at least that long. The lock duration is known only for the brokers that this app runs.
 */
export function checkUnaccepted(context: GroupDiagnosisContext): Draft[] {
  if (!isShareGroup(context.detail.summary) || context.members.length === 0) return []
  // After a restart of the brokers, members that are gone stay listed until their sessions expire.
  if (context.clientActivity?.forgotten === 0 && context.members.every(it => it.activity === undefined)) return []
  const lockMs = context.shareGroup?.partitions[0]?.lockDurationMs
  // No member of a share group owns a partition, so `unassigned` covers all of them.
  const groupCommitIntervalMs = context.unassigned.commitIntervalMs ?? 0
  const limitMs = Math.max(minStallThresholdMs, 2 * groupCommitIntervalMs, lockMs ?? 0)
  const worstPartition = findHighestLag(context.partitions.filter(it => !isHeldByTransaction(it) && it.stalledMs >= limitMs))
  if (worstPartition === undefined) return []
  return [
    groupDraft(context, {
      id: 'record-not-accepted',
      harmless: 'This is harmless if the record just takes long to process.',
      sentence: `${context.name} has not accepted ${formatSeekPosition(toPartitionPosition(worstPartition))} for ${formatSeconds(worstPartition.stalledMs)}.`,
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

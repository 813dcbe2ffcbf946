// Finds groups that receive the same record again and again. The brokers only see that a client id has fetched an offset
// repeatedly, because a Fetch request names no group. The group is inferred from the committed offsets of that client's groups.
// Example: the client "rdkafka" has fetched offset 42 five more times. Of its groups, billing is committed at 42 and audit at 90, so
// the retries are attributed to billing.
// The brokers count requests in two ways: `total` is their number, and `seconds` is the number of distinct seconds in which they arrived.
// This file uses `seconds` to count restarts, because one start of a consumer may send several requests at once.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ConsumedTopic } from '../../../broker-core/traffic/consuming/consumed-topics.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { OffsetActivity } from '../../../broker-core/traffic/groups/offsets.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { Repeat } from '../../../broker-core/traffic/consuming/positions.ts'
import type { RepeatCounts } from '../../../broker-core/traffic/consuming/repeat-log.ts'
import { type ClientContext, type CommittedPartition, listCommitted, listGroupOffsets, rowsOfGroup } from './client-context.ts'

/** Fewer redeliveries are ordinary retries or restarts. */
export const repeatsMin = 3
/** After a consumer's first failure, its library may still send an automatic commit within this time. */
export const autoCommitDelayMs = 10_000
/** One restart may be a deployment. This many mean that the consumer keeps crashing. */
const restartsMin = 2
/** A consumer may seek back on purpose, to delay a record. It sleeps between the attempts, so it gets fewer redeliveries than this. */
export const intentionalRepeatsMax = 100
/** An application that reloads a topic on purpose waits longer than this between two reloads. */
const reloadIntervalMinMs = 2_000

/**
 * A `Repeat` says how many `times` an offset was redelivered to one client, and how many of those went to a new connection (`reconnects`).
 * This type attributes it to one of the client's groups.
 */
interface AttributedRepeat extends Repeat {
  /** The client's fetch activity on the topic. */
  readonly consumed: ConsumedTopic
  readonly partition: number
  readonly groupId: string
  /** The redeliveries were attributed to several groups, so the counts were divided between them. */
  readonly isEstimate: boolean
  /** Other groups to which the consumer may belong instead. */
  readonly alternativeGroups: readonly string[]
  /** The group cannot get past the offset, as opposed to reloading the topic on purpose. */
  readonly isBlocked: boolean
  readonly hasCommitted: boolean
}

/** The redeliveries of one offset to all clients of a group. */
export interface RetryLoop extends AttributedRepeat {
  readonly topic: string
  readonly clients: readonly ObservedClient[]
  readonly keepsRestarting: boolean
  /** It looks like a tool that shows the same records on each run: it commits nothing, and leaves its group. */
  readonly looksLikeViewerTool: boolean
}

/** Adds up the redeliveries to all clients of a group, because rebalances hand a failing record from one member to the next. */
export function findRetryLoops(context: ClientContext): RetryLoop[] {
  const redeliveries: AttributedRepeat[] = []
  for (const consumed of context.activity.consumed) {
    if (consumed.counts.repeats.total === 0) continue
    const fixedLoops = listFixedCrashLoops(context, consumed)
    // Each crash also redelivered the other partitions. They are not to blame, unless the consumer crashes again.
    const hasEndedWithFix = (repeat: AttributedRepeat) =>
      fixedLoops.some(it => it.groupId === repeat.groupId && Math.abs(repeat.lastMs - it.lastMs) < measureIntervalMs(it) / 2)
    for (const { partition, repeats, isConnected } of consumed.positions) {
      const attributed = repeats.flatMap(repeat => attributeRepeat(context, consumed, partition, repeat))
      redeliveries.push(...attributed.filter(it => !isConnected || !hasEndedWithFix(it)))
    }
  }
  const byRecord = groupedBy(redeliveries, it => JSON.stringify([it.groupId, it.consumed.topic, it.partition, it.offset]))
  return [...byRecord.values()]
    .map(recordRedeliveries => mergeIntoLoop(context, recordRedeliveries))
    .filter(it => it.times >= repeatsMin && !hasCommittedPast(context, it))
}

/** The offsets at which a consumer kept restarting, and which its group has committed past since. */
function listFixedCrashLoops(context: ClientContext, consumed: ConsumedTopic) {
  const crashLoops = consumed.positions.flatMap(({ partition, repeats }) =>
    repeats.filter(it => it.reconnects >= restartsMin).map(it => ({ ...it, consumed, partition })),
  )
  return listGroupOffsets(context, consumed)
    .flatMap(({ groupId }) => crashLoops.map(it => ({ ...it, groupId })))
    .filter(it => hasCommittedPast(context, it))
}

function mergeIntoLoop(context: ClientContext, redeliveries: readonly AttributedRepeat[]): RetryLoop {
  const first = redeliveries[0] as AttributedRepeat
  const sum = (field: 'times' | 'reconnects') => redeliveries.reduce((total, it) => total + it[field], 0)
  const sinceMs = Math.min(...redeliveries.map(it => it.sinceMs))
  const members = rowsOfGroup(context.activity.members, first.groupId)
  const hasReconnectedEachTime = sum('reconnects') === sum('times')
  const haveAllLeft = members.length > 0 && members.every(it => it.end?.how === 'left')
  return {
    ...first,
    topic: first.consumed.topic,
    clients: redeliveries.map(it => context.clientOf(it.consumed)),
    times: sum('times'),
    sinceMs,
    lastMs: Math.max(...redeliveries.map(it => it.lastMs)),
    keepsRestarting: sum('reconnects') >= restartsMin || members.some(it => keepsRejoining(it, sinceMs)),
    looksLikeViewerTool: !first.hasCommitted && hasReconnectedEachTime && haveAllLeft,
  }
}

/** The average time between two redeliveries. */
export const measureIntervalMs = ({ sinceMs, lastMs, times }: RepeatCounts): number => (lastMs - sinceMs) / Math.max(1, times - 1)

/** Whether any member has moved the group past a repeated offset since its last delivery. */
export function hasCommittedPast(
  { activity }: ClientContext,
  repeat: RepeatCounts & Pick<AttributedRepeat, 'groupId' | 'consumed' | 'partition'>,
): boolean {
  const { groupId, consumed, partition, offset, lastMs } = repeat
  const rows = rowsOfGroup(activity.offsets, groupId).filter(it => it.topic === consumed.topic)
  const commits = rows.flatMap(row => row.partitions.filter(it => it.partition === partition))
  if (commits.some(it => it.offset > offset && it.sinceMs >= lastMs)) return true
  // The offsets in a transaction are not tracked. It may be for other partitions, so it counts only once the next retry is overdue.
  const overdueMs = lastMs + 2 * measureIntervalMs(repeat)
  return (
    consumed.positions.some(it => it.partition === partition && it.offset > offset && it.requestedMs > overdueMs) &&
    rowsOfGroup(activity.commits, groupId).some(it => it.isTransactional && it.lastMs > overdueMs)
  )
}

function keepsRejoining({ counts: { joins } }: ObservedMember, loopSinceMs: number): boolean {
  const hasJoinedOften = joins.seconds > repeatsMin
  const hasJoinedWellAfterLoopBegan = joins.lastMs > loopSinceMs + autoCommitDelayMs
  return hasJoinedOften && hasJoinedWellAfterLoopBegan
}

/** Attributes a client's repeated fetches to the likeliest groups, and divides the counts between them. */
function attributeRepeat(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat): AttributedRepeat[] {
  const suspects = listSuspects(context, consumed, partition, repeat)
  const { blamed, alternativeGroups } = chooseBlamed(suspects, repeat)
  const times = Math.floor(repeat.times / blamed.length)
  return blamed.map(({ offset: committedOffset, row: { groupId } }) => {
    const hasCommitted = committedOffset >= 0
    return {
      ...repeat,
      times,
      reconnects: Math.floor(repeat.reconnects / blamed.length),
      isEstimate: blamed.length > 1,
      alternativeGroups,
      consumed,
      partition,
      groupId,
      isBlocked: hasCommitted || !mayBeReloading(repeat, times),
      hasCommitted,
    }
  })
}

/**
 * Returns the client's groups that may have caused a repeat. Those with the most clues come first, and then those with the highest
 * committed offset. A group that has committed well past the offset is left out: if it fetched the offset again, that was a replay.
 */
function listSuspects(context: ClientContext, consumed: ConsumedTopic, partition: number, repeat: Repeat): CommittedPartition[] {
  // One entry for each of the client's groups: its committed `offset` (negative if none), and a `row` that counts the client's
  // OffsetCommit and OffsetFetch requests for that group.
  const groupCommits = listCommitted(context, consumed, partition)
  const suspects = groupCommits.filter(it => hasStoppedAt(it, repeat) && wasActiveDuring(context, it.row, repeat))
  return suspects.sort((one, other) => countClues(other, repeat) - countClues(one, repeat) || other.offset - one.offset)
}

/** Two things point to a group: its consumer keeps restarting, and it has committed exactly the repeated offset. */
function countClues({ offset, row }: CommittedPartition, repeat: Repeat): number {
  const clues = [isRestarting(row, repeat), offset === repeat.offset]
  return clues.filter(Boolean).length
}

/** Whether a group's commits have stopped at the repeated offset or before it, by about the time that the repeats began. */
function hasStoppedAt({ offset: committedOffset, sinceMs: lastChangeMs }: CommittedPartition, repeat: Repeat): boolean {
  // librdkafka stores the offset of a record when it hands the record over, so its automatic commit is one past the failing one.
  if (committedOffset > repeat.offset + 1) return false
  const hasCommitted = committedOffset >= 0
  const allowedDelayMs = hasCommitted ? autoCommitDelayMs : 0
  return lastChangeMs <= repeat.sinceMs + allowedDelayMs
}

/** Whether the client was still acting for this group at the last repeat. */
function wasActiveDuring({ activity }: ClientContext, row: OffsetActivity, repeat: Repeat): boolean {
  const members = rowsOfGroup(activity.members, row.groupId).filter(it => it.client === row.client)
  // When the client's connection to the coordinator closed, and when each of its members was gone. Null if that has not happened yet.
  const endsMs = [row.closedMs, ...members.map(it => it.end?.atMs ?? it.disconnectedMs)]
  if (endsMs.some(endMs => endMs === null || endMs >= repeat.lastMs)) return true
  // A consumer that keeps crashing counts even if it happened to be down when another one caused the last repeat.
  const wasActiveShortlyBefore = repeat.lastMs - row.lastMs < autoCommitDelayMs
  return isRestarting(row, repeat) && wasActiveShortlyBefore
}

/** Whether the group's consumer keeps restarting: it reconnects, and fetches its committed offsets again and again. */
function isRestarting({ counts: { lookups: offsetFetches } }: OffsetActivity, repeat: Repeat): boolean {
  const keepsFetchingOffsets = offsetFetches.seconds > restartsMin && offsetFetches.lastMs >= repeat.sinceMs
  return repeat.reconnects >= restartsMin && keepsFetchingOffsets
}

/**
 * Chooses the groups to which a repeat is attributed, among those that have the same committed offset as the likeliest suspect.
 * One group is blamed for each consumer that received the redeliveries, the likeliest first. A group whose consumer keeps restarting
 * is blamed in any case.
 */
function chooseBlamed(suspects: readonly CommittedPartition[], repeat: Repeat) {
  const { consumers: consumerCount } = repeat
  const tiedSuspects = suspects.filter(it => it.offset === suspects[0]?.offset)
  const blamed = tiedSuspects.filter(({ row }, rank) => rank < consumerCount || isRestarting(row, repeat))
  // Restarts identify a group for certain. Without them, the choice was a guess, and the other groups are mentioned too.
  const isCertain = blamed.some(({ row }) => isRestarting(row, repeat))
  const alternatives = isCertain ? [] : tiedSuspects.slice(blamed.length)
  return { blamed, alternativeGroups: alternatives.map(it => it.row.groupId) }
}

/** A group that never commits may be reloading the topic on purpose. It would then fetch beyond the offset, and pause between reloads. */
function mayBeReloading({ deliveriesInPlace, sinceMs, lastMs }: Repeat, times: number): boolean {
  // `deliveriesInPlace` is how many times in a row a consumer that is still at this offset has received it.
  const neverGetsPastOffset = deliveriesInPlace > repeatsMin
  const isTooRapid = times >= intentionalRepeatsMax && lastMs - sinceMs < times * reloadIntervalMinMs
  return !neverGetsPastOffset && !isTooRapid
}

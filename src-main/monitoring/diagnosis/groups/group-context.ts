// Turns the raw inputs of a group's diagnosis into the state of each partition and member, which all checks share.
// The inputs are the latest sample (`detail`), the history of its committed offsets (`progress`) and, only for the local cluster,
// the client activity that the brokers have observed. A "wait" is the time from when records were first seen uncommitted until the next commit.
// Example: a partition is committed at 90 and ends at 100, and has had lag without a commit for 40 s. It gets `nextOffset` 90,
// `waiting` 10 and `stalledMs` 40,000. Whether that is overdue depends on its owner's `commitIntervalMs`.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import type { CommitActivity } from '../../../../broker-core/traffic/commits.ts'
import { isShareGroup, memberName } from '../../../shared/wording/member-name.ts'
import type { GroupDetail, GroupMember, GroupPartition } from '../../../contract/views/groups.ts'
import type { HeldPartition } from '../../../contract/views/transactions.ts'
import { oncePer } from '../../../base/once.ts'
import { averageRates, earlierRebalances, withEarlierProgress } from './earlier-history.ts'
import type { GroupInput, Rebalance } from './group-input.ts'
import type { TrendVerdict } from './lag-trend.ts'
import { indexByPartition, type PartitionIndex } from './partition-index.ts'
import { GroupProgress, type PartitionProgress, type OffsetSample, type Wait } from './progress.ts'
import { getActivityIndex, indexAssigned, type MemberActivity } from './activity-index.ts'

export type { MemberActivity }

/** The inputs of a group's diagnosis, organized by partition and by member. */
export interface GroupContext extends GroupInput {
  readonly progress: GroupProgress
  readonly name: string
  readonly nowMs: number
  readonly partitions: readonly PartitionState[]
  readonly members: readonly MemberContext[]
  /** The partitions that no member owns: all of them in a share group, or in a group without members. */
  readonly unowned: Owner
  /** Whether the brokers see a consumer that uses the group's offsets without being a member. */
  readonly hasStandalone: boolean
  /** The sum of `waiting` over all partitions. */
  readonly waiting: number
  /** Records per second. */
  readonly consumeRate: number | null
  readonly produceRate: number | null
}

/** Includes the lag's trend. Every sentence about the trend uses this one, so that none contradicts the trend arrow in the UI. */
export interface JudgedContext extends GroupContext, TrendVerdict {}

export interface PartitionState extends GroupPartition {
  readonly name: string
  /** The committed offset or, before the first commit, the first offset that the member received. */
  readonly nextOffset: number
  /** The lag, or 0 if only transaction markers follow. */
  readonly waiting: number
  /** How long the current member has gone without committing the waiting records. */
  readonly stalledMs: number
  readonly progress: Readonly<PartitionProgress> | undefined
  /** The open transaction that the group is waiting for in this partition. */
  readonly heldBy: HeldPartition | undefined
}

/** Whoever commits the offsets of some partitions: a member, or a consumer outside the group. */
export interface Owner {
  readonly partitions: readonly PartitionState[]
  /** The longest time that records have recently waited for a commit; null if no commit was seen. */
  readonly commitIntervalMs: number | null
  /** Whether enough commits were seen to tell when one is overdue. */
  readonly isCommitIntervalKnown: boolean
  /** The longest time that records waited for the last commit of their partition. */
  readonly lastCommitIntervalMs: number
}

export interface MemberContext extends Owner {
  readonly member: GroupMember
  readonly name: string
  readonly activity: MemberActivity | undefined
}

/** A commit interval counts as known after this many commits. */
const sureAfterCommits = 3
/** A commit within this time of a rebalance is probably caused by it, and says nothing about the commit interval. */
const handOverMs = 4_000
/** Until a group has been sampled for this long, its rates come from the client activity. */
const ratesKnownAfterMs = 5_000

const indexHeld = oncePer((held: readonly HeldPartition[]) => indexByPartition(held))

export function buildGroupContext(rawInput: GroupInput): GroupContext {
  const { detail, clientActivity } = rawInput
  const name = detail.summary.group
  const progress = rawInput.progress ?? buildProgress(rawInput.earlier === undefined ? [detail] : [rawInput.earlier, detail])
  const activityIndex = clientActivity && getActivityIndex(clientActivity)
  const activityByMember = new Map(detail.members.map(it => [it.memberId, activityIndex?.member(name, it.memberId)]))
  // Rebalances from before the sampled history are reconstructed from the client activity.
  const historyStartMs = Math.min(progress.startedMs ?? 0, rawInput.rebalances?.[0]?.atMs ?? Number.POSITIVE_INFINITY)
  const reconstructedRebalances =
    clientActivity && activityIndex ? earlierRebalances(name, clientActivity, historyStartMs, activityIndex.clientId) : []
  const input = { ...rawInput, rebalances: [...reconstructedRebalances, ...(rawInput.rebalances ?? [])] }
  const findHeld = indexHeld(rawInput.held ?? [])
  const partitions = detail.partitions.map(it =>
    buildPartitionState(it, input, progress, activityByMember.get(it.memberId ?? ''), findHeld),
  )
  const standalone = detail.members.length === 0 ? activityIndex?.standalone(detail.summary) : undefined
  const partitionsByMember = groupedBy(partitions, it => it.memberId)
  return {
    ...input,
    progress,
    name,
    nowMs: detail.asOfMs,
    partitions,
    members: detail.members.map(member => ({
      ...buildOwner(partitionsByMember.get(member.memberId) ?? [], activityByMember.get(member.memberId), input),
      member,
      name: memberName(detail.members, member.memberId),
      activity: activityByMember.get(member.memberId),
    })),
    unowned: buildOwner(partitionsByMember.get(null) ?? [], standalone, input),
    hasStandalone: standalone !== undefined,
    waiting: waitingIn(partitions),
    ...chooseRates(input, progress),
  }
}

export const waitingIn = (partitions: readonly PartitionState[]): number => partitions.reduce((sum, it) => sum + it.waiting, 0)
export const mostWaitingFirst = (partitions: readonly PartitionState[]): PartitionState[] =>
  partitions.toSorted((one, other) => other.waiting - one.waiting)

export function findMostWaiting(partitions: readonly PartitionState[]): PartitionState | undefined {
  if (partitions.length === 0) return undefined
  return partitions.reduce((most, it) => (it.waiting > most.waiting ? it : most))
}

function buildProgress(details: readonly GroupDetail[]): GroupProgress {
  const progress = new GroupProgress()
  for (const detail of details) progress.add(toOffsetSample(detail))
  return progress
}

export function toOffsetSample({ asOfMs: atMs, summary, partitions }: GroupDetail): OffsetSample {
  const committed = partitions
    .filter(it => it.committed !== null)
    .map(it => ({ topic: it.topic, partition: it.partition, offset: it.committed ?? 0, lag: it.lag && clampLag(it) }))
  return { atMs, state: summary.state, coordinatorId: summary.coordinatorId, partitions: committed }
}

const clampLag = ({ lag }: GroupPartition): number => Math.max(0, lag ?? 0)

function buildPartitionState(
  partition: GroupPartition,
  input: GroupInput,
  groupProgress: GroupProgress,
  activity: MemberActivity | undefined,
  findHeld: PartitionIndex<HeldPartition>,
): PartitionState {
  const { detail, rebalances } = input
  const sampledProgress = groupProgress.of(partition)
  // A wait that was already running at the first sample may have begun earlier, which the client activity can tell.
  const wasWaitingAtStart =
    sampledProgress !== undefined && sampledProgress.waitingSinceMs === groupProgress.startedMs && !sampledProgress.wasBlocked
  const progress =
    wasWaitingAtStart && input.clientActivity
      ? withEarlierProgress(sampledProgress, partition, detail, input.clientActivity)
      : sampledProgress
  // Before the first commit, the lag counts from the first record that the member received.
  const firstDelivery = partition.committed === null ? activity?.position(partition)?.firstDelivery : undefined
  const offset = partition.committed ?? firstDelivery?.offset ?? 0
  const lag = firstDelivery ? Math.max(0, (partition.endOffset ?? 0) - offset) : clampLag(partition)
  // Undefined if it is unknown whether records follow, or only transaction markers.
  let hasRecords: boolean | undefined = lag > 0
  if (hasRecords && !firstDelivery)
    hasRecords = input.hasRecordsFrom?.({ topic: partition.topic, partition: partition.partition, offset })
  // A single unchecked offset may be a marker, which some libraries never commit.
  const hasWorkToDo = hasRecords ?? lag > 1
  const ownedSinceMs = (activity && indexAssigned(activity.member)(partition)[0]?.sinceMs) ?? rebalances?.at(-1)?.atMs ?? 0
  // A stall counts only since the member got the partition, finished restoring its state, and the computer last woke up.
  const stalledSinceMs = Math.max(
    progress?.waitingSinceMs ?? firstDelivery?.atMs ?? detail.asOfMs,
    ownedSinceMs,
    activity?.restoredMs(partition) ?? 0,
    input.clientActivity?.resumedMs ?? 0,
  )
  // A consumer that is known to use read_uncommitted is not blocked by transactions.
  const mayBeHeld = lag !== 0 && activity?.position(partition)?.isReadCommitted !== false
  const blocksGroup = (it: HeldPartition) => offset <= it.lastStableOffset && it.waitingGroups.includes(detail.summary.group)
  // The fields are copied one by one, because `...partition` would take several times as long as the rest of the diagnosis.
  return {
    topic: partition.topic,
    partition: partition.partition,
    committed: partition.committed,
    startOffset: partition.startOffset,
    endOffset: partition.endOffset,
    lag: partition.lag,
    lagMs: partition.lagMs,
    memberId: partition.memberId,
    metadata: partition.metadata,
    name: partitionName(partition.topic, partition.partition),
    nextOffset: offset,
    waiting: hasRecords === false ? 0 : lag,
    stalledMs: hasWorkToDo ? Math.max(0, detail.asOfMs - stalledSinceMs) : 0,
    progress,
    heldBy: mayBeHeld ? findHeld(partition).find(blocksGroup) : undefined,
  }
}

/**
 * Estimates the commit interval of whoever owns these partitions, from how long their records waited for recent commits.
 * While few such waits are known, the pauses between the owner's OffsetCommit requests are used as well. They are less reliable,
 * because some libraries commit only when offsets have changed.
 */
function buildOwner(
  partitions: readonly PartitionState[],
  activity: Pick<MemberActivity, 'commits'> | undefined,
  { rebalances = [] }: GroupInput,
): Owner {
  let waitCount = 0
  let longestWaitMs = 0
  let lastCommitIntervalMs = 0
  for (const { progress } of partitions) {
    if (progress === undefined || progress.waits.length === 0) continue
    const waits = summarizeWaits(progress.waits, rebalances)
    waitCount = Math.max(waitCount, waits.count)
    longestWaitMs = Math.max(longestWaitMs, waits.longestMs)
    lastCommitIntervalMs = Math.max(lastCommitIntervalMs, waits.lastMs)
  }
  const commits = waitCount >= sureAfterCommits ? undefined : activity?.commits
  const pauses = summarizeWaits(commits === undefined ? [] : listCommitPauses(commits), rebalances)
  return {
    partitions,
    commitIntervalMs: waitCount + pauses.count === 0 ? null : Math.max(longestWaitMs, pauses.longestMs),
    isCommitIntervalKnown: Math.max(waitCount, pauses.count) >= sureAfterCommits,
    lastCommitIntervalMs,
  }
}

/** Turns the durations between the last commits, which end at `lastMs`, into periods with a start and an end. */
function listCommitPauses({ lastMs, pausesMs }: CommitActivity): Wait[] {
  let untilMs = lastMs - pausesMs.reduce((sum, ms) => sum + ms, 0)
  return pausesMs.map(pauseMs => {
    const fromMs = untilMs
    untilMs += pauseMs
    return { fromMs, untilMs }
  })
}

/** Ignores the extra commits around a rebalance, and the part of a wait that belonged to the previous owner. */
function summarizeWaits(waits: readonly Wait[], rebalances: readonly Rebalance[]) {
  const summary = { count: 0, longestMs: 0, lastMs: 0 }
  for (const { fromMs, untilMs } of waits) {
    const rebalancedMs = findLastRebalanceMs(rebalances, untilMs + handOverMs)
    const isNearRebalance = rebalancedMs >= untilMs - handOverMs
    if (isNearRebalance) continue
    summary.count += 1
    summary.lastMs = untilMs - Math.max(fromMs, rebalancedMs)
    summary.longestMs = Math.max(summary.longestMs, summary.lastMs)
  }
  return summary
}

/** A binary search for the last rebalance up to `untilMs`. */
function findLastRebalanceMs(rebalances: readonly Rebalance[], untilMs: number): number {
  let low = 0
  let high = rebalances.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((rebalances[middle] as Rebalance).atMs <= untilMs) low = middle + 1
    else high = middle
  }
  return low === 0 ? Number.NEGATIVE_INFINITY : (rebalances[low - 1] as Rebalance).atMs
}

/**
 * Chooses the best source for each rate:
 * - Right after sampling has begun, both are the averages from the client activity.
 * - The produce rate is the sampler's, which notices the end of a burst sooner than the rate from commit to commit.
 * - The consume rate is measured from commit to commit. A share group uses the sampler's, because it consumes past its start offset.
 */
function chooseRates(
  { detail, clientActivity }: GroupInput,
  progress: GroupProgress,
): Pick<GroupContext, 'consumeRate' | 'produceRate'> {
  const { summary } = detail
  const roundRate = (rate: number | null) => (rate === null ? null : Math.max(0, Math.round(rate * 10) / 10))
  const { committedPerSecond = null, lagGrowthPerSecond } = summary
  const sampledProduceRate =
    committedPerSecond === null || lagGrowthPerSecond === null ? null : committedPerSecond + lagGrowthPerSecond
  const isJustSampled = detail.asOfMs - (progress.startedMs ?? 0) < ratesKnownAfterMs
  const averagesSinceStart = isJustSampled && clientActivity ? averageRates(detail, clientActivity) : undefined
  if (averagesSinceStart !== undefined)
    return { consumeRate: roundRate(averagesSinceStart.consumed), produceRate: roundRate(averagesSinceStart.produced) }
  const commitToCommit = progress.rates()
  const consumeRate = isShareGroup(summary) ? (committedPerSecond ?? commitToCommit?.consumed) : commitToCommit?.consumed
  return {
    consumeRate: roundRate(consumeRate ?? null),
    produceRate: roundRate(sampledProduceRate ?? commitToCommit?.produced ?? null),
  }
}

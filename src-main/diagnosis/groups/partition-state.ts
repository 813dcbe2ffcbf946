// Works out how many records are waiting for a group in one partition, and for how long they have gone without a commit.
// Example: a partition is committed at 90 and ends at 100, and has had lag without a commit for 40 s. It gets `nextOffset` 90,
// `waitingRecords` 10 and `stalledMs` 40,000.
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupPartition } from '../../contract/views/groups.ts'
import type { HeldPartition } from '../../contract/views/transactions.ts'
import { withEarlierProgress } from './earlier-history.ts'
import type { GroupInput } from './group-input.ts'
import type { PartitionIndex } from './partition-index.ts'
import { GroupProgress, type PartitionProgress } from '../../sampling/progress/progress.ts'
import { indexAssigned, type MemberActivity } from './activity-index.ts'

export interface PartitionState extends GroupPartition {
  readonly name: string
  /** The committed offset or, before the first commit, the first offset that the member received. */
  readonly nextOffset: number
  /** The lag, or 0 if only transaction markers follow. */
  readonly waitingRecords: number
  /** If so, `waitingRecords` is only an upper bound. */
  readonly isCompacted: boolean
  /** How long the current member has gone without committing the waiting records. */
  readonly stalledMs: number
  /** What the samples so far show of the commits in this partition. */
  readonly progress: Readonly<PartitionProgress> | undefined
  /** The open transaction that the group is waiting for in this partition. */
  readonly openTransaction: HeldPartition | undefined
}

/** `activity` is what the brokers have observed of the partition's owner. It is only available for the local cluster. */
export function buildPartitionState(
  partition: GroupPartition,
  input: GroupInput,
  groupProgress: GroupProgress,
  activity: MemberActivity | undefined,
  findOpenTransactions: PartitionIndex<HeldPartition>,
): PartitionState {
  const { asOfMs } = input.detail
  const progress = findProgress(partition, input, groupProgress)
  // Before the first commit, the lag counts from the first record that the member received.
  const firstDelivery = partition.committed === null ? activity?.position(partition)?.firstDelivery : undefined
  const nextOffset = partition.committed ?? firstDelivery?.offset ?? 0
  const lag = firstDelivery ? Math.max(0, (partition.endOffset ?? 0) - nextOffset) : clampLag(partition)
  // A lag can consist of transaction markers alone, but not if it starts with a record that the member has received.
  const startsWithDeliveredRecord = lag > 0 && Boolean(firstDelivery)
  const lagContent = startsWithDeliveredRecord ? 'records' : classifyLag(partition, nextOffset, lag, input)

  const waitingSinceMs = progress?.waitingSinceMs ?? firstDelivery?.atMs ?? asOfMs
  const stalledSinceMs = Math.max(waitingSinceMs, findConsumableSinceMs(partition, input, activity))
  const mayAwaitTransaction = lag !== 0 && !isKnownToReadUncommitted(partition, activity)
  // The fields are copied one by one, because `...partition` would take several times as long as the rest of the diagnosis.
  return {
    topic: partition.topic,
    partition: partition.partition,
    committed: partition.committed,
    startOffset: partition.startOffset,
    endOffset: partition.endOffset,
    lag: partition.lag,
    lagMs: partition.lagMs,
    lagMsAtLeast: partition.lagMsAtLeast,
    memberId: partition.memberId,
    metadata: partition.metadata,
    name: partitionName(partition.topic, partition.partition),
    nextOffset,
    waitingRecords: lagContent === 'no-records' ? 0 : lag,
    isCompacted: lag > 0 && input.cleanupPolicy?.(partition.topic)?.includes('compact') === true,
    stalledMs: lagContent === 'records' ? Math.max(0, asOfMs - stalledSinceMs) : 0,
    progress,
    openTransaction: mayAwaitTransaction ? findTransactionAhead(findOpenTransactions(partition), nextOffset, input) : undefined,
  }
}

/**
 * Returns what the samples of the group's offsets show for the partition. If records were already waiting at the very first sample, the
 * samples cannot tell since when. The time before is then filled in from the requests that the local brokers saw (`clientActivity`).
 */
function findProgress(
  partition: GroupPartition,
  { detail, clientActivity }: GroupInput,
  groupProgress: GroupProgress,
): PartitionState['progress'] {
  const sampled = groupProgress.of(partition)
  if (sampled === undefined || !clientActivity) return sampled
  // If something has kept the group from consuming, such as a missing leader, the time before that must not count.
  if (sampled.wasBlocked) return sampled
  const wasWaitingAtFirstSample = sampled.waitingSinceMs === groupProgress.startedMs
  return wasWaitingAtFirstSample ? withEarlierProgress(sampled, partition, detail, clientActivity) : sampled
}

/**
 * Tells whether a lag includes records to consume, or only transaction markers and aborted records. If that has not been checked,
 * a lag of one may be a marker, which some libraries never commit. A higher one is assumed to include records.
 */
function classifyLag(
  { topic, partition }: GroupPartition,
  offset: number,
  lag: number,
  input: GroupInput,
): 'records' | 'no-records' | 'maybe-marker' {
  if (lag <= 0) return 'no-records'
  const hasRecords = input.hasRecordsFrom?.({ topic, partition, offset })
  if (hasRecords === undefined) return lag > 1 ? 'records' : 'maybe-marker'
  return hasRecords ? 'records' : 'no-records'
}

/** A consumer with read_uncommitted is not blocked by transactions. */
const isKnownToReadUncommitted = (partition: GroupPartition, activity: MemberActivity | undefined): boolean =>
  activity?.position(partition)?.isReadCommitted === false

/** A member can consume only once it has been assigned the partition, has restored its Streams state, and the computer is awake. */
function findConsumableSinceMs(partition: GroupPartition, input: GroupInput, activity: MemberActivity | undefined): number {
  const findAssignments = activity && indexAssigned(activity.member)
  const lastRebalanceMs = input.rebalances?.at(-1)?.atMs ?? 0
  const assignedMs = findAssignments?.(partition)[0]?.sinceMs ?? lastRebalanceMs
  const stateRestoredMs = activity?.restoredMs(partition) ?? 0
  const wokeUpMs = input.clientActivity?.resumedMs ?? 0
  return Math.max(assignedMs, stateRestoredMs, wokeUpMs)
}

/** Finds the open transaction that the group is waiting for. A group that has got past the last stable offset is not waiting. */
function findTransactionAhead(
  transactions: readonly HeldPartition[],
  nextOffset: number,
  { detail }: GroupInput,
): HeldPartition | undefined {
  return transactions.find(it => nextOffset <= it.lastStableOffset && it.waitingGroups.includes(detail.summary.group))
}

export const clampLag = ({ lag }: GroupPartition): number => Math.max(0, lag ?? 0)

export const sumWaitingRecords = (partitions: readonly PartitionState[]): number =>
  partitions.reduce((sum, it) => sum + it.waitingRecords, 0)
export const sortByHighestLag = (partitions: readonly PartitionState[]): PartitionState[] =>
  partitions.toSorted((one, other) => other.waitingRecords - one.waitingRecords)

export function findHighestLag(partitions: readonly PartitionState[]): PartitionState | undefined {
  if (partitions.length === 0) return undefined
  return partitions.reduce((most, it) => (it.waitingRecords > most.waitingRecords ? it : most))
}

/** When a commit last advanced any of these partitions, or 0 if none was seen. */
export const findLastCommitMs = (partitions: readonly PartitionState[]): number =>
  partitions.reduce((last, it) => Math.max(last, it.progress?.lastCommitMs ?? 0), 0)

export const findLongestStallMs = (partitions: readonly PartitionState[]): number =>
  partitions.reduce((most, it) => Math.max(most, it.stalledMs), 0)

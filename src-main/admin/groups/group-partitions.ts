// Computes a group's lag from offsets that were just fetched: first for each partition, and then for the whole group. With the committed
// offset 70 and the end offset 100, the lag is 30. If retention has moved the start offset to 80, the lag is 20, and 10 records count as
// removed. `lagMs` is the age of the oldest unconsumed record. In all these values, null means unknown.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { GroupPartition, GroupSummary } from '../../contract/views/groups.ts'
import type { Backlog, OffsetHistory } from '../../sampling/offset-history.ts'
import { summarizePastEnd } from '../../sampling/groups/partition-lag.ts'
import type { PartitionProgress } from '../../sampling/progress/progress.ts'
import type { Committed } from '../../sampling/polling/probe.ts'
import {
  combineTimeLags,
  pickTimeLag,
  secondsToCatchUp,
  sumLags,
  type TimeLag,
  toPartitionLag,
  unknownLag,
} from '../../contract/lag.ts'

interface PartitionState extends Pick<GroupPartition, 'startOffset' | 'endOffset' | 'memberId'> {
  /** The entry from the group's offsets. A negative offset in it means that nothing has been committed. */
  readonly commit: Committed | undefined
  /** As of the sampler's last poll. The group may have moved on since. */
  readonly progress: Pick<PartitionProgress, 'offset' | 'unmovedSinceMs'> | undefined
}

/** Returns the row of one partition. `addTimeLag` completes it. */
export function toGroupPartition({ topic, partition }: TopicPartition, state: PartitionState): GroupPartition {
  const { commit, startOffset, endOffset, memberId, progress } = state
  const committed = commit === undefined || commit.offset < 0 ? null : commit.offset
  const resumeOffset = findResumeOffset({ committed, startOffset })
  const lag = committed === null ? null : countLag(resumeOffset, state)
  const hasLag = lag !== null && lag > 0
  const isStillStalled = hasLag && progress !== undefined && progress.offset === committed
  return {
    topic,
    partition,
    committed,
    startOffset,
    endOffset,
    lag,
    lagMs: lag === 0 ? 0 : null,
    memberId,
    metadata: commit === undefined || commit.metadata === '' ? null : commit.metadata,
    stoodSinceMs: isStillStalled ? progress.unmovedSinceMs : null,
  }
}

/** Undefined for a partition without lag. */
function toBacklog(row: GroupPartition): (Backlog & TopicPartition) | undefined {
  const { topic, partition, lag, endOffset } = row
  return (lag ?? 0) > 0 && endOffset !== null ? { topic, partition, offset: findResumeOffset(row), endOffset } : undefined
}

export function addTimeLag(row: GroupPartition, history: OffsetHistory | undefined, atMs: number): GroupPartition {
  const backlog = toBacklog(row)
  return backlog && history ? { ...row, ...pickTimeLag(history.measureTimeLag(backlog, atMs)) } : row
}

/** A consumer resumes at the committed offset, or at the start of the log if retention has deleted the record at that offset. */
const findResumeOffset = ({ committed, startOffset }: Pick<GroupPartition, 'committed' | 'startOffset'>): number =>
  Math.max(committed ?? 0, startOffset ?? 0)

/**
 * The lag is negative if the committed offset is past the end offset. That cannot be an effect of timing, because the end offset was
 * fetched after the committed offset.
 */
function countLag(resumeOffset: number, { commit, endOffset }: PartitionState): number | null {
  if (endOffset === null) return null
  const offsetLag = endOffset - resumeOffset
  // The broker reports a share group's lag itself. It can be lower, because records are acknowledged out of order.
  return Math.min(offsetLag, commit?.shareLag ?? offsetLag)
}

type GroupTotals = Pick<
  GroupSummary,
  'uncommittedPartitions' | keyof TimeLag | 'secondsToCatchUp' | 'pastEnd' | 'removed' | 'lag' | 'worstLag'
>

/** Returns the fields of a group's summary that follow from the rows of its partitions. */
export function sumUpGroupPartitions(partitions: readonly GroupPartition[], lagGrowthPerSecond: number | null): GroupTotals {
  const hasAnyCommit = partitions.some(it => it.committed !== null)
  const lag = hasAnyCommit ? sumLags(partitions.map(toPartitionLag)) : unknownLag
  // An empty partition needs no commit, so it is not counted.
  const uncommittedCount = partitions.filter(it => it.committed === null && it.endOffset !== it.startOffset).length
  const partitionsWithKnownLag = partitions.filter(it => it.lag !== null)
  return {
    ...(uncommittedCount > 0 && { uncommittedPartitions: uncommittedCount }),
    ...combineTimeLags(lag, partitions),
    secondsToCatchUp: secondsToCatchUp(lag, lagGrowthPerSecond),
    pastEnd: summarizePastEnd(partitionsWithKnownLag.map(it => ({ ...it, recordsPastEnd: countOffsetsPastEnd(it) }))),
    removed: countRemovedRecords(partitionsWithKnownLag),
    lag,
    worstLag: findWorstLag(partitionsWithKnownLag),
  }
}

/** Returns by how much the committed offset exceeds the end offset, which shows as a negative lag. */
const countOffsetsPastEnd = ({ lag }: GroupPartition): number => (lag !== null && lag < 0 ? -lag : 0)

/** Counts the records that retention deleted before the group consumed them. */
const countRemovedRecords = (partitions: readonly GroupPartition[]): number =>
  partitions.reduce((sum, it) => sum + Math.max(0, findResumeOffset(it) - (it.committed ?? 0)), 0)

/** Returns the partition with the highest lag. A negative lag is reported as 0. */
function findWorstLag(partitions: readonly GroupPartition[]): GroupSummary['worstLag'] {
  if (partitions.length === 0) return null
  const worst = partitions.reduce((worstSoFar, next) => (isWorse(next, worstSoFar) ? next : worstSoFar))
  return { topic: worst.topic, partition: worst.partition, lag: Math.max(0, worst.lag ?? 0) }
}

/** A partition whose committed offset is past the end has no real lag, so any later partition takes its place. */
const isWorse = (next: GroupPartition, worstSoFar: GroupPartition): boolean =>
  countOffsetsPastEnd(worstSoFar) > 0 || (next.lag ?? 0) > (worstSoFar.lag ?? 0)

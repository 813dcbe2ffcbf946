// Why a healthy consumer can leave records uncommitted for much longer than usual: it commits only between polls, so not during a large
// batch, and it processes a backlog one partition at a time. The constants are the Java client's defaults, since no request reveals them.
import { identifyLibrary } from '../libraries.ts'
import type { MemberContext } from './group-context.ts'
import type { PartitionState } from './partition-state.ts'
import type { PartitionProgress } from '../../sampling/progress/progress.ts'

export const defaultMaxPollIntervalMs = 300_000
const defaultMaxPollRecords = 500
/** At this pace, a full batch takes half of the poll interval. A slower consumer is reported before it is evicted. */
const slowestMsPerRecord = defaultMaxPollIntervalMs / 2 / defaultMaxPollRecords

const listWaits = ({ partitions }: MemberContext): PartitionProgress['waits'] =>
  partitions.flatMap(it => it.progress?.waits ?? [])

/** How long the batch that the member may be processing takes at half of its best recent rate. */
export function estimateBatchMs(member: MemberContext): number {
  const rateByCommit = new Map<number, number>()
  let bestRate = 0
  for (const { untilMs, recordsPerMs } of listWaits(member)) {
    const rate = (rateByCommit.get(untilMs) ?? 0) + recordsPerMs
    rateByCommit.set(untilMs, rate)
    bestRate = Math.max(bestRate, rate)
  }
  const records = member.partitions.reduce((sum, it) => sum + countPolledRecords(member, it), 0)
  return Math.min(records, defaultMaxPollRecords) * Math.min(slowestMsPerRecord, 2 / bestRate)
}

/** An upper bound: the records that had been produced by the last poll and, if the brokers can tell, have been delivered. */
function countPolledRecords({ activity }: MemberContext, partition: PartitionState): number {
  const { nextOffset, progress, waitingRecords } = partition
  const deliveredEnd = activity?.position(partition)?.deliveredEnd ?? -1
  const end = Math.min(progress?.endAtLastPoll ?? Infinity, deliveredEnd < 0 ? Infinity : deliveredEnd)
  return Math.max(0, Math.min(waitingRecords, end - nextOffset))
}

/** The median time between the member's recent commits, or 0. Sparse records may have waited much less than that, by luck. */
export function measureCommitGapMs(member: MemberContext): number {
  const commitTimes = [...new Set(listWaits(member).map(it => it.untilMs))].sort((one, other) => one - other)
  const gaps = commitTimes.slice(1).map((atMs, index) => atMs - (commitTimes[index] ?? atMs))
  return gaps.sort((one, other) => one - other)[Math.floor(gaps.length / 2)] ?? 0
}

/**
 * Returns the latest time since which two partitions have waited together and both been committed, or -Infinity. Partitions take turns in
 * order, so one that has been waiting since before then was skipped. A single partition proves nothing: its turn can span many commits.
 */
export function findLastRoundMs(member: MemberContext): number {
  const waits = listWaits(member).toSorted((one, other) => other.fromMs - one.fromMs || other.untilMs - one.untilMs)
  return waits.find((wait, index) => wait.untilMs > (waits[index - 1]?.fromMs ?? Infinity))?.fromMs ?? -Infinity
}

/** Returns the partitions that the brokers have seen the member leave out of its fetches for `minMs`, for no reason other than a pause. */
export function findPausedPartitions({ activity, partitions }: MemberContext, minMs: number): Set<PartitionState> {
  // librdkafka fetches all partitions into one queue. Other clients skip those with buffered records, and Java even skips their brokers.
  const hasSharedQueue = activity?.client !== undefined && identifyLibrary(activity.client)?.library === 'librdkafka'
  const fetches = partitions.flatMap(partition => {
    const position = activity?.position(partition)
    if (position === undefined) return []
    const mayBeBuffered = position.deliveredEnd < 0 || position.deliveredEnd > partition.nextOffset
    return { partition, atMs: position.requestedMs, mayDelayOthers: mayBeBuffered && !hasSharedQueue }
  })
  const lastFetchMs = fetches.reduce((last, it) => Math.max(last, it.atMs), 0)
  const dueMs = fetches.reduce((first, it) => (it.mayDelayOthers ? Math.min(first, it.atMs) : first), lastFetchMs)
  return new Set(fetches.filter(it => dueMs - it.atMs >= minMs).map(it => it.partition))
}

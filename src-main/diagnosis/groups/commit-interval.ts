// Estimates how often a consumer commits, which decides when its next commit is overdue.
// Example: its records waited 4 s, 5 s and 3 s for the last three commits. Its commit interval is then known to be 5 s.
// The app polls the group's offsets, and each poll is a sample. A `Wait` lasts from the first sample that shows lag at an offset until
// the commit that moves this offset.
import type { CommitActivity } from '../../../broker-core/traffic/groups/commits.ts'
import type { GroupInput, Rebalance } from './group-input.ts'
import type { Wait } from '../../sampling/progress/progress.ts'
import { type CommitInterval, knownIntervalCommitsMin } from '../../sampling/progress/stall-rule.ts'
import type { MemberActivity } from './activity-index.ts'
import type { PartitionState } from './partition-state.ts'

/** Whoever commits the offsets of some partitions: a member, or a consumer outside the group. */
export interface Committer extends CommitInterval {
  readonly partitions: readonly PartitionState[]
  /** The longest time that records waited for the last commit of their partition. */
  readonly lastCommitIntervalMs: number
}

/** A commit within this time of a rebalance is probably caused by it, and says nothing about the commit interval. */
const nearRebalanceMs = 4_000

/**
 * Estimates the commit interval of whoever owns these partitions. The best source is the samples, which show how long records
 * waited for each commit. Until those show enough commits, the times between the OffsetCommit requests that the brokers have seen
 * are used too. They are less reliable, because some libraries commit only when offsets have changed.
 */
export function buildCommitter(
  partitions: readonly PartitionState[],
  activity: Pick<MemberActivity, 'commits'> | undefined,
  { rebalances = [] }: GroupInput,
): Committer {
  const fromSamples = summarizePartitionWaits(partitions, rebalances)
  const hasEnoughSamples = fromSamples.count >= knownIntervalCommitsMin
  const commitRequests = activity?.commits
  const pausesBetweenRequests = hasEnoughSamples || commitRequests === undefined ? [] : listCommitPauses(commitRequests)
  const fromRequests = summarizeWaits(pausesBetweenRequests, rebalances)
  const commitCount = Math.max(fromSamples.count, fromRequests.count)
  return {
    partitions,
    commitIntervalMs: commitCount === 0 ? null : Math.max(fromSamples.longestMs, fromRequests.longestMs),
    isCommitIntervalKnown: commitCount >= knownIntervalCommitsMin,
    lastCommitIntervalMs: fromSamples.lastMs,
  }
}

interface WaitSummary {
  count: number
  longestMs: number
  /** The duration of the most recent wait. */
  lastMs: number
}

/** Takes the maximum of each figure over the partitions. The counts are not added, because one commit covers several partitions. */
function summarizePartitionWaits(partitions: readonly PartitionState[], rebalances: readonly Rebalance[]): WaitSummary {
  const maximum = { count: 0, longestMs: 0, lastMs: 0 }
  for (const { progress } of partitions) {
    if (progress === undefined || progress.waits.length === 0) continue
    const { count, longestMs, lastMs } = summarizeWaits(progress.waits, rebalances)
    maximum.count = Math.max(maximum.count, count)
    maximum.longestMs = Math.max(maximum.longestMs, longestMs)
    maximum.lastMs = Math.max(maximum.lastMs, lastMs)
  }
  return maximum
}

/** Returns the periods between the latest commits. For example, pauses of 3 and 2 before a last commit at 10 give 5 to 8, and 8 to 10. */
function listCommitPauses({ lastMs: lastCommitMs, pausesMs }: CommitActivity): Wait[] {
  let untilMs = lastCommitMs - pausesMs.reduce((sum, ms) => sum + ms, 0)
  return pausesMs.map(pauseMs => {
    const fromMs = untilMs
    untilMs += pauseMs
    return { fromMs, untilMs }
  })
}

/** Ignores the extra commits around a rebalance, and the part of a wait that belonged to the previous owner. */
function summarizeWaits(waits: readonly Wait[], rebalances: readonly Rebalance[]): WaitSummary {
  const summary = { count: 0, longestMs: 0, lastMs: 0 }
  for (const { fromMs, untilMs } of waits) {
    // The wait ends with a commit at `untilMs`. A rebalance shortly before that commit counts, and so does one shortly after it.
    const rebalancedMs = findLastRebalanceMs(rebalances, untilMs + nearRebalanceMs)
    const isNearRebalance = rebalancedMs >= untilMs - nearRebalanceMs
    if (isNearRebalance) continue
    summary.count += 1
    summary.lastMs = untilMs - Math.max(fromMs, rebalancedMs)
    summary.longestMs = Math.max(summary.longestMs, summary.lastMs)
  }
  return summary
}

/** Returns the time of the last rebalance up to `untilMs`, by binary search. Without one, the result is -Infinity: long ago. */
function findLastRebalanceMs(rebalances: readonly Rebalance[], untilMs: number): number {
  let low = 0
  let high = rebalances.length
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if ((rebalances[middle] as Rebalance).atMs <= untilMs) low = middle + 1
    else high = middle
  }
  return low === 0 ? Number.NEGATIVE_INFINITY : (rebalances[low - 1] as Rebalance).atMs
}

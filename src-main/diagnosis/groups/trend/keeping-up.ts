// Decides whether a group keeps up with its producers.
// Example: 100 records arrive per second, and 400 are waiting. That is less than 5 s of traffic, so "The group is keeping up."
// Such a sentence is a `Verdict`: the headline of the group's page, with a tone (`good` or `info`) and some details.
// A `GroupContext` has the state of the group, its members and its partitions. In it, `waitingRecords` is the lag, except that it is 0 if
// only transaction markers are left. A partition's *stall* (`stalledMs`) is how long its waiting records have gone without a commit.
import type { Verdict } from '../../../contract/views/findings.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import { plainVerdict } from '../../finding.ts'
import { formatSeconds, joinSentences } from '../../wording.ts'
import type { GroupDiagnosisContext } from '../group-context.ts'
import type { Committer } from '../commit-interval.ts'
import { describeLag, formatRecordRate } from '../group-draft.ts'
import { describeUnknownLag, explainEmptyLag, hasUnknownLag } from '../lag-text.ts'
import { findLongestStallMs } from '../partition-state.ts'
import { negligibleLag } from '../../../sampling/progress/progress.ts'
import { minStallThresholdMs } from '../../../sampling/progress/stall-rule.ts'

/** A lag of fewer records than are produced in this time is normal. */
const normalLagSeconds = 5
/** A commit interval this long is worth mentioning, since most clients commit every 5 s. */
export const rareCommitIntervalMs = 10_000

/** A commit is still on time if it takes up to this many times the usual interval, plus `commitSlackMs`. */
export const commitJitterFactor = 1.25
const commitSlackMs = 2_000

export const isKeepingUp = (context: GroupDiagnosisContext): boolean => judgeKeepingUp(context)?.tone === 'good'

/** Returns undefined if the group has more lag than its traffic, its commit interval or an open transaction explains. */
export function judgeKeepingUp(context: GroupDiagnosisContext): Verdict | undefined {
  const schedule = findCommitSchedule(context)
  const isLagNormal = isLagSmall(context) || fitsCommitInterval(context, schedule) || isBetweenRareCommits(context, schedule)
  if (!isLagNormal) return judgeTransactionWait(context)
  if (hasUnknownLag(context.partitions)) return describePartlyUnknownLag(context)
  const details = joinSentences(describeConsumption(context), describeRareCommits(context, schedule), explainEmptyLag(context))
  return plainVerdict('good', 'The group is keeping up.', details)
}

/** How a group commits. If its members differ, the slowest one counts. */
interface CommitSchedule {
  /** The longest time that records have waited for one of the recent commits, and for the very last one. 0 if no commit was seen. */
  readonly usualIntervalMs: number
  readonly lastIntervalMs: number
  /** True if the last commits have covered all waiting records, and no commit is overdue. */
  readonly isOnTime: boolean
  /** True if the commits are on time, but far apart. */
  readonly isRare: boolean
}

function findCommitSchedule({ members, unassigned, progress: offsetHistory }: GroupDiagnosisContext): CommitSchedule {
  // A committer is whoever commits some of the partitions. `unassigned` stands for those that no member owns, because a consumer outside
  // the group may commit them.
  const committers = [...members, unassigned]
  const usualIntervalMs = committers.reduce((most, it) => Math.max(most, it.commitIntervalMs ?? 0), 0)
  const lastIntervalMs = committers.reduce((most, it) => Math.max(most, it.lastCommitIntervalMs), 0)
  const isOnTime = committers.every(commitsOnTime)
  const hasSeenCommit = offsetHistory.commits > 0
  const isRare = isOnTime && usualIntervalMs >= rareCommitIntervalMs && hasSeenCommit
  return { usualIntervalMs, lastIntervalMs, isOnTime, isRare }
}

function commitsOnTime({ partitions, commitIntervalMs }: Committer): boolean {
  return partitions.every(({ waitingRecords, stalledMs, progress: offsetHistory }) => {
    if (waitingRecords <= negligibleLag) return true
    // There is a backlog if records have to wait for more than one commit.
    const hasNoBacklog = offsetHistory?.backlogSinceMs === null
    const isNextCommitOnTime = commitIntervalMs !== null && stalledMs <= commitJitterFactor * commitIntervalMs + commitSlackMs
    return hasNoBacklog && isNextCommitOnTime
  })
}

/** Only a few records, or a few seconds of traffic, are waiting, and none for long. */
function isLagSmall(context: GroupDiagnosisContext): boolean {
  const normalLag = Math.max(negligibleLag, (context.produceRate ?? 0) * normalLagSeconds)
  return context.waitingRecords <= normalLag && findLongestStallMs(context.partitions) < minStallThresholdMs
}

/** No more records are waiting than arrive between two commits, plus the normal lag. */
function fitsCommitInterval(
  { waitingRecords, produceRate }: GroupDiagnosisContext,
  { isOnTime, usualIntervalMs }: CommitSchedule,
): boolean {
  const recordsPerInterval = (produceRate ?? 0) * (usualIntervalMs / 1_000 + normalLagSeconds)
  return isOnTime && waitingRecords <= recordsPerInterval
}

/** Any number of records may be waiting for a commit that is rare but regular, for example after a burst. */
const isBetweenRareCommits = (context: GroupDiagnosisContext, { isRare, usualIntervalMs }: CommitSchedule): boolean =>
  isRare && findLongestStallMs(context.partitions) <= 2 * usualIntervalMs

/** Explains a lag that is due to rare commits. Empty for any other lag. */
function describeRareCommits(
  { detail, waitingRecords }: GroupDiagnosisContext,
  { isRare, lastIntervalMs }: CommitSchedule,
): string {
  if (waitingRecords === 0 || isShareGroup(detail.summary)) return ''
  const isStillRare = isRare && lastIntervalMs >= rareCommitIntervalMs
  return isStillRare ? `Last commit interval: ${formatSeconds(lastIntervalMs)}.` : ''
}

function describeConsumption(context: GroupDiagnosisContext): string {
  const { partitions, consumeRate, waitingRecords } = context
  if (consumeRate !== null && consumeRate > 0) return `It consumes ${formatRecordRate(consumeRate)}.`
  if (waitingRecords === 0) return `It has consumed all records of ${plural(partitions.length, 'partition')}.`
  return `Its lag is ${describeLag(context)}.`
}

/**
 * Returns a verdict if the group's only lag is in partitions where it is waiting for an open transaction. Another check reports a
 * transaction that stays open for too long.
 */
function judgeTransactionWait(context: GroupDiagnosisContext): Verdict | undefined {
  const { partitions } = context
  const transaction = partitions.find(it => it.openTransaction !== undefined)?.openTransaction
  if (transaction === undefined) return undefined
  const hasOtherLag = partitions.some(it => it.openTransaction === undefined && it.waitingRecords > negligibleLag)
  if (hasOtherLag) return undefined
  if (hasUnknownLag(partitions)) return describePartlyUnknownLag(context)
  // Without a transactional id, nothing shows that a producer is going to end the transaction.
  return transaction.transactionalId === null
    ? plainVerdict('info', 'The group is waiting for an open transaction.', `Its lag is ${describeLag(context)}.`)
    : plainVerdict(
        'good',
        'The group is keeping up.',
        `It is waiting for ${transaction.transactionalId} to commit its transaction.`,
      )
}

function describePartlyUnknownLag(context: GroupDiagnosisContext): Verdict {
  const headline =
    context.detail.summary.lag.kind === 'at-least' ? `The lag is ${describeLag(context)}.` : 'The lag is partly unknown.'
  return plainVerdict('info', headline, describeUnknownLag(context.partitions))
}

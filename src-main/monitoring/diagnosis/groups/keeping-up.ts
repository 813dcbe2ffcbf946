// Decides whether a group keeps up with its producers.
// Example: 100 records arrive per second, and 400 are waiting. That is less than 5 s of traffic, so "The group is keeping up."
// Such a sentence is a `Verdict`: the headline of the group's page. `waitingRecords` is the lag, or 0 if only transaction markers are left.
import type { Verdict } from '../../../contract/views/findings.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { isShareGroup } from '../../../shared/wording/member-name.ts'
import { plainVerdict } from '../finding.ts'
import { formatSeconds, joinSentences } from '../wording.ts'
import type { GroupContext } from './group-context.ts'
import type { Committer } from './commit-interval.ts'
import { describeLag, formatRecordRate } from './group-draft.ts'
import { describeUnknownLag, explainEmptyLag, hasUnknownLag } from './lag-text.ts'
import { findLongestStallMs } from './partition-state.ts'
import { fewRecords } from './progress.ts'
import { minStallThresholdMs } from './stalled-partitions.ts'

/** A lag of fewer records than are produced in this time is normal. */
const normalLagSeconds = 5
/** A commit interval this long is worth mentioning, since most clients commit every 5 s. */
export const rareCommitIntervalMs = 10_000

/** A commit is still on schedule if it takes this many times the usual interval, plus `commitSlackMs`. */
export const commitJitterFactor = 1.25
const commitSlackMs = 2_000

export const isKeepingUp = (context: GroupContext): boolean => judgeKeepingUp(context)?.tone === 'good'

/** Returns undefined if the group has more lag than its traffic, its commit interval or an open transaction explains. */
export function judgeKeepingUp(context: GroupContext): Verdict | undefined {
  const schedule = findCommitSchedule(context)
  const isLagNormal = isLagSmall(context) || fitsCommitInterval(context, schedule) || isBetweenRareCommits(context, schedule)
  if (!isLagNormal) return judgeTransactionWait(context)
  if (hasUnknownLag(context.partitions)) return describePartlyUnknownLag(context)
  const details = joinSentences(describeConsumption(context), describeRareCommits(context, schedule), explainEmptyLag(context))
  return plainVerdict('good', 'The group is keeping up.', details)
}

/** How a group commits. If its members differ, the slowest one counts. */
interface CommitSchedule {
  readonly usualIntervalMs: number
  readonly lastIntervalMs: number
  /** True if the last commits have covered all waiting records, and no commit is overdue. */
  readonly isOnTime: boolean
  /** True if the commits are on time, but far apart. */
  readonly isRare: boolean
}

function findCommitSchedule({ members, unassigned, progress }: GroupContext): CommitSchedule {
  // The partitions that no member owns may be committed by a consumer outside the group.
  const committers = [...members, unassigned]
  const usualIntervalMs = committers.reduce((most, it) => Math.max(most, it.commitIntervalMs ?? 0), 0)
  const lastIntervalMs = committers.reduce((most, it) => Math.max(most, it.lastCommitIntervalMs), 0)
  const isOnTime = committers.every(commitsOnTime)
  const isRare = isOnTime && usualIntervalMs >= rareCommitIntervalMs && progress.commits > 0
  return { usualIntervalMs, lastIntervalMs, isOnTime, isRare }
}

function commitsOnTime({ partitions, commitIntervalMs }: Committer): boolean {
  return partitions.every(({ waitingRecords, stalledMs, progress }) => {
    if (waitingRecords <= fewRecords) return true
    // There is a backlog if the last commit left records behind that were already waiting. `stalledMs` is the current wait for a commit.
    const hasNoBacklog = progress?.backlogSinceMs === null
    return hasNoBacklog && commitIntervalMs !== null && stalledMs <= commitJitterFactor * commitIntervalMs + commitSlackMs
  })
}

/** Only a few records, or a few seconds of traffic, are waiting, and none for long. */
function isLagSmall(context: GroupContext): boolean {
  const normalLag = Math.max(fewRecords, (context.produceRate ?? 0) * normalLagSeconds)
  return context.waitingRecords <= normalLag && findLongestStallMs(context.partitions) < minStallThresholdMs
}

/** No more records are waiting than arrive between two commits. */
function fitsCommitInterval(
  { waitingRecords, produceRate }: GroupContext,
  { isOnTime, usualIntervalMs }: CommitSchedule,
): boolean {
  const recordsPerInterval = (produceRate ?? 0) * (usualIntervalMs / 1_000 + normalLagSeconds)
  return isOnTime && waitingRecords <= recordsPerInterval
}

/** Any number of records may be waiting for a commit that is rare but regular, for example after a burst. */
const isBetweenRareCommits = (context: GroupContext, { isRare, usualIntervalMs }: CommitSchedule): boolean =>
  isRare && findLongestStallMs(context.partitions) <= 2 * usualIntervalMs

/** Explains a lag that is due to rare commits. Empty for any other lag. */
function describeRareCommits({ detail, waitingRecords }: GroupContext, { isRare, lastIntervalMs }: CommitSchedule): string {
  if (waitingRecords === 0 || isShareGroup(detail.summary)) return ''
  const isStillRare = isRare && lastIntervalMs >= rareCommitIntervalMs
  return isStillRare ? `Last commit interval: ${formatSeconds(lastIntervalMs)}.` : ''
}

function describeConsumption(context: GroupContext): string {
  const { partitions, consumeRate, waitingRecords } = context
  if (consumeRate !== null && consumeRate > 0) return `It consumes ${formatRecordRate(consumeRate)}.`
  if (waitingRecords === 0) return `It has consumed all records of ${plural(partitions.length, 'partition')}.`
  return `Its lag is ${describeLag(context)}.`
}

/** Applies if the group has consumed everything up to an open transaction. One that blocks for too long has a finding instead. */
function judgeTransactionWait(context: GroupContext): Verdict | undefined {
  const { partitions } = context
  const transaction = partitions.find(it => it.openTransaction !== undefined)?.openTransaction
  if (transaction === undefined) return undefined
  const hasOtherLag = partitions.some(it => it.openTransaction === undefined && it.waitingRecords > fewRecords)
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

function describePartlyUnknownLag(context: GroupContext): Verdict {
  const main =
    context.detail.summary.lag.kind === 'at-least' ? `The lag is ${describeLag(context)}.` : 'The lag is partly unknown.'
  return plainVerdict('info', main, describeUnknownLag(context.partitions))
}

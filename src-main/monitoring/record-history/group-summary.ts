// Writes the one or two sentences that say what a group did with the record, such as "billing received it once, and has committed it."
// `fetchCount` counts the Fetch responses in which a broker sent the record to the group. Whether they arrived is not always known, so
// `deliveries` has a lower and an upper bound: `atMost` is 0 if the group certainly never received the record, and null if there is no
// known limit. The texts state only the lower bound as a fact.
import { formatList } from '../../shared/text/lists.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { GroupOutcome } from '../../contract/views/record-history.ts'
import { formatSeconds, joinSentences } from '../../diagnosis/wording.ts'
import { describeFetches } from './deliveries/delivery-events.ts'
import { canJudgeByCommit, type GroupHistoryContext } from './group-context.ts'
import type { GroupObservation } from './observe-group.ts'
import { isInLog } from './record-outcome.ts'

/** Returns the summary without its subject, which is the group's name. `etaMs` estimates when the group will reach the record. */
export function summarizeGroupOutcome(outcome: GroupOutcome, context: GroupHistoryContext, etaMs: number | null): string {
  const { record, state, observation } = context
  const { pastEnd: commitBeyondLogEnd, stall } = state
  const isUndelivered = observation.deliveries.atMost === 0
  switch (outcome) {
    case 'delivered':
    case 'redelivered':
      return joinSentences(summarizeDelivery(context), describeRebalanceWait(observation))
    case 'dead-lettered':
      return 'sent it to a dead-letter topic.'
    case 'committed':
      if (observation.fetchCount > 0) return summarizeDelivery(context)
      return observation.possibleReceivers.length === 0
        ? 'has committed past it, but whether it was delivered is unknown.'
        : `has committed past it. ${describeReceivers(observation)}`
    case 'pending':
      return observation.fetchCount > 0 ? summarizeDelivery(context) : summarizeWait(context, etaMs)
    case 'stuck-on':
      return `is stuck on this record${observation.fetchCount > 1 ? `, and ${describeGroupFetches(observation)}` : ''}.`
    case 'stuck-before':
      return `is stuck before it, at offset ${formatCount(stall?.offset)}.`
    case 'started-after':
      return `had no committed offset, and started after it, at offset ${formatCount(observation.connectionStartedAfterRecord?.firstOffset)}.`
    case 'reset-past':
      return `was moved past it by an offset reset${isUndelivered ? ', and never received it' : ''}.`
    case 'deleted-unread':
      return isUndelivered ? 'had not received it when it was deleted.' : 'had not committed it when it was deleted.'
    case 'skipped':
      return joinSentences(
        context.isCommittedPast
          ? 'is past it, but never received it.'
          : `never received it, and is now fetching from offset ${formatCount(observation.fetchOffsetPastRecord)}.`,
        observation.outOfRangeOffset !== null &&
          `It was at offset ${formatCount(observation.outOfRangeOffset)}, which was out of range, and resumed after this record.`,
      )
    case 'filtered':
      return record.status.outcome === 'marker'
        ? 'skips transaction markers.'
        : 'uses read_committed, which hides aborted records.'
    case 'unknown':
      return joinSentences(
        isUndelivered ? 'never received it.' : 'may or may not have received it.',
        commitBeyondLogEnd !== undefined &&
          `Its committed offset is ${formatCount(commitBeyondLogEnd.committedOffset)}, but the partition ends at ${formatCount(commitBeyondLogEnd.endOffset)}.`,
      )
  }
}

/** The wait is shown in whole seconds. */
const describeRebalanceWait = ({ rebalanceWaitMs }: GroupObservation): string | false =>
  rebalanceWaitMs >= 1_000 && `The record waited ${formatSeconds(rebalanceWaitMs)} for a rebalance to assign its partition.`

const describeReceivers = ({ possibleReceivers }: GroupObservation): string =>
  `${formatList(possibleReceivers)} fetched it, possibly for this group.`

function describeGroupFetches({ deliveries, fetchCount, mayHaveMoreDeliveries }: GroupObservation): string {
  const isBounded = deliveries.atMost !== null && !mayHaveMoreDeliveries
  return describeFetches(
    { atLeast: deliveries.atLeast, atMost: isBounded ? fetchCount : null },
    fetchCount === 1 ? 'received' : 'fetched',
  )
}

function summarizeDelivery(context: GroupHistoryContext): string {
  const { observation, isCommittedPast } = context
  const deliveryText = describeGroupFetches(observation)
  // The committed offset says nothing if it could not be read, or if the record was lost.
  if (!canJudgeByCommit(context)) return `${deliveryText}.`
  // If the group restarted at the end of the partition, its offset is past the record although no consumer has committed the record.
  if (observation.interruptions.some(it => it.cause === 'restart-at-end')) return `${deliveryText}.`
  return isCommittedPast ? `${deliveryText}, and has committed it.` : `${deliveryText}, but has not committed it.`
}

function summarizeWait({ record, state, observation }: GroupHistoryContext, etaMs: number | null): string {
  const { committedOffset = null, hasMembers } = state
  const isUndelivered = observation.deliveries.atMost === 0
  // If a delivery may have gone unobserved, only the missing commit is certain.
  const verb = isUndelivered ? 'received' : 'committed'
  return joinSentences(
    `has not ${verb} it${isInLog(record.status.outcome) ? ' yet' : ''}.`,
    committedOffset === null
      ? 'It has no committed offset in this partition.'
      : `It is at offset ${formatCount(committedOffset)}.`,
    !hasMembers && 'It has no members.',
    !hasMembers && committedOffset === null && 'If it restarts at the latest offset, it will skip the record.',
    observation.possibleReceivers.length > 0 && describeReceivers(observation),
    etaMs !== null && `At its current rate, it needs about ${formatSeconds(etaMs)}.`,
  )
}

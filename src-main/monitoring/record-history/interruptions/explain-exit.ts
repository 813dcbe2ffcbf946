// One of the rules that explain why a group received a record twice, or never committed it. This one checks whether the consumer exited,
// whether it crashed or closed in an orderly way, and whether it made a final commit.
// Example: a consumer receives offset 50 and is killed, while the group's committed offset is 40. The group resumes at 40, and receives the
// record again. The rule returns the cause `crash`.
// The rule examines a `DeliveryPeriod`: the time from a Fetch response with the record (a delivery) until the next one, or until now.
import { formatCount } from '../../../shared/text/numbers.ts'
import { isStreamsThreadClient } from '../../../diagnosis/client-ids.ts'
import { type CommitSeries, findCommitPast, nonMemberId } from '../commit-series.ts'
import { findProducedMs } from '../deliveries/observed-record.ts'
import type { ObservedGroupMember } from '../deliveries/partition-traffic.ts'
import {
  type DeliveryPeriod,
  exitWithinMs,
  type InterruptionExplanation,
  findDeparture,
  isDuring,
  listGroupCommits,
  type Rule,
} from '../deliveries/delivery-period.ts'

/** A commit counts as the final one if it comes at most this long before the consumer closes or rebalances. */
const finalCommitWithinMs = 2_000
/** A closing consumer first waits for its long polls. Of the common libraries, kafka-go has the longest by default. */
const longPollMsMax = 10_000
/** A new record completes a waiting Fetch request within this time. */
const wakeUpWithinMs = 2_000

interface Exit {
  readonly atMs: number
  /** True if the member disconnected without leaving its group, although it would have left in an orderly close. */
  readonly isCrash: boolean
}

/** Whether the group continued after the period, or will continue, with exactly this record. */
const resumesAtRecord = ({ resumeOffset, record }: DeliveryPeriod): boolean => resumeOffset === record.offset

export const explainExit: Rule = period => {
  const exit = findExit(period)
  if (exit === undefined) return undefined
  // `name` is what the explanation calls the consumer. `findings` are the problems that the diagnosis has found in its group.
  const { name, findings } = period
  const { atMs } = exit
  const commitsOneTooLow = findings.some(it => it.id === 'commit-off-by-one')
  // A consumer that commits one too low gets its last record again after any exit, so it does not matter whether this one was a crash.
  if (resumesAtRecord(period) && commitsOneTooLow)
    return {
      cause: 'off-by-one',
      atMs,
      text: `${name} ${describeCommit(period)}, the record’s own offset instead of offset + 1, and stopped.`,
    }
  if (exit.isCrash) return { cause: 'crash', atMs, text: `${name} crashed or was killed before it committed.` }
  return explainOrderlyExit(period, atMs)
}

/** Whether the member leaves its group when it closes in an orderly way. Static members and Kafka Streams do not. */
export const leavesOnClose = ({ instanceId, client }: ObservedGroupMember): boolean =>
  instanceId === null && !isStreamsThreadClient(client.clientId)

/** A consumer has exited if it left its group during the period, or if it never left but closed its connections. */
function findExit(period: DeliveryPeriod): Exit | undefined {
  // A departure is the moment when the member left its group or was removed from it.
  const departure = findDeparture(period)
  if (departure === undefined) return findExitByDisconnect(period)
  return isDuring(period, departure.atMs) ? { atMs: departure.atMs, isCrash: false } : undefined
}

function findExitByDisconnect(period: DeliveryPeriod): Exit | undefined {
  // The `fetcher` is the client that received the record from the partition's leader. `member` is its group membership, if it has one.
  const { member, fetcher } = period.delivery
  const { closedMs } = fetcher.connection
  const isShareConsumer = fetcher.share !== null
  if (isShareConsumer || !isDuring(period, closedMs)) return undefined
  // A consumer that calls `assign()` has no group to leave, so nothing shows whether it crashed.
  if (member === null) return { atMs: closedMs, isCrash: false }
  // Closing only the connection to the leader is no exit. The one to the coordinator must have closed at about the same time.
  const hasClosedBoth = member.disconnectedMs !== null && Math.abs(member.disconnectedMs - closedMs) < exitWithinMs
  return hasClosedBoth ? { atMs: closedMs, isCrash: leavesOnClose(member) } : undefined
}

const describeCommit = ({ resumeOffset }: DeliveryPeriod): string =>
  resumeOffset === null ? 'committed' : `committed offset ${formatCount(resumeOffset)}`

/** Tries the most specific explanation first. */
function explainOrderlyExit(period: DeliveryPeriod, atMs: number): InterruptionExplanation {
  const { name } = period
  if (hasCompletedLastPoll(period, atMs))
    return { cause: 'last-poll', atMs, text: `${name} was sent it in its last long poll, and stopped cleanly.` }
  const committedText = describeCommit(period)
  const hasFinalCommit = hasCommittedJustBefore(period, atMs)
  // A commit that is exactly one record short looks like an off-by-one error, although the diagnosis has not found one.
  if (resumesAtRecord(period) && hasCommittedAllButLastRecord(period)) {
    const text = `${name} received no later record, ${committedText}, which is the record’s own, and stopped.`
    return { cause: hasFinalCommit ? 'last-record-at-clean-exit' : 'last-record-uncommitted', atMs, text }
  }
  // If the final commit leaves the record out, the client library has probably only prefetched it. The first uncommitted record gets a
  // cause of its own, because the application may also have failed on it.
  if (hasFinalCommit) {
    const cause = resumesAtRecord(period) ? 'first-prefetched' : 'prefetch'
    return { cause, atMs, text: `${name} ${committedText} and stopped cleanly.` }
  }
  return explainExitWithoutCommit(period, atMs)
}

/**
 * Whether the consumer was waiting at the end of the log when the record arrived, had committed all earlier records, and never fetched
 * again. It has nothing to commit as it closes. A consumer that is still running would have sent its next Fetch request.
 */
function hasCompletedLastPoll(period: DeliveryPeriod, exitMs: number): boolean {
  const { record, delivery, resumeOffset } = period
  const { fetcher, time } = delivery
  const producedMs = findProducedMs(record)
  // Only a LeaveGroup request tells a clean exit from a crash.
  if (findDeparture(period) === undefined || producedMs === undefined) return false
  const wasWaiting = fetcher.firstMs <= producedMs && time.fromMs - producedMs <= wakeUpWithinMs
  const wasLastFetch = fetcher.fetchOffset <= record.offset && fetcher.fetchOffset === resumeOffset
  return wasWaiting && wasLastFetch && hasEverCommitted(period) && exitMs - time.toMs <= longPollMsMax
}

/** Without a final commit, the application may well have processed the record. */
function explainExitWithoutCommit(period: DeliveryPeriod, atMs: number): InterruptionExplanation {
  const { name, delivery } = period
  // Kafka Streams always commits unless it fails, so it is never described as a consumer that does not commit.
  const isKafkaStreams = isStreamsThreadClient(delivery.fetcher.client.clientId)
  if (!isKafkaStreams && !hasEverCommitted(period))
    return { cause: 'never-committed', atMs, text: `${name} stopped, and has never committed an offset.` }
  return { cause: 'exit-without-commit', atMs, text: `${name} stopped without committing it.` }
}

const hasEverCommitted = ({ record, group, committedOffset }: DeliveryPeriod): boolean =>
  committedOffset !== null || record.traffic.lastCommits.some(it => it.groupId === group)

/** Whether the record was the last that the consumer received, and it then committed everything before the record. */
function hasCommittedAllButLastRecord(period: DeliveryPeriod): boolean {
  const { record, delivery } = period
  const previousOffset = record.offset - 1
  const commitTimesMs = listCommitTimesPast(listGroupCommits(period), previousOffset)
  const wasLastInResponse = delivery.endOffset === record.offset + 1
  return wasLastInResponse && commitTimesMs.some(atMs => isDuring(period, atMs))
}

/** For each series (a run of commits by one client), returns when it first committed beyond the offset, if it did. */
const listCommitTimesPast = (commitSeries: readonly CommitSeries[], offset: number): number[] =>
  commitSeries.flatMap(series => findCommitPast(series, offset)?.time.toMs ?? [])

/** Whether the consumer committed just before this time. A transactional consumer always counts, because it needs no final commit. */
export function hasCommittedJustBefore(period: DeliveryPeriod, atMs: number): boolean {
  const { record, group, delivery } = period
  const { firstMs: firstFetchMs } = delivery.fetcher
  // Whatever a transactional consumer has not committed has had no effect.
  const isTransactional = record.traffic.lastCommits.some(
    it => it.groupId === group && it.isTransactional && it.atMs >= firstFetchMs,
  )
  if (isTransactional) return true
  const notBeforeMs = Math.max(atMs - finalCommitWithinMs, firstFetchMs)
  const commitTimesMs = [...listLastCommitTimes(period), ...listPartitionCommitTimes(period)]
  return commitTimesMs.some(commitMs => commitMs >= notBeforeMs && commitMs <= atMs)
}

/** When this consumer last committed, in any partition. Its final commit may leave out the record's partition, if that has not advanced. */
function listLastCommitTimes({ record, group, delivery }: DeliveryPeriod): number[] {
  const memberId = delivery.member?.memberId ?? nonMemberId
  return record.traffic.lastCommits
    .filter(it => it.groupId === group && it.client.key === delivery.fetcher.client.key && it.memberId === memberId)
    .map(it => it.atMs)
}

/** When the group committed in the record's partition: at the end of each series, and when a series reached the resume offset. */
function listPartitionCommitTimes(period: DeliveryPeriod): number[] {
  // A series without a member id only records an offset seen in an OffsetFetch response, so it is not a commit.
  const commitSeries = listGroupCommits(period).filter(it => it.memberId !== null)
  const lastOffsetBeforeResume = (period.resumeOffset ?? 0) - 1
  return [...commitSeries.map(it => it.lastMs), ...listCommitTimesPast(commitSeries, lastOffsetBeforeResume)]
}

// One of the rules that explain why a group received a record twice, or never committed it. This one checks whether the consumer exited,
// whether it crashed or closed in an orderly way, and whether it made a final commit.
// A delivery is a Fetch response that contained the record. Its `fetcher` is the client and connection that received it, and its `member`
// is that client's group membership, if any. The `DeliveryPeriod` lasts from then until the next delivery, or until now. Its
// `resumeOffset` is where the group continued, or will, and its `name` is what the explanation calls the consumer.
import { formatCount } from '../../shared/text/numbers.ts'
import { isStreamsThreadClient } from '../applications/client-ids.ts'
import { type CommitSeries, findCommitPast, nonMemberId } from './commit-series.ts'
import type { ObservedGroupMember } from './partition-traffic.ts'
import {
  type DeliveryPeriod,
  exitWithinMs,
  type InterruptionExplanation,
  findDeparture,
  isDuring,
  listGroupCommits,
  type Rule,
} from './delivery-period.ts'

/** A commit counts as the final one if it comes at most this long before the consumer closes or rebalances. */
const finalCommitWithinMs = 2_000

interface Exit {
  readonly atMs: number
  /** True if the member disconnected without leaving its group, although it would have left in an orderly close. */
  readonly isCrash: boolean
}

export const explainExit: Rule = period => {
  const exit = findExit(period)
  if (exit === undefined) return undefined
  const { name, resumeOffset, record, findings } = period
  const { atMs } = exit
  const resumesAtRecord = resumeOffset === record.offset
  if (resumesAtRecord && findings.some(it => it.id === 'commit-off-by-one'))
    return {
      cause: 'off-by-one',
      atMs,
      text: `${name} ${describeCommit(period)}, the record’s own offset instead of offset + 1, and stopped.`,
    }
  if (exit.isCrash) return { cause: 'crash', atMs, text: `${name} crashed or was killed before it committed.` }
  return explainOrderlyExit(period, atMs)
}

/** Static members and Kafka Streams close without leaving their group. */
export const leavesOnClose = ({ instanceId, client }: ObservedGroupMember): boolean =>
  instanceId === null && !isStreamsThreadClient(client.clientId)

/** A consumer has exited if it left its group, or if it closed its connections. */
function findExit(period: DeliveryPeriod): Exit | undefined {
  const { member, fetcher } = period.delivery
  const { closedMs } = fetcher.connection
  // A departure is the moment when the member left its group or was removed from it.
  const departure = findDeparture(period)
  if (departure !== undefined && isDuring(period, departure.atMs)) return { atMs: departure.atMs, isCrash: false }
  const isShareConsumer = fetcher.share !== null
  if (!isDuring(period, closedMs) || isShareConsumer) return undefined
  if (member === null) return { atMs: closedMs, isCrash: false }
  // Closing only the connection to the leader is no exit. The one to the coordinator must have closed at about the same time.
  const hasExited = member.disconnectedMs !== null && Math.abs(member.disconnectedMs - closedMs) < exitWithinMs
  return hasExited && departure === undefined ? { atMs: closedMs, isCrash: leavesOnClose(member) } : undefined
}

const describeCommit = ({ resumeOffset }: DeliveryPeriod): string =>
  resumeOffset === null ? 'committed' : `committed offset ${formatCount(resumeOffset)}`

/** A consumer that commits as it closes has probably only prefetched the record. One that does not may have processed it. */
function explainOrderlyExit(period: DeliveryPeriod, atMs: number): InterruptionExplanation {
  const { name, resumeOffset, record } = period
  const resumesAtRecord = resumeOffset === record.offset
  const committedText = describeCommit(period)
  const hasFinalCommit = hasCommittedJustBefore(period, atMs)
  if (resumesAtRecord && hasCommittedAllButLastRecord(period)) {
    const text = `${name} received no later record, ${committedText}, which is the record’s own, and stopped.`
    return { cause: hasFinalCommit ? 'last-record-at-clean-exit' : 'last-record-uncommitted', atMs, text }
  }
  if (hasFinalCommit)
    return {
      cause: resumesAtRecord ? 'first-prefetched' : 'prefetch',
      atMs,
      text: `${name} ${committedText} and stopped cleanly.`,
    }
  // Kafka Streams always commits, unless it fails.
  if (!hasEverCommitted(period) && !isStreamsThreadClient(period.delivery.fetcher.client.clientId))
    return { cause: 'never-committed', atMs, text: `${name} stopped, and has never committed an offset.` }
  return { cause: 'exit-without-commit', atMs, text: `${name} stopped without committing it.` }
}

const hasEverCommitted = ({ record, group, committedOffset }: DeliveryPeriod): boolean =>
  committedOffset !== null || record.traffic.lastCommits.some(it => it.groupId === group)

/** Whether the record was the last that the consumer received, and it then committed everything before the record. */
function hasCommittedAllButLastRecord(period: DeliveryPeriod): boolean {
  const { record, delivery } = period
  const hasCommittedEarlierRecords = listCommitTimesPast(listGroupCommits(period), record.offset - 1).some(atMs =>
    isDuring(period, atMs),
  )
  return delivery.endOffset === record.offset + 1 && hasCommittedEarlierRecords
}

/** For each series (a run of commits by one client), returns when it first committed beyond the offset, if it did. */
const listCommitTimesPast = (commitSeries: readonly CommitSeries[], offset: number): number[] =>
  commitSeries.flatMap(series => findCommitPast(series, offset)?.time.toMs ?? [])

/**
 * Whether the consumer committed just before this time. Its commits in other partitions count too (`lastCommits`), because a consumer
 * commits only the partitions in which it has processed records.
 */
export function hasCommittedJustBefore(period: DeliveryPeriod, atMs: number): boolean {
  const { record, group, delivery, resumeOffset } = period
  const lastCommits = record.traffic.lastCommits.filter(it => it.groupId === group)
  // A transactional application needs no final commit, because whatever it has not committed has had no effect.
  if (lastCommits.some(it => it.isTransactional && it.atMs >= delivery.fetcher.firstMs)) return true
  const isFromThisConsumer = ({ memberId, client }: (typeof lastCommits)[number]) =>
    client.key === delivery.fetcher.client.key && memberId === (delivery.member?.memberId ?? nonMemberId)
  // A series without a member id only records an offset seen in an OffsetFetch response, so it is not a commit.
  const commits = listGroupCommits(period).filter(it => it.memberId !== null)
  const lastOffsetBeforeResume = (resumeOffset ?? 0) - 1
  const commitTimesMs = [
    ...lastCommits.filter(isFromThisConsumer).map(it => it.atMs),
    ...commits.map(it => it.lastMs),
    ...listCommitTimesPast(commits, lastOffsetBeforeResume),
  ]
  // Commits from before this consumer started to fetch (`firstMs`) do not count.
  const notBeforeMs = Math.max(atMs - finalCommitWithinMs, delivery.fetcher.firstMs)
  return commitTimesMs.some(commitMs => commitMs >= notBeforeMs && commitMs <= atMs)
}

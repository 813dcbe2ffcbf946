// Part of the history of one record: lists when a group's committed offset moved past the record or back, and tells commits from resets.
// For a record at offset 7, a commit from 5 to 9 *passes* the record, and a later one from 9 to 2 *rewinds* the group.
// The brokers that observe the commits merge consecutive ones by the same client into a `CommitSeries`.
import type { Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { HistoryEvent } from '../../contract/views/record-history.ts'
import type { OffsetJump } from '../../sampling/groups/offset-resets.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { clientName, isBrokerbenchClient } from '../../diagnosis/libraries.ts'
import { type CommitSeries, findCommitPast, isPast, noCommittedOffset, nonMemberId, type PassingCommit } from './commit-series.ts'
import type { ObservedRecord } from './deliveries/observed-record.ts'
import { limitEvents } from './deliveries/delivery-events.ts'
import type { RecordResponse } from './deliveries/partition-traffic.ts'
import { createEvent, type GroupState } from './record-evidence.ts'

interface GroupTraffic {
  readonly commitSeries: readonly CommitSeries[]
  readonly passingCommits: readonly PassingCommit[]
  /** The Fetch responses that contained the record, and may have gone to this group. */
  readonly responses: readonly RecordResponse[]
  /** True if the group is known never to have received the record. */
  readonly isUndelivered: boolean
}

interface OffsetChanges {
  readonly events: readonly HistoryEvent[]
  /** True if a tool moved the committed offset past the record, and no consumer is known to have committed past it. */
  readonly wasReset: boolean
  /** The earliest time at which the committed offset may have passed the record. Null if that is unknown. */
  readonly passedAfterMs: number | null
}

export function listPassingCommits({ evidence, offset }: ObservedRecord, commitSeries: readonly CommitSeries[]): PassingCommit[] {
  // A proxy may not notice that a topic was restored or recreated. It then remembers commits past an earlier record at the same offset.
  // So if the commits come from a proxy, those that are older than the record are ignored.
  const recordTimestampMs = evidence.row?.timestampMs ?? 0
  const earliestCommitMs = evidence.source === 'proxy' ? recordTimestampMs : 0
  return commitSeries.flatMap(series => findCommitPast(series, offset) ?? []).filter(it => it.time.toMs >= earliestCommitMs)
}

export function describeOffsetChanges(record: ObservedRecord, state: GroupState, traffic: GroupTraffic): OffsetChanges {
  const { offset, status } = record
  const { commitSeries, passingCommits, responses } = traffic
  const isReset = (commit: PassingCommit) => isResetByTool(record, commit, responses)
  const provenCommits = passingCommits.filter(it => isProvenToPassRecord(record, it, traffic))
  const rewinds = commitSeries.filter(it => isRewind(it, offset))
  // The app also polls committed offsets. A *jump* is a change between two polls that consuming cannot explain, such as a reset.
  // Jumps are the fallback if the observed requests show no change. They are not used for a record that has been lost.
  const hasNoObservedChange = provenCommits.length === 0 && rewinds.length === 0
  const usesSamples = hasNoObservedChange && status.outcome !== 'lost'
  const sampledJumps = usesSamples ? state.jumps.filter(it => isJumpOverRecord(record, it)) : []
  const areAllCommitsProven = provenCommits.length === passingCommits.length
  const hasOnlyResets = passingCommits.length > 0 && areAllCommitsProven && provenCommits.every(isReset)
  const hasOneForwardJump = sampledJumps.length === 1 && sampledJumps.every(it => it.to > offset)
  return {
    events: [
      ...limitEvents(provenCommits.map(it => describePassingCommit(state.group, it, isReset(it)))),
      ...limitEvents(rewinds.map(it => describeRewind(state.group, it))),
      ...sampledJumps.map(it => describeJump(state.group, it)),
    ],
    wasReset: hasOnlyResets || hasOneForwardJump,
    passedAfterMs: status.isFullyObserved ? findFirstPassingMs(passingCommits) : null,
  }
}

/**
 * Whether it was this commit that took the group past the record. If the previous offset is unknown, the group may have been past it
 * long before. Such a commit counts only if it is a reset that explains why the group never received the record.
 */
function isProvenToPassRecord(
  record: ObservedRecord,
  commit: PassingCommit,
  { commitSeries, responses, isUndelivered }: GroupTraffic,
): boolean {
  if (commit.previousOffset !== null) return true
  if (!isUndelivered || !isResetByTool(record, commit, responses)) return false
  // A new coordinator does not know the previous offset, but an earlier one may have seen the group past the record.
  const wasAlreadyPast = commitSeries.some(it => it.firstMs < commit.firstMs && it.finalOffset > record.offset)
  return !wasAlreadyPast
}

/** Whether an offset change is a reset by a tool such as kafka-consumer-groups or Brokerbench itself, rather than a consumer's commit. */
function isResetByTool(
  { traffic, status }: ObservedRecord,
  { groupId, memberId, client }: CommitSeries,
  responses: readonly RecordResponse[],
): boolean {
  // A tool commits without joining the group.
  if (memberId !== nonMemberId) return false
  if (isBrokerbenchClient(client)) return true
  // The remaining checks conclude from the absence of Fetch requests, so they need all requests to have been observed.
  if (!status.isFullyObserved) return false
  // A consumer that calls `assign()` also commits without joining. Unlike a tool, it fetches records.
  const hasNeverFetched = !traffic.fetchers.some(it => it.client.clientId === client.clientId)
  const wasRecordNeverSent = responses.length === 0
  // Both of these are signs of a tool. A consumer that calls `assign()` is unlikely in a group that has members, so there one is enough.
  const hasMembers = traffic.members.some(it => it.groupId === groupId)
  return hasMembers ? hasNeverFetched || wasRecordNeverSent : hasNeverFetched && wasRecordNeverSent
}

/** Whether the series began by moving the offset from past the record to before it. Losing the offset altogether does not count. */
const isRewind = ({ previousOffset, firstOffset }: CommitSeries, offset: number): boolean =>
  isPast(previousOffset, offset) && firstOffset > noCommittedOffset && firstOffset <= offset

/** Whether the committed offset jumped over the record, in either direction. */
function isJumpOverRecord({ offset, evidence }: ObservedRecord, jump: OffsetJump): boolean {
  const crossesRecord = isPast(jump.from, offset) !== isPast(jump.to, offset)
  // In a `deletion`, the committed offset did not move: the log start offset overtook it.
  const hasCommitMoved = jump.cause !== 'deletion'
  const isAfterTopicCreation = jump.fromMs >= evidence.createdMs
  return crossesRecord && hasCommitMoved && isAfterTopicCreation
}

/** Returns the earliest time at which a commit may have passed the record, or null if the group may have been past it before. */
function findFirstPassingMs(passingCommits: readonly PassingCommit[]): number | null {
  if (passingCommits.length === 0 || passingCommits.some(it => it.previousOffset === null)) return null
  return passingCommits.reduce((least, it) => Math.min(least, it.time.fromMs), Infinity)
}

function describePassingCommit(group: string, commit: PassingCommit, isReset: boolean): HistoryEvent {
  const name = clientName(commit.client)
  const details = toEventDetails(group, commit, commit.time)
  if (isReset) return createEvent('offset-reset', `${name} reset the committed offset to a later record.`, details)
  const withoutJoining = commit.memberId ? '' : ', without joining the group'
  return createEvent('committed', `${name} committed an offset past it${withoutJoining}.`, details)
}

function describeRewind(group: string, series: CommitSeries): HistoryEvent {
  const { client, firstOffset, firstMs } = series
  const text = `${clientName(client)} moved the committed offset back to ${formatCount(firstOffset)}.`
  return createEvent('offset-reset', text, toEventDetails(group, series, { fromMs: firstMs, toMs: firstMs }))
}

function describeJump(group: string, { cause, from, to, sinceMs, toMs }: OffsetJump): HistoryEvent {
  const text = `The committed offset ${cause === 'app' ? 'was reset' : 'moved back'} from ${formatCount(from)} to ${formatCount(to)}.`
  return createEvent('offset-reset', text, { time: { fromMs: sinceMs, toMs }, link: { kind: 'group', group } })
}

function toEventDetails(group: string, { client, memberId }: CommitSeries, time: Period): Partial<HistoryEvent> {
  return { clientId: client.clientId, memberId: memberId || null, time, link: { kind: 'group', group } }
}

// Follows a group's committed offset past the record and back, and tells commits from resets.
// For a record at offset 7, a commit from 5 to 9 passes the record, and a later one from 9 to 2 rewinds the group.
import type { OffsetMove } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import { findSpan, type Period, type Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { HistoryEvent } from '../../contract/views/record-history.ts'
import type { OffsetJump } from '../../sampling/groups/offset-resets.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { clientName, isOurOwn } from '../diagnosis/libraries.ts'
import type { ObservedRecord } from './attribute-deliveries.ts'
import { limitEvents } from './delivery-events.ts'
import type { SentRecord } from './partition-traffic.ts'
import { createEvent, type GroupState } from './record-evidence.ts'

/** A commit that took the group past the record. */
export interface PassingCommit extends OffsetMove {
  readonly time: Period
  readonly endOffset: number
}

interface GroupTraffic {
  /** Each run is a series of consecutive commits by one client. Its `source` describes the first of them. */
  readonly commitRuns: readonly Run<OffsetMove>[]
  readonly passingCommits: readonly PassingCommit[]
  /** The responses with the record that may have gone to the group. */
  readonly responses: readonly SentRecord[]
  /** True if the group is known never to have received the record. */
  readonly isUndelivered: boolean
}

interface OffsetChanges {
  readonly events: readonly HistoryEvent[]
  /** True if a tool moved the committed offset past the record, and no consumer is known to have committed past it. */
  readonly wasReset: boolean
  /** The committed offset was not past the record before this time. Null if that is unknown. */
  readonly passedAfterMs: number | null
}

export function listPassingCommits(
  { evidence, offset }: ObservedRecord,
  commitRuns: readonly Run<OffsetMove>[],
): PassingCommit[] {
  // Commits from before the record was produced are ignored. A proxy can have such commits from before a restore, or before the topic
  // was recreated unnoticed.
  const producedMs = evidence.source === 'proxy' ? (evidence.row?.timestampMs ?? 0) : 0
  return commitRuns.flatMap(run => {
    const span = findSpan(run, offset)
    return span !== undefined && span.time.toMs >= producedMs ? { ...run.source, ...span } : []
  })
}

export function describeOffsetChanges(record: ObservedRecord, state: GroupState, traffic: GroupTraffic): OffsetChanges {
  const { offset, fate } = record
  const { commitRuns, passingCommits, responses } = traffic
  const isReset = (move: OffsetMove) => isMovedByTool(record, move, responses)
  const provenCommits = passingCommits.filter(it => isProvenToPassRecord(record, it, traffic))
  const rewinds = commitRuns.filter(it => isRewind(it, offset))
  // The samples only matter if the requests show no change of the offset.
  const usesSamples = fate.outcome !== 'lost' && provenCommits.length === 0 && rewinds.length === 0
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
    passedAfterMs: fate.isFullyObserved ? findFirstPassingMs(passingCommits) : null,
  }
}

/**
 * Whether this very commit passed the record. If the previous offset is unknown, it may have come long after the one that did. It then
 * counts only if it is a reset that explains why the group never received the record.
 */
function isProvenToPassRecord(
  record: ObservedRecord,
  commit: PassingCommit,
  { commitRuns, responses, isUndelivered }: GroupTraffic,
): boolean {
  if (commit.previous !== null) return true
  if (!isUndelivered || !isMovedByTool(record, commit, responses)) return false
  // A new coordinator does not know the previous offset, but an earlier one may have seen the group past the record.
  const wasAlreadyPast = commitRuns.some(it => it.source.atMs < commit.atMs && it.endOffset > record.offset)
  return !wasAlreadyPast
}

/** Whether an offset change is a reset by a tool such as kafka-consumer-groups or Brokerbench itself, rather than a consumer's commit. */
function isMovedByTool(
  { traffic, fate }: ObservedRecord,
  { groupId, memberId, client }: OffsetMove,
  responses: readonly SentRecord[],
): boolean {
  // A tool commits without joining the group, so its member id is empty.
  if (memberId !== '') return false
  if (isOurOwn(client)) return true
  // The signs below are requests that are absent, which proves nothing if some were missed.
  if (!fate.isFullyObserved) return false
  // A consumer that assigns partitions itself also commits without being a member.
  const hasNeverFetched = !traffic.fetchers.some(it => it.client.clientId === client.clientId)
  const wasNeverSent = responses.length === 0
  const hasMembers = traffic.members.some(it => it.groupId === groupId)
  // If the group has members, such a consumer is unlikely, so one of the two signs is enough.
  return hasMembers ? hasNeverFetched || wasNeverSent : hasNeverFetched && wasNeverSent
}

const isRewind = ({ source, firstOffset }: Run<OffsetMove>, offset: number): boolean =>
  (source.previous ?? -1) > offset && firstOffset >= 0 && firstOffset <= offset

/** Whether the committed offset jumped over the record, in either direction. */
function isJumpOverRecord({ offset, evidence }: ObservedRecord, jump: OffsetJump): boolean {
  const wasPast = jump.from > offset
  const isPast = jump.to > offset
  return jump.cause !== 'deletion' && jump.fromMs >= evidence.createdMs && wasPast !== isPast
}

function findFirstPassingMs(passingCommits: readonly PassingCommit[]): number | null {
  if (passingCommits.length === 0 || passingCommits.some(it => it.previous === null)) return null
  return passingCommits.reduce((least, it) => Math.min(least, it.time.fromMs), Infinity)
}

function describePassingCommit(group: string, commit: PassingCommit, isReset: boolean): HistoryEvent {
  const name = clientName(commit.client)
  const details = toEventDetails(group, commit, commit.time)
  if (isReset) return createEvent('offset-reset', `${name} reset the committed offset to a later record.`, details)
  const withoutJoining = commit.memberId ? '' : ', without joining the group'
  return createEvent('committed', `${name} committed an offset past it${withoutJoining}.`, details)
}

function describeRewind(group: string, { source, firstOffset }: Run<OffsetMove>): HistoryEvent {
  const text = `${clientName(source.client)} moved the committed offset back to ${formatCount(firstOffset)}.`
  return createEvent('offset-reset', text, toEventDetails(group, source, { fromMs: source.atMs, toMs: source.atMs }))
}

function describeJump(group: string, { cause, from, to, fromMs, toMs }: OffsetJump): HistoryEvent {
  const text = `The committed offset ${cause === 'app' ? 'was reset' : 'moved back'} from ${formatCount(from)} to ${formatCount(to)}.`
  return createEvent('offset-reset', text, { time: { fromMs, toMs }, link: { kind: 'group', group } })
}

function toEventDetails(group: string, { client, memberId }: OffsetMove, time: Period): Partial<HistoryEvent> {
  return { clientId: client.clientId, memberId: memberId || null, time, link: { kind: 'group', group } }
}

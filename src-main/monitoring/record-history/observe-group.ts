// Summarizes what one group did with the record: its deliveries, its commits and where it fetches. `group-outcome.ts` judges the result.
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { OffsetMove } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import type { Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { DeliveryCount, HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import {
  attributeDeliveries,
  type DeliveryAttribution,
  type GroupDelivery,
  listConsumers,
  type ObservedRecord,
} from './attribute-deliveries.ts'
import { describeDelivery, describeStart, limitEvents } from './delivery-events.ts'
import { findStopAfterCommit, isAfterExit, type Interruption, listInterruptions } from './interruptions.ts'
import {
  type FetchConnection,
  isDroppedByClient,
  mayBeDroppedByClient,
  type MemberAtBroker,
  type SentRecord,
} from './partition-traffic.ts'
import { attributeToClient, createEvent, type GroupState } from './record-evidence.ts'
import { type PassingCommit, listPassingCommits, describeOffsetChanges } from './offset-changes.ts'

/** What the requests and samples show of one group and the record. */
export interface GroupObservation extends FetchPosition {
  readonly deliveries: DeliveryCount
  /** The number of responses that took the record to the group, even if their arrival is not confirmed. */
  readonly fetchCount: number
  /** True if the application may have got the record from yet another response. */
  readonly mayHaveMoreDeliveries: boolean
  /** The client id of the member that received it, if the group had other members at that time. */
  readonly receiverAmongSeveral: string | undefined
  /** The names of the clients that may have received the record for the group. */
  readonly possibleReceivers: readonly string[]
  /** The responses that are listed under this group, and so need no separate entry. */
  readonly listedResponses: readonly SentRecord[]
  readonly interruptions: readonly Interruption[]
  /** One sentence, if the consumer stopped when it had just committed the record. */
  readonly stopAfterCommit: string | undefined
  readonly events: readonly HistoryEvent[]
  /** True if a tool moved the committed offset past the record, and no consumer is known to have committed past it. */
  readonly wasReset: boolean
  /** The committed offset was not past the record before this time. Null if that is unknown. */
  readonly passedAfterMs: number | null
  /** True if the record was sent to the group, and only with read_committed. */
  readonly isReadCommitted: boolean
  /** True if the group is known to use read_committed, and the record was aborted. */
  readonly isFiltered: boolean
}

/** What the group's connections have requested. */
interface FetchPosition {
  /** The connection that began after the record, when the group had no committed offset. */
  readonly lateStart: FetchConnection | undefined
  /** The offset that the group is fetching now, if that is after the record. */
  readonly fetchOffsetPastRecord: number | null
  /** Where the group's consumer was when it got OFFSET_OUT_OF_RANGE, if it then went on after the record. */
  readonly outOfRangeOffset: number | null
  /** True if a running consumer looked up its offset again after a rebalance, and the group still had none. */
  readonly hasResumedWithoutOffset: boolean
  /** True if the leader denies its Fetch requests. */
  readonly isDenied: boolean
}

/** The Fetch responses with the record, by how certain it is that the group's application got the record from them. */
interface GradedResponses {
  /** Known to have been sent to the group. */
  readonly attributed: readonly GroupDelivery[]
  /** May have been sent to the group. */
  readonly doubtful: readonly SentRecord[]
  /** Attributed or doubtful. */
  readonly possiblySent: readonly SentRecord[]
  /** Possibly sent, and not dropped by the client library, as an aborted record is with read_committed. */
  readonly possiblyReceived: readonly SentRecord[]
  /** Attributed, and such that the application got the record if the response arrived. */
  readonly fetched: readonly GroupDelivery[]
  /** Fetched, and known to have arrived. */
  readonly certainlyReceived: readonly GroupDelivery[]
}

export function observeGroup(record: ObservedRecord, state: GroupState): GroupObservation {
  const { fate, offset, traffic } = record
  const attribution = attributeDeliveries(record, state)
  // After a truncation, commits refer to the record that has reused the offset.
  const commitRuns = fate.outcome === 'lost' ? [] : traffic.commitRuns.filter(it => it.source.groupId === state.group)
  const passingCommits = listPassingCommits(record, commitRuns)
  const graded = gradeResponses(record, attribution, passingCommits)
  const { attributed, possiblySent, possiblyReceived, fetched, certainlyReceived } = graded

  const deliveries = { atLeast: certainlyReceived.length, atMost: fate.isFullyObserved ? possiblyReceived.length : null }
  const groupTraffic = { commitRuns, passingCommits, responses: possiblySent, isUndelivered: deliveries.atMost === 0 }
  const offsetChanges = describeOffsetChanges(record, state, groupTraffic)
  const position = findFetchPosition(record, state.group, commitRuns, possiblyReceived.length > 0)
  const interruptions = fate.outcome === 'lost' ? [] : listInterruptions(record, state, fetched)
  const isCommittedPastRecord = (state.committedOffset ?? -1) > offset
  const onlyDelivery = fetched.length === 1 ? fetched[0] : undefined
  return {
    ...offsetChanges,
    ...position,
    deliveries,
    fetchCount: fetched.length,
    // A response that was sent after its consumer had exited cannot have reached the application.
    mayHaveMoreDeliveries: possiblyReceived.length - attributed.filter(isAfterExit).length > fetched.length,
    receiverAmongSeveral: onlyDelivery && nameReceiverAmongSeveral(record, onlyDelivery),
    possibleReceivers: [...new Set(possiblyReceived.map(it => clientName(it.fetcher.client)))],
    listedResponses: attribution.listedResponses,
    interruptions,
    stopAfterCommit: isCommittedPastRecord && onlyDelivery !== undefined ? findStopAfterCommit(record, onlyDelivery) : undefined,
    events: [
      ...describeResponses(record, graded),
      ...limitEvents(interruptions.flatMap(describeInterruption)),
      ...offsetChanges.events,
      ...(position.lateStart === undefined ? [] : [describeStart(position.lateStart, 'Without a committed offset')]),
    ],
    isReadCommitted: possiblySent.length > 0 && possiblySent.every(it => it.fetcher.isReadCommitted),
    isFiltered: wasAlwaysDropped(record, graded, isCommittedPastRecord),
  }
}

function gradeResponses(
  { fate }: ObservedRecord,
  { attributed, doubtful }: DeliveryAttribution,
  passingCommits: readonly PassingCommit[],
): GradedResponses {
  const possiblySent = [...attributed, ...doubtful]
  const possiblyReceived = possiblySent.filter(it => !isDroppedByClient(fate, it))
  const fetched = attributed.filter(
    it => it.hadRecord && !isDroppedByClient(fate, it) && !mayBeDroppedByClient(fate, it) && !isAfterExit(it),
  )
  const certainlyReceived = fetched.filter(
    it => it.hasArrived || (it === fetched.at(-1) && isConfirmedByCommit(it, passingCommits, possiblyReceived)),
  )
  return { attributed, doubtful, possiblySent, possiblyReceived, fetched, certainlyReceived }
}

/** True if the group was sent the record, and its client library dropped it each time. */
function wasAlwaysDropped({ fate }: ObservedRecord, graded: GradedResponses, isCommittedPastRecord: boolean): boolean {
  const { attributed, doubtful, possiblyReceived } = graded
  if (possiblyReceived.length > 0) return false
  // If no request was missed and the group is past the record, one of the doubtful responses is taken to be its own.
  return attributed.length > 0 || (doubtful.length > 0 && isCommittedPastRecord && fate.isFullyObserved)
}

/** Names the receiver if the group had other members then, because two services that share a group id miss each other's records. */
function nameReceiverAmongSeveral({ traffic }: ObservedRecord, { member, time }: GroupDelivery): string | undefined {
  const isOther = ({ groupId, memberId, firstMs, untilMs }: MemberAtBroker) =>
    groupId === member?.groupId && memberId !== member.memberId && firstMs <= time.toMs && (untilMs ?? Infinity) > time.toMs
  return member !== null && traffic.members.some(isOther) ? clientName(member.client) : undefined
}

/**
 * A consumer that stops sends no further Fetch request to confirm its last response. A commit of an offset within that response confirms it
 * instead, unless the same connection was also sent the record in another response.
 */
function isConfirmedByCommit(
  delivery: GroupDelivery,
  passingCommits: readonly PassingCommit[],
  possiblyReceived: readonly SentRecord[],
): boolean {
  const { member, memberId, time, endOffset, fetcher } = delivery
  if (possiblyReceived.some(it => it !== delivery && it.fetcher === fetcher)) return false
  // A consumer that assigns partitions itself commits with an empty member id.
  const committerId = member === null && fetcher.share === null ? '' : memberId
  const isWithinResponse = (commit: PassingCommit) => commit.time.toMs >= time.fromMs && commit.endOffset <= endOffset
  return passingCommits.some(it => it.memberId === committerId && isWithinResponse(it))
}

function describeResponses(
  { fate }: ObservedRecord,
  { attributed, doubtful, certainlyReceived }: GradedResponses,
): HistoryEvent[] {
  const isDropped = (response: SentRecord) => isDroppedByClient(fate, response)
  const confirmed = new Set(certainlyReceived)
  const uncertainEvents = [
    ...attributed.filter(it => !confirmed.has(it) && !isDropped(it)).map(it => describeDelivery('unconfirmed', it)),
    ...doubtful.filter(it => !isDropped(it)).map(it => describeDelivery('unattributed', it)),
  ]
  return [
    ...limitEvents(certainlyReceived.map(it => describeDelivery('delivered', it))),
    ...limitEvents(uncertainEvents),
    ...limitEvents(attributed.filter(isDropped).map(it => describeDelivery('filtered', it))),
  ]
}

/** Returns no event for a change of the committed offset, which `describeOffsetChanges` already reports. */
function describeInterruption({ cause, text, atMs, delivery }: Interruption): HistoryEvent[] {
  if (cause === 'reset' || cause === 'commit-backwards' || atMs === null) return []
  const time = { fromMs: atMs, toMs: atMs }
  return [createEvent('interrupted', text, { ...attributeToClient(delivery.fetcher.client), memberId: delivery.memberId, time })]
}

function findFetchPosition(
  record: ObservedRecord,
  groupId: string,
  commitRuns: readonly Run<OffsetMove>[],
  mayBeDelivered: boolean,
): FetchPosition {
  const { offset } = record
  const consumers = listConsumers(record, groupId)
  const openConnections = consumers.at(-1)?.candidateConnections.filter(it => it.connection.closedMs === null) ?? []
  const isAhead = openConnections.length > 0 && openConnections.every(it => it.fetchOffset > offset)
  const firstCommitPastMs = commitRuns.find(it => it.endOffset > offset)?.source.atMs ?? Infinity
  return {
    lateStart: mayBeDelivered ? undefined : findLateStart(record, groupId, firstCommitPastMs),
    fetchOffsetPastRecord: isAhead ? Math.min(...openConnections.map(it => it.fetchOffset)) : null,
    outOfRangeOffset: findOutOfRangeOffset(record, groupId),
    hasResumedWithoutOffset: hasResumedWithoutOffset(record, groupId, firstCommitPastMs),
    isDenied: openConnections.length > 0 && openConnections.every(isDenied),
  }
}

function findOutOfRangeOffset(record: ObservedRecord, groupId: string): number | null {
  const { offset, fate } = record
  // A jump to the earliest offset also passes a deleted record, but is not the reason why the group missed it.
  if (fate.deletedByMs !== null) return null
  const connections = listConsumers(record, groupId).flatMap(it => it.candidateConnections)
  const jumps = connections.flatMap(it => it.outOfRange ?? [])
  return jumps.find(({ from, to }) => from >= 0 && from <= offset && offset < to)?.from ?? null
}

function hasResumedWithoutOffset(record: ObservedRecord, groupId: string, firstCommitPastMs: number): boolean {
  const { offset, traffic } = record
  const startedBeforeRecord = listConsumers(record, groupId).find(({ candidateConnections }) =>
    candidateConnections.every(it => it.firstOffset <= offset),
  )
  const startedMs = startedBeforeRecord?.candidateConnections[0]?.firstMs ?? Infinity
  const emptyOffsetFetches = traffic.offsetFetches.filter(it => it.groupId === groupId && it.offset < 0)
  return emptyOffsetFetches.some(it => it.atMs > startedMs && it.atMs <= firstCommitPastMs)
}

const isDenied = ({ errorCode }: FetchConnection): boolean => errorName(errorCode) === 'TOPIC_AUTHORIZATION_FAILED'

/**
 * Finds the connection that began after the record because the group had no committed offset. That can happen more than once: until its
 * first commit, and after its offsets have expired or been deleted.
 */
function findLateStart(record: ObservedRecord, groupId: string, firstCommitPastMs: number): FetchConnection | undefined {
  const { offset, evidence } = record
  // Before `sinceMs`, the first fetch may have gone to a broker whose requests are missing.
  const sinceMs = evidence.observed.sinceMs ?? Infinity
  const consumers = listConsumers(record, groupId)
  const lastEarlierIndex = consumers.findLastIndex(it => it.candidateConnections.some(fetcher => fetcher.firstOffset <= offset))
  const laterConsumers = consumers.slice(lastEarlierIndex + 1)
  return laterConsumers.find(it => it.committedOffset === -1 && it.atMs >= sinceMs && it.atMs <= firstCommitPastMs)
    ?.candidateConnections[0]
}

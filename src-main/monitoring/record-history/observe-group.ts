// Summarizes what one group did with the record: its deliveries, its commits and where it fetches. `group-outcome.ts` judges the result.
// - A *delivery* is a Fetch response with the record. It is *attributed* if it is known to have gone to this group, and *doubtful* if it
//   may have. The client library *drops* a delivered record that it must not return, such as an aborted one with read_committed.
// - A *move* is a change of the committed offset. A *crossing* is a move that took the group past the record.
// - The record's *fate* is what became of it in the log, for example `lost` in a truncation.
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { OffsetMove } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import type { Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { DeliveryCount, HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { attributeDeliveries, type GroupDelivery, listConsumers, type ObservedRecord } from './attribute-deliveries.ts'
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
import { type Crossing, listCrossings, describeOffsetChanges } from './offset-changes.ts'

/** What the requests and samples show of one group and the record. */
export interface GroupObservation extends FetchPosition {
  readonly deliveries: DeliveryCount
  /** The number of responses that took the record to the group, even if their arrival is not confirmed. */
  readonly fetches: number
  /** True if the application may have got the record from yet another response. */
  readonly mayHaveMore: boolean
  /** The client id of the member that received it, if the group had other members at that time. */
  readonly oneOfSeveral: string | undefined
  /** The names of the clients that may have received the record for the group. */
  readonly possibleReceivers: readonly string[]
  /** The responses that are listed under this group, and so need no separate entry. */
  readonly covered: readonly SentRecord[]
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
  readonly start: FetchConnection | undefined
  /** The offset that the group is fetching now, if that is after the record. */
  readonly aheadOffset: number | null
  /** Where the group's consumer was when it got OFFSET_OUT_OF_RANGE, if it then went on after the record. */
  readonly outOfRangeOffset: number | null
  /** True if a running consumer looked up its offset again after a rebalance, and the group still had none. */
  readonly hasResumedWithoutOffset: boolean
  /** True if the leader denies its Fetch requests. */
  readonly isDenied: boolean
}

export function observeGroup(record: ObservedRecord, state: GroupState): GroupObservation {
  const { fate, offset, traffic } = record
  const { own: attributed, doubtful, covered } = attributeDeliveries(record, state)
  // After a truncation, commits refer to the record that has reused the offset.
  const moves = fate.outcome === 'lost' ? [] : traffic.moves.filter(it => it.source.groupId === state.group)
  const crossings = listCrossings(record, moves)
  const isDropped = (response: SentRecord) => isDroppedByClient(fate, response)
  // Each of these four lists is a subset of the one before it.
  const sent = [...attributed, ...doubtful]
  const possiblyReceived = sent.filter(it => !isDropped(it))
  const fetched = attributed.filter(it => it.hadRecord && !isDropped(it) && !mayBeDroppedByClient(fate, it) && !isAfterExit(it))
  const certainlyReceived = fetched.filter(
    it => it.hasArrived || (it === fetched.at(-1) && isConfirmedByCommit(it, crossings, possiblyReceived)),
  )
  const deliveries = { atLeast: certainlyReceived.length, atMost: fate.isFullyObserved ? possiblyReceived.length : null }
  const offsetChanges = describeOffsetChanges(record, state, { moves, crossings, sent, isUndelivered: deliveries.atMost === 0 })
  const position = findFetchPosition(record, state.group, moves, possiblyReceived.length > 0)
  const interruptions = fate.outcome === 'lost' ? [] : listInterruptions(record, state, fetched)
  const isCommittedPastRecord = (state.committedOffset ?? -1) > offset
  const onlyDelivery = fetched.length === 1 ? fetched[0] : undefined
  const hasPassedSentRecord = isCommittedPastRecord && fate.isFullyObserved && sent.length > 0
  return {
    ...offsetChanges,
    ...position,
    deliveries,
    fetches: fetched.length,
    // A response that was sent after its consumer had exited cannot have reached the application.
    mayHaveMore: possiblyReceived.length - attributed.filter(isAfterExit).length > fetched.length,
    oneOfSeveral: onlyDelivery && nameOneOfSeveral(record, onlyDelivery),
    possibleReceivers: [...new Set(possiblyReceived.map(it => clientName(it.fetcher.client)))],
    covered,
    interruptions,
    stopAfterCommit: isCommittedPastRecord && onlyDelivery !== undefined ? findStopAfterCommit(record, onlyDelivery) : undefined,
    events: [
      ...limitEvents(certainlyReceived.map(it => describeDelivery('delivered', it))),
      ...limitEvents(listUncertainDeliveries(attributed, certainlyReceived, doubtful, isDropped)),
      ...limitEvents(attributed.filter(isDropped).map(it => describeDelivery('filtered', it))),
      ...limitEvents(interruptions.flatMap(describeInterruption)),
      ...offsetChanges.events,
      ...(position.start === undefined ? [] : [describeStart(position.start, 'Without a committed offset')]),
    ],
    isReadCommitted: sent.length > 0 && sent.every(it => it.fetcher.isReadCommitted),
    isFiltered: possiblyReceived.length === 0 && (attributed.some(isDropped) || hasPassedSentRecord),
  }
}

/** Names the receiver if the group had other members then, because two services that share a group id miss each other's records. */
function nameOneOfSeveral({ traffic }: ObservedRecord, { member, time }: GroupDelivery): string | undefined {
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
  crossings: readonly Crossing[],
  possiblyReceived: readonly SentRecord[],
): boolean {
  const { member, memberId, time, endOffset, fetcher } = delivery
  if (possiblyReceived.some(it => it !== delivery && it.fetcher === fetcher)) return false
  // A consumer that assigns partitions itself commits with an empty member id.
  const committerId = member === null && fetcher.share === null ? '' : memberId
  const isWithinResponse = (commit: Crossing) => commit.time.toMs >= time.fromMs && commit.endOffset <= endOffset
  return crossings.some(it => it.memberId === committerId && isWithinResponse(it))
}

function listUncertainDeliveries(
  attributed: readonly GroupDelivery[],
  certainlyReceived: readonly GroupDelivery[],
  doubtful: readonly SentRecord[],
  isDropped: (sent: SentRecord) => boolean,
): HistoryEvent[] {
  const counted = new Set(certainlyReceived)
  return [
    ...attributed.filter(it => !counted.has(it) && !isDropped(it)).map(it => describeDelivery('unconfirmed', it)),
    ...doubtful.filter(it => !isDropped(it)).map(it => describeDelivery('unattributed', it)),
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
  moves: readonly Run<OffsetMove>[],
  mayBeDelivered: boolean,
): FetchPosition {
  const { offset } = record
  const consumers = listConsumers(record, groupId)
  // A consumer's `candidates` are the connections that may be the one on which it fetches.
  const openConnections = consumers.at(-1)?.candidates.filter(it => it.connection.closedMs === null) ?? []
  const isAhead = openConnections.length > 0 && openConnections.every(it => it.fetchOffset > offset)
  // When the committed offset first moved past the record.
  const passedMs = moves.find(it => it.endOffset > offset)?.source.atMs ?? Infinity
  return {
    start: mayBeDelivered ? undefined : findStart(record, groupId, passedMs),
    aheadOffset: isAhead ? Math.min(...openConnections.map(it => it.fetchOffset)) : null,
    outOfRangeOffset: findOutOfRangeOffset(record, groupId),
    hasResumedWithoutOffset: hasResumedWithoutOffset(record, groupId, passedMs),
    isDenied: openConnections.length > 0 && openConnections.every(isDenied),
  }
}

function findOutOfRangeOffset(record: ObservedRecord, groupId: string): number | null {
  const { offset, fate } = record
  // A jump to the earliest offset also passes a deleted record, but is not the reason why the group missed it.
  if (fate.deletedByMs !== null) return null
  const connections = listConsumers(record, groupId).flatMap(it => it.candidates)
  const jumps = connections.flatMap(it => it.outOfRange ?? [])
  return jumps.find(({ from, to }) => from >= 0 && from <= offset && offset < to)?.from ?? null
}

function hasResumedWithoutOffset(record: ObservedRecord, groupId: string, passedMs: number): boolean {
  const { offset, traffic } = record
  const startedBeforeRecord = listConsumers(record, groupId).find(({ candidates }) =>
    candidates.every(it => it.firstOffset <= offset),
  )
  const startedMs = startedBeforeRecord?.candidates[0]?.firstMs ?? Infinity
  const emptyLookups = traffic.lookups.filter(it => it.groupId === groupId && it.offset < 0)
  return emptyLookups.some(it => it.atMs > startedMs && it.atMs <= passedMs)
}

const isDenied = ({ errorCode }: FetchConnection): boolean => errorName(errorCode) === 'TOPIC_AUTHORIZATION_FAILED'

/**
 * Finds the connection that began after the record because the group had no committed offset. That can happen more than once: until its
 * first commit, and after its offsets have expired or been deleted.
 */
function findStart(record: ObservedRecord, groupId: string, passedMs: number): FetchConnection | undefined {
  const { offset, evidence } = record
  // Before `sinceMs`, the first fetch may have gone to a broker whose requests are missing.
  const sinceMs = evidence.observed.sinceMs ?? Infinity
  const consumers = listConsumers(record, groupId)
  const lastEarlierIndex = consumers.findLastIndex(it => it.candidates.some(fetcher => fetcher.firstOffset <= offset))
  const laterConsumers = consumers.slice(lastEarlierIndex + 1)
  return laterConsumers.find(it => it.committedOffset === -1 && it.atMs >= sinceMs && it.atMs <= passedMs)?.candidates[0]
}

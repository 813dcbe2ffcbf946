// Part of the record history, which explains what happened to one record. This file summarizes what one group did with that record, based
// on the requests that the brokers have observed. `group-outcome.ts` judges the result.
// - A *response* is a Fetch response whose offsets included the record. Its `fetcher` is the connection on which it was sent. Its `time`
//   is only known as a period, from `fromMs` to `toMs`.
// - Fetch requests do not name a group. A response is *attributed* to one if its connection can be matched with one of the group's
//   consumers. An attributed response is also called a *delivery*.
// - A *passing commit* moved the group's committed offset past the record.
// The record's `status` says what has become of it in the log (`outcome`), and whether the brokers have observed every request for it.
import type { DeliveryCount, HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { isPast, nonMemberId, type PassingCommit } from './commit-series.ts'
import { attributeDeliveries, type DeliveryAttribution, type GroupDelivery } from './attribute-deliveries.ts'
import type { ObservedRecord } from './observed-record.ts'
import { describeDelivery, describeStart, limitEvents } from './delivery-events.ts'
import { type GroupFetchPosition, findFetchPosition } from './fetch-position.ts'
import { type Interruption, listInterruptions } from './interruptions.ts'
import { findStopAfterCommit } from './stop-after-commit.ts'
import { isDroppedByClient, mayBeDroppedByClient, type ObservedGroupMember, type RecordResponse } from './partition-traffic.ts'
import { attributeToClient, createEvent, type GroupState } from './record-evidence.ts'
import { listPassingCommits, describeOffsetChanges } from './offset-changes.ts'

/** What the observed requests, and the app's polls of committed offsets, show of one group and the record. */
export interface GroupObservation extends GroupFetchPosition {
  /** The lower and upper bound of how often the application got the record. */
  readonly deliveries: DeliveryCount
  /** The number of responses that took the record to the group, even if their arrival is not confirmed. */
  readonly fetchCount: number
  /** True if the application may also have got the record from a response that `fetchCount` does not include. */
  readonly mayHaveMoreDeliveries: boolean
  /** The client id of the member that received it, if the group had other members at that time. */
  readonly receivingMemberName: string | undefined
  /** The names of the clients that may have received the record for the group. */
  readonly possibleReceivers: readonly string[]
  /** The responses that the history lists under this group, so that it need not list them again elsewhere. */
  readonly listedResponses: readonly RecordResponse[]
  /** Why the record was delivered again, or not committed after its last delivery. */
  readonly interruptions: readonly Interruption[]
  /** One sentence, if the consumer stopped when it had just committed the record. */
  readonly stopAfterCommitText: string | undefined
  /** The entries that the history's timeline shows for this group. */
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

/** The Fetch responses with the record, by how certain it is that the group's application got the record from them. */
interface GradedResponses {
  /** Known to have been sent to the group. */
  readonly attributed: readonly GroupDelivery[]
  /** May have been sent to the group. */
  readonly unattributed: readonly RecordResponse[]
  /** Attributed or unattributed. */
  readonly possiblySent: readonly RecordResponse[]
  /** Possibly sent, and not dropped by the client library, as an aborted record is with read_committed. */
  readonly possiblyReceived: readonly RecordResponse[]
  /** Attributed, known to contain the record, and not dropped. If such a response arrived, the application got the record. */
  readonly fetched: readonly GroupDelivery[]
  /** Fetched, and known to have arrived. */
  readonly certainlyReceived: readonly GroupDelivery[]
}

export function observeGroup(record: ObservedRecord, state: GroupState): GroupObservation {
  const { status, offset, traffic } = record
  const attribution = attributeDeliveries(record, state)
  // If the record was lost in a truncation, another record has reused its offset. The commits refer to that one, so they are ignored.
  const isLost = status.outcome === 'lost'
  // A series is a run of consecutive commits by one client.
  const commitSeries = isLost ? [] : traffic.commitSeries.filter(it => it.groupId === state.group)
  const passingCommits = listPassingCommits(record, commitSeries)
  const graded = gradeResponses(record, attribution, passingCommits)
  const { possiblySent, possiblyReceived, fetched, certainlyReceived } = graded

  const deliveries = { atLeast: certainlyReceived.length, atMost: status.isFullyObserved ? possiblyReceived.length : null }
  const groupTraffic = { commitSeries, passingCommits, responses: possiblySent, isUndelivered: deliveries.atMost === 0 }
  const offsetChanges = describeOffsetChanges(record, state, groupTraffic)
  const position = findFetchPosition(record, state.group, commitSeries, { mayBeDelivered: possiblyReceived.length > 0 })
  const interruptions = isLost ? [] : listInterruptions(record, state, fetched)
  const isCommittedPastRecord = isPast(state.committedOffset, offset)
  const onlyDelivery = fetched.length === 1 ? fetched[0] : undefined
  return {
    ...offsetChanges,
    ...position,
    deliveries,
    fetchCount: fetched.length,
    mayHaveMoreDeliveries: countPossibleDeliveries(graded) > fetched.length,
    receivingMemberName: onlyDelivery && nameReceivingMember(record, onlyDelivery),
    possibleReceivers: [...new Set(possiblyReceived.map(it => clientName(it.fetcher.client)))],
    listedResponses: attribution.listedResponses,
    interruptions,
    stopAfterCommitText:
      isCommittedPastRecord && onlyDelivery !== undefined ? findStopAfterCommit(record, onlyDelivery) : undefined,
    events: [
      ...describeResponses(record, graded),
      ...limitEvents(interruptions.flatMap(describeInterruption)),
      ...offsetChanges.events,
      ...describeLateStart(position),
    ],
    isReadCommitted: possiblySent.length > 0 && possiblySent.every(it => it.fetcher.isReadCommitted),
    isFiltered: wasAlwaysDropped(record, graded, isCommittedPastRecord),
  }
}

/** Returns an event if a consumer missed the record because the group had no committed offset, and it began at a higher offset. */
function describeLateStart({ connectionStartedAfterRecord: connection }: GroupFetchPosition): HistoryEvent[] {
  return connection === undefined ? [] : [describeStart(connection, 'Without a committed offset')]
}

function gradeResponses(
  { status }: ObservedRecord,
  { attributed, unattributed }: DeliveryAttribution,
  passingCommits: readonly PassingCommit[],
): GradedResponses {
  const possiblySent = [...attributed, ...unattributed]
  const possiblyReceived = possiblySent.filter(it => !isDroppedByClient(status, it))
  const mayNotReachApplication = (delivery: GroupDelivery) =>
    isDroppedByClient(status, delivery) || mayBeDroppedByClient(status, delivery) || wasSentWhileClosing(delivery)
  const fetched = attributed.filter(it => it.isKnownToContainRecord && !mayNotReachApplication(it))
  // The consumer's next Fetch request confirms that a response has arrived. The last response may be confirmed by a commit instead.
  const certainlyReceived = fetched.filter(
    it => it.isKnownToHaveArrived || (it === fetched.at(-1) && isConfirmedByCommit(it, passingCommits, possiblyReceived)),
  )
  return { attributed, unattributed, possiblySent, possiblyReceived, fetched, certainlyReceived }
}

/** After a consumer has left its group, its library may wait this long for the last Fetch response before it closes the connection. */
const closeWithinMs = 6_000

/** Whether the response was sent to a consumer that had left the group and was closing. The application never sees such a response. */
function wasSentWhileClosing({ member, fetcher, time }: GroupDelivery): boolean {
  const departure = member?.departures.findLast(it => it.atMs < time.fromMs)
  // A member that was expelled, and did not leave by itself, keeps running.
  if (departure?.how !== 'left') return false
  const closedAfterMs = (fetcher.connection.closedMs ?? Infinity) - departure.atMs
  return closedAfterMs < closeWithinMs
}

/** Counts the responses from which the application may have got the record. */
const countPossibleDeliveries = ({ possiblyReceived, attributed }: GradedResponses): number =>
  possiblyReceived.length - attributed.filter(wasSentWhileClosing).length

/** True if the group was sent the record, and its client library dropped it each time. */
function wasAlwaysDropped({ status }: ObservedRecord, graded: GradedResponses, isCommittedPastRecord: boolean): boolean {
  const { attributed, unattributed, possiblyReceived } = graded
  if (possiblyReceived.length > 0) return false
  // If no request was missed and the group is past the record, one of the unattributed responses is taken to be its own.
  return attributed.length > 0 || (unattributed.length > 0 && isCommittedPastRecord && status.isFullyObserved)
}

/** Names the receiver if the group had other members then, because two services that share a group id miss each other's records. */
function nameReceivingMember({ traffic }: ObservedRecord, { member, time }: GroupDelivery): string | undefined {
  if (member === null) return undefined
  const otherMembers = traffic.members.filter(it => it.groupId === member.groupId && it.memberId !== member.memberId)
  const wasInGroupThen = ({ firstMs, untilMs }: ObservedGroupMember) => firstMs <= time.toMs && time.toMs < (untilMs ?? Infinity)
  return otherMembers.some(wasInGroupThen) ? clientName(member.client) : undefined
}

/**
 * A consumer that stops sends no further Fetch request to confirm its last response. A commit of an offset within that response confirms it
 * instead, unless the same connection was also sent the record in another response.
 */
function isConfirmedByCommit(
  delivery: GroupDelivery,
  passingCommits: readonly PassingCommit[],
  possiblyReceived: readonly RecordResponse[],
): boolean {
  const { member, memberId, time, endOffset, fetcher } = delivery
  if (possiblyReceived.some(it => it !== delivery && it.fetcher === fetcher)) return false
  // A consumer that uses `assign()` belongs to neither a consumer group nor a share group, and commits without a member id.
  const assignsPartitionsItself = member === null && fetcher.share === null
  const committerId = assignsPartitionsItself ? nonMemberId : memberId
  const laterCommits = passingCommits.filter(it => it.memberId === committerId && it.time.toMs >= time.fromMs)
  // `endOffset` is the offset after the last record that the connection was sent before it stopped.
  return laterCommits.some(it => it.committedOffset <= endOffset)
}

/** Returns an event for each response. `limitEvents` shortens a long list to its first events and its last one. */
function describeResponses(
  { status }: ObservedRecord,
  { attributed, unattributed, certainlyReceived }: GradedResponses,
): HistoryEvent[] {
  const isDropped = (response: RecordResponse) => isDroppedByClient(status, response)
  const confirmed = new Set(certainlyReceived)
  const uncertainEvents = [
    ...attributed.filter(it => !confirmed.has(it) && !isDropped(it)).map(it => describeDelivery('unconfirmed', it)),
    ...unattributed.filter(it => !isDropped(it)).map(it => describeDelivery('unattributed', it)),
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

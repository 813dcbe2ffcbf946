// A record's history says how often a group's application got the record. The brokers only see that they sent a Fetch response whose
// offsets included it, so this file grades these responses by certainty. There are three doubts:
// - Did the response go to this group? Fetch requests name no group. A response is *attributed* if other evidence ties it to the group.
// - Did it arrive? The consumer's next Fetch request confirms that, and so may a commit.
// - Did the client library pass the record on? With read_committed, it *drops* an aborted record.
// A response's `fetcher` is the connection on which it was sent. Its `time` is only known as a period, from `fromMs` to `toMs`.
import type { HistoryEvent } from '../../../contract/views/record-history.ts'
import { nonMemberId, type PassingCommit } from '../commit-series.ts'
import type { DeliveryAttribution, GroupDelivery } from './attribute-deliveries.ts'
import type { ObservedRecord } from './observed-record.ts'
import { describeDelivery, limitEvents } from './delivery-events.ts'
import { isDroppedByClient, mayBeDroppedByClient, type RecordResponse } from './partition-traffic.ts'

interface GradedResponses {
  /** Known to have been sent to the group. */
  readonly attributed: readonly GroupDelivery[]
  /** May have been sent to the group, or to another consumer. */
  readonly unattributed: readonly RecordResponse[]

  // Each of these four lists is a subset of the one before it.
  /** All attributed and unattributed responses. */
  readonly possiblySent: readonly RecordResponse[]
  /** Without those whose record the library has dropped. They give the upper bound of how often the application got the record. */
  readonly possiblyReceived: readonly RecordResponse[]
  /** Only the attributed responses about which no doubt remains, except whether they arrived. */
  readonly fetched: readonly GroupDelivery[]
  /** Only those that are known to have arrived. They give the lower bound. */
  readonly certainlyReceived: readonly GroupDelivery[]
}

/** `passingCommits` are the commits that moved the group's committed offset past the record. */
export function gradeResponses(
  { status }: ObservedRecord,
  { attributed, unattributed }: DeliveryAttribution,
  passingCommits: readonly PassingCommit[],
): GradedResponses {
  const possiblySent = [...attributed, ...unattributed]
  const possiblyReceived = possiblySent.filter(it => !isDroppedByClient(status, it))
  const mayNotReachApplication = (delivery: GroupDelivery) =>
    isDroppedByClient(status, delivery) || mayBeDroppedByClient(status, delivery) || wasSentWhileClosing(delivery)
  const fetched = attributed.filter(it => it.isKnownToContainRecord && !mayNotReachApplication(it))
  const lastFetched = fetched.at(-1)
  const hasArrived = (delivery: GroupDelivery) =>
    delivery.isKnownToHaveArrived || (delivery === lastFetched && isConfirmedByCommit(delivery, passingCommits, possiblyReceived))
  const certainlyReceived = fetched.filter(hasArrived)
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
  const hasOtherResponse = possiblyReceived.some(it => it !== delivery && it.fetcher === fetcher)
  if (hasOtherResponse) return false
  // A consumer that uses `assign()` belongs to neither a consumer group nor a share group, and commits without a member id.
  const assignsPartitionsItself = member === null && fetcher.share === null
  const committerId = assignsPartitionsItself ? nonMemberId : memberId
  const laterCommits = passingCommits.filter(it => it.memberId === committerId && it.time.toMs >= time.fromMs)
  // `endOffset` is the offset after the last record that the connection was sent before it stopped.
  return laterCommits.some(it => it.committedOffset <= endOffset)
}

/** Counts the responses from which the application may have got the record. */
export const countPossibleDeliveries = ({ possiblyReceived, attributed }: GradedResponses): number =>
  possiblyReceived.length - attributed.filter(wasSentWhileClosing).length

/** True if the group was sent the record, and its client library dropped it each time. */
export function wasAlwaysDropped({ status }: ObservedRecord, graded: GradedResponses, isCommittedPastRecord: boolean): boolean {
  const { attributed, unattributed, possiblyReceived } = graded
  if (possiblyReceived.length > 0) return false
  if (attributed.length > 0) return true
  // If no request was missed and the group is past the record, one of the unattributed responses is taken to be its own.
  return unattributed.length > 0 && isCommittedPastRecord && status.isFullyObserved
}

/** Returns a timeline event for each response. `limitEvents` shortens a long list to its first events and its last one. */
export function describeGradedResponses(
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

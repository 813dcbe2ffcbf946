// Part of the record history, which explains what happened to one record. This file summarizes what one group did with that record, based
// on the requests that the brokers have observed. Example: "it was sent the record twice, because a member crashed before it committed".
//
// The brokers only know that they have sent a Fetch *response* whose offsets included the record, and on which connection (`fetcher`).
// A Fetch request names no group, so other evidence has to tie a response to this group. Such a response is called a *delivery*.
import type { DeliveryCount, HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName } from '../../diagnosis/libraries.ts'
import { findCommitPast, isPast } from './commit-series.ts'
import { attributeDeliveries, type GroupDelivery } from './deliveries/attribute-deliveries.ts'
import { findProducedMs, type ObservedRecord } from './deliveries/observed-record.ts'
import { describeStart, limitEvents } from './deliveries/delivery-events.ts'
import { type GroupFetchPosition, findFetchPosition } from './deliveries/fetch-position.ts'
import { type Interruption, listInterruptions } from './interruptions/interruptions.ts'
import { findStopAfterCommit } from './interruptions/stop-after-commit.ts'
import type { ObservedGroupMember, RecordResponse } from './deliveries/partition-traffic.ts'
import { attributeToClient, createEvent, type GroupState } from './record-evidence.ts'
import { listPassingCommits, describeOffsetChanges } from './offset-changes.ts'
import {
  countPossibleDeliveries,
  describeGradedResponses,
  gradeResponses,
  wasAlwaysDropped,
} from './deliveries/graded-responses.ts'

/** What the observed requests, and the app's polls of committed offsets, show of one group and the record. */
export interface GroupObservation extends GroupFetchPosition {
  /** The lower and upper bound of how often the application got the record. */
  readonly deliveries: DeliveryCount
  /** How often the record was sent to the application. Unlike `deliveries.atLeast`, this includes responses that may not have arrived. */
  readonly fetchCount: number
  /** True if the application may also have got the record from a response that `fetchCount` does not include. */
  readonly mayHaveMoreDeliveries: boolean
  /** The client id of the member that received it, if the group had other members at that time. */
  readonly receivingMemberName: string | undefined
  /** How long the record waited for its partition to be reassigned before its first delivery. 0 if it is not known to have waited. */
  readonly rebalanceWaitMs: number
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
  /** The earliest time at which the committed offset can have moved past the record. Null if that is unknown. */
  readonly passedAfterMs: number | null
  /** True if the record was sent to the group, and only with read_committed. */
  readonly isReadCommitted: boolean
  /** True if the group is known to use read_committed, and the record was aborted. */
  readonly isFiltered: boolean
}

export function observeGroup(record: ObservedRecord, state: GroupState): GroupObservation {
  const { status, offset, traffic } = record
  // Sorts the responses into those that went to this group, and those that only may have.
  const attribution = attributeDeliveries(record, state)
  // If the record was lost in a truncation, another record has reused its offset. The commits refer to that one, so they are ignored.
  const isLost = status.outcome === 'lost'
  // A series is a run of consecutive commits by one client.
  const commitSeries = isLost ? [] : traffic.commitSeries.filter(it => it.groupId === state.group)
  // These commits moved the group's committed offset past the record.
  const passingCommits = listPassingCommits(record, commitSeries)

  // Each of these lists is a subset of the one before it:
  // - `possiblySent`: the responses that have gone to this group, or may have.
  // - `possiblyReceived`: without those in which the client library has dropped the record, because it was aborted.
  // - `fetched`: the group's deliveries that have reached the application, provided that the response arrived.
  // - `certainlyReceived`: those that are known to have arrived.
  const graded = gradeResponses(record, attribution, passingCommits)
  const { possiblySent, possiblyReceived, fetched, certainlyReceived } = graded
  // If the brokers have missed requests for the record, there is no upper bound.
  const deliveryCount = { atLeast: certainlyReceived.length, atMost: status.isFullyObserved ? possiblyReceived.length : null }

  const groupTraffic = { commitSeries, passingCommits, responses: possiblySent, isUndelivered: deliveryCount.atMost === 0 }
  // This has `wasReset` and `passedAfterMs`, and the events about the committed offset.
  const offsetChanges = describeOffsetChanges(record, state, groupTraffic)
  const fetchPosition = findFetchPosition(record, state.group, commitSeries, { mayBeDelivered: possiblyReceived.length > 0 })
  const interruptions = isLost ? [] : listInterruptions(record, state, fetched)
  const isCommittedPastRecord = isPast(state.committedOffset, offset)
  // The receiver, and its stop after the commit, are only mentioned if the record was fetched exactly once.
  const onlyDelivery = fetched.length === 1 ? fetched[0] : undefined
  return {
    ...offsetChanges,
    ...fetchPosition,
    deliveries: deliveryCount,
    fetchCount: fetched.length,
    mayHaveMoreDeliveries: countPossibleDeliveries(graded) > fetched.length,
    receivingMemberName: onlyDelivery && nameReceivingMember(record, onlyDelivery),
    rebalanceWaitMs: fetched[0] === undefined ? 0 : measureRebalanceWait(record, fetched[0]),
    possibleReceivers: [...new Set(possiblyReceived.map(it => clientName(it.fetcher.client)))],
    listedResponses: attribution.listedResponses,
    interruptions,
    stopAfterCommitText:
      isCommittedPastRecord && onlyDelivery !== undefined ? findStopAfterCommit(record, onlyDelivery) : undefined,
    events: [
      ...describeGradedResponses(record, graded),
      ...limitEvents(interruptions.flatMap(describeInterruption)),
      ...offsetChanges.events,
      ...describeLateStart(fetchPosition),
    ],
    isReadCommitted: possiblySent.length > 0 && possiblySent.every(it => it.fetcher.isReadCommitted),
    isFiltered: wasAlwaysDropped(record, graded, isCommittedPastRecord),
  }
}

/** Returns an event if a consumer missed the record because the group had no committed offset, and it began at a higher offset. */
function describeLateStart({ connectionStartedAfterRecord: connection }: GroupFetchPosition): HistoryEvent[] {
  return connection === undefined ? [] : [describeStart(connection, 'Without a committed offset')]
}

function measureRebalanceWait(record: ObservedRecord, { member, time }: GroupDelivery): number {
  const { members, offsetFetches, commitSeries } = record.traffic
  const producedMs = findProducedMs(record)
  if (member === null || producedMs === undefined) return 0
  // A member looks up the committed offset after each assignment, even if it has kept the partition.
  const lookups = offsetFetches.filter(
    it => it.brokerIncarnation === member.brokerIncarnation && it.connectionId === member.connectionId && it.atMs <= time.fromMs,
  )
  const resumption = lookups.find(it => it.assignments > 0 && it.assignments === lookups.at(-1)?.assignments)
  // A record that is older than the group's first assignment has waited for the application to start.
  const wasConsuming = members.some(
    it => it.groupId === member.groupId && it.ownerships.some(({ sinceMs }) => sinceMs <= producedMs),
  )
  if (resumption === undefined || !wasConsuming) return 0
  // Until the group had reached the offset at which it resumed, the record was waiting behind other records.
  const waitingSinceMs = commitSeries
    .filter(it => it.groupId === member.groupId && it.memberId !== null)
    .flatMap(it => findCommitPast(it, resumption.offset - 1)?.time.toMs ?? [])
    .reduce((latestMs, atMs) => (atMs <= resumption.atMs ? Math.max(latestMs, atMs) : latestMs), producedMs)
  return Math.max(0, resumption.atMs - waitingSinceMs)
}

/** Names the receiver if the group had other members then, because two services that share a group id miss each other's records. */
function nameReceivingMember({ traffic }: ObservedRecord, { member, time }: GroupDelivery): string | undefined {
  if (member === null) return undefined
  const otherMembers = traffic.members.filter(it => it.groupId === member.groupId && it.memberId !== member.memberId)
  const wasInGroupThen = ({ firstMs, untilMs }: ObservedGroupMember) => firstMs <= time.toMs && time.toMs < (untilMs ?? Infinity)
  return otherMembers.some(wasInGroupThen) ? clientName(member.client) : undefined
}

/** Returns the event for an interruption, unless its time is unknown, or `describeOffsetChanges` already reports it. */
function describeInterruption({ cause, text, atMs, delivery }: Interruption): HistoryEvent[] {
  const isOffsetChange = cause === 'reset' || cause === 'commit-backwards'
  if (isOffsetChange || atMs === null) return []
  const time = { fromMs: atMs, toMs: atMs }
  return [createEvent('interrupted', text, { ...attributeToClient(delivery.fetcher.client), memberId: delivery.memberId, time })]
}

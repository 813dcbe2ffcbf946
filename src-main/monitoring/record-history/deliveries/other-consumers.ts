// Part of the history of one record, which shows who has consumed it. This file describes the clients that fetched the record's partition
// outside any group, such as kcat or the restore consumer of Kafka Streams. An `ObservedRecord` has the record's `status` in the log, and
// the `traffic` that the brokers saw: the connections that fetched its partition (fetchers), and the responses that covered its offset.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount } from '../../../shared/text/numbers.ts'
import type { ConsumerHistory } from '../../../contract/views/record-history.ts'
import { clientName } from '../../../diagnosis/libraries.ts'
import { mayFetchForGroup } from './attribute-deliveries.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'
import { byTime, describeDelivery, describeFetches, describeStart, limitEvents } from './delivery-events.ts'
import { type FetchConnection, isDroppedByClient, mayBeDroppedByClient, type RecordResponse } from './partition-traffic.ts'

/**
 * Lists the clients outside any group that were sent the record, and then those that missed it because they started at a later offset.
 * `groupResponses` are the fetch responses that the history already shows under a group.
 */
export function listOtherConsumers(record: ObservedRecord, groupResponses: ReadonlySet<RecordResponse>): ConsumerHistory[] {
  const responses = record.traffic.responses.filter(it => !groupResponses.has(it))
  const responsesByClient = groupedBy(responses, it => it.fetcher.client.key)
  const nonReceiversByClient = groupedBy(
    listUngrouped(record).filter(it => !responsesByClient.has(it.client.key)),
    it => it.client.key,
  )
  return [
    ...[...responsesByClient.values()].flatMap(it => describeReceiver(record, it)),
    ...[...nonReceiversByClient.values()].flatMap(it => describeLateStart(record, it)),
  ]
}

/** Returns the connections that are not share consumers, and that cannot belong to a member of any known group. */
function listUngrouped(record: ObservedRecord): FetchConnection[] {
  const { groups } = record.evidence
  // A Fetch request does not name its group. So each known consumer of a group has candidates: the connections that may be its own.
  const knownConsumers = groups.flatMap(({ group }) => listConsumers(record, group))
  const candidatesOfKnownConsumers = new Set(knownConsumers.flatMap(it => it.candidateConnections))
  // Any other connection may still be fetching for a group, for example for a member that went unnoticed.
  const mayFetchForAnyGroup = (fetcher: FetchConnection) => {
    const atFirstFetch = { fromMs: fetcher.firstMs, toMs: fetcher.firstMs }
    return groups.some(groupState => mayFetchForGroup(record, groupState, fetcher, atFirstFetch))
  }
  return record.traffic.fetchers.filter(
    it => it.share === null && !candidatesOfKnownConsumers.has(it) && !mayFetchForAnyGroup(it),
  )
}

/** Returns the start of a summary, such as "kcat, without a known group,". */
function describeClient({ traffic }: ObservedRecord, { client }: FetchConnection): string {
  // The restore consumer and the global consumer of Kafka Streams fetch outside their application's group. They are its `sibling`s.
  const application = traffic.applications.listGroups(client.key).find(it => it.evidence === 'sibling')?.groupId
  return `${clientName(client)}, ${application === undefined ? 'without a known group' : `a part of ${application}`},`
}

/** Describes one client that was sent the record, from all its responses. */
function describeReceiver(record: ObservedRecord, responses: readonly RecordResponse[]): ConsumerHistory[] {
  const { status } = record
  const fetcher = responses[0]?.fetcher
  if (fetcher === undefined) return []
  // A read_committed client is sent aborted records too, but drops them before the application sees them.
  const visibleResponses = responses.filter(it => !isDroppedByClient(status, it))
  const isVisible = visibleResponses.length > 0
  // If the outcome of a transaction is unknown, such a client may or may not have dropped the record.
  const isCertainDelivery = (response: RecordResponse) =>
    response.isKnownToContainRecord && response.isKnownToHaveArrived && !mayBeDroppedByClient(status, response)
  const events = responses.map(response => {
    if (isDroppedByClient(status, response)) return describeDelivery('filtered', response)
    return describeDelivery(isCertainDelivery(response) ? 'delivered' : 'unconfirmed', response)
  })
  const deliveries = {
    atLeast: visibleResponses.filter(isCertainDelivery).length,
    // There is an upper bound only if every request since the record was produced has been observed.
    atMost: status.isFullyObserved ? visibleResponses.length : null,
  }
  const action = isVisible ? describeFetches(deliveries, 'fetched') : 'uses read_committed, which hides it'
  const history = {
    clientKey: fetcher.client.key,
    clientId: fetcher.client.clientId,
    outcome: isVisible ? 'delivered' : 'filtered',
    tone: isVisible ? 'info' : 'muted',
    summary: `${describeClient(record, fetcher)} ${action}.`,
    deliveries,
    events: limitEvents(events.sort(byTime)),
  } as const
  return [history]
}

/**
 * Describes a client that was never sent the record because it started at a later offset. Returns nothing for any other client.
 * Example: the record has the offset 50, and the client's connections started at 10, 70 and 90, in that order. The one at 10 may have
 * closed before the record was produced. The one at 70 has skipped the record, and is reported.
 */
function describeLateStart(record: ObservedRecord, fetchers: readonly FetchConnection[]): ConsumerHistory[] {
  const { status, offset } = record
  const byStart = fetchers.toSorted((one, other) => one.firstMs - other.firstMs)
  const lastIndexBeforeRecord = byStart.findLastIndex(it => it.firstOffset <= offset)
  const lateFetcher = byStart[lastIndexBeforeRecord + 1]
  // The client has only missed something if consumers can see the record, and if no fetch of it can have gone unobserved.
  const isCertainMiss = status.outcome === 'visible' && status.isFullyObserved
  if (lateFetcher === undefined || !isCertainMiss) return []
  const history = {
    clientKey: lateFetcher.client.key,
    clientId: lateFetcher.client.clientId,
    outcome: 'started-after',
    tone: 'warn',
    summary: `${describeClient(record, lateFetcher)} started after it, at offset ${formatCount(lateFetcher.firstOffset)}.`,
    deliveries: { atLeast: 0, atMost: 0 },
    events: [describeStart(lateFetcher, 'Without a known group')],
  } as const
  return [history]
}

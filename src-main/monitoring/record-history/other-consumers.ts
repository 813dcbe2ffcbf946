// Part of the history of one record, which shows who has consumed it. This file describes the clients that fetched the record's partition
// outside any group, such as kcat or the restore consumer of Kafka Streams. An `ObservedRecord` has the record's `status` in the log, and
// the `traffic` that the brokers saw: the connections that fetched its partition (fetchers), and the responses that covered its offset.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { ConsumerHistory } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { formatTimes } from '../diagnosis/wording.ts'
import { mayFetchForGroup } from './attribute-deliveries.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'
import { byTime, describeDelivery, describeStart, limitEvents } from './delivery-events.ts'
import { type FetchConnection, isDroppedByClient, mayBeDroppedByClient, type RecordResponse } from './partition-traffic.ts'

/** Lists the clients that fetched the partition for none of the listed groups. Skips the responses that are listed under those groups. */
export function listOtherConsumers(record: ObservedRecord, listedResponses: ReadonlySet<RecordResponse>): ConsumerHistory[] {
  const responses = record.traffic.responses.filter(it => !listedResponses.has(it))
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
  const grouped = new Set(groups.flatMap(({ group }) => listConsumers(record, group).flatMap(it => it.candidateConnections)))
  const mayBeGrouped = (fetcher: FetchConnection) =>
    groups.some(state => mayFetchForGroup(record, state, fetcher, { fromMs: fetcher.firstMs, toMs: fetcher.firstMs }))
  return record.traffic.fetchers.filter(it => it.share === null && !grouped.has(it) && !mayBeGrouped(it))
}

/**
 * Returns the subject of a summary. The restore consumer and the global consumer of Kafka Streams fetch outside their
 * application's group.
 */
function describeClient({ traffic }: ObservedRecord, { client }: FetchConnection): string {
  // The evidence `sibling` means that the client was recognized as such a part of the group's application.
  const application = traffic.applications.listGroups(client.key).find(it => it.evidence === 'sibling')?.groupId
  return `${clientName(client)}, ${application === undefined ? 'without a known group' : `a part of ${application}`},`
}

/** Describes one client that was sent the record, from all its responses. */
function describeReceiver(record: ObservedRecord, responses: readonly RecordResponse[]): ConsumerHistory[] {
  const { status } = record
  const fetcher = responses[0]?.fetcher
  if (fetcher === undefined) return []
  // A read_committed client is sent aborted records too, but drops them before the application sees them.
  const isCertain = (response: RecordResponse) =>
    response.isKnownToContainRecord && response.isKnownToHaveArrived && !mayBeDroppedByClient(status, response)
  const visibleResponses = responses.filter(it => !isDroppedByClient(status, it))
  const events = responses.map(response => {
    if (isDroppedByClient(status, response)) return describeDelivery('filtered', response)
    return describeDelivery(isCertain(response) ? 'delivered' : 'unconfirmed', response)
  })
  const fetchedText = visibleResponses.every(it => it.isKnownToContainRecord) ? 'fetched it' : 'may have fetched it'
  const action =
    visibleResponses.length > 0 ? `${fetchedText} ${formatTimes(visibleResponses.length)}` : 'uses read_committed, which hides it'
  // `isFullyObserved` means that no request since the record was produced has been missed. Otherwise there is no upper bound.
  const history = {
    clientKey: fetcher.client.key,
    clientId: fetcher.client.clientId,
    outcome: visibleResponses.length > 0 ? 'delivered' : 'filtered',
    tone: visibleResponses.length > 0 ? 'info' : 'muted',
    summary: `${describeClient(record, fetcher)} ${action}.`,
    deliveries: {
      atLeast: visibleResponses.filter(isCertain).length,
      atMost: status.isFullyObserved ? visibleResponses.length : null,
    },
    events: limitEvents(events.sort(byTime)),
  } as const
  return [history]
}

/**
 * Describes a client that was never sent the record, if its latest connections began after the record's offset. A connection that began
 * before it proves nothing, because it may have closed before the record was produced.
 */
function describeLateStart(record: ObservedRecord, fetchers: readonly FetchConnection[]): ConsumerHistory[] {
  const { status, offset } = record
  const byStart = fetchers.toSorted((one, other) => one.firstMs - other.firstMs)
  const lastIndexBeforeRecord = byStart.findLastIndex(it => it.firstOffset <= offset)
  const lateFetcher = byStart[lastIndexBeforeRecord + 1]
  if (lateFetcher === undefined || !status.isFullyObserved || status.outcome !== 'visible') return []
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

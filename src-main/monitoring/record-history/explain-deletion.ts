// Works out when a record was deleted, and whether retention or a DeleteRecords request did it. The evidence is the DeleteRecords requests
// that the brokers have observed, the timeline's retention events, and the log start offsets in Fetch responses.
import type { ClientIdentity } from '../../../broker-core/traffic/record-history/authors.ts'
import { locateOffsetInRun, type Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName } from '../../diagnosis/libraries.ts'
import { attributeToClient, createEvent, type RecordEvidence } from './record-evidence.ts'

/** The result is unknown while the response is pending, or if its error code leaves open what was deleted. */
type DeleteRequest =
  | { readonly result: 'deleted'; readonly client: ClientIdentity; readonly time: Period }
  | { readonly result: 'unknown'; readonly time: Period }

/**
 * Returns the "deleted" event for a record's history. `appendTime` is the period within which the record was appended. All requests since
 * then must have been observed. Otherwise a later deletion could be mistaken for the one that removed the record.
 */
export function explainDeletion(evidence: RecordEvidence, offset: number, appendTime: Period): HistoryEvent {
  const deletedByMs = findDeletedByMs(evidence, offset)
  const request = findFirstDeleteRequest(evidence, offset, appendTime)
  const retentionEvents = listRetentionEvents(evidence, offset, appendTime)
  // No DeleteRecords request has covered the offset, which leaves only retention.
  if (request === undefined) return describeRetention(evidence, retentionEvents, { fromMs: appendTime.fromMs, toMs: deletedByMs })
  // The request is named as the cause only if it has succeeded, and nothing suggests that the record was already gone by then.
  const wasGoneBeforeRequest = deletedByMs < request.time.fromMs
  const hasRetentionRunFirst = retentionEvents.some(it => it.atMs < request.time.fromMs)
  if (request.result === 'unknown' || wasGoneBeforeRequest || hasRetentionRunFirst) return describeUnexplainedDeletion(evidence)
  const text = `${clientName(request.client)} deleted it with DeleteRecords. ${describeLogStart(evidence)}`
  return createEvent('deleted', text, { ...attributeToClient(request.client), time: request.time, cause: 'delete-records' })
}

/**
 * Returns a time by which the record was certainly gone: when a Fetch response first reported a log start offset past the record, or the
 * present if none did.
 */
export function findDeletedByMs(evidence: RecordEvidence, offset: number): number {
  const nowMs = evidence.asOfMs
  // On other clusters than the local one, the evidence comes from samples or from the proxy.
  const hasAllRequests = evidence.source === 'requests'
  if (!hasAllRequests) return nowMs
  const consumers = evidence.observed.brokers.flatMap(broker => broker.deliveries).map(delivery => delivery.source.fetcher)
  // `startOffset` is the highest log start offset that a consumer was told, and `startOffsetMs` is when it was first told.
  const toldOfDeletion = consumers.filter(consumer => consumer.startOffset > offset)
  return toldOfDeletion.reduce((earliestMs, consumer) => Math.min(earliestMs, consumer.startOffsetMs), nowMs)
}

const describeLogStart = ({ log }: RecordEvidence): string =>
  `The partition now starts at offset ${formatCount(log?.startOffset)}.`

export function describeUnexplainedDeletion(evidence: RecordEvidence): HistoryEvent {
  const text = `Deleted by retention or by DeleteRecords. ${describeLogStart(evidence)}`
  return createEvent('deleted', text, { link: { kind: 'topic-config', topic: evidence.topic } })
}

/** `bounds` is the period within which the record is known to have been deleted. */
function describeRetention(evidence: RecordEvidence, retentionEvents: readonly TimelineEvent[], bounds: Period): HistoryEvent {
  const { topic, log } = evidence
  const firstEvent = retentionEvents[0]
  const eventAtLeader = retentionEvents.find(it => !isSummary(it) && it.brokerId === log?.leaderId)
  const time = narrowDeletionTime(bounds, firstEvent, eventAtLeader)
  const reason = firstEvent === undefined || isSummary(firstEvent) ? null : firstEvent.reason
  const text = `Retention deleted it${reason ? `: ${reason}` : ''}. ${describeLogStart(evidence)}`
  return createEvent('deleted', text, { time, cause: 'retention', link: { kind: 'topic-config', topic } })
}

/**
 * Each replica applies retention by itself. The record was not deleted before the first replica's event, and was gone after the leader's.
 * For example, a follower's event at 10:02 and the leader's at 10:03 narrow 10:00–10:10 down to 10:02–10:03.
 */
function narrowDeletionTime(
  bounds: Period,
  firstEvent: TimelineEvent | undefined,
  eventAtLeader: TimelineEvent | undefined,
): Period {
  const toMs = eventAtLeader === undefined ? bounds.toMs : Math.min(bounds.toMs, eventAtLeader.atMs)
  const notBeforeMs = Math.max(bounds.fromMs, firstEvent?.atMs ?? 0)
  // If the two bounds contradict each other, the period shrinks to its end.
  return { fromMs: Math.min(toMs, notBeforeMs), toMs }
}

/** A retention event's `offset` is the new log start offset. An event that summarizes several deletions has none. */
const isSummary = ({ offset }: TimelineEvent): boolean => offset === null

/** Returns the earliest DeleteRecords request that has deleted the offset, or may have. */
function findFirstDeleteRequest({ observed }: RecordEvidence, offset: number, appendTime: Period): DeleteRequest | undefined {
  const deletions = observed.brokers.flatMap(broker => broker.deletions)
  const requests = deletions.flatMap((deletion): DeleteRequest[] => {
    // A deletion is stored as a range of offsets. `locateOffsetInRun` returns undefined for an offset outside of that range.
    const time = locateOffsetInRun(deletion, offset)?.time
    if (time === undefined) return []
    const client = deletion.source
    if (client !== null) return [{ result: 'deleted', client, time }]
    // No client is stored if the result is unknown. The range may then cover all offsets, even those that did not exist yet.
    const isAfterAppend = time.toMs >= appendTime.fromMs
    return isAfterAppend ? [{ result: 'unknown', time }] : []
  })
  return requests.sort((one, other) => one.time.fromMs - other.time.fromMs)[0]
}

/** Returns the retention events that may have deleted the record. */
function listRetentionEvents({ retention }: RecordEvidence, offset: number, appendTime: Period): TimelineEvent[] {
  return retention.filter(event => {
    const isAfterAppend = (event.untilMs ?? event.atMs) >= appendTime.fromMs
    // A summary doesn't say how far the log start offset has moved, so it may have moved past any record.
    const newLogStartOffset = event.offset
    const mayHavePassedRecord = typeof newLogStartOffset !== 'number' || newLogStartOffset > offset
    return isAfterAppend && mayHavePassedRecord
  })
}

// Works out when a record was deleted, and whether retention or a DeleteRecords request did it. The evidence is the DeleteRecords requests
// that the brokers have observed, the timeline's retention events, and the log start offsets in Fetch responses.
import { findSpan, type Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { TimelineEvent } from '../../contract/views/timeline.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import type { HistoryEvent } from '../../contract/views/record-history.ts'
import { clientName } from '../diagnosis/libraries.ts'
import { attributeToClient, createEvent, type RecordEvidence } from './record-evidence.ts'

/**
 * Returns the "deleted" event for a record's history. `appendTime` is the period within which the record was appended. All requests since
 * then must have been observed. Otherwise a later deletion could be mistaken for the one that removed the record.
 */
export function explainDeletion(evidence: RecordEvidence, offset: number, appendTime: Period): HistoryEvent {
  const deletedByMs = findDeletedByMs(evidence, offset)
  const request = findFirstDeleteRequest(evidence, offset, appendTime)
  const retentionEvents = listRetentionEvents(evidence, offset, appendTime)
  if (request === undefined) return describeRetention(evidence, retentionEvents, { fromMs: appendTime.fromMs, toMs: deletedByMs })
  const mayHaveExpiredFirst = deletedByMs < request.time.fromMs || retentionEvents.some(it => it.atMs < request.time.fromMs)
  if (request.client === null || mayHaveExpiredFirst) return describeUnexplainedDeletion(evidence)
  const text = `${clientName(request.client)} deleted it with DeleteRecords. ${describeLogStart(evidence)}`
  return createEvent('deleted', text, { ...attributeToClient(request.client), time: request.time, cause: 'delete-records' })
}

/** The earliest time at which a Fetch response reported a log start offset past the record, or the present if none did. */
export function findDeletedByMs({ observed, asOfMs, source }: RecordEvidence, offset: number): number {
  // Only the local brokers report the requests of all clients.
  if (source !== 'requests') return asOfMs
  // A fetcher is a consumer of the partition. It has the highest log start offset in its responses, and when that first appeared.
  const fetchers = observed.brokers.flatMap(it => it.deliveries).map(run => run.source.fetcher)
  return fetchers.filter(it => it.startOffset > offset).reduce((least, it) => Math.min(least, it.startOffsetMs), asOfMs)
}

const describeLogStart = ({ log }: RecordEvidence): string =>
  `The partition now starts at offset ${formatCount(log?.startOffset)}.`

export function describeUnexplainedDeletion(evidence: RecordEvidence): HistoryEvent {
  const text = `Deleted by retention or by DeleteRecords. ${describeLogStart(evidence)}`
  return createEvent('deleted', text, { link: { kind: 'topic-config', topic: evidence.topic } })
}

/**
 * The record was deleted within `bounds`. Each replica applies retention by itself, so the events narrow that down: the record was not
 * deleted before the first replica's event, and was gone after the leader's.
 */
function describeRetention(evidence: RecordEvidence, retentionEvents: readonly TimelineEvent[], bounds: Period): HistoryEvent {
  const { topic, log } = evidence
  const firstEvent = retentionEvents[0]
  const eventAtLeader = retentionEvents.find(it => !isSummary(it) && it.brokerId === log?.leaderId)
  const toMs = Math.min(bounds.toMs, eventAtLeader?.atMs ?? Infinity)
  const notBeforeMs = Math.max(bounds.fromMs, firstEvent?.atMs ?? 0)
  const time = { fromMs: Math.min(toMs, notBeforeMs), toMs }
  const reason = firstEvent === undefined || isSummary(firstEvent) ? null : firstEvent.reason
  const text = `Retention deleted it${reason ? `: ${reason}` : ''}. ${describeLogStart(evidence)}`
  return createEvent('deleted', text, { time, cause: 'retention', link: { kind: 'topic-config', topic } })
}

/** A retention event that summarizes several deletions has no offset. */
const isSummary = ({ offset }: TimelineEvent): boolean => offset === null

/** Returns the client and the time of the earliest DeleteRecords request that covered the offset, if there is one. */
function findFirstDeleteRequest({ observed }: RecordEvidence, offset: number, appendTime: Period) {
  // A run is a range of offsets that one client has deleted. It is divided into spans, each with the time of its requests.
  const runs = observed.brokers.flatMap(it => it.deletions)
  const requests = runs.flatMap(run => {
    const span = findSpan(run, offset)
    return span === undefined ? [] : { client: run.source, time: span.time }
  })
  // A request to delete up to the high watermark is stored without a client if its result is unknown. It then seems to cover every
  // offset, so it only counts if it came after the append.
  const relevant = requests.filter(it => it.client !== null || it.time.toMs >= appendTime.fromMs)
  return relevant.sort((one, other) => one.time.fromMs - other.time.fromMs)[0]
}

/** Returns the retention events since the append that moved the log start offset (`it.offset`) past the record, or that are summaries. */
function listRetentionEvents({ retention }: RecordEvidence, offset: number, appendTime: Period): TimelineEvent[] {
  return retention.filter(it => (it.untilMs ?? it.atMs) >= appendTime.fromMs && (it.offset ?? Infinity) > offset)
}

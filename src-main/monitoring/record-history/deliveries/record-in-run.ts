// Decides whether a consumer was sent one particular record, from what a broker (or a proxy) has observed of its Fetch responses.
// Brokers don't remember each response, but merge them into a `Run`: responses with offsets 0 to 99 and 100 to 199 on one connection are
// one run. Its details are in a `Delivery`, and the consumer's connection is the *fetcher*.
// A run that covers the record's offset need not have contained the record. The offset may have held another record then, or none at all.
import type { Delivery, PartitionFetcher } from '../../../../broker-core/traffic/record-history/deliveries.ts'
import { locateOffsetInRun, type Period, type Run } from '../../../../broker-core/traffic/record-history/offset-runs.ts'
import { isLoopbackName } from '../../../local-cluster/security/host-name.ts'
import type { RecordEvidence } from '../record-evidence.ts'
import { isInLog, type RecordLogStatus } from '../record-outcome.ts'

export interface RecordInRun {
  /** The response with the record's offset was sent at some moment in this period. */
  readonly time: Period
  /** The offset from which the connection fetched without a seek until it reached the record. */
  readonly resumeOffset: number
  /** The offset after the last record that the connection received before it stopped or sought elsewhere. */
  readonly endOffset: number
  /** False if the response may have had a gap or another record at this offset. */
  readonly isKnownToContainRecord: boolean
  readonly isKnownToHaveArrived: boolean
}

interface RecordAtBroker {
  /** Everything that was collected about the record. */
  readonly evidence: RecordEvidence
  /** What has become of the record in the log. */
  readonly status: RecordLogStatus
  readonly offset: number
  /** The broker that sent the run. */
  readonly brokerId: number
}

/** A client that stays connected for this long after a response has read it from its socket. */
const readWithinMs = 1_000

/** Checks whether a run of delivered offsets included the record. Returns undefined if it is known not to. */
export function findRecordInRun(run: Run<Delivery>, record: RecordAtBroker): RecordInRun | undefined {
  const { evidence, status, offset } = record
  const { source: delivery } = run
  const time = locateOffsetInRun(run, offset)?.time
  if (time === undefined) return undefined
  // With another leader epoch, the response had a different record at this offset.
  const isOtherEpoch = areEpochsKnown(delivery, status) && delivery.leaderEpoch !== status.leaderEpoch
  if (isOtherEpoch) return undefined
  // A doubtful delivery is one that the client may have skipped, or never received.
  const isKnownToContainRecord =
    !delivery.isDoubtful && !mayBeOtherRecord(delivery, time, record) && !mayHaveGap(delivery, time, record)
  return {
    time,
    resumeOffset: run.firstOffset,
    endOffset: run.endOffset,
    isKnownToContainRecord,
    isKnownToHaveArrived: hasFetchedAgain(delivery, offset) || hasStayedConnected(delivery.fetcher, time, evidence.asOfMs),
  }
}

const areEpochsKnown = (delivery: Delivery, status: RecordLogStatus): boolean =>
  delivery.leaderEpoch >= 0 && status.leaderEpoch !== null

/** Whether the offset may have belonged to a different record when the response was sent. */
function mayBeOtherRecord(delivery: Delivery, time: Period, { evidence, status }: RecordAtBroker): boolean {
  const { lostEpochs: epochsOfTruncatedRecords, source: observer, createdMs: topicCreatedMs, row: currentRecord } = evidence
  // If a truncation has removed an earlier record at this offset, only the leader epochs tell the two records apart.
  const mayBeTruncatedRecord = epochsOfTruncatedRecords.length > 0 && !areEpochsKnown(delivery, status)
  // A proxy may remember responses with this offset from an earlier topic of the same name.
  const notBeforeMs = observer === 'proxy' ? Math.max(topicCreatedMs, currentRecord?.timestampMs ?? 0) : 0
  return mayBeTruncatedRecord || time.toMs < notBeforeMs
}

/**
 * Whether the response may have had no record at the offset, although it covered it. Compaction may have removed the record before, or
 * the offset may belong to a transaction marker.
 */
function mayHaveGap(delivery: Delivery, time: Period, { evidence: { log }, status, offset, brokerId }: RecordAtBroker): boolean {
  // A share group acquires the offsets of aborted records, but does not receive those records.
  const isShareGroup = delivery.fetcher.share !== null
  if (isShareGroup && status.outcome === 'aborted') return true

  // Once the record has left the log, only the run itself can rule out a gap or a transaction marker. From its `plainOffset` on, every
  // offset held a record outside a transaction.
  if (!isInLog(status.outcome)) return offset < delivery.plainOffset

  // The record is still in the log, so the offset is no marker. From the run's `denseOffset` on, compaction had left no gaps either.
  const mayHaveBeenCompacted = offset < delivery.denseOffset
  // The app has found the record in the leader's log, so that broker's earlier responses had it too. This says nothing about later
  // responses, or about other brokers, because each replica is compacted on its own schedule.
  const isConfirmedByLog = brokerId === log?.leaderId && time.toMs <= log.readAtMs
  return mayHaveBeenCompacted && !isConfirmedByLog
}

/** A client sends its next Fetch request only after it has read the previous response. */
function hasFetchedAgain(delivery: Delivery, offset: number): boolean {
  const { fetcher, responseOffset: latestResponseOffset, request: requestCountAtLatestResponse } = delivery
  const wasInEarlierResponse = offset < latestResponseOffset
  const hasSentNewRequest = fetcher.connection.count > requestCountAtLatestResponse
  return wasInEarlierResponse || hasSentNewRequest
}

/** A client that is busy with a record does not fetch again. But a loopback connection that stays open cannot have lost the response. */
const hasStayedConnected = ({ client, connection }: PartitionFetcher, { toMs }: Period, nowMs: number): boolean =>
  isLoopbackName(client.host) && (connection.closedMs ?? nowMs) - toMs >= readWithinMs

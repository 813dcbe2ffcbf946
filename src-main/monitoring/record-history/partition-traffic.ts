// A record's history shows the user which consumers have received one record. This file merges what each broker has observed of the
// record's partition, and finds the Fetch responses that covered its offset. If a proxy observes the traffic, it counts as a broker here.
// Brokers don't remember each response, but merge them into a `Run`: responses with offsets 0 to 99 and 100 to 199 on one connection are
// one run. A run's `source` has its details, such as the consumer's connection (the *fetcher*).
// A run that covers the record's offset need not have contained the record, so `judgeDelivery` checks how certain that is.
import type { LastCommit } from '../../../broker-core/traffic/commits.ts'
import type { Delivery, PartitionFetcher } from '../../../broker-core/traffic/record-history/deliveries.ts'
import type { OffsetLookup, RejectedCommit } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import { findSpan as locateOffsetInRun, type Period, type Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { ObservedMembership } from '../../../broker-core/traffic/members.ts'
import { isLoopbackName } from '../../local-cluster/security/host-name.ts'
import { ApplicationModel } from '../applications/application-model.ts'
import { isOurOwn as isBrokerbenchClient } from '../diagnosis/libraries.ts'
import { type CommitSeries, toCommitSeries } from './commit-series.ts'
import type { RecordEvidence } from './record-evidence.ts'
import { isInLog, type RecordLogStatus } from './record-outcome.ts'

/** Connection ids are unique only within one incarnation of a broker, from its start until it stops. */
interface AtBroker {
  /** The index of that incarnation in `observed.brokers`. */
  readonly brokerIncarnation: number
}

export type FetchConnection = PartitionFetcher & AtBroker
export type ObservedGroupMember = ObservedMembership & AtBroker
/** An OffsetFetch request and the `offset` that it returned, which is -1 if the group had none. */
export type OffsetFetch = OffsetLookup & AtBroker & { readonly offset: number }

/** A fetch response whose range of offsets included the record. */
export interface RecordResponse {
  readonly fetcher: FetchConnection
  /** The response was sent at some moment in this period. */
  readonly time: Period
  /** The offset from which the connection fetched without a seek until it reached the record. */
  readonly resumeOffset: number
  /** The offset after the last record that it received before it stopped or sought elsewhere. */
  readonly endOffset: number
  /** False if the response may have had a gap or another record at this offset. */
  readonly isKnownToContainRecord: boolean
  readonly isKnownToHaveArrived: boolean
}

/** What all brokers have seen of the record's partition. Brokerbench's own reads outside of a group are left out. */
export interface PartitionTraffic {
  readonly fetchers: readonly FetchConnection[]
  /** Oldest first, like `offsetFetches` and `commitSeries`. */
  readonly responses: readonly RecordResponse[]
  readonly offsetFetches: readonly OffsetFetch[]
  /** A series summarizes consecutive commits of one client. */
  readonly commitSeries: readonly CommitSeries[]
  readonly rejectedCommits: readonly Run<RejectedCommit>[]
  readonly lastCommits: readonly LastCommit[]
  readonly members: readonly ObservedGroupMember[]
  /** Tells which clients belong to which consumer group. */
  readonly applications: ApplicationModel
}

/** A client that stays connected for this long after a response has read it from its socket. */
const readWithinMs = 1_000

/** A read_committed consumer is sent aborted records too, and drops them. */
export const isDroppedByClient = ({ outcome }: RecordLogStatus, { fetcher }: RecordResponse): boolean =>
  outcome === 'aborted' && fetcher.isReadCommitted

/**
 * The app reads the record's status from the log first, and the brokers' traffic afterwards. So the status may say that an open
 * transaction is holding the record back, although a read_committed consumer has been sent it. That transaction must have ended in
 * between, perhaps with an abort.
 */
export const mayBeDroppedByClient = ({ outcome }: RecordLogStatus, { fetcher }: RecordResponse): boolean =>
  fetcher.isReadCommitted && (outcome === 'open-transaction' || outcome === 'behind-transaction')

/** `evidence` has everything that was collected about the record, and `status` says what has become of it in the log. */
export function mergeTraffic(evidence: RecordEvidence, status: RecordLogStatus, offset: number): PartitionTraffic {
  const { brokers } = evidence.observed
  const { source: observer, createdMs: topicCreatedMs } = evidence
  // A proxy cannot tell a recreated topic from its predecessor, so requests from before the topic's creation are dropped.
  const notBeforeMs = observer === 'proxy' ? topicCreatedMs : 0
  const offsetFetches = brokers
    .flatMap((broker, brokerIncarnation) =>
      broker.offsetLookups.map(run => ({ ...run.source, offset: run.firstOffset, brokerIncarnation })),
    )
    .filter(it => it.atMs >= notBeforeMs && !isBrokerbenchClient(it.client))
  const commitSeries = brokers.flatMap(it => it.offsetMoves.map(toCommitSeries)).filter(it => it.firstMs >= notBeforeMs)
  const traffic = {
    ...listDeliveries(evidence, status, offset),
    offsetFetches: offsetFetches.sort((one, other) => one.atMs - other.atMs),
    commitSeries: commitSeries.sort((one, other) => one.firstMs - other.firstMs),
    rejectedCommits: brokers.flatMap(it => it.rejectedCommits),
    lastCommits: brokers.flatMap(it => it.lastCommits),
    members: brokers.flatMap((broker, brokerIncarnation) => broker.members.map(it => ({ ...it, brokerIncarnation }))),
  }
  return { ...traffic, applications: buildApplicationModel(traffic) }
}

function listDeliveries(
  evidence: RecordEvidence,
  status: RecordLogStatus,
  offset: number,
): Pick<PartitionTraffic, 'fetchers' | 'responses'> {
  const { brokers } = evidence.observed
  const memberClients = new Set(brokers.flatMap(it => it.members.map(member => member.client.key)))
  // One object per connection, because the other modules compare connections by identity.
  const fetchers = new Map<PartitionFetcher, FetchConnection>()
  const responses: RecordResponse[] = []
  for (const [brokerIncarnation, { brokerId, deliveries }] of brokers.entries())
    for (const run of deliveries) {
      const { client, share: shareGroupMember } = run.source.fetcher
      // Brokerbench's own clients count only if they consume as members of a group.
      const isOwnBrowsing = isBrokerbenchClient(client) && shareGroupMember === null && !memberClients.has(client.key)
      if (isOwnBrowsing) continue
      const fetcher = fetchers.get(run.source.fetcher) ?? { ...run.source.fetcher, brokerIncarnation }
      fetchers.set(run.source.fetcher, fetcher)
      const delivery = judgeDelivery(run, { evidence, status, offset, brokerId })
      if (delivery !== undefined) responses.push({ ...delivery, fetcher })
    }
  return { fetchers: [...fetchers.values()], responses: responses.sort((one, other) => one.time.fromMs - other.time.fromMs) }
}

interface RecordAtBroker {
  readonly evidence: RecordEvidence
  readonly status: RecordLogStatus
  readonly offset: number
  readonly brokerId: number
}

/** Checks whether a run of delivered offsets included the record. Returns undefined if it is known not to. */
function judgeDelivery(run: Run<Delivery>, record: RecordAtBroker): Omit<RecordResponse, 'fetcher'> | undefined {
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
  // From the first of these offsets on, the run had a record at every offset. From the second on, none was part of a transaction either.
  const { fetcher, denseOffset: gaplessFromOffset, plainOffset: nonTransactionalFromOffset } = delivery
  // A share group acquires the offsets of aborted records, but does not receive those records.
  if (fetcher.share !== null && status.outcome === 'aborted') return true
  // Once the record has left the log, only the response itself can rule out a gap or a transaction marker.
  if (!isInLog(status.outcome)) return offset < nonTransactionalFromOffset
  // The app has found the record in the leader's log, so that broker's earlier responses had it too. This says nothing about later
  // responses, or about other brokers, because each replica is compacted on its own schedule.
  const isConfirmedByLog = brokerId === log?.leaderId && time.toMs <= log.readAtMs
  return offset < gaplessFromOffset && !isConfirmedByLog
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

function mayConsumeTopic({ topics: subscribedTopics, ownerships: assignedPartitions }: ObservedGroupMember): boolean {
  // The subscription is null if it is unknown.
  return subscribedTopics?.length !== 0 || assignedPartitions.length > 0
}

function buildApplicationModel({
  fetchers,
  members,
  commitSeries,
  offsetFetches,
}: Omit<PartitionTraffic, 'applications'>): ApplicationModel {
  const commits = commitSeries.flatMap(({ client, groupId, memberId }) =>
    memberId === null ? [] : { client, groupId, memberId },
  )
  const consumers = members.filter(mayConsumeTopic)
  // The model names each client by its unique key.
  const withClientKey = <Row extends Pick<PartitionFetcher, 'client'>>(row: Row) => ({ ...row, client: row.client.key })
  return new ApplicationModel({
    clients: [...fetchers, ...members, ...commits].map(it => it.client),
    members: consumers.map(withClientKey),
    commits: commits.map(withClientKey),
    lookups: offsetFetches.map(withClientKey),
    fetchers: new Set(fetchers.map(it => it.client.key)),
  })
}

// Merges what each broker has observed of the record's partition, and finds the Fetch responses that covered the record.
// A broker stores its observations as runs: ranges of consecutive offsets that one connection fetched, or one member committed.
import type { LastCommit } from '../../../broker-core/traffic/commits.ts'
import type { Delivery, PartitionFetcher } from '../../../broker-core/traffic/record-history/deliveries.ts'
import type { OffsetLookup, OffsetMove, RejectedCommit } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import { findSpan, type Period, type Run } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import type { ObservedMembership } from '../../../broker-core/traffic/members.ts'
import { isLoopbackName } from '../../local-cluster/security/host-name.ts'
import { ApplicationModel } from '../applications/application-model.ts'
import { isOurOwn } from '../diagnosis/libraries.ts'
import type { RecordEvidence } from './record-evidence.ts'
import { isInLog, type RecordFate } from './record-outcome.ts'

/** Connection ids are unique only within one incarnation of a broker, from its start until it stops. */
interface AtBroker {
  /** The index of that incarnation in `observed.brokers`. */
  readonly brokerIncarnation: number
}

export type FetchConnection = PartitionFetcher & AtBroker
export type MemberAtBroker = ObservedMembership & AtBroker
/** An OffsetFetch request and the `offset` that it returned, which is -1 if the group had none. */
export type OffsetFetch = OffsetLookup & AtBroker & { readonly offset: number }

/** A fetch response whose range of offsets included the record. */
export interface SentRecord {
  readonly fetcher: FetchConnection
  readonly time: Period
  /** Where the connection had begun or resumed before it reached the record. */
  readonly resumeOffset: number
  /** Where it then stopped or went elsewhere. */
  readonly endOffset: number
  /** False if the response may have had a gap or another record at this offset. */
  readonly hadRecord: boolean
  /** True if the response is known to have reached the client. */
  readonly hasArrived: boolean
}

/** What all brokers have seen of the record's partition. Brokerbench's own reads outside of a group are left out. */
export interface PartitionTraffic {
  readonly fetchers: readonly FetchConnection[]
  /** Oldest first, like the next two lists. */
  readonly responses: readonly SentRecord[]
  readonly offsetFetches: readonly OffsetFetch[]
  /** Each run is a series of consecutive commits by one client. Its `source` describes the first of them. */
  readonly commitRuns: readonly Run<OffsetMove>[]
  readonly rejectedCommits: readonly Run<RejectedCommit>[]
  readonly lastCommits: readonly LastCommit[]
  readonly members: readonly MemberAtBroker[]
  readonly applications: ApplicationModel
}

/** A client that stays connected for this long after a response has read it from its socket. */
const readWithinMs = 1_000

/** A read_committed consumer is sent aborted records too, and drops them. */
export const isDroppedByClient = ({ outcome }: RecordFate, { fetcher }: SentRecord): boolean =>
  outcome === 'aborted' && fetcher.isReadCommitted

/**
 * If a read_committed consumer was sent a record that was not stable yet in the log, a transaction has ended since, perhaps
 * with an abort.
 */
export const mayBeDroppedByClient = ({ outcome }: RecordFate, { fetcher }: SentRecord): boolean =>
  fetcher.isReadCommitted && (outcome === 'open-transaction' || outcome === 'behind-transaction')

export function mergeTraffic(evidence: RecordEvidence, fate: RecordFate, offset: number): PartitionTraffic {
  const { brokers } = evidence.observed
  // A proxy cannot tell a recreated topic from its predecessor.
  const notBeforeMs = evidence.source === 'proxy' ? evidence.createdMs : 0
  const offsetFetches = brokers
    .flatMap((broker, brokerIncarnation) =>
      broker.offsetLookups.map(run => ({ ...run.source, offset: run.firstOffset, brokerIncarnation })),
    )
    .filter(it => it.atMs >= notBeforeMs && !isOurOwn(it.client))
  const commitRuns = brokers.flatMap(it => it.offsetMoves).filter(it => it.source.atMs >= notBeforeMs)
  const traffic = {
    ...listDeliveries(evidence, fate, offset),
    offsetFetches: offsetFetches.sort((one, other) => one.atMs - other.atMs),
    commitRuns: commitRuns.sort((one, other) => one.source.atMs - other.source.atMs),
    rejectedCommits: brokers.flatMap(it => it.rejectedCommits),
    lastCommits: brokers.flatMap(it => it.lastCommits),
    members: brokers.flatMap((broker, brokerIncarnation) => broker.members.map(it => ({ ...it, brokerIncarnation }))),
  }
  return { ...traffic, applications: buildApplicationModel(traffic) }
}

function listDeliveries(
  evidence: RecordEvidence,
  fate: RecordFate,
  offset: number,
): Pick<PartitionTraffic, 'fetchers' | 'responses'> {
  const { brokers } = evidence.observed
  const memberClients = new Set(brokers.flatMap(it => it.members.map(member => member.client.key)))
  const fetchers = new Map<PartitionFetcher, FetchConnection>()
  const responses: SentRecord[] = []
  for (const [brokerIncarnation, { brokerId, deliveries }] of brokers.entries())
    for (const run of deliveries) {
      const { client, share } = run.source.fetcher
      // Brokerbench's own clients count only if they consume as members of a group.
      const isOwnBrowsing = isOurOwn(client) && share === null && !memberClients.has(client.key)
      if (isOwnBrowsing) continue
      const fetcher = fetchers.get(run.source.fetcher) ?? { ...run.source.fetcher, brokerIncarnation }
      fetchers.set(run.source.fetcher, fetcher)
      const delivery = judgeDelivery(run, { evidence, fate, offset, brokerId })
      if (delivery !== undefined) responses.push({ ...delivery, fetcher })
    }
  return { fetchers: [...fetchers.values()], responses: responses.sort((one, other) => one.time.fromMs - other.time.fromMs) }
}

interface RecordAtBroker {
  readonly evidence: RecordEvidence
  readonly fate: RecordFate
  readonly offset: number
  readonly brokerId: number
}

/** Checks whether a run of delivered offsets included the record. Returns undefined if it is known not to. */
function judgeDelivery(run: Run<Delivery>, record: RecordAtBroker): Omit<SentRecord, 'fetcher'> | undefined {
  const { evidence, fate, offset } = record
  const { source: delivery } = run
  const time = findSpan(run, offset)?.time
  if (time === undefined) return undefined
  const isOtherEpoch = areEpochsKnown(delivery, fate) && delivery.leaderEpoch !== fate.leaderEpoch
  if (isOtherEpoch) return undefined
  return {
    time,
    resumeOffset: run.firstOffset,
    endOffset: run.endOffset,
    hadRecord: !delivery.isDoubtful && !mayBeOtherRecord(delivery, time, record) && !mayHaveGap(delivery, time, record),
    hasArrived: hasFetchedAgain(delivery, offset) || hasStayedConnected(delivery.fetcher, time, evidence.asOfMs),
  }
}

const areEpochsKnown = (delivery: Delivery, fate: RecordFate): boolean => delivery.leaderEpoch >= 0 && fate.leaderEpoch !== null

/** Whether the offset may have belonged to a different record when the response was sent. */
function mayBeOtherRecord(delivery: Delivery, time: Period, { evidence, fate }: RecordAtBroker): boolean {
  const { lostEpochs, source, createdMs, row } = evidence
  const mayBeTruncatedRecord = lostEpochs.length > 0 && !areEpochsKnown(delivery, fate)
  // A proxy may remember responses with this offset from an earlier topic of the same name.
  const notBeforeMs = source === 'proxy' ? Math.max(createdMs, row?.timestampMs ?? 0) : 0
  return mayBeTruncatedRecord || time.toMs < notBeforeMs
}

/** Whether the response may have had no record at the offset, although it covered it. */
function mayHaveGap(delivery: Delivery, time: Period, { evidence: { log }, fate, offset, brokerId }: RecordAtBroker): boolean {
  const { fetcher, denseOffset: gaplessFromOffset, plainOffset: nonTransactionalFromOffset } = delivery
  // A share group acquires the offsets of aborted records, but does not receive those records.
  if (fetcher.share !== null && fate.outcome === 'aborted') return true
  // Once the record has left the log, only the response itself can rule out a gap or a transaction marker.
  if (!isInLog(fate.outcome)) return offset < nonTransactionalFromOffset
  // Each replica is compacted on its own schedule, so the log that was read is evidence only for earlier responses of the same broker.
  const isConfirmedByLog = brokerId === log?.leaderId && time.toMs <= log.readAtMs
  return offset < gaplessFromOffset && !isConfirmedByLog
}

/** A client sends its next Fetch request only after it has read the previous response. */
function hasFetchedAgain(delivery: Delivery, offset: number): boolean {
  const { fetcher, responseOffset: latestResponseOffset, request: requestCountAtLatestResponse } = delivery
  return offset < latestResponseOffset || fetcher.connection.count > requestCountAtLatestResponse
}

/** A client that is busy with a record does not fetch again. But a loopback connection that stays open cannot have lost the response. */
const hasStayedConnected = ({ client, connection }: PartitionFetcher, { toMs }: Period, nowMs: number): boolean =>
  isLoopbackName(client.host) && (connection.closedMs ?? nowMs) - toMs >= readWithinMs

function buildApplicationModel({
  fetchers,
  members,
  commitRuns,
  offsetFetches,
}: Omit<PartitionTraffic, 'applications'>): ApplicationModel {
  const commits = commitRuns.flatMap(({ source }) => (source.memberId === null ? [] : { ...source, memberId: source.memberId }))
  const consumers = members.filter(it => it.topics?.length !== 0 || it.ownerships.length > 0)
  const withKey = <Row extends Pick<PartitionFetcher, 'client'>>(row: Row) => ({ ...row, client: row.client.key })
  return new ApplicationModel({
    clients: [...fetchers, ...members, ...commits].map(it => it.client),
    members: consumers.map(withKey),
    commits: commits.map(withKey),
    lookups: offsetFetches.map(withKey),
    fetchers: new Set(fetchers.map(it => it.client.key)),
  })
}

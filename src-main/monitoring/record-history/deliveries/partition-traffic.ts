// A record's history shows the user which consumers have received one record. This file merges what each broker has observed of the
// record's partition, and finds the Fetch responses that covered its offset. If a proxy observes the traffic, it counts as a broker here.
// Brokers don't remember each response, but merge them into a `Run`: responses with offsets 0 to 99 and 100 to 199 on one connection are
// one run. A run's `source` has its details, such as the consumer's connection (the *fetcher*). Other requests are stored as runs too.
import type { LastCommit } from '../../../../broker-core/traffic/groups/commits.ts'
import type { PartitionFetcher } from '../../../../broker-core/traffic/record-history/deliveries.ts'
import type { OffsetLookup, RejectedCommit } from '../../../../broker-core/traffic/record-history/offset-moves.ts'
import type { Run } from '../../../../broker-core/traffic/record-history/offset-runs.ts'
import type { ObservedMembership } from '../../../../broker-core/traffic/groups/members.ts'
import { ApplicationModel } from '../../../diagnosis/application-model.ts'
import { isBrokerbenchClient } from '../../../diagnosis/libraries.ts'
import { type CommitSeries, toCommitSeries } from '../commit-series.ts'
import type { RecordEvidence } from '../record-evidence.ts'
import type { RecordLogStatus } from '../record-outcome.ts'
import { findRecordInRun, type RecordInRun } from './record-in-run.ts'

/** Connection ids are unique only within one incarnation of a broker, from its start until it stops. */
interface AtBroker {
  /** The index of that incarnation in `observed.brokers`. */
  readonly brokerIncarnation: number
}

export type FetchConnection = PartitionFetcher & AtBroker
export type ObservedGroupMember = ObservedMembership & AtBroker
/** An OffsetFetch request and the `offset` that it returned, which is -1 if the group had none. */
export type OffsetFetch = OffsetLookup & AtBroker & { readonly offset: number }

/** A Fetch response whose offsets included the record: when it was sent, on which connection, and how certain its delivery is. */
export interface RecordResponse extends RecordInRun {
  readonly fetcher: FetchConnection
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

/** Lists all connections that have fetched the partition, and the responses that covered the record's offset. */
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
      const recordInRun = findRecordInRun(run, { evidence, status, offset, brokerId })
      if (recordInRun !== undefined) responses.push({ ...recordInRun, fetcher })
    }
  return { fetchers: [...fetchers.values()], responses: responses.sort((one, other) => one.time.fromMs - other.time.fromMs) }
}

/** Builds the model that tells which clients belong to which consumer group. */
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

function mayConsumeTopic({ topics: subscribedTopics, ownerships: assignedPartitions }: ObservedGroupMember): boolean {
  // `subscribedTopics` is null if the subscription is unknown.
  const isKnownToHaveNoTopics = subscribedTopics?.length === 0
  return !isKnownToHaveNoTopics || assignedPartitions.length > 0
}

/** A read_committed consumer is sent aborted records too, and drops them. */
export const isDroppedByClient = ({ outcome }: RecordLogStatus, { fetcher }: RecordResponse): boolean =>
  outcome === 'aborted' && fetcher.isReadCommitted

/**
 * Whether a read_committed consumer was sent a record that an open transaction seems to be holding back. That is possible because the log
 * is read before the traffic. The transaction must have ended in between, and if it was aborted, the consumer has dropped the record.
 */
export const mayBeDroppedByClient = ({ outcome }: RecordLogStatus, { fetcher }: RecordResponse): boolean =>
  fetcher.isReadCommitted && (outcome === 'open-transaction' || outcome === 'behind-transaction')

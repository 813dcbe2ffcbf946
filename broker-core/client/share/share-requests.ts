// Builds the ShareFetch and ShareAcknowledge requests of a share session (KIP-932). Both kinds of request carry acknowledgements.
// The broker remembers which partitions are in the session, so a ShareFetch also lists those that the member no longer wants.
import type { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import { type PendingAcknowledgement, acknowledgementCodes, joinAdjacent } from './acquired-records.ts'
import type { AssignedSharePartition } from './share-membership.ts'

/** The unsent acknowledgements of one partition. */
export interface PendingAcknowledgements extends AssignedSharePartition {
  /** By first offset, so that a later acknowledgement replaces a lock renewal for the same records. */
  readonly acknowledgements: Map<number, PendingAcknowledgement>
}

interface SessionIdentity {
  readonly groupId: string
  readonly memberId: string
  readonly shareSessionEpoch: number
}

interface FetchLimits {
  readonly waitMs: number
  readonly bytesMin: number
  readonly bytesMax: number
  readonly recordsMax: number
  /** True if `recordsMax` is a strict limit. Otherwise brokers complete the last batch. */
  readonly isStrict: boolean
}

interface FetchContent {
  /** The partitions to fetch records from. */
  readonly wanted: readonly AssignedSharePartition[]
  /** The partitions that the broker has in the session so far. */
  readonly inSession: readonly AssignedSharePartition[]
  readonly pending: readonly PendingAcknowledgements[]
}

const acquireModes = { batchOptimized: 0, recordLimit: 1 }
const fetchingNothing = { waitMs: 0, bytesMin: 0, bytesMax: 0, recordsMax: 0 }

export function buildShareFetch(
  session: SessionIdentity,
  limits: FetchLimits,
  { wanted, inSession, pending }: FetchContent,
): typeof shareFetch.request.zero {
  const isRenewAck = hasRenewal(pending)
  // A fetch that renews locks may not ask for records (KIP-1222).
  const { waitMs, bytesMin, bytesMax, recordsMax } = isRenewAck ? fetchingNothing : limits
  const wantedByKey = indexSharePartitions(wanted)
  // An acknowledgement adds its partition to the session, so an unwanted partition with acknowledgements has to be forgotten too.
  const knownToBroker = indexSharePartitions([...inSession, ...pending])
  const forgottenPartitions = [...knownToBroker].filter(([key]) => !wantedByKey.has(key)).map(([, it]) => it)
  const requestPartitions = [...indexSharePartitions([...wanted, ...pending]).values()]
  return {
    ...session,
    maxWaitMs: waitMs,
    minBytes: bytesMin,
    maxBytes: bytesMax,
    maxRecords: recordsMax,
    batchSize: recordsMax,
    shareAcquireMode: limits.isStrict ? acquireModes.recordLimit : acquireModes.batchOptimized,
    isRenewAck,
    topics: buildRequestTopics(requestPartitions, pending),
    forgottenTopicsData: forgottenPartitions.map(({ topicId, partition }) => ({ topicId, partitions: [partition] })),
  }
}

export function buildShareAcknowledge(session: SessionIdentity, pending: readonly PendingAcknowledgements[]) {
  return { ...session, isRenewAck: hasRenewal(pending), topics: buildRequestTopics(pending, pending) }
}

function hasRenewal(pending: readonly PendingAcknowledgements[]): boolean {
  return pending.some(({ acknowledgements }) => [...acknowledgements.values()].some(it => it.type === 'renew'))
}

/** Builds the `topics` of a request: the given partitions, each with its pending acknowledgements, if any. */
function buildRequestTopics(partitions: readonly AssignedSharePartition[], pending: readonly PendingAcknowledgements[]) {
  const pendingByKey = indexSharePartitions(pending)
  const buildPartition = ({ topicId, partition }: AssignedSharePartition) => {
    const acknowledgements = pendingByKey.get(toSharePartitionKey(topicId, partition))?.acknowledgements.values() ?? []
    return { partitionIndex: partition, acknowledgementBatches: joinAdjacent([...acknowledgements]).map(toAcknowledgementBatch) }
  }
  // Group by topic id rather than name, because a recreated topic may occur with both its old and its new id.
  const partitionsByTopicId = groupByTopic(partitions.map(it => ({ ...it, topic: it.topicId })))
  return partitionsByTopicId.map(([topicId, topicPartitions]) => ({ topicId, partitions: topicPartitions.map(buildPartition) }))
}

function toAcknowledgementBatch({ firstOffset, lastOffset, type }: PendingAcknowledgement) {
  return { firstOffset, lastOffset, acknowledgeTypes: [acknowledgementCodes[type]] }
}

export const toSharePartitionKey = (topicId: string, partition: number): string => `${topicId} ${partition}`

/** Indexes partitions by `toSharePartitionKey`, which also removes duplicates. */
export function indexSharePartitions<T extends AssignedSharePartition>(partitions: readonly T[]): ReadonlyMap<string, T> {
  return new Map(partitions.map(it => [toSharePartitionKey(it.topicId, it.partition), it]))
}

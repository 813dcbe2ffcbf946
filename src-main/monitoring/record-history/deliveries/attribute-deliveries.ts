// A record's history shows which groups received it. This file decides which of the Fetch responses that contained the record went to
// a given group. A Fetch request names no group, so there are only three kinds of proof:
// 1. The request was a ShareFetch, which does name its share group.
// 2. The connection is *matched*: `match-consumers.ts` has tied it to one of the group's consumers.
// 3. The connection is unmatched, but its client later committed past the record for the group (`proof-by-commit.ts`).
// A response that may have gone to the group without such proof is *unattributed*. The history lists it as "possibly delivered".
//
// `record.traffic` has what the brokers saw of the record's partition. In it, a `fetcher` is a connection that fetched the partition.
import type { Period } from '../../../../broker-core/traffic/record-history/offset-runs.ts'
import { isBrokerbenchClient } from '../../../diagnosis/libraries.ts'
import { listConsumers, type ObservedRecord } from './observed-record.ts'
import { haveSameIsolationLevel, listCommitsPastRecord, proveByCommit } from './proof-by-commit.ts'
import { isPast } from '../commit-series.ts'
import { type GroupConsumer, isOpenAt, isSameProcess, opensSpareConnections } from './match-consumers.ts'
import type { FetchConnection, ObservedGroupMember, RecordResponse } from './partition-traffic.ts'
import type { GroupState } from '../record-evidence.ts'

/** A response that is known to have gone to the group. */
export interface GroupDelivery extends RecordResponse {
  /** The member that most likely received it. Null for a consumer that assigns partitions itself, or if it is unknown. */
  readonly member: ObservedGroupMember | null
  /** Null unless it is certain which member received the response. */
  readonly memberId: string | null
}

export interface DeliveryAttribution {
  /** The responses that are known to have gone to the group, oldest first. */
  readonly attributed: readonly GroupDelivery[]
  /** The responses that may have gone to the group. */
  readonly unattributed: readonly RecordResponse[]
  /**
   * The original responses behind both lists. If one of three responses went to the group, but it is unknown which, `attributed` has one
   * delivery, and this list has all three.
   */
  readonly listedResponses: readonly RecordResponse[]
}

/** Decides which responses with the record went to a group. */
export function attributeDeliveries(record: ObservedRecord, state: GroupState): DeliveryAttribution {
  const { responses } = record.traffic
  // A connection's `share` is null unless it sends ShareFetch requests.
  const shareResponses = responses.filter(it => it.fetcher.share?.groupId === state.group)
  const shareDeliveries = shareResponses.map(it => ({ ...it, member: null, memberId: it.fetcher.share?.memberId ?? null }))
  const byConsumer = listConsumers(record, state.group).map(it => attributeToConsumer(record, it))
  const directDeliveries: GroupDelivery[] = [...shareDeliveries, ...byConsumer.flatMap(it => it.attributed)]

  const unmatchedResponses = responses.filter(it => mayFetchForGroup(record, state, it.fetcher, it.time))
  // A commit shows only that the group received the record at least once. If a delivery is already known, it proves nothing more.
  const byCommit =
    directDeliveries.length === 0 ? attributeByCommit(record, state, unmatchedResponses) : attributeNone(unmatchedResponses)
  return {
    attributed: [...directDeliveries, ...byCommit.attributed].sort((one, other) => one.time.fromMs - other.time.fromMs),
    unattributed: [...byConsumer.flatMap(it => it.unattributed), ...byCommit.unattributed],
    listedResponses: [...shareResponses, ...byConsumer.flatMap(it => it.listedResponses), ...byCommit.listedResponses],
  }
}

const attributeNone = (responses: readonly RecordResponse[]): DeliveryAttribution => ({
  attributed: [],
  unattributed: responses,
  listedResponses: responses,
})

/**
 * Attributes at most one of the responses on unmatched connections. If the committing client was sent the record three times, its commit
 * proves that one of those responses went to the group, but not which. The result is then one delivery, and two unattributed responses.
 */
function attributeByCommit(
  record: ObservedRecord,
  state: GroupState,
  unmatchedResponses: readonly RecordResponse[],
): DeliveryAttribution {
  const responsesBeforeCommit = proveByCommit(record, state, unmatchedResponses)
  const [firstResponse] = responsesBeforeCommit
  if (firstResponse === undefined) return attributeNone(unmatchedResponses)
  const mergedResponse = mergeIndistinguishable(firstResponse, responsesBeforeCommit)
  return {
    attributed: [withMember(record, state.group, mergedResponse, { connectionOpener: null })],
    // The delivery takes the place of the first response.
    unattributed: unmatchedResponses.filter(it => it !== firstResponse),
    listedResponses: unmatchedResponses,
  }
}

/**
 * Finds the responses that went to one consumer. If several consumers with the same client id started together, each has several candidate
 * connections, and it is unknown which is its own. That does not matter if all candidates received the record equally often, and with the
 * same isolation level. Otherwise their responses stay unattributed.
 */
function attributeToConsumer(record: ObservedRecord, consumer: GroupConsumer): DeliveryAttribution {
  const responsesByCandidate = consumer.candidateConnections.map(fetcher =>
    record.traffic.responses.filter(it => it.fetcher === fetcher),
  )
  const firstCandidateResponses = responsesByCandidate[0] ?? []
  const listedResponses = responsesByCandidate.flat()
  const areCandidatesAlike =
    responsesByCandidate.every(it => it.length === firstCandidateResponses.length) && haveSameIsolationLevel(listedResponses)
  if (!areCandidatesAlike) return attributeNone(listedResponses)
  // The consumer's n-th delivery is the n-th response of one of the candidates.
  const attributed = firstCandidateResponses.map((response, index) => {
    const nthResponses = responsesByCandidate.flatMap(it => it[index] ?? [])
    const mergedResponse = mergeIndistinguishable(response, nthResponses)
    return withMember(record, consumer.groupId, mergedResponse, { connectionOpener: consumer.member })
  })
  return { attributed, unattributed: [], listedResponses }
}

/**
 * Merges responses that could each be the one that went to the group. The result's period covers them all, and it claims only what is
 * known of them all. Its other fields are those of `first`, which is also in `alike`.
 */
const mergeIndistinguishable = (first: RecordResponse, alike: readonly RecordResponse[]): RecordResponse => ({
  ...first,
  time: {
    fromMs: alike.reduce((least, it) => Math.min(least, it.time.fromMs), Infinity),
    toMs: alike.reduce((most, it) => Math.max(most, it.time.toMs), 0),
  },
  isKnownToContainRecord: alike.every(it => it.isKnownToContainRecord),
  isKnownToHaveArrived: alike.every(it => it.isKnownToHaveArrived),
})

/** The members that were assigned the partition during the period. */
function listPartitionOwners({ traffic }: ObservedRecord, groupId: string, { fromMs, toMs }: Period): ObservedGroupMember[] {
  return traffic.members.filter(
    member => member.groupId === groupId && member.ownerships.some(it => it.sinceMs <= toMs && fromMs <= it.untilMs),
  )
}

/** Adds the member that received a response. `connectionOpener` is the member that opened the connection, if that is known. */
function withMember(
  record: ObservedRecord,
  groupId: string,
  response: RecordResponse,
  { connectionOpener }: { readonly connectionOpener: ObservedGroupMember | null },
): GroupDelivery {
  // A client's `key` combines its address, client id, user and library.
  const owners = listPartitionOwners(record, groupId, response.time).filter(it => it.client.key === response.fetcher.client.key)
  const certainMember = findCertainReceiver(owners, connectionOpener)
  if (certainMember !== undefined) return { ...response, member: certainMember, memberId: certainMember.memberId }
  // `member` is only the best guess here, so `memberId` stays null.
  return { ...response, member: owners.at(-1) ?? connectionOpener, memberId: null }
}

function findCertainReceiver(
  owners: readonly ObservedGroupMember[],
  connectionOpener: ObservedGroupMember | null,
): ObservedGroupMember | undefined {
  // The member that opened the connection may since have rejoined under another member id.
  if (connectionOpener !== null) return owners.findLast(it => isSameProcess(it, connectionOpener))
  return owners.length === 1 ? owners[0] : undefined
}

/** Whether a connection is unmatched, and may have been fetching for the group at this time. */
export function mayFetchForGroup(record: ObservedRecord, state: GroupState, fetcher: FetchConnection, time: Period): boolean {
  const hasKnownGroup = fetcher.share !== null || record.matchedConnections.has(fetcher)
  if (hasKnownGroup) return false
  if (areOwnersConnectedElsewhere(record, state.group, fetcher, time)) return false
  if (hasClientIdOfMember(record, state.group, fetcher, time)) return true
  return mayOtherClientFetchForGroup(record, state, fetcher)
}

/** Whether a client whose id matches none of the known members may still be fetching for the group. */
function mayOtherClientFetchForGroup(record: ObservedRecord, state: GroupState, fetcher: FetchConnection): boolean {
  const { knowsAllMembers } = record.evidence.observed
  // Each link ties the client to a group. Its `evidence` says how that is known, for example from a commit for that group.
  const links = record.traffic.applications.listGroups(fetcher.client.key)
  const commitsWithoutJoining = links.some(it => it.groupId === state.group && it.evidence === 'commit')
  if (commitsWithoutJoining) return true
  // A `sibling` is a helper client of Kafka Streams, such as its restore consumer or global consumer. These never fetch for a group.
  const isStreamsHelperClient = links.some(it => it.evidence === 'sibling')
  if (isStreamsHelperClient) return false
  // If a broker has exited, or has evicted entries from its table of members, the client may be one of the members that were lost.
  if (!knowsAllMembers) return true
  // The client is not a member. It can only have fetched on the group's behalf.
  return isCommittedWithoutFetching(record, state)
}

/** Whether the group had a member with the connection's client id, at some time between the connection's first Fetch and `time`. */
function hasClientIdOfMember({ traffic }: ObservedRecord, groupId: string, fetcher: FetchConnection, time: Period): boolean {
  return traffic.members.some(member => {
    const wasPresent = member.firstMs <= time.toMs && (member.untilMs ?? Infinity) >= fetcher.firstMs
    return member.groupId === groupId && member.client.clientId === fetcher.client.clientId && wasPresent
  })
}

/** Whether the partition's owners already had another connection to this broker. A member fetches a partition on only one connection. */
function areOwnersConnectedElsewhere(record: ObservedRecord, groupId: string, fetcher: FetchConnection, time: Period): boolean {
  // Brokerbench's own client is an exception: it may fetch on several connections.
  if (opensSpareConnections(fetcher.client)) return false
  // Whether `other` was open to the same broker process from the first Fetch request of `fetcher` until the end of `time`.
  const isConcurrent = (other: FetchConnection) =>
    other.brokerIncarnation === fetcher.brokerIncarnation && isOpenAt(other, fetcher.firstMs) && isOpenAt(other, time.toMs)
  const connectedMembers = listConsumers(record, groupId)
    .filter(it => it.candidateConnections.every(isConcurrent))
    .flatMap(it => it.member ?? [])
  const owners = listPartitionOwners(record, groupId, time)
  return owners.length > 0 && owners.every(owner => connectedMembers.some(it => isSameProcess(it, owner)))
}

/**
 * Whether the group has committed the record although none of its own consumers got that far. In Spark, the driver commits what
 * the executors fetch.
 */
function isCommittedWithoutFetching(record: ObservedRecord, { group, committedOffset }: GroupState): boolean {
  const { offset } = record
  const commitsPastRecord = listCommitsPastRecord(record).filter(it => it.groupId === group)
  // If only Brokerbench has committed past the record, the user has reset the offsets, and nobody needs to have fetched it.
  const isResetByBrokerbench = commitsPastRecord.length > 0 && commitsPastRecord.every(it => isBrokerbenchClient(it.client))
  const hasFetchedPast = listConsumers(record, group).some(it =>
    it.candidateConnections.every(fetcher => fetcher.fetchOffset > offset),
  )
  return isPast(committedOffset, offset) && !isResetByBrokerbench && !hasFetchedPast
}

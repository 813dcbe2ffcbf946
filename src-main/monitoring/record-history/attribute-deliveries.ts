// Decides which Fetch responses with the record went to a group. A Fetch request names no group, so there are three sources of proof:
// a share group's request does name it; `match-consumers.ts` ties a connection to a consumer; or a client that received the record later
// committed past it. For example, if `billing-1` was sent offset 7 and then committed offset 8 for `billing`, the record went to `billing`.
// A response without such proof is doubtful: the history lists it as "possibly delivered".
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { OffsetMove } from '../../../broker-core/traffic/record-history/offset-moves.ts'
import { findSpan, type Period } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import { hasDefaultClientId } from '../applications/client-ids.ts'
import { isOurOwn } from '../diagnosis/libraries.ts'
import { type GroupConsumer, isOpenAt, isSameProcess, matchConsumers, opensSpareConnections } from './match-consumers.ts'
import {
  type FetchConnection,
  type MemberAtBroker,
  mergeTraffic,
  type PartitionTraffic,
  type SentRecord,
} from './partition-traffic.ts'
import type { GroupState, RecordEvidence } from './record-evidence.ts'
import type { RecordFate } from './record-outcome.ts'

/** The evidence about a record, with the traffic of its partition and the connections that belong to each group. */
export interface ObservedRecord {
  readonly evidence: RecordEvidence
  readonly fate: RecordFate
  readonly offset: number
  readonly traffic: PartitionTraffic
  /** By group. */
  readonly consumers: ReadonlyMap<string, readonly GroupConsumer[]>
  /** The connections that may belong to one of those consumers. */
  readonly matchedConnections: ReadonlySet<FetchConnection>
}

/** A response that is known to have gone to the group. */
export interface GroupDelivery extends SentRecord {
  /** The member that most likely received it. Null for a consumer that assigns partitions itself, or if it is unknown. */
  readonly member: MemberAtBroker | null
  /** Null unless it is certain which member received the response. */
  readonly memberId: string | null
}

export interface DeliveryAttribution {
  /** The responses that are known to have gone to the group, oldest first. */
  readonly attributed: readonly GroupDelivery[]
  /** The responses that may have gone to the group. */
  readonly doubtful: readonly SentRecord[]
  /** The original responses behind both lists. An attributed delivery can stand for several responses that are alike. */
  readonly listedResponses: readonly SentRecord[]
}

export function observeRecord(evidence: RecordEvidence, fate: RecordFate): ObservedRecord {
  const offset = evidence.position?.offset ?? 0
  const traffic = mergeTraffic(evidence, fate, offset)
  const consumers = matchConsumers(traffic, evidence.asOfMs)
  const matchedConnections = new Set(consumers.flatMap(it => it.candidateConnections))
  return { evidence, fate, offset, traffic, consumers: groupedBy(consumers, it => it.groupId), matchedConnections }
}

export const listConsumers = (record: ObservedRecord, groupId: string): readonly GroupConsumer[] =>
  record.consumers.get(groupId) ?? []

/** Decides which responses with the record went to a group. Nothing else assigns a delivery to a group. */
export function attributeDeliveries(record: ObservedRecord, state: GroupState): DeliveryAttribution {
  const { responses } = record.traffic
  const shareResponses = responses.filter(it => it.fetcher.share?.groupId === state.group)
  const consumerAttributions = listConsumers(record, state.group).map(it => attributeToConsumer(record, it))
  const deliveries = [
    ...shareResponses.map(it => ({ ...it, member: null, memberId: it.fetcher.share?.memberId ?? null })),
    ...consumerAttributions.flatMap(it => it.attributed),
  ]
  const unmatched = responses.filter(it => mayFetchForGroup(record, state, it.fetcher, it.time))
  const provenByCommit = deliveries.length === 0 ? proveByCommit(record, state, unmatched) : []
  // A commit proves one delivery, even if several responses could have been it.
  const [firstProven] = provenByCommit
  if (firstProven !== undefined) deliveries.push(withMember(record, state.group, mergeAlike(firstProven, provenByCommit), null))
  return {
    attributed: deliveries.sort((one, other) => one.time.fromMs - other.time.fromMs),
    doubtful: [...consumerAttributions.flatMap(it => it.doubtful), ...unmatched.filter(it => it !== firstProven)],
    listedResponses: [...shareResponses, ...consumerAttributions.flatMap(it => it.listedResponses), ...unmatched],
  }
}

/** It does not matter which of the candidate connections is the consumer's, if all of them received the record equally often. */
function attributeToConsumer(record: ObservedRecord, consumer: GroupConsumer): DeliveryAttribution {
  const responsesByCandidate = consumer.candidateConnections.map(fetcher =>
    record.traffic.responses.filter(it => it.fetcher === fetcher),
  )
  const first = responsesByCandidate[0] ?? []
  const listedResponses = responsesByCandidate.flat()
  const areCandidatesAlike =
    responsesByCandidate.every(it => it.length === first.length) && haveSameIsolationLevel(listedResponses)
  if (!areCandidatesAlike) return { attributed: [], doubtful: listedResponses, listedResponses }
  const attributed = first.map((response, index) => {
    const alike = responsesByCandidate.flatMap(it => it[index] ?? [])
    return withMember(record, consumer.groupId, mergeAlike(response, alike), consumer.member)
  })
  return { attributed, doubtful: [], listedResponses }
}

const haveSameIsolationLevel = (responses: readonly SentRecord[]): boolean =>
  new Set(responses.map(it => it.fetcher.isReadCommitted)).size <= 1

/** Returns what is true of whichever of these responses went to the group. */
const mergeAlike = (first: SentRecord, alike: readonly SentRecord[]): SentRecord => ({
  ...first,
  time: {
    fromMs: alike.reduce((least, it) => Math.min(least, it.time.fromMs), Infinity),
    toMs: alike.reduce((most, it) => Math.max(most, it.time.toMs), 0),
  },
  hadRecord: alike.every(it => it.hadRecord),
  hasArrived: alike.every(it => it.hasArrived),
})

/** The members that were assigned the partition during the period. */
function listOwners({ traffic }: ObservedRecord, groupId: string, { fromMs, toMs }: Period): MemberAtBroker[] {
  return traffic.members.filter(
    member => member.groupId === groupId && member.ownerships.some(it => it.sinceMs <= toMs && fromMs <= it.untilMs),
  )
}

/** Adds the member that received a response. `opener` is the member that opened the connection, if that is known. */
function withMember(record: ObservedRecord, groupId: string, response: SentRecord, opener: MemberAtBroker | null): GroupDelivery {
  const owners = listOwners(record, groupId, response.time).filter(it => it.client.key === response.fetcher.client.key)
  const certainMember = findCertainReceiver(owners, opener)
  if (certainMember !== undefined) return { ...response, member: certainMember, memberId: certainMember.memberId }
  return { ...response, member: owners.at(-1) ?? opener, memberId: null }
}

function findCertainReceiver(owners: readonly MemberAtBroker[], opener: MemberAtBroker | null): MemberAtBroker | undefined {
  // The member that opened the connection may since have rejoined under another member id.
  if (opener !== null) return owners.findLast(it => isSameProcess(it, opener))
  return owners.length === 1 ? owners[0] : undefined
}

/** Whether a connection that `matchConsumers` could not match may have been fetching for the group at this time. */
export function mayFetchForGroup(record: ObservedRecord, state: GroupState, fetcher: FetchConnection, time: Period): boolean {
  const { traffic, evidence, matchedConnections } = record
  const isAlreadyAttributed = fetcher.share !== null || matchedConnections.has(fetcher)
  if (isAlreadyAttributed || isOwnerConnectedOtherwise(record, state.group, fetcher, time)) return false
  if (hasClientIdOfMember(record, state.group, fetcher, time)) return true
  const links = traffic.applications.listGroups(fetcher.client.key)
  const commitsWithoutJoining = links.some(it => it.groupId === state.group && it.evidence === 'commit')
  if (commitsWithoutJoining) return true
  // The restore consumer and the global consumer of Kafka Streams never fetch for a group.
  const isStreamsHelperClient = links.some(it => it.evidence === 'sibling')
  if (isStreamsHelperClient) return false
  return !evidence.observed.knowsAllMembers || isCommittedWithoutFetching(record, state)
}

/** Whether the group had a member with the connection's client id at some time between its first Fetch request and `time`. */
function hasClientIdOfMember({ traffic }: ObservedRecord, groupId: string, fetcher: FetchConnection, time: Period): boolean {
  return traffic.members.some(member => {
    const wasPresent = member.firstMs <= time.toMs && (member.untilMs ?? Infinity) >= fetcher.firstMs
    return member.groupId === groupId && member.client.clientId === fetcher.client.clientId && wasPresent
  })
}

/** Whether the partition's owners already had a connection to this broker. A member fetches a partition on only one connection. */
function isOwnerConnectedOtherwise(record: ObservedRecord, groupId: string, fetcher: FetchConnection, time: Period): boolean {
  if (opensSpareConnections(fetcher.client)) return false
  const isConcurrent = (other: FetchConnection) =>
    other.brokerIncarnation === fetcher.brokerIncarnation && isOpenAt(other, fetcher.firstMs) && isOpenAt(other, time.toMs)
  const connectedMembers = listConsumers(record, groupId)
    .filter(it => it.candidateConnections.every(isConcurrent))
    .flatMap(it => it.member ?? [])
  const owners = listOwners(record, groupId, time)
  return owners.length > 0 && owners.every(owner => connectedMembers.some(it => isSameProcess(it, owner)))
}

/**
 * Whether the group has committed the record although none of its own consumers got that far. In Spark, the driver commits what
 * the executors fetch.
 */
function isCommittedWithoutFetching(record: ObservedRecord, { group, committedOffset }: GroupState): boolean {
  const { offset } = record
  const commitsPastRecord = listCommitsPastRecord(record).filter(it => it.groupId === group)
  const isResetByBrokerbench = commitsPastRecord.length > 0 && commitsPastRecord.every(it => isOurOwn(it.client))
  const hasFetchedPast = listConsumers(record, group).some(it =>
    it.candidateConnections.every(fetcher => fetcher.fetchOffset > offset),
  )
  return (committedOffset ?? -1) > offset && !isResetByBrokerbench && !hasFetchedPast
}

/**
 * A consumer that commits past the record has fetched it, unless it jumped. Returns the earlier responses to its client, one of which
 * went to the group, or nothing if they may all have gone to others.
 */
function proveByCommit(record: ObservedRecord, { group }: GroupState, unmatched: readonly SentRecord[]): readonly SentRecord[] {
  // After a truncation, commits refer to the record that has reused the offset.
  if (record.fate.outcome === 'lost') return []
  const commits = listCommitsPastRecord(record)
  const commit = commits.find(it => it.groupId === group)
  if (commit === undefined || mayShareIdentity(record, commit)) return []
  const beforeCommit = unmatched.filter(it => it.fetcher.client.key === commit.client.key && it.time.fromMs <= commit.time.toMs)
  const connectionCount = new Set(beforeCommit.map(it => it.fetcher)).size
  if (connectionCount < countCompetingGroups(record, commit, commits)) return []
  return haveSameIsolationLevel(beforeCommit) && !mayHaveJumpedOverRecord(record, commit) ? beforeCommit : []
}

type TimedCommit = OffsetMove & { readonly time: Period }

function listCommitsPastRecord({ traffic, offset }: ObservedRecord): TimedCommit[] {
  return traffic.commitRuns.flatMap(run => {
    const time = findSpan(run, offset)?.time
    return time === undefined ? [] : { ...run.source, time }
  })
}

/**
 * Counts the commit's group, and the other groups for which the same client has committed the record without a known delivery.
 * Each of them needs a connection of its own.
 */
function countCompetingGroups(record: ObservedRecord, { client, groupId }: TimedCommit, commits: readonly TimedCommit[]): number {
  const groupsOfClient = new Set(commits.filter(it => it.client.key === client.key).map(it => it.groupId))
  return [...groupsOfClient].filter(it => it === groupId || !hasKnownDelivery(record, it)).length
}

/** While some requests are missing, a response to the committing client may have gone to another application with the same identity. */
function mayShareIdentity({ fate, evidence, traffic }: ObservedRecord, { client, groupId }: TimedCommit): boolean {
  if (fate.isFullyObserved || evidence.source === 'proxy') return false
  return hasDefaultClientId(client.clientId) || traffic.applications.listGroups(client.key).some(it => it.groupId !== groupId)
}

function hasKnownDelivery(record: ObservedRecord, groupId: string): boolean {
  const connections = new Set(listConsumers(record, groupId).flatMap(it => it.candidateConnections))
  return record.traffic.responses.some(it => connections.has(it.fetcher))
}

/** Whether a connection that may be the committing consumer's has got past the record without receiving it. */
function mayHaveJumpedOverRecord(record: ObservedRecord, commit: TimedCommit): boolean {
  const { traffic, offset, matchedConnections } = record
  const receivers = new Set(traffic.responses.map(it => it.fetcher))
  const groupConnections = new Set(listConsumers(record, commit.groupId).flatMap(it => it.candidateConnections))
  return traffic.fetchers.some(fetcher => {
    const isCommittingClient = fetcher.client.key === commit.client.key && fetcher.firstMs <= commit.time.toMs
    const hasSkippedRecord = !receivers.has(fetcher) && fetcher.fetchOffset > offset
    const mayBeOfGroup = groupConnections.has(fetcher) || (!matchedConnections.has(fetcher) && fetcher.firstOffset <= offset)
    return isCommittingClient && hasSkippedRecord && mayBeOfGroup
  })
}

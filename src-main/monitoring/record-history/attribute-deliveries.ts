// Decides which Fetch responses with the record went to a group. A Fetch request names no group, so there are three sources of proof:
// a share group's request does name it; `match-consumers.ts` ties a connection to a consumer; or a client that received the record later
// committed past it. For example, if `billing-1` was sent offset 7 and then committed offset 8 for `billing`, the record went to `billing`.
// A response without such proof is doubtful: the history lists it as "possibly delivered".
// A response's `fetcher` is the connection that it was sent on, and a consumer's `candidates` are the connections that may be its own.
// `traffic.moves` are runs of consecutive commits, in which `findSpan` finds the commit that passed an offset.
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
  /** The connections that are a candidate of any consumer. */
  readonly matched: ReadonlySet<FetchConnection>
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
  readonly own: readonly GroupDelivery[]
  /** The responses that may have gone to the group. */
  readonly doubtful: readonly SentRecord[]
  /** All responses behind `own` and `doubtful`. One entry of `own` can represent several that are alike. */
  readonly covered: readonly SentRecord[]
}

export function observeRecord(evidence: RecordEvidence, fate: RecordFate): ObservedRecord {
  const offset = evidence.position?.offset ?? 0
  const traffic = mergeTraffic(evidence, fate, offset)
  const consumers = matchConsumers(traffic, evidence.asOfMs)
  const matched = new Set(consumers.flatMap(it => it.candidates))
  return { evidence, fate, offset, traffic, consumers: groupedBy(consumers, it => it.groupId), matched }
}

export const listConsumers = (record: ObservedRecord, groupId: string): readonly GroupConsumer[] =>
  record.consumers.get(groupId) ?? []

/** Decides which responses with the record went to a group. Nothing else assigns a delivery to a group. */
export function attributeDeliveries(record: ObservedRecord, state: GroupState): DeliveryAttribution {
  const { sent } = record.traffic
  const shareResponses = sent.filter(it => it.fetcher.share?.groupId === state.group)
  const consumerAttributions = listConsumers(record, state.group).map(it => attributeToConsumer(record, it))
  const deliveries = [
    ...shareResponses.map(it => ({ ...it, member: null, memberId: it.fetcher.share?.memberId ?? null })),
    ...consumerAttributions.flatMap(it => it.own),
  ]
  const unmatched = sent.filter(it => mayFetchForGroup(record, state, it.fetcher, it.time))
  const provenByCommit = deliveries.length === 0 ? proveByCommit(record, state, unmatched) : []
  // A commit proves one delivery, even if several responses could have been it.
  const [firstProven] = provenByCommit
  if (firstProven !== undefined) deliveries.push(withMember(record, state.group, mergeAlike(firstProven, provenByCommit), null))
  return {
    own: deliveries.sort((one, other) => one.time.fromMs - other.time.fromMs),
    doubtful: [...consumerAttributions.flatMap(it => it.doubtful), ...unmatched.filter(it => it !== firstProven)],
    covered: [...shareResponses, ...consumerAttributions.flatMap(it => it.covered), ...unmatched],
  }
}

/** Any of the candidates may be the consumer's connection. Which one does not matter if all of them received the record equally often. */
function attributeToConsumer(record: ObservedRecord, consumer: GroupConsumer): DeliveryAttribution {
  const sentByCandidate = consumer.candidates.map(fetcher => record.traffic.sent.filter(it => it.fetcher === fetcher))
  const first = sentByCandidate[0] ?? []
  const covered = sentByCandidate.flat()
  const areCandidatesAlike = sentByCandidate.every(it => it.length === first.length) && haveSameIsolationLevel(covered)
  if (!areCandidatesAlike) return { own: [], doubtful: covered, covered }
  const own = first.map((sent, index) => {
    const alike = sentByCandidate.flatMap(responses => responses[index] ?? [])
    return withMember(record, consumer.groupId, mergeAlike(sent, alike), consumer.member)
  })
  return { own, doubtful: [], covered }
}

const haveSameIsolationLevel = (sent: readonly SentRecord[]): boolean =>
  new Set(sent.map(it => it.fetcher.isReadCommitted)).size <= 1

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

/** Adds the member that received a response. `starter` is the member that opened the connection. It may have rejoined under another id since. */
function withMember(record: ObservedRecord, groupId: string, sent: SentRecord, starter: MemberAtBroker | null): GroupDelivery {
  const owners = listOwners(record, groupId, sent.time).filter(it => it.client.key === sent.fetcher.client.key)
  const successor = starter && owners.findLast(it => isSameProcess(it, starter))
  const member = successor ?? owners.at(-1) ?? starter
  const isOnlyOwner = starter === null && owners.length === 1
  const isCertain = member !== null && (member === successor || isOnlyOwner)
  return { ...sent, member, memberId: isCertain ? member.memberId : null }
}

/** Whether a connection that `matchConsumers` could not match may have been fetching for the group at this time. */
export function mayFetchForGroup(record: ObservedRecord, state: GroupState, fetcher: FetchConnection, time: Period): boolean {
  const { traffic, evidence, matched } = record
  if (fetcher.share !== null || matched.has(fetcher)) return false
  if (isOwnerConnectedOtherwise(record, state.group, fetcher, time)) return false
  const members = traffic.members.filter(it => it.groupId === state.group)
  const hasClientId = ({ client }: Pick<MemberAtBroker, 'client'>) => client.clientId === fetcher.client.clientId
  const wasPresent = ({ firstMs, untilMs }: MemberAtBroker) => firstMs <= time.toMs && (untilMs ?? Infinity) >= fetcher.firstMs
  if (members.some(it => hasClientId(it) && wasPresent(it))) return true
  // The groups to which the client is linked: by its commits, or as another client (a sibling) of a Kafka Streams application.
  const links = traffic.applications.listGroups(fetcher.client.key)
  if (links.some(it => it.groupId === state.group && it.evidence === 'commit')) return true
  if (links.some(it => it.evidence === 'sibling')) return false
  if (!evidence.observed.knowsAllMembers) return true
  return isCommittedWithoutFetching(record, state)
}

/** Whether the partition's owners already had a connection to this broker. A member fetches a partition on only one connection. */
function isOwnerConnectedOtherwise(record: ObservedRecord, groupId: string, fetcher: FetchConnection, time: Period): boolean {
  if (opensSpareConnections(fetcher.client)) return false
  const isConcurrent = (other: FetchConnection) =>
    other.brokerRun === fetcher.brokerRun && isOpenAt(other, fetcher.firstMs) && isOpenAt(other, time.toMs)
  const connectedMembers = listConsumers(record, groupId)
    .filter(it => it.candidates.every(isConcurrent))
    .flatMap(it => it.member ?? [])
  const owners = listOwners(record, groupId, time)
  return owners.length > 0 && owners.every(owner => connectedMembers.some(it => isSameProcess(it, owner)))
}

/** Whether the group has committed the record although none of its own consumers got that far. In Spark, the driver commits what the executors fetch. */
function isCommittedWithoutFetching(record: ObservedRecord, { group, committedOffset }: GroupState): boolean {
  const { offset, traffic } = record
  const commitsPastRecord = traffic.moves.filter(it => it.source.groupId === group && findSpan(it, offset) !== undefined)
  const isResetByBrokerbench = commitsPastRecord.length > 0 && commitsPastRecord.every(it => isOurOwn(it.source.client))
  const hasFetchedPast = listConsumers(record, group).some(it => it.candidates.every(fetcher => fetcher.fetchOffset > offset))
  return (committedOffset ?? -1) > offset && !isResetByBrokerbench && !hasFetchedPast
}

/**
 * A consumer that commits past the record has fetched it, unless it jumped. Returns the earlier responses to its client, one of which
 * went to the group, or nothing if they may all have gone to others.
 */
function proveByCommit(record: ObservedRecord, { group }: GroupState, unmatched: readonly SentRecord[]): readonly SentRecord[] {
  const { traffic, offset, fate } = record
  if (fate.outcome === 'lost') return []
  const commits = traffic.moves.flatMap(run => {
    const time = findSpan(run, offset)?.time
    return time === undefined ? [] : { ...run.source, time }
  })
  const commit = commits.find(it => it.groupId === group)
  if (commit === undefined || mayShareIdentity(record, commit)) return []
  const { key } = commit.client
  const beforeCommit = unmatched.filter(it => it.fetcher.client.key === key && it.time.fromMs <= commit.time.toMs)
  // Each group that this client has committed for, and that has no known delivery, needs a connection of its own.
  const committingGroups = new Set(commits.filter(it => it.client.key === key).map(it => it.groupId))
  const unexplainedGroups = [...committingGroups].filter(it => it === group || !hasKnownDelivery(record, it))
  const connections = new Set(beforeCommit.map(it => it.fetcher))
  if (connections.size < unexplainedGroups.length) return []
  return haveSameIsolationLevel(beforeCommit) && !mayHaveJumpedOverRecord(record, commit) ? beforeCommit : []
}

type TimedCommit = OffsetMove & { readonly time: Period }

/** While some requests are missing, a response to the committing client may have gone to another application with the same identity. */
function mayShareIdentity({ fate, evidence, traffic }: ObservedRecord, { client, groupId }: TimedCommit): boolean {
  if (fate.isFullyObserved || evidence.source === 'proxy') return false
  return hasDefaultClientId(client.clientId) || traffic.applications.listGroups(client.key).some(it => it.groupId !== groupId)
}

function hasKnownDelivery(record: ObservedRecord, groupId: string): boolean {
  const connections = new Set(listConsumers(record, groupId).flatMap(it => it.candidates))
  return record.traffic.sent.some(it => connections.has(it.fetcher))
}

/** Whether a connection that may be the committing consumer's has got past the record without receiving it. */
function mayHaveJumpedOverRecord(record: ObservedRecord, commit: TimedCommit): boolean {
  const { traffic, offset, matched } = record
  const receivers = new Set(traffic.sent.map(it => it.fetcher))
  const groupConnections = new Set(listConsumers(record, commit.groupId).flatMap(it => it.candidates))
  return traffic.fetchers.some(fetcher => {
    const isCommittingClient = fetcher.client.key === commit.client.key && fetcher.firstMs <= commit.time.toMs
    const hasSkippedRecord = !receivers.has(fetcher) && fetcher.fetchOffset > offset
    const mayBeOfGroup = groupConnections.has(fetcher) || (!matched.has(fetcher) && fetcher.firstOffset <= offset)
    return isCommittingClient && hasSkippedRecord && mayBeOfGroup
  })
}

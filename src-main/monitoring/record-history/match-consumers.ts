// Finds out which group each Fetch connection of one partition belongs to, from the requests that the brokers have observed.
// A Fetch request names no group. The client's identity (its `key`: address, client id, user and library) is not enough either, because
// most applications use their library's default client id. But a consumer starts in a recognizable way: it looks up its committed
// offset, and right afterwards a connection of the same client begins to fetch there. For example, a member of `billing` is told
// offset 40, and 100 ms later a connection fetches from offset 40. The steps are:
// 1. List the moments at which consumers started.
// 2. For each start, find the connections that fit its time and offset. These are its candidates.
// 3. Consumers that started together have the same candidates. Decide those cases where possible, and drop the others.
// 4. Match the remaining connections by their client id, if only one group uses it.
// A broker's "incarnation" lasts from its start until it stops. An "ownership" is a period in which the partition was assigned to a member.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Author as ClientIdentity } from '../../../broker-core/traffic/record-history/authors.ts'
import type { Ownership } from '../../../broker-core/traffic/members.ts'
import type { ApplicationModel } from '../applications/application-model.ts'
import { hasDefaultClientId } from '../applications/client-ids.ts'
import { noCommittedOffset } from './commit-series.ts'
import type { FetchConnection, OffsetFetch, ObservedGroupMember, PartitionTraffic } from './partition-traffic.ts'

/** A moment at which a consumer of a group was about to fetch the partition. */
interface ConsumerStart {
  readonly groupId: string
  readonly client: ClientIdentity
  /** Null if the consumer assigns partitions itself, or if it could be any of several members. */
  readonly member: ObservedGroupMember | null
  readonly atMs: number
  /** When it gave up the partition or started anew; Infinity if it has not. */
  readonly untilMs: number
  /** What OffsetFetch returned: -1 if the group had no offset. Undefined if no request was seen. */
  readonly committedOffset: number | undefined
}

export interface GroupConsumer extends ConsumerStart {
  /** One of these is its connection. There are several if consumers with the same client identity started together. */
  readonly candidateConnections: readonly FetchConnection[]
}

/** How long a consumer may take from its start to its first Fetch request. */
const firstFetchWithinMs = 3_000
/** Some libraries close their Fetch connection when a rebalance begins, up to this long before they give up the partition. */
const rebalanceMs = 5_000

/** Returns the consumers whose connections are known, oldest first. */
export function matchConsumers(traffic: PartitionTraffic, nowMs: number): GroupConsumer[] {
  // Connections of share groups are left out, because a ShareFetch request names its group.
  const fetchers = traffic.fetchers.filter(it => it.share === null)
  const starts = [...listMemberStarts(traffic, nowMs), ...listStandaloneStarts(traffic)].sort(byTime)
  const withCandidates = narrowCandidates(findCandidates(starts, fetchers))
  const matchedByStart = resolveSharedCandidates(withCandidates, traffic.applications)
  const matched = new Set(matchedByStart.flatMap(it => it.candidateConnections))
  const matchedByClientId = fetchers.filter(it => !matched.has(it)).flatMap(it => matchByClientId(it, traffic) ?? [])
  return [...matchedByStart, ...matchedByClientId].sort(byTime)
}

const byTime = (one: ConsumerStart, other: ConsumerStart): number => one.atMs - other.atMs

/**
 * Whether both used the same connection to their group's coordinator. That identifies a process better than a member id, which changes
 * when a consumer rejoins. Connection ids are unique only within one incarnation of a broker.
 */
export const isSameProcess = (one: ObservedGroupMember | OffsetFetch, other: ObservedGroupMember | OffsetFetch): boolean =>
  one.connectionId === other.connectionId && one.brokerIncarnation === other.brokerIncarnation && one.groupId === other.groupId

export const isOpenAt = ({ connection, firstMs }: FetchConnection, atMs: number): boolean =>
  firstMs <= atMs && (connection.closedMs ?? Infinity) > atMs

/** Each OffsetFetch request during an ownership counts as a start. If none was seen, the beginning of the ownership counts instead. */
function listMemberStarts({ members, offsetFetches }: PartitionTraffic, nowMs: number): ConsumerStart[] {
  const offsetFetchesByGroup = groupedBy(offsetFetches, it => it.groupId)
  return members.flatMap(member =>
    member.ownerships.flatMap(ownership => {
      const { groupId, client } = member
      const memberOffsetFetches = findOffsetFetches(member, ownership, offsetFetchesByGroup.get(groupId) ?? [])
      // For a partition that is still assigned, `untilMs` is an estimate in the future.
      const endMs = ownership.untilMs > nowMs ? Infinity : ownership.untilMs
      const moments = memberOffsetFetches.length > 0 ? memberOffsetFetches : [{ atMs: ownership.sinceMs, offset: undefined }]
      return moments.map(({ atMs, offset }, index) => {
        const untilMs = moments[index + 1]?.atMs ?? endMs
        return { groupId, client, member, atMs, untilMs, committedOffset: offset }
      })
    }),
  )
}

/**
 * Finds a member's OffsetFetch requests during one ownership. Most libraries send them on the member's connection to the coordinator.
 * If there are none on it, this takes the first one that the same client sent on any connection soon after the assignment.
 */
function findOffsetFetches(
  member: ObservedGroupMember,
  { sinceMs, untilMs }: Ownership,
  offsetFetches: readonly OffsetFetch[],
): readonly OffsetFetch[] {
  const byClient = offsetFetches.filter(it => it.atMs >= sinceMs && it.atMs <= untilMs && it.client.key === member.client.key)
  const onMemberConnection = byClient.filter(it => isSameProcess(it, member))
  if (onMemberConnection.length > 0) return onMemberConnection
  return byClient.filter(it => it.atMs - sinceMs <= firstFetchWithinMs).slice(0, 1)
}

/**
 * The starts of consumers that assign partitions themselves. An OffsetFetch while a member of the group owns the partition does not count:
 * it may come from a script that only borrows the group id.
 */
function listStandaloneStarts({ members, offsetFetches }: PartitionTraffic): ConsumerStart[] {
  const membersByGroup = groupedBy(members, it => it.groupId)
  const isAssigned = ({ groupId, atMs }: OffsetFetch) =>
    membersByGroup.get(groupId)?.some(member => member.ownerships.some(it => it.sinceMs <= atMs && atMs <= it.untilMs)) === true
  return offsetFetches
    .filter(it => !isAssigned(it))
    .map(({ groupId, client, atMs, offset }) => {
      return { groupId, client, member: null, atMs, untilMs: atMs + firstFetchWithinMs, committedOffset: offset }
    })
}

/** Finds the connections that fit each start, and drops the starts that have none. */
function findCandidates(starts: readonly ConsumerStart[], fetchers: readonly FetchConnection[]): GroupConsumer[] {
  const consumers: GroupConsumer[] = []
  for (const start of starts) {
    const { member } = start
    const previousStartOfProcess = consumers.findLast(
      it => member !== null && it.member !== null && isSameProcess(it.member, member),
    )
    const earlierConnections = previousStartOfProcess?.candidateConnections ?? []
    // A process that is still connected to a broker opens no second connection to it. So such a connection must be someone else's.
    const wouldBeSecondConnection = ({ brokerIncarnation, firstMs }: FetchConnection) =>
      earlierConnections.some(it => it.brokerIncarnation === brokerIncarnation && isOpenAt(it, firstMs))
    const candidateConnections = fetchers.filter(it => fitsStart(it, start) && !wouldBeSecondConnection(it))
    if (candidateConnections.length > 0) consumers.push({ ...start, candidateConnections })
  }
  return consumers
}

function fitsStart(
  fetcher: FetchConnection,
  { client, atMs, untilMs, committedOffset = noCommittedOffset }: ConsumerStart,
): boolean {
  const isInTime = fetcher.firstMs >= atMs && fetcher.firstMs <= Math.min(untilMs, atMs + firstFetchWithinMs)
  // Without a known committed offset, the consumer may start anywhere.
  const isAtOffset = committedOffset <= noCommittedOffset || fetcher.firstOffset === committedOffset
  return isInTime && isAtOffset && fetcher.client.key === client.key && !isClosedLongBefore(fetcher, untilMs)
}

/**
 * A connection that closed long before the consumer stopped cannot be the consumer's. It may be that of a script with the same
 * client id.
 */
const isClosedLongBefore = ({ connection: { closedMs } }: FetchConnection, untilMs: number): boolean =>
  closedMs !== null && closedMs + rebalanceMs < untilMs

/** If a consumer has only one candidate, removes that connection from the candidates of the others. Repeats until nothing changes. */
function narrowCandidates(consumers: readonly GroupConsumer[]): readonly GroupConsumer[] {
  const taken = new Set(consumers.flatMap(it => (it.candidateConnections.length === 1 ? it.candidateConnections : [])))
  const narrowed = consumers.map(consumer => {
    const freeConnections = consumer.candidateConnections.filter(it => !taken.has(it))
    // A consumer is never left without candidates. In particular, it keeps its own only candidate.
    const canNarrow = freeConnections.length > 0 && freeConnections.length < consumer.candidateConnections.length
    return canNarrow ? { ...consumer, candidateConnections: freeConnections } : consumer
  })
  const hasChanged = narrowed.some((it, index) => it !== consumers[index])
  return hasChanged ? narrowCandidates(narrowed) : consumers
}

/** A consumer and all others that have one of its candidates too. */
interface CandidateOverlap {
  readonly competingConsumers: readonly GroupConsumer[]
  /** How many different candidates these consumers have in total. */
  readonly connectionCount: number
}

/**
 * Decides between consumers that have the same candidates. Suppose that two consumers both have the connections A and B:
 * - If both are in `billing`, then A and B belong to `billing`, and it does not matter which consumer has which.
 * - If one is in `billing` and the other in `shipping`, each group has one of the connections. Both consumers keep both candidates.
 * A consumer is dropped if neither rule applies. A consumer with a single candidate of its own is kept by the first rule.
 */
function resolveSharedCandidates(consumers: readonly GroupConsumer[], applications: ApplicationModel): GroupConsumer[] {
  const claims = groupedBy(
    consumers.flatMap(consumer => consumer.candidateConnections.map(fetcher => ({ consumer, fetcher }))),
    it => it.fetcher,
  )
  const listClaimants = (fetcher: FetchConnection) => claims.get(fetcher)?.map(it => it.consumer) ?? []
  return consumers.flatMap(consumer => {
    const competingConsumers = [...new Set(consumer.candidateConnections.flatMap(listClaimants))]
    const overlap = {
      competingConsumers,
      connectionCount: new Set(competingConsumers.flatMap(it => it.candidateConnections)).size,
    }
    if (areAllConnectionsOfGroup(consumer, overlap, applications)) {
      // Each connection goes to the consumer that started last.
      const ownConnections = consumer.candidateConnections.filter(it => listClaimants(it).at(-1) === consumer)
      return ownConnections.map(it => ({ ...consumer, candidateConnections: [it] }))
    }
    return isOneConnectionOfGroup(consumer, overlap) ? [consumer] : []
  })
}

/** True if only the consumer's group claims the connections, and there is no extra one that could belong to an unrelated client. */
function areAllConnectionsOfGroup(
  { client, groupId }: GroupConsumer,
  { competingConsumers, connectionCount }: CandidateOverlap,
  applications: ApplicationModel,
): boolean {
  if (competingConsumers.some(it => it.groupId !== groupId)) return false
  const areExtraConnectionsItsOwn = opensSpareConnections(client) && hasExclusiveClientId(client, applications)
  return connectionCount <= competingConsumers.length || areExtraConnectionsItsOwn
}

/** True if exactly one of the connections is that of the consumer's group, although it is unknown which. */
function isOneConnectionOfGroup(
  { client, groupId }: GroupConsumer,
  { competingConsumers, connectionCount }: CandidateOverlap,
): boolean {
  const isOnlyOneOfItsGroup = competingConsumers.filter(it => it.groupId === groupId).length === 1
  // With fewer connections than consumers, some consumer is not fetching, and it may be this one. For a client that opens spare
  // connections, the count proves nothing.
  const hasConnectionForEach = connectionCount >= competingConsumers.length && !opensSpareConnections(client)
  return isOnlyOneOfItsGroup && hasConnectionForEach
}

/** Other libraries fetch on one connection to each broker. Ours opens another while a Fetch request is waiting. */
export const opensSpareConnections = ({ software }: ClientIdentity): boolean => software?.name === 'brokerbench'

/** True if the application has chosen the client id, and only one group uses it. */
const hasExclusiveClientId = ({ key, clientId }: ClientIdentity, applications: ApplicationModel): boolean =>
  !hasDefaultClientId(clientId) && new Set(applications.listGroups(key).map(it => it.groupId)).size === 1

/**
 * Matches a connection that fits no start. A consumer opens one when the partition gets a new leader, or after it has restored its state.
 * The connection is attributed to a group if all of these hold:
 * - Only that group uses the client id.
 * - The client was a member when the connection began, and the connection stayed open for about as long as that member.
 * - The client had no other connection to that broker at the same time, unless its library opens spare ones.
 */
function matchByClientId(fetcher: FetchConnection, traffic: PartitionTraffic): GroupConsumer | undefined {
  const { client, firstMs } = fetcher
  if (!hasExclusiveClientId(client, traffic.applications)) return undefined
  // Only members that are known to have no topics are left out. `topics` is null if the subscription is unknown.
  const subscribers = traffic.members.filter(it => it.client.key === client.key && it.topics?.length !== 0)
  const presentMembers = subscribers.filter(it => it.firstMs <= firstMs && (it.untilMs ?? Infinity) >= firstMs)
  const member = presentMembers.findLast(it => !isClosedLongBefore(fetcher, it.untilMs ?? Infinity))
  if (member === undefined) return undefined
  const isAmbiguous = !opensSpareConnections(client) && traffic.fetchers.some(other => areConcurrent(fetcher, other))
  if (isAmbiguous) return undefined
  const start = {
    groupId: member.groupId,
    client,
    atMs: firstMs,
    untilMs: member.untilMs ?? Infinity,
    committedOffset: undefined,
  }
  return { ...start, member: presentMembers.length === 1 ? member : null, candidateConnections: [fetcher] }
}

/** Whether these are two connections of one client to one broker that were open at the same time. */
const areConcurrent = (one: FetchConnection, other: FetchConnection): boolean =>
  other !== one &&
  other.client.key === one.client.key &&
  other.brokerIncarnation === one.brokerIncarnation &&
  (isOpenAt(other, one.firstMs) || isOpenAt(one, other.firstMs))

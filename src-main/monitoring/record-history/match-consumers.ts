// Ties Fetch connections to groups. A Fetch request names no group, and most applications share their library's default client id.
// The evidence is a start: a consumer is assigned the partition and looks up its committed offset, and right afterwards a connection of the
// same client begins to fetch at that offset. For example, a member of `billing` is told offset 40 at 12:00:00.0, and a connection fetches
// from offset 40 at 12:00:00.1. That connection is a candidate for the member. If several consumers start together, they share candidates.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { Author } from '../../../broker-core/traffic/record-history/authors.ts'
import type { Ownership } from '../../../broker-core/traffic/members.ts'
import type { ApplicationModel } from '../applications/application-model.ts'
import { hasDefaultClientId } from '../applications/client-ids.ts'
import type { FetchConnection, OffsetFetch, MemberAtBroker, PartitionTraffic } from './partition-traffic.ts'

/** A moment at which a consumer of a group was about to fetch the partition. */
interface ConsumerStart {
  readonly groupId: string
  readonly client: Author
  /** Null for a consumer that assigns partitions itself, and if it could be any of several members. */
  readonly member: MemberAtBroker | null
  readonly atMs: number
  /** When it gave up the partition or started anew; Infinity if it has not. */
  readonly untilMs: number
  /** What OffsetFetch returned: -1 if the group had no offset. Undefined if no request was seen. */
  readonly committedOffset: number | undefined
}

export interface GroupConsumer extends ConsumerStart {
  /** One of these is its connection. There are several if consumers with one identity started together. */
  readonly candidateConnections: readonly FetchConnection[]
}

/** Enough to look up an offset, connect to the leader and fetch. A later start needs other evidence. */
const firstFetchWithinMs = 3_000
/** Some libraries close their connection to the leader when a rebalance begins. */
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
 * A consumer keeps its connection to the coordinator when it rejoins under a new member id. Connection ids are unique only
 * within one incarnation of a broker.
 */
export const isSameProcess = (one: MemberAtBroker | OffsetFetch, other: MemberAtBroker | OffsetFetch): boolean =>
  one.connectionId === other.connectionId && one.brokerIncarnation === other.brokerIncarnation && one.groupId === other.groupId

export const isOpenAt = ({ connection, firstMs }: FetchConnection, atMs: number): boolean =>
  firstMs <= atMs && (connection.closedMs ?? Infinity) > atMs

/** A member starts with each OffsetFetch request while it owns the partition, or with the assignment if no request was seen. */
function listMemberStarts({ members, offsetFetches }: PartitionTraffic, nowMs: number): ConsumerStart[] {
  const offsetFetchesByGroup = groupedBy(offsetFetches, it => it.groupId)
  return members.flatMap(member =>
    member.ownerships.flatMap(ownership => {
      const { groupId, client } = member
      const memberOffsetFetches = findOffsetFetches(member, ownership, offsetFetchesByGroup.get(groupId) ?? [])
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
 * Finds a member's OffsetFetch requests. Most libraries send them on the member's connection; otherwise the first after the
 * assignment counts.
 */
function findOffsetFetches(
  member: MemberAtBroker,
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

/** Finds the connections that began at each start. A consumer that is still connected to a broker opens no second connection to it. */
function findCandidates(starts: readonly ConsumerStart[], fetchers: readonly FetchConnection[]): GroupConsumer[] {
  const consumers: GroupConsumer[] = []
  for (const start of starts) {
    const { member } = start
    const previousOfSameProcess = consumers.findLast(
      it => member !== null && it.member !== null && isSameProcess(it.member, member),
    )
    const isAlreadyConnected = ({ brokerIncarnation, firstMs }: FetchConnection) =>
      previousOfSameProcess?.candidateConnections.some(
        it => it.brokerIncarnation === brokerIncarnation && isOpenAt(it, firstMs),
      ) === true
    const candidateConnections = fetchers.filter(it => beginsAt(it, start) && !isAlreadyConnected(it))
    if (candidateConnections.length > 0) consumers.push({ ...start, candidateConnections })
  }
  return consumers
}

function beginsAt(fetcher: FetchConnection, { client, atMs, untilMs, committedOffset = -1 }: ConsumerStart): boolean {
  const isInTime = fetcher.firstMs >= atMs && fetcher.firstMs <= Math.min(untilMs, atMs + firstFetchWithinMs)
  const isAtOffset = committedOffset < 0 || fetcher.firstOffset === committedOffset
  return isInTime && isAtOffset && fetcher.client.key === client.key && !isClosedBefore(fetcher, untilMs)
}

/** A connection that closed long before its consumer stopped belongs to another client, such as a script. */
const isClosedBefore = ({ connection: { closedMs } }: FetchConnection, untilMs: number): boolean =>
  closedMs !== null && closedMs + rebalanceMs < untilMs

/** If a consumer has only one candidate, removes that connection from the candidates of the others. Repeats until nothing changes. */
function narrowCandidates(consumers: readonly GroupConsumer[]): readonly GroupConsumer[] {
  const taken = new Set(consumers.flatMap(it => (it.candidateConnections.length === 1 ? it.candidateConnections : [])))
  const narrowed = consumers.map(consumer => {
    const candidateConnections = consumer.candidateConnections.filter(it => !taken.has(it))
    return candidateConnections.length > 0 && candidateConnections.length < consumer.candidateConnections.length
      ? { ...consumer, candidateConnections }
      : consumer
  })
  const hasChanged = narrowed.some((it, index) => it !== consumers[index])
  return hasChanged ? narrowCandidates(narrowed) : consumers
}

/** The consumers that share a candidate with one consumer, including that one. */
interface Contest {
  readonly rivals: readonly GroupConsumer[]
  /** How many different candidates the rivals have. */
  readonly connectionCount: number
}

/** Decides about consumers that have candidates in common. A consumer whose connection remains doubtful is left out. */
function resolveSharedCandidates(consumers: readonly GroupConsumer[], applications: ApplicationModel): GroupConsumer[] {
  const claims = groupedBy(
    consumers.flatMap(consumer => consumer.candidateConnections.map(fetcher => ({ consumer, fetcher }))),
    it => it.fetcher,
  )
  const listClaimants = (fetcher: FetchConnection) => claims.get(fetcher)?.map(it => it.consumer) ?? []
  return consumers.flatMap(consumer => {
    const rivals = [...new Set(consumer.candidateConnections.flatMap(listClaimants))]
    const contest = { rivals, connectionCount: new Set(rivals.flatMap(it => it.candidateConnections)).size }
    if (areAllConnectionsOfGroup(consumer, contest, applications)) {
      // Each connection goes to the consumer that started last.
      const ownConnections = consumer.candidateConnections.filter(it => listClaimants(it).at(-1) === consumer)
      return ownConnections.map(it => ({ ...consumer, candidateConnections: [it] }))
    }
    return isOneConnectionOfGroup(consumer, contest) ? [consumer] : []
  })
}

/** True if only the consumer's group claims the connections, and there is no extra one that could be a stranger's. */
function areAllConnectionsOfGroup(
  { client, groupId }: GroupConsumer,
  { rivals, connectionCount }: Contest,
  applications: ApplicationModel,
): boolean {
  if (rivals.some(it => it.groupId !== groupId)) return false
  const areExtraConnectionsItsOwn = opensSpareConnections(client) && hasExclusiveClientId(client, applications)
  return connectionCount <= rivals.length || areExtraConnectionsItsOwn
}

/** True if exactly one of the connections is that of the consumer's group, although it is unknown which. */
function isOneConnectionOfGroup({ client, groupId }: GroupConsumer, { rivals, connectionCount }: Contest): boolean {
  const isOnlyRivalOfGroup = rivals.filter(it => it.groupId === groupId).length === 1
  // With fewer connections than rivals, any of them may be paused. Spare connections could hide that.
  const hasConnectionForEach = connectionCount >= rivals.length && !opensSpareConnections(client)
  return isOnlyRivalOfGroup && hasConnectionForEach
}

/** Other libraries fetch on one connection to each broker. Ours opens another while a Fetch request is waiting. */
export const opensSpareConnections = ({ software }: Author): boolean => software?.name === 'brokerbench'

/** True if the application has chosen the client id, and only one group uses it. */
const hasExclusiveClientId = ({ key, clientId }: Author, applications: ApplicationModel): boolean =>
  !hasDefaultClientId(clientId) && new Set(applications.listGroups(key).map(it => it.groupId)).size === 1

/**
 * A consumer also connects without an assignment: to a new leader, or after it has restored its state. Such a connection is known by a
 * client id that only one group uses, if it is that client's only connection to the broker and stays as long as the member does.
 */
function matchByClientId(fetcher: FetchConnection, traffic: PartitionTraffic): GroupConsumer | undefined {
  const { client, firstMs } = fetcher
  if (!hasExclusiveClientId(client, traffic.applications)) return undefined
  const subscribers = traffic.members.filter(it => it.client.key === client.key && it.topics?.length !== 0)
  const presentMembers = subscribers.filter(it => it.firstMs <= firstMs && (it.untilMs ?? Infinity) >= firstMs)
  const member = presentMembers.findLast(it => !isClosedBefore(fetcher, it.untilMs ?? Infinity))
  const isConcurrentConnection = (other: FetchConnection) =>
    other !== fetcher &&
    other.client.key === client.key &&
    other.brokerIncarnation === fetcher.brokerIncarnation &&
    (isOpenAt(other, firstMs) || isOpenAt(fetcher, other.firstMs))
  if (member === undefined) return undefined
  if (!opensSpareConnections(client) && traffic.fetchers.some(isConcurrentConnection)) return undefined
  const start = {
    groupId: member.groupId,
    client,
    atMs: firstMs,
    untilMs: member.untilMs ?? Infinity,
    committedOffset: undefined,
  }
  return { ...start, member: presentMembers.length === 1 ? member : null, candidateConnections: [fetcher] }
}

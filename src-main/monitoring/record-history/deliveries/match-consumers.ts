// Finds out which group each Fetch connection of one partition belongs to, from the requests that the brokers have observed.
// A Fetch request names no group. The client's identity (its `key`: address, client id, user and library) is not enough either, because
// most applications use their library's default client id. But a consumer starts in a recognizable way: it looks up its committed
// offset, and right afterwards a connection of the same client begins to fetch there. For example, a member of `billing` is told
// offset 40, and 100 ms later a connection fetches from offset 40. Such a connection is a *candidate* for that start.
// A `fetcher` is a Fetch connection. A broker's *incarnation* lasts from its start until it stops.
import type { ClientIdentity } from '../../../../broker-core/traffic/record-history/authors.ts'
import type { ApplicationModel } from '../../../diagnosis/application-model.ts'
import { hasDefaultClientId } from '../../../diagnosis/client-ids.ts'
import { noCommittedOffset } from '../commit-series.ts'
import type { FetchConnection, OffsetFetch, ObservedGroupMember, PartitionTraffic } from './partition-traffic.ts'
import { type ConsumerStart, firstFetchWithinMs, listConsumerStarts } from './consumer-starts.ts'
import { resolveSharedCandidates } from './shared-candidates.ts'

/** A consumer of a group, from its start (`atMs`) until it gave up the partition or started anew (`untilMs`). */
export interface GroupConsumer extends ConsumerStart {
  /** One of these is its connection. There are several if consumers with the same client identity started together. */
  readonly candidateConnections: readonly FetchConnection[]
}

/** Some libraries close their Fetch connection when a rebalance begins, up to this long before they give up the partition. */
const rebalanceMs = 5_000

/** Returns the consumers whose connections are known, oldest first. */
export function matchConsumers(traffic: PartitionTraffic, nowMs: number): GroupConsumer[] {
  // Connections of share groups are left out, because a ShareFetch request names its group.
  const fetchers = traffic.fetchers.filter(it => it.share === null)
  // 1. List the moments at which consumers started, and find the candidates for each.
  const starts = listConsumerStarts(traffic, nowMs).sort(byTime)
  const withCandidates = findCandidates(starts, fetchers)
  // 2. Consumers that started together have the same candidates. Decide those cases where possible, and drop the others.
  const matchedByStart = resolveSharedCandidates(withCandidates, {
    opensSpareConnections,
    hasExclusiveClientId: client => hasExclusiveClientId(client, traffic.applications),
  })
  // 3. Match the remaining connections by their client id, if only one group uses it.
  const matched = new Set(matchedByStart.flatMap(it => it.candidateConnections))
  const matchedByClientId = fetchers.filter(it => !matched.has(it)).flatMap(it => matchByClientId(it, traffic) ?? [])
  return [...matchedByStart, ...matchedByClientId].sort(byTime)
}

const byTime = (one: ConsumerStart, other: ConsumerStart): number => one.atMs - other.atMs

/**
 * Whether two members or requests used the same connection to their group's coordinator. That identifies a process better than a member
 * id, which changes when a consumer rejoins. Connection ids are unique only within one incarnation of a broker.
 */
export const isSameProcess = (one: ObservedGroupMember | OffsetFetch, other: ObservedGroupMember | OffsetFetch): boolean =>
  one.connectionId === other.connectionId && one.brokerIncarnation === other.brokerIncarnation && one.groupId === other.groupId

export const isOpenAt = ({ connection, firstMs }: FetchConnection, atMs: number): boolean =>
  firstMs <= atMs && (connection.closedMs ?? Infinity) > atMs

/** Finds the connections that fit each start, and drops the starts that have none. */
function findCandidates(starts: readonly ConsumerStart[], fetchers: readonly FetchConnection[]): GroupConsumer[] {
  const consumers: GroupConsumer[] = []
  for (const start of starts) {
    const earlierConnections = findEarlierConnections(start, consumers)
    const candidateConnections = fetchers.filter(it => fitsStart(it, start) && !wouldBeSecondConnection(it, earlierConnections))
    if (candidateConnections.length > 0) consumers.push({ ...start, candidateConnections })
  }
  return consumers
}

/** If the consumer's process has started before, returns the candidates of its latest earlier start. */
function findEarlierConnections(
  { member }: ConsumerStart,
  earlierConsumers: readonly GroupConsumer[],
): readonly FetchConnection[] {
  if (member === null) return []
  return earlierConsumers.findLast(it => it.member !== null && isSameProcess(it.member, member))?.candidateConnections ?? []
}

/** A process that is still connected to a broker opens no second connection to it. So a new connection must be another process's. */
const wouldBeSecondConnection = (fetcher: FetchConnection, earlierConnections: readonly FetchConnection[]): boolean =>
  earlierConnections.some(it => it.brokerIncarnation === fetcher.brokerIncarnation && isOpenAt(it, fetcher.firstMs))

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

/** Other libraries fetch on one connection to each broker. Brokerbench's client opens another while a Fetch request is waiting. */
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
  const subscribers = traffic.members.filter(it => it.client.key === client.key && !isKnownToHaveNoTopics(it))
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
  // If the client had several members at that time, the group is known, but the member is not.
  return { ...start, member: presentMembers.length === 1 ? member : null, candidateConnections: [fetcher] }
}

/** `topics` is null if the member's subscription is unknown. */
const isKnownToHaveNoTopics = ({ topics }: ObservedGroupMember): boolean => topics?.length === 0

/** Whether these are two connections of one client to one broker that were open at the same time. */
const areConcurrent = (one: FetchConnection, other: FetchConnection): boolean =>
  other !== one &&
  other.client.key === one.client.key &&
  other.brokerIncarnation === one.brokerIncarnation &&
  (isOpenAt(other, one.firstMs) || isOpenAt(one, other.firstMs))

// Lists the *starts* of one partition's consumers: the moments at which a consumer of a group was about to fetch the partition. The
// brokers see a start as an OffsetFetch request, with which the consumer looks up its committed offset.
// Example: the partition is assigned to a member of `billing`, which then sends OffsetFetch and is told offset 40.
// An *ownership* is a period in which the partition was assigned to a member.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientIdentity } from '../../../../broker-core/traffic/record-history/authors.ts'
import type { Ownership } from '../../../../broker-core/traffic/groups/members.ts'
import type { OffsetFetch, ObservedGroupMember, PartitionTraffic } from './partition-traffic.ts'

export interface ConsumerStart {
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

/** How long a consumer may take from its start to its first Fetch request. */
export const firstFetchWithinMs = 3_000

/** Returns the starts of group members, followed by those of consumers that assign partitions themselves. */
export const listConsumerStarts = (traffic: PartitionTraffic, nowMs: number): ConsumerStart[] => [
  ...listMemberStarts(traffic, nowMs),
  ...listStandaloneStarts(traffic),
]

function listMemberStarts({ members, offsetFetches }: PartitionTraffic, nowMs: number): ConsumerStart[] {
  const offsetFetchesByGroup = groupedBy(offsetFetches, it => it.groupId)
  return members.flatMap(member => {
    const groupOffsetFetches = offsetFetchesByGroup.get(member.groupId) ?? []
    return member.ownerships.flatMap(ownership => listStartsInOwnership(member, ownership, groupOffsetFetches, nowMs))
  })
}

/** Each OffsetFetch request during an ownership counts as a start. If none was seen, the beginning of the ownership counts instead. */
function listStartsInOwnership(
  member: ObservedGroupMember,
  ownership: Ownership,
  groupOffsetFetches: readonly OffsetFetch[],
  nowMs: number,
): ConsumerStart[] {
  const { groupId, client } = member
  // For a partition that is still assigned, `ownership.untilMs` is an estimate in the future.
  const endMs = ownership.untilMs > nowMs ? Infinity : ownership.untilMs
  const requests = findOffsetFetches(member, ownership, groupOffsetFetches)
  if (requests.length === 0)
    return [{ groupId, client, member, atMs: ownership.sinceMs, untilMs: endMs, committedOffset: undefined }]
  return requests.map(({ atMs, offset }, index) => {
    const untilMs = requests[index + 1]?.atMs ?? endMs
    return { groupId, client, member, atMs, untilMs, committedOffset: offset }
  })
}

/**
 * Finds a member's OffsetFetch requests during one ownership. Most libraries send them on the member's connection to the coordinator.
 * If there are none on it, this takes the first one that the same client sent on any connection soon after the assignment.
 */
function findOffsetFetches(
  member: ObservedGroupMember,
  { sinceMs, untilMs }: Ownership,
  groupOffsetFetches: readonly OffsetFetch[],
): readonly OffsetFetch[] {
  const byClient = groupOffsetFetches.filter(
    it => it.atMs >= sinceMs && it.atMs <= untilMs && it.client.key === member.client.key,
  )
  // Connection ids are unique only within one incarnation of a broker, from its start until it stops.
  const onMemberConnection = byClient.filter(
    it => it.connectionId === member.connectionId && it.brokerIncarnation === member.brokerIncarnation,
  )
  if (onMemberConnection.length > 0) return onMemberConnection
  return byClient.filter(it => it.atMs - sinceMs <= firstFetchWithinMs).slice(0, 1)
}

/**
 * The starts of consumers that assign partitions themselves. An OffsetFetch while a member of the group owns the partition does not count:
 * it may come from a script that only borrows the group id.
 */
function listStandaloneStarts({ members, offsetFetches }: PartitionTraffic): ConsumerStart[] {
  const membersByGroup = groupedBy(members, it => it.groupId)
  const isWhileMemberOwnsPartition = ({ groupId, atMs }: OffsetFetch) =>
    membersByGroup.get(groupId)?.some(member => member.ownerships.some(it => it.sinceMs <= atMs && atMs <= it.untilMs)) === true
  return offsetFetches
    .filter(it => !isWhileMemberOwnsPartition(it))
    .map(({ groupId, client, atMs, offset }) => {
      return { groupId, client, member: null, atMs, untilMs: atMs + firstFetchWithinMs, committedOffset: offset }
    })
}

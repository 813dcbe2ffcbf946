// The algorithm of the sticky assignors. It assigns partitions as evenly as the subscriptions allow, and moves as few as possible:
// 1. Members keep the partitions that they already own.
// 2. Each remaining partition goes to the subscriber that has the fewest.
// 3. Partitions are moved one by one until the load is balanced.
// Example: A owns the partitions 0 to 3, and B joins. A first keeps all four, and then 3 and 2 move to B.

import type { TopicPartition } from '../../kafka/model/ids.ts'

interface StickyMember {
  readonly memberId: string
  /** The topics to which it subscribes. */
  readonly topics: readonly string[]
  /** The partitions that it claims to own, and the group generation in which it got them. */
  readonly owned: readonly TopicPartition[]
  readonly generation: number
}

/** The partitions by member id. Every member has an entry, and the functions here change it in place. */
type AssignmentInProgress = Map<string, TopicPartition[]>

const toPartitionKey = ({ topic, partition }: TopicPartition): string => `${partition} ${topic}`

/** Adds `partitions` to an assignment that is still empty. The order of `sortedMembers` decides between equally loaded members. */
export function fillStickyAssignment(
  assignment: AssignmentInProgress,
  sortedMembers: readonly StickyMember[],
  partitions: Iterable<TopicPartition>,
): void {
  const ownersByKey = resolveOwners(sortedMembers)
  const unowned: TopicPartition[] = []
  for (const topicPartition of partitions) {
    const owner = ownersByKey.get(toPartitionKey(topicPartition))
    if (owner === undefined) unowned.push(topicPartition)
    else assignment.get(owner)?.push(topicPartition)
  }
  for (const topicPartition of unowned) {
    const member = findLeastLoadedSubscriber(sortedMembers, assignment, topicPartition.topic)
    if (member !== undefined) assignment.get(member.memberId)?.push(topicPartition)
  }
  balance(sortedMembers, assignment)
}

/**
 * For a cooperative rebalance: removes each partition that is assigned to one member while another still owns it. The owner then gives it
 * up, and the next rebalance assigns it (KIP-429).
 */
export function withholdMovingPartitions(assignment: AssignmentInProgress, members: readonly StickyMember[]): void {
  const ownersByKey = new Map<string, string>()
  for (const { memberId, owned } of members)
    for (const topicPartition of owned) ownersByKey.set(toPartitionKey(topicPartition), memberId)
  for (const [memberId, partitions] of assignment) {
    const assignable = partitions.filter(topicPartition => {
      const owner = ownersByKey.get(toPartitionKey(topicPartition))
      return owner === undefined || owner === memberId
    })
    assignment.set(memberId, assignable)
  }
}

/**
 * Returns the id of the member that keeps each partition, by partition key. Several members may claim a partition. The claim from the
 * newest generation then wins. If there are two claims from that generation, nobody keeps the partition.
 */
function resolveOwners(members: readonly StickyMember[]): Map<string, string> {
  const newestClaims = new Map<string, { readonly member: StickyMember; isContested: boolean }>()
  for (const member of members) {
    const subscribedPartitions = member.owned.filter(it => member.topics.includes(it.topic))
    for (const key of subscribedPartitions.map(toPartitionKey)) {
      const rival = newestClaims.get(key)
      if (rival === undefined || rival.member.generation < member.generation)
        newestClaims.set(key, { member, isContested: false })
      else if (rival.member.generation === member.generation) rival.isContested = true
    }
  }
  const ownersByKey = new Map<string, string>()
  for (const [key, { member, isContested }] of newestClaims) if (!isContested) ownersByKey.set(key, member.memberId)
  return ownersByKey
}

const countAssigned = (assignment: AssignmentInProgress, member: StickyMember): number =>
  assignment.get(member.memberId)?.length ?? 0

function findLeastLoadedSubscriber(
  sortedMembers: readonly StickyMember[],
  assignment: AssignmentInProgress,
  topic: string,
): StickyMember | undefined {
  let best: StickyMember | undefined
  for (const member of sortedMembers) {
    if (!member.topics.includes(topic)) continue
    if (best === undefined || countAssigned(assignment, member) < countAssigned(assignment, best)) best = member
  }
  return best
}

interface Move {
  readonly topicPartition: TopicPartition
  readonly fromMemberId: string
  readonly toMemberId: string
}

/** Moves one partition at a time, until no move improves the balance. */
function balance(sortedMembers: readonly StickyMember[], assignment: AssignmentInProgress): void {
  let move = findMove(sortedMembers, assignment)
  while (move !== undefined) {
    const sourcePartitions = assignment.get(move.fromMemberId) ?? []
    sourcePartitions.splice(sourcePartitions.indexOf(move.topicPartition), 1)
    assignment.get(move.toMemberId)?.push(move.topicPartition)
    move = findMove(sortedMembers, assignment)
  }
}

/** Finds a partition to move, preferably from the most loaded member to the least loaded one. Undefined if the load is balanced. */
function findMove(sortedMembers: readonly StickyMember[], assignment: AssignmentInProgress): Move | undefined {
  const mostLoadedFirst = sortedMembers.toSorted((a, b) => countAssigned(assignment, b) - countAssigned(assignment, a))
  const leastLoadedFirst = mostLoadedFirst.toReversed()
  for (const from of mostLoadedFirst) {
    for (const to of leastLoadedFirst) {
      // A move only helps if the receiver has at least two partitions fewer. If this one does not, no later receiver does either.
      if (countAssigned(assignment, from) - countAssigned(assignment, to) < 2) break
      const topicPartition = assignment.get(from.memberId)?.findLast(it => to.topics.includes(it.topic))
      if (topicPartition !== undefined) return { topicPartition, fromMemberId: from.memberId, toMemberId: to.memberId }
    }
  }
  return undefined
}

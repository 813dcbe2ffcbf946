// The assignor for share groups (SH-01). Unlike in a consumer group, several members can have the same partition.
// Topics with the same subscribers form a *pool*, and each pool is balanced on its own.
// Example: 5 members and 2 partitions. Each partition gets ceil(5 / 2) = 3 members, so that no member is idle. That makes 6
// assignments: one member gets both partitions, and the other four get one each.

import type { TargetAssignment } from '../common/members.ts'

export const shareAssignorName = 'simple'

export interface SharingMember {
  readonly memberId: string
  /** Ids of the topics that it subscribes to. */
  readonly topics: ReadonlySet<string>
  readonly previousTarget: TargetAssignment
}

interface Assignee extends SharingMember {
  /** The new target assignment, which is filled in at the end. */
  readonly nextTarget: Map<string, Set<number>>
}

/** A partition, and the members that it has been assigned to so far. */
interface SharedPartition {
  readonly topicId: string
  readonly partition: number
  readonly members: Set<Assignee>
}

/** Topics with the same subscribers are balanced together. */
interface Pool {
  readonly members: readonly Assignee[]
  readonly partitions: SharedPartition[]
}

/**
 * Returns the new target assignments by member id. In each pool, all partitions get the same number of members, and the members'
 * partition counts differ by at most one. Within these limits, members keep their previous partitions.
 */
export function assignShares(
  members: readonly SharingMember[],
  partitionsByTopic: TargetAssignment,
): ReadonlyMap<string, TargetAssignment> {
  const assignees = members.map((member): Assignee => ({ ...member, nextTarget: new Map() }))
  for (const pool of createPools(assignees, partitionsByTopic)) {
    const partitionCounts = keepPreviousPartitions(pool)
    assignRemainingPartitions(pool, partitionCounts)
    for (const { topicId, partition, members: chosenMembers } of pool.partitions) {
      for (const { nextTarget } of chosenMembers)
        nextTarget.set(topicId, (nextTarget.get(topicId) ?? new Set<number>()).add(partition))
    }
  }
  return new Map(assignees.map(({ memberId, nextTarget }) => [memberId, nextTarget]))
}

function createPools(allMembers: readonly Assignee[], partitionsByTopic: TargetAssignment): Iterable<Pool> {
  const pools = new Map<string, Pool>()
  for (const [topicId, partitions] of partitionsByTopic) {
    const subscribers = allMembers.filter(member => member.topics.has(topicId))
    if (subscribers.length === 0 || partitions.size === 0) continue
    // One digit per member: "101" means that the first and the third member subscribe to the topic.
    const subscribersKey = allMembers.map(member => Number(member.topics.has(topicId))).join('')
    const pool = pools.get(subscribersKey) ?? { members: subscribers, partitions: [] }
    for (const partition of partitions) pool.partitions.push({ topicId, partition, members: new Set() })
    pools.set(subscribersKey, pool)
  }
  return pools.values()
}

const membersPerPartition = ({ members, partitions }: Pool): number => Math.ceil(members.length / partitions.length)

/** Adds members to the pool's partitions that they had before, up to their fair share. Returns each member's partition count. */
function keepPreviousPartitions(pool: Pool): Map<Assignee, number> {
  const assignmentCount = pool.partitions.length * membersPerPartition(pool)
  const fairShare = Math.floor(assignmentCount / pool.members.length)
  const partitionCounts = new Map<Assignee, number>()
  for (const member of pool.members) partitionCounts.set(member, keepPartitions(pool, member, fairShare))
  // If the assignments do not divide evenly, some members that have their fair share may keep one more partition.
  let extraAssignments = assignmentCount % pool.members.length
  for (const member of pool.members) {
    if (extraAssignments === 0) break
    if (partitionCounts.get(member) !== fairShare) continue
    const keptCount = keepPartitions(pool, member, 1)
    partitionCounts.set(member, fairShare + keptCount)
    extraAssignments -= keptCount
  }
  return partitionCounts
}

/** Adds the member to at most `countMax` of its previous partitions that still need members. Returns how many those were. */
function keepPartitions(pool: Pool, member: Assignee, countMax: number): number {
  const membersNeeded = membersPerPartition(pool)
  const keptPartitions = pool.partitions
    .filter(({ topicId, partition }) => member.previousTarget.get(topicId)?.has(partition) === true)
    .filter(({ members }) => members.size < membersNeeded && !members.has(member))
    .slice(0, countMax)
  for (const { members } of keptPartitions) members.add(member)
  return keptPartitions.length
}

/** Gives each partition that still lacks members to those with the fewest partitions, and updates `partitionCounts`. */
function assignRemainingPartitions(pool: Pool, partitionCounts: Map<Assignee, number>): void {
  const membersNeeded = membersPerPartition(pool)
  for (const { members } of pool.partitions) {
    while (members.size < membersNeeded) {
      const candidates = [...partitionCounts]
        .filter(([member]) => !members.has(member))
        .map(([member, count]) => ({ member, count }))
      const { member, count } = candidates.reduce((best, other) => (other.count < best.count ? other : best))
      members.add(member)
      partitionCounts.set(member, count + 1)
    }
  }
}

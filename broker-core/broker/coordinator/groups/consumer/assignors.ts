// The server-side assignors for consumer groups (KIP-848): `range` and `uniform`. They return the target assignment of each member by
// member id. A target assignment maps topic ids to sets of partitions.

import { unreachable } from '../../../../kafka/base/assert.ts'
import type { TargetAssignment } from '../common/members.ts'
import { assignUniformly } from './uniform-assignor.ts'

export interface AssignableTopic {
  readonly topicId: string
  readonly partitionCount: number
}

export interface AssignableMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** The ids of the subscribed topics. */
  readonly topics: ReadonlySet<string>
  /** The uniform assignor moves as few of these partitions as possible. */
  readonly previousTarget: TargetAssignment
}

export type ServerAssignorName = 'uniform' | 'range'
export const assignorNames: readonly ServerAssignorName[] = ['uniform', 'range']

/** Assigns every partition of every subscribed topic to exactly one subscriber (CG-04). */
export function assign(
  name: ServerAssignorName,
  members: readonly AssignableMember[],
  topics: ReadonlyMap<string, AssignableTopic>,
): Map<string, TargetAssignment> {
  switch (name) {
    case 'uniform':
      return assignUniformly(members, topics)
    case 'range':
      return assignRanges(members, topics)
    default:
      return unreachable(name)
  }
}

/**
 * Gives each subscriber of a topic a contiguous range of its partitions. Members are taken in the same order for all topics, so that
 * co-partitioned topics end up on the same members. For example, two members share five partitions as [0, 1, 2] and [3, 4].
 */
function assignRanges(
  members: readonly AssignableMember[],
  topics: ReadonlyMap<string, AssignableTopic>,
): Map<string, TargetAssignment> {
  const assignments = new Map(members.map(({ memberId }) => [memberId, new Map<string, Set<number>>()]))
  const ordered = members.toSorted((a, b) => compare(a.instanceId ?? a.memberId, b.instanceId ?? b.memberId))
  for (const { partitionCount, topicId } of topics.values()) {
    const subscribers = ordered.filter(member => member.topics.has(topicId))
    if (subscribers.length === 0) continue
    const partitionsPerMember = Math.floor(partitionCount / subscribers.length)
    const membersWithExtraPartition = partitionCount % subscribers.length
    let firstPartition = 0
    for (const [index, { memberId }] of subscribers.entries()) {
      const count = partitionsPerMember + (index < membersWithExtraPartition ? 1 : 0)
      if (count > 0) assignments.get(memberId)?.set(topicId, createRange(firstPartition, count))
      firstPartition += count
    }
  }
  return assignments
}

function createRange(first: number, count: number): Set<number> {
  return new Set(Array.from({ length: count }, (_, index) => first + index))
}

function compare(a: string, b: string): number {
  if (a === b) return 0
  return a < b ? -1 : 1
}

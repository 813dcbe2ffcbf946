// The server-side assignors for consumer groups (KIP-848): `range` and `uniform`.

import { unreachable } from '../../../../kafka/base/assert.ts'
import type { TargetAssignment } from '../common/members.ts'

export interface AssignableTopic {
  readonly topicId: string
  readonly partitionCount: number
}

export interface AssignableMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** Topic ids. */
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
      return new UniformAssignor(members, topics).assign()
    case 'range':
      return assignRanges(members, topics)
    default:
      return unreachable(name)
  }
}

/** The partitions assigned so far, by member id and then by topic id. */
type Assignments = Map<string, Map<string, Set<number>>>

const createEmptyAssignments = (members: readonly AssignableMember[]): Assignments =>
  new Map(members.map(({ memberId }) => [memberId, new Map<string, Set<number>>()]))

function addPartition(assignments: Assignments, memberId: string, topicId: string, partition: number): void {
  const topics = assignments.get(memberId)
  const partitions = topics?.get(topicId)
  if (partitions === undefined) topics?.set(topicId, new Set([partition]))
  else partitions.add(partition)
}

/**
 * Gives each subscriber of a topic a contiguous range of its partitions. Members are taken in the same order for all topics, so that
 * co-partitioned topics end up on the same members.
 */
function assignRanges(
  members: readonly AssignableMember[],
  topics: ReadonlyMap<string, AssignableTopic>,
): Map<string, TargetAssignment> {
  const assignments = createEmptyAssignments(members)
  const ordered = members.toSorted((a, b) => compare(a.instanceId ?? a.memberId, b.instanceId ?? b.memberId))
  for (const { partitionCount, topicId } of topics.values()) {
    const subscribers = ordered.filter(member => member.topics.has(topicId))
    if (subscribers.length === 0) continue
    const partitionsPerMember = Math.floor(partitionCount / subscribers.length)
    const membersWithExtraPartition = partitionCount % subscribers.length
    let partition = 0
    for (const [index, { memberId }] of subscribers.entries()) {
      const count = partitionsPerMember + (index < membersWithExtraPartition ? 1 : 0)
      for (let i = 0; i < count; i++) addPartition(assignments, memberId, topicId, partition++)
    }
  }
  return assignments
}

function compare(a: string, b: string): number {
  if (a === b) return 0
  return a < b ? -1 : 1
}

/** A partition that is to move from one member to another. */
interface Transfer {
  readonly donorId: string
  readonly recipientId: string
  readonly topicId: string
  readonly partition: number
}

/** Gives members equal numbers of partitions (plus or minus one) wherever their subscriptions allow it, and moves as few as possible. */
class UniformAssignor {
  readonly #members: readonly AssignableMember[]
  readonly #topics: ReadonlyMap<string, AssignableTopic>
  readonly #assignments: Assignments
  /** The number of partitions of each member. */
  readonly #loads = new Map<string, number>()
  /** The partitions that some member has, by topic id. */
  readonly #takenPartitions: ReadonlyMap<string, Set<number>>

  constructor(members: readonly AssignableMember[], topics: ReadonlyMap<string, AssignableTopic>) {
    this.#members = members
    this.#topics = topics
    this.#assignments = createEmptyAssignments(members)
    this.#takenPartitions = new Map([...topics.keys()].map(topicId => [topicId, new Set<number>()]))
  }

  assign(): Map<string, TargetAssignment> {
    for (const member of this.#members) this.#keepPreviousPartitions(member)
    this.#assignFreePartitions()
    this.#balance()
    return removeEmptyTopics(this.#assignments)
  }

  #keepPreviousPartitions(member: AssignableMember): void {
    for (const [topicId, partitions] of member.previousTarget) {
      const topic = this.#topics.get(topicId)
      if (topic === undefined || !member.topics.has(topicId)) continue
      for (const partition of partitions) {
        if (this.#isFree(topicId, partition) && partition < topic.partitionCount) this.#add(member.memberId, topicId, partition)
      }
    }
  }

  /** Gives each free partition to the subscriber with the fewest. Topics with few subscribers go first: they leave less choice. */
  #assignFreePartitions(): void {
    const topicsByFewestSubscribers = [...this.#topics.values()]
      .map(topic => ({ topic, subscribers: this.#members.filter(member => member.topics.has(topic.topicId)) }))
      .filter(({ subscribers }) => subscribers.length > 0)
      .toSorted((a, b) => a.subscribers.length - b.subscribers.length)
    for (const { topic, subscribers } of topicsByFewestSubscribers) {
      const leastLoaded = createLeastLoadedQueue(subscribers, this.#loads)
      for (let partition = 0; partition < topic.partitionCount; partition++) {
        if (this.#isFree(topic.topicId, partition)) this.#add(leastLoaded.next(), topic.topicId, partition)
      }
    }
  }

  /** Moves one partition at a time until no move improves the balance. The number of partitions limits the number of moves. */
  #balance(): void {
    const partitionCount = [...this.#topics.values()].reduce((sum, topic) => sum + topic.partitionCount, 0)
    for (let moves = 0; moves < partitionCount; moves++) {
      const transfer = this.#findNextTransfer()
      if (transfer === undefined) return
      const { donorId, recipientId, topicId, partition } = transfer
      this.#assignments.get(donorId)?.get(topicId)?.delete(partition)
      this.#loads.set(donorId, this.#getLoad(donorId) - 1)
      this.#add(recipientId, topicId, partition)
    }
  }

  /** Prefers the donor with the most partitions and the recipient with the fewest. A move helps only if they differ by at least two. */
  #findNextTransfer(): Transfer | undefined {
    const mostLoadedFirst = this.#members.toSorted((a, b) => this.#getLoad(b.memberId) - this.#getLoad(a.memberId))
    const leastLoadedFirst = mostLoadedFirst.toReversed()
    for (const { memberId: donorId } of mostLoadedFirst) {
      for (const { memberId: recipientId, topics: recipientTopics } of leastLoadedFirst) {
        if (this.#getLoad(donorId) - this.#getLoad(recipientId) < 2) break
        for (const [topicId, partitions] of this.#assignments.get(donorId) ?? []) {
          const partition = [...partitions].at(-1)
          if (partition !== undefined && recipientTopics.has(topicId)) return { donorId, recipientId, topicId, partition }
        }
      }
    }
    return undefined
  }

  #add(memberId: string, topicId: string, partition: number): void {
    addPartition(this.#assignments, memberId, topicId, partition)
    this.#loads.set(memberId, this.#getLoad(memberId) + 1)
    this.#takenPartitions.get(topicId)?.add(partition)
  }

  #isFree(topicId: string, partition: number): boolean {
    return this.#takenPartitions.get(topicId)?.has(partition) !== true
  }

  #getLoad(memberId: string): number {
    return this.#loads.get(memberId) ?? 0
  }
}

/**
 * Each call of `next` returns the id of the member with the fewest partitions, and counts one more partition for it. Members are kept
 * in buckets by their number of partitions, so that no call has to sort them.
 */
function createLeastLoadedQueue(members: readonly AssignableMember[], loads: ReadonlyMap<string, number>): { next(): string } {
  const membersByLoad = new Map<number, string[]>()
  const addToBucket = (memberId: string, load: number): void => {
    const bucket = membersByLoad.get(load)
    if (bucket === undefined) membersByLoad.set(load, [memberId])
    else bucket.push(memberId)
  }
  for (const { memberId } of members) addToBucket(memberId, loads.get(memberId) ?? 0)
  let lowestLoad = Math.min(...membersByLoad.keys())
  return {
    next() {
      for (; ; lowestLoad++) {
        const memberId = membersByLoad.get(lowestLoad)?.shift()
        if (memberId === undefined) continue
        addToBucket(memberId, lowestLoad + 1)
        return memberId
      }
    },
  }
}

function removeEmptyTopics(assignments: Assignments): Map<string, TargetAssignment> {
  for (const topics of assignments.values()) {
    for (const [topicId, partitions] of topics) if (partitions.size === 0) topics.delete(topicId)
  }
  return assignments
}

// The `uniform` assignor for consumer groups (KIP-848). It gives members equal numbers of partitions (plus or minus one) wherever their
// subscriptions allow it, and moves as few partitions as possible. A member's *load* is its number of partitions. There are three steps:
// 1. Each member keeps those of its previous partitions that still exist, and whose topic it still subscribes to.
// 2. Each free partition goes to the subscriber with the lowest load.
// 3. Partitions move from members with a high load to members with a low load, until no move helps.

import type { TargetAssignment } from '../common/members.ts'

interface Member {
  readonly memberId: string
  /** The ids of the subscribed topics. */
  readonly topics: ReadonlySet<string>
  /** The partitions of the previous assignment, by topic id. */
  readonly previousTarget: TargetAssignment
}

interface Topic {
  readonly topicId: string
  readonly partitionCount: number
}

/** A partition that is to move from one member to another. */
interface Transfer {
  readonly donorId: string
  readonly recipientId: string
  readonly topicId: string
  readonly partition: number
}

/** `topics` is keyed by topic id. Returns the partitions of each member, by member id. */
export function assignUniformly(members: readonly Member[], topics: ReadonlyMap<string, Topic>): Map<string, TargetAssignment> {
  return new UniformAssignor(members, topics).assign()
}

class UniformAssignor {
  readonly #members: readonly Member[]
  readonly #topics: ReadonlyMap<string, Topic>
  /** The partitions assigned so far, by member id and then by topic id. */
  readonly #assignments: Map<string, Map<string, Set<number>>>
  /** By member id. */
  readonly #loads = new Map<string, number>()
  /** The partitions that some member has, by topic id. */
  readonly #takenPartitions: ReadonlyMap<string, Set<number>>

  constructor(members: readonly Member[], topics: ReadonlyMap<string, Topic>) {
    this.#members = members
    this.#topics = topics
    this.#assignments = new Map(members.map(({ memberId }) => [memberId, new Map<string, Set<number>>()]))
    this.#takenPartitions = new Map([...topics.keys()].map(topicId => [topicId, new Set<number>()]))
  }

  assign(): Map<string, TargetAssignment> {
    for (const member of this.#members) this.#keepPreviousPartitions(member)
    this.#assignFreePartitions()
    this.#balance()
    this.#removeEmptyTopics()
    return this.#assignments
  }

  #keepPreviousPartitions(member: Member): void {
    for (const [topicId, partitions] of member.previousTarget) {
      const topic = this.#topics.get(topicId)
      if (topic === undefined || !member.topics.has(topicId)) continue
      for (const partition of partitions) {
        if (this.#isFree(topicId, partition) && partition < topic.partitionCount) this.#add(member.memberId, topicId, partition)
      }
    }
  }

  /** Topics with few subscribers go first, because there is less choice for their partitions. */
  #assignFreePartitions(): void {
    const topicsByFewestSubscribers = [...this.#topics.values()]
      .map(topic => ({ topic, subscribers: this.#members.filter(member => member.topics.has(topic.topicId)) }))
      .filter(({ subscribers }) => subscribers.length > 0)
      .toSorted((a, b) => a.subscribers.length - b.subscribers.length)
    for (const { topic, subscribers } of topicsByFewestSubscribers) {
      const leastLoaded = new LeastLoadedQueue(subscribers, this.#loads)
      for (let partition = 0; partition < topic.partitionCount; partition++) {
        if (this.#isFree(topic.topicId, partition)) this.#add(leastLoaded.takeNext(), topic.topicId, partition)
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

  /** Prefers the donor with the highest load, and then the recipient with the lowest. */
  #findNextTransfer(): Transfer | undefined {
    const mostLoadedFirst = this.#members.toSorted((a, b) => this.#getLoad(b.memberId) - this.#getLoad(a.memberId))
    const leastLoadedFirst = mostLoadedFirst.toReversed()
    for (const donor of mostLoadedFirst) {
      const transfer = this.#findTransferFrom(donor.memberId, leastLoadedFirst)
      if (transfer !== undefined) return transfer
    }
    return undefined
  }

  #findTransferFrom(donorId: string, leastLoadedFirst: readonly Member[]): Transfer | undefined {
    for (const recipient of leastLoadedFirst) {
      // A move helps only if the loads differ by at least two. If it does not help this recipient, it helps none of the later ones.
      if (this.#getLoad(donorId) - this.#getLoad(recipient.memberId) < 2) return undefined
      const transfer = this.#findTransferBetween(donorId, recipient)
      if (transfer !== undefined) return transfer
    }
    return undefined
  }

  /** Picks a partition of the donor whose topic the recipient subscribes to. */
  #findTransferBetween(donorId: string, recipient: Member): Transfer | undefined {
    for (const [topicId, partitions] of this.#assignments.get(donorId) ?? []) {
      const partition = [...partitions].at(-1)
      if (partition !== undefined && recipient.topics.has(topicId))
        return { donorId, recipientId: recipient.memberId, topicId, partition }
    }
    return undefined
  }

  /** A donor may have given away all of its partitions of a topic. */
  #removeEmptyTopics(): void {
    for (const topics of this.#assignments.values()) {
      for (const [topicId, partitions] of topics) if (partitions.size === 0) topics.delete(topicId)
    }
  }

  #add(memberId: string, topicId: string, partition: number): void {
    const topics = this.#assignments.get(memberId)
    const partitions = topics?.get(topicId) ?? new Set<number>()
    topics?.set(topicId, partitions.add(partition))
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

/** A priority queue of at least one member. It keeps the members in buckets by their load, so that it never has to sort them. */
class LeastLoadedQueue {
  readonly #memberIdsByLoad = new Map<number, string[]>()
  #lowestLoad: number

  constructor(members: readonly Member[], loads: ReadonlyMap<string, number>) {
    for (const { memberId } of members) this.#addToBucket(memberId, loads.get(memberId) ?? 0)
    this.#lowestLoad = Math.min(...this.#memberIdsByLoad.keys())
  }

  /** Returns the id of the member with the lowest load, and queues that member again with one more partition. */
  takeNext(): string {
    let memberId = this.#memberIdsByLoad.get(this.#lowestLoad)?.shift()
    while (memberId === undefined) {
      this.#lowestLoad++
      memberId = this.#memberIdsByLoad.get(this.#lowestLoad)?.shift()
    }
    this.#addToBucket(memberId, this.#lowestLoad + 1)
    return memberId
  }

  #addToBucket(memberId: string, load: number): void {
    const bucket = this.#memberIdsByLoad.get(load)
    if (bucket === undefined) this.#memberIdsByLoad.set(load, [memberId])
    else bucket.push(memberId)
  }
}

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
  /** Its current target assignment, so that as few partitions as possible move. */
  readonly present: TargetAssignment
}

export type ServerAssignorName = 'uniform' | 'range'
export const assignorNames: readonly ServerAssignorName[] = ['uniform', 'range']

/** CG-04: assigns every partition of every subscribed topic to exactly one subscriber. */
export function assign(
  name: ServerAssignorName,
  members: readonly AssignableMember[],
  topics: ReadonlyMap<string, AssignableTopic>,
): Map<string, TargetAssignment> {
  switch (name) {
    case 'uniform':
      return uniform(members, topics)
    case 'range':
      return range(members, topics)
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
 * For each topic a contiguous range per subscriber, in the same order for all topics, so that partitions with equal numbers stay
 * together.
 */
function range(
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

/**
 * Members get equal numbers of partitions (plus or minus one) wherever subscriptions allow it, and keep as many as possible.
 * First everyone keeps the partitions that are still theirs. Free partitions go to the member with the fewest. Then partitions
 * move from the member with the most to one with at least two fewer, until there is none.
 */
function uniform(
  members: readonly AssignableMember[],
  topics: ReadonlyMap<string, AssignableTopic>,
): Map<string, TargetAssignment> {
  const assignments = createEmptyAssignments(members)
  /** The number of partitions of each member. */
  const load = new Map(members.map(({ memberId }) => [memberId, 0]))
  const ownersByTopic = new Map<string, Map<number, string>>()
  const assignTo = (memberId: string, topicId: string, partition: number): void => {
    addPartition(assignments, memberId, topicId, partition)
    load.set(memberId, (load.get(memberId) ?? 0) + 1)
    ownersByTopic.get(topicId)?.set(partition, memberId)
  }
  const unassign = (memberId: string, topicId: string, partition: number): void => {
    assignments.get(memberId)?.get(topicId)?.delete(partition)
    load.set(memberId, (load.get(memberId) ?? 0) - 1)
  }
  for (const topicId of topics.keys()) ownersByTopic.set(topicId, new Map())
  for (const member of members) keepCurrentPartitions(member, topics, ownersByTopic, assignTo)

  const subscribers = new Map([...topics.keys()].map(topicId => [topicId, members.filter(member => member.topics.has(topicId))]))
  // Topics with few subscribers leave the least choice, so they come first.
  const topicsByFewestSubscribers = [...topics.values()].toSorted(
    (a, b) => (subscribers.get(a.topicId)?.length ?? 0) - (subscribers.get(b.topicId)?.length ?? 0),
  )
  for (const { partitionCount, topicId } of topicsByFewestSubscribers) {
    const candidates = subscribers.get(topicId) ?? []
    if (candidates.length === 0) continue
    const queue = createLeastLoadedQueue(candidates, load)
    for (let partition = 0; partition < partitionCount; partition++) {
      if (ownersByTopic.get(topicId)?.has(partition) !== true) assignTo(queue.next(), topicId, partition)
    }
  }
  balance(members, { assignments, load, topics }, (from, to, topicId, partition) => {
    unassign(from, topicId, partition)
    assignTo(to, topicId, partition)
  })
  return removeEmptyTopics(assignments)
}

function keepCurrentPartitions(
  member: AssignableMember,
  topics: ReadonlyMap<string, AssignableTopic>,
  ownersByTopic: ReadonlyMap<string, ReadonlyMap<number, string>>,
  assignTo: (memberId: string, topicId: string, partition: number) => void,
): void {
  for (const [topicId, partitions] of member.present) {
    const topic = topics.get(topicId)
    if (topic === undefined || !member.topics.has(topicId)) continue
    for (const partition of partitions) {
      const isFree = ownersByTopic.get(topicId)?.has(partition) !== true
      if (isFree && partition < topic.partitionCount) assignTo(member.memberId, topicId, partition)
    }
  }
}

/**
 * Repeatedly returns the subscriber of a topic with the fewest partitions. Members are kept in buckets by load, so that each step
 * is cheap.
 */
function createLeastLoadedQueue(candidates: readonly AssignableMember[], load: ReadonlyMap<string, number>): { next(): string } {
  const buckets = new Map<number, string[]>()
  let lowest = Infinity
  for (const { memberId } of candidates) {
    const count = load.get(memberId) ?? 0
    lowest = Math.min(lowest, count)
    const bucket = buckets.get(count)
    if (bucket === undefined) buckets.set(count, [memberId])
    else bucket.push(memberId)
  }
  // Members are taken from the end of a bucket, so this preserves their order.
  for (const bucket of buckets.values()) bucket.reverse()
  return {
    next() {
      while ((buckets.get(lowest)?.length ?? 0) === 0) lowest++
      const memberId = buckets.get(lowest)?.pop() ?? ''
      const nextBucket = buckets.get(lowest + 1)
      if (nextBucket === undefined) buckets.set(lowest + 1, [memberId])
      else nextBucket.unshift(memberId)
      return memberId
    },
  }
}

/** Moves one partition at a time from the member with the most to the one with the fewest, so that none moves twice. */
function balance(
  members: readonly AssignableMember[],
  state: {
    readonly assignments: Assignments
    readonly load: Map<string, number>
    readonly topics: ReadonlyMap<string, AssignableTopic>
  },
  move: (from: string, to: string, topicId: string, partition: number) => void,
): void {
  const total = [...state.topics.values()].reduce((sum, topic) => sum + topic.partitionCount, 0)
  for (let moves = 0; moves < total; moves++) {
    const transfer = findNextTransfer(members, state.assignments, memberId => state.load.get(memberId) ?? 0)
    if (transfer === undefined) return
    move(...transfer)
  }
}

function findNextTransfer(
  members: readonly AssignableMember[],
  assignments: Assignments,
  getLoad: (memberId: string) => number,
): [from: string, to: string, topicId: string, partition: number] | undefined {
  const byLoad = members.toSorted((a, b) => getLoad(b.memberId) - getLoad(a.memberId))
  for (const donor of byLoad) {
    for (let at = byLoad.length - 1; at >= 0; at--) {
      const recipient = byLoad[at]
      if (recipient === undefined || getLoad(donor.memberId) - getLoad(recipient.memberId) < 2) break
      for (const [topicId, partitions] of assignments.get(donor.memberId) ?? []) {
        const partition = [...partitions].at(-1)
        if (partition !== undefined && recipient.topics.has(topicId))
          return [donor.memberId, recipient.memberId, topicId, partition]
      }
    }
  }
  return undefined
}

function removeEmptyTopics(assignments: Assignments): Map<string, TargetAssignment> {
  for (const topics of assignments.values()) {
    for (const [topicId, partitions] of topics) if (partitions.size === 0) topics.delete(topicId)
  }
  return assignments
}

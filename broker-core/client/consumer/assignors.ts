// The partition assignors of the classic group protocol: range, roundrobin, sticky and cooperative-sticky. The group's leader runs one of
// them during each rebalance.
import type { TopicPartition } from '../../kafka/model/ids.ts'

/** What a member of a classic group tells the others about itself. */
export interface MemberSubscription {
  readonly memberId: string
  /** Static members are sorted by this id, so that they keep their partitions across restarts. */
  readonly instanceId: string | null
  readonly topics: readonly string[]
  readonly owned: readonly TopicPartition[]
  /** The generation in which it owned these partitions; -1 if unknown. */
  readonly generation: number
}

export type Assignment = ReadonlyMap<string, readonly TopicPartition[]>

/**
 * How the leader of a classic group assigns the partitions. Deterministic: the same members and topics result in the same
 * assignment.
 */
export interface Assignor {
  readonly name: AssignorName
  /**
   * Members keep their partitions while they rejoin. Partitions that move are revoked first and assigned in a second rebalance
   * (KIP-429).
   */
  readonly isCooperative: boolean
  assign(members: readonly MemberSubscription[], partitionCounts: ReadonlyMap<string, number>): Assignment
}

export type AssignorName = 'range' | 'roundrobin' | 'sticky' | 'cooperative-sticky'

/** Static members come first, and both kinds are sorted by id, as in Java's assignors. */
function sortMembers(members: readonly MemberSubscription[]): readonly MemberSubscription[] {
  const staticMembers = members.filter(it => it.instanceId !== null)
  const dynamicMembers = members.filter(it => it.instanceId === null)
  return [...staticMembers.sort(compareIds), ...dynamicMembers.sort(compareIds)]
}

function compareIds(a: MemberSubscription, b: MemberSubscription): number {
  const idOfA = a.instanceId ?? a.memberId
  const idOfB = b.instanceId ?? b.memberId
  if (idOfA === idOfB) return 0
  return idOfA < idOfB ? -1 : 1
}

const range: Assignor = {
  name: 'range',
  isCooperative: false,
  assign(members, partitionCounts) {
    const assignment = emptyAssignment(members)
    const sortedMembers = sortMembers(members)
    for (const [topic, count] of partitionCounts) {
      const subscribed = sortedMembers.filter(it => it.topics.includes(topic))
      let nextPartition = 0
      subscribed.forEach((member, index) => {
        // If the partitions cannot be divided evenly, the first members get one more.
        const getsExtraPartition = index < count % subscribed.length
        const share = Math.floor(count / subscribed.length) + (getsExtraPartition ? 1 : 0)
        for (let i = 0; i < share; i++) assignment.get(member.memberId)?.push({ topic, partition: nextPartition++ })
      })
    }
    return assignment
  },
}

const roundrobin: Assignor = {
  name: 'roundrobin',
  isCooperative: false,
  assign(members, partitionCounts) {
    const assignment = emptyAssignment(members)
    const sortedMembers = sortMembers(members)
    let turn = 0
    const nextMember = () => sortedMembers[turn++ % sortedMembers.length] as MemberSubscription
    for (const topicPartition of allPartitions(partitionCounts)) {
      const isSubscribed = (member: MemberSubscription) => member.topics.includes(topicPartition.topic)
      if (!sortedMembers.some(isSubscribed)) continue
      let member = nextMember()
      while (!isSubscribed(member)) member = nextMember()
      assignment.get(member.memberId)?.push(topicPartition)
    }
    return assignment
  },
}

function emptyAssignment(members: readonly MemberSubscription[]): Map<string, TopicPartition[]> {
  return new Map(members.map(it => [it.memberId, []]))
}

function* allPartitions(partitionCounts: ReadonlyMap<string, number>): Generator<TopicPartition> {
  for (const topic of [...partitionCounts.keys()].sort()) {
    for (let partition = 0; partition < (partitionCounts.get(topic) ?? 0); partition++) yield { topic, partition }
  }
}

const toPartitionKey = ({ topic, partition }: TopicPartition): string => `${partition} ${topic}`

/**
 * Decides which member keeps a partition that it claims to own. The claim from the newest generation wins. If two members claim it in that
 * generation, neither keeps it. Returns the member id for each partition key.
 */
function resolveOwners(
  members: readonly MemberSubscription[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, string> {
  const claims = new Map<string, { readonly memberId: string; readonly generation: number }>()
  const contested = new Set<string>()
  for (const member of members) {
    for (const topicPartition of member.owned) {
      const { topic, partition } = topicPartition
      const exists = partition < (partitionCounts.get(topic) ?? 0)
      if (!exists || !member.topics.includes(topic)) continue
      const key = toPartitionKey(topicPartition)
      const rivalClaim = claims.get(key)
      if (rivalClaim !== undefined && rivalClaim.generation === member.generation) contested.add(key)
      if (rivalClaim === undefined || rivalClaim.generation < member.generation) {
        contested.delete(key)
        claims.set(key, member)
      }
    }
  }
  for (const key of contested) claims.delete(key)
  return new Map([...claims].map(([key, { memberId }]) => [key, memberId]))
}

/** Assigns the partitions as evenly as the subscriptions allow, and moves as few as possible for that. */
function assignSticky(
  members: readonly MemberSubscription[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, TopicPartition[]> {
  const assignment = emptyAssignment(members)
  const ownersByKey = resolveOwners(members, partitionCounts)
  const unowned: TopicPartition[] = []
  for (const topicPartition of allPartitions(partitionCounts)) {
    const owner = ownersByKey.get(toPartitionKey(topicPartition))
    if (owner === undefined) unowned.push(topicPartition)
    else assignment.get(owner)?.push(topicPartition)
  }
  const sortedMembers = sortMembers(members)
  for (const topicPartition of unowned) {
    const member = findLeastLoadedSubscriber(sortedMembers, assignment, topicPartition.topic)
    if (member !== undefined) assignment.get(member.memberId)?.push(topicPartition)
  }
  balance(sortedMembers, assignment)
  return assignment
}

function findLeastLoadedSubscriber(
  sortedMembers: readonly MemberSubscription[],
  assignment: ReadonlyMap<string, readonly TopicPartition[]>,
  topic: string,
): MemberSubscription | undefined {
  let best: MemberSubscription | undefined
  for (const member of sortedMembers) {
    if (!member.topics.includes(topic)) continue
    if (best === undefined || countAssigned(assignment, member) < countAssigned(assignment, best)) best = member
  }
  return best
}

const countAssigned = (assignment: ReadonlyMap<string, readonly TopicPartition[]>, member: MemberSubscription): number =>
  assignment.get(member.memberId)?.length ?? 0

/** Moves single partitions from members with more to members with at least two fewer, until there is no such pair. */
function balance(sortedMembers: readonly MemberSubscription[], assignment: Map<string, TopicPartition[]>): void {
  for (;;) {
    const move = findMove(sortedMembers, assignment)
    if (move === undefined) return
    const source = assignment.get(move.from) ?? []
    source.splice(source.indexOf(move.topicPartition), 1)
    assignment.get(move.to)?.push(move.topicPartition)
  }
}

/** Finds a partition to move, preferably from the most loaded member to the least loaded one. Undefined if the load is balanced. */
function findMove(sortedMembers: readonly MemberSubscription[], assignment: Assignment) {
  const mostLoadedFirst = [...sortedMembers].sort((a, b) => countAssigned(assignment, b) - countAssigned(assignment, a))
  const leastLoadedFirst = [...mostLoadedFirst].reverse()
  for (const from of mostLoadedFirst) {
    for (const to of leastLoadedFirst) {
      if (countAssigned(assignment, from) - countAssigned(assignment, to) < 2) break
      const topicPartition = assignment.get(from.memberId)?.findLast(it => to.topics.includes(it.topic))
      if (topicPartition !== undefined) return { from: from.memberId, to: to.memberId, topicPartition }
    }
  }
  return undefined
}

const sticky: Assignor = { name: 'sticky', isCooperative: false, assign: assignSticky }

const cooperativeSticky: Assignor = {
  name: 'cooperative-sticky',
  isCooperative: true,
  assign(members, partitionCounts) {
    const assignment = assignSticky(members, partitionCounts)
    const owners = new Map(
      members.flatMap(member => member.owned.map(topicPartition => [toPartitionKey(topicPartition), member.memberId] as const)),
    )
    for (const [memberId, partitions] of assignment) {
      // Partitions that another member still owns are assigned in the next rebalance, after it has given them up.
      const assignable = partitions.filter(topicPartition => {
        const owner = owners.get(toPartitionKey(topicPartition))
        return owner === undefined || owner === memberId
      })
      assignment.set(memberId, assignable)
    }
    return assignment
  },
}

export const assignors: Readonly<Record<AssignorName, Assignor>> = {
  range,
  roundrobin,
  sticky,
  'cooperative-sticky': cooperativeSticky,
}

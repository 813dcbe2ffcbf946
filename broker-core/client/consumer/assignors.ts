// The partition assignors of the classic group protocol: range, roundrobin, sticky and cooperative-sticky. The group's leader runs one of
// them during each rebalance.
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { fillStickyAssignment, withholdMovingPartitions } from './sticky-assignment.ts'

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

/** The partitions by member id. */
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

function emptyAssignment(members: readonly MemberSubscription[]): Map<string, TopicPartition[]> {
  return new Map(members.map(it => [it.memberId, []]))
}

function* allPartitions(partitionCounts: ReadonlyMap<string, number>): Generator<TopicPartition> {
  for (const topic of [...partitionCounts.keys()].sort()) {
    for (let partition = 0; partition < (partitionCounts.get(topic) ?? 0); partition++) yield { topic, partition }
  }
}

/** Gives each subscriber a consecutive range of every topic's partitions. With 5 partitions, two members get 0 to 2, and 3 and 4. */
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

/** Deals out the partitions of all topics to the members in turn. A member is skipped if it does not subscribe to the topic. */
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

/** Assigns the partitions as evenly as the subscriptions allow, and moves as few as possible for that. */
function assignSticky(
  members: readonly MemberSubscription[],
  partitionCounts: ReadonlyMap<string, number>,
): Map<string, TopicPartition[]> {
  const assignment = emptyAssignment(members)
  fillStickyAssignment(assignment, sortMembers(members), allPartitions(partitionCounts))
  return assignment
}

const sticky: Assignor = { name: 'sticky', isCooperative: false, assign: assignSticky }

const cooperativeSticky: Assignor = {
  name: 'cooperative-sticky',
  isCooperative: true,
  assign(members, partitionCounts) {
    const assignment = assignSticky(members, partitionCounts)
    // Partitions that another member still owns are assigned in the next rebalance, after it has given them up.
    withholdMovingPartitions(assignment, members)
    return assignment
  },
}

export const assignors: Readonly<Record<AssignorName, Assignor>> = {
  range,
  roundrobin,
  sticky,
  'cooperative-sticky': cooperativeSticky,
}

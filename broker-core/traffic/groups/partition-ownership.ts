// Follows which partitions a group member has owned, and when, from the assignments that it receives. Example: a member is assigned
// orders-0 and orders-1 at 10:00, and only orders-0 at 10:05. It still owns orders-0 since 10:00, and orders-1 was revoked at 10:05.
import { partitionName, type TopicPartition } from '../../kafka/model/ids.ts'
import type { TopicNames } from '../exchange.ts'
import type { AssignedTopic } from './heartbeats.ts'

/** In a streams group, `changelogs` lists the changelog topics of the task that reads this partition. */
type AssignedPartition = TopicPartition & Pick<AssignedTopic, 'changelogs'>

export interface OwnedPartition extends AssignedPartition {
  readonly sinceMs: number
}

export interface RevokedPartition extends OwnedPartition {
  readonly untilMs: number
  readonly isRevoked: true
}

interface MemberPartitions {
  readonly owned: readonly OwnedPartition[]
  /** The most recently revoked partitions, oldest first. */
  readonly revoked: readonly RevokedPartition[]
}

interface ChangedPartitions extends MemberPartitions {
  /** An upper bound for how many entries the two lists have gained, so that the caller can limit their memory. */
  readonly addedCount: number
}

const revokedMax = 64

/** Lists the partitions of an assignment. A topic whose name is unknown is listed under its id. */
export function flattenAssignment(topics: readonly AssignedTopic[], topicNames: TopicNames): AssignedPartition[] {
  return topics.flatMap(({ topic: name, topicId = '', partitions, changelogs }) => {
    const topic = name ?? topicNames(topicId) ?? topicId
    return partitions.map(partition => ({ topic, partition, ...(changelogs && { changelogs }) }))
  })
}

/** Returns the member's partitions after it has received a new assignment. */
export function changeOwnership(
  before: MemberPartitions,
  assignment: readonly AssignedPartition[],
  nowMs: number,
): ChangedPartitions {
  const ownedSinceMs = new Map(before.owned.map(it => [toName(it), it.sinceMs]))
  const assignedNames = new Set(assignment.map(toName))
  const newlyRevoked = before.owned
    .filter(it => !assignedNames.has(toName(it)))
    .map((it): RevokedPartition => ({ ...it, untilMs: nowMs, isRevoked: true }))
  return {
    owned: assignment.map(it => ({ ...it, sinceMs: ownedSinceMs.get(toName(it)) ?? nowMs })),
    revoked: [...before.revoked, ...newlyRevoked].slice(-revokedMax),
    addedCount: Math.max(0, assignment.length - ownedSinceMs.size) + newlyRevoked.length,
  }
}

const toName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

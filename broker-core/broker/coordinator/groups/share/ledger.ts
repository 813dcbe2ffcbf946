// A share group needs a state in the share coordinator for each partition that it consumes. The group's ledger tracks which of these states
// are being initialized, are initialized, or are being deleted, like Kafka's ShareGroupStatePartitionMetadata record. A ledger is
// immutable: the `with…` functions return a changed copy, or the same ledger if nothing changes.
import type { CoordinatorTopic } from '../../ports.ts'
import type { GroupContext } from '../common/context.ts'
import type { TargetAssignment } from '../common/members.ts'
import type { NamedPartition } from './commands.ts'
import type { NamedPartitions, ShareGroup, StateLedger } from './share-group.ts'

type TopicMetadata = GroupContext['metadata']

const contains = (topics: NamedPartitions, { topicId, partition }: NamedPartition): boolean =>
  topics.get(topicId)?.partitions.has(partition) === true

export const partitionsOfTopic = ({ topicId, name, partitionCount }: CoordinatorTopic): NamedPartition[] =>
  Array.from({ length: partitionCount }, (_, partition) => ({ topicId, name, partition }))

/** Flattens the map into a list of partitions, leaving out the topics that were deleted. */
export const existingPartitions = (topics: NamedPartitions, metadata: TopicMetadata): NamedPartition[] =>
  [...topics]
    .filter(([topicId]) => metadata.topicById(topicId) !== undefined)
    .flatMap(([topicId, { name, partitions }]) => [...partitions].map(partition => ({ topicId, name, partition })))

function findSubscribedTopics(group: ShareGroup, metadata: TopicMetadata): CoordinatorTopic[] {
  const names = new Set([...group.members.values()].flatMap(member => member.subscribedTopics))
  return [...names].toSorted().flatMap(name => metadata.topic(name) ?? [])
}

/** SH-10: the partitions of subscribed topics that have a state. */
export function assignablePartitions(group: ShareGroup, metadata: TopicMetadata): TargetAssignment {
  const assignable = new Map<string, ReadonlySet<number>>()
  for (const { topicId } of findSubscribedTopics(group, metadata)) {
    const partitions = group.ledger.initialized.get(topicId)?.partitions
    if (partitions !== undefined) assignable.set(topicId, partitions)
  }
  return assignable
}

/** The partitions of subscribed topics that have no state yet. */
export function uninitializedPartitions(group: ShareGroup, metadata: TopicMetadata): NamedPartition[] {
  const { initialized } = group.ledger
  return findSubscribedTopics(group, metadata)
    .filter(({ topicId, partitionCount }) => initialized.get(topicId)?.partitions.size !== partitionCount)
    .flatMap(partitionsOfTopic)
    .filter(partition => !contains(initialized, partition))
}

/** Whether the share coordinators still have to do something for the group. */
export const hasPendingStateWork = (group: ShareGroup, metadata: TopicMetadata): boolean =>
  group.ledger.deleting.size > 0 ||
  existingPartitions(group.ledger.initializing, metadata).length > 0 ||
  uninitializedPartitions(group, metadata).length > 0

/**
 * Marks the partitions as initializing, except those that are already initialized. If such a partition were marked and the change were
 * interrupted, it would be initialized again and lose its offset.
 */
export function withInitializing(ledger: StateLedger, partitions: readonly NamedPartition[]): StateLedger {
  const added = partitions.filter(it => !contains(ledger.initialized, it) && !contains(ledger.initializing, it))
  return added.length === 0 ? ledger : { ...ledger, initializing: editPartitions(ledger.initializing, added, 'add') }
}

export function withInitialized(ledger: StateLedger, partitions: readonly NamedPartition[]): StateLedger {
  const moved = partitions.filter(it => contains(ledger.initializing, it))
  if (moved.length === 0) return ledger
  const initializing = editPartitions(ledger.initializing, moved, 'delete')
  return { ...ledger, initializing, initialized: editPartitions(ledger.initialized, moved, 'add') }
}

export function withDeleting(ledger: StateLedger, topicIds: readonly string[]): StateLedger {
  const added = topicIds.flatMap(topicId => {
    const topic = ledger.initialized.get(topicId) ?? ledger.initializing.get(topicId)
    return topic === undefined ? [] : [[topicId, topic.name] as const]
  })
  if (added.length === 0) return ledger
  return { ...withoutTopics(ledger, topicId => topicIds.includes(topicId)), deleting: new Map([...ledger.deleting, ...added]) }
}

export const topicIdsIn = ({ initializing, initialized, deleting }: StateLedger): string[] => [
  ...new Set([...initializing.keys(), ...initialized.keys(), ...deleting.keys()]),
]

export function withoutTopics(ledger: StateLedger, shouldRemove: (topicId: string) => boolean): StateLedger {
  if (!topicIdsIn(ledger).some(shouldRemove)) return ledger
  const keepOthers = <Value>(topics: ReadonlyMap<string, Value>) =>
    new Map([...topics].filter(([topicId]) => !shouldRemove(topicId)))
  return {
    initializing: keepOthers(ledger.initializing),
    initialized: keepOthers(ledger.initialized),
    deleting: keepOthers(ledger.deleting),
  }
}

function editPartitions(topics: NamedPartitions, changes: readonly NamedPartition[], edit: 'add' | 'delete'): NamedPartitions {
  const next = new Map([...topics].map(([topicId, { name, partitions }]) => [topicId, { name, partitions: new Set(partitions) }]))
  for (const { topicId, name, partition } of changes) {
    const topic = next.get(topicId) ?? { name, partitions: new Set() }
    topic.partitions[edit](partition)
    if (topic.partitions.size > 0) next.set(topicId, topic)
    else next.delete(topicId)
  }
  return next
}

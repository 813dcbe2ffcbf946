// Works out which partitions the members of a streams group consume. The group assigns *tasks*: task 3 of a subtopology consumes
// partition 3 of each of its input topics. A subtopology has as many tasks as its largest input topic has partitions. With inputs of 6 and
// 3 partitions, task 5 therefore reads only the first topic. So partition counts are needed to leave out partitions that do not exist.

import type { TopicPartition } from '../../kafka/model/ids.ts'
import { listInputTopics } from '../../kafka/protocol/streams-group-parts.ts'
import type { ClusterMetadata } from '../metadata/cluster-metadata.ts'
import { findRestoringTasks, partitionsOfTasks, type DescribedStreamsGroup, type StreamsTasks } from './streams-group.ts'

interface MemberPartitions {
  readonly assignment: readonly TopicPartition[]
  /** The assignment that the member will have after the rebalance. */
  readonly targetAssignment: readonly TopicPartition[]
  /** The assigned partitions whose task is restoring its state. */
  readonly restoring: readonly TopicPartition[]
}

/** Returns the topics whose partition count is needed: the inputs of subtopologies that have more than one. */
export function listTopicsToCount(group: DescribedStreamsGroup): readonly string[] {
  if (group.members.length === 0) return []
  const inputsBySubtopology = (group.topology?.subtopologies ?? []).map(listInputTopics)
  return [...new Set(inputsBySubtopology.filter(inputs => inputs.length > 1).flat())]
}

/** Returns the partition counts by topic. Topics for which the metadata has no partitions are left out. */
export function readKnownPartitionCounts(topics: readonly string[], cluster: ClusterMetadata): ReadonlyMap<string, number> {
  const counts = new Map<string, number>()
  for (const topic of topics) {
    const count = cluster.topics.get(topic)?.partitions.length ?? 0
    if (count > 0) counts.set(topic, count)
  }
  return counts
}

/** If a topic is not in `partitionCounts`, all of its partitions are assumed to exist. */
export function findStreamsMemberPartitions(
  group: DescribedStreamsGroup,
  member: DescribedStreamsGroup['members'][number],
  partitionCounts: ReadonlyMap<string, number>,
): MemberPartitions {
  const listPartitions = (tasks: Pick<StreamsTasks, 'activeTasks'>): readonly TopicPartition[] =>
    partitionsOfTasks(group, tasks).filter(
      ({ topic, partition }) => partition < (partitionCounts.get(topic) ?? Number.POSITIVE_INFINITY),
    )
  return {
    assignment: listPartitions(member.assignment),
    targetAssignment: listPartitions(member.targetAssignment),
    restoring: listPartitions(findRestoringTasks(member)),
  }
}

import type { GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import { partitionName, type TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { ListedTopicPartitions } from './cluster-reader.ts'

export const listGroupTopics = ({ members }: GroupDetails): string[] => [
  ...new Set(members.flatMap(member => [...member.subscribedTopics, ...member.assignment.map(it => it.topic)])),
]

export const flattenPartitions = (topics: readonly ListedTopicPartitions[]): TopicPartition[] =>
  topics.flatMap(({ name, partitions }) => partitions.map(({ partition }) => ({ topic: name, partition })))

export const formatPartitionName = ({ topic, partition }: TopicPartition): string => partitionName(topic, partition)

/** Returns the names of the topics' partitions that no member of the group has. */
export function findUnassigned({ members }: GroupDetails, topics: readonly ListedTopicPartitions[]): string[] {
  const assigned = new Set(members.flatMap(it => it.assignment.map(formatPartitionName)))
  return flattenPartitions(topics)
    .map(formatPartitionName)
    .filter(name => !assigned.has(name))
}

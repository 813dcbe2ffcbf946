// Selects the findings to show in a record's history. A finding is one result of the diagnosis, such as "billing is stuck on orders-0".
// It lists the topics and groups that it concerns, and may also name single records, by partition and offset.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { Finding, PartitionPosition } from '../../contract/views/findings.ts'

export const isSamePartition = (one: TopicPartition, other: TopicPartition): boolean =>
  one.topic === other.topic && one.partition === other.partition

export const listNamedRecords = ({ about }: Finding): readonly PartitionPosition[] =>
  'records' in about ? (about.records ?? []) : []

export const namesRecord = (finding: Finding, record: PartitionPosition): boolean =>
  listNamedRecords(finding).some(it => isSamePartition(it, record) && it.offset === record.offset)

/** A finding that names groups but no topic, such as a rejected join, may concern any topic. */
const mayConcern = ({ topics, groups }: Finding, topic: string): boolean =>
  topics.length === 0 ? groups.length > 0 : topics.includes(topic)

/** Returns the findings that may concern this topic. Hints, the findings of the lowest level, are left out. */
export const selectTopicFindings = (findings: readonly Finding[], topic: string): Finding[] =>
  findings.filter(it => it.level !== 'hint' && mayConcern(it, topic))

/** Returns the findings about this group and topic, except those that name only records of other partitions. */
export function selectGroupFindings(findings: readonly Finding[], group: string, topicPartition: TopicPartition): Finding[] {
  return selectTopicFindings(findings, topicPartition.topic).filter(finding => {
    const records = listNamedRecords(finding)
    return finding.groups.includes(group) && (records.length === 0 || records.some(it => isSamePartition(it, topicPartition)))
  })
}

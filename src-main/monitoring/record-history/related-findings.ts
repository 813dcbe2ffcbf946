// Selects the findings of the doctor, the app's diagnosis of the cluster, that belong in a record's history.
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import type { Finding, PartitionPosition } from '../../contract/views/findings.ts'

export const isSamePartition = (one: TopicPartition, other: TopicPartition): boolean =>
  one.topic === other.topic && one.partition === other.partition

export const listNamedRecords = ({ about }: Finding): readonly PartitionPosition[] =>
  'records' in about ? (about.records ?? []) : []

export const namesRecord = (finding: Finding, at: PartitionPosition): boolean =>
  listNamedRecords(finding).some(it => isSamePartition(it, at) && it.offset === at.offset)

/** Hints are left out. A finding about groups that names no topic, such as a rejected join, may concern any topic. */
const mayConcern = ({ level, topics, groups }: Finding, topic: string): boolean =>
  level !== 'hint' && (topics.length === 0 ? groups.length > 0 : topics.includes(topic))

export const selectTopicFindings = (findings: readonly Finding[], topic: string): Finding[] =>
  findings.filter(it => mayConcern(it, topic))

/** Leaves out the findings about records in other partitions. */
export function selectGroupFindings(findings: readonly Finding[], group: string, at: TopicPartition): Finding[] {
  return selectTopicFindings(findings, at.topic).filter(finding => {
    const records = listNamedRecords(finding)
    return finding.groups.includes(group) && (records.length === 0 || records.some(it => isSamePartition(it, at)))
  })
}

import type { DirectoryEntry, LogDirectoryView } from '../../../../src-main/contract/views/directories.ts'
import { groupedBy } from '../../../common/grouped-by.ts'
import { texts } from './texts.ts'

export interface TopicDiskUsage {
  readonly topic: string
  readonly sizeBytes: number
  /** The size of the files that the brokers will remove soon: `.deleted`, `.cleaned` and `.swap`. */
  readonly leftoverBytes: number
  readonly segmentCount: number
  readonly replicaCount: number
  /** Sorted by partition number. */
  readonly partitions: readonly PartitionUsage[]
}

export interface PartitionUsage {
  readonly partition: number
  readonly sizeBytes: number
  readonly leftoverBytes: number
  readonly replicas: readonly DirectoryEntry[]
}

/** Sums the disk usage per topic, largest first. `entries` are the files and folders in the log directories; a replica is one folder. */
export function computeTopicUsage(entries: readonly DirectoryEntry[]): TopicDiskUsage[] {
  const byTopic = groupedBy(
    entries.filter(({ kind }) => kind === 'partition'),
    ({ topic }) => topic ?? '',
  )
  return [...byTopic].map(([topic, replicas]) => sumTopicUsage(topic, replicas)).sort((a, b) => b.sizeBytes - a.sizeBytes)
}

function sumTopicUsage(topic: string, replicas: readonly DirectoryEntry[]): TopicDiskUsage {
  const partitions = [...groupedBy(replicas, ({ partition }) => partition ?? 0)]
    .map(([partition, partitionReplicas]) => ({
      partition,
      sizeBytes: sumEntries(partitionReplicas, 'sizeBytes'),
      leftoverBytes: sumEntries(partitionReplicas, 'leftoverBytes'),
      replicas: partitionReplicas,
    }))
    .sort((a, b) => a.partition - b.partition)
  return {
    topic,
    partitions,
    replicaCount: replicas.length,
    sizeBytes: sumEntries(replicas, 'sizeBytes'),
    leftoverBytes: sumEntries(replicas, 'leftoverBytes'),
    segmentCount: sumEntries(replicas, 'segmentCount'),
  }
}

export const sumEntries = (entries: readonly DirectoryEntry[], name: 'sizeBytes' | 'leftoverBytes' | 'segmentCount'): number =>
  entries.reduce((sum, entry) => sum + entry[name], 0)

export interface ProblemRow {
  /** Set if the problem concerns a partition. */
  readonly topic: string | null
  readonly partition: number | null
  readonly name: string
  readonly problem: string
}

/** Lists the problems of the directories themselves, then those of their entries. */
export function buildProblemRows(directories: readonly LogDirectoryView[], entries: readonly DirectoryEntry[]): ProblemRow[] {
  return [
    ...directories.flatMap(({ path, problems }) =>
      problems.map(problem => ({ name: path, topic: null, partition: null, problem: texts.directoryProblems[problem] })),
    ),
    ...entries.flatMap(({ directory: directoryIndex, name, kind, problems, ...entry }) =>
      problems.map(problem => ({
        topic: kind === 'partition' ? entry.topic : null,
        partition: entry.partition,
        name: `${directories[directoryIndex]?.path ?? ''}/${name}`,
        problem: texts.entryProblems[problem],
      })),
    ),
  ]
}

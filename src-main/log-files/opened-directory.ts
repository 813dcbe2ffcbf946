// Lists the topics and partitions in a folder that the user has opened, without a running broker. The folder is a log directory, contains
// several of them, or is a single partition. Each log directory is a *root*. For a single partition, the root is its parent folder, and
// `only` is the partition's folder name.
import { join } from 'node:path'
import { zeroUuid } from '../../broker-core/kafka/base/bytes/uuid.ts'
import {
  parseMetaProperties,
  parsePartitionMetadata,
  partitionMetadataName,
} from '../../broker-core/broker/storage/directory/meta-properties.ts'
import { groupedBy } from '../../broker-core/kafka/base/grouped-by.ts'
import { parsePartitionDirectoryName } from '../../broker-core/kafka/model/file-names.ts'
import { LogDirectoryError, emptyReason, foldersIn, isPartition, namesIn, findLogRoots, readTextIfPresent } from './log-roots.ts'
import type { LogRoot } from './log-roots.ts'
import { fileSizeOf } from './batch-spans.ts'
import { partitionFiles, type PartitionFiles } from './partition-files.ts'
import { refuseNewerDirectory } from '../../broker-core/broker/metadata-log/stored-levels.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'

/** The address of the simulated broker that serves a log directory. It exists only inside this process. */
export const directoryEndpoint = { host: 'log-directory', port: 9092 } as const

/** The content of a log directory of Kafka or Brokerbench, or of a folder with several of them. Read-only. */
export interface OpenedDirectory {
  readonly path: string
  readonly clusterId: string | null
  readonly nodeId: number
  /** The partitions that are on disk now, in order. */
  topics(): readonly DirectoryTopic[]
  topic(name: string): DirectoryTopic | undefined
  partition(topic: string, partition: number): PartitionFiles | undefined
}

export interface DirectoryTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly { readonly partition: number; readonly files: PartitionFiles }[]
  /** By partition number. */
  readonly filesOf: ReadonlyMap<number, PartitionFiles>
}

/** Throws LogDirectoryError if the folder cannot be read or contains no partition. */
export function openDirectoryFiles(path: string): OpenedDirectory {
  const roots = findLogRoots(path)
  const meta = parseMetaProperties(readTextIfPresent(join(roots[0]?.path ?? path, 'meta.properties')) ?? '')
  const replicaCache = new Map<string, Replica>()
  const topics = cacheForAWhile(() => listTopics(roots, replicaCache), refreshAfterMs)
  if (topics().size === 0) throw new LogDirectoryError(emptyReason(path, roots))
  return {
    path,
    clusterId: meta.clusterId ?? null,
    nodeId: meta.nodeId ?? 0,
    topics: () => [...topics().values()],
    topic: name => topics().get(name),
    partition: (topic, partition) => topics().get(topic)?.filesOf.get(partition),
  }
}

/** How long the list of topics is cached. It rarely changes, especially if no broker is running. */
const refreshAfterMs = 2_000

/** Listing 20,000 partitions blocks the thread for seconds, so the list is cached for this multiple of the time it took. */
const cacheTimeFactor = 20

function cacheForAWhile<T>(load: () => T, minimumMs: number): () => T {
  let entry: { readonly value: T; readonly untilMs: number } | undefined
  return () => {
    const startMs = performance.now()
    if (entry !== undefined && startMs <= entry.untilMs) return entry.value
    const value = load()
    const endMs = performance.now()
    entry = { value, untilMs: endMs + Math.max(minimumMs, (endMs - startMs) * cacheTimeFactor) }
    return value
  }
}

interface Replica {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly files: PartitionFiles
}

/**
 * Lists the topics of all roots. If several have the same partition, the most recent replica is used. Updates `replicaCache`, which keeps
 * the replicas by path between calls, because there can be tens of thousands.
 */
function listTopics(roots: readonly LogRoot[], replicaCache: Map<string, Replica>): ReadonlyMap<string, DirectoryTopic> {
  // By folder name, such as `orders-0`.
  const replicas = new Map<string, Replica>()
  const existingDirectories = new Set<string>()
  for (const { path, only } of roots) {
    const getStartOffsets = cacheForAWhile(() => readStartOffsets(path), refreshAfterMs)
    for (const name of only === undefined ? foldersIn(path) : [only]) {
      const directory = join(path, name)
      const replica =
        replicaCache.get(directory) ?? readReplica(directory, name, { starts: getStartOffsets, isAlone: only !== undefined })
      if (replica === undefined) continue
      replicaCache.set(directory, replica)
      existingDirectories.add(directory)
      const other = replicas.get(name)
      if (other === undefined || isAhead(replica.files, other.files)) replicas.set(name, replica)
    }
  }
  for (const directory of replicaCache.keys()) if (!existingDirectories.has(directory)) replicaCache.delete(directory)
  return groupByTopic([...replicas.values()])
}

interface ReplicaContext {
  /** Returns the log start offsets of the root, by `topic partition`. */
  readonly starts: () => ReadonlyMap<string, number>
  /** Whether the user has opened only this partition's folder. Only then is a folder with a suffix such as `-delete` or `-stray` listed. */
  readonly isAlone: boolean
}

/** Returns undefined if the folder is not a partition. An unreadable partition is still listed. */
function readReplica(directory: string, name: string, { starts: getStartOffsets, isAlone }: ReplicaContext): Replica | undefined {
  const parsed = parsePartitionDirectoryName(name)
  if (parsed === undefined || (parsed.suffix !== undefined && !isAlone)) return undefined
  const isReadable = namesIn(directory) !== undefined
  if (isReadable && !isPartition(directory)) return undefined
  const { topic, partition } = parsed
  const topicId = parsePartitionMetadata(readTextIfPresent(join(directory, partitionMetadataName)) ?? '') ?? zeroUuid
  return { topic, partition, topicId, files: partitionFiles(directory, () => getStartOffsets().get(`${topic} ${partition}`)) }
}

function groupByTopic(replicas: readonly Replica[]): ReadonlyMap<string, DirectoryTopic> {
  const topics = groupedBy(replicas, it => it.topic)
  const sortedByName = [...topics].sort(([a], [b]) => (a < b ? -1 : 1))
  return new Map(sortedByName.map(([name, topicReplicas]) => [name, toDirectoryTopic(name, topicReplicas)]))
}

function toDirectoryTopic(name: string, replicas: Replica[]): DirectoryTopic {
  replicas.sort((a, b) => a.partition - b.partition)
  return {
    name,
    topicId: replicas[0]?.topicId ?? zeroUuid,
    partitions: replicas.map(({ partition, files }) => ({ partition, files })),
    filesOf: new Map(replicas.map(({ partition, files }) => [partition, files])),
  }
}

/** Compares end offsets first. Size alone would mislead, because a broker that was down has also missed retention and compaction. */
function isAhead(one: PartitionFiles, other: PartitionFiles): boolean {
  const offsetDifference = readEndOffset(one) - readEndOffset(other)
  if (offsetDifference !== 0) return offsetDifference > 0
  return measureLogBytes(one.directory) > measureLogBytes(other.directory)
}

/** Returns -1 if the files cannot be read. */
function readEndOffset(files: PartitionFiles): number {
  try {
    return files.endOffset()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return -1
  }
}

const measureLogBytes = (directory: string): number =>
  (namesIn(directory) ?? []).reduce((sum, name) => sum + (name.endsWith('.log') ? fileSizeOf(join(directory, name)) : 0), 0)

/** Reads `log-start-offset-checkpoint`. Records before these offsets are deleted, even if their segment still exists. */
function readStartOffsets(root: string): Map<string, number> {
  // After a line with the version and one with the count, each line is `topic partition offset`.
  const [, , ...lines] = (readTextIfPresent(join(root, 'log-start-offset-checkpoint')) ?? '').split('\n')
  const entries = lines.map(line => /^(\S+) (\d+) (\d+)$/.exec(line.trim())).filter(match => match !== null)
  return new Map(entries.map(([, topic, partition, offset]) => [`${topic} ${partition}`, Number(offset)]))
}

/** Throws NewerLevelError for log directories of a newer Kafka. The folder of a single partition can always be opened. */
export function rejectNewerLogDirectories(path: string): void {
  const env = nodeEnv({ logger: { write: () => undefined } })
  for (const root of findLogRoots(path)) if (root.only === undefined) refuseNewerDirectory(root.path, env)
}

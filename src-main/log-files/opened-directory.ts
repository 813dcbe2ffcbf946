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
  readonly filesOf: ReadonlyMap<number, PartitionFiles>
}

/** Throws LogDirectoryError if the folder cannot be read or contains no partition. */
export function openDirectoryFiles(path: string): OpenedDirectory {
  const roots = findLogRoots(path)
  const meta = parseMetaProperties(readTextIfPresent(join(roots[0]?.path ?? path, 'meta.properties')) ?? '')
  const known = new Map<string, Replica>()
  const topics = cached(() => topicsIn(roots, known), refreshAfterMs)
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
const pauseFactor = 20

function cached<T>(load: () => T, forMs: number): () => T {
  let cached: { readonly value: T; readonly untilMs: number } | undefined
  return () => {
    const startMs = performance.now()
    if (cached !== undefined && startMs <= cached.untilMs) return cached.value
    const value = load()
    const endMs = performance.now()
    cached = { value, untilMs: endMs + Math.max(forMs, (endMs - startMs) * pauseFactor) }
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
 * If several directories contain the same partition, the most recent replica is used. `known` caches replicas by directory, because there
 * can be tens of thousands.
 */
function topicsIn(roots: readonly LogRoot[], known: Map<string, Replica>): ReadonlyMap<string, DirectoryTopic> {
  const replicas = new Map<string, Replica>()
  const found = new Set<string>()
  for (const { path, only } of roots) {
    const starts = cached(() => startOffsets(path), refreshAfterMs)
    for (const name of only === undefined ? foldersIn(path) : [only]) {
      const directory = join(path, name)
      const replica = known.get(directory) ?? replicaIn(directory, name, { starts, isAlone: only !== undefined })
      if (replica === undefined) continue
      known.set(directory, replica)
      found.add(directory)
      const other = replicas.get(name)
      if (other === undefined || isAhead(replica.files, other.files)) replicas.set(name, replica)
    }
  }
  for (const directory of known.keys()) if (!found.has(directory)) known.delete(directory)
  return byTopic([...replicas.values()])
}

interface ReplicaContext {
  readonly starts: () => ReadonlyMap<string, number>
  /** Whether only this folder was opened. It can then also be a deleted, stray or moving replica. */
  readonly isAlone: boolean
}

/** Returns undefined if the folder is not a partition. An unreadable partition is still listed. */
function replicaIn(directory: string, name: string, { starts, isAlone }: ReplicaContext): Replica | undefined {
  const parsed = parsePartitionDirectoryName(name)
  if (parsed === undefined || (parsed.suffix !== undefined && !isAlone)) return undefined
  if (namesIn(directory) !== undefined && !isPartition(directory)) return undefined
  const { topic, partition } = parsed
  const topicId = parsePartitionMetadata(readTextIfPresent(join(directory, partitionMetadataName)) ?? '') ?? zeroUuid
  return { topic, partition, topicId, files: partitionFiles(directory, () => starts().get(`${topic} ${partition}`)) }
}

function byTopic(replicas: readonly Replica[]): ReadonlyMap<string, DirectoryTopic> {
  const topics = groupedBy(replicas, it => it.topic)
  return new Map([...topics].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, some]) => [name, topicOf(name, some)]))
}

function topicOf(name: string, replicas: Replica[]): DirectoryTopic {
  replicas.sort((a, b) => a.partition - b.partition)
  return {
    name,
    topicId: replicas[0]?.topicId ?? zeroUuid,
    partitions: replicas.map(({ partition, files }) => ({ partition, files })),
    filesOf: new Map(replicas.map(({ partition, files }) => [partition, files])),
  }
}

/** Compares end offsets first. Size alone would mislead, because a broker that was down has also missed retention and compaction. */
const isAhead = (one: PartitionFiles, other: PartitionFiles): boolean =>
  (endOf(one) - endOf(other) || bytesIn(one.directory) - bytesIn(other.directory)) > 0

function endOf(files: PartitionFiles): number {
  try {
    return files.endOffset()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === undefined) throw error
    return -1
  }
}

const bytesIn = (directory: string): number =>
  (namesIn(directory) ?? []).reduce((sum, name) => sum + (name.endsWith('.log') ? fileSizeOf(join(directory, name)) : 0), 0)

/** Reads `log-start-offset-checkpoint`. Records before these offsets are deleted, even if their segment still exists. */
function startOffsets(root: string): Map<string, number> {
  const [, , ...lines] = (readTextIfPresent(join(root, 'log-start-offset-checkpoint')) ?? '').split('\n')
  const entries = lines.map(line => /^(\S+) (\d+) (\d+)$/.exec(line.trim())).filter(match => match !== null)
  return new Map(entries.map(([, topic, partition, offset]) => [`${topic} ${partition}`, Number(offset)]))
}

/** Throws NewerLevelError for log directories of a newer Kafka. The folder of a single partition can always be opened. */
export function rejectNewerLogDirectories(path: string): void {
  const env = nodeEnv({ logger: { write: () => undefined } })
  for (const root of findLogRoots(path)) if (root.only === undefined) refuseNewerDirectory(root.path, env)
}

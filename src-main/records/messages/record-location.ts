import { basename, dirname, join } from 'node:path'
import { describeLogDirectories } from '../../../broker-core/client/admin/log-directories.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { PartitionMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import type { FilePosition, RecordCopy, RecordLocation } from '../../contract/views/storage.ts'
import type { BatchPosition, PartitionFiles } from '../../log-files/partition-files.ts'
import { notFound, reasonOf } from '../../base/failures.ts'
import type { RecordAddress } from '../reading/one-record.ts'
import type { DamagedRecords } from '../../contract/views/records.ts'

const responseTimeoutMs = 3_000

/** Returns the files of a replica, if they are on this machine. */
export type ReplicaFiles = (brokerId: number, topic: string, partition: number) => PartitionFiles | undefined

export interface LocationSources {
  /** Undefined when no files of this cluster are on this machine. */
  readonly files: ReplicaFiles | undefined
  readonly signal: AbortSignal
}

/** Locates a record in each replica. For a remote cluster, only the log directories that its brokers report are known. */
export async function locateRecord(
  client: KafkaClient,
  position: RecordAddress,
  sources: LocationSources,
): Promise<RecordLocation> {
  const { files, signal } = sources
  const topic = await client.topic(position.topic, { signal })
  const found = topic.partitions.find(it => it.partition === position.partition)
  if (found === undefined) throw notFound(`${position.topic} has no partition ${position.partition}`)
  const reported = files === undefined ? await reportedDirectories(client, position, signal) : noDirectories
  const copies = inOrder(found).map((brokerId): RecordCopy => {
    const isLeader = brokerId === found.leaderId
    const own = files?.(brokerId, position.topic, position.partition)
    if (files === undefined)
      return { brokerId, isLeader, directory: reported.byBroker.get(brokerId) ?? null, file: null, missing: null }
    return { brokerId, isLeader, ...localCopy(own, position.offset) }
  })
  return { partition: position.partition, offset: position.offset, copies, reason: files === undefined ? reported.reason : null }
}

const inOrder = ({ leaderId, replicas }: PartitionMetadata): number[] => [
  ...replicas.filter(id => id === leaderId),
  ...replicas.filter(id => id !== leaderId),
]

interface Directories {
  readonly byBroker: ReadonlyMap<number, string>
  readonly reason: string
}

const elsewhere = 'the log files are on the brokers’ machines, where Brokerbench cannot read them'
const noDirectories: Directories = { byBroker: new Map(), reason: elsewhere }

async function reportedDirectories(
  client: KafkaClient,
  { topic, partition }: RecordAddress,
  signal: AbortSignal,
): Promise<Directories> {
  try {
    const all = await describeLogDirectories(client, { topics: [topic], signal, timeoutMs: responseTimeoutMs })
    const holding = all.filter(({ replicas }) =>
      replicas.some(it => it.topic === topic && it.partition === partition && !it.isFuture),
    )
    return { byBroker: new Map(holding.map(({ brokerId, path }) => [brokerId, path])), reason: elsewhere }
  } catch (error) {
    return { byBroker: new Map(), reason: `${elsewhere}; the brokers did not report their directories: ${reasonOf(error)}` }
  }
}

function localCopy(files: PartitionFiles | undefined, offset: number): Pick<RecordCopy, 'directory' | 'file' | 'missing'> {
  if (files === undefined) return { directory: null, file: null, missing: 'the files of this replica are not on this computer' }
  const directory = dirname(files.directory)
  try {
    const found = files.locate(offset)
    const missing =
      found === undefined ? 'this replica does not have the record: it was deleted, or has not been replicated yet' : null
    return { directory, file: found === undefined ? null : filePosition(found), missing }
  } catch (error) {
    return { directory, file: null, missing: (error as Error).message }
  }
}

function filePosition({ segmentPath, isLastSegment, ...rest }: BatchPosition): FilePosition {
  const segment = join(basename(dirname(segmentPath)), basename(segmentPath))
  return { ...rest, segment, isActive: isLastSegment }
}

/** Finds the segment and position of a damaged record. Returns null if the files aren't on this machine. */
type DamagedFileLocator = (partition: number, offset: number) => DamagedRecords['file']

/** The number of damaged records per page that are looked up on disk. */
const lookedUpMax = 20

/** Looks in the leader's files, because that is where the records were fetched from. */
export function damagedFileLocator(client: KafkaClient, topic: string, files: ReplicaFiles | undefined): DamagedFileLocator {
  return (partition, offset) => {
    const leaderId = client.cluster().topics.get(topic)?.partitions[partition]?.leaderId ?? -1
    try {
      const found = files?.(leaderId, topic, partition)?.locate(offset)
      if (found === undefined) return null
      const { segmentPath, position } = found
      return { segment: join(basename(dirname(segmentPath)), basename(segmentPath)), position }
    } catch {
      // The file was deleted in the meantime. The row still describes the damage.
      return null
    }
  }
}

interface MaybeDamaged {
  readonly partition: number
  readonly offset: number
  readonly damage?: DamagedRecords
}

/** Adds the file and position to damaged rows or details. */
export function withDamagedFiles<T extends MaybeDamaged>(items: readonly T[], fileOf: DamagedFileLocator): readonly T[] {
  if (items.every(({ damage }) => damage === undefined)) return items
  let left = lookedUpMax
  return items.map(item =>
    item.damage === undefined || left-- <= 0
      ? item
      : { ...item, damage: { ...item.damage, file: fileOf(item.partition, item.offset) } },
  )
}

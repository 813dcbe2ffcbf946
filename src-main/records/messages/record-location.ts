// Finds where a record is stored on disk: its log directory, segment file and byte position in each replica.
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
  address: RecordAddress,
  sources: LocationSources,
): Promise<RecordLocation> {
  const { files, signal } = sources
  const topic = await client.topic(address.topic, { signal })
  const partitionMetadata = topic.partitions.find(it => it.partition === address.partition)
  if (partitionMetadata === undefined) throw notFound(`${address.topic} has no partition ${address.partition}`)
  const reported = files === undefined ? await fetchReportedDirectories(client, address, signal) : noDirectories
  const copies = listReplicasLeaderFirst(partitionMetadata).map((brokerId): RecordCopy => {
    const isLeader = brokerId === partitionMetadata.leaderId
    if (files === undefined)
      return { brokerId, isLeader, directory: reported.byBroker.get(brokerId) ?? null, file: null, missing: null }
    const replicaFiles = files(brokerId, address.topic, address.partition)
    return { brokerId, isLeader, ...locateInLocalFiles(replicaFiles, address.offset) }
  })
  return { partition: address.partition, offset: address.offset, copies, reason: files === undefined ? reported.reason : null }
}

const listReplicasLeaderFirst = ({ leaderId, replicas }: PartitionMetadata): number[] => [
  ...replicas.filter(id => id === leaderId),
  ...replicas.filter(id => id !== leaderId),
]

interface ReportedDirectories {
  readonly byBroker: ReadonlyMap<number, string>
  /** Tells the user why no file is shown. */
  readonly reason: string
}

const remoteFilesReason = 'the log files are on the brokers’ machines, where Brokerbench cannot read them'
const noDirectories: ReportedDirectories = { byBroker: new Map(), reason: remoteFilesReason }

async function fetchReportedDirectories(
  client: KafkaClient,
  { topic, partition }: RecordAddress,
  signal: AbortSignal,
): Promise<ReportedDirectories> {
  try {
    const logDirectories = await describeLogDirectories(client, { topics: [topic], signal, timeoutMs: responseTimeoutMs })
    const directoriesWithReplica = logDirectories.filter(({ replicas }) =>
      replicas.some(it => it.topic === topic && it.partition === partition && !it.isFuture),
    )
    return { byBroker: new Map(directoriesWithReplica.map(({ brokerId, path }) => [brokerId, path])), reason: remoteFilesReason }
  } catch (error) {
    return {
      byBroker: new Map(),
      reason: `${remoteFilesReason}; the brokers did not report their directories: ${reasonOf(error)}`,
    }
  }
}

/** If the record is not found, `missing` tells the user why. */
function locateInLocalFiles(
  files: PartitionFiles | undefined,
  offset: number,
): Pick<RecordCopy, 'directory' | 'file' | 'missing'> {
  if (files === undefined) return { directory: null, file: null, missing: 'the files of this replica are not on this computer' }
  const directory = dirname(files.directory)
  try {
    const batchPosition = files.locate(offset)
    const missing =
      batchPosition === undefined ? 'this replica does not have the record: it was deleted, or has not been replicated yet' : null
    return { directory, file: batchPosition === undefined ? null : toFilePosition(batchPosition), missing }
  } catch (error) {
    return { directory, file: null, missing: (error as Error).message }
  }
}

function toFilePosition({ segmentPath, isLastSegment, ...rest }: BatchPosition): FilePosition {
  const segment = join(basename(dirname(segmentPath)), basename(segmentPath))
  return { ...rest, segment, isActive: isLastSegment }
}

/** Finds the segment and position of a damaged record. Returns null if the files aren't on this machine. */
type DamagedFileLocator = (partition: number, offset: number) => DamagedRecords['file']

/** The number of damaged records per page that are looked up on disk. */
const diskLookupsMax = 20

/** Looks in the leader's files, because that is where the records were fetched from. */
export function damagedFileLocator(client: KafkaClient, topic: string, files: ReplicaFiles | undefined): DamagedFileLocator {
  return (partition, offset) => {
    const leaderId = client.cluster().topics.get(topic)?.partitions[partition]?.leaderId ?? -1
    try {
      const batchPosition = files?.(leaderId, topic, partition)?.locate(offset)
      if (batchPosition === undefined) return null
      const { segmentPath, position } = batchPosition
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

/** Adds the segment file and byte position to the damaged records among `items`, which are table rows or record details. */
export function withDamagedFiles<T extends MaybeDamaged>(items: readonly T[], locateDamage: DamagedFileLocator): readonly T[] {
  if (items.every(({ damage }) => damage === undefined)) return items
  let lookupsLeft = diskLookupsMax
  return items.map(item => {
    if (item.damage === undefined || lookupsLeft === 0) return item
    lookupsLeft -= 1
    return { ...item, damage: { ...item.damage, file: locateDamage(item.partition, item.offset) } }
  })
}

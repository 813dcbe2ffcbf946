// Repairs the directory of a local broker before it starts, if the user has deleted it or replaced it with an old copy.
// A broker cannot tell on its own whether its directory is outdated or has merely fallen behind, but this code sees the
// directories of all brokers, and takes the KRaft metadata log that is most up to date as the reference.
// Example: the user deletes `broker-2`. It is created again with its old directory id and a copy of the newest metadata log, and
// its replicas are marked as incomplete, so that their empty logs cannot replace the records on the other brokers.
import { randomBytes } from 'node:crypto'
import { isAtLeast } from '../../../broker-core/broker/consensus/quorum-state.ts'
import type { OffsetAndEpoch } from '../../../broker-core/broker/consensus/ports.ts'
import type { MetadataImage } from '../../../broker-core/broker/controller/image.ts'
import type { ReadingEnv } from '../../../broker-core/broker/metadata-log/stored-log.ts'
import { findStoredLogEnd } from '../../../broker-core/broker/metadata-log/stored-log-end.ts'
import { findLastUnfencedEpoch, readStoredMetadata } from '../../../broker-core/broker/metadata-log/stored-metadata.ts'
import { cleanShutdownName, metadataDirectoryName } from '../../../broker-core/broker/storage/directory/directory-opening.ts'
import { formatMetaProperties, parseCleanShutdown } from '../../../broker-core/broker/storage/directory/meta-properties.ts'
import { unknownEnd } from '../../../broker-core/broker/storage/recovery/missing-ranges.ts'
import { encodeLosses, missingRecordsName } from '../../../broker-core/broker/storage/recovery/missing-records.ts'
import { uuidFromRandom } from '../../../broker-core/kafka/base/bytes/uuid.ts'
import type { ReadableDisk } from '../../../broker-core/kafka/env/disk.ts'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { crc32c } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { readSettledView } from '../../../broker-core/kafka/env/postponed/settled-view.ts'
import { readWhole, replaceWhole } from '../../../broker-core/kafka/env/whole-file.ts'
import {
  parseCheckpointFileName,
  parsePartitionDirectoryName,
  parseSegmentFileName,
  partitionDirectoryName,
  suffixedDirectoryName,
} from '../../../broker-core/kafka/model/file-names.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'
import { wholeBatchesBytes } from '../../../broker-core/kafka/records/batch-iterator.ts'
import { removePathSync, renamePathSync } from '../../base/files/file-operations.ts'
import { FailureError } from '../../contract/failure.ts'
import { brokerDirectory, type ClusterShape, isVoter, membersOf } from '../cluster-shape.ts'

type Cluster = Pick<ClusterShape, 'clusterId' | 'dataDirectory' | 'ports' | 'added' | 'voterDirectoryIds'>

/** The directory of one broker, as it is found. */
interface BrokerFiles {
  readonly brokerId: number
  readonly path: string
  readonly disk: ReadableDisk
  /** The names of the files and folders in the directory. */
  readonly names: readonly string[]
  /** Undefined if the metadata log is missing or incomplete. */
  readonly logEnd: OffsetAndEpoch | undefined
  /** The broker epoch of its last run, if that ended with a clean shutdown. */
  readonly cleanShutdownEpoch: number | undefined
}

const env: ReadingEnv = { disk: nodeDisk, crc32c, compression: nodeCompression }

type BrokerWithLog = BrokerFiles & { readonly logEnd: OffsetAndEpoch }

/**
 * Prepares the directory of a broker that is about to start, so that starting it cannot destroy data that the other brokers have. Returns
 * a warning if something was missing. Throws FailureError if no broker has the cluster's metadata any more.
 */
export function repairBrokerDirectory(cluster: Cluster, brokerId: number): string | undefined {
  const brokers = membersOf(cluster).map(member => inspectDirectory(cluster, member.brokerId))
  const startingBroker = brokers.find(broker => broker.brokerId === brokerId)
  const newestBroker = findNewestLog(brokers)
  if (isMetadataLost(cluster, brokers, newestBroker)) throw createMetadataLostError(cluster)
  // With a static list of voters, the logs are empty until the cluster's first start.
  const isNewCluster = newestBroker?.logEnd.endOffset === 0 && !hasDynamicVoters(cluster)
  if (startingBroker === undefined || newestBroker === undefined || isNewCluster) return undefined
  return repairFromNewestLog(cluster, brokers, startingBroker, newestBroker)
}

/** Handles three cases: the directory is not formatted, it has no complete metadata log, or that log lags behind. Returns any warning. */
function repairFromNewestLog(
  cluster: Cluster,
  brokers: readonly BrokerFiles[],
  startingBroker: BrokerFiles,
  newestBroker: BrokerWithLog,
): string | undefined {
  const isFormatted = startingBroker.names.includes('meta.properties')
  // A broker that is not a voter may simply start with an empty directory.
  if (!isFormatted)
    return isVoter(cluster, startingBroker.brokerId) ? recreateVoter(cluster, startingBroker, newestBroker) : undefined
  if (startingBroker.logEnd === undefined) {
    copyMetadataLog(cluster, newestBroker, startingBroker)
    return `its metadata log was missing or incomplete, and was copied from broker ${newestBroker.brokerId}`
  }
  const isUpToDate = isAtLeast(startingBroker.logEnd, newestBroker.logEnd)
  if (isUpToDate) return undefined
  return repairLaggingBroker(cluster, brokers, { ...startingBroker, logEnd: startingBroker.logEnd }, newestBroker)
}

/**
 * A metadata log that lags behind the newest one is normal, and the broker catches up by itself. It is replaced only if the directory is
 * an old copy, or if the lagging voters could elect a leader without the newest records. Returns a warning for an old copy.
 */
function repairLaggingBroker(
  cluster: Cluster,
  brokers: readonly BrokerFiles[],
  laggingBroker: BrokerWithLog,
  newestBroker: BrokerWithLog,
): string | undefined {
  const lastBrokerEpoch = findLastUnfencedEpoch(newestBroker.path, laggingBroker.brokerId, env)
  if (isFromEarlierRun(laggingBroker, lastBrokerEpoch)) {
    const { image } = readStoredMetadata(newestBroker.path, env)
    markAsIncomplete(laggingBroker, listReplicas(image, laggingBroker.brokerId))
    copyMetadataLog(cluster, newestBroker, laggingBroker)
    return `${laggingBroker.path} is older than the broker’s last run, as if it had been restored from a backup`
  }
  if (areOutdatedVotersInMajority(cluster, brokers, newestBroker)) copyMetadataLog(cluster, newestBroker, laggingBroker)
  return undefined
}

function inspectDirectory({ dataDirectory }: Cluster, brokerId: number): BrokerFiles {
  const path = brokerDirectory(dataDirectory, brokerId)
  // A broker postpones renaming and deleting files that are locked. This view of the disk shows those changes as done.
  const disk = readSettledView(path, nodeDisk)
  const names = disk.exists(path) ? disk.list(path) : []
  const marker = names.includes(cleanShutdownName) ? readWhole(`${path}/${cleanShutdownName}`, disk) : undefined
  const cleanShutdownEpoch = marker && parseCleanShutdown(new TextDecoder().decode(marker))
  return { brokerId, path, disk, names, logEnd: findStoredLogEnd(`${path}/${metadataDirectoryName}`, disk), cleanShutdownEpoch }
}

/** Compares the logs by Raft's election rule, so the newest one has every committed record that any of them has. */
function findNewestLog(brokers: readonly BrokerFiles[]): BrokerWithLog | undefined {
  let newestBroker: BrokerWithLog | undefined
  for (const broker of brokers) {
    const { logEnd } = broker
    if (logEnd !== undefined && (newestBroker === undefined || !isAtLeast(newestBroker.logEnd, logEnd)))
      newestBroker = { ...broker, logEnd }
  }
  return newestBroker
}

/** Whether the directories show that the cluster once had metadata that none of the remaining logs contains. */
function isMetadataLost(cluster: Cluster, brokers: readonly BrokerFiles[], newestBroker: BrokerWithLog | undefined): boolean {
  // Dynamic voters get their first metadata when they are formatted, so one of them must have a log.
  if (newestBroker === undefined && hasDynamicVoters(cluster)) return true
  const endOffset = newestBroker?.logEnd.endOffset ?? 0
  // A broker epoch is the offset of the broker's registration record, so the log must reach beyond it.
  const lacksRegistration = brokers.some(
    ({ cleanShutdownEpoch }) => cleanShutdownEpoch !== undefined && cleanShutdownEpoch >= endOffset,
  )
  const hasPartitions = brokers.some(({ names }) => names.some(isLivePartition))
  return lacksRegistration || (endOffset === 0 && hasPartitions)
}

/** Whether the voters are stored in the metadata log (KIP-853), rather than configured statically. */
const hasDynamicVoters = ({ voterDirectoryIds = [] }: Cluster): boolean => voterDirectoryIds.length > 0

/** False for the metadata log, and for directories with a suffix such as `-delete`. */
function isLivePartition(name: string): boolean {
  const parsed = name === metadataDirectoryName ? undefined : parsePartitionDirectoryName(name)
  return parsed !== undefined && parsed.suffix === undefined
}

function createMetadataLostError({ dataDirectory }: Cluster): FailureError {
  const message =
    `no broker in ${dataDirectory} has a complete metadata log (${metadataDirectoryName}), which lists the cluster’s topics. ` +
    'Restore the directory from a backup, or start a new cluster with another --data directory. ' +
    `The records that are left can be read and exported with: brokerbench open ${dataDirectory}`
  return new FailureError({ code: 'REFUSED', message })
}

/**
 * Formats a voter's directory again with its former directory id, by which the quorum knows it. With a new id, it would be only
 * an observer, and two such losses would leave three voters without a majority. Returns a warning if it has changed anything.
 */
function recreateVoter(cluster: Cluster, startingBroker: BrokerFiles, newestBroker: BrokerWithLog): string | undefined {
  const { image, voters } = readStoredMetadata(newestBroker.path, env)
  const hasRegistered = image.brokers.has(startingBroker.brokerId)
  const directoryId = voters?.get(startingBroker.brokerId)?.directoryId
  const isNewToCluster = !hasRegistered && directoryId === undefined
  if (isNewToCluster) return undefined
  nodeDisk.makeDirectory(startingBroker.path, { isPrivate: true })
  const lostReplicas = listReplicas(image, startingBroker.brokerId).filter(
    ({ topic, partition }) => !startingBroker.names.includes(partitionDirectoryName(topic, partition)),
  )
  markAsIncomplete(startingBroker, lostReplicas)
  // meta.properties is written before the log is copied, so that a crash in between leaves a directory that a broker accepts.
  const identity = {
    clusterId: cluster.clusterId,
    nodeId: startingBroker.brokerId,
    directoryId: directoryId ?? uuidFromRandom(randomBytes(16)),
  }
  replaceWhole(startingBroker.path, 'meta.properties', [new TextEncoder().encode(formatMetaProperties(identity))], nodeDisk)
  if (startingBroker.brokerId !== newestBroker.brokerId) copyMetadataLog(cluster, newestBroker, startingBroker)
  return startingBroker.logEnd === undefined
    ? `${startingBroker.path} was missing or empty, and was created again with the metadata of broker ${newestBroker.brokerId}`
    : `${startingBroker.path}/meta.properties was missing, and was created again`
}

/** Whether the directory is a copy from before the broker's last run, which had the epoch `lastBrokerEpoch`. */
function isFromEarlierRun({ logEnd, cleanShutdownEpoch }: BrokerWithLog, lastBrokerEpoch: number): boolean {
  // The epoch is the offset of the broker's registration record, which the broker must have stored before it was unfenced.
  const lacksLastRegistration = logEnd.endOffset <= lastBrokerEpoch
  // If the directory has the clean-shutdown marker of that run, it is not an old copy. Its metadata log has only lost its end.
  const hasMarkerOfLastRun = cleanShutdownEpoch !== undefined && cleanShutdownEpoch >= lastBrokerEpoch
  return lacksLastRegistration && !hasMarkerOfLastRun
}

/** Whether the voters that lack the newest records could elect one of themselves. */
function areOutdatedVotersInMajority(cluster: Cluster, brokers: readonly BrokerFiles[], newestBroker: BrokerWithLog): boolean {
  const voters = brokers.filter(({ brokerId }) => isVoter(cluster, brokerId))
  const outdatedVoters = voters.filter(({ logEnd }) => logEnd === undefined || !isAtLeast(logEnd, newestBroker.logEnd))
  return outdatedVoters.length * 2 > voters.length
}

const listReplicas = (image: MetadataImage, brokerId: number): TopicPartition[] =>
  [...image.topicsById.values()].flatMap(({ name, partitions }) =>
    partitions.filter(({ replicas }) => replicas.includes(brokerId)).map(({ partition }) => ({ topic: name, partition })),
  )

/** Writes the replicas to the broker's missing-records file. The broker then treats them as having lost records. */
function markAsIncomplete({ path }: BrokerFiles, partitions: readonly TopicPartition[]): void {
  if (partitions.length === 0) return
  // The range `unknownEnd` says that the whole log is missing, and that its former length is unknown.
  const text = encodeLosses(partitions.map(partition => ({ ...partition, ranges: [unknownEnd] })))
  replaceWhole(path, missingRecordsName, [new TextEncoder().encode(text)], nodeDisk)
}

/**
 * Replaces the metadata log of `to` with a copy from `from`, but keeps its `quorum-state` file, which has its vote. The source
 * broker may be running, since any prefix of its log is a valid state for a follower.
 */
function copyMetadataLog({ dataDirectory }: Cluster, from: BrokerFiles, to: BrokerFiles): void {
  const source = `${from.path}/${metadataDirectoryName}`
  const target = `${to.path}/${metadataDirectoryName}`
  const stagingPath = `${dataDirectory}/metadata-copy.tmp`
  removePathSync(stagingPath, { recursive: true })
  for (const name of from.disk.list(source).filter(isLogOrSnapshot)) {
    const bytes = readWhole(`${source}/${name}`, from.disk)
    // A running broker may be in the middle of writing the last batch.
    const completeBatches = bytes.subarray(0, wholeBatchesBytes(bytes))
    replaceWhole(stagingPath, name, [completeBatches], nodeDisk)
  }
  const oldNames = nodeDisk.exists(target) ? nodeDisk.list(target) : []
  if (oldNames.includes('quorum-state'))
    replaceWhole(stagingPath, 'quorum-state', [readWhole(`${target}/quorum-state`, nodeDisk)], nodeDisk)
  // An incomplete log may have records that the copy lacks, so it is renamed to a `-stray` directory instead of being deleted.
  const keepsOldLog = to.logEnd === undefined && oldNames.some(name => name.endsWith('.log'))
  const metadataPartition = 0
  const strayName = suffixedDirectoryName('__cluster_metadata', metadataPartition, randomBytes(16).toString('hex'), '-stray')
  if (keepsOldLog) renamePathSync(target, `${to.path}/${strayName}`)
  else removePathSync(target, { recursive: true })
  renamePathSync(stagingPath, target)
  nodeDisk.syncDirectory(to.path)
}

function isLogOrSnapshot(name: string): boolean {
  const file = parseSegmentFileName(name)
  return (file?.kind === '.log' && file.suffix === '') || parseCheckpointFileName(name) !== undefined
}

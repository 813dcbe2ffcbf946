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
import { readSettled } from '../../../broker-core/kafka/env/postponed/settled-view.ts'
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

// A broker on its own cannot tell a lost or outdated directory from one that is merely behind. The host sees the directories of all brokers.

type Cluster = Pick<ClusterShape, 'clusterId' | 'dataDirectory' | 'ports' | 'added' | 'voterDirectoryIds'>

/** The directory of one broker, as it is found. */
interface BrokerFiles {
  readonly brokerId: number
  readonly path: string
  readonly disk: ReadableDisk
  readonly names: readonly string[]
  /** Undefined if the metadata log is missing or incomplete. */
  readonly logEnd: OffsetAndEpoch | undefined
  /** The broker epoch of its last run, if that ended with a clean shutdown. */
  readonly cleanEpoch: number | undefined
}

const env: ReadingEnv = { disk: nodeDisk, crc32c, compression: nodeCompression }

type BrokerWithLog = BrokerFiles & { readonly logEnd: OffsetAndEpoch }

/**
 * Prepares the directory of a broker that is about to start, so that it cannot outvote or replace what the other brokers have. Returns a
 * warning if something was missing. Throws FailureError if no broker has the cluster's metadata any more.
 */
export function repairBrokerDirectory(cluster: Cluster, brokerId: number): string | undefined {
  const brokers = membersOf(cluster).map(member => inspectDirectory(cluster, member.brokerId))
  const own = brokers.find(broker => broker.brokerId === brokerId)
  const newest = findNewestLog(brokers)
  if (isMetadataLost(cluster, brokers, newest)) throw createMetadataLostError(cluster)
  // Static voters have no log before their first start.
  const isNewCluster = newest?.logEnd.endOffset === 0 && !hasDynamicVoters(cluster)
  if (own === undefined || newest === undefined || isNewCluster) return undefined
  const isFormatted = own.names.includes('meta.properties')
  if (!isFormatted) return isVoter(cluster, brokerId) ? recreateVoter(cluster, own, newest) : undefined
  if (own.logEnd === undefined) {
    copyMetadataLog(cluster, newest, own)
    return `its metadata log was missing or incomplete, and was copied from broker ${newest.brokerId}`
  }
  if (isAtLeast(own.logEnd, newest.logEnd)) return undefined
  const isRolledBack = isFromEarlierRun({ ...own, logEnd: own.logEnd }, findLastUnfencedEpoch(newest.path, brokerId, env))
  if (isRolledBack) markAsIncomplete(own, listReplicas(readStoredMetadata(newest.path, env).image, brokerId))
  if (isRolledBack || canOutvote(cluster, brokers, newest)) copyMetadataLog(cluster, newest, own)
  return isRolledBack ? `${own.path} is older than the broker’s last run, as if it had been restored from a backup` : undefined
}

function inspectDirectory({ dataDirectory }: Cluster, brokerId: number): BrokerFiles {
  const path = brokerDirectory(dataDirectory, brokerId)
  const disk = readSettled(path, nodeDisk)
  const names = disk.exists(path) ? disk.list(path) : []
  const marker = names.includes(cleanShutdownName) ? readWhole(`${path}/${cleanShutdownName}`, disk) : undefined
  const cleanEpoch = marker && parseCleanShutdown(new TextDecoder().decode(marker))
  return { brokerId, path, disk, names, logEnd: findStoredLogEnd(`${path}/${metadataDirectoryName}`, disk), cleanEpoch }
}

/** Compares the logs by Raft's election rule, so the newest one has every committed record that any of them has. */
function findNewestLog(brokers: readonly BrokerFiles[]): BrokerWithLog | undefined {
  let newest: BrokerWithLog | undefined
  for (const broker of brokers) {
    const { logEnd } = broker
    if (logEnd !== undefined && (newest === undefined || !isAtLeast(newest.logEnd, logEnd))) newest = { ...broker, logEnd }
  }
  return newest
}

function isMetadataLost(cluster: Cluster, brokers: readonly BrokerFiles[], newest: BrokerWithLog | undefined): boolean {
  if (newest === undefined && hasDynamicVoters(cluster)) return true
  const endOffset = newest?.logEnd.endOffset ?? 0
  // A broker epoch is the offset of the broker's registration.
  const lacksRegistration = brokers.some(({ cleanEpoch = -1 }) => cleanEpoch >= endOffset)
  const hasPartitions = brokers.some(({ names }) => names.some(isLivePartition))
  return lacksRegistration || (endOffset === 0 && hasPartitions)
}

const hasDynamicVoters = ({ voterDirectoryIds = [] }: Cluster): boolean => voterDirectoryIds.length > 0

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

/** The quorum knows a voter by its directory id. With a new one, it would be an observer, and two such losses would end the quorum. */
function recreateVoter(cluster: Cluster, own: BrokerFiles, newest: BrokerWithLog): string | undefined {
  const { image, voters } = readStoredMetadata(newest.path, env)
  const hasRun = image.brokers.has(own.brokerId)
  const directoryId = voters?.get(own.brokerId)?.directoryId
  if (!hasRun && directoryId === undefined) return undefined
  nodeDisk.makeDirectory(own.path, { isPrivate: true })
  const lost = listReplicas(image, own.brokerId).filter(
    ({ topic, partition }) => !own.names.includes(partitionDirectoryName(topic, partition)),
  )
  markAsIncomplete(own, lost)
  // A crash before the log is complete must leave a directory that a broker accepts.
  const identity = {
    clusterId: cluster.clusterId,
    nodeId: own.brokerId,
    directoryId: directoryId ?? uuidFromRandom(randomBytes(16)),
  }
  replaceWhole(own.path, 'meta.properties', [new TextEncoder().encode(formatMetaProperties(identity))], nodeDisk)
  if (own.brokerId !== newest.brokerId) copyMetadataLog(cluster, newest, own)
  return own.logEnd === undefined
    ? `${own.path} was missing or empty, and was created again with the metadata of broker ${newest.brokerId}`
    : `${own.path}/meta.properties was missing, and was created again`
}

/**
 * A broker epoch is the offset of the broker's registration, and a broker is unfenced only after it has stored that record. So a log that
 * ends before it is from an earlier run, unless the clean-shutdown marker shows that only the log was cut short.
 */
const isFromEarlierRun = ({ logEnd, cleanEpoch = -1 }: BrokerWithLog, lastBrokerEpoch: number): boolean =>
  lastBrokerEpoch >= logEnd.endOffset && cleanEpoch < lastBrokerEpoch

/** Whether the voters that lack the newest records could elect one of themselves. */
function canOutvote(cluster: Cluster, brokers: readonly BrokerFiles[], newest: BrokerWithLog): boolean {
  const voters = brokers.filter(({ brokerId }) => isVoter(cluster, brokerId))
  const outdated = voters.filter(({ logEnd }) => logEnd === undefined || !isAtLeast(logEnd, newest.logEnd))
  return outdated.length * 2 > voters.length
}

const listReplicas = (image: MetadataImage, brokerId: number): TopicPartition[] =>
  [...image.topicsById.values()].flatMap(({ name, partitions }) =>
    partitions.filter(({ replicas }) => replicas.includes(brokerId)).map(({ partition }) => ({ topic: name, partition })),
  )

/** Lists replicas in the missing-records file, so that the broker treats them like those whose checkpoints show a loss (DISK-42). */
function markAsIncomplete({ path }: BrokerFiles, partitions: readonly TopicPartition[]): void {
  if (partitions.length === 0) return
  const text = encodeLosses(partitions.map(partition => ({ ...partition, ranges: [unknownEnd] })))
  replaceWhole(path, missingRecordsName, [new TextEncoder().encode(text)], nodeDisk)
}

/** The source broker may be running, since any prefix of its log is a valid state for a follower. The target keeps its vote. */
function copyMetadataLog({ dataDirectory }: Cluster, from: BrokerFiles, to: BrokerFiles): void {
  const source = `${from.path}/${metadataDirectoryName}`
  const target = `${to.path}/${metadataDirectoryName}`
  const staged = `${dataDirectory}/metadata-copy.tmp`
  removePathSync(staged, { recursive: true })
  for (const name of from.disk.list(source).filter(isLogOrSnapshot)) {
    const bytes = readWhole(`${source}/${name}`, from.disk)
    replaceWhole(staged, name, [bytes.subarray(0, wholeBatchesBytes(bytes))], nodeDisk)
  }
  const oldNames = nodeDisk.exists(target) ? nodeDisk.list(target) : []
  if (oldNames.includes('quorum-state'))
    replaceWhole(staged, 'quorum-state', [readWhole(`${target}/quorum-state`, nodeDisk)], nodeDisk)
  // What is left of an incomplete log cannot be compared with the copy, so it may hold records that the copy lacks.
  const isKept = to.logEnd === undefined && oldNames.some(name => name.endsWith('.log'))
  const strayName = suffixedDirectoryName('__cluster_metadata', 0, randomBytes(16).toString('hex'), '-stray')
  if (isKept) renamePathSync(target, `${to.path}/${strayName}`)
  else removePathSync(target, { recursive: true })
  renamePathSync(staged, target)
  nodeDisk.syncDirectory(to.path)
}

function isLogOrSnapshot(name: string): boolean {
  const file = parseSegmentFileName(name)
  return (file?.kind === '.log' && file.suffix === '') || parseCheckpointFileName(name) !== undefined
}

// Opens and deletes the logs of this broker's replicas, as the metadata image requires. A `Partition` is one replica on this broker.
// A disk failure is not thrown. It is reported to `storageFailed`, so that the replicas in the other log directories keep working.

import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { partitionsWhere } from '../controller/decisions/decision.ts'
import type { MetadataImage, PartitionImage, TopicImage } from '../controller/image.ts'
import type { PartitionPorts } from '../replication/partition-types.ts'
import { Partition } from '../replication/partition.ts'
import type { Replicas } from '../replication/replicas.ts'
import { effectiveTopicConfig, type BrokerLayers } from '../server/config-layers.ts'
import { DirectoryTaken } from '../storage/directory/log-directory-port.ts'
import { StorageFailure } from '../storage/partition-log.ts'
import { CaseCollisions } from './case-collisions.ts'
import type { DirectoryChoice } from './directory-choices.ts'
import type { LogDirectories } from './log-directories.ts'
import type { ReplicaMoves } from './replica-moves.ts'

interface ReplicaLogFilesOptions {
  readonly nodeId: number
  readonly replicas: Replicas
  readonly directories: LogDirectories
  /** Moves replicas between this broker's log directories. */
  readonly moves: ReplicaMoves
  /** The dependencies that each `Partition` gets, including `storageFailed`. */
  readonly partitionPorts: PartitionPorts
  /** The sources of configuration values. */
  readonly layers: BrokerLayers
  readonly logger: Logger
  /** KIP-858: tells the controller which log directory a replica is in. */
  directoryChosen(choice: DirectoryChoice): void
}

export class ReplicaLogFiles {
  readonly #options: ReplicaLogFilesOptions
  /**
   * On a case-insensitive file system, topics such as `orders` and `Orders` would share a directory. Their replicas are *blocked*
   * until one of the topics is deleted.
   */
  readonly #caseCollisions: CaseCollisions

  constructor(options: ReplicaLogFilesOptions) {
    this.#options = options
    this.#caseCollisions = new CaseCollisions(options)
  }

  /** Call this after a start, before any replica is opened. Logs that are not assigned to this broker are renamed to `-stray`. */
  prepareForFirstImage(image: MetadataImage): void {
    // Topics are compared by name here, so that the log of a deleted `orders` does not block the directory of a new `Orders`.
    this.#options.directories.removeUnassignedLogs(log => this.#isAssigned(image.topicsByName.get(log.topic), log.partition))
    this.#noteLostReplicas(image)
  }

  /** Call this after the replicas of the first image were opened. Their logs then have topic ids, so topics can be compared by id. */
  cleanUpAfterFirstImage(image: MetadataImage): void {
    const { directories } = this.#options
    directories.removeUnassignedLogs(
      log =>
        this.#isAssigned(image.topicsById.get(log.topicId), log.partition) ||
        this.#caseCollisions.isBlocked(log.topic, log.partition),
    )
    // Each directory remembers which records its replicas have lost on disk. That no longer matters for a replica that is gone.
    directories.forgetMissingRecordsWithoutLog()
  }

  #isAssigned(topic: TopicImage | undefined, partition: number): boolean {
    const assignedBrokers = topic?.partitions[partition]?.replicas ?? []
    return assignedBrokers.includes(this.#options.nodeId)
  }

  /** DISK-42: finds the replicas whose log directory was replaced by an empty one, and marks all their records as missing. */
  #noteLostReplicas(image: MetadataImage): void {
    const { directories, nodeId } = this.#options
    const partitionsInReplacedDirectory = partitionsWhere(image, partition =>
      directories.isDirectoryGone(findDirectoryId(partition, nodeId)),
    )
    const lostPartitions = [...partitionsInReplacedDirectory]
      .map(({ topic, partition }) => ({ topic: topic.name, partition: partition.partition }))
      .filter(({ topic, partition }) => directories.directoryOf(topic, partition) === undefined)
    try {
      if (lostPartitions.length > 0) directories.noteLostReplicas(lostPartitions)
    } catch (error) {
      this.#reportStorageFailure(error)
    }
  }

  /**
   * Opens or creates the replica's log, and adds the replica to `replicas`. Returns undefined if its disk is offline or fails, or if
   * the name of its directory is taken.
   */
  openReplica(topic: TopicImage, partition: PartitionImage, image: MetadataImage): Partition | undefined {
    const { directories, layers, moves, nodeId, partitionPorts, replicas } = this.#options
    const directoryId = findDirectoryId(partition, nodeId)
    // `blockIfColliding` blocks the replica if another topic would share its directory, and returns whether the replica is blocked.
    if (directories.mayBeOffline(directoryId) || this.#caseCollisions.blockIfColliding(image, topic, partition)) {
      replicas.markUnopenable(topic.topicId, partition.partition)
      return undefined
    }
    const config = effectiveTopicConfig(layers, topic.name)
    try {
      const spec = { topic: topic.name, partition: partition.partition, topicId: topic.topicId, config }
      // AlterReplicaLogDirs may have requested a directory before the replica existed.
      const log = directories.createLog(spec, moves.takeRequestedPath(spec.topic, spec.partition))
      // A new log starts at offset 0. But if the topic was created again by resetting a test cluster, its logs start where the
      // old ones ended.
      const startOffset = replicas.continued.startOfNewLog(spec)
      if (log.logEndOffset < startOffset) log.truncateFullyAndStartAt(startOffset)
      const replica = new Partition(log, nodeId, partition, partitionPorts)
      replica.setMinInsyncReplicas(Number(config['min.insync.replicas']))
      replicas.add(replica)
      replicas.clearUnopenable(topic.topicId, partition.partition)
      moves.resumeInterruptedMove(replica)
      return replica
    } catch (error) {
      if (error instanceof DirectoryTaken) replicas.markUnopenable(topic.topicId, partition.partition)
      else this.#reportStorageFailure(error)
      return undefined
    }
  }

  /**
   * KIP-858: tells the controller the replica's log directory if the metadata has a different one. A broker with a single
   * directory only does so if the metadata names a directory at all, as after a disk was replaced.
   */
  reportDirectory(replica: Partition, partition: PartitionImage): void {
    const { directories, moves, nodeId } = this.#options
    const idInMetadata = findDirectoryId(partition, nodeId) ?? zeroUuid
    if (directories.all.length < 2 && idInMetadata === zeroUuid) return
    const directoryId = moves.directoryIdOf(replica)
    if (directoryId === undefined || directoryId === idInMetadata) return
    this.#options.directoryChosen({ topicId: replica.topicId, partition: partition.partition, directoryId })
  }

  deleteLog(replica: Partition): void {
    try {
      this.#options.directories.deleteLog(replica.log)
    } catch (error) {
      this.#reportStorageFailure(error)
    }
  }

  /** Returns the ids of the topics whose replicas are no longer blocked, and can now be opened. */
  unblockResolvedCollisions(image: MetadataImage): Iterable<string> {
    try {
      return this.#caseCollisions.release(image)
    } catch (error) {
      this.#reportStorageFailure(error)
      return []
    }
  }

  /** Throws any other error again. */
  #reportStorageFailure(error: unknown): void {
    if (!(error instanceof StorageFailure)) throw error
    this.#options.partitionPorts.storageFailed(error)
  }
}

/** Returns the id of the log directory that holds this broker's replica, according to the metadata (KIP-858). */
const findDirectoryId = ({ replicas, directories }: PartitionImage, nodeId: number): string | undefined =>
  directories[replicas.indexOf(nodeId)]

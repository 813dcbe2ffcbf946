// On a file system that ignores case, partition 0 of `Orders` and of `orders` would share a directory and mix their records. Such
// topics are called twins here. They come from an earlier release, a copied data directory, or a controller whose file system tells
// them apart.
import type { Logger } from '../../kafka/env/logger.ts'
import { partitionDirectoryName } from '../../kafka/model/file-names.ts'
import type { MetadataImage, PartitionImage, TopicImage } from '../controller/image.ts'
import { findCaseTwins } from '../controller/topic-names.ts'
import type { PartitionIdentity } from '../storage/directory/future-logs.ts'
import type { LogDirectory } from '../storage/directory/log-directory-port.ts'
import type { LogDirectories } from './log-directories.ts'

interface CaseCollisionsOptions {
  readonly nodeId: number
  readonly directories: LogDirectories
  readonly logger: Logger
}

/** Turns off retention and compaction, for a log that may hold the records of either topic. */
const keepEverything = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }

/** Keeps a replica offline while its directory could also be that of a twin (DISK-41). */
export class CaseCollisions {
  readonly #options: CaseCollisionsOptions
  /** The offline replicas, by directory name. Bounded by the number of replicas of this broker. */
  readonly #blocked = new Map<string, PartitionIdentity>()
  /** The topics whose collision has been logged, so that it is logged only once. */
  readonly #reportedTopicIds = new Set<string>()

  constructor(options: CaseCollisionsOptions) {
    this.#options = options
  }

  isBlocked(topic: string, partition: number): boolean {
    return this.#blocked.has(partitionDirectoryName(topic, partition))
  }

  /** Returns true if the replica is blocked. It must then stay closed until `release` returns the id of its topic. */
  blockIfColliding(image: MetadataImage, { name: topic, topicId }: TopicImage, partition: PartitionImage): boolean {
    const { directories, logger, nodeId } = this.#options
    const replica = { topic, topicId, partition: partition.partition }
    const twin = this.#findCollidingTwin(image, replica, partition)
    if (twin === undefined) return this.isBlocked(topic, replica.partition)
    this.#blocked.set(partitionDirectoryName(topic, replica.partition), replica)
    for (const directory of directories.online) directory.log(topic, replica.partition)?.reconfigure(keepEverything)
    if (!this.#reportedTopicIds.has(topicId))
      logger.write('error', 'log.names-collide', { broker: nodeId, topic, twin: twin.name })
    this.#reportedTopicIds.add(topicId).add(twin.topicId)
    return true
  }

  /** Unblocks the replicas that no longer collide in `image`. Returns the ids of their topics. Throws StorageFailure. */
  release(image: MetadataImage): Set<string> {
    const { logger, nodeId } = this.#options
    const releasedTopicIds = new Set<string>()
    const strayPaths: string[] = []
    for (const [name, replica] of this.#blocked) {
      const partition = image.topicsById.get(replica.topicId)?.partitions[replica.partition]
      const isAssigned = partition?.replicas.includes(nodeId) === true
      if (isAssigned && this.#findCollidingTwin(image, replica, partition) !== undefined) continue
      this.#blocked.delete(name)
      releasedTopicIds.add(replica.topicId)
      // Only the leader may keep its log, or any replica while there is no leader (-1). A follower's log is set aside, because the
      // follower would truncate it if the leader has to start empty.
      const mayKeepLog = isAssigned && (partition.leader === nodeId || partition.leader < 0)
      strayPaths.push(...this.#renameLogsToStray(replica, mayKeepLog))
    }
    if (this.#blocked.size === 0) this.#reportedTopicIds.clear()
    if (strayPaths.length > 0)
      logger.write('warn', 'log.set-aside', { broker: nodeId, directory: strayPaths[0], count: strayPaths.length })
    return releasedTopicIds
  }

  /**
   * A twin collides if its partition with the same number has a replica on any of the same brokers. That need not be this broker, because
   * mixed records may have been replicated here. The exception is when each has its own log in a different log directory.
   */
  #findCollidingTwin(
    image: MetadataImage,
    replica: PartitionIdentity,
    { partition, replicas }: PartitionImage,
  ): TopicImage | undefined {
    if (!this.#options.directories.ignoresCase) return undefined
    return findCaseTwins(image, replica.topic).find(twin => {
      const sharesBroker = twin.partitions[partition]?.replicas.some(brokerId => replicas.includes(brokerId)) === true
      const ownDirectory = this.#findLogDirectory(replica)
      const twinDirectory = this.#findLogDirectory({ topic: twin.name, topicId: twin.topicId, partition })
      const areInDifferentDirectories =
        ownDirectory !== undefined && twinDirectory !== undefined && ownDirectory !== twinDirectory
      return sharesBroker && !areInDifferentDirectories
    })
  }

  /** Returns the log directory in which a log has both the name and the id of the topic. */
  #findLogDirectory({ topic, topicId, partition }: PartitionIdentity): LogDirectory | undefined {
    return this.#options.directories.online.find(directory => directory.log(topic, partition)?.topicId === topicId)
  }

  /**
   * Renames the partition's logs to `…-stray`, and returns the new paths. They are not deleted, because the records may belong to either
   * topic. With `mayKeepLog`, a log that has this topic's id stays in place.
   */
  #renameLogsToStray({ topic, topicId, partition }: PartitionIdentity, mayKeepLog: boolean): string[] {
    return this.#options.directories.online.flatMap(directory => {
      const isKept = mayKeepLog && directory.log(topic, partition)?.topicId === topicId
      return isKept ? [] : (directory.renameToStray(topic, partition) ?? [])
    })
  }
}

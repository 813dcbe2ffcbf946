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

/** Retention and compaction must leave a log alone while nobody knows whose records it has. */
const keepEverything = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }

/**
 * DISK-41: keeps replicas offline whose directory would also be that of a topic whose name differs only in case. Such topics come
 * from an earlier release, a copied data directory, or a controller whose file system tells them apart.
 */
export class CaseCollisions {
  readonly #options: CaseCollisionsOptions
  /** By directory name. Bounded by the number of replicas of this broker. */
  readonly #blocked = new Map<string, PartitionIdentity>()
  /** Ids of the topics that an error has named. */
  readonly #reported = new Set<string>()

  constructor(options: CaseCollisionsOptions) {
    this.#options = options
  }

  isBlocked(topic: string, partition: number): boolean {
    return this.#blocked.has(partitionDirectoryName(topic, partition))
  }

  /** Returns true if the replica must not be opened until `release` names its topic. */
  blockIfColliding(image: MetadataImage, { name: topic, topicId }: TopicImage, partition: PartitionImage): boolean {
    const { directories, logger, nodeId } = this.#options
    const replica = { topic, topicId, partition: partition.partition }
    const twin = this.#findCollision(image, replica, partition)
    if (twin === undefined) return this.isBlocked(topic, replica.partition)
    this.#blocked.set(partitionDirectoryName(topic, replica.partition), replica)
    for (const directory of directories.online) directory.log(topic, replica.partition)?.reconfigure(keepEverything)
    if (!this.#reported.has(topicId)) logger.write('error', 'log.names-collide', { broker: nodeId, topic, twin: twin.name })
    this.#reported.add(topicId).add(twin.topicId)
    return true
  }

  /** Ends the collisions that `image` no longer has. Returns the ids of their topics. Throws StorageFailure. */
  release(image: MetadataImage): Set<string> {
    const { logger, nodeId } = this.#options
    const released = new Set<string>()
    const strays: string[] = []
    for (const [name, replica] of this.#blocked) {
      const partition = image.topicsById.get(replica.topicId)?.partitions[replica.partition]
      const isAssigned = partition?.replicas.includes(nodeId) === true
      if (isAssigned && this.#findCollision(image, replica, partition) !== undefined) continue
      this.#blocked.delete(name)
      released.add(replica.topicId)
      // A follower would truncate its log if the leader has to start empty.
      const mayKeepLog = isAssigned && (partition.leader === nodeId || partition.leader < 0)
      strays.push(...this.#setAside(replica, mayKeepLog))
    }
    if (this.#blocked.size === 0) this.#reported.clear()
    if (strays.length > 0) logger.write('warn', 'log.set-aside', { broker: nodeId, directory: strays[0], count: strays.length })
    return released
  }

  /** A shared broker is enough, even if it is another one: its mixed records may have been replicated to this one. */
  #findCollision(
    image: MetadataImage,
    replica: PartitionIdentity,
    { partition, replicas }: PartitionImage,
  ): TopicImage | undefined {
    if (!this.#options.directories.ignoresCase) return undefined
    return findCaseTwins(image, replica.topic).find(twin => {
      const sharesBroker = twin.partitions[partition]?.replicas.some(brokerId => replicas.includes(brokerId)) === true
      const home = this.#findHome(replica)
      const twinHome = this.#findHome({ topic: twin.name, topicId: twin.topicId, partition })
      const areApart = home !== undefined && twinHome !== undefined && home !== twinHome
      return sharesBroker && !areApart
    })
  }

  /** Returns the log directory in which a log has both the name and the id of the topic. */
  #findHome({ topic, topicId, partition }: PartitionIdentity): LogDirectory | undefined {
    return this.#options.directories.online.find(directory => directory.log(topic, partition)?.topicId === topicId)
  }

  /** Nothing is deleted, because the records may be those of either topic. Returns the new paths. */
  #setAside({ topic, topicId, partition }: PartitionIdentity, mayKeepLog: boolean): string[] {
    return this.#options.directories.online.flatMap(directory => {
      const isKept = mayKeepLog && directory.log(topic, partition)?.topicId === topicId
      return isKept ? [] : (directory.renameToStray(topic, partition) ?? [])
    })
  }
}

// Makes this broker's replicas match the metadata: it creates and deletes logs, makes replicas leaders or followers, and applies
// topic configurations. The work is written as generators, and may pause at each `yield` to keep the event loop responsive.
// - A *stray* is a log on disk that the metadata does not assign to this broker.
// - *Case twins* are topics such as `orders` and `Orders`, which would share a directory on a case-insensitive file system. Their
// replicas are blocked until one of the topics is gone.
// - A replica is *out of reach* if it is assigned to this broker but cannot be opened, for example because its disk is offline.
// Ids such as DISK-42 refer to docs/rules.

import { resourceTypes } from '../../kafka/model/config-values.ts'
import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import { partitionsWhere } from '../controller/decisions/decision.ts'
import type { MetadataDelta, MetadataImage, PartitionImage, TopicImage } from '../controller/image.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { Followers } from '../replication/followers.ts'
import type { PartitionPorts } from '../replication/partition-types.ts'
import { Partition } from '../replication/partition.ts'
import type { Replicas } from '../replication/replicas.ts'
import { effectiveTopicConfig, type BrokerLayers } from '../server/config-layers.ts'
import { DirectoryTaken } from '../storage/directory/log-directory-port.ts'
import { StorageFailure } from '../storage/partition-log.ts'
import { CaseTwins } from './case-twins.ts'
import type { DirectoryChoice } from './directory-choices.ts'
import type { LogDirectories } from './log-directories.ts'
import type { ReplicaMoves } from './replica-moves.ts'
import type { ReplicaRecovery } from './replica-recovery.ts'
import { SteppedWork } from './stepped-work.ts'

interface ReplicaAssignmentOptions {
  readonly nodeId: number
  readonly replicas: Replicas
  readonly followers: Followers
  readonly directories: LogDirectories
  readonly moves: ReplicaMoves
  readonly recovery: ReplicaRecovery
  readonly partitionPorts: PartitionPorts
  readonly layers: BrokerLayers
  readonly logger: Logger
  /** KIP-858: a replica is in another directory than the metadata says. */
  directoryChosen(choice: DirectoryChoice): void
  bug(error: unknown): void
  /** This broker started or stopped leading the partition in a leader epoch. */
  leadershipChanged(change: LeadershipChange): void
}

export interface LeadershipChange {
  readonly replica: Partition
  readonly leaderEpoch: number
  readonly isLeader: boolean
}

/**
 * How long applying metadata may block the thread without a pause. Opening a log takes a millisecond or more, and the quorum
 * starts an election after a second of silence.
 */
const stretchMs = 20

export class ReplicaAssignment {
  readonly #options: ReplicaAssignmentOptions
  /**
   * The leader epoch of each leadership that was reported to `leadershipChanged`. `replica.isLeader` cannot replace this, because
   * it is already false when a replica resigns after a disk failure.
   */
  readonly #reportedLeaderships = new Map<Partition, number>()
  readonly #work: SteppedWork
  readonly #caseTwins: CaseTwins

  constructor(options: ReplicaAssignmentOptions) {
    this.#options = options
    const { clock, timers } = options.partitionPorts
    this.#work = new SteppedWork({ clock, timers, stretchMs, bug: options.bug })
    this.#caseTwins = new CaseTwins(options)
  }

  /** Changes are applied in the order of the calls. A change of a few partitions is applied when this returns. */
  apply(delta: MetadataDelta): void {
    void this.#work.add(this.#applyDeltaInSteps(delta))
  }

  /** Applies the first image after a start: everything in it is new, and logs that are not in it are strays. */
  applyAll(image: MetadataImage): Promise<void> {
    return this.#work.add(this.#applyImageInSteps(image))
  }

  *#applyDeltaInSteps(delta: MetadataDelta): Generator<void> {
    for (const topic of delta.deletedTopics) yield* this.#removeTopic(topic)
    for (const topicId of new Set([...delta.changedTopicIds, ...this.#releaseTwins(delta.next)])) {
      const topic = delta.next.topicsById.get(topicId)
      if (topic !== undefined) yield* this.#assignTopic(topic, delta.next)
    }
    yield* this.#applyConfigs(delta.changedConfigKeys, delta.next)
  }

  *#applyImageInSteps(image: MetadataImage): Generator<void> {
    const { directories, nodeId } = this.#options
    const isAssigned = (topic: TopicImage | undefined, partition: number) =>
      topic?.partitions[partition]?.replicas.includes(nodeId) === true
    // Remove strays by name first, so that the log of a deleted `orders` does not block the directory of a new `Orders`.
    directories.setStraysAside(log => isAssigned(image.topicsByName.get(log.topic), log.partition))
    this.#noteLostReplicas(image)
    for (const topic of image.topicsById.values()) yield* this.#assignTopic(topic, image)
    // Now that the assigned logs are open and have their topic ids, remove the remaining strays by id.
    directories.setStraysAside(
      log => isAssigned(image.topicsById.get(log.topicId), log.partition) || this.#caseTwins.isBlocked(log.topic, log.partition),
    )
    directories.forgetUnassignedLosses()
    this.#options.recovery.warnOfMissingRecords()
  }

  /** DISK-42: records a loss for each replica whose log directory was replaced by an empty one. Only the metadata still lists them. */
  #noteLostReplicas(image: MetadataImage): void {
    const { directories, nodeId, partitionPorts } = this.#options
    const partitionsInReplacedDirectory = partitionsWhere(image, ({ replicas, directories: directoryIds }) =>
      directories.isReplaced(directoryIds[replicas.indexOf(nodeId)]),
    )
    const lostPartitions = [...partitionsInReplacedDirectory]
      .map(({ topic, partition }) => ({ topic: topic.name, partition: partition.partition }))
      .filter(({ topic, partition }) => directories.directoryOf(topic, partition) === undefined)
    try {
      if (lostPartitions.length > 0) directories.noteLostReplicas(lostPartitions)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      partitionPorts.storageFailed(error)
    }
  }

  /** Returns the ids of the topics whose replicas are no longer blocked by a case twin, and must be assigned again. */
  #releaseTwins(image: MetadataImage): Iterable<string> {
    try {
      return this.#caseTwins.release(image)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      this.#options.partitionPorts.storageFailed(error)
      return []
    }
  }

  /** Ends every role because the broker stops. Logs stay as they are, and no more metadata is applied. */
  resignAll(): void {
    this.#work.stop()
    for (const replica of [...this.#reportedLeaderships.keys()]) this.#resign(replica)
  }

  /** No more metadata is applied; roles stay as they are. */
  stop(): void {
    this.#work.stop()
  }

  /** DISK-38: stops serving the replicas of a failed directory; the others continue. */
  directoryFailed(path: string): void {
    const { directories, followers, replicas } = this.#options
    for (const replica of [...replicas.all()]) {
      if (directories.directoryOf(replica.topic, replica.partition) !== path) continue
      followers.unfollow(replica)
      this.#resign(replica)
      if (!replica.isOffline) replica.goOffline()
    }
  }

  *#assignTopic(topic: TopicImage, image: MetadataImage): Generator<void> {
    const { nodeId, replicas } = this.#options
    for (const partition of topic.partitions) {
      const replica = replicas.getById(topic.topicId, partition.partition)
      if (partition.replicas.includes(nodeId))
        this.#applyPartitionState(partition, replica ?? this.#openReplica(topic, partition, image))
      else if (replica !== undefined) this.#removeReplica(replica, 'NOT_LEADER_OR_FOLLOWER')
      else replicas.forgetOutOfReach(topic.topicId, partition.partition)
      yield
    }
  }

  #applyPartitionState(partition: PartitionImage, replica: Partition | undefined): void {
    const { nodeId, followers } = this.#options
    if (replica === undefined || replica.isOffline) return
    this.#reportDirectory(replica, partition)
    if (partition.leader === nodeId) followers.unfollow(replica)
    const isNewEpoch = replica.assign(partition)
    this.#options.recovery.update(replica, partition)
    if (!isNewEpoch) return
    if (partition.leader !== nodeId) followers.follow(replica, partition.leader, partition.leaderEpoch)
    if (!replica.isLeader) return this.#resign(replica)
    this.#reportedLeaderships.set(replica, partition.leaderEpoch)
    this.#options.leadershipChanged({ replica, leaderEpoch: partition.leaderEpoch, isLeader: true })
  }

  /**
   * KIP-858: tells the controller the replica's log directory if the metadata has a different one. A broker with a single
   * directory only does so if the metadata names a directory at all, as after a disk was replaced.
   */
  #reportDirectory(replica: Partition, { partition, replicas, directories: directoryIdsInMetadata }: PartitionImage): void {
    const { directories, moves, nodeId } = this.#options
    const idInMetadata = directoryIdsInMetadata[replicas.indexOf(nodeId)] ?? zeroUuid
    if (directories.all.length < 2 && idInMetadata === zeroUuid) return
    const directoryId = moves.directoryIdOf(replica)
    if (directoryId === undefined || directoryId === idInMetadata) return
    this.#options.directoryChosen({ topicId: replica.topicId, partition, directoryId })
  }

  #openReplica(topic: TopicImage, partition: PartitionImage, image: MetadataImage): Partition | undefined {
    const { directories, layers, moves, nodeId, partitionPorts, replicas } = this.#options
    const directoryId = partition.directories[partition.replicas.indexOf(nodeId)]
    if (directories.isOutOfReach(directoryId) || this.#caseTwins.blockIfColliding(image, topic, partition)) {
      replicas.setOutOfReach(topic.topicId, partition.partition)
      return undefined
    }
    const config = effectiveTopicConfig(layers, topic.name)
    try {
      const spec = { topic: topic.name, partition: partition.partition, topicId: topic.topicId, config }
      const log = directories.createLog(spec, moves.takeRequestedPath(spec.topic, spec.partition))
      // This is 0, except after a test cluster was reset and its offsets continue where they were.
      const startOffset = replicas.continued.startOfNewLog(spec)
      if (log.logEndOffset < startOffset) log.truncateFullyAndStartAt(startOffset)
      const replica = new Partition(log, nodeId, partition, partitionPorts)
      replica.setMinInsyncReplicas(Number(config['min.insync.replicas']))
      replicas.add(replica)
      replicas.forgetOutOfReach(topic.topicId, partition.partition)
      moves.opened(replica)
      return replica
    } catch (error) {
      if (error instanceof DirectoryTaken) replicas.setOutOfReach(topic.topicId, partition.partition)
      else if (error instanceof StorageFailure) partitionPorts.storageFailed(error)
      else throw error
      return undefined
    }
  }

  *#removeTopic(topic: TopicImage): Generator<void> {
    for (const { partition } of topic.partitions) {
      const replica = this.#options.replicas.getById(topic.topicId, partition)
      if (replica !== undefined) this.#removeReplica(replica, 'UNKNOWN_TOPIC_OR_PARTITION')
      this.#options.replicas.forgetOutOfReach(topic.topicId, partition)
      yield
    }
  }

  /** Stops a replica and deletes its log. Requests that are still waiting for it get `pendingRequestError` (PROD-10). */
  #removeReplica(replica: Partition, pendingRequestError: KafkaErrorName): void {
    const { directories, followers, moves, partitionPorts, replicas } = this.#options
    followers.unfollow(replica)
    moves.cancel(replica)
    this.#options.recovery.forget(replica)
    this.#resign(replica)
    replica.goOffline(pendingRequestError)
    replicas.remove(replica)
    try {
      directories.deleteLog(replica.log)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      partitionPorts.storageFailed(error)
    }
  }

  #resign(replica: Partition): void {
    const leaderEpoch = this.#reportedLeaderships.get(replica)
    if (leaderEpoch === undefined) return
    this.#reportedLeaderships.delete(replica)
    this.#options.leadershipChanged({ replica, leaderEpoch, isLeader: false })
  }

  *#applyConfigs(changedKeys: ReadonlySet<string>, image: MetadataImage): Generator<void> {
    if (changedKeys.size === 0) return
    // A key is the resource type and the resource name, joined by a colon.
    const isBrokerWide = [...changedKeys].some(key => key.startsWith(`${resourceTypes.broker}:`))
    for (const topic of image.topicsById.values()) {
      if (isBrokerWide || changedKeys.has(`${resourceTypes.topic}:${topic.name}`)) this.#reconfigure(topic)
      yield
    }
  }

  #reconfigure(topic: TopicImage): void {
    const config = effectiveTopicConfig(this.#options.layers, topic.name)
    for (const { partition } of topic.partitions) {
      const replica = this.#options.replicas.getById(topic.topicId, partition)
      if (replica === undefined || replica.isOffline) continue
      replica.log.reconfigure(config)
      replica.setMinInsyncReplicas(Number(config['min.insync.replicas']))
    }
  }
}

// Makes this broker's replicas match the metadata: it creates and deletes logs, makes replicas leaders or followers, and applies
// topic configurations. The work is written as generators, and may pause at each `yield` to keep the event loop responsive.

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
import { type PartitionLog, StorageFailure } from '../storage/partition-log.ts'
import { CaseCollisions } from './case-collisions.ts'
import type { DirectoryChoice } from './directory-choices.ts'
import type { LogDirectories } from './log-directories.ts'
import type { ReplicaMoves } from './replica-moves.ts'
import type { ReplicaRecovery } from './replica-recovery.ts'
import { SteppedWork } from './stepped-work.ts'

interface ReplicaAssignmentOptions {
  readonly nodeId: number
  readonly replicas: Replicas
  /** Fetches from the leaders for the replicas that are followers here. */
  readonly followers: Followers
  readonly directories: LogDirectories
  /** Moves replicas between this broker's log directories. */
  readonly moves: ReplicaMoves
  /** Tracks the replicas that have lost records on disk, until they have fetched them again. */
  readonly recovery: ReplicaRecovery
  /** The dependencies that each `Partition` gets, such as the clock. */
  readonly partitionPorts: PartitionPorts
  /** The sources of configuration values. */
  readonly layers: BrokerLayers
  readonly logger: Logger
  /** KIP-858: tells the controller which log directory a replica is in. */
  directoryChosen(choice: DirectoryChoice): void
  /** Reports an unexpected error, which stops the broker. */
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
const timeSliceMs = 20

export class ReplicaAssignment {
  readonly #options: ReplicaAssignmentOptions
  /**
   * The leader epoch of each leadership that was reported to `leadershipChanged`. `replica.isLeader` cannot replace this, because
   * it is already false when a replica resigns after a disk failure.
   */
  readonly #reportedLeaderships = new Map<Partition, number>()
  readonly #work: SteppedWork
  /**
   * On a case-insensitive file system, topics such as `orders` and `Orders` would share a directory. Their replicas are blocked
   * until one of the topics is deleted.
   */
  readonly #caseCollisions: CaseCollisions

  constructor(options: ReplicaAssignmentOptions) {
    this.#options = options
    const { clock, timers } = options.partitionPorts
    this.#work = new SteppedWork({ clock, timers, timeSliceMs, bug: options.bug })
    this.#caseCollisions = new CaseCollisions(options)
  }

  /** Changes are applied in the order of the calls. A small change is complete when this returns; a large one continues later. */
  apply(delta: MetadataDelta): void {
    void this.#work.add(this.#applyDeltaInSteps(delta))
  }

  /** Applies the first image after a start: everything in it is new, and logs that it does not assign here are renamed to `-stray`. */
  applyAll(image: MetadataImage): Promise<void> {
    return this.#work.add(this.#applyImageInSteps(image))
  }

  *#applyDeltaInSteps(delta: MetadataDelta): Generator<void> {
    for (const topic of delta.deletedTopics) yield* this.#removeTopic(topic)
    const unblockedTopicIds = this.#unblockResolvedCollisions(delta.next)
    for (const topicId of new Set([...delta.changedTopicIds, ...unblockedTopicIds])) {
      const topic = delta.next.topicsById.get(topicId)
      if (topic !== undefined) yield* this.#assignTopic(topic, delta.next)
    }
    yield* this.#applyConfigs(delta.changedConfigKeys, delta.next)
  }

  *#applyImageInSteps(image: MetadataImage): Generator<void> {
    const { directories, nodeId } = this.#options
    const isAssigned = (topic: TopicImage | undefined, partition: number) =>
      topic?.partitions[partition]?.replicas.includes(nodeId) === true
    const isAssignedByName = (log: PartitionLog) => isAssigned(image.topicsByName.get(log.topic), log.partition)
    const isAssignedByIdOrBlocked = (log: PartitionLog) =>
      isAssigned(image.topicsById.get(log.topicId), log.partition) || this.#caseCollisions.isBlocked(log.topic, log.partition)
    // Compare by topic name first, so that the log of a deleted `orders` does not block the directory of a new `Orders`.
    directories.removeUnassignedLogs(isAssignedByName)
    this.#noteLostReplicas(image)
    for (const topic of image.topicsById.values()) yield* this.#assignTopic(topic, image)
    // Now that the assigned logs are open and have their topic ids, compare by id.
    directories.removeUnassignedLogs(isAssignedByIdOrBlocked)
    // Each directory remembers which records its replicas have lost on disk. That no longer matters for a replica that is gone.
    directories.forgetMissingRecordsWithoutLog()
    this.#options.recovery.warnOfMissingRecords()
  }

  /** DISK-42: finds the replicas whose log directory was replaced by an empty one, and marks all their records as missing. */
  #noteLostReplicas(image: MetadataImage): void {
    const { directories, nodeId, partitionPorts } = this.#options
    const partitionsInReplacedDirectory = partitionsWhere(image, partition =>
      directories.isDirectoryGone(findDirectoryId(partition, nodeId)),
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

  /** Returns the ids of the topics whose replicas are no longer blocked by a name collision, and must be assigned again. */
  #unblockResolvedCollisions(image: MetadataImage): Iterable<string> {
    try {
      return this.#caseCollisions.release(image)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      this.#options.partitionPorts.storageFailed(error)
      return []
    }
  }

  /** Gives up every leadership because the broker is stopping. Logs stay as they are, and no more metadata is applied. */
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
      if (partition.replicas.includes(nodeId)) {
        const openReplica = replica ?? this.#openReplica(topic, partition, image)
        if (openReplica !== undefined && !openReplica.isOffline) this.#applyPartitionState(partition, openReplica)
      } else if (replica !== undefined) {
        this.#removeReplica(replica, 'NOT_LEADER_OR_FOLLOWER')
      } else {
        // The replica may have been assigned here before, and marked because its log could not be opened.
        replicas.clearUnopenable(topic.topicId, partition.partition)
      }
      yield
    }
  }

  /** Makes the replica the leader or a follower, as the metadata says. */
  #applyPartitionState(partition: PartitionImage, replica: Partition): void {
    const { nodeId, followers } = this.#options
    this.#reportDirectory(replica, partition)
    const isElectedLeader = partition.leader === nodeId
    if (isElectedLeader) followers.unfollow(replica)
    const hasLeaderEpochChanged = replica.assign(partition)
    this.#options.recovery.update(replica, partition)
    if (!hasLeaderEpochChanged) return
    if (!isElectedLeader) followers.follow(replica, partition.leader, partition.leaderEpoch)
    if (replica.isLeader) this.#reportLeadership(replica, partition.leaderEpoch)
    else this.#resign(replica)
  }

  /**
   * KIP-858: tells the controller the replica's log directory if the metadata has a different one. A broker with a single
   * directory only does so if the metadata names a directory at all, as after a disk was replaced.
   */
  #reportDirectory(replica: Partition, partition: PartitionImage): void {
    const { directories, moves, nodeId } = this.#options
    const idInMetadata = findDirectoryId(partition, nodeId) ?? zeroUuid
    if (directories.all.length < 2 && idInMetadata === zeroUuid) return
    const directoryId = moves.directoryIdOf(replica)
    if (directoryId === undefined || directoryId === idInMetadata) return
    this.#options.directoryChosen({ topicId: replica.topicId, partition: partition.partition, directoryId })
  }

  /** Opens or creates the replica's log. Returns undefined if its disk is offline or fails, or if its directory name is taken. */
  #openReplica(topic: TopicImage, partition: PartitionImage, image: MetadataImage): Partition | undefined {
    const { directories, layers, moves, nodeId, partitionPorts, replicas } = this.#options
    const directoryId = findDirectoryId(partition, nodeId)
    if (directories.mayBeOffline(directoryId) || this.#caseCollisions.blockIfColliding(image, topic, partition)) {
      replicas.markUnopenable(topic.topicId, partition.partition)
      return undefined
    }
    const config = effectiveTopicConfig(layers, topic.name)
    try {
      const spec = { topic: topic.name, partition: partition.partition, topicId: topic.topicId, config }
      const log = directories.createLog(spec, moves.takeRequestedPath(spec.topic, spec.partition))
      // A new log starts at offset 0. The exception is a topic that the reset of a test cluster has recreated: its logs start where the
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
      else if (error instanceof StorageFailure) partitionPorts.storageFailed(error)
      else throw error
      return undefined
    }
  }

  *#removeTopic(topic: TopicImage): Generator<void> {
    for (const { partition } of topic.partitions) {
      const replica = this.#options.replicas.getById(topic.topicId, partition)
      if (replica !== undefined) this.#removeReplica(replica, 'UNKNOWN_TOPIC_OR_PARTITION')
      this.#options.replicas.clearUnopenable(topic.topicId, partition)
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

  #reportLeadership(replica: Partition, leaderEpoch: number): void {
    this.#reportedLeaderships.set(replica, leaderEpoch)
    this.#options.leadershipChanged({ replica, leaderEpoch, isLeader: true })
  }

  /** Reports the end of the replica's leadership. Does nothing if it has none. */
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

/** Returns the id of the log directory that holds this broker's replica, according to the metadata (KIP-858). */
const findDirectoryId = ({ replicas, directories }: PartitionImage, nodeId: number): string | undefined =>
  directories[replicas.indexOf(nodeId)]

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
 * How long applying metadata may keep the thread. Opening a log takes a millisecond or more, and the quorum calls an election
 * after a second.
 */
const stretchMs = 20

/** Makes this broker's replicas match the metadata: logs, roles, followed leaders, configuration. */
export class ReplicaAssignment {
  readonly #options: ReplicaAssignmentOptions
  /** Leaderships that were reported, with their epoch. A replica whose disk failed is no longer a leader when it resigns. */
  readonly #led = new Map<Partition, number>()
  readonly #work: SteppedWork
  readonly #twins: CaseTwins

  constructor(options: ReplicaAssignmentOptions) {
    this.#options = options
    const { clock, timers } = options.partitionPorts
    this.#work = new SteppedWork({ clock, timers, stretchMs, bug: options.bug })
    this.#twins = new CaseTwins(options)
  }

  /** Changes are applied in the order of the calls. A change of a few partitions is applied when this returns. */
  apply(delta: MetadataDelta): void {
    void this.#work.add(this.#stepsOf(delta))
  }

  /** Applies the first image after a start: everything in it is new, and logs that are not in it are strays. */
  applyAll(image: MetadataImage): Promise<void> {
    return this.#work.add(this.#firstSteps(image))
  }

  *#stepsOf(delta: MetadataDelta): Generator<void> {
    for (const topic of delta.deletedTopics) yield* this.#removeTopic(topic)
    for (const topicId of new Set([...delta.changedTopicIds, ...this.#releaseTwins(delta.next)])) {
      const topic = delta.next.topicsById.get(topicId)
      if (topic !== undefined) yield* this.#assignTopic(topic, delta.next)
    }
    yield* this.#applyConfigs(delta.changedConfigKeys, delta.next)
  }

  *#firstSteps(image: MetadataImage): Generator<void> {
    const { directories, nodeId } = this.#options
    const isAssigned = (topic: TopicImage | undefined, partition: number) =>
      topic?.partitions[partition]?.replicas.includes(nodeId) === true
    // The log of a deleted `orders` must make way for that of a new `Orders`.
    directories.setStraysAside(log => isAssigned(image.topicsByName.get(log.topic), log.partition))
    this.#noteLostReplicas(image)
    for (const topic of image.topicsById.values()) yield* this.#assignTopic(topic, image)
    directories.setStraysAside(
      log => isAssigned(image.topicsById.get(log.topicId), log.partition) || this.#twins.isBlocked(log.topic, log.partition),
    )
    directories.forgetUnassignedLosses()
    this.#options.recovery.warnOfMissingRecords()
  }

  /** DISK-42: only the metadata remembers the replicas of a log directory that was replaced. */
  #noteLostReplicas(image: MetadataImage): void {
    const { directories, nodeId, partitionPorts } = this.#options
    const inReplaced = partitionsWhere(image, ({ replicas, directories: ids }) =>
      directories.isReplaced(ids[replicas.indexOf(nodeId)]),
    )
    const lost = [...inReplaced]
      .map(({ topic, partition }) => ({ topic: topic.name, partition: partition.partition }))
      .filter(({ topic, partition }) => directories.directoryOf(topic, partition) === undefined)
    try {
      if (lost.length > 0) directories.noteLostReplicas(lost)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      partitionPorts.storageFailed(error)
    }
  }

  #releaseTwins(image: MetadataImage): Iterable<string> {
    try {
      return this.#twins.release(image)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      this.#options.partitionPorts.storageFailed(error)
      return []
    }
  }

  /** Ends every role because the broker stops. Logs stay as they are, and no more metadata is applied. */
  resignAll(): void {
    this.#work.stop()
    for (const replica of [...this.#led.keys()]) this.#resign(replica)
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
      if (partition.replicas.includes(nodeId)) this.#assign(partition, replica ?? this.#create(topic, partition, image))
      else if (replica !== undefined) this.#remove(replica, 'NOT_LEADER_OR_FOLLOWER')
      else replicas.forgetOutOfReach(topic.topicId, partition.partition)
      yield
    }
  }

  #assign(partition: PartitionImage, replica: Partition | undefined): void {
    const { nodeId, followers } = this.#options
    if (replica === undefined || replica.isOffline) return
    this.#reportDirectory(replica, partition)
    if (partition.leader === nodeId) followers.unfollow(replica)
    const isNewEpoch = replica.assign(partition)
    this.#options.recovery.update(replica, partition)
    if (!isNewEpoch) return
    if (partition.leader !== nodeId) followers.follow(replica, partition.leader, partition.leaderEpoch)
    if (!replica.isLeader) return this.#resign(replica)
    this.#led.set(replica, partition.leaderEpoch)
    this.#options.leadershipChanged({ replica, leaderEpoch: partition.leaderEpoch, isLeader: true })
  }

  /** With a single directory there is nothing to report, unless the metadata names another one: a disk that was replaced. */
  #reportDirectory(replica: Partition, { partition, replicas, directories: recorded }: PartitionImage): void {
    const { directories, moves, nodeId } = this.#options
    const onRecord = recorded[replicas.indexOf(nodeId)] ?? zeroUuid
    if (directories.all.length < 2 && onRecord === zeroUuid) return
    const directoryId = moves.directoryIdOf(replica)
    if (directoryId === undefined || directoryId === onRecord) return
    this.#options.directoryChosen({ topicId: replica.topicId, partition, directoryId })
  }

  #create(topic: TopicImage, partition: PartitionImage, image: MetadataImage): Partition | undefined {
    const { directories, layers, moves, nodeId, partitionPorts, replicas } = this.#options
    const directoryId = partition.directories[partition.replicas.indexOf(nodeId)]
    if (directories.isOutOfReach(directoryId) || this.#twins.blockIfColliding(image, topic, partition)) {
      replicas.setOutOfReach(topic.topicId, partition.partition)
      return undefined
    }
    const config = effectiveTopicConfig(layers, topic.name)
    try {
      const spec = { topic: topic.name, partition: partition.partition, topicId: topic.topicId, config }
      const log = directories.createLog(spec, moves.takeRequestedPath(spec.topic, spec.partition))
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
      if (replica !== undefined) this.#remove(replica, 'UNKNOWN_TOPIC_OR_PARTITION')
      this.#options.replicas.forgetOutOfReach(topic.topicId, partition)
      yield
    }
  }

  /** `answer` is sent to requests that still wait for this replica (PROD-10). */
  #remove(replica: Partition, answer: KafkaErrorName): void {
    const { directories, followers, moves, partitionPorts, replicas } = this.#options
    followers.unfollow(replica)
    moves.cancel(replica)
    this.#options.recovery.forget(replica)
    this.#resign(replica)
    replica.goOffline(answer)
    replicas.remove(replica)
    try {
      directories.deleteLog(replica.log)
    } catch (error) {
      if (!(error instanceof StorageFailure)) throw error
      partitionPorts.storageFailed(error)
    }
  }

  #resign(replica: Partition): void {
    const leaderEpoch = this.#led.get(replica)
    if (leaderEpoch === undefined) return
    this.#led.delete(replica)
    this.#options.leadershipChanged({ replica, leaderEpoch, isLeader: false })
  }

  *#applyConfigs(changedKeys: ReadonlySet<string>, image: MetadataImage): Generator<void> {
    if (changedKeys.size === 0) return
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

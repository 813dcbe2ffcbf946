import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { LogDirectory, MaintenanceResult, MaintenanceTask } from '../storage/directory/log-directory-port.ts'
import { unknownEnd } from '../storage/recovery/missing-ranges.ts'
import type { LogConfigInput, PartitionLog } from '../storage/partition-log.ts'
import type { LogDirectoryReport, ReplicaSize } from '../server/handlers/35-describe-log-dirs.ts'

interface LogSpec {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly config: LogConfigInput
}

export interface LogDirectoriesOptions {
  /** Directories that could not be opened. */
  readonly unopened?: readonly string[]
  /** KIP-1066: returns the paths that take no new replicas. */
  cordoned?(paths: readonly string[]): readonly string[]
}

/** All `log.dirs` of a broker: finds a log, and chooses a directory for a new one. */
export class LogDirectories {
  readonly #directories: readonly LogDirectory[]
  readonly #disk: Disk
  /** Directories that could not be opened. */
  readonly #unopened: readonly string[]
  readonly #cordoned: (paths: readonly string[]) => readonly string[]

  constructor(directories: readonly LogDirectory[], disk: Disk, options: LogDirectoriesOptions = {}) {
    this.#directories = directories
    this.#disk = disk
    this.#unopened = options.unopened ?? []
    this.#cordoned = options.cordoned ?? (() => [])
  }

  get all(): readonly LogDirectory[] {
    return this.#directories
  }

  /** All configured `log.dirs`. */
  get paths(): readonly string[] {
    return [...this.#directories.map(directory => directory.path), ...this.#unopened]
  }

  get online(): readonly LogDirectory[] {
    return this.#directories.filter(directory => directory.failure === undefined)
  }

  /** Whether the file system of any of them ignores the case of names. */
  get ignoresCase(): boolean {
    return this.#directories.some(directory => directory.ignoresCase)
  }

  /** KIP-1066: paths of those that take no new replicas. */
  get cordoned(): readonly string[] {
    return this.#cordoned(this.paths)
  }

  get cordonedIds(): readonly string[] {
    const paths = new Set(this.cordoned)
    return this.#directories.filter(directory => paths.has(directory.path)).map(directory => directory.directoryId)
  }

  /** KIP-858. Undefined when no directory holds the replica. */
  directoryIdOf(topic: string, partition: number): string | undefined {
    return this.#directories.find(directory => directory.log(topic, partition) !== undefined)?.directoryId
  }

  /** Path of the directory that holds the replica. */
  directoryOf(topic: string, partition: number): string | undefined {
    return this.#directories.find(directory => directory.log(topic, partition) !== undefined)?.path
  }

  /**
   * KIP-858: true when the metadata places the replica in a directory that is not available, while one of ours is missing. The
   * replica must not start anew elsewhere. If all of ours are online, the directory was removed from `log.dirs`, and the replica
   * is copied again.
   */
  isOutOfReach(directoryId: string | undefined): boolean {
    const isMissing = this.#unopened.length > 0 || this.online.length < this.#directories.length
    if (!isMissing || directoryId === undefined || directoryId === zeroUuid) return false
    return !this.online.some(directory => directory.directoryId === directoryId)
  }

  /**
   * Returns the existing log, or the copy that was about to replace it, or a new log. A new one goes to the requested directory,
   * otherwise to the one with the fewest logs that is not cordoned. If all are cordoned, it still goes to one of them, because
   * the controller chose this broker. Throws StorageFailure or DirectoryTaken.
   */
  createLog(spec: LogSpec, requestedPath?: string): PartitionLog {
    const home = this.#resolveDirectory(spec)
    const log = home?.createLog(spec) ?? this.#replaceMissingLog(spec, requestedPath)
    log.reconfigure(spec.config)
    return log
  }

  /** If the log existed and was lost, its replacement inherits the record of the loss (DISK-42). */
  #replaceMissingLog(spec: LogSpec, requestedPath: string | undefined): PartitionLog {
    const oldDirectory = this.online.find(
      directory => directory.log(spec.topic, spec.partition) === undefined && directory.missingRecords.get(spec).length > 0,
    )
    const log = this.#promoteFutureLog(spec) ?? this.#chooseDirectory(requestedPath).createLog(spec)
    const newDirectory = this.online.find(directory => this.isInSame(log, directory))
    if (oldDirectory !== undefined && newDirectory !== oldDirectory) {
      newDirectory?.missingRecords.set(spec, oldDirectory.missingRecords.get(spec))
      oldDirectory.missingRecords.set(spec, [])
    }
    return log
  }

  /** KIP-858: true if the metadata places a replica in a log directory that was replaced, or removed from `log.dirs`. */
  isReplaced(directoryId: string | undefined): boolean {
    if (directoryId === undefined || isReservedDirectoryId(directoryId) || this.isOutOfReach(directoryId)) return false
    return !this.#directories.some(directory => directory.directoryId === directoryId)
  }

  /** Records that these replicas were lost with a whole log directory, checkpoints included. Durable when it returns. */
  noteLostReplicas(partitions: readonly TopicPartition[]): void {
    const { missingRecords } = this.#emptiest()
    for (const partition of partitions) missingRecords.set(partition, [unknownEnd])
    missingRecords.flush()
  }

  /** Call this once every assigned replica has its log. A loss without a log then belongs to a partition that is no longer here. */
  forgetUnassignedLosses(): void {
    for (const directory of this.online) {
      const unassigned = directory.missingRecords.all().filter(loss => directory.log(loss.topic, loss.partition) === undefined)
      for (const loss of unassigned) directory.missingRecords.set(loss, [])
    }
  }

  /**
   * Returns the directory that has the log. After a crash during the swap of a move, two directories have it (REPL-18). The shorter
   * log is then deleted.
   */
  #resolveDirectory({ topic, partition, topicId }: LogSpec): LogDirectory | undefined {
    const homes = this.#directories.flatMap(directory => {
      const log = directory.log(topic, partition)
      return log?.topicId === topicId ? [{ directory, log }] : []
    })
    homes.sort((one, other) => other.log.logEndOffset - one.log.logEndOffset)
    for (const { directory } of homes.slice(1)) if (directory.failure === undefined) directory.deleteLog(topic, partition)
    // A log whose `partition.metadata` was lost is taken for this one; otherwise a second log would start beside it.
    return homes[0]?.directory ?? this.#directories.find(directory => directory.log(topic, partition)?.topicId === zeroUuid)
  }

  /**
   * The log is missing: lost with its disk, or set aside when the swap was interrupted. Its copy starts with the same records, so
   * it is better than nothing.
   */
  #promoteFutureLog({ topic, partition, topicId, config }: LogSpec): PartitionLog | undefined {
    const holder = this.online.find(directory => directory.future(topic, partition)?.topicId === topicId)
    return holder?.promoteFuture({ topic, partition, config })
  }

  #chooseDirectory(requestedPath: string | undefined): LogDirectory {
    return this.online.find(directory => directory.path === requestedPath) ?? this.#emptiest()
  }

  isInSame(log: PartitionLog, directory: LogDirectory): boolean {
    return directory.log(log.topic, log.partition) === log
  }

  /** Deletes exactly this log: a newer topic of the same name may use the name by now. */
  deleteLog(log: PartitionLog): void {
    for (const directory of this.online) {
      if (directory.log(log.topic, log.partition) === log) directory.deleteLog(log.topic, log.partition)
    }
  }

  /** Does one task for one replica now. Rejects with StorageFailure. */
  async maintainNow(topic: string, partition: number, task: MaintenanceTask): Promise<MaintenanceResult> {
    const home = this.online.find(directory => directory.log(topic, partition) !== undefined)
    return (await home?.maintainNow(topic, partition, task)) ?? { ok: false, reason: 'the broker has no replica of it' }
  }

  setStraysAside(isAssigned: (log: PartitionLog) => boolean): void {
    for (const directory of this.online) {
      const strays = [...directory.logs()].filter(log => !isAssigned(log))
      for (const log of strays) directory.setStray(log.topic, log.partition)
      for (const copy of [...directory.futures()].filter(log => !isAssigned(log)))
        directory.deleteFuture(copy.topic, copy.partition)
    }
  }

  views(): LogDirectoryReport[] {
    const cordoned = new Set(this.cordoned)
    const opened = this.#directories.map(directory => ({
      path: directory.path,
      isOffline: directory.failure !== undefined,
      isCordoned: cordoned.has(directory.path),
      space: this.#readSpace(directory.path),
      replicas: directory.failure === undefined ? this.#replicasIn(directory) : [],
    }))
    const unopened = this.#unopened.map(path => ({
      path,
      isOffline: true,
      isCordoned: cordoned.has(path),
      space: this.#readSpace(path),
      replicas: [],
    }))
    return [...opened, ...unopened]
  }

  #replicasIn(directory: LogDirectory): ReplicaSize[] {
    const currentEnd = ({ topic, partition }: PartitionLog) =>
      this.online.find(other => other.log(topic, partition) !== undefined)?.log(topic, partition)?.logEndOffset
    return [
      ...[...directory.logs()].map(log => replicaSize(log, log.highWatermark, false)),
      ...[...directory.futures()].map(log => replicaSize(log, currentEnd(log) ?? log.logEndOffset, true)),
    ]
  }

  #emptiest(): LogDirectory {
    const cordoned = new Set(this.cordoned)
    const free = this.online.filter(directory => !cordoned.has(directory.path))
    const counted = (free.length > 0 ? free : this.online).map(directory => ({ directory, count: [...directory.logs()].length }))
    counted.sort((one, other) => one.count - other.count)
    const chosen = counted[0]?.directory ?? this.#directories[0]
    if (chosen === undefined) throw new Error('a broker has at least one log directory')
    return chosen
  }

  #readSpace(path: string): LogDirectoryReport['space'] {
    try {
      return this.#disk.space(path)
    } catch {
      // The volume is missing or does not respond. The response says "unknown", and the directory's own failure gives the reason.
      return undefined
    }
  }
}

/** Kafka reserves the first hundred ids for states such as "not assigned yet". */
const isReservedDirectoryId = (directoryId: string): boolean => directoryId.startsWith(zeroUuid.slice(0, 20))

const replicaSize = (log: PartitionLog, wholeEnd: number, isFuture: boolean): ReplicaSize => ({
  topic: log.topic,
  partition: log.partition,
  sizeBytes: log.sizeBytes,
  offsetLag: Math.max(0, wholeEnd - log.logEndOffset),
  isFuture,
})

// Manages all `log.dirs` of a broker: finds the directory of a replica, and chooses one for a new replica.
// - A *future log* is the copy that is built while a replica moves between two directories of this broker.
// - A *stray* is a log on disk that the metadata does not assign to this broker. It is renamed, not deleted.
// - A *loss* is an entry in a directory's `missingRecords`: offsets that a replica once had, and no longer has.
// Ids such as DISK-42 refer to docs/rules.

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
   * KIP-858: true if the replica may be in one of this broker's directories that is offline or could not be opened. It must then
   * not be created again elsewhere. `directoryId` is the replica's directory according to the metadata. If all directories are
   * online, an unknown id means that its directory was removed from `log.dirs`; see `isReplaced`.
   */
  isOutOfReach(directoryId: string | undefined): boolean {
    const hasUnavailableDirectory = this.#unopened.length > 0 || this.online.length < this.#directories.length
    if (!hasUnavailableDirectory || directoryId === undefined || directoryId === zeroUuid) return false
    return !this.online.some(directory => directory.directoryId === directoryId)
  }

  /**
   * Returns the existing log, or else its future log, or else a new log. A new log goes to the requested directory, or to the
   * uncordoned one with the fewest logs. If all are cordoned, it still goes to one of them, because the controller has chosen
   * this broker. Throws StorageFailure or DirectoryTaken.
   */
  createLog(spec: LogSpec, requestedPath?: string): PartitionLog {
    const existingDirectory = this.#resolveDirectory(spec)
    const log = existingDirectory?.createLog(spec) ?? this.#replaceMissingLog(spec, requestedPath)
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
    const { missingRecords } = this.#findEmptiestDirectory()
    for (const partition of partitions) missingRecords.set(partition, [unknownEnd])
    missingRecords.flush()
  }

  /** Call this once every assigned replica has its log. A loss without a log then belongs to a partition that is no longer here. */
  forgetUnassignedLosses(): void {
    for (const directory of this.online) {
      const unassignedLosses = directory.missingRecords
        .all()
        .filter(loss => directory.log(loss.topic, loss.partition) === undefined)
      for (const loss of unassignedLosses) directory.missingRecords.set(loss, [])
    }
  }

  /**
   * Returns the directory that has the log. After a crash during the swap of a move, two directories have it (REPL-18). The shorter
   * log is then deleted.
   */
  #resolveDirectory({ topic, partition, topicId }: LogSpec): LogDirectory | undefined {
    const matches = this.#directories.flatMap(directory => {
      const log = directory.log(topic, partition)
      return log?.topicId === topicId ? [{ directory, log }] : []
    })
    matches.sort((a, b) => b.log.logEndOffset - a.log.logEndOffset)
    for (const { directory } of matches.slice(1)) if (directory.failure === undefined) directory.deleteLog(topic, partition)
    // A log that has lost its `partition.metadata` has no topic id. It is reused, so that no second log is created next to it.
    return matches[0]?.directory ?? this.#directories.find(directory => directory.log(topic, partition)?.topicId === zeroUuid)
  }

  /**
   * Turns the future log into the replica's log, if there is one. This is used when the current log was lost with its disk, or
   * was renamed by a move that a crash interrupted. The future log has at least the older records.
   */
  #promoteFutureLog({ topic, partition, topicId, config }: LogSpec): PartitionLog | undefined {
    const futureDirectory = this.online.find(directory => directory.future(topic, partition)?.topicId === topicId)
    return futureDirectory?.promoteFuture({ topic, partition, config })
  }

  #chooseDirectory(requestedPath: string | undefined): LogDirectory {
    return this.online.find(directory => directory.path === requestedPath) ?? this.#findEmptiestDirectory()
  }

  /** Whether `directory` holds exactly this log. */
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
    const existingDirectory = this.online.find(directory => directory.log(topic, partition) !== undefined)
    return (
      (await existingDirectory?.maintainNow(topic, partition, task)) ?? { ok: false, reason: 'the broker has no replica of it' }
    )
  }

  /** Renames the logs that are not assigned to this broker to `-stray`, and deletes such future logs. */
  setStraysAside(isAssigned: (log: PartitionLog) => boolean): void {
    for (const directory of this.online) {
      const strays = [...directory.logs()].filter(log => !isAssigned(log))
      for (const log of strays) directory.setStray(log.topic, log.partition)
      for (const futureLog of [...directory.futures()].filter(log => !isAssigned(log)))
        directory.deleteFuture(futureLog.topic, futureLog.partition)
    }
  }

  /** Describes every configured directory, for DescribeLogDirs. */
  views(): LogDirectoryReport[] {
    const cordoned = new Set(this.cordoned)
    const openedReports = this.#directories.map(directory => ({
      path: directory.path,
      isOffline: directory.failure !== undefined,
      isCordoned: cordoned.has(directory.path),
      space: this.#readSpace(directory.path),
      replicas: directory.failure === undefined ? this.#replicasIn(directory) : [],
    }))
    const unopenedReports = this.#unopened.map(path => ({
      path,
      isOffline: true,
      isCordoned: cordoned.has(path),
      space: this.#readSpace(path),
      replicas: [],
    }))
    return [...openedReports, ...unopenedReports]
  }

  #replicasIn(directory: LogDirectory): ReplicaSize[] {
    const findCurrentLogEnd = ({ topic, partition }: PartitionLog) =>
      this.online.find(candidate => candidate.log(topic, partition) !== undefined)?.log(topic, partition)?.logEndOffset
    return [
      ...[...directory.logs()].map(log => replicaSize(log, log.highWatermark, { isFuture: false })),
      ...[...directory.futures()].map(log => replicaSize(log, findCurrentLogEnd(log) ?? log.logEndOffset, { isFuture: true })),
    ]
  }

  #findEmptiestDirectory(): LogDirectory {
    const cordoned = new Set(this.cordoned)
    const uncordoned = this.online.filter(directory => !cordoned.has(directory.path))
    const logCounts = (uncordoned.length > 0 ? uncordoned : this.online).map(directory => ({
      directory,
      count: [...directory.logs()].length,
    }))
    logCounts.sort((a, b) => a.count - b.count)
    const chosenDirectory = logCounts[0]?.directory ?? this.#directories[0]
    if (chosenDirectory === undefined) throw new Error('a broker has at least one log directory')
    return chosenDirectory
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

/** Kafka reserves the first hundred ids for states such as "unassigned". In base64, only their last 2 of 22 characters are not zero. */
const isReservedDirectoryId = (directoryId: string): boolean => directoryId.startsWith(zeroUuid.slice(0, 20))

const replicaSize = (log: PartitionLog, targetEndOffset: number, { isFuture }: { readonly isFuture: boolean }): ReplicaSize => ({
  topic: log.topic,
  partition: log.partition,
  sizeBytes: log.sizeBytes,
  offsetLag: Math.max(0, targetEndOffset - log.logEndOffset),
  isFuture,
})

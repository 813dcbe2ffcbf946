// Manages all `log.dirs` of a broker: finds the directory of a replica, and chooses one for a new replica. As in Kafka, a replica that
// moves between two directories has both a current log and a future log.
// A directory is *online*, or has failed while the broker was running, or is *unopened* because it could not be opened at startup.
// Each directory also has `missingRecords`: a stored list, by partition, of the offset ranges that the broker once had and has lost.

import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { LogDirectory, MaintenanceResult, MaintenanceTask } from '../storage/directory/log-directory-port.ts'
import { type MissingRange, wholeLogMissing } from '../storage/recovery/missing-ranges.ts'
import type { LogConfigInput, PartitionLog } from '../storage/partition-log.ts'
import type { LogDirectoryReport } from '../server/handlers/35-describe-log-dirs.ts'
import { buildLogDirectoryReports } from './log-directory-reports.ts'

interface LogSpec {
  readonly topic: string
  readonly partition: number
  readonly topicId: string
  readonly config: LogConfigInput
}

export interface LogDirectoriesOptions {
  /** Directories that could not be opened. */
  readonly unopened?: readonly string[]
  /** KIP-1066: returns those of `paths` that are cordoned, which means that they take no new replicas. */
  cordoned?(paths: readonly string[]): readonly string[]
}

/** Setting this for a partition removes it from `missingRecords`. */
const noMissingRanges: readonly MissingRange[] = []

/** Kafka reserves the ids 0 to 99 for states such as "unassigned". In base64, they all start with the same 20 characters. */
const reservedIdPrefix = zeroUuid.slice(0, 20)
const isReservedDirectoryId = (directoryId: string): boolean => directoryId.startsWith(reservedIdPrefix)

export class LogDirectories {
  readonly #directories: readonly LogDirectory[]
  readonly #disk: Disk
  /** The paths of the directories that could not be opened. */
  readonly #unopened: readonly string[]
  readonly #cordoned: (paths: readonly string[]) => readonly string[]

  constructor(directories: readonly LogDirectory[], disk: Disk, options: LogDirectoriesOptions = {}) {
    this.#directories = directories
    this.#disk = disk
    this.#unopened = options.unopened ?? []
    this.#cordoned = options.cordoned ?? (() => [])
  }

  /** The directories that were opened, including those that have failed since. */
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

  /** Whether any directory is on a case-insensitive file system. */
  get ignoresCase(): boolean {
    return this.#directories.some(directory => directory.ignoresCase)
  }

  /** KIP-1066: the paths of the directories that accept no new replicas. */
  get cordoned(): readonly string[] {
    return this.#cordoned(this.paths)
  }

  get cordonedIds(): readonly string[] {
    const paths = new Set(this.cordoned)
    return this.#directories.filter(directory => paths.has(directory.path)).map(directory => directory.directoryId)
  }

  /** Returns the id (KIP-858) of the directory that holds the replica, or undefined if none does. */
  directoryIdOf(topic: string, partition: number): string | undefined {
    return this.#directories.find(directory => directory.log(topic, partition) !== undefined)?.directoryId
  }

  /** Returns the path of the directory that holds the replica, or undefined if none does. */
  directoryOf(topic: string, partition: number): string | undefined {
    return this.#directories.find(directory => directory.log(topic, partition) !== undefined)?.path
  }

  /** Whether `directory` holds exactly this log. */
  isStoredIn(log: PartitionLog, directory: LogDirectory): boolean {
    return directory.log(log.topic, log.partition) === log
  }

  /**
   * KIP-858: whether the directory that the metadata names for a replica may be offline. The replica must then not be created again
   * elsewhere. The answer is not certain, because the id of an unopened directory is unknown.
   */
  mayBeOffline(directoryId: string | undefined): boolean {
    const isUnassigned = directoryId === undefined || directoryId === zeroUuid
    if (isUnassigned) return false
    const isOnline = this.online.some(directory => directory.directoryId === directoryId)
    const hasUnavailableDirectory = this.#unopened.length > 0 || this.online.length < this.#directories.length
    return !isOnline && hasUnavailableDirectory
  }

  /** KIP-858: true if the metadata places a replica in a log directory that was replaced, or removed from `log.dirs`. */
  isDirectoryGone(directoryId: string | undefined): boolean {
    if (directoryId === undefined || isReservedDirectoryId(directoryId) || this.mayBeOffline(directoryId)) return false
    return !this.#directories.some(directory => directory.directoryId === directoryId)
  }

  /**
   * Returns the replica's existing log, or else promotes its future log, or else creates a new log. A new log goes to the requested
   * directory, or to the one with the fewest logs. Throws StorageFailure or DirectoryTaken.
   */
  createLog(spec: LogSpec, requestedPath?: string): PartitionLog {
    const [longestLogDirectory, ...duplicateDirectories] = this.#listDirectoriesWithLog(spec)
    // After a crash at the end of a move, two directories have the log (REPL-18). The shorter log is deleted.
    for (const directory of duplicateDirectories) {
      if (directory.failure === undefined) directory.deleteLog(spec.topic, spec.partition)
    }
    const existingDirectory = longestLogDirectory ?? this.#findDirectoryOfLogWithoutTopicId(spec)
    // `LogDirectory.createLog` returns the log that the directory already has.
    const log = existingDirectory?.createLog(spec) ?? this.#addLog(spec, requestedPath)
    log.reconfigure(spec.config)
    return log
  }

  /** Returns the directories that have a log of this partition and topic id, the longest log first. */
  #listDirectoriesWithLog({ topic, partition, topicId }: LogSpec): LogDirectory[] {
    const matches = this.#directories.flatMap(directory => {
      const log = directory.log(topic, partition)
      return log?.topicId === topicId ? [{ directory, log }] : []
    })
    return matches.sort((a, b) => b.log.logEndOffset - a.log.logEndOffset).map(({ directory }) => directory)
  }

  /** A log that has lost its `partition.metadata` has no topic id. It is reused, so that no second log is created next to it. */
  #findDirectoryOfLogWithoutTopicId({ topic, partition }: LogSpec): LogDirectory | undefined {
    return this.#directories.find(directory => directory.log(topic, partition)?.topicId === zeroUuid)
  }

  /**
   * Adds a log for a replica that has none. If an earlier log of the replica has disappeared, its directory lists the lost offsets in
   * `missingRecords`. That entry moves to the directory of the new log (DISK-42).
   */
  #addLog(spec: LogSpec, requestedPath: string | undefined): PartitionLog {
    const oldDirectory = this.#findDirectoryOfLostLog(spec)
    const log = this.#promoteFutureLog(spec) ?? this.#chooseDirectory(requestedPath).createLog(spec)
    const newDirectory = this.online.find(directory => this.isStoredIn(log, directory))
    if (oldDirectory !== undefined && newDirectory !== oldDirectory) {
      newDirectory?.missingRecords.set(spec, oldDirectory.missingRecords.get(spec))
      oldDirectory.missingRecords.set(spec, noMissingRanges)
    }
    return log
  }

  #findDirectoryOfLostLog(spec: LogSpec): LogDirectory | undefined {
    return this.online.find(
      directory => directory.log(spec.topic, spec.partition) === undefined && directory.missingRecords.get(spec).length > 0,
    )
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

  /**
   * Returns the online directory with the fewest logs, and avoids cordoned ones. If all are cordoned or offline, it still returns one,
   * because the controller has chosen this broker.
   */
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

  /**
   * Records that these replicas were lost with their whole log directory. Nothing says how long their logs were, so all offsets count as
   * missing. That is stored in one of the remaining directories, and is durable when this returns.
   */
  noteLostReplicas(partitions: readonly TopicPartition[]): void {
    const { missingRecords } = this.#findEmptiestDirectory()
    for (const partition of partitions) missingRecords.set(partition, [wholeLogMissing])
    missingRecords.flush()
  }

  /**
   * Removes the partitions that have no log from `missingRecords`. Call this only after the logs of all assigned replicas are open. A
   * partition that still has no log is then known not to belong to this broker.
   */
  forgetMissingRecordsWithoutLog(): void {
    for (const directory of this.online) {
      const unassignedLosses = directory.missingRecords
        .all()
        .filter(loss => directory.log(loss.topic, loss.partition) === undefined)
      for (const loss of unassignedLosses) directory.missingRecords.set(loss, noMissingRanges)
    }
  }

  /** Deletes this log, but not the log of a topic that was created again with the same name. */
  deleteLog(log: PartitionLog): void {
    for (const directory of this.online) {
      if (this.isStoredIn(log, directory)) directory.deleteLog(log.topic, log.partition)
    }
  }

  /** Rolls a segment, applies retention or compacts one replica immediately. Rejects with StorageFailure. */
  async maintainNow(topic: string, partition: number, task: MaintenanceTask): Promise<MaintenanceResult> {
    const existingDirectory = this.online.find(directory => directory.log(topic, partition) !== undefined)
    const result = await existingDirectory?.maintainNow(topic, partition, task)
    return result ?? { ok: false, reason: 'the broker has no replica of it' }
  }

  /** Cleans up after the replicas that are not assigned to this broker: renames their logs to `-stray`, and deletes their future logs. */
  removeUnassignedLogs(isAssigned: (log: PartitionLog) => boolean): void {
    for (const directory of this.online) {
      const strays = [...directory.logs()].filter(log => !isAssigned(log))
      for (const log of strays) directory.renameToStray(log.topic, log.partition)
      const strayFutureLogs = [...directory.futures()].filter(log => !isAssigned(log))
      for (const log of strayFutureLogs) directory.deleteFuture(log.topic, log.partition)
    }
  }

  /** Describes every configured directory, for DescribeLogDirs. */
  describe(): LogDirectoryReport[] {
    return buildLogDirectoryReports({ opened: this.#directories, unopened: this.#unopened, cordoned: this.cordoned }, this.#disk)
  }
}

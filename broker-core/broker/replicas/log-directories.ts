// Manages all `log.dirs` of a broker: finds the directory of a replica, and chooses one for a new replica. As in Kafka, a replica that
// moves between two directories has both a current log and a future log.
// Each directory also has `missingRecords`: a stored list, by partition, of the offset ranges that the broker once had and has lost.

import { zeroUuid } from '../../kafka/base/bytes/uuid.ts'
import type { Disk } from '../../kafka/env/disk.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { LogDirectory, MaintenanceResult, MaintenanceTask } from '../storage/directory/log-directory-port.ts'
import { type MissingRange, unknownEnd as allOffsets } from '../storage/recovery/missing-ranges.ts'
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
  /** KIP-1066: returns those of `paths` that are cordoned, which means that they take no new replicas. */
  cordoned?(paths: readonly string[]): readonly string[]
}

/** Setting this for a partition removes it from `missingRecords`. */
const noMissingRanges: readonly MissingRange[] = []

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

  /** KIP-858. Undefined when no directory holds the replica. */
  directoryIdOf(topic: string, partition: number): string | undefined {
    return this.#directories.find(directory => directory.log(topic, partition) !== undefined)?.directoryId
  }

  /** Path of the directory that holds the replica. */
  directoryOf(topic: string, partition: number): string | undefined {
    return this.#directories.find(directory => directory.log(topic, partition) !== undefined)?.path
  }

  /**
   * KIP-858: whether the directory that the metadata names for a replica may be offline. The replica must then not be created again
   * elsewhere. The id of a directory that could not be opened is unknown. So while any directory is unavailable, every id that belongs to
   * no online directory may be its id.
   */
  mayBeOffline(directoryId: string | undefined): boolean {
    const hasUnavailableDirectory = this.#unopened.length > 0 || this.online.length < this.#directories.length
    const isAssigned = directoryId !== undefined && directoryId !== zeroUuid
    return hasUnavailableDirectory && isAssigned && this.online.every(directory => directory.directoryId !== directoryId)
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

  /**
   * Adds a log for a replica that has none. If an earlier log of the replica has disappeared, its directory lists the lost offsets in
   * `missingRecords`. That entry moves to the directory of the new log (DISK-42).
   */
  #addLog(spec: LogSpec, requestedPath: string | undefined): PartitionLog {
    const oldDirectory = this.online.find(
      directory => directory.log(spec.topic, spec.partition) === undefined && directory.missingRecords.get(spec).length > 0,
    )
    const log = this.#promoteFutureLog(spec) ?? this.#chooseDirectory(requestedPath).createLog(spec)
    const newDirectory = this.online.find(directory => this.isStoredIn(log, directory))
    if (oldDirectory !== undefined && newDirectory !== oldDirectory) {
      newDirectory?.missingRecords.set(spec, oldDirectory.missingRecords.get(spec))
      oldDirectory.missingRecords.set(spec, noMissingRanges)
    }
    return log
  }

  /** KIP-858: true if the metadata places a replica in a log directory that was replaced, or removed from `log.dirs`. */
  isDirectoryGone(directoryId: string | undefined): boolean {
    if (directoryId === undefined || isReservedDirectoryId(directoryId) || this.mayBeOffline(directoryId)) return false
    return !this.#directories.some(directory => directory.directoryId === directoryId)
  }

  /**
   * Records that these replicas were lost with their whole log directory. Nothing says how long their logs were, so all offsets count as
   * missing. That is stored in one of the remaining directories, and is durable when this returns.
   */
  noteLostReplicas(partitions: readonly TopicPartition[]): void {
    const { missingRecords } = this.#findEmptiestDirectory()
    for (const partition of partitions) missingRecords.set(partition, [allOffsets])
    missingRecords.flush()
  }

  /**
   * Clears the lost offsets of partitions that have no log. Call this only after every assigned replica has got its log. A partition that
   * still has none is then known not to belong to this broker.
   */
  forgetMissingRecordsWithoutLog(): void {
    for (const directory of this.online) {
      const unassignedLosses = directory.missingRecords
        .all()
        .filter(loss => directory.log(loss.topic, loss.partition) === undefined)
      for (const loss of unassignedLosses) directory.missingRecords.set(loss, noMissingRanges)
    }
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
  isStoredIn(log: PartitionLog, directory: LogDirectory): boolean {
    return directory.log(log.topic, log.partition) === log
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
    return (
      (await existingDirectory?.maintainNow(topic, partition, task)) ?? { ok: false, reason: 'the broker has no replica of it' }
    )
  }

  /** Renames the logs that are not assigned to this broker to `-stray`, and deletes such future logs. */
  removeUnassignedLogs(isAssigned: (log: PartitionLog) => boolean): void {
    for (const directory of this.online) {
      const strays = [...directory.logs()].filter(log => !isAssigned(log))
      for (const log of strays) directory.renameToStray(log.topic, log.partition)
      for (const futureLog of [...directory.futures()].filter(log => !isAssigned(log)))
        directory.deleteFuture(futureLog.topic, futureLog.partition)
    }
  }

  /** Describes every configured directory, for DescribeLogDirs. */
  describe(): LogDirectoryReport[] {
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

  /** As in Kafka, a current log's lag is measured against its high watermark, and a future log's against the end of the current log. */
  #replicasIn(directory: LogDirectory): ReplicaSize[] {
    const findCurrentLogEnd = ({ topic, partition }: PartitionLog) =>
      this.online.find(candidate => candidate.log(topic, partition) !== undefined)?.log(topic, partition)?.logEndOffset
    return [
      ...[...directory.logs()].map(log => replicaSize(log, log.highWatermark, { isFuture: false })),
      ...[...directory.futures()].map(log => replicaSize(log, findCurrentLogEnd(log) ?? log.logEndOffset, { isFuture: true })),
    ]
  }

  /** Avoids cordoned directories. If all are cordoned, it still returns one, because the controller has chosen this broker. */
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

/** Kafka reserves the ids 0 to 99 for states such as "unassigned". In base64, they all start with the same 20 characters. */
const reservedIdPrefix = zeroUuid.slice(0, 20)
const isReservedDirectoryId = (directoryId: string): boolean => directoryId.startsWith(reservedIdPrefix)

/** The offset lag is the distance from the log's end to `targetEndOffset`. */
const replicaSize = (log: PartitionLog, targetEndOffset: number, { isFuture }: { readonly isFuture: boolean }): ReplicaSize => ({
  topic: log.topic,
  partition: log.partition,
  sizeBytes: log.sizeBytes,
  offsetLag: Math.max(0, targetEndOffset - log.logEndOffset),
  isFuture,
})

// Implements one entry of `log.dirs`. It owns the directory's lock, checkpoints and logs, and the future logs of replicas that are
// moving here from another directory. The constructor loads all logs, and recovers them after an unclean shutdown. `close` flushes
// them and writes the clean-shutdown marker. log-directory-port.ts documents the public methods.

import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import { type DiskLock, DiskError } from '../../../kafka/env/disk.ts'
import { ignoresCase } from '../../../kafka/env/ignores-case.ts'
import { PostponingDisk } from '../../../kafka/env/postponed/postponing-disk.ts'
import {
  parsePartitionDirectoryName,
  partitionDirectoryName,
  suffixedDirectoryName,
  type DirectorySuffix,
} from '../../../kafka/model/file-names.ts'
import { Cleaner } from '../compaction/cleaner.ts'
import { DelayedRemoval } from './delayed-removal.ts'
import { DirectoryFiles } from './directory-files.ts'
import {
  cleanShutdownName,
  identifyDirectory,
  loadLogs,
  lockDirectory,
  metadataDirectoryName,
  takeCleanShutdownMarker,
} from './directory-opening.ts'
import { FutureLogs, type PartitionIdentity } from './future-logs.ts'
import { createLockWarnings } from './lock-warnings.ts'
import type { LogContext } from '../log-context.ts'
import {
  DirectoryTaken,
  type LogDirectory,
  type LogDirectoryOptions,
  type MaintenanceIntervals,
  type StopFiles,
  type StorageEnv,
  type MaintenanceResult,
  type MaintenanceTask,
} from './log-directory-port.ts'
import { LogEndJournal } from '../recovery/log-end-journal.ts'
import { loadLog } from '../recovery/log-loading.ts'
import type { Log } from '../log.ts'
import { startMaintenance } from './maintenance.ts'
import { formatCleanShutdown, formatPartitionMetadata, partitionMetadataName } from './meta-properties.ts'
import { MissingRecords } from '../recovery/missing-records.ts'
import { DirectoryCheckpoints } from './offset-checkpoints.ts'
import { StorageFailure, type LogConfigInput, type PartitionLog } from '../partition-log.ts'
import { maintainNow } from './requested-maintenance.ts'
import { deleteExpired } from '../retention-run.ts'
import { TailBudget } from '../tail-cache.ts'
import { runInSteps } from '../work-in-steps.ts'
import { prepareLogsForSnapshot } from './snapshot-preparation.ts'
import type { TopicPartition } from '../../../kafka/model/ids.ts'

/** The cache of recent batches can be small, because followers and live consumers are only moments behind. */
const tailBytesMaxDefault = 2 * 1024 * 1024
/** The log cleaner's offset map holds about four million keys. It exists only during a pass, and is no larger than that pass needs. */
const cleanerMapBytesMaxDefault = 128 * 1024 * 1024
const producerIdExpirationMsDefault = 86_400_000
/** How long a shutdown waits for the file changes that `PostponingDisk` has postponed. The whole shutdown must take less than 5 s. */
const pendingChangesWaitMs = 1_000

/** Opens one `log.dirs` entry and all logs in it. Throws LogDirectoryRefused or StorageFailure. */
export function openLogDirectory(options: LogDirectoryOptions, env: StorageEnv): LogDirectory {
  const lock = lockDirectory(options.path, env)
  let disk: PostponingDisk | undefined
  try {
    // While another program, such as a virus scanner, has a file open, this disk postpones changes to that file instead of failing.
    // The callback reports a postponed change that fails later, when `directory` has been created.
    disk = new PostponingDisk(options.path, env, error => directory.fail(error))
    const directory: OpenLogDirectory = new OpenLogDirectory(options, env, disk, lock)
    return directory
  } catch (error) {
    disk?.close()
    lock.release()
    throw error instanceof DiskError ? new StorageFailure(options.path, error.message, { cause: error }) : error
  }
}

class OpenLogDirectory implements LogDirectory {
  readonly path: string
  readonly directoryId: string
  readonly previousBrokerEpoch: number | undefined
  readonly ignoresCase: boolean
  readonly metadataLogPath: string
  readonly disk: PostponingDisk
  readonly checkpoints: DirectoryCheckpoints
  /** The offset ranges that this directory's logs are known to have lost, for example with a deleted segment file. */
  readonly missingRecords: MissingRecords
  readonly #options: LogDirectoryOptions
  readonly #env: StorageEnv
  readonly #lock: DiskLock
  readonly #files: DirectoryFiles
  readonly #removal: DelayedRemoval
  readonly #context: LogContext
  readonly #cleaner: Cleaner
  readonly #logs = new Map<string, Log>()
  readonly #futures: FutureLogs
  #stopMaintenance: (() => void) | undefined
  /** Whether partition directories were created since the last sync of this directory. An earlier run may have left some. */
  #hasUnsyncedDirectories = true
  #isClosed = false

  constructor(options: LogDirectoryOptions, env: StorageEnv, disk: PostponingDisk, lock: DiskLock) {
    this.disk = disk
    this.path = options.path
    this.#options = options
    this.#env = env
    this.#lock = lock
    this.#files = new DirectoryFiles(disk, options.path, failure => this.#reportFailure(failure))
    this.#files.onLocked = createLockWarnings(env)
    this.#removal = new DelayedRemoval(this.#files, env.clock, env.timers)
    this.directoryId = identifyDirectory(this.#files, options, env)
    this.ignoresCase = ignoresCase(options.path, this.#files)
    const cleanShutdownEpoch = takeCleanShutdownMarker(this.#files)
    const wasClean = cleanShutdownEpoch !== undefined
    this.checkpoints = new DirectoryCheckpoints(this.#files, () => this.#logsAndFutures())
    this.missingRecords = new MissingRecords(this.#files, env.timers)
    // The journal records how far logs have grown since the checkpoints were last written, so that lost records can be detected.
    const journal = new LogEndJournal(this.#files, wasClean, () => this.checkpoints.writeAll())
    this.#context = this.#createContext(journal)
    this.#cleaner = new Cleaner(this, this.#context, options.cleanerMapBytesMax ?? cleanerMapBytesMaxDefault)
    this.#futures = new FutureLogs({
      path: this.path,
      files: this.#files,
      context: this.#context,
      uniqueHex: () => this.#createRandomHex(),
      makePartitionDirectory: (directory, identity) => this.#makePartitionDirectory(directory, identity),
      writeCheckpoints: () => this.checkpoints.writeAll(),
      // A discarded future log is removed with a delay of 0 ms.
      discard: log => this.#removal.add(this.#closeAndRename(log, '-delete'), 0),
    })
    this.metadataLogPath = `${this.path}/${metadataDirectoryName}`
    this.#files.makeDirectory(this.metadataLogPath)
    if (this.ignoresCase) this.#renameSharedDirectoriesToStray()
    this.#loadLogs(wasClean)
    // A loss cannot be ruled out if the checkpoints with the earlier log ends are missing.
    const isKnownToBeIntact = !this.#hasUnreportedLosses() && this.checkpoints.hadLogEndFilesAtStartup
    // Without a previous epoch, the controller treats the start as unclean, which is right if records may be missing.
    this.previousBrokerEpoch = isKnownToBeIntact ? cleanShutdownEpoch : undefined
  }

  /** Creates the services that all logs of this directory share. */
  #createContext(journal: LogEndJournal): LogContext {
    const options = this.#options
    return {
      files: this.#files,
      env: this.#env,
      tailBudget: new TailBudget(options.tailBytesMax ?? tailBytesMaxDefault),
      journal,
      missingRecords: this.missingRecords,
      newStrayPath: log => this.#createUniquePath(log, '-stray'),
      producerIdExpirationMs: () => options.producerIdExpirationMs?.() ?? producerIdExpirationMsDefault,
      removeLater: (path, delayMs) => this.#removal.add(path, delayMs),
      makeNamesDurable: () => this.#makeNamesDurable(),
      writeRecoveryPoints: () => this.checkpoints.writeRecoveryPoints(),
      writeHighWatermarks: () => this.checkpoints.writeHighWatermarks(),
      writeCleanerOffsets: () => this.checkpoints.writeCleanerOffsets(),
      restoredEpoch: log => this.checkpoints.restoredEpoch(log),
      writeLogStartOffsets: () => this.checkpoints.writeLogStartOffsets(),
      noteLogStartMoved: () => this.checkpoints.noteLogStartMoved(),
      flushLogStartOffsets: () => this.checkpoints.flushLogStartOffsets(),
    }
  }

  #loadLogs(wasClean: boolean): void {
    const { checkpoints, missingRecords } = this
    try {
      const opening = { options: this.#options, context: this.#context, checkpoints, wasClean, ignoresCase: this.ignoresCase }
      loadLogs(opening, (log, { name, isFuture }) => {
        if (isFuture) this.#futures.found(log)
        else this.#logs.set(name, log)
      })
      missingRecords.flush()
    } finally {
      // Cancels any scheduled write, because the directory is unlocked if loading has failed.
      missingRecords.stop()
    }
    if (!wasClean || this.#hasUnreportedLosses()) {
      // A log may now end below its checkpointed offsets. Lower those, or the next records would count as already flushed and committed.
      checkpoints.writeRecoveryPoints()
      if (checkpoints.hadHighWatermarksAtStartup) checkpoints.writeHighWatermarks()
    }
    // After a clean shutdown, the checkpoints already have the exact log ends. Otherwise the journal starts with the recovered ones.
    this.#context.journal.reset(wasClean ? [] : [...this.#logs].map(([name, log]) => [name, log.logEndOffset]))
  }

  /** A `reported-gap` is an old loss that no replica could repair, so it does not count again. */
  #hasUnreportedLosses(): boolean {
    return this.missingRecords.all().some(({ ranges }) => ranges.some(range => range.kind !== 'reported-gap'))
  }

  get failure(): StorageFailure | undefined {
    return this.#files.failure
  }

  logs(): Iterable<Log> {
    return this.#logs.values()
  }

  log(topic: string, partition: number): Log | undefined {
    return this.#logs.get(partitionDirectoryName(topic, partition))
  }

  createLog(spec: { topic: string; partition: number; topicId: string; config: LogConfigInput }): PartitionLog {
    const existingLog = this.log(spec.topic, spec.partition)
    if (existingLog?.topicId === spec.topicId) {
      existingLog.reconfigure(spec.config)
      return existingLog
    }
    // A log that has lost its `partition.metadata` has no topic id, and is assumed to belong to this topic.
    if (existingLog?.topicId === zeroUuid) {
      this.#writePartitionMetadata(existingLog.directory, spec.topicId)
      existingLog.adoptTopicId(spec.topicId)
      existingLog.reconfigure(spec.config)
      return existingLog
    }
    // Any other existing log belongs to an earlier topic with the same name.
    if (existingLog !== undefined) this.renameToStray(spec.topic, spec.partition)
    this.#requireFreeName(spec)
    const name = partitionDirectoryName(spec.topic, spec.partition)
    const directory = `${this.path}/${name}`
    this.#makePartitionDirectory(directory, spec)
    const newLogState = {
      recoveryPoint: 0,
      logStartOffset: 0,
      highWatermark: 0,
      firstDirtyOffset: undefined,
      wasClean: false,
      isNew: true,
    }
    const log = loadLog({ ...spec, directory, ...newLogState }, this.#context)
    this.#logs.set(name, log)
    return log
  }

  deleteLog(topic: string, partition: number): void {
    const log = this.log(topic, partition)
    if (log === undefined) return
    const path = this.#unregisterAndRename(log, '-delete')
    this.#removal.add(path, log.config.fileDeleteDelayMs)
  }

  renameToStray(topic: string, partition: number): string | undefined {
    const log = this.log(topic, partition)
    return log === undefined ? undefined : this.#unregisterAndRename(log, '-stray')
  }

  futures(): Iterable<Log> {
    return this.#futures.all()
  }
  future(topic: string, partition: number): Log | undefined {
    return this.#futures.get(topic, partition)
  }
  openFuture(current: PartitionLog, config: LogConfigInput): PartitionLog {
    this.#requireFreeName(current)
    return this.#futures.open(current, config)
  }
  copyToFuture(current: PartitionLog, maxBytes: number): number {
    return this.#futures.copy(current, maxBytes)
  }
  flushFutureAhead(topic: string, partition: number): void {
    this.#futures.flushAhead(topic, partition)
  }
  promoteFuture(spec: { topic: string; partition: number; config: LogConfigInput; current?: PartitionLog }): PartitionLog {
    this.#requireFreeName(spec)
    const log = this.#futures.promote(spec)
    this.#logs.set(partitionDirectoryName(spec.topic, spec.partition), log)
    return log
  }
  deleteFuture(topic: string, partition: number): void {
    this.#futures.delete(topic, partition)
  }

  startMaintenance(intervals: Partial<MaintenanceIntervals> = {}): void {
    this.#stopMaintenance ??= startMaintenance(this, this.#env, intervals, this.#cleaner, this.#files)
  }

  async maintainNow(topic: string, partition: number, task: MaintenanceTask): Promise<MaintenanceResult | undefined> {
    const log = this.log(topic, partition)
    if (log === undefined) return undefined
    return await runInSteps(maintainNow(log, task, { cleaner: this.#cleaner, env: this.#env }), this.#env, () => this.#isClosed)
  }

  runRetention(): void {
    for (const log of this.#logs.values()) deleteExpired(log, this.#env)
  }

  runCompaction(): void {
    // The cleaner works in steps. With 'now', it syncs files at once instead of in the background.
    for (const step of this.#cleaner.cleanAll('now')) {
      const isAnotherPassRunning = step === 'wait'
      if (this.#isClosed || isAnotherPassRunning) return
    }
  }

  /** Prepares the running broker's files to be copied into a snapshot. Returns the extra files that a clean shutdown would write. */
  readyForCopy(brokerEpoch: number): StopFiles {
    try {
      this.missingRecords.flush()
      return prepareLogsForSnapshot([...this.#logsAndFutures()], this.#context, {
        checkpoints: this.checkpoints.encodeForCleanShutdown(),
        brokerEpoch,
      })
    } finally {
      this.#files.closeUnder(this.path)
    }
  }

  close(brokerEpoch: number, onProgress?: () => void): void {
    if (this.#isClosed) return
    try {
      this.#stopCleanly(brokerEpoch, onProgress)
    } finally {
      this.#release()
    }
  }

  async closeAfterPendingFileChanges(brokerEpoch: number, onProgress?: () => void): Promise<void> {
    if (this.#isClosed) return
    try {
      this.#stopCleanly(brokerEpoch, onProgress)
      if (this.disk.hasPostponedChanges) await this.disk.settle(pendingChangesWaitMs)
    } finally {
      this.#release()
    }
  }

  /** Takes the directory offline, because a file change that the disk had postponed has failed. */
  fail(error: DiskError): void {
    this.#files.fail(error)
  }

  abandon(): void {
    if (this.#isClosed) return
    this.#stopBackgroundWork()
    this.#release()
  }

  /** Syncs this directory, so that new partition directories survive a power failure. */
  #makeNamesDurable(): void {
    if (!this.#hasUnsyncedDirectories) return
    this.#files.syncDirectory(this.path)
    this.#hasUnsyncedDirectories = false
  }

  #stopBackgroundWork(): void {
    this.#isClosed = true
    this.#stopMaintenance?.()
    this.#removal.stop()
    this.checkpoints.stop()
    this.missingRecords.stop()
  }

  #stopCleanly(brokerEpoch: number, onProgress: (() => void) | undefined): void {
    this.#stopBackgroundWork()
    if (this.failure !== undefined) return
    for (const log of this.#logsAndFutures()) {
      log.close()
      onProgress?.()
    }
    this.missingRecords.flush()
    this.checkpoints.writeAll()
    // The checkpoints now have the exact log ends, so the journal is emptied.
    this.#context.journal.reset([])
    this.#files.replaceText(`${this.path}/${cleanShutdownName}`, formatCleanShutdown(brokerEpoch))
  }

  #release(): void {
    for (const log of this.#logsAndFutures()) log.abandon()
    this.#files.closeAll()
    this.disk.close()
    this.#lock.release()
  }

  #reportFailure(failure: StorageFailure): void {
    const { nodeId, path } = this.#options
    const kind = failure.cause instanceof DiskError ? failure.cause.kind : 'io'
    this.#env.logger.write('error', 'log-directory.offline', { broker: nodeId, directory: path, kind, error: failure.message })
    this.#options.onFailure?.(failure)
  }

  /** Removes a log from this directory's logs, and renames its directory. Returns the new path. */
  #unregisterAndRename(log: Log, suffix: DirectorySuffix): string {
    this.#logs.delete(partitionDirectoryName(log.topic, log.partition))
    // The empty list clears the partition's lost offsets.
    this.missingRecords.set(log, [])
    return this.#closeAndRename(log, suffix)
  }

  /** Closes a log and renames its directory to a unique name with this suffix. Returns the new path. */
  #closeAndRename(log: Log, suffix: DirectorySuffix): string {
    const { topic, partition } = log
    log.abandon()
    if (log.logEndOffset > 0) this.#context.journal.noteRemoved(partitionDirectoryName(topic, partition))
    const path = this.#createUniquePath(log, suffix)
    this.#files.renameDirectory(log.directory, path)
    this.#files.syncDirectory(this.path)
    return path
  }

  /** For example, `orders-0.<32 hex digits>-delete`. */
  #createUniquePath({ topic, partition }: TopicPartition, suffix: DirectorySuffix): string {
    return `${this.path}/${suffixedDirectoryName(topic, partition, this.#createRandomHex(), suffix)}`
  }

  #createRandomHex(): string {
    return [...this.#env.random.bytes(16)].map(byte => byte.toString(16).padStart(2, '0')).join('')
  }

  /**
   * DISK-41: on a case-insensitive file system, partitions such as `orders-0` and `Orders-0` may both have written to one directory.
   * Their batches overlap, so recovery would truncate everything after the first overlap. Such directories are renamed to `-stray`.
   */
  #renameSharedDirectoriesToStray(): void {
    const strayPaths = this.#listSharedDirectories().map(({ topic, partition }) => {
      const strayPath = this.#createUniquePath({ topic, partition }, '-stray')
      this.#files.renameDirectory(`${this.path}/${partitionDirectoryName(topic, partition)}`, strayPath)
      return strayPath
    })
    if (strayPaths.length === 0) return
    this.#files.syncDirectory(this.path)
    this.#env.logger.write('warn', 'log.set-aside', {
      broker: this.#options.nodeId,
      directory: strayPaths[0],
      count: strayPaths.length,
    })
  }

  /** Finds the partitions that the checkpoints list in several spellings, but that have only one directory. */
  #listSharedDirectories(): TopicPartition[] {
    const collidingNames = this.checkpoints.findCaseCollisions()
    if (collidingNames.size === 0) return []
    const allDirectories = this.#files.list(this.path).flatMap(name => parsePartitionDirectoryName(name) ?? [])
    const logDirectories = allDirectories.filter(({ suffix }) => suffix === undefined || suffix === '-future')
    const byLowerCaseName = groupedBy(logDirectories, ({ topic, partition }) =>
      partitionDirectoryName(topic, partition).toLowerCase(),
    )
    return [...collidingNames].flatMap(name => {
      const directories = byLowerCaseName.get(name) ?? []
      // The directory of a future log has a unique name, so it is never shared.
      const isShared = directories.length === 1 && directories[0]?.suffix !== '-future'
      return isShared ? directories : []
    })
  }

  /**
   * DISK-40: throws DirectoryTaken if the partition's directory exists, perhaps in another letter case. The file system is asked,
   * because only it knows which names it treats as equal.
   */
  #requireFreeName({ topic, partition }: Omit<PartitionIdentity, 'topicId'>): void {
    const name = partitionDirectoryName(topic, partition)
    if (!this.#files.exists(`${this.path}/${name}`)) return
    const existingName = this.#files.list(this.path).find(entry => entry.toLowerCase() === name.toLowerCase()) ?? name
    const directory = `${this.path}/${existingName}`
    this.#env.logger.write('error', 'log.directory-taken', { broker: this.#options.nodeId, partition: name, directory })
    throw new DirectoryTaken(`${directory} does not belong to ${name}`)
  }

  #makePartitionDirectory(directory: string, { topic, partition, topicId }: PartitionIdentity): void {
    // The checkpoints may still list a deleted partition of this name. After a crash, its offsets would be applied to the new log.
    if (this.checkpoints.hasEntry(topic, partition)) this.checkpoints.writeAll()
    this.#files.makeDirectory(directory)
    this.#hasUnsyncedDirectories = true
    this.#writePartitionMetadata(directory, topicId)
  }

  #writePartitionMetadata(directory: string, topicId: string): void {
    const bytes = new TextEncoder().encode(formatPartitionMetadata(topicId))
    this.#files.writeWhole(`${directory}/${partitionMetadataName}`, bytes, { isDurable: false })
  }

  *#logsAndFutures(): Generator<Log> {
    yield* this.#logs.values()
    yield* this.#futures.all()
  }
}

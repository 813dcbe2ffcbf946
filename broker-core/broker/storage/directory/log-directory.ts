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
  segmentFileName,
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
import { encodeEpochs } from './checkpoints.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'

/**
 * Prepares a directory for being copied with links while its broker is blocked. Completes the indexes, and returns the other files of a
 * clean stop instead of writing them, because that would take a sync for each file.
 */
function readyForCopy(
  logs: readonly Log[],
  { files, env }: LogContext,
  { checkpoints, brokerEpoch }: { readonly checkpoints: StopFiles; readonly brokerEpoch: number },
): StopFiles {
  const texts = new Map(checkpoints)
  for (const log of logs) {
    if (log.segments.active.isActive) {
      log.segments.active.open()
      log.segments.active.seal()
    }
    if (log.logEndOffset === 0) continue
    const folder = log.directory.slice(files.root.length + 1)
    const producers = encodeProducerSnapshot(log.producerStates.entries(), env.crc32c)
    texts.set(`${folder}/${segmentFileName(log.logEndOffset, '.snapshot')}`, producers)
    texts.set(`${folder}/leader-epoch-checkpoint`, encodeEpochs(log.epochs.entries))
  }
  return texts.set(cleanShutdownName, formatCleanShutdown(brokerEpoch))
}

/** The cache of recent batches can be small, because followers and live consumers are only moments behind. */
const tailBytesMaxDefault = 2 * 1024 * 1024
/** Room for about four million keys. Allocated only during a pass, and never more than the dirty part needs. */
const cleanerMapBytesMaxDefault = 128 * 1024 * 1024
const producerIdExpirationMsDefault = 86_400_000
/** A clean stop must fit into 5 s. */
const settleAtStopMs = 1_000

/** Opens one `log.dirs` entry and all logs in it. Throws LogDirectoryRefused or StorageFailure. */
export function openLogDirectory(options: LogDirectoryOptions, env: StorageEnv): LogDirectory {
  const lock = lockDirectory(options.path, env)
  let disk: PostponingDisk | undefined
  try {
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
  #hasNewNames = true
  #isClosed = false

  constructor(options: LogDirectoryOptions, env: StorageEnv, disk: PostponingDisk, lock: DiskLock) {
    this.disk = disk
    this.path = options.path
    this.#options = options
    this.#env = env
    this.#lock = lock
    this.#files = new DirectoryFiles(disk, options.path, failure => this.#failed(failure))
    this.#files.onLocked = createLockWarnings(env)
    this.#removal = new DelayedRemoval(this.#files, env.clock, env.timers)
    this.directoryId = identifyDirectory(this.#files, options, env)
    this.ignoresCase = ignoresCase(options.path, this.#files)
    const markedEpoch = takeCleanShutdownMarker(this.#files)
    const wasClean = markedEpoch !== undefined
    this.checkpoints = new DirectoryCheckpoints(this.#files, () => this.#logsAndFutures())
    this.missingRecords = new MissingRecords(this.#files, env.timers)
    this.#context = this.#createContext(new LogEndJournal(this.#files, wasClean, () => this.checkpoints.writeAll()))
    this.#cleaner = new Cleaner(this, this.#context, options.cleanerMapBytesMax ?? cleanerMapBytesMaxDefault)
    this.#futures = new FutureLogs({
      path: this.path,
      files: this.#files,
      context: this.#context,
      uniqueHex: () => this.#uniqueHex(),
      makePartitionDirectory: (directory, identity) => this.#makePartitionDirectory(directory, identity),
      writeCheckpoints: () => this.checkpoints.writeAll(),
      discard: log => this.#removal.add(this.#rename(log, '-delete'), 0),
    })
    this.metadataLogPath = `${this.path}/${metadataDirectoryName}`
    this.#files.makeDirectory(this.metadataLogPath)
    if (this.ignoresCase) this.#setSharedDirectoriesAside()
    const isIntact = this.#loadLogs(wasClean)
    this.previousBrokerEpoch = isIntact ? markedEpoch : undefined
  }

  #createContext(journal: LogEndJournal): LogContext {
    const options = this.#options
    return {
      files: this.#files,
      env: this.#env,
      tailBudget: new TailBudget(options.tailBytesMax ?? tailBytesMaxDefault),
      journal,
      missingRecords: this.missingRecords,
      newStrayPath: ({ topic, partition }) =>
        `${this.path}/${suffixedDirectoryName(topic, partition, this.#uniqueHex(), '-stray')}`,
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

  /** Returns whether the checkpoints show that no records are missing. */
  #loadLogs(wasClean: boolean): boolean {
    const { checkpoints, missingRecords } = this
    try {
      const opening = { options: this.#options, context: this.#context, checkpoints, wasClean, ignoresCase: this.ignoresCase }
      loadLogs(opening, (log, { name, isFuture }) => {
        if (isFuture) this.#futures.found(log)
        else this.#logs.set(name, log)
      })
      missingRecords.flush()
    } finally {
      missingRecords.stop()
    }
    const hasLosses = missingRecords.all().some(({ ranges }) => ranges.some(range => range.kind !== 'reported-gap'))
    if (!wasClean || hasLosses) {
      // New records will be written where a log ends below its checkpoints, which must not claim that those are durable or committed.
      checkpoints.writeRecoveryPoints()
      if (checkpoints.hasFoundHighWatermarks) checkpoints.writeHighWatermarks()
    }
    this.#context.journal.reset(wasClean ? [] : [...this.#logs].map(([name, log]) => [name, log.logEndOffset]))
    return !hasLosses && checkpoints.hasFoundLogEnds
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
    const present = this.log(spec.topic, spec.partition)
    if (present?.topicId === spec.topicId) {
      present.reconfigure(spec.config)
      return present
    }
    if (present?.topicId === zeroUuid) {
      this.#writePartitionMetadata(present.directory, spec.topicId)
      present.adoptTopicId(spec.topicId)
      present.reconfigure(spec.config)
      return present
    }
    if (present !== undefined) this.setStray(spec.topic, spec.partition)
    this.#requireFreeName(spec)
    const name = partitionDirectoryName(spec.topic, spec.partition)
    const directory = `${this.path}/${name}`
    this.#makePartitionDirectory(directory, spec)
    const fresh = {
      recoveryPoint: 0,
      logStartOffset: 0,
      highWatermark: 0,
      firstDirtyOffset: undefined,
      wasClean: false,
      isNew: true,
    }
    const log = loadLog({ ...spec, directory, ...fresh }, this.#context)
    this.#logs.set(name, log)
    return log
  }

  deleteLog(topic: string, partition: number): void {
    const log = this.log(topic, partition)
    if (log === undefined) return
    const path = this.#setAside(log, '-delete')
    this.#removal.add(path, log.config.fileDeleteDelayMs)
  }

  setStray(topic: string, partition: number): string | undefined {
    const log = this.log(topic, partition)
    return log === undefined ? undefined : this.#setAside(log, '-stray')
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
    for (const step of this.#cleaner.cleanAll('now')) if (this.#isClosed || step === 'wait') return
  }

  readyForCopy(brokerEpoch: number): StopFiles {
    try {
      this.missingRecords.flush()
      return readyForCopy([...this.#logsAndFutures()], this.#context, { checkpoints: this.checkpoints.atStop(), brokerEpoch })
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

  async settleAndClose(brokerEpoch: number, onProgress?: () => void): Promise<void> {
    if (this.#isClosed) return
    try {
      this.#stopCleanly(brokerEpoch, onProgress)
      if (this.disk.hasPostponedChanges) await this.disk.settle(settleAtStopMs)
    } finally {
      this.#release()
    }
  }

  /** A postponed change has failed. */
  fail(error: DiskError): void {
    this.#files.fail(error)
  }

  abandon(): void {
    if (this.#isClosed) return
    this.#stop()
    this.#release()
  }

  #makeNamesDurable(): void {
    if (!this.#hasNewNames) return
    this.#files.syncDirectory(this.path)
    this.#hasNewNames = false
  }

  #stop(): void {
    this.#isClosed = true
    this.#stopMaintenance?.()
    this.#removal.stop()
    this.checkpoints.stop()
    this.missingRecords.stop()
  }

  #stopCleanly(brokerEpoch: number, onProgress: (() => void) | undefined): void {
    this.#stop()
    if (this.failure !== undefined) return
    for (const log of this.#logsAndFutures()) {
      log.close()
      onProgress?.()
    }
    this.missingRecords.flush()
    this.checkpoints.writeAll()
    this.#context.journal.reset([])
    this.#files.replaceText(`${this.path}/${cleanShutdownName}`, formatCleanShutdown(brokerEpoch))
  }

  #release(): void {
    for (const log of this.#logsAndFutures()) log.abandon()
    this.#files.closeAll()
    this.disk.close()
    this.#lock.release()
  }

  #failed(failure: StorageFailure): void {
    const { nodeId, path } = this.#options
    const kind = failure.cause instanceof DiskError ? failure.cause.kind : 'io'
    this.#env.logger.write('error', 'log-directory.offline', { broker: nodeId, directory: path, kind, error: failure.message })
    this.#options.onFailure?.(failure)
  }

  /** Renames the partition's directory, whose log is closed. Returns the new path. */
  #setAside(log: Log, suffix: DirectorySuffix): string {
    this.#logs.delete(partitionDirectoryName(log.topic, log.partition))
    this.missingRecords.set(log, [])
    return this.#rename(log, suffix)
  }

  #rename(log: Log, suffix: DirectorySuffix): string {
    const { topic, partition } = log
    log.abandon()
    if (log.logEndOffset > 0) this.#context.journal.noteRemoved(partitionDirectoryName(topic, partition))
    const path = `${this.path}/${suffixedDirectoryName(topic, partition, this.#uniqueHex(), suffix)}`
    this.#files.renameDirectory(log.directory, path)
    this.#files.syncDirectory(this.path)
    return path
  }

  #uniqueHex(): string {
    return [...this.#env.random.bytes(16)].map(byte => byte.toString(16).padStart(2, '0')).join('')
  }

  /** DISK-41: two logs have overwritten each other in these directories. Recovery would cut off what follows the first overlap. */
  #setSharedDirectoriesAside(): void {
    const twins = this.checkpoints.findCaseTwins()
    if (twins.size === 0) return
    const found = this.#files.list(this.path).flatMap(name => parsePartitionDirectoryName(name) ?? [])
    const inUse = found.filter(({ suffix }) => suffix === undefined || suffix === '-future')
    const byName = groupedBy(inUse, ({ topic, partition }) => partitionDirectoryName(topic, partition).toLowerCase())
    const strays = [...twins].flatMap(name => {
      const directories = byName.get(name) ?? []
      const [shared] = directories
      // Twins that are being moved here have a directory each.
      if (shared === undefined || shared.suffix !== undefined || directories.length > 1) return []
      const path = `${this.path}/${suffixedDirectoryName(shared.topic, shared.partition, this.#uniqueHex(), '-stray')}`
      this.#files.renameDirectory(`${this.path}/${partitionDirectoryName(shared.topic, shared.partition)}`, path)
      return [path]
    })
    if (strays.length === 0) return
    this.#files.syncDirectory(this.path)
    this.#env.logger.write('warn', 'log.set-aside', {
      broker: this.#options.nodeId,
      directory: strays[0],
      count: strays.length,
    })
  }

  /** DISK-40. Only the file system knows which names it takes for the same. */
  #requireFreeName({ topic, partition }: Omit<PartitionIdentity, 'topicId'>): void {
    const name = partitionDirectoryName(topic, partition)
    if (!this.#files.exists(`${this.path}/${name}`)) return
    const existing = this.#files.list(this.path).find(entry => entry.toLowerCase() === name.toLowerCase()) ?? name
    const directory = `${this.path}/${existing}`
    this.#env.logger.write('error', 'log.directory-taken', { broker: this.#options.nodeId, partition: name, directory })
    throw new DirectoryTaken(`${directory} does not belong to ${name}`)
  }

  #makePartitionDirectory(directory: string, { topic, partition, topicId }: PartitionIdentity): void {
    // After a crash, entries of an earlier partition with this name would be taken for those of the new one.
    if (this.checkpoints.lists(topic, partition)) this.checkpoints.writeAll()
    this.#files.makeDirectory(directory)
    this.#hasNewNames = true
    this.#writePartitionMetadata(directory, topicId)
  }

  #writePartitionMetadata(directory: string, topicId: string): void {
    const bytes = new TextEncoder().encode(formatPartitionMetadata(topicId))
    this.#files.writeWhole(`${directory}/${partitionMetadataName}`, bytes, false)
  }

  *#logsAndFutures(): Generator<Log> {
    yield* this.#logs.values()
    yield* this.#futures.all()
  }
}

// The steps of opening one log directory at startup: lock it, check `meta.properties`, consume the clean-shutdown marker, and
// load its logs. Loading also detects lost partitions. For example, a checkpoint has offset 500 for `orders-0`, but that directory is
// gone. Offsets 0 to 499 are then recorded as missing, so that the new, empty replica is not mistaken for a complete one.
// Such offsets are known from the checkpoint files and from the journal, a file that gets a line whenever a log starts a new segment.

import { uuidFromRandom, zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { type Disk, DiskError, type DiskLock, type ReadableDisk } from '../../../kafka/env/disk.ts'
import { readSettledView } from '../../../kafka/env/postponed/settled-view.ts'
import { readWhole } from '../../../kafka/env/whole-file.ts'
import {
  baseOffsetsIn,
  type DirectorySuffix,
  parsePartitionDirectoryName,
  partitionDirectoryName,
} from '../../../kafka/model/file-names.ts'
import { CorruptCheckpoint } from './checkpoints.ts'
import { DirectoryFiles } from './directory-files.ts'
import type { LogContext } from '../log-context.ts'
import { LogDirectoryRefused, type LogDirectoryOptions, type StorageEnv } from './log-directory-port.ts'
import { bytesToScan, loadLog } from '../recovery/log-loading.ts'
import type { Log } from '../log.ts'
import {
  formatMetaProperties,
  parseCleanShutdown,
  parseMetaProperties,
  parsePartitionMetadata,
  partitionMetadataName,
} from './meta-properties.ts'
import { DirectoryCheckpoints } from './offset-checkpoints.ts'
import { StorageFailure } from '../partition-log.ts'
import { RecoveryReport, type PartitionToScan } from '../recovery/recovery-report.ts'

export const metadataDirectoryName = '__cluster_metadata-0'
export const cleanShutdownName = '.kafka_cleanshutdown'
const noDelayMs = 0

/**
 * Creates a log directory if it is missing. Formatting and opening both begin here, before they write anything. Throws
 * LogDirectoryRefused for an unformatted directory with entries that a broker would adopt, rename or delete.
 */
export function claimDirectory(path: string, disk: Disk): void {
  disk.makeDirectory(path, { isPrivate: true })
  // If another program had a file open, the broker may have postponed renaming or removing it. `readSettledView` returns a view of the disk in
  // which those changes have already happened.
  if (isFormatted(path, readSettledView(path, disk))) return
  const reservedEntry = disk.list(path).find(name => isReservedEntry(path, name, disk))
  if (reservedEntry !== undefined)
    throw new LogDirectoryRefused(
      `${path} is not a formatted log directory, and a broker would take its ${reservedEntry} for its own: choose an empty directory, or restore its meta.properties`,
    )
}

function isFormatted(path: string, disk: ReadableDisk): boolean {
  const file = `${path}/meta.properties`
  if (!disk.exists(file)) return false
  const { clusterId, nodeId } = parseMetaProperties(new TextDecoder().decode(readWhole(file, disk)))
  return clusterId !== undefined || nodeId !== undefined
}

/** Whether a broker would treat this file or directory as its own. */
function isReservedEntry(path: string, name: string, disk: Disk): boolean {
  const entry = `${path}/${name}`
  if (!disk.isDirectory(entry)) return name === 'meta.properties'
  // An interrupted format leaves this directory behind, but without a segment.
  if (name === metadataDirectoryName) return baseOffsetsIn(disk.list(entry), '.log').length > 0
  return parsePartitionDirectoryName(name) !== undefined
}

export function lockDirectory(path: string, env: StorageEnv): DiskLock {
  let lock: DiskLock | undefined
  try {
    claimDirectory(path, env.disk)
    lock = env.disk.lock(`${path}/.lock`)
  } catch (error) {
    if (error instanceof DiskError) throw new StorageFailure(path, error.message, { cause: error })
    throw error
  }
  if (lock === undefined) throw new LogDirectoryRefused(`${path} is in use by another process`)
  return lock
}

/** Reads or creates `meta.properties`; returns the directory id. */
export function identifyDirectory(files: DirectoryFiles, options: LogDirectoryOptions, env: StorageEnv): string {
  const path = `${options.path}/meta.properties`
  const text = files.readText(path)
  const properties = text === undefined ? undefined : parseMetaProperties(text)
  if (properties?.clusterId !== undefined && properties.clusterId !== options.clusterId) {
    throw new LogDirectoryRefused(`${options.path} belongs to cluster ${properties.clusterId}, not ${options.clusterId}`)
  }
  if (properties?.nodeId !== undefined && properties.nodeId !== options.nodeId) {
    throw new LogDirectoryRefused(`${options.path} belongs to node ${properties.nodeId}, not ${options.nodeId}`)
  }
  if (properties?.directoryId !== undefined && properties.clusterId !== undefined) return properties.directoryId
  const directoryId = properties?.directoryId ?? uuidFromRandom(env.random.bytes(16))
  const { clusterId, nodeId } = options
  files.replaceText(path, formatMetaProperties({ clusterId, nodeId, directoryId }))
  return directoryId
}

/** Reads and removes the clean-shutdown marker. Returns the broker epoch in it, or undefined if the last shutdown was unclean. */
export function takeCleanShutdownMarker(files: DirectoryFiles): number | undefined {
  const path = `${files.root}/${cleanShutdownName}`
  const text = files.readText(path)
  if (text === undefined) return undefined
  files.remove(path)
  files.syncDirectory(files.root)
  return parseCleanShutdown(text)
}

interface FoundPartition {
  /** The name of the partition's directory. */
  readonly name: string
  readonly topic: string
  readonly partition: number
  /** A future log is the copy that is built while a replica moves here from another log directory. */
  readonly isFuture: boolean
}

interface DirectoryBeingOpened {
  readonly options: LogDirectoryOptions
  /** What all logs of the directory share, such as its `files`, its `journal`, and the record of missing offsets. */
  readonly context: LogContext
  readonly checkpoints: DirectoryCheckpoints
  /** Whether the last shutdown was clean. */
  readonly wasClean: boolean
  /** Whether the file system is case-insensitive. */
  readonly ignoresCase: boolean
}

/**
 * Calls `onLoaded` for each log as soon as it is loaded. The caller must register it at once, because loading the next log may
 * rewrite the checkpoints from the registered logs.
 */
export function loadLogs(opening: DirectoryBeingOpened, onLoaded: (log: Log, foundPartition: FoundPartition) => void): void {
  const { options, context } = opening
  noteMissingDirectories(opening)
  const partitions = findPartitions(context)
  // The report tracks the progress of recovery, so it needs to know in advance how many bytes each log has to scan.
  const jobs = partitions.map(foundPartition => ({
    foundPartition,
    toScan: { partition: foundPartition.name, bytes: bytesToRecover(opening, foundPartition) },
  }))
  const report = new RecoveryReport(
    options.path,
    jobs.map(job => job.toScan),
    context.env.clock,
    options.onRecoveryProgress,
  )
  for (const { foundPartition, toScan } of jobs) {
    onLoaded(loadPartition(opening, foundPartition, toScan, report), foundPartition)
    report.finished(toScan)
  }
}

/**
 * DISK-42: returns the highest offset that the log is known to have reached; 0 if nothing is known. The journal has offsets that logs
 * reached after the checkpoints were last written.
 */
function findExpectedEnd({ checkpoints, context }: DirectoryBeingOpened, name: string): number {
  const { recoveryPoint = 0, highWatermark = 0 } = checkpoints.offsetsAtStartup(name)
  return Math.max(recoveryPoint, highWatermark, context.journal.offsetsAtStartup.get(name) ?? 0)
}

/**
 * DISK-42: records all offsets as missing for each partition whose directory has disappeared. The metadata decides later whether the
 * partition still belongs to this broker.
 */
function noteMissingDirectories(opening: DirectoryBeingOpened): void {
  const { checkpoints, context, wasClean } = opening
  for (const name of listVanishedPartitions(opening)) {
    const partition = parsePartitionDirectoryName(name)
    const expectedEnd = findExpectedEnd(opening, name)
    const isKnownToHaveHadRecords = expectedEnd !== 0
    if (partition === undefined || !isKnownToHaveHadRecords) continue
    // The range has at least one offset, so that the loss is recorded even if all records had been deleted.
    const expectedStart = Math.min(checkpoints.offsetsAtStartup(name).logStartOffset ?? 0, expectedEnd - 1)
    // Both kinds mean that the end of the log is missing. `open-end` adds that the log may have been even longer, as it can after a crash.
    const kind = wasClean ? 'end' : 'open-end'
    context.missingRecords.set(partition, [{ kind, from: expectedStart, to: expectedEnd }])
  }
}

/** Returns the partitions that the checkpoints or the journal list, but that have no directory, although the broker did not remove it. */
function listVanishedPartitions(opening: DirectoryBeingOpened): string[] {
  const { checkpoints, context, ignoresCase } = opening
  const journalOffsets = context.journal.offsetsAtStartup
  const namesOnDisk = listPartitionsOnDisk(opening)
  const collidingNames = checkpoints.findCaseCollisions()
  const knownNames = new Set([...checkpoints.partitionsAtStartup(), ...journalOffsets.keys()])
  return [...knownNames].filter(name => {
    // The journal records a log that the broker has removed as offset 0.
    const wasRemoved = journalOffsets.get(name) === 0
    // On a case-insensitive file system, `orders-0` and `Orders-0` may have shared one directory. An earlier step of the startup has then
    // renamed it to `…-stray`, so it has not vanished (DISK-41).
    const wasRenamedAfterCollision = ignoresCase && collidingNames.has(name.toLowerCase())
    return !namesOnDisk.has(name) && !wasRemoved && !wasRenamedAfterCollision
  })
}

/**
 * Returns `<topic>-<partition>` for each current or future log. After a crash, `-delete` directories count too, because the checkpoints
 * may not have been rewritten since the deletion.
 */
function listPartitionsOnDisk({ context: { files }, wasClean }: DirectoryBeingOpened): Set<string> {
  const ignoredSuffixes: readonly (DirectorySuffix | undefined)[] = wasClean ? ['-stray', '-delete'] : ['-stray']
  const directories = files.list(files.root).flatMap(name => parsePartitionDirectoryName(name) ?? [])
  const countedDirectories = directories.filter(({ suffix }) => !ignoredSuffixes.includes(suffix))
  return new Set(countedDirectories.map(({ topic, partition }) => partitionDirectoryName(topic, partition)))
}

/** Lists the current and future logs in the directory. Also schedules the removal of leftover `-delete` directories. */
function findPartitions(context: LogContext): FoundPartition[] {
  const { files } = context
  const partitions = files.list(files.root).flatMap(name => {
    const parsed = name === metadataDirectoryName ? undefined : parsePartitionDirectoryName(name)
    if (parsed === undefined || !files.isDirectory(`${files.root}/${name}`)) return []
    if (parsed.suffix === '-delete') context.removeLater(`${files.root}/${name}`, noDelayMs)
    const { topic, partition, suffix } = parsed
    const isFuture = suffix === '-future'
    const isCurrent = suffix === undefined
    return isCurrent || isFuture ? [{ name, topic, partition, isFuture }] : []
  })
  const redundantFutureLogs = partitions.filter(candidate => candidate.isFuture && isRedundantFutureLog(candidate, partitions))
  for (const { name } of redundantFutureLogs) context.removeLater(`${files.root}/${name}`, noDelayMs)
  return partitions.filter(candidate => !redundantFutureLogs.includes(candidate))
}

/**
 * A future log is redundant if this directory also has the partition's current log, or another future log whose name sorts first.
 * That only happens after a repair, or after files were copied by hand.
 */
function isRedundantFutureLog(future: FoundPartition, partitions: readonly FoundPartition[]): boolean {
  const samePartitionLogs = partitions.filter(
    candidate => candidate !== future && candidate.topic === future.topic && candidate.partition === future.partition,
  )
  return samePartitionLogs.some(other => !other.isFuture || other.name < future.name)
}

function bytesToRecover(
  { options, context, checkpoints, wasClean }: DirectoryBeingOpened,
  { name, topic, partition }: FoundPartition,
): number {
  if (wasClean) return 0
  const recoveryPoint = checkpoints.offsetsAtStartup(partitionDirectoryName(topic, partition)).recoveryPoint ?? 0
  return bytesToScan(context.files, `${options.path}/${name}`, recoveryPoint)
}

function loadPartition(
  opening: DirectoryBeingOpened,
  foundPartition: FoundPartition,
  toScan: PartitionToScan,
  report: RecoveryReport,
): Log {
  const { options, context, checkpoints, wasClean } = opening
  const { files, env } = context
  const { topic, partition } = foundPartition
  const directory = `${options.path}/${foundPartition.name}`
  // The checkpoints list a future log under the plain name of its partition.
  const name = partitionDirectoryName(topic, partition)
  const metadata = files.readText(`${directory}/${partitionMetadataName}`)
  const topicId = (metadata === undefined ? undefined : parsePartitionMetadata(metadata)) ?? zeroUuid
  const spec = { topic, partition, topicId, config: options.configOf(topic), directory, ...checkpoints.offsetsAtStartup(name) }
  // A future log is not checked for losses, because it can copy missing records from the current log.
  const expectedEndOffset = foundPartition.isFuture ? undefined : findExpectedEnd(opening, name)
  const startedMs = env.clock.monotonicMs()
  const onProgress = (doneBytes: number, totalBytes: number) => {
    report.scanned(toScan, doneBytes)
    if (doneBytes < totalBytes) return
    const tookMs = Math.round(env.clock.monotonicMs() - startedMs)
    env.logger.write('info', 'log.recovered', { partition: name, bytes: totalBytes, tookMs })
  }
  try {
    return loadLog({ ...spec, wasClean, isNew: false, expectedEndOffset, onProgress }, context)
  } catch (error) {
    if (error instanceof CorruptCheckpoint)
      throw files.fail(`${name}/leader-epoch-checkpoint is damaged (${error.message}). Delete it, and the broker rebuilds it`)
    throw error
  }
}

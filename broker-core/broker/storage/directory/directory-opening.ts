import { uuidFromRandom, zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { type Disk, DiskError, type DiskLock, type ReadableDisk } from '../../../kafka/env/disk.ts'
import { readSettled } from '../../../kafka/env/postponed/settled-view.ts'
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

/**
 * Creates a log directory if it is missing. Formatting and opening both begin here, before they write anything. Throws
 * LogDirectoryRefused for an unformatted directory with entries that a broker would adopt, rename or delete.
 */
export function claimDirectory(path: string, disk: Disk): void {
  disk.makeDirectory(path, { isPrivate: true })
  if (isFormatted(path, readSettled(path, disk))) return
  const foreign = disk.list(path).find(name => isReservedEntry(path, name, disk))
  if (foreign !== undefined)
    throw new LogDirectoryRefused(
      `${path} is not a formatted log directory, and a broker would take its ${foreign} for its own: choose an empty directory, or restore its meta.properties`,
    )
}

function isFormatted(path: string, disk: ReadableDisk): boolean {
  const file = `${path}/meta.properties`
  if (!disk.exists(file)) return false
  const { clusterId, nodeId } = parseMetaProperties(new TextDecoder().decode(readWhole(file, disk)))
  return clusterId !== undefined || nodeId !== undefined
}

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
  const found = text === undefined ? undefined : parseMetaProperties(text)
  if (found?.clusterId !== undefined && found.clusterId !== options.clusterId) {
    throw new LogDirectoryRefused(`${options.path} belongs to cluster ${found.clusterId}, not ${options.clusterId}`)
  }
  if (found?.nodeId !== undefined && found.nodeId !== options.nodeId) {
    throw new LogDirectoryRefused(`${options.path} belongs to node ${found.nodeId}, not ${options.nodeId}`)
  }
  if (found?.directoryId !== undefined && found.clusterId !== undefined) return found.directoryId
  const directoryId = found?.directoryId ?? uuidFromRandom(env.random.bytes(16))
  const { clusterId, nodeId } = options
  files.replaceText(path, formatMetaProperties({ clusterId, nodeId, directoryId }))
  return directoryId
}

/** Returns the broker epoch of the last run; undefined if that did not stop cleanly. */
export function takeCleanShutdownMarker(files: DirectoryFiles): number | undefined {
  const path = `${files.root}/${cleanShutdownName}`
  const text = files.readText(path)
  if (text === undefined) return undefined
  files.remove(path)
  files.syncDirectory(files.root)
  return parseCleanShutdown(text)
}

interface FoundPartition {
  readonly name: string
  readonly topic: string
  readonly partition: number
  readonly isFuture: boolean
}

/** A directory while it is opened. */
interface Opening {
  readonly options: LogDirectoryOptions
  readonly context: LogContext
  readonly checkpoints: DirectoryCheckpoints
  readonly wasClean: boolean
  readonly ignoresCase: boolean
}

/** Passes on each log as soon as it is loaded, because loading the next one may write the checkpoints of all. */
export function loadLogs(opening: Opening, onLoaded: (log: Log, found: FoundPartition) => void): void {
  const { options, context } = opening
  noteMissingDirectories(opening)
  const found = findPartitions(context)
  const toScan = found.map(one => ({ partition: one.name, bytes: bytesToRecover(opening, one) }))
  const report = new RecoveryReport(options.path, toScan, context.env.clock, options.onRecoveryProgress)
  for (const [index, one] of found.entries()) {
    onLoaded(loadFound(opening, one, toScan[index]!, report), one)
    report.finished(toScan[index]!)
  }
}

/** DISK-42: an offset that the log is known to have reached. */
function findExpectedEnd({ checkpoints, context }: Opening, name: string): number {
  const { recoveryPoint = 0, highWatermark = 0 } = checkpoints.found(name)
  return Math.max(recoveryPoint, highWatermark, context.journal.found.get(name) ?? 0)
}

/**
 * DISK-42: records a loss for each partition that the checkpoints or the journal list, but whose directory is gone. The metadata
 * decides later whether the partition still belongs to this broker.
 */
function noteMissingDirectories(opening: Opening): void {
  const { checkpoints, context, wasClean } = opening
  const { files, journal, missingRecords } = context
  // After a crash, the checkpoints may still list a log that the broker has deleted.
  const isAccountedFor = (suffix: DirectorySuffix | undefined) => suffix !== '-stray' && (suffix !== '-delete' || !wasClean)
  const present = files.list(files.root).flatMap(name => parsePartitionDirectoryName(name) ?? [])
  const accountedFor = new Set(
    present
      .filter(({ suffix }) => isAccountedFor(suffix))
      .map(({ topic, partition }) => partitionDirectoryName(topic, partition)),
  )
  const twins = checkpoints.findCaseTwins()
  for (const name of new Set([...checkpoints.foundNames(), ...journal.found.keys()])) {
    const wasRemoved = journal.found.get(name) === 0
    const wasSetAsideAsTwin = opening.ignoresCase && twins.has(name.toLowerCase())
    if (accountedFor.has(name) || wasRemoved || wasSetAsideAsTwin) continue
    const partition = parsePartitionDirectoryName(name)
    const to = findExpectedEnd(opening, name)
    if (partition === undefined || to === 0) continue
    const from = Math.min(checkpoints.found(name).logStartOffset ?? 0, to - 1)
    missingRecords.set(partition, [{ kind: wasClean ? 'end' : 'open-end', from, to }])
  }
}

/** Finds partition directories, and continues to remove deleted ones. */
function findPartitions(context: LogContext): FoundPartition[] {
  const { files } = context
  const found = files.list(files.root).flatMap(name => {
    const parsed = name === metadataDirectoryName ? undefined : parsePartitionDirectoryName(name)
    if (parsed === undefined || !files.isDirectory(`${files.root}/${name}`)) return []
    if (parsed.suffix === '-delete') context.removeLater(`${files.root}/${name}`, 0)
    const { topic, partition, suffix } = parsed
    const isFuture = suffix === '-future'
    return suffix === undefined || isFuture ? [{ name, topic, partition, isFuture }] : []
  })
  const redundant = found.filter(one => one.isFuture && isRedundantCopy(one, found))
  for (const { name } of redundant) context.removeLater(`${files.root}/${name}`, 0)
  return found.filter(one => !redundant.includes(one))
}

/**
 * A future log next to its own log, or next to another copy, was left by a repair or by hand. Of several copies, the first by
 * name stays.
 */
function isRedundantCopy(future: FoundPartition, found: readonly FoundPartition[]): boolean {
  const others = found.filter(one => one !== future && one.topic === future.topic && one.partition === future.partition)
  return others.some(other => !other.isFuture || other.name < future.name)
}

function bytesToRecover(
  { options, context, checkpoints, wasClean }: Opening,
  { name, topic, partition }: FoundPartition,
): number {
  if (wasClean) return 0
  const recoveryPoint = checkpoints.found(partitionDirectoryName(topic, partition)).recoveryPoint ?? 0
  return bytesToScan(context.files, `${options.path}/${name}`, recoveryPoint)
}

function loadFound(opening: Opening, found: FoundPartition, toScan: PartitionToScan, report: RecoveryReport): Log {
  const { options, context, checkpoints, wasClean } = opening
  const { files, env } = context
  const { topic, partition } = found
  const directory = `${options.path}/${found.name}`
  // In the checkpoints, a copy has its offsets under the name of the partition, whose log is in another directory.
  const name = partitionDirectoryName(topic, partition)
  const metadata = files.readText(`${directory}/${partitionMetadataName}`)
  const topicId = (metadata === undefined ? undefined : parsePartitionMetadata(metadata)) ?? zeroUuid
  const spec = { topic, partition, topicId, config: options.configOf(topic), directory, ...checkpoints.found(name) }
  // A copy that lacks records fetches them from its log.
  const expectedEndOffset = found.isFuture ? undefined : findExpectedEnd(opening, name)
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

// Copies the brokers' files into or out of a snapshot, quickly and with little disk space. `brokerFilesIn` lists the files and decides
// which of them are safe to share through a hard link, such as closed segments. `copyFiles` then links those, and copies the rest.
import { constants, copyFileSync, linkSync, mkdirSync, readdirSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { cleanShutdownName, metadataDirectoryName } from '../../../broker-core/broker/storage/directory/directory-opening.ts'
import { measureSpace } from '../../../broker-core/kafka/env/disk.ts'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { readSettledView, type SettledView } from '../../../broker-core/kafka/env/postponed/settled-view.ts'
import { baseOffsetsIn, parseSegmentFileName, segmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { refused } from '../../base/failures.ts'
import { discardPathSync, retryWhileLockedSync } from '../../base/files/file-operations.ts'
import { formatBytes } from '../../shared/text/numbers.ts'

export interface BrokerFile {
  /** Such as `broker-1/orders-0/00000000000000000000.log`. */
  readonly path: string
  /** Where the file is on disk. This differs from `path` only if the broker had to postpone a rename, as for a locked file. */
  readonly storedPath: string
  readonly bytes: number
  /** Whether to share the file through a hard link. That is safe, because a broker copies a linked file before it changes it. */
  readonly isLinkable: boolean
}

/** The file system operations that tests replace. */
export interface Volume {
  link(from: string, to: string): void
  /** Returns undefined if the free space is unknown. */
  freeBytes(path: string): number | undefined
}

export const realVolume: Volume = {
  link: linkSync,
  freeBytes: path => measureSpace(nodeDisk, path)?.freeBytes,
}

/**
 * An active segment up to this size is copied, so the broker can keep appending to it. A larger one is linked. The broker then notices the
 * link, and rolls a new segment instead of appending.
 */
const copiedActiveSegmentBytesMax = 262_144
/** Brokers stop when their disk is full, so a snapshot always leaves this much space free. */
const spareBytes = 8_388_608
/** Each copied file may take up to one disk block more than its size. */
const blockBytes = 4_096

const temporarySuffix = /\.(deleted|cleaned|tmp|part)$/
const deletedPartitionSuffix = /\.[0-9a-f]{32}-delete$/

const isTemporaryFile = (name: string): boolean =>
  name === '.lock' || temporarySuffix.test(name) || deletedPartitionSuffix.test(name)

export const brokerFoldersIn = (folder: string): string[] => readdirSync(folder).filter(name => /^broker-\d+$/.test(name))

/**
 * Lists the files that the brokers in `folder` need. An active segment's index files are incomplete until a clean shutdown
 * finalizes them. `hasFinalizedIndexes` is true for a running broker that has done the same for the snapshot.
 */
export function brokerFilesIn(folder: string, hasFinalizedIndexes: (broker: string) => boolean = () => false): BrokerFile[] {
  return brokerFoldersIn(folder).flatMap(broker => {
    // This view shows the directory as it will be once the broker's postponed renames and deletions are done.
    const view = readSettledView(`${folder}/${broker}`, nodeDisk)
    const names = view.list(`${folder}/${broker}`)
    const areIndexesFinal = hasFinalizedIndexes(broker) || names.includes(cleanShutdownName)
    return names.flatMap(name => {
      const path = `${broker}/${name}`
      if (isTemporaryFile(name)) return []
      if (view.isDirectory(`${folder}/${path}`)) return listLogFiles(view, folder, path, areIndexesFinal)
      return [{ ...locateFile(view, folder, path), isLinkable: false }]
    })
  })
}

function locateFile(view: SettledView, folder: string, path: string): Omit<BrokerFile, 'isLinkable'> {
  const location = view.locate(`${folder}/${path}`)
  return { path, storedPath: location.slice(folder.length + 1), bytes: statSync(location).size }
}

/** Lists the files of one partition. `logPath` is relative to `folder`, such as `broker-1/orders-0`. */
function listLogFiles(view: SettledView, folder: string, logPath: string, areIndexesFinal: boolean): BrokerFile[] {
  const names = view.list(`${folder}/${logPath}`).filter(name => !isTemporaryFile(name))
  const locate = (name: string) => locateFile(view, folder, `${logPath}/${name}`)
  const activeOffset = baseOffsetsIn(names, '.log').at(-1)
  const isActiveLarge =
    activeOffset !== undefined && locate(segmentFileName(activeOffset, '.log')).bytes > copiedActiveSegmentBytesMax
  const isMetadataLog = logPath.endsWith(`/${metadataDirectoryName}`)

  function isActiveIndex(name: string): boolean {
    const file = parseSegmentFileName(name)
    if (file === undefined || file.offset !== activeOffset) return false
    return file.kind === '.index' || file.kind === '.timeindex'
  }
  function isLinkable(name: string): boolean {
    // The metadata log is always copied, because it is small and keeps its files open.
    if (isMetadataLog) return false
    const file = parseSegmentFileName(name)
    // Only the files of segments are linked. Checkpoints and producer snapshots are copied.
    if (file === undefined || file.kind === '.snapshot') return false
    return file.offset !== activeOffset || isActiveLarge
  }
  // Until they are finalized, the indexes of the active segment are mostly megabytes of zeros. They are left out; recovery rebuilds them.
  const neededNames = areIndexesFinal ? names : names.filter(name => !isActiveIndex(name))
  return neededNames.map(name => ({ ...locate(name), isLinkable: isLinkable(name) }))
}

/** Throws FailureError if `bytes` more are known not to fit on the disk of `folder`. */
export function requireSpace(folder: string, bytes: number, volume: Volume): void {
  const freeBytes = volume.freeBytes(folder)
  if (freeBytes === undefined || freeBytes >= bytes + spareBytes) return
  const message = `the disk has ${formatBytes(freeBytes)} free, and this needs ${formatBytes(bytes + spareBytes)}`
  throw refused(`${message}. Nothing was changed`, 'Delete a snapshot or a topic, and try again.')
}

/**
 * Hard-links the linkable files where the file system allows it, and copies or clones the rest. Throws FailureError if they would not
 * fit.
 */
export function copyFiles(files: readonly BrokerFile[], from: string, to: string, volume: Volume): void {
  mkdirSync(to, { recursive: true, mode: 0o700 })
  const hasLinks = canLink(to, volume)
  const filesToLink = hasLinks ? files.filter(file => file.isLinkable) : []
  const filesToCopy = hasLinks ? files.filter(file => !file.isLinkable) : [...files]
  const requireSpaceForCopies = () => requireSpace(to, sumFileBytes(filesToCopy) + filesToCopy.length * blockBytes, volume)
  requireSpaceForCopies()
  for (const folder of new Set(files.map(({ path }) => dirname(path)))) mkdirSync(join(to, folder), { recursive: true })

  let hasLinkFailed = false
  for (const file of filesToLink) {
    const wasLinked = tryLink(join(from, file.storedPath), join(to, file.path), volume)
    if (wasLinked) continue
    hasLinkFailed = true
    filesToCopy.push(file)
  }
  if (hasLinkFailed) requireSpaceForCopies()
  for (const { path, storedPath } of filesToCopy) cloneOrCopy(join(from, storedPath), join(to, path))
}

/** Tests with a temporary file whether the file system supports hard links. */
function canLink(folder: string, volume: Volume): boolean {
  const one = join(folder, 'one.tmp')
  const other = join(folder, 'other.tmp')
  writeFileSync(one, '')
  const isPossible = tryLink(one, other, volume)
  // Don't wait for a locked file, because all brokers may be blocked until the copy is done.
  for (const path of [one, other]) discardPathSync(path, { waitMs: 0 })
  return isPossible
}

/** Linking can fail because a partition is on another disk, or because the file has reached its link limit. */
function tryLink(from: string, to: string, volume: Volume): boolean {
  try {
    volume.link(from, to)
    return true
  } catch {
    return false
  }
}

function cloneOrCopy(from: string, to: string): void {
  retryWhileLockedSync(() => copyFileSync(from, to, constants.COPYFILE_FICLONE))
  if (!to.endsWith('.log')) return
  // Retention uses the modification time if the records have no timestamp.
  const { atime, mtime } = statSync(from)
  utimesSync(to, atime, mtime)
}

export const sumFileBytes = (files: readonly BrokerFile[]): number => files.reduce((sum, file) => sum + file.bytes, 0)

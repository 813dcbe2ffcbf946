import {
  constants,
  copyFileSync,
  linkSync,
  mkdirSync,
  readdirSync,
  statfsSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { cleanShutdownName, metadataDirectoryName } from '../../../broker-core/broker/storage/directory/directory-opening.ts'
import { nodeDisk } from '../../../broker-core/kafka/env/node/disk/disk.ts'
import { readSettled, type SettledView } from '../../../broker-core/kafka/env/postponed/settled-view.ts'
import { baseOffsetsIn, parseSegmentFileName, segmentFileName } from '../../../broker-core/kafka/model/file-names.ts'
import { refused } from '../../base/failures.ts'
import { discardPathSync, retryWhileLockedSync } from '../../base/files/file-operations.ts'
import { formatBytes } from '../../shared/text/numbers.ts'

export interface BrokerFile {
  /** Such as `broker-1/orders-0/00000000000000000000.log`. */
  readonly path: string
  /** The same, unless the broker had to postpone a rename. */
  readonly storedPath: string
  readonly bytes: number
  /** Whether a hard link is safe: brokers will not write to the file again, or will copy it first. */
  readonly isLinkable: boolean
}

/** The file system operations that tests replace. */
export interface Volume {
  link(from: string, to: string): void
  freeBytes(path: string): number
}

export const realVolume: Volume = {
  link: linkSync,
  freeBytes(path) {
    const { bavail, bsize } = statfsSync(path)
    return bavail * bsize
  },
}

/** An active segment up to this size is copied and stays active. A larger one is linked, and its log rolls a new segment. */
const copiedBytesMax = 262_144
/** Brokers stop when their disk is full, so a snapshot always leaves this much space free. */
const spareBytes = 8_388_608
const blockBytes = 4_096

const isTemporaryFile = (name: string): boolean => /^\.lock$|\.(deleted|cleaned|tmp|part)$|\.[0-9a-f]{32}-delete$/.test(name)

export const brokerFoldersIn = (folder: string): string[] => readdirSync(folder).filter(name => /^broker-\d+$/.test(name))

/**
 * Lists the files that the brokers in `folder` need. `hasFinalizedIndexes` is true for a running broker that has prepared its
 * indexes as on a clean shutdown.
 */
export function brokerFilesIn(folder: string, hasFinalizedIndexes: (broker: string) => boolean = () => false): BrokerFile[] {
  return brokerFoldersIn(folder).flatMap(broker => {
    const view = readSettled(`${folder}/${broker}`, nodeDisk)
    const names = view.list(`${folder}/${broker}`)
    const areIndexesFinal = hasFinalizedIndexes(broker) || names.includes(cleanShutdownName)
    return names.flatMap(name => {
      const path = `${broker}/${name}`
      if (isTemporaryFile(name)) return []
      if (view.isDirectory(`${folder}/${path}`)) return logFiles(view, folder, path, areIndexesFinal)
      return [{ ...locateFile(view, folder, path), isLinkable: false }]
    })
  })
}

function locateFile(view: SettledView, folder: string, path: string): Omit<BrokerFile, 'isLinkable'> {
  const location = view.locate(`${folder}/${path}`)
  return { path, storedPath: location.slice(folder.length + 1), bytes: statSync(location).size }
}

function logFiles(view: SettledView, folder: string, log: string, areIndexesFinal: boolean): BrokerFile[] {
  const names = view.list(`${folder}/${log}`).filter(name => !isTemporaryFile(name))
  const locate = (name: string) => locateFile(view, folder, `${log}/${name}`)
  const active = baseOffsetsIn(names, '.log').at(-1)
  const isActiveLarge = active !== undefined && locate(segmentFileName(active, '.log')).bytes > copiedBytesMax
  // The metadata log is small, and keeps its files open.
  const isMetadata = log.endsWith(`/${metadataDirectoryName}`)
  return names.flatMap(name => {
    const file = parseSegmentFileName(name)
    // After a crash these indexes are megabytes of zeros, and recovery rebuilds them.
    if (!areIndexesFinal && file?.offset === active && (file?.kind === '.index' || file?.kind === '.timeindex')) return []
    const isLogOrIndex = file !== undefined && file.kind !== '.snapshot'
    const isInSmallActiveSegment = file?.offset === active && !isActiveLarge
    return [{ ...locate(name), isLinkable: isLogOrIndex && !isMetadata && !isInSmallActiveSegment }]
  })
}

/** Throws FailureError unless `bytes` more fit on the disk of `folder`. */
export function requireSpace(folder: string, bytes: number, volume: Volume): void {
  const freeBytes = volume.freeBytes(folder)
  if (freeBytes >= bytes + spareBytes) return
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
  for (const { path, storedPath } of filesToCopy) copy(join(from, storedPath), join(to, path))
}

function canLink(folder: string, volume: Volume): boolean {
  const one = join(folder, 'one.tmp')
  const other = join(folder, 'other.tmp')
  writeFileSync(one, '')
  const isPossible = tryLink(one, other, volume)
  // This must not wait, because the brokers may be held.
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

function copy(from: string, to: string): void {
  retryWhileLockedSync(() => copyFileSync(from, to, constants.COPYFILE_FICLONE))
  if (!to.endsWith('.log')) return
  // Retention uses the modification time if the records have no timestamp.
  const { atime, mtime } = statSync(from)
  utimesSync(to, atime, mtime)
}

export const sumFileBytes = (files: readonly BrokerFile[]): number => files.reduce((sum, file) => sum + file.bytes, 0)

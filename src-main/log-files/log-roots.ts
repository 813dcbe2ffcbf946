import { readFileSync, readdirSync, statSync, type Dirent } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { parsePartitionDirectoryName, parseSegmentFileName } from '../../broker-core/kafka/model/file-names.ts'
import { parseMetaProperties, partitionMetadataName } from '../../broker-core/broker/storage/directory/meta-properties.ts'

/** A log directory. */
export interface LogRoot {
  readonly path: string
  /** If the user opened the folder of a single partition: its name. */
  readonly only?: string
}

/** The reason why a folder cannot be opened, as one line for the user. */
export class LogDirectoryError extends Error {
  override readonly name = 'LogDirectoryError'
}

/** How far below the opened folder log directories are searched, such as `node-1/data`. */
const depthMax = 3
/** The search stops after this many folders, since the user can open any folder, however large. */
const searchedMax = 2_000

/**
 * Finds the log directories for a folder: the folder itself, those below it (possibly of several brokers), or its parent if it is a
 * partition's folder. Throws LogDirectoryError if it cannot be read.
 */
export function findLogRoots(path: string): readonly LogRoot[] {
  const names = foldersIn(path)
  if (hasSegments(path)) return [singlePartitionRoot(path)]
  if (isRoot(path, names)) return [{ path }]
  const found = rootsBelow(path, names)
  return found.length === 0 ? [{ path }] : found
}

/** Breadth first, so that a limited search finds what is nearest. */
function rootsBelow(path: string, names: readonly string[]): LogRoot[] {
  const found: LogRoot[] = []
  let level = names.map(name => join(path, name))
  let searched = 0
  for (let depth = 1; depth <= depthMax && level.length > 0; depth += 1) {
    const next: string[] = []
    for (const folder of level) {
      if ((searched += 1) > searchedMax) return found
      const inside = foldersIfReadable(folder)
      if (isRoot(folder, inside)) found.push({ path: folder })
      else next.push(...inside.map(name => join(folder, name)))
    }
    level = next
  }
  return found
}

/** Checks the content, because other programs also create folders whose names end in a number. */
const isRoot = (path: string, names: readonly string[]): boolean =>
  readTextIfPresent(join(path, 'meta.properties')) !== undefined ||
  names.some(name => parsePartitionDirectoryName(name) !== undefined && isPartition(join(path, name)))

function singlePartitionRoot(path: string): LogRoot {
  const folder = resolve(path)
  if (parsePartitionDirectoryName(basename(folder)) !== undefined) return { path: dirname(folder), only: basename(folder) }
  throw new LogDirectoryError(
    `${path} contains the segments of a partition, but its name does not say of which: rename it to TOPIC-PARTITION, such as orders-0`,
  )
}

const isSegment = (name: string): boolean => {
  const parsed = parseSegmentFileName(name)
  return parsed?.kind === '.log' && parsed.suffix === ''
}

const hasSegments = (path: string): boolean => (namesIn(path) ?? []).some(isSegment)

export const isPartition = (directory: string): boolean =>
  (namesIn(directory) ?? []).some(name => name === partitionMetadataName || parseSegmentFileName(name)?.kind === '.log')

/** Undefined if the folder cannot be read. */
export function namesIn(directory: string): readonly string[] | undefined {
  try {
    return readdirSync(directory)
  } catch {
    return undefined
  }
}

export function foldersIn(path: string): string[] {
  try {
    return readdirSync(path, { withFileTypes: true })
      .filter(entry => isFolder(path, entry))
      .map(entry => entry.name)
  } catch (error) {
    throw new LogDirectoryError(`${path} ${describeReadError(path, error as NodeJS.ErrnoException)}`, { cause: error })
  }
}

function foldersIfReadable(path: string): string[] {
  try {
    return foldersIn(path)
  } catch {
    return []
  }
}

/** Brokers follow links, so partitions can be links to another disk. */
export function isFolder(path: string, entry: Dirent): boolean {
  if (!entry.isSymbolicLink()) return entry.isDirectory()
  try {
    return statSync(join(path, entry.name)).isDirectory()
  } catch {
    return false
  }
}

function describeReadError(path: string, { code }: NodeJS.ErrnoException): string {
  if (code === 'ENOENT') return 'does not exist'
  if (code === 'EACCES' || code === 'EPERM') return 'cannot be read: this user has no permission'
  if (code !== 'ENOTDIR') return 'cannot be read'
  const isArchive = /\.(tar|tgz|gz|zip|zst|xz|bz2|7z)$/i.test(path)
  return isArchive ? 'is not a folder: unpack it, and open the folder' : 'is not a folder: open the folder that contains it'
}

/** Explains why these log directories contain nothing to open. */
export function emptyReason(path: string, [first]: readonly LogRoot[]): string {
  const properties = first && readTextIfPresent(join(first.path, 'meta.properties'))
  if (properties === undefined) return `${path} contains no partitions: choose a broker’s log directory (log.dirs)`
  const { nodeId } = parseMetaProperties(properties)
  return `${path} is the log directory of ${nodeId === undefined ? 'a broker' : `broker ${nodeId}`}, but contains no partitions`
}

export function readTextIfPresent(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return undefined
  }
}

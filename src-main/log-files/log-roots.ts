import { readFileSync, readdirSync, statSync, type Dirent } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { parsePartitionDirectoryName, parseSegmentFileName } from '../../broker-core/kafka/model/file-names.ts'
import { parseMetaProperties, partitionMetadataName } from '../../broker-core/broker/storage/directory/meta-properties.ts'

/** A broker's log directory (an entry of `log.dirs`), found in a folder that the user has opened. */
export interface LogRoot {
  readonly path: string
  /** Set if the user opened the folder of a single partition. It is that folder's name, and the other partitions are ignored. */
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
  const subfolders = foldersIn(path)
  if (hasSegments(path)) return [toSinglePartitionRoot(path)]
  if (isLogDirectory(path, subfolders)) return [{ path }]
  const found = findRootsBelow(path, subfolders)
  return found.length === 0 ? [{ path }] : found
}

/** Searches breadth first, so that it has found the nearest log directories if it reaches a limit. */
function findRootsBelow(path: string, subfolders: readonly string[]): LogRoot[] {
  const found: LogRoot[] = []
  let foldersAtDepth = subfolders.map(name => join(path, name))
  let searchedCount = 0
  for (let depth = 1; depth <= depthMax && foldersAtDepth.length > 0; depth += 1) {
    const deeperFolders: string[] = []
    for (const folder of foldersAtDepth) {
      searchedCount += 1
      if (searchedCount > searchedMax) return found
      const children = foldersIfReadable(folder)
      if (isLogDirectory(folder, children)) found.push({ path: folder })
      else deeperFolders.push(...children.map(name => join(folder, name)))
    }
    foldersAtDepth = deeperFolders
  }
  return found
}

/**
 * A log directory has a `meta.properties` file or a partition's folder. The folder's content is checked as well as its name, because other
 * programs also create folders whose names end in a number.
 */
const isLogDirectory = (path: string, subfolders: readonly string[]): boolean =>
  readTextIfPresent(join(path, 'meta.properties')) !== undefined ||
  subfolders.some(name => parsePartitionDirectoryName(name) !== undefined && isPartition(join(path, name)))

function toSinglePartitionRoot(path: string): LogRoot {
  const folder = resolve(path)
  if (parsePartitionDirectoryName(basename(folder)) !== undefined) return { path: dirname(folder), only: basename(folder) }
  throw new LogDirectoryError(
    `${path} contains the segments of a partition, but its name does not say of which: rename it to TOPIC-PARTITION, such as orders-0`,
  )
}

/** True for a `.log` file without a further suffix, such as `.deleted`. */
const isSegment = (name: string): boolean => {
  const parsed = parseSegmentFileName(name)
  return parsed?.kind === '.log' && parsed.suffix === ''
}

const hasSegments = (path: string): boolean => (namesIn(path) ?? []).some(isSegment)

export const isPartition = (directory: string): boolean =>
  (namesIn(directory) ?? []).some(name => name === partitionMetadataName || parseSegmentFileName(name)?.kind === '.log')

/** Lists the names of the files and folders in a folder. Returns undefined if it cannot be read. */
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

/** Follows symbolic links, as brokers do, because a partition's folder can be a link to another disk. */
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

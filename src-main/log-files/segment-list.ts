import { baseOffsetsIn, segmentFileName } from '../../broker-core/kafka/model/file-names.ts'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { SegmentFile } from './batch-spans.ts'

export interface ListedDirectory {
  readonly names: readonly string[]
  /** In ascending order. */
  readonly segments: readonly SegmentFile[]
}

interface CachedListing extends ListedDirectory {
  readonly changedMs: number
}

/** Recent listings, by directory. A partition can have tens of thousands of files, and is queried repeatedly. */
const cachedListings = new Map<string, CachedListing>()
/** The cache holds at most this many names (about 30 MB). The oldest listings are evicted first. */
const cachedNamesMax = 200_000
let cachedNameCount = 0
/** A directory that changed just before it was listed could change again without a new mtime, so it is not cached. */
const settledAfterMs = 1_000

/** Lists a partition's files, from the cache if none was added, renamed or removed since. Throws if the directory cannot be read. */
export function listSegments(directory: string): ListedDirectory {
  const { mtimeMs: changedMs } = statSync(directory)
  const known = cachedListings.get(directory)
  if (known?.changedMs === changedMs) return known
  const isSettled = Date.now() - changedMs > settledAfterMs
  const names = readdirSync(directory)
  const listed = { names, segments: findSegments(directory, names), changedMs }
  evict(directory)
  if (isSettled) addToCache(directory, listed)
  return listed
}

function addToCache(directory: string, listed: CachedListing): void {
  for (const oldest of cachedListings.keys()) {
    if (cachedNameCount + listed.names.length <= cachedNamesMax) break
    evict(oldest)
  }
  cachedListings.set(directory, listed)
  cachedNameCount += listed.names.length
}

function evict(directory: string): void {
  cachedNameCount -= cachedListings.get(directory)?.names.length ?? 0
  cachedListings.delete(directory)
}

export interface SegmentStats {
  readonly sizeBytes: number
  readonly modifiedMs: number
}

/** A segment is sealed once it has a successor. Nothing is appended to it any more. */
const sealedStats = new WeakMap<SegmentFile, SegmentStats>()

/**
 * Returns a segment's size and mtime, or undefined if retention has deleted the file. A file that cannot be inspected, such as a circular
 * symlink, has size 0. Sealed segments are cached: they only change when their file is replaced, which produces a new listing.
 */
export function segmentStats(segment: SegmentFile): SegmentStats | undefined {
  const known = sealedStats.get(segment)
  if (known !== undefined) return known
  const stats = readStats(segment.path)
  const isSealed = segment.nextOffset !== undefined
  if (isSealed && stats !== undefined) sealedStats.set(segment, stats)
  return stats
}

function readStats(path: string): SegmentStats | undefined {
  try {
    const stats = statSync(path, { throwIfNoEntry: false })
    return stats?.isFile() === true ? { sizeBytes: stats.size, modifiedMs: stats.mtimeMs } : undefined
  } catch {
    return { sizeBytes: 0, modifiedMs: 0 }
  }
}

/** Returns a segment for each `.log` file among the names, in ascending order of base offsets. */
function findSegments(directory: string, names: readonly string[]): SegmentFile[] {
  const logNames = baseOffsetsIn(names, '.log').map(offset => segmentFileName(offset, '.log'))
  const offsets = logNames.map(name => Number(name.slice(0, -'.log'.length)))
  const folder = join(directory, '/')
  return logNames.map((name, index) => ({
    path: folder + name,
    baseOffset: offsets[index] as number,
    nextOffset: offsets[index + 1],
  }))
}

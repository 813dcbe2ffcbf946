// Lists the segment files in a partition's directory, with their sizes and times. A segment is *sealed* once a newer one exists, and only
// then has a `nextOffset`. Sealed segments don't change, so what is read about them is cached.
import { join } from 'node:path'
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { baseOffsetsIn } from '../../../broker-core/kafka/model/file-names.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import { notFound } from '../../base/failures.ts'
import { fileSizeOf, type SegmentFile } from '../../log-files/batch-spans.ts'
import { listSegments, segmentStats, type ListedDirectory, type SegmentStats } from '../../log-files/segment-list.ts'
import { getInt32, getInt64 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { timeEntries, timeEntryBytes, type IndexEntries } from '../../log-files/index-files.ts'

/** `listSegments` returns the same objects until a file is added, renamed or removed, so they can serve as cache keys. */
const newestTimeCache = new WeakMap<SegmentFile, { readonly timestampMs: number | undefined }>()

/** Returns the largest timestamp in a segment's time index, usually by reading only its last entry. Undefined if the index has none. */
export function newestTimeMs(segment: SegmentFile): number | undefined {
  if (segment.nextOffset === undefined) return readNewestTimeMs(segment)
  const cached = newestTimeCache.get(segment) ?? { timestampMs: readNewestTimeMs(segment) }
  newestTimeCache.set(segment, cached)
  return cached.timestampMs
}

function readNewestTimeMs(segment: SegmentFile): number | undefined {
  const lastEntry = readLastIndexEntry(segment.path.replace(/\.log$/, '.timeindex'))
  if (lastEntry === undefined) return undefined
  // An entry is a timestamp of 8 bytes, followed by a relative offset.
  const offset = segment.baseOffset + getInt32(lastEntry, 8)
  const isInSegment = offset >= segment.baseOffset && offset < (segment.nextOffset ?? Number.POSITIVE_INFINITY)
  // The index is damaged, or belongs to another segment.
  if (!isInSegment) return undefined
  const timestampMs = getInt64(lastEntry, 0)
  if (timestampMs > 0) return timestampMs
  // The file ends in preallocated zeros, so the last real entry has to be searched for.
  const { count, at } = timeEntries(segment)
  return count === 0 ? undefined : at(count - 1).timestampMs
}

function readLastIndexEntry(path: string): Uint8Array | undefined {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    return undefined
  }
  try {
    const count = Math.floor(fstatSync(file).size / timeEntryBytes)
    const entry = new Uint8Array(timeEntryBytes)
    if (count === 0) return undefined
    const readBytes = readSync(file, entry, 0, timeEntryBytes, (count - 1) * timeEntryBytes)
    return readBytes === timeEntryBytes ? entry : undefined
  } finally {
    closeSync(file)
  }
}

/** At most `countMax` entries, evenly spaced, including the first and the last. */
export function sampledEntries<Entry>({ count, at }: IndexEntries<Entry>, countMax: number): Entry[] {
  if (count <= countMax) return Array.from({ length: count }, (_, index) => at(index))
  return Array.from({ length: countMax }, (_, index) => at(Math.round((index * (count - 1)) / (countMax - 1))))
}

export interface StoredSegment extends SegmentFile, SegmentStats {}

export interface StoredFiles {
  readonly segments: readonly StoredSegment[]
  /** The `.log.deleted` files, which are waiting to be removed from the disk. */
  readonly removed: { readonly count: number; readonly sizeBytes: number }
  /** The offsets of the producer snapshots, in ascending order. */
  readonly snapshots: readonly number[]
}

/** Caches a directory's files, except its last segment, which is still growing. Concurrent callers share one read. */
const sealedFilesCache = new WeakMap<ListedDirectory, Promise<StoredFiles>>()

/** Reads only names and sizes; opens no file. */
export async function listStoredFiles(directory: string): Promise<StoredFiles> {
  const listing = listDirectoryOrFail(directory)
  const pendingFiles = sealedFilesCache.get(listing) ?? readSealedFiles(directory, listing)
  sealedFilesCache.set(listing, pendingFiles)
  const { segments, ...others } = await pendingFiles
  return { ...others, segments: [...segments, ...listing.segments.slice(-1).flatMap(addFileStats)] }
}

async function readSealedFiles(directory: string, listing: ListedDirectory): Promise<StoredFiles> {
  const segments: StoredSegment[] = []
  const pause = createYielder()
  for (const segment of listing.segments.slice(0, -1)) {
    await pause()
    segments.push(...addFileStats(segment))
  }
  return { segments, removed: sumDeletedFiles(directory, listing.names), snapshots: baseOffsetsIn(listing.names, '.snapshot') }
}

/** Returns the segment with its file stats, as a list of one. It is empty if retention has deleted the file since it was listed. */
function addFileStats(segment: SegmentFile): StoredSegment[] {
  const stats = segmentStats(segment)
  return stats === undefined ? [] : [{ ...segment, ...stats }]
}

function sumDeletedFiles(directory: string, names: readonly string[]): StoredFiles['removed'] {
  const removed = names.filter(name => name.endsWith('.log.deleted'))
  const sizes = removed.map(name => fileSizeOf(join(directory, name)))
  return { count: removed.length, sizeBytes: sizes.reduce((sum, size) => sum + size, 0) }
}

export const segmentFiles = (directory: string): readonly SegmentFile[] => listDirectoryOrFail(directory).segments

/** Throws NOT_FOUND if retention or compaction has removed the segment since it was shown. */
export const segmentFile = (directory: string, baseOffset: number): SegmentFile => segmentsFrom(directory, baseOffset)[0]

/** The segment and all after it. Throws like `segmentFile`. */
export function segmentsFrom(directory: string, baseOffset: number): readonly [SegmentFile, ...SegmentFile[]] {
  const all = segmentFiles(directory)
  const [first, ...following] = all.slice(all.findIndex(segment => segment.baseOffset === baseOffset))
  if (first?.baseOffset !== baseOffset) throw notFound(`segment ${baseOffset} is no longer on the disk`)
  return [first, ...following]
}

function listDirectoryOrFail(directory: string): ListedDirectory {
  try {
    return listSegments(directory)
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'is no longer there' : 'cannot be read'
    throw notFound(`${directory} ${reason}`)
  }
}

import { join } from 'node:path'
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { baseOffsetsIn } from '../../../broker-core/kafka/model/file-names.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import { notFound } from '../../base/failures.ts'
import { fileSizeOf, type SegmentFile } from '../../log-files/batch-spans.ts'
import { listSegments, segmentStats, type ListedDirectory, type SegmentStats } from '../../log-files/segment-list.ts'
import { getInt32, getInt64 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import { timeEntries, timeEntryBytes, type IndexEntries } from '../../log-files/index-files.ts'

/** Caches the times of sealed segments, which do not change. The keys stay valid until files are added or renamed. */
const knownTimes = new WeakMap<SegmentFile, { readonly timestampMs: number | undefined }>()

/** The largest timestamp of a sealed segment, without reading its whole index. Undefined if the index has none. */
export function newestTimeMs(segment: SegmentFile): number | undefined {
  if (segment.nextOffset === undefined) return readNewestTimeMs(segment)
  const known = knownTimes.get(segment) ?? { timestampMs: readNewestTimeMs(segment) }
  knownTimes.set(segment, known)
  return known.timestampMs
}

function readNewestTimeMs(segment: SegmentFile): number | undefined {
  const last = lastEntryOf(segment.path.replace(/\.log$/, '.timeindex'))
  if (last === undefined) return undefined
  const offset = segment.baseOffset + getInt32(last, 8)
  const isInside = offset >= segment.baseOffset && offset < (segment.nextOffset ?? Number.POSITIVE_INFINITY)
  // The index is damaged, or belongs to another segment.
  if (!isInside) return undefined
  if (getInt64(last, 0) > 0) return getInt64(last, 0)
  const { count, at } = timeEntries(segment)
  return count === 0 ? undefined : at(count - 1).timestampMs
}

function lastEntryOf(path: string): Uint8Array | undefined {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    return undefined
  }
  try {
    const count = Math.floor(fstatSync(file).size / timeEntryBytes)
    const entry = new Uint8Array(timeEntryBytes)
    return count > 0 && readSync(file, entry, 0, timeEntryBytes, (count - 1) * timeEntryBytes) === timeEntryBytes
      ? entry
      : undefined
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
  readonly removed: { readonly count: number; readonly sizeBytes: number }
  /** In ascending order. */
  readonly snapshots: readonly number[]
}

/** Caches a directory's files, except its last segment, which is still growing. Concurrent callers share one read. */
const known = new WeakMap<ListedDirectory, Promise<StoredFiles>>()

/** Reads only names and sizes; opens no file. */
export async function listStoredFiles(directory: string): Promise<StoredFiles> {
  const listed = filesIn(directory)
  const reading = known.get(listed) ?? sealedFiles(directory, listed)
  known.set(listed, reading)
  const { segments, ...others } = await reading
  return { ...others, segments: [...segments, ...listed.segments.slice(-1).flatMap(stored)] }
}

async function sealedFiles(directory: string, listed: ListedDirectory): Promise<StoredFiles> {
  const segments: StoredSegment[] = []
  const pause = createYielder()
  for (const segment of listed.segments.slice(0, -1)) {
    await pause()
    segments.push(...stored(segment))
  }
  return { segments, removed: removedFiles(directory, listed.names), snapshots: baseOffsetsIn(listed.names, '.snapshot') }
}

/** Empty if retention has deleted the file since the names were read. */
function stored(segment: SegmentFile): StoredSegment[] {
  const stats = segmentStats(segment)
  return stats === undefined ? [] : [{ ...segment, ...stats }]
}

function removedFiles(directory: string, names: readonly string[]): StoredFiles['removed'] {
  const removed = names.filter(name => name.endsWith('.log.deleted'))
  const sizes = removed.map(name => fileSizeOf(join(directory, name)))
  return { count: removed.length, sizeBytes: sizes.reduce((sum, size) => sum + size, 0) }
}

export const segmentFiles = (directory: string): readonly SegmentFile[] => filesIn(directory).segments

/** Throws NOT_FOUND if retention or compaction has removed the segment since it was shown. */
export const segmentFile = (directory: string, baseOffset: number): SegmentFile => segmentsFrom(directory, baseOffset)[0]

/** The segment and all after it. Throws like `segmentFile`. */
export function segmentsFrom(directory: string, baseOffset: number): readonly [SegmentFile, ...SegmentFile[]] {
  const all = segmentFiles(directory)
  const [first, ...following] = all.slice(all.findIndex(segment => segment.baseOffset === baseOffset))
  if (first?.baseOffset !== baseOffset) throw notFound(`segment ${baseOffset} is no longer on the disk`)
  return [first, ...following]
}

function filesIn(directory: string): ListedDirectory {
  try {
    return listSegments(directory)
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code === 'ENOENT' ? 'is no longer there' : 'cannot be read'
    throw notFound(`${directory} ${reason}`)
  }
}

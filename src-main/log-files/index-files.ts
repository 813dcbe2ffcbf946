// Reads the two sparse indexes of a log segment: `.index` maps offsets to file positions, and `.timeindex` maps timestamps to offsets.
// The files may be damaged or belong to another segment, so an entry can be checked against the `.log` file before it is trusted.
import { closeSync, openSync, readSync } from 'node:fs'
import { getInt32, getInt64 } from '../../broker-core/kafka/base/bytes/big-endian.ts'
import type { OffsetEntry, TimeEntry } from '../contract/views/storage.ts'
import { fileSizeOf, type SegmentFile, readBatchHeaders, getMaxTimestamp } from './batch-spans.ts'
import {
  batchBaseOffset,
  batchHeaderBytes,
  batchLastOffset,
  batchMagic,
  currentMagic,
} from '../../broker-core/kafka/records/batch-header.ts'
import { oldMessageHeader } from '../../broker-core/kafka/records/old-messages.ts'

/**
 * Finds the index entry from which to start reading: the last one for which `isBefore` is true. If that entry is invalid, earlier ones
 * are tried in doubling steps, and finally the start of the segment is used. Reading from the position of an invalid entry would report
 * valid batches as damaged.
 */
export function findLastValidEntry(
  segment: SegmentFile,
  { count, at }: IndexEntries<OffsetEntry>,
  isBefore: (entry: OffsetEntry) => boolean,
): { readonly used: OffsetEntry; readonly comparisons: number; readonly isDamaged: boolean } {
  const { found: countBefore, comparisons } = searchEntries(count, index => isBefore(at(index)))
  for (let index = countBefore - 1, step = 1; index >= 0; index -= step, step *= 2) {
    const entry = at(index)
    // `isBefore` is checked again, because the entries of a damaged index may be out of order.
    if (isBefore(entry) && isValidOffsetEntry(segment, entry))
      return { used: entry, comparisons, isDamaged: index !== countBefore - 1 }
  }
  return { used: { entry: 0, offset: segment.baseOffset, position: 0 }, comparisons, isDamaged: countBefore > 0 }
}

/** Whether the batch at the entry's position contains the entry's offset. */
export function isValidOffsetEntry({ path }: SegmentFile, { offset, position }: OffsetEntry): boolean {
  if (position < 0) return false
  const header = new Uint8Array(batchHeaderBytes)
  const file = openSync(path, 'r')
  try {
    if (readSync(file, header, 0, header.length, position) < header.length) return false
  } finally {
    closeSync(file)
  }
  if (batchMagic(header, 0) < currentMagic) {
    // Before Kafka 0.11, an entry could point to the first message of a message set, but hold the offset of the last one.
    const message = oldMessageHeader(header, 0)
    return message !== undefined && message.offset <= offset
  }
  return batchMagic(header, 0) === currentMagic && batchBaseOffset(header, 0) <= offset && batchLastOffset(header, 0) >= offset
}

/** Whether the entry's timestamp is the largest in the batch at the entry's offset. `from` is the position of an earlier batch. */
export function isValidTimeEntry(segment: SegmentFile, { offset, timestampMs }: TimeEntry, from: number): boolean {
  if (offset < segment.baseOffset || offset >= (segment.nextOffset ?? Number.POSITIVE_INFINITY)) return false
  for (const batch of readBatchHeaders(segment, from))
    if (batch.lastOffset >= offset) return getMaxTimestamp(batch) === timestampMs
  return false
}

/** The entries of an index file in order, read lazily. */
export interface IndexEntries<Entry> {
  readonly count: number
  /** `index` starts at 0. */
  at(index: number): Entry
}

/** An int32 offset, relative to the segment's base offset, and an int32 file position. */
export const offsetEntryBytes = 8
/** An int64 timestamp and an int32 relative offset. */
export const timeEntryBytes = 12

export function offsetEntries({ path, baseOffset }: SegmentFile): IndexEntries<OffsetEntry> {
  const { count, at: readEntry } = openEntries(path.replace(/\.log$/, '.index'), offsetEntryBytes)
  // The index of an active segment may end in zeros, which reserve room for more entries.
  const { found: usedCount } = searchEntries(count, index => getInt32(readEntry(index), 4) !== 0)
  return {
    count: usedCount,
    at(index) {
      const bytes = readEntry(index)
      return { entry: index + 1, offset: baseOffset + getInt32(bytes, 0), position: getInt32(bytes, 4) }
    },
  }
}

export function timeEntries({ path, baseOffset }: SegmentFile): IndexEntries<TimeEntry> {
  const { count, at: readEntry } = openEntries(path.replace(/\.log$/, '.timeindex'), timeEntryBytes)
  const { found: usedCount } = searchEntries(
    count,
    index => getInt64(readEntry(index), 0) !== 0 || getInt32(readEntry(index), 8) !== 0,
  )
  return {
    count: usedCount,
    at(index) {
      const bytes = readEntry(index)
      return { entry: index + 1, timestampMs: getInt64(bytes, 0), offset: baseOffset + getInt32(bytes, 8) }
    },
  }
}

/** Binary search. Returns the number of leading entries for which `predicate` is true, and the number of comparisons. */
export function searchEntries(
  count: number,
  predicate: (index: number) => boolean,
): { readonly found: number; readonly comparisons: number } {
  let low = 0
  let high = count
  let comparisons = 0
  while (low < high) {
    const middle = (low + high) >>> 1
    comparisons += 1
    if (predicate(middle)) low = middle + 1
    else high = middle
  }
  return { found: low, comparisons }
}

const entriesPerPage = 4_096

/**
 * Reads pages on demand, since Kafka preallocates 10 MB for each index of an active segment. A missing or unreadable file is treated as
 * all zeros: brokers rebuild it when they start.
 */
function openEntries(path: string, entryBytes: number): { readonly count: number; at(index: number): Uint8Array } {
  const count = Math.floor(fileSizeOf(path) / entryBytes)
  const pages = new Map<number, Uint8Array>()
  const loadPage = (index: number): Uint8Array => {
    const first = index - (index % entriesPerPage)
    const cached = pages.get(first)
    if (cached !== undefined) return cached
    const page = new Uint8Array(Math.min(entriesPerPage, count - first) * entryBytes)
    readInto(page, path, first * entryBytes)
    pages.set(first, page)
    return page
  }
  return {
    count,
    at(index) {
      const from = (index % entriesPerPage) * entryBytes
      return loadPage(index).subarray(from, from + entryBytes)
    },
  }
}

function readInto(bytes: Uint8Array, path: string, position: number): void {
  try {
    const file = openSync(path, 'r')
    try {
      readSync(file, bytes, 0, bytes.length, position)
    } finally {
      closeSync(file)
    }
  } catch {
    bytes.fill(0)
  }
}

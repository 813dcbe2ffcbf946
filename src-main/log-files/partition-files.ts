// Reads a partition straight from Kafka's segment and index files, without a broker.
// A span is a range of bytes in a segment file: a batch, messages in a format from before Kafka 0.11, or damaged bytes. Only a batch has a
// `header`. `batchSpans` lists the spans from a position on, and `asBatches` converts a span's bytes to batches, skipping damaged ones.
import { closeSync, openSync, readFileSync, readSync } from 'node:fs'
import { batchLastOffset, batchMaxTimestamp } from '../../broker-core/kafka/records/batch-header.ts'
import { decodeTransactionIndex } from '../../broker-core/broker/storage/segments/transaction-index.ts'
import {
  batchSpans,
  fileSizeOf,
  type BatchSpan,
  type SegmentFile,
  asBatches,
  getMaxTimestamp,
  readValidBatches,
} from './batch-spans.ts'
import { offsetEntries, searchEntries, timeEntries, isValidTimeEntry, findLastValidEntry } from './index-files.ts'
import type { TimeEntry } from '../contract/views/storage.ts'
import { listSegments, segmentStats } from './segment-list.ts'

const batchBytesMax = 104_857_600
/** How many damaged bytes are returned at most. */
const damagedBytesMax = 1_048_576

/** The files of one partition, read-only. A broker may be writing them at the same time. */
export interface PartitionFiles {
  readonly directory: string
  startOffset(): number
  /** The offset after the last batch on disk, even if that is incomplete. */
  endOffset(): number
  sizeBytes(): number
  /**
   * Reads from the batch that contains `offset`: at least that batch, otherwise up to `bytesMax`, damaged or not. Empty at the
   * end of the log.
   */
  read(offset: number, bytesMax: number): Uint8Array
  /** Finds the batch that contains the offset and how the index leads to it; undefined if there is none. */
  locate(offset: number): BatchPosition | undefined
  /** Finds the batch with the first record at or after the time. The caller has to find the record in it. */
  batchAt(timestampMs: number): Uint8Array | undefined
  /** The batch with the newest timestamp; undefined without records. */
  newest(): { readonly batch: Uint8Array; readonly timestampMs: number } | undefined
  /** Yields the valid batches, starting with the one that contains `offset`. Each buffer is only usable until the next is read. */
  batches(offset: number): Generator<Uint8Array>
  /** Lists the aborted transactions that overlap the offsets from `from` up to `to`. */
  aborted(from: number, to: number): readonly { readonly producerId: number; readonly firstOffset: number }[]
}

/** The position of a batch, found as a broker would: through the index, then header by header. */
export interface BatchPosition {
  readonly segmentPath: string
  readonly segmentBytes: number
  readonly isLastSegment: boolean
  readonly segmentCount: number
  readonly position: number
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
  readonly index: IndexPosition
  /** The number of headers that were read after the index entry, including that of the batch. */
  readonly scannedBatches: number
}

/** The entry of the offset index that was used. */
interface IndexPosition {
  /** The number of entries in the index. */
  readonly entries: number
  /** Starts at 1. 0 means that no entry is before the offset, so that reading starts with the segment. */
  readonly entry: number
  readonly offset: number
  readonly position: number
}

interface FoundBatch {
  readonly segment: SegmentFile
  readonly span: BatchSpan
}

export function partitionFiles(directory: string, logStartOffset: () => number | undefined): PartitionFiles {
  const segments = () => listSegments(directory).segments
  /** Recomputed when the last segment has grown. */
  let cachedEnd: { readonly path: string; readonly size: number; readonly end: number } | undefined
  const findBatch = (offset: number): FoundBatch | undefined => {
    const all = segments()
    const firstIndex = all.findLastIndex(segment => segment.baseOffset <= offset)
    for (const segment of all.slice(Math.max(0, firstIndex)))
      for (const span of batchSpans(segment, findIndexEntry(segment, offset).position))
        if (span.lastOffset >= offset) return { segment, span }
    return undefined
  }
  return {
    directory,
    startOffset: () => Math.max(logStartOffset() ?? 0, segments()[0]?.baseOffset ?? 0),
    endOffset() {
      const last = segments().at(-1)
      if (last === undefined) return 0
      const sizeNow = fileSizeOf(last.path)
      if (cachedEnd?.path === last.path && cachedEnd.size === sizeNow) return cachedEnd.end
      // Scan from the last index entry to the end of the segment.
      let end = last.baseOffset
      for (const { lastOffset } of batchSpans(last, findIndexEntry(last, Number.MAX_SAFE_INTEGER).position)) end = lastOffset + 1
      cachedEnd = { path: last.path, size: sizeNow, end }
      return end
    },
    sizeBytes: () => segments().reduce((sum, segment) => sum + (segmentStats(segment)?.sizeBytes ?? 0), 0),
    read(offset, bytesMax) {
      const found = findBatch(offset)
      return found === undefined ? new Uint8Array(0) : readFrom(found, bytesMax)
    },
    locate: offset => locate(segments(), offset),
    batchAt(timestampMs) {
      const all = segments()
      for (const [index, segment] of all.entries()) {
        const start = findStartPositionByTime(segment, timestampMs, index === all.length - 1)
        if (start === undefined) continue
        for (const span of batchSpans(segment, start)) {
          if (getMaxTimestamp(span) < timestampMs) continue
          const batches = asBatches(readSpan({ segment, span }), span)
          const found = batches.find(batch => batchMaxTimestamp(batch, 0) >= timestampMs)
          if (found !== undefined) return found
        }
      }
      return undefined
    },
    newest() {
      // The newest span is found by headers alone. If its records turn out to be damaged, it is excluded, and the search is repeated.
      const damagedSpans = new Set<string>()
      for (;;) {
        const newestSpan = findNewestSpan(segments(), damagedSpans)
        if (newestSpan === undefined) return undefined
        const { timestampMs, span } = newestSpan
        const batch = asBatches(readSpan(newestSpan), span).find(it => batchMaxTimestamp(it, 0) === timestampMs)
        if (batch !== undefined) return { batch, timestampMs }
        damagedSpans.add(toSpanKey(newestSpan))
      }
    },
    batches: offset => batchesFrom(segments(), offset),
    aborted: (from, to) =>
      segments()
        .flatMap(segment => decodeTransactionIndex(readIfExists(segment.path.replace(/\.log$/, '.txnindex'))))
        .filter(it => it.lastOffset >= from && it.firstOffset < to)
        .map(({ producerId, firstOffset }) => ({ producerId, firstOffset })),
  }
}

const toSpanKey = ({ segment, span }: FoundBatch): string => `${segment.path} ${span.position}`

function* batchesFrom(segments: readonly SegmentFile[], offset: number): Generator<Uint8Array> {
  const firstIndex = segments.findLastIndex(segment => segment.baseOffset <= offset)
  for (const segment of segments.slice(Math.max(0, firstIndex)))
    for (const batch of readValidBatches(segment, findIndexEntry(segment, offset).position))
      if (batchLastOffset(batch, 0) >= offset) yield batch
}

function findNewestSpan(
  segments: readonly SegmentFile[],
  damagedSpans: ReadonlySet<string>,
): (FoundBatch & { readonly timestampMs: number }) | undefined {
  let newestSpan: (FoundBatch & { readonly timestampMs: number }) | undefined
  for (const segment of segments)
    for (const span of batchSpans(segment, 0)) {
      const timestampMs = getMaxTimestamp(span)
      if (timestampMs <= (newestSpan?.timestampMs ?? -1) || damagedSpans.has(toSpanKey({ segment, span }))) continue
      newestSpan = { segment, span, timestampMs }
    }
  return newestSpan
}

export function readIfExists(path: string): Uint8Array {
  try {
    return readFileSync(path)
  } catch {
    return new Uint8Array(0)
  }
}

function locate(segments: readonly SegmentFile[], offset: number): BatchPosition | undefined {
  const segmentIndex = segments.findLastIndex(segment => segment.baseOffset <= offset)
  const segment = segments[segmentIndex]
  if (segment === undefined) return undefined
  const index = findIndexEntry(segment, offset)
  let scannedBatches = 0
  for (const { position, sizeBytes, firstOffset, lastOffset } of batchSpans(segment, index.position)) {
    scannedBatches += 1
    if (lastOffset < offset) continue
    return {
      segmentPath: segment.path,
      segmentBytes: fileSizeOf(segment.path),
      isLastSegment: segmentIndex === segments.length - 1,
      segmentCount: segments.length,
      position,
      sizeBytes,
      baseOffset: firstOffset,
      lastOffset,
      index,
      scannedBatches,
    }
  }
  return undefined
}

/** Returns the last valid entry of the offset index at or before the offset. */
function findIndexEntry(segment: SegmentFile, offset: number): IndexPosition {
  const entries = offsetEntries(segment)
  return { entries: entries.count, ...findLastValidEntry(segment, entries, it => it.offset <= offset).used }
}

/**
 * The position in the segment at which to start looking for a time. Undefined if all records are older, which is only known for a
 * closed segment: the last entry of its index is its largest timestamp.
 */
function findStartPositionByTime(segment: SegmentFile, timestampMs: number, isActive: boolean): number | undefined {
  const timeIndex = timeEntries(segment)
  const isValid = (entry: TimeEntry) => isValidTimeEntry(segment, entry, findIndexEntry(segment, entry.offset).position)
  const lastEntry = timeIndex.count === 0 ? undefined : timeIndex.at(timeIndex.count - 1)
  if (!isActive && lastEntry !== undefined && lastEntry.timestampMs < timestampMs && isValid(lastEntry)) return undefined
  const { found: olderEntryCount } = searchEntries(timeIndex.count, index => timeIndex.at(index).timestampMs < timestampMs)
  const lastOlderEntry = olderEntryCount === 0 ? undefined : timeIndex.at(olderEntryCount - 1)
  return lastOlderEntry === undefined || !isValid(lastOlderEntry) ? 0 : findIndexEntry(segment, lastOlderEntry.offset).position
}

const readSpan = (found: FoundBatch): Uint8Array => readFrom(found, 0)

/** Reads the whole span, and continues in the same segment up to a total of `bytesMax`. */
function readFrom({ segment, span }: FoundBatch, bytesMax: number): Uint8Array {
  const spanBytes = Math.min(span.sizeBytes, span.header === undefined ? damagedBytesMax : batchBytesMax)
  const length = Math.min(Math.max(spanBytes, bytesMax), fileSizeOf(segment.path) - span.position)
  const bytes = new Uint8Array(length)
  const file = openSync(segment.path, 'r')
  try {
    return bytes.subarray(0, readSync(file, bytes, 0, length, span.position))
  } finally {
    closeSync(file)
  }
}

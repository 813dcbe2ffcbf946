// Reads a partition straight from Kafka's segment and index files, without a broker.
// A span is a range of bytes in a segment file, normally one batch. `readBatchHeaders` lists the spans from a byte position on.
import { readFileSync } from 'node:fs'
import { batchLastOffset } from '../../broker-core/kafka/records/batch-header.ts'
import { decodeTransactionIndex } from '../../broker-core/broker/storage/segments/transaction-index.ts'
import {
  findBatchAtTime,
  findIndexEntry,
  findNewestBatch,
  findSpanAtOffset,
  type IndexPosition,
  listSegmentsFrom,
  readFromSpan,
} from './batch-lookup.ts'
import { readBatchHeaders, fileSizeOf, type SegmentFile, readValidBatches } from './batch-spans.ts'
import { listSegments, segmentStats } from './segment-list.ts'

/** The files of one partition, read-only. A broker may be writing them at the same time. */
export interface PartitionFiles {
  readonly directory: string
  startOffset(): number
  /** The offset after the last batch on disk, even if that batch is incomplete. */
  endOffset(): number
  sizeBytes(): number
  /**
   * Reads up to `bytesMax` bytes, starting at the batch that contains `offset`. As in a Fetch, the first batch is returned even if it is
   * larger. Damaged bytes are included. The result is empty at the end of the log.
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
  /** The entry of the offset index that was used. */
  readonly index: IndexPosition
  /** The number of headers that were read after the index entry, including that of the batch. */
  readonly scannedBatches: number
}

export function partitionFiles(directory: string, logStartOffset: () => number | undefined): PartitionFiles {
  const segments = () => listSegments(directory).segments
  /** Recomputed when the last segment has grown. */
  let cachedEnd: { readonly path: string; readonly size: number; readonly end: number } | undefined
  return {
    directory,
    startOffset: () => Math.max(logStartOffset() ?? 0, segments()[0]?.baseOffset ?? 0),
    endOffset() {
      const last = segments().at(-1)
      if (last === undefined) return 0
      const sizeNow = fileSizeOf(last.path)
      if (cachedEnd?.path === last.path && cachedEnd.size === sizeNow) return cachedEnd.end
      cachedEnd = { path: last.path, size: sizeNow, end: scanEndOffset(last) }
      return cachedEnd.end
    },
    sizeBytes: () => segments().reduce((sum, segment) => sum + (segmentStats(segment)?.sizeBytes ?? 0), 0),
    read(offset, bytesMax) {
      const found = findSpanAtOffset(segments(), offset)
      return found === undefined ? new Uint8Array(0) : readFromSpan(found, bytesMax)
    },
    locate: offset => locate(segments(), offset),
    batchAt: timestampMs => findBatchAtTime(segments(), timestampMs),
    newest: () => findNewestBatch(segments),
    batches: offset => batchesFrom(segments(), offset),
    aborted: (from, to) =>
      segments()
        .flatMap(segment => decodeTransactionIndex(readIfExists(segment.path.replace(/\.log$/, '.txnindex'))))
        .filter(it => it.lastOffset >= from && it.firstOffset < to)
        .map(({ producerId, firstOffset }) => ({ producerId, firstOffset })),
  }
}

/** Scans the batch headers from the last index entry to the end of the segment. */
function scanEndOffset(segment: SegmentFile): number {
  const lastIndexEntry = findIndexEntry(segment, Number.MAX_SAFE_INTEGER)
  let endOffset = segment.baseOffset
  for (const { lastOffset } of readBatchHeaders(segment, lastIndexEntry.position)) endOffset = lastOffset + 1
  return endOffset
}

function* batchesFrom(segments: readonly SegmentFile[], offset: number): Generator<Uint8Array> {
  for (const segment of listSegmentsFrom(segments, offset))
    for (const batch of readValidBatches(segment, findIndexEntry(segment, offset).position))
      if (batchLastOffset(batch, 0) >= offset) yield batch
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
  for (const { position, sizeBytes, firstOffset, lastOffset } of readBatchHeaders(segment, index.position)) {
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

// Reads a partition's log segments: batches for Fetch, and offsets by timestamp for ListOffsets. Accessors such as
// `batchBaseOffset(bytes, at)` read a header field of the batch that starts at index `at`. A `position` is a byte position in a file.
import { assert } from '../../kafka/base/assert.ts'
import { CompressionError, type Compression } from '../../kafka/env/codec.ts'
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchHeaderBytes,
  batchIsLogAppendTime,
  batchLastOffset,
  batchLeaderEpoch,
  batchMaxTimestamp,
  batchSizeBytes,
} from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import { CorruptRecords, openRecords } from '../../kafka/records/record-reader.ts'
import type { ReadQuery, ReadResult, TimedOffset } from './partition-log.ts'
import type { SegmentList } from './segments/segment-list.ts'
import type { Segment } from './segments/segment.ts'

export const emptyRead = (fromOffset: number): ReadResult => ({
  chunks: [],
  sizeBytes: 0,
  firstBatchBaseOffset: -1,
  nextOffset: fromOffset,
})

/**
 * Reads from the page cache, from one segment per call as in Kafka. Continues with the next segment when compaction left nothing
 * in the first.
 */
export function readSegments(segments: SegmentList, query: ReadQuery): ReadResult {
  for (let i = Math.max(0, segments.indexOf(query.fromOffset)); i < segments.count; i++) {
    const segment = segments.all[i]!
    if (segment.baseOffset >= query.belowOffset) break
    const position = segment.readStart(query.fromOffset)
    if (position !== undefined) return readFrom(segment, position, query)
  }
  return emptyRead(query.fromOffset)
}

/** Reads the file once, and a second time only if the first batch is larger than `maxBytes`. */
function readFrom(segment: Segment, position: number, query: ReadQuery): ReadResult {
  let bytes = segment.read(position, Math.max(query.maxBytes, batchHeaderBytes), query.allocate)
  const firstBatchBytes = batchSizeBytes(bytes, 0)
  if (firstBatchBytes > query.maxBytes) {
    if (!query.atLeastOneBatch) return emptyRead(query.fromOffset)
    bytes = segment.read(position, firstBatchBytes, query.allocate)
  }
  const { sizeBytes, nextOffset } = measureBatchesBelow(bytes, query.belowOffset)
  if (sizeBytes === 0) return emptyRead(query.fromOffset)
  // The next fetch probably continues here, and can then skip the index lookup.
  segment.noteReadEnd(nextOffset, position + sizeBytes)
  // The file returns fewer bytes than requested only at its end.
  const hasReachedFileEnd = bytes.length < query.maxBytes
  const returnsAllBytes = sizeBytes === bytes.length
  const hasMoreRecords = nextOffset < query.belowOffset
  return {
    chunks: [returnsAllBytes ? bytes : bytes.subarray(0, sizeBytes)],
    sizeBytes,
    firstBatchBaseOffset: batchBaseOffset(bytes, 0),
    nextOffset,
    endsAtSegment: hasReachedFileEnd && returnsAllBytes && hasMoreRecords,
  }
}

/** Returns the first record from `fromOffset` on and below `belowOffset` whose timestamp is >= `timestampMs` (LO-05). */
export function findOffsetForTime(
  segments: SegmentList,
  compression: Compression,
  query: { readonly timestampMs: number; readonly fromOffset: number; readonly belowOffset: number },
): TimedOffset | undefined {
  for (const segment of segments.from(query.fromOffset)) {
    if (segment.baseOffset >= query.belowOffset) return undefined
    if (segment.maxTimestampMs < query.timestampMs) continue
    const found = findInSegment(segment, compression, query)
    if (found !== undefined) return found.offset < query.belowOffset ? found : undefined
  }
  return undefined
}

function findInSegment(
  segment: Segment,
  compression: Compression,
  query: { readonly timestampMs: number; readonly fromOffset: number },
): TimedOffset | undefined {
  const scanFromOffset = Math.max(segment.timeIndex.offsetBefore(query.timestampMs), query.fromOffset)
  let found: TimedOffset | undefined
  // The scan continues as long as the callback returns true.
  segment.scanHeaders(segment.offsetIndex.positionBefore(scanFromOffset), (bytes, at, position) => {
    if (batchMaxTimestamp(bytes, at) < query.timestampMs || batchLastOffset(bytes, at) < query.fromOffset) return true
    found = findInBatchAt(segment, position, compression, query)
    return found === undefined
  })
  return found
}

function findInBatchAt(
  segment: Segment,
  position: number,
  compression: Compression,
  query: { readonly timestampMs: number; readonly fromOffset: number },
): TimedOffset | undefined {
  const batch = readBatch(segment, position)
  try {
    return findInRecords(batch, compression, query)
  } catch (error) {
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
    // Uses the header of a batch that cannot be decoded, so that one bad batch does not fail the whole request.
    const timestampMs = batchMaxTimestamp(batch, 0)
    if (timestampMs < query.timestampMs) return undefined
    return { offset: Math.max(batchBaseOffset(batch, 0), query.fromOffset), timestampMs, leaderEpoch: batchLeaderEpoch(batch, 0) }
  }
}

/** Throws CorruptRecords or CompressionError. */
function findInRecords(
  batch: Uint8Array,
  compression: Compression,
  query: { readonly timestampMs: number; readonly fromOffset: number },
): TimedOffset | undefined {
  const appendTime = batchIsLogAppendTime(batch, 0) ? batchMaxTimestamp(batch, 0) : undefined
  const records = openRecords(batch, 0, compression)
  while (records.next()) {
    const timestampMs = appendTime ?? batchBaseTimestamp(batch, 0) + records.timestampDelta
    const offset = batchBaseOffset(batch, 0) + records.offsetDelta
    if (timestampMs >= query.timestampMs && offset >= query.fromOffset) {
      return { offset, timestampMs, leaderEpoch: batchLeaderEpoch(batch, 0) }
    }
  }
  return undefined
}

/** Kafka's value for a record without a timestamp. */
const noTimestamp = -1

/** A record must have a larger timestamp than this to replace `best`. Until there is a best record, any real timestamp will do. */
const getTimestampToBeat = (best: TimedOffset | undefined): number => best?.timestampMs ?? noTimestamp

/** For ListOffsets with MAX_TIMESTAMP: returns the first record with the largest timestamp of the whole log. */
export function findOffsetOfMaxTimestamp(
  segments: SegmentList,
  compression: Compression,
  logStartOffset: number,
): TimedOffset | undefined {
  let best: TimedOffset | undefined
  for (const segment of segments.from(logStartOffset)) {
    if (segment.maxTimestampMs <= getTimestampToBeat(best)) continue
    const query = { timestampMs: segment.maxTimestampMs, fromOffset: logStartOffset }
    // The largest timestamp of the segment may be below the log start; then the rest of the segment is searched.
    const found = findInSegment(segment, compression, query) ?? findLargestTimestampFrom(segment, compression, logStartOffset)
    if (found !== undefined && found.timestampMs > getTimestampToBeat(best)) best = found
  }
  return best
}

/** Returns the record with the largest timestamp among those of the segment from `fromOffset` on. */
function findLargestTimestampFrom(segment: Segment, compression: Compression, fromOffset: number): TimedOffset | undefined {
  let best: TimedOffset | undefined
  const start = segment.locate(fromOffset)
  if (start === undefined) return undefined
  // The callback always returns true, so that all batches are scanned.
  segment.scanHeaders(start.position, (bytes, at, position) => {
    if (batchMaxTimestamp(bytes, at) <= getTimestampToBeat(best)) return true
    // If the batch starts before `fromOffset`, the largest timestamp in its header may belong to an excluded record. The loop then
    // keeps looking for a record with a larger timestamp than the best so far, until there is none.
    const isWholeBatchIncluded = batchBaseOffset(bytes, at) >= fromOffset
    let minTimestampMs = isWholeBatchIncluded ? batchMaxTimestamp(bytes, at) : getTimestampToBeat(best) + 1
    for (;;) {
      const found = findInBatchAt(segment, position, compression, { timestampMs: minTimestampMs, fromOffset })
      if (found === undefined) return true
      best = found
      minTimestampMs = found.timestampMs + 1
    }
  })
  return best
}

/** The whole batch that starts at `position`. */
export function readBatch(segment: Segment, position: number): Uint8Array {
  const header = segment.read(position, batchHeaderBytes)
  return segment.read(position, batchSizeBytes(header, 0))
}

/** Returns the size of the leading complete batches that lie entirely below `belowOffset`, and the offset after them. */
function measureBatchesBelow(bytes: Uint8Array, belowOffset: number): { sizeBytes: number; nextOffset: number } {
  let size = 0
  let nextOffset = -1
  for (let end = batchEnd(bytes, 0); end !== -1; end = batchEnd(bytes, size)) {
    const lastOffset = batchLastOffset(bytes, size)
    if (lastOffset >= belowOffset) break
    nextOffset = lastOffset + 1
    size = end
  }
  assert(size === 0 || size >= batchHeaderBytes, 'whole batches')
  return { sizeBytes: size, nextOffset }
}

// Reads segment files that no broker has recovered, so they may be damaged. A file is divided into consecutive spans. A span is one record
// batch, a run of messages in the formats from before Kafka 0.11, or a run of damaged bytes. After damage, reading continues at the next
// valid batch. For example, if the middle one of three batches is overwritten, the spans are: a batch with offsets 0 to 9, damaged bytes
// that are assumed to have held offsets 10 to 19, and a batch with offsets 20 to 29.
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs'
import {
  batchBaseOffset,
  batchHeaderBytes,
  batchLastOffset,
  batchLastOffsetDelta,
  batchMagic,
  batchRecordCount,
  batchSizeBytes,
  currentMagic,
  batchCrcIsValid,
  batchMaxTimestamp,
} from '../../broker-core/kafka/records/batch-header.ts'
import { checkedBytesMax, hasValidChecksumAt, findNextValidBatch, type OpenFile } from './find-valid-batch.ts'
import { oldMessagesAt, type OldMessages } from './old-messages.ts'
import { crc32c } from '../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../broker-core/kafka/env/node/codecs/compression.ts'
import { batchEnd } from '../../broker-core/kafka/records/batch-iterator.ts'
import { convertOldMessages } from '../../broker-core/kafka/records/old-messages.ts'

/** A range of a segment file: a batch, old messages, or damaged bytes. */
export interface BatchSpan {
  readonly position: number
  /** A span of damaged bytes extends to the next valid batch. */
  readonly sizeBytes: number
  readonly firstOffset: number
  readonly lastOffset: number
  /** Undefined for damaged bytes and for old messages. Even with a valid header, the records may be damaged. */
  readonly header: Uint8Array | undefined
  /** Set for messages in the formats from before Kafka 0.11. */
  readonly old?: OldMessages
  /** Why these bytes cannot be read, if more is known than that they are damaged. */
  readonly problem?: string
}

export interface SegmentFile {
  readonly path: string
  readonly baseOffset: number
  /** The base offset of the next segment; undefined for the last one. */
  readonly nextOffset: number | undefined
}

/** A segment file during one walk through its spans. */
interface OpenSegment extends OpenFile {
  /** The base offset of the next segment; undefined for the last one. */
  readonly nextOffset: number | undefined
  /** Reads the bytes of a batch header. Near the end of the file, the result is shorter than a header. */
  readonly headerAt: (position: number) => Uint8Array
}

/** A segment cannot cover more offsets, because its index stores them relative to the base offset, in four bytes. */
const offsetsPerSegment = 2 ** 31

/** Yields the spans of a segment from the byte position `from`, which must be the start of a batch. */
export function* readBatchHeaders({ path, baseOffset, nextOffset }: SegmentFile, from: number): Generator<BatchSpan> {
  const file = openSync(path, 'r')
  const { size, mtimeMs: writtenMs } = fstatSync(file)
  const segment: OpenSegment = {
    file,
    path,
    size,
    writtenMs,
    nextOffset,
    // All offsets in the segment must be below this one.
    offsetEnd: Math.min(nextOffset ?? Number.POSITIVE_INFINITY, baseOffset + offsetsPerSegment),
    // Limits the bytes whose checksums are verified during this walk.
    budget: { bytesLeft: checkedBytesMax },
    headerAt: createHeaderReader(file, size),
  }
  try {
    // The lowest offset that the next span may have.
    let offsetMin = baseOffset
    let position = from
    while (position < size) {
      const span =
        readBatchSpan(segment, position, offsetMin) ??
        readOldMessagesSpan(segment, position, offsetMin) ??
        readDamagedSpan(segment, position, offsetMin)
      if (span === undefined) return
      // Damaged bytes between two batches with consecutive offsets cover no offsets, and are skipped.
      if (span.lastOffset >= span.firstOffset) yield span
      offsetMin = Math.max(offsetMin, span.lastOffset + 1)
      position += span.sizeBytes
    }
  } finally {
    closeSync(file)
  }
}

/** Returns the span of the batch at this position, or undefined if there is no plausible batch header. */
function readBatchSpan(segment: OpenSegment, position: number, offsetMin: number): BatchSpan | undefined {
  const { offsetEnd, headerAt } = segment
  const header = headerAt(position)
  if (!isPlausibleHeader(header, offsetMin, offsetEnd)) return undefined
  // A lower magic byte normally means an old message. But if the batch checksum is valid, this is a batch with a damaged magic byte.
  if (batchMagic(header, 0) < currentMagic && !hasValidChecksumAt(segment, position)) return undefined
  const sizeBytes = batchSizeBytes(header, 0)
  const span = { position, sizeBytes, firstOffset: batchBaseOffset(header, 0), lastOffset: batchLastOffset(header, 0), header }
  // If another header follows where this batch ends, its length is right, and the costly checksum need not be verified.
  const nextHeader = headerAt(position + sizeBytes)
  if (hasCurrentMagic(nextHeader) && isPlausibleHeader(nextHeader, offsetMin + 1, offsetEnd))
    return fitBeforeNextBatch(span, batchBaseOffset(nextHeader, 0), offsetMin)
  return hasValidChecksumAt(segment, position) ? span : { ...span, ...findEndOfDamagedBatch(segment, position, header) }
}

/** Makes the offsets of a batch end before `nextBaseOffset`, at which the following batch begins. */
function fitBeforeNextBatch(span: BatchSpan, nextBaseOffset: number, offsetMin: number): BatchSpan {
  if (span.firstOffset < nextBaseOffset) return { ...span, lastOffset: Math.min(span.lastOffset, nextBaseOffset - 1) }
  // The batch's base offset is too high. The checksum doesn't cover that field, and trusting it would hide all following batches. So the
  // batch counts as damaged, and takes the offsets between its neighbours.
  const problem = `its offset ${span.firstOffset} does not fit the next batch`
  return { ...span, firstOffset: offsetMin, lastOffset: nextBaseOffset - 1, header: undefined, problem }
}

/** The length of a damaged batch may be wrong, so it is taken to extend to the next valid batch. */
function findEndOfDamagedBatch(
  segment: OpenSegment,
  position: number,
  header: Uint8Array,
): Pick<BatchSpan, 'sizeBytes' | 'lastOffset'> {
  const { size, nextOffset } = segment
  const nextValidBatch = findNextValidBatch(segment, position + 1, batchBaseOffset(header, 0) + 1)
  // If neither a batch nor a segment follows, this is the end of the log. That batch is often incomplete, after a crash or during a write.
  const endOffset = nextValidBatch?.firstOffset ?? nextOffset ?? estimateLastOffset(header) + 1
  return { sizeBytes: (nextValidBatch?.position ?? size) - position, lastOffset: endOffset - 1 }
}

/**
 * Estimates the last offset of a damaged batch at the end of the log. Its offset delta may be garbage, so the record count caps it.
 * Otherwise the log could seem to have billions of offsets.
 */
const estimateLastOffset = (header: Uint8Array): number =>
  batchBaseOffset(header, 0) + Math.min(batchLastOffsetDelta(header, 0), Math.max(0, batchRecordCount(header, 0) - 1))

function readOldMessagesSpan(
  { file, headerAt, size, offsetEnd }: OpenSegment,
  position: number,
  offsetMin: number,
): BatchSpan | undefined {
  const old = oldMessagesAt(headerAt, { file, position, size, next: offsetMin, end: offsetEnd })
  return old && { position, ...old, header: undefined }
}

/** Returns the span of damaged bytes up to the next valid batch, or undefined if the log ends at this position. */
function readDamagedSpan(segment: OpenSegment, position: number, offsetMin: number): BatchSpan | undefined {
  const { file, size, nextOffset } = segment
  // In the last segment, zeros at the end are preallocated space.
  if (nextOffset === undefined && isPreallocatedFrom(file, position)) return undefined
  const nextValidBatch = findNextValidBatch(segment, position, offsetMin)
  // Damaged bytes at the very end of the log are assumed to cover one offset.
  const endOffset = nextValidBatch?.firstOffset ?? nextOffset ?? offsetMin + 1
  const sizeBytes = (nextValidBatch?.position ?? size) - position
  return { position, sizeBytes, firstOffset: offsetMin, lastOffset: endOffset - 1, header: undefined }
}

/** This many zeros, or zeros up to the end of the file, count as preallocated space. A disk page that was lost in a crash is smaller. */
const preallocatedZerosMin = 1_048_576

function isPreallocatedFrom(file: number, position: number): boolean {
  const bytes = new Uint8Array(preallocatedZerosMin)
  const readBytes = readSync(file, bytes, 0, bytes.length, position)
  // All are zero if the first one is, and each equals the next. This compares at the speed of memory.
  return bytes[0] === 0 && Buffer.compare(bytes.subarray(0, readBytes - 1), bytes.subarray(1, readBytes)) === 0
}

/** Checks the magic byte, which rarely matches by chance after a wrong batch length. */
const hasCurrentMagic = (header: Uint8Array): boolean =>
  header.length === batchHeaderBytes && batchMagic(header, 0) === currentMagic

function isPlausibleHeader(header: Uint8Array, offsetMin: number, offsetEnd: number): boolean {
  if (header.length < batchHeaderBytes || batchSizeBytes(header, 0) < batchHeaderBytes) return false
  return batchBaseOffset(header, 0) >= offsetMin && batchLastOffsetDelta(header, 0) >= 0 && batchLastOffset(header, 0) < offsetEnd
}

/** How many bytes are read at a time while walking from header to header. */
const walkBytes = 262_144

/** Returns a buffered reader for the batch header at any position. */
function createHeaderReader(file: number, size: number): (position: number) => Uint8Array {
  const window = new Uint8Array(Math.min(walkBytes, size))
  let windowAt = 0
  let windowEnd = 0
  return position => {
    if (position >= size) return new Uint8Array(0)
    if (position < windowAt || Math.min(position + batchHeaderBytes, size) > windowEnd) {
      windowAt = position
      windowEnd = position + readSync(file, window, 0, Math.min(walkBytes, size - position), position)
    }
    return window.slice(position - windowAt, Math.min(position + batchHeaderBytes, windowEnd) - windowAt)
  }
}

const readAheadBytes = 1_048_576
/** Larger batches are skipped. Brokers reject them too. */
const batchBytesMax = 104_857_600

/** Yields a segment's valid batches, starting at a position. Each buffer is only usable until the next is read. */
export function* readValidBatches(segment: SegmentFile, from: number): Generator<Uint8Array> {
  const file = openSync(segment.path, 'r')
  // The part of the file that has been read ahead, and its position.
  let window = new Uint8Array(0)
  let windowAt = 0
  try {
    for (const span of readBatchHeaders(segment, from)) {
      const { position, sizeBytes, header, old } = span
      const isDamaged = header === undefined && old === undefined
      if (isDamaged || sizeBytes > batchBytesMax) continue
      if (position + sizeBytes > windowAt + window.length) {
        const bytes = new Uint8Array(Math.max(readAheadBytes, sizeBytes))
        window = bytes.subarray(0, readSync(file, bytes, 0, bytes.length, position))
        windowAt = position
      }
      yield* asBatches(window.subarray(position - windowAt, position - windowAt + sizeBytes), span)
    }
  } finally {
    closeSync(file)
  }
}

/** Converts the bytes of a span to batches of the current format, skipping damaged ones. */
export function asBatches(bytes: Uint8Array, { old }: BatchSpan): Uint8Array[] {
  if (old === undefined) return isIntactBatch(bytes) ? [bytes] : []
  return convertOldMessages(bytes, 0, { crc32c, compression: nodeCompression }).batches.filter(it => it instanceof Uint8Array)
}

/** Whether the batch is complete and its checksum is correct. */
const isIntactBatch = (batch: Uint8Array): boolean => batchEnd(batch, 0) !== -1 && batchCrcIsValid(batch, 0, crc32c)

/** The largest timestamp of a span; -1 if it has none. */
export const getMaxTimestamp = ({ header, old }: BatchSpan): number =>
  header === undefined ? (old?.newestMs ?? -1) : batchMaxTimestamp(header, 0)

/** Returns 0 for a file that is missing or cannot be read. */
export function fileSizeOf(path: string): number {
  try {
    return statSync(path, { throwIfNoEntry: false })?.size ?? 0
  } catch {
    return 0
  }
}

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

const readAheadBytes = 1_048_576
/** Larger batches are skipped. Brokers reject them too. */
const batchBytesMax = 104_857_600

/** The directory may not have been recovered, and the timestamps of a damaged batch are worthless. */
const isValid = (batch: Uint8Array): boolean => batchEnd(batch, 0) !== -1 && batchCrcIsValid(batch, 0, crc32c)

/** The largest timestamp of a span; -1 if it has none. */
export const newestMsOf = ({ header, old }: BatchSpan): number =>
  header === undefined ? (old?.newestMs ?? -1) : batchMaxTimestamp(header, 0)

/** Converts the bytes to batches of the current format, skipping damaged ones. */
export function asBatches(bytes: Uint8Array, { old }: BatchSpan): Uint8Array[] {
  if (old === undefined) return isValid(bytes) ? [bytes] : []
  return convertOldMessages(bytes, 0, { crc32c, compression: nodeCompression }).batches.filter(it => it instanceof Uint8Array)
}

/** Yields a segment's valid batches, starting at a position. Each buffer is only usable until the next is read. */
export function* readValidBatches(segment: SegmentFile, from: number): Generator<Uint8Array> {
  const file = openSync(segment.path, 'r')
  let window = new Uint8Array(0)
  let windowAt = 0
  try {
    for (const span of batchSpans(segment, from)) {
      const { position, sizeBytes, header, old } = span
      if ((header === undefined && old === undefined) || sizeBytes > batchBytesMax) continue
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

/** How many bytes are read at a time while walking from header to header. */
const walkBytes = 262_144

/** A part of a segment: a batch, or damaged bytes. */
export interface BatchSpan {
  readonly position: number
  /** For damaged bytes: up to the next batch. */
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

/** 0 for a file that is missing or cannot be read. */
export function fileSizeOf(path: string): number {
  try {
    return statSync(path, { throwIfNoEntry: false })?.size ?? 0
  } catch {
    return 0
  }
}

/** Index entries store offsets relative to the segment's base offset, in four bytes. */
const offsetsPerSegment = 2 ** 31

/**
 * Yields the parts of a segment, starting at a batch. The directory may not have been recovered, so it continues with the next
 * valid batch after damaged bytes.
 */
export function* batchSpans({ path, baseOffset, nextOffset }: SegmentFile, from: number): Generator<BatchSpan> {
  const file = openSync(path, 'r')
  const { size, mtimeMs: writtenMs } = fstatSync(file)
  const open: OpenSegment = {
    file,
    path,
    size,
    writtenMs,
    nextOffset,
    offsetEnd: Math.min(nextOffset ?? Number.POSITIVE_INFINITY, baseOffset + offsetsPerSegment),
    budget: { bytesLeft: checkedBytesMax },
    headerAt: headerReader(file, size),
  }
  try {
    let next = baseOffset
    for (let position = from; position < size; ) {
      const span = batchAt(open, position, next) ?? oldSpanAt(open, position, next) ?? damageAt(open, position, next)
      if (span === undefined) return
      if (span.lastOffset >= span.firstOffset) yield span
      next = Math.max(next, span.lastOffset + 1)
      position += span.sizeBytes
    }
  } finally {
    closeSync(file)
  }
}

interface OpenSegment extends OpenFile {
  readonly nextOffset: number | undefined
  readonly headerAt: (position: number) => Uint8Array
}

/** Undefined if there is no valid header. */
function batchAt(open: OpenSegment, position: number, next: number): BatchSpan | undefined {
  const { offsetEnd, headerAt } = open
  const header = headerAt(position)
  if (!isHeader(header, next, offsetEnd)) return undefined
  if (batchMagic(header, 0) < currentMagic && !hasValidChecksumAt(open, position)) return undefined
  const firstOffset = batchBaseOffset(header, 0)
  const lastOffset = batchLastOffset(header, 0)
  const sizeBytes = batchSizeBytes(header, 0)
  const span = { position, sizeBytes, firstOffset, lastOffset, header }
  const following = headerAt(position + sizeBytes)
  if (isCurrent(following) && isHeader(following, next + 1, offsetEnd)) {
    const end = batchBaseOffset(following, 0)
    if (end > firstOffset) return { ...span, lastOffset: Math.min(lastOffset, end - 1) }
    // The checksum does not cover the base offset. Trusting a wrong one would lose all following batches.
    const problem = `its offset ${firstOffset} does not fit the next batch`
    return { ...span, firstOffset: next, lastOffset: end - 1, header: undefined, problem }
  }
  return hasValidChecksumAt(open, position) ? span : { ...span, ...damagedEnd(open, position, header) }
}

/** The length of a damaged batch may be wrong, so it is taken to extend to the next valid batch. */
function damagedEnd(open: OpenSegment, position: number, header: Uint8Array): Pick<BatchSpan, 'sizeBytes' | 'lastOffset'> {
  const { size, nextOffset } = open
  const found = findNextValidBatch(open, position + 1, batchBaseOffset(header, 0) + 1)
  // The last batch may be incomplete, after a crash or because it is just being written.
  const endOffset = found?.firstOffset ?? nextOffset ?? lastOffsetByCount(header) + 1
  return { sizeBytes: (found?.position ?? size) - position, lastOffset: endOffset - 1 }
}

function oldSpanAt({ file, headerAt, size, offsetEnd }: OpenSegment, position: number, next: number): BatchSpan | undefined {
  const old = oldMessagesAt(headerAt, { file, position, size, next, end: offsetEnd })
  return old && { position, ...old, header: undefined }
}

/** Returns the bytes up to the next valid batch; undefined if the log ends before them. */
function damageAt(open: OpenSegment, position: number, next: number): BatchSpan | undefined {
  const { file, size, nextOffset } = open
  // Zeros at the end are preallocated space.
  if (nextOffset === undefined && isZeroFrom(file, position)) return undefined
  const found = findNextValidBatch(open, position, next)
  const endOffset = found?.firstOffset ?? nextOffset ?? next + 1
  const sizeBytes = (found?.position ?? size) - position
  return { position, sizeBytes, firstOffset: next, lastOffset: endOffset - 1, header: undefined }
}

/**
 * The last offset of a damaged batch at the end of the log. It is limited by the number of records, so that the log does not seem
 * to be endless.
 */
const lastOffsetByCount = (header: Uint8Array): number =>
  batchBaseOffset(header, 0) + Math.min(batchLastOffsetDelta(header, 0), Math.max(0, batchRecordCount(header, 0) - 1))

/** This many zeros count as preallocated space. A page lost by the disk is smaller. */
const zeroBytes = 1_048_576

function isZeroFrom(file: number, position: number): boolean {
  const bytes = new Uint8Array(zeroBytes)
  const read = readSync(file, bytes, 0, bytes.length, position)
  // All are zero if the first one is, and each equals the next. This compares at the speed of memory.
  return bytes[0] === 0 && Buffer.compare(bytes.subarray(0, read - 1), bytes.subarray(1, read)) === 0
}

/** Checks the magic byte, which rarely matches by chance after a wrong batch length. */
const isCurrent = (header: Uint8Array): boolean => header.length === batchHeaderBytes && batchMagic(header, 0) === currentMagic

function isHeader(header: Uint8Array, next: number, end: number): boolean {
  if (header.length < batchHeaderBytes || batchSizeBytes(header, 0) < batchHeaderBytes) return false
  return batchBaseOffset(header, 0) >= next && batchLastOffsetDelta(header, 0) >= 0 && batchLastOffset(header, 0) < end
}

/** Returns a buffered reader for the batch header at any position. */
function headerReader(file: number, size: number): (position: number) => Uint8Array {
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

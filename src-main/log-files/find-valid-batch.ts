// Finds the next intact record batch after a damaged part of a segment file. It looks for the magic byte, checks whether the header
// around it is plausible, and then verifies the checksum.
import { readSync } from 'node:fs'
import { getUint32 } from '../../broker-core/kafka/base/bytes/big-endian.ts'
import { crc32c } from '../../broker-core/kafka/env/node/codecs/checksum.ts'
import {
  batchBaseOffset,
  batchHeaderBytes,
  batchLastOffsetDelta,
  batchMagic,
  batchRecordCount,
  batchSizeBytes,
  currentMagic,
} from '../../broker-core/kafka/records/batch-header.ts'

const windowBytes = 1_048_576
/** The positions of these fields in a batch header. */
const magicAt = 16
const crcAt = 17
/** The checksum covers everything from the attributes on. */
const checksummedFrom = 21
/**
 * Limit for the bytes whose checksums are compared during one walk through a segment. Malicious files could otherwise require time
 * proportional to the square of their size.
 */
export const checkedBytesMax = 268_435_456
/** After this many damaged bytes, the search stops and the rest of the segment counts as damaged. */
const searchedBytesMax = 1_073_741_824
/** Results are cached, because every read of a damaged segment would repeat the same search. */
const cacheSizeMax = 1_000

export interface OpenFile {
  /** The file descriptor. */
  readonly file: number
  readonly path: string
  readonly size: number
  /** The file's modification time. */
  readonly writtenMs: number
  /** All offsets of the segment are before this one. */
  readonly offsetEnd: number
  /** How many more bytes may be checksummed. `hasValidChecksumAt` subtracts from it. */
  readonly budget: { bytesLeft: number }
}

interface FoundBatch {
  readonly position: number
  readonly firstOffset: number
}

const searchCache = new Map<string, FoundBatch | undefined>()

/** Whether the batch at a position has a valid checksum, and therefore a valid length. False once the budget is used up. */
export function hasValidChecksumAt({ file, size, budget }: OpenFile, position: number): boolean {
  const header = new Uint8Array(batchHeaderBytes)
  if (readSync(file, header, 0, header.length, position) < header.length) return false
  const sizeBytes = batchSizeBytes(header, 0)
  if (sizeBytes < batchHeaderBytes || position + sizeBytes > size || sizeBytes > budget.bytesLeft) return false
  budget.bytesLeft -= sizeBytes
  return computeFileCrc(file, position + checksummedFrom, position + sizeBytes) === getUint32(header, crcAt)
}

/** Computes the CRC of a file range, continuing from `seed`. Reads in chunks, since a damaged length may be far too large. */
export function computeFileCrc(file: number, from: number, to: number, seed?: number): number {
  const bytes = new Uint8Array(Math.min(windowBytes, Math.max(0, to - from)))
  let crc = seed ?? crc32c(new Uint8Array(0))
  for (let at = from; at < to; ) {
    const bytesRead = readSync(file, bytes, 0, Math.min(bytes.length, to - at), at)
    // The file became shorter in the meantime.
    if (bytesRead === 0) break
    crc = crc32c(bytes.subarray(0, bytesRead), crc)
    at += bytesRead
  }
  return crc
}

/** Finds the first batch at or after `from` with a valid checksum and an offset of at least `minOffset`. */
export function findNextValidBatch(segment: OpenFile, from: number, minOffset: number): FoundBatch | undefined {
  const key = [segment.path, segment.size, segment.writtenMs, from, minOffset].join(' ')
  if (searchCache.has(key)) return searchCache.get(key)
  const found = search(segment, from, minOffset)
  if (searchCache.size >= cacheSizeMax) searchCache.clear()
  searchCache.set(key, found)
  return found
}

/** Reads the file in windows that overlap by the size of a header, so that every header is complete in one of them. */
function search(segment: OpenFile, from: number, minOffset: number): FoundBatch | undefined {
  const { file, size } = segment
  const window = new Uint8Array(Math.min(windowBytes + batchHeaderBytes, Math.max(0, size - from)))
  const end = Math.min(size, from + searchedBytesMax)
  for (let start = from; start + batchHeaderBytes <= end; start += windowBytes) {
    const bytes = window.subarray(0, readSync(file, window, 0, Math.min(window.length, size - start), start))
    for (let at = bytes.indexOf(currentMagic, magicAt); at !== -1; at = bytes.indexOf(currentMagic, at + 1)) {
      const batchAt = at - magicAt
      const belongsToNextWindow = batchAt >= windowBytes
      if (belongsToNextWindow || !mayBeBatch(segment, bytes, batchAt, size - start - batchAt, minOffset)) continue
      if (hasValidChecksumAt(segment, start + batchAt))
        return { position: start + batchAt, firstOffset: batchBaseOffset(bytes, batchAt) }
    }
  }
  return undefined
}

/** A strict pre-check that avoids false positives, because verifying a checksum can mean reading the rest of the file. */
function mayBeBatch({ offsetEnd }: OpenFile, bytes: Uint8Array, at: number, bytesToFileEnd: number, minOffset: number): boolean {
  if (at + batchHeaderBytes > bytes.length || batchMagic(bytes, at) !== currentMagic) return false
  const size = batchSizeBytes(bytes, at)
  const offset = batchBaseOffset(bytes, at)
  if (size < batchHeaderBytes || size > bytesToFileEnd || offset < minOffset || offset >= offsetEnd) return false
  // Compaction may leave fewer records than the batch has offsets, but there are never more.
  const lastOffsetDelta = batchLastOffsetDelta(bytes, at)
  const count = batchRecordCount(bytes, at)
  return lastOffsetDelta >= 0 && count >= 0 && count <= lastOffsetDelta + 1
}

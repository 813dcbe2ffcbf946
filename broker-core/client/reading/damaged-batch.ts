// Detects damaged record batches in fetched bytes, and finds the next intact one, so that a consumer can skip the damage.
import type { Crc32c } from '../../kafka/env/codec.ts'
import {
  batchBaseOffset,
  batchCrcIsValid,
  batchHeaderBytes,
  batchLastOffset,
  batchLastOffsetDelta,
  batchMagic,
  batchOverheadBytes,
  batchRecordCount,
  batchSizeBytes,
  currentMagic,
} from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'

/** A range of offsets that cannot be read, because the stored bytes are damaged. */
export interface DamagedBatch {
  readonly firstOffset: number
  /** The last offset, inclusive. */
  readonly lastOffset: number
  /** A description of the damage for the user. */
  readonly damage: string
  /** The damaged bytes. Empty if the broker itself cannot read them. */
  readonly bytes: Uint8Array
}

/** The position after the magic byte, which has the record format's version. It is the same in all versions. */
export const headerPrefixBytes = 17

/**
 * Limit for the bytes that are checked when searching for the next valid batch. Without it, malicious data could require time
 * proportional to the square of its size.
 */
const searchBytesMax = 268_435_456

/** Describes the damage of the batch at `at`; undefined if the batch is valid. A wrong base offset goes unnoticed: the CRC omits it. */
export function problemAt(bytes: Uint8Array, at: number, crc32c: Crc32c): string | undefined {
  const availableBytes = bytes.length - at
  if (availableBytes < headerPrefixBytes) return `cut off: only ${availableBytes} bytes of its header are there`
  const magic = batchMagic(bytes, at)
  if (magic !== currentMagic) return `record format ${magic} is unknown: it is newer than this program, or that byte is damaged`
  if (availableBytes < batchHeaderBytes) return `cut off: only ${availableBytes} bytes of its header are there`
  const size = batchSizeBytes(bytes, at)
  if (size < batchHeaderBytes) return `impossible length: ${size - batchOverheadBytes}`
  if (size > availableBytes) return `cut off: ${availableBytes} of ${size} bytes are there`
  if (!batchCrcIsValid(bytes, at, crc32c)) return 'wrong checksum'
  const count = batchRecordCount(bytes, at)
  const lastOffsetDelta = batchLastOffsetDelta(bytes, at)
  return count < 0 || lastOffsetDelta < 0 || count > lastOffsetDelta + 1
    ? `impossible count: ${count} records in ${lastOffsetDelta + 1} offsets`
    : undefined
}

/** Returns the position of the next batch after the damaged one at `at`, or -1. Its base offset must be greater than `aboveOffset`. */
export function nextBatchAt(bytes: Uint8Array, at: number, aboveOffset: number, crc32c: Crc32c): number {
  const size = batchSizeBytes(bytes, at)
  // Usually the length is correct, so the next batch follows immediately. It may be damaged, too.
  if (size >= batchHeaderBytes && looksLikeBatch(bytes, at + size, aboveOffset)) return at + size
  // Otherwise, try every byte that could be a magic byte, until the batch around it has a valid checksum.
  let searchBytesLeft = searchBytesMax
  for (
    let magicAt = bytes.indexOf(currentMagic, at + headerPrefixBytes);
    magicAt !== -1;
    magicAt = bytes.indexOf(currentMagic, magicAt + 1)
  ) {
    const start = magicAt - headerPrefixBytes + 1
    const end = batchEnd(bytes, start)
    if (end === -1 || !looksLikeBatch(bytes, start, aboveOffset)) continue
    if (batchCrcIsValid(bytes, start, crc32c)) return start
    searchBytesLeft -= end - start
    if (searchBytesLeft < 0) return -1
  }
  return -1
}

/** Whether the header at `at` is plausible. The checksum is not verified. */
function looksLikeBatch(bytes: Uint8Array, at: number, aboveOffset: number): boolean {
  if (at + batchHeaderBytes > bytes.length || batchMagic(bytes, at) !== currentMagic) return false
  const offset = batchBaseOffset(bytes, at)
  const lastOffsetDelta = batchLastOffsetDelta(bytes, at)
  const count = batchRecordCount(bytes, at)
  return (
    offset > aboveOffset &&
    batchSizeBytes(bytes, at) >= batchHeaderBytes &&
    lastOffsetDelta >= 0 &&
    count >= 0 &&
    count <= lastOffsetDelta + 1
  )
}

/** Returns the last offset that a damaged batch's header claims. Undefined if the header is implausible or the offset is out of range. */
export function claimedLastOffset(bytes: Uint8Array, from: number, to: number): number | undefined {
  if (bytes.length < batchHeaderBytes || batchMagic(bytes, 0) !== currentMagic) return undefined
  const last = batchLastOffset(bytes, 0)
  const isPossible = batchRecordCount(bytes, 0) <= batchLastOffsetDelta(bytes, 0) + 1
  return isPossible && last >= from && last <= to ? last : undefined
}

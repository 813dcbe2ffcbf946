import type { Crc32c } from '../../../kafka/env/codec.ts'
import { batchBaseOffset, batchCrcIsValid, batchOverheadBytes, batchSizeBytes } from '../../../kafka/records/batch-header.ts'
import { batchEnd } from '../../../kafka/records/batch-iterator.ts'
import { CorruptRecords } from '../../../kafka/records/record-varint.ts'
import type { Segment } from './segment.ts'

const blockBytes = 1024 * 1024

/**
 * Yields the batches of a segment in order. The file is read in blocks of 1 MiB, or more for a larger batch, and each batch is a view of
 * its block. CRCs are checked, because the caller rewrites the batches, and a new CRC would hide damage. Throws CorruptRecords.
 */
export function* batchesOfSegment(segment: Segment, crc32c: Crc32c): Generator<Uint8Array> {
  let blockPosition = 0
  let readBytes = blockBytes
  while (blockPosition < segment.sizeBytes) {
    const block = segment.read(blockPosition, readBytes)
    let batchStart = 0
    // `batchEnd` returns -1 when the rest of the block is not a complete batch.
    for (let end = batchEnd(block, 0); end !== -1; end = batchEnd(block, batchStart)) {
      if (!batchCrcIsValid(block, batchStart, crc32c))
        throw new CorruptRecords(describeWrongCrc(segment, block, batchStart, blockPosition))
      yield block.subarray(batchStart, end)
      batchStart = end
    }
    if (batchStart === 0) {
      // The block has no complete batch. Unless the first batch's length is invalid, read again with a block that is large enough.
      const hasLengthField = block.length >= batchOverheadBytes
      const firstBatchBytes = hasLengthField ? batchSizeBytes(block, 0) : 0
      if (firstBatchBytes <= block.length || firstBatchBytes > segment.sizeBytes - blockPosition) {
        throw new CorruptRecords(`no batch at ${blockPosition} of ${segment.logPath}`)
      }
      readBytes = firstBatchBytes
    } else {
      readBytes = blockBytes
    }
    blockPosition += batchStart
  }
}

const describeWrongCrc = (segment: Segment, block: Uint8Array, batchStart: number, blockPosition: number): string =>
  `the batch at offset ${batchBaseOffset(block, batchStart)}, position ${blockPosition + batchStart} of ${segment.logPath}, has a wrong CRC`

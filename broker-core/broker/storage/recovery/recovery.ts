import type { Compression, Crc32c } from '../../../kafka/env/codec.ts'
import {
  batchBaseOffset,
  batchCrcIsValid,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchOverheadBytes,
  batchSizeBytes,
  currentMagic,
} from '../../../kafka/records/batch-header.ts'
import { batchEnd } from '../../../kafka/records/batch-iterator.ts'
import type { DirectoryFiles } from '../directory/directory-files.ts'
import type { EpochCache } from '../epoch-cache.ts'
import { noteProducerOf } from '../producers/log-producers.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import type { Segment } from '../segments/segment.ts'

const blockBytesMin = 4 * 1024 * 1024

interface RecoveryTargets {
  readonly files: DirectoryFiles
  readonly crc32c: Crc32c
  readonly compression: Compression
  readonly producers: ProducerStates
  /** Undefined if the leader epochs need not be rebuilt. */
  readonly epochs: EpochCache | undefined
  readonly indexIntervalBytes: number
  onProgress?(bytes: number): void
  /** The bytes from `position` on are about to be removed. */
  beforeCut(position: number, nextOffset: number): void
}

/**
 * Checks every batch of the segment, including its CRC, and rebuilds indexes, epochs and producers (DISK-31 in docs/rules). At
 * the first invalid batch it truncates the segment, and `isWhole` is false. `nextOffset` is the lowest offset that the segment
 * may start with, and in the result the offset after its last valid batch.
 */
export function recoverSegment(
  segment: Segment,
  nextOffset: number,
  targets: RecoveryTargets,
): { isWhole: boolean; nextOffset: number } {
  const fileBytes = targets.files.sizeOf(segment.logPath)
  segment.forgetContent()
  let expectedOffset = Math.max(nextOffset, segment.baseOffset)
  let position = 0
  let block = new Uint8Array(Math.min(blockBytesMin, fileBytes))
  while (position < fileBytes) {
    const readBytes = targets.files.read(
      segment.logPath,
      block.subarray(0, Math.min(block.length, fileBytes - position)),
      position,
    )
    const blockResult = replayValidBatches(segment, block.subarray(0, readBytes), expectedOffset, targets)
    expectedOffset = blockResult.nextOffset
    position += blockResult.bytes
    targets.onProgress?.(blockResult.bytes)
    if (blockResult.isBroken) break
    if (blockResult.bytes > 0) continue
    // The block held no complete batch. Read it again with a larger block if that is the only reason.
    const batchBytes = readFirstBatchSize(block.subarray(0, readBytes))
    if (batchBytes <= block.length || batchBytes > fileBytes - position) break
    block = new Uint8Array(batchBytes)
  }
  const isWhole = position === fileBytes
  if (!isWhole) {
    targets.beforeCut(position, expectedOffset)
    segment.cutTo(position, expectedOffset)
  }
  return { isWhole, nextOffset: expectedOffset }
}

/** Returns 0 if the bytes end before the batch's length field does. */
const readFirstBatchSize = (bytes: Uint8Array): number => (bytes.length < batchOverheadBytes ? 0 : batchSizeBytes(bytes, 0))

/** Adds the complete batches in `bytes` to the segment's indexes, the epochs and the producers, up to the first invalid one. */
function replayValidBatches(segment: Segment, bytes: Uint8Array, nextOffset: number, targets: RecoveryTargets) {
  let expectedOffset = nextOffset
  let at = 0
  for (let end = batchEnd(bytes, 0); end !== -1; at = end, end = batchEnd(bytes, at)) {
    if (!isValidBatch(segment, bytes, at, expectedOffset, targets.crc32c))
      return { bytes: at, nextOffset: expectedOffset, isBroken: true }
    segment.noteBatch(bytes, at, targets.indexIntervalBytes)
    const epoch = batchLeaderEpoch(bytes, at)
    if (epoch >= 0) targets.epochs?.assign(epoch, batchBaseOffset(bytes, at))
    const abortedTransaction = noteProducerOf(targets.producers, bytes, at, targets.compression)
    if (abortedTransaction !== undefined) segment.transactionIndex.append(abortedTransaction)
    expectedOffset = batchLastOffset(bytes, at) + 1
  }
  return { bytes: at, nextOffset: expectedOffset, isBroken: false }
}

function isValidBatch(segment: Segment, bytes: Uint8Array, at: number, nextOffset: number, crc32c: Crc32c): boolean {
  if (batchMagic(bytes, at) !== currentMagic) return false
  const baseOffset = batchBaseOffset(bytes, at)
  const lastOffset = batchLastOffset(bytes, at)
  if (baseOffset < nextOffset || lastOffset < baseOffset || !segment.canHold(lastOffset)) return false
  return batchCrcIsValid(bytes, at, crc32c)
}

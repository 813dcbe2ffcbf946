import { joinBytes } from '../../../../broker-core/kafka/base/bytes/join-bytes.ts'
import { CompressionError, compressionNames } from '../../../../broker-core/kafka/env/codec.ts'
import {
  batchBaseOffset,
  batchCompression,
  batchCrcIsValid,
  batchLeaderEpoch,
  batchRecordCount,
  stampOffsetAndEpoch,
} from '../../../../broker-core/kafka/records/batch-header.ts'
import { batchesIn, wholeBatchesBytes } from '../../../../broker-core/kafka/records/batch-iterator.ts'
import { recompressBatch } from '../../../../broker-core/kafka/records/batch-recompression.ts'
import type { BatchCodecs } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { CorruptRecords } from '../../../../broker-core/kafka/records/record-varint.ts'

/*
 * A bundle is a file with an extract (a "slice") of a cluster's topics. It compresses many batches together with zstd, which gains
 * little on batches that are already compressed. So each batch is decompressed first. The number of its original codec is stored in its
 * leader epoch field, which is meaningless in another cluster. 0 means that the batch is stored as it was.
 */

/** Leaves the compression level to the codec. */
const defaultLevel = undefined

/** Converts batches to the form in which a bundle stores them. Each result is valid only until the next, which may reuse its buffer. */
export function* plainBatches(chunks: readonly Uint8Array[], codecs: BatchCodecs): Generator<Uint8Array> {
  let copyBuffer = new Uint8Array()
  for (const chunk of chunks)
    for (const batch of batchesIn(chunk)) {
      const codec = batchCompression(batch, 0) ?? 'none'
      const hasCompressedRecords = codec !== 'none' && batchRecordCount(batch, 0) !== 0
      const decompressed = hasCompressedRecords ? tryDecompress(batch, codecs) : undefined
      if (decompressed === undefined) {
        // The batch is copied, so that overwriting its leader epoch does not change the caller's bytes.
        if (batch.length > copyBuffer.length) copyBuffer = new Uint8Array(batch.length * 2)
        copyBuffer.set(batch)
      }
      const stored = decompressed ?? copyBuffer.subarray(0, batch.length)
      const codecNumber = decompressed === undefined ? 0 : compressionNames.indexOf(codec)
      stampOffsetAndEpoch(stored, 0, batchBaseOffset(batch, 0), codecNumber)
      yield stored
    }
}

/** Returns undefined for a corrupt batch. It is then stored unchanged, because it may be the bug that the slice is meant to reproduce. */
function tryDecompress(batch: Uint8Array, codecs: BatchCodecs): Uint8Array | undefined {
  try {
    return recompressBatch(batch, 'none', defaultLevel, codecs)
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return undefined
    throw error
  }
}

/** Recompresses a piece (consecutive batches of one partition, as read from a bundle) with the original codecs. Throws CorruptRecords. */
export function restoreCodecs(piece: Uint8Array, codecs: BatchCodecs): Uint8Array {
  if (wholeBatchesBytes(piece) < piece.length) throw new CorruptRecords('a batch is cut off')
  const batches = [...batchesIn(piece)]
  if (batches.every(batch => batchLeaderEpoch(batch, 0) === 0)) return piece
  return joinBytes(batches.map(batch => restoreCodec(batch, codecs)))
}

function restoreCodec(batch: Uint8Array, codecs: BatchCodecs): Uint8Array {
  const codec = compressionNames[batchLeaderEpoch(batch, 0)]
  if (codec === 'none') return batch
  if (codec === undefined || batchCompression(batch, 0) !== 'none') throw new CorruptRecords('a batch names no valid codec')
  // Recompressing computes a new checksum, which would hide any corruption.
  if (!batchCrcIsValid(batch, 0, codecs.crc32c)) throw new CorruptRecords('a batch has a wrong checksum')
  return recompressBatch(batch, codec, defaultLevel, codecs)
}

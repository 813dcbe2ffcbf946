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
 * zstd gains little on individually compressed batches, so a bundle stores them uncompressed. The original codec is stored in the
 * leader epoch field, which is meaningless in another cluster.
 */

/** Converts batches to the form in which a bundle stores them. Each result is valid only until the next one. */
export function* plainBatches(chunks: readonly Uint8Array[], codecs: BatchCodecs): Generator<Uint8Array> {
  let copy = new Uint8Array()
  for (const chunk of chunks)
    for (const batch of batchesIn(chunk)) {
      const codec = batchCompression(batch, 0) ?? 'none'
      const plain = codec === 'none' || batchRecordCount(batch, 0) === 0 ? undefined : decompressed(batch, codecs)
      if (plain === undefined && batch.length > copy.length) copy = new Uint8Array(batch.length * 2)
      if (plain === undefined) copy.set(batch)
      const stored = plain ?? copy.subarray(0, batch.length)
      stampOffsetAndEpoch(stored, 0, batchBaseOffset(batch, 0), plain === undefined ? 0 : compressionNames.indexOf(codec))
      yield stored
    }
}

/** A batch that can't be decompressed is kept unchanged: it may be the very bug that the slice is meant to reproduce. */
function decompressed(batch: Uint8Array, codecs: BatchCodecs): Uint8Array | undefined {
  try {
    return recompressBatch(batch, 'none', undefined, codecs)
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return undefined
    throw error
  }
}

/** Recompresses the batches of a stored piece with their original codecs. Throws CorruptRecords. */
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
  return recompressBatch(batch, codec, undefined, codecs)
}

import type { CompressionName } from '../env/codec.ts'
import { batchHeaderBytes, batchIsTransactional, readBatchHeader, stampCrc, writeBatchHeader } from './batch-header.ts'
import { type BatchCodecs, encodeBatch } from './batch-writer.ts'
import { openRecords, recordsOf } from './record-reader.ts'

const compressionMask = 0x07
const codecBits: Record<CompressionName, number> = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 }

/** Returns the same batch with its records compressed by another codec (PROD-06). Throws CorruptRecords or CompressionError. */
export function recompressBatch(
  batch: Uint8Array,
  codec: CompressionName,
  level: number | undefined,
  codecs: BatchCodecs,
): Uint8Array {
  const cursor = openRecords(batch, 0, codecs.compression)
  // The cursor's `bytes` are the decompressed records, or the batch itself if it is not compressed. Before the first record is read,
  // `end` is where the records start.
  const uncompressedRecords = cursor.bytes.subarray(cursor.end, cursor.bytes === batch ? batch.length : cursor.bytes.length)
  const compressedRecords = codecs.compression.compress(codec, uncompressedRecords, level)
  const header = readBatchHeader(batch)
  const bytes = new Uint8Array(batchHeaderBytes + compressedRecords.length)
  bytes.set(compressedRecords, batchHeaderBytes)
  writeBatchHeader(bytes, 0, {
    ...header,
    sizeBytes: bytes.length,
    attributes: (header.attributes & ~compressionMask) | codecBits[codec],
  })
  stampCrc(bytes, 0, codecs.crc32c)
  return bytes
}

/** Like `recompressBatch`, but encodes every record again, so that the offset deltas count up from 0. This is much slower. */
export function renumberBatch(
  batch: Uint8Array,
  codec: CompressionName,
  level: number | undefined,
  codecs: BatchCodecs,
): Uint8Array {
  const { producerId, producerEpoch, baseSequence } = readBatchHeader(batch)
  const records = [...recordsOf(batch, codecs.compression)]
  const producer = { producerId, producerEpoch, baseSequence, transactional: batchIsTransactional(batch, 0) }
  return encodeBatch(
    { ...producer, records, compression: codec, ...(level === undefined ? {} : { compressionLevel: level }) },
    codecs,
  )
}

import type { CompressionName } from '../env/codec.ts'
import { batchHeaderBytes, batchIsTransactional, readBatchHeader, stampCrc, writeBatchHeader } from './batch-header.ts'
import { type BatchCodecs, encodeBatch } from './batch-writer.ts'
import { openRecords, recordsOf } from './record-reader.ts'

const compressionMask = 0x07
const codecBits: Record<CompressionName, number> = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 }

/** PROD-06: the same batch with its records compressed by another codec. Throws CorruptRecords or CompressionError. */
export function recompressBatch(
  batch: Uint8Array,
  codec: CompressionName,
  level: number | undefined,
  codecs: BatchCodecs,
): Uint8Array {
  const records = openRecords(batch, 0, codecs.compression)
  const plain = records.bytes.subarray(records.end, records.bytes === batch ? batch.length : records.bytes.length)
  const block = codecs.compression.compress(codec, plain, level)
  const header = readBatchHeader(batch)
  const bytes = new Uint8Array(batchHeaderBytes + block.length)
  bytes.set(block, batchHeaderBytes)
  writeBatchHeader(bytes, 0, {
    ...header,
    sizeBytes: bytes.length,
    attributes: (header.attributes & ~compressionMask) | codecBits[codec],
  })
  stampCrc(bytes, 0, codecs.crc32c)
  return bytes
}

/** Like `recompressBatch`, but encodes the records of a client's batch again, which numbers them from 0. Much slower. */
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

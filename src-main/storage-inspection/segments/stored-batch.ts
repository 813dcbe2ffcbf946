// Reads a single record batch from a segment file, for the storage inspector. The batch may be damaged or truncated.
import { closeSync, openSync, readSync } from 'node:fs'
import { CompressionError } from '../../../broker-core/kafka/env/codec.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import {
  batchBaseOffset,
  batchBaseTimestamp,
  batchHeaderBytes,
  batchIsLogAppendTime,
  batchMaxTimestamp,
  batchSizeBytes,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { CorruptRecords, openRecords, type RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { createYielder } from '../../base/scheduling/async.ts'
import type { StoredRecord } from '../../contract/views/storage.ts'
import { notFound } from '../../base/failures.ts'
import { fileSizeOf, type SegmentFile } from '../../log-files/batch-spans.ts'
import { computeFileCrc } from '../../log-files/find-valid-batch.ts'

/** The records of larger batches are not parsed, because that would block the main process, and with it the UI. */
const openedBytesMax = 16_777_216
const checksumChunkBytes = 33_554_432
/** A batch's checksum covers everything from its attributes on, which start at this byte. */
const crcStartPosition = 21

export interface StoredBatch {
  readonly header: Uint8Array
  readonly sizeBytes: number
  /** Whether the file ends before the batch does. */
  readonly isCut: boolean
  readonly computedCrc: number
}

/** Reads the header of the batch at a byte position, and computes its checksum. Throws NOT_FOUND if no batch starts there any more. */
export async function storedBatch({ path }: SegmentFile, position: number): Promise<StoredBatch> {
  const remainingBytes = fileSizeOf(path) - position
  const header = remainingBytes < batchHeaderBytes ? new Uint8Array(0) : bytesAt(path, position, batchHeaderBytes)
  const declaredBytes = header.length < batchHeaderBytes ? 0 : batchSizeBytes(header, 0)
  if (declaredBytes < batchHeaderBytes) throw notFound(`no batch begins at byte ${position}`)
  const sizeBytes = Math.min(declaredBytes, remainingBytes)
  const isCut = sizeBytes < declaredBytes
  return { header, sizeBytes, isCut, computedCrc: await computeChecksum(path, position + crcStartPosition, position + sizeBytes) }
}

/** A damaged length can claim up to 2 GB, so this yields to the event loop between chunks. */
async function computeChecksum(path: string, from: number, to: number): Promise<number> {
  const yieldToEventLoop = createYielder()
  let crc: number | undefined
  // Each chunk continues the CRC of the previous ones. The loop runs at least once, so that there is always a result.
  for (let chunkStart = from; chunkStart < to || crc === undefined; chunkStart += checksumChunkBytes) {
    await yieldToEventLoop()
    crc = withFile(path, file => computeFileCrc(file, chunkStart, Math.min(to, chunkStart + checksumChunkBytes), crc))
  }
  return crc
}

function withFile<T>(path: string, read: (file: number) => T): T {
  const file = openSync(path, 'r')
  try {
    return read(file)
  } finally {
    closeSync(file)
  }
}

export const bytesAt = (path: string, position: number, length: number): Uint8Array =>
  withFile(path, file => {
    const bytes = new Uint8Array(length)
    return bytes.subarray(0, readSync(file, bytes, 0, length, position))
  })

/** Calls `visit` for each record until it returns false. Returns why the records could not be read to the end, or null. */
export function visitRecords(
  { path }: SegmentFile,
  position: number,
  visit: (record: StoredRecord, cursor: RecordCursor) => boolean,
): string | null {
  const { sizeBytes, isCut } = readBatchSize(path, position)
  if (isCut) return 'the file ends before the batch does'
  if (sizeBytes > openedBytesMax) return `the batch has ${sizeBytes} bytes; batches over ${openedBytesMax} cannot be opened here`
  try {
    const batch = bytesAt(path, position, sizeBytes)
    const cursor = openRecords(batch, 0, nodeCompression, openedBytesMax)
    for (let index = 0; cursor.next(); index += 1) if (!visit(describeRecord(batch, cursor, index), cursor)) break
    return null
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return error.message
    throw error
  }
}

function readBatchSize(path: string, position: number): { readonly sizeBytes: number; readonly isCut: boolean } {
  const header = bytesAt(path, position, batchHeaderBytes)
  // An incomplete header counts as a truncated batch.
  const sizeBytes = header.length < batchHeaderBytes ? Number.POSITIVE_INFINITY : batchSizeBytes(header, 0)
  return { sizeBytes, isCut: position + sizeBytes > fileSizeOf(path) }
}

function describeRecord(batch: Uint8Array, cursor: RecordCursor, index: number): StoredRecord {
  const { start, end, offsetDelta, timestampDelta, keyLength, valueLength, headerCount } = cursor
  const timestampMs = batchIsLogAppendTime(batch, 0) ? batchMaxTimestamp(batch, 0) : batchBaseTimestamp(batch, 0) + timestampDelta
  return {
    index,
    offset: batchBaseOffset(batch, 0) + offsetDelta,
    timestampMs,
    at: start,
    sizeBytes: end - start,
    keyBytes: keyLength < 0 ? null : keyLength,
    valueBytes: valueLength < 0 ? null : valueLength,
    headerCount,
  }
}

import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { isDamaged } from '../../../broker-core/client/reading/fetched-batch.ts'
import {
  batchCompression,
  batchHeaderBytes,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  readBatchHeader,
  sequenceAfter,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import type { BatchMetadata } from '../../contract/views/records.ts'
import { notFound, refused } from '../../base/failures.ts'
import { recordsOfBatch } from './batch-records.ts'
import { TopicReader } from './topic-reader.ts'
import { endOf, type LogRecord } from '../../formats/log-record.ts'

export interface OneRecord {
  /** Has `damage` if the offset is in a damaged batch. */
  readonly record: LogRecord
  readonly batch: BatchMetadata
}

export interface RecordAddress {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/** Enough for most records. Brokers still return a larger batch in full if it is the first one. */
const readBytes = 65_536

/** Reads one record with its batch metadata. Throws NOT_FOUND if retention, compaction or deletion has removed it. */
export async function readOneRecord(client: KafkaClient, position: RecordAddress, signal: AbortSignal): Promise<OneRecord> {
  const { topic, partition, offset } = position
  const reader = new TopicReader(client, { topic, isolation: 'read-uncommitted' })
  const response = await reader.readBatches(partition, offset, { bytesMax: readBytes, signal })
  if (offset < response.startOffset || offset >= response.endOffset)
    throw notFound(`offset ${offset} is no longer in partition ${partition}`)
  const { compression } = client.env
  for (const batch of response.batches) {
    if (batch.lastOffset < offset) continue
    for (const records of recordsOfBatch(batch, { compression, from: offset })) {
      // One record may stand for a whole damaged range of offsets, so it is found by where it ends.
      const record = records.find(it => endOf(it) > offset)
      const isOffsetMissing = record !== undefined && record.offset > offset
      if (isOffsetMissing) break
      if (record !== undefined) return { record, batch: readBatchMetadata(batch.bytes, offset, !isDamaged(batch), compression) }
    }
    // Later batches have only higher offsets.
    break
  }
  throw notFound(`there is no record at offset ${offset} of partition ${partition}: it was removed by retention or compaction`)
}

/** As `readOneRecord`, but throws REFUSED for a damaged record, whose content is not known. */
export async function readIntactRecord(client: KafkaClient, position: RecordAddress, signal: AbortSignal): Promise<OneRecord> {
  const found = await readOneRecord(client, position, signal)
  const { damage } = found.record
  if (damage !== undefined)
    throw refused(`offset ${position.offset} of partition ${position.partition} is damaged: ${damage.reason}`)
  return found
}

type Compression = KafkaClient['env']['compression']

function readBatchMetadata(bytes: Uint8Array, offset: number, crcValid: boolean, compression: Compression): BatchMetadata {
  // If the batch is truncated within its header, the missing fields are shown as 0.
  const batch =
    bytes.length >= batchHeaderBytes ? bytes : Uint8Array.from({ length: batchHeaderBytes }, (_, at) => bytes[at] ?? 0)
  const header = readBatchHeader(batch)
  const offsetDelta = offset - header.baseOffset
  return {
    baseOffset: header.baseOffset,
    lastOffset: batchLastOffset(batch, 0),
    recordCount: header.recordCount,
    sizeBytes: header.sizeBytes,
    uncompressedBytes: crcValid ? sumUncompressedBytes(batch, compression) : null,
    magic: header.magic,
    compression: batchCompression(batch, 0) ?? 'unknown',
    crc: header.crc,
    crcValid,
    leaderEpoch: header.leaderEpoch,
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
    sequence: header.baseSequence < 0 ? -1 : sequenceAfter(header.baseSequence, offsetDelta),
    isTransactional: batchIsTransactional(batch, 0),
    isControl: batchIsControl(batch, 0),
    firstTimestampMs: header.baseTimestampMs,
    maxTimestampMs: header.maxTimestampMs,
  }
}

/** Returns the total size of all keys, values and headers, or null if the batch can't be decompressed. */
function sumUncompressedBytes(batch: Uint8Array, compression: Compression): number | null {
  try {
    let bytes = 0
    const record = openRecords(batch, 0, compression)
    while (record.next()) {
      bytes += Math.max(0, record.keyLength) + Math.max(0, record.valueLength)
      for (const header of record.headers()) bytes += header.key.length + (header.value?.length ?? 0)
    }
    return bytes
  } catch {
    return null
  }
}

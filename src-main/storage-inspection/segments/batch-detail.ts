// Takes a record batch in a segment file apart, field by field, for the hex dumps in the storage view.
import { getInt16, getInt32, getInt64, getUint32 } from '../../../broker-core/kafka/base/bytes/big-endian.ts'
import {
  batchCompression,
  batchHasDeleteHorizon,
  batchHeaderBytes,
  batchIsControl,
  batchIsLogAppendTime,
  batchIsTransactional,
  batchLastSequence,
  readBatchHeader,
} from '../../../broker-core/kafka/records/batch-header.ts'
import { VarintReader } from '../../../broker-core/kafka/records/record-varint.ts'
import { hexOf } from '../../base/hex.ts'
import type { BatchDetail, BytesField, RecordBytes, StoredRecord } from '../../contract/views/storage.ts'
import { notFound } from '../../base/failures.ts'
import type { SegmentFile } from '../../log-files/batch-spans.ts'
import { oldBatchDetail, oldRecordBytes, oldSpanAt } from './old-batch.ts'
import { storedBatch, visitRecords } from './stored-batch.ts'

/** Kafka's names of the header fields, in the order in which they are stored. */
const headerFields: readonly (readonly [name: string, length: number])[] = [
  ['baseOffset', 8],
  ['batchLength', 4],
  ['partitionLeaderEpoch', 4],
  ['magic', 1],
  ['crc', 4],
  ['attributes', 2],
  ['lastOffsetDelta', 4],
  ['baseTimestamp', 8],
  ['maxTimestamp', 8],
  ['producerId', 8],
  ['producerEpoch', 2],
  ['baseSequence', 4],
  ['recordsCount', 4],
]
const recordsMax = 200
const shownBytesMax = 4_096

/**
 * Describes the batch at this byte position: its header field by field, and one page of its records, from the index `fromRecord`.
 * Messages in the formats from before Kafka 0.11 are presented as a batch too.
 */
export async function readBatchDetail(segment: SegmentFile, position: number, fromRecord: number): Promise<BatchDetail> {
  const oldMessages = oldSpanAt(segment, position)
  if (oldMessages !== undefined) return oldBatchDetail(segment, oldMessages, fromRecord)
  const { header, sizeBytes, computedCrc } = await storedBatch(segment, position)
  const records: StoredRecord[] = []
  let uncompressedBytes: number | null = null
  const codec = batchCompression(header, 0)
  // `visitRecords` continues while the callback returns true. It returns why the records could not be read, or null.
  const problem = visitRecords(segment, position, (record, cursor) => {
    uncompressedBytes = codec === 'none' ? sizeBytes - batchHeaderBytes : cursor.bytes.length
    if (record.index >= fromRecord) records.push(record)
    return records.length < recordsMax
  })
  const { crc, recordCount } = readBatchHeader(header)
  return {
    position,
    sizeBytes,
    problem,
    records,
    recordCount,
    uncompressedBytes,
    header: hexOf(header),
    fields: splitHeader(header),
    crc: { stored: crc, computed: computedCrc },
    codec: codec ?? 'unknown',
    flags: listFlags(header),
    lastSequence: batchLastSequence(header, 0),
  }
}

function splitHeader(header: Uint8Array): BytesField[] {
  let next = 0
  return headerFields.map(([name, length]) => {
    const at = next
    next += length
    return { name, at, length, value: name === 'crc' ? getUint32(header, at) : readInteger(header, at, length) }
  })
}

function readInteger(bytes: Uint8Array, at: number, length: number): number {
  if (length === 8) return getInt64(bytes, at)
  if (length === 4) return getInt32(bytes, at)
  return length === 2 ? getInt16(bytes, at) : (bytes[at] ?? 0)
}

const listFlags = (header: Uint8Array): BatchDetail['flags'] => [
  ...(batchIsLogAppendTime(header, 0) ? (['log-append-time'] as const) : []),
  ...(batchIsTransactional(header, 0) ? (['transactional'] as const) : []),
  ...(batchIsControl(header, 0) ? (['control'] as const) : []),
  ...(batchHasDeleteHorizon(header, 0) ? (['delete-horizon'] as const) : []),
]

/** One record of a batch, byte by byte. Throws NOT_FOUND if there is no such record. */
export function readRecordBytes(segment: SegmentFile, position: number, index: number): RecordBytes {
  const oldMessages = oldSpanAt(segment, position)
  if (oldMessages !== undefined) return oldRecordBytes(segment, oldMessages, index)
  let found: RecordBytes | undefined
  const problem = visitRecords(segment, position, (record, { bytes }) => {
    if (record.index < index) return true
    const recordBytes = bytes.subarray(record.at, record.at + record.sizeBytes)
    const { offset, sizeBytes } = record
    found = { offset, sizeBytes, bytes: hexOf(recordBytes.subarray(0, shownBytesMax)), fields: splitRecord(recordBytes) }
    return false
  })
  if (found === undefined) throw notFound(problem ?? `the batch at byte ${position} has no record ${index}`)
  return found
}

/** Splits a record into its fields. The record has been read once already, so its lengths are known to be valid. */
function splitRecord(bytes: Uint8Array): BytesField[] {
  const reader = new VarintReader(bytes, 0, bytes.length)
  const fields: BytesField[] = []
  // Both helpers add a field to `fields`, and move the reader past it.
  const readVarintField = (name: string): number => {
    const at = reader.at
    const value = reader.next()
    fields.push({ name, at, length: reader.at - at, value })
    return value
  }
  // A length of -1 stands for null, which takes no bytes.
  const addBytesField = (name: string, length: number): void => {
    if (length > 0) fields.push({ name, at: reader.at, length, value: null })
    reader.at += Math.max(0, length)
  }
  readVarintField('length')
  fields.push({ name: 'attributes', at: reader.at, length: 1, value: bytes[reader.at] ?? 0 })
  reader.at += 1
  readVarintField('timestampDelta')
  readVarintField('offsetDelta')
  addBytesField('key', readVarintField('keyLength'))
  addBytesField('value', readVarintField('valueLength'))
  readVarintField('headersCount')
  addBytesField('headers', bytes.length - reader.at)
  return fields
}

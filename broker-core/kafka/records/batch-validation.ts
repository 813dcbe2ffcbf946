import { type Compression, type CompressionName, type Crc32c, CompressionError, DecompressionLimitError } from '../env/codec.ts'
import { checkFraming } from '../env/compressed-frames.ts'
import type { KafkaErrorName } from '../model/kafka-errors.ts'
import {
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCompression,
  batchCrcIsValid,
  batchHeaderBytes,
  batchIsControl,
  batchIsLogAppendTime,
  batchLastOffsetDelta,
  batchMagic,
  batchProducerId,
  batchRecordCount,
  batchSizeBytes,
  currentMagic,
} from './batch-header.ts'
import { batchEnd } from './batch-iterator.ts'
import { type RecordCursor, CorruptRecords, openRecords } from './record-reader.ts'

/** Why a batch was refused: the error for the client and, where KIP-467 requires it, the invalid records. */
export interface BatchRejection {
  readonly error: KafkaErrorName
  readonly message: string
  readonly recordErrors?: readonly RecordError[]
}

interface RecordError {
  readonly batchIndex: number
  readonly message: string
}

/** What the records of a valid batch say, whatever its header claims. */
export interface RecordsSummary {
  /** -1 if no record has a timestamp. */
  readonly maxTimestampMs: number
  readonly hasSequentialOffsets: boolean
}

/** A topic's requirements for batches from clients. */
export interface BatchRules {
  readonly maxMessageBytes: number
  /** For each record of a compressed batch. Without it there is no limit. */
  readonly decompressedRecordBytesMax?: number
  readonly segmentBytesMax: number
  readonly compacted: boolean
  readonly compression: CompressionName | 'producer'
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly timestampBeforeMaxMs: number
  readonly timestampAfterMaxMs: number
}

interface ValidationContext {
  readonly nowMs: number
  readonly crc32c: Crc32c
  readonly compression: Compression
  /** Version of the Produce request; the newest when absent. */
  readonly produceVersion?: number | undefined
}

const zstdSinceProduceVersion = 7
/** Invalid records listed in one response, so that a hostile batch cannot cause a huge one. */
const recordErrorsMax = 100

/**
 * PROD-01 to PROD-05 and PROD-14 for the data of one partition in a client's request: exactly one complete, valid batch v2. Reads
 * every record, but allocates nothing for a valid one.
 */
export function validateClientBatch(
  bytes: Uint8Array,
  rules: BatchRules,
  context: ValidationContext,
): BatchRejection | RecordsSummary {
  return (
    shapeRejection(bytes) ??
    sizeRejection(batchSizeBytes(bytes, 0), rules) ??
    checksumRejection(bytes, context.crc32c) ??
    headerRejection(bytes, context.produceVersion ?? zstdSinceProduceVersion) ??
    validateRecords(bytes, rules, context)
  )
}

/** PROD-06. */
export const needsRecompression = (bytes: Uint8Array, { compression }: BatchRules): boolean =>
  compression !== 'producer' && compression !== batchCompression(bytes, 0)

const invalid = (message: string): BatchRejection => ({ error: 'INVALID_RECORD', message })
/** Kafka has no error code for some malformed batches, and reports the exception that they cause as a server error. */
const unprocessable = (message: string): BatchRejection => ({ error: 'UNKNOWN_SERVER_ERROR', message })

/** PROD-01: one batch with magic 2. Older formats have their length at the same position. */
function shapeRejection(bytes: Uint8Array): BatchRejection | undefined {
  if (bytes.length === 0) return invalid('Produce requests must have exactly one record batch per partition')
  if (bytes.length > 16 && batchMagic(bytes, 0) !== currentMagic) {
    return invalid(`Record batches with magic ${batchMagic(bytes, 0)} are not accepted`)
  }
  const end = batchEnd(bytes, 0)
  if (end === -1) return { error: 'CORRUPT_MESSAGE', message: 'Record batch is cut off or its length is wrong' }
  return end === bytes.length ? undefined : invalid('Produce requests must have exactly one record batch per partition')
}

export function sizeRejection(size: number, rules: BatchRules): BatchRejection | undefined {
  if (size > rules.maxMessageBytes) {
    return {
      error: 'MESSAGE_TOO_LARGE',
      message: `The record batch size of ${size} bytes exceeds the maximum configured value of ${rules.maxMessageBytes}`,
    }
  }
  if (size <= rules.segmentBytesMax) return undefined
  return {
    error: 'RECORD_LIST_TOO_LARGE',
    message: `The record batch size of ${size} bytes exceeds the segment size of ${rules.segmentBytesMax}`,
  }
}

/** PROD-03. Also used by followers and recovery. */
const checksumRejection = (bytes: Uint8Array, crc32c: Crc32c): BatchRejection | undefined =>
  batchCrcIsValid(bytes, 0, crc32c)
    ? undefined
    : { error: 'CORRUPT_MESSAGE', message: 'Record batch is corrupt: its CRC does not match' }

/** PROD-02, and whether the Produce version allows the codec. */
function headerRejection(bytes: Uint8Array, produceVersion: number): BatchRejection | undefined {
  const codec = batchCompression(bytes, 0)
  if (codec === undefined) return invalid('Unknown compression type')
  if (codec === 'zstd' && produceVersion < zstdSinceProduceVersion) {
    return { error: 'UNSUPPORTED_COMPRESSION_TYPE', message: `zstd needs Produce version ${zstdSinceProduceVersion}` }
  }
  if (batchBaseOffset(bytes, 0) !== 0)
    return invalid(`The base offset of a produced batch must be 0, not ${batchBaseOffset(bytes, 0)}`)
  const count = batchRecordCount(bytes, 0)
  if (count <= 0) return invalid(`The record count of a produced batch must be positive, not ${count}`)
  if (batchLastOffsetDelta(bytes, 0) + 1 !== count) {
    return invalid(`The last offset delta ${batchLastOffsetDelta(bytes, 0)} does not fit ${count} records`)
  }
  if (batchIsControl(bytes, 0)) return invalid('Clients may not write control records')
  if (batchProducerId(bytes, 0) >= 0 && batchBaseSequence(bytes, 0) < 0) {
    return invalid(`Invalid sequence ${batchBaseSequence(bytes, 0)} with producer id ${batchProducerId(bytes, 0)}`)
  }
  return undefined
}

function validateRecords(bytes: Uint8Array, rules: BatchRules, context: ValidationContext): BatchRejection | RecordsSummary {
  try {
    const records = openRecords(bytes, 0, context.compression)
    checkFraming(batchCompression(bytes, 0), bytes.subarray(batchHeaderBytes))
    return checkRecords(records, bytes, rules, context.nowMs)
  } catch (error) {
    if (error instanceof CorruptRecords) return invalid(`Malformed records: ${error.message}`)
    if (error instanceof DecompressionLimitError)
      return { error: 'MESSAGE_TOO_LARGE', message: `The record batch ${error.message}` }
    if (error instanceof CompressionError) return unprocessable(`The record batch cannot be decompressed: ${error.message}`)
    throw error
  }
}

/** PROD-04, PROD-05 and PROD-14 for each record. Throws CorruptRecords. */
function checkRecords(
  records: RecordCursor,
  batch: Uint8Array,
  rules: BatchRules,
  nowMs: number,
): BatchRejection | RecordsSummary {
  const baseTimestamp = batchBaseTimestamp(batch, 0)
  const isCompressed = batchCompression(batch, 0) !== 'none'
  // PROD-03. As in Kafka, uncompressed batches have only the limit of the whole batch.
  const bytesMax = (isCompressed ? rules.decompressedRecordBytesMax : undefined) ?? Number.POSITIVE_INFINITY
  const checksTime = rules.timestampType === 'CreateTime'
  // On other topics, Kafka accepts a batch that claims LogAppendTime, and clears the bit.
  const claimsAppendTime = !checksTime && batchIsLogAppendTime(batch, 0)
  const earliest = Math.max(nowMs - rules.timestampBeforeMaxMs, Number.MIN_SAFE_INTEGER)
  const latest = Math.min(nowMs + rules.timestampAfterMaxMs, Number.MAX_SAFE_INTEGER)
  const errors: RecordError[] = []
  let hasWrongTime = false
  let hasSequentialOffsets = true
  let minTimestampMs = -1
  let maxTimestampMs = -1
  for (let index = 0; records.next(); index++) {
    records.checkHeaders()
    if (records.sizeBytes > bytesMax)
      return invalid(`Record ${index} has ${records.sizeBytes} bytes, but max.decompressed.message.bytes is ${bytesMax}`)
    if (records.offsetDelta !== index) hasSequentialOffsets = false
    const timestamp = baseTimestamp + records.timestampDelta
    if (timestamp > maxTimestampMs) maxTimestampMs = timestamp
    if (timestamp < minTimestampMs) minTimestampMs = timestamp
    if (rules.compacted && records.keyLength < 0) {
      addError(errors, index, 'Compacted topic cannot accept message without key')
    } else if (claimsAppendTime) {
      hasWrongTime = true
      addError(errors, index, 'Producers may not set the timestamp type LogAppendTime')
    } else if (checksTime && timestamp !== -1 && (timestamp < earliest || timestamp > latest)) {
      hasWrongTime = true
      addError(errors, index, `Timestamp ${timestamp} is out of range [${earliest}, ${latest}]`)
    }
  }
  if (errors.length > 0) return recordsRejection(errors, hasWrongTime)
  if (needsRecompression(batch, rules)) {
    if (minTimestampMs < -1) return unprocessable(`A batch with the negative timestamp ${minTimestampMs} cannot be recompressed`)
  } else if (isCompressed && !hasSequentialOffsets) {
    return unprocessable('The offset deltas of a compressed batch must be 0, 1, 2 and so on')
  }
  return { maxTimestampMs, hasSequentialOffsets }
}

function addError(errors: RecordError[], batchIndex: number, message: string): void {
  if (errors.length < recordErrorsMax) errors.push({ batchIndex, message })
}

/** As in Kafka, one wrong timestamp decides the error of the whole batch. */
const recordsRejection = (recordErrors: readonly RecordError[], hasWrongTime: boolean): BatchRejection =>
  hasWrongTime
    ? { error: 'INVALID_TIMESTAMP', message: 'One or more records have been rejected due to invalid timestamp', recordErrors }
    : { error: 'INVALID_RECORD', message: 'One or more records have been rejected', recordErrors }

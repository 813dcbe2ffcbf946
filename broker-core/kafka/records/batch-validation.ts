// Validates a record batch that a client has produced, as Kafka's LogValidator does. The `batch…` functions read a header field, and their
// second argument is the batch's position within the bytes, which is always 0 here.
// The `check…` functions of this file return the reason for rejecting the batch, or undefined if it passes.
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

/** Why a batch was rejected: the error for the client and, where KIP-467 requires it, the invalid records. */
export interface BatchRejection {
  readonly error: KafkaErrorName
  readonly message: string
  readonly recordErrors?: readonly RecordError[]
}

interface RecordError {
  readonly batchIndex: number
  readonly message: string
}

/** Facts about a valid batch that come from its records, and not from its header, which may be wrong about them. */
export interface RecordsSummary {
  /** -1 if no record has a timestamp. */
  readonly maxTimestampMs: number
  /** Whether the offset deltas of the records are 0, 1, 2 and so on. */
  readonly hasSequentialOffsets: boolean
}

/** A topic's requirements for batches from clients. */
export interface BatchRules {
  readonly maxMessageBytes: number
  /** The size limit for each record of a compressed batch. If absent, there is no limit. */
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

/** The position of the magic byte, which is the same in all message formats. */
const magicPosition = 16
const noTimestamp = -1
const zstdSinceProduceVersion = 7
/** The most invalid records that one response lists, so that a hostile batch cannot cause a huge response. */
const recordErrorsMax = 100

/**
 * Checks that the data of one partition in a Produce request is exactly one complete, valid v2 batch (PROD-01 to PROD-05, PROD-14).
 * It reads every record, but allocates nothing for a valid one.
 */
export function validateClientBatch(
  bytes: Uint8Array,
  rules: BatchRules,
  context: ValidationContext,
): BatchRejection | RecordsSummary {
  return (
    checkSingleBatch(bytes) ??
    sizeRejection(batchSizeBytes(bytes, 0), rules) ??
    checkCrc(bytes, context.crc32c) ??
    checkHeader(bytes, context.produceVersion) ??
    validateRecords(bytes, rules, context)
  )
}

/** Whether the topic's `compression.type` demands another codec than the batch has (PROD-06). */
export const needsRecompression = (bytes: Uint8Array, { compression }: BatchRules): boolean =>
  compression !== 'producer' && compression !== batchCompression(bytes, 0)

const invalidRecord = (message: string): BatchRejection => ({ error: 'INVALID_RECORD', message })
/** Kafka has no error code for some malformed batches, and reports the exception that they cause as a server error. */
const unknownServerError = (message: string): BatchRejection => ({ error: 'UNKNOWN_SERVER_ERROR', message })

/** Checks that the bytes are exactly one batch with magic 2 (PROD-01). */
function checkSingleBatch(bytes: Uint8Array): BatchRejection | undefined {
  if (bytes.length === 0) return invalidRecord('Produce requests must have exactly one record batch per partition')
  if (bytes.length > magicPosition && batchMagic(bytes, 0) !== currentMagic) {
    return invalidRecord(`Record batches with magic ${batchMagic(bytes, 0)} are not accepted`)
  }
  const end = batchEnd(bytes, 0)
  const hasValidLength = end !== -1
  if (!hasValidLength) return { error: 'CORRUPT_MESSAGE', message: 'Record batch is cut off or its length is wrong' }
  return end === bytes.length ? undefined : invalidRecord('Produce requests must have exactly one record batch per partition')
}

/** Checks the size of a batch against the topic's `max.message.bytes` and `segment.bytes`. */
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

const checkCrc = (bytes: Uint8Array, crc32c: Crc32c): BatchRejection | undefined =>
  batchCrcIsValid(bytes, 0, crc32c)
    ? undefined
    : { error: 'CORRUPT_MESSAGE', message: 'Record batch is corrupt: its CRC does not match' }

/** Checks the fields of the batch header (PROD-02), and whether the Produce version allows the codec. */
function checkHeader(bytes: Uint8Array, produceVersion: number | undefined): BatchRejection | undefined {
  const codec = batchCompression(bytes, 0)
  if (codec === undefined) return invalidRecord('Unknown compression type')
  if (codec === 'zstd' && produceVersion !== undefined && produceVersion < zstdSinceProduceVersion) {
    return { error: 'UNSUPPORTED_COMPRESSION_TYPE', message: `zstd needs Produce version ${zstdSinceProduceVersion}` }
  }
  if (batchBaseOffset(bytes, 0) !== 0)
    return invalidRecord(`The base offset of a produced batch must be 0, not ${batchBaseOffset(bytes, 0)}`)
  const count = batchRecordCount(bytes, 0)
  if (count <= 0) return invalidRecord(`The record count of a produced batch must be positive, not ${count}`)
  if (batchLastOffsetDelta(bytes, 0) + 1 !== count) {
    return invalidRecord(`The last offset delta ${batchLastOffsetDelta(bytes, 0)} does not fit ${count} records`)
  }
  if (batchIsControl(bytes, 0)) return invalidRecord('Clients may not write control records')
  if (batchProducerId(bytes, 0) >= 0 && batchBaseSequence(bytes, 0) < 0) {
    return invalidRecord(`Invalid sequence ${batchBaseSequence(bytes, 0)} with producer id ${batchProducerId(bytes, 0)}`)
  }
  return undefined
}

/** Decompresses the batch if necessary, and checks its records. Turns the errors of the readers into rejections. */
function validateRecords(bytes: Uint8Array, rules: BatchRules, context: ValidationContext): BatchRejection | RecordsSummary {
  try {
    const records = openRecords(bytes, 0, context.compression)
    // `checkFraming` throws CompressionError for compressed data that our decoders accept, but Java's would reject.
    checkFraming(batchCompression(bytes, 0), bytes.subarray(batchHeaderBytes))
    return scanRecords(records, bytes, rules, context.nowMs)
  } catch (error) {
    if (error instanceof CorruptRecords) return invalidRecord(`Malformed records: ${error.message}`)
    if (error instanceof DecompressionLimitError)
      return { error: 'MESSAGE_TOO_LARGE', message: `The record batch ${error.message}` }
    if (error instanceof CompressionError) return unknownServerError(`The record batch cannot be decompressed: ${error.message}`)
    throw error
  }
}

/**
 * Checks each record's structure (PROD-14), size (PROD-03), key (PROD-04) and timestamp (PROD-05). A malformed record throws
 * CorruptRecords, and an oversized one ends the scan. Missing keys and wrong timestamps are collected, because the response lists them.
 */
function scanRecords(
  records: RecordCursor,
  batch: Uint8Array,
  rules: BatchRules,
  nowMs: number,
): BatchRejection | RecordsSummary {
  const baseTimestamp = batchBaseTimestamp(batch, 0)
  const isCompressed = batchCompression(batch, 0) !== 'none'
  // As in Kafka, the size of a single record is only limited in a compressed batch (PROD-03).
  const recordBytesMax = (isCompressed ? rules.decompressedRecordBytesMax : undefined) ?? Number.POSITIVE_INFINITY
  const usesCreateTime = rules.timestampType === 'CreateTime'
  // Only brokers may mark a batch as LogAppendTime. Kafka rejects that mark on a LogAppendTime topic, and clears it on other topics.
  const hasForbiddenTimestampType = !usesCreateTime && batchIsLogAppendTime(batch, 0)
  const earliest = Math.max(nowMs - rules.timestampBeforeMaxMs, Number.MIN_SAFE_INTEGER)
  const latest = Math.min(nowMs + rules.timestampAfterMaxMs, Number.MAX_SAFE_INTEGER)
  const errors: RecordError[] = []
  let hasInvalidTimestamp = false
  let hasSequentialOffsets = true
  let minTimestampMs = noTimestamp
  let maxTimestampMs = noTimestamp
  for (let index = 0; records.next(); index++) {
    records.checkHeaders()
    if (records.sizeBytes > recordBytesMax)
      return invalidRecord(
        `Record ${index} has ${records.sizeBytes} bytes, but max.decompressed.message.bytes is ${recordBytesMax}`,
      )
    if (records.offsetDelta !== index) hasSequentialOffsets = false
    const timestamp = baseTimestamp + records.timestampDelta
    if (timestamp > maxTimestampMs) maxTimestampMs = timestamp
    if (timestamp < minTimestampMs) minTimestampMs = timestamp
    const hasKey = records.keyLength >= 0
    if (rules.compacted && !hasKey) {
      addError(errors, index, 'Compacted topic cannot accept message without key')
    } else if (hasForbiddenTimestampType) {
      hasInvalidTimestamp = true
      addError(errors, index, 'Producers may not set the timestamp type LogAppendTime')
    } else if (usesCreateTime && timestamp !== noTimestamp && (timestamp < earliest || timestamp > latest)) {
      hasInvalidTimestamp = true
      addError(errors, index, `Timestamp ${timestamp} is out of range [${earliest}, ${latest}]`)
    }
  }
  if (errors.length > 0) return rejectRecords(errors, hasInvalidTimestamp)
  const rejection = needsRecompression(batch, rules)
    ? checkRecompressible(minTimestampMs)
    : checkStorableAsIs(batch, hasSequentialOffsets)
  return rejection ?? { maxTimestampMs, hasSequentialOffsets }
}

/** A batch cannot be recompressed if it has a negative timestamp other than -1. Its offset deltas don't matter: they are renumbered. */
function checkRecompressible(minTimestampMs: number): BatchRejection | undefined {
  if (minTimestampMs >= noTimestamp) return undefined
  return unknownServerError(`A batch with the negative timestamp ${minTimestampMs} cannot be recompressed`)
}

/** A compressed batch that is stored without recompression must have sequential offset deltas. */
function checkStorableAsIs(batch: Uint8Array, hasSequentialOffsets: boolean): BatchRejection | undefined {
  if (hasSequentialOffsets || batchCompression(batch, 0) === 'none') return undefined
  return unknownServerError('The offset deltas of a compressed batch must be 0, 1, 2 and so on')
}

function addError(errors: RecordError[], batchIndex: number, message: string): void {
  if (errors.length < recordErrorsMax) errors.push({ batchIndex, message })
}

/** As in Kafka, one wrong timestamp decides the error of the whole batch. */
const rejectRecords = (recordErrors: readonly RecordError[], hasInvalidTimestamp: boolean): BatchRejection =>
  hasInvalidTimestamp
    ? { error: 'INVALID_TIMESTAMP', message: 'One or more records have been rejected due to invalid timestamp', recordErrors }
    : { error: 'INVALID_RECORD', message: 'One or more records have been rejected', recordErrors }

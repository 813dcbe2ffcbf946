import type { Compression, CompressionName, Crc32c } from '../env/codec.ts'
import { batchAttributeBits, batchHeaderBytes, stampCrc, writeBatchHeader } from './batch-header.ts'
import { varintBytes, writeVarint } from './record-varint.ts'

/** The position of the batch in its array. */
const batchStart = 0
/** Each record has one byte of attributes, which Kafka does not use. */
const recordAttributesBytes = 1

export interface RecordToWrite {
  /** Milliseconds since 1970; -1 means none. */
  readonly timestampMs: number
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | null }[]
  /** Difference to the batch's base offset; by default the record's index. */
  readonly offsetDelta?: number
}

export interface BatchToWrite {
  /** May be empty only if `lastOffsetDelta` and `maxTimestampMs` are given, as for a batch that compaction has emptied (DISK-04). */
  readonly records: readonly RecordToWrite[]
  /** Producers leave this at 0, because the leader assigns the offsets. */
  readonly baseOffset?: number
  readonly leaderEpoch?: number
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly control?: boolean
  readonly compression?: CompressionName
  readonly compressionLevel?: number
  /** If given, every record has this time (attribute bit 3). */
  readonly logAppendTimeMs?: number
  /** When compaction may remove the batch's tombstones and markers. It is stored as the base timestamp (KIP-534, attribute bit 6). */
  readonly deleteHorizonMs?: number
  /** These two are normally computed from the records. Compaction passes the original batch's values, which must not change. */
  readonly lastOffsetDelta?: number
  readonly maxTimestampMs?: number
}

export interface BatchCodecs {
  readonly crc32c: Crc32c
  readonly compression: Compression
}

/** Encodes a record batch in format v2, including its header and CRC (docs/rules/files.md). */
export function encodeBatch(batch: BatchToWrite, codecs: BatchCodecs): Uint8Array {
  const baseTimestamp = batch.deleteHorizonMs ?? batch.records[0]?.timestampMs ?? -1
  const sized = batch.records.map((record, index) => measureRecord(record, record.offsetDelta ?? index, baseTimestamp))
  const recordsBytes = sized.reduce((sum, record) => sum + record.sizeBytes, 0)
  const codec = batch.compression ?? 'none'
  const uncompressed = new Uint8Array(batchHeaderBytes + recordsBytes)
  let at = batchHeaderBytes
  for (const record of sized) at = writeRecord(uncompressed, at, record)
  const bytes =
    codec === 'none' || recordsBytes === 0
      ? uncompressed
      : withCompressedRecords(uncompressed, codec, batch.compressionLevel, codecs)
  writeBatchHeader(bytes, batchStart, {
    baseOffset: batch.baseOffset ?? 0,
    sizeBytes: bytes.length,
    leaderEpoch: batch.leaderEpoch ?? -1,
    attributes: encodeAttributes(batch, codec),
    lastOffsetDelta: batch.lastOffsetDelta ?? sized[sized.length - 1]?.offsetDelta ?? 0,
    baseTimestampMs: baseTimestamp,
    maxTimestampMs: batch.logAppendTimeMs ?? batch.maxTimestampMs ?? findMaxTimestamp(batch.records),
    producerId: batch.producerId ?? -1,
    producerEpoch: batch.producerEpoch ?? -1,
    baseSequence: batch.baseSequence ?? -1,
    recordCount: batch.records.length,
  })
  stampCrc(bytes, batchStart, codecs.crc32c)
  return bytes
}

/** Returns a new array with the compressed records, and room for the header before them. */
function withCompressedRecords(
  uncompressed: Uint8Array,
  codec: CompressionName,
  level: number | undefined,
  codecs: BatchCodecs,
): Uint8Array {
  const compressed = codecs.compression.compress(codec, uncompressed.subarray(batchHeaderBytes), level)
  const bytes = new Uint8Array(batchHeaderBytes + compressed.length)
  bytes.set(compressed, batchHeaderBytes)
  return bytes
}

const encodeAttributes = (batch: BatchToWrite, compression: CompressionName): number =>
  batchAttributeBits({
    compression,
    logAppendTime: batch.logAppendTimeMs !== undefined,
    transactional: batch.transactional ?? false,
    control: batch.control ?? false,
    deleteHorizon: batch.deleteHorizonMs !== undefined,
  })

const findMaxTimestamp = (records: readonly RecordToWrite[]): number =>
  records.reduce((max, record) => Math.max(max, record.timestampMs), -1)

/** A record with its encoded size, which is computed first so that the batch can be allocated at once. */
interface SizedRecord {
  readonly record: RecordToWrite
  readonly offsetDelta: number
  readonly timestampDelta: number
  readonly headerKeys: readonly Uint8Array[]
  /** The size without the record's length prefix. */
  readonly bodyBytes: number
  /** The size with the length prefix. */
  readonly sizeBytes: number
}

const textEncoder = new TextEncoder()

function measureRecord(record: RecordToWrite, offsetDelta: number, baseTimestamp: number): SizedRecord {
  const timestampDelta = record.timestampMs - baseTimestamp
  const headers = record.headers ?? []
  const headerKeys = headers.map(header => textEncoder.encode(header.key))
  let bodyBytes =
    recordAttributesBytes +
    varintBytes(timestampDelta) +
    varintBytes(offsetDelta) +
    blockBytes(record.key) +
    blockBytes(record.value) +
    varintBytes(headers.length)
  headers.forEach((header, index) => {
    bodyBytes += blockBytes(headerKeys[index]!) + blockBytes(header.value)
  })
  return { record, offsetDelta, timestampDelta, headerKeys, bodyBytes, sizeBytes: varintBytes(bodyBytes) + bodyBytes }
}

/** Returns the encoded size of a block: a key, value, header key or header value, with its varint length prefix. */
export const blockBytes = (block: Uint8Array | null): number => (block === null ? 1 : varintBytes(block.length) + block.length)

function writeRecord(into: Uint8Array, start: number, sized: SizedRecord): number {
  const { record } = sized
  let at = writeVarint(into, start, sized.bodyBytes)
  // The unused attributes.
  into[at++] = 0
  at = writeVarint(into, at, sized.timestampDelta)
  at = writeVarint(into, at, sized.offsetDelta)
  at = writeBlock(into, at, record.key)
  at = writeBlock(into, at, record.value)
  at = writeVarint(into, at, sized.headerKeys.length)
  sized.headerKeys.forEach((key, index) => {
    at = writeBlock(into, at, key)
    at = writeBlock(into, at, record.headers![index]!.value)
  })
  return at
}

/** Writes the block's length, or -1 for null, and then its bytes. Returns the position after them. */
export function writeBlock(into: Uint8Array, at: number, block: Uint8Array | null): number {
  if (block === null) return writeVarint(into, at, -1)
  const from = writeVarint(into, at, block.length)
  into.set(block, from)
  return from + block.length
}

/** Returns the encoded size of a record, assuming that its timestamp equals the batch's base timestamp. */
export const recordSizeBytes = (record: RecordToWrite, offsetDelta: number): number =>
  measureRecord(record, offsetDelta, record.timestampMs).sizeBytes

import type { CompressionName } from '../../kafka/env/codec.ts'
import type { ClientEnv } from '../client-options.ts'
import { batchAttributeBits, batchHeaderBytes, stampCrc, writeBatchHeader } from '../../kafka/records/batch-header.ts'
import { blockBytes, writeBlock } from '../../kafka/records/batch-writer.ts'
import { RecordCursor } from '../../kafka/records/record-reader.ts'
import { varintBytes, writeVarint } from '../../kafka/records/record-varint.ts'

export interface EncodedHeader {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
}

export interface EncodedRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly EncodedHeader[]
  readonly timestampMs: number
}

/** The producer of a batch and the sequence number of its first record (KIP-98). */
export interface BatchStamp {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** The settings that end up in a batch's attributes. `level` is the compression level. */
export interface Packing {
  readonly compression: CompressionName
  readonly level: number | undefined
  readonly transactional: boolean
}

/** An upper bound for a record's size without its key, value and headers: the attributes byte, and the varints for lengths and deltas. */
const recordOverheadMax = 44
/** Two lengths of at most 5 bytes each. */
const headerOverheadMax = 10
const attributesBytes = 1
const capacityMin = 1_024
const emptyBuffer = new Uint8Array()

/** The largest size that this record can have in a batch. */
export function recordBytesMax({ key, value, headers }: EncodedRecord): number {
  let bytes = recordOverheadMax + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += headerOverheadMax + header.key.length + (header.value?.length ?? 0)
  return bytes
}

/** Builds one record batch. Each record is encoded as soon as it is appended, so that the original need not be kept. */
export class BatchBuilder {
  recordCount = 0
  #bytes: Uint8Array
  /** The position after the last record. The start of the buffer is reserved for the batch header. */
  #end = batchHeaderBytes
  #firstTimestampMs = 0
  #maxTimestampMs = -1
  /** The batch as it is sent, with compressed records. Set by the first `seal`. */
  #sealedBytes: Uint8Array | undefined

  /** `memory` is the buffer to write to. It is replaced by a larger one if necessary. */
  constructor(memory: Uint8Array = new Uint8Array(capacityMin)) {
    this.#bytes = memory
  }

  /** Gives up its memory, so that another batch can use it. */
  takeMemory(): Uint8Array {
    const bytes = this.#bytes
    this.#bytes = emptyBuffer
    this.#sealedBytes = undefined
    return bytes
  }

  /** The size before compression, including the header. */
  sizeBytes(): number {
    return this.#end
  }

  /** `bytesMax` is the result of `recordBytesMax` for this record. A block, below, is a byte array that is prefixed with its length. */
  append(record: EncodedRecord, bytesMax: number): void {
    const { key, value, headers, timestampMs } = record
    if (this.recordCount === 0) this.#firstTimestampMs = timestampMs
    const timestampDelta = timestampMs - this.#firstTimestampMs
    let bodyBytes =
      attributesBytes + varintBytes(timestampDelta) + varintBytes(this.recordCount) + blockBytes(key) + blockBytes(value)
    bodyBytes += varintBytes(headers.length)
    for (const header of headers) bodyBytes += blockBytes(header.key) + blockBytes(header.value)
    const buffer = this.#ensureCapacity(bytesMax)
    let at = writeVarint(buffer, this.#end, bodyBytes)
    // A record's attributes are unused. They are followed by its timestamp delta and its offset delta.
    buffer[at++] = 0
    at = writeVarint(buffer, at, timestampDelta)
    at = writeVarint(buffer, at, this.recordCount)
    at = writeBlock(buffer, at, key)
    at = writeBlock(buffer, at, value)
    at = writeVarint(buffer, at, headers.length)
    for (const header of headers) at = writeBlock(buffer, writeBlock(buffer, at, header.key), header.value)
    this.#end = at
    this.recordCount++
    if (timestampMs > this.#maxTimestampMs) this.#maxTimestampMs = timestampMs
  }

  /** Returns the buffer, after enlarging it if this many more bytes would not fit. */
  #ensureCapacity(bytes: number): Uint8Array {
    const needed = this.#end + bytes
    if (needed <= this.#bytes.length) return this.#bytes
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2))
    larger.set(this.#bytes.subarray(0, this.#end))
    this.#bytes = larger
    return larger
  }

  /** Returns the batch with its header. Can be called again with another stamp; the records are compressed only once. */
  seal(stamp: BatchStamp, packing: Packing, env: Pick<ClientEnv, 'compression' | 'crc32c'>): Uint8Array {
    this.#sealedBytes ??= this.#compress(packing, env)
    const bytes = this.#sealedBytes
    writeBatchHeader(bytes, 0, {
      ...stamp,
      baseOffset: 0,
      sizeBytes: bytes.length,
      leaderEpoch: -1,
      attributes: batchAttributeBits(packing),
      lastOffsetDelta: this.recordCount - 1,
      baseTimestampMs: this.#firstTimestampMs,
      maxTimestampMs: this.#maxTimestampMs,
      recordCount: this.recordCount,
    })
    stampCrc(bytes, 0, env.crc32c)
    return bytes
  }

  #compress({ compression, level }: Packing, env: Pick<ClientEnv, 'compression'>): Uint8Array {
    if (compression === 'none') return this.#bytes.subarray(0, this.#end)
    const records = env.compression.compress(compression, this.#bytes.subarray(batchHeaderBytes, this.#end), level)
    const bytes = new Uint8Array(batchHeaderBytes + records.length)
    bytes.set(records, batchHeaderBytes)
    return bytes
  }

  /** Splits the records into two halves, because the broker has rejected the batch as too large. */
  split(): readonly [BatchBuilder, BatchBuilder] {
    const halves = [new BatchBuilder(), new BatchBuilder()] as const
    const middle = Math.ceil(this.recordCount / 2)
    this.#decodeRecords().forEach((record, index) => halves[index < middle ? 0 : 1].append(record, recordBytesMax(record)))
    return halves
  }

  #decodeRecords(): readonly EncodedRecord[] {
    const cursor = new RecordCursor(this.#bytes, batchHeaderBytes, this.#end, this.recordCount)
    const records: EncodedRecord[] = []
    while (cursor.next()) {
      const headers = cursor.headers().map(({ key, value }) => ({ key: encoder.encode(key), value }))
      const timestampMs = this.#firstTimestampMs + cursor.timestampDelta
      records.push({ key: cursor.key(), value: cursor.value(), headers, timestampMs })
    }
    return records
  }
}

const encoder = new TextEncoder()

import { getInt16, getInt32, getInt64, getUint32, setInt16, setInt32, setInt64 } from '../base/bytes/big-endian.ts'
import { type CompressionName, type Crc32c, compressionNames } from '../env/codec.ts'

/**
 * The 61-byte header of a record batch v2 (docs/rules/files.md). Each function reads or writes one field of the batch that starts
 * at `at`, in place and without allocating. `partitionLeaderEpoch` and `baseOffset` are not covered by the CRC, so that a leader
 * can write them.
 */
export const batchHeaderBytes = 61
/** The size of the first two fields, `baseOffset` and `batchLength`, which `batchLength` does not count. */
export const batchOverheadBytes = 12
export const currentMagic = 2

const baseOffsetAt = 0
const batchLengthAt = 8
const leaderEpochAt = 12
const magicAt = 16
const crcAt = 17
const attributesAt = 21
const lastOffsetDeltaAt = 23
const baseTimestampAt = 27
const maxTimestampAt = 35
const producerIdAt = 43
const producerEpochAt = 51
const baseSequenceAt = 53
const recordCountAt = 57

/** The low byte of the 16-bit attributes, which has all the defined bits. */
const flagsAt = attributesAt + 1
const compressionMask = 0x07
const logAppendTimeBit = 0x08
const transactionalBit = 0x10
const controlBit = 0x20
const deleteHorizonBit = 0x40
const definedAttributesMask = 0x7f

/** The CRC covers everything from here on. */
const crcCoversFrom = attributesAt

export const batchBaseOffset = (bytes: Uint8Array, at: number): number => getInt64(bytes, at + baseOffsetAt)
/** The whole size on disk and on the wire, including the header. */
export const batchSizeBytes = (bytes: Uint8Array, at: number): number => getInt32(bytes, at + batchLengthAt) + batchOverheadBytes
export const batchLeaderEpoch = (bytes: Uint8Array, at: number): number => getInt32(bytes, at + leaderEpochAt)
export const batchMagic = (bytes: Uint8Array, at: number): number => bytes[at + magicAt]!
export const batchCrc = (bytes: Uint8Array, at: number): number => getUint32(bytes, at + crcAt)
const batchAttributes = (bytes: Uint8Array, at: number): number => getInt16(bytes, at + attributesAt)
export const batchLastOffsetDelta = (bytes: Uint8Array, at: number): number => getInt32(bytes, at + lastOffsetDeltaAt)
export const batchLastOffset = (bytes: Uint8Array, at: number): number =>
  batchBaseOffset(bytes, at) + batchLastOffsetDelta(bytes, at)
/** If `batchHasDeleteHorizon` is true, this field holds the delete horizon instead. */
export const batchBaseTimestamp = (bytes: Uint8Array, at: number): number => getInt64(bytes, at + baseTimestampAt)
export const batchMaxTimestamp = (bytes: Uint8Array, at: number): number => getInt64(bytes, at + maxTimestampAt)
export const batchProducerId = (bytes: Uint8Array, at: number): number => getInt64(bytes, at + producerIdAt)
export const batchProducerEpoch = (bytes: Uint8Array, at: number): number => getInt16(bytes, at + producerEpochAt)
export const batchBaseSequence = (bytes: Uint8Array, at: number): number => getInt32(bytes, at + baseSequenceAt)
export const batchRecordCount = (bytes: Uint8Array, at: number): number => getInt32(bytes, at + recordCountAt)

export const batchIsLogAppendTime = (bytes: Uint8Array, at: number): boolean => (bytes[at + flagsAt]! & logAppendTimeBit) !== 0
export const batchIsTransactional = (bytes: Uint8Array, at: number): boolean => (bytes[at + flagsAt]! & transactionalBit) !== 0
export const batchIsControl = (bytes: Uint8Array, at: number): boolean => (bytes[at + flagsAt]! & controlBit) !== 0
export const batchHasDeleteHorizon = (bytes: Uint8Array, at: number): boolean => (bytes[at + flagsAt]! & deleteHorizonBit) !== 0
/** Returns undefined for the codes 5 to 7, which Kafka does not use. */
export const batchCompression = (bytes: Uint8Array, at: number): CompressionName | undefined =>
  compressionNames[bytes[at + flagsAt]! & compressionMask]

/** Adds `delta` to a sequence number, which wraps from 2147483647 to 0 (DISK-01). */
export const sequenceAfter = (sequence: number, delta: number): number =>
  sequence > 2147483647 - delta ? delta - (2147483647 - sequence) - 1 : sequence + delta

/** Returns -1 for a batch without sequence numbers. */
export const batchLastSequence = (bytes: Uint8Array, at: number): number => {
  const first = batchBaseSequence(bytes, at)
  return first < 0 ? -1 : sequenceAfter(first, batchLastOffsetDelta(bytes, at))
}

/** Writes the two fields that the leader assigns (PROD-07). The CRC covers neither, so it stays valid. */
export function stampOffsetAndEpoch(bytes: Uint8Array, at: number, baseOffset: number, leaderEpoch: number): void {
  setInt64(bytes, at + baseOffsetAt, baseOffset)
  setInt32(bytes, at + leaderEpochAt, leaderEpoch)
}

/** Marks the batch as LogAppendTime, sets maxTimestamp to the time of the append, and recalculates the CRC (PROD-05). */
export function stampLogAppendTime(bytes: Uint8Array, at: number, timestampMs: number, crc32c: Crc32c): void {
  setInt16(bytes, at + attributesAt, (batchAttributes(bytes, at) & definedAttributesMask) | logAppendTimeBit)
  setInt64(bytes, at + maxTimestampAt, timestampMs)
  stampCrc(bytes, at, crc32c)
}

/** Marks the batch as CreateTime, sets maxTimestamp to the highest timestamp of its records, and recalculates the CRC. */
export function stampMaxTimestamp(bytes: Uint8Array, at: number, timestampMs: number, crc32c: Crc32c): void {
  setInt16(bytes, at + attributesAt, batchAttributes(bytes, at) & definedAttributesMask & ~logAppendTimeBit)
  setInt64(bytes, at + maxTimestampAt, timestampMs)
  stampCrc(bytes, at, crc32c)
}

/** Gives the batch to another producer, and recalculates the CRC. */
export function stampProducerId(bytes: Uint8Array, at: number, producerId: number, crc32c: Crc32c): void {
  setInt64(bytes, at + producerIdAt, producerId)
  stampCrc(bytes, at, crc32c)
}

/** Sets the flag which says that baseTimestamp is the delete horizon (KIP-534). The caller must write that timestamp. */
export const attributesWithDeleteHorizon = (attributes: number): number => attributes | deleteHorizonBit

export function stampCrc(bytes: Uint8Array, at: number, crc32c: Crc32c): void {
  setInt32(bytes, at + crcAt, computeBatchCrc(bytes, at, crc32c) | 0)
}

const computeBatchCrc = (bytes: Uint8Array, at: number, crc32c: Crc32c): number =>
  crc32c(bytes.subarray(at + crcCoversFrom, at + batchSizeBytes(bytes, at)))

export const batchCrcIsValid = (bytes: Uint8Array, at: number, crc32c: Crc32c): boolean =>
  computeBatchCrc(bytes, at, crc32c) === batchCrc(bytes, at)

/** A whole header as an object, for inspectors and tests, not for the hot path. */
export interface BatchHeader {
  readonly baseOffset: number
  readonly sizeBytes: number
  readonly leaderEpoch: number
  readonly magic: number
  readonly crc: number
  readonly attributes: number
  readonly lastOffsetDelta: number
  readonly baseTimestampMs: number
  readonly maxTimestampMs: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  readonly recordCount: number
}

export const readBatchHeader = (bytes: Uint8Array, at = 0): BatchHeader => ({
  baseOffset: batchBaseOffset(bytes, at),
  sizeBytes: batchSizeBytes(bytes, at),
  leaderEpoch: batchLeaderEpoch(bytes, at),
  magic: batchMagic(bytes, at),
  crc: batchCrc(bytes, at),
  attributes: batchAttributes(bytes, at),
  lastOffsetDelta: batchLastOffsetDelta(bytes, at),
  baseTimestampMs: batchBaseTimestamp(bytes, at),
  maxTimestampMs: batchMaxTimestamp(bytes, at),
  producerId: batchProducerId(bytes, at),
  producerEpoch: batchProducerEpoch(bytes, at),
  baseSequence: batchBaseSequence(bytes, at),
  recordCount: batchRecordCount(bytes, at),
})

/** Writes every field except the CRC, which `stampCrc` writes after the records are complete. */
export function writeBatchHeader(into: Uint8Array, at: number, header: Omit<BatchHeader, 'crc' | 'magic'>): void {
  setInt64(into, at + baseOffsetAt, header.baseOffset)
  setInt32(into, at + batchLengthAt, header.sizeBytes - batchOverheadBytes)
  setInt32(into, at + leaderEpochAt, header.leaderEpoch)
  into[at + magicAt] = currentMagic
  setInt16(into, at + attributesAt, header.attributes)
  setInt32(into, at + lastOffsetDeltaAt, header.lastOffsetDelta)
  setInt64(into, at + baseTimestampAt, header.baseTimestampMs)
  setInt64(into, at + maxTimestampAt, header.maxTimestampMs)
  setInt64(into, at + producerIdAt, header.producerId)
  setInt16(into, at + producerEpochAt, header.producerEpoch)
  setInt32(into, at + baseSequenceAt, header.baseSequence)
  setInt32(into, at + recordCountAt, header.recordCount)
}

/** Encodes the `attributes` field. */
export function batchAttributeBits(flags: {
  readonly compression: CompressionName
  readonly logAppendTime?: boolean
  readonly transactional?: boolean
  readonly control?: boolean
  readonly deleteHorizon?: boolean
}): number {
  return (
    compressionNames.indexOf(flags.compression) |
    (flags.logAppendTime ? logAppendTimeBit : 0) |
    (flags.transactional ? transactionalBit : 0) |
    (flags.control ? controlBit : 0) |
    (flags.deleteHorizon ? deleteHorizonBit : 0)
  )
}

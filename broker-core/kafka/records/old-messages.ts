// Reads the message formats 0 and 1, which Kafka wrote before 0.11 (docs/rules/files.md), and converts them to current record batches.
// A message is an offset, a size, a CRC, the format (magic), attributes, a timestamp (only in format 1), a key and a value. A compressed
// message is a wrapper, whose value contains other messages. The offset, size and magic are at the same positions as in a current batch,
// so the functions for batch headers can read them.

import { getInt32, getInt64, getUint32 } from '../base/bytes/big-endian.ts'
import { crc32, xxh32 } from '../base/bytes/hashes.ts'
import { compressionNames, CompressionError, type CompressionName } from '../env/codec.ts'
import { batchBaseOffset, batchMagic, batchSizeBytes, currentMagic } from './batch-header.ts'
import type { BatchCodecs } from './batch-writer.ts'
import { type DamagedMessages, OldMessageBatcher } from './old-message-batcher.ts'
import { CorruptRecords } from './record-varint.ts'

// Byte positions within a message.
const crcAt = 12
const crcCoversFrom = 16
const attributesAt = 17
const timestampAt = 18
// The bits of the attributes.
const compressionMask = 0x07
const appendTimeBit = 0x08
/** The position of the key's length field in each format. */
const keyAtByMagic = { 0: 18, 1: 26 } as const
/** The key and the value each start with an int32 length. */
const lengthFieldBytes = 4
/** The size of a message in format 0 with neither key nor value. */
const messageBytesMin = 26
/** The largest size of the content of a compressed message, as for current batches. */
const decompressedBytesMax = 128 * 1024 * 1024

/** A message without its content. */
interface OldMessageHeader {
  /** For a wrapper, this is the offset of the last message inside it. */
  readonly offset: number
  readonly sizeBytes: number
  readonly magic: 0 | 1
  /** Undefined for an unknown codec. */
  readonly codec: CompressionName | undefined
  /** -1 in format 0. */
  readonly timestampMs: number
  readonly isAppendTime: boolean
}

/** Returns undefined if the bytes at `at` are too few, or are not the beginning of a message in an old format. */
export function oldMessageHeader(bytes: Uint8Array, at: number): OldMessageHeader | undefined {
  if (bytes.length - at < messageBytesMin || batchMagic(bytes, at) >= currentMagic) return undefined
  const magic = batchMagic(bytes, at) as 0 | 1
  const sizeBytes = batchSizeBytes(bytes, at)
  const emptyMessageBytes = keyAtByMagic[magic] + 2 * lengthFieldBytes
  if (sizeBytes < emptyMessageBytes || batchBaseOffset(bytes, at) < 0) return undefined
  const attributes = bytes[at + attributesAt]!
  return {
    offset: batchBaseOffset(bytes, at),
    sizeBytes,
    magic,
    codec: compressionNames[attributes & compressionMask],
    timestampMs: magic === 0 ? -1 : getInt64(bytes, at + timestampAt),
    isAppendTime: magic === 1 && (attributes & appendTimeBit) !== 0,
  }
}

export interface OldMessage extends OldMessageHeader {
  /** The whole message, as a view on the input or on the decompressed value of its wrapper. */
  readonly bytes: Uint8Array
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

interface ConvertedMessages {
  /** The position after the last whole message. */
  readonly end: number
  /** In order of offsets. */
  readonly batches: readonly (Uint8Array | DamagedMessages)[]
}

/** Converts the consecutive messages in old formats from `at` on to batches of the current format. Offsets and timestamps are kept. */
export function convertOldMessages(bytes: Uint8Array, at: number, codecs: BatchCodecs): ConvertedMessages {
  const batcher = new OldMessageBatcher(codecs)
  let end = at
  let previousOffset: number | undefined
  for (const { header, messageBytes } of splitMessages(bytes, at)) {
    const result = readMessage(messageBytes, header, codecs)
    if (result.kind === 'uncompressed') batcher.addUncompressed(result.message)
    else if (result.kind === 'wrapper') batcher.addWrapper(header, result.messages)
    else {
      const firstOffset = estimateFirstOffset(header, previousOffset)
      batcher.addDamaged({ firstOffset, lastOffset: header.offset, damage: result.problem, bytes: messageBytes })
    }
    previousOffset = header.offset
    end += header.sizeBytes
  }
  return { end, batches: batcher.finish() }
}

/** A wrapper's header has only the last offset of its messages, so a damaged one is assumed to start after the previous message. */
function estimateFirstOffset(header: OldMessageHeader, previousOffset: number | undefined): number {
  if (header.codec === 'none' || previousOffset === undefined) return header.offset
  return Math.min(previousOffset + 1, header.offset)
}

/** Reads the messages in `bytes`, up to the first one that is damaged. Wrappers are replaced by the messages inside them. */
export function openOldMessages(
  bytes: Uint8Array,
  codecs: BatchCodecs,
): { readonly messages: readonly OldMessage[]; readonly problem: string | null } {
  const messages: OldMessage[] = []
  for (const { header, messageBytes } of splitMessages(bytes, 0)) {
    const result = readMessage(messageBytes, header, codecs)
    if (result.kind === 'damaged') return { messages, problem: result.problem }
    if (result.kind === 'wrapper') messages.push(...result.messages)
    else messages.push(result.message)
  }
  return { messages, problem: null }
}

/** Yields the consecutive messages from `start` on. It stops at one that is cut off, and at any bytes that are not in an old format. */
function* splitMessages(
  bytes: Uint8Array,
  start: number,
): Generator<{ readonly header: OldMessageHeader; readonly messageBytes: Uint8Array }> {
  let at = start
  for (let header = readHeaderIfComplete(bytes, at); header !== undefined; header = readHeaderIfComplete(bytes, at)) {
    yield { header, messageBytes: bytes.subarray(at, at + header.sizeBytes) }
    at += header.sizeBytes
  }
}

function readHeaderIfComplete(bytes: Uint8Array, at: number): OldMessageHeader | undefined {
  const header = oldMessageHeader(bytes, at)
  return header !== undefined && at + header.sizeBytes <= bytes.length ? header : undefined
}

type ReadResult =
  | { readonly kind: 'uncompressed'; readonly message: OldMessage }
  | { readonly kind: 'wrapper'; readonly messages: readonly OldMessage[] }
  | { readonly kind: 'damaged'; readonly problem: string }

function readMessage(messageBytes: Uint8Array, header: OldMessageHeader, codecs: BatchCodecs): ReadResult {
  if (crc32(messageBytes, crcCoversFrom, messageBytes.length) !== getUint32(messageBytes, crcAt))
    return { kind: 'damaged', problem: 'wrong checksum' }
  try {
    const message = readKeyAndValue(messageBytes, header)
    return header.codec === 'none'
      ? { kind: 'uncompressed', message }
      : { kind: 'wrapper', messages: unwrapMessages(message, codecs) }
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return { kind: 'damaged', problem: error.message }
    throw error
  }
}

function readKeyAndValue(messageBytes: Uint8Array, header: OldMessageHeader): OldMessage {
  const at = keyAtByMagic[header.magic]
  const key = readKeyOrValue(messageBytes, at)
  const value = readKeyOrValue(messageBytes, at + lengthFieldBytes + (key?.length ?? 0))
  return { ...header, bytes: messageBytes, key, value }
}

/** Reads a 4-byte length, which is negative for null, and that many bytes. */
function readKeyOrValue(messageBytes: Uint8Array, at: number): Uint8Array | null {
  const start = at + lengthFieldBytes
  if (start > messageBytes.length) throw new CorruptRecords('key or value exceeds its message')
  const length = getInt32(messageBytes, at)
  if (length < 0) return null
  if (start + length > messageBytes.length) throw new CorruptRecords('key or value exceeds its message')
  return messageBytes.subarray(start, start + length)
}

/** Decompresses a wrapper, and returns the messages inside it with their absolute offsets. */
function unwrapMessages(wrapper: OldMessage, { compression }: BatchCodecs): OldMessage[] {
  const { codec, value, magic } = wrapper
  if (codec === undefined) throw new CorruptRecords('unknown compression codec')
  if (value === null) throw new CorruptRecords('compressed message without content')
  const hasWrongLz4Checksum = codec === 'lz4' && magic === 0
  const compressed = hasWrongLz4Checksum ? withFrameChecksum(value) : value
  const block = compression.decompress(codec, compressed, decompressedBytesMax)
  const inside: OldMessage[] = []
  let at = 0
  while (at < block.length) {
    const header = readHeaderIfComplete(block, at)
    if (header === undefined || header.codec !== 'none') throw new CorruptRecords('malformed message inside of a compressed one')
    inside.push(readKeyAndValue(block.subarray(at, at + header.sizeBytes), header))
    at += header.sizeBytes
  }
  const last = inside.at(-1)
  if (last === undefined) throw new CorruptRecords('compressed message without content')
  // In format 1, the inner offsets start at 0, and the wrapper has the absolute offset of the last message. In format 0, the shift is 0.
  const shift = wrapper.offset - last.offset
  // With log append time, the wrapper's timestamp applies to all messages.
  const time = wrapper.isAppendTime ? { timestampMs: wrapper.timestampMs, isAppendTime: true } : {}
  return inside.map(it => ({ ...it, ...time, offset: it.offset + shift }))
}

/** An LZ4 frame starts with a magic number. Its descriptor follows: flags, block size, and optionally content size and dictionary id. */
const frameMagicBytes = 4
const contentSizeBit = 0x08
const dictionaryBit = 0x01

/**
 * Returns a copy of an LZ4 frame with the correct header checksum. With message format 0, Kafka's clients computed it over the wrong
 * bytes, and decoders reject such a frame.
 */
function withFrameChecksum(frame: Uint8Array): Uint8Array {
  const flags = frame[frameMagicBytes] ?? 0
  const contentSizeBytes = flags & contentSizeBit ? 8 : 0
  const dictionaryIdBytes = flags & dictionaryBit ? 4 : 0
  // The flags and the block size take one byte each.
  const descriptorBytes = 2 + contentSizeBytes + dictionaryIdBytes
  const end = frameMagicBytes + descriptorBytes
  if (frame.length <= end) return frame
  const fixed = frame.slice()
  // The checksum is the second byte of the descriptor's hash.
  fixed[end] = (xxh32(frame.subarray(frameMagicBytes, end)) >>> 8) & 0xff
  return fixed
}

import { getInt32, getInt64, getUint32 } from '../base/bytes/big-endian.ts'
import { crc32, xxh32 } from '../base/bytes/hashes.ts'
import { compressionNames, CompressionError, type CompressionName } from '../env/codec.ts'
import { batchBaseOffset, batchMagic, batchSizeBytes, currentMagic } from './batch-header.ts'
import { type BatchCodecs, encodeBatch } from './batch-writer.ts'
import { CorruptRecords } from './record-varint.ts'

/**
 * The message formats 0 and 1, which Kafka wrote before 0.11 (docs/rules/files.md). A message has a checksum, attributes, from format 1 on a time,
 * a key and a value. The value of a compressed message contains other messages.
 */
const crcAt = 12
const crcCoversFrom = 16
const attributesAt = 17
const timestampAt = 18
const compressionMask = 0x07
const appendTimeBit = 0x08
/** Where the key begins, by format. */
const keyAt = [18, 26] as const
/** The lengths of key and value. */
const lengthsBytes = 8
/** The largest size of the content of a compressed message, as for current batches. */
const decompressedBytesMax = 128 * 1024 * 1024

/** A message without its content. */
interface OldMessageHeader {
  /** That of the last message inside, if it is compressed. */
  readonly offset: number
  readonly sizeBytes: number
  readonly magic: 0 | 1
  /** Undefined for an unknown codec. */
  readonly codec: CompressionName | undefined
  /** -1 in format 0. */
  readonly timestampMs: number
  readonly isAppendTime: boolean
}

/** Reads at least the first 26 bytes. Undefined if they cannot be the beginning of a message in an old format. */
export function oldMessageHeader(bytes: Uint8Array, at: number): OldMessageHeader | undefined {
  if (bytes.length - at < keyAt[1] || batchMagic(bytes, at) >= currentMagic) return undefined
  const magic = batchMagic(bytes, at) as 0 | 1
  const sizeBytes = batchSizeBytes(bytes, at)
  if (sizeBytes < keyAt[magic] + lengthsBytes || batchBaseOffset(bytes, at) < 0) return undefined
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
  /** The whole message: a view on the bytes that it was read from, or on the content of the compressed message around it. */
  readonly bytes: Uint8Array
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
}

/** Messages that cannot be read. */
interface UnreadMessages {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly damage: string
  readonly bytes: Uint8Array
}

interface ConvertedMessages {
  /** The position after the last whole message. */
  readonly end: number
  /** In order of offsets. */
  readonly batches: readonly (Uint8Array | UnreadMessages)[]
}

/** Converts the consecutive messages in old formats from `at` on to batches of the current format. Their offsets and times stay. */
export function convertOldMessages(bytes: Uint8Array, at: number, codecs: BatchCodecs): ConvertedMessages {
  const batches: (Uint8Array | UnreadMessages)[] = []
  // Uncompressed messages that will share the next batch.
  let pendingMessages: OldMessage[] = []
  let end = at
  let nextOffset = -1
  const flush = () => {
    if (pendingMessages.length > 0) batches.push(toBatch(pendingMessages, codecs))
    pendingMessages = []
  }
  for (let header = readHeaderIfComplete(bytes, end); header !== undefined; header = readHeaderIfComplete(bytes, end)) {
    const messageBytes = bytes.subarray(end, end + header.sizeBytes)
    const result = readMessage(messageBytes, header, codecs)
    // The result is a string for a damaged message, and an array for a compressed one.
    if (typeof result === 'string' || Array.isArray(result) || !canShareBatch(pendingMessages[0], result)) flush()
    if (typeof result === 'string') {
      // A compressed message has only the last offset of its content, so the damage is taken to start after the previous message.
      const firstOffset = header.codec === 'none' || nextOffset < 0 ? header.offset : Math.min(nextOffset, header.offset)
      batches.push({ firstOffset, lastOffset: header.offset, damage: result, bytes: messageBytes })
    } else if (Array.isArray(result)) batches.push(toBatch(result, codecs, header))
    else pendingMessages.push(result)
    nextOffset = header.offset + 1
    end += header.sizeBytes
  }
  flush()
  return { end, batches }
}

/** The messages from the beginning of `bytes` on, up to the first one that cannot be read. Compressed ones are replaced by their content. */
export function openOldMessages(
  bytes: Uint8Array,
  codecs: BatchCodecs,
): { readonly messages: readonly OldMessage[]; readonly problem: string | null } {
  const messages: OldMessage[] = []
  let at = 0
  for (let header = readHeaderIfComplete(bytes, at); header !== undefined; header = readHeaderIfComplete(bytes, at)) {
    const result = readMessage(bytes.subarray(at, at + header.sizeBytes), header, codecs)
    if (typeof result === 'string') return { messages, problem: result }
    if (Array.isArray(result)) messages.push(...result)
    else messages.push(result)
    at += header.sizeBytes
  }
  return { messages, problem: null }
}

function readHeaderIfComplete(bytes: Uint8Array, at: number): OldMessageHeader | undefined {
  const header = oldMessageHeader(bytes, at)
  return header !== undefined && at + header.sizeBytes <= bytes.length ? header : undefined
}

/** The message, those inside of a compressed one, or why it cannot be read. */
function readMessage(
  messageBytes: Uint8Array,
  header: OldMessageHeader,
  codecs: BatchCodecs,
): OldMessage | OldMessage[] | string {
  if (crc32(messageBytes, crcCoversFrom, messageBytes.length) !== getUint32(messageBytes, crcAt)) return 'wrong checksum'
  try {
    const message = withContent(messageBytes, header)
    return header.codec === 'none' ? message : messagesInside(message, codecs)
  } catch (error) {
    if (error instanceof CorruptRecords || error instanceof CompressionError) return error.message
    throw error
  }
}

function withContent(messageBytes: Uint8Array, header: OldMessageHeader): OldMessage {
  const at = keyAt[header.magic]
  const key = readKeyOrValue(messageBytes, at)
  const value = readKeyOrValue(messageBytes, at + 4 + (key?.length ?? 0))
  return { ...header, bytes: messageBytes, key, value }
}

/** Reads a 4-byte length, which is negative for null, and that many bytes. */
function readKeyOrValue(messageBytes: Uint8Array, at: number): Uint8Array | null {
  const length = at + 4 > messageBytes.length ? Number.POSITIVE_INFINITY : getInt32(messageBytes, at)
  if (length < 0) return null
  if (at + 4 + length > messageBytes.length) throw new CorruptRecords('key or value exceeds its message')
  return messageBytes.subarray(at + 4, at + 4 + length)
}

/** In format 1, the offsets inside begin at 0, and the compressed message has that of the last one. In format 0, they are final. */
function messagesInside(wrapper: OldMessage, { compression }: BatchCodecs): OldMessage[] {
  const { codec, value, magic } = wrapper
  if (codec === undefined) throw new CorruptRecords('unknown compression codec')
  if (value === null) throw new CorruptRecords('compressed message without content')
  const compressed = codec === 'lz4' && magic === 0 ? withFrameChecksum(value) : value
  const block = compression.decompress(codec, compressed, decompressedBytesMax)
  const inside: OldMessage[] = []
  for (let at = 0; at < block.length; at += inside.at(-1)!.sizeBytes) {
    const header = readHeaderIfComplete(block, at)
    if (header === undefined || header.codec !== 'none') throw new CorruptRecords('malformed message inside of a compressed one')
    inside.push(withContent(block.subarray(at, at + header.sizeBytes), header))
  }
  const last = inside.at(-1)
  if (last === undefined) throw new CorruptRecords('compressed message without content')
  const shift = wrapper.offset - last.offset
  const time = wrapper.isAppendTime ? { timestampMs: wrapper.timestampMs, isAppendTime: true } : {}
  return inside.map(it => ({ ...it, ...time, offset: it.offset + shift }))
}

/** Whether two messages can share a batch. With log append time, all records of a batch have the same timestamp. */
const canShareBatch = (first: OldMessage | undefined, next: OldMessage): boolean =>
  first === undefined ||
  (first.isAppendTime === next.isAppendTime && (!next.isAppendTime || first.timestampMs === next.timestampMs))

function toBatch(messages: readonly OldMessage[], codecs: BatchCodecs, wrapper?: OldMessageHeader): Uint8Array {
  const baseOffset = messages[0]!.offset
  const { isAppendTime, timestampMs } = wrapper ?? messages[0]!
  return encodeBatch(
    {
      baseOffset,
      records: messages.map(it => ({ ...it, offsetDelta: it.offset - baseOffset })),
      compression: wrapper?.codec ?? 'none',
      ...(isAppendTime ? { logAppendTimeMs: timestampMs } : {}),
    },
    codecs,
  )
}

/** An LZ4 frame starts with a magic number. Its descriptor follows: flags, block size, and optionally content size and dictionary id. */
const frameMagicBytes = 4
const contentSizeBit = 0x08
const dictionaryBit = 0x01

/**
 * A copy of an LZ4 frame with the right checksum in its header. With message format 0, Kafka's clients computed it over the wrong bytes, and
 * decoders refuse such a frame.
 */
function withFrameChecksum(frame: Uint8Array): Uint8Array {
  const flags = frame[frameMagicBytes] ?? 0
  const descriptorBytes = 2 + (flags & contentSizeBit ? 8 : 0) + (flags & dictionaryBit ? 4 : 0)
  const end = frameMagicBytes + descriptorBytes
  if (frame.length <= end) return frame
  const fixed = frame.slice()
  fixed[end] = (xxh32(frame.subarray(frameMagicBytes, end)) >>> 8) & 0xff
  return fixed
}

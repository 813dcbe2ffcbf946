import { crc32 } from '../../../broker-core/kafka/env/node/codecs/checksum.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import type { CompressionName } from '../../../broker-core/kafka/env/codec.ts'

/** A message as Kafka wrote it before 0.11, built from the description of the formats (DISK-05). */
export interface OldMessageToWrite {
  readonly magic: 0 | 1
  readonly offset: number
  readonly timestampMs?: number
  readonly isAppendTime?: boolean
  readonly codec?: CompressionName
  readonly key?: string | null
  readonly value: string | Uint8Array | null
}

const codecNumbers: Readonly<Record<CompressionName, number>> = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 }

export function oldMessage({
  magic,
  offset,
  timestampMs = -1,
  isAppendTime = false,
  codec = 'none',
  ...it
}: OldMessageToWrite): Buffer {
  const time = Buffer.alloc(magic === 0 ? 0 : 8)
  if (magic === 1) time.writeBigInt64BE(BigInt(timestampMs))
  const attributes = codecNumbers[codec] | (isAppendTime ? 8 : 0)
  const content = Buffer.concat([Buffer.from([magic, attributes]), time, part(it.key ?? null), part(it.value)])
  const head = Buffer.alloc(16)
  head.writeBigInt64BE(BigInt(offset), 0)
  head.writeInt32BE(content.length + 4, 8)
  head.writeUInt32BE(crc32(content), 12)
  return Buffer.concat([head, content])
}

function part(content: string | Uint8Array | null): Buffer {
  const length = Buffer.alloc(4)
  const bytes = content === null ? Buffer.alloc(0) : Buffer.from(content as string)
  length.writeInt32BE(content === null ? -1 : bytes.length)
  return Buffer.concat([length, bytes])
}

/** A compressed message. In format 1, the offsets inside begin at 0. */
export function compressedMessages(codec: CompressionName, messages: readonly OldMessageToWrite[], isAppendTime = false): Buffer {
  const [first, last] = [messages[0] as OldMessageToWrite, messages.at(-1) as OldMessageToWrite]
  const { magic } = first
  const inside = messages.map(it => oldMessage({ ...it, offset: magic === 0 ? it.offset : it.offset - first.offset }))
  const block = Buffer.from(nodeCompression.compress(codec, Buffer.concat(inside)))
  // Clients computed the checksum in the header of the frame over the wrong bytes. Decoders refuse that.
  if (codec === 'lz4' && magic === 0) block[6] = (block[6] as number) ^ 0x5a
  const timestampMs = Math.max(...messages.map(it => it.timestampMs ?? -1))
  return oldMessage({ magic, offset: last.offset, timestampMs, isAppendTime, codec, value: block })
}

import { readSync } from 'node:fs'
import type { CompressionName } from '../../broker-core/kafka/env/codec.ts'
import { getUint32 } from '../../broker-core/kafka/base/bytes/big-endian.ts'
import { crc32 } from '../../broker-core/kafka/env/node/codecs/checksum.ts'
import { oldMessageHeader } from '../../broker-core/kafka/records/old-messages.ts'

/** The size limit of a span, since a segment may have millions of such messages. */
const spanBytesMax = 262_144

/** Messages in the formats from before Kafka 0.11: either one compressed message, or a run of uncompressed ones. */
export interface OldMessages {
  readonly magic: 0 | 1
  readonly codec: CompressionName | 'unknown'
  /** -1 in format 0. */
  readonly newestMs: number
}

export interface OldSpan {
  readonly sizeBytes: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly old: OldMessages
}

interface MessageBounds {
  readonly file: number
  readonly position: number
  readonly size: number
  /** The valid offset range, from `next` (inclusive) to `end` (exclusive). */
  readonly next: number
  readonly end: number
}

/** Combines consecutive messages in old formats. Undefined if there is none. */
export function oldMessagesAt(headerAt: (position: number) => Uint8Array, bounds: MessageBounds): OldSpan | undefined {
  const { position } = bounds
  const first = oldMessageHeader(headerAt(position), 0)
  if (first === undefined || !isInside(first, bounds, position)) return undefined
  if (!isValidMessage(bounds.file, position, first.sizeBytes)) return undefined
  const { magic, codec = 'unknown' } = first
  // A compressed message has the offset of its last inner message.
  const firstOffset = codec === 'none' ? first.offset : bounds.next
  let span: OldSpan = {
    sizeBytes: first.sizeBytes,
    firstOffset,
    lastOffset: first.offset,
    old: { magic, codec, newestMs: first.timestampMs },
  }
  if (codec !== 'none') return span
  while (span.sizeBytes < spanBytesMax) {
    const at = position + span.sizeBytes
    const message = oldMessageHeader(headerAt(at), 0)
    const following = { ...bounds, next: span.lastOffset + 1 }
    if (message === undefined || message.magic !== magic || message.codec !== 'none' || !isInside(message, following, at)) break
    const newestMs = Math.max(span.old.newestMs, message.timestampMs)
    span = {
      ...span,
      sizeBytes: span.sizeBytes + message.sizeBytes,
      lastOffset: message.offset,
      old: { ...span.old, newestMs },
    }
  }
  return span
}

const isInside = (
  message: { readonly offset: number; readonly sizeBytes: number },
  { size, next, end }: MessageBounds,
  at: number,
): boolean => at + message.sizeBytes <= size && message.offset >= next && message.offset < end

const crcAt = 12
/** Larger messages are treated as damaged bytes. */
const checkedBytesMax = 16_777_216

/** Bytes of a damaged batch can look like an old magic byte, so the checksum of the first message decides. */
function isValidMessage(file: number, position: number, sizeBytes: number): boolean {
  if (sizeBytes > checkedBytesMax) return false
  const bytes = new Uint8Array(sizeBytes)
  readSync(file, bytes, 0, sizeBytes, position)
  return crc32(bytes.subarray(crcAt + 4)) === getUint32(bytes, crcAt)
}

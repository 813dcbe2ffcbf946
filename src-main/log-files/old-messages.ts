// Finds messages in the formats from before Kafka 0.11 (magic 0 and 1) in a segment file. Those formats have no batches, so consecutive
// messages are combined into a *span*: a range of the file that can be listed like one batch.
import { readSync } from 'node:fs'
import type { CompressionName } from '../../broker-core/kafka/env/codec.ts'
import { getUint32 } from '../../broker-core/kafka/base/bytes/big-endian.ts'
import { crc32 } from '../../broker-core/kafka/env/node/codecs/checksum.ts'
import { oldMessageHeader } from '../../broker-core/kafka/records/old-messages.ts'

/** The size limit of a span, since a segment may have millions of such messages. */
const spanBytesMax = 262_144

/** The content of a span: either one compressed message, or a run of uncompressed ones. */
export interface OldMessages {
  readonly magic: 0 | 1
  readonly codec: CompressionName | 'unknown'
  /** The largest timestamp, or -1 for magic 0, which has no timestamps. */
  readonly newestMs: number
}

export interface OldSpan {
  readonly sizeBytes: number
  readonly firstOffset: number
  readonly lastOffset: number
  readonly old: OldMessages
}

interface MessageBounds {
  /** The file descriptor. */
  readonly file: number
  /** The byte position of the first message. */
  readonly position: number
  /** The size of the file. */
  readonly size: number
  /** The valid offset range, from `next` (inclusive) to `end` (exclusive). */
  readonly next: number
  readonly end: number
}

/** Returns the span that starts at `bounds.position`, or undefined if no valid message in an old format starts there. */
export function oldMessagesAt(readHeaderAt: (position: number) => Uint8Array, bounds: MessageBounds): OldSpan | undefined {
  const { position } = bounds
  const first = oldMessageHeader(readHeaderAt(position), 0)
  if (first === undefined || !isWithinBounds(first, bounds, position)) return undefined
  if (!isValidMessage(bounds.file, position, first.sizeBytes)) return undefined
  const { magic, codec = 'unknown' } = first
  // A compressed message carries only the offset of its last inner message, so it is assumed to start at the first valid offset.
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
    const message = oldMessageHeader(readHeaderAt(at), 0)
    const remainingBounds = { ...bounds, next: span.lastOffset + 1 }
    const hasSameFormat = message !== undefined && message.magic === magic && message.codec === 'none'
    if (!hasSameFormat || !isWithinBounds(message, remainingBounds, at)) break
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

const isWithinBounds = (
  message: { readonly offset: number; readonly sizeBytes: number },
  { size, next, end }: MessageBounds,
  at: number,
): boolean => at + message.sizeBytes <= size && message.offset >= next && message.offset < end

/** The CRC follows the offset and the size, and covers everything after itself. */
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

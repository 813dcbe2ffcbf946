// Splits the records of a Fetch response into batches, and tolerates corrupt data: bytes that are not a valid batch become a
// `DamagedBatch` with the offsets that they must have covered, and reading continues at the next valid batch.
import type { Crc32c } from '../../kafka/env/codec.ts'
import {
  batchBaseOffset,
  batchCrcIsValid,
  batchHeaderBytes,
  batchLastOffset,
  batchMagic,
  batchSizeBytes,
  currentMagic,
} from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'
import type { BatchCodecs } from '../../kafka/records/batch-writer.ts'
import { convertOldMessages } from '../../kafka/records/old-messages.ts'
import { claimedLastOffset, type DamagedBatch, headerPrefixBytes, nextBatchAt, problemAt } from './damaged-batch.ts'

export interface AnswerContent {
  /**
   * The complete batches and the damaged parts between them, in offset order. Messages in the old formats (magic 0 and 1) have been
   * converted to batches. The first batch may start before the requested offset.
   */
  readonly batches: readonly (Uint8Array | DamagedBatch)[]
  /** Set if the response starts with damage whose end is unknown: all of its bytes. The caller must fetch more bytes or later offsets. */
  readonly unclear: Uint8Array | undefined
}

/** What `batchEnd` returns for a batch that is incomplete or has an invalid length, and `nextBatchAt` if no batch follows. */
const notFound = -1

/**
 * Splits the records of one response into batches and checks each of them once. An incomplete or damaged batch at the end is left
 * out, because the next response starts with it.
 */
export function batchesInAnswer(
  bytes: Uint8Array,
  { from: fetchOffset, highWatermark }: { readonly from: number; readonly highWatermark: number },
  codecs: BatchCodecs,
): AnswerContent {
  const { crc32c } = codecs
  const batches: (Uint8Array | DamagedBatch)[] = []
  // The Kafka offset after the last batch so far, or -1 before the first one.
  let nextOffset = -1
  // `at` and `end` are positions in `bytes`. Each round handles one of three things: old messages, a valid batch, or damage.
  for (let at = 0; at < bytes.length; ) {
    const end = batchEnd(bytes, at)
    // Most responses end with an incomplete batch, because of their size limit. A damaged length looks the same. But a broker always sends
    // the first batch whole, so the damage is detected when the next response starts with it.
    if (end === notFound && batches.length > 0 && isCutOff(bytes, at)) break

    if (isOldMessage(bytes, at, end, crc32c)) {
      const converted = convertOldMessages(bytes, at, codecs)
      const hasConvertedNothing = converted.end === at
      if (hasConvertedNothing) return stopAtDamage(batches, bytes)
      batches.push(...converted.batches)
      const lastBatch = converted.batches.at(-1)
      if (lastBatch !== undefined) nextOffset = readLastOffset(lastBatch) + 1
      at = converted.end
      continue
    }

    const problem = problemAt(bytes, at, crc32c) ?? findOffsetProblem(bytes, at, end, nextOffset, highWatermark)
    if (problem === undefined) {
      batches.push(bytes.subarray(at, end))
      nextOffset = batchLastOffset(bytes, at) + 1
      at = end
      continue
    }

    // The damage reaches up to the next batch whose base offset is above both the fetch offset and `nextOffset`.
    const damageEnd = nextBatchAt(bytes, at, Math.max(fetchOffset, nextOffset), crc32c)
    if (damageEnd === notFound) return stopAtDamage(batches, bytes)
    const damaged = damagedBatch(bytes.subarray(at, damageEnd), problem, {
      from: Math.max(nextOffset, 0),
      to: batchBaseOffset(bytes, damageEnd) - 1,
      requested: fetchOffset,
    })
    batches.push(damaged)
    nextOffset = damaged.lastOffset + 1
    at = damageEnd
  }
  return { batches, unclear: undefined }
}

/**
 * The result for damage whose end is not in this response. If batches precede the damage, they are returned, and the next response will
 * start with the damage. Otherwise, the same fetch would make no progress, so the caller gets the bytes as `unclear`.
 */
function stopAtDamage(batchesBefore: AnswerContent['batches'], responseBytes: Uint8Array): AnswerContent {
  return { batches: batchesBefore, unclear: batchesBefore.length === 0 ? responseBytes : undefined }
}

const readLastOffset = (batch: Uint8Array | DamagedBatch): number =>
  batch instanceof Uint8Array ? batchLastOffset(batch, 0) : batch.lastOffset

/**
 * Whether the bytes at `at` are a message in an old format. The checksum does not cover the magic byte, so an old magic with a checksum
 * that is valid for the current format means a current batch whose magic byte is damaged.
 */
const isOldMessage = (bytes: Uint8Array, at: number, end: number, crc32c: Crc32c): boolean =>
  bytes.length - at >= headerPrefixBytes &&
  batchMagic(bytes, at) < currentMagic &&
  (end === notFound || !batchCrcIsValid(bytes, at, crc32c))

const isCutOff = (bytes: Uint8Array, at: number): boolean =>
  bytes.length - at < batchHeaderBytes || at + batchSizeBytes(bytes, at) > bytes.length

const baseOffsetBytes = 8

/** What is known about the offsets of damaged bytes without trusting their header. */
interface DamageBounds {
  /** The first offset after the previous batch, or 0 if no batch comes before the damage. */
  readonly from: number
  /** The last offset before the next batch. */
  readonly to: number
  /** The fetch offset. */
  readonly requested: number
}

const clamp = (offset: number, min: number, max: number): number => Math.max(min, Math.min(offset, max))

/**
 * Works out which offsets the damaged bytes cover. The offsets in the damaged header are used only if they are plausible.
 * Example: a fetch at offset 12 returns damaged bytes, and then a batch that starts at 20. If the header claims 10 to 17, that is the
 * result. If it is unreadable, the result is 12 to 19.
 */
export function damagedBatch(bytes: Uint8Array, damage: string, bounds: DamageBounds): DamagedBatch {
  const { from, to, requested } = bounds
  // A broker returns no batch that ends before the fetch offset.
  const lastOffsetMin = clamp(requested, from, to)
  const lastOffset = claimedLastOffset(bytes, lastOffsetMin, to) ?? to
  const firstOffset = readPlausibleFirstOffset(bytes, bounds, lastOffset) ?? clamp(requested, from, lastOffset)
  return { firstOffset, lastOffset, damage, bytes }
}

/** Returns the base offset in a damaged header, or undefined if it is missing or implausible. */
function readPlausibleFirstOffset(bytes: Uint8Array, { from, requested }: DamageBounds, lastOffset: number): number | undefined {
  if (bytes.length < baseOffsetBytes) return undefined
  const claimedOffset = batchBaseOffset(bytes, 0)
  const isInRange = claimedOffset >= from && claimedOffset <= lastOffset
  if (!isInRange) return undefined
  // Damage at the start of a response must include the fetch offset.
  const hasPreviousBatch = from > 0
  return hasPreviousBatch || claimedOffset <= requested ? claimedOffset : undefined
}

/** The high watermark may be older than the records, so an offset counts as damaged only if it is this far past it. */
const offsetsPastHighWatermarkMax = 1_000_000_000

/** The checksum does not cover a batch's base offset. So that offset is checked against the neighbouring batches and the high watermark. */
function findOffsetProblem(
  bytes: Uint8Array,
  at: number,
  end: number,
  nextOffset: number,
  highWatermark: number,
): string | undefined {
  const base = batchBaseOffset(bytes, at)
  const last = batchLastOffset(bytes, at)
  const startsAfterPrevious = base >= 0 && base >= nextOffset
  const isInOrder = startsAfterPrevious && !overlapsFollowingBatch(bytes, end, last, nextOffset)
  const isPossible = isInOrder && last <= highWatermark + offsetsPastHighWatermarkMax
  return isPossible ? undefined : `impossible offset: ${base}`
}

/**
 * Whether a batch that ends at `lastOffset` overlaps the one at the position `followingAt`, and is to blame for that.
 * `offsetAfterPrevious` is where the batch before these two ends, exclusive.
 */
function overlapsFollowingBatch(
  bytes: Uint8Array,
  followingAt: number,
  lastOffset: number,
  offsetAfterPrevious: number,
): boolean {
  const hasFollowingBatch = followingAt + batchHeaderBytes <= bytes.length && batchMagic(bytes, followingAt) === currentMagic
  if (!hasFollowingBatch) return false
  const followingBase = batchBaseOffset(bytes, followingAt)
  // If the following batch overlaps even the previous one, the damaged offset is its own.
  const isFollowingDamaged = followingBase < offsetAfterPrevious
  return followingBase <= lastOffset && !isFollowingDamaged
}

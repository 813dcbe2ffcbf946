// Serves a fetch from in-memory buffers that hold consecutive record batches of one log. Nothing is copied: the result has one view on
// each buffer that it touches. Example: two buffers hold the offsets 100 to 149 and 150 to 199. A read from 120 returns the first buffer
// from the batch that contains 120, and then as many whole batches of the second buffer as the limits allow.

import { batchBaseOffset, batchLastOffset } from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'

/** Holds several consecutive appends of one log. An append is one or more batches. */
export interface BatchBuffer {
  bytes: Uint8Array
  usedBytes: number
  /** The position in `bytes` at which each append starts. */
  appendStarts: number[]
  lastOffset: number
}

export interface TailQuery {
  readonly fromOffset: number
  /** Only batches that end below this offset are returned. */
  readonly belowOffset: number
  readonly maxBytes: number
  /** Whether the first batch is returned even if it is larger than `maxBytes`. */
  readonly atLeastOneBatch: boolean
}

export interface TailRead {
  readonly chunks: readonly Uint8Array[]
  readonly sizeBytes: number
  /** -1 if nothing was read. */
  readonly firstBatchBaseOffset: number
  /** Where the next read continues. */
  readonly nextOffset: number
}

/** `buffers` are in the order of their offsets. Those before `firstIndex` are ignored. */
export function readBufferedBatches(buffers: readonly BatchBuffer[], firstIndex: number, query: TailQuery): TailRead {
  const chunks: Uint8Array[] = []
  let sizeBytes = 0
  let firstBatchBaseOffset = -1
  let nextOffset = query.fromOffset
  for (let i = findBufferIndex(buffers, firstIndex, query.fromOffset); i < buffers.length; i++) {
    const buffer = buffers[i]!
    const isFirstChunk = sizeBytes === 0
    const start = isFirstChunk ? findBatchPosition(buffer, query.fromOffset) : 0
    const end = findReadEnd(buffer, start, query, sizeBytes)
    if (end === start) break
    if (isFirstChunk) firstBatchBaseOffset = batchBaseOffset(buffer.bytes, start)
    chunks.push(buffer.bytes.subarray(start, end))
    sizeBytes += end - start
    const hasReachedLimit = end !== buffer.usedBytes
    nextOffset = hasReachedLimit ? batchBaseOffset(buffer.bytes, end) : buffer.lastOffset + 1
    if (hasReachedLimit) break
  }
  return { chunks, sizeBytes, firstBatchBaseOffset, nextOffset }
}

/** Returns the index of the first buffer that contains or follows `offset`, by binary search. */
function findBufferIndex(buffers: readonly BatchBuffer[], firstIndex: number, offset: number): number {
  let low = firstIndex
  let high = buffers.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (buffers[middle]!.lastOffset < offset) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the position of the first batch that contains or follows `offset`. */
function findBatchPosition({ bytes, usedBytes, appendStarts }: BatchBuffer, offset: number): number {
  // First find the append. The search runs backwards, because most reads are at the end of the log.
  let appendIndex = appendStarts.length - 1
  while (appendIndex > 0 && batchBaseOffset(bytes, appendStarts[appendIndex]!) > offset) appendIndex--
  // Then find the batch within that append.
  let position = appendStarts[appendIndex]!
  while (position < usedBytes && batchLastOffset(bytes, position) < offset) position = batchEnd(bytes, position)
  return position
}

/** Returns the position after the last batch from `start` on that the query allows. `takenBytes` were read from earlier buffers. */
function findReadEnd({ bytes, usedBytes }: BatchBuffer, start: number, query: TailQuery, takenBytes: number): number {
  let position = start
  // `batchEnd` returns -1 if no whole batch follows.
  for (let end = batchEnd(bytes, position, usedBytes); end !== -1; end = batchEnd(bytes, position, usedBytes)) {
    const isBelowOffsetLimit = batchLastOffset(bytes, position) < query.belowOffset
    const isFirstBatch = takenBytes === 0 && position === start
    const isWithinSizeLimit = takenBytes + end - start <= query.maxBytes || (isFirstBatch && query.atLeastOneBatch)
    if (!isBelowOffsetLimit || !isWithinSizeLimit) break
    position = end
  }
  return position
}

// Keeps the newest batches of each log in memory, so that consumers and followers that are caught up need no file read. A `TailCache`
// is a list of buffers, each with several consecutive appends. One `TailBudget` limits the memory of all caches in a log directory.

import { batchBaseOffset, batchLastOffset } from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'

/** Holds several consecutive appends of one log. */
interface TailBuffer {
  readonly owner: TailCache
  /** Replaced by an empty array when the buffer is dropped, so that its memory is freed even while the owner still lists it. */
  bytes: Uint8Array
  usedBytes: number
  /** The position in `bytes` at which each append starts. An append is one or more batches. */
  appendStarts: number[]
  readonly baseOffset: number
  lastOffset: number
}

const noBytes = new Uint8Array(0)

/** Larger appends are not cached. Reading them from the operating system's page cache is cheaper than allocating memory for them. */
const appendBytesMax = 4 * 1024
const bufferBytesMin = 2 * 1024
const bufferBytesMax = 64 * 1024

/**
 * Limits the memory for the caches of all logs in a directory. At the limit the oldest buffer of any log is dropped;
 * readers then use the page cache.
 */
export class TailBudget {
  readonly bytesMax: number
  #usedBytes = 0
  /** Oldest first. */
  readonly #buffers = new Set<TailBuffer>()

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** Counts a new buffer, and drops the oldest buffers until the total is within the limit. */
  add(buffer: TailBuffer): void {
    this.#buffers.add(buffer)
    this.#usedBytes += buffer.bytes.length
    while (this.#usedBytes > this.bytesMax) {
      const [oldest] = this.#buffers
      // The owner removes that buffer from its list and calls `release`, which lowers `#usedBytes`.
      oldest!.owner.dropOldest()
    }
  }

  release(buffer: TailBuffer): void {
    this.#buffers.delete(buffer)
    this.#usedBytes -= buffer.bytes.length
    buffer.bytes = noBytes
    buffer.appendStarts = []
  }
}

/** Copies of the newest small batches of one log, without gaps up to the log end. */
export class TailCache {
  readonly #budget: TailBudget
  #buffers: TailBuffer[] = []
  /** The buffers before this index have been dropped. They are removed from the array in bulk, which is cheaper than shifting it. */
  #firstLiveIndex = 0

  constructor(budget: TailBudget) {
    this.#budget = budget
  }

  /** The first offset that can be read here; Infinity when empty. */
  get startOffset(): number {
    return this.#buffers[this.#firstLiveIndex]?.baseOffset ?? Number.POSITIVE_INFINITY
  }

  /** Caches an append. If it is too large, the whole cache is cleared, because the cache must reach the log end without a gap. */
  add(batches: Uint8Array, baseOffset: number, lastOffset: number): void {
    if (batches.length > Math.min(appendBytesMax, this.#budget.bytesMax)) return this.clear()
    const newest = this.#findNewestBuffer()
    const hasRoom = newest !== undefined && newest.usedBytes + batches.length <= newest.bytes.length
    const buffer = hasRoom ? newest : this.#addBuffer(newest, batches.length, baseOffset)
    buffer.bytes.set(batches, buffer.usedBytes)
    buffer.appendStarts.push(buffer.usedBytes)
    buffer.usedBytes += batches.length
    buffer.lastOffset = lastOffset
  }

  #findNewestBuffer(): TailBuffer | undefined {
    return this.#buffers.length > this.#firstLiveIndex ? this.#buffers[this.#buffers.length - 1] : undefined
  }

  /** Each buffer is twice as large as the previous one, within limits, so that an idle partition uses little memory. */
  #addBuffer(previous: TailBuffer | undefined, bytesMin: number, baseOffset: number): TailBuffer {
    const preferredBytes = Math.min(
      bufferBytesMax,
      this.#budget.bytesMax,
      Math.max(bufferBytesMin, (previous?.bytes.length ?? 0) * 2),
    )
    const bytes = new Uint8Array(Math.max(preferredBytes, bytesMin))
    const buffer: TailBuffer = { owner: this, bytes, usedBytes: 0, appendStarts: [], baseOffset, lastOffset: -1 }
    this.#buffers.push(buffer)
    this.#budget.add(buffer)
    return buffer
  }

  dropOldest(): void {
    const buffer = this.#buffers[this.#firstLiveIndex]!
    this.#budget.release(buffer)
    this.#firstLiveIndex++
    // Shortens the list once most of its buffers have been dropped.
    if (this.#firstLiveIndex * 2 > this.#buffers.length) {
      this.#buffers = this.#buffers.slice(this.#firstLiveIndex)
      this.#firstLiveIndex = 0
    }
  }

  /** After a compaction, records below `offset` must be read from the files. */
  dropBelow(offset: number): void {
    while (this.startOffset < offset) this.dropOldest()
  }

  /** Truncations are rare, so if any cached record is affected, the whole cache is cleared. */
  truncateTo(offset: number): void {
    const newest = this.#findNewestBuffer()
    if (newest !== undefined && newest.lastOffset >= offset) this.clear()
  }

  clear(): void {
    if (this.#buffers.length === 0) return
    for (let i = this.#firstLiveIndex; i < this.#buffers.length; i++) this.#budget.release(this.#buffers[i]!)
    this.#buffers = []
    this.#firstLiveIndex = 0
  }

  /**
   * Returns views on whole batches, starting with the one that contains `fromOffset`, which must be at least `startOffset`. All returned
   * batches are below `belowOffset`.
   */
  read(query: { fromOffset: number; belowOffset: number; maxBytes: number; atLeastOneBatch: boolean }): TailRead {
    const result: { chunks: Uint8Array[]; sizeBytes: number; firstBatchBaseOffset: number; nextOffset: number } = {
      chunks: [],
      sizeBytes: 0,
      firstBatchBaseOffset: -1,
      nextOffset: query.fromOffset,
    }
    for (let i = this.#findBufferIndex(query.fromOffset); i < this.#buffers.length; i++) {
      const buffer = this.#buffers[i]!
      const { bytes, usedBytes } = buffer
      const isFirstChunk = result.sizeBytes === 0
      const start = isFirstChunk ? findBatchPosition(buffer, query.fromOffset) : 0
      const end = findReadEnd(buffer, start, query, result.sizeBytes)
      if (end === start) break
      if (isFirstChunk) result.firstBatchBaseOffset = batchBaseOffset(bytes, start)
      result.chunks.push(bytes.subarray(start, end))
      result.sizeBytes += end - start
      const hasReadToBufferEnd = end === usedBytes
      result.nextOffset = hasReadToBufferEnd ? buffer.lastOffset + 1 : batchBaseOffset(bytes, end)
      if (!hasReadToBufferEnd) break
    }
    return result
  }

  /** Returns the index of the first buffer that contains or follows `offset`. */
  #findBufferIndex(offset: number): number {
    let low = this.#firstLiveIndex
    let high = this.#buffers.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#buffers[middle]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

interface TailRead {
  readonly chunks: readonly Uint8Array[]
  readonly sizeBytes: number
  readonly firstBatchBaseOffset: number
  readonly nextOffset: number
}

/** The position of the first batch that contains or follows `offset`. Searches backwards, because most reads are at the end. */
function findBatchPosition({ bytes, usedBytes, appendStarts }: TailBuffer, offset: number): number {
  let index = appendStarts.length - 1
  while (index > 0 && batchBaseOffset(bytes, appendStarts[index]!) > offset) index--
  let at = appendStarts[index]!
  while (at < usedBytes && batchLastOffset(bytes, at) < offset) at = batchEnd(bytes, at)
  return at
}

/** Returns the position after the last batch from `start` on that the query allows. `takenBytes` were read from earlier buffers. */
function findReadEnd(
  { bytes, usedBytes }: TailBuffer,
  start: number,
  query: { belowOffset: number; maxBytes: number; atLeastOneBatch: boolean },
  takenBytes: number,
): number {
  let at = start
  // `batchEnd` returns -1 if no whole batch follows.
  for (let end = batchEnd(bytes, at, usedBytes); end !== -1; end = batchEnd(bytes, at, usedBytes)) {
    if (batchLastOffset(bytes, at) >= query.belowOffset) break
    const isFirstBatch = takenBytes === 0 && at === start
    const exceedsMaxBytes = takenBytes + end - start > query.maxBytes
    const mayExceedMaxBytes = isFirstBatch && query.atLeastOneBatch
    if (exceedsMaxBytes && !mayExceedMaxBytes) break
    at = end
  }
  return at
}

// Keeps the newest batches of each log in memory, so that consumers and followers that are caught up need no file read. A `TailCache`
// is a list of buffers, each with several consecutive appends. One `TailBudget` limits the memory of all caches in a log directory.

import { type BatchBuffer, readBufferedBatches, type TailQuery, type TailRead } from './tail-reading.ts'

/** Holds several consecutive appends of one log, from `baseOffset` to `lastOffset`, in the first `usedBytes` of its `bytes`. */
interface TailBuffer extends BatchBuffer {
  readonly owner: TailCache
  readonly baseOffset: number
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
      this.release(oldest!)
      // The oldest buffer of all is also the oldest one of its owner.
      oldest!.owner.forgetOldestBuffer()
    }
  }

  /** Stops counting a buffer, and frees its memory at once, because its owner may keep it in its list for a while. */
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
    const doubledBytes = previous === undefined ? bufferBytesMin : Math.max(bufferBytesMin, previous.bytes.length * 2)
    const preferredBytes = Math.min(doubledBytes, bufferBytesMax, this.#budget.bytesMax)
    const bytes = new Uint8Array(Math.max(preferredBytes, bytesMin))
    const buffer: TailBuffer = { owner: this, bytes, usedBytes: 0, appendStarts: [], baseOffset, lastOffset: -1 }
    this.#buffers.push(buffer)
    this.#budget.add(buffer)
    return buffer
  }

  /** Called after the oldest buffer has been released. */
  forgetOldestBuffer(): void {
    this.#firstLiveIndex++
    // Shortens the list once most of its buffers have been dropped.
    if (this.#firstLiveIndex * 2 > this.#buffers.length) {
      this.#buffers = this.#buffers.slice(this.#firstLiveIndex)
      this.#firstLiveIndex = 0
    }
  }

  /** After a compaction, records below `offset` must be read from the files. */
  dropBelow(offset: number): void {
    while (this.startOffset < offset) {
      this.#budget.release(this.#buffers[this.#firstLiveIndex]!)
      this.forgetOldestBuffer()
    }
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

  /** Returns views on whole batches, starting with the one that contains `fromOffset`, which must be at least `startOffset`. */
  read(query: TailQuery): TailRead {
    return readBufferedBatches(this.#buffers, this.#firstLiveIndex, query)
  }
}

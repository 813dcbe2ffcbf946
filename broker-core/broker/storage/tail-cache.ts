// Keeps the *tail* of each log, its newest batches, in memory, so that consumers that are caught up need no file read. A tail is a list of
// *pieces*. Each piece has one buffer, its *slab*, that holds consecutive appends.

import { batchBaseOffset, batchLastOffset } from '../../kafka/records/batch-header.ts'
import { batchEnd } from '../../kafka/records/batch-iterator.ts'

/** Several appends in a row that share a buffer. */
interface TailPiece {
  readonly owner: TailCache
  /** Empty after the piece was dropped: its owner may still list the piece for a while, but not its memory. */
  slab: Uint8Array
  usedBytes: number
  /** The position of each append. */
  starts: number[]
  readonly baseOffset: number
  lastOffset: number
}

const noBytes = new Uint8Array(0)

/** Larger appends are read from the page cache: one system call costs less than new memory for them. */
const appendBytesMax = 4 * 1024
const slabBytesMin = 2 * 1024
const slabBytesMax = 64 * 1024

/**
 * Limits the memory for the tails of all logs in a directory. At the limit the oldest appended piece of any log is dropped;
 * readers then use the page cache.
 */
export class TailBudget {
  readonly bytesMax: number
  #usedBytes = 0
  /** Oldest first. */
  readonly #pieces = new Set<TailPiece>()

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** Counts a new piece, and drops the oldest pieces until the total is within the limit. */
  take(piece: TailPiece): void {
    this.#pieces.add(piece)
    this.#usedBytes += piece.slab.length
    while (this.#usedBytes > this.bytesMax) {
      const [oldest] = this.#pieces
      oldest!.owner.dropOldest()
    }
  }

  release(piece: TailPiece): void {
    this.#pieces.delete(piece)
    this.#usedBytes -= piece.slab.length
    piece.slab = noBytes
    piece.starts = []
  }
}

/** Copies of the newest small batches of one log, without gaps up to the log end. */
export class TailCache {
  readonly #budget: TailBudget
  #pieces: TailPiece[] = []
  /** The index of the oldest piece that has not been dropped. */
  #head = 0

  constructor(budget: TailBudget) {
    this.#budget = budget
  }

  /** The first offset that can be read here; Infinity when empty. */
  get startOffset(): number {
    return this.#pieces[this.#head]?.baseOffset ?? Number.POSITIVE_INFINITY
  }

  /** `bytes` are whole batches as written to the file. If they are too large to cache, all is dropped, because a tail has no gaps. */
  add(bytes: Uint8Array, baseOffset: number, lastOffset: number): void {
    if (bytes.length > Math.min(appendBytesMax, this.#budget.bytesMax)) return this.clear()
    const last = this.#pieces.length > this.#head ? this.#pieces[this.#pieces.length - 1] : undefined
    const hasRoom = last !== undefined && last.usedBytes + bytes.length <= last.slab.length
    const piece = hasRoom ? last : this.#newPiece(last, bytes.length, baseOffset)
    piece.slab.set(bytes, piece.usedBytes)
    piece.starts.push(piece.usedBytes)
    piece.usedBytes += bytes.length
    piece.lastOffset = lastOffset
  }

  /** Buffers grow with the traffic, so that an idle partition uses little memory. */
  #newPiece(last: TailPiece | undefined, bytesMin: number, baseOffset: number): TailPiece {
    const preferredBytes = Math.min(slabBytesMax, this.#budget.bytesMax, Math.max(slabBytesMin, (last?.slab.length ?? 0) * 2))
    const slab = new Uint8Array(Math.max(preferredBytes, bytesMin))
    const piece: TailPiece = { owner: this, slab, usedBytes: 0, starts: [], baseOffset, lastOffset: -1 }
    this.#pieces.push(piece)
    this.#budget.take(piece)
    return piece
  }

  dropOldest(): void {
    const piece = this.#pieces[this.#head]!
    this.#budget.release(piece)
    this.#head++
    // Shortens the list once most of its pieces have been dropped.
    if (this.#head * 2 > this.#pieces.length) {
      this.#pieces = this.#pieces.slice(this.#head)
      this.#head = 0
    }
  }

  /** After a compaction, records below `offset` must be read from the files. */
  dropBelow(offset: number): void {
    while (this.startOffset < offset) this.dropOldest()
  }

  /**
   * After a truncation, no piece may contain `offset`, and the remaining ones must reach the new end. This is rare, so everything
   * is dropped.
   */
  truncateTo(offset: number): void {
    if (this.#pieces.length > this.#head && this.#pieces[this.#pieces.length - 1]!.lastOffset >= offset) this.clear()
  }

  clear(): void {
    if (this.#pieces.length === 0) return
    for (let i = this.#head; i < this.#pieces.length; i++) this.#budget.release(this.#pieces[i]!)
    this.#pieces = []
    this.#head = 0
  }

  /**
   * Views on whole batches from the one that contains `fromOffset`, all below `belowOffset`. Call it only for offsets from
   * `startOffset` on.
   */
  read(query: { fromOffset: number; belowOffset: number; maxBytes: number; atLeastOneBatch: boolean }): TailRead {
    const result: { chunks: Uint8Array[]; sizeBytes: number; firstBatchBaseOffset: number; nextOffset: number } = {
      chunks: [],
      sizeBytes: 0,
      firstBatchBaseOffset: -1,
      nextOffset: query.fromOffset,
    }
    for (let i = this.#findPieceIndex(query.fromOffset); i < this.#pieces.length; i++) {
      const piece = this.#pieces[i]!
      const { slab, usedBytes } = piece
      const start = result.sizeBytes === 0 ? findBatchPosition(piece, query.fromOffset) : 0
      const end = findReadEnd(piece, start, query, result.sizeBytes)
      if (end === start) break
      if (result.sizeBytes === 0) result.firstBatchBaseOffset = batchBaseOffset(slab, start)
      result.chunks.push(slab.subarray(start, end))
      result.sizeBytes += end - start
      result.nextOffset = end === usedBytes ? piece.lastOffset + 1 : batchBaseOffset(slab, end)
      if (end < usedBytes) break
    }
    return result
  }

  /** Returns the index of the first piece that contains or follows `offset`. */
  #findPieceIndex(offset: number): number {
    let low = this.#head
    let high = this.#pieces.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#pieces[middle]!.lastOffset < offset) low = middle + 1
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

/** The position of the first batch that contains or follows `offset`. Readers are nearly always at the newest appends. */
function findBatchPosition({ slab, usedBytes, starts }: TailPiece, offset: number): number {
  let index = starts.length - 1
  while (index > 0 && batchBaseOffset(slab, starts[index]!) > offset) index--
  let at = starts[index]!
  while (at < usedBytes && batchLastOffset(slab, at) < offset) at = batchEnd(slab, at)
  return at
}

/** Returns the position after the last batch from `start` on that the query allows. `takenBytes` were read from earlier pieces. */
function findReadEnd(
  { slab: bytes, usedBytes }: TailPiece,
  start: number,
  query: { belowOffset: number; maxBytes: number; atLeastOneBatch: boolean },
  takenBytes: number,
): number {
  let at = start
  // `batchEnd` returns -1 if no whole batch follows.
  for (let end = batchEnd(bytes, at, usedBytes); end !== -1; end = batchEnd(bytes, at, usedBytes)) {
    if (batchLastOffset(bytes, at) >= query.belowOffset) break
    const isFirst = takenBytes === 0 && at === start
    if (takenBytes + end - start > query.maxBytes && !(isFirst && query.atLeastOneBatch)) break
    at = end
  }
  return at
}

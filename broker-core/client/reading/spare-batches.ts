import { type FetchedOrDamagedBatch, type FetchedBatch, isDamaged } from './fetched-batch.ts'

interface OffsetRange {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/**
 * A cache for a search that reads one partition range by range, forwards or backwards. Brokers return whole batches, which may reach
 * beyond the current range. These spare batches are kept for the adjacent range, so that they are not fetched twice. Batches that would
 * exceed `bytesMax` are not kept.
 */
export class SpareBatches {
  readonly #bytesMax: number
  /** In order of offsets. */
  #batches: FetchedBatch[] = []
  /** The lowest offset of the partition that is still to be read, or -1 until `narrow` is called. */
  #unreadFrom = -1

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Caches the received batches that have offsets outside of the range that is being read. */
  keep(received: readonly FetchedOrDamagedBatch[], { from, to }: OffsetRange): void {
    let bytes = this.#batches.reduce((sum, it) => sum + it.bytes.length, 0)
    for (const batch of received) {
      if (isDamaged(batch)) continue
      const isInsideRange = batch.header.baseOffset >= from && batch.lastOffset < to
      if (isInsideRange) continue
      bytes += batch.bytes.length
      if (bytes > this.#bytesMax) break
      // Copied, because a view would keep the whole response in memory.
      this.#batches.push({ ...batch, bytes: new Uint8Array(batch.bytes) })
    }
    this.#batches.sort((a, b) => a.lastOffset - b.lastOffset)
  }

  /** Called after each range with the offsets that are still to be read. Drops the batches that have none of them. */
  narrow({ from, to }: OffsetRange): void {
    this.#unreadFrom = from
    this.#batches = this.#batches.filter(it => it.lastOffset >= from && it.header.baseOffset < to)
  }

  /** Returns the batch that contains the offset, and those that follow it without a gap. */
  from(offset: number): FetchedBatch[] {
    const consecutiveBatches: FetchedBatch[] = []
    for (const batch of this.#batches) {
      const previousBatch = consecutiveBatches.at(-1)
      const nextOffset = previousBatch === undefined ? offset : previousBatch.lastOffset + 1
      if (batch.header.baseOffset <= nextOffset && batch.lastOffset >= nextOffset) consecutiveBatches.push(batch)
    }
    return consecutiveBatches
  }

  /**
   * Estimates the bytes between `next`, the next offset to fetch, and the following spare batch, from that batch's average record size.
   * Returns undefined if `next` may be inside a batch, because the broker would then also send the records before it.
   */
  estimateBytesBefore({ from, next }: OffsetRange & { readonly next: number }): number | undefined {
    const followingBatch = this.#batches.find(it => it.header.baseOffset > next)
    // After a fetch, `next` is at a batch boundary. At the start of a range it may not be, unless that is the lowest unread offset.
    const mayStartInsideBatch = next === from && from !== this.#unreadFrom
    if (followingBatch === undefined || mayStartInsideBatch) return undefined
    const { baseOffset, lastOffsetDelta } = followingBatch.header
    const offsetsToFetch = baseOffset - next
    const offsetsInBatch = lastOffsetDelta + 1
    return (offsetsToFetch * followingBatch.bytes.length) / offsetsInBatch
  }

  /** The base offset of the first batch after the offset, or Infinity. */
  firstAfter(offset: number): number {
    return this.#batches.find(it => it.header.baseOffset > offset)?.header.baseOffset ?? Number.POSITIVE_INFINITY
  }
}

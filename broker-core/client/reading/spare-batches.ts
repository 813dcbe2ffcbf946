import { type AnswerBatch, type FetchedBatch, isDamaged } from './fetched-batch.ts'

interface Offsets {
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/**
 * Brokers return whole batches, which may reach beyond the range that is being read. A reader that continues with the adjacent range of
 * the partition keeps them here, so that they are not fetched twice. Batches beyond `bytesMax` are dropped.
 */
export class SpareBatches {
  readonly #bytesMax: number
  /** In order of offsets. */
  #batches: FetchedBatch[] = []
  /** The first offset that is still to be read. */
  #start = -1

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Keeps the batches that have offsets outside of the range. */
  keep(received: readonly AnswerBatch[], { from, to }: Offsets): void {
    let bytes = this.#batches.reduce((sum, it) => sum + it.bytes.length, 0)
    for (const batch of received) {
      if (isDamaged(batch) || (batch.header.baseOffset >= from && batch.lastOffset < to)) continue
      bytes += batch.bytes.length
      if (bytes > this.#bytesMax) break
      // Copied, because a view would keep the whole response in memory.
      this.#batches.push({ ...batch, bytes: new Uint8Array(batch.bytes) })
    }
    this.#batches.sort((a, b) => a.lastOffset - b.lastOffset)
  }

  /** Drops the batches that have no offsets in the range. */
  narrow({ from, to }: Offsets): void {
    this.#start = from
    this.#batches = this.#batches.filter(it => it.lastOffset >= from && it.header.baseOffset < to)
  }

  /** Returns the batch that contains the offset, and those that follow it without a gap. */
  from(offset: number): FetchedBatch[] {
    const found: FetchedBatch[] = []
    for (const batch of this.#batches) {
      const next = (found.at(-1)?.lastOffset ?? offset - 1) + 1
      if (batch.header.baseOffset <= next && batch.lastOffset >= next) found.push(batch)
    }
    return found
  }

  /**
   * Estimates the size of the rest of a range that ends at a spare batch, from the size of that batch's records. Undefined unless a batch
   * is likely to start at `next`, because the broker would also send the records before it.
   */
  estimateBytesBefore({ from, next }: Offsets & { readonly next: number }): number | undefined {
    const following = this.#batches.find(it => it.header.baseOffset > next)
    if (following === undefined || (next === from && from !== this.#start)) return undefined
    const { baseOffset, lastOffsetDelta } = following.header
    return ((baseOffset - next) * following.bytes.length) / (lastOffsetDelta + 1)
  }

  /** The base offset of the first batch after the offset, or Infinity. */
  firstAfter(offset: number): number {
    return this.#batches.find(it => it.header.baseOffset > offset)?.header.baseOffset ?? Number.POSITIVE_INFINITY
  }
}

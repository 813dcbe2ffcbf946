import type { OffsetRange } from '../../contract/views/search.ts'

/** Positions start at 1, so a zero-filled array holds no position. */
export const noPosition = 0

/**
 * Packs a record's partition and offset into one 32-bit number, its position, by numbering the offsets of all partitions consecutively.
 * Example: the offsets 100–199 of partition 0 get the positions 1–100, and the offsets 0–49 of partition 1 get 101–150.
 */
export class PositionEncoder {
  readonly #ranges: readonly OffsetRange[]
  /** The position of the first offset of each range. */
  readonly #starts: number[] = []
  /** By partition: the number to add to an offset to get its position. */
  readonly #shifts: number[] = []

  constructor(ranges: readonly OffsetRange[]) {
    this.#ranges = ranges
    let start = 1
    for (const { partition, fromOffset, toOffset } of ranges) {
      this.#starts.push(start)
      this.#shifts[partition] = start - fromOffset
      start += toOffset - fromOffset
    }
  }

  toPosition(partition: number, offset: number): number {
    return offset + this.#shifts[partition]!
  }

  /** A binary search for the last range that starts at or before the position. */
  findPartition(position: number): number {
    let low = 0
    let high = this.#starts.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#starts[middle]! <= position) low = middle
      else high = middle - 1
    }
    return this.#ranges[low]!.partition
  }

  locate(position: number): { partition: number; offset: number } {
    const partition = this.findPartition(position)
    return { partition, offset: position - this.#shifts[partition]! }
  }
}

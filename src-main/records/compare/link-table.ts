import type { OffsetRange } from '../../contract/views/search.ts'
import type { LinkHash } from './link-hash.ts'

/** Numbers the offsets of all partitions consecutively from 1, so that the position of a record fits in 32 bits. */
export class PositionEncoder {
  readonly #ranges: readonly OffsetRange[]
  readonly #starts: number[] = []
  /** By partition: what turns an offset into a position. */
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

  findPartition(position: number): number {
    let low = 0
    for (let high = this.#starts.length - 1; low < high; ) {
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

/** `paired`: the counterpart is certain. `ordered`: if it has a counterpart, this record or a later one has certainly arrived. */
export const entryFlags = { head: 1, selected: 2, paired: 4, ordered: 8 } as const
const delaySamplesMax = 1_000_000

/**
 * Has an entry of about 32 bytes for each record of the first topic, numbered from 1. Entries with the same link form a chain, which
 * starts at its head. The nth record of the second topic with a link is assigned to the nth entry of that chain.
 */
export class LinkTable {
  count = 0
  linkCount = 0
  readonly flags: Uint8Array
  /** 0 ends a chain. */
  readonly next: Int32Array
  readonly sources: Uint32Array
  /** The position in the second topic, or 0. */
  readonly targets: Uint32Array
  /** Of a head: the entry that was last added or assigned. Once the chain is used up, the negated number of further records. */
  readonly #cursors: Int32Array
  readonly #hashes: Int32Array
  /** The heads, by open addressing with linear probing. */
  readonly #slots: Int32Array
  /** For one entry in `#stride`: its timestamp, and after the assignment its delay. */
  readonly #times: Float64Array
  readonly #stride: number

  /** Memory that is never written costs nothing, so `capacity` may be far above the `expected` number of records. */
  constructor(capacity: number, expected: number) {
    const size = capacity + 1
    this.flags = new Uint8Array(size)
    this.next = new Int32Array(size)
    this.sources = new Uint32Array(size)
    this.targets = new Uint32Array(size)
    this.#cursors = new Int32Array(size)
    this.#hashes = new Int32Array(2 * size)
    this.#slots = new Int32Array(2 ** Math.ceil(Math.log2(1.5 * size)))
    this.#stride = Math.ceil(Math.max(1, expected) / delaySamplesMax)
    this.#times = new Float64Array(Math.ceil(size / this.#stride))
  }

  /** Takes the records of each partition in order. Returns false if the table is full. */
  add(hash: LinkHash, position: number, timestampMs: number, isSelected: boolean): boolean {
    if (this.count + 1 === this.flags.length) return false
    const entry = ++this.count
    const slot = this.#findSlot(hash)
    const head = this.#slots[slot] || entry
    if (head === entry) {
      this.linkCount += 1
      this.#slots[slot] = entry
      this.#hashes[2 * entry] = hash.low
      this.#hashes[2 * entry + 1] = hash.high
    } else this.next[this.#cursors[head]!] = entry
    this.#cursors[head] = entry
    this.flags[entry] = (head === entry ? entryFlags.head : 0) | (isSelected ? entryFlags.selected : 0)
    this.sources[entry] = position
    if (entry % this.#stride === 0) this.#times[entry / this.#stride] = timestampMs < 0 ? Number.NaN : timestampMs
    return true
  }

  /** Takes the records of the second topic, after all of the first. Returns false if the link is unknown. */
  assign(hash: LinkHash, position: number, timestampMs: number): boolean {
    const head = this.#slots[this.#findSlot(hash)]!
    if (head === 0) return false
    const cursor = this.#cursors[head]!
    const entry = this.targets[head] === 0 ? head : cursor < 0 ? 0 : this.next[cursor]!
    this.#cursors[head] = entry === 0 ? Math.min(cursor, 0) - 1 : entry
    if (entry === 0) return true
    this.targets[entry] = position
    const sample = entry / this.#stride
    if (entry % this.#stride === 0) this.#times[sample] = timestampMs < 0 ? Number.NaN : timestampMs - this.#times[sample]!
    return true
  }

  has(entry: number, flag: number): boolean {
    return (this.flags[entry]! & flag) !== 0
  }

  /** Returns how many more records with this link the second topic has than the first. */
  countSurplus(head: number): number {
    return Math.max(0, -this.#cursors[head]!)
  }

  /** Returns the sampled delays of the entries that are selected and paired, in ascending order. Call it once, at the end. */
  takeDelays(): Float64Array {
    let count = 0
    for (let entry = this.#stride; entry <= this.count; entry += this.#stride) {
      const delayMs = this.#times[entry / this.#stride]!
      if (this.has(entry, entryFlags.paired) && this.has(entry, entryFlags.selected) && !Number.isNaN(delayMs))
        this.#times[count++] = delayMs
    }
    return this.#times.subarray(0, count).sort()
  }

  #findSlot({ low, high }: LinkHash): number {
    const mask = this.#slots.length - 1
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const head = this.#slots[slot]!
      if (head === 0 || (this.#hashes[2 * head] === low && this.#hashes[2 * head + 1] === high)) return slot
    }
  }
}

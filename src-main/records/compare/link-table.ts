// Matches the records of two topics for a comparison. A record's *link* is the value that identifies it in both topics, such as its key.
// A *position* is a partition and an offset in one number. A *delay* is the difference between the timestamps of two matched records.
import type { OffsetRange } from '../../contract/views/search.ts'
import type { LinkHash } from './link-hash.ts'

/** Numbers the offsets of all partitions consecutively from 1, so that the position of a record fits in 32 bits. */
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

/**
 * The bits of `LinkTable.flags`. A record's counterpart is the matching record in the second topic.
 * - `head`: the first entry with its link
 * - `selected`: it was added with `isSelected`; only such entries count in the delays
 * - `paired`: the counterpart is certain (set by the caller)
 * - `ordered`: if it has a counterpart, this record or a later one has certainly arrived (set by the caller)
 */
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
  /** The next entry in the chain, or 0 at its end. */
  readonly next: Int32Array
  /** The position in the first topic. */
  readonly sources: Uint32Array
  /** The position in the second topic, or 0. */
  readonly targets: Uint32Array
  /** Of a head: the entry that was last added or assigned. Once the chain is used up, the negated number of further records. */
  readonly #cursors: Int32Array
  /** The low and the high half of the hash of each head. */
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
    // An empty slot is 0. The link is then new, and this entry becomes its head.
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
    const entry = this.#findUnassigned(head, cursor)
    if (entry === 0) {
      // The cursor now counts the surplus records: -1, -2 and so on.
      this.#cursors[head] = Math.min(cursor, 0) - 1
      return true
    }
    this.#cursors[head] = entry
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

  /** Returns the first entry of a chain that has no counterpart yet, or 0 if the chain is used up. */
  #findUnassigned(head: number, cursor: number): number {
    if (this.targets[head] === 0) return head
    return cursor < 0 ? 0 : this.next[cursor]!
  }

  #findSlot({ low, high }: LinkHash): number {
    const mask = this.#slots.length - 1
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const head = this.#slots[slot]!
      if (head === 0 || (this.#hashes[2 * head] === low && this.#hashes[2 * head + 1] === high)) return slot
    }
  }
}

// Matches the records of two topics by their link: the value that identifies a record in both, such as its key.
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

/** The bits of `LinkTable.flags`. The caller sets `paired` and `provesArrival`, after all records have been assigned. */
export const entryFlags = {
  /** The first entry with its link. */
  head: 1,
  /** The record is in the range that the user compares. */
  selected: 2,
  /** The assigned record of the second topic is certainly the copy of this one. */
  paired: 4,
  /** If a record is assigned, it is the copy of this one or of a later one. */
  provesArrival: 8,
} as const
/** Entries are numbered from 1, so a new array is full of this. */
export const noEntry = 0
/** Positions start at 1 too. */
export const noPosition = 0
const delaySamplesMax = 1_000_000

/**
 * Has an entry of about 32 bytes for each record of the first topic, numbered from 1. Entries with the same link form a chain, which
 * starts at its head. The nth record of the second topic with a link is assigned to the nth entry of that chain.
 */
export class LinkTable {
  count = 0
  linkCount = 0
  readonly flags: Uint8Array
  /** The next entry in the chain, or `noEntry` at its end. */
  readonly next: Int32Array
  /** The position in the first topic. */
  readonly sourcePositions: Uint32Array
  /** The position in the second topic, or `noPosition`. */
  readonly targetPositions: Uint32Array
  /** Of a head: the entry that was last added or assigned. Once the chain is used up, the negated number of further records. */
  readonly #cursors: Int32Array
  /** The low and the high half of the hash of each head. */
  readonly #hashes: Int32Array
  /** The heads, by open addressing with linear probing. */
  readonly #slots: Int32Array
  /** For one entry in `#sampleInterval`: its timestamp, and after the assignment the delay between the topics. NaN if unknown. */
  readonly #sampledTimesMs: Float64Array
  readonly #sampleInterval: number

  /** Memory that is never written costs nothing, so `capacity` may be far above the `expected` number of records. */
  constructor(capacity: number, expected: number) {
    const size = capacity + 1
    this.flags = new Uint8Array(size)
    this.next = new Int32Array(size)
    this.sourcePositions = new Uint32Array(size)
    this.targetPositions = new Uint32Array(size)
    this.#cursors = new Int32Array(size)
    this.#hashes = new Int32Array(2 * size)
    this.#slots = new Int32Array(2 ** Math.ceil(Math.log2(1.5 * size)))
    this.#sampleInterval = Math.ceil(Math.max(1, expected) / delaySamplesMax)
    this.#sampledTimesMs = new Float64Array(Math.ceil(size / this.#sampleInterval))
  }

  /** Takes the records of each partition in order. Returns false if the table is full. */
  add(hash: LinkHash, position: number, timestampMs: number, isSelected: boolean): boolean {
    if (this.count + 1 === this.flags.length) return false
    const entry = ++this.count
    const slot = this.#findSlot(hash)
    const isNewLink = this.#slots[slot] === noEntry
    if (isNewLink) this.#startChain(slot, entry, hash)
    else this.#appendToChain(this.#slots[slot]!, entry)
    this.flags[entry] = (isNewLink ? entryFlags.head : 0) | (isSelected ? entryFlags.selected : 0)
    this.sourcePositions[entry] = position
    if (entry % this.#sampleInterval === 0)
      this.#sampledTimesMs[entry / this.#sampleInterval] = timestampMs < 0 ? Number.NaN : timestampMs
    return true
  }

  /** Takes the records of the second topic, after all of the first. Returns false if the link is unknown. */
  assign(hash: LinkHash, position: number, timestampMs: number): boolean {
    const head = this.#slots[this.#findSlot(hash)]!
    if (head === noEntry) return false
    const cursor = this.#cursors[head]!
    const entry = this.#findUnassigned(head, cursor)
    if (entry === noEntry) {
      // The cursor now counts the surplus records: -1, -2 and so on.
      this.#cursors[head] = Math.min(cursor, 0) - 1
      return true
    }
    this.#cursors[head] = entry
    this.targetPositions[entry] = position
    const sample = entry / this.#sampleInterval
    if (entry % this.#sampleInterval === 0)
      this.#sampledTimesMs[sample] = timestampMs < 0 ? Number.NaN : timestampMs - this.#sampledTimesMs[sample]!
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
    for (let entry = this.#sampleInterval; entry <= this.count; entry += this.#sampleInterval) {
      const delayMs = this.#sampledTimesMs[entry / this.#sampleInterval]!
      if (this.has(entry, entryFlags.paired) && this.has(entry, entryFlags.selected) && !Number.isNaN(delayMs))
        this.#sampledTimesMs[count++] = delayMs
    }
    return this.#sampledTimesMs.subarray(0, count).sort()
  }

  #startChain(slot: number, head: number, { low, high }: LinkHash): void {
    this.linkCount += 1
    this.#slots[slot] = head
    this.#hashes[2 * head] = low
    this.#hashes[2 * head + 1] = high
    this.#cursors[head] = head
  }

  #appendToChain(head: number, entry: number): void {
    const lastEntry = this.#cursors[head]!
    this.next[lastEntry] = entry
    this.#cursors[head] = entry
  }

  /** Returns the first entry of a chain that has no counterpart yet, or `noEntry` if the chain is used up. */
  #findUnassigned(head: number, cursor: number): number {
    if (this.targetPositions[head] === noPosition) return head
    const isUsedUp = cursor < 0
    return isUsedUp ? noEntry : this.next[cursor]!
  }

  #findSlot({ low, high }: LinkHash): number {
    const mask = this.#slots.length - 1
    for (let slot = low & mask; ; slot = (slot + 1) & mask) {
      const head = this.#slots[slot]!
      if (head === noEntry || (this.#hashes[2 * head] === low && this.#hashes[2 * head + 1] === high)) return slot
    }
  }
}

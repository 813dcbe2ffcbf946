import { createHash } from 'node:crypto'
import { type CompareBytes, copyStart } from './compare-keys.ts'
import type { KeyState } from '../../contract/views/keys.ts'

export interface KeyTableLimits {
  readonly keysMax: number
  /** The total size of all keys. */
  readonly keyBytesMax: number
}

/** For a longer key, the table stores a prefix and a hash of the whole key. */
const keptBytesMax = 1_024
const wholeHashBytes = 32
const chunkBytes = 1_048_576

/**
 * A hash table with the position of the newest record of every key in every partition. Each key needs 45 bytes plus its own length. It
 * uses open addressing with linear probing, and is at most half full. Keys are compared by their bytes.
 */
export class KeyTable {
  readonly partitions: Int32Array
  readonly offsets: Float64Array
  readonly times: Float64Array
  readonly versions: Uint32Array
  readonly isDeleted: Uint8Array
  /** Whether the newest record matches the filter. */
  readonly isMatch: Uint8Array
  /** -1 for a null key. */
  readonly keyLengths: Int32Array
  readonly #keyAt: Uint32Array
  readonly #hashes: Int32Array
  /** Each slot holds a key id plus one, or 0 if it is empty. */
  readonly #slots: Int32Array
  readonly #chunks: Uint8Array[] = []
  readonly #limits: KeyTableLimits
  readonly #seed: number
  #usedBytes = 0
  #count = 0
  #freeSlot = 0
  #hash = 0

  /** `seed` prevents hash flooding with crafted keys. */
  constructor(limits: KeyTableLimits, seed: number) {
    const { keysMax } = limits
    this.#limits = limits
    this.#seed = seed
    this.partitions = new Int32Array(keysMax)
    this.offsets = new Float64Array(keysMax)
    this.times = new Float64Array(keysMax)
    this.versions = new Uint32Array(keysMax)
    this.isDeleted = new Uint8Array(keysMax)
    this.isMatch = new Uint8Array(keysMax)
    this.keyLengths = new Int32Array(keysMax)
    this.#keyAt = new Uint32Array(keysMax)
    this.#hashes = new Int32Array(keysMax)
    this.#slots = new Int32Array(2 ** Math.ceil(Math.log2(Math.max(1, keysMax) * 2)))
  }

  /** Key ids run from 0 to `count - 1`, in insertion order. */
  get count(): number {
    return this.#count
  }

  /** Returns the id of a key, adding it if it is new, or -1 if the table is full. A `length` of -1 means the null key. */
  take(partition: number, bytes: Uint8Array, at: number, length: number): number {
    if (length > keptBytesMax) return this.#take(partition, shortenKey(bytes, at, length), 0, length)
    return this.#take(partition, bytes, at, length)
  }

  /** Like `take`, but never adds the key. */
  has(partition: number, bytes: Uint8Array, at: number, length: number): boolean {
    if (length > keptBytesMax) return this.#find(partition, shortenKey(bytes, at, length), 0, length) >= 0
    return this.#find(partition, bytes, at, length) >= 0
  }

  /** Returns the id of a key, or -1 if it isn't in the table. */
  find(partition: number, key: Uint8Array | null): number {
    if (key === null) return this.#find(partition, noBytes, 0, -1)
    const kept = key.length > keptBytesMax ? shortenKey(key, 0, key.length) : key
    return this.#find(partition, kept, 0, key.length)
  }

  /** Returns the id of the same key in another partition, or -1. */
  findIn(partition: number, id: number): number {
    return this.#find(partition, this.#findChunk(id), this.#keyAt[id]! % chunkBytes, this.keyLengths[id]!)
  }

  /** Returns the stored bytes of a key, or null. For a key longer than `keptBytesMax`, this is only its prefix. */
  key(id: number): Uint8Array | null {
    const length = this.keyLengths[id]!
    if (length < 0) return null
    const at = this.#keyAt[id]! % chunkBytes
    return this.#findChunk(id).subarray(at, at + (length > keptBytesMax ? keptBytesMax - wholeHashBytes : length))
  }

  /** Copies a key's sort prefix to `out`. A null key yields zeros. */
  copyStart(id: number, out: Uint8Array, isText: boolean): void {
    const from = this.#keyAt[id]! % chunkBytes
    const length = Math.min(Math.max(this.keyLengths[id]!, 0), keptBytesMax)
    copyStart(this.#findChunk(id), from, from + length, out, isText)
  }

  /** Null keys come first. */
  compareKeys(a: number, b: number, compare: CompareBytes): number {
    const aLength = this.keyLengths[a]!
    const bLength = this.keyLengths[b]!
    if (aLength < 0 || bLength < 0) return Number(bLength < 0) - Number(aLength < 0)
    const aFrom = this.#keyAt[a]! % chunkBytes
    const bFrom = this.#keyAt[b]! % chunkBytes
    const aTo = aFrom + Math.min(aLength, keptBytesMax)
    const bTo = bFrom + Math.min(bLength, keptBytesMax)
    return compare(this.#findChunk(a), aFrom, aTo, this.#findChunk(b), bFrom, bTo)
  }

  #take(partition: number, bytes: Uint8Array, at: number, length: number): number {
    const known = this.#find(partition, bytes, at, length)
    if (known >= 0) return known
    const kept = Math.min(Math.max(length, 0), keptBytesMax)
    if (this.#count === this.#limits.keysMax) return -1
    const hasRoom = this.#makeRoom(kept)
    if (!hasRoom) return -1
    const id = this.#count++
    this.#slots[this.#freeSlot] = id + 1
    this.#hashes[id] = this.#hash
    this.partitions[id] = partition
    this.keyLengths[id] = length
    this.#keyAt[id] = this.#usedBytes
    this.#findChunk(id).set(bytes.subarray(at, at + kept), this.#usedBytes % chunkBytes)
    this.#usedBytes += kept
    return id
  }

  /** Starts a new chunk for a key that does not fit into the last one. Returns false if that would exceed the limit. */
  #makeRoom(length: number): boolean {
    const capacity = this.#chunks.length * chunkBytes
    if (this.#chunks.length > 0 && this.#usedBytes + length < capacity) return true
    if (capacity + chunkBytes > this.#limits.keyBytesMax) return false
    this.#usedBytes = capacity
    this.#chunks.push(new Uint8Array(chunkBytes))
    return true
  }

  #findChunk(id: number): Uint8Array {
    return this.#chunks[Math.floor(this.#keyAt[id]! / chunkBytes)]!
  }

  /** If the key is missing, remembers its hash and the free slot for a following insert. */
  #find(partition: number, bytes: Uint8Array, at: number, length: number): number {
    const end = at + Math.min(Math.max(length, 0), keptBytesMax)
    const hash = hashBytes(bytes, at, end, this.#seed ^ Math.imul(partition + 1, 0x9e3779b1) ^ length)
    const mask = this.#slots.length - 1
    let slot = hash & mask
    for (let id = this.#slots[slot]! - 1; id >= 0; id = this.#slots[slot]! - 1) {
      const isSame = this.#hashes[id] === hash && this.partitions[id] === partition && this.keyLengths[id] === length
      if (isSame && this.#hasBytes(id, bytes, at, end)) return id
      slot = (slot + 1) & mask
    }
    this.#hash = hash
    this.#freeSlot = slot
    return -1
  }

  #hasBytes(id: number, bytes: Uint8Array, from: number, to: number): boolean {
    const kept = this.#findChunk(id)
    let keptAt = this.#keyAt[id]! % chunkBytes
    for (let at = from; at < to; at++) if (bytes[at] !== kept[keptAt++]) return false
    return true
  }
}

const noBytes = new Uint8Array(0)

function shortenKey(bytes: Uint8Array, at: number, length: number): Uint8Array {
  const kept = new Uint8Array(keptBytesMax)
  kept.set(bytes.subarray(at, at + keptBytesMax - wholeHashBytes))
  kept.set(
    createHash('sha256')
      .update(bytes.subarray(at, at + length))
      .digest(),
    keptBytesMax - wholeHashBytes,
  )
  return kept
}

/** Seeded FNV-1a, with a final mixing step that spreads the result over all bits. */
function hashBytes(bytes: Uint8Array, from: number, to: number, seed: number): number {
  let hash = seed ^ 0x811c9dc5
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  return hash ^ (hash >>> 13)
}

/** The state of each key of a table at an earlier point in time. Needs 17 more bytes per key. */
export class KeyChanges {
  /** The earlier offset of each key, or -1 if it had no record yet. */
  readonly offsets: Float64Array
  readonly #wasDeleted: Uint8Array
  readonly #valuesBefore: Int32Array
  readonly #values: Int32Array
  readonly #seed: number

  constructor(keysMax: number, seed: number) {
    this.offsets = new Float64Array(keysMax).fill(-1)
    this.#wasDeleted = new Uint8Array(keysMax)
    this.#valuesBefore = new Int32Array(keysMax)
    this.#values = new Int32Array(keysMax)
    this.#seed = seed
  }

  /** Tracks the newest record of a key. `length` is the value's length, or -1 for a tombstone. */
  note(id: number, offset: number, isBefore: boolean, bytes: Uint8Array, at: number, length: number): void {
    const value = length < 0 ? 0 : hashBytes(bytes, at, at + length, this.#seed ^ length)
    this.#values[id] = value
    if (!isBefore) return
    this.#valuesBefore[id] = value
    this.offsets[id] = offset
    this.#wasDeleted[id] = length < 0 ? 1 : 0
  }

  /** A key that was rewritten with the same value counts as unchanged. */
  getState(id: number, isDeleted: boolean): KeyState {
    const hadValue = this.offsets[id]! >= 0 && this.#wasDeleted[id] === 0
    if (isDeleted) return hadValue ? 'removed' : 'deleted'
    if (!hadValue) return 'added'
    return this.#values[id] === this.#valuesBefore[id] ? 'present' : 'changed'
  }
}

/** Returns the state of a key. Without an earlier point in time to compare with, it is either present or deleted. */
export function getKeyState(table: KeyTable, changes: KeyChanges | undefined, id: number): KeyState {
  const isDeleted = table.isDeleted[id] === 1
  if (changes !== undefined) return changes.getState(id, isDeleted)
  return isDeleted ? 'deleted' : 'present'
}

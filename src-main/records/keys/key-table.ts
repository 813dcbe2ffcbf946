import { createHash } from 'node:crypto'
import { type CompareBytes, encodeSortablePrefix } from './compare-keys.ts'
import type { KeyState } from '../../contract/views/keys.ts'

export interface KeyTableLimits {
  readonly keysMax: number
  /** The total size of all keys. */
  readonly keyBytesMax: number
}

/** For a longer key, the table stores a prefix and a hash of the whole key. */
const storedBytesMax = 1_024
/** The size of that hash, a SHA-256. */
const wholeHashBytes = 32
/** The bytes of the keys are stored back to back in chunks of this size. No key spans two chunks. */
const chunkBytes = 1_048_576
/** As in Kafka's record format. */
const nullKeyLength = -1
/** A common multiplier for spreading small integers over 32 bits. */
const goldenRatio32 = 0x9e3779b1
const fnvOffsetBasis = 0x811c9dc5
const fnvPrime = 0x01000193
/** From the finalizer of MurmurHash3. */
const murmurMixer = 0x85ebca6b

/**
 * A hash table with the position of the newest record of every key in every partition. Each key needs 45 bytes plus its own length. It
 * uses open addressing with linear probing, and is at most half full. Keys are compared by their bytes.
 *
 * Each key has an id, which is its index in the arrays below: `offsets[id]` is the offset of its newest record. Methods take a key as
 * `length` bytes at index `at` of `bytes`, so that it need not be copied out of its batch.
 */
export class KeyTable {
  readonly partitions: Int32Array
  readonly offsets: Float64Array
  readonly timestampsMs: Float64Array
  /** The number of records with this key. */
  readonly versions: Uint32Array
  readonly isDeleted: Uint8Array
  /** Whether the newest record matches the filter. */
  readonly isMatch: Uint8Array
  /** -1 for a null key. */
  readonly keyLengths: Int32Array
  /** Where the key's bytes start, counted across all chunks. */
  readonly #keyAt: Uint32Array
  readonly #hashes: Int32Array
  /** Each slot holds a key id plus one, or 0 if it is empty. */
  readonly #slots: Int32Array
  readonly #chunks: Uint8Array[] = []
  readonly #limits: KeyTableLimits
  readonly #seed: number
  #usedBytes = 0
  #count = 0
  /** The slot and hash of the key that `#find` last failed to find. `#findOrAdd` inserts the key with them. */
  #freeSlot = 0
  #missingKeyHash = 0

  /** `seed` prevents hash flooding with crafted keys. */
  constructor(limits: KeyTableLimits, seed: number) {
    const { keysMax } = limits
    this.#limits = limits
    this.#seed = seed
    this.partitions = new Int32Array(keysMax)
    this.offsets = new Float64Array(keysMax)
    this.timestampsMs = new Float64Array(keysMax)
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
  findOrAdd(partition: number, bytes: Uint8Array, at: number, length: number): number {
    if (length > storedBytesMax) return this.#findOrAdd(partition, shortenKey(bytes, at, length), 0, length)
    return this.#findOrAdd(partition, bytes, at, length)
  }

  /** Like `findOrAdd`, but never adds the key. */
  has(partition: number, bytes: Uint8Array, at: number, length: number): boolean {
    if (length > storedBytesMax) return this.#find(partition, shortenKey(bytes, at, length), 0, length) >= 0
    return this.#find(partition, bytes, at, length) >= 0
  }

  /** Returns the id of a key, or -1 if it isn't in the table. */
  find(partition: number, key: Uint8Array | null): number {
    if (key === null) return this.#find(partition, noBytes, 0, nullKeyLength)
    const storedKey = key.length > storedBytesMax ? shortenKey(key, 0, key.length) : key
    return this.#find(partition, storedKey, 0, key.length)
  }

  /** Returns the id of the same key in another partition, or -1. */
  findInPartition(partition: number, id: number): number {
    return this.#find(partition, this.#findChunk(id), this.#keyAt[id]! % chunkBytes, this.keyLengths[id]!)
  }

  /** Returns the stored bytes of a key, or null. For a key longer than `storedBytesMax`, this is only its prefix. */
  key(id: number): Uint8Array | null {
    const length = this.keyLengths[id]!
    if (length < 0) return null
    const at = this.#keyAt[id]! % chunkBytes
    return this.#findChunk(id).subarray(at, at + (length > storedBytesMax ? storedBytesMax - wholeHashBytes : length))
  }

  /** Copies the start of a key to `out`, in a form that lets a sort compare most keys quickly. A null key yields zeros. */
  readSortablePrefix(id: number, out: Uint8Array, isText: boolean): void {
    const from = this.#keyAt[id]! % chunkBytes
    const length = Math.min(Math.max(this.keyLengths[id]!, 0), storedBytesMax)
    encodeSortablePrefix(this.#findChunk(id), from, from + length, out, isText)
  }

  /** Null keys come first. */
  compareKeys(a: number, b: number, compare: CompareBytes): number {
    const aLength = this.keyLengths[a]!
    const bLength = this.keyLengths[b]!
    if (aLength < 0 || bLength < 0) return Number(bLength < 0) - Number(aLength < 0)
    const aFrom = this.#keyAt[a]! % chunkBytes
    const bFrom = this.#keyAt[b]! % chunkBytes
    const aTo = aFrom + Math.min(aLength, storedBytesMax)
    const bTo = bFrom + Math.min(bLength, storedBytesMax)
    return compare(this.#findChunk(a), aFrom, aTo, this.#findChunk(b), bFrom, bTo)
  }

  #findOrAdd(partition: number, bytes: Uint8Array, at: number, length: number): number {
    const existingId = this.#find(partition, bytes, at, length)
    if (existingId >= 0) return existingId
    const storedLength = Math.min(Math.max(length, 0), storedBytesMax)
    if (this.#count === this.#limits.keysMax) return -1
    const hasRoom = this.#makeRoom(storedLength)
    if (!hasRoom) return -1
    const id = this.#count++
    this.#slots[this.#freeSlot] = id + 1
    this.#hashes[id] = this.#missingKeyHash
    this.partitions[id] = partition
    this.keyLengths[id] = length
    this.#keyAt[id] = this.#usedBytes
    this.#findChunk(id).set(bytes.subarray(at, at + storedLength), this.#usedBytes % chunkBytes)
    this.#usedBytes += storedLength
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
    const end = at + Math.min(Math.max(length, 0), storedBytesMax)
    const hash = hashBytes(bytes, at, end, this.#seed ^ Math.imul(partition + 1, goldenRatio32) ^ length)
    const mask = this.#slots.length - 1
    let slot = hash & mask
    for (let id = this.#slots[slot]! - 1; id >= 0; id = this.#slots[slot]! - 1) {
      const isCandidate = this.#hashes[id] === hash && this.partitions[id] === partition && this.keyLengths[id] === length
      if (isCandidate && this.#hasBytes(id, bytes, at, end)) return id
      slot = (slot + 1) & mask
    }
    this.#missingKeyHash = hash
    this.#freeSlot = slot
    return -1
  }

  #hasBytes(id: number, bytes: Uint8Array, from: number, to: number): boolean {
    const chunk = this.#findChunk(id)
    let chunkAt = this.#keyAt[id]! % chunkBytes
    for (let at = from; at < to; at++) if (bytes[at] !== chunk[chunkAt++]) return false
    return true
  }
}

const noBytes = new Uint8Array(0)

function shortenKey(bytes: Uint8Array, at: number, length: number): Uint8Array {
  const storedKey = new Uint8Array(storedBytesMax)
  storedKey.set(bytes.subarray(at, at + storedBytesMax - wholeHashBytes))
  storedKey.set(
    createHash('sha256')
      .update(bytes.subarray(at, at + length))
      .digest(),
    storedBytesMax - wholeHashBytes,
  )
  return storedKey
}

/** Seeded FNV-1a, with a final mixing step that spreads the result over all bits. */
function hashBytes(bytes: Uint8Array, from: number, to: number, seed: number): number {
  let hash = seed ^ fnvOffsetBasis
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ bytes[at]!, fnvPrime)
  hash = Math.imul(hash ^ (hash >>> 16), murmurMixer)
  return hash ^ (hash >>> 13)
}

/** The state of each key of a table at an earlier point in time. Needs 17 more bytes per key. */
export class KeyChanges {
  /** The earlier offset of each key, or -1 if it had no record yet. */
  readonly offsets: Float64Array
  readonly #wasDeleted: Uint8Array
  readonly #valueHashesBefore: Int32Array
  readonly #valueHashes: Int32Array
  readonly #seed: number

  constructor(keysMax: number, seed: number) {
    this.offsets = new Float64Array(keysMax).fill(-1)
    this.#wasDeleted = new Uint8Array(keysMax)
    this.#valueHashesBefore = new Int32Array(keysMax)
    this.#valueHashes = new Int32Array(keysMax)
    this.#seed = seed
  }

  /**
   * Tracks the newest record of a key. `isBefore` is true for a record up to the earlier point in time. `bytes`, `at` and `length` locate
   * its value, and `length` is -1 for a tombstone.
   */
  note(id: number, offset: number, isBefore: boolean, bytes: Uint8Array, at: number, length: number): void {
    const valueHash = length < 0 ? 0 : hashBytes(bytes, at, at + length, this.#seed ^ length)
    this.#valueHashes[id] = valueHash
    if (!isBefore) return
    this.#valueHashesBefore[id] = valueHash
    this.offsets[id] = offset
    this.#wasDeleted[id] = length < 0 ? 1 : 0
  }

  /** A key that was rewritten with the same value counts as unchanged. */
  getState(id: number, isDeleted: boolean): KeyState {
    const hadValue = this.offsets[id]! >= 0 && this.#wasDeleted[id] === 0
    if (isDeleted) return hadValue ? 'removed' : 'deleted'
    if (!hadValue) return 'added'
    return this.#valueHashes[id] === this.#valueHashesBefore[id] ? 'present' : 'changed'
  }
}

/** Returns the state of a key. Without an earlier point in time to compare with, it is either present or deleted. */
export function getKeyState(table: KeyTable, changes: KeyChanges | undefined, id: number): KeyState {
  const isDeleted = table.isDeleted[id] === 1
  if (changes !== undefined) return changes.getState(id, isDeleted)
  return isDeleted ? 'deleted' : 'present'
}

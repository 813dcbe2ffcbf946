// The in-memory table behind a topic's key list. It has to hold a million keys, so it uses typed arrays instead of a Map of objects.
// It has three parts. For the key `a` of partition 0, which was the third to be added and so has the id 2:
// - The *slots* are a hash table with linear probing, which leads from the partition and the key to the id 2.
// - There is one array per field, indexed by id: `offsets[2]` is the offset of the key's newest record.
// - The *chunks* hold the bytes of all keys, back to back. `#keyAt[2]` says where those of `a` start.
import { createHash } from 'node:crypto'
import { type CompareBytes, encodeSortablePrefix } from './compare-keys.ts'
import { hashBytes } from './hash-bytes.ts'

export interface KeyTableLimits {
  readonly keysMax: number
  /** The total size of all keys. */
  readonly keyBytesMax: number
}

/** Returned instead of an id if a key is not in the table. */
export const noKeyId = -1

/** For a longer key, the table stores a prefix and a hash of the whole key. */
const storedBytesMax = 1_024
/** The size of that hash, a SHA-256. */
const wholeHashBytes = 32
const prefixBytes = storedBytesMax - wholeHashBytes
/** No key spans two chunks. */
const chunkBytes = 1_048_576
/** As in Kafka's record format. */
const nullKeyLength = -1
const emptySlot = 0
/** A common multiplier for spreading small integers over 32 bits. */
const goldenRatio32 = 0x9e3779b1
const noBytes = new Uint8Array(0)

/**
 * Holds the position of the newest record of every key in every partition. Each key needs 45 bytes plus its own length. The caller adds a
 * key to get its id, and then fills in the public arrays from `offsets` to `isMatch`.
 *
 * Methods take a key as `length` bytes at index `at` of `bytes`, so that it need not be copied out of its batch.
 */
export class KeyTable {
  readonly partitions: Int32Array
  readonly offsets: Float64Array
  readonly timestampsMs: Float64Array
  /** The number of records with this key. */
  readonly versions: Uint32Array
  /** Whether the newest record is a tombstone. */
  readonly isDeleted: Uint8Array
  /** Whether the newest record matches the user's search. */
  readonly isMatch: Uint8Array
  /** The full length of each key, or `nullKeyLength`. */
  readonly keyLengths: Int32Array
  /** Where the key's bytes start, counted across all chunks. */
  readonly #keyAt: Uint32Array
  readonly #hashes: Int32Array
  /** Each slot holds a key id plus one, so that 0 means empty. The number of slots is a power of two, and at most half are used. */
  readonly #slots: Int32Array
  readonly #chunks: Uint8Array[] = []
  readonly #limits: KeyTableLimits
  readonly #seed: number
  /** Where the next key's bytes will start, counted across all chunks. */
  #usedBytes = 0
  #count = 0
  /** Two further results of `#find` for a missing key: where to insert it, and its hash. They are fields to avoid an allocation per key. */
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
    const slotsMin = Math.max(1, keysMax) * 2
    this.#slots = new Int32Array(2 ** Math.ceil(Math.log2(slotsMin)))
  }

  /** Key ids run from 0 to `count - 1`, in insertion order. */
  get count(): number {
    return this.#count
  }

  /** Returns the id of a key, adding it if it is new, or `noKeyId` if the table is full. `length` may be `nullKeyLength`. */
  findOrAdd(partition: number, bytes: Uint8Array, at: number, length: number): number {
    if (length > storedBytesMax) return this.#findOrAdd(partition, shortenKey(bytes, at, length), 0, length)
    return this.#findOrAdd(partition, bytes, at, length)
  }

  /** Whether the table has the key. */
  has(partition: number, bytes: Uint8Array, at: number, length: number): boolean {
    if (length > storedBytesMax) return this.#find(partition, shortenKey(bytes, at, length), 0, length) !== noKeyId
    return this.#find(partition, bytes, at, length) !== noKeyId
  }

  /** Returns the id of a key, or `noKeyId` if it isn't in the table. */
  find(partition: number, key: Uint8Array | null): number {
    if (key === null) return this.#find(partition, noBytes, 0, nullKeyLength)
    const storedKey = key.length > storedBytesMax ? shortenKey(key, 0, key.length) : key
    return this.#find(partition, storedKey, 0, key.length)
  }

  /** Returns the id of the same key in another partition, or `noKeyId`. */
  findInPartition(partition: number, id: number): number {
    return this.#find(partition, this.#findChunk(id), this.#findStartInChunk(id), this.keyLengths[id]!)
  }

  /** Returns the stored bytes of a key, or null for the null key. For a key longer than `storedBytesMax`, this is only its prefix. */
  key(id: number): Uint8Array | null {
    const length = this.keyLengths[id]!
    if (length < 0) return null
    const at = this.#findStartInChunk(id)
    return this.#findChunk(id).subarray(at, at + (length > storedBytesMax ? prefixBytes : length))
  }

  /**
   * Copies the start of a key to `out`, in a form that lets a sort compare most keys quickly. A null key yields zeros.
   * With `isText`, numbers within the key sort by their value, so that `a9` comes before `a10`.
   */
  readSortablePrefix(id: number, out: Uint8Array, isText: boolean): void {
    const from = this.#findStartInChunk(id)
    const length = toStoredLength(this.keyLengths[id]!)
    encodeSortablePrefix(this.#findChunk(id), from, from + length, out, isText)
  }

  /** Null keys come first. */
  compareKeys(a: number, b: number, compare: CompareBytes): number {
    const aLength = this.keyLengths[a]!
    const bLength = this.keyLengths[b]!
    if (aLength < 0) return bLength < 0 ? 0 : -1
    if (bLength < 0) return 1
    const aFrom = this.#findStartInChunk(a)
    const bFrom = this.#findStartInChunk(b)
    const aTo = aFrom + toStoredLength(aLength)
    const bTo = bFrom + toStoredLength(bLength)
    return compare(this.#findChunk(a), aFrom, aTo, this.#findChunk(b), bFrom, bTo)
  }

  /**
   * Returns the key's id. If it is missing, returns `noKeyId`, and sets `#freeSlot` and `#missingKeyHash`.
   * For a long key, `bytes` must have its shortened form, while `length` is still that of the full key. The same goes for `#findOrAdd`.
   */
  #find(partition: number, bytes: Uint8Array, at: number, length: number): number {
    const end = at + toStoredLength(length)
    // The same key in another partition is another entry, so the partition is mixed into the hash.
    const keySeed = this.#seed ^ Math.imul(partition + 1, goldenRatio32) ^ length
    const hash = hashBytes(bytes, at, end, keySeed)
    // With a power of two, `& mask` is the remainder after dividing by the number of slots.
    const mask = this.#slots.length - 1
    let slot = hash & mask
    while (this.#slots[slot] !== emptySlot) {
      const id = this.#slots[slot]! - 1
      const isCandidate = this.#hashes[id] === hash && this.partitions[id] === partition && this.keyLengths[id] === length
      if (isCandidate && this.#hasBytes(id, bytes, at, end)) return id
      slot = (slot + 1) & mask
    }
    this.#missingKeyHash = hash
    this.#freeSlot = slot
    return noKeyId
  }

  #hasBytes(id: number, bytes: Uint8Array, from: number, to: number): boolean {
    const chunk = this.#findChunk(id)
    let chunkAt = this.#findStartInChunk(id)
    for (let at = from; at < to; at++) if (bytes[at] !== chunk[chunkAt++]) return false
    return true
  }

  #findOrAdd(partition: number, bytes: Uint8Array, at: number, length: number): number {
    const existingId = this.#find(partition, bytes, at, length)
    if (existingId !== noKeyId) return existingId
    const storedLength = toStoredLength(length)
    if (this.#count === this.#limits.keysMax) return noKeyId
    const hasRoom = this.#makeRoom(storedLength)
    if (!hasRoom) return noKeyId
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
    const fitsLastChunk = this.#chunks.length > 0 && this.#usedBytes + length < capacity
    if (fitsLastChunk) return true
    if (capacity + chunkBytes > this.#limits.keyBytesMax) return false
    // The rest of the last chunk stays unused.
    this.#usedBytes = capacity
    this.#chunks.push(new Uint8Array(chunkBytes))
    return true
  }

  #findChunk(id: number): Uint8Array {
    return this.#chunks[Math.floor(this.#keyAt[id]! / chunkBytes)]!
  }

  #findStartInChunk(id: number): number {
    return this.#keyAt[id]! % chunkBytes
  }
}

/** Returns how many bytes a key takes in its chunk: none for a null key, and `storedBytesMax` for a long one. */
const toStoredLength = (keyLength: number): number => Math.min(Math.max(keyLength, 0), storedBytesMax)

/** Returns what is stored for a long key: its prefix, followed by the hash of the whole key. */
function shortenKey(bytes: Uint8Array, at: number, length: number): Uint8Array {
  const key = bytes.subarray(at, at + length)
  const storedKey = new Uint8Array(storedBytesMax)
  storedKey.set(key.subarray(0, prefixBytes))
  storedKey.set(createHash('sha256').update(key).digest(), prefixBytes)
  return storedKey
}

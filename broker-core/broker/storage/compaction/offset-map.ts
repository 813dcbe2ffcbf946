// Maps each record key to its latest offset, in a fixed amount of memory, for log compaction (CLEAN-08 in docs/rules). As in Kafka,
// only a 128-bit hash of each key is stored. The table uses open addressing with linear probing.

/** A hash consists of four 32-bit words. */
const wordsPerHash = 4
/** A 16-byte hash and an 8-byte offset. */
const entryBytes = 24
const emptySlot = -1
const loadFactorMax = 0.75

/** `hash128` writes its result here, so that nothing is allocated per key. */
const lastHash = new Int32Array(wordsPerHash)

export class OffsetMap {
  readonly #slotCount: number
  readonly #countMax: number
  /** The key hash of each slot, as `wordsPerHash` consecutive words. */
  readonly #hashes: Int32Array
  /** The offset of each slot, or `emptySlot`. */
  readonly #offsets: Float64Array
  readonly #seed: number
  #count = 0
  /** The last offset that the map covers, or -1 if it covers none. The caller updates it as it adds records. */
  latestOffset = -1

  /** `keysMax` is the highest possible number of distinct keys. If they need less than `bytesMax`, less memory is allocated. */
  constructor(bytesMax: number, keysMax: number, seed: number) {
    const neededSlots = Math.ceil(keysMax / loadFactorMax) + 1
    this.#slotCount = Math.max(2, Math.min(Math.floor(bytesMax / entryBytes), neededSlots))
    this.#countMax = Math.max(1, Math.floor(this.#slotCount * loadFactorMax))
    this.#hashes = new Int32Array(this.#slotCount * wordsPerHash)
    this.#offsets = new Float64Array(this.#slotCount).fill(emptySlot)
    this.#seed = seed
  }

  get count(): number {
    return this.#count
  }

  hasRoomFor(keys: number): boolean {
    return this.#count + keys <= this.#countMax
  }

  get isEmpty(): boolean {
    return this.#count === 0
  }

  /** Sets the offset of the key `bytes[from..to)`. Call it in offset order. Returns false if there is no room for a new key. */
  put(bytes: Uint8Array, from: number, to: number, offset: number): boolean {
    const slot = this.#findSlot(bytes, from, to)
    if (this.#isFree(slot)) {
      if (this.#count === this.#countMax) return false
      this.#count++
      this.#hashes.set(lastHash, slot * wordsPerHash)
    }
    this.#offsets[slot] = offset
    return true
  }

  /** Returns the latest offset of the key `bytes[from..to)`, or -1 if the key is not in the map. */
  get(bytes: Uint8Array, from: number, to: number): number {
    return this.#offsets[this.#findSlot(bytes, from, to)]!
  }

  /** Returns the slot of the key, or the empty slot where it would go. Leaves the key's hash in `lastHash`. */
  #findSlot(bytes: Uint8Array, from: number, to: number): number {
    hash128(bytes, from, to, this.#seed)
    const unsignedHash = lastHash[0]! >>> 0
    let slot = unsignedHash % this.#slotCount
    while (!this.#isFree(slot) && !this.#hasHash(slot, lastHash)) slot = slot + 1 === this.#slotCount ? 0 : slot + 1
    return slot
  }

  #isFree(slot: number): boolean {
    return this.#offsets[slot]! < 0
  }

  #hasHash(slot: number, hash: Int32Array): boolean {
    const hashes = this.#hashes
    const at = slot * wordsPerHash
    return hashes[at] === hash[0] && hashes[at + 1] === hash[1] && hashes[at + 2] === hash[2] && hashes[at + 3] === hash[3]
  }
}

const rotate = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits))

const finalMix = (value: number): number => {
  let mixed = value ^ (value >>> 16)
  mixed = Math.imul(mixed, 0x85ebca6b)
  mixed ^= mixed >>> 13
  mixed = Math.imul(mixed, 0xc2b2ae35)
  return mixed ^ (mixed >>> 16)
}

/** Reads a little-endian 32-bit word. Bytes from `to` on count as 0. */
const readWord = (bytes: Uint8Array, at: number, to: number): number =>
  at + 4 <= to
    ? bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)
    : (at < to ? bytes[at]! : 0) | (at + 1 < to ? bytes[at + 1]! << 8 : 0) | (at + 2 < to ? bytes[at + 2]! << 16 : 0)

/** MurmurHash3_x86_128, with the constants of the reference implementation. Writes the hash of `bytes[from..to)` to `lastHash`. */
function hash128(bytes: Uint8Array, from: number, to: number, seed: number): void {
  let h1 = seed
  let h2 = seed
  let h3 = seed
  let h4 = seed
  for (let at = from; at < to; at += 16) {
    // The reference code has a separate tail section. Here the last, partial block is padded with zeros and skips the second steps.
    const isFullBlock = at + 16 <= to
    h1 ^= Math.imul(rotate(Math.imul(readWord(bytes, at, to), 0x239b961b), 15), 0xab0e9789)
    if (isFullBlock) h1 = (Math.imul((rotate(h1, 19) + h2) | 0, 5) + 0x561ccd1b) | 0
    h2 ^= Math.imul(rotate(Math.imul(readWord(bytes, at + 4, to), 0xab0e9789), 16), 0x38b34ae5)
    if (isFullBlock) h2 = (Math.imul((rotate(h2, 17) + h3) | 0, 5) + 0x0bcaa747) | 0
    h3 ^= Math.imul(rotate(Math.imul(readWord(bytes, at + 8, to), 0x38b34ae5), 17), 0xa1e38b93)
    if (isFullBlock) h3 = (Math.imul((rotate(h3, 15) + h4) | 0, 5) + 0x96cd1c35) | 0
    h4 ^= Math.imul(rotate(Math.imul(readWord(bytes, at + 12, to), 0xa1e38b93), 18), 0x239b961b)
    if (isFullBlock) h4 = (Math.imul((rotate(h4, 13) + h1) | 0, 5) + 0x32ac3b17) | 0
  }
  const length = to - from
  h1 ^= length
  h2 ^= length
  h3 ^= length
  h4 ^= length
  h1 = (h1 + h2 + h3 + h4) | 0
  h2 = (h2 + h1) | 0
  h3 = (h3 + h1) | 0
  h4 = (h4 + h1) | 0
  h1 = finalMix(h1)
  h2 = finalMix(h2)
  h3 = finalMix(h3)
  h4 = finalMix(h4)
  h1 = (h1 + h2 + h3 + h4) | 0
  lastHash[0] = h1
  lastHash[1] = (h2 + h1) | 0
  lastHash[2] = (h3 + h1) | 0
  lastHash[3] = (h4 + h1) | 0
}

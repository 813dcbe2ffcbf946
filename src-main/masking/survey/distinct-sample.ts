// Samples the distinct values of fields in bounded memory, so that their number and the overlap of two fields can be estimated.
// A sample keeps the hashes that are below its limit. At first that is all of them, and halving the limit drops about half.
// Example: a sample with 1,000 hashes, whose limit has been halved twice, stands for about 4,000 distinct values.

/** A 53-bit hash that only has to spread values evenly. It never leaves the process. */
export function hashValue(bytes: Buffer, from: number, to: number): number {
  // Two independent 32-bit hashes. The low one is FNV-1a. The constants of the high one are arbitrary odd multipliers.
  let low = 0x811c9dc5 | 0
  let high = to - from
  for (let at = from; at < to; at += 1) {
    const code = bytes[at] as number
    low = Math.imul(low ^ code, 0x01000193)
    high = Math.imul(high ^ (high >>> 15) ^ code, 0x2c1b3c6d)
  }
  const high21Bits = Math.imul(high ^ (high >>> 16), 0x45d9f3b) >>> 11
  const low32Bits = low >>> 0
  return high21Bits * 2 ** 32 + low32Bits
}

const possibleHashes = 2 ** 53
/** The hash table that all empty samples share. It is never written to, because a sample's first `add` replaces it. */
const emptyTable = new Float64Array(1)
const emptySlot = 0
/** A slot of the table stores its hash plus 1, so that a hash of 0 differs from an empty slot. */
const toSlotValue = (hash: number): number => hash + 1
const fibonacciMultiplier = 0x9e3779b1

/** A sample of distinct values. All samples use the same hash, so two with the same limit agree on which values they keep. */
export class DistinctSample {
  /** The sampled hashes, in the order in which they were added. */
  hashes: number[] = []
  /** The sample has the values whose hash is below this limit. */
  limit = possibleHashes
  /** The same hashes in an open-addressing table, for `has`. A Set would allocate an object for each hash. */
  #slots = emptyTable

  /** The estimated number of distinct values. */
  get count(): number {
    return this.hashes.length * (possibleHashes / this.limit)
  }

  get isExact(): boolean {
    return this.limit === possibleHashes
  }

  has(hash: number): boolean {
    return this.#slots[this.#findSlot(hash)] !== emptySlot
  }

  /** Returns true if the sample grew. */
  add(hash: number): boolean {
    if (hash >= this.limit || this.has(hash)) return false
    this.hashes.push(hash)
    const isOverHalfFull = this.hashes.length * 2 > this.#slots.length
    if (isOverHalfFull) this.#rebuild()
    else this.#slots[this.#findSlot(hash)] = toSlotValue(hash)
    return true
  }

  /** Lowers the limit, and drops the hashes that are no longer below it. */
  shrink(limit = this.limit / 2): void {
    this.limit = limit
    this.hashes = this.hashes.filter(hash => hash < limit)
    this.#rebuild()
  }

  /** Returns the slot that holds the hash, or else the empty slot where it belongs. Uses Fibonacci hashing and linear probing. */
  #findSlot(hash: number): number {
    const slots = this.#slots
    const mask = slots.length - 1
    // The lowest bits of the product are poorly mixed, so eight of them are dropped.
    let slot = (Math.imul(hash >>> 0, fibonacciMultiplier) >>> 8) & mask
    while (slots[slot] !== emptySlot && slots[slot] !== toSlotValue(hash)) slot = (slot + 1) & mask
    return slot
  }

  /** Creates a table that is less than half full, and whose size is a power of two. */
  #rebuild(): void {
    this.#slots = new Float64Array(2 ** Math.ceil(Math.log2(this.hashes.length * 2 + 4)))
    for (const hash of this.hashes) this.#slots[this.#findSlot(hash)] = toSlotValue(hash)
  }
}

/** The distinct values of all topics are sampled into this many hashes, which take about 20 MB. */
const hashesMax = 500_000

/** Limits the memory of all samples of distinct values, by thinning out the largest. */
export class DistinctValueBudget {
  readonly #samples = new Set<DistinctSample>()
  #totalHashes = 0

  /** Must be called whenever a sample has gained a hash. */
  noteGrowth(sample: DistinctSample): void {
    const isNewSample = sample.hashes.length === 1
    if (isNewSample) this.#samples.add(sample)
    this.#totalHashes += 1
    if (this.#totalHashes > hashesMax) this.#shrinkLargest()
  }

  /** Halves every sample of at least average size, and counts the hashes again. */
  #shrinkLargest(): void {
    const average = this.#totalHashes / this.#samples.size
    this.#totalHashes = 0
    for (const sample of this.#samples) {
      if (sample.hashes.length >= average) sample.shrink()
      this.#totalHashes += sample.hashes.length
    }
  }
}

/** A 53-bit hash that only has to spread values evenly. It never leaves the process. */
export function hashValue(bytes: Buffer, from: number, to: number): number {
  let low = 0x811c9dc5 | 0
  let high = to - from
  for (let at = from; at < to; at += 1) {
    const code = bytes[at] as number
    low = Math.imul(low ^ code, 0x01000193)
    high = Math.imul(high ^ (high >>> 15) ^ code, 0x2c1b3c6d)
  }
  return (Math.imul(high ^ (high >>> 16), 0x45d9f3b) >>> 11) * 2 ** 32 + (low >>> 0)
}

const hashCount = 2 ** 53
const noSlots = new Float64Array(1)

/** A sample of distinct values. All fields choose by the same hash, so equal values are in both samples or in neither. */
export class DistinctSample {
  /** In the order of their arrival. */
  hashes: number[] = []
  /** The sample has the values whose hash is below this limit. */
  limit = hashCount
  /** A hash table, because a Set would allocate an object for each hash. A slot holds a hash plus one, or 0 if it is empty. */
  #slots = noSlots

  /** The estimated number of distinct values. */
  get count(): number {
    return this.hashes.length * (hashCount / this.limit)
  }

  get isExact(): boolean {
    return this.limit === hashCount
  }

  has(hash: number): boolean {
    return this.#slots[this.#findSlot(hash)] !== 0
  }

  /** Returns true if the sample grew. */
  add(hash: number): boolean {
    if (hash >= this.limit || this.has(hash)) return false
    this.hashes.push(hash)
    if (this.hashes.length * 2 > this.#slots.length) this.#rebuild()
    else this.#slots[this.#findSlot(hash)] = hash + 1
    return true
  }

  shrink(limit = this.limit / 2): void {
    this.limit = limit
    this.hashes = this.hashes.filter(hash => hash < limit)
    this.#rebuild()
  }

  #findSlot(hash: number): number {
    const slots = this.#slots
    const mask = slots.length - 1
    let slot = (Math.imul(hash >>> 0, 0x9e3779b1) >>> 8) & mask
    while (slots[slot] !== 0 && slots[slot] !== hash + 1) slot = (slot + 1) & mask
    return slot
  }

  #rebuild(): void {
    this.#slots = new Float64Array(2 ** Math.ceil(Math.log2(this.hashes.length * 2 + 4)))
    for (const hash of this.hashes) this.#slots[this.#findSlot(hash)] = hash + 1
  }
}

/** The distinct values of all topics are sampled into this many hashes, which take about 20 MB. */
const hashesMax = 500_000

/** Limits the memory of all samples of distinct values, by thinning out the largest. */
export class DistinctValueBudget {
  readonly #samples = new Set<DistinctSample>()
  #hashes = 0

  /** Must be called whenever a sample has gained a hash. */
  noteGrowth(sample: DistinctSample): void {
    if (sample.hashes.length === 1) this.#samples.add(sample)
    this.#hashes += 1
    if (this.#hashes > hashesMax) this.#shrinkLargest()
  }

  #shrinkLargest(): void {
    const average = this.#hashes / this.#samples.size
    this.#hashes = 0
    for (const sample of this.#samples) {
      if (sample.hashes.length >= average) sample.shrink()
      this.#hashes += sample.hashes.length
    }
  }
}

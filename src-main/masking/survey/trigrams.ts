// A trigram is a sequence of three bytes: "anna" has "ann" and "nna". A text cannot occur in another one that lacks any of its trigrams,
// so masking uses them as a quick check before it searches a record's kept values for a masked one.
const slotCount = 4_096

/**
 * Adds a byte to the rolling hash of the last three bytes. The hash has 12 bits and moves by 4 for each byte, so older bytes drop out.
 * Setting the bit 0x20 makes ASCII letters lower case.
 */
const rollHash = (hash: number, byte: number): number => ((hash << 4) ^ (byte | 0x20)) & (slotCount - 1)

/** An approximate set of trigrams, like a Bloom filter: it has false positives, but no false negatives. */
export class Trigrams {
  /** Indexed by hash. A slot counts as set only if it holds the current generation, so `clear` just starts a new generation. */
  readonly #slots = new Uint8Array(slotCount)
  #generation = 1

  clear(): void {
    this.#generation = (this.#generation % 255) + 1
    // After 255 generations the numbers repeat, so the old ones must be erased.
    if (this.#generation === 1) this.#slots.fill(0)
  }

  /** Adds every trigram of the range. The first one is complete at the third byte. */
  add(bytes: Buffer, from = 0, to = bytes.length): void {
    const slots = this.#slots
    const generation = this.#generation
    for (let at = from, hash = 0; at < to; at += 1) {
      hash = rollHash(hash, bytes[at] as number)
      if (at - from >= 2) slots[hash] = generation
    }
  }

  /** Whether the set has every trigram of the range. False for fewer than three bytes. */
  hasAll(bytes: Buffer, from = 0, to = bytes.length): boolean {
    for (let at = from, hash = 0; at < to; at += 1) {
      hash = rollHash(hash, bytes[at] as number)
      if (at - from >= 2 && this.#slots[hash] !== this.#generation) return false
    }
    return to - from >= 3
  }
}

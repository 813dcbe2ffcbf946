const slotCount = 4_096

/** Shifts a byte into the hash of the last three. Letters of ASCII count the same in both cases. */
const roll = (hash: number, byte: number): number => ((hash << 4) ^ (byte | 0x20)) & (slotCount - 1)

/** An approximate set of sequences of three bytes. It may claim to have one that was never added, but never denies one that was. */
export class Trigrams {
  /** A slot is set if it has the current generation, so clearing takes no time. */
  readonly #slots = new Uint8Array(slotCount)
  #generation = 1

  clear(): void {
    this.#generation = (this.#generation % 255) + 1
    if (this.#generation === 1) this.#slots.fill(0)
  }

  add(bytes: Buffer, from = 0, to = bytes.length): void {
    const slots = this.#slots
    const generation = this.#generation
    for (let at = from, hash = 0; at < to; at += 1) {
      hash = roll(hash, bytes[at] as number)
      if (at - from >= 2) slots[hash] = generation
    }
  }

  /** Whether the set has every trigram of the range. False for fewer than three bytes. */
  hasAll(bytes: Buffer, from = 0, to = bytes.length): boolean {
    for (let at = from, hash = 0; at < to; at += 1) {
      hash = roll(hash, bytes[at] as number)
      if (at - from >= 2 && this.#slots[hash] !== this.#generation) return false
    }
    return to - from >= 3
  }
}

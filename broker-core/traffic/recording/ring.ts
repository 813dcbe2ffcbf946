/** Keeps the newest items, up to a count and a total size. At either limit, the oldest are dropped. */
export class Ring<Item> {
  readonly #items = new Map<number, { readonly item: Item; readonly sizeBytes: number }>()
  readonly #countMax: number
  readonly #bytesMax: number
  #sizeBytes = 0
  /** The number of items that have been dropped so far. */
  dropped = 0

  constructor(countMax: number, bytesMax: number) {
    this.#countMax = countMax
    this.#bytesMax = bytesMax
  }

  /** Ids must be unique. */
  add(id: number, item: Item, sizeBytes: number): void {
    this.#items.set(id, { item, sizeBytes })
    this.#sizeBytes += sizeBytes
    if (this.#isWithinLimits()) return
    // A map iterates in insertion order.
    for (const [oldestId, entry] of this.#items) {
      this.#items.delete(oldestId)
      this.#sizeBytes -= entry.sizeBytes
      this.dropped += 1
      if (this.#isWithinLimits()) return
    }
  }

  get(id: number): Item | undefined {
    return this.#items.get(id)?.item
  }

  /** Returns the items, oldest first. */
  all(): Item[] {
    return [...this.#items.values()].map(({ item }) => item)
  }

  #isWithinLimits(): boolean {
    return this.#items.size <= this.#countMax && this.#sizeBytes <= this.#bytesMax
  }
}

// Limits the memory of the scan cache, which keeps the record batches that searches ("scans") have fetched, and decides what to evict.
// A full cache rejects new batches instead of evicting the least recently used ones. Those are the start of the topic, which is exactly
// what the next scan needs first. A scan "overflows" if some of its batches are rejected. An entry may be evicted only after several scans
// have overflowed without using it, because that shows that the user has moved on to other records.

/** Some cached batches, which are evicted together. */
export interface BudgetedEntry {
  readonly sizeBytes: number
  /** Tells the owner to drop the entry. The budget has already released its bytes. */
  readonly onEvicted: () => void
}

/** What the budget remembers about a running scan. */
export interface BudgetedScan {
  hasOverflowed: boolean
  /** A stack with the next entry to evict on top. It is built only once, when the scan first finds the cache full. */
  evictionCandidates?: BudgetedEntry[]
}

/**
 * An entry may be evicted once this many scans have overflowed since its last use. Two would be too few: a search and its statistics
 * are two scans, and both may overflow before the next search needs the entry again.
 */
const overflowsUntilEviction = 3

export class ScanCacheBudget {
  readonly #bytesMax: number
  #usedBytes = 0
  /** The number of finished scans that have overflowed. */
  #overflowCount = 0
  /** For each entry, the value of `#overflowCount` at its last use. The least recently used entry comes first. */
  readonly #lastUses = new Map<BudgetedEntry, number>()

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  startScan(): BudgetedScan {
    return { hasOverflowed: false }
  }

  finishScan(scan: BudgetedScan): void {
    if (scan.hasOverflowed) this.#overflowCount += 1
  }

  /** Evicts unused entries if that is necessary for a new entry of this size. Returns false if the new entry must be rejected. */
  tryMakeRoom(scan: BudgetedScan, sizeBytes: number): boolean {
    while (this.#usedBytes + sizeBytes > this.#bytesMax) {
      scan.evictionCandidates ??= this.#listEvictionCandidates()
      const entry = scan.evictionCandidates.pop()
      if (entry === undefined) {
        scan.hasOverflowed = true
        return false
      }
      // The entry may have been used or removed since the list was made.
      if (this.#isEvictable(entry)) this.#evict(entry)
    }
    return true
  }

  /** Call `tryMakeRoom` first. */
  add(entry: BudgetedEntry): void {
    this.#usedBytes += entry.sizeBytes
    this.markUsed(entry)
  }

  markUsed(entry: BudgetedEntry): void {
    // Deleting the entry first moves it to the end of the map.
    this.#lastUses.delete(entry)
    this.#lastUses.set(entry, this.#overflowCount)
  }

  remove(entry: BudgetedEntry): void {
    this.#lastUses.delete(entry)
    this.#usedBytes -= entry.sizeBytes
  }

  #evict(entry: BudgetedEntry): void {
    this.remove(entry)
    entry.onEvicted()
  }

  #isEvictable(entry: BudgetedEntry): boolean {
    const lastUse = this.#lastUses.get(entry)
    return lastUse !== undefined && this.#overflowCount - lastUse >= overflowsUntilEviction
  }

  /**
   * The entries that have been unused for the most overflows are evicted first, so they go to the end. Among equally old entries, the
   * stable sort leaves the most recently used one at the end. That is the one which a repeated scan would reach last.
   */
  #listEvictionCandidates(): BudgetedEntry[] {
    return [...this.#lastUses]
      .filter(([entry]) => this.#isEvictable(entry))
      .sort(([, lastUseOfA], [, lastUseOfB]) => lastUseOfB - lastUseOfA)
      .map(([entry]) => entry)
  }
}

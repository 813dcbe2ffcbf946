// Lets a sort by time keep each partition in offset order, even if its timestamps are out of order. For that, each entry's timestamp is
// replaced by its merge time: the highest timestamp in its partition so far. For example, 10, 30, 20, 40 become 10, 30, 30, 40.
// A single timestamp far in the future would push back the whole rest of its partition, so such outliers are ignored. They can only be
// recognized from the records that follow, so the newest few entries of each partition are held back.
import { lookAhead, sortKeyAt } from '../../records/reading/row-order.ts'
import type { SortEntry } from './sorted-run.ts'

interface PartitionState {
  /** The entries that are held back, oldest first. */
  readonly pending: SortEntry[]
  /** The merge time of the last entry that was released. */
  mergeTimeMs: number
}

export class MergeTimeAssigner {
  readonly #onRelease: (entry: SortEntry) => void
  readonly #partitions = new Map<number, PartitionState>()

  /** `onRelease` receives each entry once it has its merge time. */
  constructor(onRelease: (entry: SortEntry) => void) {
    this.#onRelease = onRelease
  }

  /** The entries of a partition must be added in offset order. */
  add(entry: SortEntry): void {
    let state = this.#partitions.get(entry.partition)
    if (state === undefined) {
      state = { pending: [], mergeTimeMs: -Infinity }
      this.#partitions.set(entry.partition, state)
    }
    state.pending.push(entry)
    if (state.pending.length > lookAhead) this.#releaseOldest(state)
  }

  listPending(): SortEntry[] {
    return [...this.#partitions.values()].flatMap(state => state.pending)
  }

  /** Releases all entries. Call it after the last one has been added. */
  flush(): void {
    for (const state of this.#partitions.values()) while (state.pending.length > 0) this.#releaseOldest(state)
  }

  #releaseOldest(state: PartitionState): void {
    state.mergeTimeMs = Math.max(state.mergeTimeMs, readFirstTimestamp(state.pending))
    const entry = state.pending.shift() as SortEntry
    entry.timestampMs = state.mergeTimeMs
    this.#onRelease(entry)
  }
}

/** Returns the timestamp of the first entry. If that is an outlier, returns the lowest timestamp of the entries that follow it. */
function readFirstTimestamp(entries: readonly SortEntry[]): number {
  const firstIndex = 0
  const forwardDirection = 1
  return sortKeyAt(entries, firstIndex, forwardDirection)
}

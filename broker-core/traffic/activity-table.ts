// A bounded table for what a broker observes about its clients, such as one row for each producer. Clients choose their own names,
// so both the length of texts and the number of rows are limited.
import { recentMs, type Scope } from './tally.ts'

/** Clients can send strings of up to 32 kB. */
const textMax = 200

/** Returns at most 200 characters. It makes a copy, because a slice would keep the whole string in memory. */
export const truncateText = (text: string): string =>
  text.length <= textMax ? text : `${[...text.slice(0, textMax - 1)].join('')}…`

export interface Row {
  /** When the row was last used. */
  lastMs: number
}

/** Large tables are read in `count` pages. A row's serial number determines its page, so it never moves to another one. */
export interface TablePage {
  readonly index: number
  readonly count: number
}

const wholeTable: TablePage = { index: 0, count: 1 }
let currentPage = wholeTable

/** Restricts all tables to the rows of one page while `read` runs, so that the code that reads them need not know about paging. */
export function readPage<T>(selected: TablePage, read: () => T): T {
  currentPage = selected
  try {
    return read()
  } finally {
    currentPage = wholeTable
  }
}

/**
 * A map of rows with a limit on their total weight, which is 1 per row by default. At the limit, the least recently used rows are evicted
 * until a quarter is free. Evicting in bulk spreads the cost of sorting, even if clients never reuse a name.
 */
export class ActivityTable<R extends Row> {
  readonly #rows = new Map<string, { readonly row: R; readonly serial: number }>()
  #addedCount = 0
  readonly #weightMax: number
  readonly #weightOf: (row: R) => number
  /** An upper bound of the total weight: `delete` does not reduce it, but each eviction recalculates it. */
  #weight = 0
  /** The number of evicted rows. */
  forgotten = 0

  constructor(weightMax: number, weightOf: (row: R) => number = () => 1) {
    this.#weightMax = weightMax
    this.#weightOf = weightOf
  }

  get size(): number {
    return this.#rows.size
  }

  get(key: string): R | undefined {
    return this.#rows.get(key)?.row
  }

  add(key: string, row: R): R {
    this.grew(this.#weightOf(row))
    this.#addedCount += 1
    this.#rows.set(key, { row, serial: this.#addedCount })
    return row
  }

  /** Call this when the weight of a row has increased by `weight`. */
  grew(weight: number): void {
    this.#weight += weight
    if (this.#weight > this.#weightMax) this.#evict(weight)
  }

  delete(key: string): void {
    this.#rows.delete(key)
  }

  clear(): void {
    this.#rows.clear()
    this.#weight = 0
    this.forgotten = 0
  }

  /** With the scope `recent`, returns only rows that were used recently or that satisfy `isAlive`. */
  rows(scope: Scope, nowMs: number, isAlive: (row: R) => boolean = () => false): R[] {
    const all: R[] = []
    for (const { row, serial } of this.#rows.values()) if (serial % currentPage.count === currentPage.index) all.push(row)
    return scope === 'all' ? all : all.filter(row => nowMs - row.lastMs < recentMs || isAlive(row))
  }

  allRows(): R[] {
    // The scope `all` ignores the time.
    return this.rows('all', 0)
  }

  #evict(addedWeight: number): void {
    const oldestFirst = [...this.#rows].sort(([, one], [, other]) => one.row.lastMs - other.row.lastMs)
    this.#weight = oldestFirst.reduce((sum, [, { row }]) => sum + this.#weightOf(row), addedWeight)
    for (const [key, { row }] of oldestFirst) {
      if (this.#weight <= this.#weightMax * 0.75) return
      this.#rows.delete(key)
      this.#weight -= this.#weightOf(row)
      this.forgotten += 1
    }
  }
}

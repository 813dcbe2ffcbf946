/** A longer interval between two samples is a gap, unless the sampler chose to wait that long. */
export const gapAlwaysMs = 60_000
const spanMinMs = 500

/** A row has the time of a sample, followed by its counters. */
const timeIndex = 0
const firstCounterIndex = 1

const readTimeMs = (row: readonly number[]): number => row[timeIndex] as number
const readCounter = (row: readonly number[], counter: number): number => row[firstCounterIndex + counter] ?? Number.NaN

/** Measures how fast several counters grow, on average over about the last `windowMs`, or between the last two samples. */
export class RateWindow {
  readonly #windowMs: number
  /** One row for each sample, oldest first. */
  #rows: number[][] = []

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  /**
   * Adds a sample of all counters. `wasQueued` is true if the sampler was busy with other groups or topics since the previous
   * sample. A long interval is then no gap.
   */
  add(atMs: number, counters: readonly number[], wasQueued = false): void {
    const stepMs = atMs - (this.#rows.at(-1)?.[timeIndex] ?? atMs)
    // An average across a gap, such as a night's sleep, says nothing about the current rate.
    const isAfterGap = stepMs < 0 || (stepMs > gapAlwaysMs && !wasQueued)
    const earlierRows = isAfterGap ? [] : this.#rows
    // The last row before the window is kept, so that the rows span all of it.
    const firstKeptIndex = earlierRows.findLastIndex(row => readTimeMs(row) <= atMs - this.#windowMs)
    const newRow = [atMs].concat(counters)
    this.#rows = earlierRows.slice(Math.max(0, firstKeptIndex)).concat([newRow])
  }

  /** Forgets the earlier values of the counters from this index on. */
  restartFrom(counter: number): void {
    for (const row of this.#rows) row.fill(Number.NaN, firstCounterIndex + counter)
  }

  /** Whether the samples span enough time for a rate. */
  get hasEnoughSamples(): boolean {
    const first = this.#rows[0]
    const last = this.#rows.at(-1)
    return first !== undefined && last !== undefined && readTimeMs(last) - readTimeMs(first) >= spanMinMs
  }

  /** Never negative. Null until two samples are at least half a second apart. */
  perSecond(counter: number): number | null {
    const first = this.#rows.find(row => !Number.isNaN(readCounter(row, counter)))
    const last = this.#rows.at(-1)
    if (first === undefined || last === undefined) return null
    const spanMs = readTimeMs(last) - readTimeMs(first)
    const growth = readCounter(last, counter) - readCounter(first, counter)
    return spanMs < spanMinMs ? null : (Math.max(0, growth) / spanMs) * 1_000
  }
}

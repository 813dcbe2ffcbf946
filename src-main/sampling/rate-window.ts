/** A longer interval between two samples is a gap, unless the sampler chose to wait that long. */
export const gapAlwaysMs = 60_000
const spanMinMs = 500

const readTimeMs = (row: readonly number[]): number => row[0] as number
const readCounter = (row: readonly number[], counter: number): number => row[counter + 1] ?? Number.NaN

/** Measures how fast several counters grow, on average over about the last `windowMs`, or between the last two samples. */
export class RateWindow {
  readonly #windowMs: number
  /** Each row has the time of a sample at index 0, followed by its counters. */
  #rows: number[][] = []

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  /** `wasQueued` is true if the sampler has served others since the previous sample. */
  add(atMs: number, counters: readonly number[], wasQueued = false): void {
    const stepMs = atMs - (this.#rows.at(-1)?.[0] ?? atMs)
    // An average across a gap, such as a night's sleep, says nothing about the current rate.
    const isAfterGap = stepMs < 0 || (stepMs > gapAlwaysMs && !wasQueued)
    const earlier = isAfterGap ? [] : this.#rows
    // The last row before the window is kept, so that the rows span all of it.
    const first = earlier.findLastIndex(row => readTimeMs(row) <= atMs - this.#windowMs)
    const newest = [atMs].concat(counters)
    this.#rows = earlier.slice(Math.max(0, first)).concat([newest])
  }

  /** Forgets the earlier values of the counters from this index on. */
  restartFrom(counter: number): void {
    for (const row of this.#rows) row.fill(Number.NaN, counter + 1)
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

/** A longer interval between two samples is a gap, unless the sampler chose to wait that long. */
export const gapAlwaysMs = 60_000
const spanMinMs = 500

/** Measures how fast several counters grow, on average over about the last `windowMs`, or between the last two samples. */
export class RateWindow {
  readonly #windowMs: number
  /** Each row has the time of a sample, followed by its counters. */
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
    const first = earlier.findLastIndex(row => (row[0] as number) <= atMs - this.#windowMs)
    this.#rows = earlier.slice(Math.max(0, first)).concat([[atMs].concat(counters)])
  }

  /** Forgets the earlier values of the counters from this index on. */
  restartFrom(counter: number): void {
    for (const row of this.#rows) row.fill(Number.NaN, counter + 1)
  }

  /** Never negative. Null until two samples are at least half a second apart. */
  perSecond(counter: number): number | null {
    const first = this.#rows.find(row => !Number.isNaN(row[counter + 1] ?? Number.NaN))
    const last = this.#rows.at(-1)
    if (first === undefined || last === undefined) return null
    const spanMs = (last[0] as number) - (first[0] as number)
    const growth = (last[counter + 1] as number) - (first[counter + 1] as number)
    return spanMs < spanMinMs ? null : (Math.max(0, growth) / spanMs) * 1_000
  }
}

// Turns growing counters, such as offsets, into rates per second. Several counters that are sampled together share one window, and are
// identified by their index.
// Example: after `add(0, [100, 5])` and `add(2_000, [160, 5])`, `perSecond(0)` is 30 and `perSecond(1)` is 0.

/** A longer interval between two samples means that sampling was interrupted, unless the sampler chose to wait that long. */
export const certainGapMs = 60_000
/** A rate needs two samples that are at least this far apart. */
const spanMinMs = 500

/** To save memory, each sample is one flat array of numbers: its time, followed by its counters. */
const timeIndex = 0
const firstCounterIndex = 1

const readTimeMs = (sample: readonly number[]): number => sample[timeIndex] as number
const readCounter = (sample: readonly number[], counterIndex: number): number =>
  sample[firstCounterIndex + counterIndex] ?? Number.NaN

/** Measures how fast several counters grow, on average over about the last `windowMs`, or between the last two samples. */
export class RateWindow {
  readonly #windowMs: number
  /** Oldest first. */
  #samples: number[][] = []

  constructor(windowMs: number) {
    this.#windowMs = windowMs
  }

  /**
   * Adds a sample of all counters. `wasQueued` is true if the sampler was busy with other groups or topics since the previous
   * sample. A long interval then does not count as an interruption.
   */
  add(atMs: number, counters: readonly number[], wasQueued = false): void {
    const previous = this.#samples.at(-1)
    const intervalMs = previous === undefined ? 0 : atMs - readTimeMs(previous)
    const hasClockGoneBack = intervalMs < 0
    // An average across a gap, such as a night's sleep, says nothing about the current rate.
    const isAfterGap = intervalMs > certainGapMs && !wasQueued
    const earlierSamples = hasClockGoneBack || isAfterGap ? [] : this.#samples
    // The last sample before the window is kept, so that the samples span all of it.
    const firstKeptIndex = earlierSamples.findLastIndex(sample => readTimeMs(sample) <= atMs - this.#windowMs)
    const newSample = [atMs].concat(counters)
    this.#samples = earlierSamples.slice(Math.max(0, firstKeptIndex)).concat([newSample])
  }

  /** Forgets the earlier values of the counters from this index on, by setting them to NaN. Their rates start over. */
  restartFrom(counterIndex: number): void {
    for (const sample of this.#samples) sample.fill(Number.NaN, firstCounterIndex + counterIndex)
  }

  /** Whether the samples span enough time for a rate. */
  get hasEnoughSamples(): boolean {
    const first = this.#samples[0]
    const last = this.#samples.at(-1)
    return first !== undefined && last !== undefined && readTimeMs(last) - readTimeMs(first) >= spanMinMs
  }

  /** Never negative. Null until two samples are at least half a second apart. */
  perSecond(counterIndex: number): number | null {
    const first = this.#samples.find(sample => !Number.isNaN(readCounter(sample, counterIndex)))
    const last = this.#samples.at(-1)
    if (first === undefined || last === undefined) return null
    const spanMs = readTimeMs(last) - readTimeMs(first)
    const growth = readCounter(last, counterIndex) - readCounter(first, counterIndex)
    return spanMs < spanMinMs ? null : (Math.max(0, growth) / spanMs) * 1_000
  }
}

// Turns growing counters, such as offsets, into rates per second. Several counters that are sampled together share one window, and are
// identified by their index.
// Example: after `add(0, [100, 5])` and `add(2_000, [160, 5])`, `perSecond(0)` is 30 and `perSecond(1)` is 0.

/** An interval between two samples that is longer than this counts as a gap: sampling was interrupted, as when the computer sleeps. */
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
   * Adds a sample of all counters. In a large cluster, groups and topics take turns being sampled. `wasQueued` is true if this sample
   * had to wait for its turn. A long interval is then normal, and does not count as a gap.
   */
  add(atMs: number, counters: readonly number[], wasQueued = false): void {
    const previous = this.#samples.at(-1)
    const intervalMs = previous === undefined ? 0 : atMs - readTimeMs(previous)
    const hasClockGoneBack = intervalMs < 0
    // An average across a gap, such as a night's sleep, says nothing about the current rate.
    const isAfterGap = intervalMs > certainGapMs && !wasQueued
    const earlierSamples = hasClockGoneBack || isAfterGap ? [] : this.#samples
    // Old samples are dropped. The last one before the window is kept, if there is one, so that the samples span the whole window.
    const windowStartMs = atMs - this.#windowMs
    const lastIndexBeforeWindow = earlierSamples.findLastIndex(sample => readTimeMs(sample) <= windowStartMs)
    const newSample = [atMs].concat(counters)
    this.#samples = earlierSamples.slice(Math.max(0, lastIndexBeforeWindow)).concat([newSample])
  }

  /**
   * Restarts the rates of the counter with this index and of all counters after it, for example after an offset reset has made them jump.
   * Their stored values become NaN, which `perSecond` skips.
   */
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

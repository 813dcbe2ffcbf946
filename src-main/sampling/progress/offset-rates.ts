// Computes how many records per second a group consumes, and how many are produced to its partitions.
// The rates are measured from commit to commit, because committed offsets move in steps. Example: a commit takes the sum of the committed
// offsets to 1,000, and the next one, 5 s later, to 1,500. The group consumes 100 records per second.

/** The sums of a group's committed offsets and of its end offsets, over all partitions of one sample. */
interface Totals {
  readonly atMs: number
  readonly committed: number
  readonly end: number
}

export interface SummedSample {
  readonly totals: Totals
  /** True if any offset has advanced since the previous sample. */
  readonly hasCommitted: boolean
  /** False if the group has no lag, or only transaction markers. */
  readonly hasWaitingRecords: boolean
  /** False if the totals cannot be subtracted from the previous ones, as after an offset reset or a change of the partitions. */
  readonly isComparable: boolean
}

/** The rates are averaged over this time. */
const ratesOverMs = 30_000
/** A group that commits rarely gets its rates from this many totals, however old they are. */
const totalsMin = 3
/** A group without waiting records is idle once it has not committed for this long. */
const idleAfterMs = 10_000
/** Members commit at different moments, so a shorter measurement could count several seconds of one member's records in a single second. */
const commitSpanMinMs = 4_000
/** Samples this far apart cannot tell when the commits were made, so the first one is as good a start as any. */
const distantSamplesMs = 10_000

/** Records per second. */
export interface Rates {
  /** Null until two commits have been seen, unless the group had no lag at first. */
  readonly consumed: number | null
  readonly produced: number
}

export class OffsetRates {
  /** The totals at the start of the measurement and at the commits since then, oldest first. Old ones are dropped. */
  #totals: Totals[] = []
  /** The start, if it lies between two commits. The next commit then also covers records that were consumed before it. */
  #startBetweenCommits: Totals | undefined
  #lastSampleMs = 0

  add({ totals, hasCommitted, hasWaitingRecords, isComparable }: SummedSample): void {
    const measureAgeMs = (earlier: Totals | undefined) => totals.atMs - (earlier?.atMs ?? totals.atMs)
    const isIdle = !hasCommitted && !hasWaitingRecords && measureAgeMs(this.#totals.at(-1)) > idleAfterMs
    // Idle time would lower the rates of the next burst of records, so the measurement starts again then too.
    if (!isComparable || isIdle) {
      this.#totals = [totals]
      this.#startBetweenCommits = hasWaitingRecords ? totals : undefined
    } else if (hasCommitted) {
      if (totals.atMs - this.#lastSampleMs >= distantSamplesMs) this.#startBetweenCommits = undefined
      this.#totals.push(totals)
    }
    this.#lastSampleMs = totals.atMs
    while (this.#totals.length > totalsMin && measureAgeMs(this.#totals[0]) > ratesOverMs) this.#totals.shift()
  }

  /** Returns undefined until the measurement includes a commit. */
  compute(): Rates | undefined {
    const [first, second] = this.#totals
    const last = this.#totals.at(-1)
    if (first === undefined || second === undefined || last === undefined || last.atMs <= first.atMs) return undefined
    const measure = (from: Totals, sum: 'committed' | 'end') => ((last[sum] - from[sum]) * 1_000) / (last.atMs - from.atMs)
    const produced = Math.max(0, measure(first, 'end'))
    if (first !== this.#startBetweenCommits) return { consumed: measure(first, 'committed'), produced }
    return { consumed: last.atMs - second.atMs >= commitSpanMinMs ? measure(second, 'committed') : null, produced }
  }
}

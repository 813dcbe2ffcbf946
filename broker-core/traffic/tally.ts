// Counters for what a broker observes about its clients, such as requests or bytes. Time is divided into periods of 15 seconds.
/** `recent`: the last 15 to 30 seconds. `all`: since the start, or since the activity was last reset. */
export type Scope = 'recent' | 'all'

/** A counter's value within a scope. */
export interface Count {
  readonly total: number
  /** The number of distinct seconds with activity, so that idle time does not lower a rate. */
  readonly seconds: number
  /** The first and the last occurrence, regardless of the scope. 0 if there was none. */
  readonly firstMs: number
  readonly lastMs: number
}

export type Counts<Name extends string> = Readonly<Record<Name, Count>>
export type Tallies<Name extends string> = Readonly<Record<Name, Tally>>

const periodMs = 15_000
/** Anything older than this does not count as recent. */
export const recentMs = 2 * periodMs

/** Most counts are zero. Structured clone copies a shared object only once, which makes sending them to another thread cheaper. */
const zeroCount: Count = { total: 0, seconds: 0, firstMs: 0, lastMs: 0 }

/** A counter that does not allocate. Its recent value covers the current and the previous period. */
export class Tally {
  #total = 0
  #activeSeconds = 0
  #firstMs = 0
  #lastMs = 0
  #currentSecond = -1
  #currentPeriod = -1
  // The total and the active seconds at the start of the current period, and of the previous one. Growth since the latter is recent.
  #totalAtPeriodStart = 0
  #secondsAtPeriodStart = 0
  #totalAtPreviousStart = 0
  #secondsAtPreviousStart = 0

  add(nowMs: number, amount = 1): void {
    const second = Math.floor(nowMs / 1000)
    if (second !== this.#currentSecond) this.#beginSecond(second, nowMs)
    this.#total += amount
    this.#lastMs = nowMs
  }

  count(scope: Scope, nowMs: number): Count {
    if (this.#activeSeconds === 0) return zeroCount
    const firstMs = this.#firstMs
    const lastMs = this.#lastMs
    if (scope === 'all') return { total: this.#total, seconds: this.#activeSeconds, firstMs, lastMs }
    this.#advancePeriod(nowMs)
    return {
      total: this.#total - this.#totalAtPreviousStart,
      seconds: this.#activeSeconds - this.#secondsAtPreviousStart,
      firstMs,
      lastMs,
    }
  }

  #beginSecond(second: number, nowMs: number): void {
    this.#advancePeriod(nowMs)
    if (this.#activeSeconds === 0) this.#firstMs = nowMs
    this.#currentSecond = second
    this.#activeSeconds += 1
  }

  #advancePeriod(nowMs: number): void {
    const period = Math.floor(nowMs / periodMs)
    if (period === this.#currentPeriod) return
    // If periods were skipped, the previous one was empty, so the sums at its start are the current ones.
    const followsDirectly = period === this.#currentPeriod + 1
    this.#totalAtPreviousStart = followsDirectly ? this.#totalAtPeriodStart : this.#total
    this.#secondsAtPreviousStart = followsDirectly ? this.#secondsAtPeriodStart : this.#activeSeconds
    this.#totalAtPeriodStart = this.#total
    this.#secondsAtPeriodStart = this.#activeSeconds
    this.#currentPeriod = period
  }
}

export const newTallies = <Name extends string>(names: readonly Name[]): Tallies<Name> =>
  Object.fromEntries(names.map(name => [name, new Tally()])) as Tallies<Name>

export function readCounts<Name extends string>(tallies: Tallies<Name>, scope: Scope, nowMs: number): Counts<Name> {
  const counts = {} as Record<Name, Count>
  for (const name in tallies) counts[name] = tallies[name].count(scope, nowMs)
  return counts
}

/** Merges the counts of two brokers. Their active seconds mostly overlap, so those are not added up. */
export function mergeCounts(one: Count, other: Count): Count {
  if (one.lastMs === 0 && one.total === 0) return other
  return {
    total: one.total + other.total,
    seconds: Math.max(one.seconds, other.seconds),
    // The earlier of the two times, ignoring a 0.
    firstMs: Math.min(one.firstMs || other.firstMs, other.firstMs || one.firstMs),
    lastMs: Math.max(one.lastMs, other.lastMs),
  }
}

/** The average per second with activity, or 0 if there was none. */
export const perActiveSecond = ({ total, seconds }: Count): number => (seconds === 0 ? 0 : total / seconds)

/** The average rate of a recent count over the whole time that it covers, including idle time. */
export function perRecentSecond({ total, firstMs }: Count, nowMs: number): number {
  const fromMs = Math.max(firstMs, (Math.floor(nowMs / periodMs) - 1) * periodMs)
  return total / Math.max(1, (nowMs - fromMs) / 1000)
}

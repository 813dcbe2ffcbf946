import type { NumberStats } from '../../contract/views/stats.ts'
import { type Decimal, decimalOf, decimalOrder, formatDecimal } from '../search/exact-compare.ts'
import type { CanonicalValue } from '../search/record-field.ts'
import { DecimalSum } from './decimal-sum.ts'

/** Sorting all numbers for every progress report would slow down the scan. */
const progressSampleSize = 10_000

/** The exact sum and extremes of numbers. Percentiles are exact up to `capacity` numbers, and then come from a uniform sample. */
export class NumberSummary {
  readonly #sum = new DecimalSum()
  #min: CanonicalValue = Number.POSITIVE_INFINITY
  #max: CanonicalValue = Number.NEGATIVE_INFINITY
  readonly #sample: Float64Array
  #isRounded = false
  /** A fixed seed makes the sample repeatable. */
  #random = 0x2545_f491

  constructor(capacity = 1_000_000) {
    this.#sample = new Float64Array(capacity)
  }

  add(value: CanonicalValue): void {
    const seen = this.#sum.count
    this.#sum.add(value)
    if (isLess(value, this.#min)) this.#min = value
    if (isLess(this.#max, value)) this.#max = value
    if (typeof value !== 'number') this.#isRounded = true
    // Reservoir sampling: each number is in the sample with the same probability.
    const slot = seen < this.#sample.length ? seen : Math.floor(this.#nextRandom() * (seen + 1))
    if (slot < this.#sample.length) this.#sample[slot] = Number(value)
  }

  summarize(isFinal: boolean): { readonly numbers: NumberStats | null; readonly hasExactPercentiles: boolean } {
    const { count } = this.#sum
    if (count === 0) return { numbers: null, hasExactPercentiles: true }
    const kept = Math.min(count, this.#sample.length)
    const size = isFinal ? kept : Math.min(kept, progressSampleSize)
    const sorted = new Float64Array(size).map((_, index) => this.#sample[Math.floor((index * kept) / size)] as number).sort()
    const at = (percent: number) => toText(this.#clamp(sorted[Math.ceil((percent * size) / 100) - 1] as number))
    const numbers = {
      count,
      sum: this.#sum.sum(),
      min: toText(this.#min),
      max: toText(this.#max),
      mean: this.#sum.mean(),
      percentiles: { p25: at(25), p50: at(50), p75: at(75), p90: at(90), p95: at(95), p99: at(99) },
    }
    return { numbers, hasExactPercentiles: size === count && !this.#isRounded }
  }

  /** The sample holds doubles, so a long number may have been rounded to beyond the extremes. */
  #clamp(value: number): CanonicalValue {
    return isLess(value, this.#min) ? this.#min : isLess(this.#max, value) ? this.#max : value
  }

  /** Xorshift32, from 0 up to 1. */
  #nextRandom(): number {
    this.#random ^= this.#random << 13
    this.#random ^= this.#random >>> 17
    this.#random ^= this.#random << 5
    return (this.#random >>> 0) / 2 ** 32
  }
}

function isLess(a: CanonicalValue, b: CanonicalValue): boolean {
  const difference = Number(a) - Number(b)
  return difference !== 0 || a === b ? difference < 0 : (decimalOrder(String(a), String(b)) ?? 0) < 0
}

const toText = (value: CanonicalValue): string => formatDecimal(decimalOf(String(value)) as Decimal)

// Computes the sum, mean, extremes and percentiles of a field's numbers.
// A `CanonicalValue` is a double if that holds all its digits, and otherwise JSON text, such as `9007199254740993` or `"12.5"` with its quotes.
import type { NumberStats } from '../../contract/views/stats.ts'
import { type Decimal, decimalOf, decimalOrder, formatExactDecimal } from '../search/exact-compare.ts'
import { type CanonicalValue, parseNumber, getValueType } from '../search/record-field.ts'
import { DecimalSum } from './decimal-sum.ts'
import { createRankSelection } from './rank-selection.ts'

/** Sorting all numbers for every progress report would slow down the scan. */
const progressSampleSize = 10_000

/** Leading zeros mark a code, such as a postcode, rather than an amount. */
const numericString = /^"-?(?:0|[1-9]\d*)(?:\.\d+)?"$/
const digitNine = '9'.charCodeAt(0)
const defaultSampleSizeMax = 1_000_000

/** Returns the number that a value stands for. Keys, headers and the 64-bit integers of Protobuf are strings even if they hold numbers. */
export function toNumericValue(value: CanonicalValue): CanonicalValue | undefined {
  if (typeof value === 'number') return value
  // A number such as 1e999 is valid JSON, but too large to calculate with.
  if (getValueType(value) === 'number')
    return Number.isFinite(Number(value)) && decimalOf(value) !== undefined ? value : undefined
  // Most strings have a letter after their quote, which is faster to check than the pattern.
  const mayStartWithDigit = value.charCodeAt(1) <= digitNine
  return mayStartWithDigit && numericString.test(value) ? parseNumber(value.slice(1, -1)) : undefined
}

/** The exact sum and extremes of numbers. Percentiles are exact while `mayGrow` allows it, and then come from a uniform sample. */
export class NumberSummary {
  readonly #sum = new DecimalSum()
  #min: CanonicalValue = Number.POSITIVE_INFINITY
  #max: CanonicalValue = Number.NEGATIVE_INFINITY
  readonly #sample: number[] = []
  readonly #mayGrow: (usedSize: number) => boolean
  /** Whether a number had too many digits for a double, so that the sample has only an approximation. */
  #isRounded = false
  /** A fixed seed makes the sample repeatable. */
  #randomState = 0x2545_f491

  constructor(mayGrow = (usedSize: number) => usedSize < defaultSampleSizeMax) {
    this.#mayGrow = mayGrow
  }

  add(value: CanonicalValue): void {
    const earlierCount = this.#sum.count
    this.#sum.add(value)
    if (isLess(value, this.#min)) this.#min = value
    if (isLess(this.#max, value)) this.#max = value
    if (typeof value !== 'number') this.#isRounded = true
    this.#addToSample(value, earlierCount)
  }

  /** Reservoir sampling: once the sample has stopped growing, a new number may replace a random one, so that all are equally likely. */
  #addToSample(value: CanonicalValue, earlierCount: number): void {
    const hasAllEarlierNumbers = earlierCount === this.#sample.length
    if (hasAllEarlierNumbers && this.#mayGrow(earlierCount)) {
      this.#sample.push(Number(value))
      return
    }
    const randomIndex = Math.floor(this.#nextRandom() * (earlierCount + 1))
    if (randomIndex < this.#sample.length) this.#sample[randomIndex] = Number(value)
  }

  summarize(isFinal: boolean): { readonly numbers: NumberStats | null; readonly hasExactPercentiles: boolean } {
    const { count } = this.#sum
    if (count === 0) return { numbers: null, hasExactPercentiles: true }
    const sampleSize = this.#sample.length
    const usedSize = isFinal ? sampleSize : Math.min(sampleSize, progressSampleSize)
    const selectRank = createRankSelection(pickEvenly(this.#sample, usedSize))
    const findPercentile = (percent: number): string => {
      const nearestRank = Math.ceil((percent * usedSize) / 100) - 1
      return toText(this.#clamp(selectRank(nearestRank)))
    }
    const numbers = {
      count,
      sum: this.#sum.sum(),
      min: toText(this.#min),
      max: toText(this.#max),
      mean: this.#sum.mean(),
      percentiles: {
        p25: findPercentile(25),
        p50: findPercentile(50),
        p75: findPercentile(75),
        p90: findPercentile(90),
        p95: findPercentile(95),
        p99: findPercentile(99),
      },
    }
    return { numbers, hasExactPercentiles: usedSize === count && !this.#isRounded }
  }

  /** The sample holds doubles, so a long number may have been rounded to beyond the extremes. */
  #clamp(value: number): CanonicalValue {
    if (isLess(value, this.#min)) return this.#min
    return isLess(this.#max, value) ? this.#max : value
  }

  /** Xorshift32, from 0 up to 1. */
  #nextRandom(): number {
    this.#randomState ^= this.#randomState << 13
    this.#randomState ^= this.#randomState >>> 17
    this.#randomState ^= this.#randomState << 5
    return (this.#randomState >>> 0) / 2 ** 32
  }
}

function pickEvenly(numbers: readonly number[], count: number): Float64Array {
  if (count === numbers.length) return new Float64Array(numbers)
  const picked = new Float64Array(count)
  for (let index = 0; index < count; index += 1) picked[index] = numbers[Math.floor((index * numbers.length) / count)] as number
  return picked
}

function isLess(a: CanonicalValue, b: CanonicalValue): boolean {
  if (typeof a === 'number' && typeof b === 'number') return a < b
  const difference = Number(a) - Number(b)
  if (difference !== 0 || a === b) return difference < 0
  // Long numbers may be equal as doubles, and still differ in their last digits.
  return (decimalOrder(String(a), String(b)) ?? 0) < 0
}

const toText = (value: CanonicalValue): string => formatExactDecimal(decimalOf(String(value)) as Decimal)

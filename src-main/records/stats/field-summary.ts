import { formatCount, plural } from '../../contract/text/numbers.ts'
import { detectOddTime } from '../../contract/text/record-time.ts'
import type { FieldStats, ValueType } from '../../contract/views/stats.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { decimalOf } from '../search/exact-compare.ts'
import { type CanonicalValue, type FieldReader, parseNumber, typeOf } from '../search/record-field.ts'
import { NumberSummary } from './number-summary.ts'
import { type Bucket, TimeBuckets } from './time-buckets.ts'
import { ValueCounts } from './value-counts.ts'
import { createGap, type Gap } from '../../contract/coverage.ts'

type Summary = Omit<FieldStats, 'field' | 'state' | 'problem' | 'progress' | 'recordsRead' | 'coverage' | 'tookMs'>

/** Leading zeros mark a code, such as a postcode, rather than an amount. */
const numericString = /^"-?(?:0|[1-9]\d*)(?:\.\d+)?"$/

/** Accumulates the statistics of one field, in memory that doesn't grow with the number of records. */
export class FieldSummary {
  readonly #read: FieldReader
  readonly #counts = new ValueCounts()
  readonly #overTime = new TimeBuckets()
  #numbers = new NumberSummary()
  readonly #types: Record<ValueType, number> = { string: 0, number: 0, boolean: 0, null: 0, object: 0, array: 0 }
  #records = 0
  #missing = 0
  #undecodable = 0
  #withoutTime = 0
  #firstProblem: string | undefined

  constructor(read: FieldReader) {
    this.#read = read
  }

  add(partition: number, record: LogRecord): void {
    this.#records += 1
    let values: readonly CanonicalValue[]
    try {
      values = this.#read(partition, record)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      this.#undecodable += 1
      this.#firstProblem ??= `partition ${partition}, offset ${record.offset}: ${error.message.slice(0, 300)}`
      return
    }
    if (values.length === 0) this.#missing += 1
    else this.#addValues(values, record.timestampMs)
  }

  summarize(topCount: number, isFinal: boolean): Summary {
    const { numbers, hasExactPercentiles } = this.#numbers.summarize(isFinal)
    const types = Object.entries(this.#types).filter(([, count]) => count > 0)
    const values = types.reduce((sum, [, count]) => sum + count, 0)
    const notes = [
      numbers !== null &&
        numbers.count < values &&
        `the sum, mean and percentiles cover ${formatCount(numbers.count)} of ${plural(values, 'value')}`,
      this.#withoutTime > 0 && `the figures over time omit ${plural(this.#withoutTime, 'record')} without a valid timestamp`,
    ]
    return {
      recordsMatched: this.#records,
      missing: this.#missing,
      undecodable: this.#undecodable,
      values,
      types: Object.fromEntries(types),
      distinct: Math.min(values, this.#counts.distinct()),
      top: this.#counts.top(topCount),
      numbers,
      overTime: this.#overTime.summarize(),
      estimates: [
        ...(this.#counts.isExact ? [] : (['distinct', 'top'] as const)),
        ...(hasExactPercentiles ? [] : (['percentiles'] as const)),
      ],
      notes: notes.filter(note => note !== false),
    }
  }

  gaps(): Gap[] {
    return this.#undecodable === 0
      ? []
      : [createGap('undecodable', { records: this.#undecodable, detail: this.#firstProblem ?? null })]
  }

  #addValues(values: readonly CanonicalValue[], timestampMs: number): void {
    // A single timestamp in seconds or microseconds would squeeze all other records into one bucket.
    const bucket = timestampMs > 0 && detectOddTime(timestampMs) === undefined ? this.#overTime.at(timestampMs) : undefined
    if (bucket === undefined) this.#withoutTime += 1
    else bucket.count += 1
    for (const value of values) {
      const type = typeOf(value)
      this.#counts.add(value)
      this.#types[type] += 1
      if (type === 'number') this.#addJsonNumber(value, bucket)
      // Keys, headers and the 64-bit integers of Protobuf are strings even if they hold numbers.
      else if (this.#types.number === 0 && numericString.test(value as string))
        this.#addNumber(parseNumber((value as string).slice(1, -1)), bucket)
    }
  }

  #addJsonNumber(value: CanonicalValue, bucket: Bucket | undefined): void {
    if (this.#types.number === 1 && this.#types.string > 0) {
      this.#numbers = new NumberSummary()
      this.#overTime.clearSums()
    }
    // A number such as 1e999 is valid JSON, but too large to calculate with.
    if (typeof value === 'number' || (Number.isFinite(Number(value)) && decimalOf(value) !== undefined))
      this.#addNumber(value, bucket)
  }

  #addNumber(value: CanonicalValue, bucket: Bucket | undefined): void {
    this.#numbers.add(value)
    bucket?.sum.add(value)
  }
}

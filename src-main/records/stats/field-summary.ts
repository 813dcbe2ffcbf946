import { formatCount, plural } from '../../shared/text/numbers.ts'
import { detectOddTime, isPlausibleTime } from '../../shared/time/record-time.ts'
import type { FieldStats, ValueType } from '../../contract/views/stats.ts'
import { DecodeError } from '../../formats/decoders/decoder.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { type CanonicalValue, type FieldReader, getValueType } from '../search/record-field.ts'
import { DateRange } from './date-range.ts'
import { DecimalSum } from './decimal-sum.ts'
import type { StatsGroupSummary } from './group-summary.ts'
import { NumberSummary, toAmount } from './number-summary.ts'
import { TimeBuckets } from './time-buckets.ts'
import { ValueCounts } from './value-counts.ts'
import { createGap, type Gap } from '../../contract/coverage.ts'

type Summary = Omit<
  FieldStats,
  'field' | 'state' | 'problem' | 'progress' | 'recordsRead' | 'coverage' | 'explanation' | 'tookMs'
>

/** Accumulates the statistics of one field, in memory that doesn't grow with the number of records. */
export class FieldSummary {
  readonly #read: FieldReader
  readonly #counts = new ValueCounts()
  readonly #overTime = new TimeBuckets()
  readonly #groups: StatsGroupSummary | undefined
  readonly #lacksSchema: (record: LogRecord) => boolean
  readonly #dates = new DateRange()
  readonly #numericStrings = new DecimalSum()
  #numbers = new NumberSummary()
  readonly #types: Record<ValueType, number> = { string: 0, number: 0, boolean: 0, null: 0, object: 0, array: 0 }
  #records = 0
  #missing = 0
  #undecodable = 0
  /** Records whose schema is missing. They are not in `gaps`, because the search reports them. */
  #withoutSchema = 0
  #withoutTime = 0
  #firstProblem: string | undefined

  constructor(read: FieldReader, groups?: StatsGroupSummary, lacksSchema: (record: LogRecord) => boolean = () => false) {
    this.#read = read
    this.#groups = groups
    this.#lacksSchema = lacksSchema
  }

  add(partition: number, record: LogRecord): void {
    this.#records += 1
    let values: readonly CanonicalValue[]
    try {
      values = this.#read(partition, record)
      // Without its schema, it is unknown whether a record has the field.
      if (values.length === 0 && this.#lacksSchema(record)) {
        this.#withoutSchema += 1
        return
      }
      this.#groups?.add(partition, record, values)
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
      undecodable: this.#undecodable + this.#withoutSchema,
      values,
      types: Object.fromEntries(types),
      distinct: Math.min(values, this.#counts.distinct()),
      top: this.#counts.top(topCount),
      numbers,
      ...this.#summarizeMixedNumbers(numbers?.sum),
      ...this.#dates.summarize(numbers),
      ...(this.#groups === undefined ? {} : { grouping: this.#groups.summarize(topCount, isFinal) }),
      overTime: this.#overTime.summarize(),
      estimates: [
        ...(this.#counts.isExact ? [] : (['distinct', 'top'] as const)),
        ...(hasExactPercentiles ? [] : (['percentiles'] as const)),
      ],
      notes: notes.filter(note => note !== false),
    }
  }

  gaps(): Gap[] {
    const undecodable = createGap('undecodable', { records: this.#undecodable, detail: this.#firstProblem ?? null })
    return [...(this.#undecodable === 0 ? [] : [undecodable]), ...(this.#groups?.gaps() ?? [])]
  }

  #addValues(values: readonly CanonicalValue[], timestampMs: number): void {
    // A single timestamp in seconds or microseconds would squeeze all other records into one bucket.
    const isValid = isPlausibleTime(timestampMs) || (timestampMs > 0 && detectOddTime(timestampMs) === undefined)
    const bucket = isValid ? this.#overTime.at(timestampMs) : undefined
    if (bucket === undefined) this.#withoutTime += 1
    else bucket.count += 1
    for (let index = 0; index < values.length; index += 1) {
      const value = values[index] as CanonicalValue
      const type = getValueType(value)
      this.#counts.add(value)
      this.#types[type] += 1
      const amount = toAmount(value)
      const isFirstNumber = type === 'number' && this.#types.number === 1
      if (isFirstNumber && this.#types.string > 0) this.#clearNumbers()
      if (amount === undefined) {
        if (type === 'string') this.#dates.add(value as string)
        continue
      }
      if (type === 'string') this.#numericStrings.add(amount)
      if (type === 'string' && this.#types.number > 0) continue
      this.#numbers.add(amount)
      bucket?.sum.add(amount)
    }
  }

  /** Numeric strings count only until the first JSON number. */
  #clearNumbers(): void {
    this.#numbers = new NumberSummary()
    this.#overTime.clearSums()
  }

  #summarizeMixedNumbers(sum = '0'): Pick<Summary, 'numericStrings'> {
    if (this.#types.number === 0 || this.#numericStrings.count === 0) return {}
    const total = new DecimalSum()
    total.add(sum)
    total.merge(this.#numericStrings)
    return { numericStrings: { count: this.#numericStrings.count, sumWithNumbers: total.sum() } }
  }
}

import { createGap, type Gap } from '../../contract/coverage.ts'
import { formatCount, plural } from '../../shared/text/numbers.ts'
import type { Grouping, GroupStats } from '../../contract/views/stats.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { type CanonicalValue, toFieldValue, getValueType } from '../search/record-field.ts'
import { DateRange } from './date-range.ts'
import { DistinctValues } from './distinct-values.ts'
import type { GroupReader } from './group-reader.ts'
import { NumberSummary, toAmount } from './number-summary.ts'
import { compareValues, detach } from './value-counts.ts'

/** The limits apply to all groups together. */
const defaultLimits = { groupsMax: 100_000, sampledMax: 2_000_000, distinctMax: 300_000 }
/** A group that appears after the others have used up `sampledMax` still needs a sample. */
const sampleSizeMin = 100

interface Group {
  /** Undefined for the records without the field. */
  readonly value: CanonicalValue | undefined
  records: number
  /** The number of the last record that was added, so that a record with several values counts once. */
  lastRecord: number
  values: number
  /** A floating-point sum, which is only used to sort the groups. */
  roundedSum: number
  readonly numbers: NumberSummary
  readonly dates: DateRange
  readonly distinct: DistinctValues
  hasMoreDistinct: boolean
}

/** The figures of a field for each value of another. Groups beyond the limit are left out, so that the others stay exact. */
export class StatsGroupSummary {
  readonly #by: string
  readonly #read: GroupReader
  readonly #limits: typeof defaultLimits
  readonly #groups = new Map<CanonicalValue, Group>()
  readonly #missing: Group
  #records = 0
  #sampled = 0
  #distinct = 0
  #ungrouped = 0
  #lastUngrouped = 0
  #overlaps = false

  constructor(by: string, read: GroupReader, limits = defaultLimits) {
    this.#by = by
    this.#read = read
    this.#limits = limits
    this.#missing = this.#createGroup(undefined)
  }

  /** Throws DecodeError, and then adds nothing. */
  add(partition: number, record: LogRecord, values: readonly CanonicalValue[]): void {
    this.#records += 1
    this.#read(partition, record, values, this.#addToGroups)
  }

  summarize(count: number, isFinal: boolean): Grouping {
    const all = [...this.#groups.values()]
    all.sort(largestFirst)
    const listed = [...all.slice(0, count), ...(this.#missing.records === 0 ? [] : [this.#missing])]
    const groups = listed.map(group => summarizeGroup(group, isFinal))
    return { by: this.#by, groups, otherGroups: Math.max(0, all.length - count), overlaps: this.#overlaps }
  }

  gaps(): Gap[] {
    if (this.#ungrouped === 0) return []
    const limit = formatCount(this.#limits.groupsMax)
    const detail = `only the first ${limit} groups were counted; later ones, with ${plural(this.#ungrouped, 'record')}, may be larger`
    return [createGap('limit', { records: this.#ungrouped, detail })]
  }

  readonly #addToGroups = (groups: readonly CanonicalValue[], values: readonly CanonicalValue[]): void => {
    if (groups.length === 0) return this.#addValues(this.#missing, values)
    if (groups.length === 1) return this.#addToGroup(groups[0] as CanonicalValue, values)
    const distinct = new Set(groups)
    if (distinct.size > 1) this.#overlaps = true
    for (const group of distinct) this.#addToGroup(group, values)
  }

  #addToGroup(value: CanonicalValue, values: readonly CanonicalValue[]): void {
    let group = this.#groups.get(value)
    if (group === undefined && this.#groups.size < this.#limits.groupsMax) {
      group = this.#createGroup(detach(value))
      this.#groups.set(group.value as CanonicalValue, group)
    }
    if (group !== undefined) return this.#addValues(group, values)
    if (this.#lastUngrouped !== this.#records) this.#ungrouped += 1
    this.#lastUngrouped = this.#records
  }

  #addValues(group: Group, values: readonly CanonicalValue[]): void {
    if (group.lastRecord !== this.#records) group.records += 1
    group.lastRecord = this.#records
    group.values += values.length
    for (let index = 0; index < values.length; index += 1) {
      const value = values[index] as CanonicalValue
      const amount = toAmount(value)
      if (amount !== undefined) {
        group.numbers.add(amount)
        group.roundedSum += Number(amount)
      } else if (getValueType(value) === 'string') group.dates.add(value as string)
      if (group.hasMoreDistinct || group.distinct.has(value)) continue
      if (group.distinct.size > 0 && this.#distinct >= this.#limits.distinctMax) group.hasMoreDistinct = true
      else group.distinct.add(value)
      this.#distinct += 1
    }
  }

  readonly #mayGrowSample = (size: number): boolean => {
    this.#sampled += 1
    return this.#sampled <= this.#limits.sampledMax || size < sampleSizeMin
  }

  #createGroup(value: CanonicalValue | undefined): Group {
    return {
      value,
      records: 0,
      lastRecord: 0,
      values: 0,
      roundedSum: 0,
      numbers: new NumberSummary(this.#mayGrowSample),
      dates: new DateRange(),
      distinct: new DistinctValues(),
      hasMoreDistinct: false,
    }
  }
}

const largestFirst = (a: Group, b: Group): number =>
  b.roundedSum - a.roundedSum || b.records - a.records || compareValues(a.value as CanonicalValue, b.value as CanonicalValue)

function summarizeGroup(group: Group, isFinal: boolean): GroupStats {
  const { numbers, hasExactPercentiles } = group.numbers.summarize(isFinal)
  return {
    group: group.value === undefined ? null : toFieldValue(group.value),
    records: group.records,
    values: group.values,
    distinct: group.distinct.size + Number(group.hasMoreDistinct),
    numbers,
    ...group.dates.summarize(numbers),
    estimates: [
      ...(group.hasMoreDistinct ? (['distinct'] as const) : []),
      ...(hasExactPercentiles ? [] : (['percentiles'] as const)),
    ],
  }
}

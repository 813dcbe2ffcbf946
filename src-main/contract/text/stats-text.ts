import type { FieldStats, FieldValue, NumberStats } from '../views/stats.ts'
import { formatCount, plural } from './numbers.ts'
import { listGaps, toSentence } from '../coverage.ts'

/** The wording of field statistics, shared by the UI and the CLI. */

/** Adds thousands separators without converting to a floating-point number. */
export const groupDigits = (decimal: string): string => decimal.replace(/\d+/, whole => whole.replace(/\B(?=(?:\d{3})+$)/g, ','))

/** Quotes a string that is blank, or that could be mistaken for a value of another type. */
export function formatFieldValue({ type, value }: FieldValue, types: FieldStats['types'] = {}): string {
  const needsQuotes = value === '' || value !== value.trim() || Object.keys(types).length > 1
  return type === 'string' && needsQuotes ? `"${value}"` : value
}

export const formatShare = (count: number, total: number): string =>
  count > 0 && count * 1_000 < total ? '<0.1%' : `${((count / total) * 100).toFixed(1)}%`

/** For example `1,200 records read, 30 matching`. */
export function describeRecordsRead({ recordsRead, recordsMatched, state }: FieldStats): string {
  const matching = recordsMatched === recordsRead ? '' : `, ${formatCount(recordsMatched)} matching`
  return `${plural(recordsRead, 'record')} read${state === 'running' ? ' so far' : ''}${matching}`
}

export interface StatsFigure {
  readonly name: string
  readonly text: string
  readonly isEstimate?: boolean
}

export function listCounts({ values, distinct, missing, undecodable, estimates }: FieldStats): StatsFigure[] {
  return [
    { name: 'Values', text: formatCount(values) },
    { name: 'Distinct', text: formatCount(distinct), isEstimate: estimates.includes('distinct') },
    { name: 'Missing', text: formatCount(missing) },
    ...(undecodable === 0 ? [] : [{ name: 'Not decoded', text: formatCount(undecodable) }]),
  ]
}

export function listNumberFigures(numbers: NumberStats, { estimates }: FieldStats): StatsFigure[] {
  const isEstimate = estimates.includes('percentiles')
  const percentiles = Object.entries(numbers.percentiles).map(([name, value]) => ({
    name: name === 'p50' ? 'Median' : `${name.slice(1)}th percentile`,
    text: groupDigits(value),
    isEstimate,
  }))
  return [
    { name: 'Sum', text: groupDigits(numbers.sum) },
    { name: 'Mean', text: groupDigits(numbers.mean) },
    { name: 'Minimum', text: groupDigits(numbers.min) },
    ...percentiles,
    { name: 'Maximum', text: groupDigits(numbers.max) },
  ]
}

/** Explains each estimate, and lists the types of a field that has several. The gaps of the coverage are shown separately. */
export function listNotes({ estimates, types, notes, coverage }: FieldStats): string[] {
  const gaps = listGaps(coverage)
  const typeCounts = Object.entries(types).map(([type, count]) => plural(count, type))
  return [
    ...(typeCounts.length > 1 ? [`Mixed types: ${typeCounts.join(', ')}.`] : []),
    ...notes.filter(note => !gaps.includes(note)).map(toSentence),
    ...estimates.map(estimate => estimateNotes[estimate]),
  ]
}

const estimateNotes = {
  distinct: 'The number of distinct values is an estimate, usually within 2%.',
  top: 'There are too many distinct values to count them all. Counts marked ≥ may be higher, and rare values may be missing.',
  percentiles: 'Percentiles are estimates.',
}

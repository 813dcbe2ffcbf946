import { listGaps } from '../../contract/coverage.ts'
import { type ComparedRecord, type Comparison, type ComparisonKind, comparisonKinds } from '../../contract/views/comparison.ts'
import { formatCount, formatDuration, plural } from '../text/numbers.ts'

const kindLabels: Readonly<Record<ComparisonKind, string>> = {
  missing: 'missing',
  duplicated: 'duplicated',
  outOfOrder: 'out of order',
  extra: 'only in the second topic',
  inFlight: 'possibly in flight',
  unverified: 'not verifiable',
}

export function describeOutcome({ state, first, second }: Comparison): string {
  if (state === 'different') return `${second.topic} differs from ${first.topic}.`
  if (state === 'incomplete') return 'The comparison is incomplete.'
  return `${second.topic} has every selected record of ${first.topic}.`
}

/** Returns the sentences below the outcome: what was read, the delay, and every reservation. */
export function listComparisonDetails({ first, second, delay, notes }: Comparison): string[] {
  const topics = [first, second].flatMap(({ topic, records, withoutLink, coverage }, index) => {
    const name = first.topic === second.topic ? `${topic} (${index === 0 ? 'first' : 'second'})` : topic
    const unlinked = withoutLink === 0 ? '' : `, ${formatCount(withoutLink)} without the link field`
    return [`${plural(records, 'record')}${unlinked}`, ...listGaps(coverage)].map(clause => `${name}: ${clause}.`)
  })
  if (delay === null) return [...topics, ...notes]
  const [median, p99, max] = [delay.medianMs, delay.p99Ms, delay.maxMs].map(formatDuration)
  const figures = `median ${median}, 99th percentile ${p99}, maximum ${max}`
  return [...topics, `Delay by the timestamps of ${plural(delay.pairs, 'pair')}: ${figures}.`, ...notes]
}

/** Groups the listed records by their kind, under titles such as `3 missing`. */
export function groupComparedRecords({ counts, records }: Comparison) {
  return comparisonKinds.flatMap(kind => {
    const count = counts[kind] ?? 0
    const listed = records.filter(record => record.kind === kind)
    const cut = listed.length < count ? ` (${formatCount(listed.length)} listed)` : ''
    return count === 0 ? [] : [{ kind, title: `${formatCount(count)} ${kindLabels[kind]}${cut}`, records: listed }]
  })
}

/** Empty if the kind of the record says it all. */
export function describeOccurrences({ occurrences }: ComparedRecord): string {
  if (occurrences === null || Math.max(occurrences.first, occurrences.second) <= 1) return ''
  return `${formatCount(occurrences.first)} in the first topic, ${formatCount(occurrences.second)} in the second`
}

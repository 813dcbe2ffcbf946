// The last step in checking that the records of a first topic have arrived in a second one, such as a mirror: it turns the counts into
// a result with notes. Records are matched by their "link", which is the key or a chosen field. An `extra` record is only in the second
// topic. A record is `paired` if its counterpart is certain, and `inFlight` if it may still arrive.
import { formatCount, formatDuration, plural } from '../../shared/text/numbers.ts'
import type { Comparison } from '../../contract/views/comparison.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { deletionMarginMs } from './linked-topic.ts'

interface Observations {
  /** The timestamp differences between records and their counterparts, in milliseconds and in ascending order. */
  readonly delays: Float64Array
  readonly hints: readonly string[]
  /** Whether whole records are compared, rather than keys or fields. Only then does an extra record count as a difference. */
  readonly comparesContent: boolean
  /** The offset range of each partition's whole log. */
  readonly ranges: Readonly<Record<'first' | 'second', readonly OffsetRange[]>>
  /** The age of the oldest listed record that is possibly in flight. Negative if there is none. */
  readonly inFlightAgeMs: number
}

type Figures = Omit<Comparison, 'state' | 'delay' | 'notes'>

/** A younger record is plausibly still in flight, so its age is not worth a note. */
const notableAgeMs = 60_000

/** Decides the state, which is `equal` only if every selected record was checked, and explains the figures. */
export function concludeComparison(
  counted: Figures,
  { delays, hints, comparesContent, ranges, inFlightAgeMs }: Observations,
): Comparison {
  const doubtfulExtraCount = mayExtraStemFromDeleted(ranges.first, delays) ? (counted.counts.extra ?? 0) : 0
  const figures = doubtfulExtraCount > 0 ? omitExtra(counted) : counted
  const { first, counts, paired } = figures
  const hasExtraContent = comparesContent && (counts.extra ?? 0) > 0
  const hasDoubtfulContent = comparesContent && doubtfulExtraCount > 0
  const isDifferent = counts.missing > 0 || counts.duplicated > 0 || counts.outOfOrder > 0 || hasExtraContent
  const isIncomplete = first.records === 0 || hasUncheckedRecords(figures) || hasDoubtfulContent
  const keepsTimestamps = areMostlyZero(delays)
  const delay = delays.length === 0 || keepsTimestamps ? null : summarizeDelays(delays)
  const notes = [
    first.records === 0 && `No records of ${first.topic} were selected, so nothing was compared.`,
    describeTruncation('first', ranges.first),
    describeTruncation('second', ranges.second),
    doubtfulExtraCount > 0 &&
      `The second topic has ${plural(doubtfulExtraCount, 'record')} whose source may be among the deleted ones.`,
    keepsTimestamps && 'The delay is unknown: the records keep their timestamps, as in a mirror.',
    delay !== null && delay.minMs < 0 && 'Some delays are negative: the clocks differ, or the timestamps are event times.',
    paired > 0 && paired < first.records && `Order and delay cover the ${plural(paired, 'record')} whose counterpart is certain.`,
    paired === 0 && first.records > 0 && 'Order and delay are unknown, because no record has a certain counterpart.',
    counts.inFlight > 0 && 'A record counts as in flight until later ones have overtaken it, unless the topics are settled.',
    inFlightAgeMs > notableAgeMs &&
      `The oldest listed record that is possibly in flight is ${formatDuration(inFlightAgeMs)} old.`,
    counts.unverified > 0 && 'Deleted, compacted, unreadable or unselected records may explain what is not verifiable.',
    hasExtraContent &&
      counts.missing + counts.inFlight > 0 &&
      'A record whose content has changed is listed once for each topic.',
    ...hints,
  ]
  return {
    state: isDifferent ? 'different' : isIncomplete ? 'incomplete' : 'equal',
    ...figures,
    delay,
    notes: notes.filter(note => note !== false),
  }
}

/**
 * If old records of the first topic were deleted, their copies look like extra records. Timestamps can tell the two apart, but only
 * if the delay is known to be short. Otherwise all extra records are doubtful, and are left out.
 */
function mayExtraStemFromDeleted(firstRanges: readonly OffsetRange[], sortedDelays: Float64Array): boolean {
  const longestDelayMs = sortedDelays.at(-1)
  const mayHaveLongDelay = longestDelayMs === undefined || longestDelayMs > deletionMarginMs
  return mayHaveLongDelay && firstRanges.some(isTruncated)
}

function hasUncheckedRecords({ first, second, counts }: Figures): boolean {
  const hasUnreadParts = first.coverage.gaps.length > 0 || second.coverage.gaps.length > 0
  return counts.inFlight > 0 || counts.unverified > 0 || first.withoutLink > 0 || hasUnreadParts
}

/** Whether more than half of the delays are 0. In a sorted list, the zeros are adjacent. */
function areMostlyZero(sortedDelays: Float64Array): boolean {
  if (!sortedDelays.includes(0)) return false
  const zeroCount = sortedDelays.lastIndexOf(0) - sortedDelays.indexOf(0) + 1
  return zeroCount > sortedDelays.length / 2
}

/** `sortedDelays` must not be empty. Percentiles use the nearest rank: of 10 delays, the median is the 5th, and p99 is the 10th. */
function summarizeDelays(sortedDelays: Float64Array): NonNullable<Comparison['delay']> {
  const findPercentile = (share: number) => sortedDelays[Math.ceil(share * sortedDelays.length) - 1]!
  return {
    pairs: sortedDelays.length,
    minMs: sortedDelays[0]!,
    medianMs: findPercentile(0.5),
    p99Ms: findPercentile(0.99),
    maxMs: sortedDelays.at(-1)!,
  }
}

/** Whether the oldest records of the partition have been deleted. */
const isTruncated = ({ fromOffset }: OffsetRange): boolean => fromOffset > 0

const omitExtra = (figures: Figures): Figures => ({
  ...figures,
  counts: { ...figures.counts, extra: null },
  records: figures.records.filter(({ kind }) => kind !== 'extra'),
})

function describeTruncation(which: 'first' | 'second', ranges: readonly OffsetRange[]): string | false {
  const [range, ...others] = ranges.filter(isTruncated)
  if (range === undefined) return false
  const more = others.length === 0 ? '' : `, and ${plural(others.length, 'other partition')} after offset 0`
  const start = `partition ${range.partition} starts at offset ${formatCount(range.fromOffset)}${more}`
  return `The oldest records of the ${which} topic have been deleted and could not be compared: ${start}.`
}

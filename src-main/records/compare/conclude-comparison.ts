// The last step in checking that the records of a first topic have arrived in a second one, such as a mirror. It turns the counts into a
// result (`equal`, `different` or `incomplete`), and adds notes that help to interpret them.
// Example: the first topic has the keys A, B, C and D, and the second has A, A, C and X. Then A is `duplicated`, B is `missing`, D may
// still arrive (`inFlight`), and X is `extra`. Only C has exactly one counterpart, so only C is `paired`, and checked for order and delay.
import { formatCount, formatDuration, plural } from '../../shared/text/numbers.ts'
import type { Comparison } from '../../contract/views/comparison.ts'
import type { OffsetRange } from '../../contract/views/search.ts'
import { createGap } from '../../shared/gaps.ts'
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
  /** The unverified records that a hint about repeated links explains. */
  readonly onlyCountedRecords?: number
}

type Figures = Omit<Comparison, 'state' | 'coverage' | 'delay' | 'notes'>

/** A younger record is plausibly still in flight, so its age is not worth a note. */
const notableAgeMs = 60_000

/** Decides the state, which is `equal` only if every selected record was checked, and explains the figures. */
export function concludeComparison(counted: Figures, observations: Observations): Comparison {
  const { delays, comparesContent, ranges } = observations
  // Extra records are doubtful if they may be copies of deleted ones. They are then left out of the result, and only get a note.
  const doubtfulExtraCount = mayExtraStemFromDeleted(ranges.first, delays) ? (counted.counts.extra ?? 0) : 0
  const figures = doubtfulExtraCount > 0 ? omitExtra(counted) : counted
  // A mirror copies the timestamps of the records, so their differences say nothing about the delay.
  const keepsTimestamps = areMostlyZero(delays)
  const delay = delays.length === 0 || keepsTimestamps ? null : summarizeDelays(delays)
  return {
    state: decideState(figures, comparesContent, doubtfulExtraCount),
    ...figures,
    coverage: {
      gaps: [figures.first, figures.second].flatMap(({ topic, coverage }) =>
        coverage.gaps.map(gap => createGap(gap.reason, { ...gap, topic })),
      ),
    },
    delay,
    notes: listNotes(figures, observations, { doubtfulExtraCount, keepsTimestamps, delay }),
  }
}

/** A proven difference decides the state, even if other records could not be checked. */
function decideState(figures: Figures, comparesContent: boolean, doubtfulExtraCount: number): Comparison['state'] {
  const { first, counts } = figures
  if (counts.missing > 0 || counts.duplicated > 0 || counts.outOfOrder > 0) return 'different'
  if (hasExtraContent(figures, comparesContent)) return 'different'
  if (first.records === 0 || hasUncheckedRecords(figures)) return 'incomplete'
  // Where an extra record would be a difference, a doubtful one leaves the result open.
  return comparesContent && doubtfulExtraCount > 0 ? 'incomplete' : 'equal'
}

const hasExtraContent = ({ counts }: Figures, comparesContent: boolean): boolean => comparesContent && (counts.extra ?? 0) > 0

interface Conclusions extends Pick<Comparison, 'delay'> {
  readonly doubtfulExtraCount: number
  readonly keepsTimestamps: boolean
}

function listNotes(
  figures: Figures,
  { hints, comparesContent, ranges, inFlightAgeMs, onlyCountedRecords = 0 }: Observations,
  { doubtfulExtraCount, keepsTimestamps, delay }: Conclusions,
): string[] {
  const { first, counts, paired } = figures
  // If a record's content was changed on the way, the original seems to be absent, and the changed record seems to be extra.
  const mayHaveChangedContent = hasExtraContent(figures, comparesContent) && counts.missing + counts.inFlight > 0
  const notes = [
    first.records === 0 && `No records of ${first.topic} were selected, so nothing was compared.`,
    describeDeletedRecords('first', ranges.first),
    describeDeletedRecords('second', ranges.second),
    doubtfulExtraCount > 0 &&
      `The second topic has ${plural(doubtfulExtraCount, 'record')} whose source may be among the deleted ones.`,
    keepsTimestamps && 'The delay is unknown: the records keep their timestamps, as in a mirror.',
    delay !== null && delay.minMs < 0 && 'Some delays are negative: the clocks differ, or the timestamps are event times.',
    paired > 0 && paired < first.records && `Order and delay cover the ${plural(paired, 'record')} whose counterpart is certain.`,
    paired === 0 &&
      first.records > 0 &&
      'Order and delay are unknown, because no record has a certain counterpart. This can happen if records share a link value, are missing, or were compacted.',
    counts.inFlight > 0 && 'A record counts as in flight until later ones have overtaken it, unless the topics are settled.',
    inFlightAgeMs > notableAgeMs &&
      `The oldest listed record that is possibly in flight is ${formatDuration(inFlightAgeMs)} old.`,
    counts.unverified > onlyCountedRecords &&
      'Deleted, compacted, unreadable or unselected records may explain what is not verifiable.',
    mayHaveChangedContent && 'A record whose content has changed is listed once for each topic.',
    ...hints,
  ]
  return notes.filter(note => note !== false)
}

/**
 * If old records of the first topic were deleted, their copies look like extra records. Timestamps can tell the two apart, but only
 * if the delay is known to be short. Otherwise all extra records are doubtful, and are left out.
 */
function mayExtraStemFromDeleted(firstRanges: readonly OffsetRange[], sortedDelays: Float64Array): boolean {
  const longestDelayMs = sortedDelays.at(-1)
  const mayHaveLongDelay = longestDelayMs === undefined || longestDelayMs > deletionMarginMs
  return mayHaveLongDelay && firstRanges.some(hasDeletedRecords)
}

function hasUncheckedRecords({ first, second, counts }: Figures): boolean {
  const hasUnreadParts = [...first.coverage.gaps, ...second.coverage.gaps].some(gap => !gap.isStated && !gap.isRoutine)
  // These records lack the key or field by which the topics are matched.
  const hasUnmatchableRecords = first.withoutLink > 0
  return counts.inFlight > 0 || counts.unverified > 0 || hasUnmatchableRecords || hasUnreadParts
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
const hasDeletedRecords = ({ fromOffset }: OffsetRange): boolean => fromOffset > 0

const omitExtra = (figures: Figures): Figures => ({
  ...figures,
  counts: { ...figures.counts, extra: null },
  records: figures.records.filter(({ kind }) => kind !== 'extra'),
})

function describeDeletedRecords(which: 'first' | 'second', ranges: readonly OffsetRange[]): string | false {
  const [range, ...others] = ranges.filter(hasDeletedRecords)
  if (range === undefined) return false
  const more = others.length === 0 ? '' : `, and ${plural(others.length, 'other partition')} after offset 0`
  const start = `partition ${range.partition} starts at offset ${formatCount(range.fromOffset)}${more}`
  return `The oldest records of the ${which} topic have been deleted and could not be compared: ${start}.`
}

// Judges a run with faults by how its result differs from the baseline, which is the result of runs without faults. Each output topic, or
// the output of the user's --result command, is one part of the result, and its records or lines are the entries.
// Missing entries always fail. Repeated or new ones fail only under exactly-once.
// The judge is called repeatedly, with the `Evidence` that has been observed so far. A `provisional` verdict may still change, because more
// records may arrive. Its `pendingCount` says how many are awaited.
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { type ExpectationOf, formatFullList } from '../scenario.ts'
import {
  type Disruption,
  type Evidence,
  failed,
  inconclusive,
  isOrAre,
  passed,
  type ScenarioVerdict,
  waiting,
  hasFailed,
  provisional,
} from '../verdicts/verdict.ts'
import { comparePart, type Difference } from './compare-results.ts'
import { type Entries, serializeFields } from './entry-changes.ts'
import type { ExpectedPart } from './expected-result.ts'
import { describeAffected, failForEntries, formatEntryCount } from './explain-difference.ts'
import { hasFetchedAllInput } from './input-progress.ts'
import { listEntries } from './run-result.ts'

/** How long a result must stay the same before it passes. */
const stableMinMs = 500
/** A result that never stops changing passes this long after the end of the input. */
const changingMaxMs = 5_000

interface Comparison {
  /** One part of the baseline. It is an "aggregate" if a later entry replaces the earlier ones of its key, as with a running total. */
  readonly part: ExpectedPart
  /**
   * The entries in which the run differs from it:
   * - `missing`: they are absent, or a total in them is lower than in the baseline.
   * - `duplicated`: they are repeated, or a total in them is higher than in the baseline.
   * - `unclear`: they have other values, and either a duplicate or a loss may be the cause.
   * - `unexpected`: they are new.
   */
  readonly difference: Difference
}

export function judgeResult(expectation: ExpectationOf<'result'>, evidence: Evidence): ScenarioVerdict {
  const readFailure = evidence.result?.failure
  if (readFailure !== undefined) return provisional(inconclusive(readFailure))

  const comparisons = expectation.parts.map(part => compare(part, evidence))
  const worstVerdict = mergeIntoWorst(comparisons.flatMap(it => judgePart(it, expectation, evidence) ?? []))
  if (worstVerdict !== undefined) return worstVerdict

  if (!hasFetchedAllInput(expectation.input, evidence))
    return provisional(inconclusive(`The application did not consume all records of ${expectation.input}.`))
  if (isStillChanging(evidence)) return waiting('The result is still changing.')
  return passed(`Compared ${formatFullList(expectation.parts.map(describePart))}.${describeSurplus(comparisons)}`)
}

/** Returns the first failure, or else the first verdict, with the sum of all pending counts. Undefined if there are no verdicts. */
function mergeIntoWorst(verdicts: readonly ScenarioVerdict[]): ScenarioVerdict | undefined {
  const worstVerdict = verdicts.find(hasFailed) ?? verdicts[0]
  const pendingCount = verdicts.reduce((sum, it) => sum + (it.pendingCount ?? 0), 0)
  return worstVerdict && provisional(worstVerdict, pendingCount)
}

function isStillChanging({ result, nowMs, endMs: inputEndMs }: Evidence): boolean {
  const hasJustChanged = nowMs - (result?.changedMs ?? 0) < stableMinMs
  return hasJustChanged && nowMs - inputEndMs < changingMaxMs
}

const compare = (part: ExpectedPart, { result }: Evidence): Comparison => ({
  part,
  difference: comparePart(part, listEntries(result, part.name)),
})

function describePart(part: ExpectedPart): string {
  const lastValues = part.isAggregate ? 'the last values of ' : ''
  const ignored = part.ignoredFields.length === 0 ? '' : ` (without ${formatFullList(part.ignoredFields)})`
  return `${lastValues}${formatEntryCount(part.entries.length, part)} in ${part.name}${ignored}`
}

function describeSurplus(comparisons: readonly Comparison[]): string {
  const count = comparisons.reduce((sum, { difference }) => sum + difference.duplicated.length + difference.unexpected.length, 0)
  return count === 0 ? '' : ` ${formatCount(count)} ${isOrAre(count)} repeated, higher or new, which is allowed.`
}

/** Returns undefined if the part is as expected. */
function judgePart(
  comparison: Comparison,
  expectation: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { part } = comparison
  // `entriesIfEvents` is set if the baseline looks like running totals, but might also be separate events.
  if (part.entriesIfEvents === undefined) return judgeDifference(comparison, expectation, evidence)
  const asEvents = compare({ ...part, entries: part.entriesIfEvents, isAggregate: false }, evidence)
  return judgeTotalsOrEvents(comparison, asEvents, expectation, evidence)
}

/**
 * The records (a, 1), (a, 2), (a, 3) may be the updates of a total, of which only the last counts, or three separate events. Such a part
 * is compared in both ways, and is inconclusive if it is wrong in a way that depends on the interpretation.
 */
function judgeTotalsOrEvents(
  asTotals: Comparison,
  asEvents: Comparison,
  expectation: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { name } = asTotals.part
  const { missing: missingEvents, unexpected: unexpectedEvents } = asEvents.difference
  const hasSameEvents = missingEvents.length === 0 && unexpectedEvents.length === 0
  const wrongTotalCount = asTotals.difference.missing.length + asTotals.difference.unclear.length
  // If all records have arrived in another order, as in 1, 3, 2, that is fine for events, but leaves the wrong total.
  if (hasSameEvents && wrongTotalCount > 0)
    return dependsOnInterpretation(
      `${name} has every record, but an earlier one comes last for ${plural(wrongTotalCount, 'key')}. That is wrong only for totals.`,
      wrongTotalCount,
    )

  const totalsVerdict = judgeDifference(asTotals, expectation, evidence)
  if (totalsVerdict !== undefined) return totalsVerdict

  // From here on, the totals are acceptable. If earlier records are missing, as in 1, 3, that is fine for totals, but a loss of events.
  // Adding the same inputs in another order changes the intermediate totals: 1, 3, 6 becomes 2, 3, 6. That shows as one missing and one
  // unexpected record, so only the excess of missing records is a loss.
  const lostEventCount = missingEvents.length - unexpectedEvents.length
  if (lostEventCount > 0)
    return dependsOnInterpretation(
      `${name} has the last value of each key, but lacks ${plural(lostEventCount, 'earlier record')}. That is a loss unless they are totals.`,
      lostEventCount,
    )

  // A repeated record, as in 1, 2, 2, 3, shows only in the comparison as events. Exactly-once forbids it in both interpretations.
  return hasSameEvents && expectation.isExactlyOnce ? judgeDifference(asEvents, expectation, evidence) : undefined
}

const dependsOnInterpretation = (sentence: string, pendingCount: number): ScenarioVerdict =>
  provisional(
    inconclusive(`${sentence} To have them compared as events, repeat a unique field of the input in each output.`),
    pendingCount,
  )

/** Returns undefined if the guarantee allows the difference. */
function judgeDifference(
  { part, difference }: Comparison,
  { isExactlyOnce, input }: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { missing, duplicated, unclear, unexpected } = difference
  if (missing.length > 0) return failForEntries({ problem: 'missing', part, entries: missing }, input, evidence)
  if (isExactlyOnce && duplicated.length > 0)
    return failForEntries({ problem: 'duplicated', part, entries: keepDistinct(duplicated, part.fields) }, input, evidence)
  if (unclear.length > 0) return judgeUnclear(unclear, part, isExactlyOnce)
  return isExactlyOnce ? judgeUnexpected(unexpected, part, evidence) : undefined
}

/**
 * Under exactly-once, new entries are a failure. However, a scenario can send poison records, which are inputs that are malformed on
 * purpose. The application may write one new entry for each of those.
 */
function judgeUnexpected(unexpected: Entries, part: ExpectedPart, evidence: Evidence): ScenarioVerdict | undefined {
  if (unexpected.length <= countPoisonRecords(evidence)) return undefined
  const sentence = `The baseline lacks ${formatEntryCount(unexpected.length, part)} in ${part.name}.`
  return provisional(failed(sentence), unexpected.length)
}

/** The entries have other values than in the baseline, and it is unclear whether a duplicate or a loss has changed them. */
function judgeUnclear(entries: Entries, part: ExpectedPart, isExactlyOnce: boolean): ScenarioVerdict {
  const sentence = `${describeAffected(entries, part)} different from the baseline.`
  const verdict = isExactlyOnce
    ? failed(sentence)
    : inconclusive(`${sentence} Duplicates would explain that, but could also hide a loss.`)
  return provisional(verdict, entries.length)
}

const isPoisonRecord = (disruption: Disruption): boolean => disruption.planned === undefined

const countPoisonRecords = ({ disruptions }: Evidence): number => disruptions.filter(isPoisonRecord).length

/** An entry that was repeated several times counts once. */
function keepDistinct(entries: Entries, fields: readonly string[]): Entries {
  const byContent = new Map(entries.map(entry => [serializeFields(entry, fields), entry]))
  return [...byContent.values()]
}

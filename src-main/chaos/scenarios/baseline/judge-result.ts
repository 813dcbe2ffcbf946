// Judges a run with faults by how its result differs from the baseline, which is the result of runs without faults.
//
// A *part* of a result is one output topic, or the output of the user's --result command, and its *entries* are the records or lines.
// Missing entries always fail. Repeated or new ones fail only under exactly-once (`isOnce`). A verdict with `awaited` is not final yet,
// because that many entries may still arrive.
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { type ExpectationOf, formatFullList } from '../scenario.ts'
import { type Evidence, failed, inconclusive, isOrAre, passed, type ScenarioVerdict, waiting } from '../verdicts/verdict.ts'
import { comparePart, type Difference } from './compare-results.ts'
import type { Entries } from './entry-changes.ts'
import type { ExpectedPart } from './expected-result.ts'
import { describeAffected, failForEntries, formatEntryCount } from './explain-difference.ts'
import { findFullyFetchedMs } from './input-progress.ts'
import { listEntries } from './run-result.ts'

/** A result must stay the same for `min` before it passes. One that never stops changing passes `max` after the end of the input. */
const confirmMs = { min: 500, max: 5_000 }

interface Comparison {
  readonly part: ExpectedPart
  readonly difference: Difference
}

export function judgeResult(expectation: ExpectationOf<'result'>, evidence: Evidence): ScenarioVerdict {
  const { result, nowMs, endMs } = evidence
  if (result?.failure !== undefined) return { ...inconclusive(result.failure), awaited: 1 }

  const comparisons = expectation.parts.map(part => compare(part, evidence))
  const negativeVerdicts = comparisons.flatMap(it => judgePart(it, expectation, evidence) ?? [])
  // `missed` is the state of a failure, which outweighs an inconclusive verdict.
  const worstVerdict = negativeVerdicts.find(it => it.state === 'missed') ?? negativeVerdicts[0]
  if (worstVerdict !== undefined)
    return { ...worstVerdict, awaited: negativeVerdicts.reduce((sum, it) => sum + (it.awaited ?? 0), 0) }

  const hasUnfetchedInput = findFullyFetchedMs(expectation.input, evidence) > nowMs
  if (hasUnfetchedInput)
    return { ...inconclusive(`The application did not consume all records of ${expectation.input}.`), awaited: 1 }
  const unchangedMs = nowMs - (result?.changedMs ?? 0)
  if (unchangedMs < confirmMs.min && nowMs - endMs < confirmMs.max) return waiting('The result is still changing.')
  return passed(`Compared ${formatFullList(expectation.parts.map(describePart))}.${describeSurplus(comparisons)}`)
}

const compare = (part: ExpectedPart, { result }: Evidence): Comparison => ({
  part,
  difference: comparePart(part, listEntries(result, part.name)),
})

function describePart(part: ExpectedPart): string {
  const lastValues = part.isAggregate ? 'the last values of ' : ''
  const ignored = part.ignored.length === 0 ? '' : ` (without ${formatFullList(part.ignored)})`
  return `${lastValues}${formatEntryCount(part.entries.length, part)} in ${part.name}${ignored}`
}

function describeSurplus(comparisons: readonly Comparison[]): string {
  const count = comparisons.reduce((sum, { difference }) => sum + difference.duplicated.length + difference.unexpected.length, 0)
  return count === 0 ? '' : ` ${formatCount(count)} ${isOrAre(count)} repeated, higher or new, which is allowed.`
}

/**
 * Returns undefined if the part is as expected. A part with `events` is ambiguous: the records (a, 1), (a, 2), (a, 3) may be the updates of a
 * total, of which only the last counts, or three separate events. It is compared in both ways, and is inconclusive if they disagree.
 */
function judgePart(
  comparison: Comparison,
  expectation: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { part, difference } = comparison
  const verdict = judgeDifference(comparison, expectation, evidence)
  if (part.events === undefined) return verdict

  const comparisonAsEvents = compare({ ...part, entries: part.events, isAggregate: false }, evidence)
  const { missing, unexpected } = comparisonAsEvents.difference
  const hasSameRecords = missing.length === 0 && unexpected.length === 0
  const staleKeyCount = difference.missing.length + difference.unclear.length
  if (hasSameRecords && staleKeyCount > 0)
    return dependsOnInterpretation(
      `${part.name} has every record, but an earlier one comes last for ${plural(staleKeyCount, 'key')}. That is wrong only for totals.`,
      staleKeyCount,
    )
  if (verdict !== undefined) return verdict
  // A total that adds its inputs in another order has other intermediate values. Each of those makes up for one missing value.
  const lackingCount = missing.length - unexpected.length
  if (lackingCount > 0)
    return dependsOnInterpretation(
      `${part.name} has the last value of each key, but lacks ${plural(lackingCount, 'earlier record')}. That is a loss unless they are totals.`,
      lackingCount,
    )
  return hasSameRecords && expectation.isOnce ? judgeDifference(comparisonAsEvents, expectation, evidence) : undefined
}

const dependsOnInterpretation = (sentence: string, awaited: number): ScenarioVerdict => ({
  ...inconclusive(`${sentence} To have them compared as events, repeat a unique field of the input in each output.`),
  awaited,
})

/** Returns undefined if the guarantee allows the difference. */
function judgeDifference(
  { part, difference }: Comparison,
  { isOnce, input }: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { missing, duplicated, unclear, unexpected } = difference
  if (missing.length > 0) return failForEntries({ problem: 'missing', part, entries: missing }, input, evidence)
  if (isOnce && duplicated.length > 0)
    return failForEntries({ problem: 'duplicated', part, entries: keepDistinct(duplicated, part.fields) }, input, evidence)
  if (unclear.length > 0) {
    const sentence = `${describeAffected(unclear, part)} different from the baseline.`
    const verdict = isOnce
      ? failed(sentence)
      : inconclusive(`${sentence} Duplicates would explain that, but could also hide a loss.`)
    return { ...verdict, awaited: unclear.length }
  }
  // An application may write one extra entry for each poison record that it skips. A disruption without a planned fault is such a record.
  const poisonCount = evidence.disruptions.filter(it => it.planned === undefined).length
  if (!isOnce || unexpected.length <= poisonCount) return undefined
  const sentence = `The baseline lacks ${formatEntryCount(unexpected.length, part)} in ${part.name}.`
  return { ...failed(sentence), awaited: unexpected.length }
}

/** An entry that was repeated several times counts once. */
function keepDistinct(entries: Entries, fields: readonly string[]): Entries {
  const byContent = new Map(entries.map(entry => [fields.map(field => entry.fields.get(field)).join(), entry]))
  return [...byContent.values()]
}

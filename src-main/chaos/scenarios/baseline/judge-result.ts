// Judges a run with faults by how its result differs from the baseline.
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
  const objections = comparisons.flatMap(it => judgePart(it, expectation, evidence) ?? [])
  const worst = objections.find(it => it.state === 'missed') ?? objections[0]
  if (worst !== undefined) return { ...worst, awaited: objections.reduce((sum, it) => sum + (it.awaited ?? 0), 0) }

  if (findFullyFetchedMs(expectation.input, evidence) > nowMs)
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
 * Returns undefined if the part is as expected. Events with a growing number look like the updates of a total, so the verdict on such
 * records must hold for both interpretations.
 */
function judgePart(
  comparison: Comparison,
  expectation: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { part, difference } = comparison
  const verdict = judgeDifference(comparison, expectation, evidence)
  if (part.events === undefined) return verdict

  const asEvents = compare({ ...part, entries: part.events, isAggregate: false }, evidence)
  const { missing, unexpected } = asEvents.difference
  const hasSameRecords = missing.length === 0 && unexpected.length === 0
  const staleKeys = difference.missing.length + difference.unclear.length
  if (hasSameRecords && staleKeys > 0)
    return dependsOnInterpretation(
      `${part.name} has every record, but an earlier one comes last for ${plural(staleKeys, 'key')}. That is wrong only for totals.`,
      staleKeys,
    )
  if (verdict !== undefined) return verdict
  // A total that adds its inputs in another order has a new value for each one that it lacks.
  const lacking = missing.length - unexpected.length
  if (lacking > 0)
    return dependsOnInterpretation(
      `${part.name} has the last value of each key, but lacks ${plural(lacking, 'earlier record')}. That is a loss unless they are totals.`,
      lacking,
    )
  return hasSameRecords && expectation.isOnce ? judgeDifference(asEvents, expectation, evidence) : undefined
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
  // An application may record each poison record that it sets aside.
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

// Words the failure for missing or duplicated entries, and traces them to input records or produce requests where it can.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { formatFullList } from '../scenario.ts'
import { explainAttempts, explainInputs } from '../verdicts/explain.ts'
import { likelyBugs } from '../verdicts/likely-bugs.ts'
import { describePosition, type Evidence, failed, isOrAre, keepCommitted, type ScenarioVerdict } from '../verdicts/verdict.ts'
import { listLoggedRecords } from '../verdicts/run-evidence.ts'
import { findChangedFields } from './compare-results.ts'
import type { Entries } from './entry-changes.ts'
import type { ExpectedPart } from './expected-result.ts'
import { findFullyCommittedMs } from './input-progress.ts'
import { commandPart, listEntries } from './run-result.ts'

/** Returns a text such as "3 lines", "3 keys" or "3 records". */
export function formatEntryCount(count: number, { name, isAggregate }: ExpectedPart): string {
  if (name === commandPart) return plural(count, 'line')
  return plural(count, isAggregate ? 'key' : 'record')
}

/** Returns the start of a sentence, such as "3 of 400 records in payments are". */
export const describeAffected = ({ length }: Entries, part: ExpectedPart): string =>
  `${formatCount(length)} of ${formatEntryCount(part.entries.length, part)} in ${part.name} ${isOrAre(length)}`

interface WrongEntries {
  readonly problem: 'missing' | 'duplicated'
  readonly part: ExpectedPart
  readonly entries: Entries
}

/** `input` is the topic that the application consumes, if any. */
export function failForEntries(wrong: WrongEntries, input: string | undefined, evidence: Evidence): ScenarioVerdict {
  const { problem, part, entries } = wrong
  const changedFields = findChangedFields(part, entries, listEntries(evidence.result, part.name))
  const sentence = `${describeAffected(entries, part)} ${describeProblem(wrong, changedFields)}`
  // Nothing is delivered again once it has been committed, or once a producer has exited.
  const isFinal = input === undefined ? evidence.isApplicationGone : findFullyCommittedMs(input, evidence) <= evidence.nowMs
  const verdict = {
    ...failed(`${sentence}.`),
    // The result may still be on its way, and an aggregate may be between two updates.
    awaited: entries.length,
    mayBeTimeout: problem === 'missing' && !isFinal,
  }
  if (input === undefined) return { ...verdict, ...explainProducer(wrong, evidence) }

  const isTooHigh = problem === 'duplicated' && changedFields.length > 0
  const hasAbortedInput = listLoggedRecords(evidence.logs, 'aborted', input).length > 0
  if (isTooHigh && !hasAbortedInput) return { ...verdict, explanation: { records: [], ...likelyBugs.countedTwice } }

  const inputs = findLinkedInputs(wrong, input, evidence)
  const committed = keepCommitted(inputs, evidence.history)
  const shown = committed.length > 0 ? committed : inputs
  const [first] = shown
  if (first === undefined) return verdict
  const explanation = explainInputs(problem, shown, evidence, part.name === commandPart ? '' : part.name)
  const hasChangedOutput = problem === 'missing' && first.isIdSeen
  return {
    ...verdict,
    evidence: `${sentence}, first for ${describePosition(first.log, first.record.offset)}.`,
    explanation: hasChangedOutput ? { ...explanation, ...likelyBugs.changedOutput } : explanation,
    mayBeTimeout: verdict.mayBeTimeout && committed.length === 0,
  }
}

function describeProblem({ problem, part }: WrongEntries, changedFields: readonly string[]): string {
  const inFields = changedFields.length === 0 ? '' : ` in ${formatFullList(changedFields)}`
  if (problem === 'duplicated') return changedFields.length === 0 ? 'duplicated' : `too high${inFields}`
  return part.isAggregate ? `missing or too low${inFields}` : `missing or changed${inFields}`
}

/** Returns the input records that the entries came from, each with its outputs. Returns none unless a field links them. */
function findLinkedInputs({ part: { name, link }, entries }: WrongEntries, input: string, evidence: Evidence) {
  if (link === undefined) return []
  const ids = new Set(entries.map(it => it.fields.get(link.output)))
  const outputsById = groupedBy(listEntries(evidence.result, name), it => it.fields.get(link.output))
  return listLoggedRecords(evidence.logs, 'visible', input).flatMap(located => {
    const id = located.record.fields?.get(link.input)
    if (!ids.has(id)) return []
    const outputs = outputsById.get(id) ?? []
    return [{ ...located, outputs: outputs.flatMap(it => it.located ?? []), isIdSeen: outputs.length > 0 }]
  })
}

/** A producer has no input to trace, but the brokers may have seen its attempts to send the same records. */
function explainProducer({ problem, entries }: WrongEntries, evidence: Evidence): Pick<ScenarioVerdict, 'explanation'> {
  const lastAttempts = new Map(evidence.history.produced.map(it => [it.checksum, it]))
  const attempts = entries.flatMap(it => lastAttempts.get(it.located?.record.checksum ?? -1) ?? [])
  const [firstAttempt] = attempts
  if (firstAttempt === undefined) {
    const wasRestarted = evidence.disruptions.some(it => it.planned?.application !== undefined)
    return problem === 'missing' && wasRestarted ? { explanation: { records: [], ...likelyBugs.exitWithoutFlush } } : {}
  }
  if (problem === 'duplicated') return { explanation: explainAttempts(problem, attempts, evidence) }
  const wasAcknowledged = firstAttempt.code === 0
  return { explanation: explainAttempts(wasAcknowledged ? 'lost' : 'dropped', attempts, evidence) }
}

// A scenario runs the user's application with faults, and compares its result with that of fault-free runs. This file builds the failed
// verdict for missing or duplicated entries, and traces them to input records or produce requests where it can.
// A *part* of a result is one output topic, or the output of the user's --result command, and its *entries* are the records or lines.
// In an *aggregate* part, such as a running total, only the last entry of each key counts.
// Example: "3 of 400 records in payments are missing or changed, first for orders-0 at offset 17."
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { formatFullList } from '../scenario.ts'
import { explainAttempts, explainInputs } from '../verdicts/explain.ts'
import { likelyBugs } from '../verdicts/likely-bugs.ts'
import {
  describePosition,
  type Evidence,
  failed,
  isOrAre,
  keepCommitted,
  type ScenarioVerdict,
  provisional,
} from '../verdicts/verdict.ts'
import { listLoggedRecords, hasSucceeded } from '../verdicts/run-evidence.ts'
import { findChangedFields } from './compare-results.ts'
import type { Entries } from './entry-changes.ts'
import type { ExpectedPart } from './expected-result.ts'
import { measureTimeSinceAllCommitted } from './input-progress.ts'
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

/**
 * `evidence` is what was recorded about the run: its result, the topics' logs and the requests. `inputTopic` is undefined for an
 * application that only produces.
 */
export function failForEntries(wrongEntries: WrongEntries, inputTopic: string | undefined, evidence: Evidence): ScenarioVerdict {
  const { problem, part, entries } = wrongEntries
  const changedFields = findChangedFields(part, entries, listEntries(evidence.result, part.name))
  const sentence = `${describeAffected(entries, part)} ${describeProblem(wrongEntries, changedFields)}`
  const verdict = {
    // The failure is not final yet: missing entries may still arrive, and an aggregate may be between two updates.
    ...provisional(failed(`${sentence}.`), entries.length),
    // A correct application that is merely slow could have this failure too.
    mayBeTimeout: problem === 'missing' && !hasFinishedWork(inputTopic, evidence),
  }
  if (inputTopic === undefined) return { ...verdict, ...explainProducer(wrongEntries, evidence) }

  // Numbers that are too high mean that input was counted twice, unless aborted records may have been counted instead.
  const isTooHigh = problem === 'duplicated' && changedFields.length > 0
  const hasAbortedInput = listLoggedRecords(evidence.logs, 'aborted', inputTopic).length > 0
  if (isTooHigh && !hasAbortedInput) return { ...verdict, explanation: { records: [], ...likelyBugs.countedTwice } }

  const trace = traceToInputs(wrongEntries, inputTopic, evidence)
  if (trace === undefined) return verdict
  return {
    ...verdict,
    // A verdict's `evidence` is its sentence for the user.
    evidence: `${sentence}, first for ${trace.firstPosition}.`,
    explanation: trace.explanation,
    mayBeTimeout: verdict.mayBeTimeout && !trace.hasCommittedInput,
  }
}

/** Whether no more output can be expected: all input offsets have been committed, or an application without input has exited. */
const hasFinishedWork = (inputTopic: string | undefined, evidence: Evidence): boolean =>
  inputTopic === undefined ? evidence.isApplicationGone : measureTimeSinceAllCommitted(inputTopic, evidence) !== undefined

/** Explains what happened to the input records of the entries. Undefined if those records are unknown. */
function traceToInputs(wrongEntries: WrongEntries, inputTopic: string, evidence: Evidence) {
  const { problem, part } = wrongEntries
  const linkedInputs = findLinkedInputs(wrongEntries, inputTopic, evidence)
  // Prefer inputs whose offsets were committed: they are not delivered again, so a missing output is a proven loss.
  const committedInputs = keepCommitted(linkedInputs, evidence.history)
  const hasCommittedInput = committedInputs.length > 0
  const inputsToExplain = hasCommittedInput ? committedInputs : linkedInputs
  const [firstInput] = inputsToExplain
  if (firstInput === undefined) return undefined
  // The lines of the --result command are in no topic, so there are no produce requests to show for them.
  const outputTopic = part.name === commandPart ? '' : part.name
  const explanation = explainInputs(problem, inputsToExplain, evidence, outputTopic)
  // If an output with the input's id exists, the entry is not missing but has other values.
  const hasChangedOutput = problem === 'missing' && firstInput.hasOutputWithSameId
  return {
    firstPosition: describePosition(firstInput.log, firstInput.record.offset),
    explanation: hasChangedOutput ? { ...explanation, ...likelyBugs.changedOutput } : explanation,
    hasCommittedInput,
  }
}

function describeProblem({ problem, part }: WrongEntries, changedFields: readonly string[]): string {
  const inFields = changedFields.length === 0 ? '' : ` in ${formatFullList(changedFields)}`
  if (problem === 'duplicated') return changedFields.length === 0 ? 'duplicated' : `too high${inFields}`
  return part.isAggregate ? `missing or too low${inFields}` : `missing or changed${inFields}`
}

/**
 * Returns the input records that the entries came from, each with its outputs. That needs a `link`: an id field of the input
 * (`link.input`) whose value reappears in a field of the output (`link.output`).
 */
function findLinkedInputs({ part: { name, link }, entries }: WrongEntries, inputTopic: string, evidence: Evidence) {
  if (link === undefined) return []
  const ids = new Set(entries.map(it => it.fields.get(link.output)))
  const outputsById = groupedBy(listEntries(evidence.result, name), it => it.fields.get(link.output))
  return listLoggedRecords(evidence.logs, 'visible', inputTopic).flatMap(inputRecord => {
    const id = inputRecord.record.fields?.get(link.input)
    if (!ids.has(id)) return []
    const outputs = outputsById.get(id) ?? []
    // `located` is an entry's record with its partition log. Lines of the --result command have none.
    const outputRecords = outputs.flatMap(it => it.located ?? [])
    return [{ ...inputRecord, outputs: outputRecords, hasOutputWithSameId: outputs.length > 0 }]
  })
}

/** A producer has no input to trace, but the brokers may have seen its attempts to send the same records. */
function explainProducer({ problem, entries }: WrongEntries, evidence: Evidence): Pick<ScenarioVerdict, 'explanation'> {
  // Records and produce attempts are matched by the checksum of their content.
  const lastAttempts = new Map(evidence.history.produced.map(it => [it.checksum, it]))
  const attempts = entries.flatMap(({ located }) => (located && lastAttempts.get(located.record.checksum)) ?? [])
  const [firstAttempt] = attempts
  if (firstAttempt === undefined) {
    // No attempt reached a broker. If the scenario has disrupted the application itself, it probably exited without flushing.
    const wasRestarted = evidence.disruptions.some(it => it.planned?.application !== undefined)
    return problem === 'missing' && wasRestarted ? { explanation: { records: [], ...likelyBugs.exitWithoutFlush } } : {}
  }
  if (problem === 'duplicated') return { explanation: explainAttempts(problem, attempts, evidence) }
  const wasAcknowledged = hasSucceeded(firstAttempt)
  return { explanation: explainAttempts(wasAcknowledged ? 'lost' : 'dropped', attempts, evidence) }
}

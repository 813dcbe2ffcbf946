// A scenario runs the user's application with faults, and compares its result with that of fault-free runs. This file builds the failed
// verdict for missing or duplicated entries, and traces them to input records or produce requests where it can.
// A *part* of a result is one output topic, or the output of the user's --result command, and its *entries* are the records or lines.
// In an *aggregate* part, such as a running total, only the last entry of each key counts. An entry whose numbers are too high is also
// classified as `duplicated`, and one with other wrong values as `missing`.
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
import { resultCommandPartName, listEntries } from './run-result.ts'

/** Returns a text such as "3 lines", "3 keys" or "3 records". */
export function formatEntryCount(count: number, { name, isAggregate }: ExpectedPart): string {
  if (name === resultCommandPartName) return plural(count, 'line')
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
 * Returns the failed verdict: a sentence for the user (in its field `evidence`) and, if possible, an `explanation` with the likely bug.
 * `run` is what was recorded about the run: its result, the topics' logs and the clients' requests (`history`). `inputTopic` is undefined
 * for an application that only produces.
 */
export function failForEntries(wrongEntries: WrongEntries, inputTopic: string | undefined, run: Evidence): ScenarioVerdict {
  const { problem, part, entries } = wrongEntries
  const changedFields = findChangedFields(part, entries, listEntries(run.result, part.name))
  const sentence = `${describeAffected(entries, part)} ${describeProblem(wrongEntries, changedFields)}`
  const pendingEntryCount = entries.length
  const verdict = {
    // The failure is not final yet: missing entries may still arrive, and an aggregate may be between two updates.
    ...provisional(failed(`${sentence}.`), pendingEntryCount),
    // Until it has finished its work, a correct application that is merely slow has missing entries too.
    mayBeTimeout: problem === 'missing' && !hasFinishedWork(inputTopic, run),
  }
  if (inputTopic === undefined) return { ...verdict, ...explainProducer(wrongEntries, run) }

  // Numbers that are too high show that input was counted twice. If the input has aborted records, they show nothing, because the
  // application may have counted those instead.
  const isTooHigh = problem === 'duplicated' && changedFields.length > 0
  const hasAbortedInput = listLoggedRecords(run.logs, 'aborted', inputTopic).length > 0
  if (isTooHigh && !hasAbortedInput) return { ...verdict, explanation: { records: [], ...likelyBugs.countedTwice } }

  const trace = traceToInputs(wrongEntries, inputTopic, run)
  if (trace === undefined) return verdict
  return {
    ...verdict,
    evidence: `${sentence}, first for ${trace.firstPosition}.`,
    explanation: trace.explanation,
    // A committed input is not delivered again, so waiting longer would not bring its output.
    mayBeTimeout: verdict.mayBeTimeout && !trace.hasCommittedInput,
  }
}

/** Whether no more output can be expected: all input offsets have been committed, or an application without input has exited. */
const hasFinishedWork = (inputTopic: string | undefined, run: Evidence): boolean =>
  inputTopic === undefined ? run.isApplicationGone : measureTimeSinceAllCommitted(inputTopic, run) !== undefined

/** Explains what happened to the input records of the entries. Undefined if those records are unknown. */
function traceToInputs(wrongEntries: WrongEntries, inputTopic: string, run: Evidence) {
  const { problem, part } = wrongEntries
  const linkedInputs = findLinkedInputs(wrongEntries, inputTopic, run)
  // Prefer inputs whose offsets were committed: they are not delivered again, so a missing output is a proven loss.
  const committedInputs = keepCommitted(linkedInputs, run.history)
  const hasCommittedInput = committedInputs.length > 0
  const inputsToExplain = hasCommittedInput ? committedInputs : linkedInputs
  const [firstInput] = inputsToExplain
  if (firstInput === undefined) return undefined
  // The lines of the --result command are in no topic, so there are no produce requests to show for them.
  const outputTopic = part.name === resultCommandPartName ? '' : part.name
  const explanation = explainInputs(problem, inputsToExplain, run, outputTopic)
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
function findLinkedInputs({ part: { name, link }, entries }: WrongEntries, inputTopic: string, run: Evidence) {
  if (link === undefined) return []
  const ids = new Set(entries.map(it => it.fields.get(link.output)))
  const outputsById = groupedBy(listEntries(run.result, name), it => it.fields.get(link.output))
  return listLoggedRecords(run.logs, 'visible', inputTopic).flatMap(inputRecord => {
    const id = inputRecord.record.fields?.get(link.input)
    if (!ids.has(id)) return []
    const outputs = outputsById.get(id) ?? []
    // `located` is an entry's record with its partition log. Lines of the --result command have none.
    const outputRecords = outputs.flatMap(it => it.located ?? [])
    return [{ ...inputRecord, outputs: outputRecords, hasOutputWithSameId: outputs.length > 0 }]
  })
}

/** A producer has no input to trace, but the brokers may have seen its attempts to send the same records. */
function explainProducer({ problem, entries }: WrongEntries, run: Evidence): Pick<ScenarioVerdict, 'explanation'> {
  // Records and produce attempts are matched by the checksum of their content.
  const lastAttempts = new Map(run.history.produced.map(it => [it.checksum, it]))
  const checksums = entries.flatMap(({ located }) => located?.record.checksum ?? [])
  const attempts = checksums.flatMap(checksum => lastAttempts.get(checksum) ?? [])
  const [firstAttempt] = attempts
  if (firstAttempt === undefined) {
    // No attempt reached a broker. If a fault has hit the application itself, the application probably exited without flushing.
    const wasApplicationDisrupted = run.disruptions.some(it => it.planned?.application !== undefined)
    return problem === 'missing' && wasApplicationDisrupted
      ? { explanation: { records: [], ...likelyBugs.exitWithoutFlush } }
      : {}
  }
  if (problem === 'duplicated') return { explanation: explainAttempts(problem, attempts, run) }
  // A missing record was `lost` by the brokers if they had acknowledged it. Otherwise the application has `dropped` it.
  const wasAcknowledged = hasSucceeded(firstAttempt)
  return { explanation: explainAttempts(wasAcknowledged ? 'lost' : 'dropped', attempts, run) }
}

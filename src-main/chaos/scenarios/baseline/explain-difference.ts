// Words the failure for missing or duplicated entries, and traces them to input records or produce requests where it can.
// A *part* of a result is one output topic, or the output of the user's --result command, and its *entries* are the records or lines.
// Example: "3 of 400 records in payments are missing or changed, first for orders-0 at offset 17."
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

const noErrorCode = 0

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
export function failForEntries(wrongEntries: WrongEntries, input: string | undefined, evidence: Evidence): ScenarioVerdict {
  const { problem, part, entries } = wrongEntries
  const changedFields = findChangedFields(part, entries, listEntries(evidence.result, part.name))
  const sentence = `${describeAffected(entries, part)} ${describeProblem(wrongEntries, changedFields)}`
  // Nothing is delivered again once it has been committed, or once a producer has exited.
  const isFinal = input === undefined ? evidence.isApplicationGone : findFullyCommittedMs(input, evidence) <= evidence.nowMs
  const verdict = {
    ...failed(`${sentence}.`),
    // `awaited` keeps the verdict open for now: the result may still be on its way, and an aggregate may be between two updates.
    awaited: entries.length,
    // A correct application that is merely slow could have this failure too.
    mayBeTimeout: problem === 'missing' && !isFinal,
  }
  if (input === undefined) return { ...verdict, ...explainProducer(wrongEntries, evidence) }

  const isTooHigh = problem === 'duplicated' && changedFields.length > 0
  const hasAbortedInput = listLoggedRecords(evidence.logs, 'aborted', input).length > 0
  if (isTooHigh && !hasAbortedInput) return { ...verdict, explanation: { records: [], ...likelyBugs.countedTwice } }

  const linkedInputs = findLinkedInputs(wrongEntries, input, evidence)
  const committedInputs = keepCommitted(linkedInputs, evidence.history)
  const inputsToExplain = committedInputs.length > 0 ? committedInputs : linkedInputs
  const [firstInput] = inputsToExplain
  if (firstInput === undefined) return verdict
  const outputTopic = part.name === commandPart ? '' : part.name
  const explanation = explainInputs(problem, inputsToExplain, evidence, outputTopic)
  // If an output with the input's id exists, the entry is not missing but has other values.
  const hasChangedOutput = problem === 'missing' && firstInput.isIdSeen
  return {
    ...verdict,
    evidence: `${sentence}, first for ${describePosition(firstInput.log, firstInput.record.offset)}.`,
    explanation: hasChangedOutput ? { ...explanation, ...likelyBugs.changedOutput } : explanation,
    mayBeTimeout: verdict.mayBeTimeout && committedInputs.length === 0,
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
  return listLoggedRecords(evidence.logs, 'visible', input).flatMap(inputRecord => {
    const id = inputRecord.record.fields?.get(link.input)
    if (!ids.has(id)) return []
    const outputs = outputsById.get(id) ?? []
    return [{ ...inputRecord, outputs: outputs.flatMap(it => it.located ?? []), isIdSeen: outputs.length > 0 }]
  })
}

/** A producer has no input to trace, but the brokers may have seen its attempts to send the same records. */
function explainProducer({ problem, entries }: WrongEntries, evidence: Evidence): Pick<ScenarioVerdict, 'explanation'> {
  // Records and produce attempts are matched by the checksum of their content.
  const lastAttempts = new Map(evidence.history.produced.map(it => [it.checksum, it]))
  const attempts = entries.flatMap(it => lastAttempts.get(it.located?.record.checksum ?? -1) ?? [])
  const [firstAttempt] = attempts
  if (firstAttempt === undefined) {
    const wasRestarted = evidence.disruptions.some(it => it.planned?.application !== undefined)
    return problem === 'missing' && wasRestarted ? { explanation: { records: [], ...likelyBugs.exitWithoutFlush } } : {}
  }
  if (problem === 'duplicated') return { explanation: explainAttempts(problem, attempts, evidence) }
  const wasAcknowledged = firstAttempt.code === noErrorCode
  return { explanation: explainAttempts(wasAcknowledged ? 'lost' : 'dropped', attempts, evidence) }
}

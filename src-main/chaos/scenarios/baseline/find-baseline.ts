// A chaos scenario compares an application's result under faults with its "baseline", the correct result. This file derives the baseline
// from one or two runs without faults. One run is enough for an application that produces one output record for each input record, or that
// produces endlessly. For any other, the baseline is what two runs agree on.
// - A result consists of "parts": each output topic, and the output of the user's --result command, which may print a database table.
// - The "traits" are the rest of a baseline, such as the application's `input` topic and its main `output` topic.
import { plural } from '../../../shared/text/numbers.ts'
import type { Scenario } from '../scenario.ts'
import { listLoggedRecords } from '../verdicts/run-evidence.ts'
import { type ExpectedPart, expectPart } from './expected-result.ts'
import { resultCommandPartName, listEntries } from './run-result.ts'
import type { BaselineRun, ScenarioBaseline } from './baseline.ts'
import { type Observation, observeRun } from './observe-run.ts'

/** Returns the baseline, or a sentence that says why there is none. Returns undefined if it takes a second run to tell. */
export function findBaselineInOneRun(scenario: Scenario, run: BaselineRun): ScenarioBaseline | string | undefined {
  const observation = observeRun(scenario, run)
  return describeStaleLines(observation, run) ?? concludeFromFirstRun(observation, run)
}

/** Returns the baseline, or a sentence that says why there is none. */
export function findBaseline(scenario: Scenario, firstRun: BaselineRun, secondRun: BaselineRun): ScenarioBaseline | string {
  const observation = observeRun(scenario, firstRun)
  const earlyConclusion = describeStaleLines(observation, firstRun, secondRun) ?? concludeFromFirstRun(observation, firstRun)
  if (earlyConclusion !== undefined) return earlyConclusion
  if (observeRun(scenario, secondRun).isEndlessProducer)
    return 'The application finished producing in one run without faults, but not in the other.'
  const { traits, seemsOneToOne } = observation
  const mainPart = findMainPart(observation, firstRun)
  // An empty second result means that the application deduplicates: it has skipped the input that it knew from the first run.
  if (seemsOneToOne && isPartEmpty(secondRun, mainPart)) {
    const note = `Only ${mainPart} was compared, because the application skips input that it has seen. Clear its state with --reset.`
    return { ...traits, result: 'one-to-one', notes: [note] }
  }
  return combineRuns(firstRun, secondRun, traits, mainPart)
}

/** Handles the cases in which a second run would add nothing. Returns undefined in all others. */
function concludeFromFirstRun(observation: Observation, run: BaselineRun): ScenarioBaseline | string | undefined {
  const { traits, isCertainlyOneToOne, isEndlessProducer } = observation
  if (isCertainlyOneToOne) return { ...traits, result: 'one-to-one' }
  if (isEndlessProducer) return findEndlessBaseline(traits, usesResultCommand(run))
  return isPartEmpty(run, findMainPart(observation, run)) ? describeEmptyResult(usesResultCommand(run)) : undefined
}

/** `lines` is what the --result command printed `before` and `after` the input. It is undefined without such a command. */
const usesResultCommand = ({ lines }: BaselineRun): boolean => lines !== undefined

/** Returns the name of the main part: the result command's output, or else the main output topic. Empty if there is neither. */
const findMainPart = ({ traits }: Observation, run: BaselineRun): string =>
  usesResultCommand(run) ? resultCommandPartName : (traits.output ?? '')

const isPartEmpty = ({ evidence }: BaselineRun, partName: string): boolean => listEntries(evidence.result, partName).length === 0

function findEndlessBaseline(traits: Observation['traits'], hasResultCommand: boolean): ScenarioBaseline | string {
  if (hasResultCommand) return 'The application keeps producing, so --result has nothing final to compare.'
  const note = 'The application keeps producing, so only the records that reached a broker are checked.'
  return { ...traits, result: 'endless-producer', notes: [note] }
}

const describeEmptyResult = (hasResultCommand: boolean): string =>
  hasResultCommand
    ? '--result printed nothing after a run without faults. If the application expects other input, supply it with --records.'
    : 'The application produced no output in a run without faults. If it writes to a database, print its rows with --result. If it expects other input, use --records.'

/** Expects what both runs agree on. A part on which they disagree is left out. If that is `mainPart`, there is no baseline. */
function combineRuns(
  firstRun: BaselineRun,
  secondRun: BaselineRun,
  traits: Observation['traits'],
  mainPart: string,
): ScenarioBaseline | string {
  // The decoded fields of each committed input record.
  const inputFields = listLoggedRecords(firstRun.evidence.logs, 'visible', traits.input ?? '').map(
    it => it.record.fields ?? new Map(),
  )
  const parts: ExpectedPart[] = []
  const notes: string[] = []
  for (const partName of new Set([...listPartNames(firstRun), ...listPartNames(secondRun)])) {
    const partOrReason = expectPart(
      partName,
      listEntries(firstRun.evidence.result, partName),
      listEntries(secondRun.evidence.result, partName),
      inputFields,
    )
    const doRunsAgree = typeof partOrReason !== 'string'
    if (doRunsAgree) parts.push(partOrReason)
    else if (partName === mainPart) return `${partOrReason}${describePartitionChange(firstRun, secondRun, traits.input)}`
    else notes.push(`${partName} was not compared. ${partOrReason}`)
  }
  return {
    ...traits,
    // An output is traceable if it repeats the id of one input record, which an aggregate does not.
    areOutputsTraceable: traits.areOutputsTraceable && parts.some(it => it.name === mainPart && !it.isAggregate),
    // How many lines --result prints before any input. In one run it may have failed for lack of a table, so the higher count is used.
    linesBefore: Math.max(traits.linesBefore, secondRun.lines?.before.length ?? 0),
    result: parts,
    notes,
  }
}

const listPartNames = ({ evidence }: BaselineRun): Iterable<string> => evidence.result?.parts.keys() ?? []

/** The second run may have had another partition count on purpose. Returns a sentence about that to append, or an empty string. */
function describePartitionChange(firstRun: BaselineRun, secondRun: BaselineRun, input: string | undefined): string {
  const countPartitions = ({ evidence }: BaselineRun) => evidence.logs.filter(it => it.topic === input).length
  if (countPartitions(firstRun) === countPartitions(secondRun)) return ''
  return ' The second run had another number of input partitions, on which the result must not depend.'
}

/**
 * Returns an error text if the --result command already printed lines of the first run's result before the latest run had any input. Such
 * rows have survived the user's --reset command. They would still be there if a run with faults lost them. A header line is allowed.
 */
function describeStaleLines({ traits }: Observation, firstRun: BaselineRun, latestRun = firstRun): string | undefined {
  // An application that only produces needs no input, so it may already have stored its rows.
  if (traits.input === undefined) return undefined
  const result = firstRun.lines?.after ?? []
  const resultLines = new Set(result)
  const staleCount = (latestRun.lines?.before ?? []).filter(line => resultLines.has(line)).length
  const isOnlyHeader = staleCount === 1 && result.length > 1
  if (staleCount === 0 || isOnlyHeader) return undefined
  return `--result printed ${plural(staleCount, 'line')} of the result before the application had any input. --reset must remove what an earlier run has stored.`
}

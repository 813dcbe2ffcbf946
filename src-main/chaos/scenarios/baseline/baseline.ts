// A baseline is what one or two runs without faults show about an application: what it consumes and produces, and its correct result.
// Each output topic, or the output of the user's --result command, is one part of that result.
// Example: a filter turns 400 orders into the same 120 alerts in both runs. A run with faults is then expected to produce those 120 alerts.
import { plural } from '../../../shared/text/numbers.ts'
import type { Scenario, SteadyFeed } from '../scenario.ts'
import { isOnlyProducing } from './judge-baseline.ts'
import { type RunEvidence, listLoggedRecords, isFromApplication, isTransactional } from '../verdicts/run-evidence.ts'
import { linkRecords } from '../verdicts/link-records.ts'
import type { Evidence } from '../verdicts/verdict.ts'
import { type ExpectedPart, expectPart } from './expected-result.ts'
import { commandPart, isStreamsTopic, listEntries } from './run-result.ts'

/** The number of records in the fixed input. */
export const inputSize = 400

const fastFeedMs = 500
const slowFeedMs = 3_000

/** What fault-free runs have shown about an application. */
export interface ScenarioBaseline {
  /** Undefined for an application that only produces. */
  readonly input: string | undefined
  /** The output topic at which faults are aimed. */
  readonly output: string | undefined
  /** The number of distinct keys in the input. Undefined if each record has its own. */
  readonly keys: number | undefined
  readonly group: 'consumer' | 'share' | undefined
  readonly commits: boolean
  readonly usesTransactions: boolean
  /** Whether every record of `output` repeats the unique id of an input record. */
  readonly areOutputsTraceable: boolean
  /** How long the result kept changing after the input had ended. */
  readonly settleMs: number
  /** A copier has one output for each input, so it needs no fixed input. An endless producer has no final result. */
  readonly result: 'copier' | 'endless' | readonly ExpectedPart[]
  /** How many lines the result command prints before there is any input. */
  readonly linesBefore: number
  readonly notes: readonly string[]
}

/** A finished fault-free run. */
export interface BaselineRun {
  readonly evidence: Evidence
  /** What the result command printed before and after the input. */
  readonly lines: { readonly before: readonly string[]; readonly after: readonly string[] } | undefined
}

/** Returns the scenario's sources of regular input, without poison records and aborted transactions. */
export const findSteadyFeeds = ({ feeds }: Scenario): SteadyFeed[] =>
  feeds.filter((it): it is SteadyFeed => 'rate' in it && !it.isAborted)

/**
 * Returns the scenario for the first or second run without faults. The first run gets its input almost at once, and the second one more
 * slowly. With `variesPartitions`, the second run's input topic also has another partition count, and therefore other offsets. Output fields
 * that depend on batches or offsets thus differ between the two runs, and are later ignored.
 */
export function planBaseline(
  scenario: Scenario,
  round: 1 | 2,
  topics: readonly string[] | undefined,
  variesPartitions: boolean,
): Scenario {
  const [feed] = findSteadyFeeds(scenario)
  const lengthMs = round === 1 ? fastFeedMs : slowFeedMs
  const variedTopic = round === 2 && variesPartitions ? feed?.topic : undefined
  const varyPartitions = (partitions: number): number => (partitions === 1 ? 3 : 1)
  return {
    ...scenario,
    title: `Baseline ${round}, without faults`,
    about: 'The application gets a fixed input without faults. Its result is what the scenarios expect.',
    correct: '',
    restarts: false,
    topics: scenario.topics.map(it => (it.name === variedTopic ? { ...it, partitions: varyPartitions(it.partitions) } : it)),
    feeds: feed === undefined ? [] : [{ ...feed, atMs: 0, forMs: lengthMs, backlog: undefined }],
    faults: [],
    expectations: [{ kind: 'baseline', input: feed?.topic, topics }],
    lengthMs,
    inputSize,
  }
}

/** What one run shows about the application. */
interface Observation {
  readonly traits: Omit<ScenarioBaseline, 'result'>
  /** Whether each input record has exactly one output record. */
  readonly isOneToOne: boolean
  /** Whether the application is certainly one-to-one, and has no other output. */
  readonly isCopier: boolean
  /** Whether the application consumes nothing, and was still producing at the end. */
  readonly isEndless: boolean
}

/** Returns the baseline, or why there is none. Returns undefined if it takes a second run to tell. */
export function findBaseline(scenario: Scenario, firstRun: BaselineRun, secondRun: BaselineRun): ScenarioBaseline | string
export function findBaseline(
  scenario: Scenario,
  firstRun: BaselineRun,
  secondRun?: BaselineRun,
): ScenarioBaseline | string | undefined
export function findBaseline(
  scenario: Scenario,
  firstRun: BaselineRun,
  secondRun?: BaselineRun,
): ScenarioBaseline | string | undefined {
  const { traits, isOneToOne, isCopier, isEndless } = observeRun(scenario, firstRun)
  const hasResultCommand = firstRun.lines !== undefined
  // A producer needs no input, so it may already have stored its rows.
  const staleLinesProblem = traits.input === undefined ? undefined : describeStaleLines(firstRun, secondRun ?? firstRun)
  if (staleLinesProblem !== undefined) return staleLinesProblem
  if (isCopier) return { ...traits, result: 'copier' }
  if (isEndless) return findEndlessBaseline(traits, hasResultCommand)

  const mainPart = hasResultCommand ? commandPart : (traits.output ?? '')
  if (isPartEmpty(firstRun, mainPart)) return describeEmptyResult(hasResultCommand)
  if (secondRun === undefined) return undefined
  if (observeRun(scenario, secondRun).isEndless)
    return 'The application finished producing in one run without faults, but not in the other.'
  // An empty second result means that the application has recognized the input of the first run.
  if (isOneToOne && isPartEmpty(secondRun, mainPart)) {
    const note = `Only ${mainPart} was compared, because the application skips input that it has seen. Clear its state with --reset.`
    return { ...traits, result: 'copier', notes: [note] }
  }
  return combineRuns(firstRun, secondRun, traits, mainPart)
}

const isPartEmpty = ({ evidence }: BaselineRun, partName: string): boolean => listEntries(evidence.result, partName).length === 0

function findEndlessBaseline(traits: Observation['traits'], hasResultCommand: boolean): ScenarioBaseline | string {
  if (hasResultCommand) return 'The application keeps producing, so --result has nothing final to compare.'
  const note = 'The application keeps producing, so only the records that reached a broker are checked.'
  return { ...traits, result: 'endless', notes: [note] }
}

const describeEmptyResult = (hasResultCommand: boolean): string =>
  hasResultCommand
    ? '--result printed nothing after a run without faults. If the application expects other input, supply it with --records.'
    : 'The application produced no output in a run without faults. If it writes to a database, print its rows with --result. If it expects other input, use --records.'

/** Expects what both runs agree on. A part on which they disagree is left out, unless it is `mainPart`, which the faults are aimed at. */
function combineRuns(
  firstRun: BaselineRun,
  secondRun: BaselineRun,
  traits: Observation['traits'],
  mainPart: string,
): ScenarioBaseline | string {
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
    if (typeof partOrReason !== 'string') parts.push(partOrReason)
    else if (partName === mainPart) return `${partOrReason}${describePartitionChange(firstRun, secondRun, traits.input)}`
    else notes.push(`${partName} was not compared. ${partOrReason}`)
  }
  return {
    ...traits,
    areOutputsTraceable: traits.areOutputsTraceable && parts.some(it => it.name === mainPart && !it.isAggregate),
    // The result command may have failed in one of the runs, before the application had created its tables.
    linesBefore: Math.max(traits.linesBefore, secondRun.lines?.before.length ?? 0),
    result: parts,
    notes,
  }
}

const listPartNames = ({ evidence }: BaselineRun): Iterable<string> => evidence.result?.parts.keys() ?? []

function describePartitionChange(firstRun: BaselineRun, secondRun: BaselineRun, input: string | undefined): string {
  const countPartitions = ({ evidence }: BaselineRun) => evidence.logs.filter(it => it.topic === input).length
  if (countPartitions(firstRun) === countPartitions(secondRun)) return ''
  return ' The second run had another number of input partitions, on which the result must not depend.'
}

/**
 * Returns an error text if the --result command printed result lines before the application had any input. Rows that survive the --reset
 * command would hide their loss in a later run. A single header line is allowed.
 */
function describeStaleLines(firstRun: BaselineRun, latestRun: BaselineRun): string | undefined {
  const result = firstRun.lines?.after ?? []
  const resultLines = new Set(result)
  const staleCount = (latestRun.lines?.before ?? []).filter(line => resultLines.has(line)).length
  const isOnlyHeader = staleCount === 1 && result.length > 1
  if (staleCount === 0 || isOnlyHeader) return undefined
  return `--result printed ${plural(staleCount, 'line')} of the result before the application had any input. --reset must remove what an earlier run has stored.`
}

/** A producer whose output has changed this recently is taken to be still producing. */
const stillProducingMs = 5_000

function observeRun(scenario: Scenario, { evidence, lines }: BaselineRun): Observation {
  const { history, result, endMs, nowMs, isApplicationGone } = evidence
  const [feed] = findSteadyFeeds(scenario)
  const input = isOnlyProducing(history) ? undefined : feed?.topic
  const output = findOutputTopic(evidence, scenario)
  const { areOutputsTraceable, hasOneOutputPerInput, isIdReliable } = traceOutputs(input, output, scenario, evidence)
  // With a --result command, the output topic is not the result.
  const isOneToOne = hasOneOutputPerInput && lines === undefined
  const lastChangeAtMs = result?.changedMs ?? endMs
  return {
    isOneToOne,
    isCopier: isOneToOne && isIdReliable && result?.parts.size === 1,
    isEndless: input === undefined && !isApplicationGone && nowMs - lastChangeAtMs < stillProducingMs,
    traits: {
      input,
      output,
      keys: feed?.keys,
      group: findGroupType(history),
      commits: history.commits.length > 0,
      usesTransactions: history.produced.some(it => isFromApplication(it) && isTransactional(it)),
      areOutputsTraceable,
      settleMs: lastChangeAtMs - endMs,
      linesBefore: lines?.before.length ?? 0,
      notes: [],
    },
  }
}

/** Tries to match each record of the output topic with an input record, by an id that both have. */
function traceOutputs(input: string | undefined, output: string | undefined, { link }: Scenario, { logs, history }: Evidence) {
  const sources = { from: input ?? '', to: output ?? '', link, inputLogs: logs, outputLogs: logs, history }
  const { inputs, outputCount, areIdsUnique, field: idField } = linkRecords({ ...sources, isPoison: () => false })
  const tracedCount = inputs.reduce((sum, it) => sum + it.outputs.length, 0)
  const areOutputsTraceable = areIdsUnique && outputCount > 0 && tracedCount === outputCount
  return {
    areOutputsTraceable,
    hasOneOutputPerInput: areOutputsTraceable && inputs.every(it => it.outputs.length === 1),
    // If keys repeat and the id field was only guessed, one output for each input may also be a running total.
    isIdReliable: link !== undefined || idField === 'key',
  }
}

function findGroupType({ fetched, assignments }: RunEvidence): ScenarioBaseline['group'] {
  // Only the fetch requests of a share group name the group. For all others, `group` is 0.
  if (fetched.some(it => it.group !== 0)) return 'share'
  return assignments.length > 0 ? 'consumer' : undefined
}

/** Prefers an output topic that the scenario names, and otherwise the one with the most records. */
function findOutputTopic({ logs }: Evidence, scenario: Scenario): string | undefined {
  const isOutput = (topic: string) => !scenario.feeds.some(it => it.topic === topic) && !isStreamsTopic(topic)
  const countRecords = (topic: string) => listLoggedRecords(logs, 'visible', topic).length
  const topics = [...new Set(logs.map(it => it.topic))]
  const outputTopics = topics
    .filter(it => isOutput(it) && countRecords(it) > 0)
    .toSorted((a, b) => countRecords(b) - countRecords(a))
  return outputTopics.find(topic => scenario.topics.some(it => it.name === topic)) ?? outputTopics[0]
}

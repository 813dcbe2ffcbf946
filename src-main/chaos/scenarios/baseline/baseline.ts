// A baseline is what one or two runs without faults show about an application: what it consumes and produces, and its correct result.
import { plural } from '../../../shared/text/numbers.ts'
import type { Scenario, SteadyFeed } from '../scenario.ts'
import { isOnlyProducing } from './judge-baseline.ts'
import { type RunEvidence, listLoggedRecords } from '../verdicts/run-evidence.ts'
import { linkRecords } from '../verdicts/link-records.ts'
import type { Evidence } from '../verdicts/verdict.ts'
import { type ExpectedPart, expectPart } from './expected-result.ts'
import { commandPart, isStreamsTopic, listEntries } from './run-result.ts'

/** The number of records in the fixed input. */
export const inputSize = 400

/** What fault-free runs have shown about an application. */
export interface ScenarioBaseline {
  /** Undefined for an application that only produces. */
  readonly input: string | undefined
  /** The output topic at which faults are aimed. */
  readonly output: string | undefined
  /** The `keys` of the feed. */
  readonly keys: number | undefined
  readonly group: 'consumer' | 'share' | undefined
  readonly commits: boolean
  readonly usesTransactions: boolean
  /** Whether every record of `output` can be linked to an input record. */
  readonly isLinked: boolean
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

export const findSteadyFeeds = ({ feeds }: Scenario): SteadyFeed[] =>
  feeds.filter((it): it is SteadyFeed => 'rate' in it && !it.isAborted)

/**
 * The first run gets its input almost at once, and the second one more slowly. With `variesPartitions`, the second one also has other
 * offsets, as the built-in scenarios do. Whatever depends on batches or offsets thus differs between the two.
 */
export function planBaseline(
  scenario: Scenario,
  round: 1 | 2,
  topics: readonly string[] | undefined,
  variesPartitions: boolean,
): Scenario {
  const [feed] = findSteadyFeeds(scenario)
  const lengthMs = round === 1 ? 500 : 3_000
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
  readonly isCopier: boolean
  readonly isEndless: boolean
}

/** Returns the baseline, or why there is none. Returns undefined if it takes a second run to tell. */
export function findBaseline(
  scenario: Scenario,
  first: BaselineRun,
  second?: BaselineRun,
): ScenarioBaseline | string | undefined {
  const { traits, isOneToOne, isCopier, isEndless } = observeRun(scenario, first)
  const hasResultCommand = first.lines !== undefined
  // A producer needs no input, so it may already have stored its rows.
  const staleLines = traits.input === undefined ? undefined : describeStaleLines(first, second ?? first)
  if (staleLines !== undefined) return staleLines
  if (isCopier) return { ...traits, result: 'copier' }
  if (isEndless) {
    if (hasResultCommand) return 'The application keeps producing, so --result has nothing final to compare.'
    const note = 'The application keeps producing, so only the records that reached a broker are checked.'
    return { ...traits, result: 'endless', notes: [note] }
  }

  const mainPart = hasResultCommand ? commandPart : (traits.output ?? '')
  if (listEntries(first.evidence.result, mainPart).length === 0)
    return hasResultCommand
      ? '--result printed nothing after a run without faults. If the application expects other input, supply it with --records.'
      : 'The application produced no output in a run without faults. If it writes to a database, print its rows with --result. If it expects other input, use --records.'

  if (second === undefined) return undefined
  if (observeRun(scenario, second).isEndless)
    return 'The application finished producing in one run without faults, but not in the other.'
  if (isOneToOne && listEntries(second.evidence.result, mainPart).length === 0) {
    const note = `Only ${mainPart} was compared, because the application skips input that it has seen. Clear its state with --reset.`
    return { ...traits, result: 'copier', notes: [note] }
  }
  return combineRuns(first, second, traits, mainPart)
}

/** Expects what both runs agree on. A part on which they disagree is left out, unless it is the main part. */
function combineRuns(
  first: BaselineRun,
  second: BaselineRun,
  traits: Observation['traits'],
  mainPart: string,
): ScenarioBaseline | string {
  const inputs = listLoggedRecords(first.evidence.logs, 'visible', traits.input ?? '').map(it => it.record.fields ?? new Map())
  const parts: ExpectedPart[] = []
  const notes: string[] = []
  for (const name of new Set([...listPartNames(first), ...listPartNames(second)])) {
    const partOrReason = expectPart(
      name,
      listEntries(first.evidence.result, name),
      listEntries(second.evidence.result, name),
      inputs,
    )
    if (typeof partOrReason !== 'string') parts.push(partOrReason)
    else if (name === mainPart) return `${partOrReason}${describePartitionChange(first, second, traits.input)}`
    else notes.push(`${name} was not compared. ${partOrReason}`)
  }
  return {
    ...traits,
    isLinked: traits.isLinked && parts.some(it => it.name === mainPart && !it.isAggregate),
    // The result command may have failed in one of the runs, before the application had created its tables.
    linesBefore: Math.max(traits.linesBefore, second.lines?.before.length ?? 0),
    result: parts,
    notes,
  }
}

const listPartNames = ({ evidence }: BaselineRun): Iterable<string> => evidence.result?.parts.keys() ?? []

function describePartitionChange(first: BaselineRun, second: BaselineRun, input: string | undefined): string {
  const countPartitions = ({ evidence }: BaselineRun) => evidence.logs.filter(it => it.topic === input).length
  if (countPartitions(first) === countPartitions(second)) return ''
  return ' The second run had another number of input partitions, on which the result must not depend.'
}

/** Rows that outlive the reset would hide their loss in a later run. A header line may stay. */
function describeStaleLines(first: BaselineRun, latest: BaselineRun): string | undefined {
  const result = first.lines?.after ?? []
  const resultLines = new Set(result)
  const staleCount = (latest.lines?.before ?? []).filter(line => resultLines.has(line)).length
  const isOnlyHeader = staleCount === 1 && result.length > 1
  if (staleCount === 0 || isOnlyHeader) return undefined
  return `--result printed ${plural(staleCount, 'line')} of the result before the application had any input. --reset must remove what an earlier run has stored.`
}

/** A producer whose output has changed this recently is taken to be still producing. */
const stillProducingMs = 5_000

function observeRun(scenario: Scenario, { evidence, lines }: BaselineRun): Observation {
  const { history, logs, result, endMs, nowMs, isApplicationGone } = evidence
  const [feed] = findSteadyFeeds(scenario)
  const input = isOnlyProducing(history) ? undefined : feed?.topic
  const output = findOutputTopic(evidence, scenario)
  const sources = { from: input ?? '', to: output ?? '', link: scenario.link, inputLogs: logs, outputLogs: logs, history }
  const { inputs, outputCount, areIdsUnique, field } = linkRecords({ ...sources, isPoison: () => false })
  const linkedCount = inputs.reduce((sum, it) => sum + it.outputs.length, 0)
  const isLinked = areIdsUnique && outputCount > 0 && linkedCount === outputCount
  const isOneToOne = isLinked && inputs.every(it => it.outputs.length === 1) && lines === undefined
  // With repeated keys, one output for each input may also be a running total.
  const isLinkReliable = scenario.link !== undefined || field === 'key'
  const changedMs = result?.changedMs ?? endMs
  return {
    isOneToOne,
    isCopier: isOneToOne && isLinkReliable && result?.parts.size === 1,
    isEndless: input === undefined && !isApplicationGone && nowMs - changedMs < stillProducingMs,
    traits: {
      input,
      output,
      keys: feed?.keys,
      group: findGroupType(history),
      commits: history.commits.length > 0,
      usesTransactions: history.produced.some(it => it.isApplication === 1 && it.producer >= 0),
      isLinked,
      settleMs: changedMs - endMs,
      linesBefore: lines?.before.length ?? 0,
      notes: [],
    },
  }
}

function findGroupType({ fetched, assignments }: RunEvidence): ScenarioBaseline['group'] {
  // Only the fetch requests of a share group name the group.
  if (fetched.some(it => it.group !== 0)) return 'share'
  return assignments.length > 0 ? 'consumer' : undefined
}

/** Prefers an output topic that the scenario names, and otherwise the one with the most records. */
function findOutputTopic({ logs }: Evidence, scenario: Scenario): string | undefined {
  const isOutput = (topic: string) => !scenario.feeds.some(it => it.topic === topic) && !isStreamsTopic(topic)
  const countRecords = (topic: string) => listLoggedRecords(logs, 'visible', topic).length
  const topics = [...new Set(logs.map(it => it.topic))]
  const outputs = topics.filter(it => isOutput(it) && countRecords(it) > 0).toSorted((a, b) => countRecords(b) - countRecords(a))
  return outputs.find(topic => scenario.topics.some(it => it.name === topic)) ?? outputs[0]
}

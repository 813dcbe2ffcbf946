import { plural } from '../../../shared/text/numbers.ts'
import type { Scenario, SteadyFeed } from '../scenario.ts'
import { isOnlyProducing } from './judge-result.ts'
import { linkRecords } from '../verdicts/link-records.ts'
import { type Evidence, recordsIn } from '../verdicts/verdict.ts'
import { type ExpectedPart, expectPart } from './compare-results.ts'
import { commandPart, isStreamsTopic } from './run-result.ts'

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
  const isVaried = (name: string) => round === 2 && variesPartitions && name === feed?.topic
  return {
    ...scenario,
    title: `Baseline ${round}, without faults`,
    about: 'The application gets a fixed input without faults. Its result is what the scenarios expect.',
    correct: '',
    restarts: false,
    topics: scenario.topics.map(it => (isVaried(it.name) ? { ...it, partitions: it.partitions === 1 ? 3 : 1 } : it)),
    feeds: feed === undefined ? [] : [{ ...feed, atMs: 0, forMs: lengthMs, backlog: undefined }],
    faults: [],
    expectations: [{ kind: 'baseline', input: feed?.topic, topics }],
    lengthMs,
    inputSize,
  }
}

/** A header may stay, but rows that outlive the reset would hide their loss in a later run. */
function findStaleLines(before: readonly string[], result: readonly string[]): string | undefined {
  const known = new Set(result)
  const { length } = before.filter(it => known.has(it))
  if (length === 0 || (length === 1 && result.length > 1)) return undefined
  return `--result printed ${plural(length, 'line')} of the result before the application had any input. --reset must remove what an earlier run has stored.`
}

function findOutput({ logs }: Evidence, scenario: Scenario): string | undefined {
  const isOutput = (topic: string) => !scenario.feeds.some(it => it.topic === topic) && !isStreamsTopic(topic)
  const count = (topic: string) => recordsIn(logs, 'visible', topic).length
  const outputs = [...new Set(logs.map(it => it.topic))]
    .filter(it => isOutput(it) && count(it) > 0)
    .toSorted((a, b) => count(b) - count(a))
  return outputs.find(topic => scenario.topics.some(it => it.name === topic)) ?? outputs[0]
}

function observe(scenario: Scenario, { evidence, lines }: BaselineRun) {
  const { history, logs, result, endMs, nowMs, isApplicationGone } = evidence
  const [feed] = findSteadyFeeds(scenario)
  const input = isOnlyProducing(history) ? undefined : feed?.topic
  const output = findOutput(evidence, scenario)
  const sources = { from: input ?? '', to: output ?? '', link: scenario.link, inputLogs: logs, outputLogs: logs, history }
  const { inputs, outputCount, areIdsUnique, field } = linkRecords({ ...sources, isPoison: () => false })
  const isLinked = areIdsUnique && outputCount > 0 && inputs.reduce((sum, it) => sum + it.outputs.length, 0) === outputCount
  const isOneToOne = isLinked && inputs.every(it => it.outputs.length === 1) && lines === undefined
  const changedMs = result?.changedMs ?? endMs
  const hasGroup = history.assignments.length > 0 ? ('consumer' as const) : undefined
  return {
    isOneToOne,
    // With repeated keys, one output for each input may also be a running total.
    copiesToOutput: isOneToOne && (scenario.link !== undefined || field === 'key'),
    isEndless: input === undefined && !isApplicationGone && nowMs - changedMs < 5_000,
    traits: {
      input,
      output,
      keys: feed?.keys,
      group: history.fetched.some(it => it.group !== 0) ? ('share' as const) : hasGroup,
      commits: history.commits.length > 0,
      usesTransactions: history.produced.some(it => it.isApplication === 1 && it.producer >= 0),
      isLinked,
      settleMs: changedMs - endMs,
      linesBefore: lines?.before.length ?? 0,
      notes: [],
    },
  }
}

/** Returns the baseline, or why there is none. Returns undefined if it takes a second run to tell. */
export function findBaseline(
  scenario: Scenario,
  first: BaselineRun,
  second?: BaselineRun,
): ScenarioBaseline | string | undefined {
  const { isOneToOne, copiesToOutput, isEndless, traits } = observe(scenario, first)
  const before = traits.input === undefined ? [] : ((second ?? first).lines?.before ?? [])
  const stale = findStaleLines(before, first.lines?.after ?? [])
  if (stale !== undefined) return stale
  if (copiesToOutput && first.evidence.result?.parts.size === 1) return { ...traits, result: 'copier' }
  if (isEndless && first.lines !== undefined) return 'The application keeps producing, so --result has nothing final to compare.'
  if (isEndless)
    return {
      ...traits,
      result: 'endless',
      notes: ['The application keeps producing, so only the records that reached a broker are checked.'],
    }
  const main = first.lines === undefined ? traits.output : commandPart
  const entriesOf = ({ evidence }: BaselineRun, name = '') => evidence.result?.parts.get(name) ?? []
  if (entriesOf(first, main).length === 0)
    return main === commandPart
      ? '--result printed nothing after a run without faults. If the application expects other input, supply it with --records.'
      : 'The application produced no output in a run without faults. If it writes to a database, print its rows with --result. If it expects other input, use --records.'
  if (second === undefined) return undefined
  if (observe(scenario, second).isEndless)
    return 'The application finished producing in one run without faults, but not in the other.'
  if (isOneToOne && entriesOf(second, main).length === 0)
    return {
      ...traits,
      result: 'copier',
      notes: [`Only ${main} was compared, because the application skips input that it has seen. Clear its state with --reset.`],
    }
  const inputs = recordsIn(first.evidence.logs, 'visible', traits.input ?? '').map(it => it.record.fields ?? new Map())
  const names = new Set([first, second].flatMap(it => [...(it.evidence.result?.parts.keys() ?? [])]))
  const parts = new Map([...names].map(name => [name, expectPart(name, entriesOf(first, name), entriesOf(second, name), inputs)]))
  const mainPart = parts.get(main ?? '')
  const countPartitions = ({ evidence }: BaselineRun) => evidence.logs.filter(it => it.topic === traits.input).length
  const variation =
    countPartitions(first) === countPartitions(second)
      ? ''
      : ' The second run had another number of input partitions, on which the result must not depend.'
  if (typeof mainPart === 'string') return `${mainPart}${variation}`
  return {
    ...traits,
    isLinked: traits.isLinked && mainPart?.isAggregate === false,
    // The command may have failed in one of the runs, before the application had created its tables.
    linesBefore: Math.max(traits.linesBefore, second.lines?.before.length ?? 0),
    result: [...parts.values()].filter(it => typeof it !== 'string'),
    notes: [...parts].flatMap(([name, part]) => (typeof part === 'string' ? [`${name} was not compared. ${part}`] : [])),
  }
}

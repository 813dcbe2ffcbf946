// A baseline is what one or two runs without faults show about an application: what it consumes and produces, and its correct result.
// This file has the baseline's types, and plans those runs.
// Example: a filter turns 400 orders into the same 120 alerts in both runs. A run with faults is then expected to produce those 120 alerts.
import type { Scenario, SteadyFeed } from '../scenario.ts'
import type { Evidence } from '../verdicts/verdict.ts'
import type { ExpectedPart } from './expected-result.ts'

/** The number of input records in each baseline run. */
export const inputSize = 400

/** A feed is a source of input records. These are the times over which it produces them in the first and in the second run. */
const fastFeedMs = 500
const slowFeedMs = 3_000

/** What fault-free runs have shown about an application. */
export interface ScenarioBaseline {
  /** The input topic. Undefined for an application that only produces. */
  readonly input: string | undefined
  /** The output topic at which faults are aimed. */
  readonly output: string | undefined
  /** The number of distinct keys in the input. Undefined if each record has its own. */
  readonly keys: number | undefined
  readonly group: 'consumer' | 'share' | undefined
  /** Whether the application commits offsets. */
  readonly commits: boolean
  readonly usesTransactions: boolean
  /** Whether every record of `output` repeats the unique id of an input record. */
  readonly areOutputsTraceable: boolean
  /** How long the result kept changing after the input had ended. */
  readonly settleMs: number
  /**
   * What a run with faults must produce. For most applications, this is the expected content of each output topic, or of the output of the
   * user's --result command, which prints a result from outside Kafka. Two kinds of application need no such content:
   * - `one-to-one` produces exactly one output record for each input record, so its output is compared with its input;
   * - `endless-producer` consumes nothing and never stops producing, so it has no final result.
   */
  readonly result: 'one-to-one' | 'endless-producer' | readonly ExpectedPart[]
  /** How many lines the result command prints before there is any input. */
  readonly linesBefore: number
  readonly notes: readonly string[]
}

/** A finished fault-free run. */
export interface BaselineRun {
  /** The clients' requests and the topics' records that were observed. */
  readonly evidence: Evidence
  /** What the result command printed before and after the input. */
  readonly lines: { readonly before: readonly string[]; readonly after: readonly string[] } | undefined
}

/** Returns the scenario's sources of regular input, without poison records and aborted transactions. */
export const findSteadyFeeds = ({ feeds }: Scenario): SteadyFeed[] =>
  feeds.filter((it): it is SteadyFeed => 'rate' in it && !it.isAborted)

/**
 * Returns the scenario for the first or second run without faults. The first run gets its input almost at once, and the second one more
 * slowly. With `variesPartitions`, the second run's input topic also has another partition count, and therefore other offsets. Output
 * fields that depend on batches or offsets thus differ between the two runs, and are later ignored.
 */
export function planBaseline(
  scenario: Scenario,
  round: 1 | 2,
  outputTopics: readonly string[] | undefined,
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
    // There are no faults, so there is no correct reaction to describe.
    correct: '',
    restarts: false,
    topics: scenario.topics.map(it => (it.name === variedTopic ? { ...it, partitions: varyPartitions(it.partitions) } : it)),
    // Without a `backlog` limit, the feed does not slow down for an application that is lagging.
    feeds: feed === undefined ? [] : [{ ...feed, atMs: 0, forMs: lengthMs, backlog: undefined }],
    faults: [],
    expectations: [{ kind: 'baseline', input: feed?.topic, topics: outputTopics }],
    lengthMs,
    inputSize,
  }
}

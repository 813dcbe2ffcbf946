// A scenario runs the user's application while it injects faults, and then checks the result. To know the correct result, the application
// first runs once or twice without faults. What those runs show is the *baseline*: what it consumes and produces, and its result.
// This file has the baseline's types, and plans those runs.
// Example: a filter turns 400 orders into the same 120 alerts in both runs. A run with faults is then expected to produce those 120 alerts.
import type { Scenario, SteadyFeed } from '../scenario.ts'
import type { Evidence } from '../verdicts/verdict.ts'
import type { ExpectedPart } from './expected-result.ts'

/** The number of input records in each baseline run. */
export const baselineInputSize = 400

/** A feed is a source of input records. The first run's feed produces them within `fastFeedMs`, and the second's within `slowFeedMs`. */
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
   * What a run with faults must produce. For most applications, this is the expected content of each output topic. If the result is outside
   * Kafka, the user names a *result command* that prints it (--result), and its lines are expected. Two kinds of application are special:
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

/** Returns the feeds of regular input: those that have a `rate` (a poison feed has none), and whose records are not aborted. */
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
  const pickOtherCount = (partitions: number): number => (partitions === 1 ? 3 : 1)
  return {
    ...scenario,
    title: `Baseline ${round}, without faults`,
    about: 'The application gets a fixed input without faults. Its result is what the scenarios expect.',
    // `correct` describes how a correct application reacts to the faults. Here there are none.
    correct: '',
    restarts: false,
    topics: scenario.topics.map(it => (it.name === variedTopic ? { ...it, partitions: pickOtherCount(it.partitions) } : it)),
    // Without a `backlog` limit, the feed does not slow down for an application that is lagging.
    feeds: feed === undefined ? [] : [{ ...feed, atMs: 0, forMs: lengthMs, backlog: undefined }],
    faults: [],
    expectations: [{ kind: 'baseline', input: feed?.topic, topics: outputTopics }],
    lengthMs,
    inputSize: baselineInputSize,
  }
}

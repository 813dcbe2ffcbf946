// A scenario tests the user's application by injecting faults. To learn the correct behaviour, it first runs the application without any.
// This file describes the application by what it did in such a run: which topics it consumes and produces, whether it uses a group or
// transactions, and whether each input record leads to exactly one output record.
// The run's `evidence` consists of the clients' requests (`history`), the topics' records (`logs`) and the application's output (`result`).
import type { Scenario } from '../scenario.ts'
import { isOnlyProducing } from './judge-baseline.ts'
import { type RequestHistory, listLoggedRecords, isFromApplication, isTransactional } from '../verdicts/run-evidence.ts'
import { linkRecords } from '../verdicts/link-records.ts'
import type { Evidence } from '../verdicts/verdict.ts'
import { isStreamsTopic } from './run-result.ts'
import { type BaselineRun, findSteadyFeeds, type ScenarioBaseline } from './baseline.ts'

/** What one run shows about the application. */
export interface Observation {
  /** The application's topics, its type of group and so on. */
  readonly traits: Omit<ScenarioBaseline, 'result'>
  /** Whether each input record had exactly one output record in this run. */
  readonly seemsOneToOne: boolean
  /** Whether that is beyond doubt, because the records were matched by a reliable id and there is no other output topic. */
  readonly isCertainlyOneToOne: boolean
  /** Whether the application consumes nothing, and was still producing at the end. */
  readonly isEndlessProducer: boolean
}

/** A producer whose output has changed this recently is taken to be still producing. */
const stillProducingMs = 5_000

export function observeRun(scenario: Scenario, { evidence, lines: resultCommandLines }: BaselineRun): Observation {
  const { history, result, endMs: inputEndMs, nowMs, isApplicationGone } = evidence
  // A feed is the scenario's own producer of input records. A steady feed produces regular records, not poison or aborted ones.
  const [feed] = findSteadyFeeds(scenario)
  const inputTopic = isOnlyProducing(history) ? undefined : feed?.topic
  const outputTopic = findOutputTopic(evidence, scenario)
  const { areOutputsTraceable, hasOneOutputPerInput, isIdReliable } = traceOutputs(inputTopic, outputTopic, scenario, evidence)
  // With --result, the user names a command that prints the application's result, for example from a database. It is run before and
  // after the input. The application is then judged by those lines, so it never counts as one-to-one.
  const seemsOneToOne = hasOneOutputPerInput && resultCommandLines === undefined
  // The result has one part for each output topic.
  const hasSingleOutput = result?.parts.size === 1
  const lastChangeAtMs = result?.changedMs ?? inputEndMs
  return {
    seemsOneToOne,
    isCertainlyOneToOne: seemsOneToOne && isIdReliable && hasSingleOutput,
    isEndlessProducer: inputTopic === undefined && !isApplicationGone && nowMs - lastChangeAtMs < stillProducingMs,
    traits: {
      input: inputTopic,
      output: outputTopic,
      keys: feed?.keys,
      group: findGroupType(history),
      commits: history.commits.length > 0,
      usesTransactions: history.produced.some(it => isFromApplication(it) && isTransactional(it)),
      areOutputsTraceable,
      settleMs: lastChangeAtMs - inputEndMs,
      linesBefore: resultCommandLines?.before.length ?? 0,
      notes: [],
    },
  }
}

/** Tries to match each record of the output topic with an input record, by an id that both have. */
function traceOutputs(
  inputTopic: string | undefined,
  outputTopic: string | undefined,
  { link: userIdFields }: Scenario,
  { logs, history }: Evidence,
) {
  // No topic has this name, so nothing is matched if the input or the output topic is missing.
  const noTopic = ''
  const linkedRecords = linkRecords({
    from: inputTopic ?? noTopic,
    to: outputTopic ?? noTopic,
    // If the user has not named the id fields, the key is used. If keys repeat, a field with unique values is guessed.
    link: userIdFields,
    inputLogs: logs,
    outputLogs: logs,
    history,
    // A run without faults has no poison records.
    isPoison: () => false,
  })
  const { inputs, outputCount, areIdsUnique, field: idField } = linkedRecords
  const tracedCount = inputs.reduce((sum, it) => sum + it.outputs.length, 0)
  const areOutputsTraceable = areIdsUnique && outputCount > 0 && tracedCount === outputCount
  return {
    areOutputsTraceable,
    hasOneOutputPerInput: areOutputsTraceable && inputs.every(it => it.outputs.length === 1),
    // A guessed id is not reliable. With it, an application that emits a running total per key would look one-to-one too.
    isIdReliable: userIdFields !== undefined || idField === 'key',
  }
}

function findGroupType({ fetched, assignments }: RequestHistory): ScenarioBaseline['group'] {
  // Only the fetch requests of a share group name the group. For all others, `group` is 0.
  if (fetched.some(it => it.group !== 0)) return 'share'
  return assignments.length > 0 ? 'consumer' : undefined
}

/** Prefers an output topic that the scenario names, and otherwise the one with the most records. */
function findOutputTopic({ logs }: Evidence, scenario: Scenario): string | undefined {
  const isOutput = (topic: string) => !scenario.feeds.some(it => it.topic === topic) && !isStreamsTopic(topic)
  // A record is `visible` if a read_committed consumer would receive it.
  const countRecords = (topic: string) => listLoggedRecords(logs, 'visible', topic).length
  const topics = [...new Set(logs.map(it => it.topic))]
  const outputTopics = topics
    .filter(it => isOutput(it) && countRecords(it) > 0)
    .toSorted((a, b) => countRecords(b) - countRecords(a))
  return outputTopics.find(topic => scenario.topics.some(it => it.name === topic)) ?? outputTopics[0]
}

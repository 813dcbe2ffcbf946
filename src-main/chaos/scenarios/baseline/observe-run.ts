// Describes an application by what it did in one run without faults: which topics it consumes and produces, whether it uses a group or
// transactions, and whether each input record leads to exactly one output record. The run's `evidence` consists of the clients' requests
// (`history`), the topics' records (`logs`) and the application's output (`result`). A "feed" produces a scenario's input records.
import type { Scenario } from '../scenario.ts'
import { isOnlyProducing } from './judge-baseline.ts'
import { type RequestHistory, listLoggedRecords, isFromApplication, isTransactional } from '../verdicts/run-evidence.ts'
import { linkRecords } from '../verdicts/link-records.ts'
import type { Evidence } from '../verdicts/verdict.ts'
import { isStreamsTopic } from './run-result.ts'
import { type BaselineRun, findSteadyFeeds, type ScenarioBaseline } from './baseline.ts'

/** What one run shows about the application. */
export interface Observation {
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
  const { history, result, endMs, nowMs, isApplicationGone } = evidence
  const [feed] = findSteadyFeeds(scenario)
  const input = isOnlyProducing(history) ? undefined : feed?.topic
  const output = findOutputTopic(evidence, scenario)
  const { areOutputsTraceable, hasOneOutputPerInput, isIdReliable } = traceOutputs(input, output, scenario, evidence)
  // If the user has given a --result command, the application is judged by what that command prints, not just by its output topic.
  const seemsOneToOne = hasOneOutputPerInput && resultCommandLines === undefined
  const hasSingleOutput = result?.parts.size === 1
  const lastChangeAtMs = result?.changedMs ?? endMs
  return {
    seemsOneToOne,
    isCertainlyOneToOne: seemsOneToOne && isIdReliable && hasSingleOutput,
    isEndlessProducer: input === undefined && !isApplicationGone && nowMs - lastChangeAtMs < stillProducingMs,
    traits: {
      input,
      output,
      keys: feed?.keys,
      group: findGroupType(history),
      commits: history.commits.length > 0,
      usesTransactions: history.produced.some(it => isFromApplication(it) && isTransactional(it)),
      areOutputsTraceable,
      settleMs: lastChangeAtMs - endMs,
      linesBefore: resultCommandLines?.before.length ?? 0,
      notes: [],
    },
  }
}

/** Tries to match each record of the output topic with an input record, by an id that both have. `link` names the id fields, if known. */
function traceOutputs(input: string | undefined, output: string | undefined, { link }: Scenario, { logs, history }: Evidence) {
  const sources = { from: input ?? '', to: output ?? '', link, inputLogs: logs, outputLogs: logs, history }
  const { inputs, outputCount, areIdsUnique, field: idField } = linkRecords({ ...sources, isPoison: () => false })
  const tracedCount = inputs.reduce((sum, it) => sum + it.outputs.length, 0)
  const areOutputsTraceable = areIdsUnique && outputCount > 0 && tracedCount === outputCount
  return {
    areOutputsTraceable,
    hasOneOutputPerInput: areOutputsTraceable && inputs.every(it => it.outputs.length === 1),
    // If keys repeat and the id field was only guessed, an application that emits a running total per key would look one-to-one too.
    isIdReliable: link !== undefined || idField === 'key',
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
  const countRecords = (topic: string) => listLoggedRecords(logs, 'visible', topic).length
  const topics = [...new Set(logs.map(it => it.topic))]
  const outputTopics = topics
    .filter(it => isOutput(it) && countRecords(it) > 0)
    .toSorted((a, b) => countRecords(b) - countRecords(a))
  return outputTopics.find(topic => scenario.topics.some(it => it.name === topic)) ?? outputTopics[0]
}

// A fault scenario first runs the application without faults. The output of that run is the baseline for the runs with faults.
// This file decides when the fault-free run is over. No application says that it has finished, so its commits and idle time decide.
// For example, a consumer has finished once it has committed all its input, has produced a result, and has then been idle for 2 s.
// `Evidence` is what has been observed so far: `history` has the clients' requests, `result` is the application's output, and `endMs`
// is when the scenario stopped producing input.
import type { ExpectationOf } from '../scenario.ts'
import { type RequestHistory, isFromApplication } from '../verdicts/run-evidence.ts'
import { type Evidence, inconclusive, passed, type ScenarioVerdict, waiting } from '../verdicts/verdict.ts'
import { hasFetchedAllInput, measureTimeSinceAllCommitted } from './input-progress.ts'

/** How long an application must be idle before it counts as finished. */
const requiredIdleMs = {
  /** When it has committed all its input, and has a result. */
  committed: 2_000,
  usual: 10_000,
  /** When it has not committed yet. Kafka Streams holds its updates back until it commits, after 30 s. */
  beforeFirstCommit: 35_000,
}
/** An application that only produces may never stop. It counts as finished this long after the end of the input. */
const producerLimitMs = 30_000
/** A consumer that has not finished this long after the end of the input makes the run inconclusive. */
const consumerLimitMs = 600_000

export const isOnlyProducing = ({ fetched, assignments, produced }: RequestHistory): boolean =>
  fetched.length === 0 && assignments.length === 0 && produced.some(isFromApplication)

/** A fault-free run passes once the application has finished its input. */
export function judgeBaseline({ input: inputTopic }: ExpectationOf<'baseline'>, evidence: Evidence): ScenarioVerdict {
  return isOnlyProducing(evidence.history) ? judgeProducer(evidence) : judgeConsumer(inputTopic, evidence)
}

const judgeProducer = (evidence: Evidence): ScenarioVerdict =>
  hasProducerFinished(evidence) ? judgeFinishedRun(evidence) : keepWaiting()

function judgeConsumer(inputTopic: string | undefined, evidence: Evidence): ScenarioVerdict {
  const isOverdue = evidence.nowMs - evidence.endMs > consumerLimitMs
  if (isOverdue) return inconclusive('The application did not finish its input within 10 minutes.')
  if (hasFetchedAllInput(inputTopic, evidence))
    return hasConsumerFinished(inputTopic, evidence) ? judgeFinishedRun(evidence) : keepWaiting()
  return mayFetchMore(evidence)
    ? keepWaiting()
    : inconclusive(`The application did not consume all records of ${inputTopic}. Name the topic that it consumes with --input.`)
}

const keepWaiting = (): ScenarioVerdict => waiting('The application is working on its input.')

/** A finished run passes, unless its result could not be read. `failure` then says why. */
const judgeFinishedRun = ({ result }: Evidence): ScenarioVerdict =>
  result?.failure === undefined ? passed('The application has finished its input.') : inconclusive(result.failure)

/** Returns the time since the input ended, the result changed or a record was fetched, whichever was last. */
const measureIdleMs = ({ history, result, nowMs, endMs }: Evidence): number =>
  nowMs - Math.max(endMs, result?.changedMs ?? 0, history.fetched.at(-1)?.atMs ?? 0)

function hasProducerFinished(evidence: Evidence): boolean {
  const { nowMs, endMs, isApplicationGone } = evidence
  return isApplicationGone || measureIdleMs(evidence) > requiredIdleMs.usual || nowMs - endMs > producerLimitMs
}

/** An application that has begun to fetch, and is still running, is given the longest of the idle times to continue. */
function mayFetchMore(evidence: Evidence): boolean {
  const hasFetched = evidence.history.fetched.length > 0
  return hasFetched && !evidence.isApplicationGone && measureIdleMs(evidence) <= requiredIdleMs.beforeFirstCommit
}

/** Decides whether an application that has fetched all of its input has also finished processing it. */
function hasConsumerFinished(inputTopic: string | undefined, evidence: Evidence): boolean {
  const idleMs = measureIdleMs(evidence)
  const sinceAllCommittedMs = measureTimeSinceAllCommitted(inputTopic, evidence)
  const hasCommittedAllInput = sinceAllCommittedMs !== undefined
  if (hasCommittedAllInput) {
    // An application that produces heartbeats to its output is never idle, so the time since it committed all input counts too.
    if (sinceAllCommittedMs > requiredIdleMs.usual) return true
    if (hasResult(evidence)) return idleMs > requiredIdleMs.committed
  }
  return idleMs > (isBeforeFirstCommit(evidence) ? requiredIdleMs.beforeFirstCommit : requiredIdleMs.usual)
}

/** Whether there is any output. A result has a list of records or lines for each of its parts, such as an output topic. */
function hasResult({ result }: Evidence): boolean {
  if (result === undefined || result.failure !== undefined) return false
  return [...result.parts.values()].some(entries => entries.length > 0)
}

/** Whether the application has joined a group and is still running, but has committed nothing. */
const isBeforeFirstCommit = ({ history, isApplicationGone }: Evidence): boolean =>
  history.assignments.length > 0 && history.commits.length === 0 && !isApplicationGone

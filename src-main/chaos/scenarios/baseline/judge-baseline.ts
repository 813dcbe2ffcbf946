// Decides when a fault-free run is over. No application says that it has finished, so this goes by its commits and its idle time.
// For example, a consumer has finished once it has committed all its input, has produced a result, and has then been idle for 2 s.
// In the evidence of the run, `history` has the clients' requests, `result` is the application's output so far, and `endMs` is when the
// input ended. That output becomes the baseline with which runs with faults are compared.
import type { ExpectationOf } from '../scenario.ts'
import { type RequestHistory, isFromApplication } from '../verdicts/run-evidence.ts'
import { type Evidence, inconclusive, passed, type ScenarioVerdict, waiting } from '../verdicts/verdict.ts'
import { hasFetchedAllInput, measureTimeSinceAllCommitted } from './input-progress.ts'

/** How long an application must be idle before it counts as finished. */
const quietMs = {
  /** When it has committed all its input, and has a result. */
  committed: 2_000,
  usual: 10_000,
  /** When it has not committed yet. Kafka Streams holds its updates back until it commits, after 30 s. */
  beforeFirstCommit: 35_000,
}
/** A producer that is still producing after this time has no final result. */
const producerLimitMs = 30_000
const baselineLimitMs = 600_000

export const isOnlyProducing = ({ fetched, assignments, produced }: RequestHistory): boolean =>
  fetched.length === 0 && assignments.length === 0 && produced.some(isFromApplication)

/** A fault-free run passes once the application has finished its input. */
export function judgeBaseline({ input: inputTopic }: ExpectationOf<'baseline'>, evidence: Evidence): ScenarioVerdict {
  const { history, result, nowMs, endMs } = evidence
  const finishedVerdict =
    result?.failure === undefined ? passed('The application has finished its input.') : inconclusive(result.failure)
  const workingVerdict = waiting('The application is working on its input.')
  if (isOnlyProducing(history)) return hasProducerFinished(evidence) ? finishedVerdict : workingVerdict
  if (nowMs - endMs > baselineLimitMs) return inconclusive('The application did not finish its input within 10 minutes.')
  if (hasFetchedAllInput(inputTopic, evidence))
    return hasConsumerFinished(inputTopic, evidence) ? finishedVerdict : workingVerdict
  if (mayFetchMore(evidence)) return workingVerdict
  return inconclusive(
    `The application did not consume all records of ${inputTopic}. Name the topic that it consumes with --input.`,
  )
}

/** Returns the time since the input ended, the result changed or a record was fetched, whichever was last. */
const measureIdleMs = ({ history, result, nowMs, endMs }: Evidence): number =>
  nowMs - Math.max(endMs, result?.changedMs ?? 0, history.fetched.at(-1)?.atMs ?? 0)

function hasProducerFinished(evidence: Evidence): boolean {
  const { nowMs, endMs, isApplicationGone } = evidence
  return isApplicationGone || measureIdleMs(evidence) > quietMs.usual || nowMs - endMs > producerLimitMs
}

function mayFetchMore(evidence: Evidence): boolean {
  const hasFetched = evidence.history.fetched.length > 0
  return hasFetched && !evidence.isApplicationGone && measureIdleMs(evidence) <= quietMs.beforeFirstCommit
}

/** Decides whether an application that has fetched all of its input has also finished processing it. */
function hasConsumerFinished(inputTopic: string | undefined, evidence: Evidence): boolean {
  const idleMs = measureIdleMs(evidence)
  const sinceAllCommittedMs = measureTimeSinceAllCommitted(inputTopic, evidence)
  if (sinceAllCommittedMs !== undefined) {
    // An output topic with heartbeats never becomes quiet, so enough time after the last commit also ends the run.
    if (sinceAllCommittedMs > quietMs.usual) return true
    if (hasResult(evidence)) return idleMs > quietMs.committed
  }
  return idleMs > (isBeforeFirstCommit(evidence) ? quietMs.beforeFirstCommit : quietMs.usual)
}

function hasResult({ result }: Evidence): boolean {
  if (result === undefined || result.failure !== undefined) return false
  return [...result.parts.values()].some(entries => entries.length > 0)
}

/** Whether the application has joined a group and is still running, but has committed nothing. */
const isBeforeFirstCommit = ({ history, isApplicationGone }: Evidence): boolean =>
  history.assignments.length > 0 && history.commits.length === 0 && !isApplicationGone

// Decides when a fault-free run is over. No application says that it has finished, so this goes by its commits and its idle time.
// For example, a consumer has finished once it has committed all its input, has produced a result, and has then been idle for 2 s.
import type { ExpectationOf } from '../scenario.ts'
import { type RunEvidence, isFromApplication } from '../verdicts/run-evidence.ts'
import { type Evidence, inconclusive, passed, type ScenarioVerdict, waiting } from '../verdicts/verdict.ts'
import { findFullyCommittedMs, findFullyFetchedMs } from './input-progress.ts'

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

export const isOnlyProducing = ({ fetched, assignments, produced }: RunEvidence): boolean =>
  fetched.length === 0 && assignments.length === 0 && produced.some(isFromApplication)

/** A fault-free run passes once the application has finished its input. */
export function judgeBaseline({ input: inputTopic }: ExpectationOf<'baseline'>, evidence: Evidence): ScenarioVerdict {
  const { history, result, nowMs, endMs } = evidence
  const finishedVerdict =
    result?.failure === undefined ? passed('The application has finished its input.') : inconclusive(result.failure)
  const workingVerdict = waiting('The application is working on its input.')
  if (isOnlyProducing(history)) return hasProducerFinished(evidence) ? finishedVerdict : workingVerdict
  if (nowMs - endMs > baselineLimitMs) return inconclusive('The application did not finish its input within 10 minutes.')
  // This time is Infinity while some input has not been fetched.
  const hasFetchedAll = findFullyFetchedMs(inputTopic, evidence) <= nowMs
  if (hasFetchedAll) return hasConsumerFinished(inputTopic, evidence) ? finishedVerdict : workingVerdict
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

/** For an application that has fetched all of its input. */
function hasConsumerFinished(inputTopic: string | undefined, evidence: Evidence): boolean {
  const { history, result, nowMs, isApplicationGone } = evidence
  const idleMs = measureIdleMs(evidence)
  // This is -Infinity while some input has not been committed.
  const sinceCommitMs = nowMs - findFullyCommittedMs(inputTopic, evidence)
  // An output topic with heartbeats never becomes quiet, so enough time after the last commit also ends the run.
  if (sinceCommitMs > quietMs.usual) return true
  const hasCommittedAll = sinceCommitMs >= 0
  const hasEntries = result?.failure === undefined && [...(result?.parts.values() ?? [])].some(it => it.length > 0)
  if (hasCommittedAll && hasEntries) return idleMs > quietMs.committed
  const awaitsFirstCommit = history.assignments.length > 0 && history.commits.length === 0 && !isApplicationGone
  return idleMs > (awaitsFirstCommit ? quietMs.beforeFirstCommit : quietMs.usual)
}

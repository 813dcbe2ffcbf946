// Decides when a fault-free run is over. No application says that it has finished, so this goes by its commits and its idle time.
import type { ExpectationOf } from '../scenario.ts'
import type { RunEvidence } from '../verdicts/run-evidence.ts'
import { type Evidence, inconclusive, passed, type ScenarioVerdict, waiting } from '../verdicts/verdict.ts'
import { findFullyCommittedMs, findFullyFetchedMs } from './input-progress.ts'

/** How long the result of a fault-free run must stay the same. Kafka Streams holds its updates back until it commits, after 30 s. */
const quietMs = { committed: 2_000, usual: 10_000, beforeFirstCommit: 35_000 }
/** A producer that is still producing after this time has no final result. */
const producerLimitMs = 30_000
const baselineLimitMs = 600_000

export const isOnlyProducing = ({ fetched, assignments, produced }: RunEvidence): boolean =>
  fetched.length === 0 && assignments.length === 0 && produced.some(it => it.isApplication === 1)

/** A fault-free run passes once the application has finished its input. */
export function judgeBaseline({ input }: ExpectationOf<'baseline'>, evidence: Evidence): ScenarioVerdict {
  const { history, result, nowMs, endMs } = evidence
  const finished =
    result?.failure === undefined ? passed('The application has finished its input.') : inconclusive(result.failure)
  const working = waiting('The application is working on its input.')
  if (isOnlyProducing(history)) return hasProducerFinished(evidence) ? finished : working
  if (nowMs - endMs > baselineLimitMs) return inconclusive('The application did not finish its input within 10 minutes.')
  const hasFetchedAll = findFullyFetchedMs(input, evidence) <= nowMs
  if (hasFetchedAll) return hasConsumerFinished(input, evidence) ? finished : working
  if (mayFetchMore(evidence)) return working
  return inconclusive(`The application did not consume all records of ${input}. Name the topic that it consumes with --input.`)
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
function hasConsumerFinished(input: string | undefined, evidence: Evidence): boolean {
  const { history, result, nowMs, isApplicationGone } = evidence
  const idleMs = measureIdleMs(evidence)
  const sinceCommitMs = nowMs - findFullyCommittedMs(input, evidence)
  // An output topic with heartbeats never becomes quiet, so enough time after the last commit also ends the run.
  if (sinceCommitMs > quietMs.usual) return true
  const hasCommittedAll = sinceCommitMs >= 0
  const hasEntries = result?.failure === undefined && [...(result?.parts.values() ?? [])].some(it => it.length > 0)
  if (hasCommittedAll && hasEntries) return idleMs > quietMs.committed
  const awaitsFirstCommit = history.assignments.length > 0 && history.commits.length === 0 && !isApplicationGone
  return idleMs > (awaitsFirstCommit ? quietMs.beforeFirstCommit : quietMs.usual)
}

import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import { nameHash, producerIdOf } from '../../../../broker-core/traffic/journal/journal.ts'
import { durationText } from '../../../shared/text/amounts.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { ExpectationOf } from '../scenario.ts'
import { explainLag } from './explain.ts'
import { type ClientEvent, partitionKey } from './run-evidence.ts'
import {
  type Evidence,
  firstFaultMs,
  inconclusive,
  lastFaultEndMs,
  passed,
  timedOut,
  type ScenarioVerdict,
  waiting,
} from './verdict.ts'

/** Until a group's commit interval is known, allow for twice that of Kafka Streams. */
export const slowCommitMs = 60_000
const measureTimeoutMs = 10_000

/** The median time between two commits of a partition. */
function findCommitInterval(commits: readonly ClientEvent[]): number {
  const gaps = [...groupedBy(commits, partitionKey).values()].flatMap(ofPartition =>
    ofPartition.slice(1).map((commit, index) => commit.atMs - (ofPartition[index]?.atMs ?? 0)),
  )
  return gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? slowCommitMs
}

/** Kafka's default `transaction.timeout.ms`, plus the interval at which the coordinator checks it. */
const transactionTimeoutMs = 70_000

/**
 * Returns how long the group waited for an open transaction of a producer that later came back with the same transactional id. Spring
 * creates its producer only once it has records, so it cannot abort the transaction that withholds them.
 */
function findTransactionWait(requests: readonly ClientEvent[], faultsEndMs: number): number {
  const transactional = requests.filter(it => it.producer >= 0)
  const open = transactional.filter(it => it.end === undefined && it.atMs < faultsEndMs).map(it => producerIdOf(it.producer))
  const resumed = transactional.find(it => it.atMs >= faultsEndMs && open.includes(producerIdOf(it.producer)))
  return resumed === undefined ? 0 : Math.min(resumed.atMs - faultsEndMs, transactionTimeoutMs)
}

/**
 * The lag has to stay below its limit until the end, because a stuck group has no lag yet right after a poison record. Lag is measured by
 * committed offsets, so the deadline is extended by one commit interval.
 */
export function judgeGroupRecovery({ group, under, withinMs }: ExpectationOf<'group'>, evidence: Evidence): ScenarioVerdict {
  const { endMs, nowMs, isApplicationGone } = evidence
  const faultsEndMs = lastFaultEndMs(evidence)
  const lags = evidence.lags.get(group) ?? []
  const commits = evidence.history.commits.filter(it => it.group === nameHash(group))
  const hasMembers = evidence.history.assignments.some(it => it.group === nameHash(group))
  const mayCommit = !isApplicationGone && (hasMembers || commits.length > 0)
  const requests = evidence.history.commitRequests.filter(it => it.group === nameHash(group))
  const dueMs =
    faultsEndMs + withinMs + (mayCommit ? findCommitInterval(commits) : 0) + findTransactionWait(requests, faultsEndMs)
  const undecided = nowMs < dueMs ? waiting : inconclusive
  const last = lags.at(-1)
  if (last === undefined || commits.length === 0) return undecided(`${group} has committed no offset in this run.`)
  const lastHigh = lags.findLast(it => it.lag >= under)
  const recovered = lags.find(it => it.atMs >= faultsEndMs && it.atMs > (lastHigh?.atMs ?? 0))
  if (lastHigh !== undefined && lastHigh.atMs >= dueMs)
    return {
      ...timedOut(
        `${group} still had a lag of ${plural(lastHigh.lag, 'record')} after ${durationText(lastHigh.atMs - faultsEndMs)}.`,
      ),
      explanation: explainLag(evidence),
    }
  if (recovered === undefined || last.atMs < endMs)
    return nowMs < Math.max(dueMs, endMs) + measureTimeoutMs
      ? waiting(`${group} has a lag of ${plural(last.lag, 'record')}.`)
      : inconclusive(`The lag of ${group} could not be measured at the end.`)
  if (!commits.some(it => it.atMs >= faultsEndMs)) return undecided(`${group} has committed no offset since the last fault.`)
  const peak = formatCount(lags.reduce((most, it) => Math.max(most, it.lag), 0))
  if (lastHigh === undefined) return passed(`The lag was never measured above ${peak}.`)
  if (recovered.atMs > dueMs) return inconclusive(`The lag of ${group} could not be measured at the deadline.`)
  if (lastHigh.atMs < faultsEndMs)
    return passed(`The lag peaked at ${peak}, and was below ${formatCount(under)} once the faults were over.`)
  return passed(
    `The lag peaked at ${peak}, and was below ${formatCount(under)} after ${durationText(recovered.atMs - faultsEndMs)}.`,
  )
}

/** Based on acknowledgements, since a partition can have a leader and enough replicas in the metadata and still accept nothing. */
export function judgeWritable(
  { withinMs, topics }: Omit<ExpectationOf<'writable'>, 'kind'>,
  evidence: Evidence,
): ScenarioVerdict {
  const attempts = evidence.history.produced.filter(it => it.acks !== 0)
  const byPartition = groupedBy(attempts, partitionKey)
  const pauses = evidence.logs.flatMap(log => {
    const partitionAttempts = byPartition.get(partitionKey(log))
    if (partitionAttempts === undefined) return []
    return [{ name: partitionName(log.topic, log.partition), ...findLongestPause(partitionAttempts, evidence) }]
  })
  const [longest] = pauses.toSorted((a, b) => b.ms - a.ms)
  if (longest === undefined) return inconclusive('No record was sent that could have been acknowledged.')
  if (longest.ms > withinMs) return timedOut(`${longest.name} acknowledged no record for ${durationText(longest.ms)}.`)
  const unused = topics?.find(topic => !attempts.some(it => it.topic === nameHash(topic)))
  if (unused !== undefined) return inconclusive(`No record was sent to ${unused} that could have been acknowledged.`)
  const open = pauses.filter(it => !it.isOver)
  if (open.length > 0)
    return { ...inconclusive(`${open[0]?.name} acknowledged no record after the last fault.`), awaited: open.length }
  return passed(`The longest pause was ${durationText(longest.ms)}, in ${longest.name}.`)
}

/**
 * Finds the longest time without an acknowledgement. It searches from the first fault until the first acknowledgement after the last
 * fault, or else until the last attempt.
 */
function findLongestPause(attempts: readonly ClientEvent[], evidence: Evidence): { ms: number; isOver: boolean } {
  const faultsEndMs = lastFaultEndMs(evidence)
  let acknowledgedMs = firstFaultMs(evidence)
  const outcomes = attempts.map(it => ({ code: it.code, atMs: it.answeredMs || it.atMs })).filter(it => it.atMs >= acknowledgedMs)
  let ms = 0
  for (const { atMs, code } of outcomes.toSorted((a, b) => a.atMs - b.atMs)) {
    ms = Math.max(ms, atMs - acknowledgedMs)
    if (code === 0) acknowledgedMs = atMs
    if (code === 0 && atMs >= faultsEndMs) return { ms, isOver: true }
  }
  return { ms, isOver: false }
}

// Judges whether a scenario's cluster and application recover from its faults in time: a group's lag falls below a limit (`under`), and
// partitions acknowledge records again. For example, `{ group: billing, under: 100, within: 20s }` passes if the lag of billing is below
// 100 from 20 s after the last fault until the end of the scenario.
// A judge reads the `Evidence` of the run: the faults, samples of each group's lag, and a `history` of the clients' requests. That
// history stores the hashes of topic and group names, not the names themselves.
// A verdict is passed, failed (here always `failWithPossibleTimeout`), inconclusive, or `waiting`, which means that it is judged again
// later.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import { nameHash, producerIdOf } from '../../../../broker-core/traffic/journal/journal.ts'
import { durationText } from '../../../shared/text/amounts.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import type { ExpectationOf } from '../scenario.ts'
import { explainLag } from './explain.ts'
import { type ClientEvent, hashedPartitionKey, isTransactional, hasSucceeded } from './run-evidence.ts'
import {
  type Evidence,
  firstFaultMs,
  inconclusive,
  lastFaultEndMs,
  passed,
  failWithPossibleTimeout,
  type ScenarioVerdict,
  waiting,
  type ScenarioLag,
} from './verdict.ts'

/** Assumed until a group's commit interval is known. It is twice the default interval of Kafka Streams. */
export const slowCommitMs = 60_000
/** How long to wait for a last lag measurement. */
const measureTimeoutMs = 10_000

/** The lag has to stay below its limit until the end. One low sample is not enough: a group that has just become stuck has no lag yet. */
export function judgeGroupRecovery(expectation: ExpectationOf<'group'>, evidence: Evidence): ScenarioVerdict {
  const { group, under: lagLimit } = expectation
  const { endMs: scenarioEndMs, nowMs } = evidence
  const faultsEndMs = lastFaultEndMs(evidence)
  const deadlineMs = findRecoveryDeadline(expectation, evidence)
  const waitUntilDeadline = (sentence: string) => (nowMs < deadlineMs ? waiting(sentence) : inconclusive(sentence))

  const commits = filterByGroup(evidence.history.commits, group)
  const lagSamples = evidence.lags.get(group) ?? []
  const lastSample = lagSamples.at(-1)
  if (lastSample === undefined || commits.length === 0) return waitUntilDeadline(`${group} has committed no offset in this run.`)

  const lastHighSample = lagSamples.findLast(it => it.lag >= lagLimit)
  if (lastHighSample !== undefined && lastHighSample.atMs >= deadlineMs) return failForLag(group, lastHighSample, evidence)

  const firstRecoveredSample = lagSamples.find(it => it.atMs >= faultsEndMs && it.atMs > (lastHighSample?.atMs ?? 0))
  const wasMeasuredAtEnd = lastSample.atMs >= scenarioEndMs
  if (firstRecoveredSample === undefined || !wasMeasuredAtEnd) {
    const mayGetAnotherSample = nowMs < Math.max(deadlineMs, scenarioEndMs) + measureTimeoutMs
    if (mayGetAnotherSample) return waiting(`${group} has a lag of ${plural(lastSample.lag, 'record')}.`)
    return inconclusive(`The lag of ${group} could not be measured at the end.`)
  }

  // A low lag proves nothing unless the group is still making progress.
  const hasCommittedSinceFaults = commits.some(it => it.atMs >= faultsEndMs)
  if (!hasCommittedSinceFaults) return waitUntilDeadline(`${group} has committed no offset since the last fault.`)
  return judgeRecoveryTime(expectation, { lagSamples, lastHighSample, firstRecoveredSample, faultsEndMs, deadlineMs })
}

const filterByGroup = (events: readonly ClientEvent[], group: string): ClientEvent[] =>
  events.filter(it => it.group === nameHash(group))

/** The deadline is `withinMs` after the last fault, plus the delays that even a correct application has. */
function findRecoveryDeadline({ group, withinMs }: ExpectationOf<'group'>, evidence: Evidence): number {
  const faultsEndMs = lastFaultEndMs(evidence)
  const transactionWaitMs = findTransactionWait(filterByGroup(evidence.history.commitRequests, group), faultsEndMs)
  return faultsEndMs + withinMs + findCommitDelay(group, evidence) + transactionWaitMs
}

/** Lag is measured by committed offsets, so a group that may still commit gets one more commit interval. */
function findCommitDelay(group: string, { history, isApplicationGone }: Evidence): number {
  const commits = filterByGroup(history.commits, group)
  const hasMembers = filterByGroup(history.assignments, group).length > 0
  const mayCommit = !isApplicationGone && (hasMembers || commits.length > 0)
  return mayCommit ? findCommitInterval(commits) : 0
}

/** The median time between two commits of a partition. */
function findCommitInterval(commits: readonly ClientEvent[]): number {
  const intervalsMs = [...groupedBy(commits, hashedPartitionKey).values()].flatMap(partitionCommits =>
    partitionCommits.slice(1).map((commit, index) => commit.atMs - (partitionCommits[index]?.atMs ?? 0)),
  )
  return intervalsMs.toSorted((a, b) => a - b)[Math.floor(intervalsMs.length / 2)] ?? slowCommitMs
}

/** Kafka's default `transaction.timeout.ms`, plus the interval at which the coordinator checks it. */
const transactionTimeoutMs = 70_000

/**
 * Returns how long the group may have been blocked by a transaction that it had left open during the faults. That is the time from the
 * end of the faults until the same producer committed offsets again.
 * Even a correct application can have this delay. A new producer would abort the old transaction, but Spring, for example, creates its
 * producer only once it has received records. If the open transaction withholds those records, it has to time out first.
 */
function findTransactionWait(commitRequests: readonly ClientEvent[], faultsEndMs: number): number {
  const transactionalRequests = commitRequests.filter(isTransactional)
  const wasLeftOpen = (request: ClientEvent) => request.end === undefined
  const openProducerIds = transactionalRequests
    .filter(it => wasLeftOpen(it) && it.atMs < faultsEndMs)
    .map(it => producerIdOf(it.producer))
  const firstResumedRequest = transactionalRequests.find(
    it => it.atMs >= faultsEndMs && openProducerIds.includes(producerIdOf(it.producer)),
  )
  return firstResumedRequest === undefined ? 0 : Math.min(firstResumedRequest.atMs - faultsEndMs, transactionTimeoutMs)
}

function failForLag(group: string, { lag, atMs }: ScenarioLag, evidence: Evidence): ScenarioVerdict {
  const sentence = `${group} still had a lag of ${plural(lag, 'record')} after ${durationText(atMs - lastFaultEndMs(evidence))}.`
  return { ...failWithPossibleTimeout(sentence), explanation: explainLag(evidence) }
}

interface Recovery {
  readonly lagSamples: readonly ScenarioLag[]
  /** The last sample at or above the limit. */
  readonly lastHighSample: ScenarioLag | undefined
  /** The first sample after the faults from which the lag stayed below the limit. */
  readonly firstRecoveredSample: ScenarioLag
  readonly faultsEndMs: number
  readonly deadlineMs: number
}

/** A group that has recovered passes, unless the deadline fell into the gap between its last high sample and its first low one. */
function judgeRecoveryTime({ group, under: lagLimit }: ExpectationOf<'group'>, recovery: Recovery): ScenarioVerdict {
  const { lagSamples, lastHighSample, firstRecoveredSample, faultsEndMs, deadlineMs } = recovery
  const peakLag = formatCount(lagSamples.reduce((highestLag, it) => Math.max(highestLag, it.lag), 0))
  if (lastHighSample === undefined) return passed(`The lag was never measured above ${peakLag}.`)
  if (firstRecoveredSample.atMs > deadlineMs) return inconclusive(`The lag of ${group} could not be measured at the deadline.`)
  const when =
    lastHighSample.atMs < faultsEndMs
      ? 'once the faults were over'
      : `after ${durationText(firstRecoveredSample.atMs - faultsEndMs)}`
  return passed(`The lag peaked at ${peakLag}, and was below ${formatCount(lagLimit)} ${when}.`)
}

/**
 * Fails if a partition has acknowledged no record for longer than `withinMs`. This goes by acknowledgements, since a partition can have a
 * leader and enough replicas in the metadata and still accept nothing.
 */
export function judgeWritable(
  { withinMs, topics }: Omit<ExpectationOf<'writable'>, 'kind'>,
  evidence: Evidence,
): ScenarioVerdict {
  // With acks=0, a record is never acknowledged.
  const attempts = evidence.history.produced.filter(it => it.acks !== 0)
  const byPartition = groupedBy(attempts, hashedPartitionKey)
  const pauses = evidence.logs.flatMap(log => {
    const partitionAttempts = byPartition.get(hashedPartitionKey(log))
    if (partitionAttempts === undefined) return []
    return [{ name: partitionName(log.topic, log.partition), ...findLongestPause(partitionAttempts, evidence) }]
  })
  const [longestPause] = pauses.toSorted((a, b) => b.durationMs - a.durationMs)
  if (longestPause === undefined) return inconclusive('No record was sent that could have been acknowledged.')
  if (longestPause.durationMs > withinMs)
    return failWithPossibleTimeout(`${longestPause.name} acknowledged no record for ${durationText(longestPause.durationMs)}.`)
  const unusedTopic = topics?.find(topic => !attempts.some(it => it.topic === nameHash(topic)))
  if (unusedTopic !== undefined) return inconclusive(`No record was sent to ${unusedTopic} that could have been acknowledged.`)
  const unfinishedPauses = pauses.filter(it => !it.isOver)
  if (unfinishedPauses.length > 0)
    return {
      ...inconclusive(`${unfinishedPauses[0]?.name} acknowledged no record after the last fault.`),
      // Marks the verdict as provisional, because these partitions may still acknowledge a record.
      pendingCount: unfinishedPauses.length,
    }
  return passed(`The longest pause was ${durationText(longestPause.durationMs)}, in ${longestPause.name}.`)
}

/**
 * Finds the longest time without an acknowledgement. It searches from the first fault until the first acknowledgement after the last
 * fault, or else until the last attempt. `isOver` says whether there was such an acknowledgement.
 */
function findLongestPause(attempts: readonly ClientEvent[], evidence: Evidence): { durationMs: number; isOver: boolean } {
  const faultsEndMs = lastFaultEndMs(evidence)
  let lastAcknowledgedMs = firstFaultMs(evidence)
  // An attempt counts at the time of its response. Without a response, `answeredMs` is 0, and the time of the request is used.
  const outcomes = attempts
    .map(it => ({ isAcknowledged: hasSucceeded(it), atMs: it.answeredMs || it.atMs }))
    .filter(it => it.atMs >= lastAcknowledgedMs)
  let durationMs = 0
  for (const { atMs, isAcknowledged } of outcomes.toSorted((a, b) => a.atMs - b.atMs)) {
    durationMs = Math.max(durationMs, atMs - lastAcknowledgedMs)
    if (!isAcknowledged) continue
    lastAcknowledgedMs = atMs
    if (atMs >= faultsEndMs) return { durationMs, isOver: true }
  }
  return { durationMs, isOver: false }
}

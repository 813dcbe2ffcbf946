// Names the likely bug of an application that has stopped making progress in a scenario. The causes are tried from the most to the least
// certain: the brokers keep rejecting its requests, it has left a transaction open, or it is stuck at a poison record.
// The `Evidence` of a run has the clients' requests (`history`), the topics' records (`logs`) and the injected faults (`disruptions`).
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { nameHash, producerIdOf, unanswered } from '../../../../broker-core/traffic/journal/journal.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { adviceFor } from '../../../diagnosis/error-table.ts'
import type { LikelyBug } from '../../../contract/views/scenarios.ts'
import { likelyBugs, listCandidates } from './likely-bugs.ts'
import {
  type ClientEvent,
  findStoredRecord,
  hasSucceeded,
  isFromApplication,
  isTransactional,
  hashedPartitionKey,
} from './run-evidence.ts'
import { type Disruption, type Evidence, lastFaultEndMs } from './verdict.ts'

export function diagnoseStall(evidence: Evidence): LikelyBug {
  const observedBug = findLastingRejection(evidence) ?? findAbandonedTransaction(evidence)
  if (observedBug !== undefined) return observedBug
  const poison = tracePoison(evidence)
  const hasFetchedPoison = poison.delivery !== undefined
  const hasCommittedPastPoison = poison.commit !== undefined
  const isStuckAtPoison = hasFetchedPoison && !hasCommittedPastPoison
  return isStuckAtPoison ? likelyBugs.poison : likelyBugs.stalled
}

/** Finds an error that the application never recovered from: its last produce or commit for a partition failed after all faults. */
export function findLastingRejection(evidence: Evidence): LikelyBug | undefined {
  const { produced, commitRequests } = evidence.history
  const faultsEndMs = lastFaultEndMs(evidence)
  const answeredRequests = [...produced, ...commitRequests].filter(it => isFromApplication(it) && it.code !== unanswered)
  // Later entries overwrite earlier ones, which leaves the last request of each kind for each partition.
  const lastRequests = new Map(answeredRequests.map(it => [`${it.kind} ${hashedPartitionKey(it)}`, it]))
  const rejectedRequest = [...lastRequests.values()].find(it => !hasSucceeded(it) && it.atMs > faultsEndMs)
  if (rejectedRequest === undefined) return undefined
  const error = errorName(rejectedRequest.code)
  const { cause, fix } = adviceFor(error)
  const count = plural(answeredRequests.filter(it => it.code === rejectedRequest.code).length, 'attempt')
  return { cause: `The brokers rejected ${count} with ${error}, and the application did not recover. ${cause}`, fix }
}

/** Finds a transaction that the application has neither committed nor aborted, in its current instance or in one before its restart. */
function findAbandonedTransaction(evidence: Evidence): LikelyBug | undefined {
  // If the application was never restarted, this is 0, and all attempts count as those of the current instance.
  const restartMs = evidence.disruptions.findLast(interruptsInstance)?.untilMs ?? 0
  // An attempt is one try to produce a record. Only transactional ones matter here.
  const attempts = evidence.history.produced.filter(it => isFromApplication(it) && isTransactional(it))
  const attemptsSinceRestart = attempts.filter(it => it.atMs >= restartMs)
  if (attemptsSinceRestart.some(it => isInUnendedTransaction(it) && isTransactionOverdue(it, evidence)))
    return likelyBugs.transactionTimeout

  // If the application restarts with the same transactional id, it gets the same producer id, and the broker aborts its old transaction.
  // So if a producer id is not used again after the restart, its transaction may have been left open.
  const currentProducerIds = new Set(attemptsSinceRestart.map(it => producerIdOf(it.producer)))
  const orphanedAttempt = attempts.findLast(
    it => it.atMs < restartMs && isInUnendedTransaction(it) && !currentProducerIds.has(producerIdOf(it.producer)),
  )
  if (orphanedAttempt === undefined) return undefined
  // If the application has produced since the restart, it has done so under another producer id, which confirms the suspicion.
  const hasNewProducerId = currentProducerIds.size > 0
  const isStillOpen = findStoredRecord(orphanedAttempt, evidence.logs)?.state === 'open'
  if (hasNewProducerId || isStillOpen) return likelyBugs.openTransaction
  // Otherwise the application may just as well have stalled for another reason, so both bugs are named.
  return listCandidates(likelyBugs.openTransaction, likelyBugs.stalled)
}

/** `planned.application` is what a fault does to the application. Every action interrupts an instance, except `start`, which adds one. */
const interruptsInstance = ({ planned }: Disruption): boolean =>
  planned?.application !== undefined && planned.application !== 'start'

/** `attempt.end` is the request that committed or aborted the transaction of this produce attempt. */
const isInUnendedTransaction = (attempt: ClientEvent): boolean => hasSucceeded(attempt) && attempt.end === undefined

/**
 * A transaction should have ended if its record was produced before `endMs`, when the scenario's input and faults ended. A later one may
 * still be in progress, unless the broker has already aborted it.
 */
const isTransactionOverdue = (attempt: ClientEvent, { endMs, logs }: Evidence): boolean =>
  attempt.atMs < endMs || findStoredRecord(attempt, logs)?.state === 'aborted'

interface PoisonTrace {
  /** The first fetch that got as far as the poison record. */
  readonly delivery?: ClientEvent | undefined
  /** The first commit past it. */
  readonly commit?: ClientEvent | undefined
}

/** Finds out how far the application got with the scenario's last poison record. Empty if the scenario has none. */
export function tracePoison({ disruptions, history }: Evidence): PoisonTrace {
  const poison = disruptions.findLast(it => it.poison)?.poison
  if (poison === undefined) return {}
  // The history stores a hash in place of each topic's name.
  const topicHash = nameHash(poison.topic)
  // Poison records are always produced to partition 0.
  const isInPoisonPartition = (event: ClientEvent) => event.topic === topicHash && event.partition === 0
  return {
    delivery: history.fetched.find(fetch => isInPoisonPartition(fetch) && fetch.offset + fetch.count > poison.offset),
    commit: history.commits.find(commit => isInPoisonPartition(commit) && commit.offset > poison.offset),
  }
}

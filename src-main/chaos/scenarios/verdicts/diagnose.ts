// Names the likely bug of an application that has lost, duplicated or reordered an input record in a scenario. It goes by the requests
// that the brokers saw for that record: its deliveries, the attempts to produce its output, and the commit of its offset. Each request has
// an `order`, its position among the requests to all brokers. If the requests fit several bugs, all of them are listed.
// `evidence` is everything recorded in the run. Its `disruptions` are the injected faults and poison records (malformed inputs).
import { unanswered } from '../../../../broker-core/traffic/journal/journal.ts'
import type { ApplicationFault } from '../scenario.ts'
import { diagnoseStall, tracePoison } from './diagnose-stall.ts'
import { type LikelyBug, likelyBugs, listCandidates } from './likely-bugs.ts'
import type { LinkedInput } from './link-records.ts'
import {
  type ClientEvent,
  findAssignment,
  findStoredRecord,
  hasSucceeded,
  isFromApplication,
  isTransactional,
} from './run-evidence.ts'
import type { Disruption, Evidence } from './verdict.ts'

/** `early` means that the input was committed before it had an output, and `aborted` that an aborted input got an output. */
export type InputProblem = 'missing' | 'duplicated' | 'reordered' | 'early' | 'aborted'

/** What the brokers saw of one input record. */
export interface Trace {
  readonly input: LinkedInput
  /** The request that produced the input record itself. */
  readonly produced: ClientEvent | undefined
  /** The fetches that returned the record. */
  readonly deliveries: readonly ClientEvent[]
  /** The first commit past the record. */
  readonly commit: ClientEvent | undefined
  /** Earlier requests to commit past the record, which did not take effect. */
  readonly failedCommits: readonly ClientEvent[]
  /** The attempts to produce its output. */
  readonly attempts: readonly ClientEvent[]
}

/** All `affectedInputs` have the problem, and `trace` belongs to the first of them. */
export function diagnoseInput(
  problem: InputProblem,
  trace: Trace,
  affectedInputs: readonly LinkedInput[],
  evidence: Evidence,
): LikelyBug {
  if (problem === 'aborted') return likelyBugs.readUncommitted
  if (problem === 'duplicated') return diagnoseDuplicate(trace, evidence)
  if (problem === 'reordered') return diagnoseReordering(trace)
  const hasLateOutput = problem === 'early' && trace.input.outputs.length > 0
  return hasLateOutput ? diagnoseLateOutput(trace) : diagnoseMissing(trace, affectedInputs, evidence)
}

function diagnoseDuplicate(trace: Trace, evidence: Evidence): LikelyBug {
  const { input, deliveries, attempts } = trace
  // If the input topic has the same record twice, the application has failed to recognize the duplicate.
  const equalInputs = input.log.records.filter(it => it.checksum === input.record.checksum)
  if (equalInputs.length > 1) return likelyBugs.noDeduplication
  const [firstAttempt] = attempts
  const lastAttempt = attempts.at(-1)
  if (firstAttempt === undefined || lastAttempt === undefined) return likelyBugs.redelivery

  const wasRedeliveredBetweenAttempts = deliveries.some(it => it.order > firstAttempt.order && it.order < lastAttempt.order)
  const isProducerRetry = !hasSucceeded(firstAttempt) && !isTransactional(firstAttempt) && !wasRedeliveredBetweenAttempts
  if (isProducerRetry || deliveries.length < 2) return likelyBugs.noIdempotence

  const precedingFault = findLastApplicationFault(lastAttempt.atMs, evidence)
  return isTransactional(firstAttempt)
    ? diagnoseTransactionalRedelivery(trace, precedingFault)
    : diagnosePlainRedelivery(trace, precedingFault)
}

/** Whether the scenario acted on the application itself, for example by stopping or freezing an instance. */
const isApplicationFault = ({ planned }: Disruption): boolean => planned?.application !== undefined

const findLastApplicationFault = (beforeMs: number, { disruptions }: Evidence): ApplicationFault | undefined =>
  disruptions.findLast(it => isApplicationFault(it) && it.fromMs <= beforeMs)?.planned?.application

function diagnoseTransactionalRedelivery({ commit }: Trace, precedingFault: ApplicationFault | undefined): LikelyBug {
  if (commit === undefined || !isTransactional(commit)) return likelyBugs.offsetsOutsideTransaction
  // A frozen instance wakes up after another one has taken over its partitions.
  if (precedingFault === 'freeze') return likelyBugs.unfencedZombie
  return listCandidates(likelyBugs.unfencedZombie, likelyBugs.redelivery)
}

function diagnosePlainRedelivery({ failedCommits }: Trace, precedingFault: ApplicationFault | undefined): LikelyBug {
  // When a second instance starts, or an instance is stopped gracefully, the consumer has the chance to commit first.
  const wasGracefulHandover = precedingFault === 'start' || precedingFault === 'stop'
  return wasGracefulHandover && failedCommits.length === 0 ? likelyBugs.noCommitOnRevoke : likelyBugs.redelivery
}

function diagnoseReordering({ attempts }: Trace): LikelyBug {
  const wasRetried = attempts.some(it => !hasSucceeded(it))
  return wasRetried ? listCandidates(likelyBugs.reorderedRetry, likelyBugs.parallelKeys) : likelyBugs.parallelKeys
}

/** The input has an output, but that was stored only after the input's offset had been committed. */
function diagnoseLateOutput({ attempts, commit }: Trace): LikelyBug {
  if (attempts.some(isTransactional)) return likelyBugs.offsetsOutsideTransaction
  const wasSentBeforeCommit = commit !== undefined && attempts.some(it => it.order < commit.order)
  return wasSentBeforeCommit ? likelyBugs.noFlush : listCandidates(likelyBugs.earlyCommit, likelyBugs.noFlush)
}

function diagnoseMissing(trace: Trace, missingInputs: readonly LinkedInput[], evidence: Evidence): LikelyBug {
  const { commit, attempts } = trace
  if (commit === undefined) return diagnoseStall(evidence)
  const lastAttempt = attempts.at(-1)
  if (lastAttempt === undefined) return diagnoseUnsentOutput(trace, commit, missingInputs, evidence)
  return diagnoseSentOutput(lastAttempt, commit, evidence)
}

/** The input was committed and its output reached a broker, but the log does not have the expected output. */
function diagnoseSentOutput(attempt: ClientEvent, commit: ClientEvent, evidence: Evidence): LikelyBug {
  const storedRecord = findStoredRecord(attempt, evidence.logs)
  const isStoredAsSent = storedRecord?.state === 'visible' && storedRecord.checksum === attempt.checksum
  if (isStoredAsSent) return likelyBugs.changedOutput
  if (isTransactional(attempt)) {
    if (!isTransactional(commit)) return likelyBugs.offsetsOutsideTransaction
    // A transactional commit has the order of the request that ended its transaction.
    const isInSameTransaction = attempt.end?.order === commit.order
    return isInSameTransaction ? diagnoseStall(evidence) : likelyBugs.noRewind
  }
  if (attempt.acks === 0) return likelyBugs.weakAcks
  const hasAcksAll = attempt.acks < 0
  if (hasSucceeded(attempt)) return hasAcksAll ? likelyBugs.uncleanElection : likelyBugs.weakAcks
  const wasCommittedWithoutResponse = commit.order < attempt.order || attempt.code === unanswered
  return wasCommittedWithoutResponse ? likelyBugs.noFlush : likelyBugs.ignoredError
}

/** The input was committed, although no output for it ever reached a broker. */
function diagnoseUnsentOutput(
  trace: Trace,
  commit: ClientEvent,
  missingInputs: readonly LinkedInput[],
  evidence: Evidence,
): LikelyBug {
  const partitionCommits = evidence.history.commits.filter(it => it.topic === commit.topic && it.partition === commit.partition)
  const delivery = findDeliveryToCommitter(trace, commit, evidence)
  if (delivery === undefined) {
    const isFirstCommit = commit === partitionCommits[0]
    return isFirstCommit ? likelyBugs.startsAtLatest : likelyBugs.seeksPast
  }
  if (wasInProgressWithPoison(delivery, commit, evidence)) return likelyBugs.poisonDropsBatch

  const nextFault = evidence.disruptions.find(it => isApplicationFault(it) && it.untilMs >= commit.atMs)
  if (nextFault === undefined) return listCandidates(likelyBugs.skipped, likelyBugs.ignoredError)
  // An early commit is the likely cause only if it was the last commit before the fault, and every input up to it is missing.
  // Otherwise the application may just as well have skipped the record.
  const hasCommittedAgainBeforeFault = partitionCommits.some(it => it.order > commit.order && it.atMs < nextFault.fromMs)
  if (hasCommittedAgainBeforeFault || !isAllMissingUpToCommit(trace.input, commit, missingInputs))
    return listCandidates(likelyBugs.skipped, likelyBugs.earlyCommit)
  return diagnoseInterruptedWork(commit, nextFault, evidence)
}

/** Finds the fetch that gave the record to the member which then committed it. */
function findDeliveryToCommitter({ deliveries }: Trace, commit: ClientEvent, { history }: Evidence): ClientEvent | undefined {
  const member = findAssignment(commit, history)?.member
  const firstAssignmentOrder = history.assignments.find(it => it.member === member)?.order ?? 0
  return deliveries.find(it => it.order > firstAssignmentOrder && it.order < commit.order)
}

/** Whether a record and the poison record were both delivered but not yet committed at some moment. */
function wasInProgressWithPoison(delivery: ClientEvent, commit: ClientEvent, evidence: Evidence): boolean {
  const poison = tracePoison(evidence)
  if (poison.delivery === undefined || poison.commit === undefined) return false
  return delivery.order < poison.commit.order && commit.order > poison.delivery.order
}

/** Whether every input from this one up to the committed offset is missing. It compares only the counts. */
function isAllMissingUpToCommit(
  { log, record }: LinkedInput,
  commit: ClientEvent,
  missingInputs: readonly LinkedInput[],
): boolean {
  const missingBelowCommit = missingInputs.filter(it => it.log === log && it.record.offset < commit.offset)
  return missingBelowCommit.length >= commit.offset - record.offset
}

/** The application committed records that it had not finished, and a fault then kept it from finishing them. */
function diagnoseInterruptedWork(commit: ClientEvent, fault: Disruption, { history }: Evidence): LikelyBug {
  if (commit.atMs >= fault.fromMs) {
    const faultKind = fault.planned?.application
    if (faultKind === 'stop') return likelyBugs.commitOnShutdown
    // These two add an instance, which causes a rebalance.
    if (faultKind === 'replace' || faultKind === 'start') return likelyBugs.commitOnRevoke
  }
  const hasProducer = history.produced.some(isFromApplication)
  return hasProducer ? listCandidates(likelyBugs.earlyCommit, likelyBugs.noFlush) : likelyBugs.earlyCommit
}

import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { nameHash, producerIdOf, unanswered } from '../../../../broker-core/traffic/journal/journal.ts'
import { plural } from '../../../shared/text/numbers.ts'
import { adviceFor } from '../../../monitoring/diagnosis/error-table.ts'
import {
  type ClientEvent,
  findAssignment,
  partitionKey,
  type TopicLog,
  type LoggedRecord,
  isFromApplication,
  isTransactional,
  hasSucceeded,
} from './run-evidence.ts'
import { type LikelyBug, likelyBugs as bugs, listCandidates } from './likely-bugs.ts'
import type { LinkedInput } from './link-records.ts'
import { type Evidence, lastFaultEndMs } from './verdict.ts'

// Names the bug behind a failure. What the brokers observed comes first, and a guess between several bugs lists them all.

export type InputProblem = 'missing' | 'duplicated' | 'reordered' | 'early' | 'aborted'

/** What the brokers saw of one input record. */
export interface Trace {
  readonly input: LinkedInput
  readonly produced: ClientEvent | undefined
  readonly deliveries: readonly ClientEvent[]
  /** The first commit that covers the record, and the requests before it that did not take effect. */
  readonly commit: ClientEvent | undefined
  readonly failedCommits: readonly ClientEvent[]
  /** The attempts to produce its output. */
  readonly attempts: readonly ClientEvent[]
}

/** Returns the record that is now at the offset of a produced one. */
export const findStored = (event: ClientEvent, logs: readonly TopicLog[]): LoggedRecord | undefined =>
  logs.find(it => partitionKey(it) === partitionKey(event))?.records.find(it => it.offset === event.offset)

/** Finds an error that outlasted the faults, and that the application never recovered from. The advice is the doctor's. */
export function findRunRejection(evidence: Evidence): LikelyBug | undefined {
  const { produced, commitRequests } = evidence.history
  const calmMs = lastFaultEndMs(evidence)
  const requests = [...produced, ...commitRequests].filter(it => isFromApplication(it) && it.code !== unanswered)
  const latest = new Map(requests.map(it => [`${it.kind} ${partitionKey(it)}`, it]))
  const last = [...latest.values()].find(it => !hasSucceeded(it) && it.atMs > calmMs)
  if (last === undefined) return undefined
  const error = errorName(last.code)
  const { cause, fix } = adviceFor(error)
  const count = plural(requests.filter(it => it.code === last.code).length, 'attempt')
  return { cause: `The brokers rejected ${count} with ${error}, and the application did not recover. ${cause}`, fix }
}

/** Finds a transaction that the application never ended. A stable transactional id keeps its producer id across a restart. */
function findAbandonedTransaction({ history, logs, disruptions, endMs }: Evidence): LikelyBug | undefined {
  const restartMs = disruptions.findLast(it => (it.planned?.application ?? 'start') !== 'start')?.untilMs ?? 0
  const sent = history.produced.filter(it => isFromApplication(it) && isTransactional(it))
  const findState = (event: ClientEvent) => findStored(event, logs)?.state
  const unended = sent.filter(it => hasSucceeded(it) && it.end === undefined)
  if (unended.some(it => it.atMs >= restartMs && (it.atMs < endMs || findState(it) === 'aborted'))) return bugs.transactionTimeout
  const laterIds = new Set(sent.filter(it => it.atMs >= restartMs).map(it => producerIdOf(it.producer)))
  const orphan = unended.findLast(it => it.atMs < restartMs && !laterIds.has(producerIdOf(it.producer)))
  if (orphan === undefined) return undefined
  return laterIds.size > 0 || findState(orphan) === 'open'
    ? bugs.openTransaction
    : listCandidates(bugs.openTransaction, bugs.stalled)
}

/** Returns the first delivery of a poison record, and the first commit past it. */
function tracePoison({ disruptions, history }: Evidence) {
  const poison = disruptions.findLast(it => it.poison)?.poison
  if (poison === undefined) return {}
  const topic = nameHash(poison.topic)
  const findPast = (events: readonly ClientEvent[], findEnd: (event: ClientEvent) => number) =>
    events.find(it => it.topic === topic && it.partition === 0 && findEnd(it) > poison.offset)
  return { delivery: findPast(history.fetched, it => it.offset + it.count), commit: findPast(history.commits, it => it.offset) }
}

export function diagnoseStall(evidence: Evidence): LikelyBug {
  const poison = tracePoison(evidence)
  const guess = poison.delivery !== undefined && poison.commit === undefined ? bugs.poison : bugs.stalled
  return findRunRejection(evidence) ?? findAbandonedTransaction(evidence) ?? guess
}

/** For a record that was committed, although no output for it reached a broker. */
function diagnoseUnprocessed(trace: Trace, commit: ClientEvent, missing: readonly LinkedInput[], evidence: Evidence): LikelyBug {
  const { history, disruptions } = evidence
  const { log, record } = trace.input
  const commits = history.commits.filter(it => it.topic === commit.topic && it.partition === commit.partition)
  const member = findAssignment(commit, history)?.member
  const joined = history.assignments.find(it => it.member === member)?.order ?? 0
  const delivery = trace.deliveries.find(it => it.order > joined && it.order < commit.order)
  if (delivery === undefined) return commit === commits[0] ? bugs.startsAtLatest : bugs.seeksPast
  const poison = tracePoison(evidence)
  if (poison.delivery && poison.commit && delivery.order < poison.commit.order && commit.order > poison.delivery.order)
    return bugs.poisonDropsBatch
  const fault = disruptions.find(it => it.planned?.application !== undefined && it.untilMs >= commit.atMs)
  const isLastCommit = fault !== undefined && !commits.some(it => it.order > commit.order && it.atMs < fault.fromMs)
  const missingUpToCommit = missing.filter(it => it.log === log && it.record.offset < commit.offset).length
  if (!isLastCommit || missingUpToCommit < commit.offset - record.offset)
    return listCandidates(bugs.skipped, fault === undefined ? bugs.ignoredError : bugs.earlyCommit)
  const during = commit.atMs >= fault.fromMs ? fault.planned?.application : undefined
  if (during === 'stop') return bugs.commitOnShutdown
  if (during === 'replace' || during === 'start') return bugs.commitOnRevoke
  return history.produced.some(isFromApplication) ? listCandidates(bugs.earlyCommit, bugs.noFlush) : bugs.earlyCommit
}

function diagnoseMissing(trace: Trace, missing: readonly LinkedInput[], evidence: Evidence): LikelyBug {
  const { commit, attempts } = trace
  const last = attempts.at(-1)
  if (commit === undefined) return diagnoseStall(evidence)
  if (last === undefined) return diagnoseUnprocessed(trace, commit, missing, evidence)
  const stored = findStored(last, evidence.logs)
  if (stored?.state === 'visible' && stored.checksum === last.checksum) return bugs.changedOutput
  if (isTransactional(last) && !isTransactional(commit)) return bugs.offsetsOutsideTransaction
  if (isTransactional(last)) return last.end?.order === commit.order ? diagnoseStall(evidence) : bugs.noRewind
  if (last.acks >= 0 && (hasSucceeded(last) || last.acks === 0)) return bugs.weakAcks
  if (hasSucceeded(last)) return bugs.uncleanElection
  return commit.order < last.order || last.code === unanswered ? bugs.noFlush : bugs.ignoredError
}

function diagnoseDuplicate({ input, deliveries, attempts, commit, failedCommits }: Trace, { disruptions }: Evidence): LikelyBug {
  const copies = input.log.records.filter(it => it.checksum === input.record.checksum).length
  if (copies > 1) return bugs.noDeduplication
  const [first] = attempts
  const last = attempts.at(-1)
  if (first === undefined || last === undefined) return bugs.redelivery
  const isRetry =
    !hasSucceeded(first) && !isTransactional(first) && !deliveries.some(it => it.order > first.order && it.order < last.order)
  if (isRetry || deliveries.length < 2) return bugs.noIdempotence
  const fault = disruptions.findLast(it => it.fromMs <= last.atMs && it.planned?.application !== undefined)?.planned?.application
  if (!isTransactional(first))
    return (fault === 'start' || fault === 'stop') && failedCommits.length === 0 ? bugs.noCommitOnRevoke : bugs.redelivery
  if ((commit?.producer ?? -1) < 0) return bugs.offsetsOutsideTransaction
  return fault === 'freeze' ? bugs.unfencedZombie : listCandidates(bugs.unfencedZombie, bugs.redelivery)
}

/** `trace` is that of the first of `inputs`, which all have the problem. */
export function diagnoseInput(
  problem: InputProblem,
  trace: Trace,
  inputs: readonly LinkedInput[],
  evidence: Evidence,
): LikelyBug {
  const { attempts, commit } = trace
  if (problem === 'aborted') return bugs.readUncommitted
  if (problem === 'duplicated') return diagnoseDuplicate(trace, evidence)
  if (problem === 'reordered')
    return attempts.some(it => !hasSucceeded(it)) ? listCandidates(bugs.reorderedRetry, bugs.parallelKeys) : bugs.parallelKeys
  if (problem === 'missing' || trace.input.outputs.length === 0) return diagnoseMissing(trace, inputs, evidence)
  if (attempts.some(isTransactional)) return bugs.offsetsOutsideTransaction
  return attempts.some(it => it.order < (commit?.order ?? 0)) ? bugs.noFlush : listCandidates(bugs.earlyCommit, bugs.noFlush)
}

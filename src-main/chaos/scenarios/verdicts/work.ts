// A scenario injects faults (`disruptions`) while an application is running, and then checks expectations such as "no record is lost".
// An idle application would pass every check, so this file requires "work": records that it has processed before and after each fault.
// The events in the request history identify topics and groups by the hashes of their names.
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { WorkView } from '../../../contract/views/scenarios.ts'
import { type Expectation, formatFullList } from '../scenario.ts'
import { type ClientEvent, type RequestHistory, isCommitted, isFromApplication, hasSucceeded } from './run-evidence.ts'
import { type Disruption, type Evidence, inconclusive, type ScenarioVerdict } from './verdict.ts'

/** What an application must be seen doing for an expectation to say anything about it. */
export interface Work {
  /** Such as "consumed # of orders". It follows "The application", and `#` stands for the number of records. */
  readonly phrase: string
  /** Counts the records from `fromMs` up to, but not including, `untilMs`. By default, there is no end. */
  count(fromMs: number, untilMs?: number): number
}

function toWork(phrase: string, events: readonly { readonly atMs: number; readonly count: number }[]): Work {
  const count = (fromMs: number, untilMs = Number.POSITIVE_INFINITY) =>
    events.reduce((sum, it) => sum + (it.atMs >= fromMs && it.atMs < untilMs ? it.count : 0), 0)
  return { phrase, count }
}

/** Chooses what counts as work for an expectation: consuming its input, the activity of its group, or else producing its output. */
export function findWork(expectation: Expectation, { produced, fetched, commits, assignments }: RequestHistory): Work {
  // For the kinds `baseline` and `result`, the input counts, because a filter or an aggregate may have little output, and a sink has none.
  // In a baseline run, an application that has fetched nothing is taken to be only a producer.
  const mayBeConsumer = expectation.kind === 'result' || fetched.length > 0
  if ('input' in expectation && expectation.input !== undefined && mayBeConsumer) {
    const topic = nameHash(expectation.input)
    return toWork(
      `consumed # of ${expectation.input}`,
      fetched.filter(it => it.topic === topic),
    )
  }
  if ('group' in expectation) {
    const group = nameHash(expectation.group)
    const groupCommits = commits.filter(it => it.group === group)
    // This kind checks that no offset is committed before its output was written, so it needs commits in the input topic, `from`.
    if (expectation.kind === 'committed-early')
      return toWork(
        `committed # of ${expectation.from}`,
        groupCommits.filter(it => it.topic === nameHash(expectation.from)),
      )
    const topics = new Set([...groupCommits, ...assignments.filter(it => it.group === group)].map(it => it.topic))
    return toWork(
      `consumed # in the group ${expectation.group}`,
      fetched.filter(it => topics.has(it.topic)),
    )
  }
  // `to` is a single output topic. If an expectation names no topics, all of them count.
  const topics = 'to' in expectation ? [expectation.to] : expectation.topics
  const hashes = topics && new Set(topics.map(nameHash))
  const outputs = produced.filter(it => isApplicationOutput(it) && (hashes === undefined || hashes.has(it.topic)))
  return toWork(
    `produced #${topics === undefined ? '' : ` to ${formatFullList(topics)}`}`,
    outputs.map(({ atMs }) => ({ atMs, count: 1 })),
  )
}

/** False for the scenario's own input, for rejected records, and for transactions that are aborted or still open. */
const isApplicationOutput = (event: ClientEvent): boolean =>
  isFromApplication(event) && (hasSucceeded(event) || event.acks === 0) && isCommitted(event)

/**
 * Adds the counts of work to a verdict. A pass (`met`) becomes inconclusive if any count is zero, or if a fault missed the application.
 * `pendingCount` marks a verdict that may still change, because more work may follow.
 */
export function inconclusiveIfIdle(verdict: ScenarioVerdict, expectation: Expectation, evidence: Evidence): ScenarioVerdict {
  const { history, disruptions } = evidence
  const requiredWork = findWork(expectation, history)
  // A fault lasts from `fromMs` to `untilMs`. The undisturbed period before it began at `sinceMs`.
  const work = disruptions.map(
    (it): WorkView => ({
      fault: it.sentence,
      before: requiredWork.count(it.sinceMs, it.fromMs),
      after: requiredWork.count(it.untilMs),
    }),
  )
  const counts = { work, records: requiredWork.count(0) }
  if (verdict.state !== 'met') return { ...verdict, ...counts }
  const noWorkText = `The application ${requiredWork.phrase.replace('#', 'no records')}`
  if (counts.records === 0) return { ...inconclusive(`${noWorkText}.`), ...counts, pendingCount: 1 }
  const miss = disruptions.map(it => it.miss ?? findMiss(it, evidence)).find(it => it !== undefined)
  if (miss !== undefined) return { ...inconclusive(miss), ...counts }
  // A fault that is triggered by the application's very first request (`isFirst`) needs no work before it.
  const idleBefore = work.find((it, index) => it.before === 0 && disruptions[index]?.planned?.trigger?.isFirst !== true)
  if (idleBefore !== undefined) return { ...inconclusive(`${noWorkText} before this fault: ${idleBefore.fault}`), ...counts }
  const idleAfter = work.find(it => it.after === 0)
  if (idleAfter !== undefined)
    return { ...inconclusive(`${noWorkText} after this fault: ${idleAfter.fault}`), ...counts, pendingCount: 1 }
  return { ...verdict, ...counts }
}

/** Returns an explanation if a fault on a broker missed the application, because the application did not depend on that broker. */
function findMiss(disruption: Disruption, { history, logs }: Evidence): string | undefined {
  const { planned, sentence } = disruption
  const { broker, follower: followerFault, cut: networkCut, topic } = planned?.fault ?? {}
  if (broker === undefined) return undefined
  // A fault that names no topic affects every topic with a replica on the broker.
  const affectedLogs = logs.filter(it => it.replicas.includes(broker) && it.topic === (topic ?? it.topic))
  const affectedTopics = new Set(affectedLogs.map(it => nameHash(it.topic)))
  const isInAffectedTopic = (event: ClientEvent) => affectedTopics.has(event.topic)
  if (followerFault !== undefined) {
    if (dependedOnFollower(history, disruption, isInAffectedTopic)) return undefined
    return `This fault missed the application, which sent no record with acks=all that depended on it: ${sentence}`
  }
  if (networkCut !== undefined && hasEscapedNetworkCut(history, disruption, broker))
    return `This fault missed the application, which does not use acks=all but sent no record to that broker meanwhile: ${sentence}`
  const produced = history.produced.filter(isFromApplication)
  const events = [...produced, ...history.fetched, ...history.commitRequests, ...history.assignments]
  const usesBroker = events.some(it => it.broker === broker || isInAffectedTopic(it))
  return usesBroker ? undefined : `This fault missed the application, which does not use that broker: ${sentence}`
}

/** A slow follower delays only records with acks=all, and fetches. A fetch may get those records only after the fault has ended. */
function dependedOnFollower(
  { produced, fetched }: RequestHistory,
  fault: Disruption,
  isInAffectedTopic: (event: ClientEvent) => boolean,
): boolean {
  const sentWithAcksAll = produced.filter(it => isFromApplication(it) && hasAcksAll(it))
  const hasDelayedRecord = sentWithAcksAll.some(it => isInAffectedTopic(it) && isDuringFault(it, fault))
  return hasDelayedRecord || fetched.some(it => isInAffectedTopic(it) && it.atMs >= fault.fromMs)
}

/**
 * A leader that is cut off from the other brokers can lose only records that it accepts with acks=0 or acks=1 during the fault. Returns
 * true if the application sent such records to that broker, but only at other times.
 */
function hasEscapedNetworkCut({ produced }: RequestHistory, fault: Disruption, broker: number): boolean {
  const weaklyAcked = produced.filter(it => isFromApplication(it) && it.broker === broker && !hasAcksAll(it))
  return weaklyAcked.length > 0 && !weaklyAcked.some(it => isDuringFault(it, fault))
}

/** The protocol encodes acks=all as -1. */
const hasAcksAll = ({ acks }: ClientEvent): boolean => acks < 0

/** `activeMs` is when the fault had reached every broker. A request that arrived earlier counts if its response came after that. */
function isDuringFault({ atMs, answeredMs }: ClientEvent, { fromMs, activeMs = fromMs, untilMs }: Disruption): boolean {
  return Math.max(atMs, answeredMs) >= activeMs && atMs <= untilMs
}

// A scenario injects faults (`disruptions`) while an application is running, and then checks expectations such as "no record is lost".
// An idle application would pass every check, so this file requires "work": records that it has processed before and after each fault.
// The events in the request history identify topics and groups by the hashes of their names.
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { WorkView } from '../../../contract/views/scenarios.ts'
import { type Expectation, formatFullList } from '../scenario.ts'
import { type ClientEvent, type RequestHistory, isCommitted, isFromApplication, hasSucceeded } from './run-evidence.ts'
import { type Disruption, type Evidence, inconclusive, provisional, type ScenarioVerdict } from './verdict.ts'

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
export function findWork(expectation: Expectation, history: RequestHistory): Work {
  // A `baseline` run records the application's result without faults, and a `result` run is compared with it. For both, the input counts,
  // because a filter or an aggregate may have little output, and a sink has none.
  if ((expectation.kind === 'baseline' || expectation.kind === 'result') && expectation.input !== undefined) {
    const isOnlyProducer = expectation.kind === 'baseline' && history.fetched.length === 0
    if (!isOnlyProducer) return findTopicConsumption(expectation.input, history)
  }
  // This kind checks that no offset is committed before its output was written, so it needs commits in the input topic, `from`.
  if (expectation.kind === 'committed-early') return findCommits(expectation.group, expectation.from, history)
  if ('group' in expectation) return findGroupConsumption(expectation.group, history)
  // The remaining kinds have either a single output topic, `to`, or a list of topics.
  return findOutput('to' in expectation ? [expectation.to] : expectation.topics, history)
}

function findTopicConsumption(topic: string, { fetched }: RequestHistory): Work {
  const topicHash = nameHash(topic)
  const fetches = fetched.filter(it => it.topic === topicHash)
  return toWork(`consumed # of ${topic}`, fetches)
}

function findCommits(group: string, topic: string, { commits }: RequestHistory): Work {
  const groupHash = nameHash(group)
  const topicHash = nameHash(topic)
  const matchingCommits = commits.filter(it => it.group === groupHash && it.topic === topicHash)
  return toWork(`committed # of ${topic}`, matchingCommits)
}

/** A Fetch request names no group. So this counts the fetches from every topic that the group has committed in or was assigned. */
function findGroupConsumption(group: string, { fetched, commits, assignments }: RequestHistory): Work {
  const groupHash = nameHash(group)
  const groupEvents = [...commits, ...assignments].filter(it => it.group === groupHash)
  const topicHashes = new Set(groupEvents.map(it => it.topic))
  const fetches = fetched.filter(it => topicHashes.has(it.topic))
  return toWork(`consumed # in the group ${group}`, fetches)
}

/** If `topics` is undefined, the output to all topics counts. */
function findOutput(topics: readonly string[] | undefined, { produced }: RequestHistory): Work {
  const topicHashes = topics && new Set(topics.map(nameHash))
  const outputs = produced.filter(it => isApplicationOutput(it) && (topicHashes === undefined || topicHashes.has(it.topic)))
  const phrase = topics === undefined ? 'produced #' : `produced # to ${formatFullList(topics)}`
  // Each of these events is a single record.
  const records = outputs.map(({ atMs }) => ({ atMs, count: 1 }))
  return toWork(phrase, records)
}

/** False for the scenario's own input, for rejected records, and for transactions that are aborted or still open. */
const isApplicationOutput = (event: ClientEvent): boolean =>
  isFromApplication(event) && (hasSucceeded(event) || event.acks === 0) && isCommitted(event)

/** Adds the counts of work to a verdict. A pass (`met`) becomes inconclusive if the run has not really tested the application. */
export function inconclusiveIfIdle(verdict: ScenarioVerdict, expectation: Expectation, evidence: Evidence): ScenarioVerdict {
  const requiredWork = findWork(expectation, evidence.history)
  // A fault lasts from `fromMs` to `untilMs`. The undisturbed period before it began at `sinceMs`.
  const workByFault = evidence.disruptions.map(
    (fault): WorkView => ({
      fault: fault.sentence,
      before: requiredWork.count(fault.sinceMs, fault.fromMs),
      after: requiredWork.count(fault.untilMs),
    }),
  )
  const counts = { work: workByFault, records: requiredWork.count(0) }
  const inconclusiveVerdict = verdict.state === 'met' ? findInconclusiveVerdict(requiredWork, counts, evidence) : undefined
  return { ...(inconclusiveVerdict ?? verdict), ...counts }
}

/**
 * Returns an inconclusive verdict if the application did no work at all, was missed by a fault, or did no work before or after a fault.
 * The verdict is provisional if later work could still change it.
 */
function findInconclusiveVerdict(
  { phrase }: Work,
  { work: workByFault, records: totalRecords }: { readonly work: readonly WorkView[]; readonly records: number },
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { disruptions } = evidence
  const noWorkText = `The application ${phrase.replace('#', 'no records')}`
  if (totalRecords === 0) return provisional(inconclusive(`${noWorkText}.`))

  // A fault already has `miss` if it was seen to miss the application during the run.
  const missText = disruptions.map(it => it.miss ?? findMiss(it, evidence)).find(it => it !== undefined)
  if (missText !== undefined) return inconclusive(missText)

  // A fault that is triggered by the application's very first request needs no work before it.
  const isTriggeredByFirstRequest = (faultIndex: number) => disruptions[faultIndex]?.planned?.trigger?.isFirst === true
  const idleBefore = workByFault.find((it, faultIndex) => it.before === 0 && !isTriggeredByFirstRequest(faultIndex))
  if (idleBefore !== undefined) return inconclusive(`${noWorkText} before this fault: ${idleBefore.fault}`)

  const idleAfter = workByFault.find(it => it.after === 0)
  if (idleAfter !== undefined) return provisional(inconclusive(`${noWorkText} after this fault: ${idleAfter.fault}`))
  return undefined
}

/** Returns an explanation if a fault on a broker missed the application, because the application did not depend on that broker. */
function findMiss(disruption: Disruption, { history, logs }: Evidence): string | undefined {
  const { planned, sentence } = disruption
  const { broker, follower: followerFault, cut: networkCut, topic } = planned?.fault ?? {}
  if (broker === undefined) return undefined
  // A fault that names no topic affects every topic with a replica on the broker.
  const affectedLogs = logs.filter(it => it.replicas.includes(broker) && (topic === undefined || it.topic === topic))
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

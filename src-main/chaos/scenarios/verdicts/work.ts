import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import type { WorkView } from '../../../contract/views/scenarios.ts'
import { type Expectation, formatFullList } from '../scenario.ts'
import { type ClientEvent, type RequestHistory, isCommitted, isFromApplication, hasSucceeded } from './run-evidence.ts'
import { type Disruption, type Evidence, inconclusive, type ScenarioVerdict } from './verdict.ts'

/** What an application must be seen doing for an expectation to say anything about it. */
export interface Work {
  /** Completes "The application has …", with the number of records at the `#`. */
  readonly phrase: string
  /** The number of records from the first time until just before the second. */
  count(fromMs: number, untilMs?: number): number
}

function toWork(phrase: string, events: readonly { readonly atMs: number; readonly count: number }[]): Work {
  const count = (fromMs: number, untilMs = Number.POSITIVE_INFINITY) =>
    events.reduce((sum, it) => sum + (it.atMs >= fromMs && it.atMs < untilMs ? it.count : 0), 0)
  return { phrase, count }
}

/** The scenario's own feed, rejected records and transactions that are aborted or still open are not work. */
export function findWork(expectation: Expectation, { produced, fetched, commits, assignments }: RequestHistory): Work {
  // A filter or an aggregate may have no output for a long time, and a sink has none. Their result shows what they did with the records.
  if ('input' in expectation && expectation.input !== undefined && (expectation.kind === 'result' || fetched.length > 0)) {
    const topic = nameHash(expectation.input)
    return toWork(
      `consumed # of ${expectation.input}`,
      fetched.filter(it => it.topic === topic),
    )
  }
  if ('group' in expectation) {
    const group = nameHash(expectation.group)
    const own = commits.filter(it => it.group === group)
    if (expectation.kind === 'committed-early')
      return toWork(
        `committed # of ${expectation.from}`,
        own.filter(it => it.topic === nameHash(expectation.from)),
      )
    const topics = new Set([...own, ...assignments.filter(it => it.group === group)].map(it => it.topic))
    return toWork(
      `consumed # in the group ${expectation.group}`,
      fetched.filter(it => topics.has(it.topic)),
    )
  }
  const topics = 'to' in expectation ? [expectation.to] : expectation.topics
  const hashes = topics && new Set(topics.map(nameHash))
  const outputs = produced.filter(
    it => isFromApplication(it) && (hasSucceeded(it) || it.acks === 0) && isCommitted(it) && hashes?.has(it.topic) !== false,
  )
  return toWork(
    `produced #${topics === undefined ? '' : ` to ${formatFullList(topics)}`}`,
    outputs.map(({ atMs }) => ({ atMs, count: 1 })),
  )
}

/** Adds the counts of work to a verdict, and turns a pass into an inconclusive result if any of them is zero or a fault missed. */
export function requireWork(verdict: ScenarioVerdict, expectation: Expectation, evidence: Evidence): ScenarioVerdict {
  const { history, disruptions } = evidence
  const done = findWork(expectation, history)
  const work = disruptions.map(
    (it): WorkView => ({ fault: it.sentence, before: done.count(it.sinceMs, it.fromMs), after: done.count(it.untilMs) }),
  )
  const counted = { work, records: done.count(0) }
  if (verdict.state !== 'met') return { ...verdict, ...counted }
  const none = `The application ${done.phrase.replace('#', 'no records')}`
  if (counted.records === 0) return { ...inconclusive(`${none}.`), ...counted, pendingCount: 1 }
  const miss = disruptions.map(it => it.miss ?? findMiss(it, evidence)).find(it => it !== undefined)
  if (miss !== undefined) return { ...inconclusive(miss), ...counted }
  const idleBefore = work.find((it, index) => it.before === 0 && disruptions[index]?.planned?.trigger?.isFirst !== true)
  if (idleBefore !== undefined) return { ...inconclusive(`${none} before this fault: ${idleBefore.fault}`), ...counted }
  const idleAfter = work.find(it => it.after === 0)
  if (idleAfter !== undefined)
    return { ...inconclusive(`${none} after this fault: ${idleAfter.fault}`), ...counted, pendingCount: 1 }
  return { ...verdict, ...counted }
}

/** A fault on a broker can run its course without the application ever depending on that broker. */
function findMiss(disruption: Disruption, { history, logs }: Evidence): string | undefined {
  const { planned, sentence, fromMs, activeMs = fromMs, untilMs } = disruption
  const { broker, follower, cut, topic } = planned?.fault ?? {}
  if (broker === undefined) return undefined
  const produced = history.produced.filter(isFromApplication)
  // A request that was held for the fault arrived before it.
  const isDuringFault = ({ atMs, answeredMs }: ClientEvent) => Math.max(atMs, answeredMs) >= activeMs && atMs <= untilMs
  const replicated = logs.filter(it => it.replicas.includes(broker) && it.topic === (topic ?? it.topic))
  const hashes = new Set(replicated.map(it => nameHash(it.topic)))
  if (follower !== undefined) {
    // Only these requests wait for followers. A fetch returns when they have caught up, which may be after the fault.
    const isHit =
      produced.some(it => it.acks < 0 && hashes.has(it.topic) && isDuringFault(it)) ||
      history.fetched.some(it => hashes.has(it.topic) && it.atMs >= fromMs)
    return isHit
      ? undefined
      : `This fault missed the application, which sent no record with acks=all that depended on it: ${sentence}`
  }
  // A leader that is cut off can lose only the records that it acknowledges meanwhile, without its followers.
  const unreplicated = produced.filter(it => cut !== undefined && it.broker === broker && it.acks >= 0)
  if (unreplicated.length > 0 && !unreplicated.some(isDuringFault))
    return `This fault missed the application, which does not use acks=all but sent no record to that broker meanwhile: ${sentence}`
  const events = [...produced, ...history.fetched, ...history.commitRequests, ...history.assignments]
  const isHit = events.some(it => it.broker === broker || hashes.has(it.topic))
  return isHit ? undefined : `This fault missed the application, which does not use that broker: ${sentence}`
}

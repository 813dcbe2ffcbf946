import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { nameHash } from '../../../../broker-core/traffic/journal/journal.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { type ExpectationOf, inWords } from '../scenario.ts'
import { explainAttempts, explainInputs } from '../verdicts/explain.ts'
import type { ClientEvent, RunEvidence } from '../verdicts/run-evidence.ts'
import { likelyBugs } from '../verdicts/likely-bugs.ts'
import {
  describePosition,
  type Evidence,
  failed,
  inconclusive,
  isOrAre,
  keepCommitted,
  passed,
  recordsIn,
  type ScenarioVerdict,
  waiting,
} from '../verdicts/verdict.ts'
import { comparePart, type Difference, type ExpectedPart, findChangedFields } from './compare-results.ts'
import { commandPart, type ResultEntry } from './run-result.ts'

/** How long the result of a fault-free run must stay the same. Kafka Streams holds its updates back until it commits, after 30 s. */
const quietMs = { committed: 2_000, usual: 10_000, beforeFirstCommit: 35_000 }
/** A producer that is still producing after this time has no final result. */
const producerLimitMs = 30_000
const baselineLimitMs = 600_000

export const isOnlyProducing = ({ fetched, assignments, produced }: RunEvidence): boolean =>
  fetched.length + assignments.length === 0 && produced.some(it => it.isApplication === 1)

/** Returns when the events had reached the end of every partition of the input. */
function findTimeAtEnd(
  events: readonly ClientEvent[],
  offsetOf: (event: ClientEvent) => number,
  input: string | undefined,
  { logs }: Evidence,
): number {
  const topic = nameHash(input ?? '')
  const times = logs
    .filter(log => log.topic === input)
    .flatMap(({ partition, records }) => {
      const last = records.findLast(it => it.state === 'visible')
      if (last === undefined) return []
      return [
        events.find(it => it.topic === topic && it.partition === partition && offsetOf(it) > last.offset)?.atMs ??
          Number.POSITIVE_INFINITY,
      ]
    })
  return Math.max(0, ...times)
}

const findFetchedMs = (input: string | undefined, evidence: Evidence): number =>
  findTimeAtEnd(evidence.history.fetched, it => it.offset + it.count, input, evidence)

const findCommittedMs = (input: string | undefined, evidence: Evidence): number =>
  findTimeAtEnd(evidence.history.commits, it => it.offset, input, evidence)

/** A fault-free run passes once the application has finished its input. */
export function judgeBaseline({ input }: ExpectationOf<'baseline'>, evidence: Evidence): ScenarioVerdict {
  const { history, result, nowMs, endMs, isApplicationGone } = evidence
  const idleMs = nowMs - Math.max(endMs, result?.changedMs ?? 0, history.fetched.at(-1)?.atMs ?? 0)
  const finished =
    result?.failure === undefined ? passed('The application has finished its input.') : inconclusive(result.failure)
  const working = waiting('The application is working on its input.')
  if (isOnlyProducing(history))
    return isApplicationGone || idleMs > quietMs.usual || nowMs - endMs > producerLimitMs ? finished : working
  if (nowMs - endMs > baselineLimitMs) return inconclusive('The application did not finish its input within 10 minutes.')
  if (findFetchedMs(input, evidence) > nowMs)
    return isApplicationGone || history.fetched.length === 0 || idleMs > quietMs.beforeFirstCommit
      ? inconclusive(`The application did not consume all records of ${input}. Name the topic that it consumes with --input.`)
      : working
  const sinceCommitMs = nowMs - findCommittedMs(input, evidence)
  const hasEntries = result?.failure === undefined && [...(result?.parts.values() ?? [])].some(it => it.length > 0)
  // A topic with heartbeats never becomes quiet.
  if (sinceCommitMs > quietMs.usual || (sinceCommitMs >= 0 && hasEntries && idleMs > quietMs.committed)) return finished
  const awaitsCommit = history.assignments.length > 0 && history.commits.length === 0 && !isApplicationGone
  return idleMs > (awaitsCommit ? quietMs.beforeFirstCommit : quietMs.usual) ? finished : working
}

const unitOf = ({ name, isAggregate }: ExpectedPart): string => (name === commandPart ? 'line' : isAggregate ? 'key' : 'record')

function describePart(part: ExpectedPart): string {
  const ignored = part.ignored.length === 0 ? '' : ` (without ${inWords(part.ignored)})`
  return `${part.isAggregate ? 'the last values of ' : ''}${plural(part.entries.length, unitOf(part))} in ${part.name}${ignored}`
}

/** Traces the input records that these entries came from, if a field links them. */
function fail(
  count: string,
  problem: 'missing' | 'duplicated',
  part: ExpectedPart,
  entries: readonly ResultEntry[],
  input: string | undefined,
  evidence: Evidence,
): ScenarioVerdict {
  const { name, link, isAggregate } = part
  const changed = findChangedFields(part, entries, evidence.result?.parts.get(name) ?? [])
  const isTooHigh = problem === 'duplicated' && changed.length > 0
  const missing = isAggregate ? 'missing or too low' : 'missing or changed'
  const detail = changed.length === 0 ? '' : ` in ${inWords(changed)}`
  const sentence = `${count} ${problem === 'missing' ? missing : isTooHigh ? 'too high' : problem}${detail}`
  // The result may still be on its way, and an aggregate may be between two updates.
  const awaited = entries.length
  // Nothing is delivered again once it has been committed, or once a producer has exited.
  const isFinal = input === undefined ? evidence.isApplicationGone : findCommittedMs(input, evidence) <= evidence.nowMs
  const verdict = { ...failed(`${sentence}.`), awaited, mayBeTimeout: problem === 'missing' && !isFinal }
  if (input === undefined) return { ...verdict, ...explainUnlinked(problem, entries, evidence) }
  if (isTooHigh && recordsIn(evidence.logs, 'aborted', input).length === 0)
    return { ...verdict, explanation: { records: [], ...likelyBugs.countedTwice } }
  if (link === undefined) return verdict
  const ids = new Set(entries.map(it => it.fields.get(link.output)))
  const outputsById = groupedBy(evidence.result?.parts.get(name) ?? [], it => it.fields.get(link.output))
  const inputs = recordsIn(evidence.logs, 'visible', input).flatMap(located => {
    const id = located.record.fields?.get(link.input)
    const own = outputsById.get(id) ?? []
    return ids.has(id) ? [{ ...located, outputs: own.flatMap(it => it.located ?? []), isIdSeen: own.length > 0 }] : []
  })
  const proven = keepCommitted(inputs, evidence.history)
  const shown = proven.length > 0 ? proven : inputs
  const [first] = shown
  if (first === undefined) return verdict
  const explanation = explainInputs(problem, shown, evidence, name === commandPart ? '' : name)
  return {
    ...verdict,
    evidence: `${sentence}, first for ${describePosition(first.log, first.record.offset)}.`,
    explanation: problem === 'missing' && first.isIdSeen ? { ...explanation, ...likelyBugs.changedOutput } : explanation,
    mayBeTimeout: verdict.mayBeTimeout && proven.length === 0,
  }
}

/** A producer has no input to trace, but the brokers may have seen its attempts to send the same records. */
function explainUnlinked(
  problem: 'missing' | 'duplicated',
  entries: readonly ResultEntry[],
  evidence: Evidence,
): Partial<ScenarioVerdict> {
  const lastAttempts = new Map(evidence.history.produced.map(it => [it.checksum, it]))
  const attempts = entries.flatMap(it => lastAttempts.get(it.located?.record.checksum ?? -1) ?? [])
  const wasRestarted = evidence.disruptions.some(it => it.planned?.application !== undefined)
  if (attempts[0] === undefined)
    return problem === 'missing' && wasRestarted ? { explanation: { records: [], ...likelyBugs.exitWithoutFlush } } : {}
  const loss = attempts[0].code === 0 ? 'lost' : 'dropped'
  return { explanation: explainAttempts(problem === 'missing' ? loss : problem, attempts, evidence) }
}

function judgeDifference(
  part: ExpectedPart,
  difference: Difference,
  { isOnce, input }: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const { missing, duplicated, unclear, unexpected } = difference
  const count = ({ length }: readonly unknown[]) =>
    `${formatCount(length)} of ${plural(part.entries.length, unitOf(part))} in ${part.name} ${isOrAre(length)}`
  if (missing.length > 0) return fail(count(missing), 'missing', part, missing, input, evidence)
  if (!isOnce) {
    const sentence = `${count(unclear)} different from the baseline. Duplicates would explain that, but could also hide a loss.`
    return unclear.length === 0 ? undefined : { ...inconclusive(sentence), awaited: unclear.length }
  }
  if (duplicated.length > 0) {
    const repeated = [...new Map(duplicated.map(it => [part.fields.map(field => it.fields.get(field)).join(), it])).values()]
    return fail(count(repeated), 'duplicated', part, repeated, input, evidence)
  }
  if (unclear.length > 0) return { ...failed(`${count(unclear)} different from the baseline.`), awaited: unclear.length }
  // An application may record each poison record that it sets aside.
  if (unexpected.length <= evidence.disruptions.filter(it => it.planned === undefined).length) return undefined
  return {
    ...failed(`The baseline lacks ${plural(unexpected.length, unitOf(part))} in ${part.name}.`),
    awaited: unexpected.length,
  }
}

/** Events with a growing number look like the updates of a total. A verdict on such records must hold for both. */
function judgePart(
  part: ExpectedPart,
  difference: Difference,
  expectation: ExpectationOf<'result'>,
  evidence: Evidence,
): ScenarioVerdict | undefined {
  const verdict = judgeDifference(part, difference, expectation, evidence)
  if (part.events === undefined) return verdict
  const asEvents = { ...part, entries: part.events, isAggregate: false }
  const all = comparePart(asEvents, evidence.result?.parts.get(part.name) ?? [])
  const doubt = (awaited: number, sentence: string) => ({
    ...inconclusive(`${sentence} To have them compared as events, repeat a unique field of the input in each output.`),
    awaited,
  })
  const hasSameRecords = all.missing.length + all.unexpected.length === 0
  const stale = difference.missing.length + difference.unclear.length
  if (hasSameRecords && stale > 0)
    return doubt(
      stale,
      `${part.name} has every record, but an earlier one comes last for ${plural(stale, 'key')}. That is wrong only for totals.`,
    )
  if (verdict !== undefined) return verdict
  // A total that adds its inputs in another order has a new value for each one that it lacks.
  const lacking = all.missing.length - all.unexpected.length
  if (lacking > 0)
    return doubt(
      lacking,
      `${part.name} has the last value of each key, but lacks ${plural(lacking, 'earlier record')}. That is a loss unless they are totals.`,
    )
  return hasSameRecords && expectation.isOnce ? judgeDifference(asEvents, all, expectation, evidence) : undefined
}

/** A result must be seen twice before it passes, unless it never stops changing. */
const confirmMs = { min: 500, max: 5_000 }

export function judgeResult(expectation: ExpectationOf<'result'>, evidence: Evidence): ScenarioVerdict {
  const { result, nowMs, endMs } = evidence
  if (result?.failure !== undefined) return { ...inconclusive(result.failure), awaited: 1 }
  const compared = expectation.parts.map(part => ({ part, difference: comparePart(part, result?.parts.get(part.name) ?? []) }))
  const verdicts = compared.flatMap(it => judgePart(it.part, it.difference, expectation, evidence) ?? [])
  const verdict = verdicts.find(it => it.state === 'missed') ?? verdicts[0]
  const awaited = verdicts.reduce((sum, it) => sum + (it.awaited ?? 0), 0)
  if (verdict !== undefined) return { ...verdict, awaited }
  if (findFetchedMs(expectation.input, evidence) > nowMs)
    return { ...inconclusive(`The application did not consume all records of ${expectation.input}.`), awaited: 1 }
  if (nowMs - (result?.changedMs ?? 0) < confirmMs.min && nowMs - endMs < confirmMs.max)
    return waiting('The result is still changing.')
  const surplus = compared.reduce((sum, { difference }) => sum + difference.duplicated.length + difference.unexpected.length, 0)
  const extra = surplus === 0 ? '' : ` ${formatCount(surplus)} ${isOrAre(surplus)} repeated, higher or new, which is allowed.`
  return passed(`Compared ${inWords(expectation.parts.map(describePart))}.${extra}`)
}

// Gives each expectation of a scenario its *verdict*, by passing the *evidence* of the run (its logs and the clients' requests) to the
// judge for that kind of expectation.
import { partitionName } from '../../../../broker-core/kafka/model/ids.ts'
import { judgeBaseline } from '../baseline/judge-baseline.ts'
import { judgeResult } from '../baseline/judge-result.ts'
import type { TopicLog, LocatedRecord } from './run-evidence.ts'
import type { Expectation, FlowExpectation, Scenario } from '../scenario.ts'
import { judgeFlow } from './judge-flow.ts'
import { judgeDropped, judgeDuplicated, judgeLost } from './judge-producers.ts'
import { judgeGroupRecovery, judgeWritable } from './judge-recovery.ts'
import { linkRecords } from './link-records.ts'
import { checkGaps, type Evidence, inconclusive, limitToTopics, type ScenarioVerdict, waiting } from './verdict.ts'
import { requireWork } from './work.ts'

/** What is known about the application's input records. `link` says which field of an output record identifies its input record. */
export interface Inputs extends Pick<Scenario, 'link' | 'format'> {
  /** These logs are read later than `evidence.logs`, so that they contain the input record of every output record in the evidence. */
  readonly logs: readonly TopicLog[]
  /** The offsets of poison records, by `partitionName`. */
  readonly poison: ReadonlyMap<string, readonly number[]>
}

/** `requireWork` withholds a pass if the application did too little for the faults to have tested it. */
export const judge = (expectation: Expectation, evidence: Evidence, inputs: Inputs): ScenarioVerdict =>
  requireWork(findVerdict(expectation, evidence, inputs), expectation, evidence)

/** The timeout restarts while missing records keep arriving, up to this multiple of its length. */
const timeoutRoundsMax = 10

interface Wait {
  /** The time since the last step of the scenario ended. */
  readonly waitedMs: number
  /** The time since a missing record last arrived. */
  readonly idleMs: number
  readonly timeoutMs: number
}

/** A verdict that more records could change is final only once they have stopped arriving. Slowness alone is no failure. */
export function applyTimeout(verdict: ScenarioVerdict, { waitedMs, idleMs, timeoutMs }: Wait): ScenarioVerdict {
  // `pendingCount` is the number of records that may still arrive. `verdict.evidence` is the sentence that explains the verdict.
  if (verdict.pendingCount === undefined || idleMs >= timeoutMs) return verdict
  if (waitedMs < timeoutRoundsMax * timeoutMs) return waiting(verdict.evidence)
  return inconclusive(
    'The application was still catching up when the time ran out. Lower the feed\'s "rate", or raise "patience".',
  )
}

const producerJudges = { lost: judgeLost, dropped: judgeDropped, duplicated: judgeDuplicated }

function findVerdict(expectation: Expectation, evidence: Evidence, inputs: Inputs): ScenarioVerdict {
  if (expectation.kind === 'baseline') return judgeBaseline(expectation, evidence)
  if (expectation.kind === 'result') return judgeResult(expectation, evidence)
  if (expectation.kind === 'group') return judgeGroupRecovery(expectation, evidence)
  if (expectation.kind === 'writable') return judgeWritable(expectation, limitToTopics(expectation.topics, evidence))
  // A flow expectation compares an output topic (`to`) with an input topic (`from`).
  if ('from' in expectation) return linkAndJudgeFlow(expectation, evidence, inputs)
  return producerJudges[expectation.kind](limitToTopics(expectation.topics, evidence))
}

function linkAndJudgeFlow(
  expectation: FlowExpectation,
  evidence: Evidence,
  { logs, link, format, poison }: Inputs,
): ScenarioVerdict {
  const { from, to, mayDropInputs } = expectation
  // If retention or compaction has removed records from either topic, the verdict is inconclusive.
  const gapVerdict = checkGaps(logs, from) ?? checkGaps(evidence.logs, to)
  if (gapVerdict !== undefined) return gapVerdict
  const isPoison = ({ log, record }: LocatedRecord) =>
    poison.get(partitionName(log.topic, log.partition))?.includes(record.offset) === true
  const linkedRecords = linkRecords({
    from,
    to,
    link,
    inputLogs: logs,
    outputLogs: evidence.logs,
    history: evidence.history,
    isPoison,
  })
  // A filter drops inputs on purpose, so only those with an output are judged.
  const inputs = linkedRecords.inputs.filter(input => input.hasOutputWithSameId || mayDropInputs !== true)
  return judgeFlow(expectation, { ...linkedRecords, inputs }, evidence, format)
}

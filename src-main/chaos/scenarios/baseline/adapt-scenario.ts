// Fits a failure scenario to the user's application, using its baseline: what runs without faults have shown about it.
// A scenario has feeds, which produce the input records, faults, and expectations, which are checked at the end. The baseline names the
// application's `input` and `output` topics. Its `result` is `one-to-one` (one output record for each input record), `endless-producer`
// (no input, and no end of output), or otherwise the expected content of each part of the result, such as an output topic.
// Example: for an application without transactions, a scenario that fails EndTxn is skipped with "The application uses no transactions."
import { hasProcessGroups } from '../../../base/process/child-processes.ts'
import { type Expectation, type PlannedFault, type Scenario, signalledFaults } from '../scenario.ts'
import { type ScenarioBaseline, findSteadyFeeds, inputSize } from './baseline.ts'
import type { ExpectedPart } from './expected-result.ts'
import { commandPart } from './run-result.ts'

/** A share group redelivers a record whose response was lost only when its lock expires, after 30 s. */
const shareTimeoutMs = 40_000

const noInput = 'The application consumes no records.'

/** Fits a scenario to the application that the baseline has shown. Returns the reason if it does not apply to that application. */
export function adaptScenario(scenario: Scenario, baseline: ScenarioBaseline): Scenario | string {
  const skipReason = findScenarioSkipReason(scenario, baseline)
  if (skipReason !== undefined) return skipReason
  const { output, result } = baseline
  const adaptedScenario = removeInapplicable(scenario, baseline)
  const isExactlyOnce = expectsExactlyOnce(scenario)
  if (result === 'endless-producer')
    return { ...adaptedScenario, expectations: expectProducedRecords(output ?? '', isExactlyOnce) }

  // The expected outputs only hold for the baseline's input, so the scenario's input must have the same number of distinct keys.
  const hasBaselineInput = findSteadyFeeds(scenario)[0]?.keys === baseline.keys
  // A one-to-one application has no expected outputs, because its output is compared with its input.
  if (result !== 'one-to-one' && hasBaselineInput) return addResultComparison(adaptedScenario, baseline, result, isExactlyOnce)
  return adaptedScenario.expectations.length > 0
    ? adaptedScenario
    : 'None of its expectations applies to this kind of application.'
}

/** Whether duplicates fail the scenario. Its `keys` expectation (every input reaches the output) decides that, if it has one. */
const expectsExactlyOnce = ({ expectations, countsDuplicates }: Scenario): boolean =>
  expectations.find(it => it.kind === 'keys')?.isExactlyOnce ?? countsDuplicates

/** Gives the scenario the fixed input of the baseline, and expects the same result. */
function addResultComparison(
  scenario: Scenario,
  { input, settleMs }: ScenarioBaseline,
  parts: readonly ExpectedPart[],
  isExactlyOnce: boolean,
): Scenario {
  // If the result is what the --result command prints, it has no topics.
  const topics = parts[0]?.name === commandPart ? undefined : parts.map(it => it.name)
  return {
    ...scenario,
    inputSize,
    // `settleMs` is how long the baseline's result kept changing after the input had ended.
    timeoutMs: Math.max(scenario.timeoutMs, 2 * settleMs),
    expectations: [...scenario.expectations, { kind: 'result', input, topics, isExactlyOnce, parts }],
  }
}

/** Returns why a scenario as a whole does not apply to the application. */
function findScenarioSkipReason({ faults, feeds }: Scenario, baseline: ScenarioBaseline): string | undefined {
  // The first fault is what a scenario is about.
  const [mainFault] = faults
  const skipReason = mainFault && findFaultSkipReason(mainFault, baseline)
  if (skipReason !== undefined) return skipReason
  // Poison records, aborted records and repeated keys all test how the application handles its input.
  const testsInput = feeds.some(it => 'poison' in it || it.isAborted || it.keys !== undefined)
  return testsInput && baseline.input === undefined ? noInput : undefined
}

/** Returns why a fault cannot hit the application. */
const findFaultSkipReason = (plannedFault: PlannedFault, baseline: ScenarioBaseline): string | undefined =>
  findMissingTraffic(plannedFault, baseline) ?? findProcessSkipReason(plannedFault, baseline)

/** A fault may target, or wait for, a kind of request that the application never sends. */
function findMissingTraffic({ fault, trigger }: PlannedFault, baseline: ScenarioBaseline): string | undefined {
  const { input, output, commits, usesTransactions } = baseline
  const event = trigger?.event ?? ''
  const targetsOutput = fault?.topic !== undefined && fault.topic !== input
  const needsOutput = event.endsWith('produce') || fault?.api === 'Produce' || targetsOutput
  const needsTransactions = event.endsWith('transaction-end') || fault?.api === 'EndTxn'
  if (needsOutput && output === undefined) return 'The application produces no records.'
  if (needsTransactions && !usesTransactions) return 'The application uses no transactions.'
  if (event.endsWith('commit') && !commits) return 'The application commits no offsets.'
  if (event.endsWith('fetch') && input === undefined) return noInput
  return undefined
}

/** Checks the faults that stop, freeze or add a process of the application. */
function findProcessSkipReason({ application }: PlannedFault, { group, result }: ScenarioBaseline): string | undefined {
  if (application === undefined) return undefined
  if (!hasProcessGroups && signalledFaults.includes(application)) return 'Windows has no signal for this fault. Run it in WSL.'
  if (result === 'endless-producer') return 'The application keeps producing, so what a restart loses cannot be seen.'
  if (application === 'kill' || application === 'stop') return undefined
  // The remaining faults test a rebalance.
  if (group === undefined) return 'The application joins no group.'
  return application === 'freeze' && group === 'share' ? 'A share group does not fence its members.' : undefined
}

/** Keeps the feeds, faults and expectations that apply to the application. */
function removeInapplicable(scenario: Scenario, baseline: ScenarioBaseline): Scenario {
  const { input, output, group, result } = baseline
  return {
    ...scenario,
    // The description must not mention an output topic that the application does not have.
    about: output === undefined ? scenario.about.replace(/, and produces to \S+$/, '.') : scenario.about,
    // The input continues after the records that the baseline used, because an application that deduplicates would skip those.
    usedRecords: result === 'one-to-one' ? inputSize : 0,
    feeds: input === undefined ? [] : scenario.feeds,
    faults: scenario.faults.filter(fault => findFaultSkipReason(fault, baseline) === undefined),
    // A producer that has finished must not start again.
    restarts: scenario.restarts && input !== undefined,
    timeoutMs: Math.max(scenario.timeoutMs, group === 'share' ? shareTimeoutMs : 0),
    expectations: scenario.expectations.flatMap(it => adaptExpectation(it, baseline) ?? []),
  }
}

/** Returns undefined for an expectation that does not apply to the application. */
function adaptExpectation(expectation: Expectation, baseline: ScenarioBaseline): Expectation | undefined {
  const { input, output, group, commits, areOutputsTraceable, result } = baseline
  const { kind } = expectation
  // The members of a share group acknowledge records in any order, so lag (the kind `group`), early commits and order are not checked.
  if (group === 'share' && ['group', 'committed-early', 'reordered'].includes(kind)) return undefined
  // Lag and early commits are both judged by committed offsets.
  if ('group' in expectation && !commits) return undefined
  // The scenarios are written for an application that produces one output record for each input record.
  if (result === 'one-to-one') return expectation
  // These need each output to be traceable to its input.
  if (kind === 'committed-early' || kind === 'reordered')
    return areOutputsTraceable ? { ...expectation, mayDropInputs: true } : undefined
  const isSink = input !== undefined && output === undefined
  // These are about the records that the application produces, and a sink produces none.
  if (kind === 'lost' || kind === 'dropped' || kind === 'writable') return isSink ? undefined : expectation
  // Comparing the result covers the other kinds. The lag would be misleading, since the rest of a fixed input arrives at once.
  return undefined
}

/** An endless producer has no final result, so only the records that reached a broker can be checked. */
function expectProducedRecords(topic: string, isExactlyOnce: boolean): Expectation[] {
  const kinds = isExactlyOnce ? (['lost', 'dropped', 'duplicated'] as const) : (['lost', 'dropped'] as const)
  return kinds.map(kind => ({ kind, topics: [topic] }))
}

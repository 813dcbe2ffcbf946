// Fits a failure scenario to the user's application, using its baseline: what runs without faults have shown about it.
// Example: for an application without transactions, a scenario that fails EndTxn is skipped with "The application uses no transactions."
//
// In a scenario, *feeds* produce the input records while *faults* hit the cluster or the application. *Expectations* are checked last.
// The baseline names the application's `input` and `output` topics, if it has them. Its `result` is one of these:
// - `one-to-one`: the application produces one output record for each input record, so its output can be compared with its input.
// - `endless-producer`: it consumes nothing, and never stops producing.
// - A list of parts: what it has produced from the baseline's fixed input, with one part for each output topic. If its result is outside
//   Kafka, the only part is the output of a command that the user has given with --result.
import { hasProcessGroups as hasPosixSignals } from '../../../base/process/child-processes.ts'
import { type Expectation, type PlannedFault, type Scenario, signalledFaults } from '../scenario.ts'
import { type ScenarioBaseline, findSteadyFeeds, baselineInputSize } from './baseline.ts'
import type { ExpectedPart } from './expected-result.ts'
import { resultCommandPartName } from './run-result.ts'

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

  // The baseline's result can only be expected for the same input. Input records are generated, and only one setting makes them
  // differ: `keys`, the number of distinct keys that they cycle through.
  const [steadyFeed] = findSteadyFeeds(scenario)
  const hasBaselineInput = steadyFeed?.keys === baseline.keys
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
  const isOutsideKafka = parts[0]?.name === resultCommandPartName
  const topics = isOutsideKafka ? undefined : parts.map(it => it.name)
  return {
    ...scenario,
    inputSize: baselineInputSize,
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

/**
 * Returns a reason if the fault depends on a kind of request that the application never sends. A fault can hit such a request, or be
 * triggered by it. A trigger's event is named like `before-commit` or `after-produce`.
 */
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
function findProcessSkipReason({ application: processFault }: PlannedFault, baseline: ScenarioBaseline): string | undefined {
  const { group: groupType, result } = baseline
  if (processFault === undefined) return undefined
  if (!hasPosixSignals && signalledFaults.includes(processFault)) return 'Windows has no signal for this fault. Run it in WSL.'
  if (result === 'endless-producer') return 'The application keeps producing, so what a restart loses cannot be seen.'
  if (processFault === 'kill' || processFault === 'stop') return undefined
  // The remaining faults test a rebalance.
  if (groupType === undefined) return 'The application joins no group.'
  return processFault === 'freeze' && groupType === 'share' ? 'A share group does not fence its members.' : undefined
}

/** Keeps the feeds, faults and expectations that apply to the application. */
function removeInapplicable(scenario: Scenario, baseline: ScenarioBaseline): Scenario {
  const { input, output, group: groupType, result } = baseline
  return {
    ...scenario,
    // The description must not mention an output topic that the application does not have.
    about: output === undefined ? scenario.about.replace(/, and produces to \S+$/, '.') : scenario.about,
    // The feed starts after this many records. A one-to-one application gets new ones, because it might deduplicate those of the baseline.
    // Any other application gets the baseline's records again, so that its result can be compared.
    usedRecords: result === 'one-to-one' ? baselineInputSize : 0,
    feeds: input === undefined ? [] : scenario.feeds,
    faults: scenario.faults.filter(fault => findFaultSkipReason(fault, baseline) === undefined),
    // Without an input, the application exits when it has produced everything. It must not be restarted as if it had crashed.
    restarts: scenario.restarts && input !== undefined,
    timeoutMs: Math.max(scenario.timeoutMs, groupType === 'share' ? shareTimeoutMs : 0),
    expectations: scenario.expectations.flatMap(it => adaptExpectation(it, baseline) ?? []),
  }
}

/** Returns undefined for an expectation that does not apply to the application. */
function adaptExpectation(expectation: Expectation, baseline: ScenarioBaseline): Expectation | undefined {
  if (!fitsConsumer(expectation, baseline)) return undefined
  // The scenarios are written for a one-to-one application.
  return baseline.result === 'one-to-one' ? expectation : adaptToOtherResult(expectation, baseline)
}

/** Whether the expectation can be checked, given how the application consumes. */
function fitsConsumer(expectation: Expectation, { group: groupType, commits }: ScenarioBaseline): boolean {
  // The kind `group` expects the lag to recover in time. `committed-early` expects no offset to be committed before its record's output,
  // and `reordered` expects each key's records in order. None fits a share group, whose members acknowledge records in any order.
  const needsOrderedConsumption = ['group', 'committed-early', 'reordered'].includes(expectation.kind)
  if (needsOrderedConsumption && groupType === 'share') return false
  // An expectation of any kind that names a consumer group is judged by that group's committed offsets.
  const needsCommittedOffsets = 'group' in expectation
  return needsCommittedOffsets ? commits : true
}

/** Adapts an expectation to an application that is not one-to-one, for example because it filters or aggregates its input. */
function adaptToOtherResult(expectation: Expectation, baseline: ScenarioBaseline): Expectation | undefined {
  const { input, output, areOutputsTraceable } = baseline
  switch (expectation.kind) {
    case 'committed-early':
    case 'reordered':
      // These can be checked only if each output record repeats the id of its input record. The application may filter its input, so
      // `mayDropInputs` tells the judge that an input without any output is no failure.
      return areOutputsTraceable ? { ...expectation, mayDropInputs: true } : undefined
    case 'lost':
    case 'dropped':
    case 'writable': {
      // These expect that no produced record is lost or dropped, and that the topics accept records again in time.
      const onlyConsumes = input !== undefined && output === undefined
      return onlyConsumes ? undefined : expectation
    }
    default:
      // The comparison with the baseline's result replaces the other kinds. That includes the lag's recovery: what is left of the fixed
      // input is produced at once, which would look like a slow recovery.
      return undefined
  }
}

/** An endless producer has no final result, so only the records that reached a broker can be checked. */
function expectProducedRecords(topic: string, isExactlyOnce: boolean): Expectation[] {
  const kinds = isExactlyOnce ? (['lost', 'dropped', 'duplicated'] as const) : (['lost', 'dropped'] as const)
  return kinds.map(kind => ({ kind, topics: [topic] }))
}

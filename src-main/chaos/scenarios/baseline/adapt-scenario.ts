// Fits a failure scenario to the user's application. The *baseline* is what runs without faults have shown about the application. Its
// `result` is `copier` (one output record for each input record), `endless` (it never stops producing), or the expected outputs.
// A scenario has *feeds* (records that it produces as input), faults and expectations. An *obstacle* is a reason why one does not apply.
// Example: for an application without transactions, a scenario that fails EndTxn is skipped with "The application uses no transactions."
import { hasProcessGroups } from '../../../base/process/child-processes.ts'
import { type Expectation, type PlannedFault, type Scenario, signalledFaults } from '../scenario.ts'
import { type ScenarioBaseline, findSteadyFeeds, inputSize } from './baseline.ts'
import { commandPart } from './run-result.ts'

/** A share group redelivers a record whose response was lost only when its lock expires, after 30 s. */
const shareTimeoutMs = 40_000

const noInput = 'The application consumes no records.'

/** Fits a scenario to the application that the baseline has shown. Returns the reason if it does not apply to that application. */
export function adaptScenario(scenario: Scenario, baseline: ScenarioBaseline): Scenario | string {
  const { input, output, result, settleMs } = baseline
  const obstacle = findScenarioObstacle(scenario, baseline)
  if (obstacle !== undefined) return obstacle
  const adaptedScenario = removeInapplicable(scenario, baseline)
  const expectsExactlyOnce = scenario.expectations.find(it => it.kind === 'keys')?.isOnce ?? scenario.countsDuplicates
  if (result === 'endless') return { ...adaptedScenario, expectations: expectProducedRecords(output ?? '', expectsExactlyOnce) }

  // The expected outputs only hold for the baseline's input, so the feed must use the same number of distinct keys.
  const hasBaselineInput = findSteadyFeeds(scenario)[0]?.keys === baseline.keys
  if (result === 'copier' || !hasBaselineInput)
    return adaptedScenario.expectations.length > 0
      ? adaptedScenario
      : 'None of its expectations applies to this kind of application.'

  // If the result is what the --result command prints, it has no topics.
  const resultTopics = result[0]?.name === commandPart ? undefined : result.map(it => it.name)
  return {
    ...adaptedScenario,
    inputSize,
    timeoutMs: Math.max(adaptedScenario.timeoutMs, 2 * settleMs),
    expectations: [
      ...adaptedScenario.expectations,
      { kind: 'result', input, topics: resultTopics, isOnce: expectsExactlyOnce, parts: result },
    ],
  }
}

/** Returns why a scenario as a whole does not apply to the application. */
function findScenarioObstacle({ faults, feeds }: Scenario, baseline: ScenarioBaseline): string | undefined {
  // The first fault is what a scenario is about.
  const [mainFault] = faults
  const obstacle = mainFault && findFaultObstacle(mainFault, baseline)
  if (obstacle !== undefined) return obstacle
  // Poison records, aborted records and repeated keys all test how the application handles its input.
  const testsInput = feeds.some(it => 'poison' in it || it.isAborted || it.keys !== undefined)
  return testsInput && baseline.input === undefined ? noInput : undefined
}

/** Returns why a fault cannot hit the application. */
const findFaultObstacle = (plannedFault: PlannedFault, baseline: ScenarioBaseline): string | undefined =>
  findMissingTraffic(plannedFault, baseline) ?? findProcessObstacle(plannedFault, baseline)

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
function findProcessObstacle({ application }: PlannedFault, { group, result }: ScenarioBaseline): string | undefined {
  if (application === undefined) return undefined
  if (!hasProcessGroups && signalledFaults.includes(application)) return 'Windows has no signal for this fault. Run it in WSL.'
  if (result === 'endless') return 'The application keeps producing, so what a restart loses cannot be seen.'
  if (application === 'kill' || application === 'stop') return undefined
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
    // An application that remembers what it has processed would skip the records of its baseline.
    usedRecords: result === 'copier' ? inputSize : 0,
    feeds: input === undefined ? [] : scenario.feeds,
    faults: scenario.faults.filter(fault => findFaultObstacle(fault, baseline) === undefined),
    // A producer that has finished must not start again.
    restarts: scenario.restarts && input !== undefined,
    timeoutMs: Math.max(scenario.timeoutMs, group === 'share' ? shareTimeoutMs : 0),
    expectations: scenario.expectations.flatMap(it => adaptExpectation(it, baseline) ?? []),
  }
}

/** Returns undefined for an expectation that does not apply to the application. */
function adaptExpectation(expectation: Expectation, baseline: ScenarioBaseline): Expectation | undefined {
  const { input, output, group, commits, isLinked, result } = baseline
  const { kind } = expectation
  // The members of a share group process and acknowledge records in any order.
  if (group === 'share' && ['group', 'committed-early', 'reordered'].includes(kind)) return undefined
  if ('group' in expectation && !commits) return undefined
  if (result === 'copier') return expectation
  // These need each output to be traceable to its input (`isLinked`). With `isPartial`, inputs without an output are not judged.
  if (kind === 'committed-early' || kind === 'reordered') return isLinked ? { ...expectation, isPartial: true } : undefined
  const isSink = input !== undefined && output === undefined
  if (kind === 'lost' || kind === 'dropped' || kind === 'writable') return isSink ? undefined : expectation
  // Comparing the result covers the other kinds. The lag would be misleading, since the rest of a fixed input arrives at once.
  return undefined
}

/** An endless producer has no final result, so only the records that reached a broker can be checked. */
function expectProducedRecords(topic: string, expectsExactlyOnce: boolean): Expectation[] {
  const kinds = expectsExactlyOnce ? (['lost', 'dropped', 'duplicated'] as const) : (['lost', 'dropped'] as const)
  return kinds.map(kind => ({ kind, topics: [topic] }))
}

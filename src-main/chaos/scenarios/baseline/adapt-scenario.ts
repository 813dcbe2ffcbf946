import { hasProcessGroups } from '../../../base/process/child-processes.ts'
import { type Expectation, type PlannedFault, type Scenario, signalledFaults } from '../scenario.ts'
import { type ScenarioBaseline, findSteadyFeeds, inputSize } from './baseline.ts'
import { commandPart } from './run-result.ts'

/** A share group redelivers a record whose response was lost only when its lock expires, after 30 s. */
const shareTimeoutMs = 40_000

/** Returns why a fault cannot hit the application. */
function findObstacle({ fault, application, trigger }: PlannedFault, baseline: ScenarioBaseline): string | undefined {
  const { input, output, group, commits, usesTransactions, result } = baseline
  const event = trigger?.event ?? ''
  const needsOutput = event.endsWith('produce') || fault?.api === 'Produce' || (fault?.topic ?? input) !== input
  if (needsOutput && output === undefined) return 'The application produces no records.'
  if ((event.endsWith('transaction-end') || fault?.api === 'EndTxn') && !usesTransactions)
    return 'The application uses no transactions.'
  if (event.endsWith('commit') && !commits) return 'The application commits no offsets.'
  if (event.endsWith('fetch') && input === undefined) return 'The application consumes no records.'
  if (application === undefined) return undefined
  if (!hasProcessGroups && signalledFaults.includes(application)) return 'Windows has no signal for this fault. Run it in WSL.'
  if (result === 'endless') return 'The application keeps producing, so what a restart loses cannot be seen.'
  if (application === 'kill' || application === 'stop') return undefined
  if (group === undefined) return 'The application joins no group.'
  return application === 'freeze' && group === 'share' ? 'A share group does not fence its members.' : undefined
}

function adaptExpectation(
  expectation: Expectation,
  { input, output, group, commits, isLinked, result }: ScenarioBaseline,
): Expectation[] {
  const { kind } = expectation
  // The members of a share group process and acknowledge records in any order.
  if (group === 'share' && ['group', 'committed-early', 'reordered'].includes(kind)) return []
  if ('group' in expectation && !commits) return []
  if (result === 'copier') return [expectation]
  if (kind === 'committed-early' || kind === 'reordered') return isLinked ? [{ ...expectation, isPartial: true }] : []
  if (kind === 'lost' || kind === 'dropped' || kind === 'writable')
    return output === undefined && input !== undefined ? [] : [expectation]
  // The result covers the others. The lag would be misleading, since the rest of a fixed input arrives at once.
  return []
}

/** Fits a scenario to the application that the baseline has shown. Returns the reason if it does not apply to that application. */
export function adaptScenario(scenario: Scenario, baseline: ScenarioBaseline): Scenario | string {
  const { input, output, group, result, settleMs } = baseline
  const obstacles = scenario.faults.map(it => findObstacle(it, baseline))
  // The first fault is what a scenario is about.
  if (obstacles[0] !== undefined) return obstacles[0]
  const testsInput = scenario.feeds.some(it => 'poison' in it || it.isAborted || it.keys !== undefined)
  if (input === undefined && testsInput) return 'The application consumes no records.'
  const own = scenario.expectations.flatMap(it => adaptExpectation(it, baseline))
  const adapted = {
    ...scenario,
    about: output === undefined ? scenario.about.replace(/, and produces to \S+$/, '.') : scenario.about,
    // An application that remembers what it has processed would skip the records of its baseline.
    usedRecords: result === 'copier' ? inputSize : 0,
    feeds: input === undefined ? [] : scenario.feeds,
    faults: scenario.faults.filter((_, index) => obstacles[index] === undefined),
    // A producer that has finished must not start again.
    restarts: scenario.restarts && input !== undefined,
    timeoutMs: Math.max(scenario.timeoutMs, group === 'share' ? shareTimeoutMs : 0),
    expectations: own,
  }
  const isOnce = scenario.expectations.find(it => it.kind === 'keys')?.isOnce ?? scenario.countsDuplicates
  if (result === 'endless') {
    const kinds = ['lost', 'dropped', ...(isOnce ? (['duplicated'] as const) : [])] as const
    return { ...adapted, expectations: kinds.map(kind => ({ kind, topics: [output ?? ''] })) }
  }
  if (result === 'copier' || findSteadyFeeds(scenario)[0]?.keys !== baseline.keys)
    return own.length > 0 ? adapted : 'None of its expectations applies to this kind of application.'
  const topics = result[0]?.name === commandPart ? undefined : result.map(it => it.name)
  return {
    ...adapted,
    inputSize,
    timeoutMs: Math.max(adapted.timeoutMs, 2 * settleMs),
    expectations: [...own, { kind: 'result', input, topics, isOnce, parts: result }],
  }
}

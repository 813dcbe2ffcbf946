import { isDeepStrictEqual } from 'node:util'
import { type Report, type SuiteReport, summarizeSuite } from '../report.ts'
import { type Attempt, type NamedScenario, getScenarioName, runSuite } from '../run-suite.ts'
import { type Scenario, describeExpectation } from '../scenario.ts'
import { planFaults } from '../timeline.ts'
import { inconclusive } from '../verdicts/verdict.ts'
import { adaptScenario } from './adapt-scenario.ts'
import { type ScenarioBaseline, type BaselineRun, findBaseline, findSteadyFeeds, inputSize, planBaseline } from './baseline.ts'

export interface RenamableScenario extends NamedScenario {
  /** Returns the same scenario with another name for its output topic. */
  readonly withOutput: (topic: string | undefined) => Scenario
}

interface Options {
  /** Limits the result to this topic. */
  readonly output: string | undefined
  readonly hasResultCommand: boolean
  /** How many different records there are for all runs together. Undefined if the runs may reuse them. */
  readonly recordsMax?: number | undefined
  readonly version: string
  readonly signal: AbortSignal
  readonly run: (named: NamedScenario) => Promise<Attempt>
  readonly write: (line: string) => void
}

/** Finds one baseline with the input of the first scenario, and then runs the scenarios that apply to the application. */
export async function runWithBaseline(
  first: NamedScenario,
  scenarios: readonly RenamableScenario[],
  options: Options,
): Promise<SuiteReport> {
  const { signal } = options
  const earlyReport = scenarios.length === 1 ? await runBeforeBaseline(first, options) : undefined
  const hasNotBegun = earlyReport?.startedAtMs === null
  if (earlyReport !== undefined && (hasNotBegun || signal.aborted)) return summarizeSuite([earlyReport], [])

  const baseline = await runBaseline(first, options)
  if (isReport(baseline)) {
    if (earlyReport === undefined || signal.aborted) return summarizeSuite([baseline], scenarios.slice(1).map(getScenarioName))
    const note = `There was no baseline, so every input needed an output. The runs without faults got the same records again. ${baseline.headline.second}`
    return summarizeSuite([{ ...earlyReport, notes: [...earlyReport.notes, note] }], [])
  }

  const { applicable, skipped } = adaptScenarios(scenarios, baseline)
  if (applicable.length === 0) return summarizeSuite([reportSkipped(first, skipped[0]?.reason ?? '', options.version)], [])
  const hasSameExpectations = isDeepStrictEqual(applicable[0]?.scenario.expectations, first.scenario.expectations)
  if (earlyReport !== undefined && hasSameExpectations) return summarizeSuite([earlyReport], [])
  const suite = await runSuite(applicable, options.run, options)
  return { ...suite, skipped: [...skipped, ...suite.skipped] }
}

const isReport = (result: ScenarioBaseline | Report): result is Report => 'outcome' in result

function adaptScenarios(scenarios: readonly RenamableScenario[], baseline: ScenarioBaseline) {
  const applicable: NamedScenario[] = []
  const skipped: { name: string; reason: string }[] = []
  for (const named of scenarios) {
    const hasOutput = named.scenario.topics.some(it => it.name === baseline.output)
    const scenario = adaptScenario(hasOutput ? named.scenario : named.withOutput(baseline.output), baseline)
    if (typeof scenario === 'string') skipped.push({ name: getScenarioName(named), reason: scenario })
    else applicable.push({ name: named.name, scenario, baseline, restartsAfterCrash: named.scenario.restarts })
  }
  return { applicable, skipped }
}

/**
 * An application that remembers its input would skip the records that its baseline has used. If there are too few for both, the
 * scenario therefore runs first, as for a copier. That report counts unless the baseline then calls for other expectations.
 */
async function runBeforeBaseline(named: NamedScenario, options: Options): Promise<Report | undefined> {
  const needed = 2 * inputSize
  if (options.recordsMax === undefined || options.recordsMax >= needed) return undefined
  options.write(`--records has fewer than ${needed} records and there is no --reset, so the scenario runs before its baseline.`)
  return (await runSuite([named], options.run, options)).scenarios[0]
}

/** Runs the application without faults, once or twice. Returns a report if that gives no baseline. */
async function runBaseline({ name, scenario }: NamedScenario, options: Options): Promise<ScenarioBaseline | Report> {
  const feeds = findSteadyFeeds(scenario)
  if (feeds.length > 1) throw new Error('a scenario with a baseline or --result can have only one feed with a rate')
  // A scenario that only tests the order of repeated keys compares no result, so it gets the same baseline as in `all`.
  const comparesResult = options.hasResultCommand || scenario.expectations.some(it => it.kind === 'keys')
  const model = comparesResult ? scenario : { ...scenario, feeds: feeds.map(it => ({ ...it, keys: undefined })) }
  const topics = options.output === undefined ? undefined : [options.output]
  let first: BaselineRun | undefined
  for (;;) {
    const round = first === undefined ? 1 : 2
    // A field that names the instance must differ between the two runs, so that it is ignored.
    const plan = { name, scenario: planBaseline(model, round, topics, name !== null), instance: round }
    const { report, observed } = await runWithRetry(plan, options)
    if (report.outcome !== 'met' || observed === undefined) return report
    const baseline = first === undefined ? findBaseline(model, observed) : findBaseline(model, first, observed)
    if (typeof baseline === 'string') return makeInconclusive(report, 'The application has no usable baseline.', baseline)
    if (baseline !== undefined) return baseline
    first = observed
  }
}

/** Runs a scenario as a suite of one, so that it gets another cluster if its first one starts badly. Returns the last attempt. */
async function runWithRetry(plan: NamedScenario, options: Options): Promise<Attempt> {
  let lastAttempt: Attempt | undefined
  const run = async (named: NamedScenario): Promise<Attempt> => {
    lastAttempt = await options.run(named)
    return lastAttempt
  }
  await runSuite([plan], run, options)
  return lastAttempt as Attempt
}

const makeInconclusive = (report: Omit<Report, 'outcome' | 'headline'>, first: string, second: string): Report => ({
  ...report,
  outcome: 'unknown',
  headline: { first, second },
  expectations: report.expectations.map(it => ({ ...it, ...inconclusive(second) })),
})

function reportSkipped({ name, scenario }: NamedScenario, reason: string, version: string): Report {
  const { title, about, correct, lengthMs } = scenario
  const expectations = scenario.expectations.map(it => ({ title: describeExpectation(it), ...inconclusive(reason) }))
  const run = { startedAtMs: null, elapsedMs: 0, lengthMs, faults: planFaults(scenario), samples: [], notes: [], findings: [] }
  const report = { name, title, about, careful: correct, version, expectations, ...run }
  return makeInconclusive(report, 'The scenario does not apply to this application.', reason)
}

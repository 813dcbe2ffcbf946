// Runs failure scenarios against the user's application after finding its *baseline*: what one or two runs without faults show about its
// topics and its correct result. Each scenario is then adapted to the baseline, or skipped if it does not apply.
// The *early report* comes from a special case, in which a single scenario has to run before the baseline (see `runBeforeBaseline`).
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
  readonly run: (namedScenario: NamedScenario) => Promise<Attempt>
  readonly write: (line: string) => void
}

/** Finds one baseline with the input of the first scenario, and then runs the scenarios that apply to the application. */
export async function runWithBaseline(
  firstScenario: NamedScenario,
  scenarios: readonly RenamableScenario[],
  options: Options,
): Promise<SuiteReport> {
  const { signal } = options
  const earlyReport = scenarios.length === 1 ? await runBeforeBaseline(firstScenario, options) : undefined
  const hasNotBegun = earlyReport?.startedAtMs === null
  if (earlyReport !== undefined && (hasNotBegun || signal.aborted)) return summarizeSuite([earlyReport], [])

  const baseline = await runBaseline(firstScenario, options)
  if (isReport(baseline)) {
    // There is no baseline, and this report says why.
    if (earlyReport === undefined || signal.aborted) return summarizeSuite([baseline], scenarios.slice(1).map(getScenarioName))
    const note = `There was no baseline, so every input needed an output. The runs without faults got the same records again. ${baseline.headline.second}`
    return summarizeSuite([{ ...earlyReport, notes: [...earlyReport.notes, note] }], [])
  }

  const { applicable: applicableScenarios, skipped } = adaptScenarios(scenarios, baseline)
  if (applicableScenarios.length === 0)
    return summarizeSuite([reportSkipped(firstScenario, skipped[0]?.reason ?? '', options.version)], [])
  const hasSameExpectations = isDeepStrictEqual(
    applicableScenarios[0]?.scenario.expectations,
    firstScenario.scenario.expectations,
  )
  if (earlyReport !== undefined && hasSameExpectations) return summarizeSuite([earlyReport], [])
  const suite = await runSuite(applicableScenarios, options.run, options)
  return { ...suite, skipped: [...skipped, ...suite.skipped] }
}

const isReport = (result: ScenarioBaseline | Report): result is Report => 'outcome' in result

function adaptScenarios(scenarios: readonly RenamableScenario[], baseline: ScenarioBaseline) {
  const applicableScenarios: NamedScenario[] = []
  const skipped: { name: string; reason: string }[] = []
  for (const namedScenario of scenarios) {
    const hasOutput = namedScenario.scenario.topics.some(it => it.name === baseline.output)
    const scenario = adaptScenario(hasOutput ? namedScenario.scenario : namedScenario.withOutput(baseline.output), baseline)
    if (typeof scenario === 'string') skipped.push({ name: getScenarioName(namedScenario), reason: scenario })
    else
      applicableScenarios.push({
        name: namedScenario.name,
        scenario,
        baseline,
        restartsAfterCrash: namedScenario.scenario.restarts,
      })
  }
  return { applicable: applicableScenarios, skipped }
}

/**
 * An application that remembers its input would skip the records that its baseline has used. If --records has too few for both, the scenario
 * therefore runs first, and expects one output for each input. That report is used unless the baseline then calls for other expectations.
 * Returns undefined, without running anything, if there are enough records.
 */
async function runBeforeBaseline(namedScenario: NamedScenario, options: Options): Promise<Report | undefined> {
  const recordsNeeded = 2 * inputSize
  if (options.recordsMax === undefined || options.recordsMax >= recordsNeeded) return undefined
  options.write(
    `--records has fewer than ${recordsNeeded} records and there is no --reset, so the scenario runs before its baseline.`,
  )
  return (await runSuite([namedScenario], options.run, options)).scenarios[0]
}

/** Runs the application without faults, once or twice. Returns a report if that gives no baseline. */
async function runBaseline({ name, scenario }: NamedScenario, options: Options): Promise<ScenarioBaseline | Report> {
  const feeds = findSteadyFeeds(scenario)
  if (feeds.length > 1) throw new Error('a scenario with a baseline or --result can have only one feed with a rate')
  // A scenario that only tests the order of repeated keys compares no result, so its baseline uses unique keys, as when all scenarios run.
  const comparesResult = options.hasResultCommand || scenario.expectations.some(it => it.kind === 'keys')
  const baselineTemplate = comparesResult ? scenario : { ...scenario, feeds: feeds.map(it => ({ ...it, keys: undefined })) }
  const topics = options.output === undefined ? undefined : [options.output]
  // Only built-in scenarios have a name. A user's own file keeps its partition counts.
  const variesPartitions = name !== null
  let firstRun: BaselineRun | undefined
  for (;;) {
    const round = firstRun === undefined ? 1 : 2
    // A field that names the instance must differ between the two runs, so that it is ignored.
    const plan = { name, scenario: planBaseline(baselineTemplate, round, topics, variesPartitions), instance: round }
    const { report, observed: observedRun } = await runWithRetry(plan, options)
    if (report.outcome !== 'met' || observedRun === undefined) return report
    const baselineOrReason =
      firstRun === undefined ? findBaseline(baselineTemplate, observedRun) : findBaseline(baselineTemplate, firstRun, observedRun)
    if (typeof baselineOrReason === 'string')
      return makeInconclusive(report, 'The application has no usable baseline.', baselineOrReason)
    if (baselineOrReason !== undefined) return baselineOrReason
    // One run was not enough to tell, so a second one follows.
    firstRun = observedRun
  }
}

/** Runs a scenario as a suite of one, so that it gets another cluster if its first one starts badly. Returns the last attempt. */
async function runWithRetry(plan: NamedScenario, options: Options): Promise<Attempt> {
  let lastAttempt: Attempt | undefined
  const run = async (namedScenario: NamedScenario): Promise<Attempt> => {
    lastAttempt = await options.run(namedScenario)
    return lastAttempt
  }
  await runSuite([plan], run, options)
  return lastAttempt as Attempt
}

const makeInconclusive = (report: Omit<Report, 'outcome' | 'headline'>, headline: string, reason: string): Report => ({
  ...report,
  outcome: 'unknown',
  headline: { first: headline, second: reason },
  expectations: report.expectations.map(it => ({ ...it, ...inconclusive(reason) })),
})

function reportSkipped({ name, scenario }: NamedScenario, reason: string, version: string): Report {
  const { title, about, correct, lengthMs } = scenario
  const expectations = scenario.expectations.map(it => ({ title: describeExpectation(it), ...inconclusive(reason) }))
  const emptyRun = {
    startedAtMs: null,
    elapsedMs: 0,
    lengthMs,
    faults: planFaults(scenario),
    samples: [],
    notes: [],
    findings: [],
  }
  const report = { name, title, about, careful: correct, version, expectations, ...emptyRun }
  return makeInconclusive(report, 'The scenario does not apply to this application.', reason)
}

// Runs failure scenarios against the user's application after finding its baseline: what one or two runs without faults show about its
// topics and its correct result. Each scenario is then adapted to the baseline, or skipped if it does not apply.
// The order is reversed in one case: a single scenario with few input records runs first. The baseline then checks its expectations.
import { isDeepStrictEqual } from 'node:util'
import { type Report, type SuiteReport, summarizeSuite } from '../report.ts'
import { type Attempt, type NamedScenario, getScenarioName, runSuite } from '../run-suite.ts'
import { type Scenario, describeExpectation } from '../scenario.ts'
import { planFaults } from '../timeline.ts'
import { inconclusive } from '../verdicts/verdict.ts'
import { adaptScenario } from './adapt-scenario.ts'
import { type ScenarioBaseline, type BaselineRun, findSteadyFeeds, inputSize, planBaseline } from './baseline.ts'
import { findBaseline, findBaselineInOneRun } from './find-baseline.ts'

export interface RenamableScenario extends NamedScenario {
  /** Returns the same scenario with another name for its output topic. */
  readonly withOutput: (topic: string | undefined) => Scenario
}

interface Options {
  /** If set, only this topic counts as the application's result. */
  readonly output: string | undefined
  /** Whether the user gave --result, a command that prints the application's result. */
  readonly hasResultCommand: boolean
  /** How many different input records (--records) there are for all runs together. Undefined if the runs may reuse them. */
  readonly recordsMax?: number | undefined
  readonly version: string
  readonly signal: AbortSignal
  /** Runs one scenario once. The attempt has its report, and what was `observed` of the application in a run without faults. */
  readonly run: (namedScenario: NamedScenario) => Promise<Attempt>
  readonly write: (line: string) => void
}

/**
 * Finds one baseline with the input of the first scenario, and then runs the scenarios that apply to the application. `firstScenario` is
 * the first of `scenarios`.
 */
export async function runWithBaseline(
  firstScenario: NamedScenario,
  scenarios: readonly RenamableScenario[],
  options: Options,
): Promise<SuiteReport> {
  const reportBeforeBaseline = scenarios.length === 1 ? await runFirstIfRecordsAreScarce(firstScenario, options) : undefined
  if (reportBeforeBaseline !== undefined) return await confirmOrRerun(reportBeforeBaseline, firstScenario, scenarios, options)
  const baselineOrReport = await runBaseline(firstScenario, options)
  if (isReport(baselineOrReport)) {
    // There is no baseline. The report says why, and takes the place of the first scenario's.
    const notRun = scenarios.slice(1).map(getScenarioName)
    return summarizeSuite([baselineOrReport], notRun)
  }
  return await runApplicable(firstScenario, adaptScenarios(scenarios, baselineOrReport), options)
}

/**
 * Runs the scenario before its baseline if --records has too few records for both. Otherwise returns undefined without running it.
 * With too few records, both get the same ones, and an application that deduplicates would skip them in the second run. So the scenario
 * goes first. Without a baseline, it expects one output for each input.
 */
async function runFirstIfRecordsAreScarce(namedScenario: NamedScenario, options: Options): Promise<Report | undefined> {
  const recordsNeeded = 2 * inputSize
  if (options.recordsMax === undefined || options.recordsMax >= recordsNeeded) return undefined
  options.write(
    `--records has fewer than ${recordsNeeded} records and there is no --reset, so the scenario runs before its baseline.`,
  )
  return (await runSuite([namedScenario], options.run, options)).scenarios[0]
}

const summarizeSingle = (report: Report): SuiteReport => summarizeSuite([report], [])

/** Finds the baseline after the scenario has run. If it changes the scenario's expectations, runs it again. Otherwise keeps `report`. */
async function confirmOrRerun(
  report: Report,
  namedScenario: NamedScenario,
  scenarios: readonly RenamableScenario[],
  options: Options,
): Promise<SuiteReport> {
  const hasNeverStarted = report.startedAtMs === null
  if (hasNeverStarted || options.signal.aborted) return summarizeSingle(report)

  const baselineOrReport = await runBaseline(namedScenario, options)
  if (isReport(baselineOrReport)) {
    if (options.signal.aborted) return summarizeSingle(baselineOrReport)
    // The second sentence of the headline says why there is no baseline.
    const { second: reason } = baselineOrReport.headline
    const note = `There was no baseline, so every input needed an output. The runs without faults got the same records again. ${reason}`
    return summarizeSingle({ ...report, notes: [...report.notes, note] })
  }

  const adapted = adaptScenarios(scenarios, baselineOrReport)
  const hasSameExpectations = isDeepStrictEqual(adapted.applicable[0]?.scenario.expectations, namedScenario.scenario.expectations)
  return hasSameExpectations ? summarizeSingle(report) : await runApplicable(namedScenario, adapted, options)
}

async function runApplicable(
  firstScenario: NamedScenario,
  { applicable, skipped }: ReturnType<typeof adaptScenarios>,
  options: Options,
): Promise<SuiteReport> {
  if (applicable.length === 0) return summarizeSingle(reportSkipped(firstScenario, skipped[0]?.reason ?? '', options.version))
  const suite = await runSuite(applicable, options.run, options)
  return { ...suite, skipped: [...skipped, ...suite.skipped] }
}

const isReport = (result: ScenarioBaseline | Report): result is Report => 'outcome' in result

/** Adapts each scenario to the output topic that the baseline has found, or lists it as skipped, with the reason. */
function adaptScenarios(scenarios: readonly RenamableScenario[], baseline: ScenarioBaseline) {
  const applicableScenarios: NamedScenario[] = []
  const skipped: { name: string; reason: string }[] = []
  for (const namedScenario of scenarios) {
    const hasOutput = namedScenario.scenario.topics.some(it => it.name === baseline.output)
    const scenarioOrReason = adaptScenario(
      hasOutput ? namedScenario.scenario : namedScenario.withOutput(baseline.output),
      baseline,
    )
    if (typeof scenarioOrReason === 'string') skipped.push({ name: getScenarioName(namedScenario), reason: scenarioOrReason })
    else
      applicableScenarios.push({
        name: namedScenario.name,
        scenario: scenarioOrReason,
        baseline,
        restartsAfterCrash: namedScenario.scenario.restarts,
      })
  }
  return { applicable: applicableScenarios, skipped }
}

/** Runs the application without faults, once or twice. If that gives no baseline, returns a report that says why. */
async function runBaseline({ name, scenario }: NamedScenario, options: Options): Promise<ScenarioBaseline | Report> {
  const template = createBaselineTemplate(scenario, options.hasResultCommand)
  const outputTopics = options.output === undefined ? undefined : [options.output]
  // Output fields that differ between the two runs are ignored later. So the runs differ on purpose in what must not matter: in the
  // application's instance number, and in the input's partition count. A user's own file keeps its partition count.
  const isUsersOwnFile = name === null
  const variesPartitions = !isUsersOwnFile
  const runRound = (round: 1 | 2) =>
    runWithRetry({ name, scenario: planBaseline(template, round, outputTopics, variesPartitions), instance: round }, options)

  const first = await runRound(1)
  if (!hasPassed(first)) return first.report
  const baselineOrReason = findBaselineInOneRun(template, first.observed)
  const isOneRunEnough = baselineOrReason !== undefined
  if (isOneRunEnough) return reportIfUnusable(baselineOrReason, first.report)

  const second = await runRound(2)
  if (!hasPassed(second)) return second.report
  return reportIfUnusable(findBaseline(template, first.observed, second.observed), second.report)
}

/**
 * Returns the scenario from which the runs without faults are planned. If the scenario checks the application's result, these runs need
 * the same input as the scenario. Otherwise, as when it only tests the order of repeated keys, they get a unique key for each record.
 */
function createBaselineTemplate(scenario: Scenario, hasResultCommand: boolean): Scenario {
  // A feed produces the scenario's input. A steady one does so at a fixed rate.
  const feeds = findSteadyFeeds(scenario)
  if (feeds.length > 1) throw new Error('a scenario with a baseline or --result can have only one feed with a rate')
  const expectsOutputForEachInput = scenario.expectations.some(it => it.kind === 'keys')
  if (hasResultCommand || expectsOutputForEachInput) return scenario
  // A feed's `keys` limits the number of distinct keys.
  const feedsWithUniqueKeys = feeds.map(it => ({ ...it, keys: undefined }))
  return { ...scenario, feeds: feedsWithUniqueKeys }
}

const hasPassed = (attempt: Attempt): attempt is Attempt & { readonly observed: BaselineRun } =>
  attempt.report.outcome === 'met' && attempt.observed !== undefined

const reportIfUnusable = (baselineOrReason: ScenarioBaseline | string, report: Report): ScenarioBaseline | Report =>
  typeof baselineOrReason === 'string'
    ? makeInconclusive(report, 'The application has no usable baseline.', baselineOrReason)
    : baselineOrReason

/** Runs a scenario through `runSuite`, which retries it on a new cluster if the first one starts badly. Returns the last attempt. */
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
  // `careful` is the released name of `correct`, the text that says what a correct application does.
  const report = { name, title, about, careful: correct, version, expectations, ...emptyRun }
  return makeInconclusive(report, 'The scenario does not apply to this application.', reason)
}

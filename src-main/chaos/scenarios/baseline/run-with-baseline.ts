// Runs failure scenarios against the user's application. To judge them, it needs a *baseline*: what one or two runs without faults show
// about the application, such as its output topic and its correct result. The usual order is:
// 1. Find the baseline.
// 2. Adapt each scenario to it, or skip the scenario if it does not apply to this application.
// 3. Run the adapted scenarios.
// There is one exception. If a single scenario has too few input records, it runs before the baseline. It runs a second time only if the
// baseline then changes its expectations.
import { isDeepStrictEqual } from 'node:util'
import { type Report, type SuiteReport, summarizeSuite } from '../report.ts'
import { type NamedScenario, getScenarioName, runSuite } from '../run-suite.ts'
import { type Scenario, describeExpectation } from '../scenario.ts'
import { planFaults } from '../timeline.ts'
import { inconclusive } from '../verdicts/verdict.ts'
import { adaptScenario } from './adapt-scenario.ts'
import { type ScenarioBaseline, baselineInputSize } from './baseline.ts'
import { type BaselineRunOptions, runWithoutFaults, toInconclusiveReport } from './run-without-faults.ts'

export interface RenamableScenario extends NamedScenario {
  /** Returns the same scenario with another name for its output topic. */
  readonly withOutput: (topic: string | undefined) => Scenario
}

/** The scenarios after step 2. */
interface AdaptedScenarios {
  readonly applicable: NamedScenario[]
  readonly skipped: { name: string; reason: string }[]
}

/** The inherited options have `run`, which runs one scenario once, `write`, which prints a line, and the `signal`. */
interface Options extends BaselineRunOptions {
  /**
   * How many different input records the user has provided with --records, for all runs together. Undefined if there is no limit, for
   * example because --reset makes the application forget its input between runs.
   */
  readonly recordsMax?: number | undefined
  readonly version: string
}

/**
 * All scenarios share one baseline, which is found with the input of `firstScenario`, the first of `scenarios`.
 */
export async function runWithBaseline(
  firstScenario: NamedScenario,
  scenarios: readonly RenamableScenario[],
  options: Options,
): Promise<SuiteReport> {
  if (scenarios.length === 1 && areRecordsScarce(options)) {
    const report = await runBeforeBaseline(firstScenario, options)
    if (report !== undefined) return await confirmOrRerun(report, firstScenario, scenarios, options)
  }
  const { baseline, failureReport } = await runWithoutFaults(firstScenario, options)
  if (baseline === undefined) {
    // The report that says why there is no baseline takes the place of the first scenario's report.
    const notRun = scenarios.slice(1).map(getScenarioName)
    return summarizeSuite([failureReport], notRun)
  }
  return await runApplicable(firstScenario, adaptScenarios(scenarios, baseline), options)
}

/** The scenario and its baseline each need `baselineInputSize` records of their own. */
const recordsNeeded = 2 * baselineInputSize

const areRecordsScarce = ({ recordsMax }: Options): boolean => recordsMax !== undefined && recordsMax < recordsNeeded

/**
 * With too few records, the scenario and its baseline get the same ones. An application that deduplicates would skip them in the second
 * run, so the scenario goes first. Without a baseline, it expects one output for each input.
 */
async function runBeforeBaseline(namedScenario: NamedScenario, options: Options): Promise<Report | undefined> {
  options.write(
    `--records has fewer than ${recordsNeeded} records and there is no --reset, so the scenario runs before its baseline.`,
  )
  return (await runSuite([namedScenario], options.run, options)).scenarios[0]
}

const summarizeSingle = (report: Report): SuiteReport => summarizeSuite([report], [])

/**
 * Finds the baseline after the only scenario has run and produced `report`. That report is kept, unless the baseline shows that the
 * scenario has expected the wrong result, or does not apply. `scenarios` has just this one scenario.
 */
async function confirmOrRerun(
  report: Report,
  namedScenario: NamedScenario,
  scenarios: readonly RenamableScenario[],
  options: Options,
): Promise<SuiteReport> {
  const hasNeverStarted = report.startedAtMs === null
  if (hasNeverStarted || options.signal.aborted) return summarizeSingle(report)

  const { baseline, failureReport } = await runWithoutFaults(namedScenario, options)
  if (baseline === undefined) {
    if (options.signal.aborted) return summarizeSingle(failureReport)
    // The scenario's verdicts remain, with a note that no baseline has confirmed them.
    // The second sentence of the headline says why there is no baseline.
    const { second: reason } = failureReport.headline
    const note = `There was no baseline, so every input needed an output. The runs without faults got the same records again. ${reason}`
    return summarizeSingle({ ...report, notes: [...report.notes, note] })
  }

  const adapted = adaptScenarios(scenarios, baseline)
  // This is undefined if the scenario does not apply. `runApplicable` then reports it as skipped.
  const adaptedExpectations = adapted.applicable[0]?.scenario.expectations
  const hasSameExpectations = isDeepStrictEqual(adaptedExpectations, namedScenario.scenario.expectations)
  return hasSameExpectations ? summarizeSingle(report) : await runApplicable(namedScenario, adapted, options)
}

/** Runs the scenarios that apply. A suite needs at least one report, so if none applies, the first scenario is reported as skipped. */
async function runApplicable(
  firstScenario: NamedScenario,
  { applicable, skipped }: AdaptedScenarios,
  options: Options,
): Promise<SuiteReport> {
  if (applicable.length === 0) return summarizeSingle(reportSkipped(firstScenario, skipped[0]?.reason ?? '', options.version))
  const suite = await runSuite(applicable, options.run, options)
  return { ...suite, skipped: [...skipped, ...suite.skipped] }
}

/** Adapts each scenario to the output topic that the baseline has found, or lists it as skipped, with the reason. */
function adaptScenarios(scenarios: readonly RenamableScenario[], baseline: ScenarioBaseline): AdaptedScenarios {
  const applicableScenarios: NamedScenario[] = []
  const skipped: AdaptedScenarios['skipped'] = []
  for (const namedScenario of scenarios) {
    // If the application produces to a topic that the scenario does not have, the scenario's output topic is renamed to that one.
    const declaresOutputTopic = namedScenario.scenario.topics.some(it => it.name === baseline.output)
    const scenario = declaresOutputTopic ? namedScenario.scenario : namedScenario.withOutput(baseline.output)
    const scenarioOrReason = adaptScenario(scenario, baseline)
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
  return toInconclusiveReport(report, 'The scenario does not apply to this application.', reason)
}

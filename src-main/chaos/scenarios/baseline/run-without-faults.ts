// Runs the user's application without faults to find its baseline: which topics it produces to, and what its correct result looks like.
// Failure scenarios are later compared with that baseline. A second run follows if the first one is not enough to tell.
import type { Report } from '../report.ts'
import { type Attempt, type NamedScenario, runSuite } from '../run-suite.ts'
import type { Scenario } from '../scenario.ts'
import { inconclusive } from '../verdicts/verdict.ts'
import { type ScenarioBaseline, type BaselineRun, findSteadyFeeds, planBaseline } from './baseline.ts'
import { findBaseline, findBaselineInOneRun } from './find-baseline.ts'

export interface BaselineRunOptions {
  /** If set, only this topic counts as the application's result. */
  readonly output: string | undefined
  /** Whether the user gave --result, a command that prints the application's result. */
  readonly hasResultCommand: boolean
  readonly signal: AbortSignal
  /** Runs one scenario once. The attempt has its report, and what was `observed` of the application in a run without faults. */
  readonly run: (namedScenario: NamedScenario) => Promise<Attempt>
  readonly write: (line: string) => void
}

/** Either the baseline, or a report that says why there is none. */
type BaselineOutcome =
  | { readonly baseline: ScenarioBaseline; readonly failureReport?: undefined }
  | { readonly baseline?: undefined; readonly failureReport: Report }

/** Takes the input for the runs from the given scenario. `name` is that of a built-in scenario, or null for a user's own file. */
export async function runWithoutFaults({ name, scenario }: NamedScenario, options: BaselineRunOptions): Promise<BaselineOutcome> {
  const template = createBaselineTemplate(scenario, options.hasResultCommand)
  const outputTopics = options.output === undefined ? undefined : [options.output]
  // Output fields that differ between the two runs are ignored later. So the runs differ on purpose in what must not matter: in the
  // application's instance number, and in the input's partition count. A user's own file keeps its partition count.
  const isUsersOwnFile = name === null
  const variesPartitions = !isUsersOwnFile
  const runRound = (round: 1 | 2) =>
    runWithRetry({ name, scenario: planBaseline(template, round, outputTopics, variesPartitions), instance: round }, options)

  const first = await runRound(1)
  if (!hasPassed(first)) return { failureReport: first.report }
  // The result is the baseline, or a sentence that says why there is none, or undefined if it takes a second run to tell.
  const baselineOrReason = findBaselineInOneRun(template, first.observed)
  const isOneRunEnough = baselineOrReason !== undefined
  if (isOneRunEnough) return toOutcome(baselineOrReason, first.report)

  const second = await runRound(2)
  if (!hasPassed(second)) return { failureReport: second.report }
  return toOutcome(findBaseline(template, first.observed, second.observed), second.report)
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

function toOutcome(baselineOrReason: ScenarioBaseline | string, lastReport: Report): BaselineOutcome {
  if (typeof baselineOrReason !== 'string') return { baseline: baselineOrReason }
  return { failureReport: toInconclusiveReport(lastReport, 'The application has no usable baseline.', baselineOrReason) }
}

/** Runs a scenario through `runSuite`, which retries it on a new cluster if the first one starts badly. Returns the last attempt. */
async function runWithRetry(plan: NamedScenario, options: BaselineRunOptions): Promise<Attempt> {
  let lastAttempt: Attempt | undefined
  const run = async (namedScenario: NamedScenario): Promise<Attempt> => {
    lastAttempt = await options.run(namedScenario)
    return lastAttempt
  }
  await runSuite([plan], run, options)
  // `runSuite` throws if no attempt has finished.
  return lastAttempt as Attempt
}

/** Marks a report and all its expectations as inconclusive. `reason` becomes the second sentence of its headline. */
export const toInconclusiveReport = (report: Omit<Report, 'outcome' | 'headline'>, headline: string, reason: string): Report => ({
  ...report,
  outcome: 'unknown',
  headline: { first: headline, second: reason },
  expectations: report.expectations.map(it => ({ ...it, ...inconclusive(reason) })),
})

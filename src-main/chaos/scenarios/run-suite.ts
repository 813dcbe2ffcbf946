import { messageOf } from '../../base/process/process-end.ts'
import type { ScenarioBaseline, BaselineRun } from './baseline/baseline.ts'
import { type Report, type SuiteReport, summarizeSuite } from './report.ts'
import type { RunOptions } from './scenario-run.ts'

export interface NamedScenario extends Pick<RunOptions, 'name' | 'scenario'> {
  readonly baseline?: ScenarioBaseline
  /** The number of the first instance, if it is not 1. */
  readonly instance?: number
  /** As with --restart. */
  readonly restartsAfterCrash?: boolean
}

export interface Attempt {
  readonly report: Report
  /** False if the cluster failed before the application was started. */
  readonly wasStarted: boolean
  /** True if the run has shown that the scenario does not apply to the application. */
  readonly isSkipped?: boolean
  readonly observed?: BaselineRun | undefined
}

export const getScenarioName = ({ name, scenario }: NamedScenario): string => name ?? scenario.title

/** Runs the scenarios in order. A cluster that starts badly is replaced once, and never keeps the other scenarios from running. */
export async function runSuite(
  scenarios: readonly NamedScenario[],
  run: (named: NamedScenario) => Promise<Attempt>,
  { signal, write }: { readonly signal: AbortSignal; readonly write: (line: string) => void },
): Promise<SuiteReport> {
  const reports = new Map<NamedScenario, Report>()
  const reasons = new Map<NamedScenario, string>()
  const errors: unknown[] = []
  for (const named of scenarios) {
    let attempt = await run(named).catch(() => undefined)
    if (attempt?.wasStarted !== true && !signal.aborted) attempt = await run(named).catch(error => void errors.push(error))
    if (attempt?.isSkipped && reports.size > 0) reasons.set(named, attempt.report.headline.second)
    else if (attempt !== undefined) reports.set(named, attempt.report)
    else if (scenarios.length > 1 && !signal.aborted) write(`${named.scenario.title} was not run: ${messageOf(errors.at(-1))}`)
    // An application that does not even connect would fail the other scenarios in the same way.
    if (signal.aborted || (attempt?.wasStarted && attempt.report.startedAtMs === null && reports.size === 1)) break
  }
  if (reports.size === 0) throw errors[0] ?? new Error('the run was interrupted')
  const notRun = scenarios.filter(it => !reports.has(it) && !reasons.has(it)).map(getScenarioName)
  const skipped = [...reasons].map(([named, reason]) => ({ name: getScenarioName(named), reason }))
  return { ...summarizeSuite([...reports.values()], notRun), skipped }
}

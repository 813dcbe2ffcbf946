import { type FileRulesName, fileRules, fileRulesNames } from '../helpers/simulation/file-rules.ts'
import { report, shortened } from './shorten.ts'
import { runScenario, type Outcome, type ScenarioOptions, withLostFiles } from './scenario.ts'
import { workloadNames, workloadOf, workloadProperties, workloads, type WorkloadName } from './workloads.ts'

/** Stops after this many failures. */
const failuresMax = 20
const linesEvery = 100
/** Faults begin within this much of each seed's time, unless `--faults-seconds` changes it. */
const usualFaultsSeconds = 30

interface Tally {
  seeds: number
  virtualMs: number
  acknowledged: number
  lossCount: number
  busyCount: number
  events: number
  readonly failed: number[]
}

/**
 * `npm run sim -- --seeds N --from S` prints shortened failures and the speed. Exit status 1 when a seed failed. Options:
 *
 * - `--journal`, `--churn`, `--cleanup`, `--ledger`, `--old-ledger`, `--groups`, `--relay`, `--library`, `--queue`, `--streams`: only this workload;
 *   otherwise the seeds alternate;
 * - `--linux`, `--macos`, `--windows`: only the file rules of this system; otherwise the seeds alternate;
 * - `--lose-files`: brokers also lose files while they are down;
 * - `--faults-seconds N`;
 * - `--trace`: everything that brokers log;
 * - `--first`: only the first failure, as JSON; with `--about TEXT` the first one that contains this text;
 * - `--each`: a line of JSON per seed.
 */
async function main(): Promise<number> {
  const count = argument('seeds', 100)
  const from = argument('from', 1)
  const tally: Tally = { seeds: 0, virtualMs: 0, acknowledged: 0, lossCount: 0, busyCount: 0, events: 0, failed: [] }
  const startedMs = performance.now()
  for (let seed = from; seed < from + count && tally.failed.length < failuresMax; seed++) {
    const name = workloadNames.find(isAsked) ?? workloadOf(seed)
    const outcome = await cheaply(() => runScenario(seed, optionsOf(name, seed)))
    note(tally, outcome)
    const violation = outcome.violations.find(it => it.includes(text('about')))
    if (violation !== undefined && isAsked('first')) return say(JSON.stringify({ seed, violation })) ?? 1
    // A failure without the text of `--about`.
    if (isAsked('about')) continue
    const failure = outcome.violations.length === 0 ? undefined : await reportOf(outcome, name)
    if (isAsked('each')) say(JSON.stringify({ seed, workload: name, acknowledged: outcome.acknowledged, report: failure }))
    else if (failure !== undefined) say(`${failure}\n`)
    else if (tally.seeds % linesEvery === 0 && tally.seeds < count) say(summary(tally, from, startedMs))
  }
  say(summary(tally, from, startedMs))
  return tally.failed.length === 0 ? 0 : 1
}

/** Without stack traces, since clients get many errors that are not reported. A run that is reported is repeated with them. */
async function cheaply(run: () => Promise<Outcome>): Promise<Outcome> {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = 0
  try {
    return await run()
  } finally {
    Error.stackTraceLimit = limit
  }
}

async function reportOf(outcome: Outcome, name: WorkloadName): Promise<string> {
  const shortest = await shortened(outcome, optionsOf(name, outcome.seed))
  return [...(isAsked('trace') ? shortest.trace : []), report(shortest, wayOf(name, outcome.seed))].join('\n')
}

const systemOf = (seed: number): FileRulesName =>
  fileRulesNames.find(isAsked) ?? fileRulesNames[(seed + 1) % fileRulesNames.length] ?? 'linux'

const wayOf = (name: WorkloadName, seed: number): string =>
  `${name} --${systemOf(seed)}${isAsked('lose-files') ? ' --lose-files' : ''}${isAsked('faults-seconds') ? ` --faults-seconds ${text('faults-seconds')}` : ''}`

function optionsOf(name: WorkloadName, seed: number): ScenarioOptions {
  const options: ScenarioOptions = {
    workload: workloads[name],
    properties: workloadProperties[name],
    fileRules: fileRules[systemOf(seed)],
    faultsMs: argument('faults-seconds', usualFaultsSeconds) * 1_000,
    ...(isAsked('trace') ? { cluster: { logLevel: 'debug' } } : {}),
  }
  return isAsked('lose-files') ? withLostFiles(seed, options) : options
}

function note(tally: Tally, outcome: Outcome): void {
  tally.seeds++
  tally.virtualMs += outcome.virtualMs
  tally.acknowledged += outcome.acknowledged
  tally.lossCount += outcome.lossCount
  tally.busyCount += outcome.busyCount
  tally.events += outcome.events
  if (outcome.violations.length > 0) tally.failed.push(outcome.seed)
}

function summary(tally: Tally, from: number, startedMs: number): string {
  const { acknowledged, busyCount, events, failed, lossCount, seeds, virtualMs } = tally
  const seconds = (performance.now() - startedMs) / 1000
  const cpuSeconds = process.cpuUsage().user / 1e6
  return (
    `${seeds} seeds from ${from}: ${failed.length} failed${failed.length > 0 ? ` (${failed.join(', ')})` : ''}; ` +
    `${(seeds / seconds).toFixed(1)} seeds per second, ${(seeds / cpuSeconds).toFixed(1)} per second of processor time, ` +
    `${(virtualMs / 1000 / seconds).toFixed(0)} simulated seconds per second, ` +
    `${(events / 1000 / seconds).toFixed(0)} thousand events per second, ${acknowledged} acknowledged records checked, ` +
    `${lossCount} losses of power or files, ${busyCount} calls refused for files in use`
  )
}

function say(text: string): undefined {
  process.stdout.write(`${text}\n`)
}

function isAsked(name: string): boolean {
  return process.argv.includes(`--${name}`)
}

function argument(name: string, fallback: number): number {
  const given = text(name)
  return given === '' ? fallback : Number(given)
}

function text(name: string): string {
  const at = process.argv.indexOf(`--${name}`)
  return at < 0 ? '' : (process.argv[at + 1] ?? '')
}

process.exitCode = await main()

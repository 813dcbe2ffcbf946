import type { Handlers } from '../base/calls/handlers.ts'
import { badInput, notFound, refused } from '../base/failures.ts'
import { watched } from '../base/watch.ts'
import type { Finding } from '../contract/views/findings.ts'
import type { ScenarioRunView, ShippedScenarioView } from '../contract/views/scenarios.ts'
import type { ClusterHost } from '../local-cluster/cluster-host.ts'
import { nodeProperties } from '../local-cluster/cluster-shape.ts'
import { readScenario } from './read-scenario.ts'
import { markdownOf, reportedFinding } from './report.ts'
import { ScenarioRun } from './scenario-run.ts'
import type { Scenario } from './scenario.ts'
import { shippedScenarios } from './shipped.ts'

export interface LocalScenarios {
  readonly handlers: Pick<Handlers, Extract<keyof Handlers, `scenarios.${string}`>>
  close(): Promise<void>
}

export interface ScenarioParts {
  readonly host: ClusterHost | undefined
  readonly version: string
  findings(): Promise<readonly Finding[]>
}

const showEveryMs = 500

export const shippedViews = (): ShippedScenarioView[] =>
  [...shippedScenarios].map(([name, text]) => {
    const { title, about } = scenarioIn(text)
    return { name, title, about, text }
  })

/** Runs scenarios on the local cluster, one at a time. */
export function localScenarios(parts: ScenarioParts): LocalScenarios {
  const view = watched<ScenarioRunView | null>(null)
  let present: { readonly run: ScenarioRun; readonly shown: Promise<void> } | undefined
  const close = async () => {
    present?.run.stop('it was stopped')
    await present?.shown
  }
  function start(name: string | null, text: string | undefined): void {
    if (text === undefined) throw notFound(`There is no scenario "${name}".`)
    const scenario = scenarioIn(text)
    if (present !== undefined) throw refused('A scenario is running already.', 'Stop it first.')
    const brokers = suitable(parts.host, scenario)
    const run = new ScenarioRun({ name, scenario, brokers })
    run.notes.push(...otherProperties(brokers, scenario))
    const timer = setInterval(() => run.view().phase === 'ended' || view.set(run.view()), showEveryMs)
    view.set(run.view())
    const shown = lastView(run, scenario, parts).then(last => {
      clearInterval(timer)
      present = undefined
      view.set(last)
    })
    present = { run, shown }
  }
  return {
    close,
    handlers: {
      'scenarios.list': async () => shippedViews(),
      'scenarios.check': async ({ text }) => readScenario(text).problems,
      'scenarios.run': async wish => {
        if ('name' in wish) start(wish.name, shippedScenarios.get(wish.name))
        else start(null, wish.text)
        return null
      },
      'scenarios.stop': () => close().then(() => null),
      'scenarios.watch': (_input, { signal }) => view.read(signal),
    },
  }
}

function scenarioIn(text: string): Scenario {
  const { scenario, problems } = readScenario(text)
  if (scenario !== undefined) return scenario
  throw badInput(problems.map(({ line, message }) => `Line ${line}: ${message}`).join(' '))
}

function suitable(host: ClusterHost | undefined, { brokers }: Scenario): ClusterHost {
  if (host === undefined) throw refused('Scenarios need the local cluster, and this window has none.')
  const present = host.view.value.brokers
  const idle = present.find(it => it.state !== 'running')
  if (idle !== undefined) throw refused(`Broker ${idle.brokerId} is not running.`, 'Start all brokers first.')
  if (present.length < brokers)
    throw refused(
      `This scenario needs ${brokers} brokers, and the local cluster has ${present.length}.`,
      'Add brokers, or change "brokers" in its text.',
    )
  if (host.faults.list().some(it => it.ended === null)) throw refused('Other faults are on.', 'End them first.')
  return host
}

function otherProperties({ shape }: ClusterHost, { properties }: Scenario): string[] {
  const own = nodeProperties(shape, 1)
  const names = Object.keys(properties).filter(name => own.get(name) !== properties[name])
  return names.length === 0
    ? []
    : [`The local cluster kept its own ${names.join(', ')}, so a fault may have ended before the brokers reacted.`]
}

/** Its headline tells the first note, since "met" means less on a cluster that is not as the scenario wants it. */
async function lastView(run: ScenarioRun, { about }: Scenario, { version, findings }: ScenarioParts): Promise<ScenarioRunView> {
  await run.ended
  const found = await findings().then(
    all => all.map(reportedFinding),
    () => null,
  )
  const view = run.view()
  const report = markdownOf({ ...view, about, version, notes: run.notes, findings: found })
  return { ...view, headline: { ...view.headline, second: view.headline.second || (run.notes[0] ?? '') }, report }
}

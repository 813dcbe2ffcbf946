import type { Handlers } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'
import { watched } from '../../base/watch.ts'
import type { ScenarioRunView } from '../../contract/views/scenarios.ts'

type ScenarioHandlers = Pick<Handlers, Extract<keyof Handlers, `scenarios.${string}`>>

export function scenarioHandlers(): ScenarioHandlers {
  const run = watched<ScenarioRunView | null>(null)
  return {
    'scenarios.list': async () => [],
    'scenarios.check': async () => [],
    'scenarios.run': async () => {
      throw refused('There are no scenarios yet.', 'Add faults one by one.')
    },
    'scenarios.stop': async () => null,
    'scenarios.watch': (_input, { signal }) => run.read(signal),
  }
}

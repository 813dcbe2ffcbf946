import { expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { oneCrash } from './faults.ts'
import { runScenario, type ScenarioOptions } from './scenario.ts'
import { report } from './shorten.ts'
import { startStreams, streamsProperties } from './streams-workload.ts'

const faults = bulk<ScenarioOptions>({ plan: oneCrash }, { faultsMs: 6_000 })

/** `npm run sim -- --streams` runs more seeds. */
it('STR-07 STR-10 OFF-08: each task of a streams group has one owner, and only that one can commit', async () => {
  const outcome = await runScenario(1, { workload: startStreams, properties: streamsProperties, ...faults })
  if (outcome.violations.length > 0) expect.fail(report(outcome))
  expect(outcome.acknowledged).toBeGreaterThan(0)
})

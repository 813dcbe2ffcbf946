import { expect, it } from 'vitest'
import { bulk } from '../helpers/project/bulk.ts'
import { oneCrash } from './faults.ts'
import { startQueue } from './queue-workload.ts'
import { runScenario, type ScenarioOptions } from './scenario.ts'
import { report } from './shorten.ts'

const faults = bulk<ScenarioOptions>({ plan: oneCrash }, { faultsMs: 6_000 })

/** `npm run sim -- --queue` runs more seeds. */
it('SH-07 SH-20 SH-22: a share group loses and repeats no record', async () => {
  const outcome = await runScenario(1, { workload: startQueue, ...faults })
  if (outcome.violations.length > 0) expect.fail(report(outcome))
  expect(outcome.acknowledged).toBeGreaterThan(0)
})

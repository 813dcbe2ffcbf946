import { expect, it } from 'vitest'
import { isQuick } from '../setup/depth.ts'
import { startQueue } from './queue-workload.ts'
import { runScenario } from './scenario.ts'
import { report } from './shorten.ts'

/** `npm run sim -- --queue` runs more seeds. */
it.for(isQuick ? [1] : [1, 2, 3, 4, 5, 6])(
  'SH-07 SH-20 SH-22: a share group loses and repeats no record, seed %i',
  async seed => {
    const outcome = await runScenario(seed, { workload: startQueue, faultsMs: isQuick ? 6_000 : 20_000 })
    if (outcome.violations.length > 0) expect.fail(report(outcome))
    expect(outcome.acknowledged).toBeGreaterThan(0)
  },
)

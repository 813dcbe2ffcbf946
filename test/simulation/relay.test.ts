import { expect, it } from 'vitest'
import { startRelay } from './relay-workload.ts'
import { runScenario } from './scenario.ts'
import { report } from './shorten.ts'

it('TXN-08, TXN-09, OFF-04: read-process-write copies every record exactly once', async () => {
  const outcome = await runScenario(2, { workload: startRelay, faultsMs: 5_000 })
  if (outcome.violations.length > 0) expect.fail(report(outcome))
  expect(outcome.acknowledged).toBeGreaterThan(0)
})

import { expect, it } from 'vitest'
import { summarizeSamples } from '../../helpers/checks/record-history/check-history.ts'
import type { HistorySample } from '../../helpers/checks/record-history/client-log.ts'
import { sampleHistories } from '../record-history/sample-histories.ts'

it('makes no false statement in 10,000 histories under random faults', async () => {
  const samples: HistorySample[] = []
  const falseStatements: string[] = []
  for (let seed = Number(process.env.HISTORY_SEED ?? 1); samples.length < 10_000; seed++) {
    const run = await sampleHistories(seed, { count: 700, calmMs: 8_000, faultsMs: 20_000 })
    expect(run.samples.length, `the histories of seed ${seed}`).toBeGreaterThan(0)
    samples.push(...run.samples)
    falseStatements.push(...run.falseStatements)
  }
  console.log(summarizeSamples(samples))
  expect(falseStatements).toEqual([])
})

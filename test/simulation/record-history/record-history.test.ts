import { expect, it } from 'vitest'
import { bulk } from '../../helpers/project/bulk.ts'
import { measureUnknowns } from '../../helpers/checks/record-history/check-history.ts'
import { sampleHistories } from './sample-histories.ts'

/** The suite `record-histories` runs longer seeds, until it has 10,000 histories. */
it.each(bulk([2], [1, 2]))('the histories of seed %i agree with what the clients have logged', async seed => {
  const count = bulk(30, 100)
  const { samples, falseStatements } = await sampleHistories(seed, { count, calmMs: 3_000, faultsMs: 4_000 })
  expect(falseStatements).toEqual([])
  const observed = samples.filter(it => it.history.basis.source === 'requests')
  expect(observed.length).toBeGreaterThan(count / 2)
  // Saying "unknown" to everything would never be false.
  expect(measureUnknowns(observed).delivery).toBeLessThan(90)
})

import { expect, it } from 'vitest'
import { createRateHistories } from '../../../src-main/sampling/end-offsets.ts'

it('tracks the rates of topics with traffic, in steps of five seconds', () => {
  const histories = createRateHistories()
  const add = (seconds: number, counts: Record<string, number>) =>
    histories.add(seconds * 1_000, new Map(Object.entries(counts).map(([topic, appended]) => [topic, { appended }])))
  add(0, { a: 0, quiet: 0, gone: 0 })
  add(1, { a: 7, quiet: 0, gone: 0 })
  add(5, { a: 50, quiet: 0, gone: 5 })
  add(15, { a: 70, quiet: 0, late: 30 })
  expect(histories.now()).toEqual({
    atMs: [5_000, 15_000],
    topics: [
      { topic: 'a', perSecond: [10, 2] },
      { topic: 'late', perSecond: [0, 3] },
    ],
  })
  for (let step = 1; step <= 60; step += 1) add(15 + 5 * step, { a: 70, late: 30 + step })
  expect(histories.now().topics.map(it => [it.topic, it.perSecond.length])).toEqual([['late', 60]])
})

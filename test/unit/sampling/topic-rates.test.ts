import { expect, it } from 'vitest'
import { TopicRateLines } from '../../../src-main/sampling/topics/topic-rate-lines.ts'

it('tracks the rates of topics with traffic, in steps of five seconds', () => {
  const histories = new TopicRateLines()
  const add = (seconds: number, counts: Record<string, number>) =>
    histories.add(
      seconds * 1_000,
      new Map(Object.entries(counts).map(([topic, appended]) => [topic, { appended, asOfMs: seconds * 1_000 }])),
    )
  add(0, { a: 0, quiet: 0, gone: 0 })
  add(1, { a: 7, quiet: 0, gone: 0 })
  add(5, { a: 50, quiet: 0, gone: 5 })
  add(15, { a: 70, quiet: 0, late: 30 })
  expect(histories.list()).toEqual({
    atMs: [5_000, 15_000],
    topics: [
      { topic: 'a', perSecond: [10, 2] },
      { topic: 'late', perSecond: [0, 3] },
    ],
  })
  for (let step = 1; step <= 60; step += 1) add(15 + 5 * step, { a: 70, late: 30 + step })
  expect(histories.list().topics.map(it => [it.topic, it.perSecond.length])).toEqual([['late', 60]])
})

it('spreads the records of a topic that waited for its turn over that time', () => {
  const lines = new TopicRateLines()
  const samples = [0, 5, 5, 5, 20, 20]
  for (const [step, second] of samples.entries())
    lines.add(step * 5_000, new Map([['a', { appended: second === 20 ? 35 : second, asOfMs: second * 1_000 }]]))
  expect(lines.list(['a']).topics).toEqual([{ topic: 'a', perSecond: [1, 2, 2, 2, 2] }])
})

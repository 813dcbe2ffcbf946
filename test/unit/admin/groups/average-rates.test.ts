import { expect, it } from 'vitest'
import { averageTopicRates } from '../../../../src-main/admin/groups/topology/average-rates.ts'

function average(stepCount: number, commitIntervalMs: number, findRate: (step: number) => number) {
  const atMs = Array.from({ length: stepCount }, (_, step) => step * 5_000)
  const result = averageTopicRates(
    { atMs, topics: [{ topic: 'a', perSecond: atMs.map((_, step) => findRate(step)) }] },
    commitIntervalMs,
  )
  return result && { windowMs: result.windowMs, perSecond: result.perSecond.get('a') }
}

it.each([
  [30_000, 60_000],
  [90_000, 180_000],
])('a topic that is flushed every %i ms has the same rate at any moment', (intervalMs, windowMs) => {
  const steps = intervalMs / 5_000
  for (let stepCount = 42; stepCount <= 60; stepCount++)
    expect(average(stepCount, intervalMs, step => (step % steps === 0 ? 4 * steps : 0))).toEqual({
      windowMs,
      perSecond: expect.closeTo(4),
    })
})

it('leaves out the time before the first record, and needs two steps', () => {
  expect(average(60, 0, step => (step >= 58 ? 4 : 0))).toEqual({ windowMs: 10_000, perSecond: 4 })
  expect(average(1, 0, () => 4)).toBeUndefined()
})

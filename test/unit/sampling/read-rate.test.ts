import { expect, it } from 'vitest'
import { createGroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'
import { sumReadRate } from '../../../src-main/sampling/cluster-sample.ts'

/** A group that has committed this many records of each topic within a second. */
function groupThatRead(records: Readonly<Record<string, number>>) {
  const tracker = createGroupLagTracker('group', 10)
  for (const second of [0, 1]) {
    const committed = Object.entries(records).map(([topic, count]) => ({
      topic,
      partition: 0,
      offset: count * second,
      metadata: null,
    }))
    tracker.add(second * 1_000, committed, { end: () => 1_000, history: () => undefined })
  }
  return tracker.now
}

it('counts each topic once, so that the consume rate equals the produce rate unless a group falls behind', () => {
  const billing = groupThatRead({ orders: 20, payments: 5 })
  expect(sumReadRate([billing, groupThatRead({ orders: 20 })])).toBe(25)
  expect(sumReadRate([billing, groupThatRead({ orders: 0 })])).toBe(15)
  expect(sumReadRate([])).toBeNull()
})

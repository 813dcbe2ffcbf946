import { expect, it } from 'vitest'
import { GroupProgress } from '../../../src-main/sampling/progress/progress.ts'

/** Samples a group that never commits its waiting records, once a second, in each state for that many seconds. */
function listOpenStalls(...phases: readonly (readonly [state: string, seconds: number])[]) {
  const progress = new GroupProgress()
  const partitions = [{ topic: 'orders', partition: 0, offset: 7, lag: 5 }]
  const states = phases.flatMap(([state, seconds]) => Array.from({ length: seconds }, () => state))
  for (const [second, state] of states.entries())
    progress.add({ atMs: (second + 1) * 1_000, state, coordinatorId: 1, partitions })
  return Object.fromEntries(progress.openStalls)
}

it('keeps the stall of members that hung and then left, although nobody was diagnosing the group', () => {
  expect(listOpenStalls(['Stable', 300], ['Empty', 60])).toEqual({ 'orders-0': { offset: 7, sinceMs: 1_000, wasOverdue: true } })
})

it('does not take a crash, or a short visit during an outage, for a hang', () => {
  expect(listOpenStalls(['Stable', 45], ['Empty', 300])).toEqual({})
  expect(listOpenStalls(['Empty', 300], ['Stable', 5], ['Empty', 60])).toEqual({})
})

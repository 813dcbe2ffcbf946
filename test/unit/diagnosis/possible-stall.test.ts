import { expect, it } from 'vitest'
import { mayBeStalled } from '../../../src-main/diagnosis/collectors/possible-stall.ts'
import { GroupProgress } from '../../../src-main/sampling/progress/progress.ts'
import { GroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'

interface Case {
  readonly state?: string
  /** The end offset of both partitions. */
  readonly end?: (second: number) => number
  readonly committed: (partition: number, second: number) => number
  readonly seconds: readonly number[]
}

const firstOffset = 1_000
const flowing = (second: number) => firstOffset + second

/** One record is produced per second, unless `end` says otherwise. */
function judge({ state = 'Stable', end = flowing, committed, seconds }: Case): boolean {
  const tracker = new GroupLagTracker('billing', 100)
  const progress = new GroupProgress()
  for (const second of seconds) {
    const atMs = second * 1_000
    const offsets = [0, 1].map(partition => ({
      topic: 'orders',
      partition,
      offset: committed(partition, second),
      metadata: null,
    }))
    const history = {
      measureTimeLag: ({ offset }: { offset: number }) => ({
        isBehind: true,
        lagMs: Math.max(0, atMs - (offset - firstOffset) * 1_000),
      }),
    }
    tracker.add(atMs, offsets, { end: () => end(second), history: () => history }, { wasQueued: true })
    progress.add({ atMs, state, coordinatorId: 1, partitions: tracker.now.lags.list(), wasQueued: true })
  }
  return mayBeStalled({ state, protocolType: 'consumer' }, tracker.now, progress)
}

const oneStuck = (partition: number, second: number) => flowing(partition === 0 ? second : 0)

it.for<[string, Case, boolean]>([
  ['a single sample with recent records only', { committed: (_, second) => flowing(second - 4), seconds: [60] }, false],
  ['a backlog that moves', { committed: (_, second) => flowing(second - 50), seconds: [60, 120] }, false],
  ['one partition that stands while the other moves', { committed: oneStuck, seconds: [60, 120] }, true],
  ['the same for long enough to have been reported', { committed: oneStuck, seconds: [60, 120, 220] }, false],
  ['commits that end', { committed: (_, second) => flowing(Math.min(second, 70)), seconds: [60, 120, 180] }, true],
  ['no members on a busy topic', { state: 'Empty', committed: () => firstOffset, seconds: [60, 67] }, true],
  ['no members on an idle topic', { state: 'Empty', end: () => 1_010, committed: () => firstOffset, seconds: [60, 67] }, false],
])('decides whether a stall is still possible after %s', ([, given, expected]) => {
  expect(judge(given)).toBe(expected)
})

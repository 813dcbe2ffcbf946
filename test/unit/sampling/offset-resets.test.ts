import { expect, it } from 'vitest'
import { createGroupLagTracker } from '../../../src-main/sampling/groups/group-lag.ts'
import { fromReset } from '../../../src-main/monitoring/timeline/group-events.ts'

const places = (offsets: readonly number[]) =>
  offsets.map((offset, partition) => ({ topic: 'orders', partition, offset, metadata: null }))

/** The group consumes 20 records in the first second. In the next, its offsets go from 510 to `after`. */
it.each([
  ['reading', [], [520, 520], 20, undefined],
  ['offsets that go back', [], [0, 520], 15, 'Group g moved 510 offsets back, in 1 partition'],
  ['a reset to the start', [0, 0], [0, 0], 10, 'Group g was reset 1,020 offsets back, in 2 partitions'],
  ['a reset to the end', [900, 900], [900, 900], 10, 'Group g was reset 780 offsets forward, in 2 partitions'],
  ['a reset that failed', [900, 900], [520, 520], 20, undefined],
])('excludes resets from the consume rate: %s', (_, announced, after, perSecond, text) => {
  const tracker = createGroupLagTracker('g', 10)
  const ends = { end: () => 900, history: () => undefined }
  tracker.add(0, places([500, 500]), ends)
  tracker.add(1_000, places([510, 510]), ends)
  tracker.expectReset(places(announced))
  tracker.add(2_000, places(after), ends)
  const { committedPerSecond, reset } = tracker.now
  expect(committedPerSecond).toBe(perSecond)
  expect(reset === null ? undefined : fromReset({ ...reset, group: 'g', atMs: 2_000, sinceMs: 1_000 }).event.text).toBe(text)
})

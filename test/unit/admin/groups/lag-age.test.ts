import { expect, it } from 'vitest'
import { estimateLagMs } from '../../../../src-main/admin/groups/lag-age.ts'
import { GroupLagTracker } from '../../../../src-main/sampling/groups/group-lag.ts'
import { OffsetHistory } from '../../../../src-main/sampling/offset-history.ts'

const partition = { topic: 'a', partition: 0 }

/** One record a second, sampled from second 100 to 200. Older records are dated by their timestamps. */
function estimate(sampledOffset: number, next: number, endOffset: number): number | null {
  const history = new OffsetHistory()
  for (let second = 100; second <= 200; second++) history.add(second * 1_000, [second])
  const tracker = new GroupLagTracker('g', 10)
  tracker.add(200_000, [{ ...partition, offset: sampledOffset, metadata: null }], {
    end: () => 200,
    history: () => history,
    unread: { startOffset: () => 0, timestampMs: (_, offset) => (offset + 1) * 1_000, pastMarkers: (_, offset) => offset },
  })
  return estimateLagMs(
    { ...partition, nextOffset: next, endOffset },
    { sample: tracker.now, findHistory: () => history, nowMs: 202_000 },
  )
}

it.each([
  ['the sampled record, which has aged since', 39, 39, 202, 162_000],
  ['the record after a commit that the sample has not seen', 39, 175, 202, 26_000],
  ['no record that is older than the history', 39, 60, 202, null],
  ['a record that arrived after the sample', 39, 200, 202, 1_000],
])('a fresh lag has the age of %s', (_, sampledOffset, next, endOffset, expected) => {
  expect(estimate(sampledOffset, next, endOffset)).toBe(expected)
})

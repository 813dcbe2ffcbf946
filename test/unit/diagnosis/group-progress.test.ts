import { expect, it } from 'vitest'
import { GroupProgress, type OffsetSample } from '../../../src-main/sampling/progress/progress.ts'

type Sample = readonly [seconds: number, offset: number, end: number, fields?: Partial<OffsetSample>]

const orders = { topic: 'orders', partition: 0 }

function track(samples: readonly Sample[], progress = new GroupProgress()): GroupProgress {
  for (const [seconds, offset, end, fields] of samples) {
    const partitions = [{ ...orders, offset, lag: end - offset }]
    progress.add({ atMs: seconds * 1_000, state: 'Stable', coordinatorId: 1, partitions, ...fields })
  }
  return progress
}

it.each<[string, Sample, number | null]>([
  ['continues without a commit', [4, 10, 60], 1_000],
  ['continues after a pause of 10 s between samples', [12, 10, 50], 1_000],
  ['restarts after a longer pause', [13, 10, 50], 13_000],
  ['restarts when the clock goes back', [1.5, 10, 50], 1_500],
  ['restarts with a commit', [4, 11, 50], 4_000],
  ['restarts at an earlier offset', [4, 9, 50], 4_000],
  ['restarts after a reset', [4, 10, 50, { isReset: true }], 4_000],
  ['restarts with another coordinator', [4, 10, 50, { coordinatorId: 2 }], 4_000],
  ['restarts in another state', [4, 10, 50, { state: 'Empty' }], 4_000],
  ['ends when everything is committed', [4, 50, 50], null],
])('the wait for a commit %s', (_, sample, sinceMs) => {
  expect(track([[1, 10, 50], [2, 10, 50], sample]).of(orders)?.waitingSinceMs).toBe(sinceMs)
})

it.each([
  [false, 2_000],
  [true, 1_000],
])('a single waiting offset that is confirmed as a record (%s) has waited since %i', (isRecordConfirmed, sinceMs) => {
  const progress = track([[1, 10, 11]])
  if (isRecordConfirmed) progress.confirmRecord(orders)
  expect(track([[2, 10, 12]], progress).of(orders)?.waitingSinceMs).toBe(sinceMs)
})

it.each([
  [50, { waitingSinceMs: 5_000, wasBlocked: true }],
  [10, { waitingSinceMs: null, wasBlocked: false }],
])('excusing a partition that ends at %i results in %j', (end, expected) => {
  const progress = track([[1, 10, end]])
  progress.restartWait(orders, 5_000)
  expect(progress.of(orders)).toMatchObject(expected)
})

it.each([
  [[90], null, null],
  [[89], 2_000, 2_000],
  [[50, 60], 2_000, 3_000],
  [[50, 95], null, 2_000],
])('commits of %j out of 100 leave a backlog since %s', (offsets, backlogSinceMs, lastBacklogCommitMs) => {
  const progress = track([0, ...offsets].map((offset, index) => [index + 1, offset, 100]))
  expect(progress.of(orders)).toMatchObject({ backlogSinceMs, lastBacklogCommitMs })
})

it('remembers the waits for the last eight commits', () => {
  const waits = track(Array.from({ length: 11 }, (_, index) => [index, index, 100])).of(orders)?.waits
  expect(waits?.map(it => it.fromMs / 1_000)).toEqual([2, 3, 4, 5, 6, 7, 8, 9])
})

it('forgets the consume rate when only a transaction marker is left', () => {
  const progress = track([
    [0, 959, 1_000],
    [10, 999, 1_000],
  ])
  const partitions = [{ ...orders, offset: 999, lag: 1, isBehind: false }]
  expect(progress.rates()?.consumed).toBe(4)
  expect(
    track(
      [
        [20, 999, 1_000, { partitions }],
        [30, 999, 1_000, { partitions }],
      ],
      progress,
    ).rates(),
  ).toBeUndefined()
})

it.each<[string, number, number[], number | null | undefined]>([
  ['is unknown before the first commit', 10, [0, 0], undefined],
  ['is unknown after one commit, which also covers earlier records', 1, [0, 0, 45], null],
  ['is unknown while two members have each committed only once', 1, [0, 20, 45], null],
  ['begins with the first commit', 1, [0, 0, 45, 45, 45, 45, 45, 90], 9],
  ['covers the last 30 s', 10, [0, 700, 730, 740, 760], 2],
  ['covers at least two rare commits', 60, [0, 700, 760, 940], 2],
  ['ignores the time since the last commit', 10, [0, 20, 20, 20], 2],
  ['survives 10 s without records', 10, [980, 1_000, 1_000], 2],
  ['is forgotten when the group is idle', 10, [980, 1_000, 1_000, 1_000], undefined],
  ['is forgotten at an earlier offset', 10, [50, 70, 0], undefined],
])('the consume rate %s', (_, stepSeconds, offsets, expected) => {
  expect(track(offsets.map((offset, index) => [index * stepSeconds, offset, 1_000])).rates()?.consumed).toBe(expected)
})

it('replaces the sampled end of a wait by the whole wait', () => {
  const samples = Array.from({ length: 181 }, (_, second): Sample => [second, second < 180 ? 0 : 500, 500])
  const progress = track(samples.slice(170))
  progress.beginWith(track(samples))
  expect(progress.of(orders)?.waits).toMatchObject([{ fromMs: 0, untilMs: 180_000 }])
})

it('takes a start for a bound if sampling began less than the time to notice it before', () => {
  const progress = track([[100, 0, 50]])
  expect([100_000, 110_000, 120_000].map(sinceMs => progress.isBound(sinceMs, 15_000))).toEqual([true, true, false])
})

it.each<[string, Partial<OffsetSample>, number]>([
  ['from the first sample', {}, 9_000],
  ['from a join', { state: 'CompletingRebalance', wasQueued: true }, 9_000],
  ['never across commits that may have been compacted away', { wasQueued: true }, 0],
])('times the first commit %s', (_, fields, expected) => {
  const progress = track([
    [0, 0, 0, { partitions: [], ...fields }],
    [9, 20, 50],
  ])
  expect(progress.firstCommitAfterMs).toBe(expected)
  expect(track([[10, 30, 50]], progress).firstCommitAfterMs).toBe(0)
})

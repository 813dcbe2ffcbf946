import { describe, expect, it } from 'vitest'
import type { GroupDetail, LagHistory, LagSample } from '../../../../src-main/contract/views/groups.ts'
import { sumLags, toLag } from '../../../../src-main/contract/lag.ts'
import type { GroupDiagnosis } from '../../../../src-main/contract/views/findings.ts'
import {
  formatLagAsCsv,
  feedSamplesMax,
  mergeLagHistory,
  noFeed,
  computePartitionGrowth,
  applyLagItem,
  rankPartitionsByLag,
} from '../../../../src-renderer/features/groups/lag-feed.ts'
import { buildPartitionRows, LagCount } from '../../../../src-renderer/features/groups/partition-columns.tsx'
import { formatCatchUp, formatGroupState } from '../../../../src-renderer/features/groups/lag-text.ts'

const sample = (atMs: number, ...lags: (number | null)[]): LagSample => ({
  atMs,
  lag: sumLags(lags.map(toLag)),
  lagMs: null,
  committedPerSecond: null,
  appendedPerSecond: 1,
  lags,
})
const history = (
  samples: readonly LagSample[],
  partitions: readonly number[] = [0],
  restartsAtMs: readonly number[] = [],
): LagHistory => ({
  group: 'g',
  partitions: partitions.map(partition => ({ topic: 't', partition })),
  samples,
  restartsAtMs,
})

describe('lag text', () => {
  it('gives the time to catch up, if known', () => {
    const base = {
      lag: toLag(100),
      isPastEnd: false,
      isKeepingUp: false,
      secondsToCatchUp: null,
      growthPerSecond: null,
      hasProblem: true,
    }
    expect(formatCatchUp(base)).toBe('—')
    expect(formatCatchUp({ ...base, growthPerSecond: 1 })).toBe('not at this rate')
    expect(formatCatchUp({ ...base, growthPerSecond: 0, committedPerSecond: 0 })).toBe('no commits')
    // A healthy group that commits once a minute.
    expect(formatCatchUp({ ...base, growthPerSecond: 5, committedPerSecond: 0, hasProblem: false })).toBe('—')
    expect(formatCatchUp({ ...base, growthPerSecond: -1, secondsToCatchUp: 100 })).toBe('1 min 40 s')
    expect(formatCatchUp({ ...base, lag: toLag(0) })).toBe('caught up')
    expect(formatCatchUp({ ...base, isKeepingUp: true, growthPerSecond: 1 })).toBe('keeping up')
    expect(formatCatchUp({ ...base, lag: { kind: 'at-least', records: 3 }, isKeepingUp: true })).toBe('—')
    expect(formatCatchUp({ ...base, isKeepingUp: true, hasConsumer: false })).toBe('keeping up')
    expect(formatCatchUp({ ...base, hasConsumer: false })).toBe('no members')
    expect(formatCatchUp({ ...base, isPastEnd: true })).toBe('past the end')
  })

  it('separates the words of group states', () => {
    expect(['PreparingRebalance', 'Stable', 'Empty'].map(formatGroupState)).toEqual(['Preparing rebalance', 'Stable', 'Empty'])
  })
})

it('shows the lag of a commit past the end as unknown', () => {
  expect(LagCount({ lag: -470 })).toMatchObject({ props: { children: 'unknown' } })
  expect(LagCount({ lag: 470 })).toMatchObject({ props: { children: '470' } })
})

describe('applyLagItem', () => {
  it('keeps a limited number of samples, and the last ones after a failure', () => {
    let feed = applyLagItem(noFeed, { kind: 'history', history: history([sample(0, 1)]) })
    for (let at = 1; at <= feedSamplesMax + 5; at += 1) feed = applyLagItem(feed, { kind: 'sample', sample: sample(at, at) })
    expect(feed.history?.samples).toHaveLength(feedSamplesMax)
    expect(feed.history?.samples.at(-1)?.atMs).toBe(feedSamplesMax + 5)
    feed = applyLagItem(feed, { kind: 'failure', failure: { code: 'UNREACHABLE', message: 'gone' }, atMs: 9 })
    expect([feed.problem?.message, feed.history?.samples.length]).toEqual(['gone', feedSamplesMax])
  })
})

describe('mergeLagHistory', () => {
  const atOf = (moments: ReturnType<typeof mergeLagHistory>['moments']) => moments.map(it => ('isGap' in it ? 'gap' : it.atMs))

  it('prefers live samples to stored ones', () => {
    const stored = history([sample(0, 5), sample(15_000, 5), sample(30_000, 5)])
    const live = history([sample(20_000, 6), sample(21_000, 6)])
    expect(atOf(mergeLagHistory(stored, live).moments)).toEqual([0, 15_000, 20_000, 21_000])
  })

  it('begins with the first commit', () => {
    expect(atOf(mergeLagHistory(null, history([sample(0, null), sample(1_000, 6)])).moments)).toEqual([1_000])
  })

  it('reorders stored lags to match the current partitions', () => {
    const merged = mergeLagHistory(history([sample(0, 1, 2)], [0, 1]), history([sample(9_000, 7, 8, 9)], [1, 2, 0]))
    expect(merged.moments.map(it => ('isGap' in it ? [] : it.lags))).toEqual([
      [2, null, 1],
      [7, 8, 9],
    ])
  })

  it('has a gap where a sample reports one and at a restart, but not between samples that are far apart', () => {
    const far = 3_600_000
    const merge = (stored: LagHistory) => atOf(mergeLagHistory(stored, null).moments)
    expect(merge(history([sample(0, 5), sample(far, 5)]))).toEqual([0, far])
    expect(merge(history([sample(0, 5), { ...sample(far, 5), gapSinceMs: 0 }]))).toEqual([0, 'gap', far])
    expect(merge(history([sample(0, 0), sample(far, 5)], [0], [far - 20_000]))).toEqual([0, 'gap', far])
  })

  it('has a gap before the live samples unless the stored history reaches them', () => {
    const merge = (...stored: LagSample[]) => atOf(mergeLagHistory(history(stored), history([sample(600_000, 1)])).moments)
    expect(merge(sample(0, 5))).toEqual([0, 'gap', 600_000])
    expect(merge(sample(0, 5), sample(600_000, 1))).toEqual([0, 600_000])
    expect(merge(sample(0, 5), { ...sample(600_000, 1), gapSinceMs: 0 })).toEqual([0, 'gap', 600_000])
  })

  it('keeps samples that have only a total', () => {
    const totalOnly: LagSample = { ...sample(0, 5), lags: [null], isTotalOnly: true }
    expect(atOf(mergeLagHistory(history([totalOnly, sample(15_000, 6)]), null).moments)).toEqual([0, 15_000])
  })

  it('lists only the partitions with the highest stored or live lag if there are too many', () => {
    const all = Array.from({ length: 6_000 }, (_, partition) => partition)
    const merged = mergeLagHistory(history([sample(0, 9_999)], [0]), history([sample(9_000, ...all)], all))
    expect(merged.partitions.map(it => it.partition)).toEqual([0, ...all.slice(1_001)])
    expect(merged.omittedPartitions).toBe(1_000)
  })
})

it('computes the growth of each partition over the last half minute', () => {
  const live = history([sample(0, 1_000, 0, null), sample(60_000, 100, 0, null), sample(90_000, 160, 0, 4)], [0, 1, 2])
  expect([...computePartitionGrowth(live)]).toEqual([
    ['t/0', 2],
    ['t/1', 0],
    ['t/2', null],
  ])
  expect(computePartitionGrowth(null).size).toBe(0)
})

it('exports one line per sample, without gaps, and empty cells for unknown values', () => {
  const csv = formatLagAsCsv(mergeLagHistory(history([sample(0, 5, null), sample(3_600_000, 1, 2)], [0, 1]), null))
  expect(csv).toBe(
    [
      'time,time_ms,lag,lag_ms,committed_per_second,appended_per_second,t-0,t-1,lag_kind,lag_ms_at_least,source',
      '1970-01-01T00:00:00.000Z,0,5,,,1,5,,at-least,,sampled',
      '1970-01-01T01:00:00.000Z,3600000,3,,,1,1,2,exact,,sampled',
      '',
    ].join('\r\n'),
  )
})

describe('partitions with the highest lag come first', () => {
  it('in the chart, by their peak lag within the range', () => {
    const partitions = [0, 1, 2].map(partition => ({ topic: 't', partition }))
    const at = (atMs: number, lags: readonly (number | null)[]) => ({ atMs, lags }) as LagSample
    const moments = [at(1, [null, 2, 5]), { atMs: 2, isGap: true as const }, at(3, [1, 3, 0]), at(20, [99, 0, 0])]
    expect(rankPartitionsByLag({ partitions, moments, restartsAtMs: [] }, { fromMs: 0, toMs: 10 })).toEqual([2, 1, 0])
  })

  it('in the table, where those that are only awaiting the next commit keep their order', () => {
    const lags = [
      [3, 200],
      [40, 900],
      [7, 60_000],
      [500, null],
    ] as const
    const partitions = lags.map(([lag, lagMs], partition) => ({ topic: 't', partition, lag, lagMs, memberId: null }))
    const detail = { partitions, members: [], summary: { type: 'classic' } } as unknown as GroupDetail
    const diagnosis = { findings: [], keepingUp: ['t-0', 't-1'] } as unknown as GroupDiagnosis
    expect(buildPartitionRows(detail, new Map(), null, diagnosis).map(it => it.partition)).toEqual([3, 2, 0, 1])
  })
})

import { expect, it } from 'vitest'
import { type Lag, toLag } from '../../../../src-main/contract/lag.ts'
import { judgeTrend, toListedTrend } from '../../../../src-main/monitoring/diagnosis/groups/lag-trend.ts'
import { diagnoseGroup } from '../../../../src-main/monitoring/diagnosis/groups/diagnose-group.ts'
import { one } from './group-samples.ts'

it.each<[Lag, number | null, number, string]>([
  [toLag(3_411), null, 18.2, 'growing'],
  [toLag(3_411), null, -18.2, 'shrinking'],
  [toLag(3_411), null, 0.4, 'steady'],
  [toLag(100_000_000), null, 100, 'steady'],
  [toLag(0), 0, 0, 'caught-up'],
  [toLag(12), 800, 2.6, 'keeping-up'],
  [{ kind: 'at-least', records: 12 }, 800, 0, 'unknown'],
  [toLag(null), null, 3, 'unknown'],
])('a lag of %j and %s ms that grows by %d/s is %s', (lag, lagMs, growthPerSecond, trend) =>
  expect(judgeTrend({ lag, lagMs }, growthPerSecond)).toBe(trend),
)

it('the list has the trend of the diagnosis, not the growth since the last commit', () => {
  const input = one([0, 33_000, null], { lagMs: 30_000, lagGrowthPerSecond: 1_109 })
  const diagnosis = { ...diagnoseGroup(input), trend: 'keeping-up', readPerSecond: 1_100, writtenPerSecond: 1_109 } as const
  expect(toListedTrend(input.detail.summary, diagnosis)).toEqual({ trend: 'keeping-up', trendPerSecond: 9 })
  expect(toListedTrend(input.detail.summary, undefined)).toEqual({ trend: 'unknown', trendPerSecond: null })
})

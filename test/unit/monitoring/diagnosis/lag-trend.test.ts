import { expect, it } from 'vitest'
import { type Lag, toLag } from '../../../../src-main/contract/lag.ts'
import { judgeTrend } from '../../../../src-main/monitoring/diagnosis/groups/lag-trend.ts'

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

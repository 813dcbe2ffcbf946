import { expect, it } from 'vitest'
import { formatChartCount, valueTicks } from '../../../../src-renderer/charts/ticks.ts'
import { movedZoom } from '../../../../src-renderer/charts/time-view.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { toStoredLagPoints } from '../../../../src-renderer/charts/lag-points.ts'
import { isIdle, withStoredLag } from '../../../../src-renderer/charts/flow.ts'

it.each([
  [14_000, '0 | 5,000 | 10,000 | 15,000'],
  [1_400_000, '0 | 0.5 M | 1 M | 1.5 M'],
])('formats all counts of an axis up to %i with the same unit', (greatest, expected) => {
  const ticks = valueTicks(greatest)
  expect(ticks.map(tick => formatChartCount(tick, ticks.at(-1))).join(' | ')).toBe(expected)
})

it.each([
  ['whole', 900, [800, 1_000]],
  ['fromMs', -900, [0, 600]],
  ['fromMs', 900, [595, 600]],
  ['toMs', 100, [400, 700]],
  ['toMs', -900, [400, 405]],
] as const)('moves %s of a zoom by %i within the limits', (part, byMs, [fromMs, toMs]) => {
  expect(movedZoom({ fromMs: 400, toMs: 600 }, { fromMs: 0, toMs: 1_000 }, part, byMs)).toEqual({ fromMs, toMs })
})

it('treats a cluster as idle only if it has no traffic and no lag', () => {
  const flow = { written: [{ atMs: 0, value: 0 }], read: [{ atMs: 0, value: null }], behind: [] }
  expect(isIdle(flow)).toBe(true)
  expect(isIdle({ ...flow, behind: [{ atMs: 0, value: 3 }] })).toBe(false)
})

it('leaves a gap in the stored lag where nothing was sampled', () => {
  const lag = toLag(5)
  const samples = [{ atMs: 0 }, { atMs: 300_000 }, { atMs: 900_000, gapSinceMs: 300_000 }, { atMs: 915_000 }]
  const stored = toStoredLagPoints(samples.map(it => ({ ...it, lag })))
  const joinAt = (atMs: number) => withStoredLag([{ atMs, value: 7 }], stored).map(({ value }) => value)
  expect(joinAt(910_000)).toEqual([5, 5, null, 5, 7])
  expect(joinAt(2_000_000)).toEqual([5, 5, null, 5, 5, null, 7])
})

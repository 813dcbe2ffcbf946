import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  pannedTime,
  toAxisRange,
  axisToTimeRange,
  shortestMs,
  durationMsOf,
  withinLimits,
  zoomedTime,
} from '../../../../src-renderer/charts/time-view.ts'
import { rangeBetween } from '../../../../src-renderer/charts/axis-range.ts'

const limits = { fromMs: 0, toMs: 1_000_000 }
const range = fc
  .tuple(fc.integer({ min: 0, max: 990_000 }), fc.integer({ min: 10_000, max: 1_000_000 }))
  .map(([fromMs, spanMs]) => withinLimits({ fromMs, toMs: fromMs + spanMs }, limits))
const factor = fc.double({ min: 0.01, max: 50, noNaN: true })

describe('the visible period', () => {
  it('stays within its limits after any sequence of zooms and pans', () => {
    fc.assert(
      fc.property(range, factor, fc.integer({ min: -2_000_000, max: 2_000_000 }), (before, by, ms) => {
        for (const after of [zoomedTime(before, limits, by), pannedTime(before, limits, ms)]) {
          expect(after.fromMs).toBeGreaterThanOrEqual(limits.fromMs)
          expect(after.toMs).toBeLessThanOrEqual(limits.toMs + 1e-6)
          expect(durationMsOf(after)).toBeGreaterThanOrEqual(shortestMs - 1e-6)
        }
      }),
    )
  })

  it('keeps the time under the pointer fixed, also during the animation', () => {
    const before = { fromMs: 400_000, toMs: 600_000 }
    const after = zoomedTime(before, limits, 0.5, 450_000)
    expect(after).toEqual({ fromMs: 425_000, toMs: 525_000 })
    const half = axisToTimeRange(rangeBetween(toAxisRange(before), toAxisRange(after), 0.5))
    expect((450_000 - half.fromMs) / durationMsOf(half)).toBeCloseTo(0.25)
  })

  it('keeps its length at the end of the axis', () => {
    expect(pannedTime({ fromMs: 800_000, toMs: 900_000 }, limits, 500_000)).toEqual({ fromMs: 900_000, toMs: 1_000_000 })
  })
})

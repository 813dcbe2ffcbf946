import { describe, expect, it } from 'vitest'
import { createTotalLagCollector } from '../../../src-main/sampling/lag-series.ts'

const second = 1_000
/** A line of the lag history. */
const line = (t: number, g: string, l: readonly (number | null)[]) => JSON.stringify({ t, g, l, a: 1.5, c: null, e: null })

describe('the total lag of all groups', () => {
  it('adds up the last value of each group, as long as it is known', () => {
    const total = createTotalLagCollector({ fromMs: 0, toMs: 300 * second, max: 300 })
    total.addLine(line(0, 'a', [5, null, 2]), null)
    total.addLine(line(0, 'b', [10]), null)
    total.addLine(line(15 * second, 'a', [0, 0, 0]), null)
    total.addLine(line(30 * second, 'b', [20]), null)
    // By then, the last sample of group b is stale. Group a has no lag, so it has no samples.
    total.addLine(line(200 * second, 'c', [1]), null)
    expect(total.samples().map(it => [it.atMs / second, it.totalLag])).toEqual([
      [0, 17],
      [15, 10],
      [30, 20],
      [200, 1],
    ])
  })

  it('can be limited to one group, whatever its name, and ignores other lines', () => {
    const total = createTotalLagCollector({ fromMs: 0, toMs: 10, max: 10 })
    const name = 'a "quoted\\ group'
    for (const text of [
      '',
      '{"start":1}',
      '{"g":"a","p":[["orders",0]]}',
      '{"t":5,"g":"a","l":[1',
      line(5, 'other', [9]),
      line(5, name, [7]),
    ])
      total.addLine(text, name)
    expect(total.samples()).toEqual([{ atMs: 5, lag: { kind: 'exact', records: 7 }, totalLag: 7 }])
  })

  it('keeps the maximum of each interval, and includes groups last sampled before the period', () => {
    const total = createTotalLagCollector({ fromMs: 60 * second, toMs: 120 * second, max: 2 })
    total.addLine(line(50 * second, 'early', [100]), null)
    for (const [t, lag] of [
      [60, 1],
      [70, 9],
      [80, 3],
      [90, 4],
      [120, 6],
      [121, 50],
    ] as const)
      total.addLine(line(t * second, 'a', [lag]), null)
    expect(total.samples().map(it => [it.atMs / second, it.totalLag])).toEqual([
      [70, 109],
      [120, 106],
    ])
  })
})

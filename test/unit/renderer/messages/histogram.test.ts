import { describe, expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { Histogram } from '../../../../src-main/contract/views/search.ts'
import { roundBuckets } from '../../../../src-main/records/search/histogram.ts'
import {
  axisTimes,
  barHeights,
  toTimeRange,
  bucketsBetween,
  buildBuckets,
  bucketText,
  moveSelection,
  stepText,
} from '../../../../src-renderer/features/messages/histogram/histogram-scale.ts'

const data: Histogram = {
  fromMs: 1_000,
  toMs: 1_400,
  bucketMs: 100,
  counts: [10, 0, 30, 20],
  total: 60,
  missing: [],
  offsets: [
    { partition: 0, edges: [0, 10, 10, 20, 30] },
    { partition: 3, edges: [5, 5, 5, 25, 35] },
  ],
}
const axis = { ...data, hasGaps: false }
const hit = (timestampMs: number) => ({ timestampMs }) as RecordRow
const search = {
  rows: [hit(1_250), hit(1_300), hit(1_399)],
  whole: [
    { partition: 0, fromOffset: 0, toOffset: 30 },
    { partition: 3, fromOffset: 5, toOffset: 35 },
  ],
  remaining: [
    { partition: 0, fromOffset: 0, toOffset: 20 },
    { partition: 3, fromOffset: 5, toOffset: 18 },
  ],
}

describe('the histogram of a search', () => {
  it('has the hits and the searched offsets of each bucket', () =>
    expect(buildBuckets(data, search, 0)).toEqual([
      { records: 10, searched: 0, hits: 0 },
      { records: 0, searched: 0, hits: 0 },
      { records: 30, searched: 7, hits: 1 },
      { records: 20, searched: 20, hits: 2 },
    ]))
  it('distinguishes a bucket without hits from one that was not searched', () => {
    const text = (index: number, state = search) => bucketText(axis, buildBuckets(data, state, 0), [index, index], 'UTC')
    expect(text(0)).toContain('10 records · not searched')
    expect(text(0, { ...search, remaining: [] })).toContain('10 records · 0 found ·')
    expect(text(2)).toContain('30 records · 1 found so far')
  })
  it('does not report searched offsets if the counts are estimates', () =>
    expect(buildBuckets({ ...data, isEstimate: true }, search, 0)[3]).toEqual({ records: 20, searched: null, hits: 2 }))
  it('extends to a hit that is newer than the counts, without showing that time as empty', () => {
    const buckets = buildBuckets(data, { ...search, rows: [hit(1_550)] }, 1_550)
    expect(buckets.slice(4)).toEqual([0, 1].map(hits => ({ records: null, searched: null, hits })))
    expect(bucketText(axis, buckets, [5, 5], 'UTC')).toMatch(/^not counted yet · 1 found so far/)
    expect(buildBuckets(data, undefined, 9e15)).toHaveLength(4)
  })
})

describe('the histogram', () => {
  it('shows every bucket with records', () => expect(barHeights([0, 1, 50, 100])).toEqual([0, 6, 50, 100]))
  it('selects whole buckets in both directions', () => {
    expect(toTimeRange(axis, [1, 2])).toEqual([1_100, 1_300])
    expect(toTimeRange(axis, [2, 1])).toEqual([1_100, 1_300])
    expect(bucketsBetween(axis, 4, 1_100, 1_300)).toEqual([1, 2])
    expect(bucketsBetween(axis, 4, 1_250, Number.POSITIVE_INFINITY)).toEqual([2, 3])
    expect(bucketsBetween(axis, 4, 5_000, 6_000)).toBeNull()
  })
  it('follows the arrow keys in the direction on screen', () => {
    const press = (key: string, shiftKey = false, isNewestFirst = true) =>
      moveSelection([5, 7], { key, shiftKey }, 9, isNewestFirst)
    expect(press('ArrowUp')).toEqual([8, 8])
    expect(press('ArrowUp', true, false)).toEqual([5, 6])
    expect(press('End', true)).toEqual([5, 9])
    expect(press('x')).toBeUndefined()
  })
  it('describes the selection', () =>
    expect(bucketText(axis, buildBuckets(data, undefined, 0), [2, 0], 'UTC')).toBe(
      '40 records · 1970-01-01 00:00:01.000 to 00:00:01.300',
    ))
  it('has round buckets and round labels', () => {
    const at = (time: string) => Date.parse(`2026-03-01T${time}Z`)
    const buckets = roundBuckets({ fromMs: at('13:35:20'), toMs: at('14:32:00') }, 90)
    expect(buckets).toEqual({ fromMs: at('13:35:00'), bucketMs: 60_000, count: 58 })
    expect([buckets.bucketMs, 5_000, 200].map(stepText)).toEqual(['per minute', 'per 5 s', 'per 200 ms'])
    const labels = axisTimes({ ...buckets, hasGaps: false }, buckets.count, 'UTC')
    expect(labels.map(({ text }) => text)).toEqual(['13:40', '13:50', '14:00', '14:10', '14:20', '14:30'])
  })
  it.each([
    [3_600_000, '01-01\n12:00'],
    [10 * 86_400_000, '1970\n'],
  ])('breaks a long label of buckets of %i ms into two lines', (bucketMs, start) => {
    expect(axisTimes({ fromMs: 0, bucketMs, hasGaps: false }, 72, 'UTC')[0]?.text).toContain(start)
  })
})

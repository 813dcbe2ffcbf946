import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import {
  chooseAround,
  chooseNewest,
  estimateBytes,
  findFairShare,
  type PlannedRange,
  subtractRanges,
} from '../../../../src-main/records/topic-set/plan-ranges.ts'

const range = (partition: number, fromOffset: number, toOffset: number, untilOffset = toOffset): PlannedRange => ({
  partition,
  fromOffset,
  toOffset,
  untilOffset,
  bytesPerOffset: 10,
})
const listBounds = (ranges: readonly PlannedRange[]) => ranges.map(it => [it.fromOffset, it.toOffset])
const listOffsets = (ranges: readonly PlannedRange[]) =>
  ranges.flatMap(it =>
    Array.from({ length: it.toOffset - it.fromOffset }, (_, index) => `${it.partition}:${it.fromOffset + index}`),
  )

it('gives what the small topics leave to the large ones', () => {
  expect(findFairShare([500, 10, 30, 900], 100)).toBe(30)
  expect(findFairShare([10, 90], 100)).toBe(Number.POSITIVE_INFINITY)
})

it('spends the budget on the time range before its margin', () => {
  const ranges = [range(0, 0, 150, 100), range(1, 0, 350, 300)]
  expect(listBounds(chooseNewest(ranges, 400))).toEqual([
    [90, 100],
    [270, 300],
  ])
  expect(listBounds(chooseNewest(ranges, 4_500))).toEqual([
    [0, 125],
    [0, 325],
  ])
})

it('shrinks all surroundings towards their times', () => {
  const getSurroundings = () =>
    [
      [0, 100, 200],
      [700, 800, 900],
      [750, 810, 950],
    ] as const
  expect(listBounds(chooseAround([range(0, 50, 1_000)], getSurroundings, 1e6))).toEqual([
    [50, 200],
    [700, 950],
  ])
  const shrunk = chooseAround([range(0, 50, 1_000)], getSurroundings, 500)
  expect(listOffsets(shrunk)).toEqual(expect.arrayContaining(['0:95', '0:105', '0:795', '0:815']))
  expect(estimateBytes(shrunk)).toBeLessThanOrEqual(500)
})

it('subtracts ranges as sets of offsets', () => {
  const ranges = fc.array(
    fc.tuple(fc.nat(1), fc.nat(30), fc.nat(10)).map(([partition, from, count]) => range(partition, from, from + count)),
  )
  const whole = [range(0, 2, 12), range(0, 20, 35), range(1, 0, 30)]
  fc.assert(
    fc.property(ranges, parts => {
      const removed = new Set(listOffsets(parts))
      expect(listOffsets(subtractRanges(whole, parts))).toEqual(listOffsets(whole).filter(it => !removed.has(it)))
    }),
    { seed: 1 },
  )
})

import { describe, expect, it } from 'vitest'
import type { CopyPosition } from '../../../src-main/contract/views/copy.ts'
import { advancePosition, withArrivedRecords } from '../../../src-main/transfer/copy/copy-position.ts'
import { targetSubject } from '../../../src-main/transfer/copy/copied-schemas.ts'
import { belongsToOtherTopics } from '../../../src-main/transfer/copy/unchanged-id-check.ts'

describe('the subject of a copied schema', () => {
  it.each([
    [['orders-value'], 'again-value'],
    [[':.shop:orders-value'], 'again-value'],
    [['shop.Order', 'orders-value'], 'again-value'],
    [['orders-eu-value'], 'again-value'],
    [[], 'again-value'],
    [['orders-shop.Order'], 'again-shop.Order'],
    [['old-sales-shop.Order'], 'again-shop.Order'],
    [['shop.Order'], 'shop.Order'],
  ])('%j becomes %s', (subjects, expected) => expect(targetSubject(subjects, 'value', 'orders', 'again')).toBe(expected))
})

it.each([
  [['people-value'], true],
  [['people-key', ':.shop:users-value'], true],
  [['orders-eu-value'], true],
  [['orders-value'], false],
  [[':.shop:orders-key'], false],
  [['archive.DLT-value'], false],
  [['archive-value'], true],
  [['ders-value'], true],
  [['people-value', 'orders-value'], false],
  [['people-value', 'shop.Order'], false],
  [['people-shop.Person'], false],
  [[], false],
])('in a copy from prod.orders to archive.DLT, the subjects %j belong to other topics: %s', (subjects, expected) =>
  expect(belongsToOtherTopics(subjects, { source: 'prod.orders', target: 'archive.DLT' })).toBe(expected),
)

describe('the position of a copy', () => {
  const partitions = [10, 0].map((records, partition) => ({ partition, records, sum: 0, unsureAfter: 0 }))
  const position: CopyPosition = {
    sourceId: null,
    targetId: null,
    ranges: [{ partition: 3, fromOffset: 5, toOffset: 9 }],
    offsetsTotal: 9,
    arrived: [],
    sending: [5, 6, 7, 8].map(offset => [3, offset, offset % 2]),
    written: { keyless: [0], partitionCount: 2, producerId: 1, partitions },
    targetEnds: [10, 0],
    leftOut: [],
    expired: 0,
  }

  it('counts the first in-flight records of each target partition as written', () => {
    const { arrived, sending } = withArrivedRecords(position, new Map([11, 2].entries()))
    expect(arrived.map(([, offset]) => offset)).toEqual([5, 6, 7])
    expect(sending).toEqual([[3, 8, 0]])
    const round = { records: [], ranges: [{ partition: 3, fromOffset: 7, toOffset: 9 }], expired: 2 }
    expect(advancePosition({ ...position, arrived }, round, [], 0)).toMatchObject({ arrived: [[3, 7]], expired: 0 })
  })

  it('is rejected if the target has more records than were in flight', () => {
    expect(() => withArrivedRecords(position, new Map([[0, 13]]))).toThrow('the copy continued past this position')
  })
})

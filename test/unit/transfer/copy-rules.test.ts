import { describe, expect, it } from 'vitest'
import type { CopyPosition } from '../../../src-main/contract/views/copy.ts'
import { advancePosition, findEarlierChoices, withArrivedRecords } from '../../../src-main/transfer/copy/copy-position.ts'
import { targetSubject } from '../../../src-main/transfer/copy/target-subject.ts'
import type { CopyRequest, SourceRecord } from '../../../src-main/transfer/copy/copy-context.ts'
import { isStricterThanSource } from '../../../src-main/transfer/copy/copy-target.ts'
import { VerifiedRecords } from '../../../src-main/transfer/copy/verified-records.ts'
import { SchemaIdFinder } from '../../../src-main/formats/decoders/schemas/schema-ids.ts'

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
  [{ 'max.message.bytes': '1000' }, { 'max.message.bytes': '1000' }, false],
  [{ 'max.message.bytes': '999' }, { 'max.message.bytes': '1000' }, true],
  [{ 'max.message.bytes': '1000', 'segment.bytes': '999' }, { 'max.message.bytes': '1000' }, true],
  [{ 'max.message.bytes': '1000' }, null, true],
  [null, { 'max.message.bytes': '1000' }, false],
  [{ 'cleanup.policy': 'compact' }, { 'cleanup.policy': 'delete' }, true],
  [{ 'cleanup.policy': 'compact' }, { 'cleanup.policy': 'compact,delete' }, false],
  [{ 'message.timestamp.after.max.ms': '3600000' }, {}, true],
  [{ 'message.timestamp.before.max.ms': '3600000' }, { 'message.timestamp.before.max.ms': '3600000' }, true],
  [{ 'message.timestamp.before.max.ms': '9223372036854775807' }, {}, false],
])('a target with %j can reject records of a source with %j: %s', (target, source, expected) =>
  expect(isStricterThanSource(target, source, { keepTimestamp: true } as CopyRequest)).toBe(expected),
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

  it.each([
    [{}, 2, true],
    [{}, 3, false],
    [{ partitions: [0, 1] }, 3, true],
    [{ keepPartition: false }, 2, false],
  ])('implies the placement of 0.7.0 for %j from %i partitions', (choices, sourcePartitionCount, keepsPartitions) => {
    const { placement } = findEarlierChoices({ ...choices, continueFrom: position } as CopyRequest, sourcePartitionCount)
    expect(placement).toEqual({ keepsPartitions, partitioner: 'murmur2' })
  })

  it('has the format checked only if the target of 0.7.0 had records of its own', () => {
    const findFormat = (targetEnds: number[]) =>
      findEarlierChoices({ continueFrom: { ...position, targetEnds } } as CopyRequest, 2).format
    expect([findFormat([10, 0]), findFormat([11, 0])]).toEqual(['as-is', 'encode-with-schema'])
  })

  it('is rejected if the target has more records than were in flight', () => {
    expect(() => withArrivedRecords(position, new Map([[0, 13]]))).toThrow('the copy continued past this position')
  })
})

it('trusts the first pass only for the records that it has verified', () => {
  const at = (partition: number, offset: number, leaderEpoch = 3) =>
    ({ partition, record: { offset, batch: { leaderEpoch } } }) as SourceRecord
  const verified = new VerifiedRecords()
  verified.add([at(0, 4, 2), at(1, 2), at(0, 5)])
  verified.end()
  verified.add([at(0, 6)])
  expect(verified.includesAll([at(0, 4, 2), at(0, 5), at(1, 2)])).toBe(true)
  const afterTruncation = at(0, 5, 4)
  for (const other of [at(0, 6), at(1, 3), at(2, 0), afterTruncation]) expect(verified.includesAll([at(0, 4), other])).toBe(false)
})

it('decodes a record again only if some record has not matched its schema', () => {
  let decodeCount = 0
  const source = {
    id: 1,
    subjects: ['t-value'],
    get built() {
      decodeCount += 1
      return { type: 'JSON' } as never
    },
  }
  const finder = new SchemaIdFinder('t', () => source)
  const find = (text: string, isRepeat: boolean) =>
    finder.find({ key: null, value: Uint8Array.of(0, 0, 0, 0, 1, ...Buffer.from(text)), headers: [] }, { isRepeat }).length
  expect([find('{}', false), find('{}', true), decodeCount]).toEqual([1, 1, 1])
  expect([find('{', false), find('{', true)]).toEqual([0, 0])
})

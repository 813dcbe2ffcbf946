import { expect, it } from 'vitest'
import { describeBlocker } from '../../../../src-renderer/features/transactions/blocker-list.tsx'
import {
  estimateHeldOverTime,
  type BlockingTransaction,
} from '../../../../src-renderer/features/transactions/blocking-transactions.ts'

it('counts backward from the records waiting now, and never below zero', () => {
  const written = { fromMs: 0, toMs: 30, bucketMs: 10, counts: [50, 30, 20], total: 100, missing: [] }
  expect(estimateHeldOverTime(written, { records: 70, atMs: 32 }, 0).map(({ atMs, value }) => [atMs, value])).toEqual([
    [0, 0],
    [10, 20],
    [20, 50],
    [32, 70],
  ])
})

it("adds records produced after the histogram's period at the end, not at the start", () => {
  const written = { fromMs: 0, toMs: 20, bucketMs: 10, counts: [10, 10], total: 20, missing: [] }
  expect(estimateHeldOverTime(written, { records: 30, atMs: 30 }, 0).map(({ value }) => value)).toEqual([0, 10, 20, 30])
})

it('rises from the start of the transaction while the record timestamps are unknown', () => {
  expect(estimateHeldOverTime(undefined, { records: 96, atMs: 95_000 }, 1_000)).toEqual([
    { atMs: 1_000, value: 0 },
    { atMs: 95_000, value: 96 },
  ])
})

it.each([
  [{ waitingGroups: ['billing'] }, 'refunds is blocking billing. 440 records are waiting.'],
  [{}, 'refunds is blocking payments-0. 440 records are waiting.'],
  [{ held: [] }, 'refunds is blocking offset commits.'],
  [
    { kind: 'hanging', transactionalId: null, idOfProducer: null },
    'Hanging transaction of producer 7 is blocking payments-0. 440 records are waiting.',
  ],
])('says which transaction blocks whom: %#', (more, expected) => {
  const held = [{ topic: 'payments', partition: 0 }]
  const holder = {
    kind: 'open',
    transactionalId: 'refunds',
    producerId: 7,
    waitingGroups: [],
    waitingRecords: 440,
    held,
    ...more,
  }
  const { main, rest } = describeBlocker(holder as unknown as BlockingTransaction)
  expect(`${main} ${rest}`.trim()).toBe(expected)
})

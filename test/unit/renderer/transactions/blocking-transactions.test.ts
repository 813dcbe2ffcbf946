import { expect, it } from 'vitest'
import type { HeldPartition, TransactionRow } from '../../../../src-main/contract/views/transactions.ts'
import { describeExpectedEnd } from '../../../../src-renderer/features/transactions/blocker-list.tsx'
import { listOpenTransactions } from '../../../../src-renderer/features/transactions/blocking-transactions.ts'

const nowMs = 10_000_000
const held = (topic: string, partition: number, records: number, more: Partial<HeldPartition> = {}): HeldPartition => ({
  topic,
  partition,
  lastStableOffset: 10,
  endOffset: 10 + records,
  producerId: 7,
  producerEpoch: 0,
  transactionalId: 'billing',
  idOfProducer: 'billing',
  isHanging: false,
  isBlocking: true,
  lastWrittenAtMs: nowMs - 60_000,
  lastActiveAtMs: nowMs - 60_000,
  waitingGroups: [],
  ...more,
})
const row = (state: string): TransactionRow => ({
  transactionalId: 'billing',
  state,
  producerId: 7,
  producerEpoch: 0,
  coordinatorId: 1,
  partitions: [],
  timeoutMs: 60_000,
  startedAtMs: nowMs - 20_000,
})
const unknown = { transactionalId: null, idOfProducer: 'old', producerId: 8 }

it('lists each transaction once with everything that it blocks, hanging ones first', () => {
  const holders = listOpenTransactions({
    transactions: [row('Ongoing')],
    held: [
      held('orders', 0, 2, { waitingGroups: ['shop'] }),
      held('orders', 1, 30, { waitingGroups: ['mail', 'shop'] }),
      held('__consumer_offsets', 4, 500),
      held('returns', 0, 1, { ...unknown, isHanging: true }),
    ],
  })
  expect(holders).toMatchObject([
    { kind: 'hanging', idOfProducer: 'old', waitingRecords: 1, hanging: [{ topic: 'returns' }] },
    {
      kind: 'open',
      transactionalId: 'billing',
      waitingRecords: 32,
      waitingGroups: ['mail', 'shop'],
      holdsOffsets: true,
      held: [{ partition: 1 }, { partition: 0 }],
    },
  ])
})

it.each([
  ['open', row('Ongoing'), {}, /aborts it in 40 s/],
  ['ending', row('PrepareCommit'), {}, /It is committing or aborting/],
  ['hanging', row('Ongoing'), { ...unknown, isHanging: true }, /it will never end.*transactional\.id=old/],
  ['unclear', row('Ongoing'), unknown, /abort it in 14 min/],
])('explains how it ends: %s', (kind, transaction, more, expected) => {
  const [holder] = listOpenTransactions({ transactions: [transaction], held: [held('orders', 0, 2, more)] })
  expect(holder?.kind).toBe(kind)
  expect(holder === undefined ? '' : describeExpectedEnd(holder, nowMs)).toMatch(expected)
})

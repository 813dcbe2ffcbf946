import { expect, it } from 'vitest'
import { longestTransactionMs } from '../../../../broker-core/client/admin/hanging-transactions.ts'
import { firstOpen, describeHolder } from '../../../../src-main/admin/transactions/open-transactions.ts'

const ends = { topic: 'orders', partition: 1, lastStableOffset: 10, endOffset: 25 }
const nowMs = () => 10_000_000
const producer = (producerId: number, transactionStartOffset: number, quietMs = 0) => ({
  producerId,
  transactionStartOffset,
  producerEpoch: 3,
  lastSequence: 1,
  coordinatorEpoch: 0,
  lastTimestampMs: nowMs() - quietMs,
})
const transaction = (transactionalId: string, producerId: number, partition: number) => ({
  transactionalId,
  producerId,
  state: 'Ongoing',
  coordinatorId: 1,
  producerEpoch: 3,
  timeoutMs: 60_000,
  startedAtMs: 1,
  partitions: [{ topic: 'orders', partition }],
})
const transactions = [transaction('billing', 7, 1), transaction('other', 8, 2)]
const held = (producerId: number, quietMs = 0) =>
  describeHolder({ ends, producer: producer(producerId, 10, quietMs) }, transactions, nowMs())

it('the oldest open transaction blocks a partition', () => {
  expect(firstOpen([producer(9, -1), producer(8, 20), producer(7, 10)])?.producerId).toBe(7)
  expect(firstOpen([producer(7, -1)])).toBeUndefined()
})

it('finds the transaction that includes the partition', () => {
  expect(held(7)).toMatchObject({ transactionalId: 'billing', idOfProducer: 'billing', producerId: 7, isHanging: false })
})

it('a transaction is hanging if no coordinator has the partition in it and its producer has been idle for too long', () => {
  expect(held(8, longestTransactionMs + 1)).toMatchObject({ transactionalId: null, idOfProducer: 'other', isHanging: true })
  expect(held(8, longestTransactionMs - 1)).toMatchObject({ transactionalId: null, idOfProducer: 'other', isHanging: false })
  expect(held(9, longestTransactionMs + 1)).toMatchObject({ transactionalId: null, idOfProducer: null, isHanging: true })
  expect(held(7, longestTransactionMs + 1)).toMatchObject({ isHanging: false })
})

import { expect, it } from 'vitest'
import { longestTransactionMs } from '../../../../broker-core/client/admin/hanging-transactions.ts'
import { describeHolder } from '../../../../src-main/records/transactions/holder-transactions.ts'
import { findOldestOpen } from '../../../../src-main/records/transactions/partition-holders.ts'
import { ProducerActivityTracker } from '../../../../src-main/records/transactions/producer-activity.ts'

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
  expect(findOldestOpen([producer(9, -1), producer(8, 20), producer(7, 10)])?.producerId).toBe(7)
  expect(findOldestOpen([producer(7, -1)])).toBeUndefined()
})

it('finds the transaction that includes the partition', () => {
  expect(held(7)).toMatchObject({ transactionalId: 'billing', idOfProducer: 'billing', producerId: 7, isHanging: false })
})

it('a transaction is hanging if no coordinator has the partition in it and its producer has been idle for too long', () => {
  expect(held(8, longestTransactionMs + 1)).toMatchObject({ transactionalId: null, idOfProducer: 'other', isHanging: true })
  expect(held(8, longestTransactionMs - 1)).toMatchObject({ transactionalId: null, idOfProducer: 'other', isHanging: false })
  expect(held(9, longestTransactionMs + 1)).toMatchObject({
    transactionalId: null,
    idOfProducer: null,
    isHanging: true,
    isBlocking: true,
  })
  expect(held(7, longestTransactionMs + 1)).toMatchObject({ isHanging: false })
})

it.each([
  ['has just begun', 'billing', 4, 4, false],
  ['has just begun, with old timestamps', 'billing', 4, 600, false],
  ['was abandoned after its first write', 'billing', 5, 5, true],
  ['is written to until the next checkpoint', 'billing', 59, 2, false],
  ['pauses after a while of writing', 'billing', 59, 20, false],
  ['was abandoned after a while of writing', 'billing', 90, 30, true],
  ['is written to, but never committed', 'billing', 450, 0, true],
  ["is Flink's, on a quiet topic", 'job-0-17', 59, 59, false],
  ["is Flink's, and the job has died", 'job-0-17', 150, 150, true],
])('whether a transaction is blocking that %s', (_, id, openSeconds, quietSeconds, isBlocking) => {
  const row = { ...transaction(id, 7, 1), timeoutMs: 600_000, startedAtMs: nowMs() - openSeconds * 1_000 }
  expect(describeHolder({ ends, producer: producer(7, 10, quietSeconds * 1_000) }, [row], nowMs())).toMatchObject({ isBlocking })
})

it.each([
  ['past', 60_000],
  ['future', -60_000],
])('a producer with event times in the %s is active only while its sequence advances', (_, ageMs) => {
  const activity = new ProducerActivityTracker()
  const poll = (seconds: number, lastSequence: number) =>
    activity.observe(ends, { ...producer(7, 10, ageMs), lastSequence }, nowMs() + seconds * 1_000)
  expect(poll(0, 1).isIdle).toBe(false)
  const { activeAtMs } = poll(1, 4)
  expect(activeAtMs).toBeGreaterThanOrEqual(nowMs())
  expect(activeAtMs).toBeLessThanOrEqual(nowMs() + 1_000)
  expect(poll(40, 4)).toEqual({ activeAtMs, isIdle: true })
})

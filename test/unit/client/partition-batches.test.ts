import { describe, expect, it } from 'vitest'
import { Accumulator } from '../../../broker-core/client/producer/accumulator.ts'
import { recordBytesMax } from '../../../broker-core/client/producer/batch-builder.ts'
import type { PartitionBatches } from '../../../broker-core/client/producer/partition-batches.ts'
import type { ProducerBatch } from '../../../broker-core/client/producer/producer-batch.ts'

const encoder = new TextEncoder()
const who = { producerId: 7, producerEpoch: 0 }
const lingerMs = 5

/** Batches of partition 0 with one record each, the oldest first. */
function withBatches(count: number, isIdempotent = true) {
  const accumulator = new Accumulator({ batchSize: 1, bufferMemory: 10_000, isIdempotent })
  for (let number = 0; number < count; number++) append(accumulator, String(number), 0)
  const partition = accumulator.activePartitions().next().value as PartitionBatches
  const take = (identity = who, brokerId = 1) => partition.take(brokerId, identity, { nowMs: 100, lingerMs, isUrgent: false })
  return { accumulator, partition, take }
}

function append(accumulator: Accumulator, value: string, nowMs: number) {
  const record = { key: null, value: encoder.encode(value), headers: [], timestampMs: 0 }
  return accumulator.append('t', 0, { record, bytes: recordBytesMax(record), callback: () => {} }, { monotonicMs: () => nowMs })
}

const numbering = (batch: ProducerBatch | undefined) => [batch?.stamp?.producerEpoch, batch?.stamp?.baseSequence]

describe('the accumulator', () => {
  it('fills a batch up to batch.size, and releases one that is full or old enough', () => {
    const accumulator = new Accumulator({ batchSize: 200, bufferMemory: 10_000, isIdempotent: true })
    const first = append(accumulator, 'a', 10)
    const partition = accumulator.activePartitions().next().value as PartitionBatches
    expect(partition.dueAtMs({ lingerMs, isUrgent: false })).toBe(15)
    expect(partition.dueAtMs({ lingerMs, isUrgent: true })).toBe(0)
    let added = append(accumulator, 'b', 11)
    expect(added.batch).toBe(first.batch)
    while (!added.isNew) added = append(accumulator, 'c', 12)
    expect(added.full).toBe(first.batch)
    expect(first.batch.builder.sizeBytes()).toBeLessThanOrEqual(200)
    expect(partition.dueAtMs({ lingerMs, isUrgent: false })).toBe(0)
  })

  it('counts against buffer.memory until a batch is acknowledged or has failed', () => {
    const accumulator = new Accumulator({ batchSize: 1_000, bufferMemory: 100, isIdempotent: true })
    const { batch } = append(accumulator, 'x'.repeat(50), 0)
    expect(accumulator.hasRoomFor(50)).toBe(false)
    accumulator.release(batch)
    expect([accumulator.heldBytes(), accumulator.hasRoomFor(50)]).toEqual([0, true])
  })

  it('tells how many batches wait, and which partition is stuck', () => {
    const { accumulator, take } = withBatches(3)
    expect(accumulator.queueLengths('t', 2, 0)).toEqual([3, 0])
    expect(accumulator.queueLengths('t', 2, 1)).toEqual(['stuck', 0])
    take()
    expect(accumulator.queueLengths('t', 2, 0)).toEqual([2, 0])
  })
})

describe('the sequence numbers of a partition', () => {
  it('several batches can be in flight after the broker has the first one', () => {
    const { partition, take } = withBatches(4)
    const first = take()
    expect(numbering(first)).toEqual([0, 0])
    expect(take()).toBeUndefined()
    partition.succeeded(first as ProducerBatch)
    expect([take(), take(), take()].map(numbering)).toEqual([
      [0, 1],
      [0, 2],
      [0, 3],
    ])
  })

  it('a retried batch keeps its number, and no other overtakes it', () => {
    const { partition, take } = withBatches(4)
    partition.succeeded(take() as ProducerBatch)
    const [second, third] = [take(), take()] as ProducerBatch[]
    for (const batch of [third, second] as ProducerBatch[]) {
      batch.attempts++
      partition.putBack(batch)
    }
    expect(take()).toBe(second)
    expect(take()).toBeUndefined()
    partition.succeeded(second as ProducerBatch)
    expect(take()).toBe(third)
    expect(numbering(third)).toEqual([0, 2])
  })

  it('nothing is sent to a new leader while the old one may still accept a batch', () => {
    const { partition, take } = withBatches(3)
    partition.succeeded(take() as ProducerBatch)
    const second = take() as ProducerBatch
    expect(take(who, 2)).toBeUndefined()
    partition.succeeded(second)
    expect(numbering(take(who, 2))).toEqual([0, 2])
  })

  it('restart in the next epoch after the broker misses a failed batch', () => {
    const { partition, take } = withBatches(4)
    partition.succeeded(take() as ProducerBatch)
    const [second, third] = [take(), take()] as [ProducerBatch, ProducerBatch]
    expect(partition.hasPredecessor(third)).toBe(true)
    partition.discard(second)
    expect(partition.hasPredecessor(third)).toBe(false)
    expect(partition.renumber()).toBe(true)
    partition.putBack(third)
    expect(numbering(take())).toEqual([1, 0])
  })

  it('restart with a new identity, once no old batch is in flight', () => {
    const { partition, take } = withBatches(3)
    partition.succeeded(take() as ProducerBatch)
    const second = take() as ProducerBatch
    const next = { producerId: 7, producerEpoch: 1 }
    const third = take(next) as ProducerBatch
    expect(numbering(third)).toEqual([0, 2])
    partition.succeeded(second)
    partition.succeeded(third)
    const { accumulator } = withBatches(0)
    expect(accumulator.isIdle()).toBe(true)
  })

  it('do not exist without idempotence, and batches are sent in any order', () => {
    const { take } = withBatches(3, false)
    const nobody = { producerId: -1, producerEpoch: -1 }
    expect([take(nobody), take(nobody, 2)].map(numbering)).toEqual([
      [-1, -1],
      [-1, -1],
    ])
  })
})

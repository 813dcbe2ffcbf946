import type { Clock } from '../../kafka/env/clock.ts'
import { BatchMemoryPool } from './buffer-pool.ts'
import { PartitionBatches, type SendConditions } from './partition-batches.ts'
import type { QueueLengths } from './partitioners.ts'
import type { Appended, ProducerBatch } from './producer-batch.ts'

export interface AccumulatorLimits {
  readonly batchSize: number
  readonly bufferMemory: number
  readonly isIdempotent: boolean
}

export interface AccumulatorResult {
  readonly batch: ProducerBatch
  /** The previous batch, if the record did not fit into it. It can now be sent. */
  readonly full: ProducerBatch | undefined
  readonly isNew: boolean
}

/** Collects records before they are sent: a queue of batches for each partition, and the memory that they use together. */
export class Accumulator {
  readonly #limits: AccumulatorLimits
  readonly #topics = new Map<string, PartitionBatches[]>()
  readonly #busy = new Set<PartitionBatches>()
  readonly #pool = new BatchMemoryPool()
  #heldBytes = 0
  /** Batches are numbered in the order of their creation. */
  #lastBatchNumber = 0
  /** Each flush waits for the batches up to the number `upTo`. */
  #flushes: { readonly upTo: number; readonly done: () => void }[] = []

  constructor(limits: AccumulatorLimits) {
    this.#limits = limits
  }

  heldBytes(): number {
    return this.#heldBytes
  }

  /** A record that is larger than the whole buffer is accepted when the buffer is empty. */
  hasRoomFor(bytes: number): boolean {
    return this.#heldBytes + bytes <= this.#limits.bufferMemory || this.#heldBytes === 0
  }

  append(topic: string, partition: number, appended: Appended, clock: Pick<Clock, 'monotonicMs'>): AccumulatorResult {
    const batches = this.#partition(topic, partition)
    this.#heldBytes += appended.bytes
    const batchWithRoom = batches.openBatch(appended.bytes, this.#limits.batchSize)
    if (batchWithRoom !== undefined) {
      batchWithRoom.append(appended)
      return { batch: batchWithRoom, full: undefined, isNew: false }
    }
    this.#busy.add(batches)
    this.#lastBatchNumber += 1
    const { opened, full } = batches.open(appended, this.#lastBatchNumber, clock.monotonicMs())
    return { batch: opened, full, isNew: true }
  }

  #partition(topic: string, partition: number): PartitionBatches {
    let partitions = this.#topics.get(topic)
    if (partitions === undefined) this.#topics.set(topic, (partitions = []))
    return (partitions[partition] ??= new PartitionBatches(topic, partition, this.#limits.isIdempotent, this.#pool))
  }

  /** Partitions with waiting or sent batches. */
  *busy(): Generator<PartitionBatches> {
    for (const batches of this.#busy) {
      if (batches.isIdle()) this.#busy.delete(batches)
      else yield batches
    }
  }

  oldestWaitingMs(): number {
    let oldestMs = Number.POSITIVE_INFINITY
    for (const partition of this.busy()) oldestMs = Math.min(oldestMs, partition.waitingSinceMs())
    return oldestMs
  }

  hasWaiting(): boolean {
    for (const partition of this.busy()) if (partition.waitingCount() > 0) return true
    return false
  }

  dueAtMs(conditions: SendConditions): number {
    let dueAtMs = Number.POSITIVE_INFINITY
    for (const partition of this.busy()) dueAtMs = Math.min(dueAtMs, partition.dueAtMs(conditions))
    return dueAtMs
  }

  isIdle(): boolean {
    return this.busy().next().done === true
  }

  /** Calls `done` from `endFlushes`, when all batches that exist now are settled: acknowledged or failed. */
  flush(done: () => void): void {
    this.#flushes.push({ upTo: this.#lastBatchNumber, done })
  }

  isFlushing(): boolean {
    return this.#flushes.length > 0
  }

  endFlushes(): void {
    this.#flushes = this.#flushes.filter(({ upTo, done }) => {
      const isFinished = this.#isSettledUpTo(upTo)
      if (isFinished) done()
      return !isFinished
    })
  }

  /** Whether all batches up to this number are settled. */
  #isSettledUpTo(number: number): boolean {
    for (const partition of this.busy()) if (partition.oldestNumber() <= number) return false
    return true
  }

  /** The number of waiting batches of each partition of a topic. A partition is `stuck` if one is from before `stuckBeforeMs`. */
  queueLengths(topic: string, partitionCount: number, stuckBeforeMs: number): QueueLengths {
    const partitions = this.#topics.get(topic) ?? []
    return Array.from({ length: partitionCount }, (_, index) => {
      const partition = partitions[index]
      if (partition === undefined) return 0
      return partition.waitingSinceMs() < stuckBeforeMs ? 'stuck' : partition.waitingCount()
    })
  }

  /** Stops counting a settled batch against `bufferMemory`. */
  release(batch: ProducerBatch): void {
    this.#heldBytes -= batch.heldBytes
  }

  /** Returns a batch's memory to the pool. Call it only when no connection or other code uses its bytes any more. */
  reuse(batch: ProducerBatch): void {
    batch.encoded = undefined
    this.#pool.give(batch.builder.takeMemory())
  }
}

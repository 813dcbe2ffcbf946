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
  /** The batch that the record was appended to. */
  readonly batch: ProducerBatch
  /** The previous batch, if the record did not fit into it. It can now be sent. */
  readonly full: ProducerBatch | undefined
  /** Whether `batch` was created for this record. */
  readonly isNew: boolean
}

/** Collects records before they are sent: a queue of batches for each partition, and the memory that they use together. */
export class Accumulator {
  readonly #limits: AccumulatorLimits
  /** For each topic, the batch queues of its partitions, indexed by partition. */
  readonly #topics = new Map<string, PartitionBatches[]>()
  readonly #activePartitions = new Set<PartitionBatches>()
  readonly #pool = new BatchMemoryPool()
  /** The bytes that count against `bufferMemory`: those of all records that have been neither acknowledged nor failed. */
  #heldBytes = 0
  /** Batches are numbered in the order of their creation. */
  #lastBatchNumber = 0
  /** Each flush waits only for the batches that existed when it began. */
  #flushes: { readonly lastBatchNumber: number; readonly done: () => void }[] = []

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

  /** Appends a record to its partition's open batch, or to a new one. `appended` has the encoded record and its size in `bytes`. */
  append(topic: string, partition: number, appended: Appended, clock: Pick<Clock, 'monotonicMs'>): AccumulatorResult {
    const batches = this.#getOrCreatePartition(topic, partition)
    this.#heldBytes += appended.bytes
    const batchWithRoom = batches.findBatchWithRoom(appended.bytes, this.#limits.batchSize)
    if (batchWithRoom !== undefined) {
      batchWithRoom.append(appended)
      return { batch: batchWithRoom, full: undefined, isNew: false }
    }
    this.#activePartitions.add(batches)
    this.#lastBatchNumber += 1
    const { opened, full } = batches.startBatch(appended, this.#lastBatchNumber, clock.monotonicMs())
    return { batch: opened, full, isNew: true }
  }

  #getOrCreatePartition(topic: string, partition: number): PartitionBatches {
    let partitions = this.#topics.get(topic)
    if (partitions === undefined) {
      partitions = []
      this.#topics.set(topic, partitions)
    }
    partitions[partition] ??= new PartitionBatches(topic, partition, this.#limits.isIdempotent, this.#pool)
    return partitions[partition]
  }

  /** Yields the partitions that have waiting or in-flight batches. Those that have become idle are removed from the set on the way. */
  *activePartitions(): Generator<PartitionBatches> {
    for (const batches of this.#activePartitions) {
      if (batches.isIdle()) this.#activePartitions.delete(batches)
      else yield batches
    }
  }

  /** When the oldest waiting batch of any partition was created. Infinity if there is none. */
  waitingSinceMs(): number {
    let oldestMs = Number.POSITIVE_INFINITY
    for (const partition of this.activePartitions()) oldestMs = Math.min(oldestMs, partition.waitingSinceMs())
    return oldestMs
  }

  hasWaiting(): boolean {
    for (const partition of this.activePartitions()) if (partition.waitingCount() > 0) return true
    return false
  }

  /** The earliest time at which a batch can be sent. Infinity if there is none. */
  dueAtMs(conditions: SendConditions): number {
    let dueAtMs = Number.POSITIVE_INFINITY
    for (const partition of this.activePartitions()) dueAtMs = Math.min(dueAtMs, partition.dueAtMs(conditions))
    return dueAtMs
  }

  isIdle(): boolean {
    const [activePartition] = this.activePartitions()
    return activePartition === undefined
  }

  /** Begins a flush. `done` is called once all batches that exist now have been acknowledged or have failed. */
  flush(done: () => void): void {
    this.#flushes.push({ lastBatchNumber: this.#lastBatchNumber, done })
  }

  isFlushing(): boolean {
    return this.#flushes.length > 0
  }

  /** The sender calls this whenever batches have been acknowledged or have failed. */
  completeFinishedFlushes(): void {
    this.#flushes = this.#flushes.filter(({ lastBatchNumber, done }) => {
      const isFinished = this.#isSettledUpTo(lastBatchNumber)
      if (isFinished) done()
      return !isFinished
    })
  }

  /** Whether all batches up to this number have been acknowledged or have failed. */
  #isSettledUpTo(number: number): boolean {
    for (const partition of this.activePartitions()) if (partition.oldestBatchNumber() <= number) return false
    return true
  }

  /** Returns the number of waiting batches in each partition, or `stuck` if one has been waiting since before `stuckBeforeMs`. */
  queueLengths(topic: string, partitionCount: number, stuckBeforeMs: number): QueueLengths {
    const partitions = this.#topics.get(topic) ?? []
    return Array.from({ length: partitionCount }, (_, index) => {
      const partition = partitions[index]
      if (partition === undefined) return 0
      return partition.waitingSinceMs() < stuckBeforeMs ? 'stuck' : partition.waitingCount()
    })
  }

  /** Stops counting an acknowledged or failed batch against `bufferMemory`. */
  release(batch: ProducerBatch): void {
    this.#heldBytes -= batch.heldBytes
  }

  /** Returns a batch's memory to the pool. Call it only when no connection or other code uses its bytes any more. */
  reuse(batch: ProducerBatch): void {
    batch.encoded = undefined
    this.#pool.give(batch.builder.takeMemory())
  }
}

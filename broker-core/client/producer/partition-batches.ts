// The producer's queue for one partition. A batch is *waiting* until the sender takes it, and then *in flight* until the broker responds.
// When it is first taken, it gets a *stamp*: the producer id, the epoch and its base sequence. A batch that has to be retried returns to
// its old position among the waiting ones.
import type { ProducerIdAndEpoch } from '../../kafka/model/ids.ts'
import { BatchBuilder, type BatchStamp } from './batch-builder.ts'
import type { BatchMemoryPool } from './buffer-pool.ts'
import { PartitionSequence } from './partition-sequence.ts'
import { type Appended, ProducerBatch } from './producer-batch.ts'

/** The base sequence of a batch from a producer that is not idempotent. */
const noSequence = -1
/** A new batch gets a buffer of the previous batch's size, plus this many bytes. */
const spareBytes = 256

/** What decides whether a batch can be sent now. */
export interface SendConditions {
  readonly nowMs: number
  readonly lingerMs: number
  /** True if batches must not wait for more records, because of a flush or because memory is needed. */
  readonly isUrgent: boolean
  /** True if a request is being sent to the leader anyway, so that the batch can join it instead of lingering. */
  readonly canJoinRequest?: boolean
}

/**
 * Several batches may be in flight to the same broker. With idempotence, their sequence numbers let the broker keep the order, and a
 * batch that has to be retried is sent first and alone, so that no other can overtake it.
 */
export class PartitionBatches {
  readonly topic: string
  readonly partition: number
  readonly #isIdempotent: boolean
  readonly #pool: BatchMemoryPool
  #waiting: ProducerBatch[] = []
  #inFlight: ProducerBatch[] = []
  #inFlightBrokerId = -1
  #lastSentBatchBytes = 0
  /** Assigns the sequence numbers, and tracks whether a failed batch has left a gap in them. */
  readonly #sequence = new PartitionSequence()

  constructor(topic: string, partition: number, isIdempotent: boolean, pool: BatchMemoryPool) {
    this.topic = topic
    this.partition = partition
    this.#isIdempotent = isIdempotent
    this.#pool = pool
  }

  isIdle(): boolean {
    return this.#waiting.length === 0 && this.#inFlight.length === 0
  }

  waitingCount(): number {
    return this.#waiting.length
  }

  /** When the oldest waiting batch was opened. Infinity if there is none. */
  waitingSinceMs(): number {
    return this.#waiting[0]?.createdAtMs ?? Number.POSITIVE_INFINITY
  }

  /** The last batch, if it has enough room. */
  findBatchWithRoom(bytes: number, batchSize: number): ProducerBatch | undefined {
    const last = this.#waiting.at(-1)
    return last?.hasRoomFor(bytes, batchSize) === true ? last : undefined
  }

  /**
   * Opens a batch with its first record. `batchNumber` orders batches by their creation. If the previous batch still accepts records, it
   * is closed, by setting its `closedFor` to the reason, and is returned as `full`.
   */
  startBatch(
    firstRecord: Appended,
    batchNumber: number,
    nowMs: number,
  ): { readonly opened: ProducerBatch; readonly full: ProducerBatch | undefined } {
    const last = this.#waiting.at(-1)
    const isLastStillOpen = last !== undefined && last.closedFor === undefined
    const full = isLastStillOpen ? last : undefined
    if (full !== undefined) full.closedFor = 'full'
    const expectedBytes = full?.builder.sizeBytes() ?? this.#lastSentBatchBytes
    const builder = new BatchBuilder(this.#pool.take(expectedBytes + spareBytes))
    const opened = new ProducerBatch(
      { topic: this.topic, partition: this.partition, number: batchNumber, createdAtMs: nowMs },
      builder,
    )
    opened.append(firstRecord)
    this.#waiting.push(opened)
    return { opened, full }
  }

  /** When the first waiting batch can be sent. Infinity if there is none, or if the batches in flight have to be acknowledged first. */
  dueAtMs({ lingerMs, isUrgent, canJoinRequest = false }: Omit<SendConditions, 'nowMs'>): number {
    const first = this.#waiting[0]
    if (first === undefined || this.#mustWaitForInFlight(first)) return Number.POSITIVE_INFINITY
    const isComplete = this.#waiting.length > 1 || first.closedFor !== undefined
    const skipsLinger = isUrgent || canJoinRequest || isComplete
    const { notBeforeMs: retryBackoffEndMs } = first
    return Math.max(retryBackoffEndMs, skipsLinger ? 0 : first.createdAtMs + lingerMs)
  }

  #mustWaitForInFlight(batch: ProducerBatch): boolean {
    if (this.#inFlight.length === 0 || !this.#isIdempotent) return false
    const isRetry = batch.attempts > 0
    return isRetry || !this.#sequence.allowsSeveralInFlight()
  }

  /** Returns the first batch, stamped with its sequence numbers, if it can be sent to this broker now. */
  take(brokerId: number, idAndEpoch: ProducerIdAndEpoch, conditions: SendConditions): ProducerBatch | undefined {
    const first = this.#waiting[0]
    if (first === undefined || this.dueAtMs(conditions) > conditions.nowMs) return undefined
    // After a leader change, the old leader may still accept the batches in flight to it. Wait for those, to keep the order.
    const isInFlightToOtherBroker = this.#inFlight.length > 0 && this.#inFlightBrokerId !== brokerId
    if (this.#isIdempotent && isInFlightToOtherBroker) return undefined
    if (this.#sequence.hasGap()) this.#restartSequence()
    this.#waiting.shift()
    first.closedFor ??= chooseCloseReason(conditions)
    // A retried batch keeps its stamp, so that the broker can recognize a duplicate.
    first.stamp ??= this.#createStamp(first, idAndEpoch)
    this.#lastSentBatchBytes = first.builder.sizeBytes()
    this.#inFlight.push(first)
    this.#inFlightBrokerId = brokerId
    return first
  }

  #createStamp(batch: ProducerBatch, idAndEpoch: ProducerIdAndEpoch): BatchStamp {
    if (!this.#isIdempotent) return { ...idAndEpoch, baseSequence: noSequence }
    // If the producer has a new id or epoch, the partition switches to it once no batch with the old one is in flight.
    if (this.#inFlight.length === 0) this.#sequence.switchIfNewer(idAndEpoch)
    return this.#sequence.takeStamp(batch.builder.recordCount, idAndEpoch)
  }

  /**
   * Restarts the sequence numbers after a gap. The waiting batches lose their stamps, and get new ones when they are sent. That cannot
   * create duplicates: these batches come after the gap, so the broker has written none of them.
   */
  #restartSequence(): void {
    this.#sequence.restartAfterGap()
    for (const batch of this.#waiting) clearStamp(batch)
  }

  succeeded(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
    this.#sequence.noteAcknowledged()
  }

  /** Puts a batch back in its old position, to send it again. */
  putBack(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
    this.#insert(batch)
  }

  /** Splits a batch that was too large, and queues both halves in its old position. */
  putBackHalves(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
    const [first, second] = batch.split()
    // Both halves have the same batch number, so the one that is inserted last ends up in front.
    this.#insert(second)
    this.#insert(first)
  }

  /** Removes a batch that has failed. This may leave a gap in the sequence numbers, which the broker reports for the next batch. */
  discard(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
  }

  #removeInFlight(batch: ProducerBatch): void {
    const index = this.#inFlight.indexOf(batch)
    if (index >= 0) this.#inFlight.splice(index, 1)
  }

  #insert(batch: ProducerBatch): void {
    const successorIndex = this.#waiting.findIndex(it => it.number >= batch.number)
    this.#waiting.splice(successorIndex === -1 ? this.#waiting.length : successorIndex, 0, batch)
  }

  isInFlight(batch: ProducerBatch): boolean {
    return this.#inFlight.includes(batch)
  }

  /** Whether an earlier batch has been sent, and is now in flight or waiting for a retry. */
  hasPredecessor(batch: ProducerBatch): boolean {
    const wasSentEarlier = (it: ProducerBatch): boolean => it.number < batch.number && it.stamp !== undefined
    return this.#inFlight.some(wasSentEarlier) || this.#waiting.some(wasSentEarlier)
  }

  /**
   * Called when the broker reports a gap that failed records have left. The sequence restarts from 0 in the next epoch, once no
   * batch is in flight. Returns false if there is no next epoch, so that the producer needs a new id.
   */
  renumber(): boolean {
    this.#sequence.noteGap()
    return this.#sequence.hasNextEpoch()
  }

  /** The number of the oldest batch that is waiting or in flight; Infinity if there is none. */
  oldestBatchNumber(): number {
    return Math.min(this.#waiting[0]?.number ?? Number.POSITIVE_INFINITY, this.#inFlight[0]?.number ?? Number.POSITIVE_INFINITY)
  }

  /** The size of the next batch. */
  nextBytes(): number {
    return this.#waiting[0]?.builder.sizeBytes() ?? 0
  }

  /** Removes and returns waiting batches. */
  removeWaiting(isRemoved: (batch: ProducerBatch) => boolean): readonly ProducerBatch[] {
    const removed = this.#waiting.filter(isRemoved)
    if (removed.length > 0) this.#waiting = this.#waiting.filter(batch => !removed.includes(batch))
    return removed
  }
}

/** Why a batch that is not full is sent. `alongside` means that it joins a request that is being sent anyway. */
function chooseCloseReason({ isUrgent, canJoinRequest }: SendConditions): 'flush' | 'alongside' | 'linger' {
  if (isUrgent) return 'flush'
  return canJoinRequest === true ? 'alongside' : 'linger'
}

function clearStamp(batch: ProducerBatch): void {
  batch.stamp = undefined
  // The encoded bytes contain the stamp.
  batch.encoded = undefined
}

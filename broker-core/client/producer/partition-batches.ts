// An "identity" is a producer id with its epoch. A batch's "stamp" is the identity and the base sequence that it is sent with. Its `number`
// is not a sequence number: it only gives the order in which the batches were opened.
import type { Identity } from './producer-identity.ts'
import { BatchBuilder } from './batch-builder.ts'
import type { BatchMemoryPool } from './buffer-pool.ts'
import { type Appended, numberAfter, ProducerBatch } from './producer-batch.ts'

const epochMax = 32_767
/** Spare room for a batch that becomes a little larger than the previous one. */
const spareBytes = 256
/** An identity without a next epoch. */
const exhaustedIdentity: Identity = { producerId: -1, producerEpoch: epochMax }

/** What decides whether a batch can be sent now. */
export interface SendConditions {
  readonly nowMs: number
  readonly lingerMs: number
  /** True if batches must not wait for more records, because of a flush or because memory is needed. */
  readonly isUrgent: boolean
  /** True if a request leaves for the leader anyway, so that waiting would save nothing. */
  readonly isAlongside?: boolean
}

/**
 * The batches of one partition, in the order of their records, with the sequence numbers that let the broker keep this order
 * (KIP-98). Several batches may be in flight to the same broker. A batch that has to be repeated is sent first and alone, so that
 * no other can overtake it.
 */
export class PartitionBatches {
  readonly topic: string
  readonly partition: number
  readonly #isIdempotent: boolean
  readonly #pool: BatchMemoryPool
  #waiting: ProducerBatch[] = []
  #inFlight: ProducerBatch[] = []
  #inFlightBrokerId = -1
  /** The size of the last batch. */
  #lastBytes = 0
  #identity: Identity | undefined
  #nextSequence = 0
  /** True once the broker has the first batch of this sequence. From then on, it refuses gaps. */
  #isKnownToBroker = false
  /** True if the broker misses the sequence numbers of a failed batch, so that the sequence has to restart. */
  #hasGap = false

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
  openBatch(bytes: number, batchSize: number): ProducerBatch | undefined {
    const last = this.#waiting.at(-1)
    return last?.hasRoomFor(bytes, batchSize) === true ? last : undefined
  }

  /** Starts a batch with its first record. Closes and returns the previous one. */
  open(
    first: Appended,
    number: number,
    nowMs: number,
  ): { readonly opened: ProducerBatch; readonly full: ProducerBatch | undefined } {
    const last = this.#waiting.at(-1)
    const full = last?.closedFor === undefined ? last : undefined
    if (full !== undefined) full.closedFor = 'full'
    const builder = new BatchBuilder(this.#pool.take((full?.builder.sizeBytes() ?? this.#lastBytes) + spareBytes))
    const opened = new ProducerBatch({ topic: this.topic, partition: this.partition, number, createdAtMs: nowMs }, builder)
    opened.append(first)
    this.#waiting.push(opened)
    return { opened, full }
  }

  /** The time when the first batch can be sent. Infinity while others have to be acknowledged first. */
  dueAtMs({ lingerMs, isUrgent, isAlongside = false }: Omit<SendConditions, 'nowMs'>): number {
    const first = this.#waiting[0]
    if (first === undefined || !this.#maySendNext(first)) return Number.POSITIVE_INFINITY
    const isReady = isUrgent || isAlongside || this.#waiting.length > 1 || first.closedFor !== undefined
    return Math.max(first.notBeforeMs, isReady ? 0 : first.createdAtMs + lingerMs)
  }

  /** Whether the batch may be sent while earlier ones are in flight. */
  #maySendNext(first: ProducerBatch): boolean {
    if (this.#inFlight.length === 0) return true
    if (!this.#isIdempotent) return true
    return !this.#hasGap && this.#isKnownToBroker && first.attempts === 0
  }

  /**
   * Returns the first batch, with sequence numbers, if it can be sent to this broker now. `identity` is the current one of the
   * producer.
   */
  take(brokerId: number, identity: Identity, conditions: SendConditions): ProducerBatch | undefined {
    const first = this.#waiting[0]
    if (first === undefined || this.dueAtMs(conditions) > conditions.nowMs) return undefined
    // The previous leader may still accept the batches that are in flight to it.
    if (this.#isIdempotent && this.#inFlight.length > 0 && this.#inFlightBrokerId !== brokerId) return undefined
    if (this.#hasGap) this.#restartSequence()
    this.#waiting.shift()
    first.closedFor ??= chooseCloseReason(conditions)
    this.#stamp(first, identity)
    this.#lastBytes = first.builder.sizeBytes()
    this.#inFlight.push(first)
    this.#inFlightBrokerId = brokerId
    return first
  }

  #stamp(batch: ProducerBatch, identity: Identity): void {
    if (batch.stamp !== undefined) return
    if (!this.#isIdempotent) {
      batch.stamp = { ...identity, baseSequence: -1 }
      return
    }
    if (this.#inFlight.length === 0 && isNewer(identity, this.#identity)) this.#startSequence(identity)
    batch.stamp = { ...(this.#identity ?? identity), baseSequence: this.#nextSequence }
    this.#nextSequence = numberAfter(this.#nextSequence, batch.builder.recordCount)
  }

  #startSequence(identity: Identity): void {
    this.#identity = identity
    this.#nextSequence = 0
    this.#isKnownToBroker = false
  }

  /**
   * Starts the next epoch with sequence number 0. None of the waiting batches can have been written, because the broker refused
   * the one before them.
   */
  #restartSequence(): void {
    this.#hasGap = false
    const { producerId, producerEpoch } = this.#identity ?? exhaustedIdentity
    if (producerEpoch < epochMax) this.#startSequence({ producerId, producerEpoch: producerEpoch + 1 })
    else this.#identity = undefined
    for (const batch of this.#waiting) clearStamp(batch)
  }

  succeeded(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
    this.#isKnownToBroker = true
  }

  /** Puts a batch back in its old position, to send it again. */
  putBack(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
    this.#insert(batch)
  }

  putBackHalves(batch: ProducerBatch): void {
    this.#removeInFlight(batch)
    const [first, second] = batch.split()
    this.#insert(second)
    this.#insert(first)
  }

  /** Removes a batch that has failed. The broker may now miss its sequence numbers and will report that. */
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

  /** True while the broker has not acknowledged all earlier batches. */
  hasPredecessor(batch: ProducerBatch): boolean {
    const isEarlier = (it: ProducerBatch): boolean => it.number < batch.number && it.stamp !== undefined
    return this.#inFlight.some(isEarlier) || this.#waiting.some(isEarlier)
  }

  /**
   * Called when the broker misses sequence numbers of failed records. The sequence restarts from 0 in the next epoch, once no
   * batch is in flight. Returns false if there is no next epoch, so that the producer needs a new id.
   */
  renumber(): boolean {
    this.#hasGap = true
    return (this.#identity?.producerEpoch ?? epochMax) < epochMax
  }

  /** The number of the oldest batch that is waiting or in flight; Infinity if there is none. */
  oldestNumber(): number {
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

const isNewer = (identity: Identity, known: Identity | undefined): boolean =>
  known === undefined || identity.producerId !== known.producerId || identity.producerEpoch > known.producerEpoch

function chooseCloseReason({ isUrgent, isAlongside }: SendConditions): 'flush' | 'alongside' | 'linger' {
  if (isUrgent) return 'flush'
  return isAlongside === true ? 'alongside' : 'linger'
}

function clearStamp(batch: ProducerBatch): void {
  batch.stamp = undefined
  batch.encoded = undefined
}

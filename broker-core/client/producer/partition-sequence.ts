// The sequence numbers of an idempotent producer in one partition (KIP-98). They count records from 0 within one producer id and epoch,
// and let the broker reject duplicates and batches that are out of order.
// Example: three batches of 10 records have the base sequences 0, 10 and 20. If the second one fails for good, it leaves a *gap*: the
// broker expects 10, and rejects the third batch. The sequence then restarts from 0 in the next epoch.
import type { BatchStamp } from './batch-builder.ts'
import { advanceSequence } from './producer-batch.ts'
import type { ProducerIdAndEpoch } from '../../kafka/model/ids.ts'

const epochMax = 32_767

export class PartitionSequence {
  /** The producer id and epoch that the sequence numbers belong to. Undefined at first, and after the epochs have been used up. */
  #idAndEpoch: ProducerIdAndEpoch | undefined
  #nextSequence = 0
  /** True once the broker has acknowledged a batch of this sequence. */
  #isKnownToBroker = false
  #hasGap = false

  /** Starts a new sequence if the producer has a different id or a higher epoch than the current sequence. */
  switchIfNewer(idAndEpoch: ProducerIdAndEpoch): void {
    const current = this.#idAndEpoch
    const isNewer =
      current === undefined || idAndEpoch.producerId !== current.producerId || idAndEpoch.producerEpoch > current.producerEpoch
    if (isNewer) this.#start(idAndEpoch)
  }

  /** Uses up sequence numbers for a batch, and returns its header fields. `fallback` applies while the sequence has no producer id. */
  takeStamp(recordCount: number, fallback: ProducerIdAndEpoch): BatchStamp {
    const stamp = { ...(this.#idAndEpoch ?? fallback), baseSequence: this.#nextSequence }
    this.#nextSequence = advanceSequence(this.#nextSequence, recordCount)
    return stamp
  }

  noteAcknowledged(): void {
    this.#isKnownToBroker = true
  }

  /** The broker can only detect a batch that is out of order once it has the start of the sequence. Until then, batches go one by one. */
  allowsSeveralInFlight(): boolean {
    return this.#isKnownToBroker && !this.#hasGap
  }

  noteGap(): void {
    this.#hasGap = true
  }

  hasGap(): boolean {
    return this.#hasGap
  }

  hasNextEpoch(): boolean {
    return withNextEpoch(this.#idAndEpoch) !== undefined
  }

  /** Restarts from 0 in the next epoch. If the epochs are used up, the restart happens when `switchIfNewer` brings a new producer id. */
  restartAfterGap(): void {
    this.#hasGap = false
    const nextEpoch = withNextEpoch(this.#idAndEpoch)
    if (nextEpoch === undefined) this.#idAndEpoch = undefined
    else this.#start(nextEpoch)
  }

  #start(idAndEpoch: ProducerIdAndEpoch): void {
    this.#idAndEpoch = idAndEpoch
    this.#nextSequence = 0
    this.#isKnownToBroker = false
  }
}

/** Undefined if there is no producer id, or if its epochs are used up. */
function withNextEpoch(current: ProducerIdAndEpoch | undefined): ProducerIdAndEpoch | undefined {
  if (current === undefined || current.producerEpoch >= epochMax) return undefined
  return { producerId: current.producerId, producerEpoch: current.producerEpoch + 1 }
}

// Keeps a producer's batches in order when the verification of its transaction fails with a retriable error. A partition that does not
// know the producer yet accepts any sequence number as the first one (IDEM-07 in docs/rules).
// Example: the batch with sequence 0 gets CONCURRENT_TRANSACTIONS, while the batch with sequence 5 is already in flight. If that one
// were appended, the retry of sequence 0 would be rejected. So sequence 0 is awaited, and later batches fail until it has arrived.

import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'

/** A producer's batch for a partition, with the current epochs. */
export interface IncomingBatch {
  readonly topic: string
  readonly partition: number
  readonly leaderEpoch: number
  readonly producerId: number
  readonly producerEpoch: number
  /** Undefined for a write without sequence numbers, such as a transactional offset commit. */
  readonly firstSequence: number | undefined
}

interface AwaitedBatch {
  readonly leaderEpoch: number
  readonly producerEpoch: number
  readonly firstSequence: number
}

/** Beyond this number the oldest entry is dropped. A later batch may then arrive first, and the producer has to abort. */
const awaitedMax = 10_000

const retriableErrors: ReadonlySet<KafkaErrorName> = new Set([
  'CONCURRENT_TRANSACTIONS',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
  'NOT_COORDINATOR',
])

export class AwaitedBatches {
  readonly #awaited = new Map<string, AwaitedBatch>()

  /** Returns the error for the producer, given the result of the verification. Starts or stops awaiting the batch accordingly. */
  resolveError(batch: IncomingBatch, error: KafkaErrorName): KafkaErrorName {
    const { firstSequence } = batch
    if (firstSequence === undefined) return error
    const awaitedBatch = this.#find(batch)
    if (error !== 'NONE') {
      const isEarliestBatch = awaitedBatch === undefined || firstSequence < awaitedBatch.firstSequence
      if (retriableErrors.has(error) && isEarliestBatch) this.#remember(batch, firstSequence)
      return error
    }
    if (awaitedBatch === undefined) return 'NONE'
    if (firstSequence > awaitedBatch.firstSequence) return 'OUT_OF_ORDER_SEQUENCE_NUMBER'
    // The awaited batch has arrived.
    this.#awaited.delete(toBatchKey(batch))
    return 'NONE'
  }

  /** Whether any batch of this batch's producer is awaited in its partition. */
  isAwaitingProducer(batch: IncomingBatch): boolean {
    return batch.firstSequence !== undefined && this.#find(batch) !== undefined
  }

  /** Called when the transaction has ended. */
  forget(topic: string, partition: number, producerId: number): void {
    this.#awaited.delete(toBatchKey({ topic, partition, producerId }))
  }

  #remember(batch: IncomingBatch, firstSequence: number): void {
    const { leaderEpoch, producerEpoch } = batch
    setNewest(this.#awaited, toBatchKey(batch), { firstSequence, leaderEpoch, producerEpoch }, awaitedMax)
  }

  /** Entries of an earlier epoch no longer count. */
  #find(batch: IncomingBatch): AwaitedBatch | undefined {
    if (this.#awaited.size === 0) return undefined
    const found = this.#awaited.get(toBatchKey(batch))
    const hasSameEpochs = found?.leaderEpoch === batch.leaderEpoch && found.producerEpoch === batch.producerEpoch
    return hasSameEpochs ? found : undefined
  }
}

const toBatchKey = ({ partition, producerId, topic }: Pick<IncomingBatch, 'topic' | 'partition' | 'producerId'>): string =>
  `${topic}-${partition}:${producerId}`

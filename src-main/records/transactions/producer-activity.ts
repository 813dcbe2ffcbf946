import { longestTransactionMs } from '../../../broker-core/client/admin/hanging-transactions.ts'
import type { ActiveProducer } from '../../../broker-core/client/admin/transactions.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'

export interface Activity {
  /** When the producer last wrote to the partition, as far as it can be estimated. */
  readonly activeAtMs: number
  /** True if this poll and the previous one found the same sequence. Otherwise, the producer may be writing right now. */
  readonly isIdle: boolean
}

interface Poll {
  /** The producer's epoch and last sequence number. It changes with every write. */
  readonly sequence: string
  /** The time of the poll. */
  readonly atMs: number
  readonly activeAtMs: number
}

/**
 * Estimates when producers last wrote, by comparing their sequence numbers between polls of DescribeProducers. The timestamp of the last
 * record, which the broker reports, is not enough, because the application may have set it to any event time.
 */
export class ProducerActivityTracker {
  /** The latest poll of each producer in each partition. */
  readonly #polls = new Map<string, Poll>()

  observe({ topic, partition }: TopicPartition, producer: ActiveProducer, nowMs: number): Activity {
    const key = `${producer.producerId} ${topic} ${partition}`
    const sequence = `${producer.producerEpoch} ${producer.lastSequence}`
    const previous = this.#polls.get(key)
    const isIdle = previous?.sequence === sequence
    // If the sequence has changed, the write happened between the previous poll and now, so the timestamp is clamped to that interval.
    const activeAtMs = isIdle ? previous.activeAtMs : Math.min(nowMs, Math.max(previous?.atMs ?? 0, producer.lastTimestampMs))
    this.#polls.set(key, { sequence, atMs: nowMs, activeAtMs })
    return { activeAtMs, isIdle }
  }

  /** Forgets the producers that have not been polled for longer than a transaction can last. */
  prune(nowMs: number): void {
    for (const [key, { atMs }] of this.#polls) if (nowMs - atMs > longestTransactionMs) this.#polls.delete(key)
  }
}

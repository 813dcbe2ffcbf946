import { longestTransactionMs } from '../../../broker-core/client/admin/hanging-transactions.ts'
import type { ActiveProducer } from '../../../broker-core/client/admin/transactions.ts'
import type { TopicPartition } from '../../../broker-core/kafka/model/ids.ts'

export interface Activity {
  readonly activeAtMs: number
  /** True if this poll and the previous one found the same sequence. Otherwise, the producer may be writing right now. */
  readonly isIdle: boolean
}

/**
 * Tracks when producers last wrote, from the advance of their sequences. A broker only reports the timestamp of the last record, which
 * the application may have set to any event time.
 */
export class ProducerActivityTracker {
  readonly #polls = new Map<string, { readonly sequence: string; readonly atMs: number; readonly activeAtMs: number }>()

  observe({ topic, partition }: TopicPartition, producer: ActiveProducer, nowMs: number): Activity {
    const key = `${producer.producerId} ${topic} ${partition}`
    const sequence = `${producer.producerEpoch} ${producer.lastSequence}`
    const previous = this.#polls.get(key)
    const isIdle = previous?.sequence === sequence
    // The write happened between the two polls. The timestamp only narrows that down.
    const activeAtMs = isIdle ? previous.activeAtMs : Math.min(nowMs, Math.max(previous?.atMs ?? 0, producer.lastTimestampMs))
    this.#polls.set(key, { sequence, atMs: nowMs, activeAtMs })
    return { activeAtMs, isIdle }
  }

  prune(nowMs: number): void {
    for (const [key, { atMs }] of this.#polls) if (nowMs - atMs > longestTransactionMs) this.#polls.delete(key)
  }
}

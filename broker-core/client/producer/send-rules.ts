import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { KafkaClientError } from '../client-error.ts'

/** Hooks that control a producer's sending, for example to keep it within a transaction, or to stop it after a failure. */
export interface SendRules {
  /**
   * A failed batch leaves a gap in an idempotent producer's sequence numbers. If this is true, the producer continues with new sequence
   * numbers. Otherwise the batches after the gap fail too.
   */
  readonly mayRenumber: boolean
  /** Returns why no record can be sent now, or undefined if sending is allowed. */
  findReasonNotToSend(): KafkaClientError | undefined
  /** Called before batches are sent to these partitions. */
  prepare(partitions: readonly TopicPartition[]): Promise<void>
  /** Called after records have failed. */
  failed(error: KafkaClientError): void
}

export const noRules: SendRules = {
  mayRenumber: true,
  findReasonNotToSend: () => undefined,
  prepare: async () => {},
  failed: () => {},
}

/**
 * After the first failed batch, nothing else is sent, and all waiting records fail with the same error. So no record is
 * written to a partition after an earlier one has failed.
 */
export function stoppingAtFailure(): SendRules {
  let failure: KafkaClientError | undefined
  return {
    mayRenumber: false,
    findReasonNotToSend: () => failure,
    prepare: async () => {},
    failed: error => void (failure ??= error),
  }
}

import type { TopicPartition } from '../../kafka/model/ids.ts'
import type { KafkaClientError } from '../client-error.ts'

/** Decides what a producer may send. */
export interface SendRules {
  /** Whether the producer may go on with new sequence numbers after records have failed. Otherwise, further ones fail, too. */
  readonly mayRenumber: boolean
  /** The reason why no record can be sent now. */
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
 * After the first failed batch, nothing else is sent, and all waiting records fail with the same error. Therefore each partition
 * has the first records that were sent to it, without a gap.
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

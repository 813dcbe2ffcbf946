import type { KafkaErrorName } from '../../kafka/model/kafka-errors.ts'

/** Which transaction errors a client understands, judging by the version of its request. */
interface ClientErrorSupport {
  /** Whether it understands TRANSACTION_ABORTABLE (TXN-21). */
  readonly knowsAbortable: boolean
  /** Whether it understands CONCURRENT_TRANSACTIONS (TXN-22). */
  readonly knowsConcurrent: boolean
  /** The error to send instead of CONCURRENT_TRANSACTIONS, so that an older client retries too. */
  readonly retriable: KafkaErrorName
}

/**
 * Before a transactional Produce or TxnOffsetCommit, the broker *claims* the partition: the transaction coordinator verifies that it is
 * part of the transaction, or adds it. This converts the coordinator's error to one that the client understands (TXN-20, TXN-21).
 */
export function claimError(
  error: KafkaErrorName,
  { knowsAbortable, knowsConcurrent, retriable }: ClientErrorSupport,
): KafkaErrorName {
  switch (error) {
    case 'PRODUCER_FENCED':
      return 'INVALID_PRODUCER_EPOCH'
    case 'TRANSACTION_ABORTABLE':
      return knowsAbortable ? error : 'INVALID_TXN_STATE'
    case 'CONCURRENT_TRANSACTIONS':
      return knowsConcurrent ? error : retriable
    default:
      return error
  }
}

import type { DescribedTransaction } from '../../coordinator/transactions/describe.ts'
import type { TransactionCoordinator } from '../../coordinator/transactions/transaction-coordinator.ts'
import { errorCode, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeTransactions } from '../../../kafka/protocol/messages/65-describe-transactions.ts'
import { handler, type Handler } from '../handler.ts'

type TransactionState = ResponseOf<typeof describeTransactions>['transactionStates'][number]

/** Handles DescribeTransactions v0 (TXN-16). */
export function describeTransactionsHandler(deps: {
  readonly transactions: Pick<TransactionCoordinator, 'describeTransaction'>
}): Handler<typeof describeTransactions> {
  return handler(describeTransactions, async ({ transactionalIds }) => ({
    throttleTimeMs: 0,
    transactionStates: await Promise.all(
      transactionalIds.map(async id =>
        toWire(id, id === '' ? 'INVALID_REQUEST' : await deps.transactions.describeTransaction(id)),
      ),
    ),
  }))
}

/** The coordinator's result is the transaction, the name of an error, or undefined for an unknown transactional id. */
function toWire(transactionalId: string, result: DescribedTransaction | KafkaErrorName | undefined): TransactionState {
  if (result === undefined || typeof result === 'string') {
    return {
      errorCode: errorCode(result ?? 'TRANSACTIONAL_ID_NOT_FOUND'),
      transactionalId,
      transactionState: '',
      transactionTimeoutMs: 0,
      transactionStartTimeMs: 0,
      producerId: 0,
      producerEpoch: 0,
      topics: [],
    }
  }
  return {
    errorCode: 0,
    transactionalId,
    transactionState: result.status,
    transactionTimeoutMs: result.timeoutMs,
    transactionStartTimeMs: result.startMs,
    producerId: result.producerId,
    producerEpoch: result.producerEpoch,
    topics: result.topics,
  }
}

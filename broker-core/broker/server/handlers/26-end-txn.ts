import type { TransactionCoordinator } from '../../coordinator/transactions/transaction-coordinator.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { endTxn } from '../../../kafka/protocol/messages/26-end-txn.ts'
import { fencedError } from '../fenced-error.ts'
import { handler, type Handler } from '../handler.ts'

/** Older versions of the request get INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED. */
const producerFencedSince = 2
/** KIP-890: every transaction has an epoch of its own. */
const epochPerTransactionSince = 5

/** EndTxn v0-5: TXN-10, TXN-11, TXN-23, TXN-24. */
export function endTxnHandler(deps: {
  readonly transactions: Pick<TransactionCoordinator, 'endTransaction'>
}): Handler<typeof endTxn> {
  return handler(endTxn, async (request, { apiVersion }) => {
    // The `transaction.version` that the client follows: 2 is the protocol of KIP-890, and 0 the original one.
    const clientVersion = apiVersion >= epochPerTransactionSince ? 2 : 0
    const { error, producerId, producerEpoch } = await deps.transactions.endTransaction({ ...request, clientVersion })
    const code = errorCode(fencedError(error, apiVersion, producerFencedSince))
    return { throttleTimeMs: 0, errorCode: code, producerId, producerEpoch }
  })
}

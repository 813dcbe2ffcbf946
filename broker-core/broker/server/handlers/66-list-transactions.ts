import { PatternError, topicPattern } from '../../coordinator/groups/consumer/topic-pattern.ts'
import type { TransactionCoordinator } from '../../coordinator/transactions/transaction-coordinator.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import { listTransactions } from '../../../kafka/protocol/messages/66-list-transactions.ts'
import { transactionStatuses } from '../../../kafka/protocol/persisted/transaction/transaction-record.ts'
import { handler, type Handler } from '../handler.ts'

const knownStates: ReadonlySet<string> = new Set(transactionStatuses)

/** ListTransactions v0-2 (TXN-16). `response.zero` is the response with default values in all fields. */
export function listTransactionsHandler(deps: {
  readonly transactions: Pick<TransactionCoordinator, 'listTransactions'>
}): Handler<typeof listTransactions> {
  return handler(listTransactions, async ({ durationFilter, producerIdFilters, stateFilters, transactionalIdPattern }) => {
    const states = new Set(stateFilters.filter(state => knownStates.has(state)))
    const unknownStateFilters = stateFilters.filter(state => !knownStates.has(state))
    const matches = createIdMatcher(transactionalIdPattern)
    if (matches === undefined) {
      return { ...listTransactions.response.zero, errorCode: errorCode('INVALID_REGULAR_EXPRESSION') }
    }
    // If the request names only unknown states, nothing matches. The coordinator would take the empty set to mean no filter.
    if (states.size === 0 && unknownStateFilters.length > 0) return { ...listTransactions.response.zero, unknownStateFilters }
    const { error, transactions } = await deps.transactions.listTransactions({
      states,
      producerIds: new Set(producerIdFilters),
      openLongerThanMs: durationFilter,
      matches,
    })
    return {
      throttleTimeMs: 0,
      errorCode: errorCode(error),
      unknownStateFilters,
      transactionStates: transactions.map(({ transactionalId, producerId, status }) => ({
        transactionalId,
        producerId,
        transactionState: status,
      })),
    }
  })
}

/** Returns a test for the transactional id pattern (KIP-1152), or undefined if the pattern is invalid. */
function createIdMatcher(pattern: string | null): ((transactionalId: string) => boolean) | undefined {
  if (pattern === null || pattern === '') return () => true
  try {
    // The regex syntax is the same as in topic subscriptions.
    const compiled = topicPattern(pattern)
    return transactionalId => compiled.matches(transactionalId)
  } catch (error) {
    if (error instanceof PatternError) return undefined
    throw error
  }
}

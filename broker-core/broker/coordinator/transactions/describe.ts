import type { TransactionStatus } from '../../../kafka/protocol/persisted/transaction/transaction-record.ts'
import type { TransactionsState } from './commands.ts'
import type { TopicPartitions } from './transaction.ts'

export interface DescribedTransaction {
  readonly transactionalId: string
  readonly status: TransactionStatus
  readonly timeoutMs: number
  /** When the latest transaction began, even if it has ended. -1 if there has been none yet. */
  readonly startMs: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly topics: readonly TopicPartitions[]
}

/** Describes a transaction for DescribeTransactions (KIP-664). Returns undefined for an unknown id (TXN-16). */
export function describeTransactionIn(state: TransactionsState, transactionalId: string): DescribedTransaction | undefined {
  const transaction = state.get(transactionalId)
  if (transaction === undefined) return undefined
  const { status, timeoutMs, startMs, producerId, producerEpoch, partitions } = transaction
  return {
    transactionalId,
    status,
    timeoutMs,
    startMs,
    producerId,
    producerEpoch,
    topics: [...partitions].map(([topic, ids]) => ({ topic, partitions: [...ids] })),
  }
}

export interface TransactionFilters {
  /** An empty set matches all states. */
  readonly states: ReadonlySet<string>
  /** An empty set matches all producers. */
  readonly producerIds: ReadonlySet<number>
  /** Matches only transactions that began longer ago than this (KIP-994). A negative value matches all. */
  readonly openLongerThanMs: number
  /** Whether the whole id matches the request's pattern (KIP-1152). Always true if there is no pattern. */
  matches(transactionalId: string): boolean
}

export interface TransactionListing {
  readonly transactionalId: string
  readonly producerId: number
  readonly status: TransactionStatus
}

/** Returns the transactions that pass all filters, for ListTransactions (TXN-16). */
export function listTransactionsIn(state: TransactionsState, filters: TransactionFilters, nowMs: number): TransactionListing[] {
  const { states, producerIds, openLongerThanMs } = filters
  const listed: TransactionListing[] = []
  for (const { transactionalId, producerId, status, startMs } of state.values()) {
    if (states.size > 0 && !states.has(status)) continue
    if (producerIds.size > 0 && !producerIds.has(producerId)) continue
    const openMs = startMs < 0 ? 0 : nowMs - startMs
    if (openLongerThanMs >= 0 && openMs <= openLongerThanMs) continue
    if (filters.matches(transactionalId)) listed.push({ transactionalId, producerId, status })
  }
  return listed
}

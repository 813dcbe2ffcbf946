import type { TransactionStatus } from '../../../kafka/protocol/persisted/transaction/transaction-record.ts'
import type { TransactionsState } from './commands.ts'
import type { TopicPartitions } from './transaction.ts'

export interface DescribedTransaction {
  readonly transactionalId: string
  readonly status: TransactionStatus
  readonly timeoutMs: number
  /** Also after the end, until the next transaction begins. -1 if there was none yet. */
  readonly startMs: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly topics: readonly TopicPartitions[]
}

/** DescribeTransactions (KIP-664); undefined for an unknown id (TXN-16). */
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
  /** Empty: all. */
  readonly states: ReadonlySet<string>
  readonly producerIds: ReadonlySet<number>
  /** Only transactions open for longer than this; negative for all (KIP-994). */
  readonly openLongerThanMs: number
  /** The whole id must match; undefined for all (KIP-1152). */
  matches(transactionalId: string): boolean
}

export interface TransactionListing {
  readonly transactionalId: string
  readonly producerId: number
  readonly status: TransactionStatus
}

/** ListTransactions: TXN-16. */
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

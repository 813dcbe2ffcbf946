// Fetches the details of transactions from their coordinators: ListTransactions names them, and DescribeTransactions adds the rest.
import {
  describeListedTransactions,
  type ListedTransaction,
  listTransactions,
} from '../../../broker-core/client/admin/transactions.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { TransactionRow } from '../../contract/views/transactions.ts'

export async function describeRows(
  client: KafkaClient,
  listedTransactions: readonly ListedTransaction[],
  options: RetryOptions,
): Promise<readonly TransactionRow[]> {
  const descriptionsById = await describeListedTransactions(client, listedTransactions, options)
  return listedTransactions.map(transaction => {
    const description = descriptionsById.get(transaction.transactionalId)
    if (description === undefined) return toUndescribedRow(transaction)
    const { startTimestampMs, ...details } = description
    return { ...details, coordinatorId: transaction.coordinatorId, startedAtMs: startTimestampMs < 0 ? null : startTimestampMs }
  })
}

/** Returns a row with only the fields that ListTransactions provides. */
export const toUndescribedRow = (transaction: ListedTransaction): TransactionRow => ({
  ...transaction,
  producerEpoch: null,
  timeoutMs: null,
  startedAtMs: null,
  partitions: [],
})

/** Looks up the transactions of these producers at the coordinators. */
export async function fetchRowsOfProducers(
  client: KafkaClient,
  producerIds: readonly number[],
  options: RetryOptions,
): Promise<readonly TransactionRow[]> {
  if (producerIds.length === 0) return []
  return await describeRows(client, await listTransactions(client, { ...options, producerIds }), options)
}

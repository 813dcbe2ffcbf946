// Tells a transaction that will not commit from a healthy one, which a busy producer always has open.
import { describeTransaction } from '../../../broker-core/client/admin/transactions.ts'
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import { isCloseToTimeout } from '../../shared/transaction-limits.ts'
import { describeHolder, lookUpTransactions } from './holder-transactions.ts'
import { findHolders, type Holder, type PartitionEnds } from './partition-holders.ts'

export type StuckReason = 'hanging' | 'close to its timeout'

const requestTimeoutMs = 5_000

/** Returns the partitions whose oldest open transaction is stuck. One that the cluster does not describe counts as healthy. */
export async function findStuckTransactions(
  client: KafkaClient,
  partitions: readonly PartitionEnds[],
  signal: AbortSignal,
): Promise<ReadonlyMap<number, StuckReason>> {
  const stuck = new Map<number, StuckReason>()
  const options = { signal, timeoutMs: requestTimeoutMs }
  const findUnchangedHolders = async (ends: readonly PartitionEnds[]) => {
    const { holders } = await findHolders(client, ends, client.cluster(), signal)
    return holders.filter(it => it.producer.transactionStartOffset <= it.ends.lastStableOffset)
  }
  try {
    const holders = await findUnchangedHolders(partitions)
    const findTransactions = await lookUpTransactions(client, holders, [], options)
    if (findTransactions === 'unsupported') return stuck
    const nowMs = client.env.clock.nowMs()
    const suspects: Holder[] = []
    for (const holder of holders) {
      const transactions = findTransactions(holder)
      const { isHanging, transactionalId } = describeHolder(holder, transactions, nowMs)
      const { startedAtMs = null, timeoutMs = null } = transactions.find(it => it.transactionalId === transactionalId) ?? {}
      if (startedAtMs !== null && isCloseToTimeout(nowMs - startedAtMs, timeoutMs))
        stuck.set(holder.ends.partition, 'close to its timeout')
      else if (isHanging && (transactions.length > 0 || (await mayDescribeAnyTransaction(client, options)))) suspects.push(holder)
    }
    // A transaction with old event times also seems to be hanging if it has ended since its leader was queried.
    for (const { ends } of await findUnchangedHolders(suspects.map(it => it.ends))) stuck.set(ends.partition, 'hanging')
  } catch (error) {
    if (!(error instanceof KafkaClientError) || signal.aborted) throw error
  }
  return stuck
}

/** ListTransactions silently omits the ids that the user may not describe, so an absent one proves nothing for such a user. */
const mayDescribeAnyTransaction = (client: KafkaClient, options: RetryOptions): Promise<boolean> =>
  describeTransaction(client, 'brokerbench-permission-check', options).then(
    () => true,
    (error: unknown) => error instanceof KafkaClientError && error.code === 'TRANSACTIONAL_ID_NOT_FOUND',
  )

// An open transaction *holds* each partition that it has written to: read_committed consumers cannot read past the last stable offset,
// and the records after it are *waiting*. The backend reports the held partitions, and this file groups them by transaction.
import type { Histogram } from '../../../src-main/contract/views/search.ts'
import type { HeldPartition, TransactionList, TransactionRow } from '../../../src-main/contract/views/transactions.ts'
import type { ChartPoint } from '../../charts/series.ts'
import { groupedBy } from '../../common/grouped-by.ts'

/** An open transaction that blocks read_committed consumers. */
export interface BlockingTransaction {
  readonly key: string
  /**
   * `open`: its producer or coordinator will end it. `ending`: the outcome is decided, but markers are missing. `hanging`: nothing will
   * ever end it. `unclear`: no coordinator knows it, but its producer wrote recently.
   */
  readonly kind: 'open' | 'ending' | 'hanging' | 'unclear'
  /** False while it is making progress. */
  readonly isBlocking: boolean
  readonly producerId: number
  readonly transactionalId: string | null
  /** The producer's transactional id, even if the coordinator does not know this transaction. */
  readonly idOfProducer: string | null
  /** The coordinator's view of the transaction, if it knows it. */
  readonly row: TransactionRow | undefined
  /** When the producer last wrote. */
  readonly lastWrittenAtMs: number
  /** The blocked topic partitions, most waiting records first. */
  readonly held: readonly HeldPartition[]
  /** The partitions that nothing else will unblock, including those of `__consumer_offsets`. */
  readonly hanging: readonly HeldPartition[]
  /** Whether it also blocks group offsets. */
  readonly holdsOffsets: boolean
  readonly waitingRecords: number
  readonly waitingGroups: readonly string[]
}

export const offsetsTopic = '__consumer_offsets'

/** Lists the open transactions that hold back partitions: hanging ones first, then those with the most waiting records. */
export function listOpenTransactions({
  held,
  transactions,
}: Pick<TransactionList, 'held' | 'transactions'>): readonly BlockingTransaction[] {
  const heldByProducer = groupedBy(held, it => `${it.producerId} ${it.transactionalId ?? ''}`)
  return [...heldByProducer]
    .map(([key, partitions]) => toBlockingTransaction(key, partitions, transactions))
    .sort((a, b) => Number(b.kind === 'hanging') - Number(a.kind === 'hanging') || b.waitingRecords - a.waitingRecords)
}

function toBlockingTransaction(
  key: string,
  held: readonly HeldPartition[],
  transactions: readonly TransactionRow[],
): BlockingTransaction {
  const { producerId, transactionalId, idOfProducer } = held[0] as HeldPartition
  const row = transactionalId === null ? undefined : transactions.find(it => it.transactionalId === transactionalId)
  const heldTopicPartitions = held.filter(it => it.topic !== offsetsTopic)
  return {
    key,
    kind: classifyTransaction(held, row),
    isBlocking: held.some(it => it.isBlocking),
    producerId,
    transactionalId,
    row,
    idOfProducer: idOfProducer ?? transactionalId,
    lastWrittenAtMs: Math.max(...held.map(it => it.lastWrittenAtMs)),
    held: heldTopicPartitions.toSorted((a, b) => countWaitingRecords(b) - countWaitingRecords(a)),
    hanging: held.filter(it => it.isHanging),
    holdsOffsets: heldTopicPartitions.length < held.length,
    waitingRecords: heldTopicPartitions.reduce((sum, it) => sum + countWaitingRecords(it), 0),
    waitingGroups: [...new Set(held.flatMap(it => it.waitingGroups))].sort(),
  }
}

function classifyTransaction(held: readonly HeldPartition[], row: TransactionRow | undefined): BlockingTransaction['kind'] {
  if (held.some(it => it.isHanging)) return 'hanging'
  // A transaction that began while the list was being read has no row yet.
  if (row === undefined) return 'unclear'
  return row.state.startsWith('Prepare') ? 'ending' : 'open'
}

const countWaitingRecords = ({ endOffset, lastStableOffset }: HeldPartition): number => endOffset - lastStableOffset

/**
 * Estimates how many records were waiting at earlier times: those waiting now, minus those produced since, which `histogram`
 * counts per time bucket. None were waiting when the transaction began, so there is a line even without a histogram.
 */
export function estimateHeldOverTime(
  histogram: Histogram | undefined,
  now: { readonly records: number; readonly atMs: number },
  transactionStartMs: number,
): ChartPoint[] {
  const points = [{ atMs: now.atMs, value: now.records }]
  const { counts = [], fromMs = 0, toMs = 0, bucketMs = 0, total = 0 } = histogram ?? {}
  // If the histogram reaches back to the start of the transaction, its total is the number of records that were waiting at its end, a
  // few seconds ago. The estimate then counts back from that point.
  const hasCountAtHistogramEnd = counts.length > 0 && fromMs <= transactionStartMs && total < now.records && toMs < now.atMs
  if (hasCountAtHistogramEnd) points.unshift({ atMs: toMs, value: total })
  let waiting = hasCountAtHistogramEnd ? total : now.records
  for (const [bucket, count] of [...counts.entries()].reverse()) {
    waiting = Math.max(0, waiting - count)
    points.unshift({ atMs: fromMs + bucket * bucketMs, value: waiting })
  }
  return [{ atMs: transactionStartMs, value: 0 }, ...points.filter(({ atMs }) => atMs > transactionStartMs)]
}

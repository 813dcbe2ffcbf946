import type { Logger } from '../../../kafka/env/logger.ts'
import type { MachineWatch } from '../runtime/watched-machine.ts'
import type { TransactionCommand, TransactionFact, TransactionsState } from './commands.ts'
import type { Transaction } from './transaction.ts'

/** Transactions that lasted longer are reported one by one. */
const longMs = 10_000
/** Usual transactions are only counted, and the counts are reported after this time. */
const countsIntervalMs = 5_000
/** At most this many unusual transactions are reported one by one between two reports of the counts. Further ones are counted. */
const unusualReportsMax = 20
/** Limits both the transactional ids that are counted separately, and those that are reported as long-running at one time. */
const idsMax = 20
const topicsMax = 10
/** The name under which the transactional ids beyond `idsMax` are counted together. */
const otherIds = ''

interface Count {
  committed: number
  aborted: number
  readonly fromMs: number
  toMs: number
}

/** Why the coordinator aborted a transaction. */
type Cause = 'timed-out' | 'fenced'

/**
 * Reports how transactions end. Thousands may do so in a second; therefore only unusual ones are reported one by one: those that
 * were long, timed out or were fenced. A long-running transaction holds back read_committed consumers, so it is also reported while open.
 */
export function transactionWatch(logger: Logger): MachineWatch<TransactionsState, TransactionCommand, TransactionFact> {
  const counts = new Map<string, Count>()
  const causes = new WeakMap<Transaction, Cause>()
  /** The open transactions that have not been reported, by transactional id, in the order in which they began. */
  const openTransactions = new Map<string, Transaction>()
  /** The ids whose open transaction was reported as long-running. */
  const longRunningIds = new Set<string>()
  let countingSinceMs = 0
  let unusualCount = 0

  function reportCounts(): void {
    for (const [transactionalId, count] of counts) logger.write('info', 'transaction.counted', { transactionalId, ...count })
    counts.clear()
    unusualCount = 0
  }
  function addToCounts({ transactionalId, status }: Transaction, nowMs: number): void {
    if (counts.size === 0) countingSinceMs = nowMs
    const name = counts.has(transactionalId) || counts.size < idsMax ? transactionalId : otherIds
    const count = counts.get(name) ?? { committed: 0, aborted: 0, fromMs: nowMs, toMs: nowMs }
    counts.set(name, count)
    count.toMs = nowMs
    if (status === 'CompleteCommit') count.committed++
    else count.aborted++
  }

  function trackOpen(transactionalId: string, transaction: Transaction | undefined): void {
    const previous = openTransactions.get(transactionalId)
    const isOpen = transaction?.status === 'Ongoing'
    const isSameTransaction = isOpen && transaction.startMs === previous?.startMs
    // Deleting the entry first moves the id's next transaction to the end of the map.
    if (previous !== undefined && !isSameTransaction) openTransactions.delete(transactionalId)
    if (isOpen) openTransactions.set(transactionalId, transaction)
  }
  function reportLongRunning(nowMs: number): void {
    for (const [transactionalId, transaction] of openTransactions) {
      if (nowMs - transaction.startMs < longMs) return
      openTransactions.delete(transactionalId)
      if (longRunningIds.size >= idsMax) continue
      longRunningIds.add(transactionalId)
      const { startMs, timeoutMs } = transaction
      logger.write('info', 'transaction.lasts', { transactionalId, startMs, timeoutMs, topics: formatTopics(transaction) })
    }
  }

  return {
    // The check for timeouts is a command too, so this is called every few seconds, also when no transaction ends any more.
    commanded(nowMs) {
      if (counts.size > 0 && nowMs - countingSinceMs >= countsIntervalMs) reportCounts()
      reportLongRunning(nowMs)
    },
    // Called before each change, so `state` still has the transaction as it was.
    changing(state, { transactionalId, transaction }, { command, nowMs }) {
      if (!longRunningIds.has(transactionalId)) trackOpen(transactionalId, transaction)
      if (transaction === undefined) return undefined
      const cause = findAbortCause(command)
      if (transaction.status === 'PrepareAbort' && cause !== undefined) causes.set(transaction, cause)
      if (transaction.status !== 'CompleteCommit' && transaction.status !== 'CompleteAbort') return undefined
      const prepared = state.get(transactionalId)
      const why = prepared && causes.get(prepared)
      const lastedMs = transaction.startMs < 0 ? 0 : nowMs - transaction.startMs
      const wasReportedAsOpen = longRunningIds.delete(transactionalId)
      const isUnusual = why !== undefined || lastedMs >= longMs
      if (isUnusual && !wasReportedAsOpen) unusualCount += 1
      const isReportedIndividually = wasReportedAsOpen || (isUnusual && unusualCount <= unusualReportsMax)
      if (isReportedIndividually)
        logger.write('info', 'transaction.ended', { ...toLogFields(transaction), why, lastedMs, topics: formatTopics(prepared) })
      else addToCounts(transaction, nowMs)
      return undefined
    },
  }
}

function findAbortCause({ kind }: TransactionCommand): Cause | undefined {
  if (kind === 'abort-timed-out') return 'timed-out'
  // InitProducerId fences the previous producer with this transactional id.
  return kind === 'init' ? 'fenced' : undefined
}

const toLogFields = ({ transactionalId, status, timeoutMs }: Transaction) => ({
  transactionalId,
  isCommitted: status === 'CompleteCommit',
  timeoutMs,
})

const formatTopics = (transaction: Transaction | undefined): string =>
  [...(transaction?.partitions.keys() ?? [])].slice(0, topicsMax).join(',')

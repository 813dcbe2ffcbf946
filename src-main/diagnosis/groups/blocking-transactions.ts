// Reports open transactions that have kept a group's read_committed consumers waiting for too long.
import type { PartitionState } from './partition-state.ts'
import type { GroupDiagnosisContext } from './group-context.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { formatSeconds, nameOrCount, distinct } from '../wording.ts'
import { groupDraft } from './group-draft.ts'
import type { HeldPartition } from '../../contract/views/transactions.ts'
import { checkpointPauseMs } from '../../shared/transaction-limits.ts'

const unknownProducerId = -1
/** A healthy stream processing job may keep a transaction open from one checkpoint to the next. */
const healthyTransactionMaxMs = checkpointPauseMs

/** Returns the partitions in which an open transaction has kept the group waiting for too long. */
export function findBlockedPartitions({ partitions, nowMs, progress: groupProgress }: GroupDiagnosisContext): PartitionState[] {
  return partitions.filter(partition => {
    const hasUnknownProducer = partition.openTransaction?.producerId === unknownProducerId
    // If the producer is known, its activity has already been judged: `isBlocking` is false while the transaction is making progress.
    if (!hasUnknownProducer) return partition.openTransaction?.isBlocking === true
    // Otherwise, the wait is measured from the group's last commit. If none was seen, it is measured from the group's last change of state.
    const waitingSinceMs = partition.progress?.lastCommitMs ?? groupProgress.inStateSinceMs
    return nowMs - waitingSinceMs >= healthyTransactionMaxMs
  })
}

/** Returns at most one draft of a finding. The diagnosis merges the drafts of all groups that have the same `sharedCause`. */
export function checkTransactions(context: GroupDiagnosisContext): Draft[] {
  const partitions = findBlockedPartitions(context)
  const transaction = partitions[0]?.openTransaction
  if (transaction === undefined) return []
  const isProducerKnown = transaction.producerId >= 0
  const producerName = nameProducer(transaction)
  const producerSentence = isProducerKnown
    ? `${producerName} last produced ${formatSeconds(context.nowMs - transaction.lastActiveAtMs)} ago.`
    : 'The cluster does not report its producer.'
  const partitionNames = partitions.map(it => it.name)
  return [
    groupDraft(context, {
      id: 'held-by-transaction',
      sharedCause: `${transaction.producerId} ${transaction.topic}`,
      // A hanging transaction (KIP-664) will never end, so it does `harm`, which makes the finding a problem. Any other transaction gives
      // an empty list, and so no harm. The finding is then only a risk, and says when it is `harmless`.
      harm: Harm.fromState('records-unreachable', transaction.isHanging ? [transaction] : []),
      harmless: 'This is harmless if the transaction is meant to take that long.',
      topics: distinct(partitions.map(it => it.topic)),
      sentence: `An open transaction is blocking ${nameOrCount(partitionNames, 'partition')}.`,
      evidence: `${producerSentence} Consumers with read_committed wait until it ends.`,
      cure: describeFix(transaction),
    }),
  ]
}

function describeFix(transaction: HeldPartition): string {
  const { producerId, transactionalId, topic, partition, lastStableOffset } = transaction
  if (transactionalId !== null || producerId === unknownProducerId)
    return `Commit or abort the transaction in ${nameProducer(transaction)}, or abort it on the Transactions page.`
  // The Transactions page offers the abort only once the transaction counts as hanging.
  if (transaction.isHanging)
    return 'No coordinator has this transaction open, so it will never end. Abort it on the Transactions page.'
  const command = `brokerbench transactions abort --topic ${topic} --partition ${partition} --start-offset ${lastStableOffset}`
  return `No coordinator reports this transaction as open. If all brokers are running, abort it with ${command}.`
}

function nameProducer({ transactionalId, idOfProducer: formerTransactionalId, producerId }: HeldPartition): string {
  // `transactionalId` is null if no coordinator knows the transaction any more.
  const name = transactionalId ?? formerTransactionalId
  return name ?? (producerId >= 0 ? `producer ${producerId}` : 'its producer')
}

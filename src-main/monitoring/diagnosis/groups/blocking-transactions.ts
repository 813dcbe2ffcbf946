// Reports open transactions that have kept a group's read_committed consumers waiting for too long.
import type { PartitionState } from './partition-state.ts'
import type { GroupContext } from './group-context.ts'
import type { Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { formatSeconds, nameOrCount, distinct } from '../wording.ts'
import { groupDraft } from './group-draft.ts'
import type { HeldPartition } from '../../../contract/views/transactions.ts'
import { checkpointPauseMs } from '../../../admin/transactions/blocking.ts'

const unknownProducerId = -1

/**
 * Returns the partitions in which an open transaction is blocking the group. If the producer is unknown, the transaction's age is unknown
 * too. It then counts as blocking once the group has not committed for `checkpointPauseMs`, the time for which a healthy stream processing
 * job may keep a transaction open between two checkpoints.
 */
export function findBlockedPartitions({ partitions, nowMs, progress }: GroupContext): PartitionState[] {
  return partitions.filter(partition => {
    const hasUnknownProducer = partition.openTransaction?.producerId === unknownProducerId
    if (!hasUnknownProducer) return partition.openTransaction?.isBlocking === true
    const waitingSinceMs = partition.progress?.lastCommitMs ?? progress.inStateSinceMs
    return nowMs - waitingSinceMs >= checkpointPauseMs
  })
}

/** Returns at most one draft of a finding. The diagnosis merges the drafts of all groups that have the same `sharedCause`. */
export function checkTransactions(context: GroupContext): Draft[] {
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
      role: 'cause',
      // Only a hanging transaction (KIP-664), which will never end, counts as harm. That makes the finding a problem instead of a risk.
      harm: Harm.fromState('records-unreachable', transaction.isHanging ? [transaction] : []),
      harmless: 'This is harmless if the transaction is meant to take that long.',
      topics: distinct(partitions.map(it => it.topic)),
      sentence: `An open transaction is blocking ${nameOrCount(partitionNames, 'partition')}.`,
      evidence: `${producerSentence} Consumers with read_committed wait until it ends.`,
      cure: `Commit or abort the transaction in ${producerName}, or abort it on the Transactions page.`,
    }),
  ]
}

function nameProducer({ transactionalId, idOfProducer, producerId }: HeldPartition): string {
  // `idOfProducer` is the transactional id that the producer had, if no coordinator knows the transaction any more.
  const name = transactionalId ?? idOfProducer
  return name ?? (producerId >= 0 ? `producer ${producerId}` : 'its producer')
}

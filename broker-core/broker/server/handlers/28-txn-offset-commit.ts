import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { transactionalMemberErrorsSince } from '../../coordinator/groups/offsets/commit.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { txnOffsetCommit } from '../../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { claimError } from '../claim-error.ts'
import { handler, type Handler } from '../handler.ts'
import type { TopicFinder } from '../topic-address.ts'
import type { TransactionGate } from '../transaction-gate.ts'
import { mergeCommitResults, splitOffsetsAndErrors } from './08-offset-commit.ts'

const topicIdsSince = 6
/**
 * TXN-22: from this version on the broker adds the offsets partition to the transaction. Before, it verifies that AddOffsetsToTxn
 * did (TXN-20).
 */
const addsPartitionsSince = 5
const abortableSince = 4

/** TxnOffsetCommit v0-6: TXN-08, TXN-09, TXN-20 to TXN-22. */
export function txnOffsetCommitHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets' | 'partitionOf' | 'leaderEpochOf'>
  readonly topics: TopicFinder
  readonly gate: Pick<TransactionGate, 'isVerified' | 'verify'>
}): Handler<typeof txnOffsetCommit> {
  return handler(txnOffsetCommit, async (request, { apiVersion }) => {
    const { transactionalId, groupId, producerId, producerEpoch, memberId, groupInstanceId, generationIdOrMemberEpoch } = request
    const { offsets, errors } = splitOffsetsAndErrors(deps.topics, request.topics, apiVersion >= topicIdsSince)
    const partition = deps.groups.partitionOf(groupId)
    const leaderEpoch = deps.groups.leaderEpochOf(groupId)
    const all = (error: KafkaErrorName) => ({ throttleTimeMs: 0, topics: mergeCommitResults(request.topics, errors, error) })
    // As in Kafka, a request without any known partition does not touch the transaction.
    if (offsets.length === 0 && request.topics.length > 0) return all('NONE')
    // Only OffsetCommit accepts an empty group id, for very old clients.
    if (groupId === '') return all('INVALID_GROUP_ID')
    if (partition === undefined) return all('COORDINATOR_NOT_AVAILABLE')
    if (leaderEpoch === undefined) return all('NOT_COORDINATOR')
    const mode = apiVersion >= addsPartitionsSince ? 'add' : 'verify'
    const targets = [{ topic: '__consumer_offsets', partition, leaderEpoch }]
    const claim = { transactionalId, producerId, producerEpoch, mode, targets } as const
    const [refusal] = deps.gate.isVerified(claim) ? [] : await deps.gate.verify(claim)
    if (refusal !== undefined && refusal !== 'NONE') return all(refusalFor(refusal, apiVersion))
    // The leader epoch changed meanwhile. The leader in between may have written the marker, and the offsets would stay pending
    // forever.
    if (deps.groups.leaderEpochOf(groupId) !== leaderEpoch) return all('NOT_COORDINATOR')
    const reply = await deps.groups.commitOffsets({
      groupId,
      memberId,
      groupInstanceId,
      generationIdOrMemberEpoch,
      apiVersion,
      retentionTimeMs: -1,
      offsets,
      producer: { producerId, producerEpoch },
    })
    const result = typeof reply === 'string' && apiVersion < transactionalMemberErrorsSince ? memberError(reply) : reply
    return { throttleTimeMs: 0, topics: mergeCommitResults(request.topics, errors, result) }
  })
}

/** Members of KIP-848 groups are fenced with errors that older producers know. */
const memberError = (error: KafkaErrorName): KafkaErrorName =>
  error === 'STALE_MEMBER_EPOCH' || error === 'FENCED_MEMBER_EPOCH' ? 'ILLEGAL_GENERATION' : error

function refusalFor(error: KafkaErrorName, apiVersion: number): KafkaErrorName {
  // This error concerns the transaction's coordinator, so the client must not look for another group coordinator.
  if (error === 'NOT_COORDINATOR') return 'COORDINATOR_LOAD_IN_PROGRESS'
  const knowsAbortable = apiVersion >= abortableSince
  const knowsConcurrent = apiVersion >= addsPartitionsSince
  return claimError(error, { knowsAbortable, knowsConcurrent, retriable: 'COORDINATOR_NOT_AVAILABLE' })
}

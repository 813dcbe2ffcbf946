import type { GroupCoordinator } from '../../coordinator/groups/group-coordinator.ts'
import { transactionalMemberErrorsSince } from '../../coordinator/groups/offsets/commit.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import { txnOffsetCommit } from '../../../kafka/protocol/messages/28-txn-offset-commit.ts'
import { claimError } from '../claim-error.ts'
import { handler, type Handler } from '../handler.ts'
import type { TopicFinder } from '../topic-address.ts'
import type { TransactionGate } from '../transaction-gate.ts'
import { mergeCommitResults, splitOffsetsAndErrors } from './08-offset-commit.ts'

// The first API version with each feature.
const topicIdsSince = 6
/**
 * TXN-22: from this version on, the broker adds the group's `__consumer_offsets` partition to the transaction. In older versions, it
 * only verifies that the client has done so with AddOffsetsToTxn (TXN-20).
 */
const addsPartitionsSince = 5
/** From this version on, clients know the error TRANSACTION_ABORTABLE. */
const abortableSince = 4

/** TxnOffsetCommit v0-6: TXN-08, TXN-09, TXN-20 to TXN-22. */
export function txnOffsetCommitHandler(deps: {
  readonly groups: Pick<GroupCoordinator, 'commitOffsets' | 'partitionOf' | 'leaderEpochOf'>
  readonly topics: TopicFinder
  /** Checks with the transaction coordinator that a partition belongs to the producer's transaction (KIP-890). */
  readonly gate: Pick<TransactionGate, 'isVerified' | 'verify'>
}): Handler<typeof txnOffsetCommit> {
  return handler(txnOffsetCommit, async (request, { apiVersion }) => {
    const { transactionalId, groupId, producerId, producerEpoch, memberId, groupInstanceId, generationIdOrMemberEpoch } = request
    // `offsets` are those of the existing partitions, and `errors` has the errors of the unknown ones.
    const { offsets, errors } = splitOffsetsAndErrors(deps.topics, request.topics, apiVersion >= topicIdsSince)
    const partition = deps.groups.partitionOf(groupId)
    const leaderEpoch = deps.groups.leaderEpochOf(groupId)
    // Builds a response with the same error for all existing partitions.
    const all = (error: KafkaErrorName) => ({ throttleTimeMs: 0, topics: mergeCommitResults(request.topics, errors, error) })
    // As in Kafka, a request without any known partition does not touch the transaction.
    if (offsets.length === 0 && request.topics.length > 0) return all('NONE')
    // Only OffsetCommit accepts an empty group id, for very old clients.
    if (groupId === '') return all('INVALID_GROUP_ID')
    if (partition === undefined) return all('COORDINATOR_NOT_AVAILABLE')
    if (leaderEpoch === undefined) return all('NOT_COORDINATOR')
    const mode = apiVersion >= addsPartitionsSince ? 'add' : 'verify'
    const targets = [{ topic: '__consumer_offsets', partition, leaderEpoch }]
    const verification = { transactionalId, producerId, producerEpoch, mode, targets } as const
    const [refusal] = deps.gate.isVerified(verification) ? [] : await deps.gate.verify(verification)
    if (refusal !== undefined && refusal !== 'NONE') return all(refusalFor(refusal, apiVersion))
    // If the leader epoch has changed during the verification, another leader may have written the transaction's marker. Offsets that
    // are stored after the marker would stay pending forever.
    if (deps.groups.leaderEpochOf(groupId) !== leaderEpoch) return all('NOT_COORDINATOR')
    const reply = await deps.groups.commitOffsets({
      groupId,
      memberId,
      groupInstanceId,
      generationIdOrMemberEpoch,
      apiVersion,
      // This API has no retention time, so the broker's default applies.
      retentionTimeMs: -1,
      offsets,
      producer: { producerId, producerEpoch },
    })
    // The reply is either the name of one error for the whole request, or a result for each partition.
    const result = typeof reply === 'string' && apiVersion < transactionalMemberErrorsSince ? toLegacyMemberError(reply) : reply
    return { throttleTimeMs: 0, topics: mergeCommitResults(request.topics, errors, result) }
  })
}

/** Members of KIP-848 groups are fenced with errors that older producers know. */
const toLegacyMemberError = (error: KafkaErrorName): KafkaErrorName =>
  error === 'STALE_MEMBER_EPOCH' || error === 'FENCED_MEMBER_EPOCH' ? 'ILLEGAL_GENERATION' : error

/** Converts an error of the verification to one that this version of the client understands. */
function refusalFor(error: KafkaErrorName, apiVersion: number): KafkaErrorName {
  // This error concerns the transaction's coordinator, so the client must not look for another group coordinator.
  if (error === 'NOT_COORDINATOR') return 'COORDINATOR_LOAD_IN_PROGRESS'
  const knowsAbortable = apiVersion >= abortableSince
  const knowsConcurrent = apiVersion >= addsPartitionsSince
  return claimError(error, { knowsAbortable, knowsConcurrent, retriable: 'COORDINATOR_NOT_AVAILABLE' })
}
